package search

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertindex"
)

const day = 24 * time.Hour

// rollupSite has only an event store, with alerts of three sites from the last ten days.
type rollupSite struct {
	*Site
	random *rand.Rand
}

func newRollupSite(t *testing.T) rollupSite {
	t.Helper()
	s := rollupSite{Site: &Site{Store: runStore(t, node), Node: node}, random: rand.New(rand.NewPCG(7, 8))}
	s.Rollup = alertindex.NewRollup(s.Store, node)
	s.Rollup.MinAlerts = 1
	s.addAlerts(t, 3000)
	return s
}

func (s rollupSite) addAlerts(t *testing.T, n int) {
	t.Helper()
	var batch event.Batch
	var e event.Event
	for range n {
		e.Reset(alertcodec.KindAlert, time.Now().Add(-time.Duration(s.random.Int64N(int64(10*day)))))
		e.Severity = event.Severity(s.random.IntN(5))
		e.Str(event.Site, []identity.Site{city, county, county2}[s.random.IntN(3)].String())
		e.Str(event.RuleCategory, []string{"", "scan", `a "b"`, "木马"}[s.random.IntN(4)])
		if s.random.IntN(2) > 0 {
			e.Strs(e.Name(alertindex.UnitField), []string{fmt.Sprint("单位", s.random.IntN(9))})
		}
		batch.Add(&e)
	}
	insertAlerts(t, s.Site, &batch)
}

// checkRollup compares the rollup's counts with the store's, and reports whether the rollup could answer.
func (s rollupSite) checkRollup(t *testing.T, q *wire.Query, sites ...identity.Site) bool {
	t.Helper()
	search, err := s.newAlertSearch(t.Context(), q, sites)
	must(t, err)
	matched, stats, err := search.sumRollup(sites)
	must(t, err)
	if matched == nil {
		return false
	}
	search.site = &Site{Store: s.Store, Node: node}
	wantMatched, wantStats, err := search.countAlerts(sites)
	must(t, err)
	if !maps.Equal(matched, wantMatched) || !proto.Equal(stats, wantStats) {
		t.Errorf("%v: got %v and %v, want %v and %v", q, matched, stats, wantMatched, wantStats)
	}
	return true
}

func lastDays(n time.Duration, q *wire.Query) *wire.Query {
	until := time.Now().Truncate(time.Hour)
	q.Since = until.Add(-n * day).UnixNano()
	q.Until = until.UnixNano()
	return q
}

func TestTheRollupCountsAsTheStoreDoesAlsoAfterLateAlerts(t *testing.T) {
	t.Parallel()
	s := newRollupSite(t)
	must(t, s.Rollup.Refresh(t.Context()))
	for range 3 {
		for _, expr := range []string{"*", "event.severity:>=3", "event.severity:in(1,4)", "not event.severity:=2", "event.severity:=9"} {
			for _, aggregation := range []*wire.Figure{
				nil,
				{Step: int64(day), Offset: -int64(chinatime.Offset)},
				{Field: alertindex.CategoryField, Top: 2},
				{Field: alertindex.UnitField, Top: 500},
				{Field: alertindex.CategoryField, Top: 2, Only: []string{"scan", "none"}},
			} {
				q := lastDays(time.Duration(4+s.random.IntN(10)), &wire.Query{Expr: expr, Figure: aggregation})
				if !s.checkRollup(t, q, []identity.Site{absent, county, city}[s.random.IntN(3):]...) {
					t.Errorf("%v: the rollup has not answered", q)
				}
			}
		}
		s.addAlerts(t, 3)
	}
}

func TestTheRollupLeavesOtherQueriesToTheStore(t *testing.T) {
	t.Parallel()
	s := newRollupSite(t)
	for _, q := range []*wire.Query{
		lastDays(5, &wire.Query{Expr: "scan"}),
		lastDays(5, &wire.Query{Expr: "event.severity:>=3 or rule.category:scan"}),
		lastDays(5, &wire.Query{Expr: "_time:1d"}),
		lastDays(5, &wire.Query{Expr: `{event.dataset="alert"}`}),
		lastDays(5, &wire.Query{Expr: "event.severity:>=3", Hidden: []string{"event.*"}}),
		lastDays(5, &wire.Query{Figure: &wire.Figure{Field: "source.ip", Top: 5}}),
		lastDays(5, &wire.Query{Figure: &wire.Figure{Field: alertindex.UnitField, Top: 5}, Hidden: []string{"rule.*"}}),
		lastDays(5, &wire.Query{Figure: &wire.Figure{Step: int64(day)}}),
		lastDays(5, &wire.Query{Figure: &wire.Figure{Step: int64(time.Hour)}}),
		lastDays(1, &wire.Query{}),
		{Since: time.Now().Add(-5 * day).UnixNano()},
	} {
		if s.checkRollup(t, q, county) {
			t.Errorf("%v: the rollup has answered", q)
		}
	}
}

func TestAFullRollupKeepsTheNewestDays(t *testing.T) {
	t.Parallel()
	s := newRollupSite(t)
	s.Rollup.MaxCounters = 900 // a day has about 170
	must(t, s.Rollup.Refresh(t.Context()))
	if !s.checkRollup(t, lastDays(3, &wire.Query{}), county) {
		t.Error("the rollup has not answered for the newest days")
	}
	if s.checkRollup(t, lastDays(10, &wire.Query{}), county) {
		t.Error("the rollup has answered for days that it had to drop")
	}
}
