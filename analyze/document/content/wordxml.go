package content

import (
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
)

// wordXML reads WordprocessingML, and the texts and tables of DrawingML, whose elements have the same names. Any other
// XML gives only markup.
type wordXML struct {
	*builder
	styles         map[string]State
	styleID        string // of the style that is being defined
	paragraphState State
	// spans has the columns and rows that each open cell covers.
	spans         [][2]int
	width, height float64 // of the latest drawing, in inches
}

func newWordXML(b *builder) *wordXML { return &wordXML{builder: b, styles: map[string]State{}} }

var shapeSize = lazyregexp.New(`(?:^|;) *(width|height):([^;]*)`)

func (w *wordXML) start(e *element) error {
	switch e.name {
	case "del", "moveFrom":
		e.worsen(Deleted)
		if e.isBelow("trPr") {
			e.parent.parent.worsen(Deleted)
		}
	// These hold the properties before a change, and a second form of something for older programs.
	case "rPrChange", "pPrChange", "tcPrChange", "trPrChange", "Fallback", "rPh", "DocumentProperties":
		e.worsen(Markup)
	case "p":
		w.paragraphState = Visible
	case "r":
		e.worsen(w.paragraphState)
	case "noBreakHyphen":
		w.addText("-", e.state)
	case "tab", "ptab":
		w.addText(" ", e.state)
	case "br", "cr":
		w.addText("\n", e.state)
	case "footnoteReference", "endnoteReference":
		w.addText("*", max(e.state, Raised))
	case "s": // A pivot table keeps a copy of its source.
		if value := e.attr("v"); value != "" {
			w.addText(value+"\n", Markup)
		}
	case "footnote", "endnote":
		w.beginNote()
	}
	w.readFormat(e)
	w.readTableElement(e)
	w.readDrawing(e)
	return nil
}

// readFormat applies a property to its run, or to the style that is being defined.
func (w *wordXML) readFormat(e *element) {
	var state State
	switch value := e.attr("val"); {
	case e.name == "style":
		w.styleID = e.attr("styleId")
		return
	case e.name == "basedOn":
		w.styles[w.styleID] = w.styles[value]
		return
	case e.name == "pStyle" && e.state < Markup:
		w.paragraphState = w.styles[value]
		return
	case e.name == "rPr" && strings.HasSuffix(e.attr("strike"), "lStrike"), e.name == "rPr" && e.attr("strike") == "sngStrike":
		e.parent.worsen(Struck)
		return
	case !e.isBelow("rPr"):
		return
	case e.name == "rStyle":
		state = w.styles[value]
	case e.name == "vanish" && isOn(value):
		state = Hidden
	case (e.name == "strike" || e.name == "dstrike") && isOn(value):
		state = Struck
	case e.name == "vertAlign" && value == "superscript":
		state = Raised
	}
	switch owner := e.parent.parent; owner.name {
	case "r":
		owner.worsen(state)
	case "style":
		w.styles[w.styleID] = max(w.styles[w.styleID], state)
	}
}

func (w *wordXML) readTableElement(e *element) {
	last := len(w.spans) - 1
	switch {
	case e.name == "tbl":
		w.beginTable(&Table{})
	case e.name == "tc":
		w.beginCell()
		span := [2]int{1, 1}
		if isTrue(e.attr("vMerge")) {
			span[1] = 0
		}
		w.spans = append(w.spans, span)
	case e.state == Markup:
	case e.name == "gridBefore" && w.findTable() != nil:
		w.findTable().skipToColumn(parseCount(e.attr("val"), 0))
	case e.name == "gridSpan" && last >= 0:
		w.spans[last][0] = parseCount(e.attr("val"), 1)
	case strings.EqualFold(e.name, "vMerge") && last >= 0 && e.attr("val") != "restart":
		w.spans[last][1] = 0
	}
}

func (w *wordXML) readDrawing(e *element) {
	const unitsPerInch = 914400
	switch e.name {
	case "extent", "ext":
		if width, err := strconv.ParseFloat(e.attr("cx"), 64); err == nil {
			w.width = width / unitsPerInch
			w.height = float64(parseCount(e.attr("cy"), 0)) / unitsPerInch
		}
	case "shape":
		size := map[string]string{}
		for _, match := range shapeSize.FindAllStringSubmatch(e.attr("style"), -1) {
			size[match[1]] = match[2]
		}
		w.width, w.height = parseInches(size["width"]), parseInches(size["height"])
	}
}

func (w *wordXML) text(e *element, text []byte) error {
	switch {
	case e.name == "t":
		w.addText(string(text), e.state)
	case e.name == "delText":
		w.addText(string(text), max(e.state, Deleted))
	case !isIndentation(text):
		w.addText(string(text), Markup)
	}
	return nil
}

func (w *wordXML) end(e *element) error {
	switch e.name {
	case "p":
		w.endParagraph()
	case "comment", "row":
		w.endFilledParagraph()
	case "tc":
		span := w.spans[len(w.spans)-1]
		w.spans = w.spans[:len(w.spans)-1]
		w.endCell(span[0], span[1])
	case "tr":
		w.endRow()
	case "tbl":
		w.endTable()
	case "footnote", "endnote":
		w.endNote()
	case "pic", "imagedata":
		w.noteFrame(w.width, w.height)
	case "v", "posOffset", "title", "subject", "creator", "description", "keywords":
		w.addText(" ", Markup)
	}
	return nil
}
