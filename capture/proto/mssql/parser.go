package mssql

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
	"fengsui/capture/proto/wire"
	"fengsui/internal/strutil"
)

// messageBuffer reassembles the current message of one direction.
type messageBuffer struct {
	kind       uint8
	body       []byte
	tail       []byte // the last bytes of a truncated message
	incomplete bool   // the last packet has not arrived yet
	truncated  bool
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	frames   wire.Frames
	buffers  [2]messageBuffer
	user     string
	database string
	// tds72 is set if the session uses TDS 7.2 or later.
	tds72           bool
	current         *Transaction
	lastWasPrelogin bool // the client's last message was a pre-login
	staysEncrypted  bool // the session stays encrypted after the handshake
	answerBytes     int  // total size of the server's TLS application records in such a session
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. It ignores its argument, which indicates whether the flow carries datagrams.
func New(bool) proto.Parser {
	// Assume TDS 7.2 or later until a message shows otherwise.
	return &Parser{
		tds72: true,
		frames: wire.Frames{Max: packetMax, Size: packetSize, Sync: func(dir flow.Direction, b []byte) bool {
			n := packetSize(dir, b)
			// After a gap, resume only at a complete TDS packet that begins a message. b[6] is the packet's number
			// within its message, which is 0 or 1 for the first packet.
			return n > headerBytes && n <= int64(len(b)) && !isTLS(b) && b[6] <= 1
		}},
	}
}

// packetSize returns the size of the TDS packet, TLS record or SMP packet at the start of b. It returns 0 if more bytes
// are needed, and -1 if the header is invalid.
func packetSize(dir flow.Direction, b []byte) int64 {
	if b[0] >= 0x14 && b[0] <= 0x17 { // a TLS record outside a TDS packet
		if len(b) < 5 {
			return 0
		}
		// A TLS record has a 5-byte header: the type, the version (whose first byte is 3) and the length.
		if b[1] != 3 {
			return -1
		}
		return int64(binary.BigEndian.Uint16(b[3:])) + 5
	}
	if len(b) < headerBytes {
		return 0
	}
	if b[0] == 'S' { // a packet of the Session Multiplex Protocol ([MC-SMP]), whose header has 16 bytes
		n := int64(binary.LittleEndian.Uint32(b[4:]))
		if n < 16 || n > packetMax+16 {
			return -1
		}
		return n
	}
	n := int64(binary.BigEndian.Uint16(b[2:]))
	if n < headerBytes || n > packetMax || !isKnownType(dir, b[0]) {
		return -1
	}
	return n
}

// isKnownType reports whether kind is a message type of this direction. Type 2 is the login before TDS 7.
func isKnownType(dir flow.Direction, kind uint8) bool {
	if dir == flow.ToClient {
		return kind == msgResult || kind == msgPrelogin
	}
	switch kind {
	case msgBatch, 2, msgRPC, msgAttention, msgBulk, msgFedAuth, msgTransact, msgLogin, msgSSPI, msgPrelogin:
		return true
	}
	return false
}

// Recognise implements proto.Recogniser. On any port, it matches a pre-login, or a request that begins with the
// ALL_HEADERS block. It matches other messages only on port 1433.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	// A packet header holds the type (byte 0), status (1), length (2-3), process ID (4-5), packet number (6) and an
	// unused zero byte (7).
	unknownType := len(b) > 0 && !isKnownType(p.Dir, b[0])
	unknownStatus := len(b) > 1 && b[1] > 9 // 9 combines the bits for end of message (1) and connection reset (8)
	if unknownType || unknownStatus {
		return proto.No
	}
	onPort := p.Port(1433)
	// The checks below need the header and the first 8 bytes of the body.
	if len(b) < 16 {
		if onPort {
			return proto.Maybe
		}
		return proto.No
	}
	n := int(binary.BigEndian.Uint16(b[2:]))
	if n < headerBytes+1 || n > packetMax || b[6] > 1 || b[7] != 0 {
		return proto.No
	}
	switch {
	case p.Dir == flow.ToClient:
		if onPort && b[0] == msgResult {
			return proto.Yes
		}
		return proto.No
	// In a pre-login, b[8] is the type of the first option, which must be 0 (the version). b[9:11] is that option's
	// offset, which must lie within the packet.
	case b[0] == msgPrelogin && b[8] == 0 && n <= 1024 && int(binary.BigEndian.Uint16(b[9:])) < n:
		return proto.Yes
	case b[0] == msgBatch, b[0] == msgRPC, b[0] == msgTransact:
		// b[8] is the low byte of the size of ALL_HEADERS, which is 22 with only a transaction descriptor. The status
		// b[1] may have only the end-of-message bit set.
		if _, has := skipHeaders(b[headerBytes:]); has && b[6] <= 1 && b[1] <= 1 && b[8] == 22 {
			return proto.Yes
		}
	}
	if onPort {
		return proto.Yes
	}
	return proto.No
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	done := 0
	for {
		f, ok := p.frames.Next(dir, b[done:])
		// f.Taken is the number of input bytes consumed. f.Bytes is nil until a whole packet has arrived.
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
		if v := p.handlePacket(c, dir, f.Bytes); v != proto.Continue {
			return done, v
		}
	}
}

