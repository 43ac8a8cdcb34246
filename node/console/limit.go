package console

import (
	"log/slog"
	"maps"
	"net/netip"
	"sync"
	"time"
)

const (
	burstWindow      = 4 * time.Second // a client may use this much time's allowance in one burst
	lightClientSlots = 8               // slots (units of concurrency) that one ordinary browser holds at once
	clientsMax       = 1 << 16
)

// limiter limits each client's rate and concurrency, and the total concurrency. The second half of all slots is
// reserved for clients that hold fewer than lightClientSlots, so that a few heavy clients cannot lock out the others.
type limiter struct {
	perSecond, perClientMax, totalMax int

	mu      sync.Mutex
	held    int
	clients map[string]*clientUsage
	swept   time.Time
}

type clientUsage struct {
	held      int
	usedUntil time.Time // the client's rate allowance is consumed up to this time
}

func newLimiter(perSecond, perClientMax, totalMax int) *limiter {
	return &limiter{
		perSecond:    max(perSecond, 1),
		perClientMax: perClientMax,
		totalMax:     totalMax,
		clients:      map[string]*clientUsage{},
	}
}

// acquire takes a slot for a client, if one is available. release may be called more than once.
func (l *limiter) acquire(client string, now time.Time) (release func(), ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.swept) > burstWindow { // forget clients that hold no slots and have their full allowance
		maps.DeleteFunc(l.clients, func(_ string, usage *clientUsage) bool {
			return usage.held == 0 && usage.usedUntil.Before(now)
		})
		l.swept = now
	}
	s := l.clients[client]
	if s == nil && len(l.clients) < clientsMax {
		s = &clientUsage{}
		l.clients[client] = s
	}
	if s == nil {
		return nil, false // the client table is full
	}
	noFreeSlot := l.held >= l.totalMax || s.held >= l.perClientMax
	onlyReservedSlotsLeft := l.held >= l.totalMax/2
	heavyClient := s.held >= lightClientSlots
	// Each call consumes a fixed amount of time from the allowance, which may run ahead of the clock by burstWindow.
	usedAhead := max(s.usedUntil.Sub(now), 0)
	if noFreeSlot || (onlyReservedSlotsLeft && heavyClient) || usedAhead >= burstWindow {
		return nil, false
	}
	timePerCall := time.Second / time.Duration(l.perSecond)
	s.usedUntil = now.Add(usedAhead + timePerCall)
	s.held++
	l.held++
	return sync.OnceFunc(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		s.held--
		l.held--
	}), true
}

// clientKey returns the rate-limiting key of an address. IPv6 addresses are grouped by /64, because one machine can use
// a whole such network.
func clientKey(from netip.Addr) string {
	p, _ := from.Prefix(min(from.BitLen(), 64)) // the prefix length is always valid
	return p.String()
}

// refusalLogInterval keeps unauthenticated clients from flooding the log.
const refusalLogInterval = 10 * time.Second

// refusalCounter counts refused connections and calls by reason, and periodically logs an example of each.
type refusalCounter struct {
	log *slog.Logger

	mu     sync.Mutex
	counts map[string]uint64
	logged map[string]time.Time
}

func (r *refusalCounter) record(reason string, attrs ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.counts[reason]++
	if time.Since(r.logged[reason]) >= refusalLogInterval {
		r.logged[reason] = time.Now()
		r.log.Warn("the console refused a client",
			append([]any{"reason", reason, "since_start", r.counts[reason]}, attrs...)...)
	}
}

// Refusals returns the number of connections and calls refused since the start, by reason.
func (s *Server) Refusals() map[string]uint64 {
	s.refusals.mu.Lock()
	defer s.refusals.mu.Unlock()
	return maps.Clone(s.refusals.counts)
}
