package reparent

import (
	"slices"
	"strings"

	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/sitehealth"
)

// These are the lengths of the prefixes of site codes.
const (
	provinceDigits = 2
	countyDigits   = 6
)

// maxPlacesForDefaults is the number of places from which no further county gets the direct route by default. It leaves
// most of the topology document for orders.
const maxPlacesForDefaults = 500

// isProvince reports whether a top site stays the top. A city may still join a province, which a topology document of
// its own would prevent.
func isProvince(top identity.Site) bool { return len(top.Prefix()) <= provinceDigits }

// listCounties returns the connected sites that should have a direct route: the counties that reach the province through
// a city, and over the network.
func listCounties(province api.TopologySite) (counties []api.TopologySite) {
	for _, city := range province.Children {
		for _, s := range city.Children {
			isCounty := len(identity.Site(s.Site).Prefix()) == countyDigits && !s.Probe && !s.ThirdParty
			if isCounty && s.IsReachable() && !s.Limits.ByFiles {
				counties = append(counties, s)
			}
		}
	}
	return counties
}

// grantDirectRoutes authorises the direct route of each county about which nothing has been ordered.
func (d *draft) grantDirectRoutes(province api.TopologySite) {
	var granted []string
	for _, county := range listCounties(province) {
		site, city := identity.Site(county.Site), identity.Site(county.Parent)
		if _, isPlaced := d.Places[site]; isPlaced || len(d.Places) >= maxPlacesForDefaults {
			continue
		}
		place := topology.Place{Name: county.Name, Key: d.reportFrom(site, city).GetKey(), Parent: city, Direct: true}
		cityFollowsTopology := d.bestReport(city).GetCertified() != 0
		if cityFollowsTopology && d.checkCanBeParent(d.Top, site, &place) == nil {
			d.Places[site] = place
			granted = append(granted, county.Site)
		}
	}
	if len(granted) > 0 {
		d.notef("%s may report directly", strings.Join(granted, ", "))
	}
}

// withdrawDirectRoutes removes the default place of each county that its city no longer lists, so that the county may
// enrol elsewhere. If the province has declined, it removes all default places.
func (d *draft) withdrawDirectRoutes(declined bool) {
	var withdrawn []string
	for _, site := range d.Sites() {
		place := d.Places[site]
		hasLeft := d.hasCurrentTopology(place.Parent) && d.reportFrom(site, place.Parent).SiteState == nil
		if !place.IsOrdered() && (hasLeft || declined) {
			delete(d.Places, site)
			withdrawn = append(withdrawn, site.String())
		}
	}
	if len(withdrawn) > 0 {
		d.notef("%s may no longer report directly", strings.Join(withdrawn, ", "))
	}
}

// hasSameOrders reports whether two documents differ only in the default routes, keys and addresses, which the top site
// can work out again.
func hasSameOrders(a, b *topology.Document) bool {
	return !slices.ContainsFunc(slices.Concat(a.Sites(), b.Sites()), func(site identity.Site) bool {
		p, q := a.Place(site), b.Place(site)
		return !p.Since.Equal(q.Since) || (p.IsOrdered() && !slices.Equal(p.Carriers(), q.Carriers()))
	})
}

// ListUntestedRoutes returns, at a province, the counties that do not test a direct route: those that are not authorised
// for one, and those whose release makes no tests. Any other county reports a failed test itself.
func ListUntestedRoutes(province api.TopologySite) map[string][]api.SiteProblem {
	if province.Parent != "" || !isProvince(identity.Site(province.Site)) {
		return nil
	}
	problems := map[string][]api.SiteProblem{}
	for _, county := range listCounties(province) {
		if county.Place == nil || !county.Place.Direct || county.TopologyVersion == 0 {
			problems[county.Site] = sitehealth.DirectRouteUnauthorised.SiteWarning()
		}
	}
	return problems
}
