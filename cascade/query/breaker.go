package query

import (
	"sync"
	"time"
)

const (
	breakerMaxTimeouts = 3
	breakerCooldown    = 30 * time.Second
	breakerMinWait     = 500 * time.Millisecond // to miss a shorter deadline says more about the question than about the child
)

// breaker keeps a child that hangs from costing every question its whole deadline. A child that is only slow does not trip it, for it answers by its own
// deadline with what it has. It belongs to a session, so a child that connects anew is asked at once.
type breaker struct {
	mu        sync.Mutex
	timeouts  int
	openUntil time.Time
}

// allow lets all questions through or, when it has tripped, one after each rest.
func (b *breaker) allow(now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.timeouts >= breakerMaxTimeouts && now.Before(b.openUntil) {
		return false
	}
	b.openUntil = now.Add(breakerCooldown)
	return true
}

func (b *breaker) recordTimeout(sentAt, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if now.Sub(sentAt) >= breakerMinWait {
		b.timeouts, b.openUntil = b.timeouts+1, now.Add(breakerCooldown)
	}
}

// reset is called for every page, also one that comes too late.
func (b *breaker) reset() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.timeouts = 0
}
