package pgsql

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
	"fengsui/capture/proto/wire"
)

const (
	messageMax         = 64 << 10 // bytes that are kept of one message; the rest is skipped
	protocolMessageMax = 1 << 30  // PostgreSQL's own limit on the length of a message
	startupBytesMax    = 10000
	pendingMax         = 128
	nameMax            = 256

	// These codes follow the length of a start-up message. They select protocol version 3, or request a cancellation,
	// TLS or GSSAPI encryption.
	codeVersion3 = 3 << 16
	codeCancel   = 80877102
	codeSSL      = 80877103
	codeGSS      = 80877104
)

// pendingRequest is a request that awaits its response. For a Sync message, which ends a batch of requests, tx is nil.
type pendingRequest struct {
	tx   *Transaction
	kind byte // message type: Q, E, F, P (a Parse without Execute) or S
}

// Parser reads one flow. It implements proto.Parser.
//
// prepared maps the name of each prepared statement to its SQL text. portals does the same for portals, which are
// prepared statements with bound parameters.
type Parser struct {
	frames         wire.Frames
	user           string
	database       string
	encryption     *Transaction // encryption request that awaits its one-byte response
	login          *Transaction
	pending        []pendingRequest
	prepared       database.Prepared[string]
	portals        database.Prepared[string]
	hasEvicted     bool   // a statement or portal was evicted since the last transaction began
	unexecutedText []byte // SQL text of the last Parse since the previous Sync, until an Execute follows
	hasUnexecuted  bool
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. It ignores its argument, which is true for a datagram flow.
func New(bool) proto.Parser {
	p := &Parser{}
	// The Sync callback, which is unrelated to the Sync message, finds a message at which to resume after missing
	// bytes. It accepts a Query or Parse from the client, and a RowDescription, CommandComplete, ParseComplete or
	// ReadyForQuery from the server.
	p.frames = wire.Frames{Max: messageMax, Size: p.messageSize, Sync: func(dir flow.Direction, b []byte) bool {
		n := p.messageSize(dir, b)
		if n <= 0 || n > int64(len(b)) {
			return false
		}
		if dir == flow.ToServer {
			return b[0] == 'Q' || b[0] == 'P'
		}
		const readyForQueryBytes = 6
		return b[0] == 'T' || b[0] == 'C' || b[0] == '1' || (b[0] == 'Z' && n == readyForQueryBytes)
	}}
	return p
}

// messageSize returns the length of the message at the start of b, 0 if more bytes are needed, or -1 if it is invalid.
// Start-up messages have no type byte. The response to an encryption request is a single byte, unless it is an
// ErrorResponse ('E').
func (p *Parser) messageSize(dir flow.Direction, b []byte) int64 {
	if dir == flow.ToClient && p.encryption != nil && b[0] != 'E' {
		return 1
	}
	lengthOffset := 1
	if dir == flow.ToServer && b[0] == 0 {
		lengthOffset = 0
	} else if !isKnownType(dir, b[0]) {
		return -1
	}
	if len(b) < lengthOffset+4 {
		return 0
	}
	n := int64(binary.BigEndian.Uint32(b[lengthOffset:]))
	if n < 4 || n > protocolMessageMax {
		return -1
	}
	if isStartup := lengthOffset == 0; isStartup && (n < 8 || n > startupBytesMax) {
		return -1
	}
	return n + int64(lengthOffset)
}

// isKnownType reports whether c is a valid message type in the given direction.
func isKnownType(dir flow.Direction, c byte) bool {
	if dir == flow.ToServer {
		switch c {
		case 'B', 'C', 'D', 'E', 'F', 'H', 'P', 'Q', 'S', 'X', 'c', 'd', 'f', 'p':
			return true
		}
		return false
	}
	switch c {
	case '1', '2', '3', 'A', 'C', 'D', 'E', 'G', 'H', 'I', 'K', 'N', 'R', 'S', 'T', 'V', 'W', 'Z', 'c', 'd', 'n', 's',
		't', 'v':
		return true
	}
	return false
}

// Recognise implements proto.Recogniser. It matches the first message of a client.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	// The message begins with a 32-bit length, whose two high bytes are zero.
	if (len(b) > 0 && b[0] != 0) || (len(b) > 1 && b[1] != 0) {
		return proto.No
	}
	if len(b) < 8 {
		// Wait for more bytes only if one of the flow's two ports is PostgreSQL's.
		if p.Port(5432) {
			return proto.Maybe
		}
		return proto.No
	}
	n := binary.BigEndian.Uint32(b)
	code := binary.BigEndian.Uint32(b[4:])
	// Accept an encryption request, a cancellation, or a version 3 start-up message whose first parameter looks like a
	// name.
	isEncryptionRequest := n == 8 && (code == codeSSL || code == codeGSS)
	isCancellation := n == 16 && code == codeCancel
	isStartup := code>>16 == 3 && n >= 9 && n <= startupBytesMax
	nameFollows := len(b) > 8 && ((b[8] >= 'a' && b[8] <= 'z') || b[8] == '_')
	found := isEncryptionRequest || isCancellation || (isStartup && nameFollows)
	switch {
	case !found:
		return proto.No
	case p.Dir == flow.ToClient:
		// A client's message came from the supposed server, so the flow's client and server are swapped.
		return proto.Reversed
	}
	return proto.Yes
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	consumed := 0
	for {
		f, ok := p.frames.Next(dir, b[consumed:])
		consumed += f.Taken
		if !ok {
			c.Malformed++
			p.reportAnomaly(c, dir, "invalid_length")
			return len(b), proto.Fail
		}
		// The next message is not complete yet.
		if f.Bytes == nil {
			return consumed, proto.Continue
		}
		var verdict proto.Verdict
		if dir == flow.ToServer {
			verdict = p.handleClientMessage(c, f)
		} else {
			verdict = p.handleServerMessage(c, f)
		}
		// A message is complete, so the raw stream up to here can be matched against rules.
		c.Flush[dir] = true
		if verdict != proto.Continue {
			return consumed, verdict
		}
	}
}

