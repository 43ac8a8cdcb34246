package ldap

import (
	"errors"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/ber"
)

// Parser parses one flow. It implements proto.Parser.
type Parser struct {
	datagram bool
	// pending holds the requests that await their final response, oldest first.
	pending []*Transaction
	// usage counts the data that the unfinished transactions hold, so that it can be limited. Each transaction charges
	// it through its budget.
	usage flowUsage
	// bytesToSkip is, for each direction, the number of coming bytes that are ignored, such as the rest of an oversized
	// message.
	bytesToSkip [2]int
	// lost is set for a direction whose message boundary is unknown, as after a gap.
	lost      [2]bool
	encrypted bool // a SASL security layer encrypts the rest of the flow
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser.
func New(datagram bool) proto.Parser { return &Parser{datagram: datagram} }

// Recognise is the proto.Recogniser of LDAP. It matches a sequence of a message ID and a known operation, with
// consistent lengths. If TCP data is too short to decide, it waits for more only on the ports of LDAP (389) and of the
// Global Catalog (3268).
func Recognise(p *proto.Probe) proto.Match {
	op, ok, needMore := parseHeader(p.Data)
	switch {
	case needMore && !p.Datagram && (p.Port(389) || p.Port(3268)):
		return proto.Maybe
	case !ok:
		return proto.No
	}
	// A request to the client, or a response to the server, means that the flow's sides are swapped.
	if request, _ := isRequest(op); request == (p.Dir == flow.ToClient) {
		return proto.Reversed
	}
	return proto.Yes
}

// parseHeader checks the start of a message and returns its operation. needMore is true if b is too short to decide.
func parseHeader(b []byte) (op uint32, ok, needMore bool) {
	// ber.Head returns an element's header and its total size, which is -1 for an indefinite length. It is called three
	// times here: for the whole message, for the message ID, and for the operation.
	e, size, err := ber.Head(b)
	if err != nil {
		return 0, false, errors.Is(err, ber.ErrShort) && (len(b) == 0 || b[0] == ber.Sequence)
	}
	if e.ID != ber.Sequence || size < 0 || size > 1<<24 {
		return 0, false, false
	}
	total, at := size, e.Header
	id, size, err := ber.Head(b[at:])
	if err != nil {
		return 0, false, errors.Is(err, ber.ErrShort)
	}
	// The message ID is an integer of 3 to 7 bytes, including its tag and length.
	if id.ID != ber.Integer || size < 3 || size > 7 || at+size > total {
		return 0, false, false
	}
	at += size
	if at >= len(b) {
		return 0, false, true
	}
	operation, size, err := ber.Head(b[at:])
	if err != nil {
		return 0, false, errors.Is(err, ber.ErrShort)
	}
	_, known := isRequest(operation.Tag)
	primitive := operation.Tag == UnbindRequest || operation.Tag == DelRequest || operation.Tag == AbandonRequest
	// The operation must have an application tag, be primitive or constructed as its type requires, and fit in the
	// message.
	isApplicationTag := operation.ID&0xc0 == 0x40
	hasRequiredForm := operation.Constructed() != primitive
	if !known || !isApplicationTag || !hasRequiredForm || size < 0 || at+size > total {
		return 0, false, false
	}
	at += size
	if at < len(b) && at < total && b[at] != ber.Explicit(0) { // only controls may follow
		return 0, false, false
	}
	return operation.Tag, true, false
}

// Frames lists the names of the frames that the parser marks. A frame is a range of a flow's bytes that rules can
// inspect, and a "pdu" is one whole LDAP message. The list is read-only.
var Frames = []string{"pdu"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	consumed := 0
	for consumed < len(b) {
		rest := b[consumed:]
		if p.bytesToSkip[dir] > 0 {
			n := min(p.bytesToSkip[dir], len(rest))
			p.bytesToSkip[dir] -= n
			consumed += n
			continue
		}
		// The message boundary is unknown. Discard the data unless it begins an LDAP message or a SASL buffer.
		if p.lost[dir] {
			if _, ok, _ := parseHeader(rest); !ok {
				if _, ok, _ := parseSASLHeader(rest); !ok {
					return len(b), proto.Continue
				}
			}
			p.lost[dir] = false
		}
		// Data that does not begin an LDAP message can only be a buffer of a SASL security layer.
		if rest[0] != ber.Sequence {
			n, verdict, ok := p.parseSASLBuffer(c, dir, rest)
			if !ok || p.datagram {
				p.reportInvalid(c, dir, "invalid_data")
				p.lost[dir] = true
				return len(b), proto.Continue
			}
			// n is 0 if the buffer is incomplete, and more input is needed.
			if n == 0 || verdict != proto.Continue {
				return consumed + n, verdict
			}
			consumed += n
			continue
		}
		size, err := ber.Size(rest)
		switch {
		case errors.Is(err, ber.ErrShort) && !p.datagram && len(rest) < messageMax:
			return consumed, proto.Continue
		case err != nil:
			p.reportInvalid(c, dir, "invalid_data")
			p.lost[dir] = true
			return len(b), proto.Continue
		case size > messageMax:
			p.reportInvalid(c, dir, "invalid_data")
			p.bytesToSkip[dir] = size
			continue
		case size > len(rest):
			if p.datagram {
				p.reportInvalid(c, dir, "incomplete_data")
				return len(b), proto.Continue
			}
			return consumed, proto.Continue
		}
		v := p.parseMessage(c, dir, rest[:size])
		consumed += size
		if v != proto.Continue {
			return consumed, v
		}
	}
	return consumed, proto.Continue
}

// reportInvalid creates a transaction that carries only the given anomaly. OneSide and Only say that it has data in
// direction dir only, and Touch schedules it for inspection. The field done marks each direction as complete.
func (p *Parser) reportInvalid(c *proto.Context, dir flow.Direction, anomaly string) {
	c.Malformed++
	t := &Transaction{done: [2]bool{true, true}}
	t.SetOneSide(dir)
	t.Anomaly(anomaly)
	c.Begin(t)
	t.Touch(dir)
}

func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, b []byte) proto.Verdict {
	c.Frames.Mark("pdu", b, 0, len(b))
	id, op, err := parseEnvelope(b)
	if err != nil {
		p.reportInvalid(c, dir, "invalid_data")
		return proto.Continue
	}
	if request, _ := isRequest(op.Tag); request {
		p.handleRequest(c, dir, id, &op)
		return proto.Continue
	}
	return p.handleResponse(c, dir, id, &op)
}

