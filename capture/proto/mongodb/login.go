package mongodb

import (
	"bytes"
	"strings"

	"fengsui/capture/login"
)

// loginResult returns the result of the command that ends an authentication, and "" for any other command. It refines
// the generic LoginResult, which only maps the command's success or failure to a login result.
func (t *Transaction) loginResult() login.Result {
	isLogin := t.Operation == "authenticate" || strings.HasPrefix(t.Operation, "sasl")
	switch {
	case !isLogin:
		return ""
	// Code 18 is AuthenticationFailed. Early versions send only a text.
	case t.ErrorCode == "18", bytes.HasPrefix(t.Error, []byte("auth fail")):
		return login.WrongPassword
	case t.LoginResult() == login.Success && !t.loggedIn:
		return "" // This step succeeded, but the SASL exchange is not complete yet.
	}
	return t.LoginResult()
}
