package search

import (
	"fmt"
	"math"
	"sync"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/storage/eventstore/logsql"
)

// Limits restricts the queries of one caller.
type Limits struct {
	Deadline   time.Duration // per query
	Concurrent int           // queries in progress
	Rows       int           // per page
	Range      time.Duration // time range of a full scan: a top list or a computation without a filter
}

// InteractiveLimits returns the limits for a user who waits for the answer.
func InteractiveLimits() Limits {
	return Limits{Deadline: 30 * time.Second, Concurrent: 2, Rows: 10_000, Range: 7 * 24 * time.Hour}
}

// ProgramLimits returns the limits for a program that queries repeatedly.
func ProgramLimits() Limits {
	return Limits{Deadline: 5 * time.Second, Concurrent: 1, Rows: 1000, Range: 24 * time.Hour}
}

// Check rejects a query that would scan all rows of too long a time range, with advice on how to narrow it. A query
// that cannot be parsed is accepted, so that the site that runs it reports the error.
func (l Limits) Check(q *wire.Query, now time.Time) error {
	parsed, err := logsql.Parse(logsql.ExpandFor(q.GetStore(), q.GetExpr()).Text, now, nil)
	if err != nil {
		return nil
	}
	// A full scan is a top list or a computation (a query with pipes) in the event store that filters only by time.
	isTopList := q.GetFigure().GetField() != "" // the Figure is the query's aggregation
	inEventStore := q.GetStore() != "" && q.GetStore() != Alerts
	isFullScan := inEventStore && !parsed.Selective && (isTopList || parsed.Piped)
	if !isFullScan {
		return nil
	}
	from := parsed.From
	to := min(parsed.To, now.UnixNano())
	if q.GetSince() != 0 {
		from = max(from, q.Since)
	}
	if q.GetUntil() != 0 {
		to = min(to, q.Until)
	}
	const tolerance = time.Minute
	hasStart := from != math.MinInt64
	if hasStart && to-from <= int64(l.Range+tolerance) {
		return nil
	}
	return fmt.Errorf("this reads every row of more than %d days: add a filter, or a time such as _time:%dd",
		l.Range/(24*time.Hour), l.Range/(24*time.Hour))
}

// ConcurrencyLimit counts the queries in progress for each caller.
type ConcurrencyLimit struct {
	mu     sync.Mutex
	active map[string]int
}

// Acquire starts a query for a caller that may run limit queries at once. If ok is true, done must be called when the
// query has ended.
func (l *ConcurrencyLimit) Acquire(caller string, limit int) (done func(), ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.active[caller] >= limit {
		return nil, false
	}
	if l.active == nil {
		l.active = map[string]int{}
	}
	l.active[caller]++
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.active[caller]--
		if l.active[caller] == 0 {
			delete(l.active, caller)
		}
	}, true
}
