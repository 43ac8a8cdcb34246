package records

import (
	"strings"
	"time"

	"fengsui/node/storage/eventstore/fieldquery"
	"fengsui/node/storage/eventstore/logsql"
)

// Expand rewrites a user's search expression for alerts. Alerts can be searched in two languages: LogsQL, and the older
// field=value language of package fieldquery. LogsQL is rewritten by logsql.Expand. An expression in the older language
// stays in that language, so that its errors are reported in that language's terms.
func Expand(expr string) logsql.Expansion {
	now := time.Now()
	// Leave the expression alone if it is in the older language as typed. Choose returns a parsed expression only for
	// that language. Mark("") is the bare prefix that explicitly selects that language.
	parsedAsTyped, _ := fieldquery.Choose(expr, now, true /* isLogsQL */)
	isMarked := strings.HasPrefix(expr, fieldquery.Mark(""))
	if parsedAsTyped != nil || isMarked {
		return logsql.Expansion{Text: expr}
	}
	expansion := logsql.Expand(expr)
	// Normalized is the input with full-width punctuation replaced by ASCII. If that form is in the older language, or
	// is invalid in both languages, it is returned without further expansion.
	_, err := logsql.Parse(expansion.Normalized, now, nil)
	parsedNormalized, fieldErr := fieldquery.Choose(expansion.Normalized, now, err == nil)
	expansionFailed := expansion.Err != nil || len(expansion.UnknownFields) > 0
	failsInBoth := fieldErr != nil && expansionFailed
	if parsedNormalized != nil || failsInBoth {
		return logsql.Expansion{Text: expansion.Normalized}
	}
	return expansion
}
