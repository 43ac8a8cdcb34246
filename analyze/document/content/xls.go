package content

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"fengsui/analyze/document/unpack"
	"fengsui/internal/charset"
)

// Record types of a workbook ([MS-XLS] 2.3).
const (
	xlsFormula           = 0x06
	xlsEnd               = 0x0a
	xlsDateSystem        = 0x22
	xlsPassword          = 0x2f
	xlsFont              = 0x31
	xlsContinue          = 0x3c
	xlsColumns           = 0x7d
	xlsSheetName         = 0x85
	xlsMultipleRKNumbers = 0xbd
	xlsRichLabel         = 0xd6
	xlsStyle             = 0xe0
	xlsMergedCells       = 0xe5
	xlsDrawings          = 0xeb
	xlsSharedStrings     = 0xfc
	xlsSharedLabel       = 0xfd
	xlsTextBox           = 0x1b6
	xlsNumber            = 0x203
	xlsLabel             = 0x204
	xlsBoolean           = 0x205
	xlsFormulaText       = 0x207
	xlsRow               = 0x208
	xlsRKNumber          = 0x27e
	xlsFormat            = 0x41e
	xlsBegin             = 0x809
)

type xlsCell struct {
	row, column, style int
	text               Text
}

// xlsBook is the state of the reader of one workbook.
type xlsBook struct {
	workbook
	isUnicode bool           // It is of Excel 97 or later.
	tables    map[int]*Table // by the offset of their sheets
	drawings  []byte
	isDamaged bool

	// These are of the current sheet.
	sheet     sheet
	cells     []xlsCell
	rowStates map[int]State
	formula   xlsCell // Its text is in the next record.
}

// readXLS reads all sheets, also the hidden ones, and the comments and text boxes. The stream consists of substreams,
// such as one for each sheet. Each runs from an xlsBegin record to an xlsEnd record, and may contain others.
func (b *builder) readXLS(whole []byte) error {
	const recordCost, maxPaddingBytes = 32, 4096
	book := xlsBook{workbook: workbook{builder: b, formatCodes: map[int]string{}}, tables: map[int]*Table{}}
	book.isUnicode = u16(whole, 4) >= 0x600 && u16(whole, 2) >= 16
	book.isDamaged = u16(whole, 0) != xlsBegin
	stream, depth := whole, 0
	for len(stream) >= 4 && (depth > 0 || u16(stream, 0) == xlsBegin) {
		kind, offset, r := u16(stream, 0), len(whole)-len(stream), xlsRecord{}
		for len(r.parts) == 0 || u16(stream, 0) == xlsContinue {
			body, _ := sliceAt(stream, 4, u16(stream, 2))
			r.parts = append(r.parts, body)
			stream = sliceFrom(stream, 4+len(body))
			if !b.charge(recordCost + len(body)) {
				return b.err
			}
		}
		switch kind {
		case xlsPassword:
			return unpack.ErrEncrypted
		case xlsBegin:
			depth++
			if depth == 1 {
				book.beginSheet(offset)
			}
		case xlsEnd:
			depth--
			if depth == 0 {
				book.endSheet()
			}
		default:
			book.readSetting(kind, &r)
			book.readCell(kind, &r)
			book.isDamaged = book.isDamaged || r.truncated
		}
	}
	book.endSheet()
	err := b.readDrawings(book.drawings)
	hasTrailingData := len(stream) > maxPaddingBytes && slices.ContainsFunc(stream, func(c byte) bool { return c != 0 })
	if depth > 0 || book.isDamaged || hasTrailingData {
		return unpack.ErrDamaged
	}
	return err
}

func (b *xlsBook) beginSheet(offset int) {
	b.sheet = sheet{table: b.tables[offset]}
	if b.sheet.table == nil {
		b.sheet.table = &Table{IsSheet: true}
	}
	b.rowStates = map[int]State{}
}

func (b *xlsBook) endSheet() {
	slices.SortStableFunc(b.cells, func(a, b xlsCell) int { return a.row - b.row })
	var row []Cell
	for i, c := range b.cells {
		column := min(c.column, MaxColumns-1)
		row = growCells(row, column+1)
		row[column].Text = append(row[column].Text, b.applyStyle(c.text, c.style)...)
		if isLast := i+1 == len(b.cells) || b.cells[i+1].row != c.row; isLast {
			b.addSheetRow(&b.sheet, c.row+1, row, b.rowStates[c.row])
			row = nil
		}
	}
	b.cells = nil
}

