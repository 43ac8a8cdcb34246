package stats

import (
	"cmp"
	"maps"
	"slices"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/stats/daily"
)

// Reasons of a Gap.
const (
	GapUnmonitored = "unmonitored" // the site had no packets or logs, or nothing has come from it
	GapLost        = "lost"        // alerts were gone before they were counted
	GapCounting    = "counting"    // the daily totals are still being filled
	GapGroups      = "groups"      // the alerts are counted, but not all groups and attackers
)

// gapsMax limits the gaps that are listed one by one.
const gapsMax = 100

// Coverage says on which days and sites the statistics rest.
type Coverage struct {
	Days   []Dates `json:"days,omitempty" doc:"on which at least one site has data"`
	NoData bool    `json:"no_data,omitempty" doc:"no site has data of any day"`
	Gaps   []Gap   `json:"gaps,omitempty" doc:"those of all sites first, then the longest; beyond 100, one for each reason"`

	Incomparable bool `json:"incomparable,omitempty" doc:"this period or the one before has days without data"`
}

// Dates is a range of days that includes its last.
type Dates struct {
	From string `json:"from" example:"2026-12-01"`
	To   string `json:"to" example:"2026-12-31"`
}

// Gap is a range of days for which some sites lack data.
type Gap struct {
	Reason string `json:"reason" enum:"unmonitored,lost,counting,groups"`
	Dates
	Sites     []string `json:"sites,omitempty" doc:"their names; absent: all"`
	Scattered bool     `json:"scattered,omitempty" doc:"it sums up several gaps, so only some of its days lack data"`
}

// HasGap reports whether there is a gap with one of the reasons. A nil Coverage has none.
func (c *Coverage) HasGap(reasons ...string) bool {
	return c != nil && slices.ContainsFunc(c.Gaps, func(g Gap) bool { return slices.Contains(reasons, g.Reason) })
}

// HasNoData reports whether nothing is known of the whole period.
func (c *Coverage) HasNoData() bool { return c != nil && c.NoData }

func (c *Coverage) lacksGroups() bool { return c.HasGap(GapLost, GapCounting, GapGroups) }

// lacksWholeDays reports whether the alerts of some day are unknown for all sites.
func (c *Coverage) lacksWholeDays() bool {
	return slices.ContainsFunc(c.Gaps, func(g Gap) bool {
		return g.Sites == nil && (g.Reason == GapUnmonitored || g.Reason == GapLost)
	})
}

type gapKey struct {
	reason      string
	first, last daily.Day
}

// findCoverage sets the coverage, and marks the regions without any data.
func (t *tally) findCoverage() error {
	first, end := daily.DayOf(t.Period.From), t.findEndDay()
	if t.view == nil || first >= end {
		return nil
	}
	losses, err := t.listLosses()
	if err != nil {
		return err
	}
	hasData := make([]bool, end-first)
	sitesWithData := map[identity.Site]bool{}
	sitesByGap := map[gapKey][]string{}
	sites := t.listCountedSites()
	for _, site := range sites {
		reasons, err := t.listReasons(site, first, end, losses)
		if err != nil {
			return err
		}
		for i, reason := range reasons {
			facts := t.days[daily.SiteDay{Site: site, Day: first + daily.Day(i)}]
			if facts.hasDetections || reason == GapGroups || reason == "" || reason == GapCounting {
				hasData[i] = true
				sitesWithData[site] = true
			}
		}
		eachRun(reasons, first, func(reason string, first, last daily.Day) {
			key := gapKey{reason, first, last}
			sitesByGap[key] = append(sitesByGap[key], t.siteName(site))
		})
	}
	t.Coverage = &Coverage{NoData: len(sitesWithData) == 0, Gaps: listGaps(sitesByGap, len(sites))}
	eachRun(hasData, first, func(_ bool, first, last daily.Day) {
		t.Coverage.Days = append(t.Coverage.Days, Dates{From: first.String(), To: last.String()})
	})
	t.Coverage.Incomparable = t.previousLacksDays || t.Coverage.lacksWholeDays() || slices.Contains(hasData, false)
	for i := range t.Regions {
		row := &t.Regions[i]
		row.NoData = !slices.ContainsFunc(sites, func(s identity.Site) bool { return sitesWithData[s] && t.inScope(row.Scope, s) })
	}
	return nil
}

