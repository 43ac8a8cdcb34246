package vulnmgmt

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/assets/lookup"
	"fengsui/node/infra/paging"
)

// None stands for the zone or system of hosts that have none.
const None = "-"

// Filter chooses vulnerabilities. What is empty does not filter.
type Filter struct {
	Scope  string `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	Text   string `query:"q" maxLength:"256" doc:"words that must all occur in number, title, component, tool, host, asset, system or unit"`
	Host   string `query:"host" maxLength:"255" doc:"an address, a network or a name"`
	Zone   string `query:"zone" maxLength:"256" doc:"- for none"`
	System string `query:"system" maxLength:"256" doc:"- for none"`
	State  string `query:"state" enum:"open,ticketed,accepted,false,mended,all" doc:"without it, those that wait: open or ticketed"`
	Only   string `query:"only" enum:"critical,high,medium,low,exploited,exposed,important,flaw,configuration,password"`
	By     string `query:"by" enum:"asset,zone,system" doc:"also count them by this"`
	Offset int    `query:"offset" minimum:"0" maximum:"10000" doc:"who wants more narrows the filter, or takes the table"`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000"`
}

// Listing is a page of vulnerabilities, and figures about all that the filter chooses.
type Listing struct {
	Rows    []Row          `json:"rows" doc:"the most urgent first"`
	Total   int            `json:"total"`
	Hosts   int            `json:"hosts"`
	Counts  map[string]int `json:"counts" doc:"the total for each value of state and of only, under the other filters"`
	Groups  []Group        `json:"groups,omitempty" doc:"the gravest first; they add up to the total"`
	Catalog bool           `json:"catalog" doc:"one is in force; without it nothing is known to be exploited, and no version is matched"`
}

// Group is the vulnerabilities of an asset, a zone or a system.
type Group struct {
	Value  string        `json:"value" doc:"empty: all beyond the first 200 groups"`
	Site   identity.Site `json:"site,omitempty" doc:"of an asset"`
	Name   string        `json:"name,omitempty" doc:"of an asset"`
	Hosts  int           `json:"hosts"`
	Levels [4]int        `json:"levels" doc:"critical first"`
}

const groupsMax = 200

var (
	kinds = []string{KindFlaw, KindConfiguration, KindPassword}
	// facets are the values of state and only, in the order of their bits.
	facets = slices.Concat([]string{"open", "ticketed", "accepted", "false", "mended", "critical", "high", "medium", "low", "exploited", "exposed", "important"}, kinds)
)

const (
	states   = 5 // the first of the facets
	anyState = 1<<states - 1
	waiting  = 0b11
)

// facet is the bit of a name; 0 for one that is none.
func facet(name string) uint16 {
	if i := slices.Index(facets, name); i >= 0 {
		return 1 << i
	}
	return 0
}

var facetOpen, facetExposed, facetImportant = facet("open"), facet("exposed"), facet("important")

// traits has a bit for each facet that is true of a vulnerability.
func (w *Ranked) traits() uint16 {
	state := facetOpen
	if w.State != Open {
		state = facet(string(w.State))
	}
	return state | w.facets | facetExposed*bit(w.Exposed) | facetImportant*bit(w.important)
}

// words has a bit for each word of a search. A vulnerability fits when no word is lacking in both its flaw and its host.
type words uint32

const (
	wordsMax         = 16
	unsearched words = 1 << wordsMax
)

// search is a Filter, ready to be held against a million.
type search struct {
	Filter
	words       []string
	network     netip.Prefix
	state, only uint16
}

func newSearch(f Filter) *search {
	s := &search{Filter: f, words: strings.Fields(strings.ToLower(f.Text)), state: cmp.Or(facet(f.State), waiting), only: cmp.Or(facet(f.Only), anyState)}
	s.words, s.Host = s.words[:min(len(s.words), wordsMax)], hostName(f.Host)
	s.network, _ = netip.ParsePrefix(f.Host) // what is no network contains nothing
	if f.State == "all" {
		s.state = anyState
	}
	return s
}

func (s *search) lacking(texts ...string) (bits words) {
	for i, word := range s.words {
		if !slices.ContainsFunc(texts, func(text string) bool { return len(text) >= len(word) && strings.Contains(strings.ToLower(text), word) }) {
			bits |= 1 << i
		}
	}
	return bits
}

