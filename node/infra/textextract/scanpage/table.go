package scanpage

import (
	"image"
	"slices"
)

// rule marks a pixel of a rule among the numbers of areas.
const rule = -1

// grid is a page with the area that each pixel belongs to: a cell, or what lies around the tables.
type grid struct {
	*image.Gray
	w, h int
	area []int32
}

// cutTable returns nil if the page has no ruled table. Rules that run only across it are erased from the page.
func cutTable(page *image.Gray) (*image.Gray, []Line) {
	g := grid{Gray: page, w: page.Rect.Dx(), h: page.Rect.Dy(), area: make([]int32, len(page.Pix))}
	across := g.runs(g.h, g.w, g.w, 1, max(70, g.w/12))
	g.mark(across, g.w, 1)
	// A stroke of a large character is as long as a short rule, but meets no other.
	down := slices.DeleteFunc(g.runs(g.w, g.h, 1, g.w, max(36, max(g.w, g.h)/40)), func(r run) bool {
		for i := range r.length {
			if g.area[r.start+i*g.w] == rule {
				return false
			}
		}
		return true
	})
	g.mark(down, 1, g.w)
	rules := 0
	for _, a := range g.area {
		if a == rule {
			rules++
		}
	}
	if rules*5 > len(g.area) { // a photograph
		return nil, nil
	}
	var lines []cut
	cells := 0
	for i := range g.area {
		if g.area[i] == 0 {
			if found := g.fill(i); len(found) > 0 {
				lines, cells = append(lines, found...), cells+1
			}
		}
	}
	if cells >= 4 && len(down) > 0 {
		if column, shown := g.column(lines); column != nil {
			return column, shown
		}
	}
	for i, a := range g.area {
		if a == rule {
			g.Pix[i] = 0xff
		}
	}
	return nil, nil
}

// run is a straight stretch of ink.
type run struct{ start, length int }

// runs finds those of a least length in count lines of size pixels. Lines are pitch apart, and their pixels step. A run may waver by a pixel, and have small gaps.
func (g grid) runs(count, size, pitch, step, least int) (found []run) {
	const thin = 215 // a hairline is lighter than text
	for line := 1; line < count-1; line++ {
		start, last, exact := -1, 0, 0
		for i := 0; i <= size; i++ {
			at := line*pitch + i*step
			if i < size && min(g.Pix[at], g.Pix[at-pitch], g.Pix[at+pitch]) <= thin {
				if last = i; start < 0 {
					start, exact = i, 0
				}
				if g.Pix[at] <= thin {
					exact++
				}
			} else if start >= 0 && (i == size || i-last > 1) {
				if length := last - start + 1; length >= least && exact*2 >= length && g.solid(line*pitch+start*step, length, pitch, step) {
					found = append(found, run{line*pitch + start*step, length})
				}
				start = -1
			}
		}
	}
	return found
}

// solid tells a rule from a row of characters that touch: along a rule the darkness hardly changes.
func (g grid) solid(start, length, pitch, step int) bool {
	sum, change, before := 0, 0, 0
	for i := range length {
		at := start + i*step
		dark := 255 - int(min(g.Pix[at], g.Pix[at-pitch], g.Pix[at+pitch]))
		if sum += dark; i > 0 {
			change += max(dark-before, before-dark)
		}
		before = dark
	}
	return change*8 < sum
}

// mark takes a pixel on either side too, where a rule has its blur, and some beyond the ends, so that corners close.
func (g grid) mark(runs []run, pitch, step int) {
	for _, r := range runs {
		for i := -2; i < r.length+2; i++ {
			for side := -1; side <= 1; side++ {
				if at := r.start + i*step + side*pitch; at >= 0 && at < len(g.area) {
					g.area[at] = rule
				}
			}
		}
	}
}

// cut is a line of text in an area.
type cut struct {
	image.Rectangle
	area int32
}

// fill numbers the area around a pixel, and returns its lines: the bands of rows that have ink.
func (g grid) fill(start int) (lines []cut) {
	const textMax = 160 // darker than what is left of a rule
	type row struct{ ink, left, right int }
	id, top := int32(start+1), start/g.w
	var rows []row
	for stack := []int{start}; len(stack) > 0; {
		at := stack[len(stack)-1]
		if stack = stack[:len(stack)-1]; g.area[at] != 0 {
			continue
		}
		y := at / g.w
		for at > y*g.w && g.area[at-1] == 0 {
			at--
		}
		for len(rows) <= y-top {
			rows = append(rows, row{left: g.w})
		}
		for first := at; at < (y+1)*g.w && g.area[at] == 0; at++ {
			if g.area[at] = id; g.Pix[at] <= textMax {
				r := &rows[y-top]
				*r = row{r.ink + 1, min(r.left, at-y*g.w), max(r.right, at-y*g.w+1)}
			}
			for _, next := range [2]int{at - g.w, at + g.w} {
				if next >= 0 && next < len(g.area) && g.area[next] == 0 && (at == first || g.area[next-1] != 0) {
					stack = append(stack, next)
				}
			}
		}
	}
	for i, r := range rows {
		if r.ink == 0 {
			continue
		}
		band := image.Rect(r.left, top+i, r.right, top+i+1)
		if n := len(lines); n > 0 && lines[n-1].Max.Y == band.Min.Y {
			lines[n-1].Rectangle = lines[n-1].Union(band)
		} else {
			lines = append(lines, cut{band, id})
		}
	}
	return slices.DeleteFunc(lines, func(c cut) bool { return c.Dx() < 2 || c.Dy() < 5 })
}

// column sets the lines one below the other, at the size that OCR reads best. It is nil if they are too many for one picture.
func (g grid) column(lines []cut) (*image.Gray, []Line) {
	const bestHeight, margin, sizeMax = 26.0, 14, 32_000
	heights := make([]int, len(lines))
	for i, c := range lines {
		heights[i] = c.Dy()
	}
	slices.Sort(heights)
	usual := heights[len(heights)/2]
	scale := min(3, max(1, bestHeight/float64(usual)))
	lines = slices.DeleteFunc(lines, func(c cut) bool { return c.Dy()*2 < usual }) // specks
	shown, size := make([]Line, len(lines)), image.Pt(0, margin)
	for i, c := range lines {
		padded := c.Inset(-2)
		at := image.Rect(margin, size.Y, margin+int(scale*float64(padded.Dx())), size.Y+int(scale*float64(padded.Dy())))
		shown[i], size = Line{at, c.Rectangle}, image.Pt(max(size.X, at.Max.X+margin), at.Max.Y+margin)
	}
	if size.Y > sizeMax || size.X*size.Y > pixelsMax {
		return nil, nil
	}
	column := white(size.X, size.Y)
	for i, c := range lines {
		padded := c.Inset(-2)
		text := white(padded.Dx(), padded.Dy())
		for y := max(0, padded.Min.Y); y < min(g.h, padded.Max.Y); y++ {
			for x := max(0, padded.Min.X); x < min(g.w, padded.Max.X); x++ {
				if g.area[y*g.w+x] == c.area {
					text.Pix[(y-padded.Min.Y)*text.Stride+x-padded.Min.X] = g.Pix[y*g.w+x]
				}
			}
		}
		at := shown[i].Shown
		text = resample(text, at.Dx(), at.Dy(), func(x, y float64) (float64, float64) { return x / scale, y / scale })
		for y := range at.Dy() {
			copy(column.Pix[column.PixOffset(at.Min.X, at.Min.Y+y):], text.Pix[y*text.Stride:(y+1)*text.Stride])
		}
	}
	return column, shown
}
