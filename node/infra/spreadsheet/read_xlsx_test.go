package spreadsheet

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"fengsui/node/infra/ooxml"
)

func rowsOf(file []byte) (rows [][]string, err error) {
	files, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, err
	}
	err = EachRow(files, func(cells []string) error {
		rows = append(rows, slices.Clone(cells))
		return nil
	})
	return rows, err
}

func TestFilesOfOtherPrograms(t *testing.T) {
	file, err := os.ReadFile("testdata/openpyxl.xlsx")
	if err != nil {
		t.Fatal(err)
	}
	if rows, err := rowsOf(file); err != nil ||
		!strings.Contains(fmt.Sprint(rows), "[名称 电话 日期 关键] [门户网站 13800138000 46373 true]") {
		t.Errorf("got %q, %v", rows, err)
	}
}

// workbookOf packs rows below a head of one column.
func workbookOf(t testing.TB, rows string) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := ooxml.Write(&b, "spreadsheetml", "xl", []ooxml.File{
		{Name: "workbook.xml", Content: `<workbook><sheet id="s.xml"/></workbook>`},
		{Name: "s.xml", Kind: "worksheet", Content: "<sheetData><row><c><v>1</v></c></row>" + rows + "</sheetData>"},
	}); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestRefusals(t *testing.T) {
	for _, c := range [][2]string{
		{`<row><c r="XFD2"><v>1</v></c></row>`, "128 columns"},
		{`<row><c t="s"><v>7</v></c></row>`, "does not have"},
		{strings.Repeat("<a>", 99), "too large for a table"},
		{strings.Repeat(" ", 2*tokenBytesMax), "too large for a table"},
		{`<!DOCTYPE a [<!ENTITY x SYSTEM "file:///etc/passwd">]><v>&x;</v>`, "damaged"},
	} {
		if _, err := rowsOf(workbookOf(t, c[0])); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%.30q: %v, want %q", c[0], err, c[1])
		}
	}
}

func FuzzEachRow(f *testing.F) {
	f.Add(written(f, XLSX, hostile()))
	f.Add([]byte(`<row r="3"><c r="A3" s="1" t="inlineStr"><is><r><t>a</t></r></is></c></row>`))
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, file := range [][]byte{data, workbookOf(t, string(data))} {
			rows, _ := rowsOf(file)
			for i, row := range rows {
				if len(row) > columnsMax {
					t.Fatalf("row %d has %d cells", i, len(row))
				}
			}
		}
	})
}