// begin starts the transaction of a request that has been read completely, which Requested records. Touch schedules a
// side of the transaction for inspection by the detectors.
func (p *Parser) begin(c *proto.Context, kind Kind, operation string) *Transaction {
	t := &Transaction{Kind: kind, Exchange: database.Exchange{Requested: true}}
	t.User = p.user
	t.Database = p.database
	t.Operation = operation
	if p.hasEvicted {
		t.Anomaly(database.TooManyStatements)
		p.hasEvicted = false
	}
	c.Begin(t)
	t.Touch(flow.ToServer)
	return t
}

func (p *Parser) finish(t *Transaction) {
	if t == nil || t.Over {
		return
	}
	// If the server reported no row count, use the number of DataRow messages.
	if t.DataRows > 0 && !t.HasRows {
		t.AddRows(t.DataRows)
	}
	// Over marks both sides as complete, so both are inspected again.
	t.Over = true
	t.TouchBoth()
}

// reportAnomaly creates a transaction for a message that cannot be parsed. The transaction has only the side dir.
func (p *Parser) reportAnomaly(c *proto.Context, dir flow.Direction, anomaly string) {
	t := &Transaction{Kind: Broken}
	t.User = p.user
	t.Database = p.database
	t.SetOneSide(dir)
	t.Anomaly(anomaly)
	c.Begin(t)
	p.finish(t)
}

// handleClientMessage handles one message from the client. The message types are Query ('Q'), Parse ('P'), Bind ('B'),
// Execute ('E'), Close ('C'), Sync ('S'), FunctionCall ('F') and Terminate ('X'). A start-up message has no type, so it
// begins with the zero high byte of its length.
func (p *Parser) handleClientMessage(c *proto.Context, f wire.Frame) proto.Verdict {
	b := f.Bytes
	if b[0] == 0 {
		return p.handleStartup(c, b)
	}
	// Skip the type byte and the 4-byte length. r.Text reads a NUL-terminated string.
	r := wire.NewReader(b[5:])
	switch b[0] {
	case 'Q':
		t := p.begin(c, Query, "")
		// wire.Keep returns a copy of at most messageMax bytes.
		t.Text, _ = wire.Keep(cutNUL(r.Rest()), messageMax)
		t.SetStatement(t.Text)
		p.addPending(pendingRequest{t, 'Q'})
	case 'P':
		name := boundedString(r.Text())
		text, _ := wire.Keep(readText(&r), messageMax)
		// Running out of bytes is an error only if the message was not truncated at messageMax.
		if r.Short() && !f.Cut() {
			return p.reportMalformed(c, flow.ToServer)
		}
		if p.prepared.Put(name, text) {
			p.hasEvicted = true
		}
		p.unexecutedText = text
		p.hasUnexecuted = true
	case 'B':
		portal := boundedString(r.Text())
		name := boundedString(r.Text())
		if r.Short() && !f.Cut() {
			return p.reportMalformed(c, flow.ToServer)
		}
		if p.portals.Put(portal, p.prepared.Get(name)) {
			p.hasEvicted = true
		}
	case 'E':
		t := p.begin(c, Execution, "")
		t.Text = p.portals.Get(boundedString(r.Text()))
		t.SetStatement(t.Text)
		p.unexecutedText = nil
		p.hasUnexecuted = false
		p.addPending(pendingRequest{t, 'E'})
	case 'C':
		// Close applies to a prepared statement ('S') or to a portal.
		if kind := r.U8(); kind == 'S' {
			p.prepared.Delete(boundedString(r.Text()))
		} else {
			p.portals.Delete(boundedString(r.Text()))
		}
	case 'S':
		p.handleSync(c)
	case 'F':
		t := p.begin(c, Function, "FUNCTION_CALL")
		p.addPending(pendingRequest{t, 'F'})
	case 'X':
		p.finishAll()
	}
	return proto.Continue
}

