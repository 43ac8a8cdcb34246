package config

import (
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
	"fengsui/node/infra/privacy"
	"fengsui/node/infra/redact"
)

// hidden replaces a secret within a value.
const hidden = redact.Mark

var (
	quotedString = lazyregexp.New(`"(?:[^"\\\n]|\\.)*"`)
	// yamlExcerpt matches the text of the file that the YAML parser quotes in an error, unless it is one character.
	yamlExcerpt = lazyregexp.New(`(?s)".{2,}"|(invalid header option: ).+`)
)

// HideSecrets returns a setting's value without the secrets that it may hold.
func HideSecrets(value string) string {
	if redact.IsURL(value) {
		return redact.URL(value)
	}
	return privacy.HideSecrets(value)
}

// hideLogin hides USER:PASSWORD or USER/PASSWORD before an @ in a value that is no URL. It is for values that were
// refused, whose form is unknown.
func hideLogin(value string) string {
	at := strings.LastIndexByte(value, '@')
	if at < 0 || !strings.ContainsAny(value[:at], ":/") || redact.IsURL(value) {
		return value
	}
	return hidden + value[at:]
}

// replaceQuoted applies replace to each string that text has in Go's quotes.
func replaceQuoted(text string, replace func(string) string) string {
	return quotedString.ReplaceAllStringFunc(text, func(quoted string) string {
		value, err := strconv.Unquote(quoted)
		if err != nil {
			return quoted
		}
		return strconv.Quote(replace(value))
	})
}

// hideExcerpts removes the file's text from an error of the YAML parser. A password that begins with punctuation is a
// common cause of such errors, and the position says enough.
func hideExcerpts(reason string) string { return yamlExcerpt.ReplaceAllString(reason, "${1}"+hidden) }
