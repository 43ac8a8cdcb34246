package sip

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
)

// directionState is the parser state of one direction of a TCP connection.
type directionState struct {
	tx            *Transaction // the message whose body is being read
	bodyRemaining int64        // body bytes still expected
	// how many of the unconsumed bytes were already searched for the empty line that ends the headers
	scanned int
	// outOfSync is set after a gap or an invalid message. Input is then skipped up to the next start line.
	outOfSync bool
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	datagram bool
	dirs     [2]directionState
	logins   *pendingLogins // nil until a request has credentials
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser.
func New(datagram bool) proto.Parser { return &Parser{datagram: datagram} }

// Frames lists the names of the frames, the ranges of the stream that the parser marks for rules to match. It must not
// be modified.
var Frames = []string{
	"pdu", "request.line", "request.headers", "request.body", "response.line", "response.headers", "response.body",
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.datagram {
		p.parseDatagram(c, dir, b)
		return len(b), proto.Continue
	}
	side := &p.dirs[dir]
	consumed := 0
	for consumed < len(b) {
		rest := b[consumed:]
		switch {
		case side.tx != nil:
			n := int(min(int64(len(rest)), side.bodyRemaining))
			side.tx.appendBody(rest[:n])
			side.bodyRemaining -= int64(n)
			if side.bodyRemaining == 0 {
				p.finish(c, dir)
			}
			consumed += n
			continue
		case side.scanned == 0 && (rest[0] == '\r' || rest[0] == '\n'): // keep-alive (RFC 5626 3.5.1)
			consumed++
			continue
		case side.outOfSync:
			consumed += skipToStartLine(rest)
			rest = b[consumed:]
			side.outOfSync = !canBeStartLine(rest)
			if side.outOfSync {
				// Keep an incomplete line for the next call, unless it has grown too long.
				if len(rest) > fieldBytesMax {
					consumed = len(b)
				}
				return consumed, proto.Continue
			}
			continue
		}
		// A new message begins at rest.
		end := findBodyStart(rest, side.scanned)
		if end < 0 {
			side.scanned = len(rest)
			if len(rest) <= headerBytesMax {
				return consumed, proto.Continue // wait for the rest of the headers
			}
			p.reportMalformed(c, dir, "headers_too_long")
			return consumed, proto.Fail
		}
		side.scanned = 0
		if !p.beginMessage(c, dir, rest[:end]) {
			side.outOfSync = true
		}
		consumed += end
	}
	return consumed, proto.Continue
}

// skipToStartLine returns the length of the leading complete lines that cannot start a message.
func skipToStartLine(b []byte) int {
	n := 0
	for {
		i := bytes.IndexByte(b[n:], '\n')
		if i < 0 || canBeStartLine(b[n:n+i]) {
			return n
		}
		n += i + 1
	}
}

// canBeStartLine reports whether b, a line or its prefix, may be a start line.
func canBeStartLine(b []byte) bool {
	if len(b) > headerBytesMax {
		return false
	}
	if line.MatchPrefix(b, "SIP/2.0 ") != proto.No {
		return true
	}
	return line.MatchPrefix(b, methods[:]...) != proto.No
}

// beginMessage parses the start line and headers, and reports whether they are a valid SIP message.
func (p *Parser) beginMessage(c *proto.Context, dir flow.Direction, head []byte) bool {
	t := p.parseHead(c, dir, head)
	if t == nil {
		return false
	}
	side := &p.dirs[dir]
	side.tx, side.bodyRemaining = t, max(t.contentLength(), 0)
	// The declared body length is capped so that it fits in an int.
	t.markFrames(c, head, int(min(side.bodyRemaining, 1<<30)))
	t.progress = InBody
	// Record that the transaction has advanced, so that the rules inspect it.
	t.Touch(dir)
	if side.bodyRemaining == 0 {
		p.finish(c, dir)
	}
	return true
}

// parseHead starts a transaction from a start line and headers. It returns nil if they are not valid SIP. Each message
// is a transaction of its own, so the transaction has only one direction (OneSide), which is recorded in Only.
func (p *Parser) parseHead(c *proto.Context, dir flow.Direction, head []byte) *Transaction {
	t := &Transaction{}
	t.SetOneSide(dir)
	first, rest, _ := bytes.Cut(head, []byte{'\n'})
	if !t.parseStartLine(bytes.TrimRight(first, "\r")) {
		p.reportMalformed(c, dir, "invalid_data")
		return nil
	}
	c.Begin(t)
	t.parseHeaders(rest)
	p.trackLogin(t, dir)
	return t
}

// markFrames marks the frames of a message. bodyLen is the length of the body that follows head.
func (t *Transaction) markFrames(c *proto.Context, head []byte, bodyLen int) {
	if c.Frames == nil {
		return
	}
	prefix := "response."
	if t.Request {
		prefix = "request."
	}
	lineLen := bytes.IndexByte(head, '\n') + 1
	fields := bytes.TrimSuffix(bytes.TrimSuffix(head[lineLen:], []byte{'\n'}), []byte{'\r'})
	c.Frames.Mark("pdu", head, 0, len(head)+bodyLen)
	c.Frames.Mark(prefix+"line", head, 0, lineLen)
	c.Frames.Mark(prefix+"headers", head, lineLen, len(fields))
	c.Frames.Mark(prefix+"body", head, len(head), bodyLen)
}

// reportMalformed records an anomaly in a transaction of its own, for data that is not a SIP message.
func (p *Parser) reportMalformed(c *proto.Context, dir flow.Direction, anomaly string) {
	c.Malformed++
	t := &Transaction{progress: Done}
	t.SetOneSide(dir)
	c.Begin(t)
	t.Anomaly(anomaly)
	t.Touch(dir)
}

// appendBody counts body bytes, and stores them up to storedBodyBytesMax.
func (t *Transaction) appendBody(b []byte) {
	t.BodyBytes += uint64(len(b))
	b = b[:min(len(b), storedBodyBytesMax-len(t.Body))]
	t.Body = append(t.Body, b...)
	t.Touch(t.Only)
}

// finish ends the message of a direction.
func (p *Parser) finish(c *proto.Context, dir flow.Direction) {
	side := &p.dirs[dir]
	if side.tx == nil {
		return
	}
	side.tx.extractSDP()
	side.tx.progress = Done
	side.tx.Touch(dir)
	side.tx = nil
	side.bodyRemaining = 0
}

// parseDatagram parses a UDP datagram, which holds at most one message.
func (p *Parser) parseDatagram(c *proto.Context, dir flow.Direction, b []byte) {
	b = bytes.TrimLeft(b, "\r\n")
	// Ignore keep-alives. Some clients send padding, and others the four bytes "jaK\x00". Anything that is shorter than
	// four bytes without its padding is treated as a keep-alive.
	if len(bytes.Trim(b, "\x00\r\n \t")) < len("jaK\x00") {
		return
	}
	end := findBodyStart(b, 0)
	complete := end >= 0
	if !complete {
		end = len(b)
	}
	t := p.parseHead(c, dir, b[:end])
	if t == nil {
		return
	}
	content := b[end:]
	t.markFrames(c, b[:end], len(content))
	if n := t.contentLength(); !complete || n > int64(len(content)) {
		t.Anomaly("incomplete_data")
	}
	// RFC 3261 18.3 says to discard bytes after the declared length. They are kept here, because Suricata and many
	// phones read them.
	if len(content) > 0 {
		t.appendBody(content)
	}
	p.dirs[dir].tx = t
	p.finish(c, dir)
}

// Gap implements proto.Parser.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, _ []byte, n int64) proto.Verdict {
	side := &p.dirs[dir]
	side.scanned = 0
	if side.tx != nil && n <= side.bodyRemaining {
		side.bodyRemaining -= n
		if side.bodyRemaining == 0 {
			p.finish(c, dir)
		}
		return proto.Continue
	}
	p.finish(c, dir)
	side.outOfSync = true
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	side := &p.dirs[dir]
	if side.tx != nil {
		side.tx.Anomaly("incomplete_data")
		p.finish(c, dir)
		return
	}
	rest = bytes.TrimLeft(rest, "\r\n")
	if !p.datagram && !side.outOfSync && len(rest) > 0 {
		if t := p.parseHead(c, dir, rest); t != nil {
			t.Anomaly("incomplete_data")
			side.tx = t
			p.finish(c, dir)
		}
	}
}

// methods lists the methods of RFC 3261 and its extensions. Read-only.
var methods = [...]string{
	"INVITE ", "REGISTER ", "OPTIONS ", "ACK ", "BYE ",
	"CANCEL ", "SUBSCRIBE ", "NOTIFY ", "MESSAGE ", "PRACK ", "REFER ",
	"UPDATE ", "INFO ", "PUBLISH ",
}

// Recognise is the proto.Recogniser of SIP: a response, or a request whose method, URI or version are SIP's.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if m := line.MatchPrefix(b, "SIP/2.0 "); m != proto.No {
		return m
	}
	m := line.MatchPrefix(b, methods[:]...)
	if m != proto.Yes {
		return m
	}
	first, _, complete := bytes.Cut(b[:min(len(b), proto.DetectBytesMax)], []byte{'\n'})
	first = bytes.ToLower(bytes.TrimSpace(first))
	switch {
	case bytes.Contains(first, []byte(" sip:")), bytes.Contains(first, []byte(" sips:")),
		bytes.HasSuffix(first, []byte(" sip/2.0")):
		return proto.Yes
	case !complete && !p.Datagram:
		return proto.Maybe
	}
	return proto.No
}
