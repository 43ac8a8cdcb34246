package search

import (
	"fengsui/node/siem/records"
	"fengsui/node/storage/eventstore/logsql"
)

// Expand rewrites a user's expression for a store into the basic language that every release understands.
func Expand(store, expr string) logsql.Expansion {
	if store == "" || store == Alerts {
		return records.Expand(expr)
	}
	return logsql.Expand(expr)
}
