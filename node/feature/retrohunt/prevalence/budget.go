package prevalence

import (
	"cmp"
	"slices"
	"time"

	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/infra/limits"
	"fengsui/node/site/siteranges"
	"fengsui/node/soc/compromise"
)

const day = 24 * time.Hour

// The budget of the searches. The manual states these numbers.
const (
	// recentPeriod is searched first, and decides how many hosts a site has.
	recentPeriod = 30 * day

	// A search of the tree takes a batch of facts. After a burst, one month may be read for one batch in each batchInterval.
	// The older months leave half of the burst to new facts.
	batchSize     = 50
	batchBurst    = 30
	batchInterval = 15 * time.Second

	maxFactsPerHost      = 50
	maxDailyFactsPerSite = 250
	maxFactsPerSite      = 1000
	// MaxFacts limits the stored results.
	MaxFacts = watch.MaxItems

	maxMatchesPerSite = 50
	maxMatches        = 500

	// retention is how long the result for a closed host is kept.
	retention = 90 * day
)

// shares counts the facts that are charged to each host and county.
type shares struct {
	total               int
	byHost              map[compromise.ID]int
	byCounty, todayOnly map[string]int
}

func countShares(entries []*Entry, now time.Time) *shares {
	s := &shares{byHost: map[compromise.ID]int{}, byCounty: map[string]int{}, todayOnly: map[string]int{}}
	for _, e := range entries {
		s.charge(e, now)
	}
	return s
}

func (s *shares) charge(e *Entry, now time.Time) {
	if e.Host == "" { // notices have their own limit
		return
	}
	s.total++
	s.byHost[e.Host]++
	s.byCounty[siteranges.CountyOf(e.Source)]++
	if now.Sub(e.AdmittedAt) < day {
		s.todayOnly[siteranges.CountyOf(e.Source)]++
	}
}

func (s *shares) allows(h *compromise.HostFacts) bool {
	county := siteranges.CountyOf(h.Site)
	return s.total < MaxFacts-maxFactsOfNotices && s.byHost[h.ID] < maxFactsPerHost &&
		s.byCounty[county] < maxFactsPerSite && s.todayOnly[county] < maxDailyFactsPerSite
}

// chooseBatch takes the facts from all counties in turn.
func chooseBatch(due []*Entry) []*Entry {
	slices.SortFunc(due, func(a, b *Entry) int {
		return cmp.Or(a.SearchedAt.Compare(b.SearchedAt), a.AdmittedAt.Compare(b.AdmittedAt), compareKeys(a.Key, b.Key))
	})
	turns := map[*Entry]int{}
	taken := map[string]int{}
	for _, e := range due {
		turns[e] = taken[siteranges.CountyOf(e.Source)]
		taken[siteranges.CountyOf(e.Source)]++
	}
	slices.SortStableFunc(due, func(a, b *Entry) int { return cmp.Compare(turns[a], turns[b]) })
	return due[:min(len(due), batchSize)]
}

// ListLimits reports the stored results, and the facts that were not searched because a share was used up.
func (svc *Service) ListLimits() []limits.Fixed {
	return []limits.Fixed{
		{Name: "searches for traces of intrusions", Used: svc.cfg.Entries.Len(), Max: MaxFacts, Lost: svc.refused.Load()},
		svc.hits.describeLimit(),
	}
}
