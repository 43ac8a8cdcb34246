package dashboard

import (
	"cmp"
	"context"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/soc/stats/daily"
)

const (
	topMax   = 10
	zonesMax = 64
	// daysAhead is how many future days are read, because a site whose clock is ahead has its alerts there.
	daysAhead = 7
)

// timeSeries holds alert counts for consecutive time steps of equal length.
type timeSeries struct {
	list []api.Period
	step time.Duration
}

func newTimeSeries(first time.Time, step time.Duration, n int) timeSeries {
	p := timeSeries{list: make([]api.Period, n), step: step}
	for i := range p.list {
		p.list[i].At = first.Add(time.Duration(i) * step)
	}
	return p
}

// add adds levels, the alert counts by severity, to the step that contains at, or to the last step if at is later. It
// reports false if at is before the first step.
func (s timeSeries) add(at time.Time, levels api.Levels) bool {
	after := at.Sub(s.list[0].At)
	if after < 0 {
		return false
	}
	step := &s.list[min(int(after/s.step), len(s.list)-1)]
	step.Levels = addLevels(step.Levels, levels)
	return true
}

// sumTotals fills in the alert counts by hour, by day and by site. It counts only the alerts of sites for which
// includeSite returns true.
func (s *Service) sumTotals(ctx context.Context, out *api.Situation, w window, includeSite func(string) bool) error {
	// dayStart and monthStart begin the last 24 hours and the last historyDays days, including the current ones.
	hours := newTimeSeries(w.dayStart, time.Hour, 24)
	days := newTimeSeries(w.monthStart, 24*time.Hour, historyDays)
	out.Hours = hours.list
	out.Days = days.list
	view, err := s.totals.OpenView(ctx, w.monthStart)
	if err != nil {
		return err
	}
	out.Counting = out.Counting || view.FindFirstCountedDay() > daily.DayOf(w.monthStart)
	selection := daily.Selection{
		From:   w.monthStart,
		Until:  (daily.DayOf(w.now) + 1 + daysAhead).Start(),
		Covers: func(site identity.Site) bool { return includeSite(site.String()) },
	}
	return view.EachTotals(ctx, selection, func(key daily.SiteDay, totals *daily.Totals) {
		site := out.Sites[key.Site.String()]
		midnight := key.Day.Start()
		for _, c := range totals.ByHour {
			var levels api.Levels
			levels[c.Level-1] = uint64(c.Count)
			at := midnight.Add(time.Duration(c.Hour) * time.Hour)
			days.add(at, levels)
			if hours.add(at, levels) {
				site.Day = addLevels(site.Day, levels)
			}
		}
		out.Sites[key.Site.String()] = site
	})
}

// sumMinutes fills in each site's count of the last hour, and the most frequent values of each aspect of an alert
// (kind, source, target and so on). It counts only the alerts of sites for which includeSite returns true. If a minute
// had too many values to track, it sets LowerBounds, which means that the true counts may be higher.
func (s *Service) sumMinutes(out *api.Situation, includeSite func(string) bool) {
	sums := [numAspects]map[string]uint64{{}, {}, {}, {}, {}, {}}
	for _, m := range s.minutes {
		out.LowerBounds = out.LowerBounds || m.overflowed
		for origin, levels := range m.byOrigin {
			if includeSite(origin) {
				out.Sites[origin] = api.SiteAlerts{Hour: addLevels(out.Sites[origin].Hour, levels)}
			}
		}
		for aspect, values := range m.values {
			for v, n := range values {
				if includeSite(v.origin) {
					sums[aspect][v.text] += n
				}
			}
		}
	}
	out.Kinds = top(sums[byKind], topMax)
	out.Sources = top(sums[bySource], topMax)
	out.Targets = top(sums[byTarget], topMax)
	out.Attackers = top(sums[byAttacker], topMax)
	out.Victims = top(sums[byVictim], topMax)
	out.Zones = top(sums[byZone], zonesMax)
}

func top(counts map[string]uint64, limit int) []api.ValueCount {
	list := make([]api.ValueCount, 0, len(counts))
	for text, n := range counts {
		list = append(list, api.ValueCount{Value: text, Count: n})
	}
	slices.SortFunc(list, func(a, b api.ValueCount) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Value, b.Value))
	})
	return list[:min(limit, len(list))]
}
