package hunting

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
	"fengsui/node/storage/eventstore/logsql"
)

// tokenPattern matches a quoted string, whose closing quote may be missing, a comment, a word, or any one character.
var tokenPattern = lazyregexp.New(
	`(?s)"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|` + "`[^`]*`?" + `|“[^”]*”?|#[^\n]*|[\pL\pN_.@]+|.`)

// tokens is a piece of a query. This file reads only the outline of a query, and the engine validates the rest.
type tokens []string

// tokenize splits a query into tokens. It drops comments, which would swallow text that is appended to the query.
func tokenize(expr string) tokens {
	return slices.DeleteFunc(tokenPattern.FindAllString(expr, -1), func(token string) bool { return token[0] == '#' })
}

func (ts tokens) String() string { return strings.TrimSpace(strings.Join(ts, "")) }

func (ts tokens) withoutSpace() tokens {
	return slices.DeleteFunc(slices.Clone(ts), func(token string) bool { return strings.TrimSpace(token) == "" })
}

func (ts tokens) startsWith(word string) bool { return len(ts) > 0 && strings.EqualFold(ts[0], word) }

func depthChange(token string) int {
	switch token {
	case "(", "（", "[":
		return 1
	case ")", "）", "]":
		return -1
	}
	return 0
}

// split cuts the tokens at each separator outside brackets. It returns at least one part.
func (ts tokens) split(separator string) []tokens {
	var parts []tokens
	depth, start := 0, 0
	for i, token := range ts {
		depth += depthChange(token)
		if token == separator && depth == 0 {
			parts = append(parts, ts[start:i])
			start = i + 1
		}
	}
	return append(parts, ts[start:])
}

// cutBrackets returns what is inside the brackets with which the tokens begin, and what follows them.
func (ts tokens) cutBrackets() (inside, rest tokens) {
	if len(ts) == 0 || depthChange(ts[0]) <= 0 {
		return nil, ts
	}
	depth := 0
	for i, token := range ts {
		depth += depthChange(token)
		if depth == 0 {
			return ts[1:i], ts[i+1:]
		}
	}
	return ts[1:], nil
}

// fieldName returns the name that the tokens spell, as it appears in results.
func (ts tokens) fieldName() string {
	name := ts.String()
	if unquoted, err := strconv.Unquote(name); err == nil {
		name = unquoted
	}
	switch name = strings.Trim(name, "'"); name {
	case "_time":
		return timeField
	case "_msg":
		return "message"
	}
	return name
}

// outline is the structure of a query, up to its first stats pipe.
type outline struct {
	text       string // the whole query, without comments
	filter     tokens
	rowPipes   []string // the pipes before stats
	hasStats   bool
	groups     []group
	aggregates []aggregate
}

// group is a field in the "by" clause. bucket is the text after its colon, such as 1h or /24.
type group struct{ field, bucket string }

// aggregate is a function in a stats pipe, such as "sum(source.bytes) sent".
type aggregate struct{ function, field, name string }

func parseOutline(expr string) outline {
	all := tokenize(logsql.ReplaceLabels(expr))
	if all.String() == "" {
		all = tokens{"*"}
	}
	parts := all.split("|")
	o := outline{text: all.String(), filter: parts[0]}
	for _, part := range parts[1:] {
		words := part.withoutSpace()
		if words.startsWith("stats") {
			o.parseStats(words[1:])
			break
		}
		o.rowPipes = append(o.rowPipes, part.String())
	}
	return o
}

func (o *outline) parseStats(words tokens) {
	o.hasStats = true
	if words.startsWith("by") {
		words = words[1:]
	}
	fields, functions := words.cutBrackets()
	for _, field := range fields.split(",") {
		if len(field) == 0 {
			continue
		}
		parts := field.split(":")
		g := group{field: parts[0].fieldName()}
		if len(parts) > 1 {
			g.bucket = parts[1].String()
		}
		o.groups = append(o.groups, g)
	}
	for _, function := range functions.split(",") {
		if len(function) == 0 {
			continue
		}
		arguments, rest := function[1:].cutBrackets()
		a := aggregate{function: strings.ToLower(function[0]), field: arguments.fieldName()}
		if len(rest) > 0 && depthChange(rest[len(rest)-1]) == 0 {
			a.name = rest[len(rest)-1:].fieldName()
		}
		o.aggregates = append(o.aggregates, a)
	}
}

// narrow returns the query for the events behind a row: the part before stats, with more conditions.
func (o *outline) narrow(conditions []string) string {
	filter := o.filter.String()
	if len(o.rowPipes) > 0 {
		// The conditions may name fields that the pipes compute, so they come last.
		parts := append([]string{filter}, o.rowPipes...)
		if len(conditions) > 0 {
			parts = append(parts, "filter "+strings.Join(conditions, " "))
		}
		return strings.Join(parts, " | ")
	}
	switch {
	case len(conditions) == 0:
		return filter
	case filter == "*":
		filter = ""
	case slices.ContainsFunc(o.filter, func(token string) bool { return strings.EqualFold(token, "or") }):
		filter = "(" + filter + ")"
	}
	return strings.TrimSpace(filter + " " + strings.Join(conditions, " "))
}

// dottedName matches names that cannot be keywords.
var dottedName = lazyregexp.New(`^[a-z]\w*(\.\w+)+$`)

// quoteField writes a field's name so that it cannot be read as syntax.
func quoteField(name string) string {
	if dottedName.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}

// quoteColumn is like quoteField, for a pipe. Pipes need the engine's own names for the time and the message.
func quoteColumn(name string) string { return quoteField(logsql.Column(name)) }

// condition returns the filter for one value of the group. ok is false for a bucket that no filter describes.
func (g group) condition(value string) (filter string, ok bool) {
	switch {
	case value == "":
		return quoteField(g.field) + `:""`, true
	case g.bucket == "":
		return quoteField(g.field) + ":=" + strconv.Quote(value), true
	case strings.HasPrefix(g.bucket, "/"):
		return quoteField(g.field) + ":ipv4_range(" + strconv.Quote(value+g.bucket) + ")", true
	}
	return "", false
}

// step returns the length of a time bucket, or 0 if the group has none of a fixed length.
func (g group) step() time.Duration {
	if g.field != timeField {
		return 0
	}
	text, _, _ := strings.Cut(strings.ToLower(g.bucket), "offset")
	named := map[string]time.Duration{
		"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day,
	}
	if step, ok := named[text]; ok {
		return step
	}
	for suffix, unit := range map[string]time.Duration{"d": day, "w": 7 * day} {
		number, found := strings.CutSuffix(text, suffix)
		n, err := strconv.ParseUint(number, 10, 12)
		if found && err == nil {
			return time.Duration(n) * unit
		}
	}
	step, err := time.ParseDuration(text)
	if err != nil {
		return 0
	}
	return max(step, 0)
}
