package pdf

import (
	"cmp"
	"math"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"

	"fengsui/analyze/document/content"
)

// matrix is a transformation as PDF writes it.
type matrix [6]float64

func newShift(x, y float64) matrix { return matrix{1, 0, 0, 1, x, y} }

// newMatrix returns the identity unless there are six numbers.
func newMatrix(numbers []float64) matrix {
	if len(numbers) != len(matrix{}) {
		return newShift(0, 0)
	}
	return matrix(numbers)
}

// then returns the transformation that applies m and then n.
func (m matrix) then(n matrix) matrix {
	origin := n.apply(m[4], m[5])
	return matrix{m[0]*n[0] + m[1]*n[2], m[0]*n[1] + m[1]*n[3], m[2]*n[0] + m[3]*n[2], m[2]*n[1] + m[3]*n[3], origin.X, origin.Y}
}

func (m matrix) apply(x, y float64) content.Point {
	return content.Point{X: m[0]*x + m[2]*y + m[4], Y: m[1]*x + m[3]*y + m[5]}
}

// graphics is the state that the operators q and Q save and restore.
type graphics struct {
	transform                                            matrix
	font                                                 *font
	fontSize, charSpace, wordSpace, scale, leading, rise float64
	isInvisible                                          bool
}

// drawnGlyph is a character before its page is turned upright.
type drawnGlyph struct {
	content.Glyph
	start, end content.Point
	// turns is the number of quarter turns of its line, or -1 if that is oblique.
	turns int
}

type drawnPath struct {
	points    []content.Point
	isStroked bool
}

// canvas runs the operators of one page.
type canvas struct {
	*file
	graphics
	saved           []graphics
	text, lineStart matrix
	subpaths        [][]content.Point

	page   Page
	glyphs []drawnGlyph
	paths  []drawnPath
	curves int
}

// maxOperations limits the work on one file. Forms can use each other so that a small file never ends.
const maxOperations = 200_000_000

func (f *file) drawPage(dict, resources types.Dict) Page {
	const minOutlineCurves = 300
	c := &canvas{file: f, graphics: graphics{transform: newShift(0, 0), scale: 1}}
	var operators []byte
	for _, stream := range append(f.getArray(dict["Contents"]), dict["Contents"]) {
		operators = append(append(operators, f.getStream(stream)...), '\n')
	}
	c.run(operators, resources, 0)
	for _, annotation := range f.getArray(dict["Annots"]) {
		c.drawAnnotation(f.getDict(annotation), resources)
	}
	c.page.HasDrawing = c.page.HasDrawing || c.curves >= minOutlineCurves
	c.turnUpright()
	return c.page
}

// drawAnnotation draws a stamp, a field of a form, or the line with which a reader has struck some text.
func (c *canvas) drawAnnotation(annotation, resources types.Dict) {
	const hiddenFlag = 2
	box := c.getNumbers(annotation["Rect"])
	if len(box) != 4 || int(c.getNumber(annotation["F"]))&hiddenFlag != 0 {
		return
	}
	if c.getName(annotation["Subtype"]) == "StrikeOut" {
		for q := c.getNumbers(annotation["QuadPoints"]); len(q) >= 8; q = q[8:] {
			y := (q[1] + q[5]) / 2
			c.paths = append(c.paths, drawnPath{points: []content.Point{{X: q[0], Y: y}, {X: q[2], Y: y}}})
		}
		return
	}
	appearance := c.getDict(annotation["AP"])["N"]
	if own := c.getNumbers(c.getDict(appearance)["BBox"]); len(own) == 4 && own[2] != own[0] && own[3] != own[1] {
		fit := matrix{(box[2] - box[0]) / (own[2] - own[0]), 0, 0, (box[3] - box[1]) / (own[3] - own[1]), box[0], box[1]}
		c.graphics = graphics{transform: newShift(-own[0], -own[1]).then(fit), scale: 1}
		c.drawForm(appearance, resources, 0)
	}
}

