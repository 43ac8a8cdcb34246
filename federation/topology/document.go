package topology

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
)

// Limits of a topology document.
const (
	MaxDocumentBytes = 512 << 10
	maxPastCarriers  = 64 // maximum length of Place.Past
)

// Document is a topology document: it lists where the tree of sites differs from the hierarchy of site codes. Error
// messages call it a "chart". It must not be modified once it is shared.
//
// A site's code is a prefix padded with zeros: the code 440100 has the prefix 4401. By default, a site is above all
// sites whose prefixes extend its own, and a shorter prefix means a higher tier. identity.Site.Contains tests for this
// default relation, and is also true for the site itself.
//
// A site "carries" another if it forwards that site's data upward.
type Document struct {
	Version  uint64                    `json:"version"`
	Top      identity.Site             `json:"top"`
	Note     string                    `json:"note"` // describes this version's change, for every site's audit trail
	Places   map[identity.Site]Place   `json:"places,omitempty"`
	Stations map[identity.Site]Station `json:"stations,omitempty"`
}

// Place is the position in the tree that the top site has assigned to one site, which is then called a placed site. The
// sites below it move with it. A Place results from orders, which are an operator's requests to change the tree, such
// as to move a site below another parent.
type Place struct {
	Name string `json:"name,omitempty"`
	// fingerprint of the site's key; empty until its parent has reported a key for it
	Key []byte `json:"key,omitempty"`
	// Pinned means that an operator supplied Key when moving the site to another parent. Until that move ends, the key
	// that the old parent reports for the site is ignored.
	Pinned bool `json:"pinned,omitempty"`

	Parent identity.Site   `json:"parent"`
	Next   identity.Site   `json:"next,omitempty"`   // becomes the parent once the site has connected to it
	Former identity.Site   `json:"former,omitempty"` // the previous parent, which is still forwarding the site's data
	Backup identity.Site   `json:"backup,omitempty"` // substitutes for the parent while that is unreachable
	Direct bool            `json:"direct,omitempty"` // urgent data goes to the top site if no other parent answers
	Past   []identity.Site `json:"past,omitempty"`   // all sites that have ever carried it

	Drained bool      `json:"drained,omitempty"` // the site accepts no children
	Retired bool      `json:"retired,omitempty"` // Key is no longer accepted
	Since   time.Time `json:"since,omitzero"`    // time of the last order
}

// Station holds the addresses and the key of an upper site. The document may direct a lower site to an upper site that
// it never enrolled with. The lower site needs the Station to reach and authenticate that upper site.
type Station struct {
	Addrs []string `json:"addrs"`
	Key   []byte   `json:"key"` // fingerprint
	// when Key was certified, in Unix seconds; a different key is accepted only if it was certified later
	Certified int64 `json:"certified"`
}

// Parse decodes a topology document and validates its structure. It does not verify the author.
func Parse(body []byte) (*Document, error) {
	if len(body) > MaxDocumentBytes {
		return nil, fmt.Errorf("a chart of %d bytes, at most %d", len(body), MaxDocumentBytes)
	}
	doc := &Document{}
	if err := json.Unmarshal(body, doc); err != nil {
		return nil, fmt.Errorf("read a chart: %w", err)
	}
	if _, err := identity.ParseSite(string(doc.Top)); err != nil {
		return nil, fmt.Errorf("the top of a chart: %w", err)
	}
	for _, site := range doc.Sites() {
		if err := doc.check(site); err != nil {
			return nil, fmt.Errorf("the place of %.20q: %w", site, err)
		}
	}
	return doc, nil
}

// check validates a site's Place. Every code in it must be well formed and below the top site, and every site that
// carries it (forwards its data upward) must be of a higher tier.
func (d *Document) check(site identity.Site) error {
	p := d.Places[site]
	if len(p.Past) > maxPastCarriers {
		return fmt.Errorf("it has had %d parents, at most %d", len(p.Past), maxPastCarriers)
	}
	sites := append([]identity.Site{site, p.Parent}, p.allCarriers()...)
	for i, s := range sites {
		_, err := identity.ParseSite(string(s))
		switch {
		case err != nil:
			return err
		case !d.Top.Contains(s):
			return fmt.Errorf("%s is not of the tree of %s", s, d.Top)
		// Index 0 is the site itself.
		case i > 0 && !Outranks(s, site):
			return fmt.Errorf("%s is not of a higher tier", s)
		}
	}
	return nil
}

// Outranks reports whether a is of a higher tier than b. Only such a site can carry b, so no combination of orders can
// create a cycle.
func Outranks(a, b identity.Site) bool { return len(a.Prefix()) < len(b.Prefix()) }

// Sites returns the sites that have a Place, sorted.
func (d *Document) Sites() []identity.Site {
	if d == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(d.Places))
}

// Place returns the Place of a site. If the site has no Place, the result is the zero value, whose Parent is empty.
func (d *Document) Place(site identity.Site) Place {
	if d == nil {
		return Place{}
	}
	return d.Places[site]
}

// Station returns the site's addresses and key, or the zero value if the document directs no site there.
func (d *Document) Station(site identity.Site) Station {
	if d == nil {
		return Station{}
	}
	return d.Stations[site]
}

// Number returns the version, or 0 for a nil Document.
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

// Carriers lists the sites through which the site's records may currently be forwarded upward.
func (p Place) Carriers() []identity.Site { return nonEmpty(p.Parent, p.Next, p.Former, p.Backup) }

