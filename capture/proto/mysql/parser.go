package mysql

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
	"fengsui/capture/proto/wire"
)

const (
	maxUnanswered = 64
	maxNameBytes  = 512 // longer names, such as those of users, databases and tables, are truncated
)

// phase is the protocol phase of a connection.
type phase uint8

const (
	expectGreeting phase = iota
	expectHandshakeResponse
	authenticating
	commandPhase
)

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	frames     wire.Frames
	phase      phase
	caps       uint32 // the server's capability flags; after the client's handshake response, those that both have
	user       string
	database   string
	login      *Transaction
	unanswered []*Transaction            // commands whose response is not complete, oldest first
	prepared   database.Prepared[uint32] // text of the prepared statements, by statement ID
	continued  [2]bool                   // by direction: the previous packet continues in the next one
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. It ignores its argument, which indicates whether the flow consists of datagrams.
func New(bool) proto.Parser {
	p := &Parser{}
	// frames splits the byte stream into packets. It calls Sync to find the start of a packet after bytes were lost.
	// It keeps at most packetMax bytes of a packet, which is less than the protocol allows.
	p.frames = wire.Frames{Max: packetMax, Size: packetSize, Sync: func(dir flow.Direction, b []byte) bool {
		n := packetSize(dir, b)
		// After a gap, resume only at the start of a command or response. b[3] is the sequence number, which is 0 for a
		// command and 1 for the first packet of its response. b[4] is the command code.
		if n <= headerBytes || n > int64(len(b)) || p.phase != commandPhase {
			return false
		}
		if dir == flow.ToServer {
			return b[3] == 0 && b[4] > 0 && b[4] <= comLast
		}
		return b[3] == 1 && len(p.unanswered) > 0
	}}
	return p
}

// packetSize returns the size of the packet at the start of b, including its header, or 0 if the header is incomplete.
func packetSize(_ flow.Direction, b []byte) int64 {
	if len(b) < headerBytes {
		return 0
	}
	payloadLen := int64(b[0]) | int64(b[1])<<8 | int64(b[2])<<16
	return payloadLen + headerBytes
}

// matchGreeting checks whether the probe begins with a server's greeting or, on port 3306, with a refusal.
func matchGreeting(probe *proto.Probe) proto.Match {
	b := probe.Data
	// A header is three bytes of length and a sequence number, which is 0 for the greeting.
	notFirstPacket := len(b) > 3 && b[3] != 0
	unknownStart := len(b) > 4 && b[4] != protocolVersion && b[4] != markerError
	if notFirstPacket || unknownStart {
		return proto.No
	}
	if len(b) < headerBytes+1 {
		if probe.Port(3306) {
			return proto.Maybe
		}
		return proto.No
	}
	payloadLen := int(b[0]) | int(b[1])<<8 | int(b[2])<<16
	const minGreetingBytes, maxGreetingBytes = 8, 512
	if payloadLen < minGreetingBytes || payloadLen > maxGreetingBytes {
		return proto.No
	}
	if len(b) < headerBytes+payloadLen {
		return proto.Maybe
	}
	body := b[headerBytes : headerBytes+payloadLen]
	if body[0] == markerError {
		// The error codes of a server lie in this range.
		if code := binary.LittleEndian.Uint16(body[1:]); probe.Port(3306) && code >= 1000 && code < 5000 {
			return proto.Yes
		}
		return proto.No
	}
	g, ok := parseGreeting(body)
	if !ok || len(g.version) < 3 {
		return proto.No
	}
	for _, c := range []byte(g.version) {
		if c < ' ' || c > '~' {
			return proto.No
		}
	}
	return proto.Yes
}

// Recognise implements proto.Recogniser. In this protocol the server sends first. A greeting that seems to come from
// the client therefore means that the flow's two sides were mistaken for each other, which Reversed reports.
func Recognise(probe *proto.Probe) proto.Match {
	m := matchGreeting(probe)
	if m == proto.Yes && probe.Dir == flow.ToServer {
		return proto.Reversed
	}
	if m == proto.Maybe && probe.Dir == flow.ToServer {
		return proto.No
	}
	return m
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	consumed := 0
	for {
		// Taken is the number of input bytes that Next consumed. Bytes is nil if no whole packet has arrived yet.
		packet, ok := p.frames.Next(dir, b[consumed:])
		consumed += packet.Taken
		if !ok {
			return len(b), proto.Fail
		}
		if packet.Bytes == nil {
			return consumed, proto.Continue
		}
		isContinuation := p.continued[dir]
		// A packet with the largest possible payload continues in the next packet.
		p.continued[dir] = packet.Size == payloadLenMax+headerBytes
		if isContinuation { // the rest of a packet of more than 16 MiB
			continue
		}
		var v proto.Verdict
		if dir == flow.ToServer {
			v = p.handleClientPacket(c, packet)
		} else {
			v = p.handleServerPacket(c, packet)
		}
		// A message is complete, so ask for pattern matching of the raw stream up to here.
		c.Flush[dir] = true
		if v != proto.Continue {
			return consumed, v
		}
	}
}

