// Package printdoc renders official documents in the layout of GB/T 9704-2012, as PDF or DOCX, from one description.
//
// Output is deterministic: it depends on no clock, randomness or system font. People sign a Document's Digest, which
// covers only the content. The digest is printed on the last page of either format, and stays valid if the layout
// changes.
//
// Text is always rendered as plain text. It never becomes a script, a link or a field in either format.
//
// Printing only reads a Document, so concurrent calls are safe.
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

// Document is the content to print. Digest hashes its JSON, so fields may only be added, and new fields must be omitted
// when empty.
type Document struct {
	Marking string `json:"marking,omitempty"` // handling mark at the top left, such as 内部资料
	// Masthead is the red heading at the top, above Issuer and Date. Without a masthead, Issuer and Date are printed
	// after the text.
	Masthead string  `json:"masthead,omitempty"`
	Number   string  `json:"number,omitempty"`
	Issuer   string  `json:"issuer,omitempty"`
	Date     string  `json:"date,omitempty"`
	Title    string  `json:"title"`
	Drill    bool    `json:"drill,omitempty"` // prints 【演练】 ("drill") before the title and on every page
	Blocks   []Block `json:"blocks,omitempty"`

	// The following fields change when the document is signed, so Digest does not cover them.
	Draft      bool     `json:"-"` // a watermark on every page
	Signatures []string `json:"-"` // one line each, on the last page
	// Signed is set if the signatures cover only a part of the document. It is the digest of that part, and is printed
	// instead of Digest.
	Signed gmcrypto.Fingerprint `json:"-"`
}

// Block is one element of a document. Only one of its fields should be set, except that a Chart without bars may join a
// Table. The chart then plots that table's numbers. It is printed above the table or, if the table has no caption, in
// its place. This needs no field of its own, so earlier releases compute the same digest, and print the table.
type Block struct {
	Heading string    `json:"heading,omitempty"`
	Text    string    `json:"text,omitempty"`   // one paragraph per line
	Line    []string  `json:"line,omitempty"`   // one line of texts, spaced out across the page
	Fields  []FormRow `json:"fields,omitempty"` // a form
	Table   *Table    `json:"table,omitempty"`
	Chart   *Chart    `json:"chart,omitempty"`
}

// FormRow is a row of a form.
type FormRow struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Table is printed with three horizontal rules, and repeats its header on every page. Numeric columns are
// right-aligned.
type Table struct {
	Caption string     `json:"caption,omitempty"`
	Columns []string   `json:"columns"`
	Rows    [][]string `json:"rows,omitempty"`
}

// Chart is a bar chart with grey bars. The highest bar is red and labelled.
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

// MediaType returns the MIME type of a format.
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

// Digest returns the SM3 hash of all printed content except the watermark and the signatures.
func (d *Document) Digest() gmcrypto.Fingerprint {
	content, err := json.Marshal(d)
	if err != nil {
		panic("paper: a document is texts and whole numbers: " + err.Error())
	}
	return gmcrypto.SM3([]byte("fengsui paper v1\n"), content)
}

// Date formats a date in Beijing time, in the style of official documents.
func Date(t time.Time) string { return beijing.Format(t, "2006 年 1 月 2 日") }

