package blockfile

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/table/tabletest"
	"fengsui/internal/netrange"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/listfile"
	"fengsui/node/site/policy/rulefile"
)

func read(content string, columns table.Mapping) (listfile.Result, error) {
	now := func() time.Time { return time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC) }
	return Format(now).Read([]rulefile.File{{Name: "f", Content: []byte(content)}}, columns)
}

// blocked lists the entries of a body, which must be canonical.
func blocked(t testing.TB, body []byte) string {
	t.Helper()
	if !isCanonical(body) {
		t.Fatalf("not canonical: %q", body)
	}
	var list []string
	for line := range strings.Lines(string(body)) {
		if entry, _, _ := strings.Cut(line, "#"); strings.TrimSpace(entry) != "" {
			list = append(list, strings.TrimSpace(entry))
		}
	}
	return strings.Join(list, " ")
}

func TestCanonicalTextKeepsItsBytes(t *testing.T) {
	const text = "# 标题\n\n  45.33.10.7   # 受害 59.41.1.7\n45.33.10.7\n2001:DB8::/32\n45.33.10.9 at 440106"
	if got, err := read(text, nil); err != nil || string(got.Body) != text || got.Report != nil {
		t.Errorf("%q, %v", got.Body, err)
	}
}

func TestOrdinaryFiles(t *testing.T) {
	const a, two = "45.33.10.7", "45.33.10.7 45.33.10.8"
	for text, want := range map[string]string{
		"\ufeff45.33.10.7\r\n45.33.10.8\r\n":                                two,
		"# \xb7\xe2\xbd\xfb\xc7\xe5\xb5\xa5\r\n45.33.10.7\r\n":              a,
		"# list\r45.33.10.7\r45.33.10.8\r":                                  two,
		"; networks to drop\n45.33.16.0/20 ; REF1\n":                        "45.33.16.0/20",
		"; Last-Modified: Fri, 25 Dec 2026\n; a, b\n45.33.16.0/20 ; REF1\n": "45.33.16.0/20",
		"// list\n45.33.10.7 // scanner\n45.33.10.8;扫描":                     two,
		"45.33.10.7（美国）、45.33.10.8【荷兰】":                                     two,
		"45.33.10.7（攻击 59.41.1.7）":                                          a,
		"45.33.10.7 美国 扫描\n45.33.10.8\t15\n":                                two,
		"45.33.10.7扫描\n45.33.10.8 - SSH brute force\n":                      two,
		"45.33.10.7；45.33.10.8；":                                            two,
		"45.33.10.7，45.33.10.8。":                                            two,
		"45.33.10.7和45.33.10.8":                                             two,
		"45.33.10.7/45.33.10.8":                                             two,
		"45.33.10.7, 45.33.10.8\n45.33.10.9, 45.33.10.10":                   two + " 45.33.10.9 45.33.10.10",
		"\"45.33.10.7\",\n\"45.33.10.8\",\n,\n":                             two,
		"45[.]33[.]10[.]7\n45(.)33.10.8":                                    two,
		"４５．３３．１０．７\n45。33。10。8\u200b":                                      two,
		"1. 45.33.10.7\n2、45.33.10.8":                                       two,
		"（1）45.33.10.7\n2) 45.33.10.8":                                      two,
		"①45.33.10.7\n②45.33.10.8":                                          two,
		"1.45.33.10.7\n2.45.33.10.8":                                        two,
		"1,45.33.10.7,扫描\n2,45.33.10.8,爆破":                                  two,
		"2026-12-01 08:00 45.33.10.7 扫描":                                    a,
		"关于封禁恶意地址的通知\n一、请封禁以下IP：\n攻击IP：45.33.10.7\n- 45.33.10.8\n特此通知。": two,
		"IP\n45.33.10.7,45.33.10.8\n":        two,
		"45.33.10.7:8080\n[2001:db8::7]:443": a + " 2001:db8::7",
		"45.33.10.7;\n45.33.10.7;":           a,
		"45.33.10.0/255.255.255.0\n45.33.11.0 255.255.255.128\n45.33.12.0 0.0.0.255": "45.33.10.0/24 45.33.11.0/25 45.33.12.0/24",
		"45.33.10.4-20": "45.33.10.4/30 45.33.10.8/29 45.33.10.16/30 45.33.10.20",
		"45.33.10.0 - 45.33.11.255\n45.33.12.1～45.33.12.2": "45.33.10.0/23 45.33.12.1 45.33.12.2",
		"45.33.10.8至45.33.10.11（扫描）":                       "45.33.10.8/30",
		"2001:db8::10-2001:db8::1f":                        "2001:db8::10/124",
		"45.33.10.7 at 440106\n45.33.10.8 ; x":             "45.33.10.7 at 440106 45.33.10.8",

		"序号,封禁IP,受害IP,备注\n1,45.33.10.7,59.41.1.7,扫描\n2,45.33.10.8,59.41.1.7,\n": two,
		"IP,攻击源\n59.41.1.7,45.33.10.7\n":                                        a,
		"被攻击IP\t攻击IP\n59.41.1.7\t45.33.10.7\n":                                  a,
		"src_ip,dst_ip\n45.33.10.7,10.1.1.7\n":                                  a,
		"十二月封禁清单\n\n封禁IP,原因\n\"45.33.10.7\n45.33.10.8\",扫描\n":                   two,
		"起始IP,结束IP\n45.33.10.0,45.33.10.127\n":                                  "45.33.10.0/25",
		"IP地址,子网掩码\n45.33.10.0,255.255.255.0\n45.33.11.0,25\n":                  "45.33.10.0/24 45.33.11.0/25",
		"IP地址,状态\n45.33.10.7,已封禁\n45.33.10.8,已解封\n":                             a,
		"IP地址,处置建议\n45.33.10.7,封禁\n59.41.1.7,加白\n59.41.1.8,观察\n":                a,
		"攻击IP,处置情况\n45.33.10.7,已封禁\n45.33.10.8,误报，已解封\n":                        a,
		"攻击IP,研判,是否解封\n45.33.10.7,非误报,否\n45.33.10.8,未解封,\n":                     two,
		"IP地址,是否封禁\n45.33.10.7,是\n45.33.10.8,否\n":                               a,
		"封禁IP,解封时间\n45.33.10.7,永久\n45.33.10.8,2027/1/1\n45.33.10.9,2026/1/1\n":  two,
	} {
		got, err := read(text, nil)
		if err != nil || blocked(t, got.Body) != want {
			t.Errorf("%q: %q, %v; want %s", text, got.Body, err, want)
		}
	}
}

