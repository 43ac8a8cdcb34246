package content

import (
	"bytes"
	"cmp"
	"slices"
	"sort"

	"fengsui/analyze/document/unpack"
)

// Offsets in the header of a Word file ([MS-DOC] 2.5.1). For a structure in the table stream, the header has its offset
// and then its length.
const (
	docFlagsAt          = 0x0a
	docCharCountsAt     = 0x4c // of the body, the footnotes, the headers, nothing, and the comments
	docRunPagesAt       = 0xfa
	docParagraphPagesAt = 0x102
	docPieceTableAt     = 0x1a2
	docShapesAt         = 0x1da
	docMarginShapesAt   = 0x1e2
)

// Codes of properties ([MS-DOC] 2.6).
const (
	sprmDeleted         = 0x0800
	sprmStrike          = 0x0837
	sprmVanish          = 0x083c
	sprmRaised          = 0x2a48
	sprmDoubleStrike    = 0x2a53
	sprmPicture         = 0x6a03
	sprmInTable         = 0x2416
	sprmRowEnd          = 0x2417
	sprmNestedCellEnd   = 0x244b
	sprmNestedRowEnd    = 0x244c
	sprmHuge            = 0x6646
	sprmTableProperties = 0x646b
	sprmDefineTable     = 0xd608
	sprmVerticalMerge   = 0xd62b
)

const twipsPerInch = 1440

// docFile is the state of the reader of one binary Word file.
type docFile struct {
	edgeTable
	document, tables, data []byte
	runs, paragraphs       []docRange
	// fields has for each open field whether its code is still being read. Its result follows that.
	fields []bool
}

// docRange has the properties of the text that ends before an offset of the document stream.
type docRange struct {
	start, end int
	properties []byte
	state      State
}

// readDOC reads a binary Word file. Its text is stored in pieces, which are ranges of the document stream. The piece
// table lists them in order: the body first, then the notes, headers, comments and text boxes.
func (b *builder) readDOC(s unpack.Storage) error {
	const encryptedFlag, use1TableFlag, oneByteFlag = 0x100, 0x200, 1 << 30
	d := &docFile{edgeTable: edgeTable{builder: b}, document: s["worddocument"], tables: s["0table"], data: s["data"]}
	if u16(d.document, docFlagsAt)&use1TableFlag != 0 {
		d.tables = s["1table"]
	}
	switch {
	case u16(d.document, docFlagsAt)&encryptedFlag != 0:
		return unpack.ErrEncrypted
	case u16(d.document, 0) != 0xa5ec || u16(d.document, 2) < 0xc0: // It is older than Word 97.
		return unpack.ErrFormat
	}
	d.readFormats()
	pieceTable := d.findStructure(docPieceTableAt)
	// Blocks of properties come first. Each has the type 1 and a length.
	for bytes.HasPrefix(pieceTable, []byte{1}) {
		pieceTable = sliceFrom(pieceTable, 3+u16(pieceTable, 1))
	}
	pieceTable, isWhole := sliceAt(pieceTable, 5, u32(pieceTable, 1))
	// The table has count+1 positions, and then count descriptors of 8 bytes, with an offset at byte 2.
	count := (len(pieceTable) - 4) / 12
	isWhole = isWhole && count > 0 && u32(pieceTable, 4*count) >= u32(d.document, docCharCountsAt)
	for i := range max(count, 0) {
		offset, charBytes := u32(pieceTable, 4*(count+1)+8*i+2), 2
		if offset&oneByteFlag != 0 {
			offset, charBytes = (offset&^oneByteFlag)/2, 1
		}
		position := u32(pieceTable, 4*i)
		piece, ok := sliceAt(d.document, offset, charBytes*(u32(pieceTable, 4*(i+1))-position))
		// Many pieces may refer to the same bytes.
		if !b.charge(len(piece)) {
			return b.err
		}
		isWhole = isWhole && ok
		d.addPiece(piece, offset, position, charBytes)
	}
	d.flush()
	b.finish()
	err := cmp.Or(b.readDrawings(d.data), b.readDrawings(d.document), b.readDrawings(d.tables))
	if !isWhole {
		return unpack.ErrDamaged
	}
	return err
}

func (d *docFile) findStructure(at int) []byte {
	structure, _ := sliceAt(d.tables, u32(d.document, at), u32(d.document, at+4))
	return structure
}

