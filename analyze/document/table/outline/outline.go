// Package outline describes the columns of a table, and how a file was read. Packages table and document have aliases
// for its names. The API's types use this package, so that they do not link the reader of workbooks.
package outline

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Field is a column that an importer knows.
type Field struct {
	Name string `json:"name"`
	ZH   string `json:"zh" doc:"its usual Chinese heading"`
	// other headings, most certain first; if two columns match one field, the more certain wins
	Aliases  []string `json:"-"`
	Required bool     `json:"required,omitempty"`
	Example  string   `json:"example,omitempty"`
}

// Mapping maps headings of the file to fields. An empty field leaves the column out.
type Mapping map[string]string

// String implements flag.Value.
func (m *Mapping) String() string { return "" }

// Set implements flag.Value for a repeatable HEADING=FIELD.
func (m *Mapping) Set(s string) error {
	at := strings.LastIndexByte(s, '=')
	if at < 1 {
		return errors.New("want HEADING=FIELD, or HEADING= to leave the column out")
	}
	if *m == nil {
		*m = Mapping{}
	}
	(*m)[s[:at]] = s[at+1:]
	return nil
}

// Values of Skip.Code.
const (
	SkipTitle   = "title"   // above the headings
	SkipHeading = "heading" // repeated headings
	SkipFooter  = "footer"  // a total, a note or a signature
	SkipSheet   = "sheet"   // a sheet with rows but without known headings
	SkipHidden  = "hidden"  // a hidden sheet with rows
	SkipStruck  = "struck"
	SkipMore    = "more" // further titles, headings and footers, which are not listed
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
	Code  string `json:"code" enum:"title,heading,footer,sheet,hidden,struck,more"`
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
		case SkipStruck:
			lines = append(lines, fmt.Sprintf("%s: %q is struck through, and was left out", Place(k.Sheet, k.Row), k.Text))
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

// Place describes a row's location for a message.
func Place(sheet string, row int) string {
	if sheet == "" {
		return fmt.Sprintf("row %d", row)
	}
	return fmt.Sprintf("sheet %s, row %d", sheet, row)
}

// Loss describes one kind of data that was not imported.
type Loss struct {
	What    string `json:"what"`
	Why     string `json:"why"`
	Count   int    `json:"count"`
	Example string `json:"example,omitempty"`
}
