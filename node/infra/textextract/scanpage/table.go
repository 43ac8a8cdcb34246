package scanpage

import (
	"image"
	"slices"
)

// ruleArea is the area number of the pixels of a table's ruling lines.
const ruleArea = -1

// grid is a page with the area number of each pixel. An area is a region that ruling lines enclose: a cell, or the
// space around the tables. The number 0 means that the pixel has not been assigned to an area yet.
type grid struct {
	*image.Gray
	w, h int
	area []int32
}

// cutTable prepares a page with a ruled table for OCR. It cuts out the text and returns it as an image with a single
// column of lines, together with the positions of those lines.
//
// If the page has no such table, cutTable returns nil. It then erases any ruling lines that it found from the page, for
// example those of a table with only horizontal lines.
func cutTable(page *image.Gray) (*image.Gray, []Line) {
	g := grid{Gray: page, w: page.Rect.Dx(), h: page.Rect.Dy(), area: make([]int32, len(page.Pix))}
	// The same functions find horizontal and vertical lines. Adjacent pixels are 1 apart within a row and g.w apart
	// within a column, so these two offsets are swapped for vertical lines. The minimum lengths are in pixels, and grow
	// with the page.
	minHorizontalLength := max(70, g.w/12)
	minVerticalLength := max(36, max(g.w, g.h)/40)
	horizontal := g.findRuns(g.h, g.w, g.w, 1, minHorizontalLength)
	g.markRules(horizontal, g.w, 1)
	// Drop the vertical runs that cross no horizontal line. They are strokes of large characters, which can be as long
	// as a short ruling line.
	vertical := slices.DeleteFunc(g.findRuns(g.w, g.h, 1, g.w, minVerticalLength), func(r run) bool {
		for i := range r.length {
			if g.area[r.startIndex+i*g.w] == ruleArea {
				return false
			}
		}
		return true
	})
	g.markRules(vertical, 1, g.w)
	rulePixels := 0
	for _, a := range g.area {
		if a == ruleArea {
			rulePixels++
		}
	}
	if rulePixels*5 > len(g.area) { // with over a fifth of the pixels in lines, it is a photograph
		return nil, nil
	}
	var lines []textLine
	areasWithText := 0
	for i := range g.area {
		if g.area[i] == 0 {
			if found := g.floodFill(i); len(found) > 0 {
				lines = append(lines, found...)
				areasWithText = areasWithText + 1
			}
		}
	}
	// A table needs at least four areas with text, and a vertical line.
	if areasWithText >= 4 && len(vertical) > 0 {
		if column, columnLines := g.stackLines(lines); column != nil {
			return column, columnLines
		}
	}
	for i, a := range g.area {
		if a == ruleArea {
			g.Pix[i] = 0xff
		}
	}
	return nil, nil
}

// run is a straight stretch of ink. startIndex is the index of its first pixel.
type run struct{ startIndex, length int }

// findRuns finds the runs of at least minLength pixels. It scans count scanlines (pixel rows or columns), each of size
// pixels. pitch is the offset from one scanline to the next, and step is the offset from one of its pixels to the next.
// A run may deviate sideways by a pixel and have small gaps.
func (g grid) findRuns(count, size, pitch, step, minLength int) (found []run) {
	const hairlineGrey = 215 // a hairline is lighter than text
	for scanline := 1; scanline < count-1; scanline++ {
		// start and last are the positions of the first and the latest ink of the current run. start is -1 between
		// runs.
		start := -1
		last := 0
		pixelsOnScanline := 0
		// The extra iteration with i == size ends a run that reaches the edge of the page.
		for i := 0; i <= size; i++ {
			at := scanline*pitch + i*step
			if i < size && min(g.Pix[at], g.Pix[at-pitch], g.Pix[at+pitch]) <= hairlineGrey {
				last = i
				if start < 0 {
					start, pixelsOnScanline = i, 0
				}
				if g.Pix[at] <= hairlineGrey {
					pixelsOnScanline++
				}
			} else if start >= 0 && (i == size || i-last > 1) {
				// The run has ended. Keep it if it is long enough, at least half of it lies on this scanline rather
				// than on a neighbour, and it is solid.
				r := run{startIndex: scanline*pitch + start*step, length: last - start + 1}
				if r.length >= minLength && pixelsOnScanline*2 >= r.length &&
					g.isSolid(r.startIndex, r.length, pitch, step) {
					found = append(found, r)
				}
				start = -1
			}
		}
	}
	return found
}

