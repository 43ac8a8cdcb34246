package table_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/table/tabletest"
	"fengsui/analyze/document/usertext"
)

func fields() []table.Field {
	return []table.Field{
		{Name: "name", ZH: "名称", Aliases: []string{"资产名称", "系统"}, Required: true, Example: "门户"},
		{Name: "address", ZH: "地址", Aliases: []string{"IP地址"}, Required: true, Example: "10.0.0.1"},
		{Name: "unit", ZH: "单位"},
		{Name: "phone", ZH: "电话", Aliases: []string{"联系人电话"}},
		{Name: "since", ZH: "启用日期"},
	}
}

// show writes each row on a line: its place, the cells that it has a column for, and its fault.
func show(tab *table.Table) string {
	var lines []string
	for _, r := range tab.Rows {
		var cells []string
		for _, f := range fields() {
			if cell, ok := r.Cell(f.Name); ok {
				cells = append(cells, cell)
			}
		}
		line := r.Place() + ": " + strings.Join(cells, "|")
		if r.Fault != "" {
			line += " ! " + r.Fault
		}
		lines = append(lines, line)
	}
	for _, s := range tab.Summary.Skipped {
		lines = append(lines, fmt.Sprintf("%s %s%d", s.Code, s.Sheet, s.Row))
	}
	return strings.Join(lines, "\n")
}

func reads(t *testing.T, file []byte, want ...string) {
	t.Helper()
	tab, err := table.Read(file, table.Options{Fields: fields()})
	if err != nil {
		t.Errorf("%.80q: %v", file, err)
	} else if got := show(tab); got != strings.Join(want, "\n") {
		t.Errorf("%.80q gives\n%s\nwant\n%s", file, got, strings.Join(want, "\n"))
	}
}

func TestTextTables(t *testing.T) {
	f := func(file string, want ...string) { t.Helper(); reads(t, []byte(file), want...) }
	f("sep=;\nname;address\na,b;1\n", "row 3: a,b|1", "title 1")
	f("名称，地址\n甲，1\n", "row 2: 甲|1")
	f("名称\n甲\n名称\n乙", "row 2: 甲", "row 4: 乙", "heading 3")
	f("单位,教育局,填表人,张三\n序号,资产名称*,IP 地址（必填）\n1,甲,1\n2,,\n合　计,1\n", "row 3: 甲|1", "title 1", "footer 5")
	f("名称,地址,联系人,\n,,姓名,电话\n甲,1,张三,139\n", "row 3: 甲|1|139")
	f("name,address\n甲,1\n\ufeffaddress,name\n2,乙\n", "row 2: 甲|1", "row 4: 乙|2", "heading 3")
	f("系统,名称,地址（内网）\nLinux,甲,1\n", "row 2: 甲|1")
	f("name,address\n\"a\nb\",1\n\nc,2\n", "row 2: a\nb|1", "row 4: c|2")
	f("name,address,phone\n27\" 屏,1,=\"020\"\n\"a \"b\" c\",2,'0139\n'=1,3,\n", `row 2: 27" 屏|1|020`,
		`row 3: a "b" c|2|0139`, "row 4: =1|3|")
	f("name,address,x\n甲,#N/A,\n乙,2,#REF!\n",
		`row 2: 甲|#N/A ! column "address" has the spreadsheet's error value #N/A`, "row 3: 乙|2")
	f("name,address,unit\n\"甲,1,a\n乙,2,b\n", "row 2: 甲|1|a ! "+table.QuoteFault, "row 3: 乙|2|b")
	f("name,address,unit\n甲,1,\"a\n乙,2,b\n丙,3,c\"\n", "row 2: 甲|1|a ! "+table.QuoteFault, "row 3: 乙|2|b",
		`row 4: 丙|3|c"`)
	f("name,address\na,b,1\n",
		"row 2: a|b ! it has more cells than the 2 headings: a cell with a separator in it needs quotes")
	f("name,address,unit\n甲,1,a\n乙,10.0", "row 2: 甲|1|a", "row 3: 乙|10.0| ! the file ends in the middle of this row")
	f("name,address\n注册系统,1\ntotalcmd,2\n", "row 2: 注册系统|1", "row 3: totalcmd|2")
	f("name,address\na\x81\x30\x84\x32b,1\n", "row 2: a\u00a0b|1")
	f("name,address\n\xd6\xa3\xce\xb0,1\n", "row 2: 郑伟|1")
}

