package dns

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// RecogniseDNS is the proto.Recogniser of DNS. p.Port(n) reports whether either end of the flow uses port n.
func RecogniseDNS(p *proto.Probe) proto.Match {
	switch {
	case p.Port(5353), p.Port(5355), p.Port(137): // multicast DNS, LLMNR and NetBIOS names resemble DNS
		return proto.No
	case p.Datagram:
		// Check strictly on ports other than 53.
		if isPlausible(p.Data, !p.Port(53)) {
			return proto.Yes
		}
		return proto.No
	}
	return recogniseTCP(p)
}

func recogniseTCP(p *proto.Probe) proto.Match {
	// Over TCP, a message is preceded by its length in two bytes.
	if len(p.Data) < 2 {
		if p.Port(53) {
			return proto.Maybe
		}
		return proto.No
	}
	n := int(binary.BigEndian.Uint16(p.Data))
	b := p.Data[2:]
	switch {
	case n < headerBytes:
		return proto.No
	case len(b) >= n:
		if isPlausible(b[:n], !p.Port(53)) {
			return proto.Yes
		}
		return proto.No
	case !p.Port(53):
		return proto.No // on other ports, the first message must arrive complete
	case len(b) < headerBytes:
		return proto.Maybe
	}
	// The message is incomplete, so check only its header: at most one question, and an opcode up to UPDATE.
	const opcodeUpdate = 5
	questions := binary.BigEndian.Uint16(b[4:])
	opcode := (binary.BigEndian.Uint16(b[2:]) >> 11) & 15
	if questions <= 1 && opcode <= opcodeUpdate {
		return proto.Yes
	}
	return proto.No
}

// RecogniseMDNS is the proto.Recogniser of multicast DNS.
func RecogniseMDNS(p *proto.Probe) proto.Match {
	if p.Datagram && p.Port(5353) && isPlausible(p.Data, false /* strict */) {
		return proto.Yes
	}
	return proto.No
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	datagram, mdns bool
	afterGap       [2]bool
	queries        recentQueries
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser of DNS.
func New(datagram bool) proto.Parser { return &Parser{datagram: datagram} }

// NewMDNS makes a parser of multicast DNS.
func NewMDNS(datagram bool) proto.Parser { return &Parser{datagram: datagram, mdns: true} }

// Frames lists the names of the frames that the parser marks. A frame is a named range of bytes that rules can inspect,
// and "pdu" is one whole message. The slice is read-only.
var Frames = []string{"pdu"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.datagram {
		p.parseMessage(c, dir, b)
		return len(b), proto.Continue
	}
	consumed := 0
	// Over TCP, each message is preceded by its length in two bytes.
	for len(b)-consumed >= 2 {
		n := int(binary.BigEndian.Uint16(b[consumed:]))
		afterLength := b[consumed+2:]
		isComplete := len(afterLength) >= n
		// After a gap, discard all data until a delivery begins with a complete and plausible message.
		if p.afterGap[dir] {
			if n < headerBytes || !isComplete || !isPlausible(afterLength[:n], true /* strict */) {
				return len(b), proto.Continue
			}
			p.afterGap[dir] = false
		}
		if !isComplete {
			break
		}
		if n > 0 {
			p.parseMessage(c, dir, afterLength[:n])
			// The message is complete, so request pattern matching of the raw stream up to here.
			c.Flush[dir] = true
		}
		consumed += 2 + n
	}
	return consumed, proto.Continue
}

// Carried parses a DNS message that is embedded in another protocol, and begins its transaction. It returns nil if the
// message cannot be parsed.
func Carried(c *proto.Context, dir flow.Direction, b []byte) *Transaction {
	p := Parser{datagram: true}
	return p.parseMessage(c, dir, b)
}

// parseMessage creates the transaction of one message.
func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, b []byte) *Transaction {
	c.Frames.Mark("pdu", b, 0, len(b))
	t := &Transaction{TCP: !p.datagram, MDNS: p.mdns}
	t.SetOneSide(dir)
	t.Raw = append([]byte(nil), b...)
	anomalies, err := t.Parse(t.Raw)
	if err != nil {
		c.Malformed++
		return nil
	}
	for _, a := range anomalies {
		t.Anomaly(a)
	}
	// t.malformations has one bit for each of the defects that are used to attack DNS parsers. Raise a further anomaly
	// for each, except in multicast DNS, where harmless devices often send malformed messages.
	if t.malformations != 0 && !p.mdns {
		for i, name := range malformationNames {
			if t.malformations&(1<<i) != 0 {
				t.Anomaly(name)
			}
		}
	}
	// If the capture missed the first query, the flow has its client and server swapped.
	reversed := c.Flow.Client.Port() == 53 && c.Flow.Server.Port() != 53
	// Report a message that travels in the wrong direction, provided that the flow's directions are meaningful.
	if !p.mdns && !reversed {
		if t.Response && dir == flow.ToServer {
			t.Anomaly("not_a_request")
		} else if !t.Response && dir == flow.ToClient {
			t.Anomaly("not_a_response")
		}
	}
	// Note in a response whether it answers a query that was sent more than once with this ID.
	if t.Response {
		t.queryRepeated = !p.mdns && p.queries.isRepeated(t.MsgID)
	} else {
		p.queries.add(t.MsgID)
	}
	c.Begin(t)
	// Record that the transaction has new data in direction dir, so that the rules inspect it.
	t.Touch(dir)
	return t
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, _ int64) proto.Verdict {
	p.afterGap[dir] = true
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(*proto.Context, flow.Direction, []byte) {}
