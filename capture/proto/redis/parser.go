package redis

import (
	"bytes"
	"strconv"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
)

// These are the values of Transaction.Progress, which says how far one direction of a transaction has been parsed.
const (
	NotStarted = iota
	Done
)

// pendingMax limits the commands of one flow that await their reply.
const pendingMax = 1024

// Transaction is one command with its reply.
type Transaction struct {
	proto.State
	database.Access
	Words           [][]byte // the command's words, as sent
	Text            []byte   // the words joined by spaces, as sent
	repliesExpected int      // replies still to come
	finished        bool
}

var _ proto.Transaction = (*Transaction)(nil)

// Anomalies lists the app-layer events that the parser raises. It must not be modified.
var Anomalies = []string{"malformed_request", "malformed_response", "too_many_transactions"}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "redis" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int {
	if dir == flow.ToServer || t.finished {
		return Done
	}
	return NotStarted
}

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return dir == flow.ToServer || t.finished }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	t.Access.Event(e)
	login.Attempt{Result: t.loginResult()}.Report(e)
}

// containerCommands are commands whose second word is a subcommand. Read-only.
var containerCommands = map[string]bool{
	"ACL": true, "CLIENT": true, "CLUSTER": true, "COMMAND": true, "CONFIG": true,
	"DEBUG": true, "FUNCTION": true, "LATENCY": true, "MEMORY": true, "MODULE": true,
	"OBJECT": true, "PUBSUB": true, "SCRIPT": true, "SLOWLOG": true, "XGROUP": true, "XINFO": true, "SENTINEL": true,
}

// keylessCommands are commands whose first argument is not a key. Read-only.
var keylessCommands = map[string]bool{
	"ACL": true, "AUTH": true, "BGREWRITEAOF": true, "BGSAVE": true, "CLIENT": true,
	"CLUSTER": true, "COMMAND": true, "CONFIG": true, "DBSIZE": true, "DEBUG": true,
	"DISCARD": true, "ECHO": true, "EVAL": true, "EVALSHA": true, "EVAL_RO": true,
	"EXEC": true, "FAILOVER": true, "FCALL": true, "FLUSHALL": true, "FLUSHDB": true,
	"FUNCTION": true, "HELLO": true, "INFO": true, "KEYS": true, "LASTSAVE": true,
	"LATENCY": true, "MEMORY": true, "MIGRATE": true, "MODULE": true, "MONITOR": true,
	"MULTI": true, "OBJECT": true, "PING": true, "PSYNC": true, "PUBSUB": true,
	"QUIT": true, "RANDOMKEY": true, "REPLICAOF": true, "RESET": true, "ROLE": true,
	"SAVE": true, "SCAN": true, "SCRIPT": true, "SELECT": true, "SENTINEL": true,
	"SHUTDOWN": true, "SLAVEOF": true, "SLOWLOG": true, "SWAPDB": true, "SYNC": true,
	"TIME": true, "UNWATCH": true, "WAIT": true, "XGROUP": true, "XINFO": true, "XREAD": true, "XREADGROUP": true,
}

// multiKeyCommands are commands whose arguments are all keys. Read-only.
var multiKeyCommands = map[string]bool{
	"DEL":        true,
	"EXISTS":     true,
	"MGET":       true,
	"PFCOUNT":    true,
	"PFMERGE":    true,
	"SDIFF":      true,
	"SINTER":     true,
	"SUNION":     true,
	"TOUCH":      true,
	"UNLINK":     true,
	"WATCH":      true,
	"SUBSCRIBE":  true,
	"PSUBSCRIBE": true,
	"SSUBSCRIBE": true,
}

// describeCommand fills in the embedded database.Access from t.Words: the operation, the statement with its passwords
// masked, and the keys that the command accesses. truncated says that the decoder kept only a part of the command.
func (t *Transaction) describeCommand(truncated bool) {
	const nameBytesMax = 64
	name := strings.ToUpper(string(t.Words[0][:min(len(t.Words[0]), nameBytesMax)]))
	operation := name
	if containerCommands[name] && len(t.Words) > 1 {
		operation += " " + strings.ToUpper(string(t.Words[1][:min(len(t.Words[1]), nameBytesMax)]))
	}
	var keys []string
	switch {
	case multiKeyCommands[name]:
		for _, w := range t.Words[1:] {
			keys = append(keys, string(w))
		}
	case name == "MSET" || name == "MSETNX":
		for i := 1; i < len(t.Words); i += 2 {
			keys = append(keys, string(t.Words[i]))
		}
	case !keylessCommands[name] && len(t.Words) > 1:
		keys = []string{string(t.Words[1])}
	}
	t.Text = bytes.Join(t.Words, []byte{' '})
	t.SetCommand(operation, bytes.Join(maskSecrets(name, t.Words), []byte{' '}), keys...)
	// Cut marks the statement as truncated. SetCommand sets it too, if the statement is too long.
	t.Cut = t.Cut || truncated
}