// handlePacket appends a packet to its message, and handles the message once it is complete.
func (p *Parser) handlePacket(c *proto.Context, dir flow.Direction, b []byte) proto.Verdict {
	if isTLS(b) {
		if p.current != nil && p.current.Login {
			// The login request is inside TLS and cannot be read, so count it as completely received (Requested).
			p.current.Encrypted = true
			p.current.Requested = true
		}
		// 0x17 is TLS application data, so the handshake is over. Only the sizes and directions of the records can
		// still suggest whether the login was refused.
		if p.staysEncrypted && b[0] == 0x17 {
			return p.watchEncryptedLogin(dir, len(b))
		}
		return proto.Continue
	}
	if b[0] == 'S' {
		return proto.Continue // SMP packets are not parsed
	}
	msg := &p.buffers[dir]
	if !msg.incomplete {
		*msg = messageBuffer{kind: b[0], body: msg.body[:0]}
	}
	body := b[headerBytes:]
	if free := messageMax - len(msg.body); len(body) > free {
		msg.truncated = true
		msg.body = append(msg.body, body[:free]...)
	} else {
		msg.body = append(msg.body, body...)
	}
	if msg.truncated {
		// Keep the last bytes, because the final DONE token holds the row count.
		msg.tail = append(msg.tail, body...)
		msg.tail = msg.tail[max(0, len(msg.tail)-doneBytes):]
	}
	msg.incomplete = b[1]&statusEOM == 0
	if msg.incomplete {
		return proto.Continue
	}
	// The message is complete, so have the rules match the raw stream up to this point.
	c.Flush[dir] = true
	if dir == flow.ToServer {
		p.handleClientMessage(c, msg)
	} else {
		p.handleServerMessage(c, msg)
	}
	// Do not keep a large buffer for the next message.
	if cap(msg.body) > packetMax {
		msg.body = nil
	}
	return proto.Continue
}

func (p *Parser) begin(c *proto.Context) *Transaction {
	p.finish()
	t := &Transaction{Exchange: database.Exchange{Requested: true}}
	t.User = p.user
	t.Database = p.database
	c.Begin(t)
	// Touch marks a side of the transaction as changed, so that it is inspected again.
	t.Touch(flow.ToServer)
	p.current = t
	return t
}

func (p *Parser) finish() {
	if t := p.current; t != nil {
		// Over marks both sides as complete.
		t.Over = true
		p.current = nil
		t.TouchBoth()
	}
}

