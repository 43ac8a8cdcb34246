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

// MachineIndex gives access to the discovered machines.
type MachineIndex interface {
	Machines(identity.Site) []*asset.Machine
	MachineAt(identity.Site, netip.Addr) *asset.Machine
}

// Context gives access to the assets of a site and of the sites below it. Assets come from two sources. Each site has a
// directory, in which users register assets as entries. Machines are discovered on the network, and may or may not be
// registered.
type Context struct {
	Site        identity.Site
	Tree        *topology.Lineage // if nil, the hierarchy follows from the site codes
	Directories func() (map[identity.Site]*directory.View, error)
	Discovered  MachineIndex // nil if no machines were discovered
}

// Covers reports whether a site is within a scope. A scope is a site code, which includes the sites below it unless it
// ends in "!". The empty scope is this site's subtree.
func (c *Context) Covers(scope string, site identity.Site) bool {
	code, siteOnly := strings.CutSuffix(scope, "!")
	if !c.Tree.Contains(c.Site, site) {
		return false
	}
	if code == "" || identity.Site(code) == site {
		return true
	}
	return !siteOnly && c.Tree.Contains(identity.Site(code), site)
}

// View is a snapshot of the directories, used while answering one query.
type View struct {
	directories map[identity.Site]*directory.View
	discovered  MachineIndex
}

// View reads the directories.
func (c *Context) View() (View, error) {
	directories, err := c.Directories()
	return View{directories, c.Discovered}, err
}

// Asset is the directory entry and the discovered machine at an address. Either may be nil.
type Asset struct {
	Addr    netip.Addr // the address under which it is listed
	Entry   *directory.Asset
	Machine *asset.Machine

	directory *directory.View
}

// At finds an asset by any of its addresses.
func (v View) At(site identity.Site, addr netip.Addr) Asset {
	a := Asset{Addr: addr, directory: v.directories[site]}
	if v.discovered != nil && addr.IsValid() {
		a.Machine = v.discovered.MachineAt(site, addr)
	}
	// Use the entry at addr, or else at any other address of the machine. Without an entry, the asset is listed under
	// the machine's main address.
	if found := a.lookUpEntry(addr); found || a.Machine == nil {
		return a
	}
	for _, other := range a.Machine.Addresses {
		if a.lookUpEntry(other) {
			return a
		}
	}
	a.Addr = a.Machine.Addr()
	return a
}

// lookUpEntry sets a.Addr to addr and a.Entry to the directory entry there, and reports whether there is one.
func (a *Asset) lookUpEntry(addr netip.Addr) bool {
	if a.directory != nil {
		a.Addr, a.Entry = addr, a.directory.AssetAt(addr)
	}
	return a.Entry != nil
}

// All yields each asset of a site once. An unregistered machine is included only if it offers a service and is not
// offline. Machines without a service are taken to be workstations.
func (v View) All(site identity.Site) iter.Seq[Asset] {
	return func(yield func(Asset) bool) {
		if d := v.directories[site]; d != nil {
			for _, entry := range d.Assets {
				if addr, err := netip.ParseAddr(entry.IP); err == nil && !yield(v.At(site, addr)) {
					return
				}
			}
		}
		if v.discovered == nil {
			return
		}
		for _, m := range v.discovered.Machines(site) {
			a := v.At(site, m.Addr())
			unregisteredServer := a.Entry == nil && len(m.Services) > 0 && !m.Offline
			if unregisteredServer && !yield(a) {
				return
			}
		}
	}
}

// Important reports whether the asset is graded as important, or is critical information infrastructure (CII).
func (a *Asset) Important() bool {
	return a.Entry != nil &&
		(a.Entry.CII || a.Entry.Importance == directory.Important ||
			a.Entry.Importance == directory.EspeciallyImportant)
}

// Exposed reports whether the port has served clients on the Internet. Port 0 means any port. For assets that no sensor
// observes, users can add the tag "internet" (互联网) in the directory, which marks all ports as exposed.
func (a *Asset) Exposed(port uint16) bool {
	if a.Entry != nil && (slices.Contains(a.Entry.Tags, "internet") || slices.Contains(a.Entry.Tags, "互联网")) {
		return true
	}
	if a.Machine != nil {
		for i := range a.Machine.Services {
			// s.Exposed is a time. It is zero if the service has never been seen serving the Internet.
			if s := &a.Machine.Services[i]; !s.Exposed.IsZero() && (port == 0 || s.Port == port) {
				return true
			}
		}
	}
	return false
}

// Value grades confidentiality, integrity and availability from 1 to 5. The grades follow the asset's importance, and
// are raised by the data that it holds and by its being critical infrastructure.
func (a *Asset) Value() (confidentiality, integrity, availability int) {
	const defaultGrade, highestGrade = 2, 5
	if a.Entry == nil {
		return defaultGrade, defaultGrade, defaultGrade
	}
	gradeByImportance := map[string]int{directory.Important: 4, directory.EspeciallyImportant: 5}
	gradeByData := map[string]int{"sensitive": 3, "key_data": 4, "state_secret": 5}
	base := max(defaultGrade, gradeByImportance[a.Entry.Importance])
	confidentiality = base
	integrity = base
	availability = base
	for _, data := range a.Entry.Data {
		confidentiality = max(confidentiality, gradeByData[data])
	}
	if a.Entry.CII {
		availability = highestGrade
	}
	return confidentiality, integrity, availability
}

// Label identifies an asset in lists by its name, its information system and its unit (the organisation that owns it).
// Name is empty if the asset is not registered.
type Label struct {
	Name   string `json:"name,omitempty" doc:"absent: it is not registered"`
	System string `json:"system,omitempty"`
	Unit   string `json:"unit,omitempty"`
}

// Label returns the asset's label, which is empty if it is not registered.
func (a *Asset) Label() Label {
	if a.Entry == nil {
		return Label{}
	}
	return Label{Name: a.Entry.Name, System: a.Entry.System, Unit: a.directory.UnitName(a.Entry.Unit)}
}
