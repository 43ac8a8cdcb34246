package sip

import (
	"bytes"
	"slices"

	"fengsui/capture/flow"
	"fengsui/capture/login"
)

// maxPendingLogins limits the requests with credentials that await their response in one flow. The oldest is dropped.
const maxPendingLogins = 32

// maxRequestKeyBytes limits the part of a Call-ID and CSeq that is kept.
const maxRequestKeyBytes = 128

type pendingLogin struct {
	requestKey string
	attempt    login.Attempt
}

// trackLogin remembers a client's request with credentials. When the final response arrives, it records the login and
// its result in that response's transaction.
func (p *Parser) trackLogin(t *Transaction, dir flow.Direction) {
	// Only the client's requests and the server's responses matter.
	if t.Request != (dir == flow.ToServer) {
		return
	}
	if t.Request {
		p.rememberLogin(t)
		return
	}
	if bytes.HasPrefix(t.Code, []byte("1")) { // a provisional response
		return
	}
	isRegistration := bytes.HasSuffix(t.Get("cseq"), []byte("REGISTER"))
	attempt, hasCredentials := p.takeLogin(t)
	// If no case matches, the login is recorded without a result.
	switch code := string(t.Code); {
	case code == "404" && isRegistration:
		attempt = login.Attempt{Result: login.UnknownUser, User: userOfAddress(t.Get("to"))}
	case !hasCredentials || refusesNonce(t):
		return
	case code == "401" || code == "407" || code == "403" && isRegistration:
		attempt.Result = login.WrongPassword
	case code == "200" && isRegistration:
		attempt.Result = login.Success
	}
	// Delegated marks a login that a server may make on behalf of many users, as a gateway or proxy does for phones.
	attempt.Delegated = true
	t.login = attempt
}

// refusesNonce reports whether a response objects to the nonce, and not to the password. Some servers say so only in
// their reason phrase.
func refusesNonce(response *Transaction) bool {
	return login.IsStale(response.Get("www-authenticate")) || login.IsStale(response.Get("proxy-authenticate")) ||
		bytes.Contains(bytes.ToLower(response.Reason), []byte("nonce"))
}

// pendingLogins wraps a slice so that Parser can hold it by pointer. A slice field would make Parser incomparable, and
// callers may compare parsers with ==.
type pendingLogins struct{ list []pendingLogin }

func (p *Parser) rememberLogin(request *Transaction) {
	attempt, ok := login.FromHeader(request.Get("authorization"))
	if !ok {
		attempt, ok = login.FromHeader(request.Get("proxy-authorization"))
	}
	if !ok {
		return
	}
	p.takeLogin(request) // If the request is a retransmission, drop its earlier entry.
	if p.logins == nil {
		p.logins = &pendingLogins{}
	}
	if len(p.logins.list) == maxPendingLogins {
		p.logins.list = slices.Delete(p.logins.list, 0, 1)
	}
	p.logins.list = append(p.logins.list, pendingLogin{requestKey(request), attempt})
}

// takeLogin removes and returns the pending login to which a message belongs.
func (p *Parser) takeLogin(t *Transaction) (attempt login.Attempt, found bool) {
	if p.logins == nil || len(p.logins.list) == 0 {
		return attempt, false
	}
	key := requestKey(t)
	i := slices.IndexFunc(p.logins.list, func(pending pendingLogin) bool { return pending.requestKey == key })
	if i < 0 {
		return attempt, false
	}
	attempt = p.logins.list[i].attempt
	p.logins.list = slices.Delete(p.logins.list, i, i+1)
	return attempt, true
}

// requestKey returns a text that is the same for a request and its responses.
func requestKey(t *Transaction) string {
	key := slices.Concat(t.Get("cseq"), t.Get("call-id"))
	return string(key[:min(len(key), maxRequestKeyBytes)])
}

// userOfAddress returns the user of an address such as "Li" <sip:100@example.com>.
func userOfAddress(address []byte) []byte {
	_, uri, _ := bytes.Cut(address, []byte("sip:"))
	user, _, found := bytes.Cut(uri, []byte{'@'})
	if !found {
		return nil
	}
	return user
}
