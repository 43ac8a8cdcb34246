package rdp

import (
	"bytes"
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/tls"
)

// X.224 and T.123 numbers.
const (
	tpktVersion    = 3
	tpktBytes      = 4
	x224Request    = 0xe0
	x224Confirm    = 0xd0
	x224Data       = 0xf0
	x224FixedBytes = 7 // length, code, references, class
	negRequest     = 1
	negResponse    = 2
	negFailure     = 3
	negBytes       = 8
	cookieMax      = 255
	connectPDUMax  = 512 // bytes in a connection request or confirm
	pdusMax        = 8   // PDUs per side that are searched for MCS connect
)

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	tx           *Transaction
	dataPDUCount [2]int
	tls          proto.Parser // set when the session switches to TLS
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. It ignores its argument.
func New(bool) proto.Parser { return &Parser{} }

// Recognise is the proto.Recogniser of RDP: a TPKT that holds only an X.224 connection request or confirm. Port 102 is
// excluded, because S7 and other ISO protocols start the same way.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	switch {
	// A TPKT begins with its version and a reserved zero byte. Port reports whether either end uses that port.
	case len(b) > 0 && b[0] != tpktVersion, len(b) > 1 && b[1] != 0, p.Port(102):
		return proto.No
	case len(b) < tpktBytes+x224FixedBytes:
		if p.Port(3389) {
			return proto.Maybe
		}
		return proto.No
	}
	packetLen := int(binary.BigEndian.Uint16(b[2:]))
	wantCode := byte(x224Request)
	if p.Dir == flow.ToClient {
		wantCode = x224Confirm
	}
	// The TPKT length must be plausible, the X.224 length byte must cover the rest of the packet, and the PDU type must
	// suit the direction.
	if packetLen < tpktBytes+x224FixedBytes || packetLen > connectPDUMax || int(b[4]) != packetLen-tpktBytes-1 ||
		b[5]&0xf0 != wantCode {
		return proto.No
	}
	return proto.Yes
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.tls != nil {
		return p.parseTLS(c, dir, b)
	}
	if p.tx == nil {
		p.tx = &Transaction{}
		c.Begin(p.tx)
	}
	consumed := 0
	// Parse one TPKT packet at a time. The loop ends when parsePDU sets p.tls, because the session switches to TLS.
	for p.tls == nil {
		rest := b[consumed:]
		if p.tx.Complete(dir) {
			return len(b), p.verdict()
		}
		if len(rest) < tpktBytes {
			return consumed, p.verdict()
		}
		if rest[0] != tpktVersion { // the client's TLS data may be seen before the server's response
			// The client has proposed security protocols and the server's choice is still unknown, so wait for it.
			if dir == flow.ToServer && !p.tx.Answered && p.tx.Negotiates {
				return consumed, proto.Continue
			}
			p.fail(c)
			return consumed, proto.Fail
		}
		n := int(binary.BigEndian.Uint16(rest[2:]))
		// The shortest X.224 header has three bytes.
		if n < tpktBytes+3 {
			p.fail(c)
			return consumed, proto.Fail
		}
		if len(rest) < n {
			return consumed, proto.Continue
		}
		p.parsePDU(c, dir, rest[tpktBytes:n])
		consumed += n
		// A message is complete, so ask for the raw stream to be matched against rules up to here.
		c.Flush[dir] = true
	}
	// The session has just switched to TLS, so any remaining bytes belong to the TLS parser.
	if consumed == len(b) {
		return consumed, proto.Continue
	}
	n, v := p.parseTLS(c, dir, b[consumed:])
	return consumed + n, v
}

// parseTLS passes data to the TLS parser. The encrypted data after the handshake is still matched against rules, as in
// Suricata, where the flow remains an RDP flow.
func (p *Parser) parseTLS(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	flush := c.Flush
	n, v := p.tls.Data(c, dir, b)
	if v == proto.Sealed {
		// Sealed would end rule matching for the encrypted rest of the flow. Stop ends only the parsing. The TLS
		// parser's request to flush is undone too.
		v = proto.Stop
		c.Flush = flush
	}
	return n, v
}

