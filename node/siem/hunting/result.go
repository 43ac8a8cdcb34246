package hunting

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/node/api"
)

// Result is the table behind a chart or a hunt.
type Result struct {
	Search    Search          `json:"search" doc:"the search that the table summarises"`
	Columns   []Column        `json:"columns" doc:"the groups, then the measures"`
	Rows      []Row           `json:"rows"`
	Step      time.Duration   `json:"step_ns,omitempty" doc:"the length of a row's interval, if grouped by time alone"`
	Truncated bool            `json:"truncated,omitempty" doc:"there are more rows than these"`
	Answer    api.QueryResult `json:"answer" doc:"which sites answered, and how exactly; it has no rows"`
}

// Search is a query with its store and time range.
type Search struct {
	Expr  string    `json:"expr"`
	Store string    `json:"store"`
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
}

// Column describes one column of a result.
type Column struct {
	Name  string       `json:"name"`
	Label *api.Wording `json:"label,omitempty" doc:"absent for a field of events, or a name that the user chose"`
	Group bool         `json:"group,omitempty" doc:"the rows are grouped by it"`
	Unit  string       `json:"unit,omitempty" enum:",bytes,nanoseconds,time,list" doc:"a list is a JSON array"`
}

// Row is one group of events.
type Row struct {
	Values []string `json:"values" doc:"one for each column; empty if there is nothing to measure"`
	Search *Search  `json:"search,omitempty" doc:"finds the events of the row; absent if no search can"`
}

// unitOf returns the unit of a field's values.
func unitOf(field string) string {
	switch {
	case field == timeField:
		return "time"
	case field == "event.duration":
		return "nanoseconds"
	case field == "file.size" || strings.HasSuffix(field, ".bytes"):
		return "bytes"
	}
	return ""
}

func (a aggregate) unit() string {
	switch a.function {
	case "sum", "avg", "min", "max":
		return unitOf(a.field)
	case "uniq_values":
		return "list"
	}
	return ""
}

// buildResult converts the answer to the plan's query into a table.
func (p *plan) buildResult(answer api.QueryResult, labels map[string]api.Wording) Result {
	records := p.collectRecords(&answer)
	r := Result{Search: p.search(p.text), Step: p.timeStep(), Rows: []Row{}}
	if len(records) > p.rows {
		records = records[:p.rows]
		r.Truncated = !p.ranked
	}
	r.Columns = p.listColumns(records, labels)
	if p.isTime {
		records = p.orderIntervals(records, !r.Truncated)
	}
	for _, record := range records {
		row := Row{Search: p.searchBehind(record)}
		for _, column := range r.Columns {
			value := record[column.Name]
			if !column.Group && value == "NaN" {
				value = ""
			}
			row.Values = append(row.Values, value)
		}
		r.Rows = append(r.Rows, row)
	}
	answer.Rows = []api.Alert{}
	answer.Events, answer.Top, answer.Steps = nil, nil, nil
	r.Answer = answer
	return r
}

// collectRecords returns an answer's rows in one form, whether a pipe, a top list or a histogram gave them.
func (p *plan) collectRecords(answer *api.QueryResult) []api.Event {
	records := answer.Events
	for _, v := range answer.Top {
		if v.Value != "" {
			records = append(records, api.Event{p.request.Top: v.Value, valueColumn: strconv.FormatUint(v.Count, 10)})
		}
	}
	for _, s := range answer.Steps {
		records = append(records, api.Event{timeField: formatTime(s.At), valueColumn: strconv.FormatUint(s.Count, 10)})
	}
	return records
}

func formatTime(at time.Time) string { return at.UTC().Format(time.RFC3339Nano) }

// listColumns returns the columns that occur in the records, in the order of the stats pipe. Later pipes may have
// removed some of its columns, and added others.
func (p *plan) listColumns(records []api.Event, labels map[string]api.Wording) []Column {
	remaining := map[string]bool{}
	for _, record := range records {
		for name := range record {
			remaining[name] = true
		}
	}
	columns := []Column{}
	add := func(column Column, labelKey string) {
		if !remaining[column.Name] {
			return
		}
		delete(remaining, column.Name)
		if label, ok := labels[labelKey]; ok {
			column.Label = &label
		}
		columns = append(columns, column)
	}
	for _, g := range p.groups {
		add(Column{Name: g.field, Group: true, Unit: unitOf(g.field)}, g.field)
	}
	for _, a := range p.aggregates {
		labelKey := strings.TrimSuffix(a.name, "(*)")
		if a.name == valueColumn {
			labelKey = a.function
		}
		add(Column{Name: a.name, Unit: a.unit()}, labelKey)
	}
	for _, name := range slices.Sorted(maps.Keys(remaining)) {
		// The engine names a function without an alias after its call, such as count(*).
		add(Column{Name: name}, strings.TrimSuffix(name, "(*)"))
	}
	return columns
}

// orderIntervals sorts records by time. With fillGaps it adds an empty record for each interval without events, unless
// that would make too many.
func (p *plan) orderIntervals(records []api.Event, fillGaps bool) []api.Event {
	byStart := map[int64]api.Event{}
	for _, record := range records {
		at, err := time.Parse(time.RFC3339Nano, record[timeField])
		if err != nil {
			return records // a later pipe has removed the time
		}
		byStart[at.UnixNano()] = record
	}
	step := p.timeStep()
	since, until := p.request.Since, p.request.Until
	if fillGaps && len(records) > 0 && until.Sub(since)/step < maxTimeRows {
		// The engine decides where intervals begin, so count from one that it has returned.
		known := time.Unix(0, slices.Min(slices.Collect(maps.Keys(byStart))))
		first := known.Add(-(known.Sub(since) + step - 1) / step * step)
		for at := first; at.Before(until); at = at.Add(step) {
			if byStart[at.UnixNano()] == nil {
				byStart[at.UnixNano()] = api.Event{timeField: formatTime(at)}
			}
		}
	}
	var ordered []api.Event
	for _, start := range slices.Sorted(maps.Keys(byStart)) {
		ordered = append(ordered, byStart[start])
	}
	return ordered
}

func (p *plan) search(expr string) Search {
	return Search{Expr: expr, Store: p.request.Store, Since: p.request.Since, Until: p.request.Until}
}

// searchBehind returns the search for the events of one record, or nil if there is none.
func (p *plan) searchBehind(record api.Event) *Search {
	s := p.search("")
	source := p.outline
	if len(p.folded) > 0 {
		source.rowPipes = nil
	}
	var conditions []string
	for _, g := range p.groups {
		value := record[g.field]
		switch {
		case g.field == timeField:
			start, err := time.Parse(time.RFC3339Nano, value)
			if err != nil || g.step() == 0 {
				return nil
			}
			s.Since = slices.MaxFunc([]time.Time{s.Since, start}, time.Time.Compare)
			s.Until = slices.MinFunc([]time.Time{s.Until, start.Add(g.step())}, time.Time.Compare)
		case p.derivedFrom[g.field] != "":
			// A search without pipes works over the whole subtree.
			source.rowPipes = nil
			conditions = append(conditions, quoteField(p.derivedFrom[g.field])+":"+strconv.Quote(value))
		case value != "" && slices.Contains(p.folded, g.field):
			conditions = append(conditions, matchFolded(g.field, value))
		default:
			condition, ok := g.condition(value)
			if !ok {
				return nil
			}
			conditions = append(conditions, condition)
		}
	}
	s.Expr = source.narrow(conditions)
	return &s
}
