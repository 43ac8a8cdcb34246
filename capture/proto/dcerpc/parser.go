package dcerpc

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Anomalies lists the names that Transaction.Anomalies can hold, as used by app-layer-event:dcerpc. It is read-only.
var Anomalies = []string{"malformed_data"}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	connectionless bool
	association    Association       // parses the PDUs of the connection and groups them into calls
	open           []*Transaction    // transactions whose request or response is still incomplete
	answered       []datagramCallKey // recently answered connectionless calls
	outOfSync      [2]bool           // by direction: a gap or a malformed PDU has hidden the start of the next PDU
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser.
func New(datagram bool) proto.Parser { return &Parser{connectionless: datagram} }

// Frames lists the names of the frames that the parser marks. It is read-only.
var Frames = []string{"pdu", "hdr", "data"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.connectionless {
		p.parseDatagram(c, dir, b)
		return len(b), proto.Continue
	}
	if p.outOfSync[dir] {
		// Discard data until it begins with a plausible PDU header.
		if !Plausible(b) || len(b) < headerBytes {
			return len(b), proto.Continue
		}
		p.outOfSync[dir] = false
	}
	visit := func(call *Call, dir flow.Direction, isNew bool) { p.handlePDU(c, call, dir, isNew) }
	consumed := 0
	malformedBefore := p.association.Malformed
	for len(b) > consumed {
		n, ok := p.association.parseNextPDU(dir, b[consumed:], visit)
		if !ok {
			c.Malformed++
			p.outOfSync[dir] = true // a later segment may begin with a header
			if len(p.open) > 0 {
				t := p.open[len(p.open)-1]
				t.Anomaly("malformed_data")
				t.Touch(dir)
			}
			return len(b), proto.Continue
		}
		// The next PDU is incomplete, so wait for more data.
		if n == 0 {
			break
		}
		// Mark three frames for rules: the whole PDU of n bytes, its header, and the data after the header.
		c.Frames.Record("pdu", "hdr", "data", b[consumed:], headerBytes, n)
		consumed += n
	}
	c.Malformed += p.association.Malformed - malformedBefore
	return consumed, proto.Continue
}

// handlePDU updates the transaction of a call after one of its PDUs was parsed. isNew is true for the call's first PDU.
// The transaction is attached to the call in call.Owner.
//
// A transaction has one side for each direction. Touch records that a side has changed, so that it is inspected again.
// The method end closes a side that is still incomplete, and has no effect on a complete side.
func (p *Parser) handlePDU(c *proto.Context, call *Call, dir flow.Direction, isNew bool) {
	t, _ := call.Owner.(*Transaction)
	if isNew || t == nil {
		t = &Transaction{Call: call}
		call.Owner = t
		c.Begin(t)
		if dir == flow.ToClient { // the request was not seen and will not come
			t.end(flow.ToServer)
		}
		p.addOpen(t)
	}
	if call.Sides[dir].Done {
		// The message is complete, so ask for the rules to be matched against the stream up to here.
		c.Flush[dir] = true
		if dir == flow.ToClient {
			t.end(flow.ToServer)
			p.removeOpen(t)
		}
	}
	t.Touch(dir)
	if dir == flow.ToServer {
		t.Touch(flow.ToClient) // the requested interface and operation also apply to the response side
	}
}

// addOpen tracks an unanswered transaction. At the limit, it ends the oldest one.
func (p *Parser) addOpen(t *Transaction) {
	if len(p.open) >= callsMax {
		old := p.open[0]
		p.open = append(p.open[:0], p.open[1:]...)
		// For a connectionless call, subtract its stub data (its encoded arguments) from the association's count of
		// buffered bytes.
		if old.UDP {
			p.association.stubBytes -= old.Call.storedStubBytes()
		}
		old.end(flow.ToServer)
		old.end(flow.ToClient)
	}
	p.open = append(p.open, t)
}

func (p *Parser) removeOpen(t *Transaction) {
	for i, o := range p.open {
		if o == t {
			p.open = append(p.open[:i], p.open[i+1:]...)
			return
		}
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, _ int64) proto.Verdict {
	p.outOfSync[dir] = true
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	for _, t := range p.open {
		t.end(dir)
	}
}
