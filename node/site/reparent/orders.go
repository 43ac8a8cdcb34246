package reparent

import (
	"cmp"
	"encoding/hex"
	"slices"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// applyOrder applies an order to the draft. An order is an operator's request to change the tree of sites, and the
// draft is the next version of the topology document, which messages call a "chart". d.notef adds to the document's
// description of the change. After an error the draft is discarded, so an order about many sites is atomic.
func (d *draft) applyOrder(o topology.Order) error {
	// BackUp sets a backup parent. With Children, it applies to each child of the site instead of the site itself.
	if o.Verb == topology.BackUp && o.Children {
		children := d.children(o.Site)
		if len(children) == 0 {
			return wire.Refuse(wire.CodeNotFound, "%s has no children that are known here", o.Site)
		}
		o.Children = false
		return d.applyToEach(children, o)
	}
	p, err := d.placeFor(o)
	if err != nil {
		return err
	}
	oldCarriers := p.Carriers()
	switch o.Verb {
	case topology.Move:
		err = d.move(&p, o)
	case topology.BackUp:
		err = d.setBackupParent(&p, o)
	case topology.Drain:
		err = d.drain(&p, o)
	case topology.Reopen:
		p.Drained = false
		d.notef("%s takes children again", o.Site)
	case topology.Retire:
		err = d.retire(&p, o)
	default:
		err = wire.Refuse(wire.CodeMalformed, "%.20q is no order", o.Verb)
	}
	// A carrier is a site through which this site's records may travel. Past accumulates all carriers that the site has
	// ever had, sorted and without duplicates.
	p.Past = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.Past, oldCarriers, p.Carriers()))))
	p.Since = d.now
	d.Places[o.Site] = p
	return err
}

func (d *draft) applyToEach(sites []identity.Site, o topology.Order) error {
	for _, site := range sites {
		o.Site = site
		if err := d.applyOrder(o); err != nil {
			return err
		}
	}
	return nil
}

// placeFor returns the Place (the assigned position in the tree) of the site that an order concerns. If the document
// has none, it builds one from the site's status report. bestReport returns that report, preferring one from a
// connected site. Its SiteState is nil if the site is unknown.
func (d *draft) placeFor(o topology.Order) (topology.Place, error) {
	p, r := d.Places[o.Site], d.bestReport(o.Site)
	switch {
	case o.Site == d.Top:
		return p, wire.Refuse(wire.CodeForbidden, "%s is the topmost site: it has no place to change", o.Site)
	case p.Retired && o.Verb != topology.Retire:
		return p, wire.Refuse(wire.CodeConflict, "%s is retired", o.Site)
	// The document already has a Place for the site.
	case p.Parent != "":
		return p, nil
	case r.SiteState == nil && o.Verb == topology.Move && o.Key != "" && o.Force:
		// The site's parent is gone or does not report it, so the operator has supplied its key.
		return topology.Place{Parent: d.Top}, nil
	case r.SiteState == nil:
		return p, wire.Refuse(wire.CodeNotFound, "no site %s is known here: see fengsui topology show", o.Site)
	}
	return topology.Place{Name: r.Name, Key: r.Key, Parent: identity.Site(r.Parent)}, nil
}

// checkCanBeParent returns an error if newParent cannot become a parent of site. p is the Place of site.
func (d *draft) checkCanBeParent(newParent, site identity.Site, p *topology.Place) error {
	parentReport, siteReport := d.bestReport(newParent), d.bestReport(site)
	switch {
	case newParent == "":
		return wire.Refuse(wire.CodeMalformed, "say where %s is to go: --to SITE", site)
	case parentReport.SiteState == nil || d.Places[newParent].Retired:
		return wire.Refuse(wire.CodeNotFound, "no site %s is known here: see fengsui topology show", newParent)
	// Carries reports whether the data of the proposed parent may pass through site.
	case d.Carries(site, newParent):
		return wire.Refuse(wire.CodeForbidden, "%s is %s or below it: that would be a loop", newParent, site)
	case !topology.Outranks(newParent, site):
		return wire.Refuse(wire.CodeForbidden, "%s is not of a higher tier than %s", newParent, site)
	case d.Places[newParent].Drained:
		return wire.Refuse(wire.CodeForbidden, "%s refuses %s: it is drained", newParent, site)
	// Refuses is set if the proposed parent accepts no children from other parents, and gives the reason.
	case parentReport.Refuses != "":
		return wire.Refuse(wire.CodeForbidden, "%s refuses %s: %s", newParent, site, parentReport.Refuses)
	case !parentReport.Live:
		return wire.Refuse(wire.CodeConflict, "%s cannot be reached now, and would not hear of %s", newParent, site)
	// Certified is zero for a site that has not reported support for topology documents. Both sites need that support,
	// except that site is exempt if the operator has supplied its key (Pinned).
	case parentReport.Certified == 0:
		return noTopologySupportError(newParent)
	case !p.Pinned && siteReport.SiteState != nil && siteReport.Certified == 0:
		return noTopologySupportError(site)
	case len(p.Key) == 0:
		return wire.Refuse(wire.CodeConflict,
			"%s vouches for no key of %s: it is revoked there, or that site runs an older release", p.Parent, site)
	}
	return nil
}

func noTopologySupportError(site identity.Site) error {
	return wire.Refuse(wire.CodeConflict,
		"%s has not said that it follows charts: it has not reported yet, runs an older release, or is another maker's platform",
		site)
}

