package assets

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/asset"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/paging"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/triage"
)

// How a row stands between the directory and what was found.
const (
	Known   = "known"   // registered and found
	Unseen  = "unseen"  // registered, and not found
	Shadow  = "shadow"  // not registered, and it serves others
	Unknown = "unknown" // not registered, and only a client
)

// Filter chooses rows. What is empty does not filter.
type Filter struct {
	Scope  triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	Text   string       `query:"q" maxLength:"256" doc:"words that must all occur: in the entry, addresses, names, ports (22/tcp) or software"`
	Only   string       `query:"only" enum:"exposed,targeted,unclaimed,shadow,unseen,important,cii,overdue,unapproved" doc:"targeted: has a weakness and open alerts; unclaimed: of no unit, or not registered"`
	Type   string       `query:"type" maxLength:"64"`
	Place  string       `query:"place" maxLength:"64"`
	System string       `query:"system" maxLength:"64"`
	Tag    string       `query:"tag" maxLength:"64"`
	Zone   string       `query:"zone" maxLength:"64"`
	Offset int          `query:"offset" minimum:"0"`
	Limit  int          `query:"limit" default:"100" minimum:"1" maximum:"1000"`
}

// Weak sums up the open vulnerabilities of a machine.
type Weak struct {
	Count int `json:"count"`
	Level int `json:"level" doc:"of the worst: 1 critical to 4 low"`
}

// Row is one asset.
type Row struct {
	Site       identity.Site      `json:"site"`
	IP         netip.Addr         `json:"ip"`
	Standing   string             `json:"standing" enum:"known,unseen,shadow,unknown"`
	Unit       string             `json:"unit,omitempty" doc:"its name; without an entry, whose network it stands in"`
	Overdue    bool               `json:"overdue,omitempty"`
	Unapproved bool               `json:"unapproved,omitempty" doc:"it was found at this site, which keeps the register admission, and has no record in force there"`
	Asset      *directory.Asset   `json:"asset,omitempty"`
	Twins      []*directory.Asset `json:"twins,omitempty" doc:"further entries that are this machine"`
	Machine    *asset.Machine     `json:"machine,omitempty"`
	Weak       Weak               `json:"weak,omitzero"`
	Attacked   bool               `json:"attacked,omitempty" doc:"it is the target of alerts of the last day that are not settled"`
}

// Listing is a page of rows, and figures about all that the filter chooses.
type Listing struct {
	Rows   []Row                        `json:"rows" doc:"the weak and attacked first, then by the worst weakness, site and address; unknown clients last"`
	Total  int                          `json:"total"`
	Counts map[string]int               `json:"counts" doc:"the total for each value of only, and for none (all)"`
	Groups map[string][]directory.Group `json:"groups" doc:"by type, place, system, tag and zone, the largest first"`
}

// entriesOf appends the entries of the directory that are a machine.
func (b *Service) entriesOf(site identity.Site, m *asset.Machine, v *directory.View, list []*directory.Asset) []*directory.Asset {
	for _, a := range m.Addresses {
		if entry := v.AssetAt(a); entry != nil {
			list = append(list, entry)
		}
	}
	for i := len(m.History) - 1; i >= 0 && len(list) == 0; i-- {
		if t := &m.History[i]; t.What == asset.Moved {
			if left, err := netip.ParseAddr(t.From); err == nil && v.AssetAt(left) != nil && b.At(site, left) == nil {
				list = append(list, v.AssetAt(left))
			}
		}
	}
	return list
}

func rowOf(site identity.Site, m *asset.Machine, entries []*directory.Asset, v *directory.View, now time.Time) Row {
	r := Row{Site: site, Machine: m, Standing: Unknown}
	if len(entries) > 0 {
		r.Asset, r.Twins, r.Standing = entries[0], slices.Clone(entries[1:]), Known
		r.Unit, r.Overdue = v.UnitName(r.Asset.Unit), r.Asset.Overdue(now)
	}
	if m == nil {
		r.IP, _ = netip.ParseAddr(r.Asset.IP) // checked when it was entered
		r.Standing = Unseen
	} else if r.IP = m.Addr(); r.Asset == nil && len(m.Services) > 0 {
		r.Standing = Shadow
	}
	return r
}

