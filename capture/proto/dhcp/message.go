package dhcp

import (
	"encoding/binary"
	"net/netip"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Option codes (RFC 2132), followed by the layout of a message and the parser's limits. A name that ends in At is an
// offset in the fixed part of a message, which precedes the options.
const (
	OptSubnetMask           = 1
	OptRouters              = 3
	OptDNS                  = 6
	OptHostname             = 12
	OptDomain               = 15
	OptRequestedIP          = 50
	OptLeaseTime            = 51
	OptOverload             = 52
	OptMessageType          = 53
	OptServerID             = 54
	OptParams               = 55
	OptMessage              = 56
	OptRenewal              = 58
	OptRebinding            = 59
	OptVendorClass          = 60
	OptClientID             = 61
	OptBootFile             = 67
	optClientFQDN           = 81
	optPad                  = 0
	optEnd                  = 255
	fixedBytes              = 240 // including the magic cookie
	magicCookie             = 0x63825363
	optionsMax              = 128
	optionBytesMax          = 4 << 10
	hardwareAddressBytesMax = 16
	overloadFile            = 1
	overloadServerName      = 2
	serverNameAt, fileAt    = 44, 108
	fileEnd                 = 236
	addressBytes            = 4
	opRequest               = 1
	opReply                 = 2
	cookieAt                = 236
	hardwareAddressAt       = 28
)

// Progress values of a transaction. A message is parsed at once, so it is always Done.
const (
	NotStarted = iota
	Done
)

// Anomalies lists the app-layer events that the parser raises. It is read-only.
var Anomalies = []string{"malformed_options", "truncated_options"}

// Option is one DHCP option. If the message splits it into several parts, Data is their concatenation.
type Option struct {
	Code uint8
	Data []byte
}

// Transaction is one message.
type Transaction struct {
	proto.State
	Reply        bool
	XID          uint32
	HardwareType uint8
	Hardware     []byte     // client hardware address
	ClientIP     netip.Addr // the zero Addr if the field is 0.0.0.0
	AssignedIP   netip.Addr
	NextServer   netip.Addr
	RelayIP      netip.Addr
	Options      []Option
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "dhcp" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(flow.Direction) int { return Done }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(flow.Direction) bool { return true }

// Option returns the data of an option, nil when it is absent.
func (t *Transaction) Option(code uint8) []byte {
	for i := range t.Options {
		if t.Options[i].Code == code {
			return t.Options[i].Data
		}
	}
	return nil
}

// Number returns an option of four bytes as a number.
func (t *Transaction) Number(code uint8) (n uint32, ok bool) {
	b := t.Option(code)
	if len(b) != 4 {
		return 0, false
	}
	return binary.BigEndian.Uint32(b), true
}

// address returns the IPv4 address at the start of b, or the zero Addr for 0.0.0.0.
func address(b []byte) netip.Addr {
	if binary.BigEndian.Uint32(b) == 0 {
		return netip.Addr{}
	}
	return netip.AddrFrom4([4]byte(b))
}

// isPlausible reports whether b starts with a valid fixed part. b[0] is the opcode, and b[2] is the length of the
// hardware address.
func isPlausible(b []byte) bool {
	return len(b) >= fixedBytes && (b[0] == opRequest || b[0] == opReply) && b[2] <= hardwareAddressBytesMax &&
		binary.BigEndian.Uint32(b[cookieAt:]) == magicCookie
}

// parse parses a message. It returns false if b is not DHCP.
func (t *Transaction) parse(b []byte) bool {
	if !isPlausible(b) {
		return false
	}
	t.Reply = b[0] == opReply
	t.HardwareType = b[1]
	t.XID = binary.BigEndian.Uint32(b[4:])
	t.ClientIP, t.AssignedIP, t.NextServer, t.RelayIP = address(b[12:]), address(b[16:]), address(b[20:]),
		address(b[24:])
	t.Hardware = append([]byte(nil), b[hardwareAddressAt:hardwareAddressAt+int(b[2])]...)
	t.parseOptions(b[fixedBytes:])
	// The overload option says that the file and server name fields hold further options.
	if o := t.Option(OptOverload); len(o) == 1 {
		if o[0]&overloadFile != 0 {
			t.parseOptions(b[fileAt:fileEnd])
		}
		if o[0]&overloadServerName != 0 {
			t.parseOptions(b[serverNameAt:fileAt])
		}
	}
	return true
}

func (t *Transaction) parseOptions(b []byte) {
	for len(b) > 0 {
		switch b[0] {
		case optPad:
			b = b[1:]
			continue
		case optEnd:
			return
		}
		if len(b) < 2 || len(b) < 2+int(b[1]) {
			t.Anomaly("malformed_options")
			return
		}
		t.addOption(b[0], b[2:2+int(b[1])])
		b = b[2+int(b[1]):]
	}
	// The data ended without an end option.
	t.Anomaly("truncated_options")
}

// addOption adds an option, or appends a further part to it (RFC 3396 7).
func (t *Transaction) addOption(code uint8, data []byte) {
	for i := range t.Options {
		if o := &t.Options[i]; o.Code == code {
			bytesLeft := max(0, optionBytesMax-len(o.Data))
			o.Data = append(o.Data, data[:min(len(data), bytesLeft)]...)
			return
		}
	}
	if len(t.Options) < optionsMax {
		t.Options = append(t.Options, Option{code, append([]byte{}, data...)})
	}
}

// Recognise is the proto.Recogniser.
func Recognise(p *proto.Probe) proto.Match {
	if p.Datagram && isPlausible(p.Data) {
		return proto.Yes
	}
	if p.Datagram && (p.Port(serverPort6) || p.Port(clientPort6)) && new(transaction6).parse(p.Data) {
		return proto.Yes
	}
	return proto.No
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct{}

var _ proto.Parser = Parser{}

// New returns a parser. The argument, which is set for datagram flows, is ignored.
func New(bool) proto.Parser { return Parser{} }

// Data implements proto.Parser.
func (Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	t := &Transaction{}
	t.SetOneSide(dir)
	if !t.parse(b) {
		parseMessage6(c, dir, b)
		return len(b), proto.Continue
	}
	c.Begin(t)
	t.Touch(dir) // marks this side as changed, so that rules inspect it
	return len(b), proto.Continue
}

// Gap implements proto.Parser.
func (Parser) Gap(*proto.Context, flow.Direction, []byte, int64) proto.Verdict { return proto.Continue }

// End implements proto.Parser.
func (Parser) End(*proto.Context, flow.Direction, []byte) {}
