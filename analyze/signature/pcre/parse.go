package pcre

import (
	"fmt"
	"strconv"
	"strings"
)

// Limits of one pattern.
const (
	patternBytesMax = 8 << 10
	nestingMax      = 100
	repeatMax       = 65535
)

// Options are the flags after the pattern's second slash that change its meaning.
type Options struct {
	Caseless  bool // i
	Multiline bool // m
	DotAll    bool // s
	Extended  bool // x
	Anchored  bool // A
	DollarEnd bool // E
	Ungreedy  bool // G
}

// SyntaxError reports a pattern that is malformed or uses an unsupported feature. Offset counts bytes of the pattern.
type SyntaxError struct {
	Offset int
	Reason string
}

// Error returns the reason with its offset.
func (e *SyntaxError) Error() string {
	return fmt.Sprintf("%s at byte %d of the expression", e.Reason, e.Offset)
}

type parser struct {
	text             string
	pos              int
	opt              Options
	depth            int
	captureCount     int
	lookAroundDepth  int // depth of nested look-arounds
	groupIndexByName map[string]int
}

func parsePattern(text string, opt Options) (root *node, err error) {
	p := &parser{text: text, opt: opt, groupIndexByName: map[string]int{}}
	if len(text) > patternBytesMax {
		return nil, p.fail("expression is longer than 8192 bytes")
	}
	root, err = p.alternation()
	if err != nil {
		return nil, err
	}
	if p.pos < len(p.text) {
		return nil, p.fail("unmatched )")
	}
	return root, nil
}

func (p *parser) fail(format string, args ...any) error {
	return &SyntaxError{Offset: p.pos, Reason: fmt.Sprintf(format, args...)}
}

func (p *parser) hasMore() bool { return p.pos < len(p.text) }

func (p *parser) hasPrefix(prefix string) bool { return strings.HasPrefix(p.text[p.pos:], prefix) }

func (p *parser) consume(prefix string) bool {
	if p.hasPrefix(prefix) {
		p.pos += len(prefix)
		return true
	}
	return false
}

func (p *parser) alternation() (*node, error) {
	p.depth++
	if p.depth > nestingMax {
		return nil, p.fail("groups nest deeper than 100")
	}
	// A flag setting such as (?i) changes p.opt only until the end of the enclosing group.
	outerOptions := p.opt
	defer func() { p.depth--; p.opt = outerOptions }()
	var branches []*node
	for {
		branch, err := p.concat()
		if err != nil {
			return nil, err
		}
		branches = append(branches, branch)
		if !p.consume("|") {
			break
		}
	}
	if len(branches) == 1 {
		return branches[0], nil
	}
	return &node{kind: kindAlternate, subs: branches}, nil
}

func (p *parser) concat() (*node, error) {
	out := &node{kind: kindConcat}
	for p.hasMore() && p.text[p.pos] != '|' && p.text[p.pos] != ')' {
		if p.opt.Extended && p.skipExtended() {
			continue
		}
		if p.consume(`\Q`) {
			if err := p.quoted(out); err != nil {
				return nil, err
			}
			continue
		}
		// A \E without \Q is ignored.
		if p.consume(`\E`) {
			continue
		}
		n, err := p.atom()
		if err != nil {
			return nil, err
		}
		if n == nil {
			continue
		}
		n, err = p.repeats(n)
		if err != nil {
			return nil, err
		}
		out.subs = append(out.subs, n)
	}
	return out, nil
}

// skipExtended skips white space and comments under the x flag.
func (p *parser) skipExtended() bool {
	c := p.text[p.pos]
	if spaces().has(c) {
		p.pos++
		return true
	}
	if c != '#' {
		return false
	}
	for p.hasMore() && p.text[p.pos] != '\n' {
		p.pos++
	}
	return true
}

