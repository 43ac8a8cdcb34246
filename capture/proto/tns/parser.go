package tns

import (
	"encoding/binary"
	"strconv"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
	"fengsui/capture/proto/wire"
	"fengsui/internal/strutil"
)

// Transaction is a connection attempt, the login, or one statement or call.
type Transaction struct {
	proto.State
	database.Access
	database.Exchange
	Text      []byte // the statement's text, or the connect descriptor
	Service   string // service name or SID of a connection attempt
	Program   string
	Host      string // the client's host name
	OSUser    string // the client's account on its host
	Server    string // the server's release number
	Redirect  string // the address to which the server redirects a connection attempt
	isConnect bool
	// A login has two calls. The first fetches a session key, and the second sends the password.
	passwordSent, passwordAnswered bool
}

var _ proto.Transaction = (*Transaction)(nil)

// Anomalies lists the app-layer events that the parser raises. It is read-only.
var Anomalies = []string{"malformed_request", "malformed_response"}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "tns" }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	t.Access.Event(e)
	e.Str(event.DBService, t.Service)
	e.Str(event.DBClient, t.Program)
	e.Str(event.DBClientHost, t.Host)
	e.Str(event.DBServerVersion, t.Server)
	e.Str(event.TNSOSUser, t.OSUser)
	e.Str(event.TNSRedirect, t.Redirect)
	login.Attempt{Result: t.loginResult()}.Report(e)
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	frames      wire.Frames
	wideLengths bool // lengths have four bytes
	user        string
	service     string
	current     *Transaction
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. It ignores its argument, which indicates whether the flow consists of datagrams.
func New(bool) proto.Parser {
	p := &Parser{}
	p.frames = wire.Frames{Max: maxPacketBytes, Size: p.packetSize}
	return p
}

// packetSize implements wire.Frames.Size. It returns 0 if the header is incomplete, and -1 if it is invalid. The header
// begins with the packet's length, and byte 4 is its type.
func (p *Parser) packetSize(_ flow.Direction, b []byte) int64 {
	if len(b) < headerBytes {
		return 0
	}
	n := int64(binary.BigEndian.Uint16(b))
	// A two-byte length of zero can only be the upper half of a four-byte length.
	if p.wideLengths || n == 0 {
		n = int64(binary.BigEndian.Uint32(b))
	}
	const maxPlausibleBytes = 2 << 20
	if n < headerBytes || n > maxPlausibleBytes || b[4] == 0 || b[4] > highestPacketType {
		return -1
	}
	return n
}

// Recognise is the proto.Recogniser. It accepts a connect packet.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	// Bytes 2 and 3 are a checksum, which must be zero, and byte 4 is the packet type.
	if len(b) > 4 && (b[2] != 0 || b[3] != 0 || b[4] != typeConnect) {
		return proto.No
	}
	if len(b) < minConnectBytes {
		// Too few bytes have arrived to decide. Port reports whether either end uses 1521, Oracle's default port.
		if p.Port(1521) && p.Dir == flow.ToServer {
			return proto.Maybe
		}
		return proto.No
	}
	packetLen := int(binary.BigEndian.Uint16(b))
	version := binary.BigEndian.Uint16(b[8:])
	minVersion := binary.BigEndian.Uint16(b[10:])
	descriptorLen := int(binary.BigEndian.Uint16(b[24:]))
	descriptorOffset := int(binary.BigEndian.Uint16(b[26:]))
	plausibleLengths := packetLen >= headerBytes+connectFixedBytes && descriptorLen <= 4096
	plausibleVersions := version >= 300 && version <= 340 && minVersion >= 200 && minVersion <= version
	plausibleOffset := descriptorOffset >= connectFixedBytes && descriptorOffset <= packetLen
	if !plausibleLengths || !plausibleVersions || !plausibleOffset {
		return proto.No
	}
	if p.Dir == flow.ToClient {
		return proto.Reversed // only a client sends this packet, so the flow has client and server swapped
	}
	return proto.Yes
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	done := 0
	for {
		// f.Bytes is the next packet, or nil if it is incomplete. f.Taken counts the bytes consumed in either case.
		f, ok := p.frames.Next(dir, b[done:])
		done += f.Taken
		if !ok {
			c.Malformed++
			if p.current != nil {
				anomaly := "malformed_request"
				if dir == flow.ToClient {
					anomaly = "malformed_response"
				}
				p.current.Anomaly(anomaly)
				p.finish()
			}
			return len(b), proto.Fail
		}
		if f.Bytes == nil {
			return done, proto.Continue
		}
		if dir == flow.ToServer {
			p.parseClientPacket(c, f.Bytes)
		} else {
			p.parseServerPacket(f.Bytes)
		}
		// The packet is complete, so ask for pattern matching of the stream up to here.
		c.Flush[dir] = true
	}
}

// begin finishes the current transaction and starts a new one. Here and below, Touch notes that one side of a
// transaction has changed, so that rules inspect it again.
func (p *Parser) begin(c *proto.Context, operation string) *Transaction {
	p.finish()
	t := &Transaction{Exchange: database.Exchange{Requested: true}}
	t.User = p.user
	t.Database = p.service
	t.Operation = operation
	c.Begin(t)
	t.Touch(flow.ToServer)
	p.current = t
	return t
}

func (p *Parser) finish() {
	if t := p.current; t != nil {
		// If the server has begun to respond (Answering), the call counts as successful, unless a failure was already
		// recorded. Setting Over marks both sides as complete.
		if t.Answering && !t.isConnect {
			t.Succeed()
		}
		t.Over = true
		p.current = nil
		t.TouchBoth()
	}
}

