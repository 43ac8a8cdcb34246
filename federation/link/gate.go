package link

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"
)

// errTooManyHandshakes refuses a connection before any work is done for it, or ends one that has to give way.
var errTooManyHandshakes = errors.New("too many unauthenticated connections")

// handshakeLimiter counts connections that have not been authenticated yet. When there are too many, one of the prefix that has most of them gives way, so
// that a flood only ever displaces itself. Addresses from which a node has come lately have as many places of their own.
type handshakeLimiter struct {
	mu            sync.Mutex
	pools         [2]map[*slot]struct{} // of strangers' and of known addresses
	openByNetwork map[netip.Prefix]int  // connections not ended yet, those that gave way included, by large network
	total         int                   // of them
	known         knownAddrs
}

func newHandshakeLimiter() *handshakeLimiter {
	return &handshakeLimiter{pools: [2]map[*slot]struct{}{{}, {}}, openByNetwork: map[netip.Prefix]int{}, known: knownAddrs{lastSeen: map[netip.Addr]time.Time{}}}
}

// slot is one connection's place in the gate; it travels in the connection's context.
type slot struct {
	start         time.Time
	ip            netip.Addr
	authenticated atomic.Bool // opens the receive windows
	release       func()      // gives the place back; idempotent

	abort   context.CancelCauseFunc // ends the handshake; nil before it is served. Guarded by the gate's lock, as what follows
	evicted bool
}

// slotKey finds the slot in a connection's context.
type slotKey struct{}

// slotOf gives the slot of a connection. Every connection of a Transport has one.
func slotOf(q *quic.Conn) *slot {
	if s, ok := q.Context().Value(slotKey{}).(*slot); ok {
		return s
	}
	return &slot{release: func() {}}
}

// acquire takes a place for a source address, or says that there is none. gaveWay tells that another connection had to go.
func (l *handshakeLimiter) acquire(ip netip.Addr) (s *slot, evicted bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	pool := l.pools[0]
	if l.known.has(ip) {
		pool = l.pools[1]
	}
	s = &slot{start: time.Now(), ip: ip}
	network, err := ip.Prefix(prefixLengths(ip)[1])
	if err != nil {
		return nil, false, errTooManyHandshakes
	}
	var victim *slot
	switch sameIP := slotsFromIP(pool, ip); {
	case l.total >= unauthenticatedMax || l.openByNetwork[network] >= unauthenticatedMax/4:
		return nil, false, errTooManyHandshakes
	case len(sameIP) >= handshakesPerIPMax:
		victim = oldestPastGrace(sameIP)
	case len(pool) >= handshakesMax:
		victim = pickVictim(pool, s)
	}
	if victim == nil && (len(pool) >= handshakesMax || len(slotsFromIP(pool, ip)) >= handshakesPerIPMax) {
		return nil, false, errTooManyHandshakes
	}
	if victim != nil {
		delete(pool, victim)
		if victim.evicted = true; victim.abort != nil {
			victim.abort(errTooManyHandshakes)
		}
	}
	pool[s] = struct{}{}
	l.openByNetwork[network]++
	l.total++
	var once sync.Once
	s.release = func() {
		once.Do(func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			delete(pool, s)
			l.total--
			if l.openByNetwork[network]--; l.openByNetwork[network] == 0 {
				delete(l.openByNetwork, network)
			}
		})
	}
	return s, victim != nil, nil
}

// setAbort makes the handshake end when its place is wanted, be that before.
func (l *handshakeLimiter) setAbort(s *slot, abort context.CancelCauseFunc) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s.abort = abort; s.evicted {
		abort(errTooManyHandshakes)
	}
}

func slotsFromIP(pool map[*slot]struct{}, ip netip.Addr) (list []*slot) {
	for s := range pool {
		if s.ip == ip {
			list = append(list, s)
		}
	}
	return list
}

// prefixLengths are the sizes of networks that are compared, from large to small.
func prefixLengths(ip netip.Addr) [4]int {
	if ip.Is4() {
		return [4]int{8, 16, 24, 32}
	}
	return [4]int{32, 48, 56, 64}
}

// pickVictim names the connection that gives way to a new one: the oldest of the network that has most of them, and in that of the smaller network that
// has, and so on. Where the new one's network has as many, or is the same, the other goes only when it has had time enough: or else a crowd of honest
// nodes would push each other out for ever.
func pickVictim(pool map[*slot]struct{}, next *slot) *slot {
	list := []*slot{next}
	for s := range pool {
		list = append(list, s)
	}
	for level := range 4 {
		networks, busiest := map[netip.Prefix][]*slot{}, netip.Prefix{}
		for _, s := range list {
			p, err := s.ip.Prefix(prefixLengths(s.ip)[level])
			if err != nil {
				return nil
			}
			networks[p] = append(networks[p], s)
		}
		for p, in := range networks {
			if n := len(networks[busiest]); len(in) > n || len(in) == n && oldest(in).start.Before(oldest(networks[busiest]).start) {
				busiest = p
			}
		}
		own, err := next.ip.Prefix(prefixLengths(next.ip)[level])
		switch list = networks[busiest]; {
		case err != nil:
			return nil
		case own != busiest && len(networks[own]) < len(list):
			return oldest(list) // of a network with more than the new one's: no matter how young
		case own != busiest:
			return oldestPastGrace(list)
		}
	}
	return oldestPastGrace(list)
}

func oldest(list []*slot) *slot {
	first := list[0]
	for _, s := range list {
		if s.start.Before(first.start) {
			first = s
		}
	}
	return first
}

// oldestPastGrace is the oldest of some connections, if it has had time for its handshake.
func oldestPastGrace(list []*slot) *slot {
	if s := oldest(list); time.Since(s.start) >= handshakeGrace {
		return s
	}
	return nil
}

// needsAddressValidation reports whether a new connection from ip has to prove its address first.
func (l *handshakeLimiter) needsAddressValidation(ip netip.Addr) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.total >= handshakesRetryAbove || len(slotsFromIP(l.pools[0], ip))+len(slotsFromIP(l.pools[1], ip)) >= handshakesPerIPRetryAbove
}

// pendingCount gives the number of unauthenticated connections.
func (l *handshakeLimiter) pendingCount() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.pools[0]) + len(l.pools[1])
}

// verifySourceAddress and connContext are the gate's two doors in quic-go: both are called for each Initial packet of
// an unknown connection, before any cryptography of ours.
func (t *Transport) verifySourceAddress(a net.Addr) bool {
	if !t.limiter.needsAddressValidation(addrPortOf(a).Addr()) {
		return false
	}
	t.stats.retries.Add(1)
	return true
}

func (t *Transport) connContext(ctx context.Context, info *quic.ClientInfo) (context.Context, error) {
	s, evicted, err := t.limiter.acquire(addrPortOf(info.RemoteAddr).Addr())
	if evicted || err != nil {
		t.stats.countFailure(reasonBusy)
	}
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, s.release)
	return context.WithValue(ctx, slotKey{}, s), nil
}
