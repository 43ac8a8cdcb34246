package software

import (
	"cmp"
	"strings"
)

// Compare orders two versions of the form [epoch:]version[-release] as the package manager does.
func (f Format) Compare(a, b string) int {
	comparePart := compareDeb
	if f == RPM {
		comparePart = compareRPM
	}
	epochA, versionA, releaseA := splitVersion(a)
	epochB, versionB, releaseB := splitVersion(b)
	return cmp.Or(compareNumbers(epochA, epochB), comparePart(versionA, versionB), comparePart(releaseA, releaseB))
}

func splitVersion(s string) (epoch, version, release string) {
	if head, rest, ok := strings.Cut(s, ":"); ok {
		epoch, s = head, rest
	}
	if i := strings.LastIndexByte(s, '-'); i >= 0 {
		return epoch, s[:i], s[i+1:]
	}
	return epoch, s, ""
}

func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

// cutRun removes the leading bytes that satisfy class from *s, and returns them.
func cutRun(s *string, class func(byte) bool) (run string) {
	n := 0
	for n < len(*s) && class((*s)[n]) {
		n++
	}
	run = (*s)[:n]
	*s = (*s)[n:]
	return run
}

// compareNumbers compares decimal numbers of any length.
func compareNumbers(a, b string) int {
	a = strings.TrimLeft(a, "0")
	b = strings.TrimLeft(b, "0")
	return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
}

// compareDeb follows deb-version(7): a tilde sorts before the end, letters before other signs.
func compareDeb(a, b string) int {
	weight := func(s string, i int) int {
		switch {
		case i >= len(s):
			return 0
		case s[i] == '~':
			return -1
		case isLetter(s[i]):
			return int(s[i])
		}
		return int(s[i]) + 256
	}
	nonDigit := func(c byte) bool { return !isDigit(c) }
	for a != "" || b != "" {
		x := cutRun(&a, nonDigit)
		y := cutRun(&b, nonDigit)
		for i := range max(len(x), len(y)) {
			if c := cmp.Compare(weight(x, i), weight(y, i)); c != 0 {
				return c
			}
		}
		if c := compareNumbers(cutRun(&a, isDigit), cutRun(&b, isDigit)); c != 0 {
			return c
		}
	}
	return 0
}

// compareRPM follows rpm-version(7): separators do not count, and segments of different kinds sort by kind.
func compareRPM(a, b string) int {
	// The kinds of segment, in ascending order.
	const tilde, end, caret, word, number = 0, 1, 2, 3, 4
	next := func(s *string) (kind int, segment string) {
		cutRun(s, func(c byte) bool { return !isDigit(c) && !isLetter(c) && c != '~' && c != '^' })
		if *s == "" {
			return end, ""
		}
		switch first := (*s)[0]; {
		case isDigit(first):
			return number, cutRun(s, isDigit)
		case isLetter(first):
			return word, cutRun(s, isLetter)
		case first == '~':
			kind = tilde
		default:
			kind = caret
		}
		*s = (*s)[1:]
		return kind, ""
	}
	for {
		kindA, x := next(&a)
		kindB, y := next(&b)
		compare := strings.Compare
		if kindA == number {
			compare = compareNumbers
		}
		if c := cmp.Or(cmp.Compare(kindA, kindB), compare(x, y)); c != 0 || kindA == end {
			return c
		}
	}
}
