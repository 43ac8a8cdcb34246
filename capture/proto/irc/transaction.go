package irc

import (
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/proto"
)

// Progress of a message.
const (
	NotStarted = iota
	Done
)

// Anomalies lists the names that Transaction.Anomalies can hold. Read-only.
var Anomalies = []string{"invalid_message", "line_too_long"}

// Transaction is one message.
type Transaction struct {
	proto.State
	Message
	DCC  *DCC   // the message's offer of a direct client-to-client connection, if any
	User []byte // the client's nickname at the time of the message
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "irc" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(flow.Direction) int { return Done }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(flow.Direction) bool { return true }

// masked replaces a secret in an event.
const masked = "********"

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	// t.Only is the direction in which the message was sent.
	e.Str(event.IRCDirection, [2]string{"to_server", "to_client"}[t.Only])
	e.Str(event.IRCCommand, t.Command)
	e.Bytes(event.IRCNick, t.Nick())
	e.Bytes(event.IRCChannel, t.Channel())
	params := make([]string, 0, len(t.Params))
	from, secret := t.secretParams()
	for i, p := range t.Params {
		if secret && i >= from {
			params = append(params, masked)
			break
		}
		params = append(params, string(p))
	}
	e.Strs(event.IRCParams, params)
	e.Bytes(event.UserName, t.User)
	if d := t.DCC; d != nil {
		e.Str(event.IRCDccType, d.Kind)
		e.Bytes(event.IRCDccFile, d.File)
		if d.Kind == "SEND" {
			e.Bytes(event.FileName, d.File)
		}
		if d.Addr.IsValid() {
			e.Str(event.IRCDccAddress, d.Addr.String())
		}
		if d.Size > 0 {
			e.Uint(event.IRCDccSize, d.Size)
		}
	}
	if t.Command == "464" { // ERR_PASSWDMISMATCH
		login.Attempt{Result: login.WrongPassword}.Report(e)
	}
}
