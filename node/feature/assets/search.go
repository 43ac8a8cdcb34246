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

// Values of Row.Registration, which show whether an asset is registered and whether it was discovered.
const (
	StatusKnown   = "known"   // registered and found
	StatusUnseen  = "unseen"  // registered, and not found
	StatusShadow  = "shadow"  // not registered, and offers services
	StatusUnknown = "unknown" // not registered, and only a client
)

// Filter selects rows. Empty fields match everything.
type Filter struct {
	Scope triage.Scope `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	Text  string       `query:"q" maxLength:"256" doc:"words that must all occur: in the entry, addresses, names, ports (22/tcp) or software"`

	// Only selects one category. "targeted" assets have both a vulnerability and open alerts, "unclaimed" ones belong
	// to no unit or are not registered, and "cii" means critical information infrastructure. "exposed" assets have
	// served clients on the Internet, and "important" ones have a grade of importance above the lowest, General.
	Only string `query:"only" enum:"exposed,targeted,unclaimed,shadow,unseen,important,cii,overdue,unapproved" doc:"targeted: has a weakness and open alerts; unclaimed: of no unit, or not registered"`

	Type   string `query:"type" maxLength:"64"`
	Place  string `query:"place" maxLength:"64"`
	System string `query:"system" maxLength:"64"`
	Tag    string `query:"tag" maxLength:"64"`
	Zone   string `query:"zone" maxLength:"64"`
	Offset int    `query:"offset" minimum:"0"`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000"`
}

// VulnerabilitySummary summarizes the open vulnerabilities of a machine.
type VulnerabilitySummary struct {
	Count int `json:"count"`
	Level int `json:"level" doc:"of the worst: 1 critical to 4 low"`
}

// Row is one asset. Asset is its entry in the directory, which is the inventory that people maintain. Machine is the
// host as it was discovered on the network. One of the two may be nil.
type Row struct {
	Site         identity.Site `json:"site"`
	IP           netip.Addr    `json:"ip"`
	Registration string        `json:"standing" enum:"known,unseen,shadow,unknown"`
	// Unit is the name of the owning unit. For an unregistered machine, it is the unit whose network contains the
	// address.
	Unit string `json:"unit,omitempty" doc:"its name; without an entry, whose network it stands in"`
	// Overdue means that the directory entry has not been changed or reviewed for a month.
	Overdue bool `json:"overdue,omitempty"`
	// Unapproved means that this site keeps a list of the machines that are admitted to its network, and that the
	// machine has no valid record in that list.
	Unapproved bool `json:"unapproved,omitempty" doc:"it was found at this site, which keeps the register admission, and has no record in force there"` //nolint:lll // a tag cannot be wrapped

	Asset *directory.Asset `json:"asset,omitempty"`
	// OtherEntries holds any further directory entries that refer to the same machine.
	OtherEntries    []*directory.Asset   `json:"twins,omitempty" doc:"further entries that are this machine"`
	Machine         *asset.Machine       `json:"machine,omitempty"`
	Vulnerabilities VulnerabilitySummary `json:"weak,omitzero"`
	// Attacked means that the asset is the target of unresolved alerts from the last day.
	Attacked bool `json:"attacked,omitempty" doc:"it is the target of alerts of the last day that are not settled"`
}

// Listing is a page of rows, with statistics about all rows that match the filter.
type Listing struct {
	// Rows begins with the assets that are both vulnerable and attacked, and ends with the unknown clients. Within that
	// order it is sorted by worst vulnerability, site and address.
	Rows  []Row `json:"rows" doc:"the weak and attacked first, then by the worst weakness, site and address; unknown clients last"`
	Total int   `json:"total"`
	// Counts holds, for each possible value of Filter.Only, the number of rows that this value would select. The key
	// "all" holds the number for an empty Only.
	Counts map[string]int `json:"counts" doc:"the total for each value of only, and for none (all)"`
	// Groups counts the matching rows by type, place, system, tag and zone. Each list begins with its largest group.
	Groups map[string][]directory.Group `json:"groups" doc:"by type, place, system, tag and zone, the largest first"`
}

