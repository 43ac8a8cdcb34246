package textextract

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/personal"
)

// Record types of a workbook ([MS-XLS] 2.3).
const (
	xlsFormula           = 0x06
	xlsEnd               = 0x0a
	xlsPassword          = 0x2f
	xlsContinue          = 0x3c
	xlsMultipleRKNumbers = 0xbd
	xlsRichLabel         = 0xd6
	xlsDrawings          = 0xeb
	xlsSharedStrings     = 0xfc
	xlsSharedLabel       = 0xfd
	xlsTextBox           = 0x1b6
	xlsNumber            = 0x203
	xlsLabel             = 0x204
	xlsFormulaText       = 0x207
	xlsRKNumber          = 0x27e
	xlsBegin             = 0x809
)

// cellCost is the memory that one cell takes, in bytes.
const cellCost = 32

type xlsCell struct {
	row, column int
	text        string
}

// xlsBook is the state of the reader of one workbook.
type xlsBook struct {
	unicode       bool // Excel 97 or later
	sharedStrings []string
	cells         []xlsCell // of the current sheet
	formula       xlsCell   // the formula cell whose text is in the next record
	textBoxes     strings.Builder
	drawings      []byte
	damaged       bool
}

// readXLS reads all sheets, including hidden ones, and the comments and text boxes. stream consists of substreams, such
// as one for each sheet. A substream runs from an xlsBegin record to an xlsEnd record, and may contain others. depth is
// the nesting depth of the workbook within the file being extracted.
func (e *extraction) readXLS(ctx context.Context, stream []byte, depth int) error {
	// The first record gives its length at offset 2 and the format version at offset 4. Version 0x600 is BIFF8 (Excel
	// 97).
	firstRecordLength, version := u16(stream, 2), u16(stream, 4)
	b := xlsBook{unicode: version >= 0x600 && firstRecordLength >= 16}
	openSubstreams := 0
	b.damaged = u16(stream, 0) != xlsBegin
	for len(stream) >= 4 && (openSubstreams > 0 || u16(stream, 0) == xlsBegin) { // padding follows the last sheet
		kind, r := u16(stream, 0), xlsRecord{}
		// Collect the record and its continuations. Each has a 2-byte type and a 2-byte length. charge deducts their
		// memory from the extraction's budget. If that fails, the cells read so far are still written.
		for len(r.parts) == 0 || u16(stream, 0) == xlsContinue {
			body, _ := sliceAt(stream, 4, u16(stream, 2))
			r.parts = append(r.parts, body)
			stream = sliceFrom(stream, 4+len(body))
			if err := e.charge(ctx, cellCost+len(body)); err != nil {
				return cmp.Or(e.flushXLSSheet(context.WithoutCancel(ctx), &b), err)
			}
		}
		switch kind {
		case xlsPassword:
			return ErrEncrypted
		case xlsBegin:
			openSubstreams++
		case xlsEnd:
			openSubstreams--
			if openSubstreams == 0 {
				if err := e.flushXLSSheet(ctx, &b); err != nil {
					return err
				}
			}
		default:
			b.addRecord(kind, &r)
		}
	}
	err := cmp.Or(e.flushXLSSheet(ctx, &b), e.write(b.textBoxes.String()), e.readDrawings(ctx, b.drawings, depth))
	// The file is also damaged if more than 4096 bytes are left over and they are not all zero padding.
	hasTrailingData := len(stream) > 4096 && slices.ContainsFunc(stream, func(c byte) bool { return c != 0 })
	if openSubstreams > 0 || b.damaged || hasTrailingData {
		return errDamaged
	}
	return err
}

// flushXLSSheet writes the collected cells of a sheet row by row, and forgets them. Cells beyond columnsMax share the
// last column.
func (e *extraction) flushXLSSheet(ctx context.Context, b *xlsBook) error {
	const columnsMax = 256
	slices.SortStableFunc(b.cells, func(a, b xlsCell) int { return a.row - b.row })
	s := sheetWriter{extraction: e}
	var row []string
	for i, c := range b.cells {
		c.column = min(c.column, columnsMax)
		for len(row) <= c.column {
			row = append(row, "")
		}
		row[c.column] = strings.TrimSpace(row[c.column] + " " + c.text)
		isLastInRow := i+1 == len(b.cells) || b.cells[i+1].row != c.row
		if isLastInRow {
			if err := s.writeRow(ctx, row); err != nil {
				return err
			}
			row = row[:0]
		} else if err := e.charge(ctx, len(row[c.column])); err != nil {
			return err
		}
	}
	b.cells = b.cells[:0]
	return nil
}

