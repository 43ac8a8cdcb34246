package prevalence

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
	"fengsui/node/storage/lwwstore"
)

const (
	// parentTimeout is how long a site waits for a result from above.
	parentTimeout = time.Minute
	// traceTimeout is how long an address waits for its events; see lacksEvents.
	traceTimeout = 10 * time.Second
	// maxResultAge is the age beyond which a further compromised host has its fact searched again.
	maxResultAge = time.Hour
)

// demand holds the reasons to search for one fact.
type demand struct {
	key       fact.Key
	reporters []reporter
	noticedAt time.Time // when the newest notice with it was entered
	// rank is its best position among the facts of a host, so that each host of a site gets its first facts searched.
	rank int
}

type reporter struct {
	host *compromise.HostFacts
	fact fact.Fact
}

func (d *demand) countReporters() map[identity.Site]int {
	counts := map[identity.Site]int{}
	for _, r := range d.reporters {
		counts[r.host.Site]++
	}
	return counts
}

// isActive reports whether a notice or an open host has the fact.
func (d *demand) isActive() bool {
	return d != nil && (!d.noticedAt.IsZero() || slices.ContainsFunc(d.reporters, func(r reporter) bool { return !r.host.State.IsClosed() }))
}

// lacksEvents reports whether only alerts name an address, although its hosts have logs or it is a web server. Their
// events may yet show its name, or that it belongs to a public service.
func (d *demand) lacksEvents() bool {
	isSettled := func(r reporter) bool {
		return r.fact.Event.Log != "" || r.host.Name == "" && !fact.IsWebPort(r.fact.Detail)
	}
	return d.key.Kind == fact.Address && d.noticedAt.IsZero() && !slices.ContainsFunc(d.reporters, isSettled)
}

// isPublic reports whether all hosts with the fact know it as a public service.
func (d *demand) isPublic() bool {
	return d.noticedAt.IsZero() && !slices.ContainsFunc(d.reporters, func(r reporter) bool { return !r.fact.IsPublic })
}

// listDemands returns the searchable facts of hosts and notices by their folded keys, except those searched above.
func (svc *Service) listDemands(hosts []compromise.HostFacts) (map[fact.Key]*demand, error) {
	demands := map[fact.Key]*demand{}
	addDemand := func(key fact.Key, rank int) *demand {
		d := demands[key.Fold()]
		if d == nil {
			d = &demand{key: key, rank: rank}
			demands[key.Fold()] = d
		}
		d.rank = min(d.rank, rank)
		return d
	}
	for i := range hosts {
		h := &hosts[i]
		if h.State == compromise.FalsePositive {
			continue
		}
		// The kinds take turns, so that thousands of files do not displace a server.
		taken := map[fact.Kind]int{}
		for _, f := range svc.listFacts(h) {
			if !isSearchable(f.Key) {
				continue
			}
			d := addDemand(f.Key, taken[f.Kind])
			taken[f.Kind]++
			if n := len(d.reporters); n == 0 || d.reporters[n-1].host != h {
				d.reporters = append(d.reporters, reporter{h, f})
			}
		}
	}
	notices, err := svc.listNotices()
	for _, notice := range notices {
		for _, key := range notice.Value.Keys {
			addDemand(key, 0).noticedAt = notice.Value.At
		}
	}
	maps.DeleteFunc(demands, func(key fact.Key, d *demand) bool {
		_, isSearchedAbove := svc.findReport(key)
		return isSearchedAbove && d.noticedAt.IsZero()
	})
	return demands, err
}

// listFacts returns the facts of a host, and the names for which the search has found it to ask the intruder's servers.
func (svc *Service) listFacts(h *compromise.HostFacts) []fact.Fact {
	facts := slices.Clip(h.Facts)
	for _, f := range h.Facts {
		if f.Kind != fact.Address {
			continue
		}
		p, _ := svc.Find(f.Key)
		for _, name := range p.Names {
			facts = append(facts, fact.Fact{Key: fact.Key{Kind: fact.Domain, Value: name}, Role: f.Role, Time: f.Time, IsPublic: f.IsPublic})
		}
	}
	return facts
}

// hasDomain reports whether a name is a fact of one of the hosts.
func (d *demand) hasDomain(name string) bool {
	isName := func(f fact.Fact) bool { return f.Kind == fact.Domain && f.Value == name }
	return slices.ContainsFunc(d.reporters, func(r reporter) bool { return slices.ContainsFunc(r.host.Facts, isName) })
}

