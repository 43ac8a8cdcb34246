package dashboard

import (
	"cmp"
	"slices"
	"time"

	"fengsui/node/api"
)

const (
	topMax   = 10
	zonesMax = 64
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

// sumHours fills in the alert counts by hour, by day and by site. It counts only the alerts of sites for which
// includeSite returns true.
func (s *Service) sumHours(out *api.Situation, w window, includeSite func(string) bool) {
	// dayStart and monthStart begin the last 24 hours and the last historyDays days, including the current ones.
	hourly := newTimeSeries(w.dayStart, time.Hour, 24)
	daily := newTimeSeries(w.monthStart, 24*time.Hour, historyDays)
	out.Hours = hourly.list
	out.Days = daily.list
	out.Sites = map[string]api.SiteAlerts{}
	for origin, hours := range s.hours {
		if !includeSite(origin) {
			continue
		}
		var site api.SiteAlerts // Day and Hour count the site's alerts of the last day and the last hour
		for hour, n := range hours {
			at := time.Unix(hour*secondsPerHour, 0)
			daily.add(at, n)
			if hourly.add(at, n) {
				site.Day = addLevels(site.Day, n)
			}
		}
		for _, m := range s.minutes {
			site.Hour = addLevels(site.Hour, m.byOrigin[origin])
		}
		out.Sites[origin] = site
	}
}

// sumMinutes fills in the most frequent values of the last hour, for each aspect of an alert (kind, source, target and
// so on). It counts only the alerts of sites for which includeSite returns true. If a minute had too many values to
// track, it sets LowerBounds, which means that the true counts may be higher.
func (s *Service) sumMinutes(out *api.Situation, includeSite func(string) bool) {
	sums := [numAspects]map[string]uint64{{}, {}, {}, {}, {}, {}}
	for _, m := range s.minutes {
		out.LowerBounds = out.LowerBounds || m.overflowed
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
