package smtp

import (
	"fengsui/capture/login"
)

// These are replies to AUTH (RFC 4954 6).
const (
	codeAuthSucceeded      = 235
	codeCredentialsInvalid = 535
)

// loginAttempt returns the login that precedes the transaction's mail, if any.
func (t *Transaction) loginAttempt() login.Attempt {
	// Incidental means that the event is mainly about a mail, so the login does not set the event's outcome.
	attempt := login.Attempt{Incidental: t.MailFrom != nil || t.Mail != nil}
	switch t.authCode {
	case 0: // there was no reply to AUTH, so the result stays empty
	case codeAuthSucceeded:
		attempt.Result = login.Success
	case codeCredentialsInvalid:
		attempt.Result = login.WrongPassword
	default:
		attempt.Result = login.OtherFailure
	}
	return attempt
}

// endRefusedLogin ends the current transaction if its AUTH was refused, so that each attempt has an event.
func (p *Parser) endRefusedLogin() {
	if p.tx != nil && p.tx.authCode != 0 && p.tx.authCode != codeAuthSucceeded {
		p.endMail()
		p.user = nil
	}
}
