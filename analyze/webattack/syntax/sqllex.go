package syntax

import "strings"

// These are the kinds of SQL tokens. The kind of a punctuation token is the character itself.
const (
	tokenEnd        = 0
	tokenNumber     = 'n'
	tokenString     = 's'
	tokenWord       = 'w'
	tokenQuotedName = 'q' // in back quotes or brackets
	tokenVariable   = 'v'
	tokenOperator   = 'o'
	tokenBad        = 'x'
)

// sqlLexer tokenizes lower-case text in the union of the MySQL, SQL Server, Oracle, PostgreSQL and SQLite dialects. s
// is the input. kind and text describe the current token, and pos is the offset after it.
type sqlLexer struct {
	s    string
	pos  int
	kind byte
	text string

	trailingComment int  // offset of the comment that runs to the end of the input, or 0
	versioned       bool // inside or after MySQL's /*! … */, whose content is executed
	unclosed        bool // the last string has no closing quote; in an injection, the application's query supplies it
}

// skipSpace skips white space, including no-break spaces, and comments. MySQL executes the content of /*! … */, so only
// the delimiters and the version number of such a comment are skipped.
func (l *sqlLexer) skipSpace() {
	// A no-break space is 0xa0 in Latin-1, and 0xc2 0xa0 in UTF-8.
	for s := l.s; l.pos < len(s); {
		switch c, rest := s[l.pos], s[l.pos:]; {
		case isBlank(c) || c == 0xa0 || c == 0xc2 && byteAt(rest, 1) == 0xa0:
			l.pos++
		case c == '/' && strings.HasPrefix(rest, "/*!"):
			l.pos = l.pos + 3
			l.versioned = true
			// A version number has at least five digits.
			if end := skipWhile(s, l.pos, isDigit); end-l.pos >= 5 {
				l.pos = end
			}
		case c == '*' && l.versioned && byteAt(rest, 1) == '/':
			l.pos += 2
		case c == '/' && byteAt(rest, 1) == '*':
			l.skipComment(2, "*/")
		case isDigit(c) && strings.HasPrefix(rest[1:], ".e") && oneOf(byteAt(rest, 3), "(),."):
			// MySQL ignores a malformed number such as "1.e" before punctuation, so it acts as white space.
			l.pos += 3
		case c == '#', c == '-' && byteAt(rest, 1) == '-':
			l.skipComment(1, "\n")
		default:
			return
		}
	}
}

// skipComment skips a comment up to and including terminator, or to the end of the input. The search for terminator
// starts openerLen bytes into the comment.
func (l *sqlLexer) skipComment(openerLen int, terminator string) {
	begin := l.pos
	if n := strings.Index(l.s[begin+openerLen:], terminator); n >= 0 {
		l.pos += openerLen + n + len(terminator)
	} else {
		l.pos = len(l.s)
	}
	if l.pos == len(l.s) {
		l.trailingComment = begin
	}
}

// isSQLWordByte reports whether c can occur in an identifier. Non-ASCII bytes can, except those of a no-break space.
func isSQLWordByte(c byte) bool {
	return isWordByte(c) || c == '$' || c >= 0x80 && c != 0xa0 && c != 0xc2
}
func isHexDigit(c byte) bool { return isDigit(c) || c >= 'a' && c <= 'f' }

// next advances to the next token.
func (l *sqlLexer) next() {
	l.skipSpace()
	s, i := l.s, l.pos
	if i >= len(s) {
		l.kind = tokenEnd
		l.text = ""
		return
	}
	end := i + 1
	switch c := s[i]; {
	case c == '\'' || c == '"':
		l.kind, end = tokenString, l.stringEnd(i)
	// A number may begin with a dot, except after a word, where the dot qualifies a name. l.kind is still the kind of
	// the previous token.
	case isDigit(c) || c == '.' && isDigit(byteAt(s, end)) && l.kind != tokenWord:
		l.kind, end = tokenNumber, numberEnd(s, i)
	// \N is MySQL's NULL.
	case c == '\\' && byteAt(s, end) == 'n':
		l.kind = tokenNumber
		end = end + 1
	// $$…$$ is a PostgreSQL string.
	case c == '$' && byteAt(s, end) == '$':
		l.kind = tokenString
		end = len(s)
		if n := strings.Index(s[i+2:], "$$"); n >= 0 {
			end = i + len("$$") + n + len("$$")
		}
	case isSQLWordByte(c):
		l.kind, end = tokenWord, skipWhile(s, i, isSQLWordByte)
	case c == '`' || c == '[':
		l.kind = tokenBad
		// The closing quote or bracket must be within the next 64 bytes.
		if n := strings.IndexAny(substring(s, end, 64), "`]"); n >= 0 {
			l.kind = tokenQuotedName
			end = end + n + 1
		}
	case c == '@':
		l.kind, end = tokenVariable, skipWhile(s, end, func(c byte) bool {
			return isWordByte(c) || c == '@' || c == '.'
		})
	case oneOf(c, "(),;.{}"):
		l.kind = c
	case oneOf(c, "=<>!|&+-*/%^~:"):
		l.kind = tokenOperator
		for _, operator := range [...]string{
			"<=>", "->>", "<=", ">=", "<>", "!=", "==", "||", "&&", "::", ":=", "<<", ">>", "->",
		} {
			if strings.HasPrefix(s[i:], operator) {
				end = i + len(operator)
				break
			}
		}
	default:
		l.kind = tokenBad
	}
	l.text = s[i:end]
	l.pos = end
}

// stringEnd returns the index after the string that begins at i. A doubled quote does not end the string. A doubled
// backslash is skipped as a pair, but a backslash does not escape a quote.
func (l *sqlLexer) stringEnd(i int) int {
	s, quote := l.s, l.s[i]
	for i++; i < len(s); i++ {
		if s[i] == quote {
			if byteAt(s, i+1) != quote {
				return i + 1
			}
			i++
		} else if s[i] == '\\' && i+2 < len(s) && s[i+1] == '\\' {
			i++
		}
	}
	l.unclosed = true
	return len(s)
}

func numberEnd(s string, i int) int {
	if s[i] == '0' && oneOf(byteAt(s, i+1), "xb") && isHexDigit(byteAt(s, i+2)) {
		return skipWhile(s, i+2, isHexDigit)
	}
	i = skipWhile(s, i, isDigit)
	if byteAt(s, i) == '.' {
		i = skipWhile(s, i+1, isDigit)
	}
	if byteAt(s, i) == 'e' && isDigit(byteAt(s, i+1)) {
		i = skipWhile(s, i+1, isDigit)
	}
	return i
}

// accept consumes the current token if it is one of texts, and reports whether it did.
func (l *sqlLexer) accept(texts ...string) bool {
	for _, t := range texts {
		if l.text == t {
			l.next()
			return true
		}
	}
	return false
}

// peek returns the text of the next token.
func (l *sqlLexer) peek() string {
	ahead := *l
	ahead.next()
	return ahead.text
}
