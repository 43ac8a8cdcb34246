package rfb

import (
	"bytes"
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

const (
	versionBytes    = 12 // "RFB 003.008\n"
	challengeBytes  = 16
	serverInitBytes = 24 // ServerInit without the name
	maxStringBytes  = 255
	maxOfferedTypes = 32
)

// step is the message that a side is expected to send next.
type step uint8

const (
	stepVersion   step = iota
	stepSecurity       // the server sends a security type or a list of types; the client sends its choice
	stepChallenge      // the server sends a challenge; the client sends its response
	stepResult         // the server sends the result of the authentication
	stepReason         // the server sends the reason for a failure, which ends the session
	stepInit           // the server sends ServerInit; the client sends ClientInit
	stepWait           // this side sends nothing until a message from the other side sets its next step
	stepDone
)

// Parser reads the handshake of one RFB (VNC) flow, and implements proto.Parser. The whole handshake is one
// transaction. next holds the expected step for each direction.
type Parser struct {
	tx   *Transaction
	next [2]step
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. The argument, which is set for datagram flows, is ignored.
func New(bool) proto.Parser { return &Parser{} }

// Recognise implements proto.Recogniser. It matches the version line, which either side may send.
func Recognise(p *proto.Probe) proto.Match {
	const prefix = "RFB "
	n := min(len(p.Data), len(prefix))
	switch {
	case string(p.Data[:n]) != prefix[:n]:
		return proto.No
	case len(p.Data) < versionBytes:
		return proto.Maybe
	}
	if _, ok := parseVersion(p.Data); !ok {
		return proto.No
	}
	return proto.Yes
}

// parseVersion parses a version line such as "RFB 003.008\n".
func parseVersion(b []byte) (v Version, ok bool) {
	if len(b) < versionBytes || string(b[:4]) != "RFB " || b[7] != '.' || b[11] != '\n' {
		return v, false
	}
	number := func(digits []byte) (n uint16, ok bool) {
		for _, c := range digits {
			if c < '0' || c > '9' {
				return 0, false
			}
			n = 10*n + uint16(c-'0')
		}
		return n, true
	}
	var valid [2]bool
	v.Major, valid[0] = number(b[4:7])
	v.Minor, valid[1] = number(b[8:11])
	v.Seen = true
	return v, valid[0] && valid[1]
}

// minorVersion returns the negotiated minor version. The client's version takes precedence.
func (t *Transaction) minorVersion() uint16 {
	v := t.Version[flow.ToServer]
	if !v.Seen {
		v = t.Version[flow.ToClient]
	}
	return v.Minor
}

// Frames lists the names of the frames that the parser marks. It must not be modified.
var Frames = []string{"pdu"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.tx == nil {
		p.tx = &Transaction{}
		c.Begin(p.tx)
	}
	consumed := 0
	for consumed < len(b) {
		if p.next[dir] == stepDone {
			return len(b), p.verdict()
		}
		n := p.parseMessage(c, dir, b[consumed:])
		if n == 0 {
			break
		}
		c.Frames.Mark("pdu", b, consumed, n)
		consumed += n
		// A message is complete, so request pattern matching of the raw stream up to here.
		c.Flush[dir] = true
	}
	return consumed, p.verdict()
}

// verdict returns proto.Stop once both sides are done.
func (p *Parser) verdict() proto.Verdict {
	if p.next[0] == stepDone && p.next[1] == stepDone {
		return proto.Stop
	}
	return proto.Continue
}

// parseMessage parses one message and returns its length. It returns 0 if it needs more bytes, or a message from the
// other side first.
func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, b []byte) int {
	t := p.tx
	switch p.next[dir] {
	case stepVersion:
		if len(b) < versionBytes {
			return 0
		}
		v, ok := parseVersion(b)
		if !ok {
			return p.fail(c, "malformed_message", b)
		}
		t.Version[dir] = v
		p.next[dir] = stepSecurity
		// advance records how far this side has progressed, so that rules that wait for that stage can run.
		t.advance(dir, VersionDone)
		return versionBytes
	case stepSecurity:
		if !t.Version[flow.ToServer].Seen {
			return 0 // the format depends on the client's version
		}
		if dir == flow.ToClient {
			return p.parseSecurityOffer(c, b)
		}
		return p.parseSecurityChoice(c, b)
	case stepChallenge:
		if len(b) < challengeBytes {
			return 0
		}
		secret := append([]byte(nil), b[:challengeBytes]...)
		if dir == flow.ToClient {
			t.Challenge, p.next[dir] = secret, stepResult
		} else {
			t.Response, p.next[dir] = secret, stepInit
			t.advance(dir, SecurityDone)
		}
		return challengeBytes
	case stepResult:
		return p.parseSecurityResult(c, b)
	case stepReason:
		return p.parseReason(c, b)
	case stepInit:
		if dir == flow.ToClient {
			return p.parseServerInit(c, b)
		}
		// This is ClientInit, whose only byte is the shared flag. With VNC authentication, it must not precede the
		// server's result.
		if t.SecuritySeen && t.Security == SecurityVNC && !t.ResultSeen {
			return p.fail(c, "confused_state", b)
		}
		t.Shared = b[0] != 0
		t.SharedSeen = true
		p.finishSide(dir)
		return 1
	}
	return 0 // stepWait
}

// parseSecurityOffer parses the server's security types: a single number before version 3.7, and a list from then on.
func (p *Parser) parseSecurityOffer(c *proto.Context, b []byte) int {
	t := p.tx
	if t.minorVersion() < 7 {
		if len(b) < 4 {
			return 0
		}
		t.Security = binary.BigEndian.Uint32(b)
		t.SecuritySeen = true
		p.applySecurityType(c)
		return 4
	}
	n := int(b[0])
	// An empty list means that the server refuses the connection. It sends the reason next.
	if n == 0 {
		p.next[flow.ToClient] = stepReason
		return 1
	}
	if len(b) < 1+n {
		return 0
	}
	t.Offered = append(t.Offered, b[1:1+min(n, maxOfferedTypes)]...)
	p.next[flow.ToClient] = stepWait
	// Touch records that this side has new data, so that rules inspect it.
	t.Touch(flow.ToClient)
	return 1 + n
}

// parseSecurityChoice parses the security type that the client selects. Before version 3.7, the server decides alone.
func (p *Parser) parseSecurityChoice(c *proto.Context, b []byte) int {
	t := p.tx
	if t.minorVersion() < 7 {
		return 0 // wait for the server's security type
	}
	if len(t.Offered) > 0 && !bytes.Contains(t.Offered, b[:1]) {
		return p.fail(c, "confused_state", b)
	}
	t.Security = uint32(b[0])
	t.SecuritySeen = true
	p.applySecurityType(c)
	return 1
}

// applySecurityType sets the next steps of both sides for the chosen security type.
func (p *Parser) applySecurityType(c *proto.Context) {
	t := p.tx
	switch t.Security {
	case SecurityInvalid:
		p.next[flow.ToClient] = stepReason
		p.finishSide(flow.ToServer)
	case SecurityNone:
		p.next = [2]step{flow.ToServer: stepInit, flow.ToClient: stepInit}
		if t.minorVersion() >= 8 {
			p.next[flow.ToClient] = stepResult
		}
		t.advance(flow.ToServer, SecurityDone)
	case SecurityVNC:
		p.next = [2]step{stepChallenge, stepChallenge}
		t.Touch(flow.ToServer)
	default:
		t.Anomaly("unimplemented_security_type")
		c.Flush = [2]bool{true, true}
		p.finishSide(flow.ToServer)
		p.finishSide(flow.ToClient)
	}
}

// parseSecurityResult parses the server's SecurityResult.
func (p *Parser) parseSecurityResult(c *proto.Context, b []byte) int {
	if len(b) < 4 {
		return 0
	}
	t := p.tx
	t.Result = binary.BigEndian.Uint32(b)
	t.ResultSeen = true
	t.advance(flow.ToClient, SecurityDone)
	switch {
	case t.Result == ResultOK:
		p.next[flow.ToClient] = stepInit
	// ResultTooMany (too many attempts) is the highest defined result. An unknown result ends the parsing.
	case t.Result > ResultTooMany:
		t.Anomaly("unknown_security_result")
		p.finishSide(flow.ToClient)
		p.finishSide(flow.ToServer)
	// Before version 3.8, no reason follows a failure.
	case t.minorVersion() < 8:
		p.finishSide(flow.ToClient)
		p.finishSide(flow.ToServer)
	default:
		p.next[flow.ToClient] = stepReason
	}
	return 4
}

// readString parses a string with a four-byte length prefix, and returns at most its first maxStringBytes bytes. It
// does not wait for the rest of a longer string. n is the number of bytes consumed, or 0 if more are needed.
func readString(b []byte) (s []byte, n int) {
	if len(b) < 4 {
		return nil, 0
	}
	size := binary.BigEndian.Uint32(b)
	have := uint32(len(b) - 4)
	if have < min(size, maxStringBytes) {
		return nil, 0
	}
	s = append([]byte(nil), b[4:4+min(size, maxStringBytes)]...)
	return s, 4 + int(min(size, have))
}

func (p *Parser) parseReason(_ *proto.Context, b []byte) int {
	s, n := readString(b)
	if n == 0 {
		return 0
	}
	p.tx.Reason = s
	p.finishSide(flow.ToClient)
	p.finishSide(flow.ToServer)
	return n
}

func (p *Parser) parseServerInit(c *proto.Context, b []byte) int {
	if len(b) < serverInitBytes {
		return 0
	}
	// The last four bytes of the fixed part are the length prefix of the name.
	name, n := readString(b[serverInitBytes-4:])
	if n == 0 {
		return 0
	}
	t := p.tx
	t.Width = binary.BigEndian.Uint16(b)
	t.Height = binary.BigEndian.Uint16(b[2:])
	t.BitsPerPixel = b[4]
	t.Depth = b[5]
	t.Name = name
	t.InitSeen = true
	p.finishSide(flow.ToClient)
	c.Flush[flow.ToClient] = true
	return serverInitBytes - 4 + n
}

// finishSide stops parsing one direction.
func (p *Parser) finishSide(dir flow.Direction) {
	p.next[dir] = stepDone
	p.tx.advance(dir, Done)
}

// fail records an anomaly for an invalid message and stops parsing both directions. It returns len(b), so that the
// remaining bytes count as consumed.
func (p *Parser) fail(c *proto.Context, anomaly string, b []byte) int {
	c.Malformed++
	p.tx.Anomaly(anomaly)
	p.finishSide(flow.ToServer)
	p.finishSide(flow.ToClient)
	return len(b)
}

// Gap implements proto.Parser. The parser cannot resynchronize after a gap.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	if p.next[dir] == stepDone {
		return proto.Continue
	}
	if p.tx != nil {
		p.finishSide(flow.ToServer)
		p.finishSide(flow.ToClient)
	}
	return proto.Stop
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if p.tx != nil && p.next[dir] != stepDone {
		p.finishSide(dir)
	}
}
