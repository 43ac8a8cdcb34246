package pop3

import (
	"bytes"
	"encoding/base64"
	"slices"

	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
	"fengsui/capture/proto/mime"
)

const (
	lineBytesMax = 4096
	// RFC 2449 4 allows 255 bytes for a command and 512 for a response, including the line end.
	rfcRequestBytesMax  = 255
	rfcResponseBytesMax = 512
	argsMax             = 16
	dataLinesMax        = 256
	dataBytesMax        = 16 << 10
	waitingMax          = 128
	userNameMax         = 256
	mailPieceMax        = 8 << 10
)

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	c           *proto.Context
	lines       [2]line.Cutter
	waiting     []*Transaction // commands without a complete response, oldest first
	lastCommand *Transaction
	user        []byte
	mail        *mime.Reader // the mail in the current response
	atLineStart bool         // the next byte of the mail begins a line
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. It ignores its argument, which is true if the flow uses datagrams.
func New(bool) proto.Parser { return &Parser{} }

// Recognise implements proto.Recogniser. It matches the server's greeting or a first command; most commands count only
// on port 110.
func Recognise(p *proto.Probe) proto.Match {
	words := []string{"+OK "}
	if p.Dir == flow.ToServer {
		words = []string{"APOP ", "CAPA\r\n"}
		if p.Port(110) {
			words = append(words, "USER ", "AUTH", "STLS\r\n", "QUIT\r\n")
		}
	} else if p.Port(110) { // on other ports, these replies may come from Redis
		words = append(words, "+OK\r\n", "-ERR ")
	}
	best := proto.No
	for _, w := range words {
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

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	p.c = c
	done := 0
	for done < len(b) {
		if dir == flow.ToClient && p.mail != nil {
			n := p.readMailLine(b[done:])
			if n == 0 {
				break
			}
			done += n
			continue
		}
		l, n := p.lines[dir].Next(b[done:], lineBytesMax)
		if n == 0 {
			break
		}
		done += n
		// Skip the remainder of a line that was truncated.
		if l.Rest {
			continue
		}
		// A message is complete, so ask for the rules to be matched against the stream up to here.
		c.Flush[dir] = true
		if dir == flow.ToServer {
			p.handleCommand(l)
		} else if v := p.handleResponseLine(l); v != proto.Continue {
			return done, v
		}
	}
	return done, proto.Continue
}

// argCountRange returns how many arguments a command may have. ok is false for an unknown command.
func argCountRange(command string) (minArgs, maxArgs int, ok bool) {
	switch command {
	case "QUIT", "STAT", "NOOP", "RSET", "CAPA", "STLS", "UTF8":
		return 0, 0, true
	case "USER", "RETR", "DELE":
		return 1, 1, true
	case "PASS", "LANG": // a password may hold spaces
		return 0, argsMax, true
	case "LIST", "UIDL":
		return 0, 1, true
	case "APOP", "TOP":
		return 2, 2, true
	case "AUTH":
		return 0, 2, true
	}
	return 0, 0, false
}

// handleCommand handles one line from the client.
func (p *Parser) handleCommand(l line.Line) {
	// During a SASL exchange, the client's lines are responses to challenges rather than commands. Touch records that
	// the transaction has advanced, so that it is inspected again.
	if t := p.lastCommand; t != nil && t.sasl && !t.Complete(flow.ToClient) {
		p.handleSASLResponse(t, l.Text)
		t.Touch(flow.ToServer)
		return
	}
	t := &Transaction{}
	t.Line, _ = line.Clip(l.Text, lineBytesMax)
	word, rest := line.Word(t.Line)
	t.Command = word
	// Fold returns the word in upper case, or nil if it is longer than the given number of bytes.
	if up := line.Fold(word, 8); up != nil {
		t.Command = up
	}
	for len(rest) > 0 && len(t.Args) < argsMax {
		var a []byte
		a, rest = line.Word(rest)
		t.Args = append(t.Args, a)
	}
	p.c.Begin(t)
	name := string(t.Command)
	minArgs, maxArgs, ok := argCountRange(name)
	switch {
	case !ok:
		t.Anomaly("unknown_command")
	case len(t.Args) < minArgs || len(t.Args) > maxArgs:
		t.Anomaly("incorrect_argument_count")
	}
	if len(l.Text) > rfcRequestBytesMax || l.Cut {
		t.Anomaly("request_too_long")
	}
	switch name {
	case "USER", "APOP":
		if len(t.Args) > 0 {
			p.user, _ = line.Clip(t.Args[0], userNameMax)
		}
	case "AUTH":
		t.sasl = len(t.Args) > 0
		if len(t.Args) > 1 {
			p.handleSASLResponse(t, t.Args[1])
		}
	case "LIST", "UIDL":
		t.multiline = len(t.Args) == 0
	case "CAPA", "RETR", "TOP":
		t.multiline = true
	}
	// AUTH without arguments asks for the list of mechanisms.
	t.multiline = t.multiline || name == "AUTH" && len(t.Args) == 0
	t.User = p.user
	// Commanded is the progress value of a side whose first line was read: the client's command or the server's status
	// line.
	t.progress[flow.ToServer] = Commanded
	t.Touch(flow.ToServer)
	p.lastCommand = t
	if len(p.waiting) >= waitingMax {
		t.Anomaly("too_many_transactions")
		p.evictCommand()
	}
	p.waiting = append(p.waiting, t)
}

// evictCommand gives up on the oldest waiting command. A command whose mail is arriving stays, because the remaining
// lines of the mail belong to it.
func (p *Parser) evictCommand() {
	oldest := 0
	if p.mail != nil {
		oldest = 1
	}
	p.waiting[oldest].finish()
	p.waiting = slices.Delete(p.waiting, oldest, oldest+1)
}

// handleSASLResponse extracts the user name from the client's response to a challenge. It keeps nothing else of the
// response.
func (p *Parser) handleSASLResponse(t *Transaction, b []byte) {
	index := t.saslResponses
	t.saslResponses++
	plain, err := base64.StdEncoding.DecodeString(string(b[:min(len(b), lineBytesMax)]))
	if err != nil || len(t.Args) == 0 {
		return
	}
	var name []byte
	switch string(line.Fold(t.Args[0], 16)) {
	case "PLAIN":
		if parts := bytes.Split(plain, []byte{0}); len(parts) == 3 {
			name = parts[1]
		}
	case "LOGIN":
		if index == 0 {
			name = plain
		}
	case "CRAM-MD5":
		name = plain[:max(bytes.LastIndexByte(plain, ' '), 0)]
	}
	if len(name) > 0 {
		p.user, _ = line.Clip(name, userNameMax)
		t.User = p.user
	}
}

// handleResponseLine handles one line from the server.
func (p *Parser) handleResponseLine(l line.Line) proto.Verdict {
	var t *Transaction
	if len(p.waiting) > 0 {
		t = p.waiting[0]
	} else {
		// No command is waiting, as for the server's greeting, so the response gets its own transaction.
		t = &Transaction{}
		p.c.Begin(t)
		p.waiting = append(p.waiting, t)
	}
	b := l.Text
	t.Touch(flow.ToClient)
	if l.Cut {
		t.Anomaly("response_too_long")
	}
	if len(t.Status) > 0 { // a later line of a multi-line response
		if string(b) == "." {
			return p.finishResponse(t)
		}
		// Remove the extra dot that the server puts before a line that begins with a dot.
		if len(b) > 1 && b[0] == '.' {
			b = b[1:]
		}
		if len(t.Data) < dataLinesMax && t.dataBytes < dataBytesMax {
			d, _ := line.Clip(b, lineBytesMax)
			t.Data = append(t.Data, d)
			t.dataBytes += len(d)
		}
		return proto.Continue
	}
	if len(b) > rfcResponseBytesMax {
		t.Anomaly("response_too_long")
	}
	word, rest := line.Word(b)
	switch {
	case t.sasl && len(b) > 0 && b[0] == '+' && len(word) == 1: // a challenge
		return proto.Continue
	case len(word) > 1 && (word[0] == '+' || word[0] == '-'):
		// The status is "OK" or "ERR", without its sign. Header is the rest of the status line.
		t.Status = line.Fold(word[1:], 16)
		t.Header, _ = line.Clip(rest, rfcResponseBytesMax)
	}
	if len(t.Status) == 0 {
		p.c.Malformed++
		return p.finishResponse(t)
	}
	t.progress[flow.ToClient] = Commanded
	if !t.multiline || string(t.Status) != "OK" {
		return p.finishResponse(t)
	}
	if name := string(t.Command); name == "RETR" || name == "TOP" {
		p.mail = mime.NewReader(mime.Options{
			File:    func(name []byte) *file.File { return p.c.NewFile(flow.ToClient, name) },
			Anomaly: t.Anomaly,
		})
		t.Mail = p.mail.Mail()
		p.atLineStart = true
	}
	return proto.Continue
}

// finishResponse ends the response to the oldest command.
func (p *Parser) finishResponse(t *Transaction) proto.Verdict {
	p.waiting = p.waiting[:copy(p.waiting, p.waiting[1:])]
	p.mail = nil
	t.finish()
	// The server has agreed to start TLS. End the remaining commands, and pass the flow to the TLS parser.
	if string(t.Command) == "STLS" && string(t.Status) == "OK" {
		t.STLS = true
		for _, w := range p.waiting {
			w.finish()
		}
		p.waiting = nil
		p.c.Flush = [2]bool{true, true}
		p.c.Next = flow.AppTLS
		return proto.Restart
	}
	return proto.Continue
}

// readMailLine consumes one line of a mail, or a piece of a long line. It returns the number of bytes consumed, or 0 if
// it needs more.
func (p *Parser) readMailLine(b []byte) int {
	i := bytes.IndexByte(b[:min(len(b), mailPieceMax)], '\n')
	if i < 0 {
		if len(b) < mailPieceMax {
			return 0
		}
		p.writeMailLine(b[:mailPieceMax], nil)
		return mailPieceMax
	}
	n := i
	if n > 0 && b[n-1] == '\r' {
		n--
	}
	if p.atLineStart && n == 1 && b[0] == '.' {
		p.mail.Close()
		p.c.Flush[flow.ToClient] = true
		p.finishResponse(p.waiting[0])
		return i + 1
	}
	p.writeMailLine(b[:n], b[n:i+1])
	return i + 1
}

// writeMailLine passes a line, or a piece of one, to the MIME reader and undoes dot-stuffing.
func (p *Parser) writeMailLine(b, end []byte) {
	if p.atLineStart && len(b) > 0 && b[0] == '.' {
		b = b[1:]
	}
	p.atLineStart = end != nil
	p.mail.Line(b, end)
	t := p.waiting[0]
	if t.Mail.HeaderDone && t.progress[flow.ToClient] < InBody {
		t.progress[flow.ToClient] = InBody
		p.c.Flush[flow.ToClient] = true
	}
	t.Touch(flow.ToClient)
}

// Gap implements proto.Parser.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	p.c = c
	if dir == flow.ToClient && p.mail != nil {
		if len(rest) > 0 {
			p.writeMailLine(rest, nil)
		}
		p.mail.Gap(n)
		p.atLineStart = true
		return proto.Continue
	}
	// The start of the current line is missing, so skip to the next line.
	p.lines[dir].Lose()
	if dir == flow.ToClient { // responses can no longer be matched to commands
		for _, t := range p.waiting {
			t.finish()
		}
		p.waiting = p.waiting[:0]
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	p.c = c
	if dir == flow.ToServer {
		// Parse a last command that has no line end, unless it is the remainder of a truncated line.
		if len(rest) > 0 && !p.lines[dir].Pending() {
			p.handleCommand(line.Line{Text: rest})
		}
		return
	}
	if p.mail != nil {
		if len(rest) > 0 {
			p.writeMailLine(rest, nil)
		}
		p.mail.Abort()
		p.mail = nil
	}
	for _, t := range p.waiting {
		t.finish()
	}
	p.waiting = nil
}
