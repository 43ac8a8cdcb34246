package mssql

import (
	"fengsui/capture/event"
	"fengsui/capture/login"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
)

// Transaction is the login, or one request with its response.
type Transaction struct {
	proto.State
	database.Access
	database.Exchange
	Login     bool
	Text      []byte // the statement, in UTF-8
	Procedure string // RPC only
	Server    string // login only: server product and version
	Program   string // login only: client program
	Host      string // login only: client host name
	Target    string // login only: the server's name as the client gives it
	Auth      string // login only: authentication method
	Encrypted bool   // the login is encrypted and cannot be parsed

	// seemsRefused means that an encrypted login has probably failed: it got a short answer, and nothing followed.
	seemsRefused bool
}

var _ proto.Transaction = (*Transaction)(nil)

// Anomalies lists the app-layer events that the parser raises. It must not be modified.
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
	login.Attempt{Result: t.loginResult()}.Report(e)
}

// applyResult copies the outcome of a response into the transaction.
func (t *Transaction) applyResult(r *result) {
	if r.hasRows {
		t.AddRows(r.rows)
	}
	// A login succeeds only if the server has accepted it, and then even if the response also holds an error. Any other
	// request succeeds unless the response holds an error.
	switch {
	case r.failed && (!t.Login || !r.loginAccepted):
		t.Fail(r.errCode, r.errText)
	case !t.Login || r.loginAccepted:
		t.Succeed()
	}
	if r.server != "" {
		t.Server = r.server
	}
	if t.Login && r.database != "" {
		t.Database = r.database
	}
}
