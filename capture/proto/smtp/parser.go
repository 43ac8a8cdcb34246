package smtp

import (
	"bytes"

	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
	"fengsui/capture/proto/mime"
)

const (
	lineBytesMax     = 4096
	rfcMaxLineBytes  = 510 // RFC 5321 4.5.3.1.4, without line end
	awaitingReplyMax = 512
	recipientsMax    = 100
	pathBytesMax     = 1024
	mailPieceMax     = 8 << 10
	bdatBytesMax     = 1 << 32
	credentialsMax   = 4096
	userNameMax      = 256
	replyDigits      = 3
	tlsHandshake     = 0x16 // first byte of a TLS record
	sslHello         = 0x80 // minimum first byte of an SSL 2 record
	continuedReply   = '-'
	terminatorBytes  = 1 // length of ".", the line that ends a mail
)

// mode is the kind of data that the client sends next.
type mode uint8

const (
	modeCommands    mode = iota
	modeSASL             // answers to the server's challenges
	modeDataPending      // the client has sent DATA; a mail follows unless the server refuses it first
	modeData             // a mail
	modeChunk            // a BDAT chunk
)

// verb is a command whose reply matters.
type verb uint8

const (
	verbOther verb = iota
	verbHelo
	verbStartTLS
	verbAuth
	verbDataStart
	verbDataEnd
	verbBDAT
	verbBDATLast
	verbQuit
)

// pendingCommand is a command that waits for its reply.
type pendingCommand struct {
	verb verb
	tx   *Transaction
}

