package user

import (
	"context"
	"net/netip"
	"sync"
	"time"
)

// loginThrottle counts failed logins by account and by source address. It is local to this node. Account locks, which
// every node must know, are stored in the ledger.
type loginThrottle struct {
	mu        sync.Mutex
	byAccount map[uint32]*failureCount // by account number; unknown names use the first bytes of their blind index
	bySource  map[netip.Prefix]*failureCount
	busy      map[uint32]chan struct{} // closed when the attempt in progress has been counted
}

// acquire serializes the login attempts on one account. Concurrent guesses would otherwise all pass the throttle before
// the first is counted.
func (l *loginThrottle) acquire(ctx context.Context, account uint32) (release func(), err error) {
	mine := make(chan struct{})
	for {
		l.mu.Lock()
		other := l.busy[account]
		if other == nil {
			l.busy[account] = mine
		}
		l.mu.Unlock()
		if other == nil {
			break
		}
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.busy, account)
		close(mine)
	}, nil
}

// failureCount tracks consecutive failures.
type failureCount struct {
	count int
	last  time.Time
	until time.Time // locked until then
}

// maxTrackedFailures limits each of the throttle's failure maps. The entry with the oldest last failure is evicted.
const maxTrackedFailures = 1 << 14

// sourceFailureMultiplier is how many times more failures a source address may have than an account, because many users
// may share one address.
const sourceFailureMultiplier = 4

// sourcePrefix returns the prefix that counts as one source: an IPv4 address, or an IPv6 /64 network.
func sourcePrefix(from netip.Addr) netip.Prefix {
	bits := 32
	if from.Is6() && !from.Is4In6() {
		bits = 64
	}
	p, _ := from.Unmap().Prefix(bits)
	return p
}

// lockedUntil returns the time until which the account or the source address is locked out, or the zero time. Failures
// from before the account was last unlocked, on any node, do not count.
func (l *loginThrottle) lockedUntil(account uint32, unlockedAt time.Time, from netip.Addr, now time.Time) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	var until time.Time
	if t := l.byAccount[account]; t != nil && t.last.Before(unlockedAt) {
		delete(l.byAccount, account)
	} else if t != nil {
		until = t.until
	}
	if t := l.bySource[sourcePrefix(from)]; t != nil && t.until.After(until) {
		until = t.until
	}
	if !until.After(now) {
		return time.Time{}
	}
	return until
}

// recordFailure counts a failure. It returns the number of attempts left and, if there are none, the time until which
// the account is locked.
func (l *loginThrottle) recordFailure(
	r Rules, account uint32, from netip.Addr, now time.Time,
) (left int, until time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byAccount == nil {
		l.byAccount = map[uint32]*failureCount{}
		l.bySource = map[netip.Prefix]*failureCount{}
	}
	if from.IsValid() {
		countFailure(l.bySource, sourcePrefix(from), r.Failures*sourceFailureMultiplier, r.LockoutMinutes, now)
	}
	return countFailure(l.byAccount, account, r.Failures, r.LockoutMinutes, now)
}

// countFailure counts a failure for key. It returns the attempts left and, if there are none, the end of the lockout.
// The count restarts after lockoutMinutes without a failure.
func countFailure[K comparable](
	m map[K]*failureCount, key K, maxFailures, lockoutMinutes int, now time.Time,
) (int, time.Time) {
	t := m[key]
	if t == nil {
		if len(m) >= maxTrackedFailures {
			dropOldest(m)
		}
		t = &failureCount{}
		m[key] = t
	}
	if now.Sub(t.last) > time.Duration(max(lockoutMinutes, 1))*time.Minute {
		t.count = 0
	}
	t.count = t.count + 1
	t.last = now
	if t.count < maxFailures {
		return maxFailures - t.count, time.Time{}
	}
	t.count = 0
	t.until = now.Add(time.Duration(lockoutMinutes) * time.Minute)
	return 0, t.until
}

func dropOldest[K comparable](m map[K]*failureCount) {
	var oldest K
	var at time.Time
	for k, t := range m {
		if at.IsZero() || t.last.Before(at) {
			oldest = k
			at = t.last
		}
	}
	delete(m, oldest)
}

// reset clears the failures of an account.
func (l *loginThrottle) reset(account uint32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.byAccount, account)
}