// List returns a page. It looks at every vulnerability once, and sorts none.
func (r *Service) List(f Filter) (Listing, error) {
	g, err := r.Ranking(f.Scope)
	if err != nil {
		return Listing{}, err
	}
	out := Listing{Rows: []Row{}, Catalog: g.known.flaws > 0}
	s, first, byTraits, groups := newSearch(f), foremost{want: paging.End(f.Offset, f.Limit)}, make([]int, 1<<len(facets)), pivot{by: f.By, named: map[string]int{}}
	var a lookup.Asset
	for _, h := range g.Hosts {
		if len(h.items) == 0 || s.Host != "" && s.Host != h.Host && s.Host != h.name && !s.network.Contains(h.Addr) {
			continue
		}
		a = g.Estate.At(h.Site, h.Addr)
		label := a.Label()
		zone, system := cmp.Or(zoneOf(h, &a), None), cmp.Or(label.System, None)
		if cmp.Or(f.Zone, zone) != zone || cmp.Or(f.System, system) != system {
			continue
		}
		lacks, mine := s.lacking(h.Host, h.name, label.Name, label.System, label.Unit), Group{Value: h.Host, Site: h.Site, Name: label.Name}
		for w := range g.Of(h, &a) {
			if w.lacks == unsearched {
				w.lacks = s.lacking(w.Number, w.Alias, w.Title, w.TitleZH, w.Component, w.Tools)
			}
			if w.lacks&lacks != 0 {
				continue
			}
			traits := w.traits()
			if byTraits[traits]++; traits&s.state != 0 && traits&s.only != 0 {
				out.Total, mine.Hosts = out.Total+1, 1
				mine.Levels[w.level-1]++
				first.offer(&w)
			}
		}
		out.Hosts += mine.Hosts
		groups.add(mine, zone, system)
	}
	for _, w := range first.page(f.Offset, f.Limit) {
		out.Rows = append(out.Rows, g.Row(w))
	}
	out.Counts, out.Groups = s.count(byTraits), groups.gravest()
	return out, nil
}

func (s *search) count(byTraits []int) map[string]int {
	counts := map[string]int{}
	for i, name := range facets {
		others, sum := s.state, 0
		if i < states {
			others = s.only
		}
		for traits, n := range byTraits {
			if traits&(1<<i) != 0 && uint16(traits)&others != 0 {
				sum += n
			}
		}
		counts[name] = sum
	}
	return counts
}

// foremost keeps the most urgent of what it is offered, in the order of the offers where priorities are equal.
type foremost struct {
	want, held, floor int
	byPriority        [vuln.PriorityMax + 1][]Ranked
}

func (f *foremost) offer(w *Ranked) {
	priority := w.Priority
	if f.held >= f.want && priority <= f.floor {
		return
	}
	f.byPriority[priority], f.held = append(f.byPriority[priority], *w), f.held+1
	for ; f.floor < vuln.PriorityMax && f.held-len(f.byPriority[f.floor]) >= f.want; f.floor++ {
		f.held, f.byPriority[f.floor] = f.held-len(f.byPriority[f.floor]), nil
	}
}

func (f *foremost) page(offset, limit int) (page []Ranked) {
	place := 0
	for _, equals := range slices.Backward(f.byPriority[:]) {
		for i := range equals {
			if paging.Contains(place, offset, limit) {
				page = append(page, equals[i])
			}
			place++
		}
	}
	return page
}

type pivot struct {
	by     string
	groups []Group
	rest   Group
	named  map[string]int
}

func (p *pivot) add(host Group, zone, system string) {
	name := zone
	switch {
	case p.by == "" || host.Hosts == 0:
		return
	case p.by == "asset" && p.rest.Hosts > 0 && slices.Compare(host.Levels[:], p.groups[groupsMax-1].Levels[:]) <= 0:
		p.rest.add(&host)
		return
	case p.by == "asset":
		if p.groups = append(p.groups, host); len(p.groups) == 2*groupsMax {
			p.fold()
		}
		return
	case p.by == "system":
		name = system
	}
	if _, ok := p.named[name]; !ok {
		p.named[name], p.groups = len(p.groups), append(p.groups, Group{Value: name})
	}
	p.groups[p.named[name]].add(&host)
}

func (g *Group) add(more *Group) {
	g.Hosts += more.Hosts
	for i, n := range more.Levels {
		g.Levels[i] += n
	}
}

// fold adds all but the gravest groups to the rest.
func (p *pivot) fold() {
	slices.SortStableFunc(p.groups, func(a, b Group) int { return slices.Compare(b.Levels[:], a.Levels[:]) })
	for ; len(p.groups) > groupsMax; p.groups = p.groups[:len(p.groups)-1] {
		p.rest.add(&p.groups[len(p.groups)-1])
	}
}

func (p *pivot) gravest() []Group {
	if p.fold(); p.rest.Hosts > 0 {
		return append(p.groups, p.rest)
	}
	return p.groups
}
