package content

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"path"
	"strconv"
	"strings"

	"fengsui/analyze/document/unpack"
	"fengsui/internal/lazyregexp"
)

// maxSharedTexts limits the texts of a workbook, and their runs.
const maxSharedTexts = 1_000_000

// xlsxSheet is a sheet that the workbook lists.
type xlsxSheet struct {
	table *Table
	part  *zip.File
	data  []byte
}

// readXLSX reads all sheets, also the hidden ones. An error does not stop it, and it returns the first.
func (p *officePackage) readXLSX() error {
	book := &workbook{builder: p.builder, formatCodes: map[int]string{}}
	sheets, textsPart, err := p.listSheets(book)
	if err != nil {
		return err
	}
	rows := 0
	for i := range sheets {
		var failure error
		sheets[i].data, failure = p.readPart(sheets[i].part)
		err = cmp.Or(err, failure)
		rows += max(countFilledRows(sheets[i].data)-1, 0)
	}
	if p.MaxRows > 0 && rows > p.MaxRows {
		return limitErrorf("it has more than %d rows; split it", p.MaxRows)
	}
	if p.findPart("xl/styles.xml") != nil {
		err = cmp.Or(err, p.scanPart("xl/styles.xml", elementVisitor(book.readStyle)))
	}
	if p.findPart(textsPart) != nil {
		err = cmp.Or(err, p.readSharedTexts(book, textsPart))
	}
	for _, s := range sheets {
		rows := &xlsxRows{richText: richText{workbook: book}, sheet: sheet{table: s.table}}
		rows.findMerges(s.data)
		if failure := p.scanXML(s.data, Visible, rows); failure != nil && err == nil {
			err = fmt.Errorf("sheet %.40q: %w", s.table.Name, failure)
		}
	}
	return err
}

