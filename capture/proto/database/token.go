package database

import "bytes"

// kind is the type of a token.
type kind uint8

const (
	endOfInput kind = iota
	word
	quotedIdentifier // a quoted identifier, in any dialect
	stringLiteral
	number
	punctuation
)

// token is a piece of a statement. body is its text without quotes. For a word or number, upper is the start of body in
// upper case, which is enough to compare it with keywords.
type token struct {
	kind  kind
	body  []byte
	upper string
	start int // offset of its first byte, including quotes
	end   int
}

// lexer splits SQL text of any dialect into tokens.
type lexer struct {
	text []byte
	pos  int
}

func isWordByte(c byte) bool {
	return isIdentifierStart(c) || (c >= '0' && c <= '9') || c == '$' || c == '#' || c == '@'
}

// isIdentifierStart reports whether c is a letter, an underscore, or part of a non-ASCII character.
func isIdentifierStart(c byte) bool {
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80
}

// skipBlank skips white space and comments.
func (l *lexer) skipBlank() {
	for l.pos < len(l.text) {
		rest := l.text[l.pos:]
		switch c := rest[0]; {
		case c <= ' ':
			l.pos++
		// "#" begins a comment only before white space. Otherwise it may begin a name, such as #temp in Transact-SQL.
		case bytes.HasPrefix(rest, []byte("--")), c == '#' && (len(rest) == 1 || rest[1] <= ' '):
			n := bytes.IndexByte(rest, '\n')
			if n < 0 {
				n = len(rest)
			}
			l.pos += n
		case bytes.HasPrefix(rest, []byte("/*")):
			// MySQL executes /*! */, so skip only the marker and its version number
			if len(rest) > 2 && rest[2] == '!' {
				l.pos += 3
				for l.pos < len(l.text) && l.text[l.pos] >= '0' && l.text[l.pos] <= '9' {
					l.pos++
				}
				continue
			}
			n := bytes.Index(rest[2:], []byte("*/"))
			if n < 0 {
				l.pos = len(l.text)
				return
			}
			l.pos += n + 4
		// This is the end of a /*! comment, whose contents were read as tokens.
		case bytes.HasPrefix(rest, []byte("*/")):
			l.pos += 2
		default:
			return
		}
	}
}

// next returns the next token.
func (l *lexer) next() token {
	l.skipBlank()
	if l.pos >= len(l.text) {
		return token{kind: endOfInput, start: len(l.text), end: len(l.text)}
	}
	start := l.pos
	switch c := l.text[start]; {
	case c == '\'':
		return l.readQuoted(stringLiteral, '\'')
	case c == '"':
		return l.readQuoted(quotedIdentifier, '"')
	case c == '`':
		return l.readQuoted(quotedIdentifier, '`')
	case c == '[' && l.atBracketedIdentifier():
		return l.readQuoted(quotedIdentifier, ']')
	case isWordByte(c):
		for l.pos < len(l.text) && isWordByte(l.text[l.pos]) {
			l.pos++
		}
		body := l.text[start:l.pos]
		k := word
		if c >= '0' && c <= '9' {
			k = number
		}
		const maxKeywordBytes = 32
		upper := string(bytes.ToUpper(body[:min(len(body), maxKeywordBytes)]))
		return token{kind: k, body: body, upper: upper, start: start, end: l.pos}
	}
	l.pos++
	return token{kind: punctuation, body: l.text[start:l.pos], start: start, end: l.pos}
}

// atBracketedIdentifier reports whether the current "[" begins a Transact-SQL identifier rather than an array index.
func (l *lexer) atBracketedIdentifier() bool {
	if l.pos+1 >= len(l.text) {
		return false
	}
	return isIdentifierStart(l.text[l.pos+1])
}

// readQuoted reads up to the closing quote. A quote is escaped by doubling it, or in string literals also by a
// backslash.
func (l *lexer) readQuoted(k kind, closing byte) token {
	start := l.pos
	l.pos++
	var body []byte
	for l.pos < len(l.text) {
		c := l.text[l.pos]
		l.pos++
		switch {
		case c == '\\' && closing == '\'' && l.pos < len(l.text):
			c = l.text[l.pos]
			l.pos++
		// A doubled quote stands for one quote, which is appended below.
		case c == closing && l.pos < len(l.text) && l.text[l.pos] == closing:
			l.pos++
		case c == closing:
			return token{kind: k, body: body, start: start, end: l.pos}
		}
		body = append(body, c)
	}
	return token{kind: k, body: body, start: start, end: l.pos}
}
