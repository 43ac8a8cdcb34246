package portscan

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"golang.org/x/net/icmp"
	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"

	"fengsui/federation/task"
)

// openRawSocket opens a raw socket for one protocol and remote address. It returns nil if raw sockets are not
// permitted, or if p.Connect is set, which forces the use of ordinary connections.
func (p *Prober) openRawSocket(to netip.Addr, protocol int) *net.IPConn {
	if p.Connect {
		return nil
	}
	// The error is ignored, because on nil the caller falls back to ordinary connections.
	conn, _ := net.DialIP(fmt.Sprint("ip:", protocol), nil, &net.IPAddr{IP: to.AsSlice()})
	return conn
}

func (p *Prober) send(ctx context.Context, conn *net.IPConn, to netip.Addr, packet []byte) error {
	// Pace blocks until the rate limit allows the next probe.
	if err := p.Pace(ctx, to); err != nil {
		return err
	}
	// Only EPERM is a local failure. Other errors are the network's responses to earlier probes, and are ignored.
	if _, err := conn.Write(packet); errors.Is(err, syscall.EPERM) {
		return fmt.Errorf("this machine's firewall blocks probes: %w", err)
	}
	return nil
}

// listen calls handle for each received packet until stop is called, which closes the socket.
func listen(conn *net.IPConn, handle func([]byte)) (stop func()) {
	var reader task.Group
	reader.Go(func() {
		packet := make([]byte, 256)
		for {
			switch n, _, err := conn.ReadFromIP(packet); {
			case errors.Is(err, net.ErrClosed):
				return
			case err == nil:
				handle(packet[:n])
			}
		}
	})
	return func() {
		_ = conn.Close() // nothing is buffered
		reader.Wait()
	}
}

// ping reports whether an address answers an echo request.
func (p *Prober) ping(ctx context.Context, to netip.Addr) (bool, error) {
	protocol := syscall.IPPROTO_ICMP
	echoReplyType := byte(ipv4.ICMPTypeEchoReply)
	// The payload identifies the scanner to anyone who captures the request.
	request := icmp.Message{Type: ipv4.ICMPTypeEcho, Body: &icmp.Echo{ID: rand.N(1 << 16), Data: []byte(userAgent)}}
	if to.Is6() {
		protocol = syscall.IPPROTO_ICMPV6
		echoReplyType = byte(ipv6.ICMPTypeEchoReply)
		request.Type = ipv6.ICMPTypeEchoRequest
	}
	conn := p.openRawSocket(to, protocol)
	if conn == nil {
		return false, nil
	}
	replyCtx, gotReply := context.WithCancel(ctx)
	defer gotReply()
	stopListening := listen(conn, func(b []byte) {
		if len(b) > 0 && b[0] == echoReplyType {
			gotReply()
		}
	})
	defer stopListening()
	packet, err := request.Marshal(nil) // the kernel computes the checksum of ICMPv6
	if err != nil {
		return false, fmt.Errorf("build a probe: %w", err)
	}
	if err := p.send(ctx, conn, to, packet); err != nil {
		return false, err
	}
	select {
	// Either a reply has arrived, or ctx has ended. In the second case, ctx.Err() is not nil.
	case <-replyCtx.Done():
		return true, ctx.Err()
	case <-time.After(probeTimeout):
		return false, nil
	}
}

// synScan sends a SYN to each port, and a second SYN to the ports that do not answer. The SYNs bypass the kernel's TCP
// stack, so the kernel answers each SYN-ACK with a reset, and no connection is left open.
func (p *Prober) synScan(ctx context.Context, conn *net.IPConn, to netip.Addr, ports []uint16) (portStates, error) {
	type reply struct {
		port uint16
		open bool
	}
	// The source port is above Linux's range of ephemeral ports, so that it does not collide with an ordinary
	// connection.
	syn := synProbe{
		from:     conn.LocalAddr().(*net.IPAddr).IP,
		to:       to.AsSlice(),
		srcPort:  61000 + rand.N[uint16](4000),
		sequence: rand.Uint32(),
	}
	replies := make(chan reply, len(ports))
	// pending holds the ports that have not replied. Only the listener's goroutine uses it. Each port replies at most
	// once on the channel, so that sending never blocks.
	pending := slices.Sorted(slices.Values(ports))
	handlePacket := func(b []byte) {
		port, isOpen, ok := syn.readReply(b)
		if !ok {
			return
		}
		if i, isPending := slices.BinarySearch(pending, port); isPending {
			pending = slices.Delete(pending, i, i+1)
			replies <- reply{port: port, open: isOpen}
		}
	}
	stopListening := listen(conn, handlePacket)
	defer stopListening()
	states := portStates{}
	for range 2 {
		for _, port := range states.unanswered(ports) {
			segment, err := syn.build(port)
			if err != nil {
				return nil, err
			}
			if err := p.send(ctx, conn, to, segment); err != nil {
				return nil, err
			}
		}
		timeout := time.After(probeTimeout)
		timedOut := false
		for !timedOut && len(states) < len(ports) {
			select {
			case r := <-replies:
				states[r.port] = r.open
			case <-timeout:
				timedOut = true
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
	return states, nil
}