// readSetting reads a record that is about the workbook, or about the rows and columns of a sheet.
func (b *xlsBook) readSetting(kind int, r *xlsRecord) {
	const struckFlag, hiddenRowFlag, raised = 0x08, 0x20, 1
	data := r.parts[0]
	switch kind {
	case xlsDateSystem:
		b.is1904 = u16(data, 0) == 1
	case xlsFont:
		if len(b.fonts) == 4 { // No font has this index.
			b.fonts = append(b.fonts, Visible)
		}
		state := Visible
		if u16(data, 2)&struckFlag != 0 {
			state = Struck
		} else if u16(data, 8) == raised {
			state = Raised
		}
		b.fonts = append(b.fonts, state)
	case xlsStyle:
		b.styles = append(b.styles, cellStyle{font: u16(data, 0), format: u16(data, 2)})
	case xlsFormat:
		if b.isUnicode {
			b.addFormat(u16(data, 0), b.readText(r, u16(r.readBytes(4), 2)).Join(ofCell))
		}
	case xlsSheetName:
		name := b.readText(r, u16(r.readBytes(7), 5)>>8).Join(ofCell)
		b.tables[u32(data, 0)] = &Table{Name: name, IsSheet: true, IsHidden: u16(data, 4)&3 != 0}
	case xlsSharedStrings:
		r.readBytes(8)
		for count := u32(data, 4); count > 0 && !r.truncated && b.charge(cellCost); count-- {
			b.texts = append(b.texts, b.readText(r, u16(r.readBytes(2), 0)))
		}
	case xlsRow:
		if u16(data, 12)&hiddenRowFlag != 0 {
			b.rowStates[u16(data, 0)] = Hidden
		}
	case xlsColumns:
		if u16(data, 8)&1 != 0 {
			b.sheet.hideColumns(u16(data, 0), u16(data, 2))
		}
	case xlsMergedCells:
		for at := 2; at+8 <= len(data); at += 8 {
			b.sheet.addMerge(merge{
				firstRow: u16(data, at) + 1, lastRow: u16(data, at+2) + 1, firstColumn: u16(data, at+4), lastColumn: u16(data, at+6),
			})
		}
	case xlsTextBox:
		if characters := u16(data, 10); characters > 0 && b.isUnicode {
			// The text is in the continuations. A comment is such a box too.
			r.parts[0] = nil
			b.beginNote()
			b.addText(r.readCharacters(characters, false /* wide */), Hidden)
			b.endNote()
		}
	case xlsDrawings:
		b.drawings = append(b.drawings, slices.Concat(r.parts...)...)
	}
}

// readCell reads a record that begins with a row, a column and a style.
func (b *xlsBook) readCell(kind int, r *xlsRecord) {
	const textResult, valueAt = 0xffff, 6
	data := r.parts[0]
	cell := xlsCell{row: u16(data, 0), column: u16(data, 2), style: u16(data, 4)}
	add := func(text string) {
		cell.text = Text{{text, ofCell}}
		b.cells = append(b.cells, cell)
	}
	number := math.Float64frombits(uint64(u32(data, valueAt+4))<<32 | uint64(u32(data, valueAt)))
	switch kind {
	case xlsSharedLabel:
		if index := u32(data, valueAt); index < len(b.texts) {
			cell.text = b.texts[index]
			b.cells = append(b.cells, cell)
		} else {
			b.isDamaged = true
		}
	case xlsLabel, xlsRichLabel:
		cell.text = b.readText(r, u16(r.readBytes(valueAt+2), valueAt))
		b.cells = append(b.cells, cell)
	case xlsNumber:
		add(b.formatNumber(number, cell.style))
	case xlsBoolean:
		add(formatBooleanOrError(u16(data, valueAt)&0xff, u16(data, valueAt)>>8 == 1))
	case xlsFormula:
		b.formula = cell
		if resultKind := u16(data, valueAt) & 0xff; u16(data, 12) != textResult {
			add(b.formatNumber(number, cell.style))
		} else if resultKind == 1 || resultKind == 2 {
			add(formatBooleanOrError(u16(data, valueAt+2)&0xff, resultKind == 2))
		}
	case xlsFormulaText:
		b.formula.text = b.readText(r, u16(r.readBytes(2), 0))
		b.cells = append(b.cells, b.formula)
	case xlsRKNumber, xlsMultipleRKNumbers:
		for at := 4; at+6 <= len(data); at += 6 {
			cell.style = u16(data, at)
			add(b.formatNumber(decodeRKNumber(uint32(u32(data, at+2))), cell.style))
			cell.column++
		}
	}
}

