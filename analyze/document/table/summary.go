package table

import (
	"fmt"
	"slices"
	"strings"
)

const (
	skipsMax    = 100
	examplesMax = 3
)

// Values of Skip.Code.
const (
	SkipTitle   = "title"   // above the headings
	SkipHeading = "heading" // repeated headings
	SkipFooter  = "footer"  // a total, a note or a signature
	SkipSheet   = "sheet"   // a sheet with rows but without known headings
	SkipHidden  = "hidden"  // a hidden sheet with rows
	SkipMore    = "more"    // further titles, headings and footers, which are not listed
)

// Summary describes how a file was read.
type Summary struct {
	Format   string   `json:"format" enum:"csv,xlsx"`
	Encoding string   `json:"encoding,omitempty"`
	Rows     int      `json:"rows" doc:"below the headings, without blank and skipped ones"`
	Fields   []Field  `json:"fields" doc:"what a column can be mapped to"`
	Columns  []Column `json:"columns" doc:"of the file"`
	Skipped  []Skip   `json:"skipped,omitempty"`
}

// Column is a column of the file.
type Column struct {
	Heading  string   `json:"heading" doc:"a column without one is named by its letter, as (F)"`
	Field    string   `json:"field,omitempty" doc:"what it was taken for; absent if it was left out"`
	Examples []string `json:"examples,omitempty"`
}

// Skip is a row or a sheet that was left out.
type Skip struct {
	Sheet string `json:"sheet,omitempty"`
	Row   int    `json:"row,omitempty"`
	Code  string `json:"code" enum:"title,heading,footer,sheet,hidden,more"`
	Text  string `json:"text,omitempty" doc:"how it begins"`
}

// Whole reports whether no sheet with rows was left out.
func (s Summary) Whole() bool {
	return !slices.ContainsFunc(s.Skipped, func(k Skip) bool { return k.Code == SkipSheet || k.Code == SkipHidden })
}

// Ignored lists the columns that map to no field.
func (s Summary) Ignored() (headings []string) {
	for _, c := range s.Columns {
		if c.Field == "" {
			headings = append(headings, c.Heading)
		}
	}
	return headings
}

// Notes returns one line for each row or sheet that was left out.
func (s Summary) Notes() (lines []string) {
	for _, k := range s.Skipped {
		switch k.Code {
		case SkipSheet:
			lines = append(lines, fmt.Sprintf("sheet %q was left out: it has no row of known headings", k.Sheet))
		case SkipHidden:
			lines = append(lines, fmt.Sprintf("sheet %q was left out: it is hidden", k.Sheet))
		case SkipMore:
			lines = append(lines, "further titles, headings and notes were skipped")
		default:
			reason := map[string]string{
				SkipTitle:   "it stands above the headings",
				SkipHeading: "it has headings",
				SkipFooter:  "it is a total or a note",
			}[k.Code]
			lines = append(lines, fmt.Sprintf("%s was skipped: %s (%q)", Place(k.Sheet, k.Row), reason, k.Text))
		}
	}
	return lines
}

// recordSkip lists every skipped sheet, but only the first skipped rows.
func (s *Summary) recordSkip(sheet string, r record, code string) {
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
func (s *Summary) addColumn(heading, field string) int {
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
