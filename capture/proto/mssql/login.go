package mssql

import (
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/proto"
)

// maxRefusalBytes bounds the total size of the TLS records that hold "Login failed for user". The answer to an accepted
// login is longer, because the server also announces its database, language, collation and version.
const maxRefusalBytes = 260

// loginResult returns the result of the login, or "" if the transaction is not a login.
func (t *Transaction) loginResult() login.Result {
	switch {
	case !t.Login:
		return ""
	// Error 18456 is "Login failed for user". seemsRefused is the equivalent guess for an encrypted login.
	case t.ErrorCode == "18456" || t.seemsRefused:
		return login.WrongPassword
	}
	return t.LoginResult() // the generic result: any other error is a failure of another kind
}

// watchEncryptedLogin follows the application records of a session that stays encrypted, for as long as they look like
// a login and a short answer. If the server then closes the connection, it has refused the login.
func (p *Parser) watchEncryptedLogin(dir flow.Direction, recordBytes int) proto.Verdict {
	if dir == flow.ToClient {
		p.answerBytes += recordBytes
	}
	// Stop watching if no login is pending, or if more client data or a long answer shows that the login was accepted.
	clientSentAfterAnswer := dir == flow.ToServer && p.answerBytes > 0
	if p.current == nil || clientSentAfterAnswer || p.answerBytes > maxRefusalBytes {
		p.finish()
		return proto.Stop
	}
	return proto.Continue
}
