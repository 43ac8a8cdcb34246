package content

import (
	"context"
	"slices"
	"strings"
)

// builder turns the events of a reader into blocks. After its first error it ignores them.
type builder struct {
	Reader
	ctx context.Context //nolint:containedctx // it lives for one call of Read
	err error

	pending textBuffer // the unfinished paragraph or cell
	heading int
	tables  []*openTable // the innermost last

	// A footnote or a comment may stand in the middle of a sentence. Its text is held back until the end.
	noteDepth int
	notes     textBuffer

	frame      Frame
	isInMargin bool
}

// textBuffer joins the pieces of a run in linear time.
type textBuffer struct {
	runs  Text
	last  []byte
	state State
}

func (t *textBuffer) add(text string, state State) {
	if state != t.state {
		t.endRun()
		t.state = state
	}
	t.last = append(t.last, text...)
}

func (t *textBuffer) endRun() {
	if len(t.last) > 0 {
		t.runs = append(t.runs, Run{string(t.last), t.state})
		t.last = t.last[:0]
	}
}

func (t *textBuffer) take() Text {
	t.endRun()
	runs := t.runs
	t.runs = nil
	return runs
}

// openTable is a table whose rows are being read.
type openTable struct {
	*Table
	number int
	cells  []Cell
	above  []Cell
	// rowsLeft has for each column the number of further rows that a cell from above covers.
	rowsLeft []int
	isInCell bool
	// isLayout means that the row holds another table. It only places things on the page, so its cells are paragraphs.
	isLayout bool
}

func (b *builder) isGoingOn() bool { return b.charge(0) }

func (b *builder) charge(size int) bool {
	if b.err == nil {
		b.err = b.Budget.Charge(b.ctx, size)
	}
	return b.err == nil
}

func (b *builder) emit(block Block) {
	// A shared text may fill every cell, so each use counts.
	size := 0
	for _, cell := range block.Cells {
		size++
		for _, run := range cell.Text {
			size += len(run.Text)
		}
	}
	if b.charge(size) {
		b.err = b.OnBlock(block)
	}
}

func (b *builder) addText(text string, state State) {
	target := &b.pending
	if b.noteDepth > 0 {
		target = &b.notes
	}
	if text != "" && (state == target.state || b.charge(cellCost)) {
		target.add(text, state)
	}
}

func (b *builder) findTable() *openTable {
	if len(b.tables) == 0 || b.noteDepth > 0 {
		return nil
	}
	return b.tables[len(b.tables)-1]
}

// endParagraph ends a paragraph, or a line of a cell or a note.
func (b *builder) endParagraph() {
	if t := b.findTable(); b.noteDepth > 0 || t != nil && t.isInCell && !t.isLayout {
		b.addText("\n", Visible)
		return
	}
	b.emit(Block{Text: b.pending.take(), Heading: b.heading})
	b.heading = 0
}

// endFilledParagraph is like endParagraph, but leaves out an empty one.
func (b *builder) endFilledParagraph() {
	if b.noteDepth > 0 || len(b.pending.runs) > 0 || strings.TrimSpace(string(b.pending.last)) != "" {
		b.endParagraph()
	}
}

func (b *builder) beginNote() { b.noteDepth++ }

func (b *builder) endNote() {
	b.addText("\n", Visible)
	b.noteDepth = max(0, b.noteDepth-1)
}

// finish ends all that is open, and adds the notes.
func (b *builder) finish() {
	b.noteDepth = 0
	for len(b.tables) > 0 {
		b.endTable()
	}
	b.endFilledParagraph()
	if notes := b.notes.take(); notes != nil {
		b.emit(Block{})
		b.emit(Block{Text: notes})
	}
}

func (b *builder) beginTable(table *Table) {
	if b.noteDepth > 0 {
		return
	}
	if outer := b.findTable(); outer != nil {
		for _, cell := range outer.cells {
			if !cell.IsCopy && cell.Text != nil {
				b.emit(Block{Text: cell.Text})
			}
		}
		outer.cells = nil
		outer.isLayout = true
	}
	b.endFilledParagraph()
	if b.charge(MaxColumns) {
		b.tables = append(b.tables, &openTable{Table: table})
	}
}

func (b *builder) endTable() {
	if t := b.findTable(); t != nil {
		if t.isInCell {
			b.endCell(1, 1)
		}
		b.endRow()
		b.tables = b.tables[:len(b.tables)-1]
	}
}

func (b *builder) beginCell() {
	if b.findTable() == nil {
		b.beginTable(&Table{})
	}
	if t := b.findTable(); t != nil {
		t.isInCell = true
	}
}

// endCell ends a cell that covers some columns and rows. With 0 rows, the cell above covers it.
func (b *builder) endCell(columns, rows int) {
	t := b.findTable()
	if t == nil || t.isLayout {
		b.endFilledParagraph()
		return
	}
	t.isInCell = false
	t.addCell(b.pending.take(), columns, rows)
}

