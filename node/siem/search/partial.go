package search

import (
	"context"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/storage/victorialogs/cluster"
)

// Partial answers from the storage nodes that are up, and marks the answer as partial when any is not.
type Partial struct{ *Site }

// Search implements query.Searcher.
func (p Partial) Search(
	ctx context.Context, q *wire.Query, found func(*wire.Row) bool,
) (uint64, *wire.Aggregates, error) {
	if store := q.GetStore(); store != Events && store != Logs { // the ledger has all alerts
		return p.Site.Search(ctx, q, found)
	}
	ctx, describeMissing := cluster.AllowPartial(ctx)
	n, stats, err := p.Site.Search(ctx, q, found)
	if describeMissing() != "" && err == nil {
		err = missingError(describeMissing())
	}
	return n, stats, err
}

var _ query.Copies = Partial{}
