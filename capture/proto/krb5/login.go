package krb5

import (
	"fengsui/capture/login"
)

// These are error codes of RFC 4120 7.5.9.
const (
	errorClientUnknown = 6
	errorPreauthFailed = 24
	errorBadIntegrity  = 31 // the answer of MIT's KDC to a wrong password
)

// loginResult returns the result of an AS exchange, which is a Kerberos login, or "" for any other message. A failed
// TGS request is not a failed login, because it involves no password. In an error message, t.Failed is the type of the
// request that failed, or 0 if that request was not seen.
func (t *Transaction) loginResult() login.Result {
	switch {
	case t.Type == ASReply:
		return login.Success
	case t.Type != Error || t.Failed == TGSRequest:
		return ""
	case t.ErrorCode == errorPreauthFailed, t.ErrorCode == errorBadIntegrity && t.Failed == ASRequest:
		return login.WrongPassword
	case t.ErrorCode == errorClientUnknown:
		return login.UnknownUser
	}
	return login.OtherFailure
}