// isSolid distinguishes a ruling line, whose darkness hardly changes along its length, from a row of joined characters.
func (g grid) isSolid(start, length, pitch, step int) bool {
	sum := 0
	change := 0
	previous := 0
	for i := range length {
		at := start + i*step
		dark := 255 - int(min(g.Pix[at], g.Pix[at-pitch], g.Pix[at+pitch]))
		sum += dark
		if i > 0 {
			change += max(dark-previous, previous-dark)
		}
		previous = dark
	}
	// The darkness must change by less than an eighth from pixel to pixel, on average.
	return change*8 < sum
}

// markRules marks runs as ruling lines. It includes a pixel of blur on either side, and a few beyond the ends, so that
// corners close.
func (g grid) markRules(runs []run, pitch, step int) {
	for _, r := range runs {
		for i := -2; i < r.length+2; i++ {
			for side := -1; side <= 1; side++ {
				if at := r.startIndex + i*step + side*pitch; at >= 0 && at < len(g.area) {
					g.area[at] = ruleArea
				}
			}
		}
	}
}

// textLine is the content of one line for OCR: a line of text, or all lines of a cell. Each of its bands is the
// bounding box of consecutive pixel rows that have ink.
type textLine struct {
	bands       []image.Rectangle
	area        int32
	cellMiddleY int // vertical middle of the cell; 0 for text outside a cell
}

// floodFill assigns a new area number to all pixels that are connected to start without crossing a ruling line. The
// number is start+1, which is unique and never 0. floodFill returns the area's text: one textLine for a cell, and
// otherwise one for each band.
func (g grid) floodFill(start int) (lines []textLine) {
	const cellLinesMax = 5
	const maxInkGrey = 160 // text is at least this dark, whereas the remains of a ruling line are lighter
	type row struct{ ink, left, right int }
	// This is a scanline fill. For each pixel row, rows records the amount and the extent of the ink. The caller scans
	// the page from the top, so start lies in the area's top row.
	id, top := int32(start+1), start/g.w
	var rows []row
	for stack := []int{start}; len(stack) > 0; {
		at := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		if g.area[at] != 0 {
			continue
		}
		y := at / g.w
		// Move to the left end of the unfilled span. The span is then filled from left to right.
		for at > y*g.w && g.area[at-1] == 0 {
			at--
		}
		for len(rows) <= y-top {
			rows = append(rows, row{left: g.w})
		}
		for first := at; at < (y+1)*g.w && g.area[at] == 0; at++ {
			g.area[at] = id
			if g.Pix[at] <= maxInkGrey {
				r := &rows[y-top]
				x := at - y*g.w
				*r = row{ink: r.ink + 1, left: min(r.left, x), right: max(r.right, x+1)}
			}
			for _, next := range [2]int{at - g.w, at + g.w} {
				// Push only the first pixel of each unfilled span in the rows above and below.
				unfilled := next >= 0 && next < len(g.area) && g.area[next] == 0
				if unfilled && (at == first || g.area[next-1] != 0) {
					stack = append(stack, next)
				}
			}
		}
	}
	var bands []image.Rectangle
	for i, r := range rows {
		if r.ink == 0 {
			continue
		}
		band := image.Rect(r.left, top+i, r.right, top+i+1)
		if n := len(bands); n > 0 && bands[n-1].Max.Y == band.Min.Y {
			bands[n-1] = bands[n-1].Union(band)
		} else {
			bands = append(bands, band)
		}
	}
	// Drop the bands that are too small to be text.
	bands = slices.DeleteFunc(bands, func(b image.Rectangle) bool { return b.Dx() < 2 || b.Dy() < 5 })
	// The area is a cell if it has few bands, none wider than half the page, and touches neither the top nor the bottom
	// of the page.
	fewBands := len(bands) > 0 && len(bands) <= cellLinesMax
	enclosed := top > 0 && top+len(rows) < g.h
	isWide := func(b image.Rectangle) bool { return b.Dx() > g.w/2 }
	if fewBands && enclosed && !slices.ContainsFunc(bands, isWide) {
		return []textLine{{bands: bands, area: id, cellMiddleY: top + len(rows)/2}}
	}
	for _, b := range bands {
		lines = append(lines, textLine{bands: []image.Rectangle{b}, area: id})
	}
	return lines
}

