package content

import (
	"bytes"
	"cmp"
	"compress/flate"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/encoding/charmap"

	"fengsui/analyze/document/unpack"
	"fengsui/internal/charset"
	"fengsui/internal/strutil"
)

// ErrDrawing is the error of a [File] that is a picture in a format without a reader.
var ErrDrawing = fmt.Errorf("%w: it contains a vector image or an embedded object", unpack.ErrFormat)

// readCompound reads the container of DOC, XLS, PPT, the formats of WPS, and Outlook's messages. Each embedded object is
// a storage of its own.
func (b *builder) readCompound(data []byte) error {
	storages, firstErr := unpack.ReadCompound(data)
	b.charge(len(data))
	for _, dir := range slices.Sorted(maps.Keys(storages)) {
		isRoot := dir == "."
		if !isRoot && b.OnFile == nil || !b.charge(MaxColumns) {
			continue
		}
		isKnown, err := b.readStorage(storages[dir])
		b.finish()
		// An object that is embedded in a Word or Excel file has a stream that names its class.
		_, hasClass := storages[dir]["compobj"]
		if !isKnown && (isRoot || hasClass && strutil.HasAnyPrefix(dir, "ObjectPool/", "MBD")) {
			err = unpack.ErrFormat
		}
		if err != nil && !isRoot {
			b.addMember(unpack.Member{Name: dir, Err: err})
		} else {
			firstErr = cmp.Or(firstErr, err)
		}
	}
	return firstErr
}

// readStorage tells the document by the names of its streams. Equations and controls are known, but are not read.
func (b *builder) readStorage(s unpack.Storage) (isKnown bool, err error) {
	const encryptedPresentation = 0xf3d1c4df
	has := func(name string) bool { _, ok := s[name]; return ok }
	switch {
	case has("encryptedpackage"), has("encryptedsummary"), u32(s["current user"], 12) == encryptedPresentation:
		err = unpack.ErrEncrypted
	case has("worddocument"):
		err = b.readDOC(s)
	case has("workbook"):
		err = b.readXLS(s["workbook"])
	case has("book"):
		err = b.readXLS(s["book"])
	case has("powerpoint document"):
		err = cmp.Or(b.readPPT(s["powerpoint document"]), b.readDrawings(s["pictures"]))
	case has("__properties_version1.0"):
		err = b.readOutlookItem(s)
	case has("package"), has("package_stream"):
		b.addFile("", bytes.NewReader(slices.Concat(s["package"], s["package_stream"])))
	case has("ole10native"):
		name, file := unwrapNativeFile(s["ole10native"])
		b.addAttachment(name, file)
	case bytes.HasPrefix(s["contents"], []byte("%PDF-")):
		b.addFile("", bytes.NewReader(s["contents"]))
	default:
		return has("equation native") || has("ocxname"), nil
	}
	return true, err
}

func (b *builder) addAttachment(name string, data []byte) {
	if b.OnFile != nil && b.isGoingOn() {
		b.OnFile(File{Member: unpack.Member{Name: charset.DecodeString(name), Content: bytes.NewReader(data)}, IsAttachment: true})
	}
}

// readOutlookItem reads a message or an attachment ([MS-OXMSG] 2.1.3). A stream is named after its property and type.
func (b *builder) readOutlookItem(s unpack.Storage) error {
	const prefix, subject, body, attachmentName = "__substg1.0_", "0037", "1000", "3707"
	const htmlBody, rtfBody, attachment = prefix + "10130102", prefix + "10090102", prefix + "37010102"
	readText := func(property string) string {
		text := cmp.Or(strutil.DecodeUTF16LE(s[prefix+property+"001f"]), charset.DecodeString(string(s[prefix+property+"001e"])))
		return strings.TrimRight(text, "\x00")
	}
	b.addText(readText(subject), Visible)
	b.endFilledParagraph()
	switch text := readText(body); {
	case s[attachment] != nil:
		b.addAttachment(readText(attachmentName), s[attachment])
	case s[htmlBody] != nil: // Only this form shows tables and struck text.
		b.addText(text, Markup)
		b.endFilledParagraph()
		return b.readHTML(s[htmlBody])
	case text != "":
		b.addText(text, Visible)
	case s[rtfBody] != nil:
		return unpack.ErrFormat
	}
	return nil
}

// unwrapNativeFile extracts a file that was embedded in a document. The stream begins with a 4-byte size and a 2-byte
// marker with the value 2. The file's name and path follow, each ending with a zero byte. After 4 more bytes come a
// temporary path and the content, each prefixed with its 4-byte length.
func unwrapNativeFile(stream []byte) (name string, file []byte) {
	fields := bytes.SplitN(sliceFrom(stream, 6), []byte{0}, 3)
	if len(fields) == 3 && u16(stream, 4) == 2 {
		rest := fields[2]
		tempPathLength := u32(rest, 4)
		contentLengthAt := 8 + tempPathLength
		if file, complete := sliceAt(rest, contentLengthAt+4, u32(rest, contentLengthAt)); complete {
			return string(fields[0]), file
		}
	}
	return "object.doc", sliceFrom(stream, 4) // unknown layout: the .doc name makes unrecognized content an error
}

