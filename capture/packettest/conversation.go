package packettest

import (
	"encoding/binary"
	"net/netip"
	"time"

	"fengsui/capture/packet"
	"fengsui/capture/source"
)

// Start returns the time at which this package's captures begin.
func Start() time.Time { return time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC) }

// Client and Server are the default addresses for conversations.
var (
	Client = netip.MustParseAddrPort("192.168.1.10:40000")
	Server = netip.MustParseAddrPort("203.0.113.5:80")
)

// Capture collects frames, by default one millisecond apart.
type Capture struct {
	Frames []source.Frame
	Now    time.Time
	Step   time.Duration
}

// NewCapture returns an empty capture.
func NewCapture() *Capture { return &Capture{Now: Start(), Step: time.Millisecond} }

// Add appends an Ethernet frame.
func (c *Capture) Add(frame []byte) {
	c.Frames = append(c.Frames, source.Frame{
		Time: c.Now, Data: frame, OrigLen: len(frame), Link: packet.LinkEthernet, Number: uint64(len(c.Frames) + 1),
	})
	c.Now = c.Now.Add(c.Step)
}

// AddIP appends an IP packet in an Ethernet frame.
func (c *Capture) AddIP(src, dst netip.Addr, proto uint8, payload []byte) {
	etherType := uint16(0x0800)
	if src.Is6() {
		etherType = 0x86dd
	}
	c.Add(Ethernet(etherType, IP(src, dst, proto, payload)))
}

// UDP appends a datagram.
func (c *Capture) UDP(src, dst netip.AddrPort, payload []byte) {
	c.AddIP(src.Addr(), dst.Addr(), 17, UDP(src, dst, payload))
}

// Conversation is one TCP connection being written into a capture.
type Conversation struct {
	capture    *Capture
	addr       [2]netip.AddrPort // indexed by the packet.Direction in which each side sends
	initialSeq [2]uint32
	nextSeq    [2]uint32
	Window     uint16
	MSS        int // larger sends are split into segments
	NoAutoAck  bool
	Timestamps bool
	tsval      uint32
}

// TCP begins a connection; nothing is sent yet. The server's initial sequence number is just below 2^32, so its
// sequence numbers soon wrap around.
func (c *Capture) TCP(client, server netip.AddrPort) *Conversation {
	return &Conversation{
		capture:    c,
		addr:       [2]netip.AddrPort{client, server},
		initialSeq: [2]uint32{1000, 0xfffffff0},
		nextSeq:    [2]uint32{1000, 0xfffffff0},
		Window:     65535,
		MSS:        1460,
	}
}

// Raw sends one segment with exactly the given fields.
func (c *Conversation) Raw(dir packet.Direction, seq, ack uint32, flags uint8, payload []byte) {
	src, dst := c.addr[dir], c.addr[dir.Other()]
	t := TCP{SrcPort: src.Port(), DstPort: dst.Port(), Seq: seq, Ack: ack, Flags: flags, Window: c.Window}
	if c.Timestamps {
		c.tsval++
		// The options are two NOPs and a timestamp (kind 8, length 10) whose echo reply is zero.
		t.Options = binary.BigEndian.AppendUint32([]byte{1, 1, 8, 10}, c.tsval)
		t.Options = binary.BigEndian.AppendUint32(t.Options, 0)
	}
	c.capture.AddIP(src.Addr(), dst.Addr(), 6, t.Segment(src.Addr(), dst.Addr(), payload))
}

// Handshake sends SYN, SYN/ACK, ACK.
func (c *Conversation) Handshake() *Conversation {
	c.Raw(packet.ToServer, c.nextSeq[0], 0, packet.SYN, nil)
	c.nextSeq[0]++
	c.Raw(packet.ToClient, c.nextSeq[1], c.nextSeq[0], packet.SYN|packet.ACK, nil)
	c.nextSeq[1]++
	c.Ack(packet.ToServer)
	return c
}

// Ack sends an empty segment that acknowledges all data from the other side.
func (c *Conversation) Ack(dir packet.Direction) *Conversation {
	c.Raw(dir, c.nextSeq[dir], c.nextSeq[dir.Other()], packet.ACK, nil)
	return c
}

// Send sends data, split into segments. The other side acknowledges at the end, unless NoAutoAck is set.
func (c *Conversation) Send(dir packet.Direction, data []byte) *Conversation {
	for len(data) > 0 {
		n := min(len(data), c.MSS)
		c.Raw(dir, c.nextSeq[dir], c.nextSeq[dir.Other()], packet.ACK|packet.PSH, data[:n])
		c.nextSeq[dir] += uint32(n)
		data = data[n:]
	}
	if !c.NoAutoAck {
		c.Ack(dir.Other())
	}
	return c
}

// Lose advances a side as if it had sent n bytes that the capture missed. The other side acknowledges them.
func (c *Conversation) Lose(dir packet.Direction, n int) *Conversation {
	c.nextSeq[dir] += uint32(n)
	c.Ack(dir.Other())
	return c
}

// Close sends FINs of both sides and their acknowledgements, the client first.
func (c *Conversation) Close() *Conversation {
	c.Raw(packet.ToServer, c.nextSeq[0], c.nextSeq[1], packet.FIN|packet.ACK, nil)
	c.nextSeq[0]++
	c.Raw(packet.ToClient, c.nextSeq[1], c.nextSeq[0], packet.FIN|packet.ACK, nil)
	c.nextSeq[1]++
	c.Ack(packet.ToServer)
	return c
}

// Next returns the sequence number a side would use next.
func (c *Conversation) Next(dir packet.Direction) uint32 { return c.nextSeq[dir] }

// Skip moves a side's sequence number without sending anything.
func (c *Conversation) Skip(dir packet.Direction, n int) { c.nextSeq[dir] += uint32(n) }
