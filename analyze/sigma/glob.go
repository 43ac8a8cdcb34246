package sigma

import (
	"strings"
	"unicode/utf8"

	"fengsui/analyze/sigma/rule"
)

// glob reports whether v consists of the pieces with any text between them. rule.AnyOne in a piece matches any one
// character.
func glob(pieces []string, v []byte) bool {
	last := len(pieces) - 1
	n := matchPrefix(pieces[0], v)
	if n < 0 {
		return false
	}
	v = v[n:]
	if last == 0 {
		return len(v) == 0
	}
	for _, p := range pieces[1:last] {
		at, n := findPiece(p, v)
		if at < 0 {
			return false
		}
		v = v[at+n:]
	}
	return matchSuffix(pieces[last], v)
}

// matchPrefix returns the number of bytes that the piece matches at the start of v, or -1 if it does not match.
func matchPrefix(piece string, v []byte) int {
	at := 0
	for i := 0; i < len(piece); i++ {
		switch {
		case at >= len(v):
			return -1
		case piece[i] == rule.AnyOne:
			_, size := utf8.DecodeRune(v[at:])
			at += size
		case piece[i] != v[at]:
			return -1
		default:
			at++
		}
	}
	return at
}

// findPiece returns the offset and length of the first match of the piece.
func findPiece(piece string, v []byte) (at, size int) {
	if strings.IndexByte(piece, rule.AnyOne) < 0 {
		return strings.Index(unsafeString(v), piece), len(piece)
	}
	for at <= len(v) {
		if piece[0] != rule.AnyOne { // skip to the next possible start
			next := strings.IndexByte(unsafeString(v[at:]), piece[0])
			if next < 0 {
				return -1, 0
			}
			at += next
		}
		if n := matchPrefix(piece, v[at:]); n >= 0 {
			return at, n
		}
		_, size := utf8.DecodeRune(v[at:])
		at += max(size, 1)
	}
	return -1, 0
}

// matchSuffix reports whether v ends with the piece.
func matchSuffix(piece string, v []byte) bool {
	if strings.IndexByte(piece, rule.AnyOne) < 0 {
		return len(v) >= len(piece) && string(v[len(v)-len(piece):]) == piece
	}
	at := len(v)
	for i := len(piece) - 1; i >= 0; i-- {
		switch {
		case at == 0:
			return false
		case piece[i] == rule.AnyOne:
			_, size := utf8.DecodeLastRune(v[:at])
			at -= size
		case piece[i] != v[at-1]:
			return false
		default:
			at--
		}
	}
	return true
}
