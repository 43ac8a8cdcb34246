package search

import (
	"strings"
	"time"

	"fengsui/node/storage/eventstore/logsql"
)

// HasPipes reports whether an expression is valid LogsQL that computes its result with pipes.
func HasPipes(store, expr string) bool {
	if !strings.ContainsAny(expr, "|｜") {
		return false
	}
	parsed, err := logsql.Parse(logsql.ExpandFor(store, expr).Text, time.Now(), nil)
	return err == nil && parsed.Piped
}