// verdict stops the parsing once both directions are complete, unless the session continues with TLS.
func (p *Parser) verdict() proto.Verdict {
	if p.tx.Complete(flow.ToServer) && p.tx.Complete(flow.ToClient) && p.tls == nil {
		return proto.Stop
	}
	return proto.Continue
}

func (p *Parser) fail(c *proto.Context) {
	c.Malformed++
	p.tx.Anomaly("malformed_message")
	p.tx.advance(flow.ToServer, Done)
	p.tx.advance(flow.ToClient, Done)
}

// parsePDU parses one X.224 PDU. b is the payload of a TPKT and has at least three bytes.
func (p *Parser) parsePDU(c *proto.Context, dir flow.Direction, b []byte) {
	t := p.tx
	switch code := b[1] & 0xf0; {
	case code == x224Request && dir == flow.ToServer && len(b) >= x224FixedBytes:
		t.parseRequest(b[x224FixedBytes:])
		t.advance(dir, Negotiated)
	case code == x224Confirm && dir == flow.ToClient && len(b) >= x224FixedBytes:
		t.parseConfirm(b[x224FixedBytes:])
		t.advance(dir, Negotiated)
		switch {
		case t.Failure != 0:
			t.advance(flow.ToServer, Done)
			t.advance(flow.ToClient, Done)
		// Every other security protocol continues with TLS.
		case t.Selected != ProtocolRDP:
			t.advance(flow.ToServer, Done)
			t.advance(flow.ToClient, Done)
			// The argument says that the flow does not consist of datagrams.
			p.tls = tls.New(false)
		}
	// A direction is done once its MCS connect PDU, which holds the session's settings, has been found, or after
	// pdusMax PDUs without it.
	case code == x224Data:
		p.dataPDUCount[dir]++
		if t.parseSettings(dir, b) || p.dataPDUCount[dir] >= pdusMax {
			t.advance(dir, Done)
		}
	default:
		c.Malformed++
		t.Anomaly("malformed_message")
		t.Touch(dir) // marks this side as changed, so that rules inspect it
	}
}

// parseRequest parses the variable part of a connection request: a line of text, then the requested protocols.
func (t *Transaction) parseRequest(b []byte) {
	if text, rest, ok := bytes.Cut(b, []byte("\r\n")); ok {
		b = rest
		if value, isCookie := bytes.CutPrefix(text, []byte("Cookie: mstshash=")); isCookie {
			t.Cookie = append([]byte(nil), value[:min(len(value), cookieMax)]...)
		} else {
			// Any other line is a routing token for a load balancer.
			text = bytes.TrimPrefix(text, []byte("Cookie: msts="))
			t.Token = append([]byte(nil), text[:min(len(text), cookieMax)]...)
		}
	}
	if len(b) >= negBytes && b[0] == negRequest {
		t.Requested = binary.LittleEndian.Uint32(b[4:])
		t.Negotiates = true
	}
}

// parseConfirm parses the server's negotiation response. Old servers send none, which means standard RDP security.
func (t *Transaction) parseConfirm(b []byte) {
	t.Answered = true
	if len(b) < negBytes {
		return
	}
	switch b[0] {
	case negResponse:
		// The second byte holds flags for the features that the server supports.
		t.Supports = b[1]
		t.Selected = binary.LittleEndian.Uint32(b[4:])
	case negFailure:
		t.Failure = binary.LittleEndian.Uint32(b[4:])
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	if p.tls != nil {
		return p.tls.Gap(c, dir, rest, n)
	}
	if p.tx != nil {
		if p.tx.Complete(dir) {
			return proto.Continue
		}
		p.tx.advance(flow.ToServer, Done)
		p.tx.advance(flow.ToClient, Done)
	}
	return proto.Stop
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	if p.tls != nil {
		p.tls.End(c, dir, rest)
		return
	}
	if p.tx != nil && !p.tx.Complete(dir) {
		p.tx.advance(dir, Done)
	}
}
