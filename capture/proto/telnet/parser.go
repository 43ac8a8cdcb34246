package telnet

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
)

const (
	lineBytesMax   = 1024
	outputBytesMax = 4096
	promptBytesMax = 256
)

// Parser reads one flow. It implements proto.Parser.
//
// Each line that the user types becomes a transaction, together with the server's output in reply. The output before
// the first line forms a banner transaction. filters, one per direction, strip the Telnet commands and leave the text.
type Parser struct {
	ctx           *proto.Context
	filters       [2]commandFilter
	text          []byte
	tx            *Transaction // the transaction that receives output
	typed         []byte       // the line so far
	lineTruncated bool
	prompt        []byte // the server's line when typing began
	typing        bool
	// escape is the state within an escape sequence from the client, such as a cursor key sends.
	escape                int
	serverLine            []byte // the server's unfinished line
	afterCR               bool   // the client's last byte was CR
	user                  []byte
	terminal              []byte
	environ               []Variable
	subnegotiationTooLong bool
	encrypted             bool
}

// These are the values of Parser.escape. The bytes of an escape sequence are not part of the typed line.
const (
	escapeNone = iota
	escapeAfterESC
	escapeInParameters
)

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. Its argument, which indicates whether the flow consists of datagrams, is ignored.
func New(bool) proto.Parser {
	p := &Parser{}
	for dir := range p.filters {
		p.filters[dir].onTooLong = func() { p.subnegotiationTooLong = true }
	}
	p.filters[flow.ToClient].onSubnegotiation = func(option byte, b []byte) {
		if option == optEncrypt && len(b) > 0 && b[0] == encryptStart {
			p.encrypted = true
		}
	}
	p.filters[flow.ToServer].onSubnegotiation = func(option byte, b []byte) {
		switch option {
		case optTerminal:
			p.terminal = parseTerminalType(b)
		case optEnviron:
			p.environ = parseEnviron(b)
		case optEncrypt:
			if len(b) > 0 && b[0] == encryptStart {
				p.encrypted = true
			}
		}
	}
	return p
}

// Recognise is the proto.Recogniser of Telnet. It matches two consecutive negotiations or, on port 23, one negotiation
// or a login prompt.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	// A negotiation is IAC with WILL, WONT, DO or DONT and a plausible option number, or the start of a subnegotiation.
	isNegotiation := func(b []byte) bool {
		const maxPlausibleOption = 50
		if len(b) < 3 || b[0] != iac {
			return false
		}
		isVerb := b[1] >= will && b[1] <= dont
		return b[1] == sb || (isVerb && b[2] <= maxPlausibleOption)
	}
	switch {
	case len(b) > 0 && b[0] == iac:
		const negotiationBytes = 3
		switch {
		case len(b) < negotiationBytes:
			return proto.Maybe
		case !isNegotiation(b):
			return proto.No
		case p.Port(23): // the port of either the client or the server
			return proto.Yes
		case len(b) < 2*negotiationBytes:
			return proto.Maybe // wait for the second negotiation
		case b[1] != sb && isNegotiation(b[negotiationBytes:]):
			return proto.Yes
		}
		return proto.No
	case !p.Port(23) || p.Dir == flow.ToServer:
		return proto.No
	}
	if low := bytes.ToLower(b); bytes.Contains(low, []byte("login:")) || bytes.Contains(low, []byte("username:")) ||
		bytes.Contains(low, []byte("password:")) {
		return proto.Yes
	}
	for _, c := range b {
		// Text that a terminal could display may still be followed by a prompt. Any other byte rules Telnet out.
		switch c {
		case '\r', '\n', '\t', '\a', 0, 0x1b: // 0x1b is ESC
		default:
			if c < ' ' || c > '~' {
				return proto.No
			}
		}
	}
	return proto.Maybe
}

// Frames lists the names of the frames that the parser marks. A frame is a named range of the stream that rules can
// inspect. "ctl" is a Telnet command, "data" is a line of text, and "pdu" is either. The list is read-only.
var Frames = []string{"pdu", "ctl", "data"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	p.ctx = c
	if c.Frames == nil { // no rule inspects frames
		p.text = p.filters[dir].appendText(p.text[:0], b)
	} else {
		p.text = p.filters[dir].appendFramedText(c.Frames, p.text[:0], b)
	}
	if dir == flow.ToClient {
		p.handleOutput(p.text)
	} else {
		for _, k := range p.text {
			p.handleKey(k)
		}
	}
	if p.subnegotiationTooLong {
		p.subnegotiationTooLong = false
		c.Malformed++
		p.currentTx().Anomaly("subnegotiation_too_long")
		p.tx.Touch(dir) // marks the transaction as changed, so that rules inspect it again
	}
	// Once the session is encrypted, nothing more can be parsed.
	if p.encrypted {
		p.finishOutput()
		return len(b), proto.Stop
	}
	return len(b), proto.Continue
}

// appendFramedText is like appendText, but also marks a frame for each command, and for each line of text up to the
// next command.
func (f *commandFilter) appendFramedText(frames *proto.Framer, dst, b []byte) []byte {
	for i, c := range b {
		name := "data"
		if f.state != inText || c == iac {
			name = "ctl"
		}
		// A command begins, which ends any open frame of text.
		if f.state == inText && c == iac {
			frames.Close("pdu", b, i)
			frames.Close("data", b, i)
		}
		// Every byte belongs to a "pdu" frame and to a frame of its own sort.
		frames.Open("pdu", b, i)
		frames.Open(name, b, i)
		dst = f.appendText(dst, b[i:i+1])
		// Close both frames if this byte has completed a command or a line.
		if f.state == inText && (name == "ctl" || c == '\n') {
			frames.Close("pdu", b, i+1)
			frames.Close(name, b, i+1)
		}
	}
	return dst
}