func (t *tally) listLosses() ([]daily.Loss, error) {
	if t.ListRestoreLosses == nil {
		return t.view.ListLosses(), nil
	}
	losses, err := t.ListRestoreLosses()
	return append(losses, t.view.ListLosses()...), err
}

// listCountedSites returns the sites of the scope, and those that have left it but had alerts in the period.
func (t *tally) listCountedSites() []identity.Site {
	sites := map[identity.Site]bool{t.top: true}
	for code := range t.siteNames {
		if site := identity.Site(code); t.coversSite(site) {
			sites[site] = true
		}
	}
	for key := range t.days {
		sites[key.Site] = true
	}
	return slices.Sorted(maps.Keys(sites))
}

// listReasons returns for each day why a site lacks data, or "" if it does not.
func (t *tally) listReasons(site identity.Site, first, end daily.Day, losses []daily.Loss) ([]string, error) {
	wasMonitoring, err := t.Presence.ListDays(site, first, end)
	if err != nil {
		return nil, err
	}
	firstCounted := t.view.FindFirstCountedDay()
	reasons := make([]string, end-first)
	for day := first; day < end; day++ {
		facts := t.days[daily.SiteDay{Site: site, Day: day}]
		switch {
		case day < firstCounted:
			reasons[day-first] = GapCounting
		case !facts.hasDetections && !wasMonitoring[day-first]:
			reasons[day-first] = GapUnmonitored
		// A day that is cut short is counted from its alerts, which expire before the totals do.
		case day == daily.DayOf(t.Until) && day.Start().Before(t.RetentionStart()):
			reasons[day-first] = GapLost
		case facts.lacksGroups:
			reasons[day-first] = GapGroups
		}
	}
	for _, loss := range losses {
		if loss.Site != "" && loss.Site != site {
			continue
		}
		for day := max(first, loss.First); day < min(end, loss.Last+1); day++ {
			reasons[day-first] = GapLost
		}
	}
	return reasons, nil
}

// eachRun visits the ranges of days that have the same value, unless that is zero. values begins at the day first.
func eachRun[T comparable](values []T, first daily.Day, visit func(value T, first, last daily.Day)) {
	var zero T
	start := 0
	for i, value := range values {
		if i+1 < len(values) && values[i+1] == value {
			continue
		}
		if value != zero {
			visit(value, first+daily.Day(start), first+daily.Day(i))
		}
		start = i + 1
	}
}

func listGaps(sitesByGap map[gapKey][]string, siteCount int) (gaps []Gap) {
	rank := func(key gapKey) int { return min(siteCount-len(sitesByGap[key]), 1) }
	keys := slices.SortedFunc(maps.Keys(sitesByGap), func(a, b gapKey) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.last-b.first, a.last-a.first),
			cmp.Compare(a.first, b.first), cmp.Compare(a.reason, b.reason))
	})
	for _, key := range keys {
		gap := Gap{Reason: key.reason, Dates: Dates{From: key.first.String(), To: key.last.String()}}
		if len(sitesByGap[key]) < siteCount {
			gap.Sites = sitesByGap[key]
		}
		gaps = append(gaps, gap)
	}
	return ShortenGaps(gaps, gapsMax)
}

// ShortenGaps keeps the first gaps, and sums up those beyond limit in one for each reason.
func ShortenGaps(gaps []Gap, limit int) []Gap {
	if len(gaps) <= limit {
		return gaps
	}
	var sums []Gap
	for _, gap := range gaps[limit:] {
		i := slices.IndexFunc(sums, func(sum Gap) bool { return sum.Reason == gap.Reason })
		if i < 0 {
			sums = append(sums, gap)
			continue
		}
		sum := &sums[i]
		sum.Scattered = true
		sum.Dates = Dates{From: min(sum.From, gap.From), To: max(sum.To, gap.To)}
		if sum.Sites == nil || gap.Sites == nil {
			sum.Sites = nil
		} else {
			sum.Sites = slices.Compact(slices.Sorted(slices.Values(slices.Concat(sum.Sites, gap.Sites))))
		}
	}
	return slices.Concat(gaps[:limit], sums)
}
