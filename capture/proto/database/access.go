package database

import (
	"fengsui/capture/event"
	"fengsui/capture/login"
	"fengsui/capture/proto/wire"
)

// These limit the bytes of a statement, the number of its objects, and the bytes of other texts such as an error.
const (
	StatementMax = 4 << 10
	ObjectsMax   = 32
	TextMax      = 512
)

// Outcome is how an access ended.
type Outcome uint8

// Outcomes.
const (
	Unknown Outcome = iota
	Success
	Failure
)

// Access is a login or a statement, with its response.
type Access struct {
	User      string
	Database  string
	Statement []byte // as sent, at most StatementMax bytes
	Cut       bool   // Statement was truncated
	Operation string
	Objects   []string
	Outcome   Outcome
	ErrorCode string
	Error     []byte
	Rows      uint64
	HasRows   bool
}

// SetStatement stores SQL text and extracts its operation and objects.
func (a *Access) SetStatement(sql []byte) {
	a.Statement, a.Cut = wire.Keep(sql, StatementMax)
	a.Operation, a.Objects = Statement(a.Statement)
}

// SetCommand stores a command that is not SQL.
func (a *Access) SetCommand(operation string, text []byte, objects ...string) {
	a.Statement, a.Cut = wire.Keep(text, StatementMax)
	a.Operation = operation
	a.Objects = objects
}

// Fail records an error response.
func (a *Access) Fail(code string, text []byte) {
	a.Outcome = Failure
	a.ErrorCode = code
	a.Error, _ = wire.Keep(text, TextMax)
}

// Succeed records success, unless a failure was recorded before.
func (a *Access) Succeed() {
	if a.Outcome == Unknown {
		a.Outcome = Success
	}
}

// LoginResult returns the outcome as that of a login. Every failure becomes login.OtherFailure, because only the
// protocol's parser knows which errors mean a wrong password.
func (a *Access) LoginResult() login.Result {
	switch a.Outcome {
	case Success:
		return login.Success
	case Failure:
		return login.OtherFailure
	case Unknown:
	}
	return ""
}

// AddRows counts rows.
func (a *Access) AddRows(n uint64) {
	a.Rows += n
	a.HasRows = true
}

// Event writes the access to e, with passwords masked.
func (a *Access) Event(e *event.Event) {
	e.Str(event.EventCategory, "database")
	e.Str(event.DBUser, a.User)
	e.Str(event.UserName, a.User)
	e.Str(event.DBName, a.Database)
	e.Str(event.DBOperation, a.Operation)
	e.Bytes(event.DBStatement, Mask(a.Statement))
	if a.Cut {
		e.Bool(event.DBStatementCut, true)
	}
	e.Strs(event.DBObject, a.Objects)
	switch a.Outcome {
	case Success:
		e.Str(event.DBOutcome, "success")
		e.Str(event.EventOutcome, "success")
	case Failure:
		e.Str(event.DBOutcome, "failure")
		e.Str(event.EventOutcome, "failure")
	}
	e.Str(event.DBErrorCode, a.ErrorCode)
	e.Bytes(event.DBError, a.Error)
	if a.HasRows {
		e.Uint(event.DBRows, a.Rows)
	}
}
