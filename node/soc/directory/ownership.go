package directory

import (
	"maps"
	"net/netip"
	"slices"
)

// Owner is the owner of an address: either a unit (a monitored organization), given by its ID, or a group of user
// accounts, given by its name. Exactly one field is set.
type Owner struct {
	Unit  string `json:"unit,omitempty"`
	Group string `json:"group,omitempty"`
}

// Ownership maps addresses to their owners. The most specific claim wins: a registered asset beats any network, and a
// longer prefix beats a shorter one. Owners that claim the same network share it. An Ownership is immutable, and a nil
// one has no claims.
type Ownership struct {
	assets   map[netip.Addr][]Owner
	networks map[netip.Prefix][]Owner
	lengths4 []int // prefix lengths that occur among the IPv4 networks, ascending
	lengths6 []int
	claims   map[Owner][]netip.Prefix // networks first, then assets by address

	// Only [Service.LoadOwnership] sets these.
	claimsOverTime  map[claim]*claimHistory
	lengthsOverTime []int           // prefix lengths that occur in claimsOverTime, ascending
	unsaved         []*claimHistory // the handovers that the ledger lacks
}

// Ownership returns the owners of addresses according to the directory's units and assets, and to groupNetworks, which
// lists the networks of each group of accounts. A unit that is linked to a group also owns that group's networks.
func (v *View) Ownership(groupNetworks map[string][]netip.Prefix) *Ownership {
	o := &Ownership{
		assets:   map[netip.Addr][]Owner{},
		networks: map[netip.Prefix][]Owner{},
		claims:   map[Owner][]netip.Prefix{},
	}
	for _, u := range v.Units {
		for _, network := range slices.Concat(v.networks(u.ID), groupNetworks[u.Group]) {
			o.addNetwork(Owner{Unit: u.ID}, network)
		}
	}
	for _, group := range slices.Sorted(maps.Keys(groupNetworks)) {
		for _, network := range groupNetworks[group] {
			o.addNetwork(Owner{Group: group}, network)
		}
	}
	for _, a := range v.Assets {
		addr, err := netip.ParseAddr(a.IP)
		// An asset without a unit belongs to the owner of its network.
		if err == nil && a.Unit != "" {
			o.addAsset(Owner{Unit: a.Unit}, addr.Unmap())
		}
	}
	return o
}

func (o *Ownership) addNetwork(owner Owner, network netip.Prefix) {
	const mappedBits = 96 // prefix length of ::ffff:0:0/96, the IPv4-mapped addresses
	network = network.Masked()
	if network.Addr().Is4In6() {
		network = netip.PrefixFrom(network.Addr().Unmap(), network.Bits()-mappedBits)
	}
	if slices.Contains(o.networks[network], owner) {
		return
	}
	o.networks[network] = append(o.networks[network], owner)
	o.claims[owner] = append(o.claims[owner], network)

	lengths := &o.lengths6
	if network.Addr().Is4() {
		lengths = &o.lengths4
	}
	i, found := slices.BinarySearch(*lengths, network.Bits())
	if !found {
		*lengths = slices.Insert(*lengths, i, network.Bits())
	}
}

// addAsset is called after all networks have been added. It leaves out an asset whose network has the same owner, since
// that changes nothing.
func (o *Ownership) addAsset(owner Owner, addr netip.Addr) {
	before := o.OwnersOf(addr)
	if len(before) == 1 && before[0] == owner {
		return
	}
	o.assets[addr] = []Owner{owner}
	if !slices.Contains(before, owner) {
		o.claims[owner] = append(o.claims[owner], netip.PrefixFrom(addr, addr.BitLen()))
	}
}

// OwnersOf returns the owners of an address. Units come first, followed by groups in the order of their names. The
// caller must not change the result.
func (o *Ownership) OwnersOf(addr netip.Addr) []Owner {
	if o == nil || !addr.IsValid() {
		return nil
	}
	addr = addr.Unmap().WithZone("")
	if owners, ok := o.assets[addr]; ok {
		return owners
	}
	lengths := o.lengths6
	if addr.Is4() {
		lengths = o.lengths4
	}
	for _, bits := range slices.Backward(lengths) {
		if owners, ok := o.networks[netip.PrefixFrom(addr, bits).Masked()]; ok {
			return owners
		}
	}
	return nil
}

// BelongsToAny reports whether one of the owners owns an address.
func (o *Ownership) BelongsToAny(addr netip.Addr, owners []Owner) bool {
	return slices.ContainsFunc(o.OwnersOf(addr), func(owner Owner) bool { return slices.Contains(owners, owner) })
}

// Claims lists an owner's networks, followed by its assets that it does not already own through those networks.
func (o *Ownership) Claims(owner Owner) []netip.Prefix {
	if o == nil {
		return nil
	}
	return slices.Clone(o.claims[owner])
}

// IsEmpty reports whether no address has an owner.
func (o *Ownership) IsEmpty() bool { return o == nil || len(o.claims) == 0 }

// Equal reports whether both hold the same claims, and so give every address the same owners at every time.
func (o *Ownership) Equal(other *Ownership) bool {
	if o == other {
		return true
	}
	if o.IsEmpty() || other.IsEmpty() {
		return o.IsEmpty() && other.IsEmpty()
	}
	return maps.EqualFunc(o.networks, other.networks, slices.Equal) &&
		maps.EqualFunc(o.assets, other.assets, slices.Equal) &&
		maps.EqualFunc(o.claimsOverTime, other.claimsOverTime, (*claimHistory).hasSameTenures)
}
