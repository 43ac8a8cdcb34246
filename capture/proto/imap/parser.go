package imap

import (
	"bytes"
	"encoding/base64"
	"strconv"

	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/password"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
	"fengsui/capture/proto/mime"
)

const (
	lineBytesMax           = 8 << 10
	storedLineBytesMax     = 1024
	requestLinesMax        = 64
	responseLinesMax       = 256
	waitingTransactionsMax = 128
	mailsMax               = 32
	bodiesMax              = 64
	filesMax               = 100
	storedBodyBytesMax     = 16 << 10
	tagBytesMax            = 64
	userNameBytesMax       = 256
	mailboxBytesMax        = 512
	shortLiteralMax        = 512 // longest literal (a {n} marker followed by n raw bytes) that is kept in a command
	commandBytesMax        = 32
	sizeDigitsMax          = 10
)

// directionState is the parser's state for one direction.
type directionState struct {
	lines        line.Cutter
	literalLeft  int64        // bytes remaining in the current literal
	mail         *mime.Reader // set if the literal is a mail
	text         []byte       // the command so far, including its short literals
	afterLiteral bool         // the next line continues the one that announced a literal
}

// Parser parses one flow. It implements proto.Parser.
type Parser struct {
	ctx             *proto.Context
	dirs            [2]directionState
	currentCommand  *Transaction   // transaction whose command is being read
	waiting         []*Transaction // transactions that await their tagged response, oldest first
	currentResponse *Transaction   // transaction whose response is being read
	user            []byte
	clientSeen      bool // the client has sent something
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. It ignores its argument, which is true if the flow uses datagrams.
func New(bool) proto.Parser { return &Parser{} }

// Recognise is the proto.Recogniser of IMAP. It matches the server's greeting, or a tagged command on port 143.
func Recognise(p *proto.Probe) proto.Match {
	if p.Dir == flow.ToClient {
		best := proto.No
		for _, w := range [...]string{"* OK ", "* PREAUTH ", "* OK\r\n"} {
			n := min(len(p.Data), len(w))
			if !line.HasFold(p.Data[:n], w[:n]) {
				continue
			}
			if n == len(w) {
				return proto.Yes
			}
			best = proto.Maybe
		}
		return best
	}
	if !p.Port(143) {
		return proto.No
	}
	first, _, complete := bytes.Cut(p.Data, []byte{'\n'})
	if !complete {
		if len(p.Data) > tagBytesMax+commandBytesMax {
			return proto.No
		}
		return proto.Maybe
	}
	_, rest := line.Word(bytes.TrimRight(first, "\r"))
	word, _ := line.Word(rest)
	switch string(line.Fold(word, commandBytesMax)) {
	case "CAPABILITY", "LOGIN", "AUTHENTICATE", "STARTTLS", "ID", "NOOP", "LOGOUT":
		return proto.Yes
	}
	return proto.No
}

// Frames lists the kinds of frames (named ranges of the stream that rules can inspect) that the parser marks.
// Read-only.
var Frames = []string{"pdu"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	p.ctx = c
	state := &p.dirs[dir]
	done := 0
	for done < len(b) {
		if state.literalLeft > 0 {
			n := int(min(state.literalLeft, int64(len(b)-done)))
			p.consumeLiteral(dir, b[done:done+n])
			done += n
			continue
		}
		l, n := state.lines.Next(b[done:], lineBytesMax)
		if n == 0 {
			break
		}
		done += n
		// This is the remainder of an overlong line, so skip it.
		if l.Rest {
			continue
		}
		c.Frames.Mark("pdu", l.Text, 0, len(l.Text))
		if dir == flow.ToServer {
			p.parseRequest(l.Text)
		} else if v := p.parseResponse(l.Text); v != proto.Continue {
			return done, v
		}
	}
	return done, proto.Continue
}

// literalSize parses {123}, {123+} or ~{123} at the end of a line, and returns the text before it and the size. n is -1
// if the line announces no literal.
func literalSize(b []byte) (before []byte, n int64) {
	if len(b) < 3 || b[len(b)-1] != '}' {
		return b, -1
	}
	i := bytes.LastIndexByte(b, '{')
	if i < 0 {
		return b, -1
	}
	digits := bytes.TrimSuffix(b[i+1:len(b)-1], []byte{'+'})
	v, err := strconv.ParseUint(string(digits[:min(len(digits), sizeDigitsMax+1)]), 10, 32)
	if err != nil {
		return b, -1
	}
	return bytes.TrimSuffix(b[:i], []byte{'~'}), int64(v)
}

// parseRequest parses a line from the client. It calls markBegun for every line of a command, because that call also
// makes the rules inspect the request again.
func (p *Parser) parseRequest(b []byte) {
	state := &p.dirs[flow.ToServer]
	p.clientSeen = true
	before, literalLen := literalSize(b)
	switch t := p.currentCommand; {
	case state.afterLiteral && t != nil: // continues the command after a literal
		state.text = append(state.text, b[:min(len(b), storedLineBytesMax)]...)
	// The line answers a SASL challenge of the AUTHENTICATE command in progress.
	case t != nil && t.sasl && !t.Complete(flow.ToClient):
		t.storeRequestLine(b)
		p.parseSASLResponse(t, b)
		t.markBegun(flow.ToServer)
		return
	case t != nil && string(t.Command) == "IDLE" && bytes.EqualFold(b, []byte("DONE")):
		t.storeRequestLine(b)
		t.markBegun(flow.ToServer)
		return
	case len(b) == 0:
		return
	default:
		state.text = append(state.text[:0], b[:min(len(b), storedLineBytesMax)]...)
		p.beginCommand(b)
	}
	t := p.currentCommand
	state.afterLiteral = literalLen >= 0
	if literalLen > 0 {
		state.literalLeft = literalLen
		markerLen := len(b) - len(before)
		if string(t.Command) == "APPEND" {
			state.mail = p.newMail(t, flow.ToServer)
		} else if markerLen > 0 && len(state.text) >= markerLen && literalLen <= shortLiteralMax {
			// Replace the {n} marker with an opening quote. consumeLiteral adds the content and the closing quote, so
			// the literal reads as a quoted string.
			state.text = append(state.text[:len(state.text)-markerLen], '"')
		}
	}
	if !state.afterLiteral {
		t.storeRequestLine(state.text)
		p.parseArguments(t, state.text)
	}
	t.markBegun(flow.ToServer)
}

// storeRequestLine stores a line from the client.
func (t *Transaction) storeRequestLine(b []byte) {
	if len(t.Requests) < requestLinesMax {
		b, _ = line.Clip(b, storedLineBytesMax)
		t.Requests = append(t.Requests, b)
	}
}

// beginCommand starts the transaction for a command line.
func (p *Parser) beginCommand(b []byte) {
	t := &Transaction{User: p.user}
	tag, rest := line.Word(b)
	word, rest := line.Word(rest)
	t.Tag, _ = line.Clip(tag, tagBytesMax)
	// Fold returns the word in upper case, or nil if it is longer than the limit.
	t.Command = line.Fold(word, commandBytesMax)
	if string(t.Command) == "UID" {
		word, _ = line.Word(rest)
		t.Command = append(append(t.Command, ' '), line.Fold(word, commandBytesMax)...)
	}
	p.ctx.Begin(t)
	if len(t.Command) == 0 || len(tag) == 0 {
		t.Anomaly("invalid_data")
		p.ctx.Malformed++ // counts the messages that could not be read at all
	}
	t.sasl = string(t.Command) == "AUTHENTICATE"
	p.currentCommand = t
	// If too many transactions await a response, finish the oldest and drop it.
	if len(p.waiting) >= waitingTransactionsMax {
		t.Anomaly("too_many_transactions")
		p.waiting[0].finish()
		p.waiting = p.waiting[:copy(p.waiting, p.waiting[1:])]
	}
	p.waiting = append(p.waiting, t)
}

// cutAString splits an atom or a quoted string from the front of b.
func cutAString(b []byte) (s, rest []byte) {
	b = bytes.TrimLeft(b, " ")
	if len(b) == 0 || b[0] != '"' {
		return line.Word(b)
	}
	for i := 1; i < len(b); i++ {
		switch b[i] {
		case '\\':
			i++
			if i < len(b) {
				s = append(s, b[i])
			}
		case '"':
			return s, b[i+1:]
		default:
			s = append(s, b[i])
		}
	}
	return s, nil
}

// parseArguments extracts the user name or mailbox from a complete command line. The arguments follow two words, the
// tag and the command.
func (p *Parser) parseArguments(t *Transaction, b []byte) {
	_, rest := line.Word(b)
	_, rest = line.Word(rest)
	switch string(t.Command) {
	case "LOGIN":
		user, afterUser := cutAString(rest)
		secret, _ := cutAString(afterUser)
		// A literal stands here only as its length, which says nothing about the password.
		t.hasWeakPassword = !bytes.HasSuffix(b, []byte("}")) && len(secret) > 0 && password.Weak(string(user), string(secret))
		p.user, _ = line.Clip(user, userNameBytesMax)
		t.User = p.user
	case "AUTHENTICATE":
		// The mechanism's name may be followed by the client's initial SASL response.
		if _, initial := line.Word(rest); len(initial) > 0 {
			p.parseSASLResponse(t, initial)
		}
	case "SELECT", "EXAMINE", "APPEND":
		box, _ := cutAString(rest)
		t.Mailbox, _ = line.Clip(box, mailboxBytesMax)
	}
}

// parseSASLResponse extracts the user name from the client's response to a SASL challenge.
func (p *Parser) parseSASLResponse(t *Transaction, b []byte) {
	plain, err := base64.StdEncoding.DecodeString(string(b[:min(len(b), lineBytesMax)]))
	// Only the first response names the user, whether it is on the command's line or follows it. Later ones may hold
	// the password.
	isFirst := !t.hasSASLResponse
	t.hasSASLResponse = true
	if err != nil || !isFirst {
		return
	}
	var name []byte
	mechanism := ""
	if len(t.Requests) > 0 {
		// The mechanism is the third word of the command line, after the tag and AUTHENTICATE.
		_, rest := line.Word(t.Requests[0])
		_, rest = line.Word(rest)
		word, _ := line.Word(rest)
		mechanism = string(line.Fold(word, commandBytesMax))
	}
	switch mechanism {
	case "PLAIN":
		// The response is the authorization identity, the user name and the password, separated by NUL.
		if parts := bytes.Split(plain, []byte{0}); len(parts) == 3 {
			name = parts[1]
			t.hasWeakPassword = password.Weak(string(name), string(parts[2]))
		}
	case "LOGIN":
		// The first response is the user name, and the second is the password.
		name = plain
	case "CRAM-MD5":
		// The response is the user name, a space and a digest.
		name = plain[:max(bytes.LastIndexByte(plain, ' '), 0)]
	case "XOAUTH2", "OAUTHBEARER":
		// The response consists of key=value pairs, separated by the byte 0x01.
		if _, after, ok := bytes.Cut(plain, []byte("user=")); ok {
			name, _, _ = bytes.Cut(after, []byte{1})
		}
	}
	if len(name) > 0 {
		p.user, _ = line.Clip(name, userNameBytesMax)
		t.User = p.user
	}
}

// newMail starts a mail. It returns nil if the transaction already has too many.
func (p *Parser) newMail(t *Transaction, dir flow.Direction) *mime.Reader {
	if len(t.Mails[dir]) >= mailsMax {
		return nil
	}
	r := mime.NewReader(mime.Options{
		File: func(name []byte) *file.File {
			if t.files >= filesMax {
				return nil
			}
			t.files++
			return p.ctx.NewFile(dir, name)
		},
		Anomaly: func(name string) {
			t.Anomaly(name)
			// The MIME reader raises this anomaly when the header exceeds its limits. Report it under IMAP's name too.
			if name == "mime_parse_failed" {
				t.Anomaly("too_many_headers")
			}
		},
		KeepBody: storedBodyBytesMax,
	})
	t.Mails[dir] = append(t.Mails[dir], r.Mail())
	return r
}

// consumeLiteral processes the next bytes of a literal.
func (p *Parser) consumeLiteral(dir flow.Direction, b []byte) {
	state := &p.dirs[dir]
	state.literalLeft -= int64(len(b))
	t := p.currentCommand
	if dir == flow.ToClient {
		t = p.currentResponse
	}
	switch {
	case state.mail != nil:
		state.mail.Write(b)
		if state.literalLeft == 0 {
			state.mail.Close()
			state.mail = nil
		}
	case dir == flow.ToServer:
		if len(state.text) < storedLineBytesMax {
			// The literal is stored as a quoted string, so replace its own double quotes with single ones.
			state.text = append(state.text, bytes.ReplaceAll(b, []byte{'"'}, []byte{'\''})...)
			if state.literalLeft == 0 {
				state.text = append(state.text, '"')
			}
		}
	}
	if t != nil {
		t.Touch(dir) // have this side inspected again
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, _ []byte, n int64) proto.Verdict {
	p.ctx = c
	state := &p.dirs[dir]
	// A gap that lies entirely within a literal does not disturb parsing. After any other gap, skip to the next line.
	if n <= state.literalLeft && state.literalLeft > 0 {
		state.literalLeft -= n
		if state.mail != nil {
			state.mail.Gap(n)
			if state.literalLeft == 0 {
				state.mail.Close()
				state.mail = nil
			}
		}
		return proto.Continue
	}
	p.abortMail(dir)
	state.literalLeft = 0
	state.afterLiteral = false
	state.lines.Lose() // skips the bytes up to the next line ending
	return proto.Continue
}

// abortMail ends a mail whose remaining bytes will not arrive.
func (p *Parser) abortMail(dir flow.Direction) {
	if state := &p.dirs[dir]; state.mail != nil {
		state.mail.Abort()
		state.mail = nil
	}
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	p.ctx = c
	state := &p.dirs[dir]
	// Parse the client's last, unterminated line, unless it is part of a literal or of a line that is being skipped.
	if dir == flow.ToServer && len(rest) > 0 && state.literalLeft == 0 && !state.lines.Pending() {
		p.parseRequest(rest)
	}
	p.abortMail(dir)
	state.literalLeft = 0
	if dir == flow.ToClient {
		for _, t := range p.waiting {
			t.finish()
		}
		if p.currentResponse != nil {
			p.currentResponse.finish()
		}
		p.waiting = nil
		p.currentResponse = nil
	}
}
