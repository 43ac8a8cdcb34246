// Package httpreply decides whether the body of a successful HTTP response confirms a delivery. Many gateways and
// webhooks refuse with status 200 and say so only in the body, in whatever character set they use.
//
// Errors quote nothing of a body but a numeric code, because the server may not be the intended one. Callers limit the
// size of a body. Everything is safe for concurrent use.
package httpreply

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// StatusOnly is the expected text for a receiver whose successful responses have no fixed text.
const StatusOnly = "HTTP 2xx"

var errLoginPage = errors.New("the response is a login page or a redirecting page: check the address and the login")

// loginPagePattern matches a password field, or a redirect by a meta element or a script.
var loginPagePattern = lazyregexp.New(`(?is)<input[^>]*type\s*=\s*["']?password|<meta[^>]*http-equiv\s*=\s*["']?refresh|` +
	`<script[^>]*>[^<]*\blocation(\.href)?\s*=[^=]|<script[^>]*>[^<]*\blocation\.(replace|assign)\(|` +
	`<title>[^<]*(登录|登陆|统一身份认证|\blog ?in\b|\bsign ?in\b)`)

// Reply is the decoded body of a response.
type Reply struct {
	// readings holds the body in each character set that it may have, the likeliest first. It is never empty.
	readings []string
}

// Text returns the body as UTF-8. It is empty for the zero Reply, which stands for no response.
func (r Reply) Text() string {
	if len(r.readings) == 0 {
		return ""
	}
	return r.readings[0]
}

// Check returns nil if the body confirms the delivery.
//
// Without expect, every body does so that is neither a login page nor a well-known refusal. With expect, the body must
// contain that text, and the field "code" is no longer checked, because some gateways confirm with 1 or 1000. An
// unmistakable refusal, such as "success":false, still counts unless expect itself quotes its value.
func (r Reply) Check(expect string) error {
	text := strings.TrimSpace(r.Text())
	if strings.HasPrefix(text, "<") && loginPagePattern.MatchString(text) {
		return errLoginPage
	}
	expect = strings.TrimSpace(expect)
	refusal := findRefusal(parseFields(text))
	if expect == "" {
		return refusal.toError()
	}
	isMet := expect == StatusOnly || slices.ContainsFunc(r.readings, func(reading string) bool {
		return containsExpected(reading, expect)
	})
	isQuoted := expect != StatusOnly && containsWhole(strings.ToLower(expect), refusal.value)
	switch {
	case !isMet && refusal.hasNumber():
		return fmt.Errorf("the response reports the error %s=%s, and does not contain %q",
			refusal.field, refusal.value, expect)
	case !isMet:
		return fmt.Errorf("the gateway's response does not contain %q", expect)
	case refusal.isCertain && !isQuoted:
		return refusal.toError()
	}
	return nil
}
