package console

import (
	"log/slog"
	"maps"
	"net/netip"
	"sync"
	"time"
)

const (
	burstWindow      = 4 * time.Second // a client may spend its share of this much time at once
	lightClientSlots = 8               // places that one honest browser holds at once
	clientsMax       = 1 << 16
)

// limiter shares something among clients: each may begin so many a second and hold so many at once, and all together so many. The second half of all
// places is for the modest, so that a few greedy ones shut nobody out.
type limiter struct {
	perSecond, perClientMax, totalMax int

	mu      sync.Mutex
	held    int
	clients map[string]*clientUsage
	swept   time.Time
}

type clientUsage struct {
	held      int
	usedUntil time.Time // up to this moment the client's rate is used
}

func newLimiter(perSecond, perClientMax, totalMax int) *limiter {
	return &limiter{perSecond: max(perSecond, 1), perClientMax: perClientMax, totalMax: totalMax, clients: map[string]*clientUsage{}}
}

// acquire takes a place for a client, if there is one. leave may be called more than once.
func (l *limiter) acquire(client string, now time.Time) (release func(), ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.swept) > burstWindow { // who holds nothing and owes nothing is like one who never came
		maps.DeleteFunc(l.clients, func(_ string, s *clientUsage) bool { return s.held == 0 && s.usedUntil.Before(now) })
		l.swept = now
	}
	s := l.clients[client]
	if s == nil && len(l.clients) < clientsMax {
		s = &clientUsage{}
		l.clients[client] = s
	}
	if s == nil || l.held >= l.totalMax || s.held >= l.perClientMax || l.held >= l.totalMax/2 && s.held >= lightClientSlots || s.usedUntil.Sub(now) >= burstWindow {
		return nil, false
	}
	s.usedUntil = now.Add(max(s.usedUntil.Sub(now), 0) + time.Second/time.Duration(l.perSecond))
	s.held++
	l.held++
	return sync.OnceFunc(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		s.held--
		l.held--
	}), true
}

// clientKey is what counts as one client among addresses: a single machine has a whole network of IPv6 to choose from.
func clientKey(from netip.Addr) string {
	p, _ := from.Prefix(min(from.BitLen(), 64)) // the length fits
	return p.String()
}

// refusalLogInterval keeps strangers from filling the log.
const refusalLogInterval = 10 * time.Second

// refusalCounter counts whom the door has turned away, by reason, and logs an example of each now and then.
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
		r.log.Warn("the console refused a client", append([]any{"reason", reason, "since_start", r.counts[reason]}, attrs...)...)
	}
}

// Refusals returns how many connections and calls were turned away since the start, by reason.
func (s *Server) Refusals() map[string]uint64 {
	s.refusals.mu.Lock()
	defer s.refusals.mu.Unlock()
	return maps.Clone(s.refusals.counts)
}
