package stats

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/soc/stats/daily/dailytest"
	"fengsui/node/soc/triage"
)

// tree is a province in which each site has a power of ten of everything, so that a sum tells who is in it. 440111 is
// offline.
func tree(now time.Time) *Counter {
	sites := []Site{
		{"440000", "", "广东省"},
		{"440100", "440000", "广州市"},
		{"440106", "440100", "天河区"},
		{"440111", "440100", "白云区"},
		{"440300", "440000", "深圳市"},
	}
	weights := map[identity.Site]int{"440000": 1, "440100": 10, "440106": 100, "440111": 1000, "440300": 10000}
	c := &Counter{Site: "440000", RetentionDays: func() int { return 400 }, Sites: func() ([]Site, error) { return sites, nil }}
	in := func(scope string) map[identity.Site]int {
		some := maps.Clone(weights)
		maps.DeleteFunc(some, func(s identity.Site, _ int) bool { return scope != "" && !c.inScope(scope, s) })
		return some
	}
	c.Query = func(_ context.Context, q *wire.Query) (*query.Answer, error) {
		a := &query.Answer{}
		for site, n := range in(q.GetScope() + map[bool]string{false: "!"}[q.GetSubtree()]) {
			answer := &wire.SiteAnswer{Site: site.String(), Matched: uint64(n), Completeness: wire.Answered}
			if site == "440111" {
				answer.Matched, answer.Completeness = 0, wire.Offline
			}
			a.Matched, a.Sites = a.Matched+answer.GetMatched(), append(a.Sites, answer)
		}
		return a, q.Check()
	}
	c.Cases = func(_ context.Context, _ cases.Caller, f cases.Filter, each func(*cases.Row) bool) error {
		for _, r := range []cases.Row{
			{Kind: cases.KindIncident, Site: "440106", Level: cases.Level{Rank: 3}, Opened: now.Add(-time.Second)},
			{Kind: cases.KindIncident, Site: "440300", Opened: now.Add(-time.Second)},
			{Kind: cases.KindTicket, Site: "440111", Late: 1, Opened: now.Add(-time.Second)},
			{
				Kind:   cases.KindIncident,
				Site:   "440100",
				Level:  cases.Level{Rank: 1},
				Opened: now.AddDate(0, 0, -7).Add(-time.Second),
			},
			// later in its week than now is
			{
				Kind:   cases.KindIncident,
				Site:   "440100",
				Level:  cases.Level{Rank: 2},
				Opened: now.AddDate(0, 0, -7).Add(time.Second),
			},
		} {
			if !r.Opened.Before(f.From) && r.Opened.Before(f.To) {
				each(&r)
			}
		}
		return nil
	}
	c.CountVulnerabilities = func(scope string) (open, fixed int, _ error) {
		for _, n := range in(scope) {
			open, fixed = open+n, fixed+2*n
		}
		return open, fixed, nil
	}
	c.Score = func(_ context.Context, scope string) (*int, error) {
		if scope == "440000!" {
			return nil, nil
		}
		return new(90 + len(in(scope))), nil
	}
	return c
}

// addGroups gives a counter daily totals. On the day of at, two counties each have 1110 open groups and 555 that were
// taken after a minute.
func addGroups(t *testing.T, c *Counter, at time.Time, options ...func(*daily.Config)) {
	totals := dailytest.New(t, c.Site, options...)
	for i := range 3330 {
		g := dailytest.NewAttack([]identity.Site{"440106", "440111"}[i%2], at.Add(-time.Hour), 3, fmt.Sprintf("58.0.%d.%d", i/250, i%250))
		totals.Raise(g, "")
		if i%3 == 0 {
			totals.Decide(g, triage.Handling{State: triage.StateTaken, RespondedAt: g.First.Add(time.Minute)})
		}
	}
	totals.Raise(dailytest.NewAttack("440106", at.Add(time.Hour), 3, "192.0.2.1"), "") // too late to count
	c.Totals = totals.Service
	c.Presence = totals.Presence
}

// wednesday is noon in the middle of last week.
func wednesday() time.Time { return periodAt(Week, time.Now()).From.Add(-108 * time.Hour) }