func TestEachRowKeepsItsEnd(t *testing.T) {
	for cell, want := range map[string]string{
		"":                    "",
		"2027/1/1":            "2027-01-02T00:00:00+08:00",
		"2027年3月5日 18:30":     "2027-03-05T18:30:00+08:00",
		"截至2027.12.31":        "2028-01-01T00:00:00+08:00",
		"2026.12.31前":         "2027-01-01T00:00:00+08:00",
		"46400":               "2027-01-14T00:00:00+08:00",
		"30天":                 "2026-12-31T08:00:00+08:00",
		"永久":                  "never",
		"9999-12-31 23:59:59": "never",
		"2026/1/1":            "skipped",
		"已解封":                 "skipped",
		"02.01.2027":          "refused",
		"1900/1/1":            "refused",
		"2027年":               "refused",
		"15日":                 "refused",
		"30":                  "refused",
		"另行通知":                "refused",
	} {
		result, err := read("封禁IP,解封时间\n45.33.10.7,"+cell+"\n45.33.10.8,\n", nil)
		if err != nil {
			t.Fatalf("%q: %v", cell, err)
		}
		line, _, _ := strings.Cut(string(result.Body), "\n")
		_, got, _ := strings.Cut(line, " # fengsui:until=")
		if !strings.HasPrefix(line, "45.33.10.7") {
			got = "skipped"
		}
		if refused := result.Report.Refused; len(refused) == 1 && got == "skipped" && strings.Contains(refused[0], "row 2") {
			got = "refused"
		}
		if got != want {
			t.Errorf("the end %q is read as %q, want %q", cell, got, want)
		}
	}
}

