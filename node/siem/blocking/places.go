package blocking

import (
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

// foldedPlace sums up the states of several targets at one place.
type foldedPlace struct {
	blockstate.Place // that of the target which most needs attention
	targets, inForce int
	end              time.Time // the earliest that it has confirmed
	endlessSince     time.Time // of its oldest page that holds a target and names no end
}

func (f *foldedPlace) add(p *blockstate.Place) {
	worstFirst := []blockstate.State{blockstate.Failed, blockstate.Pending, blockstate.Unconfirmed, blockstate.Unused, blockstate.InForce}
	if f.targets == 0 || slices.Index(worstFirst, p.State) < slices.Index(worstFirst, f.State) || p.State == f.State && p.Partial {
		f.Place = *p
	}
	f.targets++
	if p.State == blockstate.InForce {
		f.inForce++
	}
}

// listCountingPages returns the pages of a site's reports, without those that their first page has disowned.
func (a *Account) listCountingPages(site *api.TopologySite) (list []*storedPage) {
	pages := a.service.listBlockReports(identity.Site(site.Site))
	for key, page := range pages {
		if first := pages[page.reporter]; key == page.reporter || first != nil && first.HasPages {
			list = append(list, page)
		}
	}
	return list
}

func findReportedPlaces(pages []*storedPage, targets []string) (places []blockstate.Place) {
	for _, page := range pages {
		for _, target := range targets {
			for _, entry := range page.findEntries(target) {
				places = append(places, entry.readPlace())
			}
		}
	}
	return places
}

// foldPlaces returns what a site has reported about some targets, once for each node and device.
func (a *Account) foldPlaces(site *api.TopologySite, targets []string) (folded []foldedPlace) {
	for _, page := range a.listCountingPages(site) {
		isOld := time.Since(page.Checked) >= maxBlockReportAge+site.Limits.Delay
		for _, target := range targets {
			for _, entry := range page.findEntries(target) {
				p := entry.readPlace()
				i := slices.IndexFunc(folded, func(f foldedPlace) bool { return f.IsAt(p) })
				if i < 0 {
					i, folded = len(folded), append(folded, foldedPlace{})
				}
				f := &folded[i]
				f.end = timeutil.Earlier(f.end, p.Until)
				switch {
				case !mayHold(p):
				case p.Until.IsZero():
					f.endlessSince = timeutil.Earlier(f.endlessSince, page.Checked)
				case !p.Until.After(a.now):
					p.State, p.Detail, p.Partial, p.EndsEarly = blockstate.Pending, "", false, true
				}
				if isOld {
					markUnconfirmed(&p, "its last report is too old")
				}
				f.add(&p)
			}
		}
	}
	return folded
}

// listBlockPlaces returns the places of a site for some targets of an order, which is nil for a device's own. If address
// is valid, it answers for that part of the one target. The places lack their Target.
func (a *Account) listBlockPlaces(o *orders.Order, site *api.TopologySite, targets []string, address netip.Addr) []blockstate.Place {
	code, places := identity.Site(site.Site), []blockstate.Place{}
	folded := a.foldPlaces(site, targets)
	for _, f := range folded {
		if f.targets < len(targets) {
			if f.Kind != blockstate.OnNode && len(folded) > 1 {
				continue // this device has one of the addresses by an order of its own
			}
			f.add(&blockstate.Place{Kind: f.Kind, Name: f.Name, Reach: f.Reach, State: blockstate.Pending})
		}
		f.Partial = f.Partial || f.inForce > 0 && f.inForce < f.targets
		if f.Partial && f.State == blockstate.Unused {
			f.State = blockstate.InForce
		}
		f.Until = f.end
		a.narrowPlace(code, &f.Place, address)
		checked := checkReports(site, []blockstate.Place{f.Place})
		switch {
		case len(checked) == 0, o == nil && !f.Until.After(a.now):
			continue
		case o == nil:
		case !f.endlessSince.IsZero() && mayHold(checked[0]):
			a.inferEnd(&checked[0], o, code, f.endlessSince)
		default:
			checkEnd(&checked[0], o.Until, a.now)
		}
		places = append(places, checked[0])
	}
	return places
}

func markUnconfirmed(p *blockstate.Place, detail string) {
	if p.Holds() {
		p.State, p.Detail, p.Partial = blockstate.Unconfirmed, detail, false
	}
}

// checkReports forgets the places on former nodes, and doubts those of a node or a site that cannot report now.
func checkReports(site *api.TopologySite, places []blockstate.Place) []blockstate.Place {
	for i := range places {
		if !site.IsReachable() {
			markUnconfirmed(&places[i], "it was in force when the site last reported")
		}
	}
	return checkMembers(site, places)
}

// checkMembers is the part of checkReports that concerns the site's nodes.
func checkMembers(site *api.TopologySite, places []blockstate.Place) []blockstate.Place {
	kept := places[:0]
	for _, p := range places {
		i := slices.IndexFunc(site.Nodes, func(n api.TopologyNode) bool { return n.Name == p.Name })
		switch {
		case p.Kind != blockstate.OnNode, len(site.Nodes) == 0:
		case i < 0:
			continue
		case site.Nodes[i].Alive || p.State == blockstate.Unused || !site.IsReachable():
		case p.Holds() || p.State == blockstate.Unconfirmed:
			p.State, p.Detail, p.Partial = blockstate.Unconfirmed, "the node is down; it was in force when the node last reported", false
		default:
			p.State, p.Detail = blockstate.Unconfirmed, detailNodeIsDown
		}
		kept = append(kept, p)
	}
	return kept
}

const detailNodeIsDown = "the node is down, and has not reported this"

// addSilentNodes gives an effect a place for each node that has not reported it, if others block on their machines.
func (a *Account) addSilentNodes(e *blockstate.Effect, wantedSince time.Time) {
	site := a.sites[e.Site]
	takesPart := func(p blockstate.Place) bool { return p.Kind == blockstate.OnNode && p.State != blockstate.Unused }
	if site == nil || !slices.ContainsFunc(e.Places, takesPart) {
		return
	}
	reported := len(e.Places)
	for _, node := range site.Nodes {
		p := blockstate.Place{Target: e.Target, Kind: blockstate.OnNode, Name: node.Name, Reach: blockstate.ReachNode}
		if slices.ContainsFunc(e.Places, p.IsAt) || a.service.findBlockReport(e.Site, node.Name).UsesDevice {
			continue
		}
		p.State, p.Detail = blockstate.Unconfirmed, "the node has not reported this"
		if !node.Alive {
			p.Detail = detailNodeIsDown
		} else if site.IsReachable() && a.now.Sub(wantedSince) < blockstate.MaxReportAge+site.Limits.Delay {
			p.State = blockstate.Pending
		}
		e.Places = append(e.Places, p)
	}
	if len(e.Places) > reported {
		e.Conclude()
	}
}

// narrowPlace turns the state of a list or a network that a place blocks in part into the state of one of its addresses.
func (a *Account) narrowPlace(site identity.Site, p *blockstate.Place, address netip.Addr) {
	if !p.Partial || !address.IsValid() {
		return
	}
	reporter := p.Name
	if p.Kind != blockstate.OnNode {
		reporter = siteReport
	}
	p.State, p.Partial = blockstate.Unconfirmed, false
	if !a.service.findBlockReport(site, reporter).HasPages {
		return
	}
	for _, e := range a.service.findBlockReport(site, reporter+exceptionsPage).Exceptions {
		if slices.ContainsFunc(e.Networks, func(network netip.Prefix) bool { return network.Contains(address) }) {
			p.State, p.Detail = e.State, e.Detail
			return
		}
	}
}