func (p *Parser) handleRequest(c *proto.Context, dir flow.Direction, id uint64, op *ber.Element) {
	t := &Transaction{Request: &Request{ID: id}, budget: budget{flow: &p.usage}}
	if !t.Request.parse(op, &t.budget) {
		c.Malformed++
		t.Anomaly("invalid_data")
	}
	c.Begin(t)
	t.done[dir] = true
	t.Touch(dir)
	if t.Request.Op == UnbindRequest || t.Request.Op == AbandonRequest { // these have no response
		t.done[dir.Other()] = true
		t.Touch(dir.Other())
		p.releaseUsage(t)
		return
	}
	if len(p.pending) >= pendingMax {
		old := p.pending[0]
		p.pending = append(p.pending[:0], p.pending[1:]...)
		old.Anomaly("too_many_transactions")
		old.finish()
		p.releaseUsage(old)
	}
	p.pending = append(p.pending, t)
}

func (p *Parser) handleResponse(c *proto.Context, dir flow.Direction, id uint64, op *ber.Element) proto.Verdict {
	// Find the pending request with this message ID. If there is none, pendingIndex stays -1, and the response gets a
	// transaction of its own.
	var t *Transaction
	pendingIndex := -1
	for i, pending := range p.pending {
		if pending.Request.ID == id {
			t, pendingIndex = pending, i
		}
	}
	if t == nil {
		t = &Transaction{budget: budget{flow: &p.usage}}
		t.SetOneSide(dir)
		t.done[dir.Other()] = true
		if id != 0 && op.Tag != ExtendedResponse { // an unsolicited notification (RFC 4511 4.4) needs no request
			t.Anomaly("request_not_found")
		}
		c.Begin(t)
	}
	var r Response
	r.ID = id
	if !r.parse(op, &t.budget) {
		c.Malformed++
		t.Anomaly("invalid_data")
	}
	// Count includes every response, but only a limited number of them are kept.
	t.Count++
	if len(t.Responses) < responsesMax && p.usage.responses < flowResponsesMax {
		t.Responses = append(t.Responses, r)
		p.usage.responses++
	}
	verdict := proto.Continue
	// Any response other than these three ends its transaction, as does any response without a request.
	moreFollow := r.Op == SearchEntry || r.Op == SearchReference || r.Op == Intermediate
	if !moreFollow || t.Request == nil {
		t.done[dir] = true
		p.releaseUsage(t)
		if pendingIndex >= 0 {
			p.pending = append(p.pending[:pendingIndex], p.pending[pendingIndex+1:]...)
		}
		verdict = p.checkStartTLS(c, t, &r)
	}
	t.Touch(dir)
	return verdict
}

// releaseUsage subtracts a finished transaction from the flow's usage.
func (p *Parser) releaseUsage(t *Transaction) {
	p.usage.bytes -= t.budget.bytes
	p.usage.responses -= len(t.Responses)
}

// checkStartTLS switches the flow to TLS if the final response r accepts a StartTLS request.
func (p *Parser) checkStartTLS(c *proto.Context, t *Transaction, r *Response) proto.Verdict {
	const resultSuccess = 0
	if t.Request == nil || r.Result != resultSuccess {
		return proto.Continue
	}
	if t.Request.Op == ExtendedRequest && string(t.Request.Name) == startTLSOID && r.Op == ExtendedResponse &&
		!p.datagram {
		t.StartTLS = true
		c.Next = flow.AppTLS
		return proto.Restart
	}
	return proto.Continue
}

// Gap implements proto.Parser. n bytes were lost after rest, the bytes that Data has left unconsumed.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	// If the gap falls within a message of known length, skip the rest of that message. Otherwise the message boundary
	// is lost.
	if p.bytesToSkip[dir] == 0 && len(rest) > 0 {
		if _, size, err := ber.Head(rest); err == nil && size > 0 && size <= messageMax {
			p.bytesToSkip[dir] = size
			// The part of the message that is in rest is not passed again, so it counts as lost too.
			n += int64(len(rest))
		}
	}
	if n <= int64(p.bytesToSkip[dir]) {
		p.bytesToSkip[dir] -= int(n)
		return proto.Continue
	}
	p.bytesToSkip[dir], p.lost[dir] = 0, true
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, _ flow.Direction, _ []byte) {
	for _, t := range p.pending {
		t.finish()
	}
	p.pending = nil
}
