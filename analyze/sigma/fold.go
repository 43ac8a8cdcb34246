package sigma

import (
	"encoding/binary"
	"unicode"
	"unicode/utf8"
)

// fold appends src in lower case, keeping its length in bytes. It converts ASCII eight bytes at a time, and other
// letters only if their lower-case form has the same length.
func fold(dst, src []byte) []byte {
	at := len(dst)
	dst = append(dst, src...)
	b := dst[at:]
	i, nonASCII := 0, uint64(0)
	for ; i+8 <= len(b); i += 8 {
		const high = 0x8080808080808080
		x := binary.LittleEndian.Uint64(b[i:])
		nonASCII |= x & high
		low7 := x &^ high
		// Adding 0x3f sets a byte's high bit if it is at least 'A', and adding 0x25 sets it if it is above 'Z'.
		capital := (low7 + 0x3f3f3f3f3f3f3f3f) &^ (low7 + 0x2525252525252525) &^ x & high
		// Shifting 0x80 right by two gives 0x20, the lower-case bit.
		binary.LittleEndian.PutUint64(b[i:], x|capital>>2)
	}
	for ; i < len(b); i++ {
		if b[i]-'A' < 26 {
			b[i] += 'a' - 'A'
		}
		nonASCII |= uint64(b[i] & 0x80)
	}
	if nonASCII != 0 {
		foldNonASCII(b)
	}
	return dst
}

func foldNonASCII(b []byte) {
	for i := 0; i < len(b); {
		if b[i] < utf8.RuneSelf {
			i++
			continue
		}
		r, size := utf8.DecodeRune(b[i:])
		if low := unicode.ToLower(r); low != r && utf8.RuneLen(low) == size {
			utf8.EncodeRune(b[i:], low)
		}
		i += size
	}
}

func foldText(s string) string { return string(fold(nil, []byte(s))) }
