package imap

import (
	"bytes"

	"fengsui/capture/event"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/password"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
	"fengsui/capture/proto/mime"
)

// Progress of either side.
const (
	NotStarted = iota
	Begun
	Done // the tagged response was read, or none will come
)

// Anomalies lists the names that Transaction.Anomalies can hold: those of the rule keyword app-layer-event:imap, and
// those of embedded mails. Read-only.
var Anomalies = []string{
	"invalid_data", "mime_invalid_base64", "mime_invalid_qp",
	"mime_long_boundary", "mime_long_enc_line", "mime_long_filename",
	"mime_long_header_name", "mime_long_header_value", "mime_long_line", "mime_malformed_msg", "mime_parse_failed",
	"request_not_found", "too_many_headers", "too_many_transactions",
}

// Transaction is a tagged command with its responses. The transaction of an unsolicited response has no command.
type Transaction struct {
	proto.State
	Tag     []byte
	Command []byte // in upper case, "UID FETCH" with its prefix
	// Requests and Responses hold the lines without line endings, including secrets. Literals are omitted, except short
	// ones in commands.
	Requests, Responses [][]byte
	Status              []byte          // of the tagged response: OK, NO, BAD
	Mails               [2][]*mime.Mail // indexed by direction
	User                []byte
	Mailbox             []byte // of SELECT, EXAMINE, APPEND
	// Bodies holds the bodies and parts that were fetched without their header. Only their links are known.
	Bodies []*mime.Mail

	progress [2]int
	sasl     bool // the command is AUTHENTICATE, so further client lines belong to its SASL exchange
	files    int  // number of attachments so far

	hasWeakPassword bool
	hasSASLResponse bool // the client has sent a response in the SASL exchange
}

var (
	_ proto.Transaction = (*Transaction)(nil)
	_ proto.FileCarrier = (*Transaction)(nil)
)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "imap" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int { return t.progress[dir] }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.progress[dir] == Done }

// Files implements proto.FileCarrier. It returns the attachments of all mails in one direction.
func (t *Transaction) Files(dir flow.Direction) []*file.File {
	if len(t.Mails[dir]) == 1 {
		return t.Mails[dir][0].Files
	}
	var list []*file.File
	for _, m := range t.Mails[dir] {
		list = append(list, m.Files...)
	}
	return list
}

// markBegun records that a side has sent data, and marks that side to be inspected again.
func (t *Transaction) markBegun(dir flow.Direction) {
	t.progress[dir] = max(t.progress[dir], Begun)
	t.Touch(dir)
}

// finish completes both sides, and marks them to be inspected again.
func (t *Transaction) finish() {
	t.progress = [2]int{Done, Done}
	t.TouchBoth()
}

// masked replaces a secret in an event.
const masked = "********"

// maskedRequest returns request line i with its secrets masked.
func (t *Transaction) maskedRequest(i int) string {
	b := t.Requests[i]
	hasSecrets := string(t.Command) == "LOGIN" || string(t.Command) == "AUTHENTICATE"
	if !hasSecrets {
		return string(b)
	}
	// The lines after the first continue the credentials, so they are masked entirely.
	if i > 0 {
		return masked
	}
	keptBytes := 0
	for range 3 { // keep three words: the tag, the command, and the user name or SASL mechanism
		w, _ := line.Word(b[keptBytes:])
		keptBytes += len(w)
		for keptBytes < len(b) && (b[keptBytes] == ' ' || b[keptBytes] == '\t') {
			keptBytes++
		}
	}
	if keptBytes >= len(b) {
		return string(b)
	}
	return string(bytes.TrimRight(b[:keptBytes], " \t")) + " " + masked
}

// Event implements proto.Transaction. Of the mails, it describes only one, and prefers a mail sent to the
// server.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "email")
	e.Bytes(event.IMAPTag, t.Tag)
	e.Bytes(event.IMAPCommand, t.Command)
	requests := make([]string, len(t.Requests))
	responses := make([]string, len(t.Responses))
	for i := range t.Requests {
		requests[i] = t.maskedRequest(i)
	}
	for i, r := range t.Responses {
		responses[i] = string(r)
	}
	e.Strs(event.IMAPRequests, requests)
	e.Strs(event.IMAPResponses, responses)
	e.Bytes(event.IMAPStatus, t.Status)
	e.Bytes(event.IMAPMailbox, t.Mailbox)
	e.Bytes(event.UserName, t.User)
	switch string(t.Status) {
	case "OK":
		e.Str(event.EventOutcome, "success")
	case "NO", "BAD":
		e.Str(event.EventOutcome, "failure")
	}
	login.Attempt{Result: t.loginResult()}.Report(e)
	if t.hasWeakPassword && t.loginResult() == login.Success {
		e.Strs(event.Tags, []string{password.Tag})
	}
	for dir, mails := range t.Mails {
		if len(mails) > 0 {
			e.Str(event.IMAPEmailDirection, [2]string{"to_server", "to_client"}[dir])
			e.Uint(event.IMAPEmailCount, uint64(len(mails)))
			mime.ChooseMail(mails, t.User).Event(e)
			return
		}
	}
}
