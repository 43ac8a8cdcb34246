package content

import (
	"strconv"
	"strings"
)

// excelXML reads the single XML file of Excel 2003, which many systems export under the name .xls.
type excelXML struct {
	*builder
	styles  map[string]State
	table   *Table
	column  int // the number of the latest Column element
	columns [MaxColumns]State
}

func (x *excelXML) start(e *element) error {
	t := x.findTable()
	switch e.name {
	case "Style":
		x.styles[e.attr("ID")] = x.styles[e.attr("Parent")]
	case "Font":
		if isTrue(e.attr("StrikeThrough")) {
			x.styles[e.parent.attr("ID")] = Struck
		}
	case "Worksheet":
		x.table = &Table{Name: e.attr("Name"), IsSheet: true}
		x.column, x.columns = 0, [MaxColumns]State{}
		x.beginTable(x.table)
	case "Column":
		first := max(1, parseCount(e.attr("Index"), x.column+1))
		x.column = first + parseCount(e.attr("Span"), 0)
		for i := first; isTrue(e.attr("Hidden")) && i <= min(x.column, MaxColumns); i++ {
			x.columns[i-1] = Hidden
		}
	case "Row":
		if isTrue(e.attr("Hidden")) {
			e.worsen(Hidden)
		}
		if t != nil {
			t.number = max(t.number, parseCount(e.attr("Index"), 0)-1)
		}
	case "Cell":
		x.beginCell()
		e.worsen(x.styles[e.attr("StyleID")])
		if t = x.findTable(); t != nil {
			t.skipToColumn(parseCount(e.attr("Index"), 0) - 1)
			t.copyCovered()
			e.worsen(x.columns[min(len(t.cells), MaxColumns-1)])
		}
	case "S":
		e.worsen(Struck)
	case "Sup":
		e.worsen(Raised)
	case "Comment":
		e.worsen(Hidden)
		x.beginNote()
	}
	return nil
}

func (x *excelXML) text(e *element, text []byte) error {
	t := x.findTable()
	switch value := string(text); {
	case e.name == "Visible" && x.table != nil:
		x.table.IsHidden = strings.HasSuffix(value, "Hidden")
	case isIndentation(text):
	case x.noteDepth == 0 && (t == nil || !t.isInCell):
		x.beginNote()
		x.addText(value, Markup)
		x.endNote()
	case e.attr("Type") == "DateTime":
		x.addText(formatISODate(value), e.state)
	case e.attr("Type") == "Boolean":
		x.addText(strconv.FormatBool(value == "1"), e.state)
	default:
		x.addText(value, e.state)
	}
	return nil
}

func (x *excelXML) end(e *element) error {
	switch e.name {
	case "Comment":
		x.endNote()
	case "Cell":
		x.endCell(1+parseCount(e.attr("MergeAcross"), 0), 1+parseCount(e.attr("MergeDown"), 0))
	case "Row":
		if t := x.findTable(); t != nil && len(t.cells) == 0 {
			t.addCell(nil, 1, 1) // An empty row has a number too.
		}
		x.endRow()
	case "Worksheet":
		x.endTable()
	}
	return nil
}
