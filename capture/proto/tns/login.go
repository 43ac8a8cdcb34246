package tns

import (
	"fengsui/capture/login"
)

// loginResult returns the result of an Oracle login, or of a connection attempt that names an unknown SID or service.
// It returns "" for any other transaction.
func (t *Transaction) loginResult() login.Result {
	switch {
	case t.isConnect && (t.ErrorCode == "ORA-12505" || t.ErrorCode == "ORA-12514"):
		return login.UnknownService
	case t.Operation != "LOGIN":
		return ""
	case t.ErrorCode == "ORA-01017":
		return login.WrongPassword
	case t.ErrorCode == "" && !t.passwordAnswered:
		// A login has two calls: the first fetches a session key, and the second sends the password. The server has not
		// answered the second.
		return ""
	}
	// The general method for all database protocols distinguishes only success from failure.
	return t.LoginResult()
}