func TestWorkbooks(t *testing.T) {
	head := []any{"名称", "地址", "单位"}
	reads(t, tabletest.Workbook(tabletest.Sheet{
		Name:   "表",
		Rows:   [][]any{{"资产表"}, head, {"甲", 1, "教育局"}, {"乙", 2}, {"丙", 3}},
		Merged: []string{"A1:C1", "C3:C4"},
	}), "row 3: 甲|1|教育局", "row 4: 乙|2|教育局", "row 5: 丙|3|", "title 1")
	reads(t, tabletest.Workbook(
		tabletest.Sheet{Name: "说明", Rows: [][]any{{"单位"}, {"教育局"}}},
		tabletest.Sheet{Name: "教育局", Rows: [][]any{head, {"甲", 1}}},
		tabletest.Sheet{Name: "卫健局", Rows: [][]any{{"地址", "名称"}, {2, "乙"}}},
		tabletest.Sheet{Name: "旧", Rows: [][]any{head, {"丙", 3}}, Hidden: true},
		tabletest.Sheet{Name: "空"},
	), "sheet 教育局, row 2: 甲|1|", "sheet 卫健局, row 2: 乙|2", "sheet 说明0", "hidden 旧0")
	reads(t, tabletest.Workbook(tabletest.Sheet{
		Name: "表", Merged: []string{"A1:A2", "B1:B2", "C1:D1", "E1:E2"},
		Rows: [][]any{
			{"名称", "地址", "联系人", nil, "启用日期"},
			{nil, nil, "姓名", "电话"},
			{true, 0.1 + 0.2, "张三", 13800138000, time.Date(2026, 1, 5, 8, 30, 0, 0, time.UTC)},
		},
	}), "row 3: true|0.3|13800138000|2026-01-05 08:30", "title 1")
}

// withSheet returns a workbook whose only sheet has these rows.
func withSheet(t testing.TB, rows string) []byte {
	t.Helper()
	return withPart(t, "xl/worksheets/sheet1.xml",
		`<worksheet><sheetData><row><c t="s"><v>0</v></c><c t="s"><v>1</v></c></row>`+rows+`</sheetData></worksheet>`)
}

