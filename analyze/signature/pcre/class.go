package pcre

import (
	"strconv"
	"strings"
)

// class parses a bracket expression after its opening bracket.
func (p *parser) class() (*node, error) {
	negated := p.consume("^")
	var s byteSet
	first := true
	for {
		if !p.hasMore() {
			return nil, p.fail("missing ]")
		}
		// A ] in the first position is a literal.
		if p.text[p.pos] == ']' && !first {
			p.pos++
			break
		}
		first = false
		if p.hasPrefix("[:") {
			ok, err := p.posix(&s)
			if err != nil {
				return nil, err
			}
			if ok {
				continue
			}
		}
		// The quoting markers \Q and \E are skipped, and have no effect inside a class.
		if p.consume(`\E`) || p.consume(`\Q`) {
			continue
		}
		if err := p.classItem(&s); err != nil {
			return nil, err
		}
	}
	if p.opt.Caseless {
		s.fold()
	}
	if negated {
		s.negate()
	}
	return &node{kind: kindSet, set: &s}, nil
}

// classItem parses one member: a set, a byte, or a range.
func (p *parser) classItem(s *byteSet) error {
	low, escapeSet, err := p.classAtom()
	if err != nil {
		return err
	}
	if escapeSet != nil {
		s.addSet(escapeSet)
		return nil
	}
	// A hyphen directly before the closing bracket is a literal.
	startsRange := p.hasPrefix("-") && p.pos+1 < len(p.text) && p.text[p.pos+1] != ']'
	if !startsRange {
		s.add(low)
		return nil
	}
	p.pos++
	high, escapeSet, err := p.classAtom()
	if err != nil {
		return err
	}
	if escapeSet != nil { // [a-\d] means a, - and digits
		s.add(low)
		s.add('-')
		s.addSet(escapeSet)
		return nil
	}
	if high < low {
		return p.fail("range in [] is backwards")
	}
	s.addRange(low, high)
	return nil
}

// classAtom parses one element of a class. It returns a byte or, for an escape such as \d, a set.
func (p *parser) classAtom() (byte, *byteSet, error) {
	c := p.text[p.pos]
	p.pos++
	if c != '\\' {
		return c, nil, nil
	}
	if !p.hasMore() {
		return 0, nil, p.fail("backslash at the end")
	}
	c = p.text[p.pos]
	p.pos++
	if s, ok := escapeClass(c); ok {
		return 0, s, nil
	}
	switch c {
	case 'b':
		return '\b', nil, nil
	case 'p', 'P', 'X', 'R', 'B', 'N':
		return 0, nil, p.fail(`\%c in [] is not supported`, c)
	}
	value, err := p.charEscape(c)
	return value, nil, err
}

// charEscape returns the byte that an escape stands for. c is the character after the backslash, and has already been
// consumed.
func (p *parser) charEscape(c byte) (byte, error) {
	switch c {
	case 'n':
		return '\n', nil
	case 'r':
		return '\r', nil
	case 't':
		return '\t', nil
	case 'f':
		return '\f', nil
	case 'a':
		return '\a', nil
	case 'e':
		return 0x1b, nil
	case 'c':
		if !p.hasMore() {
			return 0, p.fail(`\c at the end`)
		}
		c = p.text[p.pos]
		p.pos++
		if c >= 'a' && c <= 'z' {
			c -= 0x20
		}
		// \cX is the control character that results from flipping bit 6 of the upper-case X.
		return c ^ 0x40, nil
	case 'x':
		return p.hexEscape()
	case 'o':
		return 0, p.fail(`\o is not supported`)
	}
	// An octal escape has up to three digits.
	if c >= '0' && c <= '7' {
		end := p.pos
		for end < len(p.text) && end < p.pos+2 && p.text[end] >= '0' && p.text[end] <= '7' {
			end++
		}
		n, err := strconv.ParseUint(string(c)+p.text[p.pos:end], 8, 16)
		if err != nil || n > 255 {
			return 0, p.fail("octal value above 377")
		}
		p.pos = end
		return byte(n), nil
	}
	// These letters are not valid escapes. Any other character stands for itself.
	if isLetter(c) {
		switch c {
		case 'i', 'j', 'l', 'm', 'q', 'u', 'y', 'F', 'I', 'J', 'L', 'M', 'O', 'T', 'U', 'Y':
			return 0, p.fail(`\%c has no meaning`, c)
		}
	}
	return c, nil
}

func (p *parser) hexEscape() (byte, error) {
	if p.consume("{") {
		digits, err := p.until('}')
		if err != nil {
			return 0, err
		}
		n, err := strconv.ParseUint(digits, 16, 8)
		if err != nil {
			return 0, p.fail(`\x{%s} is not a byte`, digits)
		}
		return byte(n), nil
	}
	end := p.pos
	for end < len(p.text) && end < p.pos+2 && isHex(p.text[end]) {
		end++
	}
	if end == p.pos {
		return 0, nil // \x alone is NUL
	}
	n, err := strconv.ParseUint(p.text[p.pos:end], 16, 8)
	if err != nil {
		return 0, p.fail("bad hexadecimal escape")
	}
	p.pos = end
	return byte(n), nil
}

func isHex(c byte) bool {
	return c >= '0' && c <= '9' || c >= 'a' && c <= 'f' || c >= 'A' && c <= 'F'
}

// posix parses [:name:]. ok is false if the text is not such a class, so that the bracket is a literal.
func (p *parser) posix(s *byteSet) (ok bool, err error) {
	end := strings.Index(p.text[p.pos:], ":]")
	if end < 2 { // in "[:]" one colon would both open and close the name
		return false, nil
	}
	name := p.text[p.pos+2 : p.pos+end]
	negated := strings.HasPrefix(name, "^")
	name = strings.TrimPrefix(name, "^")
	for i := 0; i < len(name); i++ {
		if name[i] < 'a' || name[i] > 'z' {
			return false, nil
		}
	}
	var members byteSet
	for b := 0; b < 256; b++ {
		in, known := posixHas(name, byte(b))
		if !known {
			return false, p.fail("class [:%s:] is not known", name)
		}
		// Add the bytes in the named class or, for [:^name:], those outside it.
		if in != negated {
			members.add(byte(b))
		}
	}
	s.addSet(&members)
	p.pos += end + 2
	return true, nil
}

// posixHas reports whether c is in the named POSIX class, and whether that class is known.
func posixHas(name string, c byte) (in, known bool) {
	lower := c >= 'a' && c <= 'z'
	upper := c >= 'A' && c <= 'Z'
	digit := c >= '0' && c <= '9'
	graph := c > 0x20 && c < 0x7f
	switch name {
	case "alpha":
		return lower || upper, true
	case "digit":
		return digit, true
	case "alnum":
		return lower || upper || digit, true
	case "lower":
		return lower, true
	case "upper":
		return upper, true
	case "space":
		return spaces().has(c), true
	case "blank":
		return c == ' ' || c == '\t', true
	case "punct":
		return graph && !lower && !upper && !digit, true
	case "xdigit":
		return isHex(c), true
	case "word":
		return wordBytes().has(c), true
	case "print":
		return graph || c == ' ', true
	case "graph":
		return graph, true
	case "cntrl":
		return c < 0x20 || c == 0x7f, true
	case "ascii":
		return c < 0x80, true
	}
	return false, false
}
