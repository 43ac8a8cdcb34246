package hostmap

import (
	"cmp"
	"net/netip"
	"slices"
	"time"
)

// maxHostLinks is how many links a Host shows. The latest are kept. A link records that a source, such as DHCP or DNS,
// has seen an IP address together with a host name or a hardware address.
const maxHostLinks = 256

// host is one or more holders that are the same machine. A holder is a machine during the time in which it has one IP
// address. Holders are joined if they share a mark, which is an ID unique to a machine: a MAC address or an agent's ID.
type host struct {
	Host
	trust  int       // rank of the source of Name; higher is more trusted, and 0 means no source
	domain string    // of Name
	since  time.Time // of the holder that has Address
}

// nameOwner is the host to which a name resolves. host is nil if equally trusted sources give several hosts that name.
type nameOwner struct {
	host  *host
	trust int
}

// holderSets holds a set of holders for each mark or name.
type holderSets map[string]map[*holder]bool

func (s holderSets) add(key string, h *holder) {
	if s[key] == nil {
		s[key] = map[*holder]bool{}
	}
	s[key][h] = true
}

func (s holderSets) remove(key string, h *holder) {
	delete(s[key], h)
	if len(s[key]) == 0 {
		delete(s, key)
	}
}

// join rebuilds the hosts and the owners of names that are affected by changes. A change only adds its holders, marks
// and names to the stale sets. join runs when the table is read, so that a host is built once for many changes.
func (t *Table) join() {
	if len(t.staleHolders) == 0 && len(t.staleMarks) == 0 && len(t.staleNames) == 0 {
		return
	}
	for mark := range t.staleMarks {
		for h := range t.byMark[mark] {
			t.staleHolders[h] = true
		}
	}
	for h := range t.staleHolders {
		for _, holders := range splitByPrefix(t.connectedHolders(h)) {
			for _, members := range splitByName(holders) {
				t.buildHost(members)
			}
		}
	}
	for name := range t.staleNames {
		t.chooseOwner(name)
	}
	// New maps release the memory that loading the whole table has taken.
	t.staleHolders = map[*holder]bool{}
	t.staleMarks = map[string]bool{}
	t.staleNames = map[string]bool{}
}

// connectedHolders returns start and the holders that share a mark with it, directly or through other holders. They are
// sorted by arrival, the time at which the machine last came to the holder's address.
func (t *Table) connectedHolders(start *holder) []*holder {
	connected := []*holder{start}
	found := map[*holder]bool{start: true}
	followed := map[string]bool{}
	for i := 0; i < len(connected); i++ {
		for _, mark := range connected[i].marks {
			if followed[mark] {
				continue
			}
			followed[mark] = true
			for h := range t.byMark[mark] {
				if !found[h] {
					found[h] = true
					connected = append(connected, h)
				}
			}
		}
	}
	slices.SortFunc(connected, compareArrival)
	return connected
}

// splitByPrefix separates the IPv6 addresses behind a hardware address that may be a router's. A host has one subnet of
// each kind: link-local, unique local and global. A lease shows that the hardware address is a host's.
func splitByPrefix(holders []*holder) map[netip.Prefix][]*holder {
	const subnetBits = 64
	type kind struct{ isLinkLocal, isPrivate bool }
	whole := map[netip.Prefix][]*holder{{}: holders}
	byPrefix := map[netip.Prefix][]*holder{}
	kinds := map[kind]bool{}
	for _, h := range holders {
		if !h.address.Is6() || h.leasedTo != "" || h.trust == SourceAgent.trust() {
			return whole
		}
		prefix := netip.PrefixFrom(h.address, subnetBits).Masked()
		byPrefix[prefix] = append(byPrefix[prefix], h)
		kinds[kind{h.address.IsLinkLocalUnicast(), h.address.IsPrivate()}] = true
	}
	if len(kinds) == len(byPrefix) {
		return whole
	}
	return byPrefix
}

// splitByName separates holders that share a mark but have different names. The mark is then forged, or belongs to an
// adapter that several machines use. A holder without a name joins the group of the holder before it, or of the first
// named holder if there is none before it.
func splitByName(holders []*holder) map[string][]*holder {
	name := ""
	for _, h := range holders {
		name = cmp.Or(name, h.name)
	}
	groups := map[string][]*holder{}
	for _, h := range holders {
		name = cmp.Or(h.name, name)
		groups[name] = append(groups[name], h)
	}
	return groups
}

