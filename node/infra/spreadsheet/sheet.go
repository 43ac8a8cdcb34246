// Package spreadsheet writes tables as CSV and XLSX files, for users to open in a spreadsheet program.
//
// No cell that it writes is evaluated as a formula. Packages content and table read such files.
//
// The package has no shared state.
package spreadsheet

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf16"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
	"fengsui/node/infra/ooxml"
)

// Table is one sheet.
type Table struct {
	Name    string
	Columns []string
	Rows    [][]string // Rows[i] is row i+2 of a file.
}

// Formats.
const (
	CSV  = "csv"
	XLSX = "xlsx"
)

// MediaType returns the MIME type of a format.
func MediaType(format string) string {
	if format == XLSX {
		return "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	}
	return "text/csv; charset=utf-8"
}

// Write writes tables as one file.
func Write(w io.Writer, format string, tables ...Table) error {
	switch {
	case format == CSV && len(tables) == 1:
		return writeCSV(w, &tables[0])
	case format == XLSX && len(tables) > 0:
		return writeXLSX(w, tables)
	}
	return fmt.Errorf("write %d tables as %q: want %s for one, or %s", len(tables), format, CSV, XLSX)
}

func (t *Table) headerAndRows() [][]string { return append([][]string{t.Columns}, t.Rows...) }

const namespace = `xmlns="` + ooxml.Schemas + `spreadsheetml/2006/main"`

// styles defines three cell styles: 0 for numbers, 1 for the header, and 2 for text that stays text when a user edits
// it.
const styles = `<styleSheet ` + namespace +
	`><fonts><font><sz val="11"/><name val="宋体"/></font><font><b/><sz val="11"/><name val="宋体"/></font></fonts>` +
	`<fills><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills><borders><border/></borders>` +
	`<cellStyleXfs><xf/></cellStyleXfs><cellXfs><xf/><xf numFmtId="49" fontId="1" applyFont="1" quotePrefix="1"/>` +
	`<xf numFmtId="49" applyNumberFormat="1" quotePrefix="1"/></cellXfs><cellStyles><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>`

var (
	// plainNumber matches numbers that a spreadsheet displays unchanged. It excludes phone numbers, and leading or
	// trailing zeros.
	plainNumber           = lazyregexp.New(`^(0|[1-9]\d{0,9})(\.\d{0,3}[1-9])?$`)
	invalidSheetNameChars = lazyregexp.New(`[\\/?*:\[\]'\pC]`)
)

func writeXLSX(w io.Writer, tables []Table) error {
	parts := []ooxml.File{
		{Name: "workbook.xml", Kind: "sheet.main"},
		{Name: "styles.xml", Kind: "styles", Content: styles},
	}
	sheets := ""
	// The empty name counts as taken, so that an unnamed sheet gets its number as its name.
	taken := map[string]bool{"": true}
	for i, t := range tables {
		file := fmt.Sprintf("sheet%d.xml", i+1)
		// Sheet names have at most 31 characters and must be unique. Truncating to 26 leaves space to append a number.
		name := fmt.Sprintf("%.26s", invalidSheetNameChars.ReplaceAllString(t.Name, ""))
		for taken[strings.ToLower(name)] {
			name += fmt.Sprint(i + 1)
		}
		taken[strings.ToLower(name)] = true
		sheets += fmt.Sprintf(`<sheet name="%s" sheetId="%d" r:id="%s"/>`, ooxml.Text(name), i+1, file)
		parts = append(parts, ooxml.File{Name: file, Kind: "worksheet", Content: t.worksheet()})
	}
	parts[0].Content = `<workbook ` + namespace + ` xmlns:r="` + ooxml.Relations +
		`"><bookViews><workbookView/></bookViews><sheets>` + sheets + `</sheets></workbook>`
	return ooxml.Write(w, "spreadsheetml", "xl", parts)
}

func (t *Table) worksheet() string {
	var rows, columns strings.Builder
	widths := make([]int, max(len(t.Columns), 1))
	for i, row := range t.headerAndRows() {
		fmt.Fprintf(&rows, `<row r="%d">`, i+1)
		for j, cell := range row {
			if j < len(widths) {
				widths[j] = max(widths[j], len(cell))
			}
			if i > 0 && plainNumber.MatchString(cell) {
				fmt.Fprintf(&rows, `<c r="%s%d"><v>%s</v></c>`, strutil.ColumnName(j), i+1, cell)
			} else if cell != "" {
				// The style is 1 in the header row and 2 below it; see styles.
				fmt.Fprintf(&rows, `<c r="%s%d" s="%d" t="inlineStr"><is><t xml:space="preserve">%s</t></is></c>`,
					strutil.ColumnName(j), i+1, min(i+1, 2), cellText(cell))
			}
		}
		rows.WriteString("</row>")
	}
	for j, width := range widths {
		// Make each column 3 wider than its longest cell, up to a width of 60.
		fmt.Fprintf(&columns, `<col min="%d" max="%[1]d" width="%d" customWidth="1"/>`, j+1, min(width+3, 60))
	}
	return `<worksheet ` + namespace +
		`><sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/>` +
		`</sheetView></sheetViews><cols>` + columns.String() + `</cols><sheetData>` + rows.String() +
		`</sheetData></worksheet>`
}

// cellUnitsMax is how many UTF-16 code units a cell holds. Excel reports a file with more as damaged.
const cellUnitsMax = 32767

// escapeLike matches text that a spreadsheet would decode as an escaped character, such as _x000D_.
var escapeLike = lazyregexp.New(`_(x[0-9A-Fa-f]{4})`)

// cellText truncates a cell's text to the limit and escapes it for XML. _x005F_ is the escaped form of an underscore.
func cellText(cell string) string {
	if len(cell) > cellUnitsMax {
		if units := utf16.Encode([]rune(cell)); len(units) > cellUnitsMax {
			cell = string(utf16.Decode(units[:cellUnitsMax-1])) + "…"
		}
	}
	return ooxml.Text(escapeLike.ReplaceAllString(cell, "_x005F_$1"))
}
