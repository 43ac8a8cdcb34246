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
	// endsWithLabel is set if the last line, apart from footnotes and page numbers, is no sentence.
	endsWithLabel bool
}

func (l *layout) addPage(items []pageItem) {
	// A page's header, its number or its footnotes may stand between the parts of a table.
	const maxHeaderLines, maxFooterLines, maxRestLines = 2, 12, 16
	if len(l.after) > maxFooterLines {
		l.endTable()
	}
	first := slices.IndexFunc(items, func(item pageItem) bool { return item.table != nil })
	hasTableAtTop := l.table != nil && first >= 0 && first <= maxRestLines
	goesOn := hasTableAtTop && first <= maxHeaderLines && hasSameColumns(l.table, items[first].table)
	// Without borders, the rest of a table may look like some lines of text, or like a table with other columns.
	isInRest := l.table != nil && l.table.isBorderless && !slices.ContainsFunc(l.after, isSentence) && (!goesOn || first > 0)
	isLost := hasTableAtTop && !goesOn && !slices.ContainsFunc(l.after, isSentence) && !isHeadingRow(items[first].table.rows[0])
	if isInRest || isLost {
		l.table.doubtLastRow()
	}
	// Headings that the previous page has left alone look like short lines.
	lacksHeadings := first == 0 && l.endsWithLabel && !isHeadingRow(items[first].table.rows[0])
	for i, item := range items {
		switch {
		case item.table == nil:
			line := readLine(item.line, i == 0)
			isInRest = isInRest && !isSentence(line)
			l.addLine(line, isInRest)
		case i == first && goesOn:
			l.continueTable(item.table, first > 0)
			isInRest = false
		default:
			if i == first && (isLost || lacksHeadings) || isInRest && !isHeadingRow(item.table.rows[0]) {
				item.table.doubtAll()
			}
			l.endTable()
			l.table, l.endsWithLabel = item.table, false
		}
	}
	if first < 0 {
		l.endTable()
	}
}

func readLine(line textLine, isPageStart bool) Block {
	var text textBuffer
	if isPageStart {
		text.add("\f", Visible)
	}
	line.addTo(&text)
	return Block{Text: text.take()}
}

func (l *layout) addLine(line Block, isDoubtful bool) {
	shown := line.Text.Join(Visible, Doubtful, Raised)
	if !footnoteStart.MatchString(shown) && !pageNumber.MatchString(shown) {
		l.endsWithLabel = !isSentence(line)
	}
	if isDoubtful {
		line.Text = line.Text.restate(Doubtful)
	}
	l.after = append(l.after, line)
}

var (
	footnoteStart = lazyregexp.New(`^\s*[\d①-⑳*]{1,2}\s*[\p{Han}A-Za-z]`)
	pageNumber    = lazyregexp.New(`^[\s\d/—–\-第页共]*$`)
)

// isSentence reports whether a line is prose or a heading of the text, and no footnote.
func isSentence(line Block) bool {
	text := line.Text.Join(Visible, Doubtful, Raised)
	return strings.ContainsAny(text, "，。：、") && !footnoteStart.MatchString(text)
}

// hasSameColumns allows for columns without borders, whose edges move with their text.
func hasSameColumns(a, b *pageTable) bool {
	const tolerance = 30
	return slices.EqualFunc(a.edges, b.edges, func(x, y float64) bool { return math.Abs(x-y) < tolerance })
}

// continueTable joins the part of a table on the next page. If a heading of the text may stand between the parts, they
// keep their order, and the second gets the headings of the first.
func (l *layout) continueTable(next *pageTable, hasLinesAbove bool) {
	isSame := func(a, b *pageCell) bool { return slices.Equal(a.Text, b.Text) }
	repeated := 0
	for repeated < min(len(next.rows)-1, len(l.table.rows)) && slices.EqualFunc(next.rows[repeated], l.table.rows[repeated], isSame) {
		repeated++
	}
	if repeated == 0 && isHeadingRow(next.rows[0]) && countFilled(next.rows[0]) == len(next.rows[0]) && !l.table.isCutBefore(next.rows[0]) {
		l.endTable()
		l.table = next
		return
	}
	next.rows = next.rows[repeated:]
	if l.table.isUnclear {
		next.doubtAll()
	}
	if last := l.table.rows[len(l.table.rows)-1]; l.table.isCutBefore(next.rows[0]) {
		l.table.extendLastRow(next.rows[0])
		next.rows = next.rows[1:]
	} else if countFilled(next.rows[0]) < countFilled(last) {
		doubtContinuation(last, next.rows[0])
	}
	if !hasLinesAbove && !slices.ContainsFunc(l.after, isSentence) {
		l.table.rows = append(l.table.rows, next.rows...)
		return
	}
	const maxHeadingRows = 2
	count := 0
	for count < min(maxHeadingRows, len(l.table.rows)) && isHeadingRow(l.table.rows[count]) {
		count++
	}
	next.rows = slices.Concat(l.table.rows[:count], next.rows)
	l.endTable()
	if len(next.rows) > 0 {
		l.table = next
	}
}

func isHeadingRow(row []*pageCell) bool { return countFilled(row) > 1 && !hasValues(row) }

// isCutBefore reports whether a row of the next page is the rest of the table's last row. That lacks the cells which had
// already ended.
func (t *pageTable) isCutBefore(rest []*pageCell) bool {
	last := t.rows[len(t.rows)-1]
	for i, cell := range rest {
		hasEnded := len(last[i].fragments) > 0 && !last[i].mayGoOn
		if len(cell.fragments) > 0 && hasEnded {
			return false
		}
	}
	return countFilled(rest) < len(rest) || countFilled(last) < len(last)
}

func (t *pageTable) extendLastRow(rest []*pageCell) {
	for i, cell := range t.rows[len(t.rows)-1] {
		if len(rest[i].fragments) > 0 {
			cell.Text = slices.Concat(cell.Text, Text{{"\n", Wrap}}, rest[i].Text)
			cell.fragments, cell.mayGoOn = rest[i].fragments, rest[i].mayGoOn
		}
	}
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
