package records

import (
	"strings"
	"time"

	"fengsui/node/storage/eventstore/fieldquery"
	"fengsui/node/storage/eventstore/logsql"
)

// Expand rewrites a user's search expression as logsql.Expand does, but for alerts. An expression in the older
// field=value language stays in that language, and keeps its error messages.
func Expand(expr string) logsql.Expansion {
	now := time.Now()
	// Leave the expression alone if it compares a field of the older language, or is explicitly marked as being in it.
	// Choose returns a parsed expression only for the older language.
	parsedAsTyped, _ := fieldquery.Choose(expr, now, true /* isLogsQL */)
	isMarked := strings.HasPrefix(expr, fieldquery.Mark(""))
	if parsedAsTyped != nil || isMarked {
		return logsql.Expansion{Text: expr}
	}
	expansion := logsql.Expand(expr)
	// Normalized is the input with full-width punctuation replaced by ASCII. That form may be in the older language
	// too, or fail in both languages, and is then returned without further expansion.
	_, err := logsql.Parse(expansion.Normalized, now, nil)
	parsedNormalized, fieldErr := fieldquery.Choose(expansion.Normalized, now, err == nil)
	expansionFailed := expansion.Err != nil || len(expansion.UnknownFields) > 0
	failsInBoth := fieldErr != nil && expansionFailed
	if parsedNormalized != nil || failsInBoth {
		return logsql.Expansion{Text: expansion.Normalized}
	}
	return expansion
}
