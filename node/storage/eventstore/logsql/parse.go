package logsql

import (
	"cmp"
	"strconv"
	"time"
)

// maxInputDepth limits the brackets and negations around a term. Expansion adds some levels, up to depthMax.
const maxInputDepth = 90

// exactNot is the negation that excludes all that its term finds, also if that is in single quotes.
const exactNot = "非"

// parser builds the tree of a search. The package's documentation has the grammar.
type parser struct {
	cursor
	input       string               // as typed, for errors
	inputOffset func(offset int) int // maps an offset in src to one in input
	now         time.Time
	depth       int
	isPlain     bool // src is plain LogsQL
}

func newParser(src string, tokens []token) *parser {
	return &parser{
		cursor:      cursor{src: src, tokens: tokens},
		input:       src,
		inputOffset: func(offset int) int { return offset },
		now:         time.Now(),
	}
}

func (p *parser) errorAt(t token, format string, args ...any) error {
	return errorAt(p.input, p.inputOffset(t.start), format, args...)
}

// describe names a token in an error.
func describe(t token) string {
	if t.text == "" {
		return "the end"
	}
	return strconv.Quote(t.value())
}

func (p *parser) parseSearch() (s *Search, err error) {
	s = &Search{Filter: newConstant(true), input: p.input}
	if p.current().is("options") && p.peek(1).is("(") {
		p.pos++
		p.skipBrackets()
		s.options = p.textSince(0) + " "
	}
	begin := p.pos
	if !p.current().is("", "|") {
		s.Filter, err = p.parseOr(nil)
		if err != nil {
			return nil, err
		}
	}
	s.FilterText = s.options + cmp.Or(p.textSince(begin), "*")
	s.Pipes, err = p.parsePipes()
	if err != nil {
		return nil, err
	}
	if p.current().is(";") && p.peek(1).is("") {
		p.pos++
	}
	if t := p.current(); !t.is("") {
		return nil, p.errorAt(t, "%s does not belong here", describe(t))
	}
	return s, nil
}

// atKeyword reports whether one of the words stands here by itself, and not as the start of a longer text.
func (p *parser) atKeyword(words ...string) bool {
	t, next := p.current(), p.peek(1)
	if !t.is(words...) || p.isPlain && hasHan(t.text) {
		return false
	}
	return !t.isWord() || next.spaceBefore || next.is("(", ")", "!") || next.isQuoted()
}

func (p *parser) atOr() bool  { return p.atKeyword("or", "||", "或", "或者") }
func (p *parser) atAnd() bool { return p.atKeyword("and", "&&", "且", "并且", "与") }

// atFilterEnd reports whether the current token ends a list of terms.
func (p *parser) atFilterEnd() bool { return p.current().is("", ")", "|", ";") }

// parseOr parses alternatives. Inside "name:(…)", field is a node with that name, and otherwise it is nil.
func (p *parser) parseOr(field *Node) (*Node, error) {
	var parts []*Node
	for {
		part, err := p.parseAnd(field)
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
		if !p.atOr() {
			return join(KindOr, parts...), nil
		}
		p.pos++
	}
}

func (p *parser) parseAnd(field *Node) (*Node, error) {
	var parts []*Node
	for {
		part, err := p.parseOperand(field)
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
		switch next := p.current(); {
		case p.atFilterEnd() || p.atOr():
			return join(KindAnd, parts...), nil
		case p.atAnd():
			p.pos++
		case next.isStrayQuote():
			return nil, p.errorAt(next, "the quote is not closed")
		case next.is("~") && !next.spaceBefore && part.Kind == KindPhrase && p.peek(-1).isQuoted() && !p.isPlain:
			spelling := spellFuzzyWord(part.Text())
			if part.Field != "" {
				spelling = formatComparedField(part) + ":(" + spelling + ")"
			}
			return nil, p.errorAt(next, fuzzyText, part.Text()+"~", spelling)
		case !next.spaceBefore && !p.peek(-1).is(")") && !p.isPlain:
			return nil, p.errorAt(next, "%s is ambiguous here: put a space before it, or the whole text in quotes", describe(next))
		}
	}
}

func (p *parser) parseOperand(field *Node) (*Node, error) {
	t := p.current()
	followsColon := field != nil && p.peek(-1).is(":")
	switch {
	case p.depth > depthMax || p.depth > maxInputDepth && !p.isPlain:
		return nil, p.errorAt(p.peek(-1), "nested deeper than %d", maxInputDepth)
	case p.atFilterEnd() && followsColon:
		return nil, p.errorAt(t, "a value must stand here, not %s", describe(t))
	case p.atFilterEnd():
		return nil, p.errorAt(t, "a field or a word must stand here, not %s", describe(t))
	case (p.atAnd() || p.atOr()) && (!followsColon || t.spaceBefore) && !p.isPlain:
		return nil, p.errorAt(t, "%s has nothing on its left", describe(t))
	case t.is("!", "-") || p.atKeyword("not") || p.atKeyword(exactNot) && !followsColon:
		return p.parseNot(field)
	case t.is("("):
		return p.parseBrackets(field)
	}
	return p.parseTerm(field)
}

func (p *parser) parseNot(field *Node) (*Node, error) {
	t := p.current()
	p.pos++
	p.depth++
	part, err := p.parseOperand(field)
	p.depth--
	if err != nil {
		return nil, err
	}
	n := negate(part)
	if t.is(exactNot) {
		n.Operator = exactNot
	} else if !t.isWord() {
		n.Operator = "!"
	}
	return n, nil
}

func (p *parser) parseBrackets(field *Node) (*Node, error) {
	opening := p.current()
	p.pos++
	if p.current().is("") {
		return nil, p.errorAt(opening, "the bracket is not closed")
	}
	p.depth++
	n, err := p.parseOr(field)
	p.depth--
	if err != nil {
		return nil, err
	}
	if t := p.current(); t.is("|") {
		return nil, p.errorAt(t, "a pipe cannot begin inside brackets: close them, or write or between alternatives")
	}
	if !p.current().is(")") {
		return nil, p.errorAt(opening, "the bracket is not closed")
	}
	p.pos++
	return n, nil
}
