package content

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// htmlPage reads a web page. It works on tokens, because the parser of package html takes quadratic time for some pages.
type htmlPage struct {
	*builder
	classes map[string]State
	// open has the elements that change how their text appears, the innermost last.
	open []htmlElement
	// spans has the columns and rows of the open cell, for each open table.
	spans [][2]int
}

type htmlElement struct {
	name  string
	state State
	// count is the number of open elements of the same name, from this one on.
	count int
}

var (
	classRule   = lazyregexp.New(`\.([\w-]+)\s*\{([^{}]*)\}`)
	hiddenStyle = lazyregexp.New(`(?i)display\s*:\s*none|visibility\s*:\s*hidden`)
	whiteSpace  = lazyregexp.New(`[ \t\r\n\f]+`)
)

// inlineElements and voidElements have a space on both sides of each name.
const (
	inlineElements = " a abbr b bdi big cite code del em font i img ins kbd label mark nobr o:p q s samp small span strike strong sub sup" +
		" tt u var wbr "
	voidElements = " area base br col embed hr img input link meta source wbr "
)

func (b *builder) readHTML(data []byte) error {
	data, _, _ = usertext.Convert(data)
	p := &htmlPage{builder: b, classes: map[string]State{}}
	tokens := html.NewTokenizer(bytes.NewReader(data))
	tokens.AllowCDATA(true)
	for tokens.Next() != html.ErrorToken && b.isGoingOn() {
		switch token := tokens.Token(); token.Type {
		case html.TextToken:
			p.addPageText(token.Data)
		case html.StartTagToken, html.SelfClosingTagToken:
			p.start(token)
		case html.EndTagToken:
			p.end(token.Data)
		default:
			p.addText(token.Data, Markup)
		}
	}
	return nil
}

func (p *htmlPage) findState() State {
	if len(p.open) == 0 {
		return Visible
	}
	return p.open[len(p.open)-1].state
}

func (p *htmlPage) isWithin(name string) bool {
	return slices.ContainsFunc(p.open, func(e htmlElement) bool { return e.name == name })
}

func (p *htmlPage) addPageText(text string) {
	if p.isWithin("style") {
		for _, rule := range classRule.FindAllStringSubmatch(text, -1) {
			if state := readCSS(rule[2]); state != Visible {
				p.classes[rule[1]] = state
			}
		}
	}
	t := p.findTable()
	if t != nil && !t.isInCell && strings.TrimSpace(text) == "" {
		return
	}
	if !p.isWithin("pre") && (strings.ContainsAny(text, "\t\r\n\f") || strings.Contains(text, "  ")) {
		text = whiteSpace.ReplaceAllString(text, " ")
	}
	p.addText(text, p.findState())
}

func readCSS(style string) State {
	switch {
	case style == "":
		return Visible
	case hiddenStyle.MatchString(style):
		return Hidden
	case strings.Contains(style, "line-through"):
		return Struck
	case strings.Contains(strings.ReplaceAll(style, " ", ""), "vertical-align:super"):
		return Raised
	}
	return Visible
}

func (p *htmlPage) readState(name string, attrs map[string]string) State {
	state := readCSS(attrs["style"])
	for class := range strings.FieldsSeq(attrs["class"]) {
		state = max(state, p.classes[class])
	}
	if _, isHidden := attrs["hidden"]; isHidden {
		state = max(state, Hidden)
	}
	switch name {
	case "script", "style", "template", "xml", "noscript", "iframe", "select":
		return Markup
	case "del":
		return Deleted
	case "s", "strike":
		return max(state, Struck)
	case "sup":
		return max(state, Raised)
	}
	return state
}

func (p *htmlPage) start(token html.Token) {
	const maxOpen = 64
	name, attrs := token.Data, map[string]string{}
	for _, a := range token.Attr {
		attrs[a.Key] = a.Val
	}
	// The ends of these elements may be left out.
	if name == "tr" || name == "td" || name == "th" || name == "p" || name == "li" {
		p.closeUnended(name)
	}
	switch state := p.readState(name, attrs); {
	case token.Type == html.SelfClosingTagToken, strings.Contains(voidElements, " "+name+" "):
	case (state > p.findState() || name == "pre" || name == "style") && len(p.open) < maxOpen:
		p.open = append(p.open, htmlElement{name, max(state, p.findState()), 1})
	default:
		p.countOpen(name, 1)
	}
	switch name {
	case "table":
		p.beginTable(&Table{})
		p.spans = append(p.spans, [2]int{})
	case "tr":
		p.endOpenCell()
		p.endRow()
	case "td", "th":
		p.endOpenCell()
		if len(p.spans) == 0 {
			p.spans = append(p.spans, [2]int{})
		}
		p.beginCell()
		p.spans[len(p.spans)-1] = [2]int{parseCount(attrs["colspan"], 1), max(1, parseCount(attrs["rowspan"], 1))}
	case "img":
		p.addPicture(attrs)
	case "br":
		p.endParagraph()
	case "input":
		p.addText(attrs["name"]+" "+attrs["value"], Markup)
	default:
		p.separate(name)
		if len(name) == 2 && name[0] == 'h' && p.findTable() == nil {
			p.heading = parseCount(name[1:], 0)
		}
	}
}

// closeUnended ends a paragraph, an item, a cell or a row whose sibling begins.
func (p *htmlPage) closeUnended(name string) {
	for len(p.open) > 0 {
		last := p.open[len(p.open)-1].name
		isCell := (last == "td" || last == "th") && name != "p" && name != "li"
		if last != name && !isCell {
			return
		}
		p.open = p.open[:len(p.open)-1]
	}
}

// countOpen follows the nesting of a name, and ends the element whose own end has come.
func (p *htmlPage) countOpen(name string, change int) {
	for i, e := range slices.Backward(p.open) {
		if e.name == name {
			p.open[i].count += change
			if p.open[i].count == 0 {
				p.open = p.open[:i]
			}
			return
		}
	}
}

func (p *htmlPage) end(name string) {
	p.countOpen(name, -1)
	switch name {
	case "table":
		p.endOpenCell()
		p.endTable()
		p.closeUnended("tr")
		p.spans = p.spans[:max(0, len(p.spans)-1)]
	case "tr":
		p.endOpenCell()
		p.endRow()
	case "td", "th":
		p.endOpenCell()
	default:
		p.separate(name)
	}
}

func (p *htmlPage) endOpenCell() {
	if t := p.findTable(); t != nil && t.isInCell && len(p.spans) > 0 {
		span := p.spans[len(p.spans)-1]
		p.endCell(span[0], span[1])
	}
}

func (p *htmlPage) separate(name string) {
	if !strings.Contains(inlineElements, " "+name+" ") {
		p.endFilledParagraph()
	}
}

func (p *htmlPage) addPicture(attrs map[string]string) {
	if _, encoded, ok := strings.Cut(attrs["src"], ";base64,"); ok && strings.HasPrefix(attrs["src"], "data:") {
		p.frame = UnknownFrame
		if attrs["width"] != "" && attrs["height"] != "" {
			p.noteFrame(parseInches(attrs["width"]+"px"), parseInches(attrs["height"]+"px"))
		}
		p.addBase64([]byte(encoded))
	}
}
