package krb5

import (
	"bytes"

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

// Transaction is one message.
type Transaction struct {
	proto.State
	Message
	// Failed is, in an error message, the type of the request that failed. It is 0 if that request was not seen.
	Failed uint32
	// requester is the client that the failed request named. Windows leaves it out of its errors.
	requester string
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "krb5" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(flow.Direction) int { return Done }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(flow.Direction) bool { return true }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "authentication")
	e.Str(event.KRB5MsgType, TypeName(t.Type))
	if t.Failed != 0 {
		e.Str(event.KRB5FailedRequest, TypeName(t.Failed))
	}
	if t.HasError {
		e.Str(event.KRB5ErrorCode, ErrorName(t.ErrorCode))
	}
	e.Bytes(event.KRB5ErrorText, t.Text)
	client := bytes.Join(t.Client, []byte{'/'})
	e.Bytes(event.KRB5Cname, client)
	e.Bytes(event.KRB5Realm, t.Realm)
	e.Bytes(event.KRB5Sname, bytes.Join(t.Server, []byte{'/'}))
	if len(t.Offered) > 0 {
		list := make([]string, 0, len(t.Offered))
		for _, n := range t.Offered {
			list = append(list, EncryptionName(n))
		}
		e.Strs(event.KRB5OfferedEncryption, list)
	}
	if t.HasEncrypted {
		e.Str(event.KRB5Encryption, EncryptionName(t.Encryption))
		e.Bool(event.KRB5WeakEncryption, Weak(t.Encryption))
		e.Str(event.KRB5TicketEncryption, EncryptionName(t.Ticket))
		e.Bool(event.KRB5TicketWeakEncryption, Weak(t.Ticket))
	} else {
		e.Str(event.KRB5Encryption, "<none>")
		e.Bool(event.KRB5WeakEncryption, false)
	}
	e.Bytes(event.UserName, client)
	e.Bytes(event.UserDomain, t.Realm)
	switch t.Type {
	case ASReply, TGSReply:
		e.Str(event.EventOutcome, "success")
	case Error:
		e.Str(event.EventOutcome, "failure")
	}
	login.Attempt{Result: t.loginResult(), User: []byte(t.requester)}.Report(e)
}
