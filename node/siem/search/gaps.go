package search

import (
	"cmp"
	"math"
	"strings"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/storage/eventstore/logsql"
)

// checkGaps returns a query.GapError if the time of a query touches a period of which a store lacks events.
func (s *Site) checkGaps(q *wire.Query) error {
	if s.ListGaps == nil {
		return nil
	}
	var touched query.GapError
	stores := []string{Events, Logs}
	// A site above adds the alerts that this one has forgotten, from its own copy.
	if strings.HasPrefix(s.Node, q.GetAsker()+"/") {
		stores = append(stores, Alerts)
	}
	for _, store := range stores {
		if cmp.Or(q.GetStore(), Alerts) != store && q.GetStore() != All {
			continue
		}
		gaps, err := s.ListGaps(classOf(store))
		if err != nil {
			return err
		}
		if len(gaps) == 0 {
			continue
		}
		first, last := findTimeRange(q)
		for _, g := range gaps {
			if g.From.UnixNano() <= last && g.Until.UnixNano() >= first {
				touched = append(touched, g)
			}
		}
	}
	if len(touched) == 0 {
		return nil
	}
	return touched
}

// findTimeRange returns the first and the last nanosecond that a query reads.
func findTimeRange(q *wire.Query) (first, last int64) {
	first, last = cmp.Or(q.GetSince(), math.MinInt64), cmp.Or(q.GetUntil(), math.MaxInt64)-1
	parsed, err := logsql.Parse(logsql.ExpandFor(q.GetStore(), q.GetExpr()).Text, time.Now(), nil)
	if err != nil {
		return first, last
	}
	return max(first, parsed.From), min(last, parsed.To)
}
