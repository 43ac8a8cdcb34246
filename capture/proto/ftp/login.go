package ftp

import (
	"fengsui/capture/login"
)

// loginResult returns the result of a USER or PASS command that ends a login, and "" for any other command. Reply code
// 230 means logged in, and 530 means not logged in.
func (t *Transaction) loginResult() login.Result {
	command := commandName(t.Command)
	if len(t.Replies) == 0 || command != "USER" && command != "PASS" {
		return ""
	}
	reply := &t.Replies[len(t.Replies)-1]
	switch {
	case len(reply.Code) == 0 || reply.Code[0] < '4' && string(reply.Code) != "230":
		return "" // a code below 400 is not a failure, so the login is still in progress
	case string(reply.Code) == "230":
		return login.Success
	case string(reply.Code) != "530":
		return login.OtherFailure
	}
	result := login.ClassifyRefusal(reply.Text)
	// No password has been sent yet when USER is refused, so the server must have rejected the name.
	if result == login.WrongPassword && command == "USER" {
		return login.UnknownUser
	}
	return result
}
