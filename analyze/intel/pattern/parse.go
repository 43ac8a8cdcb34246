package pattern

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

const (
	bytesMax = 1 << 20
	depthMax = 32
)

// joinOperators are ordered by precedence, lowest first. FOLLOWEDBY joins observations only, so comparisons use
// joinOperators[1:].
var joinOperators = []string{"FOLLOWEDBY", "OR", "AND"}

var (
	orderedKinds = []Kind{String, Int, Float, Time, Hex, Binary}
	anyKind      = []Kind{String, Int, Float, Time, Hex, Binary, Bool}
)

// operators maps each operator to the kinds of literal allowed on its right.
var operators = map[string][]Kind{
	"=":          anyKind,
	"!=":         anyKind,
	"IN":         anyKind,
	"<":          orderedKinds,
	"<=":         orderedKinds,
	">":          orderedKinds,
	">=":         orderedKinds,
	"LIKE":       {String},
	"MATCHES":    {String},
	"ISSUBSET":   {String},
	"ISSUPERSET": {String},
}

var operatorAliases = map[string]string{"==": "=", "<>": "!="}

// qualifiers maps each qualifier to the kinds of literal that it takes, and to the keyword that follows the literal.
var qualifiers = map[string]struct {
	takes []Kind
	then  string
}{"WITHIN": {[]Kind{Int, Float}, "SECONDS"}, "REPEATS": {[]Kind{Int}, "TIMES"}, "START": {[]Kind{Time}, "STOP"}}

// Parse parses a STIX pattern, such as [ipv4-addr:value = '10.0.0.1'] WITHIN 60 SECONDS. The part in square brackets is
// an observation, which consists of comparisons. Qualifiers such as WITHIN may follow it.
func Parse(text string) (Expr, error) {
	if len(text) > bytesMax {
		return nil, fmt.Errorf("the pattern is longer than %d bytes", bytesMax)
	}
	p := &parser{lexer: lexer{text: text}}
	p.next()
	e := p.join(joinOperators, p.observation)
	// The zero Literal marks the end of the text.
	if p.token != (Literal{}) {
		p.fail("want the end")
	}
	if p.err != nil {
		return nil, p.err
	}
	return e, nil
}

// parser is a recursive descent parser. The embedded lexer holds the current token as a Literal, in which keywords and
// symbols have a Text but no Kind. After an error the lexer returns no more tokens, so every loop ends.
type parser struct {
	lexer
	depth int
}

// accept consumes the current token if it is the given keyword or symbol, and reports whether it was.
func (p *parser) accept(word string) bool {
	if p.token != (Literal{Text: word}) {
		return false
	}
	p.next()
	return true
}

func (p *parser) expect(word string) {
	if !p.accept(word) {
		p.fail("want " + word)
	}
}

// join parses terms joined by the operators in ops, which are ordered by precedence, lowest first.
func (p *parser) join(ops []string, term func() Expr) Expr {
	if len(ops) == 0 {
		return term()
	}
	terms := []Expr{p.join(ops[1:], term)}
	for p.accept(ops[0]) {
		terms = append(terms, p.join(ops[1:], term))
	}
	if len(terms) == 1 {
		return terms[0]
	}
	return Join{ops[0], terms}
}

// group parses the rest of a bracketed expression, after the opening bracket.
func (p *parser) group(ops []string, term func() Expr, end string) Expr {
	p.depth++
	if p.depth > depthMax {
		p.fail(fmt.Sprintf("nested deeper than %d levels", depthMax))
	}
	e := p.join(ops, term)
	p.depth--
	p.expect(end)
	return e
}

// observation parses a bracketed observation or a parenthesized group of them, followed by any qualifiers.
func (p *parser) observation() Expr {
	var e Expr
	if p.accept("(") {
		e = p.group(joinOperators, p.observation, ")")
	} else {
		p.expect("[")
		e = Observation{p.group(joinOperators[1:], p.comparison, "]")}
	}
	for {
		op := p.token.Text
		form, ok := qualifiers[op]
		if !ok || !p.accept(op) {
			return e
		}
		// Reject a qualifier that the expression already has.
		for inner, ok := e.(Qualified); ok; inner, ok = inner.Of.(Qualified) {
			if inner.Op == op {
				p.fail(op + " stands twice")
			}
		}
		if strings.HasPrefix(p.token.Text, "-") {
			p.fail("want a positive number")
		}
		q := Qualified{e, op, []Literal{p.literal(form.takes)}}
		p.expect(form.then)
		// START takes a second time, after the keyword STOP.
		if op == "START" {
			q.Args = append(q.Args, p.literal(form.takes))
		}
		e = q
	}
}

// comparison parses a comparison, or a parenthesized group of them. NOT may come before EXISTS, or between the path and
// the operator.
func (p *parser) comparison() Expr {
	if p.accept("(") {
		return p.group(joinOperators[1:], p.comparison, ")")
	}
	negated := p.accept("NOT")
	if p.accept("EXISTS") {
		return Comparison{Path: p.path(), Negated: negated, Op: "EXISTS"}
	}
	if negated {
		p.fail("want EXISTS")
	}
	c := Comparison{Path: p.path(), Negated: p.accept("NOT")}
	c.Op = cmp.Or(operatorAliases[p.token.Text], p.token.Text)
	takes := operators[c.Op]
	if takes == nil || !p.accept(p.token.Text) {
		p.fail("want an operator")
	}
	if c.Op != "IN" {
		c.Values = []Literal{p.literal(takes)}
		return c
	}
	p.expect("(")
	for p.err == nil && !p.accept(")") {
		if c.Values != nil {
			p.expect(",")
		}
		c.Values = append(c.Values, p.literal(takes))
	}
	return c
}

// path parses an object path, such as file:hashes.MD5, and returns it in canonical form.
func (p *parser) path() string {
	var b strings.Builder
	b.WriteString(p.name() + ":")
	p.expect(":")
	b.WriteString(p.key())
	for {
		switch {
		case p.accept("."):
			b.WriteString("." + p.key())
		case p.accept("["):
			index := "*"
			if !p.accept("*") {
				index = p.literal([]Kind{Int}).Text
			}
			b.WriteString("[" + index + "]")
			p.expect("]")
		default:
			return b.String()
		}
	}
}

var plainKey = lazyregexp.New(`^[A-Za-z_]\w*$`)

// key parses one key of a path, and returns it quoted if the syntax requires that. It accepts hashes.SHA-256 without
// the required quotes, because feeds often omit them.
func (p *parser) key() string {
	key := p.token.Text
	if p.token.Kind == String {
		p.next()
	} else {
		key = p.name()
	}
	if !plainKey.MatchString(key) || key == "true" || key == "false" {
		return Quote(key)
	}
	return key
}

func (p *parser) name() string {
	name := p.token.Text
	if name == "" || !isLetter(rune(name[0])) || !p.accept(name) {
		p.fail("want a name")
	}
	return name
}

func (p *parser) literal(kinds []Kind) Literal {
	l := p.token
	if !slices.Contains(kinds, l.Kind) {
		p.fail("want a value of a type that fits")
	}
	p.next()
	return l
}
