package sigma

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// maxObjectBytes is the longest JSON object.
const maxObjectBytes = 16 << 20

// objectScanner finds the JSON objects of a text, wherever they stand: one a line, over many lines, in a list.
type objectScanner struct {
	in    *bufio.Reader
	value []byte
	bad   uint64            // pieces that are no object
	text  func(line []byte) // is given the lines of text between objects; nil: they are bad
}

// next returns the next object, good until the following call. io.EOF ends the text.
func (s *objectScanner) next() ([]byte, error) {
	s.value = s.value[:0]
	depth, quoted, escaped, junk := 0, false, false, false
	last := byte(0)
	for {
		c, err := s.in.ReadByte()
		if err != nil {
			if depth > 0 || junk {
				s.bad++
			}
			return nil, err
		}
		atLineStart := last == '\n'
		if last = c; depth == 0 {
			switch c {
			case '{':
				if junk {
					s.bad++
				}
				depth, s.value = 1, append(s.value[:0], c)
				junk = false
			case ' ', '\t', '\r', ',', '[', ']':
			case '\n':
				if junk {
					s.bad++
				}
				junk = false
			default:
				if s.text != nil && atLineStart && c != '"' && c != '}' {
					rest, _ := s.in.ReadSlice('\n') // an error comes again with the next byte
					s.value = append(append(s.value[:0], c), bytes.TrimRight(rest, "\r\n")...)
					s.text(s.value)
					last = '\n'
					continue
				}
				junk = true
			}
			continue
		}
		if len(s.value) >= maxObjectBytes || c == '\n' && s.isTruncated(quoted) {
			s.bad++
			depth, quoted, escaped = 0, false, false
			continue
		}
		s.value = append(s.value, c)
		switch {
		case escaped:
			escaped = false
		case quoted:
			escaped, quoted = c == '\\', c != '"'
		case c == '"':
			quoted = true
		case c == '{':
			depth++
		case c == '}':
			if depth--; depth == 0 {
				return s.value, nil
			}
		}
	}
}

// isTruncated tells at the end of a line that an object can no longer become one: text does not go over lines, and where the next line begins with a bracket
// at its very start, another object begins.
func (s *objectScanner) isTruncated(quoted bool) bool {
	if quoted {
		return true
	}
	ahead, err := s.in.Peek(2)
	return (err == nil || errors.Is(err, io.EOF) && len(ahead) > 0) && ahead[0] == '{'
}