// maskSecrets returns a copy of words with passwords replaced by ***.
func maskSecrets(name string, words [][]byte) [][]byte {
	out := append([][]byte(nil), words...)
	hide := func(i int) {
		if i < len(out) {
			out[i] = []byte("***")
		}
	}
	wordIs := func(i int, word string) bool { return i < len(words) && strings.EqualFold(string(words[i]), word) }
	switch name {
	case "AUTH":
		// The password is the last word. A bare AUTH has none.
		if len(words) > 1 {
			hide(len(words) - 1)
		}
	case "HELLO", "MIGRATE":
		for i := range words {
			if wordIs(i, "AUTH2") || (name == "HELLO" && wordIs(i, "AUTH")) {
				hide(i + 2) // a user name comes before the password
			} else if wordIs(i, "AUTH") {
				hide(i + 1)
			}
		}
	case "CONFIG":
		// CONFIG SET is followed by pairs of a setting and its value.
		for i := 2; i+1 < len(words); i += 2 {
			setting := strings.ToLower(string(words[i]))
			if wordIs(1, "SET") && (strings.Contains(setting, "pass") || setting == "masterauth") {
				hide(i + 1)
			}
		}
	case "ACL":
		// The rules begin after ACL SETUSER and the user's name.
		for i := 3; i < len(words); i++ {
			// These rules add or remove a password or its hash. Keep only the rule's first character.
			if wordIs(1, "SETUSER") && len(words[i]) > 0 && strings.IndexByte("><#!", words[i][0]) >= 0 {
				out[i] = append(words[i][:1:1], "***"...)
			}
		}
	}
	return out
}

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Recognise is the proto.Recogniser of Redis. It matches a client's command sent as an array of strings, which begins
// with "*", the element count, CRLF and "$". It also matches some inline commands.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if isInlineOpening(p) {
		return proto.Yes
	}
	if len(b) == 0 || b[0] != '*' {
		return proto.No
	}
	const firstLineBytesMax = 16
	line, rest, complete := bytes.Cut(b[:min(len(b), firstLineBytesMax)], []byte("\r\n"))
	for _, c := range line[1:] {
		isDigit := c >= '0' && c <= '9'
		mayBeginLineEnd := c == '\r' && !complete
		if !isDigit && !mayBeginLineEnd {
			return proto.No
		}
	}
	switch {
	case !complete && len(b) >= firstLineBytesMax:
		return proto.No
	case !complete || len(rest) == 0:
		return proto.Maybe
	case len(line) < 2 || rest[0] != '$':
		return proto.No
	// A command from the supposed server, while the supposed client has the Redis port, means that the flow's direction
	// was guessed wrongly. Port reports whether either side has the given port.
	case p.Dir == flow.ToClient && p.Port(6379) && p.ClientPort == 6379:
		return proto.Reversed
	case p.Dir == flow.ToClient:
		return proto.No
	}
	return proto.Yes
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	decoders  [2]decoder
	outOfSync [2]bool
	user      string
	database  string
	pending   []*Transaction
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser. Its argument, which indicates whether the flow consists of datagrams, is ignored.
func New(bool) proto.Parser {
	p := &Parser{}
	// Only a client may send inline commands, which are plain lines of text.
	p.decoders[flow.ToServer].inline = true
	return p
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.outOfSync[dir] {
		// After a gap, drop data until it begins with a command or, while a command is pending, with the type byte of a
		// reply.
		if dir == flow.ToServer && b[0] != '*' {
			return len(b), proto.Continue
		}
		const replyTypes = "+-:$*_,#(!=%~>|"
		if dir == flow.ToClient && (len(p.pending) == 0 || strings.IndexByte(replyTypes, b[0]) < 0) {
			return len(b), proto.Continue
		}
		p.outOfSync[dir] = false
	}
	consumed := 0
	for consumed < len(b) {
		d := &p.decoders[dir]
		n, complete, ok := d.next(b[consumed:])
		consumed += n
		if !ok {
			c.Malformed++
			if len(p.pending) > 0 {
				anomaly := "malformed_request"
				if dir == flow.ToClient {
					anomaly = "malformed_response"
				}
				p.pending[0].Anomaly(anomaly)
			}
			p.finishAll()
			return len(b), proto.Fail
		}
		if !complete {
			break
		}
		if dir == flow.ToServer {
			p.handleCommand(c, &d.current)
		} else {
			p.handleReply(&d.current)
		}
		// The message is complete, so ask for the raw stream up to here to be matched against the rules.
		c.Flush[dir] = true
	}
	return consumed, proto.Continue
}

