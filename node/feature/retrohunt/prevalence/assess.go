package prevalence

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
)

// These decide whether a fact is common. Only hosts without a verdict count, and only if they had it before the intrusion.
const (
	// A fact is usual at a site if usualHosts have it, or fewUsualHosts that are a usualShare of all.
	usualHosts    = 10
	fewUsualHosts = 4
	usualShare    = 0.25
	// A fact is new at a site that was watched for minQuietTime before it appeared. It must be as old to be usual there.
	minQuietTime = 3 * day
	// The first host to be found need not be the first victim. Others may be firstVictimLead earlier, and more for a pool.
	firstVictimLead = 30 * time.Minute
	firstMinerLead  = day
	// maxOnsetAge keeps a county from turning the ordinary users of a server into victims by the date of its evidence.
	maxOnsetAge = day
	// A rare fact is an outbreak if outbreakHosts have it.
	outbreakHosts = 10

	// A fact is spread thinly if spreadHosts have it, at least two at a site, and they are a spreadShare of all.
	spreadHosts = 6
	spreadShare = 0.1
	// A fact has long been common if earlyHosts had it longAgo.
	earlyHosts = 10
	longAgo    = 21 * day
	// maxVotes is the most hosts that one site adds to these two sums, so that it cannot make a fact common alone.
	maxVotes = 3
)

// Entry is the stored state of the search for one fact. A stored entry is never modified.
type Entry struct {
	Key fact.Key `json:"key"`
	// The fact is charged to Source and Host. Host is empty for a notice.
	Source     identity.Site `json:"source"`
	Host       compromise.ID `json:"host,omitempty"`
	AdmittedAt time.Time     `json:"admitted_at"`

	// Rounds counts the searches since the last reason for one.
	Rounds     int                          `json:"rounds"`
	SearchedAt time.Time                    `json:"searched_at,omitzero"`
	Found      map[identity.Site]SiteResult `json:"found,omitempty"`
	Gaps       map[identity.Site]past.Gap   `json:"gaps,omitempty"`

	Baseline watch.Baseline `json:"baseline,omitzero"`
	// These describe an address. OtherNames are some for which hosts without a verdict have asked it.
	Server     watch.Server `json:"server,omitzero"`
	OtherNames []string     `json:"other_names,omitempty"`

	// Reporters counts the compromised hosts that have the fact.
	Reporters  map[identity.Site]int `json:"reporters,omitempty"`
	Prevalence fact.Prevalence       `json:"prevalence"`
	// IsDelivered is set once the leads and the prevalence have been sent.
	IsDelivered bool `json:"delivered,omitempty"`
}

func (e *Entry) hasResult() bool { return !e.SearchedAt.IsZero() || e.Prevalence.Exclusion != "" }

// lacksOlder reports whether any site has been searched only for its last 30 days, and holds more.
func (e *Entry) lacksOlder() bool {
	return slices.Contains(slices.Collect(maps.Values(e.Gaps)), past.Older)
}

func (e *Entry) clone() *Entry {
	c := *e
	c.Found = map[identity.Site]SiteResult{}
	c.Gaps = map[identity.Site]past.Gap{}
	maps.Copy(c.Found, e.Found)
	maps.Copy(c.Gaps, e.Gaps)
	return &c
}

// addResult takes the answer of one site. It keeps an earlier answer with more hosts, whose events may have expired.
func (e *Entry) addResult(site identity.Site, result *Result, canBeAsked bool) {
	switch coverage := result.Cover(site); {
	case !canBeAsked || coverage.Err != nil:
		e.Gaps[site] = past.NotSearched
	case coverage.Gap != "":
		e.Gaps[site] = coverage.Gap
	default:
		delete(e.Gaps, site)
	}
	if found, ok := result.Found[site]; ok && found.Hosts >= e.Found[site].Hosts {
		e.Found[site] = found
	}
}

