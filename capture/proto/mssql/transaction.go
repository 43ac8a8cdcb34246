package mssql

import (
	"fengsui/capture/event"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
)

// Transaction is the login or one request with its answer.
type Transaction struct {
	proto.State
	database.Access
	database.Exchange
	Login     bool
	Text      []byte // of the statement, UTF-8
	Procedure string // of a call
	Server    string // product and version, of the login
	Program   string // of the login
	Host      string // the client's, of the login
	Target    string // the server's name as the client calls it, of the login
	Auth      string // of the login
	Encrypted bool   // the login cannot be read
}

var _ proto.Transaction = (*Transaction)(nil)

// Anomalies lists the app-layer events the parser raises. Never written.
var Anomalies = []string{"malformed_request", "malformed_response"}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "mssql" }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	t.Access.Event(e)
	e.Str(event.DBServerVersion, t.Server)
	e.Str(event.DBClient, t.Program)
	e.Str(event.DBClientHost, t.Host)
	e.Str(event.DBService, t.Target)
	e.Str(event.DBAuthMethod, t.Auth)
	if t.Encrypted {
		e.Bool(event.DBEncrypted, true)
	}
}

// applyResult moves what an answer said into the transaction.
func (t *Transaction) applyResult(s *result) {
	if s.hasRows {
		t.AddRows(s.rows)
	}
	switch {
	case s.failed && (!t.Login || !s.loginAccepted):
		t.Fail(s.errCode, s.errText)
	case !t.Login || s.loginAccepted:
		t.Succeed()
	}
	if s.server != "" {
		t.Server = s.server
	}
	if t.Login && s.database != "" {
		t.Database = s.database
	}
}
