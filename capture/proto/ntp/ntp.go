package ntp

import (
	"encoding/binary"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// These are the association modes of RFC 5905, section 7.3.
const (
	ModeReserved = iota
	ModeSymmetricActive
	ModeSymmetricPassive
	ModeClient
	ModeServer
	ModeBroadcast
	ModeControl
	ModePrivate
)

const (
	headerBytes     = 48
	controlBytes    = 12
	privateBytes    = 8
	dataMax         = 1 << 10
	unixEpochOffset = 2208988800 // seconds from 1900 to 1970
)

// These are the values of Progress. An NTP message arrives whole, so it is always Done.
const (
	NotStarted = iota
	Done
)

// Anomalies lists the app-layer events that the parser raises. It must not be modified.
var Anomalies = []string{"malformed_data"}

// Transaction is one message.
type Transaction struct {
	proto.State
	Readable    bool // if false, the message is malformed and the fields below are unset
	Version     uint8
	Mode        uint8
	Leap        uint8
	Stratum     uint8  // Stratum to KeyID are set only for time messages
	Poll        int8   // log2 of seconds
	Precision   int8   // log2 of seconds
	ReferenceID []byte // 4 bytes
	Transmit    uint64 // 32.32 fixed point seconds since 1900
	KeyID       uint32 // 0: none
	Response    bool   // control and private messages only
	OpCode      uint8  // control messages only
	Request     uint8  // the request code; private messages only
	Data        []byte // control messages only
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "ntp" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(flow.Direction) int { return Done }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(flow.Direction) bool { return true }

// IsTimeMessage reports whether the message is a time message, with stratum, reference and timestamps. The other kinds
// are control messages and private messages.
func (t *Transaction) IsTimeMessage() bool { return t.Readable && t.Mode < ModeControl }

// TransmitTime returns the sender's transmit timestamp, or the zero time if it is unset. NTP time wraps in 2036, so a
// value in the first half of the era is treated as after the wrap.
func (t *Transaction) TransmitTime() time.Time {
	if t.Transmit == 0 {
		return time.Time{}
	}
	seconds := int64(t.Transmit >> 32)
	if seconds < 1<<31 {
		seconds += 1 << 32
	}
	fraction := t.Transmit & 0xffffffff // in units of 2^-32 seconds
	nanoseconds := int64((fraction * 1e9) >> 32)
	return time.Unix(seconds-unixEpochOffset, nanoseconds).UTC()
}

// isPlausible reports whether b has a valid version and mode, and the minimum size for that mode.
func isPlausible(b []byte) bool {
	if len(b) == 0 {
		return false
	}
	version, mode := b[0]>>3&7, b[0]&7
	// Control and private messages have shorter headers than time messages.
	minBytes := headerBytes
	switch mode {
	case ModeReserved:
		return false
	case ModeControl:
		minBytes = controlBytes
	case ModePrivate:
		minBytes = privateBytes
	}
	return version >= 1 && version <= 4 && len(b) >= minBytes
}

// parse fills in t from a message, and reports whether the message is valid. The first byte holds, from the top, two
// bits of leap indicator, three bits of version and three bits of mode.
func (t *Transaction) parse(b []byte) bool {
	if !isPlausible(b) {
		return false
	}
	t.Readable = true
	t.Version = b[0] >> 3 & 7
	t.Mode = b[0] & 7
	switch t.Mode {
	case ModeControl:
		t.Response = b[1]&0x80 != 0
		t.OpCode = b[1] & 0x1f
		declaredBytes := int(binary.BigEndian.Uint16(b[10:]))
		dataEnd := min(len(b), controlBytes+min(declaredBytes, dataMax))
		t.Data = append([]byte(nil), b[controlBytes:dataEnd]...)
	case ModePrivate:
		t.Response = b[0]&0x80 != 0
		t.Request = b[3]
	default:
		t.Leap = b[0] >> 6
		t.Stratum = b[1]
		t.Poll = int8(b[2])
		t.Precision = int8(b[3])
		t.ReferenceID = append([]byte(nil), b[12:16]...)
		t.Transmit = binary.BigEndian.Uint64(b[40:])
		t.parseKeyID(b[headerBytes:])
	}
	return true
}

// parseKeyID skips the extension fields, and reads the key identifier from the authenticator that follows them. A
// remainder of 4, 20 or 24 bytes is an authenticator (RFC 7822 7.5). A longer remainder begins with an extension field,
// which has at least 16 bytes and states its length at offset 2.
func (t *Transaction) parseKeyID(b []byte) {
	for len(b) > 24 {
		extensionBytes := int(binary.BigEndian.Uint16(b[2:]))
		if extensionBytes < 16 || extensionBytes > len(b) {
			return
		}
		b = b[extensionBytes:]
	}
	if len(b) == 4 || len(b) == 20 || len(b) == 24 {
		t.KeyID = binary.BigEndian.Uint32(b)
	}
}

// Recognise implements proto.Recogniser.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if !p.Datagram || !isPlausible(b) {
		return proto.No
	}
	if p.Port(123) { // either end uses the NTP port
		return proto.Yes
	}
	// On other ports, require a client or server message of version 3 or later, with a realistic stratum, poll interval
	// and precision, and a transmit timestamp.
	version, mode := b[0]>>3&7, b[0]&7
	if len(b) != headerBytes || version < 3 || (mode != ModeClient && mode != ModeServer) {
		return proto.No
	}
	stratum, poll, precision := b[1], int8(b[2]), int8(b[3])
	realistic := stratum <= 16 && poll >= 3 && poll <= 17 && precision >= -32 && precision <= -6
	if transmit := binary.BigEndian.Uint64(b[40:]); realistic && transmit != 0 {
		return proto.Yes
	}
	return proto.No
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct{}

var _ proto.Parser = Parser{}

// New returns a parser for one flow. It ignores its argument, which is true if the flow uses datagrams.
func New(bool) proto.Parser { return Parser{} }

// Data implements proto.Parser.
func (Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	t := &Transaction{}
	t.SetOneSide(dir)
	if !t.parse(b) {
		c.Malformed++
		t.Anomaly("malformed_data")
	}
	c.Begin(t)
	// Mark this side as having new data, so that rules inspect it.
	t.Touch(dir)
	return len(b), proto.Continue
}

// Gap implements proto.Parser.
func (Parser) Gap(*proto.Context, flow.Direction, []byte, int64) proto.Verdict { return proto.Continue }

// End implements proto.Parser.
func (Parser) End(*proto.Context, flow.Direction, []byte) {}