func (p *officePackage) listSheets(book *workbook) (sheets []xlsxSheet, textsPart string, err error) {
	type relation struct{ kind, part string }
	relations := map[string]relation{}
	textsPart = "xl/sharedStrings.xml"
	err = p.scanPart("xl/_rels/workbook.xml.rels", elementVisitor(func(e *element) {
		// The name of a part is relative to xl, or absolute.
		r := relation{path.Base(e.attr("Type")), path.Join("xl", strings.TrimPrefix(strings.ReplaceAll(e.attr("Target"), `\`, "/"), "/xl/"))}
		if len(relations) <= len(p.files)+MaxSheets {
			relations[e.attr("Id")] = r
		}
		if r.kind == "sharedStrings" {
			textsPart = r.part
		}
	}))
	isListed := map[*zip.File]bool{nil: true}
	count := 0
	listErr := p.scanPart("xl/workbook.xml", elementVisitor(func(e *element) {
		if e.name == "workbookPr" {
			book.is1904 = book.is1904 || isTrue(e.attr("date1904"))
		}
		if e.name != "sheet" {
			return
		}
		count++
		r, isKnown := relations[e.attr("id")]
		if isKnown && r.kind != "worksheet" || count > MaxSheets {
			return
		}
		part := p.findPart(r.part)
		if isListed[part] {
			err = unpack.ErrDamaged
		}
		isListed[part] = true
		table := &Table{Name: e.attr("name"), IsSheet: true, IsHidden: strings.HasSuffix(strings.ToLower(e.attr("state")), "hidden")}
		sheets = append(sheets, xlsxSheet{table: table, part: part})
	}))
	switch {
	case count > MaxSheets:
		return nil, "", limitErrorf("the workbook has more than %d sheets; split it", MaxSheets)
	case count == 0:
		err = cmp.Or(err, listErr, unpack.ErrDamaged)
	}
	return sheets, textsPart, cmp.Or(err, listErr)
}

// countFilledRows is many times faster than parsing.
func countFilledRows(part []byte) (count int) {
	for row := range bytes.SplitSeq(part, []byte("</row>")) {
		if bytes.Contains(row, []byte("</v>")) || bytes.Contains(row, []byte("</is>")) {
			count++
		}
	}
	return count
}

func (w *workbook) readStyle(e *element) {
	const maxStyles = 1 << 17
	switch {
	case len(w.fonts)+len(w.styles)+len(w.formatCodes) > maxStyles:
	case e.name == "numFmt" && e.isBelow("numFmts"):
		w.addFormat(parseCount(e.attr("numFmtId"), 0), e.attr("formatCode"))
	case e.name == "font" && e.isBelow("fonts"):
		w.fonts = append(w.fonts, Visible)
	case e.name == "strike" && e.isBelow("font") && e.parent.isBelow("fonts") && isOn(e.attr("val")) && len(w.fonts) > 0:
		w.fonts[len(w.fonts)-1] = Struck
	case e.name == "xf" && e.isBelow("cellXfs"):
		w.styles = append(w.styles, cellStyle{parseCount(e.attr("fontId"), 0), parseCount(e.attr("numFmtId"), 0)})
	}
}

// richText reads the shared texts, or the text within a cell.
type richText struct {
	*workbook
	value     textBuffer
	runState  State
	size      int
	runsCount int
}

func (p *officePackage) readSharedTexts(book *workbook, name string) error {
	data, err := p.readPart(p.findPart(name))
	if err != nil {
		return err
	}
	// A plain text has four tags.
	if bytes.Count(data, []byte("<")) > 4*maxSharedTexts {
		return newTooManyTexts()
	}
	return p.scanXML(data, Visible, &richText{workbook: book})
}

func newTooManyTexts() error {
	return limitErrorf("the workbook has more than a million different texts; split it")
}

func (r *richText) start(e *element) error {
	switch {
	case e.name == "si", e.name == "c":
		r.size, r.runState = 0, ofCell
	case e.name == "r":
		r.runState = ofCell
		r.runsCount++
	case e.name == "rPr":
		r.runState = Visible
	case e.name == "strike" && isOn(e.attr("val")):
		r.runState = Struck
	case e.name == "vertAlign" && e.attr("val") == "superscript":
		r.runState = max(r.runState, Raised)
	}
	if max(len(r.texts), r.runsCount) > maxSharedTexts {
		return newTooManyTexts()
	}
	return nil
}

// escapedCharacter matches the form in which a workbook writes control characters, and an underscore before such a form.
var escapedCharacter = lazyregexp.New(`_x[0-9A-Fa-f]{4}_`)

func (r *richText) text(e *element, text []byte) error {
	if e.name != "t" && e.name != "v" || e.isBelow("rPh") {
		return nil
	}
	r.size += len(text)
	if r.size > MaxCellBytes {
		return limitErrorf("a cell has more than %d KiB", MaxCellBytes>>10)
	}
	value := string(text)
	if strings.Contains(value, "_x") {
		value = escapedCharacter.ReplaceAllStringFunc(value, func(escape string) string {
			code, _ := strconv.ParseUint(escape[2:6], 16, 16) // The pattern has checked it.
			return string(rune(code))
		})
	}
	r.value.add(value, r.runState)
	return nil
}

func (r *richText) end(e *element) error {
	if e.name == "si" {
		r.texts = append(r.texts, r.value.take())
	}
	return nil
}

// xlsxRows reads one sheet. A row or a cell without a position follows the previous one.
type xlsxRows struct {
	richText
	sheet                sheet
	cells                []Cell
	row, column          int
	hasFormula, hasValue bool
}

var mergedRange = lazyregexp.New(`mergeCell ref="([A-Z]+\d+):([A-Z]+\d+)"`)

// findMerges looks ahead, because the merged cells are listed after the rows.
func (x *xlsxRows) findMerges(part []byte) {
	for _, match := range mergedRange.FindAllSubmatch(part[max(0, bytes.LastIndex(part, []byte("sheetData"))):], maxSharedTexts) {
		var m merge
		m.firstColumn, m.firstRow = parseReference(string(match[1]))
		m.lastColumn, m.lastRow = parseReference(string(match[2]))
		x.sheet.addMerge(m)
	}
}

// parseReference returns 27 and 7 for AB7. The column is -1 if the reference is invalid.
func parseReference(reference string) (column, row int) {
	const maxLetters = 3
	letters := strings.TrimRight(reference, "0123456789")
	for _, letter := range strings.ToUpper(letters) {
		if letter < 'A' || letter > 'Z' || len(letters) > maxLetters {
			return -1, 0
		}
		column = 26*column + int(letter-'A') + 1
	}
	return column - 1, parseCount(reference[len(letters):], 0)
}

func (x *xlsxRows) start(e *element) error {
	switch e.name {
	case "col":
		if isTrue(e.attr("hidden")) {
			x.sheet.hideColumns(parseCount(e.attr("min"), 1)-1, parseCount(e.attr("max"), 0)-1)
		}
	case "row":
		row := x.row + 1
		if number := e.attr("r"); number != "" {
			row = parseCount(number, 0)
		}
		if row <= x.row {
			return unpack.ErrDamaged
		}
		x.row, x.column = row, -1
		x.cells = make([]Cell, 0, len(x.cells))
	case "c":
		column := x.column + 1
		if reference := e.attr("r"); reference != "" {
			column, _ = parseReference(reference)
		}
		if column <= x.column || column < 0 {
			return unpack.ErrDamaged
		}
		x.column, x.hasFormula, x.hasValue = column, false, false
		x.value.take()
	case "f":
		x.hasFormula = true
	case "v", "is":
		x.hasValue = true
	}
	return x.richText.start(e)
}

func (x *xlsxRows) end(e *element) error {
	switch {
	case e.name == "c":
		return x.endSheetCell(e)
	case e.name == "row" && len(x.cells) > 0:
		state := Visible
		if isTrue(e.attr("hidden")) {
			state = Hidden
		}
		x.addSheetRow(&x.sheet, x.row, x.cells, state)
	}
	return nil
}

// endSheetCell reads the types s (shared text), b (boolean), n or none (number), d (date) and str (a formula's text).
func (x *xlsxRows) endSheetCell(e *element) error {
	text := x.value.take()
	value := text.Join(ofCell)
	kind, style := e.attr("t"), parseCount(e.attr("s"), 0)
	setValue := func(s string) { text = Text{{s, ofCell}} }
	switch {
	case text == nil && !x.hasFormula:
		return nil
	case x.column >= MaxColumns:
		return limitErrorf("row %d has more than %d columns", x.row, MaxColumns)
	case x.hasFormula && (!x.hasValue || text == nil && kind != "str"):
		setValue(NotCalculated)
	case kind == "s":
		index := parseCount(value, len(x.texts))
		if index >= len(x.texts) {
			return unpack.ErrDamaged
		}
		text = x.texts[index]
	case kind == "b":
		setValue(strconv.FormatBool(value == "1"))
	case kind == "d":
		setValue(formatISODate(value))
	case kind == "", kind == "n":
		if n, err := strconv.ParseFloat(value, 64); err == nil {
			setValue(x.formatNumber(n, style))
		}
	}
	x.cells = growCells(x.cells, x.column+1)
	x.cells[x.column].Text = x.applyStyle(text, style)
	return nil
}
