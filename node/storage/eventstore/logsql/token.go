package logsql

import (
	"slices"
	"strconv"
	"strings"
	"sync"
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

// isStrayQuote reports whether the token is a quote without its partner.
func (t token) isStrayQuote() bool {
	return t.is(`"`, "'", "`", "“", "”", "‘", "’", "「", "」")
}

// isValidString reports whether the token is a quoted text with only those escapes that the engine knows.
func (t token) isValidString() bool {
	return t.isQuoted() && len(t.text) > 1 && tokenLen(t.text, rune(t.text[0]), 1) == len(t.text)
}

// value returns the text without quotes.
func (t token) value() string {
	switch {
	case !t.isQuoted() || len(t.text) == 1:
		return t.text
	case !t.isValidString():
		return unquoteLiterally(t.text)
	}
	if s, err := strconv.Unquote(t.text); err == nil {
		return s
	}
	// strconv.Unquote accepts only one character in single quotes, so such strings are decoded here.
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

// unquoteLiterally removes the quotes of a text in which a backslash escapes only the quote and itself.
func unquoteLiterally(quoted string) string {
	quote := quoted[:1]
	return strings.NewReplacer(`\\`, `\`, `\`+quote, quote).Replace(quoted[1 : len(quoted)-1])
}

// quoteLiterally is the inverse of unquoteLiterally.
func quoteLiterally(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`
}

// foldWidth replaces full-width letters, digits and signs with their ASCII forms.
func foldWidth(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= '！' && r <= '～' {
			return r - '！' + '!'
		}
		return r
	}, text)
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

// tokenize splits plain LogsQL into tokens.
func tokenize(s string) []token {
	return splitTokens(s, func(rest string, _ *token) int {
		if rest[0] == '#' {
			return 0
		}
		r, size := utf8.DecodeRuneInString(rest)
		return tokenLen(rest, r, size)
	})
}

// tokenizeInput splits a typed search. Unlike the engine, it knows && and ||, takes # and ' inside a word for text, and
// accepts any backslash in quotes.
func tokenizeInput(s string) []token {
	tokens := splitTokens(s, func(rest string, attached *token) int {
		r, size := utf8.DecodeRuneInString(rest)
		switch {
		case r == '#' && (attached == nil || attached.isQuoted() || attached.is(")") || strings.Contains(rest, "\n")):
			return 0
		case r == '\'' && attached != nil && attached.isWord():
			return 1
		case r == '"' || r == '\'':
			return quotedLen(rest)
		case strings.ContainsRune("&|＆｜", r) && strings.HasPrefix(rest[size:], string(r)):
			return 2 * size
		}
		return tokenLen(rest, r, size)
	})
	// A comment separates tokens as a space does.
	for i := 1; i < len(tokens); i++ {
		tokens[i].spaceBefore = tokens[i].start > tokens[i-1].end
	}
	return tokens
}

// quotedLen returns the length of the quoted text at the start of s, or 1 if it has no end.
func quotedLen(s string) int {
	for i := 1; i < len(s); i++ {
		switch s[i] {
		case '\\':
			i++
		case s[0]:
			return i + 1
		}
	}
	return 1
}

// tokenLists holds buffers for splitTokens. A search is split a dozen times on its way to the engine, and growing each
// list would allocate four times its size.
var tokenLists = sync.Pool{New: func() any { return new([]token) }}

// splitTokens splits s. measure returns the length of the token at the start of rest, or 0 for a comment. attached is
// the token before it, or nil if that does not touch it.
func splitTokens(s string, measure func(rest string, attached *token) int) []token {
	scratch := tokenLists.Get().(*[]token)
	list := (*scratch)[:0]
	defer func() {
		clear(list) // so that the pool does not keep s alive
		*scratch = list
		tokenLists.Put(scratch)
	}()
	space := false
	for i := 0; i < len(s); {
		r, size := utf8.DecodeRuneInString(s[i:])
		if unicode.IsSpace(r) {
			space = true
			i += size
			continue
		}
		var attached *token
		if len(list) > 0 && list[len(list)-1].end == i {
			attached = &list[len(list)-1]
		}
		n := measure(s[i:], attached)
		if n == 0 {
			_, nextLines, _ := strings.Cut(s[i:], "\n")
			i = len(s) - len(nextLines)
			continue
		}
		list = append(list, token{text: s[i : i+n], start: i, end: i + n, spaceBefore: space})
		space = false
		i += n
	}
	return append([]token(nil), list...)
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

// cursor is a position in the tokens of src.
type cursor struct {
	src    string
	tokens []token
	pos    int
}

// peek returns the token n places from the current one, or an empty token past the end.
func (c *cursor) peek(n int) token {
	if c.pos+n < len(c.tokens) {
		return c.tokens[c.pos+n]
	}
	return token{start: len(c.src), end: len(c.src), spaceBefore: true}
}

func (c *cursor) current() token { return c.peek(0) }

// skipBrackets skips a pair of brackets and their content.
func (c *cursor) skipBrackets() {
	openBrackets := 0
	for ; c.pos < len(c.tokens); c.pos++ {
		if c.current().is("(", "[", "{") {
			openBrackets++
		} else if c.current().is(")", "]", "}") {
			openBrackets--
			if openBrackets <= 0 {
				c.pos++
				return
			}
		}
	}
}

// readCompound consumes a quoted string, or a word with any adjacent punctuation and words, and returns it without
// quotes. A colon ends a field name, but is part of any other text.
func (c *cursor) readCompound(isFieldName bool) string {
	if c.current().isQuoted() {
		c.pos++
		return c.peek(-1).value()
	}
	firstPos := c.pos
	for ; c.pos < len(c.tokens); c.pos++ {
		t := c.current()
		afterSpace := c.pos > firstPos && t.spaceBefore
		isInnerColon := !isFieldName && t.is(":")
		belongs := t.isWord() || t.is("+", "-", "/", ".", "$") || isInnerColon
		if afterSpace || !belongs {
			break
		}
	}
	if c.pos == firstPos {
		return ""
	}
	return c.src[c.tokens[firstPos].start:c.tokens[c.pos-1].end]
}

// textSince returns the tokens from begin up to the current one, without comments.
func (c *cursor) textSince(begin int) string {
	var text strings.Builder
	for i, t := range c.tokens[begin:min(c.pos, len(c.tokens))] {
		if i > 0 && t.start > c.tokens[begin+i-1].end {
			text.WriteByte(' ')
		}
		text.WriteString(t.text)
	}
	return text.String()
}

// phrase is a run of tokens of the query src.
type phrase struct {
	src    string
	tokens []token
}

func newPhrase(src string) phrase { return phrase{src, tokenize(src)} }

func (p phrase) from(i int) phrase { return phrase{p.src, p.tokens[min(i, len(p.tokens)):]} }

func (p phrase) startsWith(words ...string) bool {
	return len(p.tokens) > 0 && p.tokens[0].is(words...)
}

func (p phrase) contains(words ...string) bool {
	return slices.ContainsFunc(p.tokens, func(t token) bool { return t.is(words...) })
}

// text returns the phrase as it was written.
func (p phrase) text() string {
	if len(p.tokens) == 0 {
		return ""
	}
	return p.src[p.tokens[0].start:p.tokens[len(p.tokens)-1].end]
}

// fieldName returns the phrase as a name, without its quotes.
func (p phrase) fieldName() string {
	if len(p.tokens) == 1 {
		return p.tokens[0].value()
	}
	return p.text()
}

// fieldNames returns the names of a comma-separated list.
func (p phrase) fieldNames() []string {
	var names []string
	for _, item := range p.split(",") {
		names = append(names, item.fieldName())
	}
	return names
}

// cut splits the phrase around the first separator outside parentheses. A square bracket counts as a
// parenthesis, because a range may begin with one and end with the other.
func (p phrase) cut(separator string) (before, after phrase, found bool) {
	depth := 0
	for i, t := range p.tokens {
		if t.is(")", "]") {
			depth--
		}
		if depth <= 0 && t.is(separator) {
			return phrase{p.src, p.tokens[:i]}, p.from(i + 1), true
		}
		if t.is("(", "[") {
			depth++
		}
	}
	return p, phrase{src: p.src}, false
}

// split splits the phrase at each separator outside parentheses. An empty phrase has no parts.
func (p phrase) split(separator string) []phrase {
	var parts []phrase
	for more := len(p.tokens) > 0; more; {
		var part phrase
		part, p, more = p.cut(separator)
		parts = append(parts, part)
	}
	return parts
}

// cutParentheses returns what the first pair of parentheses encloses, and what follows it.
func (p phrase) cutParentheses() (inside, after phrase) {
	_, rest, _ := p.cut("(")
	depth := 0
	for i, t := range rest.tokens {
		switch {
		case t.is("(", "["):
			depth++
		case t.is(")", "]") && depth == 0:
			return phrase{p.src, rest.tokens[:i]}, rest.from(i + 1)
		case t.is(")", "]"):
			depth--
		}
	}
	return rest, phrase{src: p.src}
}
