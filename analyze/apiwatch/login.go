package apiwatch

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"

	"fengsui/analyze/dataclass"
	"fengsui/capture/password"
	"fengsui/internal/strutil"
)

// credentials returns all values in the request that may authenticate the caller, or "" if there are none.
func (pc *parsedCall) credentials() string {
	var found []string
	collect := func(name, value string, anyName bool) {
		value = strings.TrimSpace(strings.TrimPrefix(value, "Bearer"))
		// NameOf splits a name into lower-case words, each preceded by a space: oldPassword becomes " old password".
		words := dataclass.NameOf(name)
		// Skip placeholders and CSRF tokens. Unless anyName is set, the name must contain a credential word or end in a
		// password word.
		isPlaceholder := value == "" || value == "null" || value == "undefined"
		if isPlaceholder || strutil.ContainsAny(string(words), "csrf", "xsrf") {
			return
		}
		if anyName || pc.vocabulary.Credentials.OccurIn(words) || pc.vocabulary.Passwords.MatchEnd(words) {
			found = append(found, value)
		}
	}
	// collectByName collects a value only if its name suggests a credential.
	collectByName := func(name, value string) { collect(name, value, false) }
	for name, value := range pc.request.headers {
		collectByName(name, value)
	}
	for cookie := range strings.FieldsFuncSeq(pc.request.headers["cookie"], func(c rune) bool {
		return c == ';' || c == ','
	}) {
		name, value, _ := strings.Cut(strings.TrimSpace(cookie), "=")
		// A session cookie may have any name, so every long value counts, except in the cookies of analytics services
		// and load balancers.
		mayBeSession := len(value) >= 16 &&
			!strutil.ContainsAny(name, "_ga", "_gid", "Hm_", "CNZZ", "UM_", "BIGip", "SERVERID")
		collect(name, value, mayBeSession)
	}
	for _, p := range pc.parameters {
		collectByName(p.name, p.value)
	}
	slices.Sort(found)
	return strings.Join(found, " ")
}

// failed reports whether the server rejected the request, by its status or, as most Chinese APIs do, by an error in the
// body of a 200 response.
func (pc *parsedCall) failed() bool {
	if pc.status >= 300 {
		// A redirect is a failure only if it leads to a login or an error page.
		return pc.status >= 400 ||
			strutil.ContainsAny(strings.ToLower(pc.response.headers["location"]), "login", "signin", "error", "fail")
	}
	// A member is a named value in the response body. Only top-level members describe the result of the call.
	for _, m := range pc.members {
		if m.depth > 1 {
			continue
		}
		value := strings.ToLower(m.value)
		// An empty or all-zero code also means success.
		isSuccessCode := strings.Trim(value, "0") == "" ||
			slices.Contains([]string{"1", "200", "10000", "20000", "ok", "success", "true"}, value)
		switch name := strings.ReplaceAll(string(m.words), " ", ""); {
		case name == "success" || name == "ok":
			return value == "false"
		case name == "error" && !isSuccessCode && value != "false":
			return true
		case (name == "code" || name == "errcode") && !isSuccessCode:
			return true
		case name == "faultcode": // a SOAP fault
			return true
		case slices.Contains([]string{"msg", "message", "errmsg", "status", "result"}, name) && hasErrorText(value):
			return true
		}
	}
	return false
}

func hasErrorText(text string) bool {
	return strutil.ContainsAny(text, "错误", "失败", "不正确", "不存在", "未登录", "无权", "fail", "error", "invalid",
		"incorrect", "wrong",
		"denied", "unauthor")
}

// loginSucceeded reports whether a login worked. A page that asks for the password again is a failure, even if it sets
// a cookie.
func (pc *parsedCall) loginSucceeded() bool {
	// For an error, a structured response or a redirect, the result of pc.failed is conclusive. Only an HTML page needs
	// the checks below.
	if pc.failed() || len(pc.members) > 0 || pc.status >= 300 {
		return !pc.failed()
	}
	page := bytes.ToLower(decodeBody(pc.response.body))
	// The page must set a cookie, have no password field and, if it is short, contain no error text.
	return pc.response.headers["set-cookie"] != "" &&
		!strutil.ContainsAny(string(page), "type=password", `type="password`, "type='password") &&
		(len(page) > 1024 || !hasErrorText(string(page)))
}

// checkPasswords looks for passwords in a request, and adds their vulnerabilities to v. Only a password that the server
// accepted reveals a vulnerability of the API, because any client can send any password.
func (pc *parsedCall) checkPasswords(v *Verdict) {
	encoded, usesBasicAuth := strings.CutPrefix(pc.request.headers["authorization"], "Basic ")
	if usesBasicAuth && pc.status < 300 && !pc.failed() {
		if account, passwordValue, ok := strings.Cut(tryDecodeBase64(encoded), ":"); ok {
			pc.ratePassword(v, account, field{name: "Authorization", value: passwordValue})
		}
	}
	// Look for an account name and a password among the request's parameters.
	var account string
	var secret field
	for _, p := range pc.parameters {
		switch {
		case !pc.vocabulary.Passwords.MatchEnd(p.words):
			if account == "" && pc.vocabulary.Accounts.OccurIn(p.words) {
				account = p.value
			}
		// The name is that of a password. Skip flags such as "remember password", and the old password of a change. In
		// p.words, a space precedes each word, so " old" matches only at the start of a word.
		case len(p.value) > 2 && p.value != "true" && p.value != "false" &&
			!strutil.ContainsAny(string(p.words), " old", " current", " remember"):
			secret = p
		}
	}
	if secret.value != "" && pc.loginSucceeded() {
		pc.ratePassword(v, account, secret)
	}
}

// ratePassword adds the vulnerabilities of one accepted password to v: that it travels in the clear, and that it is
// weak.
func (pc *parsedCall) ratePassword(v *Verdict, account string, passwordField field) {
	passwordField.value = tryDecodeBase64(passwordField.value)
	// A hashed or encrypted password can be neither read nor rated.
	if dataclass.LooksHashedOrEncrypted(passwordField.value) {
		return
	}
	// Report the password as sent in the clear, unless a gateway has terminated TLS: the sensor then sees plaintext
	// that is not visible outside. A password in the URL is reported even then, because URLs are written to logs.
	if passwordField.inURL || pc.request.headers["x-forwarded-proto"] != "https" {
		v.addVulnerability(PlainPassword, passwordField.name)
	}
	if password.Weak(account, passwordField.value) {
		v.addVulnerability(WeakPassword, passwordField.name)
	}
}

// tryDecodeBase64 decodes value if it is printable text in base64, and otherwise returns it unchanged.
func tryDecodeBase64(value string) string {
	plain, err := base64.StdEncoding.DecodeString(value)
	if err != nil || bytes.ContainsFunc(plain, func(c rune) bool { return c < ' ' || c > '~' }) {
		return value
	}
	return string(plain)
}

// exposedPasswordName returns the name of a response member that holds a readable password, or "". The value must be at
// least six printable ASCII characters without spaces. It must also contain a digit, which rules out form labels such
// as "password": "Password".
func (pc *parsedCall) exposedPasswordName() string {
	for _, m := range pc.members {
		if pc.vocabulary.Passwords.MatchEnd(m.words) && len(m.value) >= 6 &&
			strings.ContainsAny(m.value, "0123456789") &&
			!dataclass.LooksHashedOrEncrypted(m.value) &&
			!strings.ContainsFunc(m.value, func(c rune) bool { return c <= ' ' || c > '~' }) {
			return m.name
		}
	}
	return ""
}