// quoted parses the literal text after \Q, up to \E or the end of the pattern. A quantifier after it applies to its
// last byte.
func (p *parser) quoted(out *node) error {
	terminatorOffset := strings.Index(p.text[p.pos:], `\E`)
	literalEnd := len(p.text)
	if terminatorOffset >= 0 {
		literalEnd = p.pos + terminatorOffset
	}
	for ; p.pos < literalEnd; p.pos++ {
		out.subs = append(out.subs, p.literal(p.text[p.pos]))
	}
	if terminatorOffset >= 0 {
		p.pos += 2
	}
	last := len(out.subs) - 1
	if last < 0 {
		return nil
	}
	n, err := p.repeats(out.subs[last])
	out.subs[last] = n
	return err
}

func (p *parser) literal(c byte) *node {
	var s byteSet
	s.add(c)
	return p.setNode(&s)
}

func (p *parser) setNode(s *byteSet) *node {
	if p.opt.Caseless {
		// Add the other case of each letter.
		s.fold()
	}
	return &node{kind: kindSet, set: s}
}

// atom parses one unit. It returns nil for comments and flag settings, which produce no node.
func (p *parser) atom() (*node, error) {
	c := p.text[p.pos]
	p.pos++
	switch c {
	case '(':
		return p.group()
	case '[':
		return p.class()
	case '\\':
		return p.escape()
	case '.':
		var s byteSet
		if !p.opt.DotAll {
			s.add('\n')
		}
		s.negate()
		return &node{kind: kindSet, set: &s}, nil
	case '^':
		if p.opt.Multiline {
			return &node{kind: kindBeginLine}, nil
		}
		return &node{kind: kindTextBegin}, nil
	case '$':
		switch {
		case p.opt.Multiline:
			return &node{kind: kindEndLine}, nil
		case p.opt.DollarEnd:
			return &node{kind: kindEnd}, nil
		}
		// By default, $ matches at the end, and also before a final line feed.
		return &node{kind: kindEndOrFinalLF}, nil
	case '*', '+', '?':
		p.pos--
		return nil, p.fail("nothing to repeat before %c", c)
	}
	return p.literal(c), nil
}

// repeats wraps n in the quantifiers that follow it.
func (p *parser) repeats(n *node) (*node, error) {
	for p.hasMore() {
		if p.opt.Extended && p.skipExtended() {
			continue
		}
		minimum, maximum, ok := p.quantifier()
		if !ok {
			return n, nil
		}
		if maximum != noMax && maximum < minimum {
			return nil, p.fail("repeat {%d,%d} is backwards", minimum, maximum)
		}
		if minimum > repeatMax || maximum > repeatMax {
			return nil, p.fail("repeat is larger than 65535")
		}
		greediness := greedy
		if p.opt.Ungreedy {
			greediness = lazy
		}
		if p.consume("+") {
			greediness = possessive
		} else if p.consume("?") {
			// A trailing ? inverts the default.
			if greediness == greedy {
				greediness = lazy
			} else {
				greediness = greedy
			}
		}
		n = &node{kind: kindRepeat, subs: []*node{n}, min: minimum, max: maximum, form: greediness}
	}
	return n, nil
}

// quantifier consumes *, +, ? or {n,m}, and returns its bounds. If no quantifier follows, it consumes nothing and ok is
// false.
func (p *parser) quantifier() (minimum, maximum int, ok bool) {
	switch {
	case p.consume("*"):
		return 0, noMax, true
	case p.consume("+"):
		return 1, noMax, true
	case p.consume("?"):
		return 0, 1, true
	case !p.hasPrefix("{"):
		return 0, 0, false
	}
	end := strings.IndexByte(p.text[p.pos:], '}')
	if end < 0 {
		return 0, 0, false
	}
	low, high, ranged := strings.Cut(p.text[p.pos+1:p.pos+end], ",")
	if low == "" && high != "" { // {,n} means {0,n}, as in PCRE2 10.43 and later
		low = "0"
	}
	minimum, err := number(low)
	if err != nil {
		return 0, 0, false // PCRE then treats { as a literal
	}
	switch {
	case !ranged:
		maximum = minimum
	case high == "":
		maximum = noMax
	default:
		maximum, err = number(high)
		if err != nil {
			return 0, 0, false
		}
	}
	p.pos += end + 1
	return minimum, maximum, true
}

// number parses plain digits only: no sign, no blank.
func number(s string) (int, error) {
	n, err := strconv.ParseUint(s, 10, 31)
	return int(n), err
}
