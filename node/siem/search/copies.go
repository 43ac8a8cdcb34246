package search

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"fengsui/capture/event"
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
		return s.countCopies(ctx, q, copies.Sites)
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

// countCopies answers a query without rows from the event store's copy of the sites' alerts.
func (s *Site) countCopies(
	ctx context.Context, q *wire.Query, sites []identity.Site,
) (matched map[identity.Site]uint64, stats *wire.Aggregates, err error) {
	matched = map[identity.Site]uint64{}
	quoted := make([]string, len(sites))
	for i, site := range sites {
		matched[site] = 0
		quoted[i] = strconv.Quote(site.String())
	}
	filter := fmt.Sprintf("{%s=%q} %s:in(%s)", event.Node, s.Node, event.Site, strings.Join(quoted, ","))
	search, err := s.newEventSearch(ctx, event.ClassAlert, q, []string{filter})
	if err != nil {
		return nil, nil, err
	}
	bySite, err := s.Store.ListValues(ctx, event.ClassAlert, search.storeQuery, event.Site.String(), len(sites), false)
	if err != nil {
		return matched, nil, err
	}
	for _, site := range bySite.Values {
		matched[identity.Site(site.Value)] = site.Count
	}
	switch aggregation := q.GetFigure(); {
	case aggregation.GetStep() > 0:
		_, stats, err = search.histogram(aggregation)
	case aggregation != nil:
		_, stats, err = search.listValues(aggregation)
	}
	return matched, stats, err
}
