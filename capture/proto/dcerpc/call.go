package dcerpc

import (
	"fengsui/capture/flow"
	"fengsui/capture/login"
)

// Results of a presentation context's negotiation (C706 12.6.3.1); Pending until the answer was seen.
const (
	Accepted         = 0
	UserRejection    = 1
	ProviderRejected = 2
	NegotiateAck     = 3 // [MS-RPCE] 2.2.2.4: bind time features, not an interface
	Pending          = -1
)

// Interface is a presentation context, which binds a context ID to an RPC interface. A bind offers presentation
// contexts, and a request uses one.
type Interface struct {
	ID           uint16 // presentation context ID
	UUID         UUID
	Major, Minor uint16
	Result       int    // Accepted, Pending or another of the results above
	Reason       uint16 // the server's reason code for a rejection
}

// Side is one direction of a call.
type Side struct {
	Seen   bool
	Kind   uint8 // PDU type
	First  bool  // its first fragment was seen
	Done   bool  // its last fragment was seen
	Little bool  // its numbers are little-endian
	// Stub is the reassembled stub data (the marshalled arguments or results), truncated to StubMax bytes. StubBytes is
	// the full length.
	Stub      []byte
	StubBytes int
	Fragments int
	AuthType  uint8 // 10 NTLM, 9 SPNEGO, 16 Kerberos, 68 Netlogon; 0 none ([MS-RPCE] 2.2.1.1.7)
	AuthLevel uint8 // 6 is encryption
}

// Call is one exchange: bind and answer, or request and response.
type Call struct {
	ID         uint32
	Version    uint8   // 5, or 4 over UDP
	Sides      [2]Side // indexed by flow.Direction
	Opnum      uint16
	ContextID  uint16
	Object     UUID
	HasObject  bool
	Interfaces []Interface // for a bind, those offered; for a request, the one called, if its bind was seen
	// Endpoint is the secondary address of a bind's answer: a pipe or port.
	Endpoint  []byte
	NakReason uint16 // the reason code in a bind_nak, which rejects a whole bind
	Status    uint32 // of a fault or rejection
	Activity  UUID   // identifies the call over UDP, together with Sequence
	Sequence  uint32
	// Owner is any state that the caller of this package attaches to the call.
	Owner any

	login *login.Attempt // the preceding login, whose outcome the response to this request shows; may be nil
}

// IsRequest reports whether the call invokes an operation, as opposed to a bind.
func (c *Call) IsRequest() bool {
	if client := &c.Sides[flow.ToServer]; client.Seen {
		return client.Kind == Request
	}
	// The client's side was not captured, so go by the answer.
	answer := c.Sides[flow.ToClient].Kind
	return answer == Response || answer == Fault
}

// appendStub adds a fragment's stub data, within the limits. totalStored counts the stored bytes of all open calls.
func (s *Side) appendStub(b []byte, totalStored *int) {
	s.StubBytes += len(b)
	if n := min(StubMax-len(s.Stub), maxTotalStubBytes-*totalStored, len(b)); n > 0 {
		s.Stub = append(s.Stub, b[:n]...)
		*totalStored += n
	}
}

func (c *Call) storedStubBytes() int { return len(c.Sides[0].Stub) + len(c.Sides[1].Stub) }

// recordHeader updates the side from the header of a fragment.
func (s *Side) recordHeader(h *header) {
	s.Seen = true
	s.Kind = h.kind
	s.Little = h.littleEndian
	s.First = s.First || h.flags&flagFirst != 0
	s.Done = s.Done || h.flags&flagLast != 0
	s.Fragments++
}