// handleSync ends a batch. A statement that was parsed but not executed in the batch becomes a Preparation transaction.
func (p *Parser) handleSync(c *proto.Context) {
	if p.hasUnexecuted {
		t := p.begin(c, Preparation, "")
		t.Text = p.unexecutedText
		t.SetStatement(t.Text)
		t.Operation = "PREPARE"
		p.unexecutedText = nil
		p.hasUnexecuted = false
		p.addPending(pendingRequest{t, 'P'})
	}
	p.addPending(pendingRequest{nil, 'S'})
}

func (p *Parser) reportMalformed(c *proto.Context, dir flow.Direction) proto.Verdict {
	c.Malformed++
	name := "malformed_request"
	if dir == flow.ToClient {
		name = "malformed_response"
	}
	p.reportAnomaly(c, dir, name)
	return proto.Continue
}

// addPending queues a request until its response arrives. If the queue is full, the oldest request is finished without
// a response.
func (p *Parser) addPending(request pendingRequest) {
	if len(p.pending) >= 2*pendingMax { // twice, because each Sync takes an entry too
		if t := p.pending[0].tx; t != nil {
			t.Anomaly("too_many_transactions")
			p.finish(t)
		}
		p.pending = append(p.pending[:0], p.pending[1:]...)
	}
	p.pending = append(p.pending, request)
}

func (p *Parser) finishAll() {
	for _, request := range p.pending {
		p.finish(request.tx)
	}
	p.pending = p.pending[:0]
}

func boundedString(b []byte) string { return string(b[:min(len(b), nameMax)]) }

// readText reads up to a NUL, or to the end if the message was truncated before it.
func readText(r *wire.Reader) []byte {
	if b := cutNUL(r.Peek()); len(b) < r.Len() {
		return r.Text()
	}
	return r.Rest()
}

func cutNUL(b []byte) []byte {
	for i, c := range b {
		if c == 0 {
			return b[:i]
		}
	}
	return b
}

// handleStartup handles the client messages that have no type byte.
func (p *Parser) handleStartup(c *proto.Context, b []byte) proto.Verdict {
	r := wire.NewReader(b[4:])
	switch code := r.BE32(); {
	case code == codeSSL, code == codeGSS:
		name := "SSL_REQUEST"
		if code == codeGSS {
			name = "GSSENC_REQUEST"
		}
		p.finish(p.encryption)
		p.encryption = p.begin(c, Encryption, name)
	case code == codeCancel:
		p.finish(p.begin(c, Cancellation, "CANCEL"))
	// The high 16 bits are the major protocol version.
	case code>>16 == codeVersion3>>16:
		t := p.begin(c, Login, "LOGIN")
		const parametersMax = 64
		for range parametersMax {
			name := r.Text()
			if r.Short() || len(name) == 0 {
				break
			}
			value := boundedString(r.Text())
			switch string(name) {
			case "user":
				p.user = value
			case "database":
				p.database = value
			case "application_name":
				t.Program = value
			}
		}
		if p.database == "" {
			p.database = p.user // the server's default
		}
		t.User = p.user
		t.Database = p.database
		p.finish(p.login)
		p.login = t
	default:
		return p.reportMalformed(c, flow.ToServer)
	}
	return proto.Continue
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	// If the start of the next message is lost, responses can no longer be matched to requests.
	if !p.frames.Gap(dir, rest, n) {
		p.finish(p.login)
		p.finish(p.encryption)
		p.login = nil
		p.encryption = nil
		p.finishAll()
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if dir == flow.ToClient {
		p.finish(p.encryption)
		p.finish(p.login)
		p.finishAll()
	}
}
