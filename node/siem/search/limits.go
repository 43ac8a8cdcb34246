package search

import (
	"fmt"
	"math"
	"sync"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/storage/eventstore/logsql"
)

// Limits are what one caller may ask for.
type Limits struct {
	Deadline   time.Duration // of a question
	Concurrent int           // questions under way
	Rows       int           // of a page
	Range      time.Duration // of what reads everything: a top list or a computation without a filter
}

// InteractiveLimits limits somebody who waits for the answer; Program, one that asks again and again.
func InteractiveLimits() Limits { return Limits{30 * time.Second, 2, 10_000, 7 * 24 * time.Hour} }
func ProgramLimits() Limits     { return Limits{5 * time.Second, 1, 1000, 24 * time.Hour} }

// Check refuses a question that would read everything, with what to do about it. One that is not understood is left to who answers it.
func (l Limits) Check(q *wire.Query, now time.Time) error {
	parsed, err := logsql.Parse(logsql.Expand(q.GetExpr()).Text, now, nil)
	if err != nil || parsed.Selective || !parsed.Piped && q.GetFigure().GetField() == "" || q.GetStore() == "" || q.GetStore() == Alerts {
		return nil
	}
	from, to := parsed.From, min(parsed.To, now.UnixNano())
	if q.GetSince() != 0 {
		from = max(from, q.Since)
	}
	if q.GetUntil() != 0 {
		to = min(to, q.Until)
	}
	if from != math.MinInt64 && to-from <= int64(l.Range+time.Minute) {
		return nil
	}
	return fmt.Errorf("this reads every row of more than %d days: add a filter, or a time such as _time:%dd", l.Range/(24*time.Hour), l.Range/(24*time.Hour))
}

// ConcurrencyLimit counts the questions of each caller.
type ConcurrencyLimit struct {
	mu     sync.Mutex
	active map[string]int
}

// Acquire begins a question of somebody who may have so many at once. The caller calls done when it has ended.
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
		if l.active[caller]--; l.active[caller] == 0 {
			delete(l.active, caller)
		}
	}, true
}
