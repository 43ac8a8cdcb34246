package notices

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/feature/retrohunt/prevalence"
	"fengsui/node/infra/beijing"
)

const (
	// daysQuery reads only the times of events. A bucket touches at most two days in Beijing, which its ends show.
	daysQuery = "* | stats by (fengsui.node, _time:1d) min(_time) earliest, max(_time) latest"
	// maxDaysWindow is within the range that a node allows for a query without a filter.
	maxDaysWindow = 31 * day
	// parallelWindows lets the 184 days of the usual retention be asked at once.
	parallelWindows = 6
)

// DayRange is a run of days in Beijing time, both ends included.
type DayRange struct {
	From string `json:"from" example:"2027-01-04"`
	To   string `json:"to"`
}

// listDays returns the days in any of the ranges, in order.
func listDays(lists ...[]DayRange) (days []string) {
	for _, r := range slices.Concat(lists...) {
		from, err := time.Parse(time.DateOnly, r.From)
		for ; err == nil && from.Format(time.DateOnly) <= r.To; from = from.Add(day) {
			days = append(days, from.Format(time.DateOnly))
		}
	}
	slices.Sort(days)
	return slices.Compact(days)
}

// joinDays returns the fewest ranges that cover the same days.
func joinDays(lists ...[]DayRange) (ranges []DayRange) {
	next := ""
	for _, date := range listDays(lists...) {
		if date != next {
			ranges = append(ranges, DayRange{From: date})
		}
		ranges[len(ranges)-1].To = date
		parsed, _ := time.Parse(time.DateOnly, date) // listDays has formatted it
		next = parsed.Add(day).Format(time.DateOnly)
	}
	return ranges
}

// holdings collects the days on which one store of each site has events.
type holdings struct {
	query prevalence.QueryFunc

	mu   sync.Mutex
	days map[identity.Site][]DayRange
	// extents has an element for each query.
	extents []map[identity.Site]extent
}

func findHoldings(ctx context.Context, query prevalence.QueryFunc, store string, r prevalence.Request) *holdings {
	h := &holdings{query: query, days: map[identity.Site][]DayRange{}}
	window := api.QueryRequest{Expr: daysQuery, Store: store, Scope: r.Scope, Deadline: r.Deadline, Limit: wire.QueryRowsMax}
	var windows []api.QueryRequest
	now := time.Now()
	oldest := h.findOldest(ctx, store, r, now.Add(-maxDaysWindow))
	for window.Until = now; window.Until.After(oldest); window.Until = window.Since {
		window.Since = timeutil.Later(r.Since, window.Until.Add(-maxDaysWindow))
		windows = append(windows, window)
	}
	for some := range slices.Chunk(windows, parallelWindows) {
		task.Each(ctx, some, h.ask)
	}
	return h
}

// findOldest returns a time that is not after until, and before which no site has events that the request covers.
func (h *holdings) findOldest(ctx context.Context, store string, r prevalence.Request, until time.Time) time.Time {
	if !r.Since.Before(until) {
		return r.Since
	}
	// After an error no site has answered, and each is asked again.
	found, _ := h.query(ctx, api.QueryRequest{
		Expr: "*", Store: store, Scope: r.Scope, Deadline: r.Deadline, Since: r.Since, Until: until, Step: day,
	})
	h.extents = append(h.extents, listExtents(found.Sites, false /* isCut */))
	for _, step := range found.Steps {
		if step.Count > 0 {
			until = timeutil.Earlier(until, timeutil.Later(step.At, r.Since))
		}
	}
	return until
}

func listExtents(sites []api.SiteAnswer, isCut bool) map[identity.Site]extent {
	extents := map[identity.Site]extent{}
	for _, site := range sites {
		switch {
		case site.HasSearchedAllItHolds() && !isCut: // the search for the values names the gaps
			extents[identity.Site(site.Site)] = inFull
		case site.Status == "answered" || site.Status == "partial":
			extents[identity.Site(site.Site)] = inPart
		case site.Status == "refused":
			extents[identity.Site(site.Site)] = refused
		}
	}
	return extents
}

func (h *holdings) ask(ctx context.Context, r api.QueryRequest) {
	// After an error no site has answered, and each is asked again.
	found, _ := h.query(ctx, r)
	isCut := found.Truncated ||
		slices.ContainsFunc(found.Notes, func(n api.QueryNote) bool { return n.Code == "too_many_groups" })
	if span := r.Until.Sub(r.Since); isCut && span > day {
		earlier, later := r, r
		earlier.Until = r.Since.Add(span / 2)
		later.Since = earlier.Until
		h.ask(ctx, earlier)
		h.ask(ctx, later)
		return
	}
	hasEvents := map[string]bool{}
	for _, site := range found.Sites {
		hasEvents[site.Site] = site.Rows > 0
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.extents = append(h.extents, listExtents(found.Sites, isCut))
	for _, row := range found.Events {
		code, _, _ := strings.Cut(row["fengsui.node"], "/")
		for _, end := range []string{"earliest", "latest"} {
			// A site can neither speak for another that holds nothing, nor claim days that were not asked for.
			at, err := time.Parse(time.RFC3339Nano, row[end])
			if err == nil && hasEvents[code] && !at.Before(r.Since) && !at.After(r.Until) {
				date := beijing.Format(at, time.DateOnly)
				h.days[identity.Site(code)] = append(h.days[identity.Site(code)], DayRange{date, date})
			}
		}
	}
}

// findExtent sums up how a site has answered all queries.
func findExtent(site identity.Site, answers []map[identity.Site]extent) extent {
	best, isAlwaysFull := notAnswered, true
	for _, extents := range answers {
		isAlwaysFull = isAlwaysFull && extents[site] == inFull
		if extents[site].rank() > best.rank() {
			best = extents[site]
		}
	}
	if best == inFull && !isAlwaysFull {
		return inPart
	}
	return best
}
