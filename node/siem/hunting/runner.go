package hunting

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/storage/eventstore/logsql"
)

const defaultDeadline = 10 * time.Second

// Window selects the time and the sites that a chart or a hunt covers.
type Window struct {
	Since    time.Time     `json:"since,omitzero" doc:"default: a day before until, or the hunt's own period"`
	Until    time.Time     `json:"until,omitzero" doc:"default: now"`
	Scope    string        `json:"scope,omitempty" maxLength:"64" doc:"as in a query; default: site"`
	Deadline time.Duration `json:"deadline_ns,omitempty" minimum:"0" doc:"of each query; default: 10 s"`
}

// resolve fills in the window's defaults.
func (w Window) resolve(defaultPeriod time.Duration) (Window, error) {
	if w.Until.IsZero() {
		w.Until = time.Now().UTC()
	}
	if w.Since.IsZero() {
		w.Since = w.Until.Add(-defaultPeriod)
	}
	w.Deadline = cmp.Or(w.Deadline, defaultDeadline)
	if !w.Since.Before(w.Until) || w.Since.Year() < 1970 || w.Until.Year() > 2200 {
		return w, invalidf("the time range must begin before it ends, and lie between 1970 and 2200")
	}
	return w, nil
}

func (w Window) request(store, expr string) api.QueryRequest {
	return api.QueryRequest{
		Expr: expr, Store: store, Since: w.Since, Until: w.Until, Scope: w.Scope, Deadline: w.Deadline,
	}
}

// Runner computes charts and hunts. It runs one query at a time, because callers may run only a few at once.
type Runner struct {
	Catalog *Catalog
	// Query runs a query with the rights and limits of the caller that ctx identifies.
	Query func(ctx context.Context, r api.QueryRequest) (api.QueryResult, error)
}

func (r *Runner) runQuery(ctx context.Context, request api.QueryRequest) (api.QueryResult, error) {
	if err := request.Normalize(); err != nil {
		return api.QueryResult{}, err
	}
	return r.Query(ctx, request)
}

func (r *Runner) runPlan(ctx context.Context, p *plan) (Result, error) {
	answer, err := r.runQuery(ctx, p.request)
	if err != nil {
		return Result{}, err
	}
	return p.buildResult(answer, r.Catalog.labels), nil
}

// RunChart computes a chart.
func (r *Runner) RunChart(ctx context.Context, c Chart, w Window) (Result, error) {
	if err := c.Validate(); err != nil {
		return Result{}, err
	}
	w, err := w.resolve(day)
	if err != nil {
		return Result{}, err
	}
	for _, field := range []*string{&c.Field, &c.MeasureField} {
		*field, err = r.resolveField(ctx, *field, c.Store, w)
		if err != nil {
			return Result{}, err
		}
	}
	p := c.plan(w)
	return r.runPlan(ctx, &p)
}

// resolveField returns the field that a chart means by a name. A Chinese or short name stands for a standard field, unless
// records in the window have a field that is called so.
func (r *Runner) resolveField(ctx context.Context, name, store string, w Window) (string, error) {
	field, isLabel := logsql.FieldOfName(name)
	if !isLabel {
		return name, nil
	}
	request := w.request(store, logsql.HasField(name))
	request.Count = true
	answer, err := r.runQuery(ctx, request)
	if answer.Matched > 0 {
		return name, err
	}
	return field, err
}

// PanelResult is the result of one panel, or the reason why it has none.
type PanelResult struct {
	Result *Result `json:"result,omitempty"`
	Error  string  `json:"error,omitempty"`
}

// DashboardResult is a dashboard with its results.
type DashboardResult struct {
	Dashboard Dashboard     `json:"dashboard"`
	Results   []PanelResult `json:"results" doc:"one for each panel"`
}

// RunDashboard computes all panels over the same window. A panel that fails does not stop the others.
func (r *Runner) RunDashboard(ctx context.Context, d Dashboard, w Window) (DashboardResult, error) {
	w, err := w.resolve(day)
	if err != nil {
		return DashboardResult{}, err
	}
	out := DashboardResult{Dashboard: d, Results: []PanelResult{}}
	for _, panel := range d.Panels {
		result, err := r.RunChart(ctx, panel.Chart, w)
		problem := new(api.Problem)
		switch {
		case ctx.Err() != nil:
			return out, ctx.Err()
		case errors.As(err, &problem):
			out.Results = append(out.Results, PanelResult{Error: problem.Message})
		case err != nil:
			return out, err // the text of other errors is not meant for remote callers
		default:
			out.Results = append(out.Results, PanelResult{Result: &result})
		}
	}
	return out, nil
}

// HuntResult is the result of a hunt, and the sites at which it could find nothing reliable.
type HuntResult struct {
	Hunt   Hunt   `json:"hunt"`
	Result Result `json:"result"`
	// Without these lists, an empty result would look like a clean one.
	WithoutData     []string `json:"without_data" doc:"sites that have none of the hunt's data in the time range"`
	WithoutBaseline []string `json:"without_baseline" doc:"sites with data from the last day only, where all looks new"`
	Unchecked       []string `json:"unchecked" doc:"sites that did not say whether they have the data"`
}

// baselineFilter selects what precedes the last day. A hunt that contains it looks for something new.
const baselineFilter = "_time:offset 1d"

// RunHunt runs a hunt, and checks which sites have the data that it needs.
func (r *Runner) RunHunt(ctx context.Context, id string, w Window) (HuntResult, error) {
	h, err := r.Catalog.findHunt(id)
	if err != nil {
		return HuntResult{}, err
	}
	w, err = w.resolve(h.Period)
	if err != nil {
		return HuntResult{}, err
	}
	baseline := w
	baseline.Until = w.Until.Add(-day).Truncate(time.Second)
	needsBaseline := strings.Contains(h.Expr, baselineFilter)
	if needsBaseline && baseline.Until.Sub(w.Since) < time.Hour {
		return HuntResult{}, invalidf(
			"this hunt compares the last day with the days before: choose a longer time range")
	}
	// The last day is that of the window, which need not end now.
	expr := strings.ReplaceAll(h.Expr, baselineFilter, "_time:<"+formatTime(baseline.Until))
	p := newPlan(h.Data.Store, expr, w, maxRows)
	p.derivedFrom = h.derivedFrom
	p.folded = h.folded
	out := HuntResult{Hunt: h, WithoutBaseline: []string{}}
	out.Result, err = r.runPlan(ctx, &p)
	if err != nil {
		return out, err
	}
	out.WithoutData, out.Unchecked, err = r.findSitesWithout(ctx, h.Data, w)
	if err != nil || !needsBaseline {
		return out, err
	}
	withoutHistory, _, err := r.findSitesWithout(ctx, h.Data, baseline)
	out.WithoutBaseline = slices.DeleteFunc(withoutHistory, func(site string) bool {
		return slices.Contains(out.WithoutData, site)
	})
	return out, err
}

// findSitesWithout returns the sites that have none of the data, and those for which that is not known.
func (r *Runner) findSitesWithout(ctx context.Context, data Data, w Window) (without, unknown []string, err error) {
	request := w.request(data.Store, data.Expr)
	request.Count = true
	answer, err := r.runQuery(ctx, request)
	without, unknown = []string{}, []string{}
	for _, site := range answer.Sites {
		switch {
		case site.Rows > 0:
		case site.Status == "answered":
			without = append(without, site.Site)
		default:
			unknown = append(unknown, site.Site)
		}
	}
	return without, unknown, err
}
