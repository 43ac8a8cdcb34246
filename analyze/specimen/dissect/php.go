package dissect

import (
	"bytes"

	"fengsui/internal/lazyregexp"
)

const (
	phpRequest = `\$_(?:GET|POST|REQUEST|COOKIE)\b`
	phpIndex   = `\[(?:[^\[\];]|\[[^\[\];]*\])*\]`
	// phpRunner matches the quoted name of a function that runs its argument.
	phpRunner = `['"](?i:assert|system|exec|shell_exec|passthru|popen)['"]`
)

// These patterns are read-only.
var (
	// phpFiller matches white space, comments, the operator @, and the joint between two strings.
	phpFiller = lazyregexp.New(`[\s@]+|/\*[^*]{0,100}\*/|['"]\s*\.\s*['"]`)
	// phpCall matches a call through a variable whose first argument comes from the request.
	phpCall = lazyregexp.New(`(->|::|new)?(\$\w+)((?:` + phpIndex + `)*)\((?:\w+\()?` + phpRequest)
	// phpSource matches an assignment of the request, of decoded text or of a runner's name.
	phpSource = lazyregexp.New(`(\$\w+)((?:` + phpIndex + `)*)=(?:(?:array\(|\[)(?:['"\w]+=>)?)?` +
		`(?:(?:(?:trim|stripslashes|urldecode)\()?` + phpRequest + `|` + phpRunner + `|(?:base64_decode|str_rot13|strrev|chr)\()`)
	phpRunnerValue = lazyregexp.New(`=>?` + phpRunner)
	phpRequestName = lazyregexp.New(`^` + phpRequest + `|^\$_SERVER\[.HTTP_|^\$GLOBALS\[._(?:GET|POST|REQUEST|COOKIE)`)
)

// hasRequestCall reports whether PHP code passes a request's data to a function that the request names, or whose name
// is disguised. Frameworks call filters in the same way, but take their names from their own tables.
func hasRequestCall(text []byte) bool {
	if !bytes.Contains(text, []byte("$_GET")) && !bytes.Contains(text, []byte("$_POST")) &&
		!bytes.Contains(text, []byte("$_REQUEST")) && !bytes.Contains(text, []byte("$_COOKIE")) {
		return false
	}
	code := phpFiller.ReplaceAllString(string(text), "")
	tainted := map[string]bool{}
	for _, source := range phpSource.FindAllStringSubmatch(code, -1) {
		tainted[source[1]+source[2]] = true
	}
	// An array that holds a runner's name may be copied or nested before the call.
	namesRunner := phpRunnerValue.MatchString(code)
	for _, call := range phpCall.FindAllStringSubmatch(code, -1) {
		isMethod, variable, element := call[1] != "", call[2], call[2]+call[3]
		isTainted := tainted[variable] || tainted[variable+"[]"] || tainted[element]
		if !isMethod && (isTainted || namesRunner && element != variable || phpRequestName.MatchString(element)) {
			return true
		}
	}
	return false
}
