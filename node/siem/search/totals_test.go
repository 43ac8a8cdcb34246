package search

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/node/siem/alertcodec"
)

// totalsSite has only an event store and daily totals, with alerts of three sites from the last ten days.
type totalsSite struct {
	*Site
	random *rand.Rand
	counts []DailyCount
}

func (s *totalsSite) EachDailyCount(_ context.Context, from, to time.Time, visit func(DailyCount)) error {
	for _, c := range s.counts {
		if !c.Midnight.Before(from) && c.Midnight.Before(to) {
			visit(c)
		}
	}
	return nil
}

func newTotalsSite(t *testing.T) *totalsSite {
	t.Helper()
	s := &totalsSite{Site: &Site{Store: runStore(t, node), Node: node}, random: rand.New(rand.NewPCG(7, 8))}
	s.Totals = s
	s.minTotalsAlerts = 1
	s.addAlerts(t, 3000)
	return s
}

func (s *totalsSite) addAlerts(t *testing.T, n int) {
	t.Helper()
	var batch event.Batch
	var e event.Event
	for range n {
		at := time.Now().Add(-time.Duration(s.random.Int64N(int64(10 * day))))
		c := DailyCount{
			Midnight: midnightOf(at),
			Site:     []identity.Site{city, county, county2}[s.random.IntN(3)],
			Severity: event.Severity(s.random.IntN(5)),
			Category: []string{"", "scan", `a "b"`, "木马"}[s.random.IntN(4)],
			Count:    1,
		}
		e.Reset(alertcodec.KindAlert, at)
		e.Severity = c.Severity
		e.Str(event.Site, c.Site.String())
		e.Str(event.RuleCategory, c.Category)
		if s.random.IntN(2) > 0 {
			c.Unit = fmt.Sprint(`"单位" <&> `, s.random.IntN(9))
			e.Strs(e.Name(unitField), []string{c.Unit})
		}
		s.counts = append(s.counts, c)
		batch.Add(&e)
	}
	insertAlerts(t, s.Site, &batch)
}

// checkTotals compares the totals' counts with the store's, and reports whether the totals could answer.
func (s *totalsSite) checkTotals(t *testing.T, q *wire.Query, sites ...identity.Site) bool {
	t.Helper()
	search, err := s.newAlertSearch(t.Context(), q, sites)
	must(t, err)
	matched, stats, err := search.sumTotals(sites)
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

func TestTheTotalsCountAsTheStoreDoesAlsoAfterLateAlerts(t *testing.T) {
	t.Parallel()
	s := newTotalsSite(t)
	for range 3 {
		for _, expr := range []string{"*", "event.severity:>=3", "event.severity:in(1,4)", "not event.severity:=2", "event.severity:=9"} {
			for _, aggregation := range []*wire.Figure{
				nil,
				{Step: int64(day), Offset: -int64(chinatime.Offset)},
				{Field: categoryField, Top: 2},
				{Field: unitField, Top: 500},
				{Field: categoryField, Top: 2, Only: []string{"scan", "none"}},
			} {
				q := lastDays(time.Duration(4+s.random.IntN(10)), &wire.Query{Expr: expr, Figure: aggregation})
				if !s.checkTotals(t, q, []identity.Site{absent, county, city}[s.random.IntN(3):]...) {
					t.Errorf("%v: the totals have not answered", q)
				}
			}
		}
		s.addAlerts(t, 3)
	}
}

func TestTheTotalsLeaveOtherQueriesToTheStore(t *testing.T) {
	t.Parallel()
	s := newTotalsSite(t)
	for _, q := range []*wire.Query{
		lastDays(5, &wire.Query{Expr: "scan"}),
		lastDays(5, &wire.Query{Expr: "event.severity:>=3 or rule.category:scan"}),
		lastDays(5, &wire.Query{Expr: "_time:1d"}),
		lastDays(5, &wire.Query{Expr: `{event.dataset="alert"}`}),
		lastDays(5, &wire.Query{Expr: "event.severity:>=3", Hidden: []string{"event.*"}}),
		lastDays(5, &wire.Query{Figure: &wire.Figure{Field: "source.ip", Top: 5}}),
		lastDays(5, &wire.Query{Figure: &wire.Figure{Field: unitField, Top: 5}, Hidden: []string{"rule.*"}}),
		lastDays(5, &wire.Query{Figure: &wire.Figure{Step: int64(day)}}),
		lastDays(5, &wire.Query{Figure: &wire.Figure{Step: int64(time.Hour)}}),
		lastDays(1, &wire.Query{}),
		{Since: time.Now().Add(-5 * day).UnixNano()},
	} {
		if s.checkTotals(t, q, county) {
			t.Errorf("%v: the totals have answered", q)
		}
	}
}

func TestTheStoreCountsTheDaysOnWhichTheTotalsDiffer(t *testing.T) {
	t.Parallel()
	s := newTotalsSite(t)
	today := midnightOf(time.Now())
	// The totals lack one day and a part of another. They also have a day that has expired from the store.
	s.counts = slices.DeleteFunc(s.counts, func(c DailyCount) bool {
		return c.Midnight.Equal(today.Add(-2*day)) || c.Midnight.Equal(today.Add(-4*day)) && c.Site == county
	})
	s.counts = append(s.counts, DailyCount{Midnight: today.Add(-12 * day), Site: county, Count: 500})
	if !s.checkTotals(t, lastDays(14, &wire.Query{Figure: &wire.Figure{Field: unitField, Top: 500}}), county) {
		t.Error("the totals have not answered")
	}
}

func TestTheStoreDoesNotCountTheDaysThatTheTotalsHave(t *testing.T) {
	t.Parallel()
	s := newTotalsSite(t)
	const onlyInTotals = "only in the totals"
	for i := range s.counts {
		s.counts[i].Category = onlyInTotals
	}
	sites := []identity.Site{county}
	q := lastDays(8, &wire.Query{Figure: &wire.Figure{Field: categoryField, Top: 1}})
	search, err := s.newAlertSearch(t.Context(), q, sites)
	must(t, err)
	_, stats, err := search.countAlerts(sites)
	must(t, err)
	if got := stats.GetValues()[0].GetValue(); got != onlyInTotals {
		t.Errorf("the most frequent category is %q, want %q", got, onlyInTotals)
	}
}
