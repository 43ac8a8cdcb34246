package faultnet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// Limits of a relay.
const (
	packetBytesMax = 64 << 10 // the maximum UDP payload
	socketBytes    = 4 << 20  // kernel buffers, large enough not to drop bursts
	// limit on the senders to one target; packets of further senders are dropped and counted
	conversationsMax = 256
	waitingMax       = 1 << 15 // packets held back at once by delays; more are dropped and counted
)

// Config of a Relay.
type Config struct {
	Listen  string   // IP address on which senders reach the relay, default 127.0.0.1; ports are chosen automatically
	Targets []string // UDP addresses (IP:port); each gets its own local port, called its front
	Seed    uint64   // seeds all random decisions
}

// Stats counts packets since Open, both directions together.
type Stats struct {
	Passed     uint64 // forwarded, including duplicates
	Cut        uint64 // dropped because the link was cut
	Lost       uint64 // dropped by Faults.Loss
	Refused    uint64 // dropped at a limit: too many senders or too many waiting
	SendErrors uint64 // rejected by the operating system, for example because the target port is closed
}

// Relay forwards UDP packets between senders and targets. Senders reach each target through a local address, called its
// front.
type Relay struct {
	fronts    []*front
	seed      uint64
	cut       atomic.Bool
	faults    atomic.Pointer[Faults]
	queue     *delayQueue
	wg        sync.WaitGroup
	closeOnce sync.Once
	closeErr  error

	passed, droppedByCut, lost, refused, sendErrors atomic.Uint64
}

type front struct {
	conn   *net.UDPConn
	target *net.UDPAddr
	index  uint64

	mu            sync.Mutex
	stopped       bool
	conversations map[netip.AddrPort]*conversation
}

// conversation holds the state of one sender. upstream is its socket to the target. up decides the loss, duplication
// and delay of its packets to the target, and down does the same for the replies.
type conversation struct {
	peer     netip.AddrPort
	upstream *net.UDPConn
	up, down *shaper
}

// Open binds the fronts. Run starts forwarding.
func Open(c Config) (*Relay, error) {
	host := c.Listen
	if host == "" {
		host = "127.0.0.1"
	}
	r := newRelay(c.Seed)
	for i, target := range c.Targets {
		to, err := net.ResolveUDPAddr("udp", target)
		if err == nil && (to == nil || to.Port == 0 || to.IP == nil) {
			err = errors.New("want IP:port")
		}
		if err != nil {
			return nil, errors.Join(fmt.Errorf("relay target %q: %w", target, err), r.Close())
		}
		conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(host)})
		if err != nil {
			return nil, errors.Join(fmt.Errorf("relay front on %s: %w", host, err), r.Close())
		}
		enlargeBuffers(conn)
		r.fronts = append(r.fronts, &front{
			conn:          conn,
			target:        to,
			index:         uint64(i),
			conversations: map[netip.AddrPort]*conversation{},
		})
	}
	return r, nil
}

func newRelay(seed uint64) *Relay {
	r := &Relay{seed: seed, queue: newDelayQueue()}
	r.faults.Store(&Faults{})
	return r
}

// enlargeBuffers requests large socket buffers. The kernel may grant less, which is acceptable in a test network.
func enlargeBuffers(c *net.UDPConn) {
	_ = c.SetReadBuffer(socketBytes)
	_ = c.SetWriteBuffer(socketBytes)
}

// Fronts returns the addresses to send to, in the order of the targets.
func (r *Relay) Fronts() []string {
	out := make([]string, len(r.fronts))
	for i, f := range r.fronts {
		out[i] = f.conn.LocalAddr().String()
	}
	return out
}

// Run forwards packets until a front fails, or until ctx ends, in which case it returns nil.
func (r *Relay) Run(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() { _ = r.Close() }) // the Close below returns the same error
	defer stop()
	r.wg.Go(r.queue.run)
	errs := make(chan error, len(r.fronts))
	for _, f := range r.fronts {
		r.wg.Go(func() { errs <- r.serve(f) })
	}
	// Wait for every front to stop. The first real failure closes the relay, which stops the other fronts.
	var all []error
	for range r.fronts {
		if err := <-errs; err != nil && !errors.Is(err, net.ErrClosed) {
			all = append(all, err, r.Close())
		}
	}
	// Without fronts there was nothing to wait for above, but Run must still block until ctx ends.
	if len(r.fronts) == 0 {
		<-ctx.Done()
	}
	all = append(all, r.Close())
	r.wg.Wait()
	return errors.Join(all...)
}