// addRecord collects the text of one record. A cell record begins with its row, column and format index, of 2 bytes
// each, so its value is at offset 6.
func (b *xlsBook) addRecord(kind int, r *xlsRecord) {
	data := r.parts[0]
	cell := xlsCell{row: u16(data, 0), column: u16(data, 2)}
	doubleValue := func() string {
		low, high := uint64(u32(data, 6)), uint64(u32(data, 10))
		return strconv.FormatFloat(math.Float64frombits(high<<32|low), 'f', -1, 64)
	}
	switch kind {
	case xlsSharedStrings:
		r.readBytes(8) // skip two counts, of which the second is the number of strings
		const unicode = true
		for i := u32(data, 4); i > 0 && !r.truncated; i-- {
			b.sharedStrings = append(b.sharedStrings, r.readString(unicode))
		}
	case xlsSharedLabel:
		if i := u32(data, 6); i < len(b.sharedStrings) {
			cell.text = b.sharedStrings[i]
		} else {
			b.damaged = true
		}
	case xlsLabel, xlsRichLabel:
		r.readBytes(6) // skip the row, column and format index
		cell.text = r.readString(b.unicode)
	case xlsNumber:
		cell.text = doubleValue()
	case xlsFormula:
		b.formula = cell
		// 0xffff marks a result that is not a number. A text result follows in an xlsFormulaText record.
		if u16(data, 12) != 0xffff {
			cell.text = doubleValue()
		}
	case xlsFormulaText:
		cell = b.formula
		cell.text = r.readString(b.unicode)
	// Each cell is a 2-byte format index and a 4-byte RK number.
	case xlsRKNumber, xlsMultipleRKNumbers:
		for at := 4; at+6 <= len(data); at += 6 {
			text := decodeRKNumber(uint32(u32(data, at+2)))
			b.cells = append(b.cells, xlsCell{row: cell.row, column: cell.column, text: text})
			cell.column++
		}
	case xlsTextBox:
		if characters := u16(data, 10); characters > 0 && b.unicode {
			// The text is in the continuation records, each of which declares the width of its characters.
			r.parts[0] = nil
			b.textBoxes.WriteString(r.readCharacters(characters, false /* wide */) + "\n")
		}
	case xlsDrawings:
		b.drawings = append(b.drawings, slices.Concat(r.parts...)...)
	}
	b.damaged = b.damaged || r.truncated
	if cell.text != "" {
		b.cells = append(b.cells, cell)
	}
}

// decodeRKNumber decodes the RK format, in which most numbers are stored. The upper 30 bits are an integer if bit 1 is
// set, and otherwise the top of a float64. Bit 0 means that the value must be divided by 100.
func decodeRKNumber(bits uint32) string {
	n := math.Float64frombits(uint64(bits&^3) << 32)
	if bits&2 != 0 {
		n = float64(int32(bits) >> 2)
	}
	if bits&1 != 0 {
		n /= 100
	}
	return strconv.FormatFloat(n, 'g', 15, 64)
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

// readString reads a length-prefixed string. A Unicode string has a flags byte, and may be followed by formatting and
// phonetic data, which are skipped.
func (r *xlsRecord) readString(unicode bool) string {
	const wide, phonetic, rich = 1, 4, 8
	size := u16(r.readBytes(2), 0)
	if !unicode {
		data := r.readBytes(size)
		// personal.Encoding guesses the character encoding from the bytes.
		data, _ = personal.Encoding(data).NewDecoder().Bytes(data) // the decoder replaces invalid bytes
		return string(data)
	}
	flags := r.readFlags()
	extra := 0
	if flags&rich != 0 {
		extra = 4 * u16(r.readBytes(2), 0) // 4 bytes for each formatting run
	}
	if flags&phonetic != 0 {
		extra += u32(r.readBytes(4), 0)
	}
	text := r.readCharacters(size, flags&wide != 0)
	r.readBytes(extra)
	return text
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
