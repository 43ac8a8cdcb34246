package irc

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
)

// Parser parses one flow. It implements proto.Parser.
type Parser struct {
	lines [2]line.Cutter
	nick  []byte
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. It ignores its argument, which indicates whether the flow consists of datagrams.
func New(bool) proto.Parser { return &Parser{} }

// Recognise is the proto.Recogniser of IRC. It matches the client's registration (RFC 2812 3.1) or the server's first
// notices. Commands that FTP also has match only in their IRC form.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if p.Dir == flow.ToClient {
		return recogniseServer(b)
	}
	first, rest, complete := bytes.Cut(b, []byte{'\n'})
	word, args := line.Word(bytes.TrimRight(first, "\r"))
	// Fold converts the word to upper case. A word of more than 8 bytes becomes empty.
	command := string(line.Fold(word, 8))
	if !complete {
		// The line is incomplete. It may be IRC if it is below the protocol's limit of 512 bytes, and its first word is
		// a registration command or the beginning of one.
		plausibleWord := len(args) > 0 || len(word) < 6 // the word has ended, or is still short
		if len(b) < 512 && plausibleWord {
			for _, w := range [...]string{"NICK", "USER", "PASS", "CAP"} {
				if len(word) <= len(w) && command == w[:len(word)] {
					return proto.Maybe
				}
			}
		}
		return proto.No
	}
	switch command {
	case "NICK":
		// The nickname is a single word, or a trailing parameter that begins with a colon.
		if len(args) > 0 && (!bytes.ContainsAny(args, " \t") || args[0] == ':') {
			return proto.Yes
		}
	case "CAP":
		// HasFold tests for a prefix, ignoring case.
		if line.HasFold(args, "LS") || line.HasFold(args, "REQ") || line.HasFold(args, "END") {
			return proto.Yes
		}
	case "USER":
		// IRC's USER has four arguments, while FTP's has one.
		if words := bytes.Fields(args); len(words) >= 4 {
			return proto.Yes
		}
	case "PASS": // the next line must be another registration command
		next, _, _ := bytes.Cut(rest, []byte{'\n'})
		nextCommand, _ := line.Word(bytes.TrimRight(next, "\r"))
		switch string(line.Fold(nextCommand, 8)) {
		case "NICK", "CAP":
			return proto.Yes
		case "USER":
			if bytes.Count(next, []byte{' '}) >= 4 {
				return proto.Yes
			}
		case "":
			return proto.Maybe
		}
	}
	return proto.No
}

// recogniseServer checks whether the first line from a server is IRC.
func recogniseServer(b []byte) proto.Match {
	best := proto.No
	for _, w := range [...]string{"NOTICE AUTH :", "NOTICE * :"} {
		n := min(len(b), len(w))
		if string(b[:n]) != w[:n] {
			continue
		}
		if n == len(w) {
			return proto.Yes
		}
		best = proto.Maybe
	}
	if len(b) == 0 || b[0] != ':' {
		return best
	}
	first, _, complete := bytes.Cut(b[:min(len(b), 512)], []byte{'\n'})
	_, rest := line.Word(first)
	// The line begins with ":" and the server's name. Reply 001 is the welcome, and 020 asks the client to wait.
	for _, w := range [...]string{"NOTICE ", "001 ", "020 ", "CAP "} {
		if bytes.HasPrefix(rest, []byte(w)) {
			return proto.Yes
		}
	}
	if !complete && len(b) < 512 {
		return proto.Maybe
	}
	return proto.No
}

// Frames lists the kinds of frames (named ranges of the stream that rules can inspect) that the parser marks.
// Read-only.
var Frames = []string{"pdu"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	consumed := 0
	for consumed < len(b) {
		l, n := p.lines[dir].Next(b[consumed:], lineBytesMax)
		if n == 0 {
			break
		}
		consumed += n
		// Skip the remainder of an overlong line, and empty lines.
		if l.Rest || len(l.Text) == 0 {
			continue
		}
		c.Frames.Mark("pdu", l.Text, 0, len(l.Text))
		if v := p.parseMessage(c, dir, l); v != proto.Continue {
			return consumed, v
		}
	}
	return consumed, proto.Continue
}

// parseMessage parses one line.
func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, l line.Line) proto.Verdict {
	t := &Transaction{}
	t.SetOneSide(dir)
	valid := t.parse(l.Text)
	if !valid {
		c.Malformed++
		t.Anomaly("invalid_message")
	}
	if l.Cut {
		t.Anomaly("line_too_long")
	}
	// Track the client's nickname: the one that it asks for, the one in the server's welcome (001), or a change that
	// the server confirms.
	isNickCommand := t.Command == "NICK" && len(t.Params) > 0
	isRequest := dir == flow.ToServer && isNickCommand
	isWelcome := dir == flow.ToClient && t.Command == "001" && len(t.Params) > 0
	isConfirmedChange := dir == flow.ToClient && isNickCommand && bytes.Equal(t.Nick(), p.nick)
	if isRequest || isWelcome || isConfirmedChange {
		p.nick, _ = line.Clip(t.Params[0], nameBytesMax)
	}
	if valid && !l.Cut && isIgnored(t.Command, dir) {
		return proto.Continue
	}
	t.User = p.nick
	// A DCC (Direct Client-to-Client) offer invites another client to connect directly, for example to fetch a file.
	t.DCC = t.parseDCC()
	c.Begin(t)
	// Mark this direction as changed, so that it is inspected.
	t.Touch(dir)
	if dir == flow.ToClient && t.Command == "670" { // 670 accepts STARTTLS
		// Have the plain text of both directions inspected, and hand the flow over to the TLS parser.
		c.Flush = [2]bool{true, true}
		c.Next = flow.AppTLS
		return proto.Restart
	}
	return proto.Continue
}

// isIgnored reports whether a message is routine and needs no event.
func isIgnored(command string, dir flow.Direction) bool {
	if command == "PING" || command == "PONG" {
		return true
	}
	// Apart from those, only the server's numeric replies can be routine.
	if dir == flow.ToServer || len(command) != 3 || command[0] < '0' || command[0] > '9' {
		return false
	}
	switch command {
	case "001", "332", "670", "691": // welcome, topic, STARTTLS
		return false
	}
	return command < "400" // error replies, from 400 up, are not ignored
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, _ int64) proto.Verdict {
	// Skip to the next line ending, because the start of the current line is missing.
	p.lines[dir].Lose()
	return proto.Continue
}

// End implements proto.Parser. It parses a last line that has no line ending, unless that line is the remainder of an
// overlong one (Pending).
func (p *Parser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	if len(rest) > 0 && !p.lines[dir].Pending() {
		p.parseMessage(c, dir, line.Line{Text: rest})
	}
}
