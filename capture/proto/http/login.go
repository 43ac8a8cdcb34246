package http

import (
	"fengsui/capture/login"
)

const (
	statusUnauthorized      = 401
	statusProxyAuthRequired = 407
)

// loginAttempt describes a request that carries credentials as a login attempt. The status gives the result.
func (t *Transaction) loginAttempt() login.Attempt {
	if !t.RequestSeen || !t.ResponseSeen {
		return login.Attempt{}
	}
	status := t.Response.Status
	credentials, challenge := "authorization", "www-authenticate"
	if status == statusProxyAuthRequired {
		credentials, challenge = "proxy-authorization", "proxy-authenticate"
	}
	attempt, ok := login.FromHeader(t.Request.Get(credentials))
	switch {
	case !ok || login.IsStale(t.Response.Get(challenge)):
		// There is no result without credentials, or if the server only rejected an expired Digest nonce.
	case status == statusUnauthorized:
		attempt.Result = login.WrongPassword
	case status == statusProxyAuthRequired:
		attempt.Result = login.WrongPassword
		// Every program on the host sends the stored proxy password, without asking the user.
		attempt.AutoRetry = true
	case status >= 200 && status < 400:
		attempt.Result = login.Success
		// The password is sent with every request, so the event is mainly about the request and not about the login.
		attempt.Incidental = true
	}
	return attempt
}
