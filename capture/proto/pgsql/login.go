package pgsql

import (
	"bytes"

	"fengsui/capture/login"
)

// loginResult returns the result of a login, or "" if t is not a login. It recognises PostgreSQL's own error codes
// (SQLSTATE), and leaves all other cases to LoginResult, which the database protocols share.
func (t *Transaction) loginResult() login.Result {
	if t.Kind != Login {
		return ""
	}
	switch {
	case t.ErrorCode == "28P01": // invalid_password
		return login.WrongPassword
	case t.ErrorCode == "28000" && bytes.Contains(t.Error, []byte("password authentication")): // before version 9
		return login.WrongPassword
	case t.ErrorCode == "28000" && bytes.Contains(t.Error, []byte("does not exist")):
		return login.UnknownUser
	case t.ErrorCode == "3D000": // invalid_catalog_name
		return login.UnknownService
	}
	return t.LoginResult()
}
