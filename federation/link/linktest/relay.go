package linktest

import (
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
)

// Relay forwards UDP packets to a node, and relays the replies. It uses a separate socket towards the node for each
// source.
type Relay struct {
	listener *net.UDPConn
	target   *net.UDPAddr
	cut      atomic.Bool
	lost     atomic.Uint64
	tap      atomic.Pointer[func(p []byte)]

	mu        sync.Mutex
	upstreams map[netip.AddrPort]*net.UDPConn
	wg        sync.WaitGroup
	closed    bool
}

// NewRelay starts a relay on loopback; it stops with the test.
func NewRelay(tb testing.TB, target net.Addr) *Relay {
	tb.Helper()
	front, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(tb, err)
	to, err := net.ResolveUDPAddr("udp", target.String())
	must(tb, err)
	r := &Relay{listener: front, target: to, upstreams: make(map[netip.AddrPort]*net.UDPConn)}
	r.wg.Go(r.forward)
	tb.Cleanup(r.close)
	return r
}

// Addr is where the relay listens.
func (r *Relay) Addr() string { return r.listener.LocalAddr().String() }

// SetCut stops or resumes forwarding.
func (r *Relay) SetCut(cut bool) { r.cut.Store(cut) }

// Lost returns the number of packets dropped while the relay was cut.
func (r *Relay) Lost() uint64 { return r.lost.Load() }

// Tap registers f to be called for every packet, from several goroutines. f must not retain p.
func (r *Relay) Tap(f func(p []byte)) { r.tap.Store(&f) }

func (r *Relay) shouldForward(p []byte) bool {
	if f := r.tap.Load(); f != nil {
		(*f)(p)
	}
	if r.cut.Load() {
		r.lost.Add(1)
		return false
	}
	return true
}

func (r *Relay) forward() {
	buf := make([]byte, 65536)
	for {
		n, from, err := r.listener.ReadFromUDPAddrPort(buf)
		if err != nil {
			return
		}
		upstream := r.upstreamFor(from)
		if upstream == nil {
			return
		}
		if r.shouldForward(buf[:n]) {
			_, _ = upstream.Write(buf[:n]) // a failed write is just packet loss
		}
	}
}

// upstreamFor returns the socket towards the node for one source. On first use it starts a goroutine that relays the
// replies.
func (r *Relay) upstreamFor(from netip.AddrPort) *net.UDPConn {
	r.mu.Lock()
	defer r.mu.Unlock()
	if existing := r.upstreams[from]; existing != nil || r.closed {
		return existing
	}
	socket, err := net.DialUDP("udp", nil, r.target)
	if err != nil {
		return nil
	}
	r.upstreams[from] = socket
	r.wg.Go(func() {
		buf := make([]byte, 65536)
		for {
			n, err := socket.Read(buf)
			if err != nil {
				if r.isClosed() {
					return
				}
				continue // ICMP error: the node is not listening at the moment
			}
			if r.shouldForward(buf[:n]) {
				_, _ = r.listener.WriteToUDPAddrPort(buf[:n], from)
			}
		}
	})
	return socket
}

func (r *Relay) isClosed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.closed
}

func (r *Relay) close() {
	r.mu.Lock()
	r.closed = true
	_ = r.listener.Close()
	for _, upstream := range r.upstreams {
		_ = upstream.Close()
	}
	r.mu.Unlock()
	r.wg.Wait()
}
