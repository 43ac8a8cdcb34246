// Package usertext decodes, normalizes and escapes the text that users supply. It is apart from package document so
// that its many importers do not link the reader of workbooks.
package usertext

import (
	"bytes"
	"errors"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"fengsui/internal/lazyregexp"
)

const (
	byteOrderMark = "\ufeff"
	replacement   = "\ufffd"
	sampleBytes   = 4 << 10
)

// Decode converts a text file to UTF-8 with LF line ends, and also returns the name of its original encoding. It
// accepts the forms in which an editor may save a file: with a byte order mark, as UTF-16 or GB 18030, and with CRLF or
// CR line ends. Lines keep their numbers.
//
// The error either says that the file has another format, or gives the line of a byte that cannot be decoded.
func Decode(raw []byte) (text []byte, name string, err error) {
	if err := CheckIsText(raw); err != nil {
		return nil, "", err
	}
	text, name, replaced := Convert(raw)
	text = NormalizeLineEnds(text)
	if replaced > 0 {
		line := lineOf(text, bytes.Index(text, []byte(replacement)))
		return nil, "", fmt.Errorf("line %d has bytes that are not valid %s: save the file as UTF-8", line, name)
	}
	if at := bytes.IndexByte(text, 0); at >= 0 {
		return nil, "", fmt.Errorf("this is not text (line %d has a zero byte): save it as text, CSV or XLSX",
			lineOf(text, at))
	}
	return text, name, nil
}

func lineOf(text []byte, at int) int { return 1 + bytes.Count(text[:at], []byte("\n")) }

// CheckIsText returns an error that names the format if raw is one of the non-text formats that users often supply by
// mistake.
func CheckIsText(raw []byte) error {
	has := func(prefix string) bool { return bytes.HasPrefix(raw, []byte(prefix)) }
	switch {
	case has("\xd0\xcf\x11\xe0"):
		return errors.New("this is an older Office or WPS file (.xls, .et, .doc), or it has a password: " +
			"save it as XLSX, CSV or text, without a password")
	case has("PK\x03\x04") && bytes.Contains(raw, []byte("xl/workbook.xml")):
		return errors.New("this is a workbook, not text: save it as text")
	case has("PK\x03\x04") && bytes.Contains(raw, []byte("word/document.xml")):
		return errors.New("this is a Word document: copy its text or table into a text file or a workbook")
	case has("PK\x03\x04"), has("Rar!\x1a"), has("7z\xbc\xaf"):
		return errors.New(
			"this is not text but an archive, or a workbook that is not XLSX: unpack it, or save it as XLSX or CSV")
	case has("%PDF-"):
		return errors.New("this is a PDF: copy its text or table into a text file or a workbook")
	case has(`{\rtf`):
		return errors.New("this is rich text (RTF): save it as plain text")
	}
	return nil
}

var declaresLatin = lazyregexp.New(`(?i)^\s*<\?xml[^>]{0,60}(iso-8859-1|windows-1252)`)

// Convert converts raw to UTF-8 without a byte order mark. It also returns the name of the original encoding, and the
// number of invalid characters that it replaced with U+FFFD.
//
// It uses an XML declaration of the encoding only if the bytes are neither UTF-16 nor UTF-8, because files are often
// saved again with the old declaration. If nothing else fits, it assumes GB 18030, the superset of GBK.
func Convert(raw []byte) (text []byte, name string, replaced int) {
	var from encoding.Encoding
	order, isUTF16 := utf16Order(raw)
	switch valid := utf8.Valid(raw); {
	case isUTF16:
		name = "UTF-16"
		from = unicode.UTF16(order, unicode.UseBOM)
	case valid && !isGBKValidAsUTF8(raw):
		return bytes.TrimLeft(raw, byteOrderMark), "UTF-8", 0
	case declaresLatin.Match(raw[:min(len(raw), sampleBytes)]):
		name = "Windows-1252"
		from = charmap.Windows1252
	case !valid && isDamagedUTF8(bytes.TrimPrefix(raw, []byte(byteOrderMark))):
		name = "UTF-8"
		from = unicode.UTF8
	default:
		name = "GB 18030"
		from = simplifiedchinese.GB18030
		raw = bytes.TrimPrefix(raw, []byte(byteOrderMark))
	}
	text, _ = from.NewDecoder().Bytes(raw) // these decoders replace invalid input and never fail
	text = bytes.TrimLeft(text, byteOrderMark)
	return text, name, bytes.Count(text, []byte(replacement))
}

