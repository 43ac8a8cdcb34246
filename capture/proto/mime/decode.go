package mime

import (
	"bytes"

	"fengsui/internal/strutil"
)

// base64Decoder decodes a base64 stream incrementally.
type base64Decoder struct {
	groupBits    uint32
	groupLen     int  // characters in groupBits, which holds six bits for each
	padMayFollow bool // one more "=" may follow
}

// base64Value maps a byte to its base64 value, to 64 for padding, and to 0xff otherwise. Read-only.
var base64Value = func() (t [256]byte) {
	for i := range t {
		t[i] = 0xff
	}
	for i, c := range []byte("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/") {
		t[c] = byte(i)
	}
	t['='] = 64
	return t
}()

// write appends the decoded bytes to dst. ok is false if b contains invalid base64.
func (d *base64Decoder) write(dst, b []byte) (out []byte, ok bool) {
	ok = true
	for _, c := range b {
		v := base64Value[c]
		switch {
		// c is a base64 digit. Four digits make a group, which decodes to three bytes.
		case v < 64:
			d.padMayFollow = false
			d.groupBits = d.groupBits<<6 | uint32(v)
			d.groupLen++
			if d.groupLen == 4 {
				dst = append(dst, byte(d.groupBits>>16), byte(d.groupBits>>8), byte(d.groupBits))
				d.groupBits = 0
				d.groupLen = 0
			}
		case v == 64:
			// Padding is valid after two or three characters of a group. After two, a second "=" may follow.
			ok = ok && (d.groupLen >= 2 || d.padMayFollow)
			d.padMayFollow = d.groupLen == 2
			dst = d.flush(dst)
		// White space is skipped, and any other character is invalid.
		case c != ' ' && c != '\t' && c != '\r' && c != '\n':
			ok = false
		}
	}
	return dst, ok
}

// flush appends the bytes of an incomplete group.
func (d *base64Decoder) flush(dst []byte) []byte {
	switch d.groupLen {
	case 2:
		dst = append(dst, byte(d.groupBits>>4))
	case 3:
		dst = append(dst, byte(d.groupBits>>10), byte(d.groupBits>>2))
	}
	d.groupBits = 0
	d.groupLen = 0
	return dst
}

// quotedPrintableDecoder decodes quoted-printable lines, which may arrive in pieces.
type quotedPrintableDecoder struct {
	partial []byte // "=" or "=X" at the end of a piece
}

// write decodes a piece of a line and appends it to dst. end is the line ending, or nil if the line continues. ok is
// false if b contains an invalid escape.
func (d *quotedPrintableDecoder) write(dst, b, end []byte) (out []byte, ok bool) {
	ok = true
	if len(d.partial) > 0 {
		b = append(d.partial, b...)
		d.partial = nil
	}
	if end != nil {
		b = bytes.TrimRight(b, " \t") // trailing white space may be added in transit (RFC 2045 6.7)
	}
	for i := 0; i < len(b); i++ {
		if b[i] != '=' {
			dst = append(dst, b[i])
			continue
		}
		// Fewer than two characters follow the "=", so the escape may continue in the next piece.
		if i+2 >= len(b) && end == nil {
			d.partial = bytes.Clone(b[i:])
			return dst, ok
		}
		if i+1 == len(b) { // an "=" at the end is a soft line break, so the line ending is dropped
			return dst, ok
		}
		if i+2 < len(b) {
			hi, isHighDigit := strutil.HexDigit(b[i+1])
			lo, isLowDigit := strutil.HexDigit(b[i+2])
			if isHighDigit && isLowDigit {
				ok = ok && b[i+1] < 'a' && b[i+2] < 'a' // RFC 2045 6.7 requires upper case
				dst = append(dst, hi<<4|lo)
				i += 2
				continue
			}
		}
		// The escape is invalid, so keep the "=" as a literal character.
		ok = false
		dst = append(dst, '=')
	}
	return append(dst, end...), ok
}

// parseUUBegin returns the file name in a line "begin 644 name", which starts a uuencoded file. It returns nil for
// other lines.
func parseUUBegin(b []byte) []byte {
	rest, ok := bytes.CutPrefix(b, []byte("begin "))
	if !ok || len(rest) < 5 {
		return nil
	}
	modeDigits := 0
	for modeDigits < len(rest) && modeDigits < 4 && rest[modeDigits] >= '0' && rest[modeDigits] <= '7' {
		modeDigits++
	}
	// The file mode has three or four octal digits.
	if modeDigits < 3 || modeDigits >= len(rest) || rest[modeDigits] != ' ' {
		return nil
	}
	return bytes.TrimSpace(rest[modeDigits:])
}

// decodeUULine appends the decoded bytes of a line to dst. ok is false if the line is not uuencoded.
func decodeUULine(dst, b []byte) (out []byte, ok bool) {
	if len(b) == 0 || b[0] < ' ' || b[0] > '`' {
		return dst, false
	}
	// The first character gives the number of decoded bytes. Each further character holds six bits.
	decodedBytes := int(b[0]-' ') & 0x3f
	b = b[1:]
	// The line needs enough characters for its bytes, but may end within a group, because some encoders omit trailing
	// spaces. No encoder adds more than one extra group of four characters.
	minChars, maxChars := (decodedBytes*8+5)/6, decodedBytes/3*4+8
	if len(b) < minChars || len(b) > maxChars {
		return dst, false
	}
	start := len(dst)
	for len(dst)-start < decodedBytes {
		// Each group of four characters yields three bytes.
		var group [4]byte
		copy(group[:], b)
		b = b[min(4, len(b)):]
		for i := range group {
			group[i] = (group[i] - ' ') & 0x3f
		}
		dst = append(dst, group[0]<<2|group[1]>>4, group[1]<<4|group[2]>>2, group[2]<<6|group[3])
	}
	return dst[:start+decodedBytes], true
}