func TestAScopeHasARowForEachChildAndTheyAddUp(t *testing.T) {
	now := wednesday()
	for scope, want := range map[string]string{
		"":        "深圳市 10000 10000 1, 广州市 110 1110 1, 广东省本级 1 1 0; missing [白云区]",
		"440000!": "广东省本级 1 1 0; missing []",
		"440100":  "天河区 100 100 1, 广州市本级 10 10 0, 白云区 0 1000 0; missing [白云区]",
		"440100!": "广州市本级 10 10 0; missing []",
		"440106":  "天河区 100 100 1; missing []",
	} {
		f, err := tree(now).Statistics(t.Context(), scope, periodAt(Week, now), now)
		if err != nil {
			t.Fatal(err)
		}
		var rows []string
		for _, r := range f.Regions {
			rows = append(rows, fmt.Sprint(r.Name, " ", r.Counts[Alerts], r.Counts[Findings], r.Counts[Incidents]))
		}
		if got := fmt.Sprint(strings.Join(rows, ", "), "; missing ", f.Missing); got != want || !f.addsUp(f.Regions) {
			t.Errorf("scope %q: %s, and beyond the rows %v; want %s", scope, got, f.remainder(f.Regions), want)
		}
	}
}

func TestAScopeOutsideTheTreeIsRefused(t *testing.T) {
	now := wednesday()
	for _, scope := range []string{"110000", "440199", "440199!", "!"} {
		if _, err := tree(now).Overview(t.Context(), scope, periodAt(Week, now), now, false); !errors.Is(err, ErrScope) {
			t.Errorf("scope %q: %v", scope, err)
		}
	}
}

func TestFindingsOfASiteThatLeftHaveARow(t *testing.T) {
	now := wednesday()
	c := tree(now)
	known := c.CountVulnerabilities
	c.CountVulnerabilities = func(scope string) (int, int, error) {
		open, fixed, err := known(scope)
		return open + map[string]int{"": 7}[scope], fixed, err
	}
	f, err := c.Statistics(t.Context(), "", periodAt(Week, now), now)
	if err != nil || !f.addsUp(f.Regions) || !maps.Equal(f.Regions[len(f.Regions)-1].Counts, Counts{Findings: 7}) {
		t.Errorf("%+v, %v", f, err)
	}
}

func TestOverviewComparesWithAsMuchOfThePeriodBefore(t *testing.T) {
	now := wednesday()
	c := tree(now)
	addGroups(t, c, now)
	o, err := c.Overview(t.Context(), "", periodAt(Week, now), now, false)
	if err != nil {
		t.Fatal(err)
	}
	if was := o.Before; was.Period.Name != periodAt(Week, now.AddDate(0, 0, -7)).Name || was.Total[Incidents] != 1 ||
		was.Total["level1"] != 1 || !was.addsUp(was.Regions) {
		t.Errorf("before: %+v", was)
	}
	city := o.Now.Regions[slices.IndexFunc(o.Now.Regions, func(r Row) bool { return r.Scope == "440100" })].Counts
	if city[Unassigned] != 2220 || city[TakeSeconds] != 60*city[Taken] || city[Late] != 1 || city[Fixed] != 2220 ||
		!o.Now.addsUp(o.Now.Regions) {
		t.Errorf("the city has %v of %v", city, o.Now.Total)
	}
	if *o.Score != 95 || !maps.Equal(o.Scores, map[string]int{"440100": 93, "440300": 91}) {
		t.Errorf("scores: %d, %v", *o.Score, o.Scores)
	}
	for _, measure := range []string{"level3", Ungraded} {
		b, err := c.CasesFor(t.Context(), Selector{Measure: measure, From: o.Now.Period.From, To: o.Now.Until})
		if err != nil || b.Count != 1 || o.Now.Total[measure] != 1 {
			t.Errorf("%s: %d, and %d behind them: %v", measure, o.Now.Total[measure], b.Count, err)
		}
	}

	days := func(first, last int) string {
		return now.AddDate(0, 0, first).Format(time.DateOnly) + "_" + now.AddDate(0, 0, last).Format(time.DateOnly)
	}
	if o, err = c.Overview(t.Context(), "", periodNamed(days(-3, -1), now),
		now, false); err != nil || o.Before.Period.Name != days(-6, -4) {
		t.Errorf("before a key period: %+v, %v", o, err)
	}
}

func TestAnOverviewThatDoesNotWaitSaysThatGroupsAreLoading(t *testing.T) {
	now := wednesday()
	c := tree(now)
	addGroups(t, c, now, func(cfg *daily.Config) { cfg.AlertsPerPass = 100 })
	for _, noWait := range []bool{true, false} {
		o, err := c.Overview(t.Context(), "", periodAt(Week, now), now, noWait)
		if err != nil {
			t.Fatal(err)
		}
		if o.Loading != noWait || !o.Partial || o.Before.Total[Alerts] == 0 {
			t.Errorf("noWait %v: loading %v, partial %v, %d earlier alerts", noWait, o.Loading, o.Partial, o.Before.Total[Alerts])
		}
	}
}
