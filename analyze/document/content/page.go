package content

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Page is what a PDF or OFD page shows. Its unit is the point, and y grows downward.
type Page struct {
	// Glyphs are in the order in which they are drawn. Programs draw a table cell by cell.
	Glyphs []Glyph
	Lines  []Line
}

// Glyph is a character at its position.
type Glyph struct {
	Text                        string
	Left, Right, Baseline, Size float64
	State                       State
}

// Point is a position on a page.
type Point struct{ X, Y float64 }

// Line is a horizontal or vertical stroke, such as a border of a cell.
type Line struct {
	IsVertical bool
	// At is the y of a horizontal line, and From and To are its ends in x. For a vertical one it is the other way.
	At, From, To float64
}

const (
	// maxLines limits those of a page. A page with more shows a map or a chart.
	maxLines = 20_000
	// lineTolerance is the distance below which lines touch, or are the same.
	lineTolerance = 2.0
)

// AddPath adds the straight lines of a path. Of a filled one, only a thin bar is a line.
func (p *Page) AddPath(points []Point, isStroked bool) {
	const maxBarWidth = 3.0
	if len(points) < 2 {
		return
	}
	low, high := points[0], points[0]
	for _, point := range points {
		low = Point{min(low.X, point.X), min(low.Y, point.Y)}
		high = Point{max(high.X, point.X), max(high.Y, point.Y)}
	}
	switch width, height := high.X-low.X, high.Y-low.Y; {
	case len(p.Lines) >= maxLines, math.IsNaN(width + height), max(width, height) < lineTolerance:
	case height <= maxBarWidth && width > height:
		p.Lines = append(p.Lines, Line{At: (low.Y + high.Y) / 2, From: low.X, To: high.X})
	case width <= maxBarWidth:
		p.Lines = append(p.Lines, Line{IsVertical: true, At: (low.X + high.X) / 2, From: low.Y, To: high.Y})
	case isStroked && len(points) > 2:
		for i := range points[1:] {
			p.AddPath(points[i:i+2], true)
		}
	}
}

func (g Glyph) isSpace() bool { return strings.TrimSpace(g.Text) == "" }

func (g Glyph) findCentre() Point { return Point{(g.Left + g.Right) / 2, g.Baseline - 0.35*g.Size} }

