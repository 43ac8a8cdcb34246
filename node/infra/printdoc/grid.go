package printdoc

import (
	"slices"
	"strings"
)

// grid is the layout of a table, a form, or a single line of text spread across the page. The PDF and DOCX writers
// share it.
type grid struct {
	widths   []float64
	aligns   []align
	headings []string // if set, rules are drawn above and below the headings, and at the bottom
	rows     [][]string
	fontSize float64
	boxed    bool // every cell has a frame
}

// padding is the space around a cell's text, in points.
const padding = 4

// style returns the style of a cell. A heading uses the sans-serif Hei typeface.
func (g *grid) style(column int, head bool) style {
	return style{size: g.fontSize, leading: g.fontSize * 1.4, align: g.aligns[column], hei: head}
}

// spreadGrid returns one line whose parts are spread from the left edge to the right.
func spreadGrid(parts []string, size float64) *grid {
	g := &grid{
		rows:     [][]string{sanitizedCells(parts, len(parts))},
		fontSize: size,
		aligns:   slices.Repeat([]align{centre}, len(parts)),
	}
	g.aligns[len(parts)-1] = right
	g.aligns[0] = left
	g.fitColumns()
	return g
}

func formGrid(fields []FormRow) *grid {
	const nameColumnWidth = 118
	g := &grid{
		widths:   []float64{nameColumnWidth, areaWidth - nameColumnWidth},
		aligns:   []align{centre, left},
		fontSize: 12,
		boxed:    true,
	}
	for _, f := range fields {
		g.rows = append(g.rows, []string{sanitize(f.Name), sanitize(f.Value)})
	}
	return g
}

func (t *Table) grid() *grid {
	n := len(t.Columns)
	g := &grid{headings: sanitizedCells(t.Columns, n), aligns: slices.Repeat([]align{right}, n), fontSize: 10.5}
	g.aligns[0] = left
	for _, row := range t.Rows {
		row = sanitizedCells(row, n)
		g.rows = append(g.rows, row)
		for i, cell := range row {
			// A column stays right-aligned only if all its cells are numeric.
			if strings.Trim(cell, "0123456789,.%") != "" {
				g.aligns[i] = left
			}
		}
	}
	// If the table is too wide, use a smaller font.
	if !g.fitColumns() {
		g.fontSize = 9
		g.fitColumns()
	}
	return g
}

func sanitizedCells(row []string, n int) []string {
	out := make([]string, n)
	for i := range min(n, len(row)) {
		out[i] = sanitize(row[i])
	}
	return out
}

// fitColumns divides the page's width among the columns, and reports whether each got the width that it needs. If not,
// the widest columns are narrowed.
func (g *grid) fitColumns() bool {
	g.widths = make([]float64, len(g.aligns))
	for _, row := range append([][]string{g.headings}, g.rows...) {
		for i, cell := range row {
			g.widths[i] = max(g.widths[i], widthInEms(cell)*g.fontSize+2*padding+1)
		}
	}
	// Serve the narrowest columns first. Once a column needs more than an equal share of the rest, it and all wider
	// ones get that share.
	remaining := areaWidth
	for i, need := range slices.Sorted(slices.Values(g.widths)) {
		if share := remaining / float64(len(g.widths)-i); need > share {
			for j := range g.widths {
				g.widths[j] = min(g.widths[j], share)
			}
			return false
		}
		remaining -= need
	}
	for i := range g.widths {
		g.widths[i] += remaining / float64(len(g.widths))
	}
	return true
}
