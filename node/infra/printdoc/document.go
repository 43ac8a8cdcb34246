// Package printdoc prints documents in the manner of GB/T 9704-2012, as PDF and as DOCX, from one description.
//
// The same Document gives the same bytes: no clock, no randomness and no font of the system is asked. What people sign is its Digest,
// which is that of the content: it stands on the last page of either format, and outlives any change of the layout.
//
// Texts are only ever texts. Neither format is given a script, a link or a field that comes from them.
//
// Concurrency: printing only reads a Document.
package printdoc

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"fengsui/gmcrypto"
	"fengsui/node/infra/beijing"
)

// Document is what is printed. Digest is taken of its JSON, so fields are only ever added, and left out when they are empty.
type Document struct {
	Marking  string  `json:"marking,omitempty"`  // top left: 内部资料
	Masthead string  `json:"masthead,omitempty"` // in red, with Issuer and Date below it; without one these two close the text
	Number   string  `json:"number,omitempty"`
	Issuer   string  `json:"issuer,omitempty"`
	Date     string  `json:"date,omitempty"`
	Title    string  `json:"title"`
	Drill    bool    `json:"drill,omitempty"` // 【演练】 before the title and on every page
	Blocks   []Block `json:"blocks,omitempty"`

	// What signing changes is not part of what is signed.
	Draft      bool                 `json:"-"` // a watermark on every page
	Signatures []string             `json:"-"` // a line each, on the last page
	Signed     gmcrypto.Fingerprint `json:"-"` // where they cover only a part, the digest of that: it is printed in the place of Digest
}

// Block is one thing on a page: one of its fields is set.
type Block struct {
	Heading string    `json:"heading,omitempty"`
	Text    string    `json:"text,omitempty"`   // a paragraph a line
	Line    []string  `json:"line,omitempty"`   // parts spread from the left edge to the right
	Fields  []FormRow `json:"fields,omitempty"` // a form
	Table   *Table    `json:"table,omitempty"`
	Chart   *Chart    `json:"chart,omitempty"`
}

// FormRow is a row of a form.
type FormRow struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Table has three rules, and its head again on every page. Columns of numbers are set to the right.
type Table struct {
	Caption string     `json:"caption,omitempty"`
	Columns []string   `json:"columns"`
	Rows    [][]string `json:"rows,omitempty"`
}

// Chart is grey bars, of which the highest is red and named.
type Chart struct {
	Caption string `json:"caption,omitempty"`
	Bars    []Bar  `json:"bars"`
}

// Bar is one value of a Chart.
type Bar struct {
	Label string `json:"label"`
	Value int64  `json:"value"`
}

// Formats.
const (
	PDF  = "pdf"
	DOCX = "docx"
)

// MediaType returns what HTTP calls a format.
func MediaType(format string) string {
	if format == DOCX {
		return "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
	}
	return "application/pdf"
}

// Print returns the document as a file.
func (d *Document) Print(format string) ([]byte, error) {
	switch format {
	case PDF:
		return writePDF(d)
	case DOCX:
		return writeDOCX(d)
	}
	return nil, fmt.Errorf("print %q: there is no format %q: want %s or %s", d.Title, format, PDF, DOCX)
}

// Digest is the SM3 of everything that is printed but watermark and signatures.
func (d *Document) Digest() gmcrypto.Fingerprint {
	content, err := json.Marshal(d)
	if err != nil {
		panic("paper: a document is texts and whole numbers: " + err.Error())
	}
	return gmcrypto.SM3([]byte("fengsui paper v1\n"), content)
}

// Date writes the day in Beijing as documents do.
func Date(t time.Time) string { return beijing.Format(t, "2006 年 1 月 2 日") }