// readFormats reads the properties of runs and paragraphs, and the sizes of pictures.
func (d *docFile) readFormats() {
	const shapeBytes = 26
	d.paragraphs = d.listRanges(docParagraphPagesAt, true /* isParagraphs */)
	d.runs = d.listRanges(docRunPagesAt, false /* isParagraphs */)
	for i := range d.runs {
		d.runs[i].state = d.readRunState(d.runs[i].properties)
	}
	shapes := d.findStructure(docShapesAt)
	count := (len(shapes) - 4) / (4 + shapeBytes)
	for i := range max(count, 0) {
		edge := func(n int) float64 { return float64(int32(u32(shapes, 4*(count+1)+shapeBytes*i+4+4*n))) / twipsPerInch }
		d.noteFrame(edge(2)-edge(0), edge(3)-edge(1))
	}
	if len(d.findStructure(docMarginShapesAt)) > 0 {
		d.noteFrame(0, 0)
	}
}

// listRanges reads the pages of properties that an index lists. A page has count+1 offsets, then count entries that
// begin with half the offset of their properties, and count in its last byte.
func (d *docFile) listRanges(indexAt int, isParagraphs bool) (ranges []docRange) {
	const pageBytes, pageNumberMask = 512, 0x3fffff
	entryBytes := 1
	if isParagraphs {
		entryBytes = 13
	}
	index := d.findStructure(indexAt)
	pageCount := (len(index) - 4) / 8
	for i := range max(0, min(pageCount, len(d.document)/pageBytes)) {
		page, isWhole := sliceAt(d.document, pageBytes*(u32(index, 4*(pageCount+1+i))&pageNumberMask), pageBytes)
		if !isWhole {
			continue
		}
		count := min(int(page[pageBytes-1]), (pageBytes-5)/(4+entryBytes))
		for j := range count {
			r := docRange{start: u32(page, 4*j), end: u32(page, 4*(j+1))}
			switch at := 2 * int(page[4*(count+1)+entryBytes*j]); {
			case at == 0:
			case !isParagraphs:
				r.properties, _ = sliceAt(page, at+1, int(page[at]))
			// The size is in words, in the first byte or else in the second. The index of a style comes first.
			case page[at] != 0:
				r.properties, _ = sliceAt(page, at+3, 2*int(page[at])-3)
			default:
				r.properties, _ = sliceAt(page, at+4, 2*int(page[at+1])-2)
			}
			ranges = append(ranges, r)
		}
	}
	slices.SortStableFunc(ranges, func(a, b docRange) int { return a.end - b.end })
	return ranges
}

// findRange returns the range that holds an offset, or else one that ends where the next begins.
func findRange(ranges []docRange, offset int) docRange {
	i := sort.Search(len(ranges), func(i int) bool { return ranges[i].end > offset })
	switch {
	case i == len(ranges):
		return docRange{end: 1 << 31}
	case ranges[i].start > offset:
		return docRange{end: ranges[i].start}
	}
	return ranges[i]
}

// eachProperty passes on the code and the operand of each property. The top bits of a code give the operand's size.
func eachProperty(properties []byte, visit func(code int, operand []byte)) {
	for len(properties) > 2 {
		code, at := u16(properties, 0), 2
		size := [...]int{1, 1, 2, 4, 2, 2, 0, 3}[code>>13]
		if code == sprmDefineTable {
			at, size = 4, u16(properties, 2)-1
		} else if size == 0 {
			at, size = 3, int(properties[2])
		}
		operand, _ := sliceAt(properties, at, size)
		if len(operand) > 0 {
			visit(code, operand)
		}
		properties = sliceFrom(properties, at+len(operand))
	}
}

func (d *docFile) readRunState(properties []byte) (state State) {
	eachProperty(properties, func(code int, operand []byte) {
		// 0x81 means the opposite of the style, which is taken to be plain.
		switch isSet := operand[0]&1 == 1; {
		case code == sprmPicture:
			picture := sliceFrom(d.data, u32(operand, 0))
			inches := func(at int) float64 {
				return float64(u16(picture, at)) * float64(u16(picture, at+4)) / 1000 / twipsPerInch
			}
			d.noteFrame(inches(28), inches(30))
		case !isSet:
		case code == sprmDeleted:
			state = max(state, Deleted)
		case code == sprmVanish:
			state = max(state, Hidden)
		case code == sprmStrike, code == sprmDoubleStrike:
			state = max(state, Struck)
		case code == sprmRaised:
			state = max(state, Raised)
		}
	})
	return state
}