func TestAnEndIsNotPassedOverForItsHeading(t *testing.T) {
	for table, want := range map[string]string{
		"封禁IP,封禁截止\n45.33.10.7,2027-03-05\n":              "45.33.10.7 # fengsui:until=2027-03-06T00:00:00+08:00\n",
		"封禁IP,封禁时长（天）\n45.33.10.7,30\n":                   "45.33.10.7 # fengsui:until=2026-12-31T08:00:00+08:00\n",
		"封禁IP,整改期限,解封人\n45.33.10.7,2027-03-05,张三\n":       "45.33.10.7\n",
		"封禁IP,拟解禁日\n45.33.10.7,2027-03-05\n45.33.10.8,\n": "45.33.10.8\n",
	} {
		got, err := read(table, nil)
		if err != nil || string(got.Body) != want || len(got.Report.Refused) != strings.Count(table, "\n")-2 {
			t.Errorf("%q gives %q, %v, want %q and the other row named", table, got.Body, err, want)
		}
	}
}

func TestADurationCountsFromTheRowsStartAndTheLaterEndWins(t *testing.T) {
	got, err := read("封禁IP,封禁时间,封禁时长\n45.33.10.7,2026-11-30,3天\n45.33.10.7,2026-11-30,7天\n45.33.10.7,2026-11-30,5天\n", nil)
	const want = "45.33.10.7 # fengsui:until=2026-12-03T00:00:00+08:00\n45.33.10.7 # fengsui:until=2026-12-07T00:00:00+08:00\n"
	if err != nil || string(got.Body) != want {
		t.Errorf("got %q, %v, want %q", got.Body, err, want)
	}
}

func TestNothingIsGuessed(t *testing.T) {
	for text, want := range map[string]string{
		"攻击IP,研判结论\n45.33.10.7,确认误报\n":               `row 2: "45.33.10.7" has "确认误报"`,
		"封禁IP,封禁原因\n45.33.10.7,误报\n":                 `is marked "误报"`,
		"封禁IP,是否解封\n45.33.10.7,是\n":                  `in the column "是否解封"`,
		"45.33.10.7, 45.33.10":                       "is neither",
		"45.33.10.7;45.33.10.256":                    "is neither",
		"045.033.010.007":                            "is neither",
		"1.45.33.10.7":                               "is neither",
		"http://45.33.10.7/a.exe":                    "is neither",
		"45.33.10.7/24":                              "host bits",
		"45.33.10.7 255.255.255.0":                   "host bits",
		"45.33.10.0/255.0.255.0":                     "not a valid mask",
		"45.33.10.0/33":                              "not a valid mask",
		"45.33.10.*":                                 "wildcard",
		"45.33.10.0 24":                              "not understood",
		"45.33.10.7、8、9":                             "not understood",
		"45.33.10.7 所在C段":                            "write a network as a prefix",
		"45.33.10.20-4":                              "ends before",
		"45.33.10.7-2026":                            "not a range",
		"45.33.10.7 - 20 attempts":                   "not a range",
		"45.33.10.7-20次":                             "not a range",
		"45.33.10.7 - 59.41.1.7":                     "too far apart",
		"45.33.10.7 -> 59.41.1.7":                    "--column",
		"45.33.10.7 攻击 59.41.1.7":                    "--column",
		"45.33.10.7 ; 59.41.1.7":                     "may be a comment",
		"45.33.10.7,59.41.1.7,SQL注入":                 "--column",
		"45.33.10.7\t59.41.1.7":                      "--column",
		"45.33.10.7,59.41.1.7\n45.33.10.8,59.41.1.7": "--column",
		"甲方,乙方\n45.33.10.7,59.41.1.7\n":              "--column",
		"IP,对端\n45.33.10.7,59.41.1.7\n":              "--column",
		"受害IP,对端\n59.41.1.7,45.33.10.7\n":            "--column",
		"攻击IP,恶意IP\n45.33.10.7,45.33.10.8\n":         "--column",
		"源IP,目的IP\n10.1.1.7,45.33.10.7\n":            "--column",
		"受害主机清单\nIP地址,单位\n59.41.1.7,教育局\n":           "--column",
		"攻击IP：\n45.33.10.7\n受害IP：\n59.41.1.7":        "--column",
		"45.33.10.7\n以下地址解封\n45.33.10.8":             "解封",
		"攻击IP：45.33.10.7\n受害IP：59.41.1.7":            "--column",
		"# attacker,victim\n45.33.10.7,59.41.1.7":    "--column",
		"序号,IP地址\n1,45.33.10.7\n受害主机,\n序号,IP地址\n1,59.41.1.7\n": "--column",
		"IP地址,类型\n45.33.10.7,攻击源\n59.41.1.7,受害主机\n":            `row 3: "59.41.1.7" is marked "受害主机"`,
		"IP（受害）,单位\n59.41.1.7,教育局\n":                           "--column",
		"IP地址,处置建议\n59.41.1.7,断网排查\n":                          "does not say whether",
		"45.33.10.7（白名单）":                                      "白名单",
		"攻击源,受害IP\n59.41.1.0/24,59.41.1.7\n":                   "would block the victim 59.41.1.7",
		"45.33.10.7 at 440106 ; x":                             "not understood",
		"ip 45.33.10.7":                                        "indicator list",
		"0.0.0.0/0":                                            "wider than",
		"127.0.0.1":                                            "not an address a peer",
		"封禁清单\n暂无":                                             "no entry",
		"封禁IP,备注\n#N/A,x\n":                                    "row 2",
	} {
		if got, err := read(text, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %q, %v; want %s", text, got.Body, err, want)
		}
	}
}