// buildHost makes one host of holders, which are in the order of their arrival.
func (t *Table) buildHost(members []*holder) {
	main := chooseMainHolder(members)
	built := &host{Host: Host{Address: main.address, VLAN: main.vlan, User: main.user}, since: main.since}
	for _, h := range members {
		// The host's key is the smallest key of its holders. It thus does not depend on their order, which each renewal
		// of a DHCP lease may change. h.since is when the holder's period began, and a renewal does not move it.
		key := addressKey(h.address, h.since)
		if built.Key == "" || key < built.Key {
			built.Key = key
		}
		// A name that is registered in the asset directory takes precedence over the observed ones.
		if h.registeredName != "" {
			built.Name, built.domain, built.trust = h.registeredName, h.domainOf(h.registeredName), SourceDirectory.trust()
		} else if h.name != "" && h.trust > built.trust {
			built.Name, built.domain, built.trust = h.name, h.domain, h.trust
		}
	}
	built.Links = latestLinks(members)
	for _, h := range members {
		// t.version lets callers detect that a host's key, address or name may have changed.
		if !built.hasIdentityOf(h.host) {
			t.version++
		}
		h.host = built
		delete(t.staleHolders, h)
		for _, name := range h.names() {
			t.staleNames[name] = true
		}
	}
}

// chooseMainHolder returns the latest of a host's holders. It prefers IPv4, by which people know their hosts, and uses a
// link-local address only if there is no other.
func chooseMainHolder(members []*holder) *holder {
	for _, isPreferred := range []func(netip.Addr) bool{netip.Addr.Is4, netip.Addr.IsGlobalUnicast} {
		for _, h := range slices.Backward(members) {
			if isPreferred(h.address) {
				return h
			}
		}
	}
	return members[len(members)-1]
}

// hasIdentityOf reports whether two hosts differ in nothing but their links. Either may be nil.
func (h *host) hasIdentityOf(other *host) bool {
	if h == nil || other == nil {
		return h == other
	}
	return h.Key == other.Key && h.Address == other.Address && h.Name == other.Name && h.trust == other.trust &&
		h.domain == other.domain && h.VLAN == other.VLAN
}

// latestLinks returns the links of holders, the latest first.
func latestLinks(holders []*holder) []HostLink {
	var links []HostLink
	for _, h := range holders {
		for _, link := range h.links {
			links = append(links, link.toHostLink())
		}
	}
	slices.SortFunc(links, func(a, b HostLink) int {
		return cmp.Or(b.Last.Compare(a.Last), a.Address.Compare(b.Address), cmp.Compare(a.Source, b.Source),
			cmp.Compare(a.Name, b.Name))
	})
	return slices.Clone(links[:min(len(links), maxHostLinks)])
}

// rankOwners returns the host for which the most trusted source reports a name, among the holders that may have it.
func (t *Table) rankOwners(name string, mayOwn func(*holder) bool) (owner nameOwner) {
	for h := range t.byName[name] {
		// trustIn returns the rank of the source that gave h this name.
		switch trust := h.trustIn(name); {
		case !mayOwn(h), t.hasPassedOn(h, name): // h does not compete for the name
		case trust > owner.trust:
			owner = nameOwner{host: h.host, trust: trust}
		case trust == owner.trust && h.host != owner.host:
			owner.host = nil
		}
	}
	return owner
}

// chooseOwner makes a short name resolve to its owner, whatever the domain.
func (t *Table) chooseOwner(name string) {
	owner := t.rankOwners(name, func(*holder) bool { return true })
	before := t.owners[name]
	if owner.trust != before.trust || !owner.host.hasIdentityOf(before.host) {
		t.version++
	}
	if owner.trust == 0 {
		delete(t.owners, name)
	} else {
		t.owners[name] = owner
	}
}

// hasPassedOn reports whether a later holder of h's address has the same name, from a source that is at least as
// trusted. A new network adapter or a forged DHCP lease creates such a holder. If both holders counted, they could tie,
// and the name would resolve to no host.
func (t *Table) hasPassedOn(h *holder, name string) bool {
	return slices.ContainsFunc(t.holders[h.address], func(later *holder) bool {
		return later.since.After(h.since) && later.trustIn(name) >= h.trustIn(name)
	})
}