// handleClientMessage handles a complete message from the client.
//
// Batches and RPCs begin with the ALL_HEADERS block only in TDS 7.2 and later, so its presence shows the version. A
// transaction's Cut flag means that its statement was truncated.
func (p *Parser) handleClientMessage(c *proto.Context, msg *messageBuffer) {
	// Pre-login messages also carry the TLS handshake. Those do not begin a new login.
	p.lastWasPrelogin = msg.kind == msgPrelogin && !isTLS(msg.body)
	switch msg.kind {
	case msgPrelogin:
		if p.lastWasPrelogin {
			t := p.begin(c)
			t.Login = true
			// The request is not complete until the login message arrives.
			t.Requested = false
			t.Operation = "LOGIN"
		} else if t := p.current; t != nil {
			t.Encrypted = true
		}
	case msgLogin:
		p.handleLogin(c, msg)
	case msgSSPI, msgFedAuth:
		// These messages continue the login.
	case msgBatch:
		rest, hasHeaders := skipHeaders(msg.body)
		p.tds72 = hasHeaders
		t := p.begin(c)
		t.Text = []byte(strutil.DecodeUTF16LE(rest))
		t.SetStatement(t.Text)
		t.Cut = t.Cut || msg.truncated
	case msgRPC:
		rest, hasHeaders := skipHeaders(msg.body)
		p.tds72 = hasHeaders
		p.handleRPC(c, msg, rest)
	case msgAttention:
		if p.current == nil {
			p.begin(c).Operation = "ATTENTION"
		}
	case msgBulk:
		p.begin(c).Operation = "BULK_LOAD"
	case msgTransact:
		p.begin(c).Operation = "TRANSACTION_MANAGER"
	}
}

func (p *Parser) handleRPC(c *proto.Context, msg *messageBuffer, rest []byte) {
	t := p.begin(c)
	name, statement, ok := parseRPC(rest)
	if !ok {
		c.Malformed++
		t.Anomaly("malformed_request")
		return
	}
	t.Procedure = name
	// The call carries no SQL text, so record it as the execution of the named procedure.
	if statement == nil {
		t.Text = []byte(name)
		t.SetCommand("EXECUTE", t.Text, name)
		return
	}
	t.Text, _ = wire.Keep(statement, messageMax)
	t.SetStatement(t.Text)
	t.Cut = t.Cut || msg.truncated
}

func (p *Parser) handleLogin(c *proto.Context, msg *messageBuffer) {
	t := p.current
	if t == nil || !t.Login {
		t = p.begin(c)
		t.Login = true
		t.Operation = "LOGIN"
	}
	login, ok := parseLogin(msg.body)
	if !ok {
		c.Malformed++
		t.Anomaly("malformed_request")
	}
	p.user = login.user
	p.database = login.database
	p.tds72 = login.tds72
	t.User = login.user
	t.Database = login.database
	t.Host = login.host
	t.Program = login.program
	t.Target = login.server
	t.Auth = "sql"
	if login.integrated {
		t.Auth = "integrated"
	}
	t.Requested = true
	t.Touch(flow.ToServer)
}

// handleServerMessage handles a complete message from the server.
func (p *Parser) handleServerMessage(c *proto.Context, msg *messageBuffer) {
	t := p.current
	if t == nil {
		return
	}
	t.Answering = true
	t.Touch(flow.ToClient)
	// This is the response to a pre-login, or a part of the TLS handshake. The login continues.
	if t.Login && (p.lastWasPrelogin || msg.kind == msgPrelogin) {
		p.lastWasPrelogin = false
		if version, encryption, ok := parsePrelogin(msg.body); ok && !isTLS(msg.body) {
			t.Server = version
			p.staysEncrypted = encryption == encryptOn || encryption == encryptRequired
		}
		return
	}
	r := result{tds72: p.tds72}
	r.parseTokens(msg.body)
	if r.loginAccepted {
		p.tds72 = r.tds72
	}
	if msg.truncated {
		r.parseFinalDone(msg.tail)
	} else if !r.reachedEnd {
		r.parseFinalDone(msg.body)
	}
	if r.database != "" {
		p.database = r.database
	}
	if t.Login && !r.loginAccepted && !r.failed {
		return // the authentication exchange continues
	}
	t.applyResult(&r)
	p.finish()
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	p.frames.Gap(dir, rest, n)
	p.buffers[dir] = messageBuffer{}
	// Drop input until the start of a message is found.
	p.frames.Lose(dir)
	p.finish()
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if dir == flow.ToClient {
		// The server gave a short answer to an encrypted login and then closed the connection, which suggests a
		// refusal.
		if p.current != nil && p.answerBytes > 0 {
			p.current.seemsRefused = true
		}
		p.finish()
	}
}
