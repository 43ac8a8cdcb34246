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

// addrsMax is how many addresses of one site a chart lists: a site has seven nodes at most.
const addrsMax = 7

// draft is the next chart while it is drawn, with what the sites have reported.
type draft struct {
	topology.Document
	baseVersion uint64 // version of the chart before
	reports     map[identity.Site][]register.Report
	notes       []string // what has changed
	now         time.Time
}

func newDraft(current *topology.Document, self *wire.SiteState, reports []register.Report, now time.Time) *draft {
	d := &draft{baseVersion: current.Number(), reports: map[identity.Site][]register.Report{}, now: now.UTC()}
	d.Version, d.Top, d.Places = d.baseVersion+1, identity.Site(self.Site), map[identity.Site]topology.Place{}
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

// reportFrom is what one parent reports of a site; empty when nothing.
func (d *draft) reportFrom(site, parent identity.Site) register.Report {
	for _, r := range d.reports[site] {
		if r.Parent == string(parent) {
			return r
		}
	}
	return register.Report{}
}

// bestReport is the freshest report of a site; empty when there is none.
func (d *draft) bestReport(site identity.Site) (best register.Report) {
	for _, r := range d.reports[site] {
		if best.SiteState == nil || r.Live && !best.Live {
			best = r
		}
	}
	return best
}

// parentOf is the parent by the chart, else as reported.
func (d *draft) parentOf(site identity.Site) identity.Site {
	return cmp.Or(d.Places[site].Parent, identity.Site(d.bestReport(site).GetParent()))
}

func (d *draft) children(site identity.Site) []identity.Site {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.reports)), func(s identity.Site) bool { return d.parentOf(s) != site || d.Places[s].Retired })
}

// hasCurrentTopology tells whether a site has reported by the chart that is held.
func (d *draft) hasCurrentTopology(site identity.Site) bool {
	return site == d.Top || d.bestReport(site).GetChart() == d.baseVersion
}

// checkNoneAhead names a site that goes by a later chart than the one held, as after the topmost site was restored from a backup.
func (d *draft) checkNoneAhead() error {
	for _, site := range d.children(d.Top) {
		if v := d.bestReport(site).GetChart(); v > d.baseVersion {
			return wire.Refuse(wire.CodeConflict, "%s goes by chart %d and this site by %d, as after a restored backup: fengsui topology export there, "+
				"topology import here; or give any order with --force, which undoes what was ordered since", site, v, d.baseVersion)
		}
	}
	return nil
}

// advance takes the steps that the reports allow, and follows the keys that parents have on record. It tells whether a move got further.
func (d *draft) advance() (progressed bool) {
	for _, site := range d.Sites() {
		p := d.Places[site]
		if key := d.reportFrom(site, p.Parent).GetKey(); d.hasCurrentTopology(p.Parent) && !p.Pinned && !bytes.Equal(key, p.Key) && (len(key) > 0 || !p.Retired) {
			p.Key, p.Retired = key, false
			d.notef("%s has another key of %s on record, or none", p.Parent, site)
		}
		switch {
		case p.Next != "" && len(p.Key) > 0 && d.hasCurrentTopology(p.Next) && d.reportFrom(site, p.Next).Live:
			p.Former, progressed = p.Parent, true
			d.setParent(&p, p.Next)
			d.notef("%s has moved from %s to %s", site, p.Former, p.Parent)
		case p.Former != "" && d.hasCurrentTopology(p.Parent) && d.hasCurrentTopology(p.Former) && !slices.Contains(d.bestReport(p.Former).GetOwes(), string(site)):
			d.notef("%s has handed over all of %s", p.Former, site)
			p.Former, progressed = "", true
		}
		d.Places[site] = p
	}
	return progressed
}

func (d *draft) setParent(p *topology.Place, parent identity.Site) {
	p.Parent, p.Next, p.Pinned, p.Direct = parent, "", false, p.Direct && parent != d.Top
	if p.Backup == parent {
		p.Backup = ""
	}
}

// finish lists where the sites are found to which the chart sends others, and returns the chart; nil when nothing has changed.
func (d *draft) finish() *topology.Document {
	stations := map[identity.Site]topology.Station{}
	for site := range d.Places {
		for _, way := range d.Ways(site) {
			stations[way.Site] = d.station(way.Site)
		}
	}
	if len(d.notes) == 0 && (len(stations) == 0 || reflect.DeepEqual(stations, d.Stations)) {
		return nil
	}
	d.Stations, d.Note = stations, wire.Clip(cmp.Or(strings.Join(d.notes, "; "), "a parent has other addresses, or another certificate"))
	return &d.Document
}

func (d *draft) station(site identity.Site) topology.Station {
	r := d.reportFrom(site, d.parentOf(site))
	if len(r.GetNodes()) == 0 {
		return d.Stations[site]
	}
	s := topology.Station{Key: r.Key, Certified: r.Certified}
	for _, n := range r.Nodes[:min(len(r.Nodes), addrsMax)] {
		s.Addrs = append(s.Addrs, n.GetAddress())
	}
	slices.Sort(s.Addrs)
	return s
}
