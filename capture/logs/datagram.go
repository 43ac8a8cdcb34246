package logs

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"time"

	"fengsui/federation/task"
)

const (
	receiveBuffer    = 8 << 20 // requested for each socket; the kernel caps it at net.core.rmem_max
	maxCachedSenders = 4096    // per socket; the cache is cleared when full
)

// Datagram is a received UDP datagram.
type Datagram struct {
	Bytes  []byte
	socket *net.UDPConn
	peer   netip.AddrPort
}

// Answer sends b back to the datagram's sender.
func (d *Datagram) Answer(b []byte) error {
	_, err := d.socket.WriteToUDPAddrPort(b, d.peer)
	return err
}

// DatagramHandler handles one datagram, which is valid only until it returns.
type DatagramHandler func(from *Sender, d *Datagram) error

// Datagrams receives UDP datagrams at the address listen until ctx ends, and delivers their logs to in. It reads from
// one socket per core, so that no data is passed between cores. open is called once for each socket, and returns that
// socket's handler. A sender's datagrams arrive on the same socket as long as it sends from the same port.
func Datagrams(ctx context.Context, in Intake, listen string, open func(Out) DatagramHandler) error {
	var sockets []*net.UDPConn
	defer func() {
		for _, s := range sockets {
			_ = s.Close()
		}
	}()
	for range runtime.GOMAXPROCS(0) {
		// shared sets SO_REUSEPORT, so that all sockets can use one port. It also enables the kernel's drop counter.
		s, err := (&net.ListenConfig{Control: shared}).ListenPacket(ctx, "udp", listen)
		if err != nil {
			return fmt.Errorf("listen for datagrams: %w", err)
		}
		socket := s.(*net.UDPConn)
		sockets = append(sockets, socket)
		listen = socket.LocalAddr().String() // with port 0, reuse the port chosen for the first socket
		if err := socket.SetReadBuffer(receiveBuffer); err != nil {
			return fmt.Errorf("set the buffer of %s: %w", listen, err)
		}
	}
	in.Listening(sockets[0].LocalAddr())
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// When ctx ends, a deadline in the past interrupts the blocked reads.
	defer context.AfterFunc(ctx, func() {
		for _, s := range sockets {
			_ = s.SetReadDeadline(time.Unix(1, 0))
		}
	})()
	all := task.Group{Stop: cancel} // Stop is called if a goroutine panics
	errs := make([]error, len(sockets))
	for i, s := range sockets {
		all.Go(func() {
			defer cancel()
			// UDP senders cannot be slowed down, so Shed drops and counts the lines that the node cannot keep up with.
			if err := readDatagrams(in, s, open(in.Open(Shed))); ctx.Err() == nil {
				errs[i] = err
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// readDatagrams reads one socket until it fails.
func readDatagrams(in Intake, s *net.UDPConn, handle DatagramHandler) error {
	buf := make([]byte, 65536)
	oob := make([]byte, 64)
	senders := map[netip.Addr]*Sender{}
	droppedSoFar := uint32(0)
	d := Datagram{socket: s}
	for {
		n, oobLen, _, peer, err := s.ReadMsgUDPAddrPort(buf, oob)
		if err != nil {
			return err
		}
		addr := peer.Addr().Unmap()
		if !admit(in, addr) {
			continue
		}
		from := senders[addr]
		// An evicted sender has been removed from the input's table of senders, so it must be looked up again.
		if from == nil || from.IsEvicted() {
			if len(senders) >= maxCachedSenders {
				clear(senders)
			}
			from = in.Sender(addr.String(), addr)
			senders[addr] = from
		}
		if oobLen > 0 { // the kernel reports only a total, so new drops are attributed to the current sender
			if total, ok := dropped(oob[:oobLen]); ok && total != droppedSoFar {
				from.CountLost(uint64(total - droppedSoFar))
				droppedSoFar = total
			}
		}
		d.Bytes = buf[:n]
		d.peer = peer
		if err := handle(from, &d); err != nil {
			return err
		}
	}
}
