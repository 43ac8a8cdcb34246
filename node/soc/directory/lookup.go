package directory

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"fengsui/capture/asset"
	"fengsui/node/soc/plan"
)

// View is a snapshot of a site's directory: its units (organisations or their offices), persons and assets. Callers
// must not modify it or its entries.
type View struct {
	Units   []*Unit   // sorted by name
	Persons []*Person // sorted by name
	Assets  []*Asset  // sorted by address

	units           map[string]*Unit   // by ID and name
	persons         map[string]*Person // by ID and name; nil for an ambiguous name
	accounts        map[string]*Person
	staff           map[string][]*Person // by unit ID
	rolesWithHolder map[string]bool      // the roles that have a holder; see Held
	assets          map[netip.Addr]*Asset

	// maps addresses to units; built without the networks that are assigned to groups of user accounts
	ownership *Ownership
}

// index sorts the lists and fills the maps.
func (v *View) index() *View {
	slices.SortFunc(v.Units, func(a, b *Unit) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	slices.SortFunc(v.Persons, func(a, b *Person) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	v.units = map[string]*Unit{}
	v.assets = make(map[netip.Addr]*Asset, len(v.Assets))
	v.persons = map[string]*Person{}
	v.accounts = map[string]*Person{}
	v.staff = map[string][]*Person{}
	for _, u := range v.Units {
		v.indexEntry(u)
	}
	for _, p := range v.Persons {
		v.indexEntry(p)
		v.accounts[p.Account] = p
		v.staff[p.Unit] = append(v.staff[p.Unit], p)
	}
	delete(v.accounts, "")
	delete(v.staff, "")
	v.rolesWithHolder = v.heldRoles()
	addrOf := make(map[*Asset]netip.Addr, len(v.Assets))
	for _, a := range v.Assets {
		addrOf[a], _ = netip.ParseAddr(a.IP) // validated when it was stored
		v.assets[addrOf[a]] = a
	}
	slices.SortFunc(v.Assets, func(a, b *Asset) int { return addrOf[a].Compare(addrOf[b]) })
	v.ownership = v.Ownership(nil)
	return v
}

func (v *View) heldRoles() map[string]bool {
	var roles []string
	for _, p := range v.Persons {
		roles = append(roles, p.Roles...)
	}
	for _, u := range v.Units {
		// u.Group names a group of user accounts whose members belong to the unit.
		if u.Group != "" || v.staff[u.ID] != nil {
			roles = append(roles, u.Roles...)
		}
	}
	held := map[string]bool{}
	for _, role := range roles {
		held[role] = true
	}
	return held
}

// Held reports whether a role of the site's emergency plan has a holder. A holder is a person, or a unit that has staff
// or is linked to a group of accounts.
func (v *View) Held(role string) bool { return v.rolesWithHolder[role] }

// indexEntry indexes an entry by ID and name. If one entry's name equals another's ID, the ID wins.
func (v *View) indexEntry(e Entry) {
	switch e := e.(type) {
	case *Unit:
		other := v.units[e.Name]
		nameIsUsedAsID := other != nil && other.ID == e.Name
		if !nameIsUsedAsID {
			v.units[e.Name] = e
		}
		v.units[e.ID] = e
	case *Person:
		// A name that two persons share maps to nil. A key that is another person's ID is left as it is.
		other, taken := v.persons[e.Name]
		isSamePerson := other != nil && other.ID == e.ID
		if !taken || isSamePerson {
			v.persons[e.Name] = e
		} else if other != nil && other.ID != e.Name {
			v.persons[e.Name] = nil
		}
		v.persons[e.ID] = e
	}
}

// Unit finds a unit by ID or name; nil when there is none.
func (v *View) Unit(name string) *Unit { return v.units[name] }

// UnitName returns the name of a unit, or id if the unit is unknown.
func (v *View) UnitName(id string) string {
	if u := v.units[id]; u != nil {
		return u.Name
	}
	return id
}

// Person finds a person by ID or by unambiguous name. It returns nil if there is none.
func (v *View) Person(name string) *Person { return v.persons[name] }

// ByLogin returns the person who has an account in a business system, or nil.
func (v *View) ByLogin(system, account string) *Person {
	login := system + ":" + account
	if i := slices.IndexFunc(v.Persons, func(p *Person) bool { return slices.Contains(p.Logins, login) }); i >= 0 {
		return v.Persons[i]
	}
	return nil
}

// ByAccount returns the person who logs in to this platform with the named account, or nil.
func (v *View) ByAccount(name string) *Person { return v.accounts[name] }

// AssetAt finds the asset with an address; nil when there is none.
func (v *View) AssetAt(a netip.Addr) *Asset { return v.assets[a.Unmap()] }

func filterSlice[T any](list []T, keep func(T) bool) []T {
	kept := []T{}
	for _, e := range list {
		if keep(e) {
			kept = append(kept, e)
		}
	}
	return kept
}

// UnitsOf lists the units that hold a role of the emergency plan.
func (v *View) UnitsOf(role string) []*Unit {
	return filterSlice(v.Units, func(u *Unit) bool { return slices.Contains(u.Roles, role) })
}

// PersonsOf lists the persons who hold a role directly, not through their unit.
func (v *View) PersonsOf(role string) []*Person {
	return filterSlice(v.Persons, func(p *Person) bool { return slices.Contains(p.Roles, role) })
}

// Staff lists the people of a unit.
func (v *View) Staff(unit string) []*Person { return v.staff[unit] }

// FiledAs lists the persons of a unit who are registered as its contacts with the sites above. as is the role of the
// contact, FiledLeader or FiledResponder.
func (v *View) FiledAs(unit, as string) []*Person {
	return filterSlice(v.staff[unit], func(p *Person) bool { return p.FiledRole == as })
}

// Acting returns the person with the given ID, or the deputy if the person is away at that time or has left. It returns
// nil if neither is available.
func (v *View) Acting(id string, at time.Time, hasLeft func(*Person) bool) *Person {
	isAvailable := func(p *Person) bool { return p != nil && !p.AwayUntil.After(at) && !hasLeft(p) }
	p := v.persons[id]
	if p != nil && !isAvailable(p) {
		p = v.persons[p.Deputy]
	}
	if !isAvailable(p) {
		return nil
	}
	return p
}

// Member is an account's person, unit and roles in the directory.
type Member struct {
	Person, Unit string // IDs; "" for none
	// Roles holds the person's own roles and those of the unit. It also holds the direct roles of any absent person for
	// whom this person is the deputy.
	Roles []string
}

// Member returns the membership of an account at the given time. groups lists the account groups that it belongs to. If
// the account has no person with a unit, its unit is the first one that is linked to one of those groups.
func (v *View) Member(account string, groups []string, at time.Time) (m Member) {
	if p := v.accounts[account]; p != nil {
		m = Member{Person: p.ID, Unit: p.Unit, Roles: slices.Clone(p.Roles)}
		for _, other := range v.Persons {
			if other.Deputy == p.ID && other.AwayUntil.After(at) {
				m.Roles = append(m.Roles, other.Roles...)
			}
		}
	}
	for _, u := range v.Units {
		if m.Unit == "" && slices.Contains(groups, u.Group) {
			m.Unit = u.ID
		}
	}
	if u := v.units[m.Unit]; u != nil {
		m.Roles = append(m.Roles, u.Roles...)
	}
	slices.Sort(m.Roles)
	m.Roles = slices.Compact(m.Roles)
	return m
}

// Holding lists the holders of one role of the emergency plan. Role is the role's English name, and ZH is its Chinese
// name.
//
// Tier says where the role belongs: "here" (this site), "up1", "up2" and so on (that many levels above), "units" or
// "outside". Persons holds the IDs of those who hold the role, directly or through their unit.
type Holding struct {
	Role     string   `json:"role"`
	ZH       string   `json:"zh"`
	Tier     string   `json:"tier"`
	MustFill bool     `json:"ours,omitempty" doc:"this site has to fill it"`
	Persons  []string `json:"persons" doc:"in person, or by their unit"`
	// Shortfall is set only for a role that this site must fill. It is "nobody" if the role is vacant, and "deputy" if
	// its only holder has no deputy.
	Shortfall string `json:"lack,omitempty" enum:"nobody,deputy" doc:"of a role of ours: nobody holds it, or one person without a deputy"`
}

// Holdings lists all roles of a plan. The site must fill the roles of the given tiers.
func (v *View) Holdings(p *plan.Plan, tiers ...string) []Holding {
	list := []Holding{}
	for _, r := range p.ListContactRoles() {
		h := Holding{Role: r.EN, ZH: r.ZH, Tier: r.Tier, MustFill: slices.Contains(tiers, r.Tier), Persons: []string{}}
		for _, p := range v.Persons {
			unit := v.units[p.Unit]
			heldThroughUnit := unit != nil && slices.Contains(unit.Roles, r.EN)
			if slices.Contains(p.Roles, r.EN) || heldThroughUnit {
				h.Persons = append(h.Persons, p.ID)
			}
		}
		switch {
		case h.MustFill && !v.rolesWithHolder[r.EN]:
			h.Shortfall = "nobody"
		case h.MustFill && len(h.Persons) == 1:
			onlyHolder := v.persons[h.Persons[0]]
			if v.persons[onlyHolder.Deputy] == nil {
				h.Shortfall = "deputy"
			}
		}
		list = append(list, h)
	}
	return list
}

// UnitAt returns the ID of the unit that owns an address, or "" if none does. If several units claim the same network,
// the one whose name sorts first wins.
func (v *View) UnitAt(a netip.Addr) string {
	owners := v.ownership.OwnersOf(a)
	if len(owners) == 0 {
		return ""
	}
	return owners[0].Unit
}

func (v *View) networks(unit string) (list []netip.Prefix) {
	if u := v.units[unit]; u != nil {
		for _, text := range u.Networks {
			if p, err := netip.ParsePrefix(text); err == nil {
				list = append(list, p)
			}
		}
	}
	return list
}

// Addresses maps networks and asset addresses to their owners, for enriching events and alerts.
func (v *View) Addresses() map[netip.Prefix]asset.Asset {
	all := make(map[netip.Prefix]asset.Asset, len(v.assets))
	if v.ownership != nil {
		for network, owners := range v.ownership.networks {
			all[network] = asset.Asset{Unit: v.UnitName(owners[0].Unit)}
		}
	}
	for at, a := range v.assets {
		host := netip.PrefixFrom(at, at.BitLen())
		all[host] = asset.Asset{Name: a.Name, Unit: v.UnitName(v.UnitAt(at)), Owner: a.Owner}
	}
	return all
}
