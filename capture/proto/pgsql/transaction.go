package pgsql

import (
	"strconv"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/login"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
)

// Kind is the type of a transaction.
type Kind uint8

// These are the transaction kinds.
const (
	Encryption Kind = iota // SSL or GSSAPI request
	Login
	Query       // a simple query
	Execution   // an Execute in the extended query protocol
	Preparation // a statement that was parsed but not executed
	Function    // a FunctionCall message
	Cancellation
	Broken // a message that cannot be parsed
)

// Transaction is one request of a PostgreSQL client, together with the server's response.
type Transaction struct {
	proto.State
	database.Access
	database.Exchange
	Kind     Kind
	Text     []byte // text of the query
	Server   string // login only: server_version
	Program  string // login only: application_name
	Auth     string // login only: authentication method
	Accepted bool   // the server accepted the encryption request
	DataRows uint64 // rows seen
	Copied   uint64 // COPY messages seen
}

var _ proto.Transaction = (*Transaction)(nil)

// Anomalies lists the app-layer events that the parser raises. It must not be modified.
var Anomalies = []string{
	"too_many_transactions", "malformed_request", "malformed_response", "invalid_length", database.TooManyStatements,
}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "pgsql" }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	t.Access.Event(e)
	e.Str(event.DBServerVersion, t.Server)
	e.Str(event.DBClient, t.Program)
	e.Str(event.DBAuthMethod, t.Auth)
	if t.Kind == Encryption {
		e.Bool(event.DBEncrypted, t.Accepted)
	}
	login.Attempt{Result: t.loginResult()}.Report(e)
}

// applyCommandTag marks the transaction as successful, and adds the row count, if any, from a command tag such as
// "SELECT 5" or "INSERT 0 1".
func (t *Transaction) applyCommandTag(b []byte) {
	words := strings.Fields(string(b[:min(len(b), 64)]))
	if len(words) > 1 {
		if n, err := strconv.ParseUint(words[len(words)-1], 10, 64); err == nil {
			t.AddRows(n)
		}
	}
	t.Succeed()
}