// rows shows every asset of a site once. The row is yield's only until it returns.
func (b *Service) rows(site identity.Site, v *directory.View, yield func(*Row)) {
	var row Row
	var entries []*directory.Asset
	joined, now := make(map[*directory.Asset]bool, len(v.Assets)), time.Now()
	for _, m := range b.Machines(site) {
		entries = b.entriesOf(site, m, v, entries[:0])
		for _, e := range entries {
			joined[e] = true
		}
		row = rowOf(site, m, entries, v, now)
		yield(&row)
	}
	for i, e := range v.Assets {
		if !joined[e] {
			row = rowOf(site, nil, v.Assets[i:i+1], v, now)
			yield(&row)
		}
	}
}

// views returns the directory, empty if need be, of each site in a scope of which anything is known.
func (b *Service) views(scope triage.Scope) (map[identity.Site]*directory.View, error) {
	views, err := b.cfg.Directory.Views()
	if err = errors.Join(err, b.load()); err != nil {
		return nil, err
	}
	b.mu.RLock()
	for site := range b.sites {
		if views[site] == nil && b.cfg.Tree.Above(b.cfg.Site, site) {
			views[site] = &directory.View{}
		}
	}
	b.mu.RUnlock()
	top, alone := scope.Site()
	maps.DeleteFunc(views, func(site identity.Site, _ *directory.View) bool {
		return top != "" && site != top && (alone || !b.cfg.Tree.Contains(top, site))
	})
	return views, nil
}

// targets says at which addresses of which sites unsettled alerts are aimed.
func (b *Service) targets(ctx context.Context, scope triage.Scope) (map[identity.Site]map[netip.Addr]bool, error) {
	found, err := b.cfg.Alerts(ctx, triage.Filter{Scope: scope, States: []string{"open", "taken", "handed"}, Limit: 10_000})
	all := map[identity.Site]map[netip.Addr]bool{}
	for _, g := range found.Groups {
		_, victim := g.Parties()
		if a, err := netip.ParseAddr(victim); err == nil && g.Source != "" {
			if all[g.Origin] == nil {
				all[g.Origin] = map[netip.Addr]bool{}
			}
			all[g.Origin][a] = true
		}
	}
	return all, err
}

// judge adds to a row what threatens it.
func (b *Service) judge(r *Row, targets map[netip.Addr]bool) {
	addresses := []netip.Addr{r.IP}
	if r.Machine != nil {
		addresses = r.Machine.Addresses
	}
	for _, a := range addresses {
		r.Attacked = r.Attacked || targets[a]
		if b.cfg.Weaknesses == nil {
			continue
		}
		if count, level := b.cfg.Weaknesses(r.Site, a); count > 0 {
			r.Weak = Weak{Count: r.Weak.Count + count, Level: min(cmp.Or(r.Weak.Level, level), level)}
		}
	}
}

// Search looks through the assets of this site and of those below. Weaknesses and attacks are told only to who may know of threats.
func (b *Service) Search(ctx context.Context, f Filter, threats bool) (Listing, error) {
	views, err := b.views(f.Scope)
	var targets map[identity.Site]map[netip.Addr]bool
	if err == nil && threats {
		targets, err = b.targets(ctx, f.Scope)
	}
	if err != nil {
		return Listing{}, err
	}
	admitted, err := b.admissions(ctx)
	if err != nil {
		return Listing{}, err
	}
	s := newSieve(f)
	for site, v := range views {
		attacked := targets[site]
		b.rows(site, v, func(r *Row) {
			if threats {
				b.judge(r, attacked)
			}
			r.Unapproved = site == b.cfg.Site && admitted.refuse(r.Machine)
			s.offer(r)
		})
	}
	out := s.listing()
	for i := range out.Rows {
		if r := &out.Rows[i]; r.Asset == nil {
			r.Unit = views[r.Site].UnitName(views[r.Site].UnitAt(r.IP))
		}
	}
	return out, nil
}

// Names of what a Listing counts and groups by. Never written.
var (
	selections = [...]string{"all", "exposed", "targeted", "unclaimed", Shadow, Unseen, "important", "cii", "overdue", "unapproved"}
	groupings  = [...]string{"type", "place", "system", "zone", "tag"}
)

func (r *Row) targeted() bool { return r.Attacked && r.Weak.Count > 0 }

