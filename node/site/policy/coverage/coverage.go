// Package coverage reports which of a site's own networks and registered assets would be cut off by blocking a list of
// addresses and networks.
//
// Concurrency: an Index is immutable after New.
package coverage

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/site/policy"
)

// Size limits of a report.
const (
	entriesMax       = 100
	maxNamedPerEntry = 10 // maximum number of assets, and also of networks, that are listed for one entry
)

// Registered is a registered asset or, if Asset is empty, the network of a unit (an organisation that the site looks
// after).
type Registered struct {
	Prefix            netip.Prefix
	Site, Asset, Unit string
}

// Config lists the known addresses of a site and of the sites below it.
type Config struct {
	Site string
	// the site's home network, that is, its own addresses, in the syntax of HOME_NET in signatures
	HomeNet    string
	Vars       map[string]string // variables that HomeNet may refer to
	Registered []Registered
	// Find looks up a single address in sources that cannot be listed, such as the site's assets file. It may be nil.
	Find func(netip.Addr) (asset, unit string)
}

// Index checks block entries against a site's addresses.
type Index struct {
	cfg           Config
	home          homeNet
	assets        []Registered // sorted by address
	networks      []Registered // sorted by address
	byPrefix      map[netip.Prefix]Registered
	prefixLengths []int // prefix lengths of the networks, longest first
}

// New indexes a Config.
func New(cfg Config) *Index {
	x := &Index{cfg: cfg, home: parseHomeNet(cfg.HomeNet, cfg.Vars), byPrefix: map[netip.Prefix]Registered{}}
	for _, r := range slices.SortedFunc(slices.Values(cfg.Registered), func(a, b Registered) int {
		return cmp.Or(a.Prefix.Addr().Compare(b.Prefix.Addr()), a.Prefix.Bits()-b.Prefix.Bits(),
			cmp.Compare(a.Site, b.Site), cmp.Compare(a.Unit, b.Unit))
	}) {
		if r.Asset != "" {
			x.assets = append(x.assets, r)
			continue
		}
		x.networks = append(x.networks, r)
		if !x.byPrefix[r.Prefix].Prefix.IsValid() {
			x.byPrefix[r.Prefix] = r
		}
		if !slices.Contains(x.prefixLengths, r.Prefix.Bits()) {
			x.prefixLengths = append(x.prefixLengths, r.Prefix.Bits())
		}
	}
	slices.SortFunc(x.prefixLengths, func(a, b int) int { return b - a })
	return x
}

// ListOwn returns this site's home network, its units' networks and its registered assets.
func (in *Index) ListOwn() []policy.ProtectedRange { return in.listHomeWith(in.cfg.Registered) }

// ListNetworks returns this site's home network and its units' networks.
func (in *Index) ListNetworks() []policy.ProtectedRange { return in.listHomeWith(in.networks) }

func (in *Index) listHomeWith(registered []Registered) []policy.ProtectedRange {
	list := in.home.listRanges()
	for _, r := range registered {
		if r.Site == in.cfg.Site {
			what := fmt.Sprintf("the directory's entry %s", netrange.Format(r.Prefix))
			list = append(list, policy.ProtectNetwork(r.Prefix, what))
		}
	}
	return list
}

// indexRangeWithin returns the index range of the items of a sorted list that begin inside p.
func indexRangeWithin(list []Registered, p netip.Prefix) (from, to int) {
	from, _ = slices.BinarySearchFunc(list, p.Addr(), func(r Registered, a netip.Addr) int {
		return r.Prefix.Addr().Compare(a)
	})
	// The items inside p come first in list[from:]. The comparison never returns 0, so the search returns their number.
	n, _ := slices.BinarySearchFunc(list[from:], p, func(r Registered, p netip.Prefix) int {
		if p.Contains(r.Prefix.Addr()) {
			return -1
		}
		return 1
	})
	return from, from + n
}