func formatBooleanOrError(value int, isError bool) string {
	const notAvailable = 0x2a
	switch {
	case !isError:
		return strconv.FormatBool(value == 1)
	case value == notAvailable:
		return "#N/A"
	}
	return "#VALUE!"
}

// decodeRKNumber decodes the RK format, in which most numbers are stored. The upper 30 bits are an integer if bit 1 is
// set, and otherwise the top of a float64. Bit 0 means that the value must be divided by 100.
func decodeRKNumber(bits uint32) float64 {
	n := math.Float64frombits(uint64(bits&^3) << 32)
	if bits&2 != 0 {
		n = float64(int32(bits) >> 2)
	}
	if bits&1 != 0 {
		n /= 100
	}
	return n
}

// xlsRecord is a record with its continuations.
type xlsRecord struct {
	parts     [][]byte
	truncated bool // a read went past its end
}

// hasData advances to the next continuation when a part is used up, and reports whether data remains. It is called only
// when more data is needed, so it marks the record as truncated if none remains.
func (r *xlsRecord) hasData() bool {
	for len(r.parts[0]) == 0 && len(r.parts) > 1 {
		r.parts = r.parts[1:]
	}
	r.truncated = r.truncated || len(r.parts[0]) == 0
	return !r.truncated
}

// readFlags reads the flags byte of a string. It returns 0 at the end of the record.
func (r *xlsRecord) readFlags() int {
	if b := r.readBytes(1); len(b) > 0 {
		return int(b[0])
	}
	return 0
}

func (r *xlsRecord) readBytes(size int) (data []byte) {
	for len(data) < size && r.hasData() {
		n := min(size-len(data), len(r.parts[0]))
		data = append(data, r.parts[0][:n]...)
		r.parts[0] = r.parts[0][n:]
	}
	return data
}

// readText reads a text whose length has been read. In Excel 97 and later, runs with fonts of their own may follow it.
func (b *xlsBook) readText(r *xlsRecord, length int) Text {
	const wideFlag, phoneticFlag, richFlag = 1, 4, 8
	if !b.isUnicode {
		return Text{{charset.DecodeString(string(r.readBytes(length))), ofCell}}
	}
	flags := r.readFlags()
	runCount, phoneticBytes := 0, 0
	if flags&richFlag != 0 {
		runCount = u16(r.readBytes(2), 0)
	}
	if flags&phoneticFlag != 0 {
		phoneticBytes = u32(r.readBytes(4), 0)
	}
	characters := r.readCharacters(length, flags&wideFlag != 0)
	runs := r.readBytes(4 * runCount)
	r.readBytes(phoneticBytes)
	if len(runs) == 0 {
		return Text{{characters, ofCell}}
	}
	// A run has the index of its first character, and its font.
	var text textBuffer
	units := utf16.Encode([]rune(characters))
	start, state := 0, ofCell
	for ; len(runs) >= 4; runs = runs[4:] {
		end := min(max(u16(runs, 0), start), len(units))
		text.add(string(utf16.Decode(units[start:end])), state)
		start, state = end, b.findFont(u16(runs, 2))
	}
	text.add(string(utf16.Decode(units[start:])), state)
	return text.take()
}

// readCharacters reads count characters. Each continuation declares their width again.
func (r *xlsRecord) readCharacters(count int, wide bool) string {
	var text strings.Builder
	for count > 0 && !r.truncated {
		if len(r.parts[0]) == 0 {
			const wideFlag = 1
			wide = r.readFlags()&wideFlag != 0
		}
		size := 1
		if wide {
			size = 2
		}
		// Rounding up ensures progress when only half of a wide character is left in this part.
		n := min(count, (len(r.parts[0])+size-1)/size)
		text.WriteString(decodeOfficeText(r.readBytes(n*size), wide))
		count -= n
	}
	return text.String()
}