func (p *Parser) parseClientPacket(c *proto.Context, b []byte) {
	switch packetType := b[4]; packetType {
	case typeConnect:
		p.wideLengths = false
		if t := p.current; t != nil && t.isConnect && !t.Answering { // the connect packet was resent
			return
		}
		t := p.begin(c, "CONNECT")
		t.isConnect = true
		descriptor, _, ok := connectData(b)
		if !ok {
			c.Malformed++
			t.Anomaly("malformed_request")
			return
		}
		p.applyDescriptor(t, descriptor)
	case typeData:
		// Two bytes of data flags follow the header.
		if len(b) > headerBytes+2 {
			p.parseCall(c, b[headerBytes+2:])
		}
	}
}

// applyDescriptor fills in t from a connect descriptor.
func (p *Parser) applyDescriptor(t *Transaction, descriptor string) {
	t.Text, _ = wire.Keep([]byte(descriptor), database.StatementMax)
	t.SetCommand("CONNECT", t.Text)
	t.Service = descriptorValue(descriptor, "SERVICE_NAME")
	if t.Service == "" {
		t.Service = descriptorValue(descriptor, "SID")
	}
	client := descriptor
	if at := strutil.IndexFold(descriptor, "(CID="); at >= 0 {
		client = descriptor[at:]
		t.Host, t.OSUser = descriptorValue(client, "HOST"), descriptorValue(client, "USER")
	}
	t.Program = descriptorValue(client, "PROGRAM")
	p.service = t.Service
	t.Database = t.Service
}

// parseCall parses a client's call in a data packet. Calls use Oracle's TTC layer, in which byte 0 is the message type
// and byte 1 is the function code. A piggyback message is an extra call that is sent in front of the main one.
func (p *Parser) parseCall(c *proto.Context, b []byte) {
	if t := p.current; t != nil && t.isConnect && b[0] == '(' { // a descriptor too long for its connect packet
		p.applyDescriptor(t, string(b))
		t.Touch(flow.ToServer)
		return
	}
	isCall := b[0] == ttcCall || b[0] == ttcPiggyback
	if !isCall || len(b) < 3 {
		return
	}
	call := b[1]
	switch {
	case b[0] == ttcCall && (call == callSession || call == callAuth):
		p.parseLogin(c, b)
		return
	case b[0] == ttcCall && call == callCommit:
		p.begin(c, "COMMIT")
		return
	case b[0] == ttcCall && call == callRollback:
		p.begin(c, "ROLLBACK")
		return
	case b[0] == ttcCall && call == callLogoff:
		p.begin(c, "LOGOFF")
		return
	case b[0] == ttcCall && call == callFetch:
		return // fetches more rows of the previous statement
	}
	// Any other call, and any piggyback message, may contain an SQL statement. SetStatement supplies the operation.
	if text := findStatement(b); text != nil {
		t := p.begin(c, "")
		t.Text, _ = wire.Keep(text, maxPacketBytes)
		t.SetStatement(t.Text)
	}
}

func (p *Parser) parseLogin(c *proto.Context, b []byte) {
	t := p.current
	if t == nil || t.Operation != "LOGIN" || t.Outcome == database.Failure {
		t = p.begin(c, "LOGIN")
	}
	t.passwordSent = b[1] == callAuth
	if user := loginUser(b); user != "" {
		p.user = user
		t.User = user
	}
	for _, a := range [...]struct {
		name string
		to   *string
	}{{"AUTH_PROGRAM_NM", &t.Program}, {"AUTH_MACHINE", &t.Host}, {"AUTH_SID", &t.OSUser}} {
		if v := authAttribute(b, a.name); v != "" {
			*a.to = v
		}
	}
	t.Touch(flow.ToServer)
}

func (p *Parser) parseServerPacket(b []byte) {
	t := p.current
	// An accept packet begins with the protocol version, which determines the size of later length fields.
	if b[4] == typeAccept && len(b) >= headerBytes+2 {
		p.wideLengths = binary.BigEndian.Uint16(b[headerBytes:]) >= firstVersionWith32BitLengths
	}
	if t == nil {
		return
	}
	t.Touch(flow.ToClient)
	switch packetType := b[4]; {
	case packetType == typeResend:
		return // the server asks the client to repeat its connect packet
	case packetType == typeAccept && t.isConnect:
		t.Answering = true
		t.Succeed()
		p.finish()
	case packetType == typeRefuse && t.isConnect:
		t.Answering = true
		text := string(b[min(len(b), headerBytes+4):]) // after two reason codes and a length
		code := descriptorValue(text, "CODE")
		if code == "" {
			code = descriptorValue(text, "ERR")
		}
		if n, err := strconv.Atoi(code); err == nil {
			digits := strconv.Itoa(n) // padded to five, as Oracle prints them
			code = "ORA-" + strings.Repeat("0", max(0, 5-len(digits))) + digits
		}
		t.Server = formatVersion(descriptorValue(text, "VSNNUM"))
		t.Fail(code, []byte(text))
		p.finish()
	case packetType == typeRedirect && t.isConnect:
		t.Answering = true
		address := b[min(len(b), headerBytes+2):] // after its length
		t.Redirect = string(address[:min(len(address), maxTextBytes)])
		t.Succeed()
		p.finish()
	case packetType == typeData && !t.isConnect && len(b) > headerBytes+2:
		t.Answering = true
		t.passwordAnswered = t.passwordSent
		// ORA-01403 ("no data found") marks the normal end of a result, and is not a failure.
		if code, text := oraError(b[headerBytes+2:]); code != "" && code != "ORA-01403" &&
			t.Outcome != database.Failure {
			t.Fail(code, text)
		}
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	nextPacketKnown := p.frames.Gap(dir, rest, n)
	if !nextPacketKnown && p.current != nil {
		p.current.Answering = false // the outcome is unknown
		p.finish()
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if dir == flow.ToClient {
		p.finish()
	}
}
