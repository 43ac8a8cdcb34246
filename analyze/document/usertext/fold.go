package usertext

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// normalizeInvisible drops the invisible marks that copying and pasting introduces, and maps every kind of space to an
// ordinary one.
func normalizeInvisible(r rune) rune {
	switch {
	case r < utf8.RuneSelf:
		return r
	case unicode.In(r, unicode.Cf, unicode.Variation_Selector):
		return -1
	case unicode.IsSpace(r):
		return ' '
	}
	return r
}

const fullWidthOffset = '！' - '!'

// Fold normalizes a value for matching: it converts full-width forms and dashes to ASCII, and removes invisible marks
// and outer spaces. It leaves "。" and "、" alone.
func Fold(s string) string {
	if strutil.IsASCII(s) {
		return strings.TrimSpace(s)
	}
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		switch {
		case r >= '！' && r <= '～':
			return r - fullWidthOffset
		case r >= '‐' && r <= '―', r == '−':
			return '-'
		}
		return normalizeInvisible(r)
	}, s))
}

// FoldName normalizes a name for display. It keeps Chinese punctuation, and removes the spaces that pad Chinese
// characters.
func FoldName(s string) string {
	words := strings.Fields(strings.Map(func(r rune) rune {
		if r >= '０' && r <= 'ｚ' && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
			return r - fullWidthOffset
		}
		return normalizeInvisible(r)
	}, s))
	var b strings.Builder
	for i, word := range words {
		if i > 0 {
			before, _ := utf8.DecodeLastRuneInString(words[i-1])
			if after, _ := utf8.DecodeRuneInString(word); !unicode.Is(unicode.Han, before) ||
				!unicode.Is(unicode.Han, after) {
				b.WriteByte(' ')
			}
		}
		b.WriteString(word)
	}
	return b.String()
}

// requiredMark matches the decorations of a table's column heading: a star, a trailing colon, or a word for "required"
// or "optional" in brackets, in Chinese or English.
var requiredMark = lazyregexp.New(`(?i)[*★☆]|[(\[【](?:必填|选填|可选|非必填|必选|required|optional)项?[)\]】]|:$`)

// Label returns a heading without its markers for required or optional columns.
func Label(s string) string {
	s = Fold(s)
	if strings.ContainsAny(s, "*★☆([【:") {
		s = requiredMark.ReplaceAllString(s, "")
	}
	return FoldName(s)
}

// Heading returns the form in which column headings are compared: the Label in lower case, without separators.
func Heading(s string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" _-.", r) {
			return -1
		}
		return unicode.ToLower(r)
	}, Label(s))
}
