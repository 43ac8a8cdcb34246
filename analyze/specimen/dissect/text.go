package dissect

import (
	"bytes"
	"encoding/base64"
	"fmt"

	"github.com/klauspost/compress/flate"
)

// minEncodedBytes is the length of the shortest run of base64 that is decoded: enough for a web shell of one line.
const minEncodedBytes = 24

// readText decodes the base64 and hexadecimal content of a script. A part is a file or an item nested in one. Each
// decoded container or program becomes a child part of p. All decoded text is joined into one further child part.
func readText(p *Part) error {
	p.Text = stripNULs(p.Data)
	var decoded []byte
	for at := 0; at < len(p.Text); at++ {
		run := base64Run(p.Text[at:])
		at += len(run)
		if len(run) < minEncodedBytes {
			continue
		}
		// The error is ignored, because an extra final digit does not spoil the data before it.
		data, _ := base64.RawStdEncoding.AppendDecode(nil, run)
		// A run of only hexadecimal digits is decoded as hexadecimal instead.
		if len(bytes.TrimLeft(run, "0123456789abcdefABCDEF\r\n")) == 0 {
			data = unhex(run)
		}
		// Inflate the data if the preceding code calls PHP's gzinflate or .NET's DeflateStream.
		const lookBehind = 120
		start := at - len(run)
		before := bytes.ToLower(p.Text[max(0, start-lookBehind):start])
		if bytes.Contains(before, []byte("gzinflate")) || bytes.Contains(before, []byte("deflatestream")) {
			data = p.unpack(flate.NewReader(bytes.NewReader(data))) // reads as much as the size limits allow
		}
		// Collect decoded text, separated by semicolons. Keep binary data only if it is an archive, a document or a
		// program.
		if text := stripNULs(data); isPrintable(text) {
			decoded = append(append(decoded, text...), ';')
		} else if len(data) > 64 && isContainerOrProgram(data) {
			p.addChild(Part{Name: fmt.Sprint("encoded at ", start), Data: data})
		}
	}
	p.addChild(Part{Name: "decoded", Data: decoded})
	return nil
}

// isContainerOrProgram reports whether b is an archive, a document or a program. b must not be empty.
func isContainerOrProgram(b []byte) bool {
	// These are the magic numbers of ELF, ZIP, gzip, RAR, 7z, OLE compound files and PDF.
	for _, magic := range []string{
		"\x7fELF", "PK\x03\x04", "\x1f\x8b\x08", "Rar!", "7z\xbc\xaf", "\xd0\xcf\x11\xe0", "%PDF",
	} {
		if bytes.HasPrefix(b, []byte(magic)) {
			return true
		}
	}
	// The remaining formats are a Windows program and an ISO 9660 image.
	const isoMagicAt = 0x8001
	isWindowsProgram := b[0] == 'M' && peHeader(b) != nil
	return isWindowsProgram || string(clampedSlice(b, isoMagicAt, 5)) == "CD001"
}

// base64Run returns the run of base64 digits at the start of b. The run continues across a line break if the line looks
// like wrapped base64: it has at least 60 digits, and their number is a multiple of four.
func base64Run(b []byte) []byte {
	lineLen := 0
	for i, c := range b {
		switch {
		// Setting bit 0x20 converts a letter to lower case, and '/' directly precedes '0' in ASCII.
		case c|0x20 >= 'a' && c|0x20 <= 'z', c >= '/' && c <= '9', c == '+':
			lineLen++
		// A carriage return at the end of a wrapped line belongs to the run, but is not counted as a digit.
		case c == '\r' && lineLen >= 60:
		case c == '\n' && lineLen >= 60 && lineLen%4 == 0:
			lineLen = 0
		default:
			return b[:i]
		}
	}
	return b
}

// stripNULs removes zero bytes, which converts the ASCII characters of UTF-16 text to ASCII.
func stripNULs(b []byte) []byte {
	if bytes.IndexByte(b, 0) < 0 {
		return b
	}
	return bytes.ReplaceAll(b, []byte{0}, nil)
}

// isPrintable reports whether b has at least 8 bytes, of which at most 5% are not printable ASCII.
func isPrintable(b []byte) bool {
	unprintable := 0
	for _, c := range b {
		isControl := c < ' ' && c != '\n' && c != '\r' && c != '\t'
		if c >= 0x7f || isControl {
			unprintable++
		}
	}
	return len(b) >= 8 && unprintable <= len(b)/20
}
