// Package strutil holds the functions on text that several folders need and the standard library lacks. It imports
// nothing of the project, so that every package may use it.
package strutil

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Text is a string or its bytes.
type Text interface{ string | []byte }

// ContainsAny reports whether s contains one of the parts.
func ContainsAny(s string, parts ...string) bool {
	for _, part := range parts {
		if strings.Contains(s, part) {
			return true
		}
	}
	return false
}

// HasAnyPrefix reports whether s begins with one of the prefixes.
func HasAnyPrefix(s string, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if strings.HasPrefix(s, prefix) {
			return true
		}
	}
	return false
}

// IsASCII reports whether s has only ASCII characters.
func IsASCII[T Text](s T) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// HexDigit returns the value of a hexadecimal digit, and whether c is one.
func HexDigit(c byte) (byte, bool) {
	switch lower := c | 0x20; {
	case '0' <= c && c <= '9':
		return c - '0', true
	case 'a' <= lower && lower <= 'f':
		return lower - 'a' + 10, true
	}
	return 0, false
}

// Shorten cuts a text that is longer than maxBytes, and marks the cut with an ellipsis, which comes on top. It drops
// invalid UTF-8 from such a text, and so also half a character at the cut.
func Shorten(s string, maxBytes int) string {
	if len(s) <= maxBytes {
		return s
	}
	return strings.ToValidUTF8(s[:maxBytes], "") + "…"
}

// Truncate cuts s to at most maxBytes. It splits no character, unless s is not valid UTF-8 there.
func Truncate[T Text](s T, maxBytes int) T {
	if len(s) <= maxBytes {
		return s
	}
	end := maxBytes
	for end > max(maxBytes-utf8.UTFMax+1, 0) && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end]
}

// DecodeUTF16LE converts little-endian UTF-16 to UTF-8. It ignores an odd last byte, and replaces lone surrogates.
func DecodeUTF16LE(b []byte) string {
	units := make([]uint16, len(b)/2)
	for i := range units {
		units[i] = binary.LittleEndian.Uint16(b[2*i:])
	}
	return string(utf16.Decode(units))
}

// EditDistance counts the insertions, deletions, substitutions and adjacent transpositions between two names. Long
// names are truncated, because they are not typos.
func EditDistance(a, b string) int {
	const longest = 64
	a = a[:min(len(a), longest)]
	b = b[:min(len(b), longest)]
	prevPrev := make([]int, len(b)+1)
	prev := make([]int, len(b)+1)
	row := make([]int, len(b)+1)
	for j := range prev {
		prev[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			row[j] = min(prev[j]+1, row[j-1]+1, prev[j-1]+cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], prevPrev[j-2]+1)
			}
		}
		prevPrev, prev, row = prev, row, prevPrev
	}
	return prev[len(b)]
}

// ColumnName returns the spreadsheet name of a column: A for 0, and AA for 26.
func ColumnName(i int) string {
	if i < 0 {
		return ""
	}
	return ColumnName(i/26-1) + string(rune('A'+i%26))
}
