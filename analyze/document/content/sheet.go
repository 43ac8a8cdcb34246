package content

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
)

// NotCalculated stands for a formula that no spreadsheet has calculated, as in the files that scripts write.
const NotCalculated = "#FORMULA!"

// ofCell is the state of a run in a shared text that has no font of its own.
const ofCell = Markup + 1

// workbook holds what the sheets of an XLS or XLSX file share.
type workbook struct {
	*builder
	texts       []Text
	fonts       []State
	styles      []cellStyle
	formatCodes map[int]string
	is1904      bool
}

type cellStyle struct{ font, format int }

func (w *workbook) findFont(index int) State {
	if index < 0 || index >= len(w.fonts) {
		return Visible
	}
	return w.fonts[index]
}

func (w *workbook) findStyle(index int) cellStyle {
	if index < 0 || index >= len(w.styles) {
		return cellStyle{}
	}
	return w.styles[index]
}

// applyStyle gives the cell's font to the runs that have none.
func (w *workbook) applyStyle(text Text, style int) Text {
	text = slices.Clone(text)
	for i := range text {
		if text[i].State == ofCell {
			text[i].State = w.findFont(w.findStyle(style).font)
		}
	}
	return text
}

// literalText matches what is no digit or date in a number format: quoted and escaped text, modifiers, and the name of
// the general format.
var literalText = lazyregexp.New(`"[^"]*"|\[[^\]]*\]|\\.|(?i:general)|G/通用格式`)

func (w *workbook) addFormat(id int, code string) {
	const maxCodeBytes = 256
	w.formatCodes[id] = literalText.ReplaceAllString(code[:min(len(code), maxCodeBytes)], "")
}

// formatNumber returns a number as a person would type it. A date keeps its year, even if the cell hides that.
func (w *workbook) formatNumber(n float64, style int) string {
	const maxDays, maxPlain, maxPadding = 3_000_000, 1e30, 32
	id := w.findStyle(style).format
	// These are the built-in formats of dates (ECMA-376, part 1, 18.8.30).
	isDate := (14 <= id && id <= 22) || (27 <= id && id <= 36) || (50 <= id && id <= 58)
	code, isCustom := w.formatCodes[id]
	if isCustom {
		isDate = strings.ContainsAny(code, "ydhYDH")
	}
	switch {
	case math.IsNaN(n) || math.Abs(n) >= maxPlain:
		return strconv.FormatFloat(n, 'G', -1, 64)
	case isDate && n >= 0 && n < maxDays:
		return w.formatDate(n)
	case n != math.Trunc(n):
		n, _ = strconv.ParseFloat(strconv.FormatFloat(n, 'g', 15, 64), 64) // A spreadsheet shows 15 digits.
	}
	digits := strconv.FormatFloat(n, 'f', -1, 64)
	if strings.Trim(code, "0") == "" {
		return strings.Repeat("0", max(0, min(len(code), maxPadding)-len(digits))) + digits
	}
	return digits
}

// formatDate takes the days since 1899-12-30. A value below 1 is a time of day.
func (w *workbook) formatDate(n float64) string {
	const daysUntil1904 = 1462
	days, fraction := math.Modf(n)
	if w.is1904 {
		days += daysUntil1904
	}
	at := time.Date(1899, 12, 30+int(days), 0, 0, int(math.Round(fraction*86400)), 0, time.UTC)
	if n < 1 {
		return strings.TrimSuffix(at.Format(time.TimeOnly), ":00")
	}
	return formatTime(at)
}

// formatTime leaves out zero seconds, and midnight.
func formatTime(at time.Time) string {
	return strings.TrimSuffix(strings.TrimSuffix(at.Format(time.DateTime), ":00"), " 00:00")
}

func formatISODate(text string) string {
	if at, err := time.Parse("2006-01-02T15:04:05", text); err == nil {
		return formatTime(at)
	}
	return text
}

// sheet applies the merged cells and the hidden columns of an XLS or XLSX sheet to its rows.
type sheet struct {
	table   *Table
	merges  []merge // by their first row, once a row has been added
	open    []merge
	started bool
	columns [MaxColumns]State
}

// merge is a cell that covers several. Rows count from 1, and columns from 0.
type merge struct {
	firstRow, lastRow, firstColumn, lastColumn int
	text                                       Text
}

func (s *sheet) addMerge(m merge) {
	if m.firstColumn >= 0 && m.firstColumn < MaxColumns && m.firstColumn <= m.lastColumn {
		m.lastColumn = min(m.lastColumn, MaxColumns-1)
		s.merges = append(s.merges, m)
	}
}

func (s *sheet) hideColumns(first, last int) {
	for column := max(first, 0); column <= min(last, MaxColumns-1); column++ {
		s.columns[column] = Hidden
	}
}

// growCells returns cells with at least count columns.
func growCells(cells []Cell, count int) []Cell {
	return append(cells, make([]Cell, max(0, count-len(cells)))...)
}

// addSheetRow passes on a row. The rows must come in their order.
func (b *builder) addSheetRow(s *sheet, number int, cells []Cell, state State) {
	if !s.started {
		s.started = true
		slices.SortStableFunc(s.merges, func(a, b merge) int { return a.firstRow - b.firstRow })
	}
	for i := range cells {
		cells[i].Text = cells[i].Text.restate(max(state, s.columns[i]))
	}
	s.open = slices.DeleteFunc(s.open, func(m merge) bool { return m.lastRow < number })
	for _, m := range s.open {
		cells = growCells(cells, m.lastColumn+1)
		if !cells[m.firstColumn].Text.Has(Visible) {
			cells[m.firstColumn] = Cell{Text: m.text, Joined: m.lastColumn - m.firstColumn, IsCopy: true}
		}
	}
	for ; len(s.merges) > 0 && s.merges[0].firstRow <= number; s.merges = s.merges[1:] {
		// With more merged cells than columns, some would overlap.
		if m := s.merges[0]; m.firstRow == number && m.firstColumn < len(cells) && len(s.open) < MaxColumns {
			cells = growCells(cells, m.lastColumn+1)
			cells[m.firstColumn].Joined = m.lastColumn - m.firstColumn
			m.text = cells[m.firstColumn].Text
			s.open = append(s.open, m)
		}
	}
	b.emit(Block{Table: s.table, Cells: cells, Number: number})
}
