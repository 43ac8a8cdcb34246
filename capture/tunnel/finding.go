package tunnel

import (
	"time"

	"fengsui/capture/event"
	"fengsui/capture/flow"
)

// EventKind is the kind of the events that hold findings.
const EventKind = "tunnel"

// Sign is a way in which a flow resembles a tunnel.
type Sign uint8

// These are the signs. Client means the side that opened the connection, and server the side that accepted it.
const (
	Reversed    Sign = iota // the client acts as the server of the protocol that the connection carries
	Nested                  // one protocol runs inside another
	Multiplexed             // the flow has the framing of a stream multiplexer
	Driven                  // after pauses the server sends requests, and the client sends larger replies
	Standby                 // a client sent almost nothing, waited, then answered with much random-looking data
	SOCKSSizes              // encrypted messages have the sizes of a SOCKS handshake that the server began
	Commands                // one side sends shell commands in the clear, and the other answers
	Opaque                  // the first bytes of both sides look random
	EchoDiffers             // replies to pings do not repeat the requests
	EchoChanges             // the payload of the pings keeps changing
)

var signNames = [...]string{
	Reversed: "reversed", Nested: "nested", Multiplexed: "multiplexed", Driven: "driven", Standby: "standby",
	SOCKSSizes: "socks-sizes", Commands: "commands", Opaque: "opaque",
	EchoDiffers: "echo-differs", EchoChanges: "echo-changes",
}

// String returns the sign's name in events.
func (s Sign) String() string { return signNames[s] }

// Finding is a sign that was seen in a flow.
type Finding struct {
	Sign       Sign
	Time       time.Time
	Carrier    string // the outer protocol
	Inner      string // the protocol inside, if known
	ServerName string // the name that the client asked for, if any
	Path       string // of the HTTP request that carried the inner protocol

	isAboutServer bool // the flow's server is the suspect, and so becomes the event's source
}

// Event resets e and fills it with the finding.
func (fi *Finding) Event(f *flow.Flow, e *event.Event) {
	e.Reset(EventKind, fi.Time)
	f.Header(e)
	// Header made the flow's client the source. Swap the addresses if the server is the suspect. Also swap them if the
	// flow's first captured packet was an echo reply, so that the source is the host that pings.
	if fi.isAboutServer || isEchoReply(f.Kind, f.ICMPType) {
		e.Remove(event.SourceIP)
		e.Remove(event.DestinationIP)
		e.Addr(event.SourceIP, f.Server.Addr())
		e.Addr(event.DestinationIP, f.Client.Addr())
	}
	if fi.isAboutServer {
		e.Remove(event.SourcePort)
		e.Remove(event.DestinationPort)
		e.Uint(event.SourcePort, uint64(f.Server.Port()))
		e.Uint(event.DestinationPort, uint64(f.Client.Port()))
	}
	e.Str(event.EventCategory, "network")
	e.Str(event.TunnelSign, fi.Sign.String())
	e.Str(event.TunnelCarrier, fi.Carrier)
	e.Str(event.TunnelInner, fi.Inner)
	e.Str(event.DestinationDomain, fi.ServerName)
	e.Str(event.URLPath, fi.Path)
}
