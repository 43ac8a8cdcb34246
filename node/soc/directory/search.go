package directory

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/paging"
)

// Filter selects assets. An empty field matches everything.
//
// Scope is a site code, and selects that site and all sites below it. With the suffix "!", it selects that site alone.
//
// Only selects one category of assets. "cii" is critical information infrastructure. An "unclaimed" asset belongs to no
// unit, which is an organization that a site monitors. An "overdue" asset has not been checked for a month.
type Filter struct {
	Scope  string `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	Text   string `query:"q" maxLength:"256" doc:"words that must all occur"`
	Only   string `query:"only" enum:"important,cii,unclaimed,overdue" doc:"unclaimed: of no unit; overdue: not checked for a month"`
	Type   string `query:"type" maxLength:"64"`
	Place  string `query:"place" maxLength:"64"`
	System string `query:"system" maxLength:"64"`
	Tag    string `query:"tag" maxLength:"64"`
	Offset int    `query:"offset" minimum:"0"`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000"`

	units []string // nil means any unit
}

// OfUnits returns a filter for the first 1000 assets of the given units of a site. With no units, it matches nothing.
func OfUnits(site identity.Site, units []string) Filter {
	return Filter{Scope: site.String() + "!", Limit: 1000, units: append([]string{}, units...)}
}

// Found is a search result: an asset with its site and the name of its unit.
type Found struct {
	Site    identity.Site `json:"site"`
	Unit    string        `json:"unit,omitempty" doc:"its name"`
	Overdue bool          `json:"overdue,omitempty"`
	Asset   *Asset        `json:"asset"`
}

// Group is the number of assets that share a value. In a list of more than 200 groups, a last Group with an empty Value
// sums up all but the 200 largest.
type Group struct {
	Value string `json:"value" doc:"empty: all beyond the 200 largest groups"`
	Count int    `json:"count"`
}

// Inventory is a page of assets, with statistics on all assets that match the filter. Counts ignores Filter.Only: it
// gives the number of assets in each category that Only can select, and their total under "all". Groups breaks the
// matching assets down by type, place, system and tag.
type Inventory struct {
	Assets []Found            `json:"assets" doc:"by site and address"`
	Total  int                `json:"total"`
	Counts map[string]int     `json:"counts" doc:"the total for each value of only, and for none (all)"`
	Groups map[string][]Group `json:"groups" doc:"by type, place, system and tag, the largest first"`
}

const groupsMax = 200

// Search looks through the assets of this site and of those below.
func (s *Service) Search(f Filter, now time.Time) (Inventory, error) {
	out := Inventory{Assets: []Found{}, Counts: map[string]int{}, Groups: map[string][]Group{}}
	views, err := s.Views()
	code, siteOnly := strings.CutSuffix(f.Scope, "!")
	scope := cmp.Or(identity.Site(code), s.cfg.Site)
	words := strings.Fields(strings.ToLower(f.Text))
	groups := map[string]map[string]int{"type": {}, "place": {}, "system": {}, "tag": {}}
	for _, site := range slices.Sorted(maps.Keys(views)) {
		inScope := site == scope || (!siteOnly && s.cfg.Tree.Contains(scope, site))
		if !inScope {
			continue
		}
		for _, a := range views[site].Assets {
			found := Found{Site: site, Unit: views[site].UnitName(a.Unit), Overdue: a.IsOverdue(now), Asset: a}
			if !f.matches(a) || !found.containsAll(words) {
				continue
			}
			// Count the asset in its categories even if f.Only then excludes it.
			inChosenCategory := found.countCategories(out.Counts, cmp.Or(f.Only, "all"))
			if !inChosenCategory {
				continue
			}
			if paging.Contains(out.Total, f.Offset, f.Limit) {
				out.Assets = append(out.Assets, found)
			}
			out.Total++
			groups["type"][a.Type]++
			groups["place"][a.Place]++
			groups["system"][a.System]++
			for _, tag := range a.Tags {
				groups["tag"][tag]++
			}
		}
	}
	for by, counts := range groups {
		out.Groups[by] = Largest(counts)
	}
	return out, err
}

func (f *Filter) matches(a *Asset) bool {
	is := func(want, value string) bool { return want == "" || want == value }
	if f.units != nil && !slices.Contains(f.units, a.Unit) {
		return false
	}
	return is(f.Type, a.Type) && is(f.Place, a.Place) && is(f.System, a.System) &&
		(f.Tag == "" || slices.Contains(a.Tags, f.Tag))
}

func (f Found) containsAll(words []string) bool {
	if len(words) == 0 {
		return true
	}
	a := f.Asset
	text := strings.ToLower(strings.Join(append([]string{a.Name, a.Type, a.IP, a.System, a.Place, a.Owner, f.Unit},
		a.Tags...), " "))
	return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(text, w) })
}

// countCategories increments the counter of each category that the asset belongs to, and reports whether chosen is one
// of those categories.
func (f Found) countCategories(counts map[string]int, chosen string) (inChosen bool) {
	for _, s := range [...]struct {
		name string
		has  bool
	}{
		{"all", true},
		{"important", f.Asset.Importance != General},
		{"cii", f.Asset.CII},
		{"unclaimed", f.Unit == ""},
		{"overdue", f.Overdue},
	} {
		if s.has {
			counts[s.name]++
			inChosen = inChosen || s.name == chosen
		}
	}
	return inChosen
}

// Largest lists counts in descending order, and sums those beyond the first 200 into one group.
func Largest(counts map[string]int) []Group {
	list := []Group{}
	for value, n := range counts {
		list = append(list, Group{value, n})
	}
	slices.SortFunc(list, func(a, b Group) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Value, b.Value))
	})
	if len(list) <= groupsMax {
		return list
	}
	var rest Group
	for _, g := range list[groupsMax:] {
		rest.Count += g.Count
	}
	return append(list[:groupsMax], rest)
}