// describeAddress returns what the hosts know about an address, in addition to its earlier searches.
func (d *demand) describeAddress(e *Entry) Address {
	address := Address{Server: e.Server, IsFact: d.hasDomain}
	address.IgnoresNames = len(d.reporters) == 0
	for _, r := range d.reporters {
		address.Port = cmp.Or(address.Port, r.fact.Detail)
		address.Reporters = append(address.Reporters, r.toMatch())
	}
	return address
}

func (r reporter) toMatch() fact.HostMatch {
	host := past.NewHost(r.host.Address, hostmap.FullName(r.host.Name))
	return fact.HostMatch{Site: r.host.Site, Address: host.Address, Name: host.Name, First: r.fact.Time}
}

func isSameHost(a, b fact.HostMatch) bool {
	if a.Name != "" && b.Name != "" {
		return a.Site == b.Site && hostmap.MayBeSameName(a.Name, b.Name)
	}
	return a.Site == b.Site && a.Address != "" && a.Address == b.Address
}

// findExclusion excludes a fact only if all who report it agree, so that one site cannot keep it from being searched.
func (d *demand) findExclusion(protection Protection) (exclusion fact.Exclusion) {
	if !d.noticedAt.IsZero() {
		return protection.findExclusion(fact.Fact{Key: d.key})
	}
	for _, r := range d.reporters {
		exclusion = protection.findExclusion(r.fact)
		if exclusion == "" {
			break
		}
	}
	return exclusion
}

// listUnadmitted returns the facts that need an entry now, in the order in which they get a share.
func (s *scheduler) listUnadmitted(demands map[fact.Key]*demand) (list []*demand) {
	waitingSince := map[fact.Key]time.Time{}
	for key, d := range demands {
		if d.isActive() && s.findEntry(key) == nil {
			waitingSince[key] = cmp.Or(s.waitingSince[key], time.Now())
			list = append(list, d)
		}
	}
	s.waitingSince = waitingSince
	list = slices.DeleteFunc(list, func(d *demand) bool { return d.lacksEvents() && time.Since(waitingSince[d.key.Fold()]) < traceTimeout })
	if len(list) > 0 && s.cfg.CanParentAsk() {
		list = slices.DeleteFunc(list, func(d *demand) bool {
			return d.noticedAt.IsZero() && time.Since(waitingSince[d.key.Fold()]) < parentTimeout
		})
	}
	slices.SortFunc(list, func(a, b *demand) int { return cmp.Or(cmp.Compare(a.rank, b.rank), compareKeys(a.key, b.key)) })
	return list
}

// admitFacts stores an entry for each new fact that fits into the share of a host that reports it.
func (s *scheduler) admitFacts(demands map[fact.Key]*demand) error {
	list := s.listUnadmitted(demands)
	if len(list) == 0 {
		return nil
	}
	now := time.Now()
	used := countShares(s.listEntries(), now)
	loadProtection := sync.OnceValue(s.cfg.LoadProtection)
	admitted := map[string]*Entry{}
	overBudget := map[fact.Key]bool{}
	for _, d := range list {
		e := &Entry{Key: d.key, Source: s.cfg.Site, AdmittedAt: now, Reporters: d.countReporters(), Baseline: d.computeBaseline(now)}
		if i := slices.IndexFunc(d.reporters, func(r reporter) bool { return used.allows(r.host) }); i >= 0 {
			e.Source = d.reporters[i].host.Site
			e.Host = d.reporters[i].host.ID
		} else if d.noticedAt.IsZero() {
			overBudget[d.key.Fold()] = true
			if !s.overBudget[d.key.Fold()] {
				s.refused.Add(1)
			}
			continue
		}
		e.setExclusion(d.findExclusion(loadProtection()))
		used.charge(e, now)
		admitted[s.buildStorageKey(d.key)] = e
	}
	s.mu.Lock()
	s.overBudget = overBudget
	s.mu.Unlock()
	return s.cfg.Entries.PutAll(admitted)
}

func (e *Entry) setExclusion(exclusion fact.Exclusion) {
	e.Prevalence = fact.Prevalence{Exclusion: exclusion, IsCommon: exclusion != ""}
}