// utf16Order recognises UTF-16 by its byte order mark, or by ASCII characters whose other byte is zero.
func utf16Order(raw []byte) (order unicode.Endianness, ok bool) {
	if bytes.HasPrefix(raw, []byte("\xff\xfe")) || bytes.HasPrefix(raw, []byte("\xfe\xff")) {
		// the decoder follows the byte order mark, so this order is only a placeholder
		return unicode.LittleEndian, true
	}
	sample := raw[:min(len(raw), sampleBytes)]
	if len(raw)%2 != 0 || bytes.IndexByte(sample, 0) < 0 {
		return order, false
	}
	isASCII := func(b byte) bool { return b == '\t' || b == '\n' || b == '\r' || (b >= ' ' && b < 0x7f) }
	little, big := 0, 0
	for i := 0; i < len(sample); i += 2 {
		switch a, b := sample[i], sample[i+1]; {
		case a == 0 && b == 0:
			return order, false
		case b == 0 && isASCII(a):
			little++
		case a == 0 && isASCII(b):
			big++
		}
	}
	if big > little {
		order = unicode.BigEndian
	} else {
		order = unicode.LittleEndian
	}
	// At least 5% of the code units must be ASCII in one byte order, and more than twice as many as in the other.
	codeUnits := len(sample) / 2
	majority, minority := max(little, big), min(little, big)
	return order, 20*majority >= codeUnits && majority > 2*minority+1
}

// isGBKValidAsUTF8 recognises the few Chinese characters whose GBK bytes are also valid UTF-8, such as 郑伟. As UTF-8
// they decode to letters of rare alphabets.
func isGBKValidAsUTF8(raw []byte) bool {
	rare := false
	for i := 0; i < len(raw); i++ {
		if raw[i] < utf8.RuneSelf {
			continue
		}
		r, size := utf8.DecodeRune(raw[i:])
		i++
		// i is now at the second byte. A common Chinese character has two bytes in GBK, and the second is at least
		// 0xa1.
		if size != 2 || raw[i] < 0xa1 {
			return false
		}
		// These ranges cover mainly phonetic letters, extended Cyrillic, Armenian and Hebrew.
		if (r >= 0x220 && r < 0x2c0) || (r >= 0x460 && r < 0x600) {
			rare = true
		}
	}
	return rare
}

// isDamagedUTF8 reports whether raw is UTF-8 with a few stray bytes, rather than Chinese in GB 18030, where invalid
// UTF-8 bytes are frequent and adjacent.
func isDamagedUTF8(raw []byte) bool {
	// score is the evidence for UTF-8. Each valid character of three or more bytes adds 1, and so does each isolated
	// invalid byte. Each byte pattern that is typical of GB 18030 subtracts 2.
	score := 0
	for i := 0; i < len(raw); {
		r, size := utf8.DecodeRune(raw[i:])
		switch {
		case size >= 3:
			score++
		case r != utf8.RuneError:
			// A valid character of one or two bytes is no evidence either way.
		case i+3 < len(raw) && isDigit(raw[i+1]) && raw[i+2] > 0x80 && isDigit(raw[i+3]):
			// This is a four-byte character of GB 18030.
			score -= 2
			size = 4
		case i > 0 && raw[i-1] >= 0x80, i+1 < len(raw) && raw[i+1] >= 0x80:
			// The invalid byte is next to another non-ASCII byte.
			score -= 2
		default:
			// The invalid byte stands alone among ASCII bytes.
			score++
		}
		i += size
	}
	return score > 0
}

func isDigit(b byte) bool { return b >= '0' && b <= '9' }

// NormalizeLineEnds converts CRLF to LF, and also CR if it is the prevailing line end. It drops the Ctrl-Z with which
// `copy` ends a file on Windows.
func NormalizeLineEnds(text []byte) []byte {
	text = bytes.TrimSuffix(text, []byte("\x1a"))
	if bytes.IndexByte(text, '\r') < 0 {
		return text
	}
	if bytes.Contains(text, []byte("\r\r\n")) { // CRLF written through a stream that converts again
		text = bytes.ReplaceAll(text, []byte("\r\r\n"), []byte("\n"))
	}
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	if bytes.Count(text, []byte("\r")) > bytes.Count(text, []byte("\n")) {
		return bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return text
}

// PlainText is like Decode, for parsers that report the position of an invalid byte themselves. Input that is valid in
// none of the encodings keeps its bytes.
func PlainText(raw []byte) []byte {
	decoded, _, invalidChars := Convert(raw)
	if invalidChars > 0 {
		decoded = bytes.TrimPrefix(raw, []byte("\ufeff"))
	}
	return NormalizeLineEnds(decoded)
}
