package logsql

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
)

// Kind is the kind of a [Node]. A filter function of LogsQL that has no constant here has its name as its kind.
type Kind string

// The kinds of nodes.
const (
	KindAnd Kind = "and"
	KindOr  Kind = "or"
	KindNot Kind = "not"

	KindAll         Kind = "all"          // *
	KindPhrase      Kind = "phrase"       // a
	KindPrefix      Kind = "prefix"       // a*
	KindSubstring   Kind = "substring"    // *a*
	KindEqual       Kind = "equal"        // :=a
	KindEqualPrefix Kind = "equal prefix" // :=a*
	KindRegexp      Kind = "regexp"       // :~a
	KindOrder       Kind = "order"        // :>1; Operator says which
	KindIn          Kind = "in"           // :in(a, b)
	KindRange       Kind = "range"        // :range[1, 2); Operator holds the two brackets
	KindIPv4Range   Kind = "ipv4_range"   // a network, or a first and a last address
	KindIPv6Range   Kind = "ipv6_range"
	KindTime        Kind = "time"   // _time:5m
	KindOpaque      Kind = "opaque" // a stream filter or a subquery, which only the engine reads

	// Expansion replaces these with the kinds above.
	kindComparison Kind = "comparison" // a=b, a>b, a~b
	kindPattern    Kind = "pattern"    // *a, a*b
)

// Node is a term of a search, or a combination of terms.
type Node struct {
	Kind  Kind
	Parts []*Node // of KindAnd, KindOr and KindNot

	Field    string // "" for any field
	Operator string
	Args     []string
	// Redundant marks a part that does not change the result of its parent on unencrypted values.
	Redundant bool

	source        string // the condition in LogsQL, if it must be printed as it was written
	start, end    int    // the term in the user's input, in bytes
	nameEnd       int    // the end of its field's name there
	valueStart    int
	quote         byte // the quote around the value, or 0
	isFieldQuoted bool
	isList        bool // a KindOr that was written as a list of values
	isSentence    bool // a KindOr of a text and the conditions that it spells out
}

// Text returns the first argument of a term.
func (n *Node) Text() string {
	if len(n.Args) == 0 {
		return ""
	}
	return n.Args[0]
}

// Terms iterates over the leaves below n.
func (n *Node) Terms() iter.Seq[*Node] {
	return func(yield func(*Node) bool) { n.hasTerm(func(term *Node) bool { return !yield(term) }) }
}

func (n *Node) hasTerm(accept func(*Node) bool) bool {
	if len(n.Parts) == 0 {
		return accept(n)
	}
	return slices.ContainsFunc(n.Parts, func(part *Node) bool { return part.hasTerm(accept) })
}

func newTerm(kind Kind, field string, args ...string) *Node {
	return &Node{Kind: kind, Field: field, Args: args}
}

func (n *Node) clone() *Node {
	copied := *n
	return &copied
}

func (n *Node) withField(field string) *Node {
	copied := n.clone()
	copied.Field = field
	return copied
}

func (n *Node) asRedundant() *Node {
	copied := n.clone()
	copied.Redundant = true
	return copied
}

// join combines the parts that are not nil. It returns nil if there are none.
func join(kind Kind, parts ...*Node) *Node {
	parts = slices.DeleteFunc(slices.Clone(parts), func(part *Node) bool { return part == nil })
	switch len(parts) {
	case 0:
		return nil
	case 1:
		return parts[0]
	}
	return &Node{Kind: kind, Parts: parts}
}

func negate(n *Node) *Node { return &Node{Kind: KindNot, Parts: []*Node{n}} }

// newConstant returns a filter that matches everything or nothing.
func newConstant(matches bool) *Node {
	if matches {
		return &Node{Kind: KindAll}
	}
	return negate(&Node{Kind: KindAll})
}

// notation says how a tree is printed.
type notation struct {
	and, or string
	not     func(*Node) string
	term    func(*Node) string
}

func (f notation) format(n *Node) string {
	if len(n.Parts) == 0 {
		return f.term(n)
	}
	parts := make([]string, len(n.Parts))
	for i, part := range n.Parts {
		parts[i] = f.format(part)
		// "!=a" would be one operator, and a negation may not follow another directly.
		needsBrackets := n.Kind == KindNot && strings.IndexAny(parts[i], "=~!") == 0
		if len(part.Parts) > 1 || needsBrackets {
			parts[i] = "(" + parts[i] + ")"
		}
	}
	switch n.Kind {
	case KindNot:
		return f.not(n) + parts[0]
	case KindOr:
		return strings.Join(parts, f.or)
	}
	return strings.Join(parts, f.and)
}

