package rfb

import (
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/proto"
)

// Progress of one side.
const (
	NotStarted   = iota
	VersionDone  // its version line was read
	SecurityDone // server: result sent; client: choice and response sent
	Done         // the session is set up or closed, or parsing failed
)

// Anomalies lists the possible values of Transaction.Anomalies, as used by the rule keyword app-layer-event:rfb. It
// must not be modified.
var Anomalies = []string{
	"malformed_message", "confused_state", "unimplemented_security_type", "unknown_security_result",
}

// Security types (RFC 6143 7.1.2).
const (
	SecurityInvalid = 0
	SecurityNone    = 1
	SecurityVNC     = 2
)

// Security results (RFC 6143 7.1.3). The value 2 ("too many") comes from protocol 3.7.
const (
	ResultOK      = 0
	ResultFail    = 1
	ResultTooMany = 2
)

// Version is one side's protocol version.
type Version struct {
	Seen         bool
	Major, Minor uint16
}

// Transaction is the one session of a flow. It implements proto.Transaction.
type Transaction struct {
	proto.State
	Version       [2]Version // by flow.Direction: the client's, the server's
	Offered       []uint8    // security types the server offered
	Security      uint32     // the chosen type; valid if SecuritySeen is set
	SecuritySeen  bool
	Challenge     []byte // VNC authentication challenge, 16 bytes
	Response      []byte
	Result        uint32
	ResultSeen    bool
	Reason        []byte // why the server refused
	Shared        bool   // the client lets other clients stay connected
	SharedSeen    bool
	Width, Height uint16
	BitsPerPixel  uint8
	Depth         uint8
	Name          []byte // the desktop's name
	InitSeen      bool   // ServerInit was read

	progress [2]int
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "rfb" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int { return t.progress[dir] }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.progress[dir] == Done }

func (t *Transaction) advance(dir flow.Direction, to int) {
	t.progress[dir] = max(t.progress[dir], to)
	t.Touch(dir) // marks this side as changed, so that it is inspected again
}

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	if v := t.Version[flow.ToServer]; v.Seen {
		e.Uint(event.RFBClientProtocolVersionMajor, uint64(v.Major))
		e.Uint(event.RFBClientProtocolVersionMinor, uint64(v.Minor))
	}
	if v := t.Version[flow.ToClient]; v.Seen {
		e.Uint(event.RFBServerProtocolVersionMajor, uint64(v.Major))
		e.Uint(event.RFBServerProtocolVersionMinor, uint64(v.Minor))
	}
	if t.SecuritySeen {
		e.Uint(event.RFBAuthenticationSecurityType, uint64(t.Security))
	}
	if t.ResultSeen {
		e.Str(event.RFBAuthenticationSecurityResult, resultName(t.Result))
		outcome := "failure"
		if t.Result == ResultOK {
			outcome = "success"
		}
		e.Str(event.EventOutcome, outcome)
	}
	e.Bytes(event.EventReason, t.Reason)
	if t.SharedSeen {
		e.Bool(event.RFBScreenShared, t.Shared)
	}
	if t.InitSeen {
		e.Uint(event.RFBFramebufferWidth, uint64(t.Width))
		e.Uint(event.RFBFramebufferHeight, uint64(t.Height))
		e.Uint(event.RFBFramebufferPixelFormatBitsPerPixel, uint64(t.BitsPerPixel))
		e.Uint(event.RFBFramebufferPixelFormatDepth, uint64(t.Depth))
		e.Bytes(event.RFBFramebufferName, t.Name)
	}
	login.Attempt{Result: t.loginResult()}.Report(e)
}

func resultName(n uint32) string {
	switch n {
	case ResultOK:
		return "OK"
	case ResultFail:
		return "FAIL"
	case ResultTooMany:
		return "TOOMANY"
	}
	return "UNKNOWN"
}