func (c *canvas) drawForm(form types.Object, resources types.Dict, depth int) {
	const maxDepth = 16
	if depth > maxDepth {
		c.isDamaged = true
		return
	}
	outer, outerSaved := c.graphics, c.saved
	dict := c.getDict(form)
	if own := c.getDict(dict["Resources"]); own != nil {
		resources = own
	}
	c.saved = nil
	c.transform = newMatrix(c.getNumbers(dict["Matrix"])).then(c.transform)
	c.run(c.getStream(form), resources, depth+1)
	c.graphics, c.saved = outer, outerSaved
}

func (c *canvas) run(operators []byte, resources types.Dict, depth int) {
	for operator, operands := range scanOperators(operators) {
		c.operations++
		if c.operations > maxOperations {
			c.isDamaged = true
			return
		}
		// An operand that is missing is 0.
		var n [6]float64
		name := ""
		for i, o := range operands[:min(len(operands), len(n))] {
			n[i], name = o.number, cmp.Or(name, o.text)
		}
		switch operator {
		case "q":
			c.saved = append(c.saved, c.graphics)
		case "Q":
			if last := len(c.saved) - 1; last >= 0 {
				c.graphics, c.saved = c.saved[last], c.saved[:last]
			}
		case "cm":
			c.transform = matrix(n).then(c.transform)
		case "Tf":
			c.font, c.fontSize = c.loadFont(c.getDict(resources["Font"])[name]), n[1]
		case "Do":
			c.drawObject(c.getDict(resources["XObject"])[name], resources, depth)
		case "ID":
			c.notePicture(true)
		case "Tj", "TJ", "'", `"`:
			c.showText(operator, operands)
		default:
			c.setText(operator, n)
			c.buildPath(operator, n)
		}
	}
}

func (c *canvas) drawObject(object types.Object, resources types.Dict, depth int) {
	// A smaller picture cannot show a legible number.
	const minPixels = 160
	switch dict := c.getDict(object); c.getName(dict["Subtype"]) {
	case "Form":
		c.drawForm(object, resources, depth)
	case "Image":
		c.notePicture(max(c.getNumber(dict["Width"]), c.getNumber(dict["Height"])) >= minPixels && c.isFirstUse(object))
	}
}

func (c *canvas) notePicture(mayHaveText bool) {
	const pointsPerInch = 72
	size := max(math.Hypot(c.transform[0], c.transform[1]), math.Hypot(c.transform[2], c.transform[3]))
	c.page.HasDrawing = true
	c.page.HasPicture = c.page.HasPicture || mayHaveText && size > content.MaxSealInches*pointsPerInch
}

func (c *canvas) setText(operator string, n [6]float64) {
	const invisibleMode = 3
	switch operator {
	case "BT":
		c.text, c.lineStart = newShift(0, 0), newShift(0, 0)
	case "Tm":
		c.text, c.lineStart = matrix(n), matrix(n)
	case "TD":
		c.leading = -n[1]
		c.moveLine(n[0], n[1])
	case "Td":
		c.moveLine(n[0], n[1])
	case "T*":
		c.moveLine(0, -c.leading)
	case "TL":
		c.leading = n[0]
	case "Tc":
		c.charSpace = n[0]
	case "Tw":
		c.wordSpace = n[0]
	case "Tz":
		c.scale = n[0] / 100
	case "Ts":
		c.rise = n[0]
	case "Tr":
		c.isInvisible = int(n[0])%4 == invisibleMode
	}
}

func (c *canvas) moveLine(x, y float64) {
	c.lineStart = newShift(x, y).then(c.lineStart)
	c.text = c.lineStart
}

func (c *canvas) showText(operator string, operands []operand) {
	if operator == `"` && len(operands) == 3 {
		c.wordSpace, c.charSpace, operands = operands[0].number, operands[1].number, operands[2:]
	}
	if operator == "'" || operator == `"` {
		c.moveLine(0, -c.leading)
	}
	for _, o := range operands {
		if !o.isString || c.font == nil {
			c.text = newShift(-o.number/1000*c.fontSize*c.scale, 0).then(c.text)
			continue
		}
		for char := range c.font.decode(o.text) {
			c.addGlyph(char)
		}
	}
}

