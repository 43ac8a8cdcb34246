package link

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"
)

// errNoAnswer stands for a carrier whose attempt has timed out, or is still waiting.
var errNoAnswer = errors.New("no answer")

// carrierRace tries the carriers to one address with staggered starts, and remembers why each has failed.
type carrierRace struct {
	addr  string
	proxy *Proxy

	mu       sync.Mutex
	failures map[Carrier]error
}

type raceResult struct {
	conn carrierConn
	err  error
}

// dialTimeout bounds a whole dial. A proxy gets longer, because it may first ask a name server and a user directory.
func (t *Transport) dialTimeout() time.Duration {
	if t.tcp != nil && t.tcp.currentProxy() != nil {
		return proxyDialTimeout
	}
	return authTimeout
}

// establishCarrier returns a QUIC connection to the target of a dial, over UDP if possible.
func (t *Transport) establishCarrier(ctx context.Context, call *dialCall) (carrierConn, error) {
	addr := call.target.Addr
	if t.tcp == nil || call.leaves != nil {
		return t.dialUDP(ctx, addr)
	}
	race := &carrierRace{addr: addr, proxy: t.tcp.currentProxy(), failures: map[Carrier]error{}}
	call.race.Store(race)
	order := []Carrier{CarrierUDP, CarrierTCP}
	if race.proxy != nil {
		order = append(order, CarrierProxy)
	}
	if t.tcp.history.distrustsUDP(addr, t.tcp.retryUDP) {
		order = append(slices.Delete(order, 0, 1), CarrierUDP)
	}
	return t.runRace(ctx, race, order)
}

// runRace starts each carrier when the one before it has failed, or has had its head start. The first QUIC handshake
// to finish wins.
func (t *Transport) runRace(ctx context.Context, race *carrierRace, order []Carrier) (carrierConn, error) {
	ctx, cancel := context.WithCancel(ctx)
	results := make(chan raceResult, len(order))
	running := 0
	defer func() {
		cancel()
		for range running {
			if late := <-results; late.conn != nil {
				_ = late.conn.CloseWithError(codeAbandoned, "")
			}
		}
	}()
	headStart := time.NewTimer(carrierHeadStart)
	defer headStart.Stop()
	for len(order) > 0 || running > 0 {
		if len(order) > 0 {
			carrier := order[0]
			order = order[1:]
			running++
			go func() { results <- t.tryCarrier(ctx, race, carrier) }()
			headStart.Reset(carrierHeadStart)
		}
		select {
		case <-headStart.C:
		case result := <-results:
			running--
			// A refusal by the peer shows that the carrier works, so another one would not help.
			refusal, isQUICError := errors.AsType[*quic.TransportError](result.err)
			if result.err == nil || (isQUICError && refusal.Remote) {
				return result.conn, result.err
			}
		}
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil, ctx.Err()
	}
	return nil, race.describe()
}

func (t *Transport) tryCarrier(ctx context.Context, race *carrierRace, carrier Carrier) (result raceResult) {
	direct, cancel := context.WithTimeout(ctx, authTimeout)
	defer cancel()
	switch carrier {
	case CarrierUDP:
		result.conn, result.err = t.dialUDP(direct, race.addr)
	case CarrierTCP:
		result.conn, result.err = t.dialTunnel(direct, race.addr, nil)
	case CarrierProxy:
		result.conn, result.err = t.dialTunnel(ctx, race.addr, race.proxy)
	}
	race.mu.Lock()
	defer race.mu.Unlock()
	race.failures[carrier] = result.err
	return result
}

// describe returns an error that says what became of each carrier so far, and what to open.
func (r *carrierRace) describe() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	udp := simplifyDialError(r.failures[CarrierUDP])
	tcp := simplifyDialError(r.failures[CarrierTCP])
	if r.proxy != nil {
		return fmt.Errorf("over UDP: %w; over TCP: %w; through the proxy %s: %w", udp, tcp, r.proxy.Addr(),
			simplifyDialError(r.failures[CarrierProxy]))
	}
	return fmt.Errorf("over UDP: %w; over TCP: %w; check that the node runs, and open UDP or TCP to %s "+
		"(TCP needs listen_tcp there), or use a proxy", udp, tcp, r.addr)
}

// simplifyDialError removes the local port from an error, so that repeated failures have the same text.
func simplifyDialError(err error) error {
	if _, ok := errors.AsType[*net.DNSError](err); ok {
		return errors.New("the name does not resolve on this machine")
	}
	if isSendFailure(err) {
		return errors.New("this machine cannot send it: check its firewall and routes")
	}
	if err == nil || isTimeout(err) {
		return errNoAnswer
	}
	if syscallErr, ok := errors.AsType[*os.SyscallError](err); ok {
		return syscallErr.Err
	}
	return err
}

// isSendFailure reports whether QUIC gave up because the kernel refused a packet. QUIC keeps only the text of that
// error.
func isSendFailure(err error) bool {
	quicErr, ok := errors.AsType[*quic.TransportError](err)
	return ok && !quicErr.Remote && quicErr.ErrorCode == quic.InternalError
}

// History remembers the addresses to which UDP passed a QUIC handshake and failed later. The handshake alone would
// choose UDP for them again and again. The zero value is ready for use.
type History struct {
	mu     sync.Mutex
	byAddr map[string]udpFailures
}

type udpFailures struct {
	weight int
	last   time.Time
}

// These are the weights of failures. Silence may also mean that the peer or the whole network is down, so it takes two
// of them to distrust UDP. The other failures show that only some packets get through.
const (
	weightSilence  = 1
	weightPartial  = 2
	weightDistrust = 2
)

func (h *History) recordFailure(addr string, weight int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.byAddr == nil || len(h.byAddr) >= connectionsMax {
		h.byAddr = map[string]udpFailures{}
	}
	total := min(h.failuresLocked(addr).weight+weight, udpHoldDoublingsMax)
	h.byAddr[addr] = udpFailures{weight: total, last: time.Now()}
}

func (h *History) failuresLocked(addr string) udpFailures {
	if f := h.byAddr[addr]; time.Since(f.last) < udpFailureTTL {
		return f
	}
	return udpFailures{}
}

// holdTime returns how long to stay on TCP before UDP is tried. It doubles with each failure, which prevents flapping.
func (h *History) holdTime(addr string, base time.Duration) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return base << h.failuresLocked(addr).weight
}

// distrustsUDP reports whether a dial to addr should try TCP first.
func (h *History) distrustsUDP(addr string, base time.Duration) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := h.failuresLocked(addr)
	return f.weight >= weightDistrust && time.Since(f.last) < base<<f.weight
}
