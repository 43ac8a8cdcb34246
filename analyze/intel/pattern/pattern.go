package pattern

import (
	"fmt"
	"slices"
	"strings"
)

// Expr is a node of a STIX pattern: a Join, an Observation, a Qualified or a Comparison. String returns a text that
// parses to the same tree.
type Expr interface{ String() string }

// Join is two or more expressions with AND, OR or FOLLOWEDBY between them.
type Join struct {
	Op    string
	Terms []Expr
}

// Observation is an expression in square brackets: comparisons that must hold for a single observed event.
type Observation struct{ Of Expr }

// Qualified is an observation expression with a condition on time or repetition.
type Qualified struct {
	Of   Expr
	Op   string // WITHIN, REPEATS, or START with two arguments
	Args []Literal
}

// Comparison tests one property.
type Comparison struct {
	Path    string // such as file:hashes.'SHA-256', quoted only where it must be
	Negated bool
	Op      string    // = != < <= > >= IN LIKE MATCHES ISSUBSET ISSUPERSET EXISTS
	Values  []Literal // any number for IN, none for EXISTS, else one
}

// Literal is a constant.
type Literal struct {
	Kind Kind
	Text string // without quotes and escapes
}

// Kind is the type of a literal. For a literal that is written with a prefix, the value is that letter.
type Kind byte

// The kinds of literals.
const (
	String Kind = 's'
	Int    Kind = 'i'
	Float  Kind = 'f'
	Bool   Kind = '?'
	Time   Kind = 't'
	Hex    Kind = 'h'
	Binary Kind = 'b'
)

func (j Join) String() string {
	terms := make([]string, len(j.Terms))
	for i, t := range j.Terms {
		terms[i] = t.String()
		// joinOperators is ordered by precedence, lowest first. An inner join needs parentheses unless it binds
		// tighter.
		if inner, ok := t.(Join); ok && slices.Index(joinOperators, inner.Op) <= slices.Index(joinOperators, j.Op) {
			terms[i] = "(" + terms[i] + ")"
		}
	}
	return strings.Join(terms, " "+j.Op+" ")
}

func (o Observation) String() string { return "[" + o.Of.String() + "]" }

func (q Qualified) String() string {
	of := q.Of.String()
	if _, ok := q.Of.(Join); ok {
		of = "(" + of + ")"
	}
	// The keyword after the first argument is SECONDS, TIMES or STOP.
	text := fmt.Sprintf("%s %s %s %s", of, q.Op, q.Args[0], qualifiers[q.Op].then)
	if len(q.Args) > 1 {
		text += " " + q.Args[1].String()
	}
	return text
}

func (c Comparison) String() string {
	op := c.Op
	if c.Negated {
		op = "NOT " + op
	}
	values := make([]string, len(c.Values))
	for i, v := range c.Values {
		values[i] = v.String()
	}
	switch c.Op {
	case "EXISTS":
		return op + " " + c.Path
	case "IN":
		return c.Path + " " + op + " (" + strings.Join(values, ", ") + ")"
	}
	return c.Path + " " + op + " " + values[0]
}

func (l Literal) String() string {
	switch l.Kind {
	case String:
		return Quote(l.Text)
	case Time, Hex, Binary:
		return string(l.Kind) + Quote(l.Text)
	default:
		return l.Text
	}
}

var escapes = strings.NewReplacer(`\`, `\\`, `'`, `\'`)

// Quote writes a text as a literal.
func Quote(s string) string { return "'" + escapes.Replace(s) + "'" }