// entriesOf appends to list the directory entries that correspond to machine m.
func (svc *Service) entriesOf(
	site identity.Site, m *asset.Machine, v *directory.View, list []*directory.Asset,
) []*directory.Asset {
	for _, a := range m.Addresses {
		if entry := v.AssetAt(a); entry != nil {
			list = append(list, entry)
		}
	}
	// If no current address has an entry, use the entry of the latest former address that no other machine has taken.
	for i := len(m.History) - 1; i >= 0 && len(list) == 0; i-- {
		// A change of the kind Moved has the machine's former address in From.
		if change := &m.History[i]; change.What == asset.Moved {
			former, err := netip.ParseAddr(change.From)
			if err == nil && v.AssetAt(former) != nil && svc.MachineAt(site, former) == nil {
				list = append(list, v.AssetAt(former))
			}
		}
	}
	return list
}

func rowOf(site identity.Site, m *asset.Machine, entries []*directory.Asset, v *directory.View, now time.Time) Row {
	r := Row{Site: site, Machine: m, Registration: StatusUnknown}
	if len(entries) > 0 {
		r.Asset = entries[0]
		r.OtherEntries = slices.Clone(entries[1:])
		r.Registration = StatusKnown
		r.Unit = v.UnitName(r.Asset.Unit)
		r.Overdue = r.Asset.IsOverdue(now)
	}
	if m == nil {
		r.IP, _ = netip.ParseAddr(r.Asset.IP) // validated when it was registered
		r.Registration = StatusUnseen
		return r
	}
	r.IP = m.Addr()
	if r.Asset == nil && len(m.Services) > 0 {
		r.Registration = StatusShadow
	}
	return r
}

// eachRow calls yield once for every asset of a site. The row is valid only until yield returns.
func (svc *Service) eachRow(site identity.Site, v *directory.View, yield func(*Row)) {
	var row Row
	var entries []*directory.Asset
	discovered := make(map[*directory.Asset]bool, len(v.Assets))
	now := time.Now()
	for _, m := range svc.Machines(site) {
		entries = svc.entriesOf(site, m, v, entries[:0])
		for _, e := range entries {
			discovered[e] = true
		}
		row = rowOf(site, m, entries, v, now)
		yield(&row)
	}
	for i, e := range v.Assets {
		if !discovered[e] {
			row = rowOf(site, nil, v.Assets[i:i+1], v, now)
			yield(&row)
		}
	}
}

// views returns the directory of each known site in a scope. A site that has machines but no directory gets an empty
// one.
func (svc *Service) views(scope triage.Scope) (map[identity.Site]*directory.View, error) {
	views, err := svc.cfg.Directory.Views()
	if err = errors.Join(err, svc.load()); err != nil {
		return nil, err
	}
	svc.mu.RLock()
	for site := range svc.indexBySite {
		if views[site] == nil && svc.cfg.Tree.Above(svc.cfg.Site, site) {
			views[site] = &directory.View{}
		}
	}
	svc.mu.RUnlock()
	root, siteOnly := scope.Site()
	maps.DeleteFunc(views, func(site identity.Site, _ *directory.View) bool {
		inScope := root == "" || site == root || (!siteOnly && svc.cfg.Tree.Contains(root, site))
		return !inScope
	})
	return views, nil
}

// attackedAddresses returns, for each site, the addresses that unresolved alerts target.
func (svc *Service) attackedAddresses(
	ctx context.Context, scope triage.Scope,
) (map[identity.Site]map[netip.Addr]bool, error) {
	recent, err := svc.cfg.RecentAlerts(ctx, scope, time.Now().Add(-24*time.Hour))
	all := map[identity.Site]map[netip.Addr]bool{}
	for _, r := range recent {
		if state := r.Status.State; state == triage.StateDone || state == triage.StateFalsePositive {
			continue
		}
		g := r.Group
		_, victim := g.Parties()
		// An alert counts only if it has a source and its victim is an IP address.
		if a, err := netip.ParseAddr(victim); err == nil && g.Source != "" {
			if all[g.Origin] == nil {
				all[g.Origin] = map[netip.Addr]bool{}
			}
			all[g.Origin][a] = true
		}
	}
	return all, err
}