func (c *canvas) addGlyph(char character) {
	c.operations++
	advance := char.width*c.fontSize + c.charSpace
	if char.isWordSpace {
		advance += c.wordSpace
	}
	// Some programs jump to the next cell by the spacing of characters.
	width := advance
	if math.Abs(advance-char.width*c.fontSize) > math.Abs(c.fontSize)/3 {
		width = char.width * c.fontSize
	}
	m := c.text.then(c.transform)
	g := drawnGlyph{start: m.apply(0, c.rise), end: m.apply(width*c.scale, c.rise), turns: -1}
	g.Text, g.Size = char.text, math.Abs(c.fontSize*c.font.sizeFactor)*math.Hypot(m[2], m[3])
	if first, _ := utf8.DecodeRuneInString(g.Text); first == utf8.RuneError || first < ' ' && first != '\t' || unicode.Is(unicode.Co, first) {
		g.Text = string(utf8.RuneError)
		c.page.Unmapped++
	}
	// A scanner lays the text that it has recognised invisibly over the picture.
	if c.isInvisible {
		g.State = content.Doubtful
	}
	if turns := math.Atan2(m[1]*c.fontSize, m[0]*c.fontSize) / (math.Pi / 2); math.Abs(turns-math.Round(turns)) < 0.05 {
		g.turns = (int(math.Round(turns)) + 4) % 4
	}
	c.glyphs = append(c.glyphs, g)
	c.text = newShift(advance*c.scale, 0).then(c.text)
}

func (c *canvas) buildPath(operator string, n [6]float64) {
	at, last := c.transform.apply, len(c.subpaths)-1
	switch operator {
	case "m":
		c.subpaths = append(c.subpaths, []content.Point{at(n[0], n[1])})
	case "l":
		if last >= 0 {
			c.subpaths[last] = append(c.subpaths[last], at(n[0], n[1]))
		}
	case "c":
		c.curves++
		c.subpaths = append(c.subpaths, []content.Point{at(n[4], n[5])})
	case "re":
		x, y, right, top := n[0], n[1], n[0]+n[2], n[1]+n[3]
		c.subpaths = append(c.subpaths, []content.Point{at(x, y), at(right, y), at(right, top), at(x, top), at(x, y)})
	case "h", "s", "b", "b*":
		if last >= 0 {
			c.subpaths[last] = append(c.subpaths[last], c.subpaths[last][0])
		}
	}
	switch operator {
	case "S", "s", "B", "B*", "b", "b*", "f", "F", "f*":
		for _, points := range c.subpaths {
			if len(points) > 1 {
				c.paths = append(c.paths, drawnPath{points, operator[0] != 'f' && operator != "F"})
			}
		}
		c.subpaths = nil
	case "n":
		c.subpaths = nil
	}
}

// turnUpright fills the page so that most of its text runs from left to right. Any other, such as a watermark, is markup.
func (c *canvas) turnUpright() {
	counts := make([]int, 4)
	for _, g := range c.glyphs {
		if g.turns >= 0 {
			counts[g.turns]++
		}
	}
	turns := slices.Index(counts, slices.Max(counts))
	// These also make y grow downward.
	upright := []matrix{{1, 0, 0, -1}, {0, 1, 1, 0}, {-1, 0, 0, 1}, {0, -1, -1, 0}}[turns]
	type place struct {
		text string
		x, y int
	}
	isTaken := map[place]bool{}
	for _, g := range c.glyphs {
		start := upright.apply(g.start.X, g.start.Y)
		g.Left, g.Right, g.Baseline = start.X, upright.apply(g.end.X, g.end.Y).X, start.Y
		if g.turns != turns {
			g.State = content.Markup
		}
		// Bold text may be drawn twice, a little apart.
		step := max(g.Size/12, 0.1)
		here := place{g.Text, int(math.Floor(g.Left / step)), int(math.Floor(g.Baseline / step))}
		isDouble := false
		for i := range 9 {
			isDouble = isDouble || isTaken[place{g.Text, here.x + i%3 - 1, here.y + i/3 - 1}]
		}
		if !isDouble {
			isTaken[here] = true
			c.page.Glyphs = append(c.page.Glyphs, g.Glyph)
		}
	}
	for _, path := range c.paths {
		for i, point := range path.points {
			path.points[i] = upright.apply(point.X, point.Y)
		}
		c.page.AddPath(path.points, path.isStroked)
	}
}
