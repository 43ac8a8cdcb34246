package textextract

import (
	"bytes"
	"cmp"
	"context"
	"strings"
)

// Offsets in the header of a Word file ([MS-DOC] 2.5.1). The page index and the piece table are stored in the file's
// metadata stream, which is named "0Table" or "1Table". The header gives the 4-byte offset of each in that stream,
// followed by its 4-byte length.
const (
	docFlagsAt      = 0x0a
	docCharCountAt  = 0x4c
	docPageIndexAt  = 0x102
	docPieceTableAt = 0x1a2
)

// readDOC extracts the text of a binary Word file, whose streams are in s. The text is stored in pieces, which are
// ranges of the document stream. The piece table lists them in order, and also covers headers, notes and text boxes.
// depth is the nesting depth of the document.
func (e *extraction) readDOC(ctx context.Context, s storage, depth int) error {
	const encryptedFlag, use1TableFlag, oneByteFlag = 0x100, 0x200, 1 << 30
	document := s["worddocument"]
	metadata := s["0table"]
	if u16(document, docFlagsAt)&use1TableFlag != 0 {
		metadata = s["1table"]
	}
	switch {
	case u16(document, docFlagsAt)&encryptedFlag != 0:
		return ErrEncrypted
		// The file begins with a signature and a version. Versions before Word 97 are not supported.
	case u16(document, 0) != 0xa5ec || u16(document, 2) < 0xc0:
		return ErrFormat
	}
	pieceTable, _ := sliceAt(metadata, u32(document, docPieceTableAt), u32(document, docPieceTableAt+4))
	// Skip the blocks of formatting data. Each has the type byte 1, a 2-byte length and the data.
	for hasPrefix(pieceTable, "\x01") {
		pieceTable = sliceFrom(pieceTable, 3+u16(pieceTable, 1))
	}
	// A type byte and a 4-byte length precede the piece table itself.
	pieceTable, complete := sliceAt(pieceTable, 5, u32(pieceTable, 1))
	// The piece table holds count+1 character positions of 4 bytes, and then count descriptors of 8 bytes. A descriptor
	// has the piece's file offset at byte 2.
	count := (len(pieceTable) - 4) / 12
	kinds := paragraphKinds(document, metadata)
	coversAllText := count > 0 && u32(pieceTable, 4*count) >= u32(document, docCharCountAt)
	complete = complete && coversAllText
	var text textBuilder
	for i := range max(count, 0) {
		descriptor := 4*(count+1) + 8*i
		offset := u32(pieceTable, descriptor+2)
		charBytes := 2
		// The piece has one byte per character, and its offset is stored doubled.
		if offset&oneByteFlag != 0 {
			offset = (offset &^ oneByteFlag) / 2
			charBytes = 1
		}
		characters := u32(pieceTable, 4*(i+1)) - u32(pieceTable, 4*i)
		data, ok := sliceAt(document, offset, charBytes*characters)
		// Count each piece against the extraction limit, because many pieces may refer to the same bytes.
		if err := e.charge(ctx, len(data)); err != nil {
			return cmp.Or(e.write(text.String()), err)
		}
		complete = complete && ok
		addDOCPiece(&text, data, charBytes, func(end int) paragraphKind { return kinds[offset+end] })
	}
	err := e.write(text.String())
	if !complete {
		err = errDamaged
	}
	// Search all three streams for embedded images, and return the first error.
	return cmp.Or(err, e.readDrawings(ctx, s["data"], depth), e.readDrawings(ctx, document, depth),
		e.readDrawings(ctx, metadata, depth))
}

// addDOCPiece adds one piece of text, whose characters have charBytes bytes each. kindAt returns the kind of the
// paragraph that ends at an offset in data.
func addDOCPiece(text *textBuilder, data []byte, charBytes int, kindAt func(end int) paragraphKind) {
	const cellEnd, optionalHyphen = 7, 0x1f
	start := 0
	for at := 0; at+charBytes <= len(data); at += charBytes {
		c := data[at]
		isControl := c < ' ' && (charBytes != 2 || data[at+1] == 0)
		if !isControl {
			continue
		}
		text.add(decodeOfficeText(data[start:at], charBytes == 2))
		start = at + charBytes
		switch {
		// text.pending is the unfinished paragraph or cell. The mark that ends a row has no text of its own.
		case c == cellEnd && kindAt(start) == endsRow && strings.TrimSpace(text.pending.String()) == "":
			text.endRow()
		case c == cellEnd:
			text.endCell()
		case c == '\r':
			inCell := kindAt(start) != outsideTable
			text.endParagraph(inCell)
		case c != optionalHyphen:
			text.add(" ")
		}
	}
	text.add(decodeOfficeText(data[start:], charBytes == 2))
}

// paragraphKind is the role of a paragraph in a table of the document.
type paragraphKind byte

const (
	outsideTable paragraphKind = iota
	inTable
	endsRow
)

// paragraphKinds maps the end offset of each paragraph that is inside a table to its kind. It is needed because the end
// of a row and the end of an empty cell are written as the same character.
func paragraphKinds(document, metadata []byte) map[int]paragraphKind {
	const pageSize, entrySize = 512, 13
	pageIndex, _ := sliceAt(metadata, u32(document, docPageIndexAt), u32(document, docPageIndexAt+4))
	kinds := map[int]paragraphKind{}
	// Paragraph properties are stored in pages of the document stream. The page index holds pages+1 file offsets, and
	// then the page numbers. Each value has 4 bytes.
	pages := (len(pageIndex) - 4) / 8
	for i := range max(0, min(pages, len(document)/pageSize)) {
		pageNumber := u32(pageIndex, 4*(pages+1+i)) & 0x3fffff // the upper 10 bits are not part of the number
		page, complete := sliceAt(document, pageSize*pageNumber, pageSize)
		if !complete {
			continue
		}
		// A page holds count+1 paragraph offsets and then count entries, each of which begins with half the offset of
		// its properties. Its last byte is count.
		const entriesMax = 29 // no more fit into a page
		count := min(int(page[pageSize-1]), entriesMax)
		for j := range count {
			propertiesAt := 2 * int(page[4*(count+1)+entrySize*j])
			if propertiesAt == 0 {
				continue
			}
			// The first byte gives the size in 16-bit words. If it is zero, the second byte does.
			properties, _ := sliceAt(page, propertiesAt+1, 2*int(page[propertiesAt])-1)
			if page[propertiesAt] == 0 {
				properties, _ = sliceAt(page, propertiesAt+2, 2*int(page[propertiesAt+1]))
			}
			// Skip the style index.
			properties = sliceFrom(properties, 2)
			// Each property is a little-endian 16-bit code, followed by its value.
			const (
				rowEndProperty  = "\x17\x24\x01" // sprmPFTtp, set to true
				inTableProperty = "\x16\x24\x01" // sprmPFInTable, set to true
				storedElsewhere = "\x46\x66"     // sprmPHugePapx: the properties are too large for the page
			)
			paragraphEnd := u32(page, 4*(j+1))
			switch {
			// The end of a wide row has such large properties, so storedElsewhere counts as the end of a row.
			case bytes.Contains(properties, []byte(rowEndProperty)), hasPrefix(properties, storedElsewhere):
				kinds[paragraphEnd] = endsRow
			case bytes.Contains(properties, []byte(inTableProperty)):
				kinds[paragraphEnd] = inTable
			}
		}
	}
	return kinds
}
