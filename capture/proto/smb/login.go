package smb

import (
	"fengsui/capture/login"
)

// These are the statuses with which a server rejects the credentials of a session setup ([MS-ERREF] 2.3.1). A DOS
// status has its class in the low byte and its code in the upper half ([MS-CIFS] 2.2.2.4).
const (
	loginStatusNoSuchUser    = 0xc0000064
	loginStatusWrongPassword = 0xc000006a
	loginStatusFailure       = 0xc000006d
	loginStatusDOSNoAccess   = 0x00050001
	loginStatusDOSPassword   = 0x00020002
)

// loginAttempt returns the login attempt that the final exchange of a session setup completes. It returns the zero
// Attempt for any other transaction, and for an anonymous session.
func (t *Transaction) loginAttempt() login.Attempt {
	isSetup := t.Version == 2 && t.Command == cmd2SessionSetup || t.Version == 1 && t.Command == cmd1SessionSetup
	isAnonymous := t.NTLM != nil && len(t.NTLM.User) == 0
	if !isSetup || !t.Answered || isAnonymous || t.Status == statusMoreProcessing {
		return login.Attempt{}
	}
	// AutoRetry marks a client that may repeat a failed login by itself, as desktop systems do.
	attempt := login.Attempt{AutoRetry: t.Kerberos != nil}
	if t.NTLM != nil {
		attempt.AutoRetry = login.IsDesktopClient(t.NTLM.Version != "", t.NTLM.Host)
	}
	switch t.Status {
	case 0: // success
		if t.NTLM != nil || t.Kerberos != nil {
			attempt.Result = login.Success
		}
	case loginStatusFailure, loginStatusWrongPassword, loginStatusDOSNoAccess, loginStatusDOSPassword:
		attempt.Result = login.WrongPassword
	case loginStatusNoSuchUser:
		attempt.Result = login.UnknownUser
	default:
		attempt.Result = login.OtherFailure
	}
	return attempt
}