// Close releases all addresses and ends Run. It is idempotent.
func (r *Relay) Close() error {
	r.closeOnce.Do(func() {
		var errs []error
		for _, f := range r.fronts {
			errs = append(errs, f.conn.Close())
			f.mu.Lock()
			f.stopped = true
			for _, c := range f.conversations {
				errs = append(errs, c.upstream.Close())
			}
			f.mu.Unlock()
		}
		r.queue.stop()
		r.closeErr = errors.Join(errs...)
	})
	return r.closeErr
}

// Cut drops all packets until Heal, including those already delayed.
func (r *Relay) Cut() { r.cut.Store(true) }

// Heal ends a cut.
func (r *Relay) Heal() { r.cut.Store(false) }

// Shape sets the faults for subsequent packets.
func (r *Relay) Shape(f Faults) error {
	if err := f.validate(); err != nil {
		return err
	}
	r.faults.Store(&f)
	return nil
}

// Stats returns the counts so far.
func (r *Relay) Stats() Stats {
	return Stats{
		Passed:     r.passed.Load(),
		Cut:        r.droppedByCut.Load(),
		Lost:       r.lost.Load(),
		Refused:    r.refused.Load(),
		SendErrors: r.sendErrors.Load(),
	}
}

// serve forwards the packets of one front to its target.
func (r *Relay) serve(f *front) error {
	buf := make([]byte, packetBytesMax)
	for {
		n, from, err := f.conn.ReadFromUDPAddrPort(buf)
		if err != nil {
			return fmt.Errorf("relay front: %w", err)
		}
		c, err := r.conversationFor(f, from)
		if err != nil {
			return err
		}
		if c == nil {
			r.refused.Add(1)
			continue
		}
		r.forward(buf[:n], c.up, func(b []byte) error { _, err := c.upstream.Write(b); return err })
	}
}

// conversationFor returns a sender's conversation, creating it if needed. It returns nil if there are too many.
func (r *Relay) conversationFor(f *front, from netip.AddrPort) (*conversation, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if c := f.conversations[from]; c != nil {
		return c, nil
	}
	if len(f.conversations) >= conversationsMax {
		return nil, nil
	}
	if f.stopped {
		return nil, net.ErrClosed
	}
	upstream, err := net.DialUDP("udp", nil, f.target)
	if err != nil {
		return nil, fmt.Errorf("relay towards %s: %w", f.target, err)
	}
	enlargeBuffers(upstream)
	// Give each direction of each conversation its own random stream.
	streamNumber := (f.index*conversationsMax + uint64(len(f.conversations))) * 2
	c := &conversation{
		peer:     from,
		upstream: upstream,
		up:       newShaper(r.seed, streamNumber),
		down:     newShaper(r.seed, streamNumber+1),
	}
	f.conversations[from] = c
	r.wg.Go(func() { r.relayReplies(f, c) })
	return c, nil
}

// relayReplies forwards the target's packets to the sender until the conversation's socket is closed.
func (r *Relay) relayReplies(f *front, c *conversation) {
	buf := make([]byte, packetBytesMax)
	for {
		n, err := c.upstream.Read(buf)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			r.sendErrors.Add(1) // an ICMP error for an earlier packet; the target may come back
			continue
		}
		r.forward(buf[:n], c.down, func(b []byte) error { _, err := f.conn.WriteToUDPAddrPort(b, c.peer); return err })
	}
}

// forward applies the current faults to one packet. It copies b if the packet is delayed.
func (r *Relay) forward(b []byte, s *shaper, write func([]byte) error) {
	// There is one delay for each copy to send: none for a lost packet, and several for a duplicated one.
	delays := s.nextDelays(*r.faults.Load())
	if r.cut.Load() {
		r.droppedByCut.Add(1)
		return
	}
	if len(delays) == 0 {
		r.lost.Add(1)
		return
	}
	for _, delay := range delays {
		if delay == 0 {
			r.write(b, write)
			continue
		}
		held := append([]byte(nil), b...)
		if !r.queue.put(time.Now().Add(delay), func() { r.write(held, write) }) {
			r.refused.Add(1)
		}
	}
}

func (r *Relay) write(b []byte, write func([]byte) error) {
	if r.cut.Load() {
		r.droppedByCut.Add(1)
		return
	}
	r.passed.Add(1) // count before sending, so that a receiver that has the packet also finds it in Stats
	if err := write(b); err != nil {
		// Undo the increment. Adding ^uint64(0) subtracts one.
		r.passed.Add(^uint64(0))
		r.sendErrors.Add(1)
	}
}
