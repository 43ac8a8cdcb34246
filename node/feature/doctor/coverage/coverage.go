// Package coverage reports whether each network area that a tier must watch has a working probe, as the standard T/DSAG
// 003 requires (§5.3.2 to §5.3.4). A tier is a level of government: province, city or county.
//
// A probe is either a captured interface of one of the site's nodes, or a probe site: a child site that runs as a
// probe. Operators assign the areas of a probe by hand, because they depend on the switch that the probe is connected
// to.
package coverage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/feature/doctor/blindspot"
)

// Network areas that probes watch.
const (
	WAN   = "wan"   // access area for the links of the tier below
	MAN   = "man"   // access area for the tier's own organisations
	Cloud = "cloud" // the tier's government cloud
)

// These are the states of a probe, in addition to the link states of api.CaptureLink, such as up and silent.
const (
	Offline = "offline" // its node or site does not answer, or it has been removed
	Idle    = "idle"    // a probe site that captures nothing
	Unknown = "unknown" // a probe site of a release that reports no health
)

// ProbeCoverage lists a site's probes, and the coverage of each region that they watch. The site's own region comes
// first. It is followed by the other regions in which its probe sites are located.
type ProbeCoverage struct {
	Regions []RegionCoverage `json:"regions" doc:"this site's own, then those below that have only probes"`
	Probes  []ProbeState     `json:"probes"`
}

// RegionCoverage is the coverage of the areas of a province, city or county.
type RegionCoverage struct {
	Region string         `json:"region" doc:"its code of six digits"`
	Areas  []AreaCoverage `json:"areas"`
}

// AreaCoverage is the coverage of one area. Probes lists the IDs of the probes that are assigned to it. State is met if
// one of them is up. Otherwise it is unknown if the state of one of them is unknown, and missing if not.
type AreaCoverage struct {
	Area   string   `json:"area" enum:"wan,man,cloud"`
	State  string   `json:"state" enum:"met,unknown,missing"`
	Probes []string `json:"probes" doc:"their ids"`
}

// ProbeState describes one probe and its state. The ID of a captured interface has the form NODE/SOURCE. The ID of a
// probe site is its site code, and its Node is empty.
type ProbeState struct {
	ID     string   `json:"id" doc:"NODE/SOURCE, or the code of a probe site"`
	Name   string   `json:"name"`
	Node   string   `json:"node,omitempty" doc:"of this site; absent for a probe site"`
	Region string   `json:"region"`
	State  string   `json:"state" enum:"up,unplugged,silent,failed,offline,idle,unknown"`
	Areas  []string `json:"areas" enum:"wan,man,cloud"`
}

// These are the tiers of government, from the top down.
const (
	Province = iota
	City
	County
)

// regionOf returns the region code of a site, which is the first six digits of the site's code.
func regionOf(site string) string { return site[:min(len(site), 6)] }

// TierOf reads a site's tier from its GB/T 2260 code.
func TierOf(site string) int {
	switch region := regionOf(site); {
	case strings.HasSuffix(region, "0000"):
		return Province
	case strings.HasSuffix(region, "00"):
		return City
	}
	return County
}

// areasOf lists the areas that a region must watch. A county has no WAN area, because it has no tier below it.
func areasOf(region string) []string {
	if TierOf(region) == County {
		return []string{MAN, Cloud}
	}
	return []string{WAN, MAN, Cloud}
}

// Evaluate computes the coverage of the site at the root of tree. nodes holds the health reports of the site's nodes
// that answered. assigned maps the ID of each probe to its areas.
func Evaluate(tree api.TopologySite, nodes []api.Vitals, assigned map[string][]string) ProbeCoverage {
	ownRegion := regionOf(tree.Site)
	probes := map[string]ProbeState{}
	// Enter every probe that has assigned areas as offline. The next two loops overwrite the entries of the probes
	// that they find, so only those that have disappeared stay offline.
	for id := range assigned {
		p := ProbeState{ID: id, Name: id, Region: regionOf(id), State: Offline}
		if node, source, isInterface := strings.Cut(id, "/"); isInterface {
			p.Node = node
			p.Name = source
			p.Region = ownRegion
		}
		probes[id] = p
	}
	for _, n := range nodes {
		for _, c := range n.Captures {
			id := n.Node + "/" + c.Name
			probes[id] = ProbeState{ID: id, Name: c.Name, Node: n.Node, Region: ownRegion, State: c.State}
		}
	}
	for _, s := range tree.Children {
		if s.Probe {
			probes[s.Site] = ProbeState{
				ID:     s.Site,
				Name:   cmp.Or(s.Name, s.Site),
				Region: regionOf(s.Site),
				State:  stateOf(s),
			}
		}
	}
	out := ProbeCoverage{Probes: []ProbeState{}}
	regions := []string{ownRegion}
	for _, id := range slices.Sorted(maps.Keys(probes)) {
		p := probes[id]
		p.Areas = append([]string{}, assigned[id]...)
		out.Probes = append(out.Probes, p)
		if !slices.Contains(regions, p.Region) {
			regions = append(regions, p.Region)
		}
	}
	for _, region := range regions {
		r := RegionCoverage{Region: region}
		for _, area := range areasOf(region) {
			r.Areas = append(r.Areas, out.areaCoverage(region, area))
		}
		out.Regions = append(out.Regions, r)
	}
	return out
}

// stateOf returns the state of a child site that runs as a probe. The probe is silent if it reports a lack of traffic
// at the level SiteBlind, which means that attacks go unnoticed there.
func stateOf(s api.TopologySite) string {
	isBlindWithoutTraffic := func(p api.SiteProblem) bool {
		return p.ID == blindspot.NoTraffic && p.Level == api.SiteBlind
	}
	switch {
	case !s.IsReachable():
		return Offline
	case !s.Health.Reported:
		return Unknown
	case slices.ContainsFunc(s.Health.Problems, isBlindWithoutTraffic):
		return api.LinkSilent
	case s.Health.Captures == 0:
		return Idle
	}
	return api.LinkUp
}

func (c *ProbeCoverage) areaCoverage(region, area string) AreaCoverage {
	out := AreaCoverage{Area: area, State: api.Missing, Probes: []string{}}
	for _, p := range c.Probes {
		if p.Region != region || !slices.Contains(p.Areas, area) {
			continue
		}
		out.Probes = append(out.Probes, p.ID)
		if p.State == api.LinkUp {
			out.State = api.Met
		} else if p.State == Unknown && out.State == api.Missing {
			out.State = api.Unknown
		}
	}
	return out
}
