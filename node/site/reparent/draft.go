package reparent

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// addrsMax is the maximum number of addresses listed for one site. A site has at most seven nodes.
const addrsMax = 7

// draft is the next topology document (the description of the tree of sites) under construction at the top site,
// together with the reports of the sites. A report is the state of a site as one parent has it on record. It is Live if
// the site is connected to that parent.
//
// In the document, a Place is the position in the tree that an operator has assigned to a site: its parent, and during
// a move its next or former parent. A Station holds the addresses and key by which a site is reached.
type draft struct {
	topology.Document
	baseVersion uint64 // version of the current document
	reports     map[identity.Site][]register.Report
	notes       []string // descriptions of the changes
	now         time.Time

	// replaceableVersion is the version of a later document that the sites below hold, and that has no further orders.
	replaceableVersion uint64
}

func newDraft(current *topology.Document, self *wire.SiteState, reports []register.Report, now time.Time) *draft {
	d := &draft{baseVersion: current.Number(), reports: map[identity.Site][]register.Report{}, now: now.UTC()}
	d.Version = d.baseVersion + 1
	d.Top = identity.Site(self.Site)
	d.Places = map[identity.Site]topology.Place{}
	if current != nil {
		maps.Copy(d.Places, current.Places)
		d.Stations = current.Stations
	}
	for _, r := range append(reports, register.Report{SiteState: self, Live: true}) {
		d.reports[identity.Site(r.Site)] = append(d.reports[identity.Site(r.Site)], r)
	}
	return d
}

func (d *draft) notef(format string, args ...any) {
	d.notes = append(d.notes, fmt.Sprintf(format, args...))
}

// reportFrom returns one parent's report of a site, or the zero value if there is none.
func (d *draft) reportFrom(site, parent identity.Site) register.Report {
	for _, r := range d.reports[site] {
		if r.Parent == string(parent) {
			return r
		}
	}
	return register.Report{}
}

// bestReport returns a report of a site, preferring a live one. It returns the zero value if there is none.
func (d *draft) bestReport(site identity.Site) (best register.Report) {
	for _, r := range d.reports[site] {
		isFirstLive := r.Live && !best.Live
		if best.SiteState == nil || isFirstLive {
			best = r
		}
	}
	return best
}

// parentOf returns a site's parent according to the topology document or, failing that, the reports.
func (d *draft) parentOf(site identity.Site) identity.Site {
	return cmp.Or(d.Places[site].Parent, identity.Site(d.bestReport(site).GetParent()))
}

func (d *draft) children(site identity.Site) []identity.Site {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.reports)), func(s identity.Site) bool {
		return d.parentOf(s) != site || d.Places[s].Retired
	})
}

// hasCurrentTopology reports whether a site has reported that it uses the current topology document. The wire field
// Chart holds the version of the document that a site uses.
func (d *draft) hasCurrentTopology(site identity.Site) bool {
	return site == d.Top || d.bestReport(site).GetChart() == d.baseVersion
}

// checkNoneAhead returns an error if a child uses a later topology document than this site, as happens after the top
// site is restored from a backup.
func (d *draft) checkNoneAhead() error {
	for _, site := range d.children(d.Top) {
		if v := d.bestReport(site).GetChart(); v > max(d.baseVersion, d.replaceableVersion) {
			return wire.Refuse(wire.CodeConflict,
				"%s goes by chart %d and this site by %d, as after a restored backup: fengsui topology export there, "+
					"topology import here; or give any order with --force, which undoes what was ordered since", site,
				v,
				d.baseVersion)
		}
	}
	return nil
}

// advance takes each move of a site to a new parent one step further, if the reports allow it. It also updates site
// keys to those that their parents have on record. It reports whether any move progressed.
func (d *draft) advance() (progressed bool) {
	for _, site := range d.Sites() {
		place := d.Places[site]
		// Take over the key that the site's parent reports, unless an operator has fixed the key (Pinned). A retired
		// site is one whose key is no longer accepted. It becomes active again only if its parent reports a new key.
		key := d.reportFrom(site, place.Parent).GetKey()
		keyChanged := d.hasCurrentTopology(place.Parent) && !bytes.Equal(key, place.Key)
		staysRetired := place.Retired && len(key) == 0
		if keyChanged && !place.Pinned && !staysRetired {
			place.Key = key
			place.Retired = false
			d.notef("%s has another key of %s on record, or none", place.Parent, site)
		}
		canMove := place.Next != "" && len(place.Key) > 0 && d.hasCurrentTopology(place.Next)
		bothParentsKnowOfMove := place.Former != "" && d.hasCurrentTopology(place.Parent) &&
			d.hasCurrentTopology(place.Former)
		switch {
		// The site has connected to its next parent, so the former parent begins to hand over the site's records.
		case canMove && d.reportFrom(site, place.Next).Live:
			place.Former = place.Parent
			progressed = true
			d.setParent(&place, place.Next)
			d.notef("%s has moved from %s to %s", site, place.Former, place.Parent)
		// The move ends when the former parent has forwarded all of the site's records. Owes lists the sites whose
		// records it has yet to hand over.
		case bothParentsKnowOfMove && !slices.Contains(d.bestReport(place.Former).GetOwes(), string(site)):
			d.notef("%s has handed over all of %s", place.Former, site)
			place.Former = ""
			progressed = true
		}
		d.Places[site] = place
	}
	return progressed
}

func (d *draft) setParent(place *topology.Place, parent identity.Site) {
	place.Parent = parent
	place.Next = ""
	place.Pinned = false
	// Direct lets the site send urgent data to the top site if no parent answers, so it is pointless if the top site is
	// the parent. Likewise, the backup parent must differ from the parent.
	place.Direct = place.Direct && parent != d.Top
	if place.Backup == parent {
		place.Backup = ""
	}
}

// finish fills in the Station of every site to which another site may connect, and returns the document. It returns nil
// if nothing has changed.
func (d *draft) finish() *topology.Document {
	stations := map[identity.Site]topology.Station{}
	for site := range d.Places {
		// Add every site to which this one may connect its uplink.
		for _, target := range d.UplinkTargets(site) {
			stations[target.Site] = d.station(target.Site)
		}
	}
	if len(d.notes) == 0 && (len(stations) == 0 || reflect.DeepEqual(stations, d.Stations)) {
		return nil
	}
	d.Stations = stations
	d.Note = wire.Clip(cmp.Or(strings.Join(d.notes, "; "), "a parent has other addresses, or another certificate"))
	return &d.Document
}

// station returns the key and addresses at which a site accepts children. It keeps the previous ones if no report lists
// the site's nodes.
func (d *draft) station(site identity.Site) topology.Station {
	r := d.reportFrom(site, d.parentOf(site))
	if len(r.GetNodes()) == 0 {
		return d.Stations[site]
	}
	// Certified is the time at which the key was certified.
	s := topology.Station{Key: r.Key, Certified: r.Certified}
	for _, n := range r.Nodes[:min(len(r.Nodes), addrsMax)] {
		s.Addrs = append(s.Addrs, n.GetAddress())
	}
	slices.Sort(s.Addrs)
	return s
}
