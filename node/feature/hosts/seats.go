package hosts

import (
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	protectedSlots = maxCheckIns / 3 // the oldest visits, which are never ended early: a host on a slow link must get through
	slowThreshold  = 2 * time.Second // of waiting for a host, in all of one visit
	slowPenalty    = time.Minute     // after its visit was ended early, a host gets only seats that nobody waits for
)

// slotPool bounds the visits at once. When all are taken, a slow host gives its seat to one that waits.
type slotPool struct {
	semaphore chan struct{}
	preempted atomic.Uint64 // visits that were ended early

	mu     sync.Mutex
	active []*slotConn // the oldest first
}

// slotConn is the connection of a visit. It measures the time spent waiting for the host, which leaves out the node's own work.
type slotConn struct {
	net.Conn
	limiter *hostLimiter
	slow    bool // it was when it came

	mu           sync.Mutex
	waited       time.Duration
	waitingSince time.Time // since when a read or write is under way; zero: none is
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
		s.waited, s.waitingSince = s.waited+time.Since(s.waitingSince), time.Time{}
	}
}

// preemptIfSlow breaks off the visit if it waits for its host now, and has done so for too long.
func (s *slotConn) preemptIfSlow() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.preempted || s.waitingSince.IsZero() || !s.slow && s.waited+time.Since(s.waitingSince) < slowThreshold {
		return false
	}
	s.preempted = true
	s.limiter.slowUntil.Store(time.Now().Add(slowPenalty).UnixNano())
	_ = s.SetDeadline(time.Unix(1, 0)) // a connection that takes none is closed already
	return true
}

// run makes a visit in a seat, over the connection that it is given.
func (p *slotPool) run(conn net.Conn, v *hostLimiter, checkIn func(net.Conn) error) error {
	s := &slotConn{Conn: conn, limiter: v, slow: time.Now().UnixNano() < v.slowUntil.Load()}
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
	defer time.AfterFunc(slowThreshold, p.preemptOneSlow).Stop() // by then, those who had only just come have had their time
	select {
	case p.semaphore <- struct{}{}:
		return true
	case <-time.After(slowThreshold + time.Second):
		return false
	}
}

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
