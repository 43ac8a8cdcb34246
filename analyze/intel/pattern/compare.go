package pattern

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"net/netip"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/netrange"
)

// instructionsMax limits the size of a regular expression: "(.*){1000}" is short, but costs a thousand steps per byte.
const instructionsMax = 500

// predicate returns a function that reports whether one value satisfies the comparison, ignoring its NOT. A Comparison
// is one term of a STIX pattern: the path of a property, an operator, and one literal or, for IN, several.
func (c Comparison) predicate() (func(string) bool, error) {
	flags := "(?s)"
	fold := func(s string) string { return s }
	if isCaseInsensitive(c.Path) {
		flags = "(?is)"
		fold = strings.ToLower
	}
	switch c.Op {
	case "LIKE":
		// As in SQL, "%" matches any text and "_" any one character.
		quoted := regexp.QuoteMeta(c.Values[0].Text)
		expression := strings.NewReplacer("%", ".*", "_", ".").Replace(quoted)
		return regexpPredicate(flags + "^" + expression + "$")
	case "MATCHES":
		return regexpPredicate(flags + c.Values[0].Text)
	case "ISSUBSET":
		outer := netrange.Parse(c.Values[0].Text)
		return func(v string) bool { return containsNetwork(outer, netrange.Parse(v)) }, nil
	case "ISSUPERSET":
		inner := netrange.Parse(c.Values[0].Text)
		return func(v string) bool { return containsNetwork(netrange.Parse(v), inner) }, nil
	}
	// acceptedResults lists the results of a three-way comparison that satisfy the operator.
	acceptedResults := map[string][]int{
		"=":  {0},
		"IN": {0},
		"!=": {-1, 1, incomparable},
		"<":  {-1},
		"<=": {-1, 0},
		">":  {1},
		">=": {0, 1},
	}[c.Op]
	// A value satisfies the comparison if comparing it with any of the literals gives an accepted result.
	var comparators []func(string) int
	for _, l := range c.Values {
		comparators = append(comparators, l.comparator(fold))
	}
	return func(v string) bool {
		return slices.ContainsFunc(comparators, func(compare func(string) int) bool {
			return slices.Contains(acceptedResults, compare(v))
		})
	}, nil
}

// isCaseInsensitive reports whether the property at path is compared without regard to case.
func isCaseInsensitive(path string) bool {
	return slices.ContainsFunc([]string{
		"hashes.", "domain-name:", "_ref.value", "-addr:",
		"request_method", "protocols", "serial_number", "registry-key:key",
	},
		func(part string) bool { return strings.Contains(path, part) })
}

// incomparable is the comparison result for values of different types.
const incomparable = 2

// comparator returns a function that compares a value with the literal. Its result is -1, 0, 1 or incomparable. fold is
// applied to both sides of a text comparison.
func (l Literal) comparator(fold func(string) string) func(string) int {
	raw := []byte(l.Text)
	switch l.Kind {
	case Int, Float:
		return parsingComparator(l.Text, func(s string) (float64, error) { return strconv.ParseFloat(s, 64) },
			cmp.Compare)
	case Time:
		return parsingComparator(l.Text, parseTime, time.Time.Compare)
	case Hex:
		raw, _ = hex.DecodeString(l.Text) // the lexer has checked it
	case Binary:
		raw, _ = base64.StdEncoding.DecodeString(l.Text) // likewise
	}
	literalText := fold(string(raw))
	network, _ := netip.ParsePrefix(literalText) // a feed may write addr = '198.51.100.0/24' to mean any address in it
	return func(v string) int {
		if network.IsValid() && containsNetwork(network, netrange.Parse(v)) {
			return 0
		}
		return strings.Compare(fold(v), literalText)
	}
}

// parsingComparator returns a function that parses a value and compares it with literal. Its result is incomparable if
// either does not parse.
func parsingComparator[T any](
	literal string, parse func(string) (T, error), compare func(a, b T) int,
) func(string) int {
	want, literalErr := parse(literal)
	return func(v string) int {
		got, err := parse(v)
		if err != nil || literalErr != nil {
			return incomparable
		}
		return compare(got, want)
	}
}

func parseTime(s string) (time.Time, error) { return time.Parse(time.RFC3339Nano, s) }

func regexpPredicate(expression string) (func(string) bool, error) {
	e, err := Regexp(expression, instructionsMax)
	return e.MatchString, err
}

// Regexp compiles an untrusted regular expression. It fails if the program would have more than about maxInstructions
// instructions.
func Regexp(expression string, maxInstructions int) (*regexp.Regexp, error) {
	tree, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		return nil, errors.New("its regular expression is invalid or needs backtracking")
	}
	if countInstructions(tree) > maxInstructions {
		return nil, errors.New("its regular expression is too costly")
	}
	return regexp.Compile(expression)
}

// countInstructions estimates the size of the compiled program from the syntax tree. It does not expand repeats as the
// compiler does, because that can take a hundred megabytes for a single line.
func countInstructions(e *syntax.Regexp) (n int) {
	for _, sub := range e.Sub {
		n += countInstructions(sub)
	}
	switch e.Op {
	case syntax.OpLiteral:
		return len(e.Rune)
	case syntax.OpConcat:
		return n
	case syntax.OpRepeat:
		// The body is copied once for each repetition, and each optional repetition needs a branch.
		copies := max(e.Min, e.Max, 1)
		branches := max(e.Max-e.Min, 1)
		return n*copies + branches
	default:
		// Any other operator takes about one instruction for each operand, and at least one.
		return n + max(len(e.Sub), 1)
	}
}

func containsNetwork(outer, inner netip.Prefix) bool {
	return outer.Bits() <= inner.Bits() && outer.Contains(inner.Addr())
}
