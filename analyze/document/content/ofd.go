package content

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"

	"fengsui/analyze/document/unpack"
)

// pointsPerMillimetre converts the unit of OFD to that of a [Page].
const pointsPerMillimetre = 72 / 25.4

// ofdPage reads a page, a template or the annotations of an OFD file, the Chinese format with a fixed layout (GB/T 33190).
type ofdPage struct {
	*builder
	page    Page
	curves  int
	objects int
}

func (p *officePackage) readOFDPart(name string, data []byte) error {
	const minOutlineCurves, minGlyphs = 300, 20
	if !bytes.Contains(data, []byte("TextCode")) && !bytes.Contains(data, []byte("AbbreviatedData")) &&
		!bytes.Contains(data, []byte("ImageObject")) {
		return p.scanXML(data, Markup, newWordXML(p.builder))
	}
	p.isInMargin = rankPart(name) == marginRank
	reader := &ofdPage{builder: p.builder}
	err := p.scanXML(data, Visible, reader)
	p.emit(Block{Page: &reader.page})
	if len(reader.page.Glyphs) < minGlyphs && reader.curves >= minOutlineCurves {
		err = cmp.Or(err, fmt.Errorf("%w: its text is drawn as outlines", unpack.ErrFormat))
	}
	return err
}

func (o *ofdPage) start(e *element) error {
	switch e.name {
	case "TextObject":
		o.objects++
		if e.attr("Visible") == "false" {
			e.worsen(Hidden)
		}
	case "ImageObject":
		if box := parseNumberList(e.attr("Boundary"), 4); len(box) == 4 {
			o.noteFrame(box[2]/25.4, box[3]/25.4)
		}
	}
	return nil
}

func (o *ofdPage) text(e *element, text []byte) error {
	const glyphCost = 64
	switch {
	case e.name == "TextCode" && o.charge(glyphCost*len(text)/2+len(e.parent.attr("Boundary"))+len(e.parent.attr("CTM"))):
		o.placeGlyphs(e, strings.Trim(string(text), "\r\n"))
	case e.name == "AbbreviatedData" && o.charge(len(text)):
		o.addPath(e.parent, strings.Fields(string(text)))
	}
	return nil
}

func (*ofdPage) end(*element) error { return nil }

// readPlacement returns the function that takes a point of an object to its page, and its scale. An object without a
// position gets a line of its own.
func (o *ofdPage) readPlacement(object *element) (place func(x, y float64) Point, scale float64) {
	const lineDistance = 50
	origin := parseNumberList(object.attr("Boundary"), 2)
	if len(origin) < 2 {
		origin = []float64{0, float64(o.objects) * lineDistance}
	}
	matrix := parseNumberList(object.attr("CTM"), 6)
	isTurnedText := len(matrix) == 6 && object.name == "TextObject" && (matrix[0] <= 0 || matrix[3] <= 0)
	if len(matrix) < 6 || isTurnedText {
		matrix = []float64{1, 0, 0, 1, 0, 0}
	}
	return func(x, y float64) Point {
		return Point{(origin[0] + matrix[0]*x + matrix[4]) * pointsPerMillimetre, (origin[1] + matrix[3]*y + matrix[5]) * pointsPerMillimetre}
	}, matrix[3] * pointsPerMillimetre
}

func readNumber(e *element, name string) float64 {
	return append(parseNumberList(e.attr(name), 1), 0)[0]
}

// placeGlyphs reads one TextCode, which may hold a whole row or all lines of a cell. DeltaX and DeltaY give the distance
// from each character to the next.
func (o *ofdPage) placeGlyphs(code *element, text string) {
	const defaultSize = 3.5
	size := cmp.Or(readNumber(code.parent, "Size"), defaultSize)
	place, scale := o.readPlacement(code.parent)
	deltaX, deltaY := parseNumberList(code.attr("DeltaX"), len(text)), parseNumberList(code.attr("DeltaY"), len(text))
	x, y := readNumber(code, "X"), readNumber(code, "Y")
	for i, r := range []rune(text) {
		width := size
		if r < unicode.MaxASCII {
			width = size / 2
		}
		step := width
		if i < len(deltaX) {
			step = deltaX[i]
		}
		// The font is not read, so a short step tells the width better.
		if step > 0 && step <= width+size/3 {
			width = step
		}
		start := place(x, y)
		o.page.Glyphs = append(o.page.Glyphs, Glyph{
			Text: string(r), Left: start.X, Right: place(x+width, y).X, Baseline: start.Y, Size: size * scale, State: code.state,
		})
		x += step
		if i < len(deltaY) {
			y += deltaY[i]
		}
	}
}

// addPath reads the operators M and S (move), L (line), C (close), and B and Q (curves).
func (o *ofdPage) addPath(object *element, words []string) {
	place, _ := o.readPlacement(object)
	var points []Point
	flush := func() {
		o.page.AddPath(points, object.attr("Stroke") != "false")
		points = nil
	}
	for i, word := range words {
		if word == "M" || word == "S" {
			flush()
		}
		switch word {
		case "M", "S", "L":
			if at := parseNumberList(strings.Join(words[i+1:min(i+3, len(words))], " "), 2); len(at) == 2 {
				points = append(points, place(at[0], at[1]))
			}
		case "C":
			points = append(points, points[:min(len(points), 1)]...)
		case "B", "Q":
			o.curves++
			points = nil
		}
	}
	flush()
}

// parseNumberList parses up to limit numbers of a list, in which "g 3 1.5" means 1.5 three times.
func parseNumberList(list string, limit int) (out []float64) {
	repeat, expectCount := 1, false
	for field := range strings.FieldsSeq(list) {
		n, err := strconv.ParseFloat(field, 64)
		switch {
		case len(out) >= limit:
			return out
		case field == "g":
			expectCount = true
		// Skip invalid and implausibly large numbers.
		case err != nil || math.IsNaN(n) || math.Abs(n) > 1e6:
		case expectCount:
			repeat = int(n)
			expectCount = false
		default:
			for range min(repeat, limit-len(out)) {
				out = append(out, n)
			}
			repeat = 1
		}
	}
	return out
}
