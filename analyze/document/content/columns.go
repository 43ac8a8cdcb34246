package content

import (
	"cmp"
	"slices"

	"fengsui/internal/lazyregexp"
)

// This file finds the tables that have no borders between their columns.

// column is the span in x that the fragments of a column cover.
type column struct{ left, right float64 }

// addColumns returns the columns with the fragments of a further line, and false if one of them bridges a gap.
func addColumns(columns []column, line textLine) ([]column, bool) {
	columns = slices.Clone(columns)
	for _, f := range line {
		overlaps := func(c column) bool { return c.left < f.right && f.left < c.right }
		switch i := slices.IndexFunc(columns, overlaps); {
		case i < 0:
			columns = append(columns, column{f.left, f.right})
			slices.SortFunc(columns, func(a, b column) int { return cmp.Compare(a.left, b.left) })
		case i+1 < len(columns) && overlaps(columns[i+1]):
			return nil, false
		default:
			columns[i] = column{min(columns[i].left, f.left), max(columns[i].right, f.right)}
		}
	}
	return columns, len(columns) <= MaxColumns
}

var listMark = lazyregexp.New(`^\s*(?:[（(]?[\d一二三四五六七八九十a-z]{1,3}[.、)）．]|[^\pL\d]{1,2}|.{1,12}[:：])\s*$`)

var footnoteMark = lazyregexp.New(`^\s*\d{1,2}\s*$`)

// countCells leaves out the number of an item or a footnote, and a label, which a tab sets apart from their text.
func countCells(line textLine) int {
	if len(line) < 2 {
		return len(line)
	}
	var first textBuffer
	line[:1].addTo(&first)
	mark := first.take().Join(Visible, Doubtful, Struck, Raised)
	isFootnote := len(line) == 2 && isSentenceEnd(line) && footnoteMark.MatchString(mark)
	if isFootnote || listMark.MatchString(mark) {
		return len(line) - 1
	}
	return len(line)
}

// findColumnTable returns the table that the line at an index belongs to, with its first line and the one after it. It
// looks back no further than the line at floor. The table is nil if there is none.
func findColumnTable(lines []textLine, floor, at int) (table *pageTable, start, end int) {
	const maxLineDistance = 4.5 // in the size of a character
	columns, ok := addColumns(nil, lines[at])
	if !ok || countCells(lines[at]) < 2 {
		return nil, 0, 0
	}
	tryAdd := func(line, neighbour textLine) bool {
		a, b := line.findTallest(), neighbour.findTallest()
		wider, fits := addColumns(columns, line)
		fits = fits && max(a.baseline-b.baseline, b.baseline-a.baseline) < maxLineDistance*min(a.size, b.size)
		// A footnote begins at the margin, to the left of the first column.
		fits = fits && (len(line) != 2 || !isSentenceEnd(line) || len(wider) == len(columns) && wider[0].left == columns[0].left)
		if fits {
			columns = wider
		}
		return fits
	}
	end = at + 1
	for end < len(lines) && tryAdd(lines[end], lines[end-1]) {
		end++
	}
	// A cell that is centred in its row begins above the first line with several, but is drawn after the first cell.
	start = at
	for start > floor && (lines[start-1][0].order > lines[at][0].order || isSameCell(lines[start-1][0], lines[at][0])) &&
		tryAdd(lines[start-1], lines[start]) {
		start--
	}
	rows := splitRows(slices.Concat(lines[start:end]...), columns)
	// What follows the table may fit its first column.
	for len(rows) > 0 && countFilled(rows[len(rows)-1]) < 2 {
		for _, cell := range rows[len(rows)-1] {
			isInRow := func(f *fragment) bool { return slices.Contains(cell.fragments, f) }
			for end > at+1 && slices.ContainsFunc(lines[end-1], isInRow) {
				end--
			}
		}
		rows = rows[:len(rows)-1]
	}
	rows = splitRows(slices.Concat(lines[start:end]...), columns)
	if len(slices.DeleteFunc(slices.Clone(rows), func(row []*pageCell) bool { return countFilled(row) < 2 })) < 2 {
		return nil, 0, 0
	}
	table = &pageTable{rows: rows, top: lines[start].findTallest().baseline, isBorderless: true}
	for _, c := range columns {
		table.edges = append(table.edges, c.left)
	}
	table.fillTexts()
	return table, start, end
}

func isSentenceEnd(line textLine) bool {
	glyphs := line[len(line)-1].glyphs
	return glyphs[len(glyphs)-1].Text == "。"
}

// isSameCell reports whether a fragment lies so closely above the next that both may be in one cell, around its centre.
func isSameCell(upper, lower *fragment) bool {
	return upper.order+1 == lower.order && lower.baseline-upper.baseline < lower.size
}

func countFilled(row []*pageCell) (count int) {
	for _, cell := range row {
		count += min(len(cell.fragments), 1)
	}
	return count
}

// splitRows begins a row wherever the drawing returns to an earlier column.
func splitRows(fragments []*fragment, columns []column) (rows [][]*pageCell) {
	slices.SortFunc(fragments, func(a, b *fragment) int { return a.order - b.order })
	previous := len(columns)
	for _, f := range fragments {
		at := max(0, slices.IndexFunc(columns, func(c column) bool { return c.left <= f.left && f.right <= c.right }))
		if at < previous {
			row := make([]*pageCell, len(columns))
			for i, c := range columns {
				row[i] = &pageCell{right: c.right}
			}
			rows = append(rows, row)
		}
		cell := rows[len(rows)-1][at]
		cell.fragments = append(cell.fragments, f)
		previous = at
	}
	return rows
}

// fillTexts doubts what positions alone cannot tell.
func (t *pageTable) fillTexts() {
	rows := t.rows
	// A cell of several lines shows that the table was drawn cell by cell. Otherwise a row may be the rest of the one above.
	isByCell := false
	for _, cell := range slices.Concat(rows...) {
		cell.fillText()
		isByCell = isByCell || len(groupLines(cell.fragments)) > 1
	}
	for r := 1; r < len(rows) && !isByCell; r++ {
		if 2*countFilled(rows[r]) <= countFilled(rows[r-1]) {
			doubtContinuation(rows[r-1], rows[r])
		}
	}
	// Headings that leave a column out are merged, and nothing shows which columns they cover.
	if countFilled(rows[0]) < len(rows[0]) && !hasValues(rows[0]) {
		t.doubtAll()
	}
}

func (t *pageTable) doubtAll() {
	t.isUnclear = true
	for _, cell := range slices.Concat(t.rows...) {
		cell.Text = cell.Text.restate(Doubtful)
	}
}

// doubtLastRow marks the cells that may go on on the next page.
func (t *pageTable) doubtLastRow() {
	for _, cell := range t.rows[len(t.rows)-1] {
		if cell.mayGoOn {
			cell.Text = cell.Text.restate(Doubtful)
		}
	}
}

// doubtContinuation marks the words at which a cell of a row may go on in the row below.
func doubtContinuation(upper, lower []*pageCell) {
	for i := range min(len(upper), len(lower)) {
		if upper[i].mayGoOn && len(lower[i].fragments) > 0 {
			upper[i].Text = upper[i].Text.restate(Doubtful)
			lower[i].Text = lower[i].Text.restate(Doubtful)
		}
	}
}
