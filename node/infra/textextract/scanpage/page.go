// Package scanpage prepares a scan for OCR. Tesseract reads the ruling lines of a table as characters, and mixes up the
// lines of cells that wrap. The page is therefore deskewed, cut along its ruling lines, and rearranged as one column
// with each cell on its own line.
//
// Image decoders allocate as much memory as a file's header claims, so call this package only in a sandboxed process.
package scanpage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"image/draw"
	_ "image/gif" // the formats of scans
	"image/jpeg"
	_ "image/png"
	"math"

	_ "golang.org/x/image/bmp"
	"golang.org/x/image/tiff"
	_ "golang.org/x/image/webp"
)

// SideMin is the minimum length, in pixels, of an image's longer side. A smaller image is treated as an icon, because
// it is too small to show a legible number such as an ID number.
const SideMin = 160

const (
	pixelsMax = 80 << 20
	sideMax   = 3600 // a larger image is scaled down
	pagesMax  = 1000
)

// These errors explain why an image was not prepared. Any other error means that it is damaged.
var (
	ErrTooLarge = errors.New("the image has too many pixels or pages")
	ErrFormat   = errors.New("this image encoding is not supported")
)

// Page is the input for OCR.
type Page struct {
	Image []byte // the prepared image, in the PGM format; nil for an empty page or an icon
	Lines []Line // for a page with a ruled table, the lines stacked in Image, top to bottom; otherwise empty
	Rows  int    // for a page without a ruled table, the estimated number of text lines
}

// Line is one line of text.
type Line struct {
	Shown, Place image.Rectangle // the line's position in Page.Image, and on the original page
	Cell         bool            // the line joins all text lines of one table cell, separated by spaces
}

// Each prepares each page of an image file, and passes it to yield. It rotates each page clockwise by the given number
// of quarter turns. It modifies file if that is a TIFF with several pages.
func Each(file []byte, turns int, yield func(Page)) error {
	for range pagesMax {
		config, format, err := image.DecodeConfig(bytes.NewReader(file))
		if err == nil && config.Width*config.Height > pixelsMax {
			return ErrTooLarge
		}
		var picture image.Image
		if err == nil {
			picture, _, err = image.Decode(bytes.NewReader(file))
		}
		if err != nil {
			// Every error in a BMP file is treated as an unsupported encoding, and not as damage.
			unsupported := format == "bmp" || errors.As(err, new(tiff.UnsupportedError)) ||
				errors.As(err, new(jpeg.UnsupportedError))
			if unsupported {
				return ErrFormat
			}
			return err
		}
		yield(prepare(picture, turns))
		if format != "tiff" || !advanceTIFFPage(file) {
			return nil
		}
	}
	return ErrTooLarge
}

// advanceTIFFPage modifies a TIFF so that its next page becomes the first, which is the one that the decoder reads. It
// reports whether there is a next page. Each page has an image file directory (IFD), and bytes 4 to 7 of the file hold
// the offset of the first one.
func advanceTIFFPage(file []byte) bool {
	var order binary.ByteOrder = binary.LittleEndian
	if file[0] == 'M' {
		order = binary.BigEndian
	}
	ifdOffset := int(order.Uint32(file[4:]))
	// Skip the directory's entry count and its 12-byte entries to reach the offset of the next directory.
	ifdOffset += 2 + 12*int(order.Uint16(file[ifdOffset:]))
	if ifdOffset+4 > len(file) || order.Uint32(file[ifdOffset:]) == 0 {
		return false
	}
	copy(file[4:8], file[ifdOffset:])
	return true
}

// prepare scales, rotates, whitens and deskews one image, and rearranges it if it has a ruled table. It returns an
// empty Page for an icon or a blank page.
func prepare(picture image.Image, turns int) Page {
	size := picture.Bounds().Size()
	if max(size.X, size.Y) < SideMin || min(size.X, size.Y) < 10 {
		return Page{}
	}
	g := newWhiteImage(size.X, size.Y)
	draw.Draw(g, g.Rect, picture, picture.Bounds().Min, draw.Over)
	// Halve the image until it is small enough, and then rotate it.
	for max(g.Rect.Dx(), g.Rect.Dy()) > sideMax {
		g = resample(g, (g.Rect.Dx()+1)/2, (g.Rect.Dy()+1)/2, func(x, y float64) (float64, float64) {
			return 2*x + 0.5, 2*y + 0.5
		})
	}
	for range turns {
		last := float64(g.Rect.Dy() - 1)
		g = resample(g, g.Rect.Dy(), g.Rect.Dx(), func(x, y float64) (float64, float64) { return y, last - x })
	}
	whiten(g)
	slope, ink := estimateSkew(g)
	if ink < 50 { // a blank page
		return Page{}
	}
	if slope != 0 {
		cx, cy := float64(g.Rect.Dx())/2, float64(g.Rect.Dy())/2
		g = resample(g, g.Rect.Dx(), g.Rect.Dy(), func(x, y float64) (float64, float64) {
			return x - slope*(y-cy), y + slope*(x-cx)
		})
	}
	if column, lines := cutTable(g); column != nil {
		return Page{Image: encodePGM(column), Lines: lines}
	}
	textLines := countTextLines(g)
	// enlarge a screenshot or a coarse scan, whose characters are small
	if w, h := g.Rect.Dx(), g.Rect.Dy(); max(w, h) <= sideMax/2 {
		g = resample(g, 2*w, 2*h, func(x, y float64) (float64, float64) { return x / 2, y / 2 })
	}
	return Page{Image: encodePGM(g), Rows: textLines}
}

