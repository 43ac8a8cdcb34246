package table

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document/table/outline"
)

const (
	skipsMax    = 100
	examplesMax = 3
)

// These types describe a table's columns, and how a file was read.
type (
	Field   = outline.Field
	Mapping = outline.Mapping
	Summary = outline.Summary
	Column  = outline.Column
	Skip    = outline.Skip
)

// Values of Skip.Code.
const (
	SkipTitle   = outline.SkipTitle
	SkipHeading = outline.SkipHeading
	SkipFooter  = outline.SkipFooter
	SkipSheet   = outline.SkipSheet
	SkipHidden  = outline.SkipHidden
	SkipStruck  = outline.SkipStruck
	SkipMore    = outline.SkipMore
)

// Place describes a row's location for a message.
func Place(sheet string, row int) string { return outline.Place(sheet, row) }

// recordSkip lists every skipped sheet, but only the first skipped rows.
func (sc *scanState) recordSkip(sheet string, r record, code string) {
	s := &sc.summary
	switch {
	case code == SkipSheet || code == SkipHidden || len(s.Skipped) < skipsMax:
		cells := slices.DeleteFunc(slices.Clone(r.cells[:min(len(r.cells), ColumnsMax)]), func(c string) bool {
			return c == ""
		})
		s.Skipped = append(s.Skipped, Skip{
			Sheet: sheet,
			Row:   r.number,
			Code:  code,
			Text:  truncateCell(strings.Join(cells[:min(len(cells), examplesMax)], " ")),
		})
	case s.Skipped[len(s.Skipped)-1].Code != SkipMore:
		s.Skipped = append(s.Skipped, Skip{Code: SkipMore})
	}
}

// addColumn adds a column unless it is already listed, and returns its index. It returns -1 if the list is full.
func (sc *scanState) addColumn(heading, field string) int {
	s := &sc.summary
	c := Column{Heading: heading, Field: field}
	at := slices.IndexFunc(s.Columns, func(column Column) bool {
		return column.Heading == c.Heading && column.Field == c.Field
	})
	if at < 0 && len(s.Columns) < ColumnsMax {
		at = len(s.Columns)
		s.Columns = append(s.Columns, c)
	}
	return at
}

func truncateCell(s string) string { return fmt.Sprintf("%.60s", s) }
