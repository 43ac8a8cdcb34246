package lookup

import (
	"iter"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/asset"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/directory"
)

// MachineIndex knows the machines that were found.
type MachineIndex interface {
	Machines(identity.Site) []*asset.Machine
	At(identity.Site, netip.Addr) *asset.Machine
}

// Context is the assets of a site and of those below.
type Context struct {
	Site        identity.Site
	Tree        *topology.Lineage // nil: sites stand as their codes say
	Directories func() (map[identity.Site]*directory.View, error)
	Found       MachineIndex // nil: none were
}

// Covers tells whether a site lies in a scope: a site with all below it, with "!" behind its code that site alone, "" for this one's subtree.
func (c *Context) Covers(scope string, site identity.Site) bool {
	code, alone := strings.CutSuffix(scope, "!")
	return c.Tree.Contains(c.Site, site) && (code == "" || identity.Site(code) == site || !alone && c.Tree.Contains(identity.Site(code), site))
}

// View is the estate while one question is answered.
type View struct {
	directories map[identity.Site]*directory.View
	found       MachineIndex
}

// View reads the directories.
func (c *Context) View() (View, error) {
	directories, err := c.Directories()
	return View{directories, c.Found}, err
}

// Asset is what stands at an address. Either half may be nil.
type Asset struct {
	Addr    netip.Addr // the one that it is listed under
	Entry   *directory.Asset
	Machine *asset.Machine

	directory *directory.View
}

// At finds an asset by any of its addresses.
func (v View) At(site identity.Site, addr netip.Addr) Asset {
	a := Asset{Addr: addr, directory: v.directories[site]}
	if v.found != nil && addr.IsValid() {
		a.Machine = v.found.At(site, addr)
	}
	if !a.registeredAt(addr) && a.Machine != nil && !slices.ContainsFunc(a.Machine.Addresses, a.registeredAt) {
		a.Addr = a.Machine.Addr()
	}
	return a
}

func (a *Asset) registeredAt(addr netip.Addr) bool {
	if a.directory != nil {
		a.Addr, a.Entry = addr, a.directory.AssetAt(addr)
	}
	return a.Entry != nil
}

// All yields each asset of a site once. Machines that nobody has registered count if they serve something: the others are people's desks.
func (v View) All(site identity.Site) iter.Seq[Asset] {
	return func(yield func(Asset) bool) {
		if d := v.directories[site]; d != nil {
			for _, entry := range d.Assets {
				if addr, err := netip.ParseAddr(entry.IP); err == nil && !yield(v.At(site, addr)) {
					return
				}
			}
		}
		if v.found == nil {
			return
		}
		for _, m := range v.found.Machines(site) {
			if a := v.At(site, m.Addr()); a.Entry == nil && len(m.Services) > 0 && !m.Offline && !yield(a) {
				return
			}
		}
	}
}

// Important tells that it is graded so, or is critical infrastructure.
func (a *Asset) Important() bool {
	return a.Entry != nil && (a.Entry.CII || a.Entry.Importance == directory.Important || a.Entry.Importance == directory.EspeciallyImportant)
}

// Exposed tells whether a port, or with 0 any, has served the Internet. Where no probe can see that, a tag in the directory says it of all ports.
func (a *Asset) Exposed(port uint16) bool {
	if a.Entry != nil && (slices.Contains(a.Entry.Tags, "internet") || slices.Contains(a.Entry.Tags, "互联网")) {
		return true
	}
	if a.Machine != nil {
		for i := range a.Machine.Services {
			if s := &a.Machine.Services[i]; !s.Exposed.IsZero() && (port == 0 || s.Port == port) {
				return true
			}
		}
	}
	return false
}

// Value grades confidentiality, integrity and availability from 1 to 5: by importance, raised by the data that it holds and by being critical.
func (a *Asset) Value() (confidentiality, integrity, availability int) {
	if a.Entry == nil {
		return 2, 2, 2
	}
	base := max(2, map[string]int{directory.Important: 4, directory.EspeciallyImportant: 5}[a.Entry.Importance])
	confidentiality, integrity, availability = base, base, base
	for _, data := range a.Entry.Data {
		confidentiality = max(confidentiality, map[string]int{"sensitive": 3, "key_data": 4, "state_secret": 5}[data])
	}
	if a.Entry.CII {
		availability = 5
	}
	return confidentiality, integrity, availability
}

// Label is what lists say of an asset.
type Label struct {
	Name   string `json:"name,omitempty" doc:"absent: it is not registered"`
	System string `json:"system,omitempty"`
	Unit   string `json:"unit,omitempty"`
}

// Label names it.
func (a *Asset) Label() Label {
	if a.Entry == nil {
		return Label{}
	}
	return Label{Name: a.Entry.Name, System: a.Entry.System, Unit: a.directory.UnitName(a.Entry.Unit)}
}
