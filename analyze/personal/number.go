package personal

import (
	"bytes"
	"net/netip"
)

const (
	digitsMin = 11
	digitsMax = 20
)

// number is a long standalone run of digits, or a passport's letters and digits. It occupies text[from:to].
type number struct {
	from, to   int
	digitCount int
	digits     [digitsMax]byte // without separators and country code
}

func (n *number) bytes() []byte { return n.digits[:n.digitCount] }

// groupings are the usual digit groups of long numbers, longest first. It is read-only.
var groupings = [][]int{{4, 4, 4, 4, 3}, {4, 4, 4, 4}, {6, 4, 4, 4}, {6, 8, 4}, {3, 4, 4}, {6, 13}}

// thousands are the groups of a phone number that a spreadsheet has taken for an amount. It is read-only.
var thousands = [][]int{{2, 3, 3, 3}}

// nextNumber finds the first number at or after the offset at.
func nextNumber(text []byte, at int) (n number, ok bool) {
	for ; at < len(text); at++ {
		if !isDigit(text[at]) {
			continue
		}
		from := at
		at = endOfDigits(text, at)
		to := at
		switch size := to - from; {
		// A Chinese identity card number has 18 characters, of which the last may be X. A disability certificate's
		// number appends two more digits. After an X, the run has ended too early, so include those two digits.
		case size == 18 && endOfDigits(text, to) == to+2:
			to += 2
		case size >= digitsMin && size <= digitsMax: // a run of this length needs no adjustment
		// A passport number is E or G with eight digits, or E and a letter with seven.
		case size == 8 && from >= 1 && (text[from-1] == 'E' || text[from-1] == 'G'):
			from--
		case size == 7 && from >= 2 && text[from-2] == 'E' && isLetter(text[from-1]):
			from -= 2
		// A spreadsheet writes a phone number as 1.3912340001E+10.
		case size == 1 && hasPhoneExponent(text[to:]):
			to += len(".3912340001E+10")
		default:
			// The run may be the first group of a number that is written with spaces or hyphens. If it is not,
			// endOfGroups returns 0, and the search continues after the run.
			to = endOfGroups(text, from, to)
			if to == 0 {
				continue
			}
		}
		if !isStandalone(text, from, to) {
			continue
		}
		n.from = from
		n.to = to
		digits := bytes.TrimSuffix(bytes.TrimSuffix(text[from:to], []byte("E+10")), []byte("e+10"))
		// Strip China's country code from a mobile phone number, which has exactly digitsMin digits without it.
		if prefixLen := len(digits) - digitsMin; prefixLen > 0 {
			prefix := digits[:prefixLen]
			if string(prefix) == "86" || string(prefix) == "0086" {
				digits = digits[prefixLen:]
			}
		}
		for _, c := range digits {
			if isDigit(c) || isLetter(c) {
				n.digits[n.digitCount] = c
				n.digitCount++
			}
		}
		return n, true
	}
	return n, false
}

func hasPhoneExponent(rest []byte) bool {
	const end = len(".3912340001")
	return len(rest) >= end+4 && rest[0] == '.' && endOfDigits(rest, 1) == end && bytes.EqualFold(rest[end:end+4], []byte("e+10"))
}

// endOfDigits returns the end of a run of digits. It includes one trailing X, which can be the check character of an
// identity number.
func endOfDigits(text []byte, at int) int {
	for at < len(text) && isDigit(text[at]) {
		at++
	}
	if at < len(text) && (text[at] == 'x' || text[at] == 'X') {
		at++
	}
	return at
}

// endOfGroups returns the end of a grouped number whose first group is text[from:to]. It returns 0 if the text there
// matches none of the groupings.
func endOfGroups(text []byte, from, to int) int {
	if to == len(text) {
		return 0
	}
	separator := text[to]
	candidates := groupings
	switch {
	case to-from == 2 && bytes.IndexByte([]byte(" ,.'"), separator) >= 0:
		candidates = thousands
	case separator != ' ' && separator != '-':
		return 0
	}
next:
	for _, sizes := range candidates {
		if sizes[0] != to-from {
			continue
		}
		end := to
		for _, size := range sizes[1:] {
			// Every group follows the same separator, and only the last group may end in X.
			hasSeparator := end < len(text) && text[end] == separator && isDigit(text[end-1])
			if !hasSeparator || endOfDigits(text, end+1) != end+1+size {
				continue next
			}
			end += 1 + size
		}
		if separator == '.' && isAddress(text[from:end]) {
			return 0
		}
		return end
	}
	return 0
}

func isAddress(text []byte) bool {
	_, err := netip.ParseAddr(string(text))
	return err == nil
}

// isStandalone reports whether text[from:to] is neither part of a word, a hash or a fraction, nor an amount of money.
func isStandalone(text []byte, from, to int) bool {
	before, after := text[:from], text[to:]
	if from > 0 && (isLetter(text[from-1]) || isDigit(text[from-1])) {
		return false
	}
	followsDecimalPoint := bytes.HasSuffix(before, []byte(".")) && from > 1 && isDigit(text[from-2])
	if followsDecimalPoint {
		return false
	}
	if bytes.HasPrefix(after, []byte("元")) { // yuan
		return false
	}
	if len(after) == 0 {
		return true
	}
	if isLetter(after[0]) || isDigit(after[0]) {
		return false
	}
	hasFraction := after[0] == '.' && len(after) > 1 && isDigit(after[1])
	// A program that took the column for numbers adds .0 to each, where an amount would have two decimals.
	isWholeNumber := hasFraction && after[1] == '0' && (len(after) == 2 || !isDigit(after[2]))
	return !hasFraction || isWholeNumber
}