func (p *Parser) begin(c *proto.Context, command uint8) *Transaction {
	t := &Transaction{Command: command}
	t.User = p.user
	t.Database = p.database
	c.Begin(t)
	return t
}

func (p *Parser) finish(t *Transaction) {
	t.Requested = true // the request has been read completely
	// Over marks both directions as complete. Touch records that a direction has advanced, so that the transaction is
	// inspected again.
	t.Over = true
	t.TouchBoth()
}

// handleClientPacket handles one packet from the client.
func (p *Parser) handleClientPacket(c *proto.Context, f wire.Frame) proto.Verdict {
	body := f.Bytes[headerBytes:]
	switch p.phase {
	case expectGreeting:
		c.Malformed++
		return proto.Fail
	case expectHandshakeResponse:
		return p.handleHandshakeResponse(c, body)
	case authenticating:
		return proto.Continue // credentials, which are not parsed
	}
	if len(body) == 0 || f.Bytes[3] != 0 {
		// A command has the sequence number (byte 3) 0. Other packets hold the contents of a local file that the client
		// uploads.
		return proto.Continue
	}
	p.handleCommand(c, body[0], body[1:])
	return proto.Continue
}

func (p *Parser) handleHandshakeResponse(c *proto.Context, body []byte) proto.Verdict {
	t := p.login
	r, ok := parseHandshakeResponse(body)
	if !ok {
		c.Malformed++
		t.Anomaly("malformed_request")
		p.finish(t)
		return proto.Fail
	}
	p.caps &= r.caps
	// This is an SSL request, which has no user name. The rest of the flow is parsed as TLS.
	if r.caps&capSSL != 0 && r.user == "" {
		t.Encrypted = true
		p.finish(t)
		c.Next = flow.AppTLS
		return proto.Restart
	}
	p.user, p.database = truncateName(r.user), truncateName(r.database)
	t.User = p.user
	t.Database = p.database
	t.Program = r.program
	if r.plugin != "" {
		t.Auth = truncateName(r.plugin)
	}
	t.Compressed = p.caps&(capCompress|capZstd) != 0
	t.Requested = true
	t.Touch(flow.ToServer)
	p.phase = authenticating
	return proto.Continue
}

func truncateName(s string) string { return s[:min(len(s), maxNameBytes)] }

// handleCommand begins the transaction for a command.
func (p *Parser) handleCommand(c *proto.Context, code uint8, rest []byte) {
	t := p.begin(c, code)
	t.Operation = commandName(code)
	t.Requested = true
	switch code {
	case comQuery:
		// Keep copies at most packetMax bytes.
		t.Text, _ = wire.Keep(statementText(rest, p.caps&capQueryAttributes != 0), packetMax)
		t.SetStatement(t.Text)
	case comStmtPrepare:
		t.Text, _ = wire.Keep(rest, packetMax)
		t.SetStatement(t.Text)
		t.Operation = "PREPARE"
	case comStmtExecute, comStmtFetch:
		if len(rest) >= 4 {
			t.Text = p.prepared.Get(binary.LittleEndian.Uint32(rest))
			t.SetStatement(t.Text)
		}
	case comStmtClose:
		if len(rest) >= 4 {
			p.prepared.Delete(binary.LittleEndian.Uint32(rest))
		}
	case comInitDB:
		t.Text, _ = wire.Keep(rest, maxNameBytes)
		t.SetCommand("USE", t.Text)
		t.Database = string(t.Text)
	case comFieldList:
		r := wire.NewReader(rest)
		t.Text, _ = wire.Keep(r.Text(), maxNameBytes)
		t.SetCommand("FIELD_LIST", nil, string(t.Text)) // there is no statement, and t.Text names the table
	case comChangeUser:
		r := wire.NewReader(rest)
		t.User = truncateName(string(r.Text()))
		// Skip the authentication data, which follows a length byte.
		r.Skip(int(r.U8()))
		t.Database = truncateName(string(r.Text()))
	}
	t.Touch(flow.ToServer)
	switch code {
	// The server does not answer these commands.
	case comQuit, comStmtClose, comStmtLongData:
		p.finish(t)
		return
	}
	if len(p.unanswered) >= maxUnanswered {
		t.Anomaly("too_many_transactions")
		p.finish(p.unanswered[0])
		p.unanswered = append(p.unanswered[:0], p.unanswered[1:]...)
	}
	p.unanswered = append(p.unanswered, t)
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	if p.phase != commandPhase {
		return proto.Fail
	}
	// frames.Gap reports whether the start of the next message is still known. frames.Lose makes the reader discard the
	// server's bytes until it finds the start of a response.
	if !p.frames.Gap(dir, rest, n) || dir == flow.ToClient {
		for _, t := range p.unanswered { // responses can no longer be matched to commands
			p.finish(t)
		}
		p.unanswered = p.unanswered[:0]
		p.frames.Lose(flow.ToClient)
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if dir == flow.ToClient {
		for _, t := range p.unanswered {
			p.finish(t)
		}
		p.unanswered = nil
	}
}
