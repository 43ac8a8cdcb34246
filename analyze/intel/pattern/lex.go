package pattern

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"fengsui/internal/lazyregexp"
)

// lexer splits a STIX pattern into tokens. A word or a symbol is a Literal without a Kind, and the end of input is the
// zero Literal.
type lexer struct {
	text       string
	start, end int // offsets of the current token in text
	token      Literal
	err        error
}

// fail records the first error and skips to the end of input.
func (l *lexer) fail(reason string) {
	if l.err == nil {
		l.err = fmt.Errorf("column %d: %s", l.start+1, reason)
	}
	l.token = Literal{}
	l.end = len(l.text)
}

// next reads the next token into l.token.
func (l *lexer) next() {
	rest := skipBlank(l.text[l.end:])
	l.start = len(l.text) - len(rest)
	switch firstTwo := rest[:min(2, len(rest))]; {
	case rest == "":
		l.emit(noKind, 0)
	case rest[0] == '\'':
		l.quoted(String, l.start+1)
	case firstTwo == "t'", firstTwo == "h'", firstTwo == "b'":
		// The prefix letter of a time, hex or binary literal is also the value of its Kind.
		l.quoted(Kind(rest[0]), l.start+2)
	case isLetter(rune(rest[0])):
		afterWord := strings.TrimLeftFunc(rest, isWordRune)
		l.emit(noKind, len(rest)-len(afterWord))
		if l.token.Text == "true" || l.token.Text == "false" {
			l.token.Kind = Bool
		}
	case slices.Contains([]string{"==", "!=", "<>", "<=", ">="}, firstTwo):
		l.emit(noKind, len(firstTwo))
	default:
		l.numberOrSymbol(rest)
	}
}

// emit makes the next size bytes the current token.
func (l *lexer) emit(kind Kind, size int) {
	l.end = l.start + size
	l.token = Literal{Kind: kind, Text: l.text[l.start:l.end]}
}

// noKind is the Kind of a token that is not a constant: a word, a symbol or the end of input.
const noKind Kind = 0

var numberPrefix = lazyregexp.New(`^[+-]?(\d*\.\d+|0|[1-9]\d*)`)

func (l *lexer) numberOrSymbol(rest string) {
	// Give the regular expression only the leading bytes that can be part of a number.
	afterNumber := strings.TrimLeft(rest, "+-.0123456789")
	n := numberPrefix.FindString(rest[:len(rest)-len(afterNumber)])
	switch {
	case n == "":
		// Anything else is a symbol of one byte.
		l.emit(noKind, 1)
	case strings.Contains(n, "."):
		l.emit(Float, len(n))
	default:
		l.emit(Int, len(n))
	}
}

// isLetter reports whether r can begin a word: it is an ASCII letter or an underscore.
func isLetter(r rune) bool { return r == '_' || (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z') }

// isWordRune reports whether r can continue a word.
func isWordRune(r rune) bool { return isLetter(r) || r == '-' || (r >= '0' && r <= '9') }

// skipBlank skips space and comments.
func skipBlank(s string) string {
	for {
		s = strings.TrimLeftFunc(s, unicode.IsSpace)
		switch {
		case strings.HasPrefix(s, "//"):
			_, s, _ = strings.Cut(s, "\n")
		case strings.HasPrefix(s, "/*") && strings.Contains(s[2:], "*/"):
			_, s, _ = strings.Cut(s[2:], "*/")
		default:
			return s
		}
	}
}

// quoted reads a quoted literal. from is the offset just after the opening quote.
func (l *lexer) quoted(kind Kind, from int) {
	var text []byte
	for i := from; i < len(l.text); i++ {
		switch l.text[i] {
		case '\'':
			l.token = Literal{Kind: kind, Text: string(text)}
			l.end = i + 1
			if !l.token.valid() {
				l.fail("the value is not what its prefix says")
			}
			return
		case '\\':
			i++
			validEscape := i < len(l.text) && (l.text[i] == '\\' || l.text[i] == '\'')
			if !validEscape {
				l.fail("a backslash must be doubled")
				return
			}
		}
		text = append(text, l.text[i])
	}
	l.fail("the quote has no end")
}

// valid reports whether the text of a time, hex or binary literal is well formed. Other kinds are always valid.
func (l Literal) valid() bool {
	var err error
	switch l.Kind {
	case Time:
		// Accept a leap second, which time.Parse rejects.
		_, err = time.Parse("2006-01-02T15:04:05Z", strings.Replace(l.Text, "23:59:60", "23:59:59", 1))
	case Hex:
		_, err = hex.DecodeString(l.Text)
	case Binary:
		_, err = base64.StdEncoding.DecodeString(l.Text)
	}
	return err == nil
}
