package proto

import "fengsui/capture/flow"

// Match is a recogniser's answer.
type Match uint8

// Answers.
const (
	No    Match = iota
	Maybe       // more bytes are needed
	Yes
	// Reversed is a match, but the bytes come from the opposite side to the flow's direction, because the flow was
	// picked up midstream.
	Reversed
)

// Probe is the input of a Recogniser: the first bytes of one direction.
type Probe struct {
	Dir                    flow.Direction
	Data                   []byte
	Datagram               bool // Data is a complete UDP datagram
	ServerPort, ClientPort uint16
}

// Port reports whether either port is n.
func (p *Probe) Port(n uint16) bool { return p.ServerPort == n || p.ClientPort == n }

// Recogniser decides whether bytes belong to its protocol.
type Recogniser func(p *Probe) Match

// Protocol is one entry of the registry.
type Protocol struct {
	App       flow.App
	TCP, UDP  bool
	Recognise Recogniser
	// New returns a parser for one flow. It is nil for protocols that are recognised but not parsed.
	New func(datagram bool) Parser
	// NewExpected returns a parser for a flow whose protocol is known from another parser. That parser has either
	// announced the flow (Context.Expect) or switched its own flow to this protocol (Context.Next), and supplies data.
	// If NewExpected is nil, New is used.
	NewExpected func(data any) Parser

	ClientFirst bool // the client has to speak first
	// the first bytes of both sides are recognisable, so if one side does not match, it speaks another protocol
	BothSides bool
	// the protocol carries files of any size, so its TCP streams are reassembled without the depth limit
	Whole bool
}

// DetectBytesMax is how many bytes of a direction recognition looks at before it gives up.
const DetectBytesMax = 1024

// Detect runs the Recogniser of each protocol in list, and returns the first match. pending is true if there is no
// match yet but some protocol needs more bytes.
func Detect(list []Protocol, p *Probe) (found *Protocol, reversed, pending bool) {
	for i := range list {
		protocol := &list[i]
		usesTransport := protocol.TCP
		if p.Datagram {
			usesTransport = protocol.UDP
		}
		if !usesTransport {
			continue
		}
		switch protocol.Recognise(p) {
		case Yes:
			return protocol, false, false
		case Reversed:
			return protocol, true, false
		case Maybe:
			pending = true
		}
	}
	return nil, false, pending && !p.Datagram && len(p.Data) < DetectBytesMax
}
