package table

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/unpack"
	"fengsui/internal/lazyregexp"
)

// UnpackedMax limits the parts of a workbook, and the text of its cells.
const UnpackedMax = 64 << 20

var errDamaged = errors.New("the workbook is damaged: open it in a spreadsheet and save it again")

// IsWorkbook reports whether a file is a workbook of Excel, WPS or OpenDocument, in any of their forms.
func IsWorkbook(data []byte) bool { return content.IsWorkbook(data) }

var tableTag = lazyregexp.New(`(?i)<table\b`)

// IsDocument reports whether a file may hold a table although it is no CSV: a workbook, a text document or a web page.
func IsDocument(data []byte) bool {
	switch kind := unpack.Detect(data); kind {
	case unpack.Page:
		return tableTag.Match(data)
	case unpack.Zip:
		archive, err := unpack.OpenZip(unpack.TrimStart(data))
		return IsWorkbook(data) || err == nil && content.IsPackage(archive)
	default:
		return content.CanRead(kind)
	}
}

// sheetList collects the tables of a document. The paragraphs before a table are its notes.
type sheetList struct {
	tables    []*content.Table
	sheets    []sheet
	notes     []record
	bytesLeft int
}

// readSheets returns the tables of a document that have rows. A text without any is one table with a single column.
func readSheets(data []byte, rowsMax int) ([]sheet, error) {
	list := &sheetList{sheets: []sheet{}, bytesLeft: UnpackedMax}
	reader := content.Reader{Budget: &unpack.Budget{Bytes: 2 * UnpackedMax}, OnBlock: list.add, MaxRows: rowsMax}
	if err := checkUnpackedSize(data); err != nil {
		return nil, err
	}
	if err := reader.Read(context.Background(), unpack.Detect(data), data); err != nil {
		return nil, explainFailure(err)
	}
	for i, table := range list.tables {
		list.sheets[i].hidden = table.IsHidden
	}
	switch last := len(list.sheets) - 1; {
	case IsWorkbook(data), list.notes == nil:
	case last < 0:
		return []sheet{{records: list.notes}}, nil
	default:
		list.sheets[last].notes = append(list.sheets[last].notes, list.notes...)
	}
	return list.sheets, nil
}

// checkUnpackedSize refuses a large file by its directory, whose sizes package zip enforces.
func checkUnpackedSize(data []byte) error {
	if !bytes.HasPrefix(data, []byte("PK")) {
		return nil
	}
	archive, err := unpack.OpenZip(data)
	if err != nil {
		return errDamaged
	}
	var total uint64
	for _, f := range archive.File {
		total += min(f.UncompressedSize64, UnpackedMax+1) // The sum must not overflow.
	}
	if total > UnpackedMax {
		return fmt.Errorf("%w: unpacked, the workbook has more than %d MiB; split it, remove its pictures, or save it as CSV",
			ErrTooLarge, UnpackedMax>>20)
	}
	return nil
}

func newTooMuchText() error {
	return fmt.Errorf("%w: the cells have more than %d MiB; split the workbook", ErrTooLarge, UnpackedMax>>20)
}

// explainFailure returns an error that says what to do.
func explainFailure(err error) error {
	_, isLimit := errors.AsType[*content.LimitError](err)
	switch {
	case errors.Is(err, ErrTooLarge):
		return err
	case isLimit:
		return fmt.Errorf("%w: %w", ErrTooLarge, err)
	case errors.Is(err, unpack.ErrTooLarge):
		return newTooMuchText()
	case errors.Is(err, unpack.ErrEncrypted):
		return errors.New("the file has a password: save it without one")
	case errors.Is(err, unpack.ErrFormat):
		return errors.New("the file's format is not supported: save it as XLSX or CSV")
	}
	return errDamaged
}

func (l *sheetList) add(block content.Block) error {
	if block.Table == nil {
		for line := range strings.Lines(block.Text.Join(content.Visible)) {
			if cell := normalizeCell(line); cell != "" {
				l.notes = append(l.notes, record{number: len(l.notes) + 1, cells: []string{cell}})
			}
		}
		return nil
	}
	r, hasOwnCells := readRow(block)
	for _, cell := range r.cells {
		l.bytesLeft -= len(cell) + 1
	}
	if l.bytesLeft < 0 {
		return newTooMuchText()
	}
	// A row that only repeats merged cells from above is blank.
	if !hasOwnCells {
		return nil
	}
	if len(l.tables) == 0 || l.tables[len(l.tables)-1] != block.Table {
		name := block.Table.Name
		if !block.Table.IsSheet {
			name = strconv.Itoa(len(l.tables) + 1)
		}
		l.tables = append(l.tables, block.Table)
		l.sheets = append(l.sheets, sheet{name: name, notes: l.notes})
		l.notes = nil
	}
	if len(l.sheets) > content.MaxSheets {
		return fmt.Errorf("%w: the workbook has more than %d sheets; split it", ErrTooLarge, content.MaxSheets)
	}
	s := &l.sheets[len(l.sheets)-1]
	if r.struck != nil {
		s.struck = append(s.struck, record{number: r.number, cells: r.struck})
	}
	if r.nonEmptyCells() > 0 {
		s.records = append(s.records, r)
	}
	return nil
}

// readRow leaves struck text out. If half of the cells are struck, the whole row is meant.
func readRow(block content.Block) (r record, hasOwnCells bool) {
	r = record{number: block.Number, cells: make([]string, len(block.Cells))}
	struckCells := 0
	for i, cell := range block.Cells {
		text := cell.Text.Join(content.Visible)
		if strings.TrimSpace(text) == "" && cell.Text.Has(content.Hidden) {
			text = cell.Text.Join(content.Hidden)
			r.hiddenColumns = append(r.hiddenColumns, i)
		}
		r.cells[i] = normalizeCell(strings.ReplaceAll(text, "\r\n", "\n"))
		if cell.Text.Has(content.Struck) {
			r.struck = append(r.struck, strings.TrimSpace(cell.Text.Join(content.Struck)))
			if r.cells[i] == "" {
				struckCells++
			}
		}
		hasOwnCells = hasOwnCells || !cell.IsCopy && (r.cells[i] != "" || r.struck != nil)
	}
	if struckCells > 0 && struckCells >= r.nonEmptyCells() {
		r.cells = nil
	}
	for len(r.cells) > 0 && r.cells[len(r.cells)-1] == "" {
		r.cells = r.cells[:len(r.cells)-1]
	}
	r.cells = slices.Clip(r.cells)
	return r, hasOwnCells
}
