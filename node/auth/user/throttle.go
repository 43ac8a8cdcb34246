package user

import (
	"context"
	"net/netip"
	"sync"
	"time"
)

// loginThrottle counts failed logins by account and by source address. It is local to this node. Account locks, which
// every node must know, are stored in the ledger, the site's replicated state.
type loginThrottle struct {
	mu sync.Mutex
	// by account number; for an unknown name, by the first bytes of its keyed hash
	byAccount map[uint32]*failureCount
	bySource  map[netip.Prefix]*failureCount
	// by account; the channel is closed when the attempt in progress has been counted
	attemptInProgress map[uint32]chan struct{}
}

// acquire serializes the login attempts on one account. Concurrent guesses would otherwise all pass the throttle before
// the first is counted.
func (l *loginThrottle) acquire(ctx context.Context, account uint32) (release func(), err error) {
	ownAttempt := make(chan struct{})
	for {
		l.mu.Lock()
		otherAttempt := l.attemptInProgress[account]
		if otherAttempt == nil {
			l.attemptInProgress[account] = ownAttempt
		}
		l.mu.Unlock()
		if otherAttempt == nil {
			break
		}
		select {
		case <-otherAttempt:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.attemptInProgress, account)
		close(ownAttempt)
	}, nil
}

// failureCount tracks consecutive failures.
type failureCount struct {
	count       int
	lastFailure time.Time
	lockedUntil time.Time // end of the lockout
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
	if failures := l.byAccount[account]; failures != nil && failures.lastFailure.Before(unlockedAt) {
		delete(l.byAccount, account)
	} else if failures != nil {
		until = failures.lockedUntil
	}
	if failures := l.bySource[sourcePrefix(from)]; failures != nil && failures.lockedUntil.After(until) {
		until = failures.lockedUntil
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
	failures := m[key]
	if failures == nil {
		if len(m) >= maxTrackedFailures {
			dropOldest(m)
		}
		failures = &failureCount{}
		m[key] = failures
	}
	if now.Sub(failures.lastFailure) > time.Duration(max(lockoutMinutes, 1))*time.Minute {
		failures.count = 0
	}
	failures.count = failures.count + 1
	failures.lastFailure = now
	if failures.count < maxFailures {
		return maxFailures - failures.count, time.Time{}
	}
	failures.count = 0
	failures.lockedUntil = now.Add(time.Duration(lockoutMinutes) * time.Minute)
	return 0, failures.lockedUntil
}

func dropOldest[K comparable](m map[K]*failureCount) {
	var oldest K
	var oldestTime time.Time
	for k, failures := range m {
		if oldestTime.IsZero() || failures.lastFailure.Before(oldestTime) {
			oldest = k
			oldestTime = failures.lastFailure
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
