package config

import (
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
	"fengsui/node/infra/privacy"
)

// hidden replaces a secret within a value.
const hidden = "***"

var (
	urlScheme = lazyregexp.New(`^[A-Za-z][A-Za-z0-9+.:-]*://`)
	// pathKey matches a part of a URL's path that is long enough to be a key, as in the webhooks of chat services.
	pathKey      = lazyregexp.New(`/[^/]{16,}`)
	quotedString = lazyregexp.New(`"(?:[^"\\\n]|\\.)*"`)
	// yamlExcerpt matches the text of the file that the YAML parser quotes in an error, unless it is one character.
	yamlExcerpt = lazyregexp.New(`(?s)".{2,}"|(invalid header option: ).+`)
)

// HideSecrets returns a setting's value without the secrets that it may hold. Of a URL it hides the login, the query
// and long parts of the path, because services put keys there under any name.
func HideSecrets(value string) string {
	scheme := urlScheme.FindString(value)
	if scheme == "" {
		return privacy.HideSecrets(value)
	}
	rest := value[len(scheme):]
	if at := strings.LastIndexByte(rest, '@'); at >= 0 {
		// An @ after a question mark may be in the password or in the query, so neither side of it is safe to show.
		if strings.ContainsAny(rest[:at], "?;") {
			return scheme + hidden
		}
		scheme += hidden + "@"
		rest = rest[at+1:]
	}
	query := ""
	if start := strings.IndexAny(rest, "?#;"); start >= 0 {
		rest, query = rest[:start], rest[start:start+1]+hidden
	}
	return scheme + pathKey.ReplaceAllLiteralString(rest, "/"+hidden) + query
}

// hideLogin hides USER:PASSWORD or USER/PASSWORD before an @ in a value that is no URL. It is for values that were
// refused, whose form is unknown.
func hideLogin(value string) string {
	at := strings.LastIndexByte(value, '@')
	if at < 0 || !strings.ContainsAny(value[:at], ":/") || urlScheme.MatchString(value) {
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