// currentTx returns the transaction that receives output. Initially that is the banner.
func (p *Parser) currentTx() *Transaction {
	if p.tx == nil {
		p.tx = &Transaction{Kind: Banner}
		// Each side of a transaction progresses from NotStarted through Begun to Done. A banner has no typed line, so
		// the client's side is done at once.
		p.tx.progress[flow.ToServer] = Done
		p.ctx.Begin(p.tx)
	}
	return p.tx
}

// handleOutput processes the server's output.
func (p *Parser) handleOutput(b []byte) {
	if len(b) == 0 {
		return
	}
	// Keep the end of the server's unfinished line, which may be a prompt.
	if i := bytes.LastIndexAny(b, "\r\n"); i >= 0 {
		start := max(i+1, len(b)-promptBytesMax)
		p.serverLine = append(p.serverLine[:0], b[start:]...)
	} else {
		start := max(0, len(b)-promptBytesMax)
		p.serverLine = append(p.serverLine, b[start:]...)
		if excess := len(p.serverLine) - promptBytesMax; excess > 0 {
			p.serverLine = append(p.serverLine[:0], p.serverLine[excess:]...)
		}
	}
	if p.typing && bytes.IndexByte(b, '\n') < 0 {
		return // The server is echoing what the user types.
	}
	t := p.currentTx()
	for _, k := range b {
		if len(t.Output) < outputBytesMax && k != 0 {
			t.Output = append(t.Output, k)
		}
	}
	t.advance(flow.ToClient, Begun)
}

// handleKey processes one byte that the user typed.
func (p *Parser) handleKey(k byte) {
	followsCR := p.afterCR
	p.afterCR = k == '\r'
	switch {
	case p.escape == escapeAfterESC:
		p.escape = escapeNone
		if k == '[' || k == 'O' {
			p.escape = escapeInParameters
		}
	case p.escape == escapeInParameters:
		if k >= '@' && k <= '~' { // the sequence's final byte
			p.escape = escapeNone
		}
	case k == 0x1b: // ESC
		p.escape = escapeAfterESC
	case followsCR && (k == '\n' || k == 0): // ignore the second byte of CR LF or CR NUL
	case k == '\r' || k == '\n':
		p.finishLine()
	// DEL and backspace erase the last byte.
	case k == 0x7f || k == '\b':
		p.typed = p.typed[:max(len(p.typed)-1, 0)]
	case k == 0x15 || k == 0x03: // ^U and ^C discard the line.
		p.typed = p.typed[:0]
	case k >= ' ' || k == '\t':
		if !p.typing {
			p.typing = true
			p.prompt = append(p.prompt[:0], p.serverLine...)
		}
		if len(p.typed) < lineBytesMax {
			p.typed = append(p.typed, k)
		} else {
			p.lineTruncated = true
		}
	}
}

// finishLine turns the typed line into a new transaction, which also receives the output that follows. The output of
// the previous transaction ends here.
func (p *Parser) finishLine() {
	if !p.typing {
		p.prompt = append(p.prompt[:0], p.serverLine...)
	}
	t := &Transaction{Kind: kindOf(p.prompt), Terminal: p.terminal, Environ: p.environ, Cut: p.lineTruncated}
	t.Line, _ = line.Clip(p.typed, lineBytesMax)
	t.Prompt, _ = line.Clip(p.prompt, promptBytesMax)
	p.typed = p.typed[:0]
	p.typing = false
	p.lineTruncated = false
	p.serverLine = p.serverLine[:0]
	if t.Kind == User {
		p.user = t.Line
	}
	t.User = p.user
	p.finishOutput()
	p.tx = t
	p.ctx.Begin(t)
	// Have the client's stream inspected now that a line is complete.
	p.ctx.Flush[flow.ToServer] = true
	t.advance(flow.ToServer, Done)
}

// kindOf classifies a line by its prompt.
func kindOf(prompt []byte) Kind {
	b := bytes.ToLower(bytes.TrimRight(prompt, " \t\x00"))
	switch {
	case bytes.HasSuffix(b, []byte("login:")), bytes.HasSuffix(b, []byte("username:")),
		bytes.HasSuffix(b, []byte("user:")),
		bytes.HasSuffix(b, []byte("user name:")), bytes.HasSuffix(b, []byte("login name:")),
		bytes.HasSuffix(b, []byte("account:")):
		return User
	case bytes.Contains(b, []byte("password")) && bytes.HasSuffix(b, []byte(":")),
		bytes.HasSuffix(b, []byte("passwd:")),
		bytes.HasSuffix(b, []byte("passcode:")), bytes.HasSuffix(b, []byte("enable secret:")):
		return Password
	}
	return Command
}

// finishOutput ends the output of the last line.
func (p *Parser) finishOutput() {
	if p.tx != nil {
		p.tx.advance(flow.ToClient, Done)
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, _ int64) proto.Verdict {
	p.filters[dir].state = inText
	if dir == flow.ToServer {
		p.escape = escapeNone
		p.lineTruncated = true
	} else {
		p.serverLine = p.serverLine[:0]
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, _ []byte) {
	p.ctx = c
	if dir == flow.ToServer {
		if len(p.typed) > 0 {
			p.finishLine()
		}
		return
	}
	p.finishOutput()
}
