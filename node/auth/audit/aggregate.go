package audit

import (
	"context"
	"sync"
	"time"

	"fengsui/federation/task"
)

// Intervals and limits of aggregation.
const (
	aggregationWindow = 10 * time.Minute // repeats within it become one count
	sweepInterval     = time.Minute
	maxTrackedActions = 4096            // beyond it, the oldest action is flushed early
	writeTimeout      = 3 * time.Second // for one entry, so that a site without a quorum can still search
)

// repeatable is the content of an audit entry that can carry a repeat count. Its values must be comparable.
type repeatable interface {
	Encode() ([]byte, error)
	withRepeats(times uint64) repeatable
}

// aggregator writes one audit entry for each distinct action of an actor, and one more for all its repeats. A page that
// refreshes every few seconds counts as one search, and a thousand wrong passwords make two entries.
type aggregator struct {
	write func(ctx context.Context, action repeatable) error // writes an entry in the name of ctx's actor

	mu      sync.Mutex
	actions map[actionKey]*trackedAction
}

type actionKey struct {
	actor  string
	action repeatable
}

type trackedAction struct {
	ctx            context.Context // carries the actor
	action         repeatable
	repeats        uint64
	began          time.Time
	firstUnwritten bool // the first entry has not been written yet
}

// isFullFor reports whether the action is not tracked yet and limit actions already are.
func (a *aggregator) isFullFor(actor string, action repeatable, limit int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.actions) >= limit && a.actions[actionKey{actor, action}] == nil
}

// record notes an action. The entry for a new action is written before record returns, or later if that write fails. A
// repeat is only counted.
func (a *aggregator) record(ctx context.Context, actor string, action repeatable) {
	key := actionKey{actor, action}
	a.mu.Lock()
	if current := a.actions[key]; current != nil && time.Since(current.began) < aggregationWindow {
		current.repeats++
		a.mu.Unlock()
		return
	}
	// If the action is still tracked, its aggregation window has passed. It is replaced, and its repeats are flushed
	// below.
	expired := a.actions[key]
	if a.actions == nil {
		a.actions = map[actionKey]*trackedAction{}
	}
	r := &trackedAction{ctx: context.WithoutCancel(ctx), action: action, began: time.Now(), firstUnwritten: true}
	a.actions[key] = r
	var evicted *trackedAction
	if len(a.actions) > maxTrackedActions {
		evicted = a.removeOldestLocked()
	}
	a.mu.Unlock()
	for _, finished := range []*trackedAction{expired, evicted} {
		if finished != nil {
			a.flush(finished)
		}
	}
	a.flush(r)
}

// removeOldestLocked removes and returns the action that began first.
func (a *aggregator) removeOldestLocked() *trackedAction {
	var oldestKey actionKey
	for k, candidate := range a.actions {
		// The first condition holds until a first candidate has been chosen.
		if a.actions[oldestKey] == nil || candidate.began.Before(a.actions[oldestKey].began) {
			oldestKey = k
		}
	}
	r := a.actions[oldestKey]
	delete(a.actions, oldestKey)
	return r
}

// flush writes the unwritten first entry or repeat count of an action. It returns false if the write fails.
func (a *aggregator) flush(tracked *trackedAction) bool {
	a.mu.Lock()
	repeats := tracked.repeats
	firstUnwritten := tracked.firstUnwritten
	tracked.repeats = 0
	tracked.firstUnwritten = false
	a.mu.Unlock()
	if !firstUnwritten && repeats == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(tracked.ctx, writeTimeout)
	defer cancel()
	if a.write(ctx, tracked.action.withRepeats(repeats)) == nil {
		return true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	// The write failed, so restore the unwritten state for a later attempt.
	tracked.repeats = tracked.repeats + repeats
	tracked.firstUnwritten = tracked.firstUnwritten || firstUnwritten
	return false
}

// run flushes repeat counts periodically until ctx ends, and then flushes all that remain.
func (a *aggregator) run(ctx context.Context) {
	for task.Tick(ctx, sweepInterval) {
		a.sweep(aggregationWindow)
	}
	a.sweep(0)
}

// sweep flushes and forgets the actions that began at least age ago, and retries unwritten first entries. It stops at
// the first failed write.
func (a *aggregator) sweep(age time.Duration) {
	a.mu.Lock()
	due := map[actionKey]*trackedAction{}
	for key, tracked := range a.actions {
		if tracked.firstUnwritten || time.Since(tracked.began) >= age {
			due[key] = tracked
		}
	}
	a.mu.Unlock()
	for key, tracked := range due {
		if !a.flush(tracked) {
			return
		}
		a.mu.Lock()
		if a.actions[key] == tracked && time.Since(tracked.began) >= age {
			delete(a.actions, key)
		}
		a.mu.Unlock()
	}
}
