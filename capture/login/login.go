// Package login gives the logins of all protocols the same event fields, so that detections need no list of protocols.
//
// All functions are safe for concurrent use.
package login

import (
	"bytes"

	"fengsui/capture/event"
)

// Result is how a login ended. The empty Result means that there was no login, or that its end was not seen.
type Result string

// Results. The values are stored in events: do not change them.
const (
	Success Result = "success"
	// WrongPassword also covers an unknown account, unless the server tells the two apart.
	WrongPassword  Result = "wrong_password"
	UnknownUser    Result = "unknown_user"
	UnknownService Result = "unknown_service" // the database, SID or service name does not exist
	OtherFailure   Result = "other_failure"   // for example, the account is locked or has expired
)

// Attempt is one login.
type Attempt struct {
	Result Result
	User   []byte // may be left out if the event already has the user's name
	// AutoRetry is set if the client sends a password again without asking its user, as Windows does.
	AutoRetry bool
	// Delegated is set if such logins are commonly made by a server on behalf of its many users.
	Delegated bool
	// Incidental is set if the event is mainly about something else, such as an email. Report then leaves the
	// event's outcome field unchanged.
	Incidental bool
}

// Report adds the attempt to e, unless it has no result. Call it after the event's outcome is set.
// Report does not change the event's category, because users' rules and searches rely on the protocol's own category.
func (a Attempt) Report(e *event.Event) {
	if a.Result == "" {
		return
	}
	if !a.Incidental {
		outcome := "failure"
		if a.Result == Success {
			outcome = "success"
		}
		replaceField(e, event.EventOutcome, outcome)
	}
	if e.Find(event.UserName) == nil {
		e.Bytes(event.UserName, a.User)
	}
	e.Str(event.LoginResult, string(a.Result))
	if a.AutoRetry {
		e.Bool(event.LoginAutoRetry, true)
	}
	if a.Delegated {
		e.Bool(event.LoginDelegated, true)
	}
}

func replaceField(e *event.Event, name event.Name, value string) {
	if e.Text(name) != value {
		e.Remove(name)
		e.Str(name, value)
	}
}

// otherReasons are phrases which show that a server refused a login for a reason other than a wrong password. They
// include the response codes of RFC 2449 and RFC 5530.
var otherReasons = [...]string{
	"expired", "locked", "disabled", "too many", "maximum number", "temporar", "unavailable", "unsupported",
	"not supported", "encryption", "non-secure", "[in-use]", "[inuse]", "[sys/", "[login-delay]", "[privacyrequired]",
}

// ClassifyRefusal returns the result of a refused login in a protocol that gives the reason only in words.
func ClassifyRefusal(text []byte) Result {
	text = bytes.ToLower(text)
	for _, reason := range otherReasons {
		if bytes.Contains(text, []byte(reason)) {
			return OtherFailure
		}
	}
	return WrongPassword
}
