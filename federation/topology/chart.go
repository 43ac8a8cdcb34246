package topology

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
)

// Bounds of a chart.
const (
	MaxDocumentBytes = 512 << 10
	maxPastCarriers  = 64 // former carriers of one site
)

// Document is where the tree departs from its codes. Once it is shared it is not changed.
type Document struct {
	Version  uint64                    `json:"version"`
	Top      identity.Site             `json:"top"`
	Note     string                    `json:"note"` // what this version changed, for the audit of every site
	Places   map[identity.Site]Place   `json:"places,omitempty"`
	Stations map[identity.Site]Station `json:"stations,omitempty"`
}

// Place is what was ordered about one site. Those below it go with it.
type Place struct {
	Name   string `json:"name,omitempty"`
	Key    []byte `json:"key,omitempty"`    // fingerprint of the site's key; none while its parent does not vouch for one
	Pinned bool   `json:"pinned,omitempty"` // a person gave the key: until the move ends the old parent's word does not count

	Parent identity.Site   `json:"parent"`
	Next   identity.Site   `json:"next,omitempty"`   // becomes the parent when the site has arrived there
	Former identity.Site   `json:"former,omitempty"` // was the parent, and still hands over what it holds
	Backup identity.Site   `json:"backup,omitempty"` // stands in while the parent is dark
	Direct bool            `json:"direct,omitempty"` // when nobody else answers, what is urgent goes to the topmost site
	Past   []identity.Site `json:"past,omitempty"`   // all that ever carried it

	Drained bool      `json:"drained,omitempty"` // it takes no children
	Retired bool      `json:"retired,omitempty"` // Key opens nothing any more
	Since   time.Time `json:"since,omitzero"`    // of the last order
}

// Station is how a site is found and recognised by those that did not enrol there.
type Station struct {
	Addrs     []string `json:"addrs"`
	Key       []byte   `json:"key"`       // fingerprint
	Certified int64    `json:"certified"` // unix seconds; another key counts only when it was certified later
}

// Parse reads a chart and checks its form. Who wrote it is not looked at.
func Parse(body []byte) (*Document, error) {
	if len(body) > MaxDocumentBytes {
		return nil, fmt.Errorf("a chart of %d bytes, at most %d", len(body), MaxDocumentBytes)
	}
	c := &Document{}
	if err := json.Unmarshal(body, c); err != nil {
		return nil, fmt.Errorf("read a chart: %w", err)
	}
	if _, err := identity.ParseSite(string(c.Top)); err != nil {
		return nil, fmt.Errorf("the top of a chart: %w", err)
	}
	for _, site := range c.Sites() {
		if err := c.check(site); err != nil {
			return nil, fmt.Errorf("the place of %.20q: %w", site, err)
		}
	}
	return c, nil
}

func (d *Document) check(site identity.Site) error {
	p := d.Places[site]
	if len(p.Past) > maxPastCarriers {
		return fmt.Errorf("it has had %d parents, at most %d", len(p.Past), maxPastCarriers)
	}
	for i, s := range append([]identity.Site{site, p.Parent}, p.allCarriers()...) {
		switch _, err := identity.ParseSite(string(s)); {
		case err != nil:
			return err
		case !d.Top.Contains(s):
			return fmt.Errorf("%s is not of the tree of %s", s, d.Top)
		case i > 0 && !Outranks(s, site):
			return fmt.Errorf("%s is not of a higher tier", s)
		}
	}
	return nil
}

// Outranks tells whether a is of a higher tier than b. Only such a site can carry b, so no mix of orders closes a loop.
func Outranks(a, b identity.Site) bool { return len(a.Prefix()) < len(b.Prefix()) }

// Sites lists the sites that have a place, in order.
func (d *Document) Sites() []identity.Site {
	if d == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(d.Places))
}

// Place is what was ordered about a site; its Parent is empty when nothing was.
func (d *Document) Place(site identity.Site) Place {
	if d == nil {
		return Place{}
	}
	return d.Places[site]
}

// Station is where a site is found; empty when the chart sends nobody there.
func (d *Document) Station(site identity.Site) Station {
	if d == nil {
		return Station{}
	}
	return d.Stations[site]
}

// Number is the version; 0 of no chart.
func (d *Document) Number() uint64 {
	if d == nil {
		return 0
	}
	return d.Version
}

func nonEmpty(sites ...identity.Site) []identity.Site {
	return slices.DeleteFunc(sites, func(s identity.Site) bool { return s == "" })
}

func (p Place) parent() []identity.Site { return nonEmpty(p.Parent) }

