package campaign

import (
	"cmp"
	"maps"
	"slices"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/compromise/fact"
)

// Find returns the campaigns, the widest first. It takes over the slices of e.
//
// The remaining hosts with the same malware family form campaigns of their own. A family never joins two intrusions,
// because unrelated intruders use the same tools.
func Find(e Evidence) []Campaign {
	g := newGraph(e)
	isWanted := func(h *hostNode) bool { return h.isWanted }
	var groups []*group
	var local []Campaign
	for _, h := range g.hosts {
		isConnected := len(h.rareFacts)+len(h.victims)+len(h.attackers) > 0
		if !h.IsSerious || h.IsExcluded || h.isVisited || !isConnected && !h.isWanted {
			continue
		}
		switch found := collectConnected(h); {
		case found.spansSites(), found.isOutbreak():
			for _, member := range slices.Concat(found.members, found.omitted) {
				member.isMember = true
			}
			groups = append(groups, found)
		case slices.ContainsFunc(found.members, isWanted):
			local = append(local, g.describe(found)) // grouping by family changes the links
		}
	}
	groups = append(groups, g.groupByFamily()...)
	slices.SortStableFunc(groups, func(a, b *group) int {
		return cmp.Or(len(b.hostsBySite)-len(a.hostsBySite), len(b.members)-len(a.members))
	})
	campaigns := make([]Campaign, 0, len(groups))
	for _, found := range groups {
		campaigns = append(campaigns, g.describe(found))
	}
	for _, c := range local {
		isLeftOut := func(id string) bool {
			return c.HasHost(id) && !slices.ContainsFunc(campaigns, func(other Campaign) bool { return other.HasHost(id) })
		}
		if slices.ContainsFunc(e.Wanted, isLeftOut) {
			campaigns = append(campaigns, c)
		}
	}
	return campaigns
}

// group holds the hosts of a possible campaign, its root first.
type group struct {
	members, omitted []*hostNode
	hostsBySite      map[identity.Site]int
}

func newGroup(root *hostNode) *group {
	root.isVisited = true
	root.parent = nil
	return &group{members: []*hostNode{root}, hostsBySite: map[identity.Site]int{root.Site: 1}}
}

func (g *group) spansSites() bool { return len(g.hostsBySite) > 1 }

func (g *group) isOutbreak() bool {
	return slices.ContainsFunc(g.members, func(h *hostNode) bool {
		return slices.ContainsFunc(h.rareFacts, func(f *factNode) bool { return f.prevalence.IsOutbreak })
	})
}

func (g *group) add(h, parent *hostNode, link Link) {
	h.isVisited = true
	if g.hostsBySite[h.Site] == maxHostsPerSite {
		g.omitted = append(g.omitted, h)
		return
	}
	h.parent = parent
	h.link = link
	g.hostsBySite[h.Site]++
	g.members = append(g.members, h)
}

// collectConnected returns the hosts that are connected with root. Attacks are followed before facts, because they show
// the direction in which an intrusion spread.
func collectConnected(root *hostNode) *group {
	g := newGroup(root)
	join := func(h, parent *hostNode, link Link) {
		if !h.isVisited && !h.IsExcluded {
			g.add(h, parent, link)
		}
	}
	followed := 0
	followAttacks := func() {
		for ; followed < len(g.members); followed++ {
			h := g.members[followed]
			for _, victim := range h.victims {
				join(victim, h, Link{Kind: Victim})
			}
			for _, attacker := range h.attackers {
				join(attacker, h, Link{Kind: Attacker})
			}
		}
	}
	followAttacks()
	for i := 0; i < len(g.members); i++ {
		h := g.members[i]
		for _, f := range h.rareFacts {
			if f.isVisited {
				continue
			}
			f.isVisited = true
			for _, other := range f.hosts {
				join(other, h, Link{Kind: SameFact, Fact: cmp.Or(other.ownKeys[f], f.key)})
				followAttacks()
			}
		}
	}
	return g
}

func (g *graph) groupByFamily() (groups []*group) {
	byFamily := map[string]*group{}
	for _, h := range g.hosts {
		if h.isMember || h.Family == "" || !h.isOpenAndSerious() {
			continue
		}
		if found := byFamily[h.Family]; found != nil {
			found.add(h, found.members[0], Link{Kind: SameFamily})
		} else {
			byFamily[h.Family] = newGroup(h)
			groups = append(groups, byFamily[h.Family])
		}
	}
	return slices.DeleteFunc(groups, func(found *group) bool { return !found.spansSites() })
}

