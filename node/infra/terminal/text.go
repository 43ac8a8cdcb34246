// Package terminal formats text for a terminal: columns that stay aligned with Chinese text, and colour and progress
// lines if the output is a terminal. It writes only to the writers that it is given, and has no knowledge of the
// application.
//
// Only the pure functions are safe for concurrent use.
package terminal

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"fengsui/node/infra/i18n"
)

// wide holds the ranges that terminals show in two columns (Unicode East Asian Width W and F, rounded to whole blocks).
var wide = &unicode.RangeTable{
	R16: []unicode.Range16{
		{0x1100, 0x115f, 1},
		{0x2e80, 0x303e, 1},
		{0x3041, 0x33ff, 1},
		{0x3400, 0x4dbf, 1},
		{0x4e00, 0x9fff, 1},
		{0xa000, 0xa4cf, 1},
		{0xac00, 0xd7a3, 1},
		{0xf900, 0xfaff, 1},
		{0xfe30, 0xfe6f, 1},
		{0xff00, 0xff60, 1},
		{0xffe0, 0xffe6, 1},
	},
	R32: []unicode.Range32{{0x1f300, 0x1f64f, 1}, {0x1f900, 0x1faff, 1}, {0x20000, 0x3fffd, 1}},
}

// Width is the number of terminal columns s takes. Control sequences are not expected in s.
func Width(s string) int {
	n := 0
	for _, r := range s {
		n += runeWidth(r)
	}
	return n
}

func runeWidth(r rune) int {
	isControl := r < 0x20 || (r >= 0x7f && r < 0xa0)
	switch {
	case isControl, unicode.Is(unicode.Mn, r), unicode.Is(unicode.Cf, r): // Mn: combining marks; Cf: format characters
		return 0
	case unicode.Is(wide, r):
		return 2
	}
	return 1
}

// Pad fills s with spaces up to width columns. A longer s is returned as it is.
func Pad(s string, width int) string {
	return s + strings.Repeat(" ", max(0, width-Width(s)))
}

// PadLeft is Pad with the spaces in front, for numbers.
func PadLeft(s string, width int) string {
	return strings.Repeat(" ", max(0, width-Width(s))) + s
}

// Cut shortens s to at most width columns, with an ellipsis where something was left out.
func Cut(s string, width int) string {
	if width <= 0 {
		return ""
	}
	if Width(s) <= width {
		return s
	}
	n := 0
	for i, r := range s {
		w := runeWidth(r)
		if n+w > width-1 {
			return s[:i] + "…"
		}
		n += w
	}
	return s
}

// Clean makes untrusted text safe to show on one line. It replaces control characters, which could control the
// terminal, with spaces.
func Clean(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Cf, r) || r == unicode.ReplacementChar {
			return ' '
		}
		return r
	}, s)
}

// Style colours text, or leaves it alone. A [Stream], the writer that knows the user's language, escapes colour codes.
// Therefore write coloured text to the writer underneath it, which [Unwrap] returns.
type Style struct{ on bool }

// NewStyle returns the style for w: coloured on a terminal, unless NO_COLOR is set (https://no-color.org) or TERM is
// dumb.
func NewStyle(w io.Writer, getenv func(string) string) Style {
	return Style{IsTerminal(w) && getenv("NO_COLOR") == "" && getenv("TERM") != "dumb"}
}

func (s Style) paint(code, t string) string {
	if !s.on || t == "" {
		return t
	}
	return "\x1b[" + code + "m" + t + "\x1b[0m"
}

// Bold highlights the most important text.
func (s Style) Bold(t string) string { return s.paint("1", t) }

// Dim marks text that the reader may skip.
func (s Style) Dim(t string) string { return s.paint("2", t) }

// Good marks a success in green.
func (s Style) Good(t string) string { return s.paint("32", t) }

// Warn marks a warning in yellow.
func (s Style) Warn(t string) string { return s.paint("33", t) }

// Bad marks a failure in red.
func (s Style) Bad(t string) string { return s.paint("31", t) }

// Table gathers rows and prints them in aligned columns.
type Table struct {
	header          []string
	rows            [][]string
	translatedCells [][2]int // row and column of each cell of type Word, which is translated when printed
	alignRight      map[int]bool
	shrinkColumn    int // index of the column that may be cut to the terminal's width; -1 = none
}

// NewTable starts a table. A header that ends in ">" aligns its column to the right; one that ends in "…" may be cut
// where the terminal is too narrow; the marks are not shown.
func NewTable(header ...string) *Table {
	t := &Table{alignRight: map[int]bool{}, shrinkColumn: -1}
	for i, h := range header {
		if s, ok := strings.CutSuffix(h, ">"); ok {
			h = s
			t.alignRight[i] = true
		}
		if s, ok := strings.CutSuffix(h, "…"); ok {
			h = s
			t.shrinkColumn = i
		}
		t.header = append(t.header, h)
	}
	return t
}

// Row adds one row. Cells may be untrusted, because Row passes them through Clean. A cell of type Word holds the
// program's own wording, and is translated.
func (t *Table) Row(cells ...any) {
	row := make([]string, len(t.header))
	for i := range row {
		if i < len(cells) {
			row[i] = Clean(fmt.Sprint(cells[i]))
			if _, ok := cells[i].(Word); ok {
				t.translatedCells = append(t.translatedCells, [2]int{len(t.rows), i})
			}
		}
		if row[i] == "" {
			row[i] = "-"
		}
	}
	t.rows = append(t.rows, row)
}

// Len is the number of rows.
func (t *Table) Len() int { return len(t.rows) }

// lines returns the heading and the rows, translated.
func (t *Table) lines(p i18n.Printer) [][]string {
	lines := [][]string{nil}
	for _, h := range t.header {
		lines[0] = append(lines[0], p.T(h))
	}
	for _, row := range t.rows {
		lines = append(lines, slices.Clone(row))
	}
	for _, at := range t.translatedCells {
		row, column := at[0], at[1]
		lines[row+1][column] = p.T(t.rows[row][column]) // line 0 is the heading
	}
	return lines
}

const gap = "  " // between columns

// Print writes the table; a table without rows writes nothing.
func (t *Table) Print(w io.Writer) error {
	if len(t.rows) == 0 {
		if s, ok := w.(Stream); ok {
			s.EmptyTable() // tells the stream that a table had no rows
		}
		return nil
	}
	lines := t.lines(PrinterOf(w))
	widths := make([]int, len(t.header))
	for _, row := range lines {
		for i, cell := range row {
			widths[i] = max(widths[i], Width(cell))
		}
	}
	if t.shrinkColumn >= 0 {
		total := len(gap) * (len(widths) - 1)
		for _, n := range widths {
			total += n
		}
		const narrowest = 12
		// If the terminal's width is unknown, the large default prevents any cutting.
		if over := total - Columns(w, 1<<20); over > 0 {
			widths[t.shrinkColumn] = max(narrowest, widths[t.shrinkColumn]-over)
		}
	}
	var b strings.Builder
	for _, row := range lines {
		var line strings.Builder
		for i, cell := range row {
			if i == t.shrinkColumn {
				cell = Cut(cell, widths[i])
			}
			if i > 0 {
				line.WriteString(gap)
			}
			if t.alignRight[i] {
				line.WriteString(PadLeft(cell, widths[i]))
			} else {
				line.WriteString(Pad(cell, widths[i]))
			}
		}
		b.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}