// addThreats adds an asset's vulnerabilities and attacks to its row.
func (svc *Service) addThreats(r *Row, targets map[netip.Addr]bool) {
	addresses := []netip.Addr{r.IP}
	if r.Machine != nil {
		addresses = r.Machine.Addresses
	}
	for _, a := range addresses {
		r.Attacked = r.Attacked || targets[a]
		if svc.cfg.Vulnerabilities == nil {
			continue
		}
		if count, level := svc.cfg.Vulnerabilities(r.Site, a); count > 0 {
			// The worst level is the lowest one. A level of 0 means that none has been recorded yet.
			r.Vulnerabilities = VulnerabilitySummary{
				Count: r.Vulnerabilities.Count + count,
				Level: min(cmp.Or(r.Vulnerabilities.Level, level), level),
			}
		}
	}
}

// HasAssets reports whether this site or one below has an asset. Unlike Search, it loads no machines, which takes
// seconds at a province.
func (svc *Service) HasAssets() (bool, error) {
	for _, collection := range []string{ownMachinesCollection, replicatedMachinesCollection} {
		if found, err := svc.cfg.Observations.HasItems(collection); found || err != nil {
			return found, err
		}
	}
	views, err := svc.cfg.Directory.Views()
	for _, view := range views {
		if len(view.Assets) > 0 {
			return true, nil
		}
	}
	return false, err
}

// Search lists the matching assets of this site and of the sites below. Vulnerabilities and attacks are included only
// if includeThreats is set, for callers with the right to see them.
func (svc *Service) Search(ctx context.Context, f Filter, includeThreats bool) (Listing, error) {
	views, err := svc.views(f.Scope)
	var targets map[identity.Site]map[netip.Addr]bool
	if err == nil && includeThreats {
		targets, err = svc.attackedAddresses(ctx, f.Scope)
	}
	if err != nil {
		return Listing{}, err
	}
	admitted, err := svc.admissions(ctx)
	if err != nil {
		return Listing{}, err
	}
	collector := newRowCollector(f)
	for site, v := range views {
		attacked := targets[site]
		svc.eachRow(site, v, func(r *Row) {
			if includeThreats {
				svc.addThreats(r, attacked)
			}
			r.Unapproved = site == svc.cfg.Site && admitted.isUnapproved(r.Machine)
			collector.add(r)
		})
	}
	out := collector.listing()
	for i := range out.Rows {
		if r := &out.Rows[i]; r.Asset == nil {
			r.Unit = views[r.Site].UnitName(views[r.Site].UnitAt(r.IP))
		}
	}
	return out, nil
}

// selections are the values of Filter.Only, and the keys of Listing.Counts. groupings are the keys of Listing.Groups.
// Both are read-only.
var (
	selections = [...]string{
		"all", "exposed", "targeted", "unclaimed", StatusShadow,
		StatusUnseen, "important", "cii", "overdue", "unapproved",
	}
	groupings = [...]string{"type", "place", "system", "zone", "tag"}
)

func (r *Row) isTargeted() bool { return r.Attacked && r.Vulnerabilities.Count > 0 }

// rowCollector counts rows, and keeps the most urgent ones that match its filter without sorting them all.
type rowCollector struct {
	Filter
	// selectionIndex is the index of Filter.Only in selections.
	selectionIndex int
	words          []string
	text           []byte
	counts         [len(selections)]int
	groups         [len(groupings)]map[string]int
	candidates     []Row
	cutoff         *Row // last row of the page so far; nil until truncate has dropped rows
}

func newRowCollector(f Filter) *rowCollector {
	f.Limit = max(f.Limit, 1)
	c := &rowCollector{
		Filter:         f,
		selectionIndex: max(slices.Index(selections[:], f.Only), 0),
		words:          strings.Fields(strings.ToLower(f.Text)),
	}
	for i := range c.groups {
		// Each grouping counts the rows by their value of one attribute.
		c.groups[i] = map[string]int{}
	}
	return c
}

