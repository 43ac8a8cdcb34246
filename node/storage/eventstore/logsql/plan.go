package logsql

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"
)

// These limit a query whose statistics are merged.
const (
	planPipesMax     = 24
	planKeysMax      = 16
	planFunctionsMax = 32
)

const subqueryPart = "in(… | …)"

// NotMergeableError reports a valid query whose results from several sources cannot be merged.
type NotMergeableError struct {
	IsAcrossNodes bool
	Part          string // the pipe or function, as written in a query
}

func (e *NotMergeableError) Error() string {
	if e.IsAcrossNodes {
		return fmt.Sprintf("%q cannot be merged across the nodes of this site, which each store their own events: "+
			"use stats, top or uniq before it, or search twice", e.Part)
	}
	return fmt.Sprintf("%q cannot be merged across sites or stores; it works at one site: search one store of your own site",
		e.Part)
}

// CheckSubquery returns a *NotMergeableError if a query has a subquery, which each source would answer from its own rows.
func CheckSubquery(query string) error {
	filter, pipes := SplitPipes(query)
	if slices.ContainsFunc(append(pipes, filter), func(part string) bool { return newPhrase(part).contains("|") }) {
		return &NotMergeableError{Part: subqueryPart}
	}
	return nil
}

// PlanRows checks that the rows which several sources compute for a query without statistics can simply be put together.
// It returns the number in a last limit pipe, or 0. The error is a *NotMergeableError or an *Error.
func PlanRows(query string) (limit int, _ error) {
	_, pipes := SplitPipes(query)
	for i, text := range pipes {
		pipe, err := normalizePipe(text)
		switch {
		case err != nil:
			return 0, err
		case pipe.startsWith("limit") && i == len(pipes)-1 && len(pipe.tokens) == 2:
			limit, _ = strconv.Atoi(pipe.tokens[1].text) // the engine has printed it
		case !isRowWisePipe(pipe):
			return 0, &NotMergeableError{Part: pipe.tokens[0].text}
		}
	}
	return limit, CheckSubquery(query)
}

// Plan divides a query with statistics into the work of each source and the work on the merged result.
type Plan struct {
	Filter string
	Before []string // row-wise pipes, which run at each source

	// Pipe is the pipe that aggregates: "stats", "top" or "uniq". Keys and Functions describe it as statistics.
	Pipe      string
	Keys      []Key
	Functions []Function
	Limit     uint64 // of top and uniq; 0: none
	RankName  string // the column for the rank in top; "": none

	After []string // pipes that run on the merged result
}

// Key is a field by which rows are grouped.
type Key struct {
	Name   string
	Bucket string // such as 1h or /24, without its offset
	Text   string // as in a by clause, with its bucket and offset
}

// Function is one result of a stats pipe.
type Function struct {
	Name      string   // such as "sum"; a median is a "quantile"
	Call      string   // as in a query, without the condition
	Fields    []string // empty for count()
	Condition string   // the filter of "if (…)", or ""
	Result    string   // the name of the result's column
	Limit     uint64   // of count_uniq and uniq_values; 0: none
	Phi       float64  // of quantile
}

// isLightPipe reports whether a row-wise pipe neither takes texts apart nor builds them.
func isLightPipe(p phrase) bool {
	if p.startsWith("copy", "rename") {
		return !p.contains("*") // a wildcard could multiply the columns
	}
	return p.startsWith("filter", "fields", "delete", "math", "len", "json_array_len", "drop_empty_fields", "time_add",
		"coalesce")
}

// isRowWisePipe reports whether a pipe treats each row by itself.
func isRowWisePipe(p phrase) bool {
	return isLightPipe(p) || p.startsWith("collapse_nums", "decolorize", "extract", "extract_regexp", "format", "hash",
		"json_array_concat", "replace", "replace_regexp", "split", "unpack_json", "unpack_logfmt", "unpack_syslog",
		"unpack_words", "unroll")
}

// mayFollowMerge reports whether a pipe may run on merged groups. It then runs in the node's own process, so it must
// not be able to blow up its input.
func mayFollowMerge(p phrase) bool {
	if p.startsWith("stats") {
		var second Plan
		return second.parseStats(p) == nil &&
			!slices.ContainsFunc(second.Functions, func(f Function) bool { return f.Name == "uniq_values" })
	}
	return isLightPipe(p) ||
		p.startsWith("sort", "first", "last", "limit", "offset", "top", "uniq", "running_stats", "total_stats")
}

