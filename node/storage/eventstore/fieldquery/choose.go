package fieldquery

import (
	"regexp"
	"strings"
	"time"
)

// marker before an expression says that it is in this language. To LogsQL it is a comment.
const marker = "#v1\n"

// Mark makes sure that an expression is read in this language, also where LogsQL would read it otherwise: a lone word is a part of a text here.
func Mark(source string) string { return marker + source }

var (
	quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'[^']*'`)
	// logsQLSyntax finds what only LogsQL has: a pipe, a stream filter, or a name with a colon.
	logsQLSyntax = regexp.MustCompile(`[|{]|(?:^|[\s(!-])[\pL_@*][\pL\pN_.*]*\s*:`)
)

// Choose returns the expression if source is meant in this language, and nil if it is to be read as LogsQL. isLogsQL says whether LogsQL accepts it.
//
// What compares a field of this language is meant in it. Anything else is LogsQL if that accepts it, or if it has LogsQL's own signs.
func Choose(source string, now time.Time, isLogsQL bool) (*Expr, error) {
	if text, marked := strings.CutPrefix(source, marker); marked {
		return Parse(text, now)
	}
	bare := quoted.ReplaceAllString(source, `""`)
	e, err := Parse(source, now)
	switch {
	case err == nil && e.hasComparison && !e.hasLogsQLWord:
		return e, nil
	case isLogsQL || logsQLSyntax.MatchString(bare):
		return nil, nil
	case err == nil && !e.hasLogsQLWord:
		return e, nil
	case err != nil && strings.ContainsAny(bare, "=<>~"):
		return nil, err
	}
	return nil, nil
}

// looksLikeLogsQL tells a bare word that is a piece of LogsQL. Read as a word to look for, it would silently match nothing.
func looksLikeLogsQL(text string) bool { return logsQLSyntax.MatchString(text) }
