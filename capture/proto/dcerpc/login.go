package dcerpc

import (
	"fengsui/capture/flow"
	"fengsui/capture/login"
)

const faultAccessDenied = 5

// rememberLogin keeps the NTLM login that ends a bind, so that it can be attached to the next call. The server does not
// answer the login itself, but refuses that call if the password was wrong ([MS-RPCE] 3.3.1.5.2.1).
func (a *Association) rememberLogin(pdu []byte) {
	if attempt, ok := login.FromNTLM(pdu); ok {
		a.pendingLogin = &attempt
	}
}

// loginAttempt returns the login that is attached to the call, with the result that the call's response shows. It
// returns the zero Attempt if there is no such login or no response.
func (c *Call) loginAttempt() login.Attempt {
	response := &c.Sides[flow.ToClient]
	if c.login == nil || !response.Seen {
		return login.Attempt{}
	}
	attempt := *c.login
	switch {
	case response.Kind == Response:
		attempt.Result = login.Success
		attempt.Incidental = true // the event is mainly about the call, so the login does not set its outcome
	case response.Kind == Fault && c.Status == faultAccessDenied:
		attempt.Result = login.WrongPassword
	}
	return attempt
}
