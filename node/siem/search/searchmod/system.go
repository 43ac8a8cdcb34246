package searchmod

import (
	"context"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/search"
	"fengsui/node/storage/victorialogs"
)

const (
	// maxSystemQueries leaves some of the queries that a link can carry to people.
	maxSystemQueries = wire.QueriesOpenMax * 3 / 4
	maxSystemRange   = 31 * 24 * time.Hour
)

// QueryAsSystem runs a query for a background job that keeps to a budget of its own. It takes no share of a user's limits.
// The job must repeat its query later, because a busy store may leave out the events of the last seconds.
func (m *Module) QueryAsSystem(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
	return m.runSystemQuery(victorialogs.AllowLag(ctx), r, m.Ask)
}

// QueryIndicators has the limits of QueryAsSystem. It does not look in traffic for accounts and passwords that equal the values.
// Each such encrypted form makes the store read about one block in a thousand in vain.
func (m *Module) QueryIndicators(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
	return m.runSystemQuery(ctx, r, func(ctx context.Context, q *wire.Query) (*query.Answer, error) {
		if r.Store == search.Events {
			q.Hidden = privacy.ListIdentityFields()
		}
		return m.Ask(ctx, q)
	})
}

// QueryStatistics runs statistics that the caller's audited search needs. Only a summary of their rows reaches the caller,
// so they may be more than a page.
func (m *Module) QueryStatistics(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
	limits, callerKey := limitsFor(api.CallerOf(ctx))
	limits.Rows = wire.QueryRowsMax
	return m.runLimitedQuery(ctx, r, limits, callerKey, m.Ask)
}

func (m *Module) runSystemQuery(
	ctx context.Context, r api.QueryRequest, ask func(context.Context, *wire.Query) (*query.Answer, error),
) (api.QueryResult, error) {
	limits := search.Limits{Deadline: wire.QueryTimeMax, Concurrent: maxSystemQueries, Rows: wire.QueryRowsMax, Range: maxSystemRange}
	return m.runLimitedQuery(ctx, r, limits, " system", ask) // no account's name begins with a space
}