// Count writes a number with commas between its thousands.
func Count(n int64) string {
	digits := strconv.FormatInt(n, 10)
	for i := len(digits) - 3; i > 0 && digits[i-1] != '-'; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

const (
	drillMark = "【演练】"
	draftMark = "草稿"
)

// style is how a paragraph is set. Lengths are points.
type style struct {
	size, leading float64
	hei, bold     bool
	align         align
	indent        float64 // of the first line
	spaceBefore   float64 // room above
	colour        uint32  // 0xRRGGBB
	keepWithNext  bool    // with what follows
}

type align uint8

const (
	left align = iota
	centre
	right
	justified
)

// The page and the type of GB/T 9704-2012 §5, in points.
const (
	mm         = 72 / 25.4
	pageWidth  = 210 * mm
	pageHeight = 297 * mm
	areaLeft   = 28 * mm
	areaTop    = 37 * mm
	areaWidth  = 156 * mm
	areaHeight = 225 * mm
	textSize   = 15.75           // 三号, at 28 characters a line
	textLine   = areaHeight / 22 // 22 lines a page

	red  = 0xD0021B
	grey = 0x8A9296
)

// renderer is a format. compose tells it what stands on the pages, in order.
type renderer interface {
	paragraph(text string, s style)
	rule(colour uint32, weight float64)
	grid(g *grid)
	chart(c *Chart)
}

func (d *Document) title() string {
	if d.Drill {
		return drillMark + strings.TrimPrefix(d.Title, drillMark)
	}
	return d.Title
}

func (d *Document) render(out renderer) {
	write := func(text string, s style) {
		for line := range strings.Lines(sanitize(text)) {
			if line = strings.TrimSpace(line); line != "" {
				out.paragraph(line, s)
			}
		}
	}
	title := style{size: 22, leading: 34, bold: true, align: centre}
	write(d.Marking, style{size: textSize, leading: textLine, hei: true})
	if d.Masthead != "" {
		size := min(44, float64(int(areaWidth/widthInEms(d.Masthead))))
		write(d.Masthead, style{size: max(size, 22), leading: 56, bold: true, align: centre, colour: red, spaceBefore: 12})
		write(d.Number, style{size: textSize, leading: textLine, align: centre})
		out.grid(spreadGrid([]string{d.Issuer, d.Date}, textSize))
		out.rule(red, 1.5)
		title.spaceBefore = 22
	}
	write(d.title(), title)
	if d.Masthead == "" {
		write(d.Number, style{size: 12, leading: 26, align: centre})
	}
	caption := style{size: 11, leading: 24, hei: true, align: centre, keepWithNext: true}
	for _, b := range d.Blocks {
		write(b.Heading, style{size: textSize, leading: textLine, hei: true, indent: 2 * textSize, spaceBefore: 8, keepWithNext: true})
		write(b.Text, style{size: textSize, leading: textLine, align: justified, indent: 2 * textSize})
		switch {
		case len(b.Line) > 0:
			out.grid(spreadGrid(b.Line, 12))
		case len(b.Fields) > 0:
			out.grid(formGrid(b.Fields))
		case b.Table != nil && len(b.Table.Columns) > 0:
			write(b.Table.Caption, caption)
			out.grid(b.Table.grid())
		case b.Chart != nil && len(b.Chart.Bars) > 0:
			out.chart(b.Chart)
			write(b.Chart.Caption, style{size: 11, leading: 24, hei: true, align: centre})
		}
	}
	if d.Masthead == "" {
		write(d.Issuer, style{size: 14, leading: 24, align: right, spaceBefore: 16, keepWithNext: true})
		write(d.Date, style{size: 14, leading: 24, align: right})
	}
	write(strings.Join(d.Signatures, "\n"), style{size: 10.5, leading: 14, spaceBefore: 6})
	write("内容摘要 SM3 "+cmp.Or(d.Signed, d.Digest()).String(), style{size: 8, leading: 12, spaceBefore: 10})
}

// sanitize leaves out what could hide or turn round a text on its way to a reader's eye, and what XML cannot hold.
func sanitize(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '　':
			return r
		case unicode.IsSpace(r):
			return ' '
		case !unicode.IsGraphic(r) && !unicode.Is(unicode.Co, r): // rare letters of names lie in the private area
			return -1
		}
		return r
	}, text)
}

// peak returns the place of the highest bar, and the value at the top of the chart.
func (c *Chart) peak() (index int, top float64) {
	for i, b := range c.Bars {
		if b.Value > c.Bars[index].Value {
			index = i
		}
	}
	return index, float64(max(c.Bars[index].Value, 1))
}

// ticks returns the places of the bars whose labels are printed.
func (c *Chart) ticks() []int {
	last := len(c.Bars) - 1
	return slices.Compact([]int{0, last / 3, 2 * last / 3, last})
}

func (b Bar) String() string { return sanitize(b.Label) + "：" + Count(b.Value) }
