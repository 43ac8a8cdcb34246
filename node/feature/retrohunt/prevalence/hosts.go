package prevalence

import (
	"cmp"
	"context"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
)

// maxFirsts is enough to tell whether usualHosts had a fact before a time, even if some of them have a verdict.
const maxFirsts = 2 * usualHosts

// SiteResult describes the hosts of one site that have a fact.
type SiteResult struct {
	Hosts        int       `json:"hosts"`
	EarlyHosts   int       `json:"early_hosts,omitempty"` // they had it longAgo
	IsLowerBound bool      `json:"lower_bound,omitempty"`
	First        time.Time `json:"first"`
	// Firsts holds the times at which the earliest maxFirsts hosts got the fact.
	Firsts []time.Time `json:"firsts,omitempty"`
	// Matches omits the hosts that have reached an address by a name that is a fact of its own.
	Matches []fact.HostMatch `json:"matches,omitempty"`
	HasMore bool             `json:"more,omitempty"` // Matches has only the earliest
}

// Request describes one search for facts.
type Request struct {
	past.Request
	// Addresses may lack any of the keys.
	Addresses map[fact.Key]Address
	// MaxMatches limits the hosts that are named for each site. The default is maxMatchesPerSite.
	MaxMatches int
}

// Result is the outcome of a search for one fact.
type Result struct {
	Found map[identity.Site]SiteResult
	// Cover says how far a site was searched.
	Cover func(identity.Site) past.Coverage
	// For an address, Server adds to that of the request. OtherNames are those for which it is shared.
	Server     watch.Server
	OtherNames []string
}

// Search finds the hosts that have the facts. It also returns the number of months that it has read.
func Search(ctx context.Context, query past.QueryFunc, request Request) (results map[fact.Key]*Result, windows int) {
	searched := past.Search(ctx, query, request.Request)
	results = map[fact.Key]*Result{}
	for _, key := range request.Keys {
		result := &Result{Found: map[identity.Site]SiteResult{}}
		result.Cover = func(site identity.Site) past.Coverage { return searched.Cover(site, key) }
		sets := searched.Hosts[key]
		names := newNaming(key, request.Addresses[key], sets)
		if names != nil {
			result.OtherNames = names.findOtherNames(sets)
			result.Server = names.Server
		}
		// A notice's address has the hosts that its record lists, whatever they have asked for.
		if names != nil && names.IgnoresNames {
			names = nil
		}
		for site, set := range sets {
			if found := summarizeHosts(site, set, names, cmp.Or(request.MaxMatches, maxMatchesPerSite)); found.Hosts > 0 {
				result.Found[site] = found
			}
		}
		results[key] = result
	}
	return results, searched.Windows
}

// countHosts returns the least number of machines behind a list. Traffic shows a machine's address, and its logs may
// show only its name.
func countHosts(hosts []fact.HostMatch) int {
	var addresses, names int
	for _, h := range hosts {
		if h.Address != "" {
			addresses++
		}
		if h.Name != "" {
			names++
		}
	}
	return max(addresses, names)
}

func summarizeHosts(site identity.Site, s *past.HostSet, names *naming, maxMatches int) SiteResult {
	hosts := s.ListHosts(site, names.keepCounted)
	if len(hosts) == 0 {
		return SiteResult{}
	}
	earlyUntil := time.Now().Add(-longAgo)
	early, _ := slices.BinarySearchFunc(hosts, earlyUntil, func(h fact.HostMatch, t time.Time) int { return h.First.Compare(t) })
	result := SiteResult{
		Hosts: countHosts(hosts), EarlyHosts: countHosts(hosts[:early]), IsLowerBound: s.IsLowerBound, First: hosts[0].First,
	}
	for i := range hosts {
		if len(result.Firsts) < min(maxFirsts, countHosts(hosts[:min(i+1, 2*maxFirsts)])) {
			result.Firsts = append(result.Firsts, hosts[i].First)
		}
	}
	result.Matches = s.ListHosts(site, names.keepMatching)
	result.keepEarliest(maxMatches)
	return result
}

func (r *SiteResult) keepEarliest(count int) {
	if len(r.Matches) > count {
		r.Matches = slices.Clone(r.Matches[:count])
		r.HasMore = true
	}
}

// countBefore returns the number of hosts that had the fact before a time.
func (r *SiteResult) countBefore(until time.Time) int {
	count, _ := slices.BinarySearchFunc(r.Firsts, until, time.Time.Compare)
	isBeyondFirsts := count == maxFirsts || len(r.Firsts) == 0 && r.First.Before(until) // release 0.6.0 stored no Firsts
	if isBeyondFirsts {
		return r.Hosts
	}
	return count
}

// addMatches returns the result with further hosts, which the site has found by its watch.
func (r SiteResult) addMatches(matches []fact.HostMatch) SiteResult {
	addresses, names := map[string]bool{}, map[string]bool{}
	isNew := func(m fact.HostMatch) bool {
		isKnown := m.Address != "" && addresses[m.Address] || m.Name != "" && names[m.Name]
		addresses[m.Address], names[m.Name] = true, true
		return !isKnown
	}
	for _, m := range r.Matches {
		isNew(m)
	}
	added := slices.DeleteFunc(slices.Clone(matches), func(m fact.HostMatch) bool { return !isNew(m) })
	all := slices.SortedFunc(slices.Values(slices.Concat(r.Matches, added)), past.CompareMatches)
	if len(added) == 0 || r.HasMore && countHosts(all) <= r.Hosts {
		return r
	}
	if r.Hosts == 0 { // the hosts of a watch never make a fact usual
		r.First = all[0].First
		r.Firsts = []time.Time{r.First}
	}
	r.Hosts = max(r.Hosts, countHosts(all))
	r.Matches = all
	r.keepEarliest(maxMatchesPerSite)
	return r
}
