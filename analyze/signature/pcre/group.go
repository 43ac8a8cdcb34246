package pcre

import (
	"strconv"
	"strings"
)

// group parses a group, after its opening parenthesis. It returns a nil node without an error for groups that match
// nothing themselves: a comment, or a flag setting such as (?i).
//
// p.hasPrefix tests whether the remaining text begins with a prefix, and p.consume also skips that prefix. p.hasMore
// reports whether any text remains.
func (p *parser) group() (*node, error) {
	if p.hasPrefix("*") {
		return nil, p.fail("backtracking verbs are not supported")
	}
	if !p.consume("?") {
		p.captureCount++
		return p.groupBody(&node{kind: kindGroup, index: p.captureCount})
	}
	switch {
	case p.consume("#"):
		end := strings.IndexByte(p.text[p.pos:], ')')
		if end < 0 {
			return nil, p.fail("comment without end")
		}
		p.pos += end + 1
		return nil, nil
	case p.consume(":"):
		return p.groupBody(&node{kind: kindGroup})
	case p.consume(">"):
		return p.groupBody(&node{kind: kindAtomic})
	case p.consume("="):
		return p.lookAround(&node{kind: kindLook})
	case p.consume("!"):
		return p.lookAround(&node{kind: kindLook, negated: true})
	case p.consume("<="):
		return p.lookAround(&node{kind: kindLook, behind: true})
	case p.consume("<!"):
		return p.lookAround(&node{kind: kindLook, behind: true, negated: true})
	case p.consume("P<"), p.consume("<"):
		return p.namedGroup('>')
	case p.consume("'"):
		return p.namedGroup('\'')
	case p.consume("P="):
		name, err := p.until(')')
		if err != nil {
			return nil, err
		}
		return p.backrefName(name)
	case p.hasPrefix("|"):
		return nil, p.fail("branch reset groups are not supported")
	case p.consume("("):
		return p.conditional()
	// (?R), (?P>name), (?&name) and (?1) are recursion, and (?C) is a callout.
	case p.hasPrefix("R"), p.hasPrefix("P>"), p.hasPrefix("&"), p.hasPrefix("C"),
		p.hasMore() && p.text[p.pos] >= '0' && p.text[p.pos] <= '9':
		return nil, p.fail("recursion and callouts are not supported")
	}
	return p.flagGroup()
}

// groupBody parses the content of a group into n, and consumes the closing parenthesis.
func (p *parser) groupBody(n *node) (*node, error) {
	sub, err := p.alternation()
	if err != nil {
		return nil, err
	}
	if !p.consume(")") {
		return nil, p.fail("missing )")
	}
	n.subs = []*node{sub}
	return n, nil
}

func (p *parser) lookAround(n *node) (*node, error) {
	p.lookAroundDepth++
	defer func() { p.lookAroundDepth-- }()
	return p.groupBody(n)
}

// conditional parses the text after "(?(": a group's number or name, or a look-around, then one or two branches.
func (p *parser) conditional() (*node, error) {
	out := &node{kind: kindConditional}
	var condition *node
	if p.hasPrefix("?") {
		look, err := p.group()
		if err != nil {
			return nil, err
		}
		if look == nil || look.kind != kindLook {
			return nil, p.fail("condition is neither a group nor a look-around")
		}
		condition = look
	} else {
		name, err := p.until(')')
		if err != nil {
			return nil, err
		}
		out.index, err = p.groupNumber(strings.Trim(name, "<>'"))
		if err != nil {
			return nil, err
		}
	}
	sub, err := p.alternation()
	if err != nil {
		return nil, err
	}
	if !p.consume(")") {
		return nil, p.fail("missing )")
	}
	switch {
	case sub.kind != kindAlternate:
		out.subs = []*node{sub, {kind: kindEmpty}}
	case len(sub.subs) == 2:
		out.subs = sub.subs
	default:
		return nil, p.fail("conditional group has more than two branches")
	}
	// The first two subexpressions are the branches for true and false. A look-around condition is stored as the third.
	if condition != nil {
		out.subs = append(out.subs, condition)
	}
	return out, nil
}

// groupNumber resolves a group's name or number. A negative number counts backward, so -1 is the most recently opened
// capturing group.
func (p *parser) groupNumber(name string) (int, error) {
	n, err := strconv.Atoi(name)
	if err != nil {
		index, ok := p.groupIndexByName[name]
		if !ok {
			return 0, p.fail("reference to the unknown group %q", name)
		}
		return index, nil
	}
	if n < 0 {
		n += p.captureCount + 1
	}
	if n <= 0 || n > p.captureCount {
		return 0, p.fail("reference to the unknown group %q", name)
	}
	return n, nil
}

// until consumes and returns the non-empty text before the byte stop, and skips that byte.
func (p *parser) until(stop byte) (string, error) {
	end := strings.IndexByte(p.text[p.pos:], stop)
	if end <= 0 {
		return "", p.fail("name without end")
	}
	name := p.text[p.pos : p.pos+end]
	p.pos += end + 1
	return name, nil
}

