package ftp

import (
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/password"
	"fengsui/capture/proto"
)

// These are the stages of progress of either side of a transaction, the client's or the server's.
const (
	NotStarted = iota
	Commanded  // the command was read
	Done       // the final reply was read, or none will come
)

// Anomalies lists the names that Transaction.Anomalies can hold, as used by the rule keyword app-layer-event:ftp. It is
// read-only.
var Anomalies = []string{
	"file_before_port", "file_without_name",
	"request_command_too_long", "response_command_too_long", "too_many_transactions",
}

// Mode says how a command sets up data connections.
type Mode uint8

// Modes.
const (
	NoMode  Mode = iota
	Active       // the server connects to the client
	Passive      // the client connects to the server
)

// String returns the mode's name in the rule language, "" for none.
func (m Mode) String() string {
	switch m {
	case Active:
		return "active"
	case Passive:
		return "passive"
	case NoMode:
	}
	return ""
}

// Reply is one line of a reply.
type Reply struct {
	Code []byte // three digits; nil if the line has no code
	Text []byte // the text after the code
}

// Transaction is a command with its replies. The greeting has no command.
type Transaction struct {
	proto.State
	Command   []byte // as sent
	Data      []byte // its argument
	Line      []byte // command and argument as sent, without the line end
	Truncated bool   // the line was longer than the limit
	Replies   []Reply
	// ReplyTruncated is set if a reply line was longer than the limit, or there were too many.
	ReplyTruncated bool
	User           []byte // the argument of the latest USER command
	Mode           Mode
	Port           uint16 // the data port named by PORT or EPRT, or by the reply to PASV or EPSV
	Bounce         bool   // PORT or EPRT names an address that is not the client's

	progress   [2]int
	replyBytes int
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "ftp" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int { return t.progress[dir] }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.progress[dir] == Done }

// finish completes both sides. Touch marks a side as changed, so that it is inspected again.
func (t *Transaction) finish() {
	t.progress = [2]int{Done, Done}
	t.TouchBoth()
}

// masked replaces a secret in an event.
const masked = "********"

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	e.Bytes(event.FTPCommand, t.Command)
	if len(t.Data) > 0 {
		if hasSecretArgument(t.Command) {
			e.Str(event.FTPCommandData, masked)
			if commandName(t.Command) == "PASS" && len(t.Replies) > 0 {
				// Tag the event if the password is weak. This is done only once the server has replied.
				password.Mark(e, t.User, t.Data)
			}
		} else {
			e.Bytes(event.FTPCommandData, t.Data)
		}
		e.Bool(event.FTPCommandTruncated, t.Truncated)
	}
	var codes, texts []string
	for _, r := range t.Replies {
		if r.Code != nil {
			codes = append(codes, string(r.Code))
		}
		texts = append(texts, string(r.Text))
	}
	e.Strs(event.FTPCompletionCode, codes)
	e.Strs(event.FTPReply, texts)
	received := "no"
	if len(t.Replies) > 0 {
		received = "yes"
		e.Bool(event.FTPReplyTruncated, t.ReplyTruncated)
	}
	e.Str(event.FTPReplyReceived, received)
	e.Str(event.FTPMode, t.Mode.String())
	if t.Port > 0 {
		e.Uint(event.FTPDynamicPort, uint64(t.Port))
	}
	if t.Bounce {
		e.Bool(event.FTPBounce, true)
	}
	e.Bytes(event.UserName, t.User)
	// The first digit of the last reply code gives the command's outcome. The greeting has no outcome.
	if n := len(codes); n > 0 && t.Command != nil {
		switch codes[n-1][0] {
		case '2', '3':
			e.Str(event.EventOutcome, "success")
		case '4', '5':
			e.Str(event.EventOutcome, "failure")
		}
	}
	login.Attempt{Result: t.loginResult()}.Report(e)
}