// readPPT reads the text records and embedded objects of a presentation ([MS-PPT] 2.3.1). A container is a record whose
// body consists of further records, which are read too.
func (b *builder) readPPT(stream []byte) (firstErr error) {
	const container, wideText, narrowText, embeddedObject = 0xf, 0x0fa0, 0x0fa8, 0x1011
	// Each record has an 8-byte header: version and instance (2 bytes), type (2) and length (4). Version 0xf marks a
	// container.
	for at := 0; at+8 <= len(stream); at += 8 {
		const versionMask = 0xf
		if u16(stream, at)&versionMask == container {
			continue // skip only the header, so that the container's first record comes next
		}
		body, complete := sliceAt(stream, at+8, u32(stream, at+4))
		kind := u16(stream, at+2)
		instance := u16(stream, at) >> 4
		switch {
		case !complete:
			firstErr = unpack.ErrDamaged
		case kind == wideText, kind == narrowText:
			b.addText(strings.NewReplacer("\r", "\n", "\v", "\n").Replace(decodeOfficeText(body, kind == wideText)), Visible)
			b.endParagraph()
		// Instance 1 is a compressed object. Skip its 4-byte size and the 2-byte zlib header.
		case kind == embeddedObject && instance == 1:
			b.addFile("", flate.NewReader(bytes.NewReader(sliceFrom(body, 6))))
		case kind == embeddedObject:
			b.addFile("", bytes.NewReader(body))
		}
		at += len(body)
	}
	return firstErr
}

// decodeOfficeText decodes either form of text in Office files: UTF-16, or one byte per character.
func decodeOfficeText(data []byte, wide bool) string {
	if !wide {
		text, _ := charmap.Windows1252.NewDecoder().Bytes(data) // the decoder replaces invalid bytes
		return string(text)
	}
	return strutil.DecodeUTF16LE(data)
}

// metafileMin is the size from which a vector image may hold a table rather than an icon.
const metafileMin = 4 << 10

// imageRecordKind identifies the format of an image record by the low byte of its type, and by its instance without the
// lowest bit.
type imageRecordKind struct{ recordType, instance int }

var (
	// readableImageKinds are JPEG, PNG and TIFF.
	readableImageKinds = []imageRecordKind{
		{0x1d, 0x46a}, {0x1d, 0x6e2}, {0x2a, 0x46a}, {0x2a, 0x6e2}, {0x1e, 0x6e0}, {0x29, 0x6e4},
	}
	// unsupportedImageKinds are EMF, WMF, PICT and DIB. They are reported as unsupported if they are large.
	unsupportedImageKinds = []imageRecordKind{{0x1a, 0x3d4}, {0x1b, 0x216}, {0x1c, 0x542}, {0x1f, 0x7a8}}
)

// readDrawings reads the images in a stream. It searches for their headers ([MS-ODRAW] 2.2.23), because the surrounding
// structures differ between formats.
func (b *builder) readDrawings(stream []byte) error {
	for at := 0; at+8 < len(stream) && b.OnFile != nil && b.err == nil; at++ {
		// An image record has version 0 in its low four bits, and a type of the form 0xf0xx.
		if stream[at+3] != 0xf0 || stream[at]&0xf != 0 {
			continue
		}
		body, complete := sliceAt(stream, at+8, u32(stream, at+4))
		instance := u16(stream, at) >> 4
		// The body begins with a 16-byte hash, or with two if the lowest bit of the instance is set.
		data := sliceFrom(body, 16+16*(instance&1))
		kind := imageRecordKind{recordType: int(stream[at+2]), instance: instance &^ 1}
		switch {
		case !complete:
			continue // not a valid record, so search on from the next byte
		case slices.Contains(readableImageKinds, kind):
			// A one-byte tag precedes the image. The same placeholder name is used for all of these formats.
			b.addFile("picture.jpg", bytes.NewReader(sliceFrom(data, 1)))
		case slices.Contains(unsupportedImageKinds, kind):
			// The image may be compressed, so also consider the size that its header declares.
			if max(u32(data, 0), len(data)) >= metafileMin {
				b.addMember(unpack.Member{Err: ErrDrawing})
			}
		default:
			continue // not an image record, so search on from the next byte
		}
		// Skip the 8-byte header and the body. The loop adds the last byte.
		at += 7 + len(body)
	}
	return b.err
}

// sliceFrom returns data[at:], or nil if at is out of range.
func sliceFrom(data []byte, at int) []byte {
	if at < 0 || at > len(data) {
		return nil
	}
	return data[at:]
}

// sliceAt returns up to size bytes at an offset, and reports whether all of them exist.
func sliceAt(data []byte, at, size int) ([]byte, bool) {
	data = sliceFrom(data, at)
	return data[:max(0, min(size, len(data)))], size >= 0 && size <= len(data)
}

// u16 and u32 read little-endian numbers, which are 0 beyond the end of data.
func u16(data []byte, at int) int {
	data = sliceFrom(data, at)
	if len(data) < 2 {
		return 0
	}
	return int(data[0]) | int(data[1])<<8
}

func u32(data []byte, at int) int { return u16(data, at) | u16(data, at+2)<<16 }
