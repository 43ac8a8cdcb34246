package pop3

import (
	"bytes"

	"fengsui/capture/event"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/password"
	"fengsui/capture/proto"
	"fengsui/capture/proto/mime"
)

// These are the stages that each side of a transaction goes through, as returned by Progress.
const (
	NotStarted = iota
	Commanded  // client: the command was read; server: its response has begun
	InBody     // server: the header of a mail is complete
	Done
)

// Anomalies lists the names that Transaction.Anomalies can hold: those of the rule keyword app-layer-event:pop3, and
// those for the mails in responses. It must not be modified.
var Anomalies = []string{
	"incorrect_argument_count", "mime_invalid_base64", "mime_invalid_qp", "mime_long_boundary", "mime_long_enc_line",
	"mime_long_filename", "mime_long_header_name", "mime_long_header_value", "mime_long_line", "mime_malformed_msg",
	"mime_parse_failed", "request_too_long", "response_too_long", "too_many_transactions", "unknown_command",
}

// Transaction is a command with its response. The greeting has no command.
type Transaction struct {
	proto.State
	Line    []byte // the command as sent, without line end
	Command []byte // in upper case when it is a known one
	Args    [][]byte
	// Status is the first word of the response without its sign: "OK", "ERR", or "" until the response arrives.
	Status []byte
	Header []byte // the rest of the response's first line
	// Data holds the further lines of a multi-line response, up to a limit.
	Data          [][]byte
	Mail          *mime.Mail // RETR and TOP only
	User          []byte
	STLS          bool // the flow continues as TLS
	sasl          bool // SASL challenges may follow
	saslResponses int
	multiline     bool // the response continues up to a line with a single dot
	dataBytes     int  // total size of Data

	progress [2]int
}

var (
	_ proto.Transaction = (*Transaction)(nil)
	_ proto.FileCarrier = (*Transaction)(nil)
)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "pop3" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int { return t.progress[dir] }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.progress[dir] == Done }

// Files implements proto.FileCarrier. It returns the mail's attachments.
func (t *Transaction) Files(dir flow.Direction) []*file.File {
	if dir == flow.ToServer || t.Mail == nil {
		return nil
	}
	return t.Mail.Files
}

// finish completes both sides.
func (t *Transaction) finish() {
	t.progress = [2]int{Done, Done}
	// Touch records that a side has advanced, so that it is inspected again.
	t.TouchBoth()
}

// masked replaces a secret in an event.
const masked = "********"

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "email")
	e.Bytes(event.POP3RequestCommand, t.Command)
	args := make([]string, len(t.Args))
	for i, a := range t.Args {
		args[i] = string(a)
	}
	switch string(t.Command) {
	case "PASS":
		if len(t.Args) > 0 && len(t.Status) > 0 {
			// Tag the event if the password is weak. The password itself is masked below.
			password.Mark(e, t.User, bytes.Join(t.Args, []byte(" ")))
		}
		clear(args)
		args = append(args[:0], masked)
	case "APOP", "AUTH": // mask the second argument: a digest (APOP) or an initial SASL response (AUTH)
		if len(args) > 1 {
			args = append(args[:1], masked)
		}
	}
	e.Strs(event.POP3RequestArgs, args)
	e.Bytes(event.POP3ResponseStatus, t.Status)
	e.Bytes(event.POP3ResponseHeader, t.Header)
	data := make([]string, len(t.Data))
	for i, d := range t.Data {
		data[i] = string(d)
	}
	e.Strs(event.POP3ResponseData, data)
	e.Bytes(event.UserName, t.User)
	if t.Command != nil && len(t.Status) > 0 {
		outcome := "failure"
		if string(t.Status) == "OK" {
			outcome = "success"
		}
		e.Str(event.EventOutcome, outcome)
	}
	if t.Mail != nil {
		t.Mail.Event(e)
	}
	login.Attempt{Result: t.loginResult()}.Report(e)
}
