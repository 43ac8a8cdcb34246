package logsql

import "strings"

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
