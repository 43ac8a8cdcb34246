package link

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/task"
)

// tunnelPreamble begins each direction of a tunnel. It is followed by QUIC packets, each after its length in two bytes.
const tunnelPreamble = "FENGSUI1"

var (
	errNotATunnel    = errors.New("another program answers on this port")
	errTunnelClosed  = errors.New("closed before the handshake: the node is at its limit, or a firewall intervenes")
	errTunnelInUse   = errors.New("a TCP connection carries only one link")
	errTunnelFlooded = errors.New("too much data before authentication")
)

// tunnel is a TCP connection that carries the packets of one QUIC connection. It is also the net.Addr by which QUIC
// refers to the other end.
type tunnel struct {
	socket  net.Conn
	remote  string // host:port of the peer, also if the socket leads to a proxy
	carrier Carrier
	slot    *slot

	// ctx ends when nothing more can be read, and its cause says why.
	ctx    context.Context
	cancel context.CancelCauseFunc

	quicConn atomic.Pointer[carrierConn]
	wake     chan struct{} // tells writeLoop that there is work

	mu        sync.Mutex
	pending   []byte          // framed packets that wait for the socket
	finishing bool            // the socket is closed once pending is written
	quicEnded <-chan struct{} // nil until a QUIC connection has begun in an accepted tunnel
}

func newTunnel(socket net.Conn, remote string, carrier Carrier, s *slot) *tunnel {
	u := &tunnel{
		socket: socket, remote: remote, carrier: carrier, slot: s,
		wake: make(chan struct{}, 1), pending: []byte(tunnelPreamble),
	}
	u.ctx, u.cancel = context.WithCancelCause(context.Background())
	return u
}

// Network implements net.Addr.
func (u *tunnel) Network() string { return "tcp" }

// String implements net.Addr.
func (u *tunnel) String() string { return u.remote }

// enqueue queues a packet without blocking. Like a router, it drops the packet if the queue is full, and QUIC then
// slows down and sends it again.
func (u *tunnel) enqueue(packet []byte) {
	limit := tunnelHandshakeQueueBytes
	if u.slot.authenticated.Load() {
		limit = tunnelQueueBytes
	}
	u.mu.Lock()
	if !u.finishing && len(u.pending)+len(packet) <= limit {
		u.pending = appendFrame(u.pending, packet)
	}
	u.mu.Unlock()
	u.wakeWriter()
}

func (u *tunnel) wakeWriter() { task.Signal(u.wake) }

// finish closes the tunnel gracefully, so that the peer still learns why its QUIC connection was closed.
func (u *tunnel) finish() {
	u.mu.Lock()
	already := u.finishing
	u.finishing = true
	u.mu.Unlock()
	if !already {
		_ = u.socket.SetDeadline(time.Now().Add(closeCodeTimeout)) // fails only if the socket is closed
		u.wakeWriter()
	}
}

// abort closes the tunnel at once.
func (u *tunnel) abort(cause error) {
	u.cancel(cause)
	_ = u.socket.Close() // it may be closed already
}

// claim reserves an accepted tunnel for the QUIC connection that has the context ctx.
func (u *tunnel) claim(ctx context.Context) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.quicEnded != nil || u.ctx.Err() != nil {
		return errTunnelInUse
	}
	u.quicEnded = ctx.Done()
	context.AfterFunc(ctx, u.finish)
	return nil
}

// run moves packets until the socket closes, and then ends the QUIC connection. It waits for that until ctx ends.
func (u *tunnel) run(ctx context.Context, deliver func(*tunnelPacket)) {
	var writer sync.WaitGroup
	writer.Go(u.writeLoop)
	u.abort(u.readLoop(deliver))
	writer.Wait()
	if q := u.quicConn.Load(); q != nil {
		// The last packet may hold the peer's close code, and QUIC may not have read it yet.
		timer := time.NewTimer(closeCodeTimeout)
		defer timer.Stop()
		select {
		case <-(*q).Context().Done():
		case <-timer.C:
			_ = (*q).CloseWithError(codeTunnelLost, "")
		}
	}
	u.mu.Lock()
	quicEnded := u.quicEnded
	u.mu.Unlock()
	if quicEnded != nil {
		select {
		case <-quicEnded:
		case <-ctx.Done():
		}
	}
}

// writeLoop writes everything that has been queued with one system call at a time.
func (u *tunnel) writeLoop() {
	var batch []byte
	for {
		select {
		case <-u.wake:
		case <-u.ctx.Done():
			return
		}
		u.mu.Lock()
		batch, u.pending = u.pending, batch[:0]
		finishing := u.finishing
		u.mu.Unlock()
		if _, err := u.socket.Write(batch); err != nil {
			// The reader gets a moment for what the peer sent before it closed.
			u.finish()
			return
		}
		if finishing {
			if socket, ok := u.socket.(*net.TCPConn); ok {
				_ = socket.CloseWrite() // if it fails, the deadline ends the reader
			}
			return
		}
		if len(u.wake) == 0 && cap(batch) > tunnelHandshakeQueueBytes && len(batch) < tunnelPacketBytes {
			batch = nil // an idle tunnel does not keep the buffers of its last burst
		}
	}
}

// readLoop hands the peer's packets to deliver, and returns the reason why there are no more.
func (u *tunnel) readLoop(deliver func(*tunnelPacket)) error {
	if err := readPreamble(u.socket); err != nil {
		return err
	}
	r := bufio.NewReaderSize(u.socket, tunnelReadBytes)
	unauthenticatedBytes := 0
	for {
		p := newTunnelPacket(u)
		n, err := readFrame(r, p.buffer[:])
		if err != nil {
			return err
		}
		if !u.slot.authenticated.Load() {
			unauthenticatedBytes += n
			if unauthenticatedBytes > 2*connWindowBytes {
				return errTunnelFlooded
			}
		}
		p.length = n
		deliver(p)
	}
}

func readPreamble(r io.Reader) error {
	var got [len(tunnelPreamble)]byte
	n, err := io.ReadFull(r, got[:])
	switch {
	case string(got[:n]) != tunnelPreamble[:n]:
		return errNotATunnel
	case err != nil:
		return errTunnelClosed
	}
	return nil
}

func appendFrame(b, packet []byte) []byte {
	return append(binary.BigEndian.AppendUint16(b, uint16(len(packet))), packet...)
}

// readFrame reads one packet into buffer, and returns its length.
func readFrame(r io.Reader, buffer []byte) (int, error) {
	if _, err := io.ReadFull(r, buffer[:2]); err != nil {
		return 0, err
	}
	n := int(binary.BigEndian.Uint16(buffer))
	if n == 0 || n > len(buffer) {
		return 0, fmt.Errorf("packet of %d bytes in a TCP connection, want 1 to %d", n, len(buffer))
	}
	return io.ReadFull(r, buffer[:n])
}