// ParsePlan plans a query that Parse has returned. The error is a *NotMergeableError if the query has no statistics, or
// if merging would not give the result that one store with all the rows gives.
func ParsePlan(query string) (*Plan, error) {
	filter, pipes := SplitPipes(query)
	if len(pipes) > planPipesMax {
		return nil, &NotMergeableError{Part: fmt.Sprintf("| … ×%d", len(pipes))}
	}
	plan := &Plan{Filter: filter}
	firstPipe := "|"
	for i, text := range pipes {
		pipe, err := normalizePipe(text)
		if err != nil {
			return nil, err
		}
		if i == 0 {
			firstPipe = pipe.tokens[0].text
		}
		if err := plan.addPipe(pipe); err != nil {
			return nil, err
		}
		if pipe.contains("|") {
			return nil, &NotMergeableError{Part: subqueryPart}
		}
	}
	switch {
	case newPhrase(filter).contains("|"): // each site would evaluate the subquery on its own rows
		return nil, &NotMergeableError{Part: subqueryPart}
	case plan.Pipe == "":
		return nil, &NotMergeableError{Part: firstPipe}
	}
	return plan, nil
}

// normalizePipe returns a pipe as the engine prints it: without aliases, and with all keywords and result names.
func normalizePipe(text string) (phrase, error) {
	// After "*" alone, the engine would move a filter pipe into the query's filter.
	q, err := logstorage.ParseQuery("* | delete x | " + text)
	if err != nil {
		return phrase{}, &Error{Column: 1, Reason: err.Error()}
	}
	_, pipes := SplitPipes(q.String())
	switch len(pipes) {
	case 1: // the engine has dropped a pipe without effect
		return newPhrase("filter *"), nil
	case 2:
		return newPhrase(pipes[1]), nil
	}
	return phrase{}, &NotMergeableError{Part: text}
}

func (p *Plan) addPipe(pipe phrase) error {
	switch aggregated := p.Pipe != ""; {
	case aggregated && mayFollowMerge(pipe):
		p.After = append(p.After, pipe.src)
	case aggregated:
		return &NotMergeableError{Part: pipe.tokens[0].text}
	case isRowWisePipe(pipe):
		p.Before = append(p.Before, pipe.src)
	case pipe.startsWith("stats"):
		return p.parseStats(pipe)
	case pipe.startsWith("top"):
		return p.parseTop(pipe)
	case pipe.startsWith("uniq"):
		return p.parseUniq(pipe)
	default:
		return &NotMergeableError{Part: pipe.tokens[0].text}
	}
	return nil
}

// parseKeys reads the by clause of a pipe, and returns what follows it.
func (p *Plan) parseKeys(pipe phrase) (rest phrase, err error) {
	list, rest := pipe.cutParentheses()
	for _, key := range parseKeyList(list) {
		isRepeated := slices.ContainsFunc(p.Keys, func(k Key) bool { return k.Name == key.Name })
		if isRepeated || len(p.Keys) == planKeysMax || isWildcard(key.Name) {
			return rest, &NotMergeableError{Part: "by (" + list.text() + ")"}
		}
		p.Keys = append(p.Keys, key)
	}
	return rest, nil
}

func parseKeyList(list phrase) (keys []Key) {
	for _, item := range list.split(",") {
		field, bucket, _ := item.cut(":")
		bucket, _, _ = bucket.cut("offset")
		keys = append(keys, Key{Name: field.fieldName(), Bucket: bucket.fieldName(), Text: item.text()})
	}
	return keys
}

// parseStats reads `stats [by (…)] function, …`.
func (p *Plan) parseStats(pipe phrase) (err error) {
	p.Pipe = "stats"
	rest := pipe.from(1)
	if rest.startsWith("by") {
		rest, err = p.parseKeys(rest)
		if err != nil {
			return err
		}
	}
	entries := rest.split(",")
	if len(entries) > planFunctionsMax {
		return &NotMergeableError{Part: fmt.Sprintf("stats … ×%d", len(entries))}
	}
	for _, entry := range entries {
		f, err := parseFunction(entry)
		if err != nil {
			return err
		}
		p.Functions = append(p.Functions, f)
	}
	return nil
}

// parseFunction reads `name(fields) [limit N] [if (filter)] as result`.
func parseFunction(entry phrase) (Function, error) {
	arguments, rest := entry.cutParentheses()
	call := phrase{entry.src, entry.tokens[:len(entry.tokens)-len(rest.tokens)]}
	f := Function{Name: entry.tokens[0].text, Call: call.text(), Fields: arguments.fieldNames()}
	refusal := &NotMergeableError{Part: f.Call}
	var err error
	if rest.startsWith("limit") && len(rest.tokens) > 1 {
		f.Limit, err = strconv.ParseUint(rest.tokens[1].text, 10, 64)
		rest = rest.from(2)
	}
	if rest.startsWith("if") {
		var condition phrase
		condition, rest = rest.cutParentheses()
		f.Condition = condition.text()
	}
	if err != nil || !rest.startsWith("as") {
		return f, &NotMergeableError{Part: entry.text()}
	}
	f.Result = rest.from(1).fieldName()
	if !f.normalize() {
		return f, refusal
	}
	return f, nil
}