func TestAnUnreadableEntryIsRefusedAloneAndNamed(t *testing.T) {
	const want = "45.33.10.7 45.33.10.8"
	for text, wantReason := range map[string]string{
		"45.33.10.7 45.33.10.999 45.33.10.8":                         "45.33.10.999",
		"1、攻击IP：45.33.10.7、45.33.10.999、45.33.10.8":                  "45.33.10.999",
		"序号;封禁IP\n1;45,33,10,9\n2;45.33.10.7\n3;45.33.10.8":          "row 2",
		"45.33.10.7\n45.33.10.8\n255.255.255.255":                    "not an address a peer",
		"封禁IP,备注\n45.33.10.7,\n45.33.11.0 255.255.255,\n45.33.10.8,": "row 3",
		"45.33.10.7\n45.33.10.256\n45.33.10.8":                       `line 2: "45.33.10.256" is neither`,
		"45.33.10.7\nbad.example\n45.33.10.8":                        `line 2: "bad.example"`,
		"45.33.11.*\n45.33.10.7\n45.33.10.8":                         "wildcard",
		"45.33.10.7\n45.33.10.8\n45.33.11.7/24":                      "host bits",
		"45.33.10.7\n45.33.10.8\n0.0.0.0/0":                          "wider than",
		"45.33.10.7\n45.33.10.8\n45,33,10,9":                         "line 3",
		"45.33.10.7、45.33.10、45.33.10.8。":                            `line 1: "45.33.10" is neither`,
		"45.33.10.7\n45.33.10.8\n45.33.10,59.41.1.7":                 `line 3: all of "45.33.10,59.41.1.7" is left out`,
		"封禁IP,备注\n45.33.10.7,\n#N/A,x\n45.33.10.8,\n":                "row 3",
		"封禁IP,备注\n\"45.33.10.7\n45.33.1O.9\n45.33.10.8\",x\n":        "45.33.1O.9",
	} {
		got, err := read(text, nil)
		if err != nil || blocked(t, got.Body) != want {
			t.Errorf("read(%q) = %q, %v, want %s", text, got.Body, err, want)
		} else if refused := got.Report.Refused; len(refused) != 1 || !strings.Contains(refused[0], wantReason) {
			t.Errorf("read(%q) refuses %q, want only %s", text, refused, wantReason)
		}
	}
}

