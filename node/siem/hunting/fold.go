package hunting

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// One program has many paths: they differ in letter case, in the user's profile, and in folders that are named after a
// version or at random. Folding writes a Windows path in lower case, and puts "*" in place of those parts.

// foldRules replace the varying parts of a path. unless matches the paths that a rule leaves alone.
var foldRules = []struct{ pattern, replacement, unless string }{
	// The shared profiles stay visible, because intruders like them.
	{
		`(\\users\\|\\documents and settings\\|^/home/)[^\\/]+([\\/])`, `${1}*${2}`,
		`\\(users|documents and settings)\\(public|default|all users)\\`,
	},
	// The server's address in a network path looks like a version.
	{`\d+\.\d[\d._-]*([^\\/]*[\\/])`, `*${1}`, `\\\\\d`},
	// These are a GUID, an account's SID, and the folders into which installers unpack themselves.
	{`[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|s-1-5-21(?:-\d+)+|(\\temp\\(?:is-|ns|7z|rar\$|_mei))[^\\]+(\\)`, `${1}*${2}`, ""},
}

// addFolding returns a query that folds the paths in some fields before its statistics.
func addFolding(query string, fields []string) string {
	var pipes strings.Builder
	for _, field := range fields {
		fmt.Fprintf(&pipes, `| format if (!%[1]s:~"^/") "<lc:%[1]s>" as %[1]s `, field)
		for _, rule := range foldRules {
			condition := ""
			if rule.unless != "" {
				condition = fmt.Sprintf("if (!%s:~`%s`) ", field, rule.unless)
			}
			fmt.Fprintf(&pipes, "| replace_regexp %s(`%s`, `%s`) at %s ", condition, rule.pattern, rule.replacement, field)
		}
	}
	return strings.Replace(query, "| stats ", pipes.String()+"| stats ", 1)
}

// matchFolded returns the filter for the paths that fold to a value.
func matchFolded(field, value string) string {
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(value), `\*`, `[^\\/]+`) + "$"
	if !strings.HasPrefix(value, "/") {
		pattern = "(?i)" + pattern
	}
	return quoteField(field) + ":~" + strconv.Quote(pattern)
}
