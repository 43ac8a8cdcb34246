package hosts

import (
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// protectedSlots is the number of oldest check-ins that are never preempted, so that a host on a slow link can
	// finish. A check-in is one connection in which a host's agent reports to the node.
	protectedSlots = maxCheckIns / 3
	slowThreshold  = 2 * time.Second // a check-in is slow once it has waited this long in total for its host
	// for this long after being preempted, a host is marked slow and gets a slot only if one is free
	slowPenalty = time.Minute
)

// slotPool limits the number of concurrent check-ins. When all slots are in use, a slow host is preempted in favour of
// a waiting one.
type slotPool struct {
	semaphore chan struct{}
	preempted atomic.Uint64 // number of preempted check-ins

	mu     sync.Mutex
	active []*slotConn // oldest first
}

// slotConn is the connection of a check-in that holds a slot. It measures the time spent waiting for the host, which
// excludes the node's own work.
type slotConn struct {
	net.Conn
	limiter *hostLimiter
	slow    bool // the host was marked slow when it connected

	mu           sync.Mutex
	waited       time.Duration
	waitingSince time.Time // start of the read or write in progress; zero if there is none
	preempted    bool
}

func (s *slotConn) Read(p []byte) (int, error) {
	defer s.trackWait()()
	return s.Conn.Read(p)
}

func (s *slotConn) Write(p []byte) (int, error) {
	defer s.trackWait()()
	return s.Conn.Write(p)
}

func (s *slotConn) trackWait() (done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waitingSince = time.Now()
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.waited = s.waited + time.Since(s.waitingSince)
		s.waitingSince = time.Time{}
	}
}

// preemptIfSlow aborts the check-in if it is currently waiting for its host, and either has waited too long or comes
// from a host that was marked slow. It reports whether it did so.
func (s *slotConn) preemptIfSlow() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.preempted || s.waitingSince.IsZero() {
		return false
	}
	totalWait := s.waited + time.Since(s.waitingSince)
	if !s.slow && totalWait < slowThreshold {
		return false
	}
	s.preempted = true
	s.limiter.slowUntil.Store(time.Now().Add(slowPenalty).UnixNano())
	// A deadline in the past aborts the read or write. Setting it fails only if the connection is already closed.
	_ = s.SetDeadline(time.Unix(1, 0))
	return true
}

// run acquires a slot and calls checkIn with the wrapped connection.
func (p *slotPool) run(conn net.Conn, limiter *hostLimiter, checkIn func(net.Conn) error) error {
	s := &slotConn{Conn: conn, limiter: limiter, slow: time.Now().UnixNano() < limiter.slowUntil.Load()}
	if !p.acquire(s.slow) {
		return errBusy
	}
	p.mu.Lock()
	p.active = append(p.active, s)
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.active = slices.DeleteFunc(p.active, func(other *slotConn) bool { return other == s })
		<-p.semaphore
	}()
	return checkIn(s)
}

// acquire takes a slot and reports whether it got one. If none is free, it preempts a slow check-in and waits briefly,
// unless the calling host is itself marked slow.
func (p *slotPool) acquire(slow bool) bool {
	select {
	case p.semaphore <- struct{}{}:
		return true
	default:
		if slow {
			return false
		}
	}
	p.preemptOneSlow()
	// Preempt again after slowThreshold, when recent check-ins could have become slow. The deferred Stop cancels that
	// timer on return.
	defer time.AfterFunc(slowThreshold, p.preemptOneSlow).Stop()
	select {
	case p.semaphore <- struct{}{}:
		return true
	case <-time.After(slowThreshold + time.Second):
		return false
	}
}

// preemptOneSlow aborts the newest slow check-in that is not among the protected ones.
func (p *slotPool) preemptOneSlow() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range slices.Backward(p.active[min(len(p.active), protectedSlots):]) {
		if s.preemptIfSlow() {
			p.preempted.Add(1)
			return
		}
	}
}
