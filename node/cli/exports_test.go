package cli

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/chinatime"
)

// spreadsheet FILE CELL… checks that an export opens safely in a Chinese Excel, and has these cells as texts. NOW is a
// recent Beijing time.
func checkSpreadsheet(ts *testscript.TestScript, _ bool, args []string) {
	file, cellsOf := ts.ReadFile(args[0]), csvCells
	if strings.HasSuffix(args[0], ".xlsx") {
		cellsOf = xlsxTexts
	}
	cells := cellsOf(ts, file)
	if len(cells) == 0 {
		ts.Fatalf("%s has no cells", args[0])
	}
	for _, want := range args[1:] {
		if !slices.ContainsFunc(cells, func(cell string) bool {
			return cell == want || want == "NOW" && isRecent(cell)
		}) {
			ts.Fatalf("%s has no cell %s: %q", args[0], want, cells)
		}
	}
}

func isRecent(cell string) bool {
	const layout = "2006-01-02 15:04"
	t, err := time.ParseInLocation(layout, strings.Replace(cell[:min(len(cell), len(layout))], "T", " ", 1),
		chinatime.Zone())
	return err == nil && time.Since(t).Abs() < time.Hour
}

func csvCells(ts *testscript.TestScript, file string) (cells []string) {
	text, marked := strings.CutPrefix(file, "\ufeff")
	if !marked {
		ts.Fatalf("no byte order mark: %.40q", file)
	}
	in := csv.NewReader(strings.NewReader(text))
	in.FieldsPerRecord = -1
	rows, err := in.ReadAll()
	ts.Check(err)
	for _, cell := range slices.Concat(rows...) {
		if strings.IndexAny(cell, "=+-@") == 0 {
			ts.Fatalf("%q would run as a formula", cell)
		}
		cells = append(cells, usertext.UnescapeFormula(cell))
	}
	return cells
}

func xlsxTexts(ts *testscript.TestScript, file string) (cells []string) {
	archive, err := zip.NewReader(strings.NewReader(file), int64(len(file)))
	ts.Check(err)
	sheets, err := fs.Glob(archive, "xl/sheet*.xml")
	ts.Check(err)
	for _, name := range sheets {
		sheet, err := fs.ReadFile(archive, name)
		ts.Check(err)
		if bytes.Contains(sheet, []byte("<f>")) {
			ts.Fatalf("%s has a formula", name)
		}
		for _, rest := range strings.Split(string(sheet), `<t xml:space="preserve">`)[1:] {
			text, _, _ := strings.Cut(rest, "</t>")
			cells = append(cells, text)
		}
	}
	return cells
}
