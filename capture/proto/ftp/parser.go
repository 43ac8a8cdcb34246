package ftp

import (
	"bytes"
	"net/netip"
	"strconv"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
)

const (
	lineBytesMax  = 4096
	repliesMax    = 64       // reply lines that are kept for one command
	replyBytesMax = 64 << 10 // total size of those lines
	waitingMax    = 512      // commands without a final reply
	userNameMax   = 256
	codeDigits    = 3
)

// Reply codes that affect parsing.
const (
	replyFinalMin        = 200 // lower codes are preliminary
	replyPassive         = 227 // to PASV
	replyExtendedPassive = 229 // to EPSV
	replyAuthAccepted    = 234 // to AUTH
)

// Parser reads one control connection. It implements proto.Parser.
type Parser struct {
	lines         [2]line.Cutter
	waiting       []*Transaction // commands without a final reply, oldest first
	user          []byte
	transfer      *Transfer // the data connection that was announced last
	flooded       bool      // too_many_transactions was already raised
	multilineCode []byte    // the code of the multi-line reply in progress
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser of control connections. It ignores its argument, which is true for a datagram flow.
func New(bool) proto.Parser { return &Parser{} }

// Frames lists the names of the frames, the ranges of the stream that the parser marks for rules to match. It is
// read-only.
var Frames = []string{"command_line"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	consumed := 0
	for consumed < len(b) {
		l, n := p.lines[dir].Next(b[consumed:], lineBytesMax)
		if n == 0 {
			break
		}
		consumed += n
		// Skip the remainder of an overlong line, whose start was already parsed.
		if l.Rest {
			continue
		}
		if dir == flow.ToServer {
			c.Frames.Mark("command_line", l.Text, 0, len(l.Text))
			p.parseCommand(c, l)
		} else if v := p.parseReply(c, l); v != proto.Continue {
			return consumed, v
		}
	}
	return consumed, proto.Continue
}

// parseCommand begins a transaction from a line of the client.
func (p *Parser) parseCommand(c *proto.Context, l line.Line) {
	// strip the Telnet interrupt sequence that precedes ABOR (RFC 959 4.1.3)
	b := bytes.TrimLeft(l.Text, "\xff\xf4\xf2 ")
	if len(b) == 0 {
		return
	}
	t := &Transaction{Truncated: l.Cut}
	t.Line, _ = line.Clip(b, lineBytesMax)
	t.Command, t.Data = line.Word(t.Line)
	c.Begin(t)
	if l.Cut {
		t.Anomaly("request_command_too_long")
	}
	p.applyCommand(c, t)
	t.User = p.user
	// Record that the command has been read, and flag the client's side as changed so that it is inspected.
	t.progress[flow.ToServer] = Commanded
	t.Touch(flow.ToServer)
	if len(p.waiting) >= waitingMax {
		if !p.flooded { // raise the anomaly once per flow
			p.flooded = true
			t.Anomaly("too_many_transactions")
		}
		p.waiting[0].finish()
		p.dropOldestWaiting()
	}
	p.waiting = append(p.waiting, t)
}

// dropOldestWaiting removes the first waiting command. It moves the others down, so that the storage is reused.
func (p *Parser) dropOldestWaiting() {
	n := copy(p.waiting, p.waiting[1:])
	p.waiting = p.waiting[:n]
}

// commandName returns a command in upper case, for comparison. It returns "" if the command is longer than 8 bytes.
func commandName(command []byte) string { return string(line.Fold(command, 8)) }

// hasSecretArgument reports whether a command's argument must be masked.
func hasSecretArgument(command []byte) bool {
	switch commandName(command) {
	case "PASS", "ACCT", "ADAT":
		return true
	}
	return false
}

// applyCommand updates the session state from a command.
func (p *Parser) applyCommand(c *proto.Context, t *Transaction) {
	switch cmd := commandName(t.Command); cmd {
	case "USER":
		p.user, _ = line.Clip(t.Data, userNameMax)
	case "PORT", "EPRT":
		t.Mode = Active
		endpoint, ok := parseHostPort(t.Data)
		if cmd == "EPRT" {
			endpoint, ok = parseExtendedAddress(t.Data, netip.Addr{})
		}
		if !ok {
			return
		}
		t.Port = endpoint.Port()
		// An address other than the client's indicates an FTP bounce attack.
		t.Bounce = endpoint.Addr() != c.Flow.Client.Addr().Unmap()
		p.expectDataFlow(c, c.Flow.Client.Addr(), endpoint.Port(), c.Flow.Server.Addr())
	case "PASV", "EPSV":
		t.Mode = Passive
	case "RETR", "STOR", "STOU", "APPE", "LIST", "NLST", "MLSD":
		if len(t.Data) == 0 && (cmd == "RETR" || cmd == "STOR" || cmd == "APPE") {
			t.Anomaly("file_without_name")
		}
		if p.transfer == nil {
			t.Anomaly("file_before_port")
			return
		}
		p.transfer.Command = cmd
		p.transfer.Name = t.Data
		p.transfer = nil // the next transfer needs a new connection
	}
}

// expectDataFlow registers an expected data connection from connector to listener, which are this flow's two hosts. The
// address that the command or reply names is not used, for two reasons. Behind NAT it differs from the observed one.
// Also, an FTP session must not be able to classify the connections of other hosts.
func (p *Parser) expectDataFlow(c *proto.Context, listener netip.Addr, port uint16, connector netip.Addr) {
	p.transfer = &Transfer{}
	c.Expect(proto.Expectation{
		Server: netip.AddrPortFrom(listener, port),
		Client: connector,
		App:    flow.AppFTPData,
		Data:   p.transfer,
	})
}

// parseHostPort parses h1,h2,h3,h4,p1,p2, starting at the first digit in b.
func parseHostPort(b []byte) (endpoint netip.AddrPort, ok bool) {
	for len(b) > 0 && (b[0] < '0' || b[0] > '9') {
		b = b[1:]
	}
	var octets [6]byte
	for i := range octets {
		digits, v := 0, 0
		for len(b) > 0 && b[0] >= '0' && b[0] <= '9' && digits < 3 {
			v = v*10 + int(b[0]-'0')
			b = b[1:]
			digits++
		}
		if digits == 0 || v > 255 {
			return endpoint, false
		}
		octets[i] = byte(v)
		if i < len(octets)-1 {
			if len(b) == 0 || b[0] != ',' {
				return endpoint, false
			}
			b = bytes.TrimLeft(b[1:], " ")
		}
	}
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte(octets[:4])), uint16(octets[4])<<8|uint16(octets[5])), true
}

