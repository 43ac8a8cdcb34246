package past

import (
	"context"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
)

// daysQuery reads only the times of events. A bucket touches at most two days in Beijing, which its ends show.
const daysQuery = "* | stats by (fengsui.node, _time:1d) min(_time) earliest, max(_time) latest"

func formatDay(at time.Time) string { return beijing.Format(at, time.DateOnly) }

// readDays finds the days of a window on which one store of each site has events.
func (s *search) readDays(ctx context.Context, store string, w window) {
	a := &answer{window: w}
	found := s.ask(ctx, a, api.QueryRequest{Expr: daysQuery, Store: store, Scope: s.Scope})
	if span := w.until.Sub(w.since); isCut(found) && span > day {
		earlier, later := w, w
		earlier.until = w.since.Add(span / 2)
		later.since = earlier.until
		s.readDays(ctx, store, later)
		s.readDays(ctx, store, earlier)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a.isUnsearched = isCut(found)
	for _, row := range found.Events {
		held := siteStore{findSite(row), store}
		tally := readTally(row)
		for _, at := range []time.Time{tally.First, tally.Last} {
			// A site can neither speak for another that holds nothing, nor claim days that were not asked for.
			if a.sites[held.site.String()].Rows > 0 && !at.Before(w.since) && !at.After(w.until) {
				s.days[held] = append(s.days[held], formatDay(at))
			}
		}
	}
}

// ListDays returns the days in Beijing on which a store of a site has events, in order. Only [ForNotice] reads them.
func (r *Result) ListDays(site identity.Site, store string) []string {
	return slices.Compact(slices.Sorted(slices.Values(r.days[siteStore{site, store}])))
}
