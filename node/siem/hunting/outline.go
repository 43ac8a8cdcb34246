package hunting

import (
	"strconv"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
	"fengsui/node/storage/eventstore/logsql"
)

// resultField returns the name that a column of the engine has in results.
func resultField(column string) string {
	switch column {
	case "_time":
		return timeField
	case "_msg":
		return "message"
	}
	return column
}

// outline is the structure of a query, up to its first stats pipe.
type outline struct {
	text       string // the whole query, without comments
	filter     string
	isOr       bool     // the filter needs brackets before a further condition
	rowPipes   []string // the pipes before stats
	hasStats   bool
	groups     []group
	aggregates []aggregate
}

// group is a field in the "by" clause. bucket is the text after its colon, such as 1h or /24.
type group struct{ field, bucket string }

// aggregate is a function in a stats pipe, such as "sum(source.bytes) sent".
type aggregate struct{ function, field, name string }

// readOutline returns the outline of a query. That of an invalid query has only its text, which a search refuses.
func readOutline(store, expr string) outline {
	s, err := logsql.Read(store, expr)
	if err != nil {
		return outline{text: expr, filter: expr}
	}
	o := outline{text: s.Text(), filter: s.FilterText, isOr: s.Filter.Kind == logsql.KindOr}
	for _, pipe := range s.Pipes {
		if parsed := pipe.Describe(); parsed.Name == "stats" {
			o.setStats(parsed)
			break
		}
		o.rowPipes = append(o.rowPipes, pipe.Text)
	}
	return o
}

func (o *outline) setStats(stats logsql.ParsedPipe) {
	o.hasStats = true
	for _, key := range stats.Keys {
		o.groups = append(o.groups, group{field: resultField(key.Name), bucket: key.Bucket})
	}
	for _, f := range stats.Functions {
		a := aggregate{function: f.Name, field: resultField(strings.Join(f.Fields, ",")), name: resultField(f.Result)}
		o.aggregates = append(o.aggregates, a)
	}
}

// narrow returns the query for the events behind a row: the part before stats, with more conditions.
func (o *outline) narrow(conditions []string) string {
	filter := o.filter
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
	case o.isOr:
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
	text := strings.ToLower(g.bucket)
	named := map[string]time.Duration{
		"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day,
	}
	if step, ok := named[text]; ok {
		return step
	}
	nanoseconds, ok := logsql.ParseDuration(text)
	if !ok {
		return 0
	}
	return max(time.Duration(nanoseconds), 0)
}
