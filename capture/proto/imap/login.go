package imap

import (
	"fengsui/capture/login"
)

// loginResult returns the result of LOGIN or AUTHENTICATE. It returns "" for any other command, or if the server has
// not answered.
func (t *Transaction) loginResult() login.Result {
	if string(t.Command) != "LOGIN" && string(t.Command) != "AUTHENTICATE" {
		return ""
	}
	switch string(t.Status) {
	case "OK":
		return login.Success
	case "NO":
		// The reason for the refusal is given only in words, in the last line of the response.
		var text []byte
		if len(t.Responses) > 0 {
			text = t.Responses[len(t.Responses)-1]
		}
		return login.ClassifyRefusal(text)
	case "BAD":
		return login.OtherFailure
	}
	return ""
}