// addPiece adds a piece that lies at an offset of the stream, and at a position of the text.
func (d *docFile) addPiece(piece []byte, offset, position, charBytes int) {
	count := func(story int) int { return u32(d.document, docCharCountsAt+4*story) }
	commentsStart := count(0) + count(1) + count(2)
	var run docRange
	start := 0
	findState := func() State {
		state := run.state
		if at := position + start/charBytes - commentsStart; at >= 0 && at < count(4) {
			state = max(state, Hidden)
		}
		if slices.Contains(d.fields, true) {
			return Markup
		}
		return state
	}
	flush := func(end int) {
		if end > start {
			d.addText(decodeOfficeText(piece[start:end], charBytes == 2), findState())
		}
		start = end
	}
	for at := 0; at+charBytes <= len(piece) && d.err == nil; at += charBytes {
		if offset+at >= run.end {
			flush(at)
			run = findRange(d.runs, offset+at)
		}
		if piece[at] < ' ' && (charBytes == 1 || piece[at+1] == 0) {
			flush(at)
			d.addControl(piece[at], offset+at, findState())
			start = at + charBytes
			if position+start/charBytes == count(0) { // A blank line parts the body from the notes.
				d.endEdgeParagraph(false)
			}
		}
	}
	flush(len(piece))
}

func (d *docFile) addControl(c byte, offset int, state State) {
	const (
		noteMark, cellEnd, lineBreak, pageBreak    = 2, 7, 0x0b, 0x0c
		fieldStart, fieldResult, fieldEnd          = 0x13, 0x14, 0x15
		fixedHyphen, optionalHyphen, maxFieldDepth = 0x1e, 0x1f, 32
	)
	last := len(d.fields) - 1
	switch {
	case c == cellEnd, c == '\r':
		d.endDOCParagraph(c == cellEnd, findRange(d.paragraphs, offset).properties)
	case c == lineBreak, c == pageBreak:
		d.addText("\n", state)
	case c == fixedHyphen:
		d.addText("-", state)
	case c == noteMark:
		d.addText("*", max(state, Raised))
	case c == fieldStart && last < maxFieldDepth:
		d.fields = append(d.fields, true)
	case c == fieldResult && last >= 0:
		d.fields[last] = false
	case c == fieldEnd && last >= 0:
		d.fields = d.fields[:last]
	case c != optionalHyphen:
		d.addText(" ", state)
	}
}

// endDOCParagraph needs the properties, because the end of a row and that of an empty cell are the same character.
func (d *docFile) endDOCParagraph(isCellEnd bool, properties []byte) {
	const cellBytes, mergeShift, covered = 20, 5, 1
	isSet := map[int]bool{}
	var edges []int
	var isCovered []bool
	read := func(code int, operand []byte) {
		isSet[code] = operand[0] != 0
		switch count := int(operand[0]); {
		case code == sprmDefineTable:
			edges, isCovered = nil, nil
			for i := range count {
				edges = append(edges, int(int16(u16(operand, 3+2*i))))
				isCovered = append(isCovered, u16(operand, 3+2*count+cellBytes*i)>>mergeShift&3 == covered)
			}
		case code == sprmVerticalMerge && count < len(isCovered) && len(operand) > 1:
			isCovered[count] = operand[1] == covered
		}
	}
	eachProperty(properties, func(code int, operand []byte) {
		read(code, operand)
		// Properties that are too large for their page lie in the data stream.
		if at := u32(operand, 0); code == sprmHuge || code == sprmTableProperties {
			large, _ := sliceAt(d.data, at+2, u16(d.data, at))
			if d.charge(len(large)) {
				eachProperty(large, read)
			}
		}
	})
	d.fields = nil
	switch {
	case isCellEnd && isSet[sprmRowEnd]:
		d.endEdgeRow(edges, isCovered)
	case isCellEnd:
		d.endEdgeCell()
	case isSet[sprmNestedRowEnd]:
		d.endNestedRow()
	case isSet[sprmNestedCellEnd]:
		d.endNestedCell()
	default:
		d.endEdgeParagraph(isSet[sprmInTable])
	}
}