// addNames takes what a search has found out about an address.
func (e *Entry) addNames(result *Result) {
	e.Server = result.Server
	for _, name := range result.OtherNames {
		e.OtherNames = addName(e.OtherNames, name)
	}
}

// computeBaseline returns until when a host must have got a fact to be one of its ordinary users.
func (d *demand) computeBaseline(admittedAt time.Time) watch.Baseline {
	if len(d.reporters) == 0 { // a notice does not say when its intrusion began
		return watch.Baseline{Until: admittedAt.Add(-firstVictimLead).UTC()}
	}
	onset := admittedAt
	var lead time.Duration
	for _, r := range d.reporters {
		onset = timeutil.Earlier(onset, cmp.Or(r.fact.Time, onset))
		lead = max(lead, findLead(r.fact))
	}
	baseline := watch.Baseline{Until: timeutil.Later(onset, admittedAt.Add(-maxOnsetAge)).Add(-lead).UTC()}
	if lead < firstMinerLead {
		baseline.UntilIfNew = onset.Add(-minQuietTime).UTC()
	}
	return baseline
}

// findLead returns how long before a compromised host other victims may have got one of its facts.
func findLead(f fact.Fact) time.Duration {
	isWebsite := f.Kind == fact.Domain || f.Kind == fact.URL || f.Kind == fact.Address && (f.Detail == "" || fact.IsWebPort(f.Detail))
	switch {
	case f.Kind == fact.Address && f.Role == fact.MiningPool:
		return firstMinerLead
	case isWebsite && f.Role == "", f.Kind == fact.File: // nothing accuses it but its user
		return 0
	}
	return firstVictimLead
}

// countOrdinaryHosts returns the hosts without a verdict that had a fact before the intrusion.
func countOrdinaryHosts(found SiteResult, reporters int, baseline watch.Baseline, census Census) int {
	until := baseline.Until
	if !census.WatchedSince.IsZero() && found.First.Sub(census.WatchedSince) >= minQuietTime {
		until = baseline.UntilIfNew
	}
	return max(0, min(found.countBefore(until), found.Hosts-reporters))
}

func isUsualAtSite(ordinaryHosts int, census Census) bool {
	return ordinaryHosts >= usualHosts || ordinaryHosts >= fewUsualHosts && float64(ordinaryHosts) >= usualShare*float64(census.Hosts)
}

// FindSiteFunc returns the site of the host that another site's traffic shows under an address.
type FindSiteFunc func(seenAt identity.Site, address netip.Addr) identity.Site

// findOwnSite returns the site to which a host belongs. A host with a name has sent its logs to seenAt.
func findOwnSite(seenAt identity.Site, m fact.HostMatch, findSite FindSiteFunc) identity.Site {
	address, err := netip.ParseAddr(m.Address)
	if err != nil || m.Name != "" {
		return seenAt
	}
	return findSite(seenAt, address)
}

// dropDoubles returns the answers of the sites, in which a host that several tiers have seen counts once.
func (e *Entry) dropDoubles(findSite FindSiteFunc) map[identity.Site]SiteResult {
	type siteAddress struct {
		site    identity.Site
		address string
	}
	isListed := map[siteAddress]bool{}
	// A site also counts hosts whose addresses it does not list, such as a reporter that only a site above has seen.
	unlisted := map[identity.Site]int{}
	maps.Copy(unlisted, e.Reporters)
	for site, found := range e.Found {
		unlisted[site] = max(unlisted[site], found.Hosts)
		for _, m := range found.Matches {
			if m.Address != "" {
				isListed[siteAddress{site, m.Address}] = true
				unlisted[site]--
			}
		}
	}
	results := map[identity.Site]SiteResult{}
	for _, site := range slices.Sorted(maps.Keys(e.Found)) {
		result := e.Found[site]
		result.Matches = nil
		for _, m := range e.Found[site].Matches {
			owner := findOwnSite(site, m, findSite)
			host := siteAddress{owner, m.Address}
			switch {
			case owner == site:
			case isListed[host]:
				result.discountHost(m)
				continue
			case unlisted[owner] > 0:
				unlisted[owner]--
				result.discountHost(m)
			}
			isListed[host] = true
			result.Matches = append(result.Matches, m)
		}
		results[site] = result
	}
	return results
}

