package exception

import (
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/hostmap"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

const (
	maxValueBytes = 300
	// MaxParameters limits the parameters that an alert or an exception names.
	MaxParameters = 8
)

var (
	sessionSuffix = lazyregexp.New(`(?i);jsessionid=[\w.!-]*$`)
	// personalData matches what may be a mail address, a telephone number or an identity number. Alerts leave their site.
	personalData = lazyregexp.New(`[\w.+-]+@[\w-]+\.[\w.-]+|\d{11,}[xX]?`)
)

// isPlainValue reports whether text is short and printable, and would not become a wildcard in a condition.
func isPlainValue(text string) bool {
	isUnsafe := func(r rune) bool { return r == '*' || !unicode.IsPrint(r) }
	return text != "" && len(text) <= maxValueBytes && utf8.ValidString(text) && !strings.ContainsFunc(text, isUnsafe)
}

// cleanPath removes the empty and "." segments of an absolute path. It returns "" for a path with "..", because links
// and routers decide where that leads. Windows ignores the spaces and dots at the end of a name.
func cleanPath(path string) string {
	var clean strings.Builder
	for segment := range strings.SplitSeq(path, "/") {
		switch {
		case segment == "" || segment == ".":
		case strings.HasSuffix(segment, ".") || strings.HasSuffix(segment, " "):
			return ""
		default:
			clean.WriteString("/" + segment)
		}
	}
	if clean.Len() == 0 {
		return "/"
	}
	return clean.String()
}

// ReadURLPath returns the normalized path of a request's undecoded target, or "" if servers may read it differently.
func ReadURLPath(target string) string {
	path, _, _ := strings.Cut(target, "?")
	if strutil.HasPrefixFold(path, "http://") || strutil.HasPrefixFold(path, "https://") {
		_, afterScheme, _ := strings.Cut(path, "://")
		_, afterHost, _ := strings.Cut(afterScheme, "/")
		path = "/" + afterHost
	}
	return normalizeURLPath(path)
}

func normalizeURLPath(path string) string {
	const bytesPerEscape = 3
	if !strings.HasPrefix(path, "/") || len(path) > bytesPerEscape*maxValueBytes {
		return ""
	}
	if strings.Contains(path, ";") {
		path = sessionSuffix.ReplaceAllString(path, "")
	}
	decoded, err := url.PathUnescape(path)
	hasEscapedSlash := strings.Count(decoded, "/") != strings.Count(path, "/")
	// Some servers decode twice, or take the full-width forms for dots and slashes.
	if err != nil || hasEscapedSlash || !isPlainValue(decoded) || strings.ContainsAny(decoded, `%\;?#"．／＼`) {
		return ""
	}
	return cleanPath(personalData.ReplaceAllString(decoded, "{id}"))
}

func normalizeProgram(path string) string {
	path = strings.TrimPrefix(strings.TrimPrefix(path, `\\?\`), `\??\`)
	if !isPlainValue(path) || strings.Contains(path, `"`) {
		return ""
	}
	if path[0] == '/' {
		return cleanPath(path)
	}
	// Unicode's lower case would join names that Windows keeps apart, such as the Kelvin sign and K.
	path = strings.ReplaceAll(string(strutil.AppendLower(nil, path)), `\`, "/")
	var root string
	switch {
	case strings.HasPrefix(path, "//"):
		root = `\`
	case path[0] >= 'a' && path[0] <= 'z' && strings.HasPrefix(path[1:], ":/"):
		root = path[:2]
	default:
		return "" // anybody can give a program any name
	}
	rest := cleanPath(path[len(root):])
	// A colon names an alternate data stream.
	if len(rest) <= 1 || strings.ContainsAny(rest, ":?") {
		return ""
	}
	return root + strings.ReplaceAll(rest, "/", `\`)
}

// JoinParameters returns the value of Details.Parameter for an attack in these parameters. It returns "" if one of them
// has no plain name.
func JoinParameters(names []string) string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	isOdd := func(name string) bool { return name == "" || strings.ContainsAny(name, ", =&") }
	joined := strings.Join(names, ",")
	if len(names) > MaxParameters || slices.ContainsFunc(names, isOdd) || !isPlainValue(joined) || personalData.MatchString(joined) {
		return ""
	}
	return joined
}

func normalizeParameters(list string) string {
	return JoinParameters(strings.FieldsFunc(list, func(r rune) bool { return strings.ContainsRune(",，、 ", r) }))
}

func normalizeAccount(account string) string {
	host, _, hasHost := strings.Cut(account, `\`)
	if !hasHost {
		host = ""
	}
	account = hostmap.Account(account, "" /* domain */, host)
	if !isPlainValue(account) {
		return ""
	}
	return account
}
