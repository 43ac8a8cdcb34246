package apiwatch

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"

	"fengsui/analyze/dataclass"
	"fengsui/capture/password"
)

func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// credentials returns all by which a request may have proved who sent it; "" for nothing.
func (pc *parsedCall) credentials() string {
	var found []string
	collect := func(name, value string, anyName bool) {
		value = strings.TrimSpace(strings.TrimPrefix(value, "Bearer"))
		words := dataclass.NameOf(name)
		if value != "" && value != "null" && value != "undefined" && !containsAny(string(words), "csrf", "xsrf") &&
			(anyName || pc.vocabulary.Credentials.In(words) || pc.vocabulary.Passwords.End(words)) {
			found = append(found, value)
		}
	}
	for name, value := range pc.request.headers {
		collect(name, value, false)
	}
	for cookie := range strings.FieldsFuncSeq(pc.request.headers["cookie"], func(c rune) bool { return c == ';' || c == ',' }) {
		name, value, _ := strings.Cut(strings.TrimSpace(cookie), "=")
		collect(name, value, len(value) >= 16 && !containsAny(name, "_ga", "_gid", "Hm_", "CNZZ", "UM_", "BIGip", "SERVERID")) // sessions have any name; these count visitors
	}
	for _, p := range pc.parameters {
		collect(p.name, p.value, false)
	}
	slices.Sort(found)
	return strings.Join(found, " ")
}

// failed tells that the server said no: by its status, or under 200 in the body, as most APIs here do.
func (pc *parsedCall) failed() bool {
	if pc.status >= 300 {
		return pc.status >= 400 || containsAny(strings.ToLower(pc.response.headers["location"]), "login", "signin", "error", "fail")
	}
	for _, m := range pc.members {
		value := strings.ToLower(m.value)
		good := strings.Trim(value, "0") == "" || slices.Contains([]string{"1", "200", "10000", "20000", "ok", "success", "true"}, value)
		switch name := strings.ReplaceAll(string(m.words), " ", ""); {
		case m.depth > 1:
		case name == "success" || name == "ok":
			return value == "false"
		case name == "error" && !good && value != "false", (name == "code" || name == "errcode") && !good, name == "faultcode",
			slices.Contains([]string{"msg", "message", "errmsg", "status", "result"}, name) && hasErrorText(value):
			return true
		}
	}
	return false
}

func hasErrorText(text string) bool {
	return containsAny(text, "错误", "失败", "不正确", "不存在", "未登录", "无权", "fail", "error", "invalid", "incorrect", "wrong", "denied", "unauthor")
}

// loginSucceeded tells that a login has worked. A page that asks for the password again has not let anybody in, whatever cookie it sets.
func (pc *parsedCall) loginSucceeded() bool {
	if pc.failed() || len(pc.members) > 0 || pc.status >= 300 {
		return !pc.failed()
	}
	page := bytes.ToLower(decodeBody(pc.response.body))
	return pc.response.headers["set-cookie"] != "" && !containsAny(string(page), "type=password", `type="password`, "type='password") &&
		(len(page) > 1024 || !hasErrorText(string(page)))
}

// checkPasswords judges those that a request carries. Only one that was accepted tells of the API: anybody can send any.
func (pc *parsedCall) checkPasswords(v *Verdict) {
	if encoded, ok := strings.CutPrefix(pc.request.headers["authorization"], "Basic "); ok && pc.status < 300 && !pc.failed() {
		if account, secret, ok := strings.Cut(tryDecodeBase64(encoded), ":"); ok {
			pc.checkPassword(v, account, field{name: "Authorization", value: secret})
		}
	}
	var account string
	var secret field
	for _, p := range pc.parameters {
		switch {
		case !pc.vocabulary.Passwords.End(p.words):
			if account == "" && pc.vocabulary.Accounts.In(p.words) {
				account = p.value
			}
		case len(p.value) > 2 && p.value != "true" && p.value != "false" && !containsAny(string(p.words), " old", " current", " remember"):
			secret = p
		}
	}
	if secret.value != "" && pc.loginSucceeded() {
		pc.checkPassword(v, account, secret)
	}
}

func (pc *parsedCall) checkPassword(v *Verdict, account string, p field) {
	if p.value = tryDecodeBase64(p.value); dataclass.Scrambled(p.value) {
		return
	}
	// Behind a gateway that ends TLS the sensor sees what nobody outside does. A URL is written into logs all the same.
	if p.inURL || pc.request.headers["x-forwarded-proto"] != "https" {
		v.addVulnerability(PlainPassword, p.name)
	}
	if password.Weak(account, p.value) {
		v.addVulnerability(WeakPassword, p.name)
	}
}

// tryDecodeBase64 undoes base64 where that gives text.
func tryDecodeBase64(value string) string {
	plain, err := base64.StdEncoding.DecodeString(value)
	if err != nil || bytes.ContainsFunc(plain, func(c rune) bool { return c < ' ' || c > '~' }) {
		return value
	}
	return string(plain)
}

// passwordMember names a member of the response that holds one. The label of a form, "password": "Password", has no digit.
func (pc *parsedCall) passwordMember() string {
	for _, m := range pc.members {
		if pc.vocabulary.Passwords.End(m.words) && len(m.value) >= 6 && strings.ContainsAny(m.value, "0123456789") && !dataclass.Scrambled(m.value) &&
			!strings.ContainsFunc(m.value, func(c rune) bool { return c <= ' ' || c > '~' }) {
			return m.name
		}
	}
	return ""
}