// discountHost takes a host out of the numbers of a result.
func (r *SiteResult) discountHost(m fact.HostMatch) {
	r.Hosts = max(0, r.Hosts-1)
	if time.Since(m.First) > longAgo {
		r.EarlyHosts = max(0, r.EarlyHosts-1)
	}
	// A full list stands for more hosts than it has.
	if i := slices.IndexFunc(r.Firsts, m.First.Equal); i >= 0 && r.Hosts < len(r.Firsts) {
		r.Firsts = slices.Delete(slices.Clone(r.Firsts), i, i+1)
	}
}

// assess computes the prevalence from the answers of the sites.
func (e *Entry) assess(sites []identity.Site, censuses map[identity.Site]Census, findSite FindSiteFunc) fact.Prevalence {
	results := e.dropDoubles(findSite)
	p := fact.Prevalence{TotalSites: len(sites), IsShared: e.Server.IsShared, Names: e.listNames()}
	var usualSites, spreadVotes, earlyVotes, victims int
	isCounted := true
	for _, site := range sites {
		found, census := results[site], censuses[site]
		hosts := max(found.Hosts, e.Reporters[site])
		p.TotalHosts += max(census.Hosts, hosts)
		switch e.Gaps[site] {
		case past.Pending, past.Older:
			p.Pending = append(p.Pending, site)
		case past.NotSearched:
			p.NotSearched = append(p.NotSearched, site)
		case past.Lost:
			p.Partial = append(p.Partial, site)
			fallthrough
		default:
			isCounted = isCounted && !census.At.IsZero()
		}
		if hosts == 0 {
			p.Matches = append(p.Matches, found.Matches...) // their own sites count them
			continue
		}
		p.Hosts += hosts
		p.Sites++
		p.IsLowerBound = p.IsLowerBound || found.IsLowerBound
		if found.Hosts > 0 && (p.FirstSeen.IsZero() || found.First.Before(p.FirstSeen)) {
			p.FirstSeen = found.First
		}
		ordinary := countOrdinaryHosts(found, e.Reporters[site], e.Baseline, census)
		if isUsualAtSite(ordinary, census) {
			usualSites++
		} else {
			p.Matches = append(p.Matches, found.Matches...)
			victims += hosts - ordinary
		}
		if ordinary > 1 {
			spreadVotes += min(ordinary, maxVotes)
		}
		earlyVotes += min(found.EarlyHosts, ordinary, maxVotes)
	}
	isUsual := usualSites > 1 || usualSites == 1 && p.Sites <= 2
	isSpread := spreadVotes >= spreadHosts && float64(spreadVotes) >= spreadShare*float64(p.TotalHosts)
	p.IsCommon = isUsual || isSpread || earlyVotes >= earlyHosts
	p.IsOutbreak = !p.IsCommon && victims >= outbreakHosts
	if p.IsCommon {
		p.Matches = nil
	}
	slices.SortFunc(p.Matches, past.CompareMatches)
	p.MissingSites = len(p.Pending) + len(p.NotSearched) + len(p.Partial)
	if !isCounted {
		p.TotalHosts = 0
	}
	return p
}

// listNames returns the names of an address that are searched as facts of their own.
func (e *Entry) listNames() []string {
	if e.Server.IsShared {
		return slices.Concat(e.Server.Names, e.Server.Claims)
	}
	return e.Server.Names
}

// dropSurplusMatches limits the hosts that an entry names. Each site finds the others of an outbreak itself.
func (e *Entry) dropSurplusMatches() {
	named := 0
	for _, found := range e.Found {
		named += len(found.Matches)
	}
	if named <= maxMatches {
		return
	}
	for site, found := range e.Found {
		found.keepEarliest(max(1, maxMatches/len(e.Found)))
		e.Found[site] = found
	}
}
