package sitetable

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/infra/spreadsheet"
)

func TestReadRowsAsOfficeSoftwareSavesThem(t *testing.T) {
	const chinese = "广东省接入站点表\r\n\r\n序号,行政区划代码,名称,接入地址,网段,联系人\r\n" +
		"1,440100,广州市,10.20.0.1,,陈\r\n2,４４０１０６,天 河 区,-,\"10.6.0.0/16，\n10.7.0.0-10.7.0.255\",\r\n"
	gbk, _ := simplifiedchinese.GBK.NewEncoder().String(chinese)
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(chinese)
	var workbook bytes.Buffer
	err := spreadsheet.Write(&workbook, spreadsheet.XLSX, spreadsheet.Table{
		Columns: []string{"站点名称*", "区划代码*", "IP地址", "本地网段"},
		Rows:    [][]string{{"广州市", "440100", "10.20.0.1:7400"}, {"天河区", "440106000000", "", "10.6.0.0/16 10.7.0.0/24"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"UTF-8":    "\ufeff" + chinese,
		"GBK":      gbk,
		"UTF-16":   utf16,
		"workbook": workbook.String(),
		"English": "Code\tName\tAddress\tRanges\n440,100\t广州市\t10.20.0.1\t\n" +
			"440106.0\t天河区\t\t10.6.0.0/255.255.0.0、10.7.0.0/24\n",
	} {
		rows, _, err := readRows([]byte(content), nil)
		got := ""
		for _, r := range rows {
			got += fmt.Sprintln(r.site, r.name, r.addresses, r.ranges, r.fault)
		}
		const want = "440100 广州市 [10.20.0.1:7400] [] <nil>\n440106 天河区 [] [10.6.0.0/16 10.7.0.0/24] <nil>\n"
		if err != nil || got != want {
			t.Errorf("%s: readRows = %q, %v, want %q", name, got, err, want)
		}
	}
}

func TestReadRowsNamesTheFault(t *testing.T) {
	for cells, want := range map[string]string{
		"4401,a,,,,":       `"code": site code "4401"`,
		"4.40E+05,a,,,,":   `"code": site code`,
		",a,10.0.0.1,,,":   `"code": the cell is empty`,
		"440106,,,,,":      `"name": the cell is empty`,
		"440106,#REF!,,,,": "error value #REF!",
		"440106," + strings.Repeat("长", 43) + ",,,,":    `"name": a name has at most`,
		"440106,a,10.0.0.256,,,":                        `"address": "10.0.0.256" is no address`,
		"440106,a,10.0.0.1:0,,,":                        `"address"`,
		"440106,a,0.0.0.0,,,":                           `"address"`,
		"440106,a,,10.0.0.0/33,,":                       `"ranges": entry 1`,
		"440106,a,,0.0.0.0/0,,":                         "is every address",
		"440106,a,,,evidence on; reboot now,":           `"settings": line 2: "reboot now"`,
		"440106,a,,,channel a webhook https://a.test/,": "a channel has secrets",
		"440106,a,,,,everything":                        `"allow": "everything" is no level`,
		"440106,a,,,,read backups":                      `"backups" cannot be allowed`,
	} {
		content := "code,name,address,ranges,settings,allow\n440100,b,,,,\n" + cells + "\n440300,c,,,,\n"
		rows, _, err := readRows([]byte(content), nil)
		if err != nil || len(rows) != 3 || rows[0].fault != nil || rows[2].fault != nil {
			t.Errorf("%s: readRows gives %d rows and %v, want the other rows to be sound", cells, len(rows), err)
		} else if got := fmt.Sprint(rows[1].fault); rows[1].number != 3 || !strings.Contains(got, want) {
			t.Errorf("%s: row %d has the fault %q, want row 3 with %q", cells, rows[1].number, got, want)
		}
	}
}

func TestTownsJoinByTheirOfficialCodes(t *testing.T) {
	const towns = "统计用区划代码,名称,地址\n441900,东莞市,10.20.0.2\n441900003,东城街道,东城路1号\n441900100000,某镇,\n"
	rows, _, err := readRows([]byte(towns), nil)
	got := ""
	for _, r := range rows {
		got += fmt.Sprintln(r.site, r.addresses, identity.Site("441900").Above(r.site), r.fault)
	}
	const want = "441900 [10.20.0.2:7400] false <nil>\n4419000031 [] true <nil>\n4419001001 [] true <nil>\n"
	if err != nil || got != want {
		t.Errorf("readRows = %q, %v, want %q", got, err, want)
	}
}

func TestParseCode(t *testing.T) {
	for _, text := range []string{"'440106", "440.106", "440 106", "440106.00", "4.40106E+05", "440106000"} {
		if got, err := ParseCode(text); err != nil || got != "440106" {
			t.Errorf("ParseCode(%q) = %q, %v, want 440106", text, got, err)
		}
	}
}

func TestParseAddresses(t *testing.T) {
	got, err := parseAddresses("10.0.0.1：7500；fd00::1, [fd00::2]:7401\nsoc.example")
	want := []string{"10.0.0.1:7500", "[fd00::1]:7400", "[fd00::2]:7401", "soc.example:7400"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("parseAddresses = %v, %v, want %v", got, err, want)
	}
}

func TestTemplateInvitesNobody(t *testing.T) {
	for _, inChinese := range []bool{true, false} {
		rows := Template(inChinese)
		var file bytes.Buffer
		filled := spreadsheet.Table{Columns: rows[0], Rows: append(rows[1:], []string{"440100", "广州市"})}
		if err := spreadsheet.Write(&file, spreadsheet.XLSX, filled); err != nil {
			t.Fatal(err)
		}
		read, summary, err := readRows(file.Bytes(), nil)
		if err != nil || len(read) != 1 || read[0].site != "440100" || len(summary.Ignored()) > 0 {
			t.Errorf("the template with one more row gives %d rows, %+v and %v, want only that row",
				len(read), summary, err)
		}
	}
}

func TestADamagedRowSparesTheOthers(t *testing.T) {
	random := testenv.Random(t)
	junk := []string{"x", "44", "10.0.0.0/99", "#N/A", "=1+1", "::", "１", "<b>", "input"}
	for range 200 {
		rows := make([][]string, 6)
		for i := range rows {
			rows[i] = []string{fmt.Sprint(440101 + i), fmt.Sprint("county ", i), "10.0.0.1", "10.1.0.0/16", "evidence on"}
		}
		damaged := random.IntN(len(rows))
		rows[damaged][[]int{0, 3, 4}[random.IntN(3)]] = junk[random.IntN(len(junk))]
		var file bytes.Buffer
		err := spreadsheet.Write(&file, []string{spreadsheet.CSV, spreadsheet.XLSX}[random.IntN(2)],
			spreadsheet.Table{Columns: []string{"code", "name", "address", "ranges", "settings"}, Rows: rows})
		if err != nil {
			t.Fatal(err)
		}
		read, _, err := readRows(file.Bytes(), nil)
		if err != nil || len(read) != len(rows) {
			t.Fatalf("%q gives %d rows and %v, want %d rows", rows, len(read), err, len(rows))
		}
		for i, r := range read {
			isSoundByChance := rows[i][3] == "::" // an address
			if (r.fault != nil) != (i == damaged) && !isSoundByChance {
				t.Fatalf("row %q has the fault %v, want one only in %q", rows[i], r.fault, rows[damaged])
			}
		}
	}
}

func FuzzReadRows(f *testing.F) {
	f.Add("code,name,parent,address,ranges,settings,allow\n" +
		"440106,a,440100,[::1]:1,10.0.0.0/9,evidence on;retention logs=200,change\n")
	f.Add("行政区划代码;名称\n440100000000;\"广州\n市\"\n")
	f.Fuzz(func(t *testing.T, content string) {
		rows, _, _ := readRows([]byte(content), nil)
		seen := map[identity.Site]bool{}
		for _, r := range rows {
			if r.fault != nil {
				continue
			}
			if _, err := identity.ParseSite(r.site.String()); err != nil || r.name == "" || seen[r.site] {
				t.Fatalf("the row %+v was accepted", r)
			}
			seen[r.site] = true
		}
	})
}
