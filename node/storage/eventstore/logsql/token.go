package logsql

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// token is a lexical token of a LogsQL query. Queries are split in the same way as by the storage engine, VictoriaLogs.
type token struct {
	text        string // as written
	start, end  int
	spaceBefore bool // whitespace precedes the token
}

// is reports whether the token is unquoted and equals one of words, ignoring case.
func (t token) is(words ...string) bool {
	for _, w := range words {
		if strings.EqualFold(t.text, w) {
			return true
		}
	}
	return false
}

func (t token) isQuoted() bool { return t.text != "" && strings.IndexByte("\"'`", t.text[0]) >= 0 }

func (t token) isWord() bool {
	r, _ := utf8.DecodeRuneInString(t.text)
	return isWordRune(r) && t.text != ""
}

// value returns the text without quotes.
func (t token) value() string {
	// strconv.Unquote accepts only one character in single quotes, so such strings are decoded here.
	if len(t.text) > 1 && t.text[0] == '\'' {
		var b strings.Builder
		for rest := t.text[1 : len(t.text)-1]; rest != ""; {
			r, _, tail, err := strconv.UnquoteChar(rest, '\'')
			if err != nil {
				return t.text
			}
			b.WriteRune(r)
			rest = tail
		}
		return b.String()
	}
	if s, err := strconv.Unquote(t.text); err == nil && t.isQuoted() {
		return s
	}
	return t.text
}

// isWordRune reports whether r is a letter, a digit or an underscore.
func isWordRune(r rune) bool {
	if r < utf8.RuneSelf {
		isDigit := r >= '0' && r <= '9'
		isLower := r >= 'a' && r <= 'z'
		isUpper := r >= 'A' && r <= 'Z'
		return isLower || isUpper || isDigit || r == '_'
	}
	return r != utf8.RuneError && (unicode.IsLetter(r) || unicode.IsDigit(r))
}

// tokenize splits a query into tokens.
func tokenize(s string) []token {
	var list []token
	space := false
	for i := 0; i < len(s); {
		r, size := utf8.DecodeRuneInString(s[i:])
		switch {
		case unicode.IsSpace(r):
			space = true
			i += size
			continue
		case r == '#': // a comment, to the end of the line
			if n := strings.IndexByte(s[i:], '\n'); n >= 0 {
				i += n + 1
			} else {
				i = len(s)
			}
			continue
		}
		n := tokenLen(s[i:], r, size)
		list = append(list, token{text: s[i : i+n], start: i, end: i + n, spaceBefore: space})
		space = false
		i += n
	}
	return list
}

// tokenLen returns the length in bytes of the token at the start of s. r is the first rune of s, and size is its
// length. A token is a word, a quoted string, a two-character operator, or else a single character. A quote that starts
// no valid string is a single character too.
func tokenLen(s string, r rune, size int) int {
	n := 0
	next, nextSize := r, size
	for n < len(s) && isWordRune(next) {
		n += nextSize
		next, nextSize = utf8.DecodeRuneInString(s[n:])
	}
	if n > 0 {
		return n
	}
	switch r {
	case '"', '`':
		if prefix, err := strconv.QuotedPrefix(s); err == nil {
			return len(prefix)
		}
	case '\'':
		for rest := s[1:]; rest != ""; {
			if rest[0] == '\'' {
				return len(s) - len(rest) + 1
			}
			_, _, tail, err := strconv.UnquoteChar(rest, '\'')
			if err != nil {
				break
			}
			rest = tail
		}
	case '=', '!':
		if strings.HasPrefix(s, "=~") || strings.HasPrefix(s, "!~") || strings.HasPrefix(s, "!=") {
			return 2
		}
	}
	return size
}
