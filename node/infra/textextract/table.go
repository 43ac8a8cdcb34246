package textextract

import (
	"bytes"
	"strings"

	"fengsui/analyze/personal"
	"fengsui/internal/lazyregexp"
)

// wrapLinesMax is the number of lines of a cell over which a number may wrap.
const wrapLinesMax = 5

// cellText puts a cell's text on one line. A personal number, such as an identity card number, is joined again if line
// breaks have split it. Two separate numbers stay separate.
func cellText(text string) string {
	if !strings.ContainsAny(text, " \t\r\n\v") {
		return text
	}
	words := strings.Fields(text)
	var out strings.Builder
	for i := 0; i < len(words); i++ {
		// Chinese text wraps without a space: the heading 身份证号 (identity card number) may wrap after 身份. Words are
		// therefore joined without a space, with two exceptions. The space stays between ASCII words. It also stays
		// between all words of a text that is too long to be one wrapped heading or value.
		if i > 0 {
			previous := words[i-1]
			betweenASCII := isASCII(previous[len(previous)-1]) && isASCII(words[i][0])
			longText := len(words) > 2*wrapLinesMax
			if betweenASCII || longText {
				out.WriteByte(' ')
			}
		}
		out.WriteString(words[i])
		// Extend the word's trailing digits with the leading digits of the next words. lastJoined is the index of the
		// final word of the longest personal number found in this way, or i if there is none.
		lastJoined := i
		number := trailingDigits(words[i])
		for n := 1; number != "" && n < wrapLinesMax && i+n < len(words); n++ {
			nextDigits := leadingDigits(words[i+n])
			number += nextDigits
			if nextDigits != "" && isPersonalNumber(number) {
				lastJoined = i + n
			}
			// The number cannot continue past a word that has other characters after its digits.
			if nextDigits != words[i+n] {
				break
			}
		}
		out.WriteString(strings.Join(words[i+1:lastJoined+1], ""))
		i = lastJoined
	}
	return out.String()
}

func isASCII(c byte) bool { return c < 0x80 }

func trailingDigits(s string) string { return s[len(strings.TrimRight(s, "0123456789")):] }

// leadingDigits returns the digits at the start of s. It includes the X of an identity card number, and the digits that
// follow it in a disability card number.
func leadingDigits(s string) string {
	n := len(s) - len(strings.TrimLeft(s, "0123456789"))
	if n < len(s) && (s[n] == 'x' || s[n] == 'X') {
		n = len(s) - len(strings.TrimLeft(s[n+1:], "0123456789"))
	}
	return s[:n]
}

// isPersonalNumber reports whether digits have the form of a personal number. Some forms, such as old identity card
// numbers, count as personal data only under a matching column heading. They are accepted here too, because the heading
// is checked later, after the digits are joined.
func isPersonalNumber(digits string) bool {
	kind, _ := personal.Form(digits)
	return kind != ""
}

// brokenCell matches the start of a table cell that holds groups of digits separated by spaces.
var brokenCell = lazyregexp.New(`(?m)(?:^|\t) *\d{4,17}(?: +[\dXx]{1,14}){1,4} *`)

// joinInCells joins split numbers in the tables of flattened HTML, as cellText does.
func joinInCells(text []byte) []byte {
	if bytes.IndexByte(text, '\t') < 0 {
		return text
	}
	return brokenCell.ReplaceAllFunc(text, func(cell []byte) []byte {
		if joined := bytes.ReplaceAll(cell, []byte(" "), nil); isPersonalNumber(string(joined)) {
			return joined
		}
		return cell
	})
}