func (g *graph) describe(found *group) Campaign {
	c := Campaign{Root: found.members[0].Host, IsOutbreak: found.isOutbreak()}
	for _, h := range found.omitted {
		c.Omitted = append(c.Omitted, h.Host)
	}
	c.Facts, c.OmittedFacts = g.collectFacts(found.members)
	c.Pending = g.collectSites(c.Facts, func(p *fact.Prevalence) []identity.Site { return p.Pending })
	c.Unsearched = g.collectSites(c.Facts, func(p *fact.Prevalence) []identity.Site { return slices.Concat(p.NotSearched, p.Partial) })
	c.IsLowerBound = slices.ContainsFunc(c.Facts, func(f SharedFact) bool {
		return f.Rarity == Rare && g.facts[f.Key].prevalence.IsLowerBound
	})
	slices.SortFunc(found.members, func(a, b *hostNode) int { return cmp.Or(a.First.Compare(b.First), compareIdentities(a.Host, b.Host)) })
	positions := make(map[*hostNode]int, len(found.members))
	for i, h := range found.members {
		positions[h] = i
	}
	for _, h := range found.members {
		member := Member{Host: h.Host}
		if h.parent != nil {
			h.link.From = positions[h.parent]
			member.Link = &h.link
		}
		c.Members = append(c.Members, member)
	}
	return c
}

// collectFacts returns the facts of the serious members: the rare ones first, and then those of the most hosts.
func (g *graph) collectFacts(members []*hostNode) (kept []SharedFact, omitted int) {
	var all []*SharedFact
	byKey := map[fact.Key]*SharedFact{}
	hostCounts := map[fact.Key]int{}
	for _, h := range members {
		ownKeys := map[fact.Key]bool{}
		for _, f := range h.rareFacts {
			ownKeys[f.key] = true
		}
		for _, own := range slices.Concat(h.Facts, h.Controllers) {
			ownKeys[own.Key] = true
			if !h.IsSerious {
				continue
			}
			shared := byKey[own.Key]
			if shared == nil {
				shared = g.describeFact(h, own)
				byKey[own.Key] = shared
				all = append(all, shared)
			}
			if !slices.Contains(shared.ReportedBy, h.Site) {
				shared.ReportedBy = append(shared.ReportedBy, h.Site)
			}
		}
		for key := range ownKeys {
			hostCounts[key]++
		}
	}
	for _, f := range all {
		f.Hosts = hostCounts[f.Key]
	}
	order := []Rarity{Rare, Unknown, Common}
	slices.SortStableFunc(all, func(a, b *SharedFact) int {
		return cmp.Or(slices.Index(order, a.Rarity)-slices.Index(order, b.Rarity), len(b.ReportedBy)-len(a.ReportedBy), b.Hosts-a.Hosts)
	})
	factsBySite := map[identity.Site]int{}
	for _, f := range all {
		i := slices.IndexFunc(f.ReportedBy, func(site identity.Site) bool { return factsBySite[site] < maxFactsPerSite })
		if i >= 0 {
			factsBySite[f.ReportedBy[i]]++
			kept = append(kept, *f)
		}
	}
	return kept, len(all) - len(kept)
}

func (g *graph) describeFact(h *hostNode, own fact.Fact) *SharedFact {
	f := g.facts[own.Key]
	shared := &SharedFact{Key: own.Key, Role: own.Role, Detail: own.Detail, Rarity: f.rarity(), IsShared: f.prevalence.IsShared}
	// Only the search tells whether a web server with a name serves others too.
	hasName := slices.ContainsFunc(h.Facts, func(other fact.Fact) bool { return other.Kind == fact.Domain })
	if shared.Rarity == Rare && !f.isSearched && own.Kind == fact.Address && fact.IsWebPort(own.Detail) && hasName {
		shared.Rarity = Unknown
	}
	return shared
}

// collectSites returns the sites in scope that listSites names for any rare fact.
func (g *graph) collectSites(facts []SharedFact, listSites func(*fact.Prevalence) []identity.Site) []identity.Site {
	sites := map[identity.Site]bool{}
	for _, f := range facts {
		for _, site := range listSites(&g.facts[f.Key].prevalence) {
			if f.Rarity == Rare && g.IsInScope(site) {
				sites[site] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(sites))
}