// reviseEntries records changes in the hosts that report each fact, and deletes the entries that nobody needs.
func (s *scheduler) reviseEntries(demands map[fact.Key]*demand) error {
	var changed []fact.Key
	var expired []string
	for _, e := range s.listEntries() {
		d := demands[e.Key.Fold()]
		age := s.cfg.Now().Sub(e.AdmittedAt)
		switch {
		// An entry counts against its site's daily share even after the site has withdrawn the host.
		// It also knows the names of an address, whose leads may have to be withdrawn.
		case d == nil && (e.Host == "" || age > day && len(e.Prevalence.Names) == 0), !d.isActive() && age > retention:
			expired = append(expired, s.buildStorageKey(e.Key))
		case d == nil:
		case !maps.Equal(e.Reporters, d.countReporters()), d.isPublic() && e.Prevalence.Exclusion == "",
			!e.Baseline.Until.Equal(d.computeBaseline(e.AdmittedAt).Until):
			changed = append(changed, e.Key)
		}
	}
	if len(expired) > 0 {
		if err := s.cfg.Entries.Delete(expired...); err != nil {
			return err
		}
	}
	loadProtection := sync.OnceValue(s.cfg.LoadProtection)
	return s.updateEntries(changed, func(e *Entry) {
		d := demands[e.Key.Fold()]
		if len(e.Reporters) == 0 && len(d.reporters) > 0 { // the search for a notice did not tell names apart
			e.Rounds = 0
			clear(e.Found)
		}
		e.Reporters = d.countReporters()
		e.Baseline = d.computeBaseline(e.AdmittedAt)
		e.IsDelivered = false
		if e.Prevalence.Exclusion != "" || d.isPublic() {
			e.SearchedAt = time.Time{}
			e.Rounds = 0
			clear(e.Gaps)
			e.setExclusion(d.findExclusion(loadProtection()))
		}
		if time.Since(e.SearchedAt) > maxResultAge {
			e.Rounds = 0
		}
	})
}

// addFindingsOfSites adds to the entries what the watch has found since their searches: further hosts, and other names.
func (s *scheduler) addFindingsOfSites(demands map[fact.Key]*demand) error {
	entries := slices.DeleteFunc(s.listEntries(), func(e *Entry) bool { return e.SearchedAt.IsZero() || !demands[e.Key.Fold()].isActive() })
	if len(entries) == 0 {
		return nil
	}
	leads, err := s.cfg.ListLeads()
	if err != nil {
		return err
	}
	matches := map[fact.Key]map[identity.Site][]fact.HostMatch{}
	for i := range leads {
		l := &leads[i]
		if matches[l.Fact] == nil {
			matches[l.Fact] = map[identity.Site][]fact.HostMatch{}
		}
		host := past.NewHost(l.Address, l.Name)
		match := fact.HostMatch{Site: l.Site, Address: host.Address, Name: host.Name, First: l.First, Last: l.Last}
		matches[l.Fact][l.Site] = append(matches[l.Fact][l.Site], match)
	}
	isSharedAtSite := map[string]bool{}
	err = s.cfg.SharedAddresses.Each("", "", func(it lwwstore.Item[string]) bool {
		isSharedAtSite[it.Value] = true
		return true
	})
	if err != nil {
		return err
	}
	edit := func(e *Entry) {
		e.Server.IsShared = e.Key.Kind == fact.Address && (isSharedAtSite[e.Key.Value] || s.hasOtherUsers(e, demands[e.Key.Fold()]))
		if isWatchable(e) {
			for site, list := range matches[toPublicKey(e.Key)] {
				e.Found[site] = e.Found[site].addMatches(list)
			}
		}
	}
	changed := slices.DeleteFunc(entries, func(e *Entry) bool {
		edited := e.clone()
		edit(edited)
		isSame := func(a, b SiteResult) bool { return a.Hosts == b.Hosts && len(a.Matches) == len(b.Matches) }
		return edited.Server.IsShared == e.Server.IsShared && maps.EqualFunc(edited.Found, e.Found, isSame)
	})
	return s.updateEntries(listKeys(changed), edit)
}

// hasOtherUsers reports whether an address has a name that is common, or that no compromised host has asked for.
func (svc *Service) hasOtherUsers(e *Entry, d *demand) bool {
	isCommon := func(name string) bool {
		p, _ := svc.Find(fact.Key{Kind: fact.Domain, Value: name})
		return p.IsCommon
	}
	isForeign := func(name string) bool { return !d.hasDomain(name) }
	return slices.ContainsFunc(e.OtherNames, isForeign) || slices.ContainsFunc(e.Server.Names, isCommon)
}
