package blocking

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

// listRemains returns the sites that have not confirmed a lift of an order, of a part of it, or for themselves. If address
// is valid, only the lifts of that address count.
func (a *Account) listRemains(o *orders.Order, address netip.Prefix) []blockstate.Effect {
	remains := []blockstate.Effect{}
	if o.Action == orders.Suppress || o.FindLastLift().IsZero() || !o.Until.After(a.now) {
		return remains
	}
	given := o.AsGiven()
	var parts []liftedPart
	for _, c := range o.History {
		if c.Verb == orders.Remove {
			parts = append(parts, newLiftedPart(given, given.Intersect(netrange.ParseUnmapped(c.Removed)), address, c.At))
		}
	}
	rest := newLiftedPart(given, o.Prefixes(), address, time.Time{})
	for _, code := range a.listGivenSites(o) {
		rest.at = o.FindLiftAt(a.service.cfg.Tree, code)
		if o.Action == blockstate.Isolate {
			remains = append(remains, a.listIsolationRemains(o, rest.at)...)
			continue
		}
		for _, part := range append(parts, rest) {
			if places := a.listHoldingPlaces(o, a.sites[code], part); len(places) > 0 {
				remains = append(remains, newRemains(o, code, orders.FormatLabel(part.targets), places))
			}
		}
	}
	return remains
}

// liftedPart is what one lift has taken from a block.
type liftedPart struct {
	at      time.Time // zero if it is not lifted
	targets []string
	// reported holds the targets and the order's networks around them. A site reports whichever it has last heard of.
	reported [][]string
}

func newLiftedPart(given *orders.Order, prefixes []netip.Prefix, address netip.Prefix, at time.Time) liftedPart {
	part := liftedPart{at: at}
	if address.IsValid() {
		if !coversPrefix(prefixes, address) {
			return part
		}
		prefixes = []netip.Prefix{address}
	}
	for _, p := range prefixes {
		var names []string
		for _, widest := range findOverlapping(given.Prefixes(), p) {
			for bits := p.Bits(); bits >= widest.Bits(); bits-- {
				names = append(names, netrange.Format(netip.PrefixFrom(p.Addr(), bits).Masked()))
			}
		}
		part.targets = append(part.targets, netrange.Format(p))
		part.reported = append(part.reported, names)
	}
	return part
}

// listHoldingPlaces returns the places of a site that may block a lifted part for longer than other orders want it.
func (a *Account) listHoldingPlaces(o *orders.Order, site *api.TopologySite, part liftedPart) (places []blockstate.Place) {
	if part.at.IsZero() {
		return nil
	}
	code := identity.Site(site.Site)
	pages := a.listCountingPages(site)
	for i, names := range part.reported {
		for _, p := range findReportedPlaces(pages, names) {
			isOfAnotherOrder := p.Until.Sub(o.Until) > blockstate.MaxReportAge
			hasEnded := !p.Until.IsZero() && !p.Until.After(a.now)
			if !mayHold(p) || isOfAnotherOrder || hasEnded || slices.ContainsFunc(places, p.IsAt) {
				continue
			}
			// Release 0.7.0 reports no end, so there any other order may be the reason.
			wanted := a.WantedUntil(blockstate.Block, code, part.targets[i])
			if wanted.IsZero() || endsBefore(wanted, p.Until) {
				places = append(places, p)
			}
		}
	}
	places = checkReports(site, places)
	silent := a.listUnawareNodes(site, o, part.at, places)
	isUnwanted := func(target string) bool { return endsBefore(a.WantedUntil(blockstate.Block, code, target), o.Until) }
	if len(silent) > 0 && slices.ContainsFunc(part.targets, isUnwanted) {
		places = append(places, silent...)
	}
	return places
}