// parseExtendedAddress parses |protocol|address|port| (RFC 2428), with any delimiter. If the address is empty,
// defaultAddr is used.
func parseExtendedAddress(b []byte, defaultAddr netip.Addr) (endpoint netip.AddrPort, ok bool) {
	if len(b) < 4 {
		return endpoint, false
	}
	parts := bytes.Split(b[1:], b[:1])
	if len(parts) < 3 {
		return endpoint, false
	}
	port, err := strconv.ParseUint(string(parts[2]), 10, 16)
	if err != nil {
		return endpoint, false
	}
	if len(parts[1]) > 0 {
		defaultAddr, err = netip.ParseAddr(string(parts[1][:min(len(parts[1]), 64)]))
		if err != nil {
			return endpoint, false
		}
	}
	return netip.AddrPortFrom(defaultAddr.Unmap(), uint16(port)), defaultAddr.IsValid()
}

// parseReply parses a line of the server.
func (p *Parser) parseReply(c *proto.Context, l line.Line) proto.Verdict {
	// A reply belongs to the oldest waiting command. If none is waiting, it gets a transaction without a command.
	var t *Transaction
	if len(p.waiting) > 0 {
		t = p.waiting[0]
	} else {
		t = &Transaction{}
		c.Begin(t)
		p.waiting = append(p.waiting, t)
	}
	code, isLastLine := parseReplyCode(l.Text)
	r := Reply{Text: l.Text}
	if code != nil {
		r.Code = bytes.Clone(code)
		r.Text = l.Text[min(codeDigits+1, len(l.Text)):]
	}
	if len(t.Replies) < repliesMax && t.replyBytes < replyBytesMax {
		r.Text, _ = line.Clip(r.Text, lineBytesMax)
		t.Replies = append(t.Replies, r)
		t.replyBytes += len(r.Text)
	} else {
		t.ReplyTruncated = true
	}
	if l.Cut {
		t.ReplyTruncated = true
		t.Anomaly("response_command_too_long")
	}
	t.Touch(flow.ToClient)
	switch {
	case code == nil:
		// A line without a code is normal inside a multi-line reply, and malformed anywhere else.
		if p.multilineCode == nil {
			c.Malformed++
			// A command keeps waiting for its proper reply. A transaction without a command ends with this line.
			if t.Command == nil {
				return p.handleLastReplyLine(c, t, 0 /* code */, nil /* text */)
			}
		}
		return proto.Continue
	// A multi-line reply ends only at a final line with the code that began it.
	case p.multilineCode != nil && !(isLastLine && bytes.Equal(code, p.multilineCode)):
		return proto.Continue
	case !isLastLine:
		p.multilineCode = bytes.Clone(code)
		return proto.Continue
	}
	p.multilineCode = nil
	n, _ := strconv.Atoi(string(code))
	return p.handleLastReplyLine(c, t, n, l.Text)
}

