package mysql

import (
	"fengsui/capture/login"
)

// loginResult returns the result of the login, or "" if the transaction is not the login.
func (t *Transaction) loginResult() login.Result {
	if !t.Login() {
		return ""
	}
	switch t.ErrorCode {
	case "1045", "1698": // ER_ACCESS_DENIED_ERROR, ER_ACCESS_DENIED_NO_PASSWORD_ERROR
		return login.WrongPassword
	case "1130": // ER_HOST_NOT_PRIVILEGED: no account exists for the client's host, so every guess gets this answer.
		return login.WrongPassword
	case "1049": // ER_BAD_DB_ERROR
		return login.UnknownService
	}
	// For other outcomes, use the result that is common to all database protocols.
	return t.LoginResult()
}
