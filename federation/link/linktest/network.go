package linktest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"
)

// packetQueueMax limits the packets queued at one socket. Like a kernel, the network drops further packets.
const packetQueueMax = 4096

// Network is an in-memory packet network whose sockets reach each other by address. By default no packet is lost or
// delayed.
type Network struct {
	mu      sync.Mutex
	sockets map[netip.AddrPort]*Socket
	cut     map[[2]netip.AddrPort]bool
	loss    float64
	delay   time.Duration
	jitter  time.Duration
	mtu     int
	rng     *rand.Rand
	tap     func(from, to netip.AddrPort, p []byte)
}

// NewNetwork returns a network whose random behaviour is determined by the seed.
func NewNetwork(seed uint64) *Network {
	return &Network{
		sockets: make(map[netip.AddrPort]*Socket),
		cut:     make(map[[2]netip.AddrPort]bool),
		rng:     rand.New(rand.NewPCG(seed, seed)),
	}
}

// Impair sets the fraction of packets that are lost, and the delay of the others.
func (n *Network) Impair(loss float64, delay time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.loss = loss
	n.delay = delay
}

// SetJitter adds a random extra delay of up to d to each packet, which reorders packets.
func (n *Network) SetJitter(d time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.jitter = d
}

// SetMTU makes the network silently drop IP packets longer than mtu, as a tunnel on the path would. 0 means no limit.
func (n *Network) SetMTU(mtu int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mtu = mtu
}

// headerBytes returns the combined size of the IP and UDP headers.
func headerBytes(to netip.AddrPort) int {
	if to.Addr().Unmap().Is4() {
		return 20 + 8
	}
	return 40 + 8
}

// Tap registers f to be called for every packet sent, including lost ones. f must not retain p.
func (n *Network) Tap(f func(from, to netip.AddrPort, p []byte)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.tap = f
}

// SetCut cuts or restores the path between two addresses, in both directions.
func (n *Network) SetCut(a, b string, cut bool) {
	x := netip.MustParseAddrPort(a)
	y := netip.MustParseAddrPort(b)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut[[2]netip.AddrPort{x, y}] = cut
	n.cut[[2]netip.AddrPort{y, x}] = cut
}

// Listen makes a socket at an address. An address is free again when its socket is closed.
func (n *Network) Listen(addr string) (*Socket, error) {
	ap, err := netip.ParseAddrPort(addr)
	if err != nil {
		return nil, fmt.Errorf("network address: %w", err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, taken := n.sockets[ap]; taken {
		return nil, fmt.Errorf("network address %s is in use", ap)
	}
	s := &Socket{
		net:      n,
		addr:     ap,
		packets:  make(chan packet, packetQueueMax),
		closed:   make(chan struct{}),
		deadline: make(chan struct{}),
	}
	n.sockets[ap] = s
	return s, nil
}

// send delivers a packet now or later, or loses it.
func (n *Network) send(from, to netip.AddrPort, p []byte) {
	n.mu.Lock()
	if n.tap != nil {
		n.tap(from, to, p)
	}
	lost := n.cut[[2]netip.AddrPort{from, to}]
	if !lost && n.loss > 0 {
		lost = n.rng.Float64() < n.loss
	}
	if n.mtu > 0 && len(p)+headerBytes(to) > n.mtu {
		lost = true
	}
	delay := n.delay
	if n.jitter > 0 {
		delay += time.Duration(n.rng.Int64N(int64(n.jitter)))
	}
	n.mu.Unlock()
	if lost {
		return
	}
	pkt := packet{from: from, data: append([]byte(nil), p...)}
	if delay > 0 {
		time.AfterFunc(delay, func() { n.deliver(to, pkt) })
		return
	}
	n.deliver(to, pkt)
}

func (n *Network) deliver(to netip.AddrPort, p packet) {
	n.mu.Lock()
	s := n.sockets[to]
	n.mu.Unlock()
	if s == nil {
		return
	}
	select {
	case s.packets <- p:
	default:
	}
}

type packet struct {
	from netip.AddrPort
	data []byte
}

// Socket is one end of a Network: a net.PacketConn.
type Socket struct {
	net     *Network
	addr    netip.AddrPort
	packets chan packet
	once    sync.Once
	closed  chan struct{}

	mu       sync.Mutex
	timer    *time.Timer
	deadline chan struct{} // closed when the read deadline has passed
}

var _ net.PacketConn = (*Socket)(nil)

// ReadFrom waits for a packet.
func (s *Socket) ReadFrom(b []byte) (int, net.Addr, error) {
	s.mu.Lock()
	deadline := s.deadline
	s.mu.Unlock()
	select {
	case p := <-s.packets:
		return copy(b, p.data), net.UDPAddrFromAddrPort(p.from), nil
	case <-s.closed:
		return 0, nil, net.ErrClosed
	case <-deadline:
		return 0, nil, os.ErrDeadlineExceeded
	}
}

// WriteTo sends a packet.
func (s *Socket) WriteTo(b []byte, addr net.Addr) (int, error) {
	select {
	case <-s.closed:
		return 0, net.ErrClosed
	default:
	}
	to, err := netip.ParseAddrPort(addr.String())
	if err != nil {
		return 0, fmt.Errorf("network address: %w", err)
	}
	s.net.send(s.addr, netip.AddrPortFrom(to.Addr().Unmap(), to.Port()), b)
	return len(b), nil
}

// Close frees the address.
func (s *Socket) Close() error {
	s.once.Do(func() {
		close(s.closed)
		s.net.mu.Lock()
		defer s.net.mu.Unlock()
		delete(s.net.sockets, s.addr)
	})
	return nil
}

// LocalAddr is the socket's address.
func (s *Socket) LocalAddr() net.Addr { return net.UDPAddrFromAddrPort(s.addr) }

// SetDeadline sets the read deadline; writes never block.
func (s *Socket) SetDeadline(t time.Time) error { return s.SetReadDeadline(t) }

// SetWriteDeadline does nothing: writes never block.
func (s *Socket) SetWriteDeadline(time.Time) error { return nil }

// SetReadDeadline wakes a blocked ReadFrom when the deadline has passed. A deadline set during a ReadFrom affects that
// call only if it is in the past, which is all that quic-go needs.
func (s *Socket) SetReadDeadline(t time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.timer != nil {
		s.timer.Stop()
		s.timer = nil
	}
	// If the previous deadline has passed, its channel is closed and must be replaced.
	expiry := s.deadline
	select {
	case <-expiry:
		expiry = make(chan struct{})
		s.deadline = expiry
	default:
	}
	if t.IsZero() {
		return nil
	}
	if d := time.Until(t); d > 0 {
		s.timer = time.AfterFunc(d, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.deadline == expiry {
				select {
				case <-expiry:
				default:
					close(expiry)
				}
			}
		})
		return nil
	}
	close(expiry)
	return nil
}