// sieve counts the rows it is offered, and keeps the first of those that its filter chooses without sorting them all.
type sieve struct {
	Filter
	only   int
	words  []string
	text   []byte
	counts [len(selections)]int
	groups [len(groupings)]map[string]int
	kept   []Row
	last   *Row // of the page, once it has run over
}

func newSieve(f Filter) *sieve {
	f.Limit = max(f.Limit, 1)
	s := &sieve{Filter: f, only: max(slices.Index(selections[:], f.Only), 0), words: strings.Fields(strings.ToLower(f.Text))}
	for i := range s.groups {
		s.groups[i] = map[string]int{}
	}
	return s
}

func (s *sieve) offer(r *Row) {
	a, m := r.Asset, r.Machine
	if a == nil {
		a = &directory.Asset{Importance: directory.General}
	}
	if m == nil {
		m = &asset.Machine{}
	}
	values := [...]string{a.Type, a.Place, a.System, m.Zone}
	for i, want := range [...]string{s.Type, s.Place, s.System, s.Zone} {
		if want != "" && want != values[i] {
			return
		}
	}
	if s.Tag != "" && !slices.Contains(a.Tags, s.Tag) || len(s.words) > 0 && !s.finds(r) {
		return
	}
	among := [len(selections)]bool{true, m.Exposed(), r.targeted(), r.Unit == "", r.Standing == Shadow, r.Standing == Unseen, a.Importance != directory.General, a.CII, r.Overdue, r.Unapproved}
	for i, is := range among {
		if is {
			s.counts[i]++
		}
	}
	if !among[s.only] {
		return
	}
	for i, v := range values {
		if v != "" {
			s.groups[i][v]++
		}
	}
	for _, tag := range a.Tags {
		s.groups[len(values)][tag]++
	}
	if s.last == nil || byUrgency(r, s.last) < 0 {
		s.kept = append(s.kept, *r)
		if len(s.kept)/2 > paging.End(s.Offset, s.Limit) {
			s.cut()
		}
	}
}

func (s *sieve) write(texts ...string) {
	for _, text := range texts {
		s.text = append(append(s.text, text...), ' ')
	}
}

func (s *sieve) finds(r *Row) bool {
	s.text = s.text[:0]
	if a := r.Asset; a != nil {
		s.write(a.Name, a.Type, a.IP, a.System, a.Place, a.Owner, r.Unit)
		s.write(a.Tags...)
	}
	for _, a := range r.Twins {
		s.write(a.Name, a.System)
	}
	if m := r.Machine; m != nil {
		s.write(m.OS)
		s.write(m.Names...)
		s.write(m.Marks...)
		for _, a := range m.Addresses {
			s.text = append(a.AppendTo(s.text), ' ')
		}
		for i := range m.Services {
			p := &m.Services[i]
			s.text = append(strconv.AppendUint(s.text, uint64(p.Port), 10), '/')
			s.write(p.Transport, p.Protocol, p.Product, p.Version)
		}
	}
	text := strings.ToLower(string(s.text))
	return !slices.ContainsFunc(s.words, func(w string) bool { return !strings.Contains(text, w) })
}

func (r *Row) urgency() int {
	const sound = 5
	switch {
	case r.targeted():
		return r.Weak.Level - sound
	case r.Weak.Count > 0:
		return r.Weak.Level
	case r.Standing == Unknown: // desktops by the thousand
		return sound + 1
	}
	return sound
}

func byUrgency(a, b *Row) int {
	return cmp.Or(a.urgency()-b.urgency(), strings.Compare(string(a.Site), string(b.Site)), a.IP.Compare(b.IP))
}

func (s *sieve) cut() {
	slices.SortFunc(s.kept, func(a, b Row) int { return byUrgency(&a, &b) })
	if end := paging.End(s.Offset, s.Limit); len(s.kept) > end {
		s.kept, s.last = s.kept[:end], new(s.kept[end-1])
	}
}

func (s *sieve) listing() Listing {
	s.cut()
	page, _ := paging.Slice(s.kept, s.Offset, s.Limit)
	out := Listing{Rows: append([]Row{}, page...), Total: s.counts[s.only], Counts: map[string]int{}, Groups: map[string][]directory.Group{}}
	for i, name := range selections {
		out.Counts[name] = s.counts[i]
	}
	for i, name := range groupings {
		out.Groups[name] = directory.Largest(s.groups[i])
	}
	return out
}
