// Package table reads tables as office software saves them: CSV with any common separator and encoding, and the
// workbooks, text documents and web pages of package content. Text that is struck through is left out.
//
// It finds the headings below titles on every sheet, fills merged cells, and skips repeated headings, totals and notes.
// Everything that it leaves out is listed in the Summary, and a row that may be misread carries a Fault. Interpreting
// the cells is left to the caller. File names are not trusted to indicate the format.
//
// Concurrency: there is no shared state.
package table

import (
	"errors"
	"fmt"
	"slices"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/strutil"
)

// Limits of Read, and of every workbook.
const (
	BytesMax     = 32 << 20 // of a file
	ColumnsMax   = content.MaxColumns
	CellBytesMax = 32 << 10
	RowsDefault  = 100_000
)

// Errors that callers can test for.
var (
	ErrNoHeader = errors.New("no row of headings was found")
	ErrTooLarge = errors.New("too large")
)

// Options configure Read.
type Options struct {
	Fields  []Field
	Mapping Mapping
	RowsMax int // 0 means 100 000
}

// Table holds the rows below a file's headings.
type Table struct {
	Rows    []Row
	Summary Summary
}

// Row is one row that is not blank.
type Row struct {
	Sheet  string // "" unless the workbook has several sheets with rows
	Number int    // as numbered in a spreadsheet
	Fault  string // why its cells cannot be trusted; "" if they can

	Headings     []string // without "*" and the like; shared by the rows below them
	Cells        []string // without outer spaces; there may be fewer or more than headings
	fieldColumns map[string]int

	hiddenColumns []int
}

// IsHidden reports whether a person does not see the cell of a field, because its row, its column or its text is hidden.
func (r Row) IsHidden(field string) bool {
	column, ok := r.fieldColumns[field]
	return ok && slices.Contains(r.hiddenColumns, column)
}

// Cell returns the text of a field, and whether the row's sheet has a column for it.
func (r Row) Cell(field string) (cell string, hasColumn bool) {
	column, ok := r.fieldColumns[field]
	if !ok || column >= len(r.Cells) {
		return "", ok
	}
	return r.Cells[column], true
}

// Heading returns the heading that the file has for a field, "" if it has none.
func (r Row) Heading(field string) string {
	if column, ok := r.fieldColumns[field]; ok {
		return r.Headings[column]
	}
	return ""
}

// Place describes the row's location for a message.
func (r Row) Place() string { return Place(r.Sheet, r.Number) }

// Read reads a table, and matches its columns to o.Fields. It does not check that the Required fields have a column.
// That is left to the caller, so that a preview can show the columns for the user to map.
//
// With ErrNoHeader, Read also returns a Table without rows. Its Summary has the columns of the row that most resembles
// headings.
func Read(data []byte, o Options) (*Table, error) {
	if len(data) > BytesMax {
		return nil, fmt.Errorf("%w: the file has more than %d MiB; split it", ErrTooLarge, BytesMax>>20)
	}
	if o.RowsMax == 0 {
		o.RowsMax = RowsDefault
	}
	source, err := Open(data, o.RowsMax)
	if err != nil {
		return nil, err
	}
	t := &Table{}
	t.Summary, err = source.Scan(Scanner{Options: o}, func(r Row) error {
		for i, cell := range r.Cells {
			if len(cell) > CellBytesMax {
				return fmt.Errorf("%w: %s, column %s has more than %d KiB", ErrTooLarge, r.Place(), strutil.ColumnName(i),
					CellBytesMax>>10)
			}
			// The file is CSV, not a workbook. Undo the escaping that keeps exported cells from being run as formulas.
			if source.sheets == nil {
				r.Cells[i] = usertext.UnescapeFormula(cell)
			}
		}
		t.Rows = append(t.Rows, r)
		return nil
	})
	if err != nil && !errors.Is(err, ErrNoHeader) {
		return nil, err
	}
	return t, err
}

// Template returns the headings of fields, and a row of examples if any has one.
func Template(fields []Field, zh bool) [][]string {
	var headings, examples []string
	for _, f := range fields {
		heading := f.Name
		if zh && f.ZH != "" {
			heading = f.ZH
		}
		if f.Required {
			heading += "*"
		}
		headings = append(headings, heading)
		examples = append(examples, f.Example)
	}
	if !slices.ContainsFunc(examples, isNonEmpty) {
		return [][]string{headings}
	}
	return [][]string{headings, examples}
}

func isNonEmpty(cell string) bool { return cell != "" }