// stackLines stacks the lines into one image, at the size that OCR reads best. It returns nil if they do not fit in one
// image.
func (g grid) stackLines(textLines []textLine) (*image.Gray, []Line) {
	const bestHeight, margin, sizeMax = 26.0, 16, 32_000
	heights := make([]int, len(textLines))
	for i, line := range textLines {
		heights[i] = line.bands[0].Dy()
	}
	slices.Sort(heights)
	medianHeight := heights[len(heights)/2]
	scale := min(3, max(1, bestHeight/float64(medianHeight))) // enlarge up to three times, and never shrink
	size := image.Pt(0, margin)
	var lines []Line
	var texts []*image.Gray
	for _, line := range textLines {
		line.bands = slices.DeleteFunc(line.bands, func(b image.Rectangle) bool { return b.Dy()*2 < medianHeight })
		if len(line.bands) == 0 { // it held only specks
			continue
		}
		// The gap between bands is two thirds of a line's height.
		text, onPage := g.joinBands(line, medianHeight*2/3)
		inColumn := image.Rect(margin, size.Y, margin+int(scale*float64(text.Rect.Dx())),
			size.Y+int(scale*float64(text.Rect.Dy())))
		// Shown is the line's position in the new image, and Place its position on the original page.
		lines = append(lines, Line{Shown: inColumn, Place: onPage, Cell: line.cellMiddleY > 0})
		texts = append(texts, text)
		size = image.Pt(max(size.X, inColumn.Max.X+margin), inColumn.Max.Y+margin)
		if max(size.X, size.Y) > sizeMax || size.X*size.Y > pixelsMax {
			return nil, nil
		}
	}
	column := newWhiteImage(size.X, size.Y)
	for i, text := range texts {
		at := lines[i].Shown
		text = resample(text, at.Dx(), at.Dy(), func(x, y float64) (float64, float64) { return x / scale, y / scale })
		for y := range at.Dy() {
			copy(column.Pix[column.PixOffset(at.Min.X, at.Min.Y+y):], text.Pix[y*text.Stride:(y+1)*text.Stride])
		}
	}
	return column, lines
}

// joinBands copies the bands of a line side by side into one image, gap pixels apart. onPage is the line's position on
// the original page. For a cell, onPage is reduced to the height of one line of text, and centred vertically in the
// cell.
func (g grid) joinBands(line textLine, gap int) (text *image.Gray, onPage image.Rectangle) {
	const padding = 2
	width, height := -gap, 0
	for _, b := range line.bands {
		width = width + gap + b.Dx()
		height = max(height, b.Dy())
		onPage = onPage.Union(b)
	}
	if isCell := line.cellMiddleY > 0; isCell {
		halfLineHeight := gap * 3 / 4 // gap is two thirds of a line's height
		onPage.Min.Y = line.cellMiddleY - halfLineHeight
		onPage.Max.Y = line.cellMiddleY + halfLineHeight + 1
	}
	text = newWhiteImage(width+2*padding, height+2*padding)
	left := 0
	for _, b := range line.bands {
		padded := b.Inset(-padding)
		shift := image.Pt(left, (height-b.Dy())/2).Sub(padded.Min)
		from := padded.Intersect(g.Rect)
		for y := from.Min.Y; y < from.Max.Y; y++ {
			for x := from.Min.X; x < from.Max.X; x++ {
				// Copy only the pixels of this area, to leave out ruling lines and neighbouring cells.
				if g.area[y*g.w+x] == line.area {
					text.Pix[text.PixOffset(x+shift.X, y+shift.Y)] = g.Pix[y*g.w+x]
				}
			}
		}
		left += b.Dx() + gap
	}
	return text, onPage
}
