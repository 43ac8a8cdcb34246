package rdp

import (
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// These values say how far one side of the session (the client's or the server's) has been parsed.
const (
	NotStarted  = iota
	Negotiated  // the connection request or confirm was read
	Done        // MCS connect was read, the session became encrypted, or parsing failed
	progressMax = Done
)

// Security protocols, used as bits in a request and as the value in a response ([MS-RDPBCGR] 2.2.1.1.1).
const (
	ProtocolRDP      = 0
	ProtocolSSL      = 1
	ProtocolHybrid   = 2
	ProtocolRDSTLS   = 4
	ProtocolHybridEx = 8
	ProtocolAAD      = 16
)

// Anomalies lists the possible values of Transaction.Anomalies. It must not be modified.
var Anomalies = []string{"malformed_message"}

// Core is the client's core data ([MS-RDPBCGR] 2.2.1.3.2).
type Core struct {
	Seen           bool
	Version        uint32
	Width, Height  uint16
	Depth          uint16 // bits per pixel
	KeyboardLayout uint32
	KeyboardType   uint32
	Build          uint32
	Name           string // the client's computer name
	ProductID      string
}

// Transaction is the beginning of a session. It implements proto.Transaction.
type Transaction struct {
	proto.State
	Cookie     []byte // value of mstshash
	Token      []byte // routing token or other text of the request
	Requested  uint32 // protocol bit mask; valid if Negotiates is set
	Negotiates bool   // the request includes protocol negotiation
	Answered   bool   // the server's connection confirm was read
	Selected   uint32 // the negotiated protocol
	Supports   uint8  // flags of the negotiation response
	Failure    uint32 // code of a negotiation failure; 0 is none
	Client     Core
	Channels   []string
	Server     struct {
		Seen          bool
		Version       uint32
		Method, Level uint32 // encryption method and level; valid if SecuritySeen is set
		SecuritySeen  bool
	}

	progress [2]int
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "rdp" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int { return t.progress[dir] }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.progress[dir] == progressMax }

func (t *Transaction) advance(dir flow.Direction, to int) {
	t.progress[dir] = max(t.progress[dir], to)
	t.Touch(dir) // marks the side as changed, so that it is inspected again
}

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	e.Bytes(event.RDPCookie, t.Cookie)
	e.Bytes(event.RDPRoutingToken, t.Token)
	if t.Negotiates {
		e.Strs(event.RDPRequestedProtocols, protocolNames(t.Requested))
	}
	switch {
	case t.Failure != 0:
		e.Str(event.RDPErrorCode, failureName(t.Failure))
		e.Str(event.EventOutcome, "failure")
	case t.Answered:
		e.Str(event.RDPProtocol, protocolName(t.Selected))
		e.Strs(event.RDPServerSupports, supportNames(t.Supports))
	}
	if c := &t.Client; c.Seen {
		e.Str(event.RDPClientVersion, versionName(c.Version))
		e.Str(event.RDPClientClientName, c.Name)
		e.Uint(event.RDPClientBuild, uint64(c.Build))
		e.Str(event.RDPClientProductID, c.ProductID)
		e.Uint(event.RDPClientDesktopWidth, uint64(c.Width))
		e.Uint(event.RDPClientDesktopHeight, uint64(c.Height))
		e.Uint(event.RDPClientColorDepth, uint64(c.Depth))
		e.Uint(event.RDPClientKeyboardLayout, uint64(c.KeyboardLayout))
		e.Uint(event.RDPClientKeyboardType, uint64(c.KeyboardType))
	}
	e.Strs(event.RDPChannels, t.Channels)
	if t.Server.Seen {
		e.Str(event.RDPServerVersion, versionName(t.Server.Version))
	}
	if t.Server.SecuritySeen {
		e.Uint(event.RDPServerEncryptionMethod, uint64(t.Server.Method))
		e.Uint(event.RDPServerEncryptionLevel, uint64(t.Server.Level))
	}
}
