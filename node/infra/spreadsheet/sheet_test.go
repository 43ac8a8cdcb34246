package spreadsheet

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/unpack"
	"fengsui/analyze/document/usertext"
)

func hostile() Table {
	return Table{Columns: []string{"=名称", "值"}, Rows: [][]string{
		{`=cmd|'/c calc'!A1`, "+86 20"},
		{" \t@SUM(1)", "＝1"},
		{"两\n行", "'=1"},
		nil,
		{"</t><f>1</f>", "007"},
		{"12.5", ""},
	}}
}

func written(t testing.TB, format string, sheet Table) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := Write(&b, format, sheet); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func readRows(t *testing.T, file []byte) (rows [][]string, err error) {
	reader := content.Reader{Budget: &unpack.Budget{Bytes: 1 << 20}, OnBlock: func(block content.Block) error {
		var cells []string
		for _, cell := range block.Cells {
			cells = append(cells, cell.Text.Join(content.Visible))
		}
		rows = append(rows, cells)
		return nil
	}}
	err = reader.Read(t.Context(), unpack.Zip, file)
	return rows, err
}

func TestWhatIsWrittenIsRead(t *testing.T) {
	in := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(written(t, CSV, hostile()), []byte(byteOrderMark))))
	fromCSV, errCSV := in.ReadAll()
	for _, row := range fromCSV {
		for i := range row {
			row[i] = usertext.UnescapeFormula(row[i])
		}
	}
	fromXLSX, errXLSX := readRows(t, written(t, XLSX, hostile()))
	cells := func(rows [][]string) []string {
		return slices.DeleteFunc(slices.Concat(rows...), func(cell string) bool { return cell == "" })
	}
	want := cells(append([][]string{hostile().Columns}, hostile().Rows...))
	if errCSV != nil || errXLSX != nil || !slices.Equal(cells(fromCSV), want) || !slices.Equal(cells(fromXLSX), want) {
		t.Errorf("CSV: %q, %v; XLSX: %q, %v", fromCSV, errCSV, fromXLSX, errXLSX)
	}
}

func TestNoCellIsAFormula(t *testing.T) {
	table := hostile()
	if got, want := string(written(t, CSV, table)),
		byteOrderMark+"'=名称,值\n'=cmd|'/c calc'!A1,'+86 20\n' \t@SUM(1),'＝1\n"; !strings.HasPrefix(got, want) {
		t.Errorf("CSV is %q", got)
	}
	if got := table.worksheet(); strings.Contains(got, "<f>") || strings.Count(got, "<v>") != 1 {
		t.Errorf("want texts and one number: %s", got)
	}
}

func TestALargeExportCanBeImported(t *testing.T) {
	rows := slices.Repeat([][]string{{strings.Repeat("x", 1000)}}, 5000)
	read, err := table.Read(written(t, XLSX, Table{Columns: []string{"name"}, Rows: rows}),
		table.Options{Fields: []table.Field{{Name: "name"}}})
	if err != nil || len(read.Rows) != len(rows) {
		t.Fatalf("%d rows: %v", len(rows), err)
	}
}
