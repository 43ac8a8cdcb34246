package printdoc

import (
	"bytes"
	"fmt"
	"unicode/utf8"
)

// pdfRenderer lays out a document for a PDF. Coordinates are in points from the top left corner of the type area, the
// part of the page inside the margins. In a style, leading is the line height, and hei selects the Chinese sans-serif
// typeface Hei.
type pdfRenderer struct {
	doc   *Document
	pages []*bytes.Buffer
	y     float64
	fonts fontSet
	// waiting holds the headings and captions that are drawn once the height of what follows them is known.
	waiting []waitingParagraph
}

type waitingParagraph struct {
	text  string
	style style
}

// draw appends PDF operators to the current page. PDF's y axis points up, so callers negate y.
func (p *pdfRenderer) draw(format string, args ...any) {
	fmt.Fprintf(p.pages[len(p.pages)-1], format+"\n", args...)
}

// newPage begins a page.
func (p *pdfRenderer) newPage() {
	p.pages = append(p.pages, new(bytes.Buffer))
	p.y = 0
	// Move the origin to the top left corner of the type area.
	p.draw("1 0 0 1 %.2f %.2f cm", areaLeft, pageHeight-areaTop)
	if p.doc.Draft {
		// Draw the draft watermark diagonally. q saves the coordinate system, cm rotates and moves it, and Q restores
		// it.
		p.draw("q .8 .6 -.6 .8 60 -350 cm")
		p.line(draftMark, 0, 0, 0, style{size: 150, leading: 150, hei: true, colour: 0xEDEDED})
		p.draw("Q")
	}
	// A document from an exercise carries the word "drill" above the type area of every page.
	if p.doc.Drill {
		p.line(drillMark, 0, -40, areaWidth, style{size: 14, leading: 14, hei: true, align: right, colour: red})
	}
	// The page number is below the type area, at the right on odd pages and at the left on even ones.
	numberStyle := style{size: 14, leading: 14}
	if len(p.pages)%2 == 1 {
		numberStyle.align = right
	}
	// It is inset by one character, and its middle is 7 mm below the type area.
	inset := numberStyle.size
	y := areaHeight + 7*mm - 7 // 7 points are half of the line's height
	p.line(fmt.Sprintf("— %d —", len(p.pages)), inset, y, areaWidth-2*inset, numberStyle)
}

// remainingHeight returns the height left on the page. The small tolerance keeps a rounding error from moving the last
// line to the next page.
func (p *pdfRenderer) remainingHeight() float64 { return areaHeight - p.y + 0.01 }

// ensureSpace draws the waiting paragraphs, on a new page unless they fit on this one with the given height below them.
func (p *pdfRenderer) ensureSpace(height float64) {
	waiting := p.waiting
	p.waiting = nil
	for _, w := range waiting {
		height += w.style.spaceBefore + float64(len(w.style.wrap(w.text, areaWidth)))*w.style.leading
	}
	if height > p.remainingHeight() && p.y > 0 {
		p.newPage()
	}
	for _, w := range waiting {
		p.drawParagraph(w.text, w.style)
	}
}

// rgb converts 0xRRGGBB to PDF's three colour components, each from 0 to 1.
func rgb(colour uint32) string {
	return fmt.Sprintf("%.2f %.2f %.2f", float64(colour>>16)/255, float64(colour>>8&0xFF)/255, float64(colour&0xFF)/255)
}

// box fills a rectangle whose top left corner is at x and y.
func (p *pdfRenderer) box(x, y, width, height float64, colour uint32) {
	p.draw("%s rg %.2f %.2f %.2f %.2f re f", rgb(colour), x, -y-height, width, height)
}

// line draws text on one line, without wrapping. x and y are the top left corner of a box of the given width, in which
// the text is aligned.
func (p *pdfRenderer) line(text string, x, y, width float64, s style) {
	spare, charSpacing := width-s.width(text), 0.0
	switch s.align {
	case centre:
		x += spare / 2
	case right:
		x += spare
	case justified:
		if spare < 5*s.size { // do not stretch a line that is short because a long URL follows
			charSpacing = spare / float64(max(utf8.RuneCountInString(text)-1, 1))
		}
	}
	// Bold is simulated by also stroking the outline of the glyphs (text rendering mode 2).
	renderMode := "0 Tr"
	if s.bold {
		renderMode = fmt.Sprintf("2 Tr 1 j %.2f w %s RG", s.size/32, rgb(s.colour))
	}
	// Place the baseline so that the characters are centred vertically in the line.
	baseline := y + s.leading/2 + s.size*0.375
	// Between BT and ET, which enclose the text, rg sets the colour, Tc the character spacing, and Td the position.
	p.draw("BT %s rg %s %.3f Tc %.2f %.2f Td %s ET", rgb(s.colour), renderMode, charSpacing, x, -baseline,
		p.fonts.show(text, s))
}

func (p *pdfRenderer) paragraph(text string, s style) {
	if s.keepWithNext {
		p.waiting = append(p.waiting, waitingParagraph{text, s})
		return
	}
	if len(p.waiting) > 0 {
		p.ensureSpace(s.spaceBefore + s.leading)
	}
	p.drawParagraph(text, s)
}