// Carriers lists the sites through which the site's records may climb now.
func (p Place) Carriers() []identity.Site { return nonEmpty(p.Parent, p.Next, p.Former, p.Backup) }

func (p Place) allCarriers() []identity.Site { return append(p.Carriers(), p.Past...) }

// Contains tells whether b is a or stands under its command.
func (d *Document) Contains(a, b identity.Site) bool { return d.reaches(a, b, Place.parent) }

// Carries tells whether what is b's may pass through a.
func (d *Document) Carries(a, b identity.Site) bool { return d.reaches(a, b, Place.Carriers) }

// Carried tells whether what is b's may pass through a, or once might.
func (d *Document) Carried(a, b identity.Site) bool {
	return a.Contains(b) || d.reaches(a, b, Place.allCarriers)
}

// reaches climbs from b, by the codes up to the nearest site that has a place, and from there by the ways given.
func (d *Document) reaches(a, b identity.Site, upperSites func(Place) []identity.Site) bool {
	if d == nil {
		return a.Contains(b)
	}
	for queue, i := []identity.Site{b}, 0; i < len(queue); i++ {
		placed := d.nearestPlaced(queue[i])
		if a.Contains(queue[i]) && (placed == "" || placed.Contains(a)) {
			return true
		}
		for _, up := range upperSites(d.Places[placed]) {
			if !slices.Contains(queue, up) {
				queue = append(queue, up)
			}
		}
	}
	return false
}

// nearestPlaced is the site itself or the lowest above it by code that has a place; empty when none has.
func (d *Document) nearestPlaced(site identity.Site) identity.Site {
	for p := site.Prefix(); len(p) >= 2; p = p[:len(p)-2] {
		if _, ok := d.Places[codeOf(p)]; ok {
			return codeOf(p)
		}
	}
	return ""
}

// codeOf is the code that has a prefix.
func codeOf(prefix string) identity.Site {
	const shortest = "000000"
	return identity.Site(prefix + shortest[min(len(prefix), len(shortest)):])
}

// Ancestors lists, in order, a site and every code below 000000 that carries it or once did, by the codes or by the chart.
func (d *Document) Ancestors(site identity.Site) (list []identity.Site) {
	for queue := []identity.Site{site}; len(queue) > 0; queue = queue[1:] {
		for p := queue[0].Prefix(); len(p) >= 2; p = p[:len(p)-2] {
			if code := codeOf(p); !slices.Contains(list, code) {
				list, queue = append(list, code), append(queue, d.Place(code).allCarriers()...)
			}
		}
	}
	slices.Sort(list)
	return list
}

// Wards lists the sites that a carries though their codes do not lie below its own.
func (d *Document) Wards(a identity.Site) []identity.Site {
	return slices.DeleteFunc(d.Sites(), func(s identity.Site) bool { return a.Contains(s) || !d.Carries(a, s) })
}

// Scope is a text that changes when the chart says something else about who carries a site or those below it. It is empty where codes say all.
func (d *Document) Scope(site identity.Site) (text []byte) {
	for _, s := range d.Sites() {
		if p := d.Places[s]; d.Carried(site, s) || d.Carried(s, site) {
			text = fmt.Appendln(text, s, p.Carriers(), p.Past)
		}
	}
	return text
}

// Role is what a site is to one that holds its line there.
type Role string

// The roles, the one preferred first.
const (
	Next   Role = "next"
	Parent Role = "parent"
	Backup Role = "backup"
	Direct Role = "direct"
)

// Way is a site at which another may hold its line.
type Way struct {
	Site identity.Site
	Role Role
}

// Ways lists where a site may hold its line, the best first; nothing when it has no place.
func (d *Document) Ways(site identity.Site) (list []Way) {
	p := d.Place(site)
	all := []Way{{p.Next, Next}, {p.Parent, Parent}, {p.Backup, Backup}}
	if p.Direct {
		all = append(all, Way{d.Top, Direct})
	}
	for _, w := range all {
		if w.Site != "" && !slices.ContainsFunc(list, func(o Way) bool { return o.Site == w.Site }) {
			list = append(list, w)
		}
	}
	return list
}

// RoleOf is what upper is to a site that would hold its line there; empty when it may not. Of a site without a place, any above its code may be the parent.
func (d *Document) RoleOf(upper, site identity.Site) Role {
	ways := d.Ways(site)
	if len(ways) == 0 && upper.Above(site) && d.Contains(upper, site) {
		return Parent
	}
	for _, w := range ways {
		if w.Site == upper {
			return w.Role
		}
	}
	return ""
}
