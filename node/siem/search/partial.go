package search

import (
	"context"
	"errors"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/storage/victorialogs/cluster"
)

// Partial is a searcher that tolerates storage nodes that are down. It answers from the other nodes, and then returns a
// missingError to mark the answer as partial.
type Partial struct{ *Site }

// Search implements query.Searcher.
func (p Partial) Search(
	ctx context.Context, q *wire.Query, found func(*wire.Row) bool,
) (uint64, *wire.Aggregates, error) {
	if store := q.GetStore(); store == "" || store == Alerts { // only events and logs are spread over storage nodes
		return p.Site.Search(ctx, q, found)
	}
	ctx, describeMissing := cluster.AllowPartial(ctx)
	n, stats, err := p.Site.Search(ctx, q, found)
	_, hasOnlyGaps := errors.AsType[query.GapError](err)
	if describeMissing() != "" && (err == nil || hasOnlyGaps) {
		err = missingError(describeMissing())
	}
	return n, stats, err
}

// The embedded Site provides the search of the alerts that the sites below have delivered.
var _ query.Copies = Partial{}
