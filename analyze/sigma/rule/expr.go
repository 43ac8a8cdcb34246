package rule

import "net/netip"

// Op joins the parts of a condition.
type Op uint8

// Ops.
const (
	Is  Op = iota // a single comparison
	And           // all parts
	Or            // any part
	Not           // the negation of its only part
)

// Expr is a condition: a comparison, or a combination of other conditions.
type Expr struct {
	Op   Op
	Of   []*Expr // the parts, if Op is And, Or or Not
	Test *Test   // set if Op is Is
}

// Kind says how a value is compared.
type Kind uint8

// Kinds of comparisons.
const (
	Like     Kind = iota // text with wildcards
	Regex                // a regular expression
	Network              // an address in a network
	Empty                // absent, or without a value
	Exists               // present, with a value
	Number               // a numeric comparison
	TimePart             // a part of a timestamp
	Other                // another field of the same event
)

// Order is a comparison operator for numbers.
type Order uint8

// Orders.
const (
	Equal Order = iota
	Less
	LessEqual
	Greater
	GreaterEqual
	Unequal
)

// Holds reports whether the relation holds between a and b.
func (o Order) Holds(a, b float64) bool {
	switch o {
	case Less:
		return a < b
	case LessEqual:
		return a <= b
	case Greater:
		return a > b
	case GreaterEqual:
		return a >= b
	case Unequal:
		return a != b
	}
	return a == b
}

// Part is a component of a timestamp.
type Part uint8

// Parts of a time.
const (
	Minute Part = iota
	Hour
	Day
	Week // of ISO 8601
	Month
	Year
)

// Test is one comparison. Kind determines which fields besides Field are used; the comments name the kinds that use
// each field. Cased makes a text comparison case-sensitive.
type Test struct {
	Field   string // as the rule names it; "" means any value of the event
	Kind    Kind
	Cased   bool
	Pattern Pattern      // Like
	Regex   *Regexp      // Regex
	Network netip.Prefix // Network
	Order   Order        // Number, TimePart, Other
	Value   Exact        // Number, TimePart
	Part    Part         // TimePart
	// For Other, With is the field to compare with. Before and After allow the value of Field to have extra text before
	// and after the value of With. ByNumber compares the two values as numbers, using Order.
	With          string
	Before, After bool
	ByNumber      bool
}

func testExpr(t Test) *Expr { return &Expr{Op: Is, Test: &t} }

func join(op Op, of []*Expr) *Expr {
	if len(of) == 1 {
		return of[0]
	}
	return &Expr{Op: op, Of: of}
}

func not(expr *Expr) *Expr { return &Expr{Op: Not, Of: []*Expr{expr}} }
