package stats

import (
	"context"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/stats/daily"
)

// span is a time range without its end.
type span struct{ from, to time.Time }

// dailySums holds what a tally has read from the daily totals.
type dailySums struct {
	// The alerts of the whole days in counted come from the totals. Those of the rest of the period are queried.
	counted span
	queried []span

	alertsBySite    map[identity.Site]int64
	alertsOfLastDay map[identity.Site]int64
	alertsByDay     map[daily.Day][4]int64 // by level, critical first
	alertsByHour    [24][4]int64
	categories      map[string]int64
	kinds           map[string]int64
	days            map[daily.SiteDay]dayFacts // of those that have alerts
}

type dayFacts struct {
	attacks       int64
	lacksGroups   bool
	hasDetections bool
}

// openTotals returns nil if the counter has no daily totals. The view covers the previous period too.
func (c *Counter) openTotals(ctx context.Context, p Period) (*daily.View, error) {
	if c.Totals == nil {
		return nil, nil
	}
	from, _ := p.previousRange(p.To)
	return c.Totals.OpenView(ctx, from)
}

func (t *tally) coversSite(site identity.Site) bool { return t.Scope == "" || t.inScope(t.Scope, site) }

func (t *tally) selectDays() daily.Selection {
	return daily.Selection{From: t.Period.From, Until: t.Until, Covers: t.coversSite}
}

// splitPeriod decides which part of the period the daily totals answer for.
func (t *tally) splitPeriod() {
	t.queried = []span{{t.Period.From, t.Until}}
	if t.view == nil {
		return
	}
	from := timeutil.Later(t.Period.From, t.view.FindFirstCountedDay().Start())
	to := daily.DayOf(t.Until).Start()
	if from.Before(to) {
		t.counted = span{from, to}
		t.queried = slices.DeleteFunc([]span{{t.Period.From, from}, {to, t.Until}}, func(s span) bool { return !s.from.Before(s.to) })
	}
}

// addDailyTotals adds the alerts of the counted days and, if the tally counts groups, the groups of the whole period.
func (t *tally) addDailyTotals(ctx context.Context) error {
	t.dailySums = dailySums{
		alertsBySite:    map[identity.Site]int64{},
		alertsOfLastDay: map[identity.Site]int64{},
		alertsByDay:     map[daily.Day][4]int64{},
		categories:      map[string]int64{},
		kinds:           map[string]int64{},
		days:            map[daily.SiteDay]dayFacts{},
	}
	t.splitPeriod()
	if t.view == nil {
		return nil
	}
	selection := t.selectDays()
	if !t.countsGroups { // cutting the last day would take its groups
		selection.Until = t.findEndDay().Start()
	}
	var site identity.Site
	var rows []Counts
	return t.view.EachTotals(ctx, selection, func(key daily.SiteDay, totals *daily.Totals) {
		if key.Site != site {
			site = key.Site
			rows = []Counts{t.Total, t.regionCounts(site)}
		}
		t.days[key] = dayFacts{hasDetections: totals.HasDetections}
		if start := key.Day.Start(); !start.Before(t.counted.from) && start.Before(t.counted.to) {
			t.addAlertsOfDay(key, totals, rows)
		}
		if t.countsGroups {
			t.addGroupsOfDay(key, totals, rows)
		}
	})
}

// findEndDay returns the day after the last one that the tally covers.
func (t *tally) findEndDay() daily.Day { return daily.DayOf(t.Until.Add(-time.Nanosecond)) + 1 }

func (t *tally) addAlertsOfDay(key daily.SiteDay, totals *daily.Totals, rows []Counts) {
	var all, high int64
	levels := t.alertsByDay[key.Day]
	for _, c := range totals.ByCategory {
		if t.unit != nil && c.Unit != t.unit.Name {
			continue
		}
		all += c.Count
		if c.Level <= highLevel {
			high += c.Count
		}
		levels[c.Level-1] += c.Count
		t.categories[c.Category] += c.Count
		if c.Unit != "" {
			t.addAlertsOfUnit(key.Site, c)
		}
	}
	t.alertsByDay[key.Day] = levels
	t.alertsBySite[key.Site] += all
	if key.Day == daily.DayOf(t.counted.to)-1 {
		t.alertsOfLastDay[key.Site] = all
	}
	for _, counts := range rows {
		counts[Alerts] += all
		counts[High] += high
	}
	for _, c := range totals.ByHour {
		if t.unit == nil || c.Unit == t.unit.Name {
			t.alertsByHour[c.Hour][c.Level-1] += c.Count
		}
	}
}

func (t *tally) addAlertsOfUnit(site identity.Site, c daily.AlertCount) {
	row := t.unitRow(unitKey{site, c.Unit})
	if row.Filter == "" {
		row.Filter = formatUnitFilter(c.Unit)
	}
	row.Counts[Alerts] += c.Count
	if c.Level <= highLevel {
		row.Counts[High] += c.Count
	}
}

func (t *tally) addGroupsOfDay(key daily.SiteDay, totals *daily.Totals, rows []Counts) {
	facts := t.days[key]
	facts.lacksGroups = totals.HasInexactGroups
	facts.attacks = totals.CountAttacks()
	t.days[key] = facts
	// Alert groups carry no unit, so only the whole site has their total.
	if t.unit != nil || totals.CountGroups() == 0 {
		return
	}
	for kind, count := range totals.Kinds {
		t.kinds[kind] += count
	}
	for _, counts := range rows {
		counts[Groups] += totals.CountGroups()
		counts[CriticalGroups] += totals.Levels[0]
		counts[HighGroups] += totals.Levels[1]
		counts[Hits] += totals.Hits
		counts[Unassigned] += totals.Unassigned
		counts[Taken] += totals.ActedOn
		counts[TakeSeconds] += totals.WaitSeconds
		if totals.FurtherSteps > 0 {
			counts[FurtherSteps] += totals.FurtherSteps
		}
	}
}

// findUndelivered asks the sites below for their alerts of the counted days. Those that do not answer, or have more
// than have arrived here, are missing.
func (t *tally) findUndelivered(ctx context.Context) error {
	isAlone := t.top == t.Site && (t.topOnly || len(t.siteNames) <= 1)
	if t.counted.from.IsZero() || isAlone {
		return nil
	}
	// A backlog ends with the newest alerts. The whole period is compared only if all sites answer, because this site
	// would otherwise search its copies of millions of their alerts.
	lastDay := span{t.counted.to.Add(-day), t.counted.to}
	if err := t.compareWithSites(ctx, lastDay, t.alertsOfLastDay); err != nil || len(t.Missing) > 0 {
		return err
	}
	return t.compareWithSites(ctx, t.counted, t.alertsBySite)
}

func (t *tally) compareWithSites(ctx context.Context, part span, counted map[identity.Site]int64) error {
	answer, err := t.askSites(ctx, t.top, !t.topOnly, "*", part, nil)
	if err != nil {
		return err
	}
	for _, s := range answer.Sites {
		site := identity.Site(s.GetSite())
		if site != t.Site && (s.GetCompleteness() != wire.Answered || int64(s.GetMatched()) > counted[site]) {
			t.addMissing(site)
		}
	}
	return nil
}