// handleCommand begins a transaction for a command, and queues it until its reply arrives. Touch schedules one
// direction of the transaction for inspection.
func (p *Parser) handleCommand(c *proto.Context, msg *message) {
	if len(msg.words) == 0 {
		return
	}
	t := &Transaction{Words: msg.words, repliesExpected: 1}
	t.User = p.user
	t.Database = p.database
	t.describeCommand(msg.truncated)
	switch t.Operation {
	case "AUTH":
		t.User = "default"
		if len(t.Words) > 2 {
			t.User = string(t.Words[1])
		}
	case "HELLO":
		for i := 2; i+1 < len(t.Words); i++ {
			if strings.EqualFold(string(t.Words[i]), "AUTH") {
				t.User = string(t.Words[i+1])
			}
		}
	case "SELECT":
		if len(t.Words) > 1 {
			t.Database = string(t.Words[1][:min(len(t.Words[1]), 16)])
		}
	case "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE":
		// The server confirms each channel with its own reply.
		t.repliesExpected = max(1, len(t.Words)-1)
	}
	c.Begin(t)
	t.Touch(flow.ToServer)
	if len(p.pending) >= pendingMax {
		p.pending[0].Anomaly("too_many_transactions")
		p.finishOldest()
	}
	p.pending = append(p.pending, t)
}

// handleReply assigns a reply to the oldest pending command. The reply types used here are errors ('-' and '!'), pushes
// ('>'), aggregates ('*', '~' and '%'), bulk strings ('$') and integers (':').
func (p *Parser) handleReply(msg *message) {
	if len(p.pending) == 0 {
		return // a pub/sub message, or a reply whose command was lost
	}
	t := p.pending[0]
	// A push is not a reply, unless it confirms a SUBSCRIBE or UNSUBSCRIBE command.
	if msg.kind == '>' && !strings.HasSuffix(t.Operation, "SUBSCRIBE") {
		return
	}
	text := msg.line
	if msg.kind == '!' && len(msg.words) > 0 {
		text = msg.words[0]
	}
	if msg.kind == '-' || msg.kind == '!' {
		code, _, _ := bytes.Cut(text, []byte{' '})
		t.Fail(string(code), text)
	} else {
		t.Succeed()
	}
	// Count the values that the command returned or affected as its rows. A bulk string is one row unless it is null.
	// For a multi-key command such as DEL, an integer reply is taken as the count.
	switch msg.kind {
	case '*', '~', '%':
		t.AddRows(uint64(msg.count))
	case '$':
		t.AddRows(uint64(boolInt(!msg.null)))
	case ':':
		if n, err := strconv.ParseUint(string(msg.line), 10, 63); err == nil && multiKeyCommands[t.Operation] {
			t.AddRows(n)
		}
	}
	t.repliesExpected--
	if t.repliesExpected > 0 {
		return
	}
	// A new user or database applies to later commands only once the server has accepted it.
	if t.Outcome == database.Success {
		switch t.Operation {
		case "AUTH", "HELLO":
			p.user = t.User
		case "SELECT":
			p.database = t.Database
		}
	}
	p.finishOldest()
}

// finishOldest completes the oldest pending command.
func (p *Parser) finishOldest() {
	t := p.pending[0]
	p.pending[0] = nil
	p.pending = p.pending[1:]
	t.finished = true
	t.Touch(flow.ToClient)
}

func (p *Parser) finishAll() {
	for len(p.pending) > 0 {
		p.finishOldest()
	}
	p.pending = nil
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, n int64) proto.Verdict {
	d := &p.decoders[dir]
	if d.bulkRemaining > n+2 { // the gap lies inside a bulk string and ends before its CRLF
		d.bulkRemaining -= n
		d.wordTruncated = true
		return proto.Continue
	}
	p.finishAll()
	for i := range p.decoders {
		p.decoders[i].reset()
	}
	// The replies are out of sync after any gap, and the commands only after a gap of their own.
	p.outOfSync[flow.ToClient] = true
	if dir == flow.ToServer {
		p.outOfSync[flow.ToServer] = true
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if dir == flow.ToClient {
		p.finishAll()
	}
}
