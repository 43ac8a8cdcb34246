package scan

import (
	"bytes"
	"fmt"

	"fengsui/analyze/document"
)

// checkSize rejects an XML, JSON or CSV text that has more than limit values. It runs before parsing, because a parsed
// tree takes many times the memory of its text. The count is only an estimate; the parsers enforce the limit exactly.
func checkSize(text []byte, limit int) error {
	// Each value takes at least one byte, so a short text cannot exceed the limit.
	if len(text) <= limit {
		return nil
	}
	count := countCells
	switch start := bytes.TrimSpace(text); {
	case bytes.HasPrefix(start, []byte("<")):
		count = countXML
	case bytes.HasPrefix(start, []byte("{")),
		bytes.HasPrefix(start, []byte("[")) && bytes.HasPrefix(bytes.TrimSpace(start[1:]), []byte("{")):
		count = countJSON
	}
	if count(text) > limit {
		return fmt.Errorf("%w: more than %d values; export it in parts", document.ErrTooLarge, limit)
	}
	return nil
}

// countJSON counts the top-level objects and arrays, and the members of all objects and arrays.
func countJSON(text []byte) (n int) {
	depth := 0
	quoted := false
	justOpened := false
	for i := 0; i < len(text); i++ {
		c := text[i]
		// The first member of an object or list has no comma before it, so count it here.
		if justOpened && c > ' ' {
			justOpened = false
			if c != '}' && c != ']' {
				n++
			}
		}
		switch {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == ',' && depth > 0:
			n++
		case c == '{', c == '[':
			if depth == 0 {
				n++
			}
			depth++
			justOpened = true
		case c == '}', c == ']':
			depth--
		}
	}
	return n
}

// countXML counts elements and attributes.
func countXML(text []byte) (n int) {
	for {
		var found bool // whether the markup has an end
		_, text, _ = bytes.Cut(text, []byte("<"))
		switch {
		case bytes.HasPrefix(text, []byte("![CDATA[")):
			_, text, found = bytes.Cut(text, []byte("]]>"))
		case bytes.HasPrefix(text, []byte("!--")):
			_, text, found = bytes.Cut(text, []byte("-->"))
		default:
			var tag []byte
			tag, text, found = bytes.Cut(text, []byte(">"))
			// End tags and declarations begin with "/", "?" or "!", which sort before the letters.
			isStartTag := len(tag) > 0 && tag[0] >= 'A'
			if isStartTag {
				attributes := bytes.Count(tag, []byte(`"`)) / 2
				n += 1 + attributes
			}
		}
		if !found {
			return n
		}
	}
}

// countCells counts the rows and non-empty cells of CSV. A line without a comma, as in a tool's printed output, is not
// counted.
func countCells(text []byte) (n int) {
	quoted := false
	cellFilled := false
	inRow := false
	for _, c := range text {
		switch {
		case c == '"':
			quoted = !quoted
		case !quoted && c == ',':
			if cellFilled {
				n++
				inRow = true
			}
			cellFilled = false
		case !quoted && c == '\n':
			if inRow {
				n++ // the row is a value too
				if cellFilled {
					n++
				}
			}
			cellFilled, inRow = false, false
		case c > ' ':
			cellFilled = true
		}
	}
	return n
}
