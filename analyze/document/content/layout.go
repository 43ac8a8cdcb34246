package content

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// pageItem is a line of text or a table.
type pageItem struct {
	top   float64
	line  textLine
	table *pageTable
}

// LayOut replaces each page by its lines, as paragraphs, and by the rows of its tables. A table that goes on on the next
// page stays in one piece: what stands between its parts follows it.
func LayOut(ctx context.Context, blocks []Block) ([]Block, error) {
	var l layout
	for _, block := range blocks {
		if err := context.Cause(ctx); err != nil {
			return nil, err
		}
		if block.Page != nil {
			l.addPage(listItems(block.Page))
		} else {
			l.endTable()
			l.blocks = append(l.blocks, block)
		}
	}
	l.endTable()
	return l.blocks, nil
}

// layout holds the last table back until it knows whether that goes on.
type layout struct {
	blocks []Block
	table  *pageTable
	after  []Block
}

func (l *layout) addPage(items []pageItem) {
	const maxHeaderLines = 2
	first := slices.IndexFunc(items, func(item pageItem) bool { return item.table != nil })
	goesOn := l.table != nil && first >= 0 && first <= maxHeaderLines && hasSameColumns(l.table, items[first].table)
	// Only a page's number or its footnotes can stand between the parts, and they are smaller or few.
	const maxFooterLines = 12
	goesOn = goesOn && len(l.after) <= maxFooterLines
	// Without borders, the rest of a row that the page has cut looks like some lines of text.
	const maxLinesBelowCut, maxRestLines = 3, 8
	mayBeCut := l.table != nil && l.table.isBorderless && len(l.after) <= maxLinesBelowCut && (!goesOn || first > 0) && l.table.doubtLastRow()
	for i, item := range items {
		switch {
		case item.table == nil:
			var text textBuffer
			if i == 0 {
				text.add("\f", Visible)
			}
			item.line.addTo(&text)
			line := text.take()
			if mayBeCut && i < maxRestLines && !strings.ContainsAny(line.Join(Visible), "，。：") {
				line = line.restate(Doubtful)
			}
			l.after = append(l.after, Block{Text: line})
		case i == first && goesOn:
			l.continueTable(item.table, first > 0)
		default:
			l.endTable()
			l.table = item.table
		}
	}
	if first < 0 {
		l.endTable()
	}
}

// hasSameColumns allows for columns without borders, whose edges move with their text.
func hasSameColumns(a, b *pageTable) bool {
	const tolerance = 30
	return slices.EqualFunc(a.edges, b.edges, func(x, y float64) bool { return math.Abs(x-y) < tolerance })
}

// continueTable joins the part of a table on the next page, unless lines above it may head another table.
func (l *layout) continueTable(next *pageTable, hasLinesAbove bool) {
	isSame := func(a, b *pageCell) bool { return slices.Equal(a.Text, b.Text) }
	repeated := 0
	for repeated < min(len(next.rows)-1, len(l.table.rows)) && slices.EqualFunc(next.rows[repeated], l.table.rows[repeated], isSame) {
		repeated++
	}
	last, rest := l.table.rows[len(l.table.rows)-1], next.rows[repeated]
	// The rest of a row that the page has cut lacks the cells that had already ended.
	if countFilled(rest) < countFilled(last) {
		doubtContinuation(last, rest)
	}
	if hasLinesAbove || len(l.after) > 0 && !hasValues(next.rows[0]) {
		// A heading may stand between the parts, so the order stays. The table's own headings are repeated below it.
		head := l.table.rows[:min(len(l.table.rows), 1)]
		l.endTable()
		if repeated == 0 && !hasValues(head[0]) && hasValues(next.rows[0]) {
			next.rows = slices.Concat(head, next.rows)
		}
		l.table = next
		return
	}
	l.table.rows = append(l.table.rows, next.rows[repeated:]...)
}

var dottedValue = lazyregexp.New(`\w\.\w|\w{12}`)

// hasValues tells a row of data from one of headings.
func hasValues(row []*pageCell) bool {
	return slices.ContainsFunc(row, func(cell *pageCell) bool { return dottedValue.MatchString(cell.Text.Join(Visible, Doubtful, Struck)) })
}

func (l *layout) endTable() {
	if l.table != nil {
		table := &Table{}
		for i, row := range l.table.rows {
			block := Block{Table: table, Number: i + 1}
			for _, cell := range row {
				block.Cells = append(block.Cells, cell.Cell)
			}
			l.blocks = append(l.blocks, block)
		}
	}
	l.blocks = append(l.blocks, l.after...)
	l.table, l.after = nil, nil
}

// listItems returns what a page shows, from top to bottom.
func listItems(page *Page) (items []pageItem) {
	const maxGrids = 200
	glyphs := slices.DeleteFunc(slices.Clone(page.Glyphs), func(g Glyph) bool { return g.State == Markup || !(g.Size > 0) })
	grids := findGrids(markStruck(glyphs, page.Lines))
	grids = grids[:min(len(grids), maxGrids)]
	// A table may lie within the cell of a larger one.
	slices.SortFunc(grids, func(a, b *grid) int { return cmp.Compare(a.xs[len(a.xs)-1]-a.xs[0], b.xs[len(b.xs)-1]-b.xs[0]) })
	glyphs = slices.DeleteFunc(glyphs, func(glyph Glyph) bool {
		return slices.ContainsFunc(grids, func(g *grid) bool { return g.takeGlyph(glyph) })
	})
	for _, g := range grids {
		if len(g.glyphs) > 0 {
			items = append(items, pageItem{top: g.ys[0], table: g.makeTable()})
		}
	}
	lines := groupLines(splitFragments(glyphs))
	var loose []pageItem
	floor := 0
	for at := 0; at < len(lines); at++ {
		table, start, end := findColumnTable(lines, floor, at)
		if table == nil {
			loose = append(loose, pageItem{top: lines[at].findTallest().baseline, line: lines[at]})
			continue
		}
		loose = append(loose[:len(loose)-(at-start)], pageItem{top: table.top, table: table})
		floor, at = end, end-1
	}
	items = append(items, loose...)
	slices.SortStableFunc(items, func(a, b pageItem) int { return cmp.Compare(a.top, b.top) })
	return items
}
