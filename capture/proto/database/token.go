package database

import "bytes"

// kind is the type of a token.
type kind uint8

const (
	end kind = iota
	word
	quoted // a quoted identifier, in any dialect
	stringLiteral
	number
	punctuation
)

// token is a piece of a statement; body is without quotes, upper is the body of a word in upper case.
type token struct {
	kind  kind
	body  []byte
	upper string
	at    int // offset of its first byte, including quotes
	end   int
}

// lexer splits SQL text of any dialect into tokens.
type lexer struct {
	b  []byte
	at int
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
	for l.at < len(l.b) {
		rest := l.b[l.at:]
		switch c := rest[0]; {
		case c <= ' ':
			l.at++
			// "#" begins a comment only before white space. Otherwise it may begin a name, such as #temp in Transact-SQL.
		case bytes.HasPrefix(rest, []byte("--")), c == '#' && (len(rest) == 1 || rest[1] <= ' '):
			n := bytes.IndexByte(rest, '\n')
			if n < 0 {
				n = len(rest)
			}
			l.at += n
		case bytes.HasPrefix(rest, []byte("/*")):
			if len(rest) > 2 && rest[2] == '!' { // MySQL executes the contents of /*! */
				l.at += 3
				for l.at < len(l.b) && l.b[l.at] >= '0' && l.b[l.at] <= '9' {
					l.at++
				}
				continue
			}
			n := bytes.Index(rest[2:], []byte("*/"))
			if n < 0 {
				l.at = len(l.b)
				return
			}
			l.at += n + 4
		case bytes.HasPrefix(rest, []byte("*/")):
			l.at += 2
		default:
			return
		}
	}
}

// next returns the next token.
func (l *lexer) next() token {
	l.skipBlank()
	if l.at >= len(l.b) {
		return token{kind: end, at: len(l.b), end: len(l.b)}
	}
	start := l.at
	switch c := l.b[start]; {
	case c == '\'':
		return l.readQuoted(stringLiteral, '\'')
	case c == '"':
		return l.readQuoted(quoted, '"')
	case c == '`':
		return l.readQuoted(quoted, '`')
	case c == '[' && l.atBracketedIdentifier():
		return l.readQuoted(quoted, ']')
	case isWordByte(c):
		for l.at < len(l.b) && isWordByte(l.b[l.at]) {
			l.at++
		}
		body := l.b[start:l.at]
		k := word
		if c >= '0' && c <= '9' {
			k = number
		}
		const maxKeywordBytes = 32
		upper := string(bytes.ToUpper(body[:min(len(body), maxKeywordBytes)]))
		return token{kind: k, body: body, upper: upper, at: start, end: l.at}
	}
	l.at++
	return token{kind: punctuation, body: l.b[start:l.at], at: start, end: l.at}
}

// atBracketedIdentifier reports whether the current "[" begins a Transact-SQL identifier rather than an array index.
func (l *lexer) atBracketedIdentifier() bool {
	if l.at+1 >= len(l.b) {
		return false
	}
	return isIdentifierStart(l.b[l.at+1])
}

// readQuoted reads up to the closing quote. A quote is escaped by doubling it, or in string literals also by a
// backslash.
func (l *lexer) readQuoted(k kind, closing byte) token {
	start := l.at
	l.at++
	var body []byte
	for l.at < len(l.b) {
		c := l.b[l.at]
		l.at++
		switch {
		case c == '\\' && closing == '\'' && l.at < len(l.b):
			c = l.b[l.at]
			l.at++
		case c == closing && l.at < len(l.b) && l.b[l.at] == closing:
			l.at++
		case c == closing:
			return token{kind: k, body: body, at: start, end: l.at}
		}
		body = append(body, c)
	}
	return token{kind: k, body: body, at: start, end: l.at}
}
