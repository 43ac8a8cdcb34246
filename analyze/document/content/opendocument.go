package content

import (
	"bytes"
	"slices"
	"strings"

	"fengsui/analyze/document/unpack"
)

// openDocument reads texts, spreadsheets and presentations in OpenDocument.
type openDocument struct {
	*builder
	styles        map[string]State
	styleName     string // of the style that is being defined
	paragraphs    int    // those that are open
	isSpreadsheet bool
	columns       []State // of the current sheet
}

func newOpenDocument(b *builder) *openDocument {
	return &openDocument{builder: b, styles: map[string]State{}}
}

func (p *officePackage) readOpenDocument() error {
	manifest, _ := p.readPart(p.findPart("META-INF/manifest.xml")) // A document can be read without it.
	if bytes.Contains(manifest, []byte(":encryption-data")) {
		return unpack.ErrEncrypted
	}
	document := newOpenDocument(p.builder)
	return p.readParts(func(name string, data []byte) error { return p.scanXML(data, findPartState(name), document) })
}

func isCollapsed(e *element) bool {
	return e.attr("visibility") == "collapse" || e.attr("visibility") == "filter"
}

func (d *openDocument) start(e *element) error {
	d.readStyle(e)
	if e.attr("display") == "none" || isTrue(e.attr("is-hidden")) {
		e.worsen(Hidden)
	}
	switch e.name {
	case "p", "h":
		d.paragraphs++
		e.worsen(d.styles[e.attr("style-name")])
	case "span":
		e.worsen(d.styles[e.attr("style-name")])
	case "s", "tab":
		d.addText(" ", e.state)
	case "line-break":
		d.addText("\n", e.state)
	case "tracked-changes":
		e.worsen(Deleted)
		d.beginNote()
	case "annotation":
		e.worsen(Hidden)
		d.beginNote()
	case "note-citation":
		e.worsen(Raised)
	case "note-body":
		d.beginNote()
	case "master-styles":
		d.isInMargin = true
	case "creator", "date", "title", "desc":
		e.worsen(Markup)
	case "image":
		d.noteFrame(parseInches(e.parent.attr("width")), parseInches(e.parent.attr("height")))
	default:
		d.startTableElement(e)
	}
	return nil
}

func (d *openDocument) readStyle(e *element) {
	switch e.name {
	case "style":
		d.styleName = e.attr("name")
		d.styles[d.styleName] = d.styles[e.attr("parent-style-name")]
	case "text-properties", "table-properties":
		line, position := e.attr("text-line-through-style"), e.attr("text-position")
		switch {
		case !e.isBelow("style"):
		case e.attr("display") == "none", e.attr("display") == "false":
			d.styles[d.styleName] = Hidden
		case line != "" && line != "none":
			d.styles[d.styleName] = Struck
		case position != "" && !strings.ContainsAny(position[:1], "0-") && !strings.HasPrefix(position, "sub"):
			d.styles[d.styleName] = Raised
		}
	}
}

func (d *openDocument) startTableElement(e *element) {
	switch e.name {
	case "spreadsheet":
		d.isSpreadsheet = true
	case "table":
		d.columns = nil
		d.beginTable(&Table{Name: e.attr("name"), IsSheet: d.isSpreadsheet, IsHidden: d.styles[e.attr("style-name")] == Hidden})
	case "table-column":
		state := d.styles[e.attr("default-cell-style-name")]
		if isCollapsed(e) {
			state = Hidden
		}
		count := min(parseCount(e.attr("number-columns-repeated"), 1), MaxColumns-len(d.columns))
		d.columns = append(d.columns, slices.Repeat([]State{state}, count)...)
	case "table-row":
		if isCollapsed(e) {
			e.worsen(Hidden)
		}
	case "covered-table-cell":
		e.worsen(Markup)
	case "table-cell":
		d.beginCell()
		e.worsen(d.styles[e.attr("style-name")])
		if t := d.findTable(); t != nil {
			t.copyCovered()
			// A cell's own style replaces that of its column.
			if column := len(t.cells); column < len(d.columns) && (d.columns[column] == Hidden || e.attr("style-name") == "") {
				e.worsen(d.columns[column])
			}
		}
		// A date may be shown without its year.
		if date := e.attr("date-value"); date != "" {
			d.addText(formatISODate(date), e.state)
			e.worsen(Markup)
		}
	}
}

func (d *openDocument) text(e *element, text []byte) error {
	switch {
	case d.paragraphs > 0:
		d.addText(strings.ReplaceAll(string(text), "\n", " "), e.state)
	case e.name == "note-citation", !isIndentation(text):
		d.addText(string(text)+" ", Markup)
	}
	return nil
}

func (d *openDocument) end(e *element) error {
	switch e.name {
	case "p", "h":
		d.paragraphs--
		d.endParagraph()
	case "tracked-changes", "annotation", "note-body":
		d.endNote()
	case "master-styles":
		d.isInMargin = false
	case "table-cell":
		d.endCell(parseCount(e.attr("number-columns-spanned"), 1), max(1, parseCount(e.attr("number-rows-spanned"), 1)))
		if t := d.findTable(); t != nil && len(t.cells) > 0 {
			text := slices.Clip(t.cells[len(t.cells)-1].Text)
			for range min(parseCount(e.attr("number-columns-repeated"), 1)-1, MaxColumns-len(t.cells)) {
				t.addCell(text, 1, 1)
			}
		}
	case "table-row":
		d.endRepeatedRow(parseCount(e.attr("number-rows-repeated"), 1))
	case "table":
		d.endTable()
	}
	return nil
}

// endRepeatedRow leaves out the empty cells and rows with which a spreadsheet is filled to its edges.
func (d *openDocument) endRepeatedRow(count int) {
	t := d.findTable()
	if t == nil {
		return
	}
	for len(t.cells) > 1 && t.IsSheet && t.cells[len(t.cells)-1].Text == nil {
		t.cells = t.cells[:len(t.cells)-1]
	}
	cells := t.cells
	d.endRow()
	if !slices.ContainsFunc(cells, func(cell Cell) bool { return cell.Text != nil }) {
		t.number += max(count-1, 0)
		return
	}
	for ; count > 1 && d.charge(cellCost); count-- {
		t.cells = slices.Clip(cells)
		d.endRow()
	}
}
