package audit

import (
	"context"
	"sync"
	"time"
)

// Intervals and limits of aggregation.
const (
	aggregationWindow = 10 * time.Minute // repeats within it become one count
	sweepInterval     = time.Minute
	maxTrackedActions = 4096            // beyond it, the oldest action is flushed early
	writeTimeout      = 3 * time.Second // for one entry, so that a site without a quorum can still search
)

// repeatable is the content of an audit entry that can carry a repeat count.
type repeatable[T any] interface {
	comparable
	withRepeats(times uint64) T
}

// aggregator writes one audit entry for each distinct action of an actor, and one more for all its repeats. A page that
// refreshes every few seconds counts as one search, and a thousand wrong passwords make two entries.
type aggregator[T repeatable[T]] struct {
	write func(ctx context.Context, action T) error // writes an entry in the name of ctx's actor

	mu   sync.Mutex
	seen map[actionKey[T]]*trackedAction[T]
}

type actionKey[T comparable] struct {
	actor  string
	action T
}

type trackedAction[T any] struct {
	ctx            context.Context // carries the actor
	action         T
	repeats        uint64
	began          time.Time
	firstUnwritten bool // the first entry has not been written yet
}

// isFullFor reports whether the action is not tracked yet and limit actions already are.
func (a *aggregator[T]) isFullFor(actor string, action T, limit int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.seen) >= limit && a.seen[actionKey[T]{actor, action}] == nil
}

// record notes an action. The entry for a new action is written before record returns, or later if that write fails. A
// repeat is only counted.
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

// removeOldestLocked removes and returns the action that began first.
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

// flush writes the unwritten first entry or repeat count of an action. It returns false if the write fails.
func (a *aggregator[T]) flush(action *trackedAction[T]) bool {
	a.mu.Lock()
	repeats := action.repeats
	firstUnwritten := action.firstUnwritten
	action.repeats = 0
	action.firstUnwritten = false
	a.mu.Unlock()
	if !firstUnwritten && repeats == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(action.ctx, writeTimeout)
	defer cancel()
	if a.write(ctx, action.action.withRepeats(repeats)) == nil {
		return true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	// The write failed, so restore the unwritten state for a later attempt.
	action.repeats = action.repeats + repeats
	action.firstUnwritten = action.firstUnwritten || firstUnwritten
	return false
}

// run flushes repeat counts periodically until ctx ends, and then flushes all that remain.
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

// sweep flushes and forgets the actions that began at least age ago, and retries unwritten first entries. It stops at
// the first failed write.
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