func (t *openTable) addCell(text Text, columns, rows int) {
	t.copyCovered()
	column := len(t.cells)
	if column >= MaxColumns {
		// What lies beyond the limit shares the last cell, and so is still searched.
		if last := &t.cells[MaxColumns-1]; text != nil {
			last.Text = append(append(last.Text, Run{Text: " "}), text...)
		}
		return
	}
	cell := Cell{Text: text, Joined: min(max(columns, 1), MaxColumns-column) - 1}
	if rows == 0 && column < len(t.above) && !text.Has(Visible) {
		cell.Text = slices.Clip(t.above[column].Text)
		cell.IsCopy = true
	}
	t.cells = append(append(t.cells, cell), make([]Cell, cell.Joined)...)
	if rows > 1 {
		t.rowsLeft = append(t.rowsLeft, make([]int, max(0, column+1-len(t.rowsLeft)))...)
		t.rowsLeft[column] = rows
	}
}

// copyCovered adds the cells from above that cover the next columns.
func (t *openTable) copyCovered() {
	for column := len(t.cells); column < min(len(t.rowsLeft), len(t.above)) && t.rowsLeft[column] > 0; column = len(t.cells) {
		cell := t.above[column]
		cell.Text = slices.Clip(cell.Text)
		cell.IsCopy = true
		t.cells = append(append(t.cells, cell), make([]Cell, cell.Joined)...)
	}
}

// skipToColumn leaves cells empty until the next one has an index.
func (t *openTable) skipToColumn(column int) {
	for len(t.cells) < min(column, MaxColumns) {
		if before := len(t.cells); before < min(len(t.rowsLeft), len(t.above)) && t.rowsLeft[before] > 0 {
			t.copyCovered()
		} else {
			t.cells = append(t.cells, Cell{})
		}
	}
}

// endRow passes the row on, unless it has no cell.
func (b *builder) endRow() {
	t := b.findTable()
	if t == nil {
		return
	}
	if len(t.cells) > 0 {
		for column, left := range t.rowsLeft {
			if left > 0 {
				t.skipToColumn(column + 1)
				t.rowsLeft[column]--
			}
		}
		t.number++
		b.emit(Block{Table: t.Table, Cells: t.cells, Number: t.number})
		t.above, t.cells = t.cells, nil
	}
	t.isInCell, t.isLayout = false, false
}

// edgeRow is a row of a format that gives the right edge of each cell, and no number of columns.
type edgeRow struct {
	texts     []Text
	edges     []int
	isCovered []bool // by the cell above
}

// addEdgeTable takes the columns from the row with the most cells.
func (b *builder) addEdgeTable(rows []edgeRow) {
	if len(rows) == 0 {
		return
	}
	grid := slices.MaxFunc(rows, func(a, b edgeRow) int { return len(a.texts) - len(b.texts) }).edges
	unfinished := b.pending.take()
	b.beginTable(&Table{})
	for _, row := range rows {
		t := b.findTable()
		for i := 0; t != nil && i < len(row.texts); i++ {
			columns, rowCount := 1, 1
			if i < len(row.edges) && len(row.texts) < len(grid) {
				columns = findNearest(grid, row.edges[i]) + 1 - len(t.cells)
			}
			if i < len(row.isCovered) && row.isCovered[i] {
				rowCount = 0
			}
			t.addCell(row.texts[i], columns, rowCount)
		}
		b.endRow()
	}
	b.endTable()
	b.pending.runs = unfinished
}

// findNearest returns the index of the edge that is nearest to x.
func findNearest(edges []int, x int) int {
	i, _ := slices.BinarySearch(edges, x)
	if i == len(edges) || i > 0 && x-edges[i-1] < edges[i]-x {
		return i - 1
	}
	return i
}

// edgeTable collects the rows of a table in Word's binary format or in RTF. Both mark only the ends of cells and rows.
type edgeTable struct {
	*builder
	rows          []edgeRow
	texts, nested []Text
	isLayout      bool
}

func (t *edgeTable) endEdgeCell() {
	if t.isLayout {
		t.flush()
		t.endFilledParagraph()
	} else if t.charge(cellCost) {
		t.texts = append(t.texts, t.pending.take())
	}
}

func (t *edgeTable) endEdgeRow(edges []int, isCovered []bool) {
	if t.isLayout {
		t.flush()
	} else if len(t.texts) > 0 {
		t.rows = append(t.rows, edgeRow{t.texts, edges, isCovered})
	}
	t.texts, t.isLayout = nil, false
}

func (t *edgeTable) endNestedCell() {
	text := t.pending.take()
	if !t.isLayout {
		t.flush()
		t.isLayout = true
	}
	if t.charge(cellCost) {
		t.nested = append(t.nested, text)
	}
}

func (t *edgeTable) endNestedRow() {
	t.rows = append(t.rows, edgeRow{texts: t.nested})
	t.nested = nil
}

// endEdgeParagraph ends a line of a cell, or else the table and a paragraph after it.
func (t *edgeTable) endEdgeParagraph(isInCell bool) {
	if isInCell || t.noteDepth > 0 {
		t.addText("\n", Visible)
		return
	}
	t.flush()
	t.endParagraph()
}

// flush passes on the whole rows, and then the cells of an unfinished one as paragraphs.
func (t *edgeTable) flush() {
	t.addEdgeTable(t.rows)
	for _, text := range append(t.texts, t.nested...) {
		t.emit(Block{Text: text})
	}
	t.rows, t.texts, t.nested = nil, nil, nil
}
