package logreader

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// maxObjectBytes is the maximum size of one JSON object.
const maxObjectBytes = 16 << 20

// objectScanner finds the JSON objects in a text, whether they are one per line, spread over several lines, or in an
// array.
type objectScanner struct {
	in      *bufio.Reader
	value   []byte
	damaged uint64            // number of fragments that are not objects
	onText  func(line []byte) // receives the text lines between objects; nil: they count as damaged
}

// next returns the next object, which is valid until the following call. It returns io.EOF at the end of the text.
func (s *objectScanner) next() ([]byte, error) {
	s.value = s.value[:0]
	depth := 0
	quoted := false
	escaped := false
	inJunk := false // the current line has text that belongs to no object
	last := byte(0)
	for {
		c, err := s.in.ReadByte()
		if err != nil {
			if depth > 0 || inJunk {
				s.damaged++
			}
			return nil, err
		}
		atLineStart := last == '\n'
		last = c
		if depth == 0 {
			switch c {
			case '{':
				if inJunk {
					s.damaged++
				}
				depth = 1
				s.value = append(s.value[:0], c)
				inJunk = false
			case ' ', '\t', '\r', ',', '[', ']':
			case '\n':
				if inJunk {
					s.damaged++
				}
				inJunk = false
			default:
				// Pass on a line of plain text, unless it looks like the rest of a damaged object.
				if s.onText != nil && atLineStart && c != '"' && c != '}' {
					rest, _ := s.in.ReadSlice('\n') // any error recurs on the next read
					s.value = append(append(s.value[:0], c), bytes.TrimRight(rest, "\r\n")...)
					s.onText(s.value)
					last = '\n'
					continue
				}
				inJunk = true
			}
			continue
		}
		// Give up an object that is too large or was cut off.
		if len(s.value) >= maxObjectBytes || (c == '\n' && s.isTruncated(quoted)) {
			s.damaged++
			depth = 0
			quoted = false
			escaped = false
			continue
		}
		s.value = append(s.value, c)
		switch {
		case escaped:
			escaped = false
		case quoted:
			escaped = c == '\\'
			quoted = c != '"'
		case c == '"':
			quoted = true
		case c == '{':
			depth++
		case c == '}':
			depth--
			if depth == 0 {
				return s.value, nil
			}
		}
	}
}

// isTruncated reports, at the end of a line, whether the current object cannot be completed: either a string is still
// open, or the next line starts with a brace in its first column, which begins another object.
func (s *objectScanner) isTruncated(quoted bool) bool {
	if quoted {
		return true
	}
	ahead, err := s.in.Peek(2)
	if err != nil && !errors.Is(err, io.EOF) {
		return false
	}
	return len(ahead) > 0 && ahead[0] == '{'
}
