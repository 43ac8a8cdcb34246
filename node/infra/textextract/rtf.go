package textextract

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// rtfGroup is the state that braces save and restore.
type rtfGroup struct {
	ignored bool // the group holds settings, not text
	// the group repeats an image in a second format for old readers, so the image is not read again
	isAlternateImage bool
	// "pict" if the group holds a picture, "objdata" if it holds an embedded object, and otherwise ""
	binaryKind    string
	fallbackCount int // number of substitute characters, for old readers, that follow each Unicode escape \u
}

// rtfReader is the state of the reader of one file.
type rtfReader struct {
	rtfGroup
	text         textBuilder
	undecoded    []byte // text in the file's code page
	hexDigits    []byte // data of the current picture or object
	fallbackLeft int    // substitute characters still to be skipped after a Unicode escape
	inCell       bool   // the current paragraph is in a table cell
	isUTF8       bool
}

// ignoredDestinations lists the control words that begin a group without document text. Each word has a space on both
// sides.
const ignoredDestinations = " fonttbl colortbl stylesheet info listtable listoverridetable rsidtbl generator themedata colorschememapping datastore latentstyles xmlnstbl" +
	" sp fldinst bkmkstart bkmkend blipuid objclass pntext pntxta pntxtb pgdsctbl "

// readRTF extracts the text of an RTF file, and of the pictures and objects in it. depth is how deeply the file is
// nested in other files. An error in an embedded file does not stop the reading.
func (e *extraction) readRTF(ctx context.Context, data []byte, depth int) (firstErr error) {
	const groupsMax = 1000
	r := rtfReader{rtfGroup: rtfGroup{fallbackCount: 1}}
	var enclosing []rtfGroup
	data = trimStart(data)
	for len(data) > 0 && len(enclosing) < groupsMax {
		c := data[0]
		data = data[1:]
		switch c {
		case '{':
			enclosing = append(enclosing, r.rtfGroup)
			// A group that is nested in a picture or an object holds settings, not data or text.
			if r.binaryKind != "" {
				r.ignored = true
			}
			r.binaryKind = ""
		case '}':
			if r.binaryKind != "" {
				if !r.isAlternateImage {
					firstErr = cmp.Or(firstErr, e.readRTFBinary(ctx, r.binaryKind, r.hexDigits, depth))
				}
				r.hexDigits = nil
			}
			if len(enclosing) > 0 {
				r.rtfGroup = enclosing[len(enclosing)-1]
				enclosing = enclosing[:len(enclosing)-1]
				r.fallbackLeft = 0
			}
		case '\\':
			data = r.readControl(data)
		case '\r', '\n':
		// Line breaks in the RTF source are not part of the text.
		default:
			r.addByte(c)
		}
	}
	r.flush()
	if len(enclosing) > 0 {
		// Some groups were not closed, or the nesting reached groupsMax.
		firstErr = errDamaged
	}
	return cmp.Or(e.write(r.text.String()), firstErr)
}

// readRTFBinary reads an embedded picture or object from its hexadecimal digits. A picture in an unsupported format is
// ignored if it is smaller than metafileMin, because it is then probably an icon. A larger one may hold text, such as
// a table, so it is an error.
func (e *extraction) readRTFBinary(ctx context.Context, kind string, digits []byte, depth int) error {
	data, _ := hex.AppendDecode(nil, bytes.ReplaceAll(digits, []byte(" "), nil)) // truncated data fails below
	// An object is read from the start of the OLE compound file inside it. Anything else must be a supported image.
	if i := bytes.Index(data, []byte(compoundMagic)); kind == "objdata" && i >= 0 {
		data = data[i:]
	} else if formatOf(data[:min(len(data), headSize)]) != imageFile {
		if len(data) < metafileMin && kind == "pict" {
			return nil
		}
		return errUnsupportedImage
	}
	return e.readMember(ctx, "", bytes.NewReader(data), depth)
}

func (r *rtfReader) addByte(c byte) {
	switch {
	case r.binaryKind != "":
		r.hexDigits = append(r.hexDigits, c)
	case r.fallbackLeft > 0:
		r.fallbackLeft--
	case !r.ignored:
		r.undecoded = append(r.undecoded, c)
	}
}

// flush decodes the buffered bytes and adds them to the text. They are read as GB18030 unless the file declares UTF-8.
func (r *rtfReader) flush() {
	if len(r.undecoded) > 0 {
		text, _ := simplifiedchinese.GB18030.NewDecoder().Bytes(r.undecoded) // the decoder replaces invalid bytes
		if r.isUTF8 {
			text = r.undecoded
		}
		r.text.add(string(text))
		r.undecoded = r.undecoded[:0]
	}
}

// readControl parses the control word or symbol after a backslash, and returns the remaining data.
func (r *rtfReader) readControl(data []byte) []byte {
	// A control word is ASCII letters, then an optional signed number, then an optional space.
	isLetter := func(c rune) bool { return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') }
	rest := bytes.TrimLeftFunc(data, isLetter)
	word := string(data[:len(data)-len(rest)])
	if word == "" {
		return r.readSymbol(data)
	}
	data = bytes.TrimLeft(bytes.TrimPrefix(rest, []byte("-")), "0123456789")
	n, _ := strconv.Atoi(string(rest[:len(rest)-len(data)])) // most control words have no parameter
	data = bytes.TrimPrefix(data, []byte(" "))
	switch word {
	// \uc sets the number of fallback characters after \u, \ansicpg the code page (65001 is UTF-8), and \bin precedes n
	// raw bytes. \intbl marks a paragraph in a table, and \pard resets that.
	case "uc":
		r.fallbackCount = n
	case "ansicpg":
		r.isUTF8 = n == 65001
	case "pict", "objdata":
		r.binaryKind = word
	// \nonshppict begins the copy of a picture for old readers.
	case "nonshppict":
		r.isAlternateImage = true
	case "bin":
		raw, _ := sliceAt(data, 0, n)
		r.hexDigits = hex.AppendEncode(r.hexDigits, raw)
		data = data[len(raw):]
	case "intbl", "pard":
		r.inCell = word == "intbl"
	case "u", "par", "line", "tab", "cell", "nestcell", "row", "nestrow", "page", "sect":
		r.flush()
		if !r.ignored {
			r.addControlText(word, n)
		}
	default:
		r.ignored = r.ignored || strings.Contains(ignoredDestinations, " "+word+" ")
	}
	return data
}

func (r *rtfReader) addControlText(word string, n int) {
	switch word {
	case "u":
		// RTF writes the code unit as a signed 16-bit number.
		r.text.add(string(rune(uint16(n))))
		r.fallbackLeft = r.fallbackCount
	case "tab":
		r.text.add(" ")
	case "cell", "nestcell":
		r.text.endCell()
	case "row", "nestrow":
		r.text.endRow()
	default:
		r.text.endParagraph(r.inCell)
	}
}

// readSymbol handles a backslash that is followed by a non-letter, such as the hexadecimal escape \'hh, and returns the
// remaining data.
func (r *rtfReader) readSymbol(data []byte) []byte {
	switch {
	case hasPrefix(data, "'") && len(data) >= 3:
		c, _ := strconv.ParseUint(string(data[1:3]), 16, 8) // invalid digits give zero
		r.addByte(byte(c))
		return data[3:]
	case hasPrefix(data, `\`, "{", "}"):
		r.addByte(data[0])
	case hasPrefix(data, "~", "\r", "\n"):
		r.addByte(' ')
	}
	return sliceFrom(data, 1)
}
