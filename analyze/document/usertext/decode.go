// Package usertext decodes, normalizes and escapes the text that users supply. It is apart from package document so
// that its many importers do not link the reader of workbooks.
package usertext

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"fengsui/internal/charset"
	"fengsui/internal/lazyregexp"
)

const replacement = "\ufffd"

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

// declaration finds the character set in an XML declaration, or in the meta element of a page.
var declaration = lazyregexp.New(`(?is)^\s*<(?:\?xml[^>]{0,60}encoding|.*?meta\b[^>]*charset)\s*=\s*["']?([\w-]+)`)

// Convert is [charset.Decode] for a file, which may declare its character set itself.
func Convert(raw []byte) (text []byte, name string, replaced int) {
	const maxDeclarationBytes = 1024
	declared := ""
	// A declaration that can be read as ASCII is not in UTF-16, whatever it says.
	if match := declaration.FindSubmatch(raw[:min(len(raw), maxDeclarationBytes)]); match != nil {
		declared = strings.TrimPrefix(strings.ToLower(string(match[1])), "utf-16")
	}
	return charset.Decode(raw, declared)
}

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
