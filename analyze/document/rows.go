package document

import (
	"errors"
	"math"
	"slices"

	"fengsui/analyze/document/table"
)

// Header holds the names of a table's columns.
type Header []string

// Has reports whether the header has a column with one of the given names. names is a list separated by "|".
func (h Header) Has(names string) bool {
	return slices.ContainsFunc(h, func(column string) bool { return NameMatches(column, names) })
}

// Table reads the file, a spreadsheet or delimited text, as a table. It sets Root, the file's tree of values, to the
// list of rows, and reports whether it found a header.
//
// Each sheet is read from the first line that isHeader accepts, which may be a comment line. If a header was found,
// Table calls isHeader once more at the end, with the header that it chose.
//
// A row that may have been misread is kept, without the cells that hold spreadsheet errors. The row is counted in
// Losses, the list of content that was not imported faithfully.
func (f *File) Table(isHeader func(Header) bool) (bool, error) {
	source := f.workbook
	if source == nil {
		source = table.OpenText(f.Text, f.Encoding)
	}
	root := &Node{shape: shapeList}
	valueCountBefore := f.valueCount
	var chosenHeader Header
	// f.valueCount counts the nodes of the tree against a limit. The rows will replace the tree, so the count starts
	// again.
	f.valueCount = 0
	summary, err := source.Scan(table.Scanner{
		Options: table.Options{Fields: f.Fields, Mapping: f.Mapping, RowsMax: f.RowsMax},
		IsHeader: func(headings []string) bool {
			ok := isHeader(headings)
			// Remember the first accepted header or, in a text file, the widest. This is only the fallback for a table
			// without rows: otherwise the headings of the first row are used.
			widerInTextFile := f.workbook == nil && len(headings) > len(chosenHeader)
			if ok && (chosenHeader == nil || widerInTextFile) {
				chosenHeader = headings
			}
			return ok
		},
	}, func(r table.Row) error {
		if len(root.children) == 0 {
			chosenHeader = r.Headings
		}
		return f.addRow(root, r)
	})
	f.Summary = &summary
	if errors.Is(err, table.ErrNoHeader) {
		f.valueCount = valueCountBefore
		return false, nil
	} else if err != nil {
		return chosenHeader != nil, err
	}
	// Callers may record state in isHeader, so the last call must be with the chosen header.
	isHeader(chosenHeader)
	f.Root = root
	for _, skip := range summary.Skipped {
		switch skip.Code {
		case table.SkipTitle:
			f.Losses.Add("lines before the header", NotRead, "")
		case table.SkipSheet:
			f.recordLoss("sheet", "it has no row of known headings", skip.Sheet)
		case table.SkipStruck:
			f.Losses.Add("value", "it is struck through", skip.Text)
		case table.SkipHidden:
			f.recordLoss("sheet", "it is hidden", skip.Sheet)
		}
	}
	return true, nil
}

// addRow adds a row to root, with one child for each cell that is not empty. r.Fault is the reason why the row may have
// been misread, if any.
func (f *File) addRow(root *Node, r table.Row) error {
	if r.Fault != "" {
		f.recordLoss("rows", r.Fault, r.Place())
	}
	row := f.attach(root, r.Sheet, "", shapeObject)
	row.row = int32(min(r.Number, math.MaxInt32))
	for i, cell := range r.Cells {
		name := "cells without a column"
		if i < len(r.Headings) {
			name = r.Headings[i]
		}
		// table.LeftOut replaces the heading of a column that f.Mapping excludes.
		if cell == "" || name == table.LeftOut {
			continue
		}
		if r.Fault == "" || !table.IsErrorValue(cell) {
			f.attach(row, name, cell, shapeText)
		}
	}
	return f.checkValueLimit()
}

func (f *File) recordLoss(what, reason, example string) {
	f.incomplete = true
	f.Losses.Add(what, reason, example)
	f.unreadParts.Add(what, reason, example)
}

// UnreadParts returns the losses that make Complete return false: rows, sheets and characters that could not be read.
func (f *File) UnreadParts() []Loss { return f.unreadParts.List() }

// Complete reports whether no row, sheet or character of the file was lost or may be misread. It does not cover values
// that the caller could not interpret.
func (f *File) Complete() bool { return !f.incomplete }

// Place describes a table row for a message, as "row 7" or "sheet 卫健局, row 7". It returns "" for other nodes.
func (n *Node) Place() string {
	if n == nil || n.row == 0 {
		return ""
	}
	return table.Place(n.Name, int(n.row))
}
