package mqtt

import (
	"fengsui/capture/login"
)

// These are reason codes of CONNACK in MQTT versions 3 and 5. Some brokers answer a wrong password with "not
// authorized".
const (
	badPassword3, notAuthorized3 = 4, 5
	badPassword5, notAuthorized5 = 0x86, 0x87
)

// loginResult returns the result of a CONNECT that names a user, or "" if there is none or it is unanswered.
func (t *Transaction) loginResult() login.Result {
	hasUser := false
	for i := range t.Messages {
		m := &t.Messages[i]
		if m.Type == Connect && m.Connect != nil {
			hasUser = len(m.Connect.Username) > 0
		}
		if m.Type != Connack || len(m.Reasons) == 0 || !hasUser {
			continue
		}
		switch m.Reasons[0] {
		case 0:
			return login.Success
		case badPassword3, notAuthorized3, badPassword5, notAuthorized5:
			return login.WrongPassword
		}
		return login.OtherFailure
	}
	return ""
}
