package rule

import "net/netip"

// Op joins the parts of a condition.
type Op uint8

// Ops.
const (
	Is  Op = iota // one comparison
	And           // all parts
	Or            // one of them
	Not           // not its only part
)

// Expr is a condition: a comparison, or others joined.
type Expr struct {
	Op   Op
	Of   []*Expr
	Test *Test // of Is
}

// Kind says how a value is compared.
type Kind uint8

// Kinds of comparisons.
const (
	Like     Kind = iota // text with wildcards
	Regex                // a regular expression
	Network              // an address in a network
	Empty                // absent, or without a value
	Exists               // there, with a value
	Number               // less, greater
	TimePart             // a part of a time
	Other                // another field of the same event
)

// Order compares numbers.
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

// Holds compares a with b.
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

// Part is a part of a time.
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

// Test is one comparison. Which fields beside Field and Kind have a meaning depends on Kind.
type Test struct {
	Field   string // as the rule names it; "" is any value of the event
	Kind    Kind
	Cased   bool
	Pattern Pattern // Like
	Regex   *Regexp
	Network netip.Prefix
	Order   Order // Number, Moment, Other
	Value   Exact // Number, Moment
	Part    Part  // Moment
	// Other: the field compared with. Before and After allow more text around its value; ByNumber compares with Order.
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

func not(x *Expr) *Expr { return &Expr{Op: Not, Of: []*Expr{x}} }
