package searchmod

import (
	"context"
	"time"

	"fengsui/capture/event"
	"fengsui/node/api"
)

// CountByNode counts this site's matching events by the node that received them. It reads no rows, so it is not
// audited.
func (m *Module) CountByNode(ctx context.Context, store, expr string, since time.Time) (api.QueryResult, error) {
	r := api.QueryRequest{Store: store, Expr: expr, Since: since, Top: event.Node.String()}
	if err := r.Normalize(); err != nil {
		return api.QueryResult{}, err
	}
	return m.runQuery(ctx, r)
}
