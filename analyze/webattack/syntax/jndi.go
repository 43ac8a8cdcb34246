package syntax

import (
	"strings"

	"fengsui/internal/strutil"
)

var (
	formJNDI   = Form{"a JNDI lookup", "JNDI 查找表达式"}
	formLookup = Form{"a Log4j lookup that reveals the server's Java", "探测服务器 Java 环境的 Log4j 查找表达式"}

	formDeepLookup = Form{"Log4j lookups that are nested too deeply to resolve", "嵌套过深、无法解析的 Log4j 查找表达式"}
)

const (
	lookupDepthMax    = 32
	lookupPrefixBytes = 16 // how much of a lookup is examined for a JNDI scheme
	resolvedBytesMax  = 64 // how much of a lookup's value is kept
)

// checkJNDI resolves lookups from the inside out, as Log4j does, and so detects obfuscations such as ${${lower:j}ndi:…}
// and ${${::-j}ndi:…}.
func (c *Checker) checkJNDI() Hit {
	input := c.lower // the text being checked, in lower case
	firstLookup := strings.Index(input, "${")
	if firstLookup < 0 {
		return Hit{}
	}
	// open is the stack of unclosed lookups. For each lookup, the field resolved is its start in the text that has been
	// resolved so far, and at is its start in the input.
	var open [lookupDepthMax]struct{ resolved, at int }
	resolved, depth := c.scratch[:0], 0
	defer func() { c.scratch = resolved }()
	for i := firstLookup; i < len(input); i++ {
		switch {
		// A lookup opens at "${". The dollar sign may itself be the result of the previous lookup.
		case input[i] == '$' && byteAt(input, i+1) == '{', // a literal "${"
			// as in ${lower:$}{
			input[i] == '{' && input[i-1] == '}' && byteAt(unsafeString(resolved), len(resolved)-1) == '$':
			// Nothing but an attempt to hide a lookup nests this deeply.
			if depth == len(open) {
				return Hit{Form: formDeepLookup, At: open[0].at}
			}
			open[depth].resolved, open[depth].at = len(resolved), i
			depth++
			if input[i] == '$' {
				i++
			}
		// Text outside lookups is ignored.
		case depth == 0:
		case input[i] == '}':
			depth--
			lookup := unsafeString(resolved[open[depth].resolved:])
			if lookup == "java:version" || lookup == "java:os" || lookup == "java:runtime" || lookup == "java:vm" {
				if depth == 0 {
					return Hit{Form: formLookup, At: open[0].at}
				}
			}
			resolved = append(resolved[:open[depth].resolved], resolveLookup(lookup)...)
		case strings.HasPrefix(input[i:], "ı"): // Log4j can upper-case a dotless i to I; it takes two bytes
			resolved = append(resolved, 'i')
			i++
		default:
			resolved = append(resolved, input[i])
		}
		// Match without waiting for the closing brace, which a log may have truncated.
		if depth > 0 {
			lookup := substring(unsafeString(resolved), open[depth-1].resolved, lookupPrefixBytes)
			isJNDI := strings.HasPrefix(lookup, "jndi:") && strings.Contains(lookup[len("jndi:"):], ":")
			// The word "jndi" before the scheme is missing if it came from a lookup that only the server can resolve.
			if isJNDI || strutil.HasAnyPrefix(lookup, ":ldap:/", ":ldaps:/", ":rmi:/", ":dns:/") {
				return Hit{Form: formJNDI, At: open[0].at}
			}
		}
	}
	return Hit{}
}

// resolveLookup returns the value of a lookup, or "" if the value depends on the server.
func resolveLookup(lookup string) string {
	// The form ${name:-fallback} yields fallback if name is undefined, which is assumed here.
	if _, fallback, has := strings.Cut(lookup, ":-"); has {
		return substring(fallback, 0, resolvedBytesMax)
	}
	switch kind, argument, _ := strings.Cut(lookup, ":"); kind {
	case "lower", "upper":
		return substring(argument, 0, resolvedBytesMax)
	case "date":
		return substring(strings.Trim(argument, "'"), 0, resolvedBytesMax)
	}
	return ""
}