// parseReplyCode returns a line's code, or nil if it has none, and whether the line ends a reply.
func parseReplyCode(b []byte) (code []byte, last bool) {
	if len(b) < codeDigits {
		return nil, false
	}
	// The code is followed by a space on the last line of a reply, and by a hyphen on the others.
	if len(b) > codeDigits && b[codeDigits] != ' ' && b[codeDigits] != '-' {
		return nil, false
	}
	for _, d := range b[:codeDigits] {
		if d < '0' || d > '9' {
			return nil, false
		}
	}
	return b[:codeDigits], len(b) == codeDigits || b[codeDigits] == ' '
}

// handleLastReplyLine processes the last line of a reply, and completes the transaction unless the reply is
// preliminary. code is 0 for a line without a reply code.
func (p *Parser) handleLastReplyLine(c *proto.Context, t *Transaction, code int, text []byte) proto.Verdict {
	if code > 0 && code < replyFinalMin {
		return proto.Continue // preliminary: another one follows
	}
	switch {
	case code == replyPassive && t.Mode == Passive:
		if endpoint, ok := parseHostPort(text[codeDigits:]); ok {
			p.expectPassiveFlow(c, t, endpoint.Port())
		}
	case code == replyExtendedPassive && t.Mode == Passive:
		if _, inner, found := bytes.Cut(text, []byte{'('}); found {
			inner, _, _ = bytes.Cut(inner, []byte{')'})
			if endpoint, ok := parseExtendedAddress(inner, c.Flow.Server.Addr()); ok {
				p.expectPassiveFlow(c, t, endpoint.Port())
			}
		}
	}
	p.dropOldestWaiting()
	t.finish()
	if code == replyAuthAccepted && commandName(t.Command) == "AUTH" { // TLS starts (RFC 4217 section 4)
		for _, w := range p.waiting {
			w.finish()
		}
		p.waiting = nil
		// Have the cleartext of both directions inspected, and continue the flow with the TLS parser.
		c.Flush = [2]bool{true, true}
		c.Next = flow.AppTLS
		return proto.Restart
	}
	return proto.Continue
}

// expectPassiveFlow registers the data connection that a server offers.
func (p *Parser) expectPassiveFlow(c *proto.Context, t *Transaction, port uint16) {
	t.Port = port
	p.expectDataFlow(c, c.Flow.Server.Addr(), port, c.Flow.Client.Addr())
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, _ int64) proto.Verdict {
	// The start of the next line is missing, so skip to the next line ending.
	p.lines[dir].Lose()
	if dir == flow.ToClient { // replies can no longer be matched to commands, so reset
		for _, t := range p.waiting {
			t.finish()
		}
		p.waiting = p.waiting[:0]
		p.multilineCode = nil
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	if dir == flow.ToServer {
		// Parse a final command that has no line ending, unless it is the remainder of an overlong line.
		if len(rest) > 0 && !p.lines[dir].Pending() {
			p.parseCommand(c, line.Line{Text: rest})
		}
		return
	}
	for _, t := range p.waiting {
		t.finish()
	}
	p.waiting = nil
}
