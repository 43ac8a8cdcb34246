// Package charset turns bytes into text. It is the one place that decides in which character set they are, so the same
// bytes give the same text in every part of the program.
//
// Libraries for detection are of no use here: they misread most short texts in GBK.
package charset

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

const byteOrderMark = "\ufeff"

// Decode returns raw as UTF-8 without a byte order mark, and the number of invalid characters that it has replaced with
// U+FFFD. declared is the name that a header or the file itself gives, and may be empty. The result may be raw itself.
func Decode(raw []byte, declared string) (text []byte, name string, replaced int) {
	from, name := findEncoding(raw, declared)
	if from == encoding.Nop {
		return bytes.TrimLeft(raw, byteOrderMark), name, 0
	}
	// The decoders replace invalid input, and never fail.
	text, _ = from.NewDecoder().Bytes(bytes.TrimPrefix(raw, []byte(byteOrderMark)))
	text = bytes.TrimLeft(text, byteOrderMark)
	return text, name, bytes.Count(text, []byte("\ufffd"))
}

// DecodeString is like [Decode], for a text that declares nothing.
func DecodeString(raw string) string {
	if !strings.ContainsFunc(raw, func(r rune) bool { return r == 0 || r >= utf8.RuneSelf }) {
		return raw
	}
	text, _, _ := Decode([]byte(raw), "")
	return string(text)
}

// IsUTF16 reports whether a text, or its beginning, is in UTF-16.
func IsUTF16(raw []byte) bool {
	_, ok := findUTF16Order(raw)
	return ok
}

// FindByteOrder returns that of a text in UTF-16 which has no byte order mark.
func FindByteOrder(head []byte) unicode.Endianness {
	order, _ := findUTF16Order(head[:len(head)&^1])
	return order
}

// findEncoding takes undeclared text that is not UTF-8 for GB 18030. Valid UTF-8 outranks a declaration, because files
// are often saved again with their old one.
func findEncoding(raw []byte, declared string) (encoding.Encoding, string) {
	if order, ok := findUTF16Order(raw); ok {
		return unicode.UTF16(order, unicode.UseBOM), "UTF-16"
	}
	isValid := utf8.Valid(raw)
	if isValid && !isGBKValidAsUTF8(raw) && !strings.HasPrefix(strings.ToLower(declared), "utf-16") {
		return encoding.Nop, "UTF-8"
	}
	if from, name := findDeclared(declared); from != nil {
		return from, name
	}
	if !isValid && isDamagedUTF8(bytes.TrimPrefix(raw, []byte(byteOrderMark))) {
		return unicode.UTF8, "UTF-8"
	}
	return simplifiedchinese.GB18030, "GB 18030"
}

// findDeclared returns nil for a name that says nothing new. Programs write UTF-8 and ASCII whatever the text is.
func findDeclared(declared string) (encoding.Encoding, string) {
	from, err := htmlindex.Get(declared)
	if err != nil || from == unicode.UTF8 || from == encoding.Replacement || strings.Contains(strings.ToLower(declared), "ascii") {
		return nil, ""
	}
	if from == simplifiedchinese.GBK || from == simplifiedchinese.GB18030 {
		return simplifiedchinese.GB18030, "GB 18030"
	}
	name, _ := htmlindex.Name(from) // It has just been found there.
	return from, strings.ToUpper(name[:1]) + name[1:]
}
