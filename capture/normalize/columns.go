package normalize

import "bytes"

// csvStep parses values by position: CSV with quotes, or fields with any other separator. It reads one slot and stores
// each column in another. A slot is a named piece of the log line, identified by a number.
type csvStep struct {
	from       int // the slot to parse
	separator  string
	quote      byte  // 0: none
	slots      []int // the destination of each column; 0 discards the column
	minColumns int   // the step fails if the text has fewer columns
}

// compileCSV builds a csvStep from its YAML definition, in which a step is called a reader.
func (c *compiler) compileCSV(n yamlNode) step {
	s := &csvStep{from: slotMessage, separator: ",", quote: '"'}
	c.dispatchMembers(n, map[string]func(yamlNode){
		"from":    func(node yamlNode) { s.from = c.slot(node, c.text(node)) },
		"between": func(node yamlNode) { s.separator = c.text(node) },
		"quote": func(node yamlNode) {
			s.quote = 0
			if q := c.text(node); q != "" {
				s.quote = q[0]
			}
		},
		"least": func(node yamlNode) { s.minColumns = c.number(node) },
		"columns": func(node yamlNode) {
			for _, name := range c.texts(node) {
				s.slots = append(s.slots, c.slot(node, name))
			}
		},
	})
	if s.separator == "" || len(s.slots) == 0 {
		c.fail(n.errorf("a csv reader needs columns, and a sign between them"))
		s.separator = ","
	}
	return s
}

func (s *csvStep) source() int { return s.from }

// run splits the text in the byte range from into columns, and reports whether it has enough of them.
func (s *csvStep) run(ps *parseState, from span) bool {
	text := ps.text(from)
	at, n := 0, 0
	var found [slotsMax]span
	for ; n < len(s.slots) && at <= len(text); n++ {
		v, next := s.parseValue(ps, text, at, from.from)
		found[n] = v
		at = next
	}
	if n < s.minColumns {
		return false
	}
	for i := range n {
		if s.slots[i] > 0 {
			ps.setSlot(s.slots[i], found[i])
		}
	}
	return n > 0
}

// parseValue parses the value at text[at:], and returns its byte range and the offset of the next value. After the last
// value, that offset is len(text)+1. base is the position of text in the line, to which the range is relative. Inside
// quotes, the separator is literal and a doubled quote is one quote.
func (s *csvStep) parseValue(ps *parseState, text []byte, at int, base int32) (span, int) {
	if s.quote == 0 || at == len(text) || text[at] != s.quote {
		i := bytes.Index(text[at:], unsafeBytes(s.separator))
		if i < 0 {
			return span{base + int32(at), base + int32(len(text))}, len(text) + 1
		}
		return span{base + int32(at), base + int32(at+i)}, at + i + len(s.separator)
	}
	from, doubled := at+1, false
	for at = from; at < len(text); at++ {
		if text[at] != s.quote {
			continue
		}
		if at+1 < len(text) && text[at+1] == s.quote {
			doubled = true
			at++
			continue
		}
		break
	}
	at = min(at, len(text))
	v := span{base + int32(from), base + int32(at)}
	// The unescaped value does not occur in the line, so build it in the scratch buffer.
	if doubled {
		start := len(ps.scratch)
		for i := from; i < at; i++ {
			ps.scratch = append(ps.scratch, text[i])
			if text[i] == s.quote {
				i++
			}
		}
		v = ps.scratchSpan(start)
	}
	i := bytes.Index(text[at:], unsafeBytes(s.separator))
	if i < 0 {
		return v, len(text) + 1
	}
	return v, at + i + len(s.separator)
}