// normalize replaces synonyms of f, and reports whether its results can be merged.
func (f *Function) normalize() bool {
	switch f.Name {
	case "count":
		if slices.Equal(f.Fields, []string{"*"}) {
			f.Fields = nil
			return true
		}
	case "count_uniq_hash":
		f.Name = "count_uniq"
	case "median":
		f.Name = "quantile"
		f.Phi = 0.5
	case "quantile":
		phi, err := strconv.ParseFloat(f.Fields[0], 64)
		if err != nil {
			return false
		}
		f.Phi = phi
		f.Fields = f.Fields[1:]
	}
	if len(f.Fields) == 0 || slices.ContainsFunc(f.Fields, isWildcard) {
		return false
	}
	switch f.Name {
	case "avg", "quantile":
		return len(f.Fields) == 1
	case "count", "count_empty", "count_uniq", "sum", "sum_len", "min", "max", "uniq_values":
		return true
	}
	return false
}

func isWildcard(name string) bool { return strings.HasSuffix(name, "*") }

// parseTop reads `top [N] by (…) [hits as name] [rank [as name]]`.
func (p *Plan) parseTop(pipe phrase) error {
	p.Pipe = "top"
	p.Limit = 10
	head, _, _ := pipe.cut("by")
	if count := head.from(1).text(); count != "" {
		limit, err := strconv.ParseUint(strings.ReplaceAll(count, "_", ""), 10, 64)
		if err != nil {
			return &NotMergeableError{Part: head.text()}
		}
		p.Limit = limit
	}
	rest, err := p.parseKeys(pipe)
	if err != nil {
		return err
	}
	hits := Function{Name: "count", Call: "count(*)", Result: "hits"}
	if rest.startsWith("hits") {
		var name phrase
		name, rest = rest.from(2).cutName()
		hits.Result = name.fieldName()
	}
	if rest.startsWith("rank") {
		p.RankName = "rank"
		if len(rest.tokens) > 2 {
			p.RankName = rest.from(2).fieldName()
		}
	}
	p.Functions = []Function{hits}
	return nil
}

// cutName splits the phrase after its first name, which ends at a space.
func (p phrase) cutName() (name, rest phrase) {
	end := min(1, len(p.tokens))
	for end < len(p.tokens) && !p.tokens[end].spaceBefore {
		end++
	}
	return phrase{p.src, p.tokens[:end]}, p.from(end)
}

// parseUniq reads `uniq by (…) [with hits] [limit N]`.
func (p *Plan) parseUniq(pipe phrase) error {
	p.Pipe = "uniq"
	rest, err := p.parseKeys(pipe)
	if err != nil {
		return err
	}
	if rest.startsWith("with") {
		name := "hits"
		for slices.ContainsFunc(p.Keys, func(k Key) bool { return k.Name == name }) {
			name += "s"
		}
		p.Functions = []Function{{Name: "count", Call: "count(*)", Result: name}}
		rest = rest.from(2)
	}
	if rest.startsWith("limit") {
		p.Limit, err = strconv.ParseUint(rest.from(1).text(), 10, 64)
		rest = rest.from(2)
	}
	if err != nil || len(rest.tokens) > 0 {
		return &NotMergeableError{Part: pipe.src}
	}
	return nil
}

// ValueFields returns the fields whose values, or parts of them, appear in the groups.
func (p *Plan) ValueFields() []string {
	var names []string
	for _, k := range p.Keys {
		names = append(names, k.Name)
	}
	for _, f := range p.Functions {
		names = append(names, f.Fields...)
	}
	return names
}

// InputFields returns the stored fields that the pipes read at a source. A name that ends in "*" stands for all fields
// with that prefix.
func (p *Plan) InputFields() ([]string, error) {
	entries := []string{"count() as _rows"}
	for i, name := range p.ValueFields() {
		entries = append(entries, fmt.Sprintf("count(%q) as _value%d", name, i))
	}
	for i, f := range p.Functions {
		if f.Condition != "" {
			entries = append(entries, fmt.Sprintf("count() if (%s) as _condition%d", f.Condition, i))
		}
	}
	return inputFields(append(slices.Clip(p.Before), "stats "+strings.Join(entries, ", ")))
}

// TextPipe returns the name of the first pipe at a source that takes texts apart or builds them, or "".
func (p *Plan) TextPipe() string {
	for _, text := range p.Before {
		if pipe := newPhrase(text); !isLightPipe(pipe) {
			return pipe.tokens[0].text
		}
	}
	return ""
}

// SortColumn returns the column by which the merged groups are sorted first, or "" if the next pipe is no sort.
func (p *Plan) SortColumn() (name string, descending bool) {
	for _, text := range p.After {
		pipe := newPhrase(text)
		if pipe.startsWith("filter") {
			continue
		}
		list, rest := pipe.cutParentheses()
		if !pipe.startsWith("sort", "first", "last") || len(list.tokens) == 0 {
			break
		}
		column, direction := list.split(",")[0].cutName()
		isReversed := rest.startsWith("desc") || pipe.startsWith("last")
		return column.fieldName(), direction.startsWith("desc") != isReversed
	}
	return "", false
}