// namedGroup parses a named capturing group, whose name ends at the byte stop.
func (p *parser) namedGroup(stop byte) (*node, error) {
	name, err := p.until(stop)
	if err != nil {
		return nil, err
	}
	p.captureCount++
	p.groupIndexByName[name] = p.captureCount
	return p.groupBody(&node{kind: kindGroup, index: p.captureCount})
}

func (p *parser) backrefName(name string) (*node, error) {
	index, err := p.groupNumber(name)
	if err != nil {
		return nil, err
	}
	return &node{kind: kindBackref, index: index, fold: p.opt.Caseless}, nil
}

// flagGroup parses (?i) and (?i-s:...). Settings last to the end of the enclosing group.
func (p *parser) flagGroup() (*node, error) {
	on, opt := true, p.opt
	for p.hasMore() {
		c := p.text[p.pos]
		p.pos++
		switch c {
		case '-':
			on = false
		case 'i':
			opt.Caseless = on
		case 'm':
			opt.Multiline = on
		case 's':
			opt.DotAll = on
		case 'x':
			opt.Extended = on
		case 'U':
			opt.Ungreedy = on
		case ')':
			p.opt = opt
			return nil, nil
		case ':':
			saved := p.opt
			p.opt = opt
			n, err := p.groupBody(&node{kind: kindGroup})
			p.opt = saved
			return n, err
		default:
			p.pos--
			// The position has been moved back to the unsupported character.
			return nil, p.fail("group (?%c is not supported", c)
		}
	}
	return nil, p.fail("missing )")
}

// escape parses an escape sequence outside a class, after its backslash.
func (p *parser) escape() (*node, error) {
	if !p.hasMore() {
		return nil, p.fail("backslash at the end")
	}
	c := p.text[p.pos]
	if s, ok := escapeClass(c); ok {
		p.pos++
		return &node{kind: kindSet, set: s}, nil
	}
	p.pos++
	switch c {
	case 'b':
		return &node{kind: kindWord}, nil
	case 'B':
		return &node{kind: kindNotWord}, nil
	case 'A':
		return &node{kind: kindTextBegin}, nil
	case 'z':
		return &node{kind: kindEnd}, nil
	case 'Z':
		return &node{kind: kindEndOrFinalLF}, nil
	case 'G':
		return &node{kind: kindSearchStart}, nil
	case 'N':
		var s byteSet
		s.add('\n')
		s.negate()
		return &node{kind: kindSet, set: &s}, nil
	case 'R':
		return lineBreak(), nil
	case 'K':
		if p.lookAroundDepth > 0 {
			return nil, p.fail(`\K in a look-around is not supported`)
		}
		return &node{kind: kindKeep}, nil
	case 'C', 'X', 'p', 'P':
		return nil, p.fail(`\%c is not supported`, c)
	case 'k':
		return p.backrefK()
	case 'g':
		return p.backrefG()
	}
	// Step back to the first digit and try to parse a back reference. If the digits are not one, charEscape reads them
	// as a character escape.
	if c >= '1' && c <= '9' {
		p.pos--
		if n, ok := p.backrefDigits(); ok {
			return n, nil
		}
		p.pos++
	}
	value, err := p.charEscape(c)
	if err != nil {
		return nil, err
	}
	return p.literal(value), nil
}

// lineBreak returns the node for \R: CRLF or any vertical space, matched atomically.
func lineBreak() *node {
	var cr, lf byteSet
	cr.add('\r')
	lf.add('\n')
	pair := &node{kind: kindConcat, subs: []*node{{kind: kindSet, set: &cr}, {kind: kindSet, set: &lf}}}
	return &node{
		kind: kindAtomic,
		subs: []*node{{kind: kindAlternate, subs: []*node{pair, {kind: kindSet, set: verticalSpaces()}}}},
	}
}

// backrefDigits parses a back reference by number, such as \1. It returns false for a number of 10 or more that exceeds
// the groups seen so far, which PCRE reads as an octal escape.
func (p *parser) backrefDigits() (*node, bool) {
	end := p.pos
	for end < len(p.text) && end < p.pos+3 && p.text[end] >= '0' && p.text[end] <= '9' {
		end++
	}
	n, err := strconv.Atoi(p.text[p.pos:end])
	isOctal := n >= 10 && n > p.captureCount
	if err != nil || isOctal {
		return nil, false
	}
	p.pos = end
	return &node{kind: kindBackref, index: n, fold: p.opt.Caseless}, true
}

// backrefK parses a back reference by name after \k: <name>, {name} or 'name'.
func (p *parser) backrefK() (*node, error) {
	for _, pair := range []string{"<>", "{}", "''"} {
		if p.consume(pair[:1]) {
			name, err := p.until(pair[1])
			if err != nil {
				return nil, err
			}
			return p.backrefName(name)
		}
	}
	return nil, p.fail(`\k without a name`)
}

// backrefG parses a back reference after \g: a number, or a name or number in braces.
func (p *parser) backrefG() (*node, error) {
	var name string
	if p.consume("{") {
		var err error
		name, err = p.until('}')
		if err != nil {
			return nil, err
		}
	} else {
		end := p.pos
		if p.hasPrefix("-") {
			end++
		}
		for end < len(p.text) && p.text[end] >= '0' && p.text[end] <= '9' {
			end++
		}
		name = p.text[p.pos:end]
		p.pos = end
	}
	return p.backrefName(name)
}