func (p *pdfRenderer) drawParagraph(text string, s style) {
	p.y += s.spaceBefore
	lines := s.wrap(text, areaWidth)
	for i, line := range lines {
		if i == len(lines)-1 && s.align == justified {
			s.align = left
		}
		p.ensureSpace(s.leading)
		p.line(line, s.indent, p.y, areaWidth-s.indent, s)
		p.y = p.y + s.leading
		// Only the first line is indented.
		s.indent = 0
	}
}

// horizontalRule draws a line across the type area, thickness points thick. Colour 0 is black.
func (p *pdfRenderer) horizontalRule(colour uint32, thickness float64) {
	p.box(0, p.y-thickness/2, areaWidth, thickness, colour)
}

func (p *pdfRenderer) grid(g *grid) {
	const maxUnsplitLines = 8 // a row with more lines may be split across pages
	// leading is the line height of a body cell.
	leading := g.style(0, false /* isHeader */).leading
	linesThatFit := func() int { return int((p.remainingHeight() - 2*padding) / leading) }
	// The caption, the header and the first row stay together.
	_, lineCount := g.wrap(g.headings, true /* isHeader */)
	if len(g.rows) > 0 {
		_, firstRowLines := g.wrap(g.rows[0], false /* isHeader */)
		lineCount += min(firstRowLines, maxUnsplitLines)
	}
	p.ensureSpace(float64(lineCount)*leading + 4*padding)
	p.tableHeader(g)
	for _, row := range g.rows {
		cells, lineCount := g.wrap(row, false /* isHeader */)
		for from := 0; from < lineCount; {
			if linesThatFit() < min(lineCount-from, maxUnsplitLines) {
				p.tableFooter(g)
				p.newPage()
				p.tableHeader(g)
			}
			to := min(lineCount, from+max(linesThatFit(), 1))
			p.row(g, cells, from, to, false /* isHeader */)
			from = to
		}
	}
	p.tableFooter(g)
}

// wrap returns the lines of each cell of a row, and how many the longest has.
func (g *grid) wrap(row []string, isHeader bool) (cells [][]string, lineCount int) {
	for i, text := range row {
		cells = append(cells, g.style(i, isHeader).wrap(text, g.widths[i]-2*padding))
		lineCount = max(lineCount, len(cells[i]), 1)
	}
	return cells, lineCount
}

// tableHeader draws a table's header row between a thick and a thin black rule. It does nothing for a grid without a
// header.
func (p *pdfRenderer) tableHeader(g *grid) {
	if g.headings != nil {
		const black, thick, thin = 0, 1, 0.5
		cells, lineCount := g.wrap(g.headings, true /* isHeader */)
		p.horizontalRule(black, thick)
		p.row(g, cells, 0, lineCount, true /* isHeader */)
		p.horizontalRule(black, thin)
	}
}

// tableFooter closes a table with a thick black rule. It does nothing for a grid without a header.
func (p *pdfRenderer) tableFooter(g *grid) {
	if g.headings != nil {
		p.horizontalRule(0, 1)
		p.y += padding
	}
}

// row draws the lines in the range [from, to) of a row's cells.
func (p *pdfRenderer) row(g *grid, cells [][]string, from, to int, isHeader bool) {
	x := 0.0
	height := float64(to-from)*g.style(0, isHeader).leading + 2*padding
	for i, lines := range cells {
		s := g.style(i, isHeader)
		lines := lines[min(from, len(lines)):min(to, len(lines))]
		y := p.y + (height-float64(len(lines))*s.leading)/2
		for _, line := range lines {
			p.line(line, x+padding, y, g.widths[i]-2*padding, s)
			y += s.leading
		}
		// Stroke a thin black border around the cell.
		if g.boxed {
			p.draw("0 G .5 w %.2f %.2f %.2f %.2f re S", x, -p.y-height, g.widths[i], height)
		}
		x += g.widths[i]
	}
	p.y += height
}

// chartHeight is the height of the highest bar, in points.
const chartHeight = 72

func (p *pdfRenderer) chart(c *Chart) {
	labelStyle := style{size: 9, leading: 16, hei: true}
	p.ensureSpace(chartHeight + 2*labelStyle.leading + textLine)
	// peak is the index of the highest bar, and fullScale is the value that is drawn at full height.
	peak, fullScale := c.peak()
	slotWidth := areaWidth / float64(len(c.Bars))
	baseline := p.y + labelStyle.leading + chartHeight
	label := func(text string, bar int, y float64) {
		width := labelStyle.width(text)
		// Centre the label on its bar, but keep it within the type area.
		barCentre := (float64(bar) + 0.5) * slotWidth
		x := max(0, min(barCentre-width/2, areaWidth-width))
		p.line(text, x, y, width, labelStyle)
	}
	for i, b := range c.Bars {
		height := chartHeight * float64(max(b.Value, 0)) / fullScale
		colour := uint32(grey)
		if height == 0 {
			continue
		}
		if i == peak {
			colour = red
			label(b.String(), i, p.y)
		}
		// A bar fills the middle three quarters of its slot.
		p.box((float64(i)+0.125)*slotWidth, baseline-height, 0.75*slotWidth, height, colour)
	}
	// Draw the axis as a thin black line.
	p.box(0, baseline, areaWidth, 0.5, 0)
	for _, i := range c.ticks() {
		label(sanitize(c.Bars[i].Label), i, baseline)
	}
	p.y = baseline + labelStyle.leading
}