// allCarriers lists the site's current and past carriers.
func (p Place) allCarriers() []identity.Site { return append(p.Carriers(), p.Past...) }

// Contains reports whether b equals a or is under a's authority. It follows the parents that the document orders,
// whereas identity.Site.Contains compares only the site codes.
func (d *Document) Contains(a, b identity.Site) bool { return d.isAtOrAbove(a, b, Place.parent) }

// Carries reports whether b's data may pass through a.
func (d *Document) Carries(a, b identity.Site) bool { return d.isAtOrAbove(a, b, Place.Carriers) }

// EverCarried reports whether b's data may pass through a, or was once allowed to.
func (d *Document) EverCarried(a, b identity.Site) bool {
	return a.Contains(b) || d.isAtOrAbove(a, b, Place.allCarriers)
}

// isAtOrAbove reports whether a is found by walking up from b. The walk follows site codes to the nearest site that has
// a Place, and continues from the sites that upperSites returns for that Place.
func (d *Document) isAtOrAbove(a, b identity.Site, upperSites func(Place) []identity.Site) bool {
	if d == nil {
		return a.Contains(b)
	}
	queue := []identity.Site{b}
	for i := 0; i < len(queue); i++ {
		placed := d.nearestPlaced(queue[i])
		// The part of the code hierarchy that still applies runs from queue[i] up to its nearest placed site. Above
		// that, the Place overrides the codes. a is found if it lies in that part.
		if a.Contains(queue[i]) && (placed == "" || placed.Contains(a)) {
			return true
		}
		for _, upper := range upperSites(d.Places[placed]) {
			if !slices.Contains(queue, upper) {
				queue = append(queue, upper)
			}
		}
	}
	return false
}

// nearestPlaced returns the site itself or its lowest ancestor by code that has a Place, or "" if there is none.
func (d *Document) nearestPlaced(site identity.Site) identity.Site {
	// Each step up the hierarchy removes two digits from the prefix.
	for p := site.Prefix(); len(p) >= 2; p = p[:len(p)-2] {
		if _, ok := d.Places[codeOf(p)]; ok {
			return codeOf(p)
		}
	}
	return ""
}

// codeOf pads a prefix with zeros to form a site code.
func codeOf(prefix string) identity.Site {
	const minCodeLength = 6
	padding := max(0, minCodeLength-len(prefix))
	return identity.Site(prefix + strings.Repeat("0", padding))
}

// Ancestors returns, sorted, the site and every code that carries it or once did, according to the site codes or the
// document. The root code 000000 is left out.
func (d *Document) Ancestors(site identity.Site) (list []identity.Site) {
	for queue := []identity.Site{site}; len(queue) > 0; queue = queue[1:] {
		for p := queue[0].Prefix(); len(p) >= 2; p = p[:len(p)-2] {
			if code := codeOf(p); !slices.Contains(list, code) {
				list = append(list, code)
				queue = append(queue, d.Place(code).allCarriers()...)
			}
		}
	}
	slices.Sort(list)
	return list
}

// CarriedOutsideCode lists the sites with a Place that the given site carries although their codes are not below its
// own.
func (d *Document) CarriedOutsideCode(site identity.Site) []identity.Site {
	return slices.DeleteFunc(d.Sites(), func(s identity.Site) bool { return site.Contains(s) || !d.Carries(site, s) })
}

// Scope returns a text that describes the routes that concern a site: the current and past carriers of every placed
// site above or below it. Callers use the text to detect a change of these routes. It is empty if the site codes alone
// determine the routes.
func (d *Document) Scope(site identity.Site) (text []byte) {
	for _, s := range d.Sites() {
		if p := d.Places[s]; d.EverCarried(site, s) || d.EverCarried(s, site) {
			text = fmt.Appendln(text, s, p.Carriers(), p.Past)
		}
	}
	return text
}

// Role says in which capacity an upper site accepts the uplink of a lower site.
type Role string

// The roles, in order of preference. Each is named after the field of Place that grants it.
const (
	Next   Role = "next"
	Parent Role = "parent"
	Backup Role = "backup"
	Direct Role = "direct"
)

// UplinkTarget is a possible uplink target: an upper site and its role.
type UplinkTarget struct {
	Site identity.Site
	Role Role
}

// UplinkTargets lists the sites to which a site may connect its uplink, in order of preference. The list is empty if
// the site has no Place.
func (d *Document) UplinkTargets(site identity.Site) (list []UplinkTarget) {
	p := d.Place(site)
	candidates := []UplinkTarget{
		{Site: p.Next, Role: Next},
		{Site: p.Parent, Role: Parent},
		{Site: p.Backup, Role: Backup},
	}
	if p.Direct {
		candidates = append(candidates, UplinkTarget{Site: d.Top, Role: Direct})
	}
	// A site that has several roles is listed once, with the most preferred one.
	for _, candidate := range candidates {
		listed := slices.ContainsFunc(list, func(t UplinkTarget) bool { return t.Site == candidate.Site })
		if candidate.Site != "" && !listed {
			list = append(list, candidate)
		}
	}
	return list
}

// RoleOf returns the role of upper for a site that connects its uplink to it, or "" if that is not allowed. For a site
// without a Place, any site above its code may be the parent.
func (d *Document) RoleOf(upper, site identity.Site) Role {
	targets := d.UplinkTargets(site)
	if len(targets) == 0 && upper.Above(site) && d.Contains(upper, site) {
		return Parent
	}
	for _, target := range targets {
		if target.Site == upper {
			return target.Role
		}
	}
	return ""
}