func (a *Account) listIsolationRemains(o *orders.Order, liftedAt time.Time) (remains []blockstate.Effect) {
	site := a.sites[o.Site]
	if liftedAt.IsZero() || len(a.listActive(o.Action, o.Site, o.Target)) > 0 {
		return nil
	}
	for _, address := range a.service.listAddresses(o) {
		e := cmp.Or(a.isolations[blockstate.Key{Site: o.Site, Target: address}], &blockstate.Effect{})
		places := slices.DeleteFunc(slices.Clone(e.Places), func(p blockstate.Place) bool { return !mayHold(p) })
		places = append(places, a.listUnawareNodes(site, o, liftedAt, places)...)
		if len(places) > 0 {
			remains = append(remains, newRemains(o, o.Site, address, places))
		}
	}
	return remains
}

// listUnawareNodes returns a place for each node, other than the known ones, that has not reported a lift. It may have
// carried the order out without reporting that either.
func (a *Account) listUnawareNodes(
	site *api.TopologySite, o *orders.Order, liftedAt time.Time, known []blockstate.Place,
) (places []blockstate.Place) {
	cannotHaveIt := site.Limits.DeclinesBlocking || site.Limits.OneWay && !a.isBehindOneWayLink(o.Owner)
	if cannotHaveIt || !site.AbilityLevel.Can(ability.ConfirmLifts) {
		return nil
	}
	for _, node := range site.Nodes {
		p := blockstate.Place{Kind: blockstate.OnNode, Name: node.Name, Reach: blockstate.ReachNode}
		report := a.service.findBlockReport(identity.Site(site.Site), node.Name)
		if !report.LastLift.Before(liftedAt) || slices.ContainsFunc(known, p.IsAt) {
			continue
		}
		p.State, p.Detail = blockstate.Unconfirmed, "the node has not reported the lift"
		if node.Alive && site.IsReachable() {
			p.State = blockstate.Pending
		}
		places = append(places, p)
	}
	return places
}

func newRemains(o *orders.Order, site identity.Site, target string, places []blockstate.Place) blockstate.Effect {
	e := blockstate.Effect{Site: site, Target: target, Action: o.Action, By: []blockstate.Person{o.By}, Until: o.Until, Places: places}
	for i := range places {
		places[i].Target = target
	}
	e.Conclude()
	return e
}

// mayHold reports whether a place blocks, or did when it last reported.
func mayHold(p blockstate.Place) bool {
	return p.Holds() || p.State == blockstate.Unconfirmed && p.Detail != detailNodeIsDown
}

// listStillListed returns the block lists that, as the sites report, block addresses for which an order is lifted there.
func (a *Account) listStillListed(o *orders.Order) (all []orders.StillListed) {
	if o.Action != blockstate.Block || o.FindLastLift().IsZero() {
		return nil
	}
	for _, code := range a.listGivenSites(o) {
		all = append(all, a.findStillListed(code, func() []netip.Prefix { return o.ListLifted(a.service.cfg.Tree, code) })...)
	}
	return all
}

// findStillListed calls listLifted only if the site has reported a list, which few have.
func (a *Account) findStillListed(code identity.Site, listLifted func() []netip.Prefix) (all []orders.StillListed) {
	found := map[listKey][]netip.Prefix{}
	for _, node := range a.sites[code].Nodes {
		for _, list := range a.service.findBlockReport(code, node.Name).Listed {
			lifted := listLifted()
			for _, entry := range list.Entries {
				if parts := intersectPrefixes(lifted, entry); len(parts) > 0 {
					found[list.listKey] = append(found[list.listKey], parts...)
				}
			}
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(found), compareListKeys) {
		listed := orders.StillListed{Site: code, Issuer: key.Issuer, Name: key.Name}
		for _, p := range orders.SortPrefixes(found[key]) {
			listed.Targets = append(listed.Targets, netrange.Format(p))
		}
		all = append(all, listed)
	}
	return all
}

func compareListKeys(a, b listKey) int {
	return cmp.Or(cmp.Compare(a.Issuer, b.Issuer), cmp.Compare(a.Name, b.Name))
}

// intersectPrefixes returns the part of p that lies in the networks, which are sorted and do not overlap.
func intersectPrefixes(networks []netip.Prefix, p netip.Prefix) []netip.Prefix {
	if coversPrefix(networks, p) {
		return []netip.Prefix{p}
	}
	return findOverlapping(networks, p)
}
