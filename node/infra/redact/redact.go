// Package redact removes secrets from errors and other texts about connections.
//
// Code that holds a secret passes it to [Error] or [Text], because a server may repeat it in a refusal. The log, health
// and support reports also pass every text through [Text], which finds URLs without being told of them.
package redact

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
)

// Mark replaces a secret.
const Mark = "***"

const schemePattern = `[A-Za-z][A-Za-z0-9+.:-]*://`

var (
	urlScheme = lazyregexp.New(`^` + schemePattern)
	// urlInText matches a URL in Go's quotes, which may contain spaces, or a bare one without the punctuation after it.
	urlInText = lazyregexp.New(`"` + schemePattern + `(?:[^"\\\n]|\\.)*"|` + schemePattern + `[^\s"，。；：）]*[^\s"，。；：）:;,.)]`)
)

// IsURL reports whether value begins with a scheme.
func IsURL(value string) bool { return urlScheme.MatchString(value) }

// URL keeps only the scheme, the host and the port of an address. Services put keys of any length and name into the
// login, the path and the query. The address need not be valid.
func URL(address string) string {
	scheme := urlScheme.FindString(address)
	rest := address[len(scheme):]
	if at := strings.LastIndexByte(rest, '@'); at >= 0 {
		// Such an @ may end a password or be part of a key, so neither side of it is safe to show.
		if strings.ContainsAny(rest[:at], "/?#;") {
			return scheme + Mark
		}
		scheme += Mark + "@"
		rest = rest[at+1:]
	}
	if end := strings.IndexAny(rest, "/?#;"); end >= 0 && end < len(rest)-1 {
		rest = rest[:end+1] + Mark
	}
	return scheme + rest
}

// ListURLSecrets returns the parts of a URL that may be secret, as a server would repeat them.
func ListURLSecrets(address string) []string {
	u, err := url.Parse(address)
	if err != nil {
		return []string{address}
	}
	secrets := []string{u.EscapedPath(), u.Path, u.RawQuery}
	if password, isSet := u.User.Password(); isSet {
		secrets = append(secrets, password, u.User.Username()+":"+password)
	}
	for _, values := range u.Query() {
		secrets = append(secrets, values...)
	}
	return secrets
}

// Text applies [URL] to each URL in text, and hides the given secrets. It skips those under four bytes, which occur in
// ordinary words and numbers: the gaps would give them away.
func Text(text string, secrets ...string) string {
	isTooShort := func(secret string) bool { return len(secret) < 4 }
	return Values(hideURLs(text), slices.DeleteFunc(slices.Clone(secrets), isTooShort)...)
}

func hideURLs(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	return urlInText.ReplaceAllStringFunc(text, func(address string) string {
		if address[0] == '"' {
			return `"` + URL(address[1:len(address)-1]) + `"`
		}
		return URL(address)
	})
}

// Values hides the given secrets in text, also where they are escaped for a URL, JSON or Go, or encoded in Base64.
func Values(text string, secrets ...string) string {
	var forms []string
	for _, secret := range secrets {
		if secret == "" {
			continue
		}
		inJSON, _ := json.Marshal(secret) // a string always encodes
		inGo := strconv.Quote(secret)
		forms = append(forms, secret, url.QueryEscape(secret), url.PathEscape(secret), string(inJSON[1:len(inJSON)-1]),
			inGo[1:len(inGo)-1], base64.RawStdEncoding.EncodeToString([]byte(secret)))
	}
	if len(forms) == 0 {
		return text
	}
	// The longest comes first, because one secret may begin with another.
	slices.SortFunc(forms, func(a, b string) int { return len(b) - len(a) })
	var pairs []string
	for _, form := range forms {
		pairs = append(pairs, form, Mark)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// Error returns an error that wraps err, and whose text has passed through [Text]. It returns err itself if that is nil
// or has nothing to hide.
func Error(err error, secrets ...string) error {
	if err == nil {
		return nil
	}
	text := Text(err.Error(), secrets...)
	if text == err.Error() {
		return err
	}
	return &redactedError{text: text, cause: err}
}

type redactedError struct {
	text  string
	cause error
}

func (e *redactedError) Error() string { return e.text }
func (e *redactedError) Unwrap() error { return e.cause }