func (c *rowCollector) add(r *Row) {
	a, m := r.Asset, r.Machine
	if a == nil {
		a = &directory.Asset{Importance: directory.General}
	}
	if m == nil {
		m = &asset.Machine{}
	}
	groupValues := [...]string{a.Type, a.Place, a.System, m.Zone}
	for i, want := range [...]string{c.Type, c.Place, c.System, c.Zone} {
		if want != "" && want != groupValues[i] {
			return
		}
	}
	if c.Tag != "" && !slices.Contains(a.Tags, c.Tag) {
		return
	}
	if len(c.words) > 0 && !c.matchesWords(r) {
		return
	}
	// The conditions are in the order of selections.
	inSelection := [len(selections)]bool{
		true,
		m.Exposed(),
		r.isTargeted(),
		r.Unit == "",
		r.Registration == StatusShadow,
		r.Registration == StatusUnseen,
		a.Importance != directory.General,
		a.CII,
		r.Overdue,
		r.Unapproved,
	}
	for i, selected := range inSelection {
		if selected {
			c.counts[i]++
		}
	}
	if !inSelection[c.selectionIndex] {
		return
	}
	for i, v := range groupValues {
		if v != "" {
			c.groups[i][v]++
		}
	}
	for _, tag := range a.Tags {
		// groupValues covers the first four groupings. The next one is "tag", of which a row can have several.
		c.groups[len(groupValues)][tag]++
	}
	// Keep the row if it may belong on the page. To save work, sort and trim the candidates only when there are about
	// twice as many as needed.
	if c.cutoff == nil || byUrgency(r, c.cutoff) < 0 {
		c.candidates = append(c.candidates, *r)
		// paging.End is the number of rows up to the end of the requested page.
		if len(c.candidates)/2 > paging.End(c.Offset, c.Limit) {
			c.truncate()
		}
	}
}

func (c *rowCollector) appendText(texts ...string) {
	for _, text := range texts {
		c.text = append(append(c.text, text...), ' ')
	}
}

// matchesWords reports whether every search word occurs in the row's text, ignoring case.
func (c *rowCollector) matchesWords(r *Row) bool {
	c.text = c.text[:0]
	if a := r.Asset; a != nil {
		c.appendText(a.Name, a.Type, a.IP, a.System, a.Place, a.Owner, r.Unit)
		c.appendText(a.Tags...)
	}
	for _, a := range r.OtherEntries {
		c.appendText(a.Name, a.System)
	}
	if m := r.Machine; m != nil {
		c.appendText(m.OS)
		c.appendText(m.Names...)
		// Marks are unique identifiers, such as a MAC address or a cloud instance ID.
		c.appendText(m.Marks...)
		for _, a := range m.Addresses {
			c.text = append(a.AppendTo(c.text), ' ')
		}
		for i := range m.Services {
			p := &m.Services[i]
			c.text = append(strconv.AppendUint(c.text, uint64(p.Port), 10), '/')
			c.appendText(p.Transport, p.Protocol, p.Product, p.Version)
		}
	}
	text := strings.ToLower(string(c.text))
	return !slices.ContainsFunc(c.words, func(w string) bool { return !strings.Contains(text, w) })
}

// urgency returns a row's sort key; lower is more urgent. Vulnerability levels run from 1 (critical) to 4, so targeted
// assets get negative keys.
func (r *Row) urgency() int {
	const noVulnerabilities = 5
	switch {
	case r.isTargeted():
		return r.Vulnerabilities.Level - noVulnerabilities
	case r.Vulnerabilities.Count > 0:
		return r.Vulnerabilities.Level
	case r.Registration == StatusUnknown: // ranked last: there are thousands of desktops
		return noVulnerabilities + 1
	}
	return noVulnerabilities
}

func byUrgency(a, b *Row) int {
	return cmp.Or(a.urgency()-b.urgency(), strings.Compare(string(a.Site), string(b.Site)), a.IP.Compare(b.IP))
}

// truncate sorts the kept rows and drops those beyond the requested page.
func (c *rowCollector) truncate() {
	slices.SortFunc(c.candidates, func(a, b Row) int { return byUrgency(&a, &b) })
	if end := paging.End(c.Offset, c.Limit); len(c.candidates) > end {
		lastRow := c.candidates[end-1]
		c.cutoff = &lastRow
		c.candidates = c.candidates[:end]
	}
}

func (c *rowCollector) listing() Listing {
	c.truncate()
	page, _ := paging.Slice(c.candidates, c.Offset, c.Limit)
	out := Listing{
		Rows:   append([]Row{}, page...),
		Total:  c.counts[c.selectionIndex],
		Counts: map[string]int{},
		Groups: map[string][]directory.Group{},
	}
	for i, name := range selections {
		out.Counts[name] = c.counts[i]
	}
	for i, name := range groupings {
		out.Groups[name] = directory.Largest(c.groups[i])
	}
	return out
}