// networksOf lists the networks that blocking p affects. These are the units' networks that lie within p or, if there
// are none, the narrowest unit network that contains p. If p overlaps the home network, that is listed last.
func (in *Index) networksOf(p netip.Prefix) (list []api.CoveredNetwork) {
	add := func(r Registered) {
		list = append(list, api.CoveredNetwork{Kind: "unit", Network: r.Prefix.String(), Site: r.Site, Unit: r.Unit})
	}
	from, to := indexRangeWithin(in.networks, p)
	for _, r := range in.networks[from:to] {
		// Leave one place for the home network.
		if len(list) == maxNamedPerEntry-1 {
			break
		}
		if r.Prefix.Bits() >= p.Bits() {
			add(r)
		}
	}
	// If no network lies within p, add the narrowest network that contains p. The longest prefixes are tried first, and
	// list is no longer nil after the first match.
	for _, bits := range in.prefixLengths {
		if r, found := in.byPrefix[netip.PrefixFrom(p.Addr(), bits).Masked()]; found && bits < p.Bits() && list == nil {
			add(r)
		}
	}
	if name := in.home.overlappingMember(p); name != "" {
		return append(list, api.CoveredNetwork{Kind: "home", Network: name, Site: in.cfg.Site})
	}
	// The home networks of other sites are not known here, so report any private network that p overlaps.
	if n := overlappingPrivateNetwork(p); list == nil && n.IsValid() {
		return []api.CoveredNetwork{{Kind: "private", Network: n.String()}}
	}
	return list
}

// Entry is an address or a network that is to be blocked.
type Entry struct {
	Prefix netip.Prefix
	Line   int // its line number in the block list
}

// Check reports the entries that cover any of the site's own addresses. It returns nil if none does.
func (in *Index) Check(entries []Entry) *api.Coverage {
	report := &api.Coverage{}
	seen := map[netip.Prefix]bool{}
	// Entries may overlap, so counted ensures that the total includes each asset only once.
	counted := make([]bool, len(in.assets))
	for _, e := range entries {
		if seen[e.Prefix] {
			continue
		}
		from, to := indexRangeWithin(in.assets, e.Prefix)
		covered := api.CoveredEntry{Line: e.Line, Networks: in.networksOf(e.Prefix), AssetCount: to - from}
		for i, r := range in.assets[from:to] {
			if i < maxNamedPerEntry {
				covered.Assets = append(covered.Assets, api.CoveredAsset{
					Site:    r.Site,
					Address: r.Prefix.Addr().String(),
					Name:    r.Asset,
					Unit:    r.Unit,
				})
			}
			if !counted[from+i] {
				counted[from+i] = true
				report.AssetCount = report.AssetCount + 1
			}
		}
		// A single address without a registered asset may still be known to cfg.Find.
		if covered.AssetCount == 0 && e.Prefix.IsSingleIP() && in.cfg.Find != nil {
			if asset, unit := in.cfg.Find(e.Prefix.Addr()); asset != "" {
				covered.Assets = []api.CoveredAsset{
					{Site: in.cfg.Site, Address: e.Prefix.Addr().String(), Name: asset, Unit: unit},
				}
				covered.AssetCount = 1
				report.AssetCount = report.AssetCount + 1
			}
		}
		if covered.AssetCount == 0 && covered.Networks == nil {
			continue
		}
		covered.Entry = e.Prefix.String()
		if e.Prefix.IsSingleIP() {
			covered.Entry = e.Prefix.Addr().String()
		}
		seen[e.Prefix] = true
		report.EntryCount = report.EntryCount + 1
		report.Entries = append(report.Entries, covered)
		// Trim the list from time to time, to bound its memory.
		if len(report.Entries) == 2*entriesMax {
			report.Entries = mostAffected(report.Entries)
		}
	}
	if report.EntryCount == 0 {
		return nil
	}
	report.Entries = mostAffected(report.Entries)
	return report
}

// mostAffected keeps the entriesMax entries that cover the most assets.
func mostAffected(list []api.CoveredEntry) []api.CoveredEntry {
	slices.SortStableFunc(list, func(a, b api.CoveredEntry) int { return b.AssetCount - a.AssetCount })
	return list[:min(len(list), entriesMax)]
}