// withPart returns a workbook in which one part is replaced.
func withPart(t testing.TB, name, content string) []byte {
	t.Helper()
	clean := tabletest.Workbook(tabletest.Sheet{Name: "表", Rows: [][]any{{"name", "address"}}})
	from, err := zip.NewReader(bytes.NewReader(clean), int64(len(clean)))
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	to := zip.NewWriter(&b)
	for _, f := range from.File {
		if f.Name != name {
			err = errors.Join(err, to.Copy(f))
		}
	}
	w, errCreate := to.Create(name)
	_, errWrite := io.WriteString(w, content)
	if err := errors.Join(err, errCreate, errWrite, to.Close()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestCellsThatProgramsWrite(t *testing.T) {
	reads(t, withSheet(t,
		`<row r="5"><c t="inlineStr"><is><t>甲</t></is></c><c><v>1.3800138E10</v></c></row><row><c t="e"><f>X</f><v>#REF!</v></c></row><row><c><f>1+1</f></c></row>`),
		"row 5: 甲|13800138000", `row 6: #REF!| ! column "name" has the spreadsheet's error value #REF!`,
		`row 7: #FORMULA!| ! column "name" has a formula that was never calculated: open the file in a spreadsheet and save it`)
}

func TestRefusalsNameTheCause(t *testing.T) {
	f := func(file []byte, o table.Options, want string) {
		t.Helper()
		o.Fields = fields()
		if _, err := table.Read(file, o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %v, want %q", file, err, want)
		}
	}
	for file, want := range map[string]string{
		"":                                     "empty",
		"<html><p>name":                        "HTML",
		"name,address,name,address\na,1,b,2\n": "side by side",
		"设备,位置\n甲,1\n":                         `the file has "设备", "位置"`,
		"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1":     "damaged",
		"%PDF-1.7":                             "PDF",
		"PK\x03\x04word/document.xml":          "Word",
		"name,address\n甲甲甲,1\n\xff,2\n":        "line 3",
		"名称,name,address\na,b,c\n":             "both stand for name",
		"PK\x03\x04xl/workbook.xml":            "damaged",
		"name\n" + strings.Repeat("x", table.CellBytesMax+1): "row 2, column A",
		"name" + strings.Repeat(",", 200_000):                "fields",
	} {
		f([]byte(file), table.Options{}, want)
	}
	one := `<row><c><v>1</v></c></row>`
	for rows, want := range map[string]string{
		one + "<row><c><v>\x01</v></c></row>" + one: "damaged",
		`<row><c t="s"><v>9</v></c></row>`:          "damaged",
		`<row r="9"/><row r="3"/>`:                  "damaged",
		`<row><c r="XFD2"><v>1</v></c></row>`:       "columns",
		strings.Repeat(one, 500):                    "more than 3 rows",
		strings.Repeat(one, 4):                      "more than 3 rows",
		strings.Repeat(" ", table.UnpackedMax):      "unpacked",
	} {
		f(withSheet(t, rows), table.Options{RowsMax: 3}, want)
	}
	for _, texts := range []string{strings.Repeat("<si/>", 1_000_001), "<si>" + strings.Repeat("<r/>", 1_000_001) + "</si>"} {
		f(withPart(t, "xl/sharedStrings.xml", "<sst>"+texts+"</sst>"), table.Options{}, "a million")
	}
	f([]byte("name\na\nb\n"), table.Options{RowsMax: 1}, "more than 1 rows")
	f([]byte("name\na\n"), table.Options{Mapping: table.Mapping{"name": "nmae"}}, "none of name, address")
	f([]byte("name\na\n"), table.Options{Mapping: table.Mapping{"设备": "unit"}}, "does not have")
}

func TestMappingCorrectsThePreview(t *testing.T) {
	file := []byte("设备,位置,单位,\n甲,1,台,x\n")
	tab, err := table.Read(file, table.Options{
		Fields:  fields(),
		Mapping: table.Mapping{"设备": "名称", "位置": "address", "单位": "", "(D)": "phone"},
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := show(tab) +
		fmt.Sprint(tab.Summary.Columns); got != "row 2: 甲|1|x[{设备 name [甲]} {位置 address [1]} {单位  [台]} {(D) phone [x]}]" {
		t.Error(got)
	}
	if tab, err = table.Read([]byte("清单\n设备,位置\n甲,1\n"),
		table.Options{
			Fields: fields(),
		}); !errors.Is(err, table.ErrNoHeader) || fmt.Sprint(tab.Summary.Ignored()) != "[设备 位置]" {
		t.Errorf("without known headings: %v, %+v", err, tab)
	}
}

func TestATemplateIsRead(t *testing.T) {
	rows := table.Template(fields(), true)
	reads(t, []byte(strings.Join(rows[0], ",")+"\n"+strings.Join(rows[1], ",")+"\n"), "row 2: 门户|10.0.0.1|||")
}

func sample() [][]string {
	return [][]string{
		{"name", "address", "unit", "phone", "since"},
		{"门户, \"主\"站", "10.0.0.1", "教育局", "13800138000", "2026-01-05"},
		{"邮件", "10.0.0.2", "教育局", "020-8313", "2026-11-15"},
		{"档案", "10.0.0.3", "教育局", "", "2025-02-28"},
	}
}

func TestEveryFormGivesTheSameRows(t *testing.T) {
	for seed := range uint64(500) {
		file, form := tabletest.Table(seed, sample(), tabletest.Options{
			Fields: fields(),
			Folded: []int{1, 3},
			Dates:  []int{4},
		})
		tab, err := table.Read(file, table.Options{Fields: fields()})
		if err != nil {
			t.Fatalf("seed %d (%s): %v", seed, form, err)
		}
		var got [][]string
		for _, r := range tab.Rows {
			cell := func(field string) string { text, _ := r.Cell(field); return text }
			day, _ := document.ParseDate(cell("since"), time.UTC)
			got = append(got, []string{
				cell("name") + r.Fault, usertext.Fold(cell("address")),
				cell("unit"), usertext.Fold(cell("phone")), day.Format(time.DateOnly),
			})
		}
		if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", sample()[1:]) {
			t.Fatalf("seed %d (%s): %q", seed, form, got)
		}
	}
}

func FuzzRead(f *testing.F) {
	for seed := range uint64(12) {
		file, _ := tabletest.Table(seed, sample(), tabletest.Options{})
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if tab, err := table.Read(file,
			table.Options{Fields: fields(), RowsMax: 100}); err == nil && len(tab.Rows) != tab.Summary.Rows {
			t.Errorf("%d rows, of which %d are counted", len(tab.Rows), tab.Summary.Rows)
		}
	})
}

// FuzzSheet reaches the XML, which the archive's checksums keep FuzzRead from changing.
func FuzzSheet(f *testing.F) {
	f.Add(`<row r="2"><c r="A2" t="s" s="1"><f>1</f><v>1</v></c><c t="inlineStr"><is><t>a</t></is></c></row></sheetData><mergeCell ref="A2:A9"/><sheetData>`)
	f.Fuzz(func(t *testing.T, rows string) {
		if tab, err := table.Read(withSheet(t, rows),
			table.Options{Fields: fields(), RowsMax: 100}); err == nil && len(tab.Rows) > 100 {
			t.Errorf("%d rows", len(tab.Rows))
		}
	})
}

func BenchmarkRead(b *testing.B) {
	for _, rows := range []int{10_000, 100_000} {
		files := map[string][]byte{
			"csv": []byte("name,address,unit\n" + strings.Repeat("门户网站,10.0.0.1,教育局\n", rows)),
			"xlsx": withSheet(b,
				strings.Repeat(`<row><c t="inlineStr"><is><t>门户网站</t></is></c><c><v>12</v></c></row>`, rows)),
		}
		for _, format := range []string{"csv", "xlsx"} {
			b.Run(fmt.Sprint(format, "/", rows), func(b *testing.B) {
				for b.Loop() {
					if _, err := table.Read(files[format], table.Options{Fields: fields()}); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