// countTextLines estimates the number of text lines by counting the thin bands of ink between empty pixel rows. It
// returns 0 for fewer than minLines bands, as in a photograph. The count lets the caller distinguish a page on which
// OCR failed from an image without text.
func countTextLines(g *image.Gray) (lines int) {
	const minLines = 4
	w := g.Rect.Dx()
	h := g.Rect.Dy()
	bandHeight := 0
	for y := range h {
		ink := 0
		for _, v := range g.Pix[y*w : (y+1)*w] {
			// This threshold also counts light grey as ink.
			if v <= 215 {
				ink++
			}
		}
		// A pixel row belongs to a band if more than 2 % of it is ink.
		if ink*50 > w {
			bandHeight++
			continue
		}
		// A band is text if it is at least 3 pixels high and less than a fifteenth of the page's width.
		if bandHeight >= 3 && bandHeight*15 < w {
			lines++
		}
		bandHeight = 0
	}
	if lines < minLines {
		return 0
	}
	return lines
}

func newWhiteImage(width, height int) *image.Gray {
	return &image.Gray{
		Pix:    bytes.Repeat([]byte{0xff}, width*height),
		Stride: width,
		Rect:   image.Rect(0, 0, width, height),
	}
}

func encodePGM(g *image.Gray) []byte {
	return append(fmt.Appendf(nil, "P5\n%d %d\n255\n", g.Rect.Dx(), g.Rect.Dy()), g.Pix...)
}

// resample returns an image whose pixels are interpolated from g at the positions that source returns.
func resample(g *image.Gray, width, height int, source func(x, y float64) (float64, float64)) *image.Gray {
	out := newWhiteImage(width, height)
	w := g.Rect.Dx()
	h := g.Rect.Dy()
	for y := range height {
		for x := range width {
			sx, sy := source(float64(x), float64(y))
			ix, iy := int(sx), int(sy)
			if sx < 0 || sy < 0 || ix >= w || iy >= h {
				continue
			}
			fx := sx - float64(ix)
			fy := sy - float64(iy)
			right := min(ix+1, w-1)
			upper := g.Pix[iy*w:]
			lower := g.Pix[min(iy+1, h-1)*w:]
			out.Pix[y*width+x] = uint8((float64(upper[ix])*(1-fx)+float64(upper[right])*fx)*(1-fy) +
				(float64(lower[ix])*(1-fx)+float64(lower[right])*fx)*fy + 0.5)
		}
	}
	return out
}

// inkMax is the lightest grey that counts as ink on a whitened background.
const inkMax = 190

// whiten makes the background white, even where it is grey or in shadow. Light text on a dark screen is inverted.
func whiten(g *image.Gray) {
	const block = 48
	w := g.Rect.Dx()
	h := g.Rect.Dy()
	dark := 0
	for _, v := range g.Pix {
		if v < 80 {
			dark++
		}
	}
	// Invert the image if more than two thirds of it is dark.
	if dark*3 > len(g.Pix)*2 {
		for i := range g.Pix {
			g.Pix[i] ^= 0xff
		}
	}
	for top := 0; top < h; top += block {
		for left := 0; left < w; left += block {
			right := min(w, left+block)
			bottom := min(h, top+block)
			var levels [256]int
			for y := top; y < bottom; y++ {
				for _, v := range g.Pix[y*w+left : y*w+right] {
					levels[v]++
				}
			}
			// the background is the grey level of the darkest pixel in the block's lightest third, but at least
			// darkestBackground
			background := 255
			const darkestBackground = 110
			pixels := (right - left) * (bottom - top)
			lighter := levels[background]
			for lighter*3 < pixels && background > darkestBackground {
				background--
				lighter += levels[background]
			}
			if background == 255 {
				continue // already white
			}
			// Brighten the block, so that its background becomes white.
			for y := top; y < bottom; y++ {
				for x := left; x < right; x++ {
					g.Pix[y*w+x] = uint8(min(255, int(g.Pix[y*w+x])*255/background))
				}
			}
		}
	}
}

// estimateSkew finds the slope, up to five degrees, along which the ink forms the sharpest rows. It also counts the ink
// in a sample of a third of the pixels.
func estimateSkew(g *image.Gray) (best float64, ink int) {
	const slopeMax, pointsMax = 0.09, 60_000
	w, h := g.Rect.Dx(), g.Rect.Dy()
	var points [][2]int32
	for y := range h {
		for x := y % 3; x < w; x += 3 {
			if g.Pix[y*w+x] <= inkMax {
				points = append(points, [2]int32{int32(x), int32(y)})
			}
		}
	}
	pointsInRow := make([]int, h+2*w)
	// Use only every stride-th point, so that at most pointsMax points are projected.
	stride := 1 + len(points)/pointsMax
	sharpest := 0
	// try projects the ink along slope. Sharpness is the number of pairs of points that fall into the same row.
	try := func(slope float64) {
		clear(pointsInRow)
		sharpness := 0
		for i := 0; i < len(points); i += stride {
			x, y := float64(points[i][0]), float64(points[i][1])
			row := int(float64(w) + y - slope*x + 0.5) // adding w keeps the index positive
			sharpness += pointsInRow[row]
			pointsInRow[row]++
		}
		if sharpness > sharpest {
			best, sharpest = slope, sharpness
		}
	}
	try(0)
	for slope := -slopeMax; slope <= slopeMax; slope += 0.002 {
		try(slope)
	}
	// Refine the best slope in smaller steps.
	around := best
	for step := -4.0; step <= 4; step++ {
		try(around + step*0.0004)
	}
	// Ignore a skew of less than one pixel across the page.
	if math.Abs(best)*float64(w) < 1 {
		best = 0
	}
	return best, len(points)
}
