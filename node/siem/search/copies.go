package search

import (
	"context"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/records"
)

// SearchCopies implements query.Copies. It searches this site's copies of the alerts of other sites. If a site's
// Holdings are given, they describe the alerts that the site still has itself, and those alerts are skipped.
func (s *Site) SearchCopies(
	ctx context.Context, q *wire.Query, sites map[identity.Site]*wire.Holdings, emit func(*wire.Row) bool,
) (matched map[identity.Site]uint64, stats *wire.Aggregates, err error) {
	copies, err := s.Records.FindCopies(sites)
	if err != nil || len(copies.Sites) == 0 {
		return nil, nil, err
	}
	// The event store counts much faster than a scan of the ledger, but cannot tell which alerts a site has lost.
	onlyCounts := q.GetLimit() == 0 && !q.GetGrouped() && !HasPipes(q.GetStore(), q.GetExpr())
	if onlyCounts && !copies.IsPartial && s.mirrorCanAnswer(ctx, q) {
		search, err := s.newAlertSearch(ctx, q, copies.Sites)
		if err != nil {
			return nil, nil, err
		}
		return search.countAlerts(copies.Sites)
	}
	if !copies.IsPartial {
		matched, stats, err = s.searchIndexed(ctx, q, copies.Sites, (*records.Found).Payload, emit)
		if err == nil {
			return matched, stats, nil
		}
	}
	search := func(recordQuery records.Query, each func(*records.Found)) (err error) {
		matched, err = s.Records.SearchCopies(ctx, recordQuery, copies, each)
		return err
	}
	if q.GetGrouped() {
		stats, err = s.groupCopies(ctx, q, search)
	} else {
		stats, err = searchAlerts(q, emit, (*records.Found).Payload, search)
	}
	return matched, stats, err
}
