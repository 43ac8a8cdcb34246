package flow

import (
	"net/netip"
	"time"

	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// Direction of a packet relative to its flow.
type Direction = packet.Direction

// Directions, repeated here because most callers know flows, not packets.
const (
	ToServer = packet.ToServer
	ToClient = packet.ToClient
)

// State of a flow, which decides its timeout.
type State uint8

// Flow states.
const (
	StateNew         State = iota // seen from one side only, or TCP handshake not complete
	StateEstablished              // seen from both sides; TCP handshake complete
	StateClosed                   // TCP closed by FIN or RST
)

// String returns the state's name as used in flow records.
func (s State) String() string {
	switch s {
	case StateNew:
		return "new"
	case StateEstablished:
		return "established"
	case StateClosed:
		return "closed"
	}
	return "unknown"
}

// EndReason says why a flow ended.
type EndReason uint8

// Reasons for the end of a flow.
const (
	EndNone     EndReason = iota
	EndTimeout            // no packet for the timeout of its state
	EndShutdown           // the input ended
	EndEvicted            // the table was full
	EndReused             // a new TCP connection began on the same addresses and ports
)

// String returns the reason's name as used in flow records.
func (r EndReason) String() string {
	switch r {
	case EndTimeout:
		return "timeout"
	case EndShutdown:
		return "shutdown"
	case EndEvicted:
		return "evicted"
	case EndReused:
		return "reused"
	}
	return ""
}

// Counters holds the traffic counts of one direction.
type Counters struct {
	Packets, Bytes uint64 // Bytes: whole frames on the wire
	Payload        uint64 // transport payload
}

// Flow is one conversation. It belongs to the worker that owns its table. Inspectors are the analyzers to which the
// pipeline passes traffic. They may read a Flow during their calls, and keep their own state in Ext.
type Flow struct {
	ID   uint64 // unique within a run
	Key  Key
	Kind packet.Kind // the transport header that was decoded
	// Client is the side that sent the first packet. For TCP, it is the sender of the SYN, or the presumed client if
	// the SYN was not seen.
	Client, Server netip.AddrPort
	Proto          packet.Proto // IP protocol number
	// VLAN holds the VLAN tags of the first packet, and VLANs is their number.
	VLAN  [3]uint16
	VLANs int
	VNI   uint32 // of the VXLAN or GENEVE tunnel its first packet was inside
	// clientMAC is the client's network card, or zero. It is known for IPv6 if no router lies before the sensor.
	clientMAC [6]byte

	State       State
	First, Last time.Time
	Count       [2]Counters // indexed by the Direction of the traffic
	TCPFlags    [2]uint8    // flags seen, by Direction
	ICMPType    uint8       // of the first packet
	ICMPCode    uint8
	App         App       // application protocol of the flow
	AppBefore   App       // the protocol before the latest protocol change
	AppDir      [2]App    // the protocol as recognised in each direction
	AppDone     [2]bool   // recognition has ended for this direction
	AppEvents   AppEvent  // anomalies of protocol detection
	End         EndReason // set when the inspectors' FlowEnd method is called
	NoPayload   bool      // the payload is encrypted or bypassed, so it is no longer inspected
	NoPayloadAt uint64    // number of the packet that set NoPayload; later packets are affected
	Cut         [2]bool   // by Direction: the payload is no longer matched, to shed load
	LetGo       bool      // the whole flow is no longer parsed or inspected, to shed load
	TxCount     uint64    // number of application transactions begun

	// Tunnelled is set once the server has accepted an HTTP CONNECT, and thus relays the rest of the flow.
	Tunnelled bool
	// ForwardedFor is the address that the client has sent in a PROXY protocol header, if any. It may be forged.
	ForwardedFor netip.Addr

	// TCP is the stream tracking of a TCP flow, nil otherwise.
	TCP *stream.Session

	// Opening describes the SYN that began the current TCP session, if that session replaced an earlier one in this
	// flow. It is the zero value if the flow's first packet began the session.
	Opening stream.Opening

	// Layer holds the pipeline's state for the flow: the protocol parser and the live transactions.
	Layer any

	// Ext belongs to the inspector. It is nil for a new flow.
	Ext any

	established  bool
	hasOwnPacket [2]bool // by direction; an ICMP error that quotes the flow does not count
	link         links
}

// Established reports whether rules with flow:established apply to the packet being inspected. For TCP it is the state
// before that packet, so the last packet of a handshake is not yet in an established flow. Other protocols are
// established from the first reply on.
func (f *Flow) Established() bool { return f.established }

// SeenBoth reports whether both sides have sent a packet.
func (f *Flow) SeenBoth() bool { return f.Count[0].Packets > 0 && f.Count[1].Packets > 0 }

// Duration is the time from the first to the last packet.
func (f *Flow) Duration() time.Duration { return f.Last.Sub(f.First) }

// links is the flow table's bookkeeping for a flow. A Key stores the two endpoints in sorted order, as a (the smaller)
// and b.
type links struct {
	next, prev *Flow         // in the timeout list
	chain      *Flow         // in the hash bucket, or in the free list
	lastSeen   time.Duration // time of the flow's latest packet, counted from the start of the table
	hash       uint64        // selects the bucket
	// list is the index of the timeout list that holds the flow.
	list      uint8
	clientIsB bool // the client is endpoint b of the key
	// hashedWithVLAN is set if the hash includes the flow's VLAN tags. That happens when a bucket already holds
	// siblingsMax flows that differ only in their tags.
	hashedWithVLAN bool
	asymmetricVLAN bool   // one direction has different VLAN tags from the key
	otherVLANFromB bool   // that direction is the one from endpoint b
	otherVLAN      uint64 // that direction's tags
}
