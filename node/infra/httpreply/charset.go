package httpreply

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"fengsui/internal/lazyregexp"
)

// maxDeclarationBytes is how far into a body its own declaration of a character set is looked for.
const maxDeclarationBytes = 1024

// charsetPattern finds the name in a Content-Type header, an XML declaration or a meta element.
var charsetPattern = lazyregexp.New(`(?i)\b(?:charset|encoding)\s*=\s*["']?([\w-]+)`)

// Decode reads a body in the character set that its byte order mark, its Content-Type header or its XML declaration
// names. Declarations are often missing or wrong, so UTF-8 and GB 18030, which includes GBK, are always tried too.
func Decode(contentType string, body []byte) Reply {
	if bytes.HasPrefix(body, []byte("\xff\xfe")) || bytes.HasPrefix(body, []byte("\xfe\xff")) {
		text, _ := decodeAs(unicode.UTF16(unicode.BigEndian, unicode.UseBOM), body)
		return Reply{readings: []string{text}}
	}
	body = bytes.TrimPrefix(body, []byte("\xef\xbb\xbf"))
	var readings []string
	// UTF-16 without a byte order mark may be valid UTF-8, but has zero bytes.
	if utf8.Valid(body) && bytes.IndexByte(body, 0) < 0 {
		readings = append(readings, string(body))
		if utf8.RuneCount(body) == len(body) {
			return Reply{readings: readings}
		}
	}
	charsets := []encoding.Encoding{
		findCharset(contentType),
		findCharset(string(body[:min(len(body), maxDeclarationBytes)])),
		simplifiedchinese.GB18030,
	}
	// Servlet containers declare Latin-1 whatever the application writes, and any bytes are valid in it.
	if charsets[0] == charmap.Windows1252 {
		charsets = append(charsets[1:], charmap.Windows1252)
	}
	var damaged []string
	for _, charset := range charsets {
		if charset == nil {
			continue
		}
		text, ok := decodeAs(charset, body)
		if ok {
			readings = append(readings, text)
		} else {
			damaged = append(damaged, text)
		}
	}
	return Reply{readings: append(readings, damaged...)}
}

// findCharset returns the character set that text declares, or nil.
func findCharset(text string) encoding.Encoding {
	match := charsetPattern.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	charset, err := htmlindex.Get(match[1])
	if err != nil {
		return nil
	}
	return charset
}

// decodeAs converts body to UTF-8, and reports whether all of it was valid.
func decodeAs(charset encoding.Encoding, body []byte) (string, bool) {
	text, err := charset.NewDecoder().Bytes(body)
	return strings.ToValidUTF8(string(text), "\uFFFD"), err == nil && !bytes.ContainsRune(text, utf8.RuneError)
}
