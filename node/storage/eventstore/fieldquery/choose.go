package fieldquery

import (
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
)

// marker is a prefix that declares an expression to be in this package's field=value language. LogsQL reads it as a
// comment.
const marker = "#v1\n"

// Mark forces an expression to be read in this language even if it is also valid LogsQL. The meanings can differ: here
// a lone word matches a substring.
func Mark(source string) string { return marker + source }

var (
	quoted = lazyregexp.New(`"(?:[^"\\]|\\.)*"|'[^']*'`)
	// logsQLSyntax matches syntax that only LogsQL has: a pipe, a stream filter, or a name with a colon.
	logsQLSyntax = lazyregexp.New(`[|{]|(?:^|[\s(!-])[\pL_@*][\pL\pN_.*]*\s*:`)
)

// Choose returns the parsed expression if source is in this language, and nil if it should be read as LogsQL. isLogsQL
// indicates whether LogsQL accepts source.
//
// An expression that compares a field of this language is in this language. Any other is LogsQL if LogsQL accepts it,
// or if it contains syntax that only LogsQL has.
func Choose(source string, now time.Time, isLogsQL bool) (*Expr, error) {
	if text, marked := strings.CutPrefix(source, marker); marked {
		return Parse(text, now)
	}
	withoutStrings := quoted.ReplaceAllString(source, `""`)
	e, err := Parse(source, now)
	switch {
	// hasLogsQLWord means that one of the bare words looks like a fragment of LogsQL.
	case err == nil && e.hasComparison && !e.hasLogsQLWord:
		return e, nil
	case isLogsQL || logsQLSyntax.MatchString(withoutStrings):
		return nil, nil
	// LogsQL rejects the source, but it is a valid search for words in this language.
	case err == nil && !e.hasLogsQLWord:
		return e, nil
	// Neither language accepts the source. It looks like a comparison, so report this language's error.
	case err != nil && strings.ContainsAny(withoutStrings, "=<>~"):
		return nil, err
	}
	return nil, nil
}

// looksLikeLogsQL reports whether a bare word is a fragment of LogsQL. As a search word it would silently match
// nothing.
func looksLikeLogsQL(text string) bool { return logsQLSyntax.MatchString(text) }
