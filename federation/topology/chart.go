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
	ChartBytesMax = 512 << 10
	pastMax       = 64 // former carriers of one site
)

// Chart is where the tree departs from its codes. Once it is shared it is not changed.
type Chart struct {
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
func Parse(body []byte) (*Chart, error) {
	if len(body) > ChartBytesMax {
		return nil, fmt.Errorf("a chart of %d bytes, at most %d", len(body), ChartBytesMax)
	}
	c := &Chart{}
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

func (c *Chart) check(site identity.Site) error {
	p := c.Places[site]
	if len(p.Past) > pastMax {
		return fmt.Errorf("it has had %d parents, at most %d", len(p.Past), pastMax)
	}
	for i, s := range append([]identity.Site{site, p.Parent}, p.ever()...) {
		switch _, err := identity.ParseSite(string(s)); {
		case err != nil:
			return err
		case !c.Top.Contains(s):
			return fmt.Errorf("%s is not of the tree of %s", s, c.Top)
		case i > 0 && !Outranks(s, site):
			return fmt.Errorf("%s is not of a higher tier", s)
		}
	}
	return nil
}

// Outranks tells whether a is of a higher tier than b. Only such a site can carry b, so no mix of orders closes a loop.
func Outranks(a, b identity.Site) bool { return len(a.Prefix()) < len(b.Prefix()) }

// Sites lists the sites that have a place, in order.
func (c *Chart) Sites() []identity.Site {
	if c == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(c.Places))
}

// Place is what was ordered about a site; its Parent is empty when nothing was.
func (c *Chart) Place(site identity.Site) Place {
	if c == nil {
		return Place{}
	}
	return c.Places[site]
}

// Station is where a site is found; empty when the chart sends nobody there.
func (c *Chart) Station(site identity.Site) Station {
	if c == nil {
		return Station{}
	}
	return c.Stations[site]
}

// Number is the version; 0 of no chart.
func (c *Chart) Number() uint64 {
	if c == nil {
		return 0
	}
	return c.Version
}

func named(sites ...identity.Site) []identity.Site {
	return slices.DeleteFunc(sites, func(s identity.Site) bool { return s == "" })
}

func (p Place) parent() []identity.Site { return named(p.Parent) }

// Carriers lists the sites through which the site's records may climb now.
func (p Place) Carriers() []identity.Site { return named(p.Parent, p.Next, p.Former, p.Backup) }

func (p Place) ever() []identity.Site { return append(p.Carriers(), p.Past...) }

// Contains tells whether b is a or stands under its command.
func (c *Chart) Contains(a, b identity.Site) bool { return c.reaches(a, b, Place.parent) }

// Carries tells whether what is b's may pass through a.
func (c *Chart) Carries(a, b identity.Site) bool { return c.reaches(a, b, Place.Carriers) }

// Carried tells whether what is b's may pass through a, or once might.
func (c *Chart) Carried(a, b identity.Site) bool { return a.Contains(b) || c.reaches(a, b, Place.ever) }

// reaches climbs from b, by the codes up to the nearest site that has a place, and from there by the ways given.
func (c *Chart) reaches(a, b identity.Site, ways func(Place) []identity.Site) bool {
	if c == nil {
		return a.Contains(b)
	}
	for queue, i := []identity.Site{b}, 0; i < len(queue); i++ {
		placed := c.nearest(queue[i])
		if a.Contains(queue[i]) && (placed == "" || placed.Contains(a)) {
			return true
		}
		for _, up := range ways(c.Places[placed]) {
			if !slices.Contains(queue, up) {
				queue = append(queue, up)
			}
		}
	}
	return false
}

// nearest is the site itself or the lowest above it by code that has a place; empty when none has.
func (c *Chart) nearest(site identity.Site) identity.Site {
	for p := site.Prefix(); len(p) >= 2; p = p[:len(p)-2] {
		if _, ok := c.Places[codeOf(p)]; ok {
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
func (c *Chart) Ancestors(site identity.Site) (list []identity.Site) {
	for queue := []identity.Site{site}; len(queue) > 0; queue = queue[1:] {
		for p := queue[0].Prefix(); len(p) >= 2; p = p[:len(p)-2] {
			if code := codeOf(p); !slices.Contains(list, code) {
				list, queue = append(list, code), append(queue, c.Place(code).ever()...)
			}
		}
	}
	slices.Sort(list)
	return list
}

// Wards lists the sites that a carries though their codes do not lie below its own.
func (c *Chart) Wards(a identity.Site) []identity.Site {
	return slices.DeleteFunc(c.Sites(), func(s identity.Site) bool { return a.Contains(s) || !c.Carries(a, s) })
}

// Scope is a text that changes when the chart says something else about who carries a site or those below it. It is empty where codes say all.
func (c *Chart) Scope(site identity.Site) (text []byte) {
	for _, s := range c.Sites() {
		if p := c.Places[s]; c.Carried(site, s) || c.Carried(s, site) {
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
func (c *Chart) Ways(site identity.Site) (list []Way) {
	p := c.Place(site)
	all := []Way{{p.Next, Next}, {p.Parent, Parent}, {p.Backup, Backup}}
	if p.Direct {
		all = append(all, Way{c.Top, Direct})
	}
	for _, w := range all {
		if w.Site != "" && !slices.ContainsFunc(list, func(o Way) bool { return o.Site == w.Site }) {
			list = append(list, w)
		}
	}
	return list
}

// RoleOf is what upper is to a site that would hold its line there; empty when it may not. Of a site without a place, any above its code may be the parent.
func (c *Chart) RoleOf(upper, site identity.Site) Role {
	ways := c.Ways(site)
	if len(ways) == 0 && upper.Above(site) && c.Contains(upper, site) {
		return Parent
	}
	for _, w := range ways {
		if w.Site == upper {
			return w.Role
		}
	}
	return ""
}
