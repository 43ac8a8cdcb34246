package link

import (
	"net"
	"sync"
	"time"
)

// tunnelPacket is a packet that has arrived in a tunnel.
type tunnelPacket struct {
	from   *tunnel
	length int
	buffer [tunnelPacketBytes]byte
}

var tunnelPackets = sync.Pool{New: func() any { return new(tunnelPacket) }}

func newTunnelPacket(from *tunnel) *tunnelPacket {
	p := tunnelPackets.Get().(*tunnelPacket)
	p.from = from
	return p
}

// tunnelSocket presents all tunnels of a transport to QUIC as one net.PacketConn. The addresses are the tunnels.
type tunnelSocket struct {
	local     net.Addr
	pauses    *pauseDetector
	arrived   chan *tunnelPacket
	closed    chan struct{}
	closeOnce sync.Once
}

func newTunnelSocket(local net.Addr, pauses *pauseDetector) *tunnelSocket {
	return &tunnelSocket{
		local:   local,
		pauses:  pauses,
		arrived: make(chan *tunnelPacket, tunnelArrivalsMax),
		closed:  make(chan struct{}),
	}
}

// deliver passes a packet to QUIC. It blocks while QUIC is behind, so that TCP slows the sender down.
func (s *tunnelSocket) deliver(p *tunnelPacket) {
	select {
	case s.arrived <- p:
	case <-s.closed:
	}
}

// ReadFrom implements net.PacketConn. It drops the packets that have waited through a pause.
func (s *tunnelSocket) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		n, from, err := s.readPacket(b)
		if err != nil || !s.pauses.checkForPause() {
			return n, from, err
		}
	}
}

func (s *tunnelSocket) readPacket(b []byte) (int, net.Addr, error) {
	select {
	case p := <-s.arrived:
		n := copy(b, p.buffer[:p.length])
		from := p.from
		p.from = nil
		tunnelPackets.Put(p)
		return n, from, nil
	case <-s.closed:
		return 0, nil, net.ErrClosed
	}
}

// WriteTo implements net.PacketConn. It never blocks, so that one slow peer cannot delay the others.
func (s *tunnelSocket) WriteTo(b []byte, to net.Addr) (int, error) {
	u, ok := to.(*tunnel)
	if !ok {
		return 0, net.InvalidAddrError(to.String())
	}
	u.enqueue(b)
	return len(b), nil
}

// Close implements net.PacketConn.
func (s *tunnelSocket) Close() error {
	s.closeOnce.Do(func() { close(s.closed) })
	return nil
}

// LocalAddr implements net.PacketConn.
func (s *tunnelSocket) LocalAddr() net.Addr { return s.local }

// SetDeadline does nothing. QUIC uses deadlines only to end its reader, which Close does here.
func (s *tunnelSocket) SetDeadline(time.Time) error { return nil }

// SetReadDeadline does nothing; see SetDeadline.
func (s *tunnelSocket) SetReadDeadline(time.Time) error { return nil }

// SetWriteDeadline does nothing, because writes never block.
func (s *tunnelSocket) SetWriteDeadline(time.Time) error { return nil }

// SetReadBuffer does nothing, because the kernel sizes the buffers of TCP. QUIC prints a warning without this method.
func (s *tunnelSocket) SetReadBuffer(int) error { return nil }

// SetWriteBuffer does nothing; see SetReadBuffer.
func (s *tunnelSocket) SetWriteBuffer(int) error { return nil }
