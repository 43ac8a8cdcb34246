package webattack

import (
	"bytes"
	"compress/gzip"
	"io"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
	"unsafe"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/transform"

	"fengsui/analyze/webattack/syntax"
)

// Each decoder appends to dst and copies input that it cannot decode unchanged, because servers are equally tolerant.
// The Base64, hexadecimal and gzip decoders are exceptions: they do not copy such input.

// unsafeString returns b as a string without copying. The string is valid only while b is unchanged.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// hexValue returns the value of a hexadecimal digit, or -1. Here and below, c|0x20 converts an ASCII letter to lower
// case.
func hexValue(c byte) int {
	switch lower := c | 0x20; {
	case '0' <= c && c <= '9':
		return int(c - '0')
	case 'a' <= lower && lower <= 'f':
		return int(lower-'a') + 10
	}
	return -1
}

func isASCIILetter(c byte) bool {
	lower := c | 0x20
	return 'a' <= lower && lower <= 'z'
}

func isOctalDigit(c byte) bool { return '0' <= c && c <= '7' }

// hasOctalEscape reports whether the three bytes at s[i:] are the octal code of an ASCII character, 000 to 177.
func hasOctalEscape(s string, i int) bool {
	return i+2 < len(s) && (s[i] == '0' || s[i] == '1') && isOctalDigit(s[i+1]) && isOctalDigit(s[i+2])
}

// parseHex parses the n hexadecimal digits at s[i:]. It returns -1 if they are missing or invalid.
func parseHex(s string, i, n int) rune {
	if i+n > len(s) {
		return -1
	}
	var r rune
	for ; n > 0; i, n = i+1, n-1 {
		v := hexValue(s[i])
		if v < 0 {
			return -1
		}
		r = r<<4 | rune(v)
	}
	return r
}

func decodePath(dst []byte, s string) []byte { return decodePercent(dst, s, '+') }
func decodeForm(dst []byte, s string) []byte { return decodePercent(dst, s, ' ') }

// decodePercent decodes %XX and %uXXXX escapes, and replaces each '+' with plusReplacement.
func decodePercent(dst []byte, s string, plusReplacement byte) []byte {
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c == '+' {
			c = plusReplacement
		} else if c == '%' {
			if r := parseHex(s, i+1, 2); r >= 0 {
				c = byte(r)
				i = i + 2
			} else if r = parseHex(s, i+2, 4); r >= 0 && s[i+1]|0x20 == 'u' {
				dst = utf8.AppendRune(dst, r)
				i = i + 5
				continue
			}
		}
		dst = append(dst, c)
	}
	return dst
}

// dropPercent removes percent signs inside words, as ASP does: un%ion.
func dropPercent(dst []byte, s string) []byte {
	for i := range len(s) {
		// Keep every byte except a percent sign between two letters.
		insideWord := s[i] == '%' && i > 0 && i+1 < len(s) && isASCIILetter(s[i-1]) && isASCIILetter(s[i+1])
		if !insideWord {
			dst = append(dst, s[i])
		}
	}
	return dst
}

// decodeEscapes decodes \uXXXX, \xXX and octal escapes. It keeps other backslashes, which may belong to a Windows path.
func decodeEscapes(dst []byte, s string) []byte { return unescape(dst, s, false) }

// decodeString decodes the content of a JSON string or of a quoted log field.
func decodeString(dst []byte, s string) []byte { return unescape(dst, s, true) }

// unescape decodes \uXXXX, \u{XX} and \xXX. It also decodes one-character escapes such as \n if isJSON is set, and
// octal escapes otherwise.
func unescape(dst []byte, s string, isJSON bool) []byte {
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c != '\\' || i+1 == len(s) {
			dst = append(dst, c)
			continue
		}
		next := s[i+1]
		if r := parseHex(s, i+2, 4); next == 'u' && r >= 0 {
			dst = utf8.AppendRune(dst, r)
			i = i + 5
		} else if r = parseHex(s, i+2, 2); next == 'x' && r >= 0 {
			dst = append(dst, byte(r))
			i = i + 3
		} else if r = parseHex(s, i+3, 2); r >= 0 && s[i+1:i+3] == "u{" && strings.HasPrefix(s[i+5:], "}") {
			dst = utf8.AppendRune(dst, r)
			i = i + 5
		} else if !isJSON && hasOctalEscape(s, i+1) {
			dst = append(dst, (next-'0')<<6|(s[i+2]-'0')<<3|(s[i+3]-'0'))
			i = i + 3
		} else if k := strings.IndexByte(`nrtbf"'\/`, next); isJSON && k >= 0 {
			// This string holds the decoded characters, in the order of the escape letters above.
			dst = append(dst, "\n\r\t\b\f\"'\\/"[k])
			i = i + 1
		} else {
			dst = append(dst, c)
		}
	}
	return dst
}

