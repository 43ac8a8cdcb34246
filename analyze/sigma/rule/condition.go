package rule

import (
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
)

// conditionParser parses conditions over the selections of one rule, with this grammar:
//
//	condition   = or [ "|" aggregation ]
//	or          = and { "or" and }
//	and         = not { "and" not }
//	not         = "not" not | "(" or ")" | ("1"|"any"|"all") "of" ("them" | pattern) | name
//	aggregation = ("count"|"sum"|"avg") "(" [field] ")" [ "by" field { "," field } ] comparison number
type conditionParser struct {
	names      []string // of the selections, in the order of the file
	selections map[string]*Expr

	source *node
	tokens []token
	next   int
	depth  int
}

// token is a word or symbol of a condition, with its offset.
type token struct {
	text   string
	offset int
}

var tokenPattern = lazyregexp.New(`[()|,]|[<>!=]=?|[^\s()|,<>!=]+`)

// parse parses the condition in n. The Correlation is nil unless the condition ends in an aggregation, such as "|
// count() > 5". timeframe is the rule's "timeframe" value, or nil; only an aggregation needs it.
func (c *conditionParser) parse(n, timeframe *node) (*Expr, *Correlation, error) {
	c.source = n
	c.tokens = c.tokens[:0]
	c.next = 0
	for _, span := range tokenPattern.FindAllStringIndex(n.text, -1) {
		start, end := span[0], span[1]
		c.tokens = append(c.tokens, token{text: n.text[start:end], offset: start})
	}
	x, err := c.parseOr()
	if err != nil {
		return nil, nil, err
	}
	if c.accept("|") {
		correlation, err := c.parseAggregation(timeframe)
		return x, correlation, err
	}
	if c.next < len(c.tokens) {
		return nil, nil, c.errorf("%q is not expected here", c.peek())
	}
	return x, nil, nil
}

// errorf returns an error at the position of the next token, or at the end of the condition if no token is left. For a
// condition of several lines, it uses the position of the condition itself.
func (c *conditionParser) errorf(format string, args ...any) error {
	position := *c.source
	if !strings.Contains(c.source.text, "\n") {
		position.column += len(c.source.text)
		if c.next < len(c.tokens) {
			position.column = c.source.column + c.tokens[c.next].offset
		}
	}
	return position.errorf("condition: "+format, args...)
}

func (c *conditionParser) peek() string {
	if c.next < len(c.tokens) {
		return c.tokens[c.next].text
	}
	return ""
}

func (c *conditionParser) accept(word string) bool {
	if !strings.EqualFold(c.peek(), word) {
		return false
	}
	c.next++
	return true
}

func (c *conditionParser) parseOr() (*Expr, error)  { return c.parseJoined("or", Or, c.parseAnd) }
func (c *conditionParser) parseAnd() (*Expr, error) { return c.parseJoined("and", And, c.parseNot) }

// parseJoined parses one or more operands that are separated by word, and combines them with op.
func (c *conditionParser) parseJoined(word string, op Op, parseOperand func() (*Expr, error)) (*Expr, error) {
	var all []*Expr
	for {
		x, err := parseOperand()
		if err != nil {
			return nil, err
		}
		all = append(all, x)
		if !c.accept(word) {
			return join(op, all), nil
		}
	}
}

func (c *conditionParser) parseNot() (*Expr, error) {
	c.depth++
	if c.depth > 64 {
		return nil, c.errorf("brackets and nots are nested too deep")
	}
	defer func() { c.depth-- }()
	switch {
	case c.accept("not"):
		x, err := c.parseNot()
		if err != nil {
			return nil, err
		}
		return not(x), nil
	case c.accept("("):
		x, err := c.parseOr()
		if err == nil && !c.accept(")") {
			err = c.errorf("a bracket is not closed")
		}
		return x, err
	case c.next+1 < len(c.tokens) && strings.EqualFold(c.tokens[c.next+1].text, "of"):
		return c.parseQuantifier()
	}
	x := c.selections[c.peek()]
	switch {
	case x != nil:
		c.next++
		return x, nil
	case c.next == len(c.tokens):
		return nil, c.errorf("something is missing at its end")
	}
	return nil, c.errorf("there is no selection %q", c.peek())
}

// parseQuantifier parses "1 of …", "any of …" and "all of …".
func (c *conditionParser) parseQuantifier() (*Expr, error) {
	var op Op
	switch how := strings.ToLower(c.peek()); how {
	case "1", "any":
		op = Or
	case "all":
		op = And
	default:
		return nil, c.errorf("%q of is not known: write 1, any or all", how)
	}
	c.next += 2 // the quantifier and "of"
	pattern := c.peek()
	if strings.EqualFold(pattern, "them") {
		pattern = "*"
	}
	var all []*Expr
	for _, name := range c.names {
		if matchesSelectionName(pattern, name) {
			all = append(all, c.selections[name])
		}
	}
	if len(all) == 0 {
		return nil, c.errorf("no selection is called %q", pattern)
	}
	c.next++
	return join(op, all), nil
}

// comparisonOperators maps each operator to its Order, the type that represents a kind of comparison.
var comparisonOperators = map[string]Order{
	"<":  Less,
	"<=": LessEqual,
	">":  Greater,
	">=": GreaterEqual,
	"=":  Equal,
	"==": Equal,
	"!=": Unequal,
}

// parseAggregation parses the Sigma 1 aggregation expression that follows a "|".
func (c *conditionParser) parseAggregation(timeframe *node) (*Correlation, error) {
	types := map[string]CorrelationType{"count": EventCount, "sum": ValueSum, "avg": ValueAverage}
	correlation := &Correlation{}
	var ok bool
	correlation.Type, ok = types[strings.ToLower(c.peek())]
	if !ok {
		return nil, c.errorf("%q is not known behind |: write count(), or a correlation rule", c.peek())
	}
	c.next++
	if !c.accept("(") {
		return nil, c.errorf("( is missing")
	}
	if !c.accept(")") {
		correlation.Fields = []string{c.peek()}
		c.next++
		if !c.accept(")") {
			return nil, c.errorf(") is missing")
		}
		// count(field) counts the distinct values of that field, not the events.
		if correlation.Type == EventCount {
			correlation.Type = ValueCount
		}
	}
	if correlation.Type != EventCount && len(correlation.Fields) == 0 {
		return nil, c.errorf("%s needs a field", correlation.Type)
	}
	if c.accept("by") {
		for more := true; more; more = c.accept(",") {
			if c.next >= len(c.tokens) {
				return nil, c.errorf("a field is missing behind by")
			}
			correlation.GroupBy = append(correlation.GroupBy, c.peek())
			c.next++
		}
	}
	order, ok := comparisonOperators[c.peek()]
	if !ok {
		return nil, c.errorf("%q is no comparison", c.peek())
	}
	c.next++
	n, err := strconv.ParseFloat(c.peek(), 64)
	if err != nil {
		return nil, c.errorf("%q is not a number", c.peek())
	}
	c.next++
	if c.next < len(c.tokens) {
		return nil, c.errorf("%q is not expected here", c.peek())
	}
	correlation.Bounds = []Bound{{Order: order, Value: n}}
	if timeframe == nil {
		return nil, c.errorf("it counts without a timeframe: say within which time")
	}
	correlation.Timespan, err = parseTimespan(timeframe)
	return correlation, err
}