// String returns an expanded tree in plain LogsQL. Further terms may follow it without brackets.
func (n *Node) String() string {
	text := notation{and: " ", or: " or ", not: func(*Node) string { return "!" }, term: formatTerm}.format(n)
	if n.Kind == KindOr {
		return "(" + text + ")"
	}
	return text
}

func formatTerm(n *Node) string {
	switch {
	case n.Field == "" && n.Kind == KindPhrase && isFunctionName(n.source):
		return strconv.Quote(n.source) // a bracket may follow
	case n.Field == "":
		return formatCondition(n)
	case n.Kind == KindPhrase && isFunctionName(n.source):
		return formatField(n) + ":" + strconv.Quote(n.source)
	}
	return formatField(n) + ":" + formatCondition(n)
}

var (
	plainName   = lazyregexp.New(`^(?:[A-Za-z_][\w.]*\*?|\*)$`)
	keywordName = lazyregexp.New(`^(?i:and|or|not|options)\b`)
)

func formatField(n *Node) string {
	if n.isFieldQuoted || !plainName.MatchString(n.Field) || keywordName.MatchString(n.Field) {
		return strconv.Quote(n.Field)
	}
	return n.Field
}

// formatCondition returns a term without its field.
func formatCondition(n *Node) string {
	if n.source != "" {
		return n.source
	}
	quoted := make([]string, len(n.Args))
	for i, arg := range n.Args {
		quoted[i] = strconv.Quote(arg)
	}
	args := strings.Join(quoted, ",")
	switch n.Kind {
	case KindAll:
		return "*"
	case KindPhrase:
		return args
	case KindPrefix:
		return strings.TrimPrefix(args+"*", `""`)
	case KindSubstring:
		return "*" + args + "*"
	case KindEqual:
		return "=" + args
	case KindEqualPrefix:
		return "=" + args + "*"
	case KindRegexp:
		return "~" + args
	case KindOrder:
		return n.Operator + quoteUnlessPlain(n.Text())
	case KindRange:
		return "range" + n.Operator[:1] + args + n.Operator[1:]
	case kindPattern:
		return n.Text()
	}
	return string(n.Kind) + "(" + args + ")"
}

// plainValue matches the values that LogsQL reads without quotes.
var plainValue = lazyregexp.New(`^[\pL\p{Nd}_][\pL\p{Nd}_+\-/.$:]*$`)

func quoteUnlessPlain(text string) string {
	if plainValue.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}

// formatReading returns a tree as it was read, for people. It has all operators and brackets, and every text that is
// searched in all fields is in quotes. As a search, it finds the same rows.
func formatReading(n *Node) string { return formatReadingWith(n, nil) }

// formatReadingWith is like formatReading, but writes other texts for some terms.
func formatReadingWith(n *Node, replacements map[*Node]string) string {
	not := func(n *Node) string {
		if n.Operator == "!" {
			return "!"
		}
		return cmp.Or(n.Operator, "NOT") + " "
	}
	term := func(n *Node) string {
		switch {
		case replacements[n] != "":
			return replacements[n]
		case n.Kind == kindComparison && n.quote != 0 && n.quote != '"' && strings.Contains(n.Text(), "*"):
			return formatComparedField(n) + n.Operator + quoteAsWholeWord(n.Text())
		case n.Kind == kindComparison && isShortTimeName(n):
			return n.Field + n.Operator + formatComparedTime(n)
		case n.Kind == kindComparison && n.quote == 0:
			return formatComparedField(n) + n.Operator + n.Text()
		case n.Kind == kindComparison && isShortName(n):
			return formatComparedField(n) + n.Operator + quoteLiterally(n.Text())
		case n.Kind == kindComparison:
			return formatComparedField(n) + n.Operator + strconv.Quote(n.Text())
		case n.Kind == KindPhrase && n.quote == 0 && n.Field != "":
			return formatComparedField(n) + ":" + n.Text()
		case n.Kind == KindPhrase && n.quote == 0 && (isAddressText(n.Text()) || strings.Contains(n.Text(), "[.]")):
			return n.Text()
		case n.Kind == KindPhrase && n.quote == 0:
			return strconv.Quote(n.Text())
		case n.Field != "":
			return formatComparedField(n) + ":" + formatCondition(n)
		}
		return formatTerm(n)
	}
	return notation{and: " AND ", or: " OR ", not: not, term: term}.format(n)
}

func formatComparedField(n *Node) string {
	if isShortName(n) || isAlertLabel(n) || isBroadLabel(n) {
		return n.Field
	}
	return formatField(n)
}
