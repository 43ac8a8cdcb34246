package ldap

import (
	"bytes"

	"fengsui/capture/login"
)

const resultInvalidCredentials = 49

// loginAttempt describes a bind as a login attempt. The attempt has no result if an anonymous bind succeeds.
func (t *Transaction) loginAttempt() login.Attempt {
	if len(t.Responses) == 0 || t.Responses[0].Op != BindResponse || !t.Responses[0].HasResult {
		return login.Attempt{}
	}
	response := &t.Responses[0]
	// Delegated marks a login that a server commonly makes on behalf of its many users. Applications check their users'
	// passwords with a simple bind.
	attempt := login.Attempt{Delegated: t.Request != nil && t.Request.Simple}
	switch {
	case response.Result == resultInvalidCredentials:
		attempt.Result = classifyDiagnostic(response.Message)
	// Result 0 is success. Password is true if the bind carried a password.
	case response.Result == 0 && attempt.Delegated && t.Request.Password:
		attempt.Result = login.Success
	}
	return attempt
}

// classifyDiagnostic reads the Windows error code that Active Directory adds to the message of a response with
// resultInvalidCredentials. 52e means a wrong password, and 525 an unknown user.
func classifyDiagnostic(message []byte) login.Result {
	_, code, hasCode := bytes.Cut(message, []byte(", data "))
	switch {
	case !hasCode || bytes.HasPrefix(code, []byte("52e")):
		return login.WrongPassword
	case bytes.HasPrefix(code, []byte("525")):
		return login.UnknownUser
	}
	return login.OtherFailure
}
