package content

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// maxGridCells limits the cells of one table on a page.
const maxGridCells = 20_000

// grid is a table whose cells have borders.
type grid struct {
	xs, ys []float64
	// owners has for each position, row by row, the index of the position at which its cell begins.
	owners []int
	glyphs map[int][]Glyph // by owner
}

// joinLines makes one line of those that continue or double each other.
func joinLines(lines []Line) (joined []Line) {
	slices.SortFunc(lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	for len(lines) > 0 {
		n := sort.Search(len(lines), func(i int) bool { return lines[i].At > lines[0].At+lineTolerance })
		same, at := lines[:max(n, 1)], lines[0].At
		slices.SortFunc(same, func(a, b Line) int { return cmp.Compare(a.From, b.From) })
		for i, l := range same {
			if last := len(joined) - 1; i > 0 && l.From <= joined[last].To+lineTolerance {
				joined[last].To = max(joined[last].To, l.To)
			} else {
				l.At = at
				joined = append(joined, l)
			}
		}
		lines = lines[len(same):]
	}
	return joined
}

func (l Line) covers(position float64) bool {
	return l.From-lineTolerance <= position && position <= l.To+lineTolerance
}

// findGrids returns a grid for each set of lines that cross each other.
func findGrids(lines []Line) (grids []*grid) {
	const maxCrossings = 4_000_000
	horizontal := joinLines(slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return l.IsVertical }))
	vertical := joinLines(slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return !l.IsVertical }))
	if len(horizontal)*len(vertical) > maxCrossings {
		return nil
	}
	all := slices.Concat(horizontal, vertical)
	isTaken := make([]bool, len(all))
	for first := range horizontal {
		if isTaken[first] {
			continue
		}
		isTaken[first] = true
		set := []Line{all[first]}
		for i := 0; i < len(set); i++ {
			start, end := len(horizontal), len(all)
			if set[i].IsVertical {
				start, end = 0, len(horizontal)
			}
			for j := start; j < end; j++ {
				if !isTaken[j] && set[i].covers(all[j].At) && all[j].covers(set[i].At) {
					isTaken[j] = true
					set = append(set, all[j])
				}
			}
		}
		if g := newGrid(set); g != nil {
			grids = append(grids, g)
		}
	}
	return grids
}

// listEdges returns the positions of the lines in one direction. A table may be open at its sides, or where a page ends.
func listEdges(lines []Line, isVertical bool) (edges []float64) {
	const minOpenSide = 4 * lineTolerance
	low, high := math.Inf(1), math.Inf(-1)
	for _, l := range lines {
		if l.IsVertical == isVertical {
			edges = append(edges, l.At)
		} else {
			low, high = min(low, l.From), max(high, l.To)
		}
	}
	slices.Sort(edges)
	edges = slices.Compact(edges)
	if len(edges) > 0 && low < edges[0]-minOpenSide {
		edges = slices.Insert(edges, 0, low)
	}
	if len(edges) > 0 && high > edges[len(edges)-1]+minOpenSide {
		edges = append(edges, high)
	}
	return edges
}

// newGrid returns nil for lines that only frame something.
func newGrid(lines []Line) *grid {
	g := &grid{xs: listEdges(lines, true), ys: listEdges(lines, false), glyphs: map[int][]Glyph{}}
	columns, rows := len(g.xs)-1, len(g.ys)-1
	if columns < 1 || rows < 1 || columns*rows < 2 || columns > MaxColumns || columns*rows > maxGridCells {
		return nil
	}
	type key struct {
		isVertical bool
		at         float64
	}
	byEdge := map[key][]Line{}
	for _, l := range lines {
		byEdge[key{l.IsVertical, l.At}] = append(byEdge[key{l.IsVertical, l.At}], l)
	}
	hasBorder := func(edge key, from, to float64) bool {
		return slices.ContainsFunc(byEdge[edge], func(l Line) bool { return l.covers((from + to) / 2) })
	}
	for i := range rows * columns {
		row, column := i/columns, i%columns
		owner := i
		switch {
		case column > 0 && !hasBorder(key{true, g.xs[column]}, g.ys[row], g.ys[row+1]):
			owner = g.owners[i-1]
		case row > 0 && !hasBorder(key{false, g.ys[row]}, g.xs[column], g.xs[column+1]):
			owner = g.owners[i-columns]
		}
		g.owners = append(g.owners, owner)
	}
	return g
}

// takeGlyph reports whether a character lies in the grid, and keeps it if so.
func (g *grid) takeGlyph(glyph Glyph) bool {
	centre := glyph.findCentre()
	column, row := sort.SearchFloat64s(g.xs, centre.X)-1, sort.SearchFloat64s(g.ys, centre.Y)-1
	if column < 0 || row < 0 || column >= len(g.xs)-1 || row >= len(g.ys)-1 {
		return false
	}
	owner := g.owners[row*(len(g.xs)-1)+column]
	g.glyphs[owner] = append(g.glyphs[owner], glyph)
	return true
}

func (g *grid) makeTable() *pageTable {
	const maxPadding = 15.0
	columns := len(g.xs) - 1
	cells := make([]*pageCell, len(g.owners))
	padding := maxPadding
	for i, owner := range g.owners {
		cells[i] = &pageCell{}
		if owner == i {
			cells[i].fragments = splitFragments(g.glyphs[i])
		}
		for _, f := range cells[i].fragments {
			padding = min(padding, max(0, f.left-g.xs[i%columns]))
		}
	}
	for i, owner := range g.owners {
		cell := cells[i]
		switch {
		case owner == i:
			for i%columns+cell.Joined+1 < columns && g.owners[i+cell.Joined+1] == i {
				cell.Joined++
			}
			cell.right = g.xs[i%columns+cell.Joined+1] - padding
			cell.fillText()
		case owner%columns == i%columns:
			cell.Cell = Cell{Text: cells[owner].Text, Joined: cells[owner].Joined, IsCopy: true}
			cell.mayGoOn = cells[owner].mayGoOn
		}
	}
	return &pageTable{rows: slices.Collect(slices.Chunk(cells, columns)), top: g.ys[0], edges: g.xs}
}