func TestALineThatCastsDoubtOnOthersRefusesTheFile(t *testing.T) {
	for _, text := range []string{
		"45.33.10.7\n受害IP：59.41.1\n59.41.1.8",
		"45.33.10.7\n门户网站：59.41.1.7\n59.41.1.8",
		"45.33.10.7\nip 45.33.10.8",
		"45.33.10.7\n" + strings.Repeat("45.33.10\n", 1001),
	} {
		if got, err := read(text, nil); err == nil {
			t.Errorf("read(%.60q) = %q, want an error", text, got.Body)
		}
	}
}

func TestParseAddress(t *testing.T) {
	want := netip.MustParseAddr("45.33.10.7")
	for _, text := range []string{"45[.]33[.]10[.]7", "45.33.10.7\u200b", "45.33.10.7/32", "45.33.10.7，", "４５。33。10。7"} {
		if got, ok := ParseAddress(text); !ok || got != want {
			t.Errorf("ParseAddress(%q) = %v, %v, want %v", text, got, ok, want)
		}
	}
	for _, text := range []string{"", "440106", "pc-7", "45.33.10.7:443", "45.33.10.0/24", "45.33.10.7 门户", "45.33.10.7.example"} {
		if got, ok := ParseAddress(text); ok {
			t.Errorf("ParseAddress(%q) = %v, want no address", text, got)
		}
	}
}

func TestColumnsAreNamed(t *testing.T) {
	for text, heading := range map[string]string{
		"甲方,乙方\n59.41.1.7,45.33.10.7\n":      "乙方",
		"IP,对端\n59.41.1.7,45.33.10.7\n":      "对端",
		"源IP,目的IP\n10.1.1.7,45.33.10.7\n":    "目的IP",
		"攻击IP,恶意IP\n45.33.10.8,45.33.10.7\n": "恶意IP",
		"封禁IP,实际\n45.33.10.8,45.33.10.7\n":   "实际",
	} {
		if got, err := read(text,
			table.Mapping{heading: "address"}); err != nil || blocked(t, got.Body) != "45.33.10.7" {
			t.Errorf("%q: %q, %v", text, got.Body, err)
		}
	}
	if got, _ := read("IP,对端\n45.33.10.7,59.41.1.7\n", nil); got.Table == nil || len(got.Table.Columns) != 2 {
		t.Errorf("a refusal does not describe the columns: %+v", got.Table)
	}
}

func TestWorkbooks(t *testing.T) {
	sheet := func(name string, rows ...[]string) spreadsheet.Table {
		return spreadsheet.Table{Name: name, Columns: rows[0], Rows: rows[1:]}
	}
	first := sheet("一月", []string{"IP地址"}, []string{"45.33.10.7"})
	for i, c := range []struct {
		sheets        []spreadsheet.Table
		want, refusal string
	}{
		{
			sheets: []spreadsheet.Table{sheet("a", []string{"45.33.10.7"}, []string{"45.33.10.8"})},
			want:   "45.33.10.7 45.33.10.8",
		},
		{
			sheets: []spreadsheet.Table{
				first, sheet("二月", []string{"受害IP", "攻击源"}, []string{"59.41.1.7", "45.33.10.8"}),
			},
			want: "45.33.10.7 45.33.10.8",
		},
		{sheets: []spreadsheet.Table{first, sheet("白名单", []string{"IP地址"}, []string{"59.41.1.7"})}, want: "45.33.10.7"},
		{sheets: []spreadsheet.Table{sheet("a", []string{"45.33.10.7", "59.41.1.7"})}, refusal: "--column"},
		{
			sheets:  []spreadsheet.Table{sheet("封禁", []string{"45.33.10.7"}), sheet("白名单", []string{"59.41.1.7"})},
			refusal: "heading",
		},
	} {
		var file bytes.Buffer
		if err := spreadsheet.Write(&file, spreadsheet.XLSX, c.sheets...); err != nil {
			t.Fatal(err)
		}
		got, err := read(file.String(), nil)
		if blocked(t, got.Body) != c.want || (err != nil) != (c.refusal != "") ||
			err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%d: %q, %v", i, got.Body, err)
		}
	}
}

