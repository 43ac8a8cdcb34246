package mysql

import (
	"strconv"

	"fengsui/capture/event"
	"fengsui/capture/login"
	"fengsui/capture/proto"
	"fengsui/capture/proto/database"
)

const rowsMax = 64 << 10

// Transaction is the login, or one command with its response.
type Transaction struct {
	proto.State
	database.Access
	database.Exchange
	Command    uint8
	Text       []byte // the command's text as rules see it: SQL or a database name
	Lines      [][]byte
	Server     string // login only: server version
	Auth       string // login only: authentication plug-in
	Program    string // login only: client program
	Encrypted  bool   // login only: TLS follows
	Compressed bool   // login only: compression was negotiated

	lineBytes int
	response  responseState
}

var _ proto.Transaction = (*Transaction)(nil)

// Anomalies lists the app-layer events that the parser raises. It must not be modified.
var Anomalies = []string{"malformed_request", "malformed_response", "too_many_transactions", database.TooManyStatements}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "mysql" }

// Login reports whether the transaction is the login.
func (t *Transaction) Login() bool { return t.Command == commandLogin }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	t.Access.Event(e)
	e.Str(event.DBServerVersion, t.Server)
	e.Str(event.DBAuthMethod, t.Auth)
	e.Str(event.DBClient, t.Program)
	if t.Encrypted {
		e.Bool(event.DBEncrypted, true)
	}
	if t.Compressed {
		e.Bool(event.DBCompressed, true)
	}
	login.Attempt{Result: t.loginResult()}.Report(e)
}

// commandName returns a command's name.
func commandName(c uint8) string {
	if int(c) < len(commandNames) {
		return commandNames[c]
	}
	return "COMMAND_" + strconv.Itoa(int(c))
}

// keepRowText keeps a formatted result row in t.Lines for rules to match, up to rowsMax bytes in total. Each row is
// charged 16 bytes of overhead besides its length.
func (t *Transaction) keepRowText(b []byte) {
	if t.lineBytes+len(b) <= rowsMax {
		t.Lines = append(t.Lines, b)
		t.lineBytes += len(b) + 16
	}
}
