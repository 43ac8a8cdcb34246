package hunting

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/api"
	"fengsui/node/storage/eventstore/logsql"
)

// Kinds of charts.
const (
	KindBar   = "bar"
	KindTime  = "time"
	KindTable = "table"
)

const (
	day       = 24 * time.Hour
	timeField = "@timestamp"
	// valueColumn holds the measure of a chart whose query has no stats pipe of its own.
	valueColumn = "measure_value"

	defaultValues = 10   // values of a field in a chart
	maxRows       = 100  // rows of a hunt, or of a query with its own stats pipe
	maxTimeRows   = 999  // intervals of a query with its own stats pipe
	maxBars       = 120  // intervals of any other time chart
	maxExprBytes  = 4096 // of a chart's query
)

// measureFunctions maps each measure to its function in a stats pipe. It is read-only.
var measureFunctions = map[string]string{
	"count": "count", "distinct": "count_uniq", "sum": "sum", "average": "avg", "maximum": "max",
}

// Chart describes how a search is summarised. A query with its own stats pipe takes no Field and no Measure.
type Chart struct {
	Kind         string `json:"kind" enum:"bar,time,table"`
	Store        string `json:"store" enum:"alerts,events,logs,all"`
	Expr         string `json:"expr" maxLength:"4096" doc:"LogsQL; with a stats pipe, its rows are shown"`
	Field        string `json:"field,omitempty" maxLength:"128" doc:"the field by which a bar chart or table groups"`
	Rare         bool   `json:"rare,omitempty" doc:"show the smallest groups instead of the largest"`
	Measure      string `json:"measure,omitempty" enum:",count,distinct,sum,average,maximum" doc:"default: count"`
	MeasureField string `json:"measure_field,omitempty" maxLength:"128" doc:"for every measure but count"`
	Limit        int    `json:"limit,omitempty" minimum:"0" maximum:"100" doc:"how many groups; default: 10"`
}

func (c *Chart) measure() string { return cmp.Or(c.Measure, "count") }

func invalidf(format string, args ...any) error {
	return api.Problemf(api.CodeBadRequest, "", format, args...)
}

// Validate reports why a chart cannot be drawn.
func (c *Chart) Validate() error {
	switch {
	case !slices.Contains([]string{KindBar, KindTime, KindTable}, c.Kind):
		return invalidf("the kind of a chart is bar, time or table, not %q", c.Kind)
	case len(c.Expr) > maxExprBytes:
		return invalidf("the query of a chart has at most %d bytes", maxExprBytes)
	}
	if err := logsql.ExpandFor(c.Store, c.Expr).Err; err != nil {
		return invalidf("%v", err)
	}
	o := readOutline(c.Store, c.Expr)
	if o.hasStats {
		return c.validateOwnStats(&o)
	}
	switch {
	case measureFunctions[c.measure()] == "":
		return invalidf("the measure of a chart is count, distinct, sum, average or maximum, not %q", c.Measure)
	case (c.measure() == "count") != (c.MeasureField == ""):
		return invalidf("every measure but count needs a field to measure, and count takes none")
	case c.Kind == KindTime && (c.Field != "" || c.Rare):
		return invalidf("a time chart groups by time, not by a field")
	case c.Kind != KindTime && c.Field == "":
		return invalidf("a bar chart or a table needs a field to group by")
	}
	return nil
}

func (c *Chart) validateOwnStats(o *outline) error {
	switch {
	case c.Field != "" || c.Rare || c.Measure != "" || c.MeasureField != "" || c.Limit != 0:
		return invalidf("a query with a stats pipe chooses its own groups, measures and limit")
	case c.Kind == KindTime && o.timeStep() == 0:
		return invalidf("a time chart needs statistics by time alone, such as: stats by (_time:1h) count()")
	}
	return nil
}

// timeStep returns the length of an interval if the query groups by time alone, and otherwise 0.
func (o *outline) timeStep() time.Duration {
	if len(o.groups) != 1 {
		return 0
	}
	return o.groups[0].step()
}

// chooseStep returns a round interval that divides a period into at most maxBars. Those below a day divide eight
// hours, so that an interval begins at each midnight in Beijing.
func chooseStep(period time.Duration) time.Duration {
	for _, step := range []time.Duration{
		time.Second, 10 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, 30 * time.Minute,
		time.Hour, 2 * time.Hour, 4 * time.Hour, day / 3,
	} {
		if period <= step*maxBars {
			return step
		}
	}
	return (period/(day*maxBars) + 1) * day
}

// plan is a query, and how its answer is read.
type plan struct {
	outline
	request api.QueryRequest
	rows    int  // the most rows to show
	ranked  bool // only the first rows are wanted, so further ones are not reported as cut off
	isTime  bool
	// derivedFrom maps a group that a pipe computes to the field that contains its value.
	derivedFrom map[string]string
	folded      []string // the fields whose paths the pipes fold
}

func newPlan(store, expr string, w Window, rows int) plan {
	o := readOutline(store, expr)
	request := w.request(store, o.text)
	request.Limit = rows + 1 // the extra row shows whether there are more
	return plan{outline: o, request: request, rows: rows}
}

// plan translates a valid chart into a query.
func (c *Chart) plan(w Window) plan {
	source := readOutline(c.Store, c.Expr)
	step := chooseStep(w.Until.Sub(w.Since))
	expr := source.text
	rows := maxRows
	if !source.hasStats {
		expr += c.statsPipes(step)
		rows = cmp.Or(c.Limit, defaultValues)
	}
	if c.Kind == KindTime {
		rows = maxTimeRows
	}
	p := newPlan(c.Store, expr, w, rows)
	p.isTime = c.Kind == KindTime
	p.ranked = !source.hasStats && !p.isTime
	// Plain counts need no pipe. They are faster without one, and third-party platforms can answer them.
	if !source.hasStats && len(source.rowPipes) == 0 && c.measure() == "count" && !c.Rare {
		p.request.Expr = source.text
		p.request.Top = c.Field
		if p.isTime {
			p.request.Step = step
			p.request.Offset = -chinatime.OffsetSeconds * time.Second
		}
	}
	return p
}

// statsPipes returns the pipes that compute the chart from events.
func (c *Chart) statsPipes(step time.Duration) string {
	argument := ""
	if c.MeasureField != "" {
		argument = quoteColumn(c.MeasureField)
	}
	measure := fmt.Sprintf("%s(%s) %s", measureFunctions[c.measure()], argument, valueColumn)
	if c.Kind == KindTime {
		return fmt.Sprintf(" | stats by (_time:%ds) %s", step/time.Second, measure)
	}
	order := " desc"
	if c.Rare {
		order = ""
	}
	// The filter drops the events that lack the field, and the groups in which nothing could be measured.
	return fmt.Sprintf(" | stats by (%[1]s) %[2]s | filter %[1]s:* %[3]s:* !%[3]s:=NaN | sort by (%[3]s%[4]s, %[1]s)",
		quoteColumn(c.Field), measure, valueColumn, order)
}