// Parser reads one flow. It implements proto.Parser. A transaction covers one mail, and has one side for each
// direction. Its method advance moves a side to a later stage, and Touch marks a side for another inspection.
type Parser struct {
	ctx            *proto.Context // the context of the current call
	tx             *Transaction   // the latest transaction
	mailComplete   bool           // the mail of tx is complete
	helo           []byte
	user           []byte
	isLoginRefused bool // the server has refused the latest AUTH
	awaitingReply  []pendingCommand

	lines            [2]line.Cutter
	mode             mode
	chunkLeft        int64 // remaining bytes of the BDAT chunk
	lastChunk        bool  // the chunk ends the mail
	mail             *mime.Reader
	atLineStart      bool   // the next byte of a mail begins a line
	saslMechanism    string // SASL mechanism
	saslStep         int    // number of SASL responses so far
	greetingSeen     bool   // the server has sent its greeting
	inMultilineReply bool   // inside a reply of several lines
	tlsAccepted      bool   // the server has agreed to STARTTLS
	repliesLost      bool   // server bytes were lost, so replies cannot be matched
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. The argument, which is set for datagram flows, is ignored.
func New(bool) proto.Parser { return &Parser{} }

// Frames lists the names of the frames that the parser marks. A frame is a named part of the stream that rules can
// match against. The list is read-only.
var Frames = []string{"command_line", "response_line", "data"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	p.ctx = c
	if dir == flow.ToServer && p.tlsAccepted {
		return 0, p.switchToTLS(b[0])
	}
	consumed := 0
	for consumed < len(b) {
		n, v := 0, proto.Continue
		switch {
		case dir == flow.ToClient:
			n, v = p.readReplyLine(b[consumed:])
		case p.mode == modeDataPending || p.mode == modeData:
			n = p.readMailLine(b[consumed:])
		case p.mode == modeChunk:
			n = p.readChunk(b[consumed:])
		default:
			n = p.readCommandLine(b[consumed:])
		}
		consumed += n
		if n == 0 || v != proto.Continue {
			return consumed, v
		}
	}
	return consumed, proto.Continue
}

// ensureUnfinishedTx returns the transaction to which a command belongs. It begins a new one if the last mail is
// complete.
func (p *Parser) ensureUnfinishedTx() *Transaction {
	if p.tx == nil || p.mailComplete {
		if p.tx != nil {
			p.finishServerSide(p.tx) // does nothing while a reply to the old transaction is still awaited
		}
		p.tx = &Transaction{Helo: p.helo, User: p.user}
		p.mailComplete = false
		p.ctx.Begin(p.tx)
	}
	return p.tx
}

// ensureTx returns the latest transaction, even if its mail is complete. It begins one only if there is none.
func (p *Parser) ensureTx() *Transaction {
	if p.tx == nil {
		return p.ensureUnfinishedTx()
	}
	return p.tx
}

// readCommandLine reads a command or an answer to a challenge.
func (p *Parser) readCommandLine(b []byte) int {
	l, n := p.lines[flow.ToServer].Next(b, lineBytesMax)
	// A line that exceeds the limit arrives truncated, with Cut set. Its remainder arrives with Rest set, and is
	// ignored.
	if n == 0 || l.Rest {
		return n
	}
	// Ask for the raw stream to be matched against the rules up to the end of this line.
	p.ctx.Flush[flow.ToServer] = true

	// parseCommand also sets p.tx to the line's transaction, and begins one if necessary.
	commandVerb := p.parseCommand(l.Text)
	if l.Cut {
		p.tx.Anomaly("truncated_line")
	}
	if len(l.Text) > rfcMaxLineBytes && p.mode != modeSASL {
		p.tx.Anomaly("max_command_line_len_exceeded")
	}
	// Mark the frame twice, with and without the line ending. Suricata exposes both forms, and rules are written for
	// either.
	p.ctx.Frames.Mark("command_line", b, 0, n)
	p.ctx.Frames.Mark("command_line", b, 0, len(l.Text))
	p.tx.Touch(flow.ToServer)
	// A client must wait for the reply to STARTTLS before it sends another command.
	if len(p.awaitingReply) > 0 && p.awaitingReply[len(p.awaitingReply)-1].verb == verbStartTLS &&
		commandVerb != verbStartTLS {
		p.tx.Anomaly("invalid_pipelined_sequence")
	}
	// A SASL response is not queued: its reply belongs to the AUTH command that is already waiting.
	isSASLResponse := p.mode == modeSASL && commandVerb == verbOther
	if len(p.awaitingReply) < awaitingReplyMax && !isSASLResponse {
		p.awaitingReply = append(p.awaitingReply, pendingCommand{verb: commandVerb, tx: p.tx})
	}
	return n
}

// Gap implements proto.Parser. rest is the unconsumed data before the gap. In this method, Lose makes the line cutter
// skip to the next line ending, because the start of that line is missing. Reset only clears the cutter's state.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, rest []byte, gapBytes int64) proto.Verdict {
	p.ctx = c
	if dir == flow.ToClient {
		// The awaited replies may have been in the gap. Stop waiting for them, and end the server's side of the earlier
		// transactions.
		p.repliesLost = true
		for _, pending := range p.awaitingReply {
			if pending.tx != p.tx {
				pending.tx.advance(dir, Done)
			}
		}
		p.awaitingReply = p.awaitingReply[:0]
		p.lines[dir].Lose()
		if p.mode == modeSASL {
			p.mode = modeCommands
		}
		return proto.Continue
	}
	switch p.mode {
	case modeDataPending, modeData:
		p.writePartialLine(rest)
		p.mail.Gap(gapBytes)
		p.mode = modeData
		p.atLineStart = true
		p.lines[dir].Reset()
	case modeChunk:
		lostInChunk := min(gapBytes, p.chunkLeft)
		p.mail.Gap(lostInChunk)
		p.chunkLeft -= lostInChunk
		if p.chunkLeft == 0 {
			p.endChunk()
			p.lines[dir].Lose()
		}
	default:
		p.lines[dir].Lose()
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, rest []byte) {
	p.ctx = c
	if dir == flow.ToServer {
		if len(rest) > 0 && (p.mode == modeData || p.mode == modeDataPending) {
			p.writePartialLine(rest)
		}
		if p.tx != nil && !p.mailComplete {
			if p.mail != nil {
				p.mail.Abort()
			}
			p.tx.advance(dir, Done)
		}
		p.mailComplete = true
		p.mail = nil
		return
	}
	for _, pending := range p.awaitingReply {
		pending.tx.advance(dir, Done)
	}
	p.awaitingReply = p.awaitingReply[:0]
	if p.tx != nil {
		p.tx.advance(dir, Done)
	}
}

// endMail ends the current mail on the client's side.
func (p *Parser) endMail() {
	if p.tx != nil && !p.mailComplete {
		p.mailComplete = true
		p.tx.advance(flow.ToServer, Done)
	}
	p.mail = nil
}

// startMail begins a mail in the current transaction.
func (p *Parser) startMail() {
	t := p.tx
	if t.Mail == nil {
		p.mail = mime.NewReader(mime.Options{
			File:    func(name []byte) *file.File { return p.ctx.NewFile(flow.ToServer, name) },
			Anomaly: t.Anomaly,
		})
		t.Mail = p.mail.Mail()
		t.Mail.IsLoginRefused = p.isLoginRefused
		p.atLineStart = true
	}
	t.advance(flow.ToServer, InHeader)
}

// readMailLine reads a line of a mail sent with DATA, or a piece of a long one. It returns the number of bytes
// consumed, or 0 if it needs more data. The frame "data" spans the whole mail, for rules to match against.
func (p *Parser) readMailLine(b []byte) int {
	p.ctx.Frames.Open("data", b, 0)
	if p.mode == modeDataPending {
		p.mode = modeData
		// The server's replies are visible, so the client has sent the mail without waiting for 354.
		if p.greetingSeen && !p.repliesLost {
			p.tx.Anomaly("invalid_pipelined_sequence")
		}
		p.startMail()
	}
	newline := bytes.IndexByte(b[:min(len(b), mailPieceMax)], '\n')
	if newline < 0 {
		if len(b) < mailPieceMax {
			return 0
		}
		p.writeMailLine(b[:mailPieceMax], nil)
		return mailPieceMax
	}
	textLen := newline
	if textLen > 0 && b[textLen-1] == '\r' {
		textLen--
	}
	if p.atLineStart && textLen == terminatorBytes && b[0] == '.' {
		p.ctx.Frames.Close("data", b, newline+1)
		p.endData()
		return newline + 1
	}
	p.writeMailLine(b[:textLen], b[textLen:newline+1])
	return newline + 1
}

// writeMailLine passes a line to the mail reader, with dot-stuffing removed (RFC 5321 4.5.2). end is the line ending,
// or nil if the line is unfinished.
func (p *Parser) writeMailLine(b, end []byte) {
	if p.atLineStart && len(b) > 0 && b[0] == '.' {
		b = b[1:]
	}
	p.atLineStart = end != nil
	p.mail.Line(b, end)
	p.updateMailProgress()
}

// writePartialLine passes an unfinished line to the mail reader.
func (p *Parser) writePartialLine(b []byte) {
	if p.mode == modeDataPending {
		p.startMail()
		p.mode = modeData
	}
	if p.mail != nil && len(b) > 0 {
		p.writeMailLine(b, nil)
	}
}

// updateMailProgress marks the transaction for inspection after the mail has grown.
func (p *Parser) updateMailProgress() {
	if p.tx.Mail.HeaderDone && p.tx.progress[flow.ToServer] < InBody {
		p.tx.advance(flow.ToServer, InBody)
		return
	}
	p.tx.Touch(flow.ToServer)
}

// endData ends a mail sent with DATA.
func (p *Parser) endData() {
	p.mail.Close()
	p.mode = modeCommands
	p.lines[flow.ToServer].Reset()
	if len(p.awaitingReply) < awaitingReplyMax {
		p.awaitingReply = append(p.awaitingReply, pendingCommand{verb: verbDataEnd, tx: p.tx})
	}
	p.endMail()
}

// readChunk reads bytes of a BDAT chunk.
func (p *Parser) readChunk(b []byte) int {
	n := int(min(int64(len(b)), p.chunkLeft))
	p.ctx.Frames.Open("data", b, 0)
	p.mail.Write(b[:n])
	p.chunkLeft -= int64(n)
	p.updateMailProgress()
	if p.chunkLeft == 0 {
		p.ctx.Frames.Close("data", b, n)
		p.endChunk()
	}
	return n
}

// endChunk ends a chunk, and the mail when it was the last.
func (p *Parser) endChunk() {
	p.mode = modeCommands
	p.ctx.Flush[flow.ToServer] = true
	if p.lastChunk {
		p.mail.Close()
		p.endMail()
	}
}
