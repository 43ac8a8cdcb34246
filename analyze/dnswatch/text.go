package dnswatch

import (
	"encoding/base32"
	"encoding/hex"
	"strings"
)

// minTextLabelLen is the length from which a random label is unlikely to decode to text by chance.
const minTextLabelLen = 16

var unpaddedBase32 = base32.StdEncoding.WithPadding(base32.NoPadding)

// findEncodedText returns the labels that are text in hexadecimal or Base32, joined together. The identifiers in the
// host names of cloud services are just as long, but decode to random bytes.
func findEncodedText(name string) string {
	var text strings.Builder
	for label := range strings.FieldsFuncSeq(name, func(r rune) bool { return r == '.' || r == '-' || r == '_' }) {
		if len(label) >= minTextLabelLen && isText(decodeLabel(label)) {
			text.WriteString(label)
		}
	}
	return text.String()
}

// decodeLabel returns the bytes that a label encodes, or nil.
func decodeLabel(label string) []byte {
	// A number is no text, although many pairs of digits are the codes of letters.
	if strings.Trim(label, "0123456789") == "" {
		return nil
	}
	// Data is cut into labels anywhere, so an incomplete last unit is left out.
	const hexUnit, base32Unit = 2, 8
	data, err := hex.DecodeString(label[:len(label)-len(label)%hexUnit])
	if err == nil {
		return data
	}
	data, err = unpaddedBase32.DecodeString(strings.ToUpper(label[:len(label)-len(label)%base32Unit]))
	if err != nil {
		return nil
	}
	return data
}

// isText reports whether data is printable ASCII, and more than another identifier in hexadecimal.
func isText(data []byte) bool {
	for _, b := range data {
		if (b < ' ' || b > '~') && b != '\t' && b != '\r' && b != '\n' {
			return false
		}
	}
	return !isHex(strings.ReplaceAll(strings.ToLower(string(data)), "-", ""))
}
