package audit

import (
	"context"
	"sync"
	"time"
)

// Times and bounds of folding.
const (
	aggregationWindow = 10 * time.Minute // repeats in this time become a number
	sweepInterval     = time.Minute
	maxTrackedActions = 4096            // deeds remembered; the oldest is told early
	writeTimeout      = 3 * time.Second // for a line: a site without a majority still searches
)

// repeatable is what a line tells, and can tell with a count.
type repeatable[T any] interface {
	comparable
	withRepeats(times uint64) T
}

// aggregator writes a line for each thing that somebody does, and one for all its repeats: a page that looks again every few seconds is one search, and a
// thousand wrong passwords are two lines.
type aggregator[T repeatable[T]] struct {
	write func(ctx context.Context, action T) error // in the name of the actor of ctx

	mu   sync.Mutex
	seen map[actionKey[T]]*trackedAction[T]
}

type actionKey[T comparable] struct {
	actor  string
	action T
}

type trackedAction[T any] struct {
	ctx            context.Context // who it was
	action         T
	repeats        uint64
	began          time.Time
	firstUnwritten bool // not even the first line could be written
}

// isFullFor tells that something would be a new line, and that there are as many as there may be.
func (a *aggregator[T]) isFullFor(actor string, action T, limit int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.seen) >= limit && a.seen[actionKey[T]{actor, action}] == nil
}

// record takes what somebody has done. Its line is written before it returns, or, when that fails, later.
func (a *aggregator[T]) record(ctx context.Context, actor string, action T) {
	key := actionKey[T]{actor, action}
	a.mu.Lock()
	if r := a.seen[key]; r != nil && time.Since(r.began) < aggregationWindow {
		r.repeats++
		a.mu.Unlock()
		return
	}
	old := a.seen[key]
	if a.seen == nil {
		a.seen = map[actionKey[T]]*trackedAction[T]{}
	}
	r := &trackedAction[T]{ctx: context.WithoutCancel(ctx), action: action, began: time.Now(), firstUnwritten: true}
	a.seen[key] = r
	var evicted *trackedAction[T]
	if len(a.seen) > maxTrackedActions {
		evicted = a.removeOldestLocked()
	}
	a.mu.Unlock()
	for _, done := range []*trackedAction[T]{old, evicted} {
		if done != nil {
			a.flush(done)
		}
	}
	a.flush(r)
}

// removeOldestLocked takes out the one that began first.
func (a *aggregator[T]) removeOldestLocked() *trackedAction[T] {
	var key actionKey[T]
	for k, r := range a.seen {
		if a.seen[key] == nil || r.began.Before(a.seen[key].began) {
			key = k
		}
	}
	r := a.seen[key]
	delete(a.seen, key)
	return r
}

// flush writes what is not written yet of a deed; false when that failed.
func (a *aggregator[T]) flush(r *trackedAction[T]) bool {
	a.mu.Lock()
	more, owed := r.repeats, r.firstUnwritten
	r.repeats, r.firstUnwritten = 0, false
	a.mu.Unlock()
	if !owed && more == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(r.ctx, writeTimeout)
	defer cancel()
	if a.write(ctx, r.action.withRepeats(more)) == nil {
		return true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r.repeats, r.firstUnwritten = r.repeats+more, r.firstUnwritten || owed
	return false
}

// run tells of repeats until ctx ends, and then of all that is left.
func (a *aggregator[T]) run(ctx context.Context) {
	tick := time.NewTicker(sweepInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			a.sweep(0)
			return
		case <-tick.C:
			a.sweep(aggregationWindow)
		}
	}
}

// sweep tells of deeds that began so long ago, and forgets them. It stops at the first that cannot be written.
func (a *aggregator[T]) sweep(age time.Duration) {
	a.mu.Lock()
	due := map[actionKey[T]]*trackedAction[T]{}
	for key, r := range a.seen {
		if r.firstUnwritten || time.Since(r.began) >= age {
			due[key] = r
		}
	}
	a.mu.Unlock()
	for key, r := range due {
		if !a.flush(r) {
			return
		}
		a.mu.Lock()
		if a.seen[key] == r && time.Since(r.began) >= age {
			delete(a.seen, key)
		}
		a.mu.Unlock()
	}
}
