package mongodb

import (
	"math"
	"strconv"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
	"fengsui/capture/proto/wire"
)

// These are the progress values of one direction of a transaction.
const (
	NotStarted = iota
	Done
)

// pendingRequestsMax limits the requests of one flow that await a reply.
const pendingRequestsMax = 256

// Transaction is one command with its reply.
type Transaction struct {
	proto.State
	database.Access
	Mechanism  string // authentication mechanism
	Compressed string // the command's compressor; empty if uncompressed
	login      string // the user who is authenticating
	loggedIn   bool   // the reply completed the authentication
	done       bool
}

var _ proto.Transaction = (*Transaction)(nil)

// Anomalies lists the app-layer events that the parser raises. Read-only.
var Anomalies = []string{"malformed_request", "malformed_response", "too_many_transactions"}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "mongodb" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int {
	if dir == flow.ToServer || t.done {
		return Done
	}
	return NotStarted
}

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return dir == flow.ToServer || t.done }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	t.Access.Event(e)
	e.Str(event.DBAuthMethod, t.Mechanism)
	if t.Compressed != "" {
		e.Bool(event.DBCompressed, true)
	}
	login.Attempt{Result: t.loginResult()}.Report(e)
}

// Parser parses one flow. It implements proto.Parser.
type Parser struct {
	frames          wire.Frames
	user            string                  // the authenticated user
	pendingUser     string                  // user of the SASL exchange in progress
	pendingRequests map[uint32]*Transaction // requests that await a reply, by request ID
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. Its argument, which reports whether the flow consists of datagrams, is ignored. The Sync
// callback recognises the start of a message after a gap in the stream.
func New(bool) proto.Parser {
	return &Parser{
		pendingRequests: map[uint32]*Transaction{},
		frames: wire.Frames{Max: keptMessageMax, Size: messageSize, Sync: func(_ flow.Direction, b []byte) bool {
			return len(b) >= headerBytes && parseHeader(b).isPlausible()
		}},
	}
}

// messageSize returns the size of the message that begins at b. It returns 0 if more bytes are needed, and -1 if b does
// not begin a message.
func messageSize(_ flow.Direction, b []byte) int64 {
	if len(b) < headerBytes {
		return 0
	}
	h := parseHeader(b)
	if !h.isPlausible() {
		return -1
	}
	return int64(h.size)
}

// Recognise is the proto.Recogniser of MongoDB. It matches the header of a client message that can start a session.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	// b[3] is the high byte of the message size, which is at most about 48 MiB.
	sizeTooLarge := len(b) > 3 && b[3] > 3
	if p.Dir == flow.ToClient || sizeTooLarge {
		return proto.No
	}
	if len(b) < headerBytes {
		// The header is incomplete. Wait for more data only if either end of the flow uses MongoDB's default port.
		if p.Port(27017) {
			return proto.Maybe
		}
		return proto.No
	}
	h := parseHeader(b)
	const shortestMessage = 26 // an OP_MSG
	// In a request, responseTo is 0 or -1.
	isRequest := h.op != opReply && (h.responseTo == 0 || h.responseTo == math.MaxUint32)
	if h.size < shortestMessage || !h.isPlausible() || !isRequest {
		return proto.No
	}
	return proto.Yes
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	consumed := 0
	for {
		// f.Taken is the number of input bytes that Next has consumed. f.Bytes is nil if no message is ready yet.
		f, ok := p.frames.Next(dir, b[consumed:])
		consumed += f.Taken
		if !ok {
			c.Malformed++
			return len(b), proto.Fail
		}
		if f.Bytes == nil {
			return consumed, proto.Continue
		}
		p.parseMessage(c, dir, f)
		// The message is complete, so ask for pattern matching of the stream up to here.
		c.Flush[dir] = true
	}
}

func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, f wire.Frame) {
	h := parseHeader(f.Bytes)
	body := f.Bytes[headerBytes:]
	compression := ""
	// The body is unreadable only if it is compressed and cannot be decompressed.
	bodyReadable := true
	if h.op == opCompressed {
		h.op, body, compression, bodyReadable = decompress(body)
	}
	if dir == flow.ToServer {
		// Cut reports whether the message was truncated to keptMessageMax.
		p.handleRequest(c, h, body, compression, bodyReadable, f.Cut())
		return
	}
	t := p.pendingRequests[h.responseTo]
	if t == nil {
		return
	}
	t.Touch(flow.ToClient) // schedules this side of the transaction for inspection
	result, ok := parseReply(h.op, body)
	switch {
	case !bodyReadable:
		// The reply's outcome is unknown, but the reply does not count as malformed.
	case !ok:
		c.Malformed++
		t.Anomaly("malformed_response")
	default:
		p.applyReply(t, &result)
	}
	// If moreReplies is set, the server will send further replies to the same request.
	if !result.moreReplies {
		delete(p.pendingRequests, h.responseTo)
		p.finish(t)
	}
}

func (p *Parser) handleRequest(
	c *proto.Context, h header, body []byte, compression string, bodyReadable, truncated bool,
) {
	t := &Transaction{Compressed: compression}
	t.User = p.user
	req, ok := parseRequest(h.op, body, database.StatementMax)
	switch {
	case !bodyReadable:
		t.Operation = "compressed with " + compression
	case !ok:
		c.Malformed++
		t.Anomaly("malformed_request")
	default:
		t.Database = req.database
		t.Mechanism = req.mechanism
		t.login = req.user
		t.SetCommand(req.name, req.text)
		t.Cut = t.Cut || truncated // t.Cut marks the recorded statement as truncated
		if req.collection != "" {
			t.Objects = []string{req.collection}
		}
		if req.user != "" {
			p.pendingUser = req.user
			t.User = req.user
		} else if strings.EqualFold(req.name, "saslContinue") {
			t.User = p.pendingUser
			t.login = p.pendingUser
		}
	}
	c.Begin(t)
	t.Touch(flow.ToServer)
	if req.noReply {
		p.finish(t)
		return
	}
	// If the client reuses a request ID, the earlier request ends without a reply.
	if old := p.pendingRequests[h.id]; old != nil {
		p.finish(old)
	} else if len(p.pendingRequests) >= pendingRequestsMax {
		t.Anomaly("too_many_transactions")
		p.finish(t)
		return
	}
	p.pendingRequests[h.id] = t
}

func (p *Parser) applyReply(t *Transaction, result *reply) {
	if result.hasRows {
		t.AddRows(result.rows)
	}
	if result.failed {
		code := ""
		if result.code != 0 {
			code = strconv.FormatInt(result.code, 10)
		}
		t.Fail(code, []byte(result.errorText))
		return
	}
	t.Succeed()
	if t.login != "" && (result.saslDone || t.Operation == "authenticate") {
		p.user = t.login
		t.loggedIn = true
	}
}

func (p *Parser) finish(t *Transaction) {
	t.done = true
	t.Touch(flow.ToClient)
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	p.frames.Gap(dir, rest, n)
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if dir == flow.ToClient {
		for id, t := range p.pendingRequests {
			p.finish(t)
			delete(p.pendingRequests, id)
		}
	}
}
