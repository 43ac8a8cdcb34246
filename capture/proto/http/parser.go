package http

import (
	"bytes"
	"slices"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// stage is the parser's state within a message, for one direction.
type stage uint8

const (
	atStart          stage = iota // before a start line
	atHeaders                     // before the end of the header block
	inSizedBody                   // in a body of known length
	inBodyUntilClose              // in a body that ends with the connection
	atChunk                       // before a chunk-size line
	atData                        // in a chunk
	atDataEnd                     // before the line end that follows a chunk
	atTrailer                     // before the end of the trailer
	atLost                        // after a gap, searching for a start line
	// after a request line without a protocol; the next bytes decide whether headers follow
	afterBareRequestLine
	// directly after a message; either the next message follows, or more body than was declared
	afterMessage
	atHeadlessBody // in a body without a header, until something resembling a response arrives
)

// directionState is the parser's state for one direction.
type directionState struct {
	stage          stage
	tx             *Transaction
	left           int64 // bytes left of the body or chunk
	scanned        int   // number of unconsumed bytes that were already searched for the end of the line or block
	body           body
	truncated      bool // the message ended prematurely
	midLine        bool // the next bytes continue a line that is not a request
	expectRejected bool // a request with Expect: 100-continue was rejected, so its body may never arrive
}

// pendingRequest is a request that awaits its response.
type pendingRequest struct {
	tx     *Transaction // nil if Forget has evicted the transaction to free memory
	method string       // kept after eviction, because it determines how the response is parsed
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	limits     *Limits
	shared     *workerState
	sides      [2]directionState
	waiting    []pendingRequest // requests without a response yet, oldest first
	holdClient bool             // the last request asked for a protocol switch, so client bytes wait for the response
	sawRequest bool             // a request has been read
	tunnel     bool             // the server accepted CONNECT or an upgrade
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser factory with these limits. All parsers from one factory belong to one worker.
func New(l Limits) func(datagram bool) proto.Parser {
	l.setDefaults()
	shared := &workerState{limits: l}
	return func(bool) proto.Parser { return &Parser{limits: &shared.limits, shared: shared} }
}

// Frames lists the names of the frames that the parser marks, indexed by direction. A frame is a named byte range of
// the stream that rules can inspect. The list must not be modified.
var Frames = []string{"request", "response"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	done, side := 0, &p.sides[dir]
	for done < len(b) && !p.mustHold(dir, b[done:]) {
		prevStage, prevTx := side.stage, side.tx
		n, v := p.step(c, dir, b[done:])
		if c.Frames != nil && side.tx != prevTx {
			side.markFrame(c.Frames, Frames[dir], b[done:], n)
		}
		done += n
		if v != proto.Continue {
			return done, v
		}
		if n == 0 && side.stage == prevStage {
			break
		}
	}
	// The input ends exactly where the message does, so complete the message now. At afterBareRequestLine, the message
	// is an HTTP/0.9 request, which consists of the request line alone.
	if done == len(b) && (side.stage == afterMessage || side.stage == afterBareRequestLine) {
		c.Frames.Close(Frames[dir], b, done)
		return done, p.complete(c, dir)
	}
	return done, proto.Continue
}

// markFrame records that a message has begun or ended within the first n bytes of b.
func (s *directionState) markFrame(frames *proto.Framer, name string, b []byte, n int) {
	if s.tx == nil {
		frames.Close(name, b, n)
		return
	}
	frames.Close(name, b, 0) // close a frame whose end was lost
	frames.Open(name, b, 0)
}

// mustHold reports whether client bytes must wait for the response to a requested protocol switch. Bytes that start a
// request do not wait: the client is continuing in HTTP, and if only its side is captured no response would ever
// arrive.
func (p *Parser) mustHold(dir flow.Direction, b []byte) bool {
	if dir == flow.ToServer && p.holdClient {
		p.holdClient = requestLike(b) != proto.Yes
		return p.holdClient
	}
	return false
}

// step consumes the bytes of the current stage and returns their number. Zero means that more input is needed, unless
// the stage changed, in which case the next stage consumes.
func (p *Parser) step(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	side := &p.sides[dir]
	switch side.stage {
	case atStart, atLost:
		return p.startLine(c, dir, b)
	case atHeaders, atTrailer:
		return p.headers(c, dir, b)
	case afterMessage, atHeadlessBody:
		return p.readTrailing(c, dir, b)
	case inSizedBody, atData:
		// After a rejection, the client may skip the body and send its next request instead.
		if side.expectRejected && p.isBodySkipped(b) {
			return 0, p.complete(c, dir)
		}
		n := int(min(int64(len(b)), side.left))
		side.body.write(c, b[:n])
		side.left -= int64(n)
		side.tx.Touch(dir) // marks this direction for inspection
		if side.left == 0 {
			if side.stage == atData {
				side.stage = atDataEnd
			} else {
				side.stage = afterMessage
			}
		}
		return n, proto.Continue
	case inBodyUntilClose:
		side.body.write(c, b)
		side.tx.Touch(dir)
		return len(b), proto.Continue
	case atDataEnd:
		return p.chunkEnd(dir, b)
	case afterBareRequestLine:
		return p.handleMissingProtocol(c, b)
	}
	return p.chunkSize(c, dir, b)
}

// startLine reads a request or status line.
func (p *Parser) startLine(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	side := &p.sides[dir]
	if side.scanned == 0 {
		if n := emptyLines(b); n > 0 {
			return n, proto.Continue
		}
	}
	i := bytes.IndexByte(b[min(side.scanned, len(b)):], '\n')
	if i < 0 {
		side.scanned = len(b)
		// Wait for the rest of the line, unless it is too long or is server data that cannot be a status line.
		//
		// startsResponse is a lenient check that accepts "http" in any case, as clients do. responseLike, used below,
		// is the strict check.
		if len(b) <= p.limits.HeaderBytesMax {
			mayBeStartLine := side.stage == atLost || dir == flow.ToServer || startsResponse(b)
			if mayBeStartLine {
				return 0, proto.Continue
			}
		}
		if side.stage == atLost || dir == flow.ToClient {
			side.scanned = 0
			return len(b), p.handleNonResponse(c, dir, b)
		}
		// The start of the line is still parsed, so that padding does not hide an exploit in it.
		p.parseRequestLine(c, bytes.Clone(b[:p.limits.HeaderBytesMax]))
		side.tx.Anomaly("request_field_too_long")
		p.abandon(c, dir, nil)
		return 0, proto.Fail
	}
	n := side.scanned + i + 1
	side.scanned = 0
	line := bytes.TrimRight(b[:n-1], "\r")
	if side.stage == atLost {
		// After a gap, skip lines until one looks like a start line.
		var isStartLine bool
		if dir == flow.ToServer {
			isStartLine = !side.midLine && requestLike(line) != proto.No
		} else {
			isStartLine = responseLike(line) == proto.Yes
		}
		if !isStartLine {
			side.midLine = false
			return n, proto.Continue
		}
	}
	if dir == flow.ToServer {
		return n, p.parseRequestLine(c, bytes.Clone(line))
	}
	if !startsResponse(line) {
		// Clients skip a stray line before the response. Skip it if it is very short, or if the next line begins with
		// the H of "HTTP".
		responseFollows := n < len(b) && b[n] == 'H'
		if len(line) <= 2 || responseFollows {
			return n, proto.Continue
		}
		return len(b), p.handleNonResponse(c, dir, b)
	}
	return n, p.parseStatusLine(c, bytes.Clone(line))
}

// handleMissingProtocol inspects the bytes after a request line without a protocol, which are either another request or
// headers.
func (p *Parser) handleMissingProtocol(c *proto.Context, b []byte) (int, proto.Verdict) {
	side := &p.sides[flow.ToServer]
	if n := emptyLines(b); n > 0 {
		p.complete(c, flow.ToServer)
		return n, proto.Continue
	}
	side.tx.Anomaly("request_line_missing_protocol")
	side.stage = atHeaders
	return p.headers(c, flow.ToServer, b)
}

// handleNonResponse handles server bytes that do not start a response: the body of an HTTP/0.9 response, or noise.
func (p *Parser) handleNonResponse(c *proto.Context, dir flow.Direction, b []byte) proto.Verdict {
	side := &p.sides[dir]
	if side.stage == atLost || dir == flow.ToServer {
		return proto.Continue
	}
	t := p.begin(c, dir)
	t.Response.ContentLength = -1 // no length is declared
	// A response without a status line is valid only after an HTTP/0.9 request, which names no protocol.
	if !t.RequestSeen || t.Request.Protocol != nil {
		t.Anomaly("response_invalid_protocol")
	}
	t.advance(dir, InBody)
	side.body.start(t, dir, p.shared)
	side.body.write(c, b)
	side.stage = atHeadlessBody
	if t.RequestSeen && t.Request.Protocol == nil {
		side.stage = inBodyUntilClose
	}
	return proto.Continue
}

// emptyLines counts the bytes of empty lines in front of a start line (RFC 9112 2.2).
func emptyLines(b []byte) int {
	n := 0
	for range emptyLinesMax {
		switch {
		case hasPrefix(b[n:], "\r\n"):
			n += 2
		case hasPrefix(b[n:], "\n"):
			n++
		default:
			return n
		}
	}
	return n
}

// begin starts the message of a direction: a new transaction for a request, the oldest waiting one for a response.
func (p *Parser) begin(c *proto.Context, dir flow.Direction) *Transaction {
	side := &p.sides[dir]
	if dir == flow.ToClient && len(p.waiting) > 0 {
		w := &p.waiting[0]
		if w.tx == nil {
			// The request's transaction was evicted, so create a new one from its method.
			w.tx = &Transaction{RequestSeen: true, progress: [2]int{Done, NotStarted}}
			w.tx.Request.Method = []byte(w.method)
			w.tx.Request.ContentLength = -1
			c.Begin(w.tx)
		}
		side.tx = w.tx
		side.tx.ResponseSeen = true
		return side.tx
	}
	t := &Transaction{}
	t.Request.ContentLength = -1
	t.Response.ContentLength = -1
	c.Begin(t)
	side.tx = t
	if dir == flow.ToServer {
		t.RequestSeen = true
		p.sawRequest = true
		if len(p.waiting) >= waitingMax {
			p.waiting = slices.Delete(p.waiting, 0, 1)
		}
		p.waiting = append(p.waiting, pendingRequest{tx: t})
		return t
	}
	// No request awaits this response, so the response gets a transaction without a request.
	t.ResponseSeen = true
	t.Anomaly("unable_to_match_response_to_request")
	p.waiting = append(p.waiting, pendingRequest{tx: t}) // listed like any other transaction, until complete removes it
	t.progress[flow.ToServer] = Done
	t.Touch(flow.ToServer)
	return t
}

// headers reads a header block or a trailer once it is whole.
func (p *Parser) headers(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	side := &p.sides[dir]
	n := headersEnd(b, side.scanned)
	if n < 0 {
		side.scanned = len(b)
		if len(b) <= p.limits.HeaderBytesMax {
			return 0, proto.Continue
		}
		side.tx.Anomaly(sideName(dir) + "_field_too_long")
		side.tx.Touch(dir)
		return 0, proto.Fail
	}
	side.scanned = 0
	if side.stage == atTrailer {
		side.tx.addTrailers(dir, bytes.Clone(b[:n]), p.limits)
		side.stage = afterMessage
		return n, proto.Continue
	}
	side.tx.parseHeaders(dir, bytes.Clone(b[:n]), p.limits)
	if dir == flow.ToServer {
		return n, p.finishRequestHeaders(c)
	}
	return n, p.responseHeaders(c)
}

// complete ends the current message of a direction, and prepares that direction for the next message. It returns
// proto.Restart if a tunnel follows, so that the tunnel's protocol is detected.
func (p *Parser) complete(c *proto.Context, dir flow.Direction) proto.Verdict {
	side := &p.sides[dir]
	t := side.tx
	side.body.finish(c, !side.truncated)
	// Anomalies in the host name are raised only for a complete request.
	if dir == flow.ToServer && !side.truncated {
		for _, name := range t.hostAnomalies {
			t.Anomaly(name)
		}
	}
	side.truncated = false
	side.expectRejected = false
	side.stage = atStart
	side.tx = nil
	side.scanned = 0
	// The rest of the current line is not a request, so skip ahead to the next start line.
	if side.midLine {
		side.stage = atLost
	}
	t.Side(dir).Body.Done = true
	t.advance(dir, Done)
	// Flush asks the caller to match the raw stream, up to the end of this message, against the rules' patterns.
	c.Flush[dir] = true
	if dir == flow.ToServer {
		p.holdClient = t.requestsSwitch()
		return proto.Continue
	}
	p.holdClient = false
	for i, w := range p.waiting {
		if w.tx == t {
			p.waiting = slices.Delete(p.waiting, i, i+1) // clears the last slot, which would keep t alive
			break
		}
	}
	if p.tunnel {
		t.setNextProtocol(c)
		return proto.Restart
	}
	return proto.Continue
}

// Forget implements proto.Forgetter. For a request that awaits its response only the method is kept, which is needed to
// parse the response.
func (p *Parser) Forget(tx proto.Transaction) bool {
	t, ok := tx.(*Transaction)
	if !ok || t == p.sides[flow.ToServer].tx || t == p.sides[flow.ToClient].tx {
		return false
	}
	for i, w := range p.waiting {
		if w.tx == t {
			p.waiting[i] = pendingRequest{method: methodName(t.Request.Method)}
		}
	}
	return true
}

// methodName returns HEAD or CONNECT if b is one of them, because these methods change how the response is parsed. It
// returns GET for any other method.
func methodName(b []byte) string {
	for _, m := range [...]string{"HEAD", "CONNECT"} {
		if string(b) == m {
			return m
		}
	}
	return "GET"
}

// advance raises the progress of a direction and marks it for inspection.
func (t *Transaction) advance(dir flow.Direction, to int) {
	t.progress[dir] = max(t.progress[dir], to)
	t.Touch(dir)
}

// Gap implements proto.Parser. n bytes were lost after rest, the bytes that Data left unconsumed. If the gap lies
// within a body, parsing continues. Otherwise the parser abandons the message and searches for the next start line.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	side := &p.sides[dir]
	if side.tx == nil {
		side.stage = atLost
		side.scanned = 0
		return proto.Continue
	}
	m := side.tx.Side(dir)
	m.Gap = true
	switch {
	case side.stage == inBodyUntilClose:
		side.body.gap(n)
	case (side.stage == inSizedBody || side.stage == atData) && n < side.left:
		side.left -= n
		side.body.gap(n)
	case side.stage == inSizedBody && n == side.left:
		side.body.gap(n)
		return p.complete(c, dir)
	default:
		p.abandon(c, dir, rest)
		side.stage = atLost
	}
	return proto.Continue
}

// abandon ends a message that will not be completed, keeping the part received so far.
func (p *Parser) abandon(c *proto.Context, dir flow.Direction, rest []byte) {
	side := &p.sides[dir]
	t := side.tx
	if t == nil {
		return
	}
	if side.stage == atHeaders && len(rest) > 0 {
		t.parseHeaders(dir, bytes.Clone(rest), p.limits)
		t.resolveHost(dir, c.Flow.Server.Port())
	}
	if side.stage == atChunk && len(rest) > 0 {
		side.body.write(c, rest) // an unterminated size line: the body is not really chunked
	}
	// A body without a declared length ends wherever the data ends, so it is not truncated.
	side.truncated = side.stage != inBodyUntilClose && side.stage != atHeadlessBody
	if side.truncated && side.stage != atHeaders {
		t.Side(dir).Body.Truncated = true
	}
	p.complete(c, dir)
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	side := &p.sides[dir]
	switch {
	case side.tx != nil:
		p.abandon(c, dir, rest)
	case side.stage == atStart && len(rest) > 0:
		p.lastLine(c, dir, rest)
	}
	if dir == flow.ToClient {
		// The pending requests will never get a response.
		for _, w := range p.waiting {
			if t := w.tx; t != nil && t.progress[flow.ToClient] == NotStarted {
				t.advance(flow.ToClient, Done)
			}
		}
		p.waiting = nil
	}
}

// lastLine reads a start line that has no line end.
func (p *Parser) lastLine(c *proto.Context, dir flow.Direction, rest []byte) {
	line := bytes.Clone(bytes.TrimRight(rest, "\r"))
	if dir == flow.ToServer {
		// Ignore leftover bytes that do not look like a request, unless they are all that the client sent.
		if p.sawRequest && requestLike(line) == proto.No {
			return
		}
		p.parseRequestLine(c, line)
		if t := p.sides[dir].tx; t != nil {
			t.Anomaly("request_line_incomplete")
		}
	} else {
		if !startsResponse(line) {
			p.handleNonResponse(c, dir, rest)
		} else {
			p.parseStatusLine(c, line)
		}
	}
	p.abandon(c, dir, nil)
}