// move starts moving a site to the parent o.To, or completes the move at once if it is forced. An order that names the
// current parent cancels a pending move. A key in the order is pinned: it overrides the key that the old parent reports
// for the site.
//
// During a move, p.Next is the future parent, until the site has connected to it. Afterwards p.Former is the previous
// parent, for as long as it still forwards the site's data.
func (d *draft) move(p *topology.Place, o topology.Order) error {
	if o.Key != "" {
		key, err := hex.DecodeString(o.Key)
		if err != nil || len(key) != wire.DigestBytes {
			return wire.Refuse(wire.CodeMalformed,
				"a key is %d hex digits, as fengsui topology show --json prints it at %s", 2*wire.DigestBytes, o.Site)
		}
		p.Key = key
		p.Pinned = true
	}
	if o.To != p.Parent {
		if err := d.checkCanBeParent(o.To, o.Site, p); err != nil {
			return err
		}
	}
	switch {
	case o.Force:
		p.Former = ""
		d.setParent(p, o.To)
		d.notef("%s is below %s, by force", o.Site, o.To)
	case o.To == p.Parent && p.Next != "":
		d.notef("%s stays below %s", o.Site, o.To)
		p.Next = ""
		p.Pinned = false
	case o.To == p.Parent:
		// Nothing to do: the site is already below that parent.
	case o.To == p.Next && o.Key == "":
		// Nothing to do: the same move has already been ordered.
	case p.Former != "" && p.Former != o.To:
		return wire.Refuse(wire.CodeConflict, "%s has not handed over all of %s yet: wait, or add --force", p.Former,
			o.Site)
	default:
		p.Next = o.To
		d.notef("%s is to move from %s to %s", o.Site, p.Parent, o.To)
	}
	return nil
}

// setBackupParent sets or clears the site that substitutes for an unreachable parent. With o.Direct, urgent data may go
// to the top site if no parent answers.
func (d *draft) setBackupParent(p *topology.Place, o topology.Order) error {
	directToOwnParent := o.Direct && p.Parent == d.Top
	if o.To == p.Parent || directToOwnParent {
		return wire.Refuse(wire.CodeConflict, "%s is the parent of %s already", p.Parent, o.Site)
	}
	if o.To != "" || o.Direct {
		if err := d.checkCanBeParent(cmp.Or(o.To, d.Top), o.Site, p); err != nil {
			return err
		}
	}
	// Mention the backup parent unless the order only adds direct reporting.
	if p.Backup != o.To || !o.Direct {
		d.notef("the backup parent of %s is %s", o.Site, cmp.Or(o.To, "none"))
	}
	p.Backup = o.To
	p.Direct = o.Direct
	if o.Direct {
		d.notef("%s may report directly", o.Site)
	}
	return nil
}

// drain stops a site from accepting children, and moves its children to o.To. Children that are already moving
// elsewhere are left alone, unless the order is forced.
func (d *draft) drain(p *topology.Place, o topology.Order) error {
	if o.To == o.Site {
		return wire.Refuse(wire.CodeForbidden, "%s cannot be drained into itself", o.Site)
	}
	p.Drained = true
	d.notef("%s is drained", o.Site)
	d.removeReferences(o)
	toMove := slices.DeleteFunc(d.children(o.Site), func(s identity.Site) bool {
		return d.Places[s].Next != "" && !o.Force
	})
	return d.applyToEach(toMove, topology.Order{Verb: topology.Move, To: o.To, Force: o.Force})
}

// removeReferences removes the order's site from the places of all other sites: as their backup parent, and as the
// target of a pending move. It stays a former parent, which still forwards data, unless the order is forced or retires
// the site.
func (d *draft) removeReferences(o topology.Order) {
	for site, p := range d.Places {
		if p.Backup == o.Site {
			p.Backup = ""
		}
		if p.Next == o.Site {
			p.Next = ""
			p.Pinned = false
		}
		if p.Former == o.Site && (o.Force || o.Verb == topology.Retire) {
			p.Former = ""
		}
		d.Places[site] = p
	}
}

// retire removes a site that has no children from the tree, so that its key is no longer accepted. Unless the order is
// forced, the site must be drained and reachable, must not be moving, and must have delivered all its records.
func (d *draft) retire(p *topology.Place, o topology.Order) error {
	switch r, children := d.bestReport(o.Site), d.children(o.Site); {
	case p.Retired:
		return nil
	case len(children) > 0:
		return wire.Refuse(wire.CodeConflict, "%s is the parent of %v: fengsui topology drain %s --to SITE", o.Site,
			children, o.Site)
	case len(p.Key) == 0:
		return wire.Refuse(wire.CodeConflict, "no key of %s is known here: revoke it at %s", o.Site, p.Parent)
	case o.Force:
		// A forced order skips the remaining checks.
	case !p.Drained || !p.NotMoving():
		return wire.Refuse(wire.CodeConflict, "%s is at work: fengsui topology drain %s", o.Site, o.Site)
	case !r.Live:
		return wire.Refuse(wire.CodeConflict,
			"%s cannot be reached, so what it still holds is not known: wait, or give that up with --force", o.Site)
	case !d.hasCurrentTopology(o.Site) || r.Backlog > 0:
		return wire.Refuse(wire.CodeConflict,
			"%s has not said yet that all is delivered (%d records wait): wait, or give them up with --force", o.Site,
			r.Backlog)
	}
	d.removeReferences(o)
	*p = topology.Place{Name: p.Name, Key: p.Key, Parent: p.Parent, Past: p.Past, Retired: true}
	d.notef("%s is retired", o.Site)
	return nil
}
