package search

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// nodeFilter returns a LogsQL filter for what this node has stored.
func (s *Site) nodeFilter() string { return fmt.Sprintf("{%s=%q}", event.Node, s.Node) }

// alertsFilter returns a LogsQL filter for this node's copy of the alerts that the sites raised.
func (s *Site) alertsFilter(sites ...identity.Site) string {
	quoted := make([]string, len(sites))
	for i, site := range sites {
		quoted[i] = strconv.Quote(site.String())
	}
	return fmt.Sprintf("%s %s:in(%s)", s.nodeFilter(), event.Site, strings.Join(quoted, ","))
}

// newAlertSearch is like newEventSearch, for the alerts that the sites raised.
func (s *Site) newAlertSearch(ctx context.Context, q *wire.Query, sites []identity.Site) (*eventSearch, error) {
	return s.newEventSearch(ctx, event.ClassAlert, q, []string{s.alertsFilter(sites...)})
}

// countAlerts returns the number of matches for each site of a search from newAlertSearch, and the query's aggregation.
func (s *eventSearch) countAlerts(sites []identity.Site) (matched map[identity.Site]uint64, stats *wire.Aggregates, err error) {
	matched, stats, err = s.sumTotals(sites)
	if matched != nil {
		return matched, stats, err
	}
	// The store answers whatever the daily totals cannot, also if reading them has failed.
	matched = map[identity.Site]uint64{}
	for _, site := range sites {
		matched[site] = 0
	}
	var total uint64
	aggregation := s.q.GetFigure()
	switch {
	case aggregation.GetStep() > 0:
		total, stats, err = s.histogram(aggregation)
	case aggregation != nil:
		total, stats, err = s.listValues(aggregation)
	}
	if err != nil {
		return matched, nil, err
	}
	if aggregation != nil && len(sites) == 1 {
		matched[sites[0]] = total
		return matched, stats, nil
	}
	bySite, err := s.site.Store.ListValues(s.ctx, s.class, s.storeQuery, event.Site.String(), len(sites), false)
	if err != nil {
		return matched, nil, err
	}
	for _, site := range bySite.Values {
		matched[identity.Site(site.Value)] = site.Count
	}
	return matched, stats, nil
}