var entities = map[string]byte{
	"lt": '<', "gt": '>', "amp": '&', "quot": '"', "apos": '\'', "colon": ':',
	"lpar": '(', "rpar": ')', "sol": '/', "bsol": '\\', "tab": '\t', "newline": '\n',
	"equals": '=', "grave": '`', "semi": ';', "period": '.', "dollar": '$', "lbrace": '{', "rbrace": '}', "num": '#',
}

// lookupEntity returns the character of a named reference. The reference counts only if it was terminated by a
// semicolon.
func lookupEntity(name string, terminated bool) (c byte, known bool) {
	if terminated {
		c, known = entities[strings.ToLower(name)]
	}
	return c, known
}

// decodeEntities decodes numeric character references, and the named references for punctuation.
func decodeEntities(dst []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		if s[i] != '&' || i+2 >= len(s) {
			dst = append(dst, s[i])
			continue
		}
		if s[i+1] != '#' {
			const longestEntity = len("&newline;")
			name, _, terminated := strings.Cut(s[i+1:min(i+longestEntity, len(s))], ";")
			if c, known := lookupEntity(name, terminated); known {
				dst = append(dst, c)
				i = i + len(name) + 1
			} else {
				dst = append(dst, '&')
			}
			continue
		}
		r, end := parseNumericReference(s, i)
		if end == i {
			dst = append(dst, '&')
			continue
		}
		dst = utf8.AppendRune(dst, r)
		i = end - 1
	}
	return dst
}

// parseNumericReference parses the reference that begins with the "&#" at s[i:], and returns i as its end if it has no
// digits. These are decimal, or hexadecimal after an x. The semicolon is optional.
func parseNumericReference(s string, i int) (r rune, end int) {
	digitsStart, base := i+len("&#"), 10
	if digitsStart < len(s) && s[digitsStart]|0x20 == 'x' {
		digitsStart, base = digitsStart+1, 16
	}
	for end = digitsStart; end < len(s) && r <= utf8.MaxRune; end++ {
		digit := hexValue(s[end])
		if digit < 0 || digit >= base {
			break
		}
		r = r*rune(base) + rune(digit)
	}
	if end == digitsStart {
		return 0, i
	}
	if end < len(s) && s[end] == ';' {
		end++
	}
	return r, end
}

// hasNeedlessReference reports whether s writes an ASCII letter as a numeric reference.
func hasNeedlessReference(s string) bool {
	for {
		i := strings.Index(s, "&#")
		if i < 0 {
			return false
		}
		if r, _ := parseNumericReference(s, i); r < utf8.RuneSelf && isASCIILetter(byte(r)) {
			return true
		}
		s = s[i+len("&#"):]
	}
}

// decodeOverlong converts overlong UTF-8 sequences to ASCII, as lenient decoders do.
func decodeOverlong(dst []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		c := s[i]
		switch {
		// ASCII in two bytes begins with C0 or C1, and in three bytes with E0 80 or E0 81. The lowest bit of that
		// prefix is bit 6 of the character, and the last byte holds the other six bits.
		case c&0xfe == 0xc0 && i+1 < len(s):
			c = c<<6&0x40 | s[i+1]&0x3f
			i = i + 1
		case c == 0xe0 && i+2 < len(s) && s[i+1]&0xfe == 0x80:
			c = s[i+1]<<6&0x40 | s[i+2]&0x3f
			i = i + 2
		}
		dst = append(dst, c)
	}
	return dst
}

// decodeFullWidth converts full-width characters to ASCII, as Windows does when it converts text. Chinese text uses
// these characters too, so a value with any other non-ASCII character is left unchanged.
func decodeFullWidth(dst []byte, s string) []byte {
	begin := len(dst)
	for _, r := range s {
		switch {
		case r >= 0xff01 && r <= 0xff5e:
			r -= 0xff01 - '!' // the full-width forms have the same order as ASCII
		case r == '∕' || r == '⁄':
			r = '/'
		case r == '∖':
			r = '\\'
		case r == 'ʼ' || r == 'ʹ':
			r = '\''
		case r >= utf8.RuneSelf:
			return append(dst[:begin], s...)
		}
		dst = append(dst, byte(r))
	}
	return dst
}

// gbkDecoder decodes GBK, in which the second byte of a character can look like \, | or `.
type gbkDecoder struct{ decoder transform.Transformer }

// decode converts s to UTF-8, which takes at most three bytes for each input byte. It copies invalid GBK unchanged.
func (g *gbkDecoder) decode(dst []byte, s string) []byte {
	if g.decoder == nil {
		g.decoder = simplifiedchinese.GBK.NewDecoder()
	}
	dst = slices.Grow(dst, 3*len(s))
	spare := dst[len(dst):cap(dst)]
	n, _, err := g.decoder.Transform(spare, unsafe.Slice(unsafe.StringData(s), len(s)), true)
	if err != nil || bytes.ContainsRune(spare[:n], utf8.RuneError) {
		return append(dst, s...)
	}
	return dst[:len(dst)+n]
}

// isUTF16 reports whether s begins with a UTF-16 byte order mark, or with "<?" in UTF-16.
func isUTF16(s string) bool {
	return strings.HasPrefix(s, "\xff\xfe") || strings.HasPrefix(s, "\xfe\xff") || strings.HasPrefix(s, "<\x00?\x00") ||
		strings.HasPrefix(s, "\x00<\x00?")
}

