package searchrule

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"fengsui/analyze/sigma/rule"
	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
)

// document holds the parts of a rule.
type document struct {
	title       api.Wording
	description string
	level       string
	source      rule.Source // empty for a rule on the whole store
	store       string
	detection   *condition
	count       *count // nil unless the rule counts
	window      time.Duration
}

// yaml writes the rule with a new ID. A rule that counts has two documents: the correlation, and the events it counts.
func (d *document) yaml() string {
	var b strings.Builder
	id := uuid.NewString()
	d.writeTitle(&b)
	fmt.Fprintf(&b, "id: %s\ndescription: %s\nlevel: %s\n", id, quote(d.description), d.level)
	if d.count != nil {
		counted := "counted_" + strings.ReplaceAll(id, "-", "")
		d.writeCorrelation(&b, counted)
		b.WriteString("---\n")
		d.writeTitle(&b)
		fmt.Fprintf(&b, "name: %s\n", counted)
	}
	b.WriteString("logsource:\n")
	if d.source.Product == "" {
		fmt.Fprintf(&b, "  store: %s\n", d.store)
	} else {
		fmt.Fprintf(&b, "  product: %s\n", d.source.Product)
	}
	if d.source.Service != "" {
		fmt.Fprintf(&b, "  service: %s\n", d.source.Service)
	}
	b.WriteString("detection:\n")
	selections := selectionWriter{out: &b}
	expression := selections.write(d.detection)
	fmt.Fprintf(&b, "  condition: %s\n", expression)
	return b.String()
}

func (d *document) writeTitle(b *strings.Builder) {
	fmt.Fprintf(b, "title: %s\n", quote(d.title.EN))
	if d.title.ZH != d.title.EN {
		fmt.Fprintf(b, "title_zh: %s\n", quote(d.title.ZH))
	}
}

func (d *document) writeCorrelation(b *strings.Builder, counted string) {
	kind := rule.EventCount
	if len(d.count.distinct) > 0 {
		kind = rule.ValueCount
	}
	fmt.Fprintf(b, "correlation:\n  type: %s\n  rules: [%s]\n", kind, counted)
	if len(d.count.groupBy) > 0 {
		b.WriteString("  group-by:\n")
	}
	for _, field := range d.count.groupBy {
		fmt.Fprintf(b, "    - %s\n", quoteName(field))
	}
	timespan := fmt.Sprintf("%ds", d.window/time.Second)
	if d.window%time.Minute == 0 {
		timespan = fmt.Sprintf("%dm", d.window/time.Minute)
	}
	fmt.Fprintf(b, "  timespan: %s\n  condition:\n    gte: %d\n", timespan, d.count.atLeast)
	for _, field := range d.count.distinct {
		fmt.Fprintf(b, "    field: %s\n", quoteName(field))
	}
}

// selectionWriter writes a selection for each leaf of a condition.
type selectionWriter struct {
	out     *strings.Builder
	written int
}

// write writes the selections of c, and returns the Sigma condition that combines them.
func (w *selectionWriter) write(c *condition) string {
	if c.op == opLeaf {
		return w.writeLeaf(c)
	}
	operands := make([]string, len(c.parts))
	for i, part := range c.parts {
		operands[i] = w.write(part)
		needsBrackets := part.op != opLeaf && (part.op != opNot || c.op == opNot)
		if needsBrackets {
			operands[i] = "(" + operands[i] + ")"
		}
	}
	switch c.op {
	case opNot:
		return "not " + operands[0]
	case opAnd:
		return strings.Join(operands, " and ")
	}
	return strings.Join(operands, " or ")
}

func (w *selectionWriter) writeLeaf(c *condition) (name string) {
	w.written++
	name = "term" + strconv.Itoa(w.written)
	key := strings.TrimPrefix(c.field, anyField) + c.modifiers
	fmt.Fprintf(w.out, "  %s:\n    %s:", name, quoteName(key))
	switch len(c.values) {
	case 0:
		w.out.WriteString(" null\n")
	case 1:
		fmt.Fprintf(w.out, " %s\n", quote(c.values[0]))
	default:
		w.out.WriteString("\n")
		for _, value := range c.values {
			fmt.Fprintf(w.out, "      - %s\n", quote(value))
		}
	}
	return name
}

// plainName matches the names that YAML reads as text without quotes. The dot rules out words such as null.
var plainName = lazyregexp.New(`^[a-z]\w*\.[\w.|]+$`)

func quoteName(name string) string {
	if plainName.MatchString(name) {
		return name
	}
	return quote(name)
}

// quote returns a text as a YAML scalar on one line. Go's escape sequences for valid UTF-8 are also those of YAML.
func quote(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}
