package telnet

import (
	"bytes"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/password"
	"fengsui/capture/proto"
)

// Progress of either side.
const (
	NotStarted = iota
	Begun
	Done // the client has entered its line, or the server's output for that line has ended
)

// Anomalies lists the names that Transaction.Anomalies can hold. It is read-only.
var Anomalies = []string{"subnegotiation_too_long"}

// Kind classifies a line.
type Kind uint8

// Kinds.
const (
	Banner   Kind = iota // the server's output before the first line
	User                 // an answer to a log-in prompt
	Password             // an answer to a password prompt
	Command              // anything else
)

// Transaction is a line that the user entered, with the server's output after it.
type Transaction struct {
	proto.State
	Kind     Kind
	Prompt   []byte // the server's unfinished line that the user answers
	Line     []byte
	Output   []byte // the first outputBytesMax bytes
	User     []byte // the latest user name entered
	Terminal []byte
	Environ  []Variable
	Cut      bool // the line was longer than is kept

	progress [2]int
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "telnet" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int { return t.progress[dir] }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.progress[dir] == Done }

// advance moves a side forward and marks it for inspection.
func (t *Transaction) advance(dir flow.Direction, to int) {
	t.progress[dir] = max(t.progress[dir], to)
	t.Touch(dir)
}

// maskedPassword replaces a password in events.
const maskedPassword = "********"

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "session")
	e.Bytes(event.TelnetPrompt, bytes.TrimSpace(t.Prompt))
	switch t.Kind {
	case User:
		e.Bytes(event.TelnetLine, t.Line)
	case Password:
		e.Str(event.TelnetLine, maskedPassword)
		// If the server has responded to the password, tag the event if that password is weak.
		if len(bytes.TrimSpace(t.Output)) > 0 {
			password.Mark(e, t.User, t.Line)
		}
	case Command:
		e.Bytes(event.TelnetLine, t.Line)
		e.Bytes(event.ProcessCommandLine, t.Line)
	case Banner:
	}
	e.Bytes(event.TelnetOutput, bytes.TrimSpace(t.Output))
	e.Bytes(event.UserName, t.User)
	e.Bytes(event.TelnetTerminal, t.Terminal)
	var list []string
	for _, v := range t.Environ {
		list = append(list, string(v.Name)+"="+string(v.Value))
	}
	e.Strs(event.TelnetEnviron, list)
	login.Attempt{Result: t.loginResult()}.Report(e)
}