// decodeUTF16 converts UTF-16 to UTF-8, dropping byte order marks and surrogates. The first byte of s gives the byte
// order.
func decodeUTF16(dst []byte, s string) []byte {
	highByteOffset := 1
	// Big-endian text begins with the byte order mark FE FF, or with the zero byte of an ASCII character.
	if s[0] == 0xfe || s[0] == 0 {
		highByteOffset = 0
	}
	for i := 0; i+1 < len(s); i += 2 {
		if r := rune(s[i+highByteOffset])<<8 | rune(s[i+1-highByteOffset]); r != 0xfeff && !utf16.IsSurrogate(r) {
			dst = utf8.AppendRune(dst, r)
		}
	}
	return dst
}

// base64Values maps the characters of both Base64 alphabets to their values, and all others to -1.
var base64Values = func() (t [256]int8) {
	for i := range t {
		t[i] = int8(strings.IndexByte("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", byte(i)))
	}
	t['-'], t['_'], t[' '] = 62, 63, 62 // a plus that was not escaped arrives as a space
	return t
}()

const gzipMagic = "\x1f\x8b\x08"

// isObjectOrGzip reports whether b begins like a serialized object or gzip data, the only binary data that is worth
// decoding in full.
func isObjectOrGzip(b []byte) bool {
	return syntax.IsSerializedObject(unsafeString(b)) || strings.HasPrefix(unsafeString(b), gzipMagic)
}

// isBinary reports whether the first n bytes of s include a control byte other than white space and ESC.
func isBinary(s string, n int) bool {
	for i := range min(n, len(s)) {
		const esc = 0x1b
		if c := s[i]; c < '\t' || ('\r' < c && c < ' ' && c != esc) {
			return true
		}
	}
	return false
}

// looksLikeText reports whether the first decoded bytes of a token, a value that may be Base64 or hexadecimal, are
// text. Most tokens are random and fail this test.
func looksLikeText(b []byte) bool {
	for len(b) >= utf8.UTFMax { // the last bytes may be an incomplete character
		r, n := utf8.DecodeRune(b)
		if r == utf8.RuneError || r < '\t' || ('\r' < r && r < ' ') {
			return false
		}
		b = b[n:]
	}
	return true
}

const sniffLen = 9 // decoded bytes that decide whether a token is decoded further

// decodeBase64 appends nothing unless all of s is the Base64 encoding of text, a serialized object or gzip data.
func decodeBase64(dst []byte, s string) []byte {
	begin := len(dst)
	bits := 0
	bitCount := 0
	s = strings.TrimRight(s, "=\r\n")
	for i := range len(s) {
		v := base64Values[s[i]]
		if v < 0 {
			if s[i] == '\n' || s[i] == '\r' {
				continue
			}
			return dst[:begin]
		}
		// Each character adds six bits. A byte is emitted whenever eight have accumulated.
		bits = (bits<<6)&0xffff | int(v)
		bitCount += 6
		if bitCount >= 8 {
			bitCount -= 8
			dst = append(dst, byte(bits>>bitCount))
			if len(dst)-begin == sniffLen && !looksLikeText(dst[begin:]) && !isObjectOrGzip(dst[begin:]) {
				return dst[:begin]
			}
		}
	}
	return discardUnlessTextOrObject(dst, begin)
}

// decodeHex is like decodeBase64 for hexadecimal digits.
func decodeHex(dst []byte, s string) []byte {
	begin := len(dst)
	s = strings.TrimPrefix(s, "0x")
	for i := 0; i < len(s); i += 2 {
		r := parseHex(s, i, 2)
		dst = append(dst, byte(r))
		if r < 0 {
			return dst[:begin]
		}
		if len(dst)-begin == sniffLen && !looksLikeText(dst[begin:]) && !isObjectOrGzip(dst[begin:]) {
			return dst[:begin]
		}
	}
	return discardUnlessTextOrObject(dst, begin)
}

// discardUnlessTextOrObject removes the decoded bytes, dst[begin:], unless they are valid UTF-8, a serialized object or
// gzip data.
func discardUnlessTextOrObject(dst []byte, begin int) []byte {
	if b := dst[begin:]; !isObjectOrGzip(b) && !utf8.Valid(b) {
		return dst[:begin]
	}
	return dst
}

const decompressedMax = 128 << 10

// gzipDecoder decompresses gzip data inside a value, such as a JSF view state.
type gzipDecoder struct {
	src    strings.Reader
	reader gzip.Reader
}

func (d *gzipDecoder) decode(dst []byte, s string) []byte {
	d.src.Reset(s)
	if d.reader.Reset(&d.src) != nil {
		return dst
	}
	dst = slices.Grow(dst, decompressedMax)
	n, _ := io.ReadFull(&d.reader, dst[len(dst):len(dst)+decompressedMax]) // data read before an error is still scanned
	return dst[:len(dst)+n]
}
