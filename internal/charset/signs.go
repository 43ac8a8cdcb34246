package charset

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

// findUTF16Order recognises UTF-16 by its byte order mark, or by ASCII characters whose other byte is zero.
func findUTF16Order(raw []byte) (order unicode.Endianness, ok bool) {
	if bytes.HasPrefix(raw, []byte("\xff\xfe")) || bytes.HasPrefix(raw, []byte("\xfe\xff")) {
		// the decoder follows the byte order mark, so this order is only a placeholder
		return unicode.LittleEndian, true
	}
	const sampleBytes = 4 << 10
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
	// An excerpt may end within a character.
	for i := 0; utf8.FullRune(raw[i:]); {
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
