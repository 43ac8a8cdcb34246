package query

import (
	"sync"
	"time"
)

const (
	breakerMaxTimeouts = 3
	breakerCooldown    = 30 * time.Second
	breakerMinWait     = 500 * time.Millisecond // missing a shorter deadline does not count against the child
)

// breaker is a circuit breaker that keeps a hung child site from delaying every query until its deadline. A child that
// is only slow does not trip it, because such a child sends partial results by its own deadline. Each session with a
// child has its own breaker, so a child that reconnects is queried at once.
type breaker struct {
	mu        sync.Mutex
	timeouts  int
	openUntil time.Time
}

// allow reports whether a query may be sent. A tripped breaker allows one query after each cooldown.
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
		b.timeouts = b.timeouts + 1
		b.openUntil = now.Add(breakerCooldown)
	}
}

// reset closes the breaker, so that queries are allowed again. It is called for every page of results from the child,
// even one that arrives after the deadline.
func (b *breaker) reset() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.timeouts = 0
}