func TestAccount(t *testing.T) {
	got, err := read("封禁清单\n45.33.10.4-7（扫描\u2028器）\n45.33.10.4/30;\n", nil)
	if err != nil || string(got.Body) != "45.33.10.4/30 # 扫描 器\n" {
		t.Fatalf("%q, %v", got.Body, err)
	}
	if a := got.Report; a.Rows != 3 || a.Entries != 1 || a.Skipped != 2 ||
		a.Notes[1] != "line 3: skipped: 45.33.10.4/30 is listed already" {
		t.Errorf("%+v", a)
	}
}

func TestLimits(t *testing.T) {
	for text, want := range map[string]string{
		strings.Repeat("45.33.10.7;\n", rowsMax+1):           "more than 200000 lines",
		strings.Repeat("45.33.10.7\n", policy.PrefixesMax+1): "more than 1048576 entries",
	} {
		if _, err := read(text, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v; want %s", err, want)
		}
	}
}

func TestRangesAreCoveredExactly(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	at := func(n int) netip.Addr { return netip.AddrFrom4([4]byte{45, 33, byte(n >> 8), byte(n)}) }
	for range 2000 {
		x, y := random.IntN(1<<16), random.IntN(1<<16)
		next, last := at(min(x, y)), at(max(x, y))
		list, err := rangeToPrefixes(next, last)
		for i, p := range list {
			mergeable := i > 0 && list[i-1].Bits() == p.Bits() &&
				netip.PrefixFrom(p.Addr(), p.Bits()-1).Contains(list[i-1].Addr())
			if p.Addr() != next || p.Masked() != p || mergeable {
				t.Fatalf("%d to %d: %v", x, y, list)
			}
			next = netrange.Last(p).Next()
		}
		if err != nil || next != last.Next() {
			t.Fatalf("%d to %d: %v, %v", x, y, list, err)
		}
	}
}

func TestOfficeForms(t *testing.T) {
	rows := [][]string{
		{"攻击源", "受害IP", "备注"},
		{"45.33.10.7", "59.41.1.7", "扫描"},
		{"45.33.16.0/20", "59.41.1.7", "爆破"},
		{"45.33.10.8-11", "59.41.1.8", "注入"},
	}
	const seeds, want = 200, "45.33.10.7 45.33.16.0/20 45.33.10.8/30"
	refused := 0
	for seed := range uint64(seeds) {
		file, form := tabletest.Table(seed, rows, tabletest.Options{Fields: fields(), Folded: []int{0, 1}})
		if seed%4 == 0 {
			file, form = tabletest.Text(seed, "; 封禁清单\n45.33.10.7（扫描）\n45.33.16.0/20 ; REF1\n45.33.10.8-11\n")
		}
		if got, err := read(string(file), nil); err != nil {
			refused++
			t.Logf("%s: %v", form, err)
		} else if blocked(t, got.Body) != want {
			t.Errorf("%s: %q", form, got.Body)
		}
	}
	if t.Logf("%d of %d refused", refused, seeds); refused > seeds/20 {
		t.Fail()
	}
}

func FuzzRead(f *testing.F) {
	for _, seed := range []string{
		"1. 45.33.10.4-20（x）;[2001:db8::1]:80",
		"攻击源,受害IP,掩码\n45.33.10.0,59.41.1.7,24\n",
		"45.33.10.0 0.0.0.255 // x",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got, err := read(text, nil); err == nil {
			blocked(t, got.Body)
		}
	})
}

func BenchmarkImportBlocklist(b *testing.B) {
	for _, form := range []struct{ name, head, row string }{
		{"list", "", "%s ; 扫描\n"}, {"table", "攻击源,受害IP,备注\n", "%s,59.41.1.7,扫描\n"},
	} {
		for _, rows := range []int{10_000, 100_000, rowsMax + 1} {
			text := []byte(form.head)
			for i := range rows {
				text = fmt.Appendf(text, form.row, netip.AddrFrom4([4]byte{45, byte(i >> 16), byte(i >> 8), byte(i)}))
			}
			b.Run(fmt.Sprint(form.name, rows), func(b *testing.B) {
				for b.Loop() {
					if _, err := read(string(text), nil); (err != nil) != (rows > rowsMax) {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
