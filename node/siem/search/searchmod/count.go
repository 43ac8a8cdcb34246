package searchmod

import (
	"context"
	"time"

	"fengsui/capture/event"
	"fengsui/node/api"
)

// CountByNode counts this site's events that match expr, grouped by the node that received them. store is "alerts",
// "events" or "logs". The result holds only counts and no events, so the query is not recorded in the audit trail.
func (m *Module) CountByNode(ctx context.Context, store, expr string, since time.Time) (api.QueryResult, error) {
	// Top requests the most frequent values of a field instead of rows.
	r := api.QueryRequest{Store: store, Expr: expr, Since: since, Top: event.Node.String()}
	if err := r.Normalize(); err != nil {
		return api.QueryResult{}, err
	}
	return m.runQuery(ctx, r)
}