// markStruck sets the state of the characters that a line runs through, and returns the other lines.
func markStruck(glyphs []Glyph, lines []Line) (others []Line) {
	horizontal := slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return l.IsVertical })
	slices.SortFunc(horizontal, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	isStrike := map[Line]bool{}
	for i, g := range glyphs {
		const maxTried = 64
		x := g.findCentre().X
		first := sort.Search(len(horizontal), func(j int) bool { return horizontal[j].At >= g.Baseline-0.6*g.Size })
		for _, l := range horizontal[first:min(first+maxTried, len(horizontal))] {
			if l.At <= g.Baseline-0.12*g.Size && l.From <= x && x <= l.To && g.State != Markup && !g.isSpace() {
				glyphs[i].State = max(g.State, Struck)
				isStrike[l] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return isStrike[l] })
}

// fragment is a piece of a line that was drawn from left to right without a jump.
type fragment struct {
	glyphs                      []Glyph
	left, right, baseline, size float64
	order                       int // among the fragments of its page
}

func splitFragments(glyphs []Glyph) (fragments []*fragment) {
	const maxGap, maxOverlap, maxShift = 0.42, 0.5, 0.7 // in the size of a character
	var last *fragment
	end := 0.0
	for _, g := range glyphs {
		if last != nil {
			size := max(last.size, g.Size)
			gap := (g.Left - end) / size
			if gap > maxGap || gap < -maxOverlap || math.Abs(g.Baseline-last.baseline) > maxShift*size {
				last = nil
			}
		}
		if last == nil && g.isSpace() {
			continue
		}
		if last == nil {
			last = &fragment{left: g.Left, order: len(fragments)}
			fragments = append(fragments, last)
		}
		last.glyphs = append(last.glyphs, g)
		end = g.Right
		if !g.isSpace() {
			last.right = g.Right
		}
		if g.Size > last.size && (!g.isSpace() || last.size == 0) {
			last.size, last.baseline = g.Size, g.Baseline
		}
	}
	return fragments
}

// textLine is the fragments of a cell or a page that have one baseline, from left to right.
type textLine []*fragment

func (l textLine) findTallest() *fragment {
	return slices.MaxFunc(l, func(a, b *fragment) int { return cmp.Compare(a.size, b.size) })
}

func (l textLine) findRight() float64 { return l[len(l)-1].right }

// groupLines returns the lines from top to bottom.
func groupLines(fragments []*fragment) (lines []textLine) {
	sorted := slices.SortedStableFunc(slices.Values(fragments), func(a, b *fragment) int { return cmp.Compare(a.baseline, b.baseline) })
	for len(sorted) > 0 {
		n := 1
		for ; n < len(sorted); n++ {
			first, next := sorted[0], sorted[n]
			limit := 0.3 * min(first.size, next.size)
			if first.size < 0.8*next.size { // The first may be a raised mark.
				limit = 0.6 * next.size
			}
			if next.baseline-first.baseline > limit {
				break
			}
		}
		line := textLine(sorted[:n:n])
		slices.SortStableFunc(line, func(a, b *fragment) int { return cmp.Compare(a.left, b.left) })
		lines = append(lines, line)
		sorted = sorted[n:]
	}
	return lines
}

func isWide(text string) bool {
	r, _ := utf8.DecodeRuneInString(text)
	return r > unicode.MaxLatin1 && r != '‑' && r != '‐'
}

// addTo writes a line. A gap is a space, except between Chinese characters, which justification pulls apart.
func (l textLine) addTo(text *textBuffer) {
	const minSpace, minWideSpace = 0.17, 1.0
	tallest := l.findTallest()
	var previous Glyph
	for _, f := range l {
		for _, g := range f.glyphs {
			gap := (g.Left - previous.Right) / tallest.size
			isApart := gap > minWideSpace || gap > minSpace && !isWide(g.Text) && !isWide(previous.Text)
			if isApart && !previous.isSpace() && !g.isSpace() {
				text.add(" ", text.state)
			}
			if g.Size < 0.85*tallest.size && g.Baseline < tallest.baseline-0.15*tallest.size {
				g.State = max(g.State, Raised)
			}
			text.add(g.Text, g.State)
			previous = g
		}
	}
}

// pageCell is a cell of a table on a page.
type pageCell struct {
	Cell
	fragments []*fragment
	// right is the x that its text can reach. It is rather too low, so that no full line is missed.
	right float64
	// mayGoOn is set if its last line is full, and so may go on on the next page.
	mayGoOn bool
}

// isBrokenAfter reports whether the word at the end of a line may go on in the next, which may be nil.
func (c *pageCell) isBrokenAfter(line, next textLine) bool {
	glyphs := line[len(line)-1].glyphs
	last := glyphs[len(glyphs)-1]
	// A line is also broken after a sign, if the part up to the next sign would not fit.
	const signs = "-‐/?&=_:"
	switch {
	case last.isSpace() && line.findRight() < c.right-last.Size:
		return false
	case strings.Contains(signs, last.Text):
		return true
	}
	needed := 0.6 * last.Size
	if next != nil {
		needed = next[0].glyphs[0].Right - next[0].glyphs[0].Left
	}
	// Some programs keep a dot with the character before or after it.
	return line.findRight()+needed+0.35*last.Size > c.right
}

// fillText joins the lines of a cell.
func (c *pageCell) fillText() {
	var text textBuffer
	lines := groupLines(c.fragments)
	for i, line := range lines {
		line.addTo(&text)
		switch {
		case i+1 == len(lines):
			c.mayGoOn = c.isBrokenAfter(line, nil)
		case c.isBrokenAfter(line, lines[i+1]):
			text.add("\n", Wrap)
		default:
			text.add("\n", Visible)
		}
	}
	c.Text = text.take()
}

// pageTable is a table on one page.
type pageTable struct {
	rows  [][]*pageCell
	top   float64
	edges []float64 // of its columns

	isBorderless bool
	isUnclear    bool // Its headings do not show what its columns hold.
}