// Count formats a number with thousands separators.
func Count(n int64) string {
	digits := strconv.FormatInt(n, 10)
	// Insert a comma before each group of three digits, from the right, but not directly after a minus sign.
	for i := len(digits) - 3; i > 0 && digits[i-1] != '-'; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

const (
	drillMark = "【演练】"
	draftMark = "草稿"
)

// style is the formatting of a paragraph. Lengths are in points.
type style struct {
	size, leading float64
	// hei selects the sans-serif Hei typeface (黑体) that is used for headings.
	hei, bold    bool
	align        align
	indent       float64 // of the first line
	spaceBefore  float64
	colour       uint32 // 0xRRGGBB
	keepWithNext bool   // stay on the same page as the next paragraph
}

type align uint8

const (
	left align = iota
	centre
	right
	justified
)

// Page and font dimensions of GB/T 9704-2012 §5, in points.
const (
	mm         = 72 / 25.4
	pageWidth  = 210 * mm
	pageHeight = 297 * mm
	areaLeft   = 28 * mm
	areaTop    = 37 * mm
	areaWidth  = 156 * mm
	areaHeight = 225 * mm
	textSize   = 15.75           // the Chinese type size 3 (三号), at 28 characters a line
	textLine   = areaHeight / 22 // 22 lines a page

	red  = 0xD0021B
	grey = 0x8A9296
)

// renderer is implemented by each output format. Document.render calls it for each element, in order. A rule is a
// horizontal line. A grid is the layout of a table, a form, or one line of texts that are spaced out across the page.
type renderer interface {
	paragraph(text string, s style)
	horizontalRule(colour uint32, weight float64)
	grid(g *grid)
	chart(c *Chart)
	plot(p *plot)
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
			line = strings.TrimSpace(line)
			if line != "" {
				out.paragraph(line, s)
			}
		}
	}
	titleStyle := style{size: 22, leading: 34, bold: true, align: centre}
	write(d.Marking, style{size: textSize, leading: textLine, hei: true})
	if d.Masthead != "" {
		// Use the largest whole size, from 22 to 44 points, at which the masthead fits on one line.
		size := min(44, float64(int(areaWidth/widthInEms(d.Masthead))))
		write(d.Masthead, style{
			size:        max(size, 22),
			leading:     56,
			bold:        true,
			align:       centre,
			colour:      red,
			spaceBefore: 12,
		})
		write(d.Number, style{size: textSize, leading: textLine, align: centre})
		out.grid(spreadGrid([]string{d.Issuer, d.Date}, textSize))
		out.horizontalRule(red, 1.5)
		titleStyle.spaceBefore = 22
	}
	write(d.title(), titleStyle)
	if d.Masthead == "" {
		write(d.Number, style{size: 12, leading: 26, align: centre})
	}
	captionStyle := style{size: 11, leading: 24, hei: true, align: centre, keepWithNext: true}
	for _, b := range d.Blocks {
		write(b.Heading, style{
			size:         textSize,
			leading:      textLine,
			hei:          true,
			indent:       2 * textSize,
			spaceBefore:  8,
			keepWithNext: true,
		})
		write(b.Text, style{size: textSize, leading: textLine, align: justified, indent: 2 * textSize})
		switch {
		case len(b.Line) > 0:
			out.grid(spreadGrid(b.Line, 12))
		case len(b.Fields) > 0:
			out.grid(formGrid(b.Fields))
		case b.Table != nil && len(b.Table.Columns) > 0:
			if b.Chart != nil {
				if p := newPlot(b.Chart.Caption, b.Table); p != nil {
					out.plot(p)
					write(b.Chart.Caption, style{size: 11, leading: 24, hei: true, align: centre})
					if b.Table.Caption == "" {
						continue
					}
				}
			}
			write(b.Table.Caption, captionStyle)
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

// sanitize removes characters that could hide or reorder text, and those that XML does not allow.
func sanitize(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '　':
			return r
		case unicode.IsSpace(r):
			return ' '
		case !unicode.IsGraphic(r) && !unicode.Is(unicode.Co, r): // rare characters in names use the Private Use Area
			return -1
		}
		return r
	}, text)
}

// peak returns the index of the highest bar, and the value at the top of the chart.
func (c *Chart) peak() (index int, top float64) {
	for i, b := range c.Bars {
		if b.Value > c.Bars[index].Value {
			index = i
		}
	}
	return index, float64(max(c.Bars[index].Value, 1))
}

// ticks returns the indexes of the bars whose labels are printed: the first, the last, and two evenly spaced between
// them.
func (c *Chart) ticks() []int {
	last := len(c.Bars) - 1
	return slices.Compact([]int{0, last / 3, 2 * last / 3, last})
}

func (b Bar) String() string { return sanitize(b.Label) + "：" + Count(b.Value) }
