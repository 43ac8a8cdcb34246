package hostmap

import (
	"cmp"
	"slices"
)

// maxHostLinks is how many links a Host shows. The latest are kept. A link records that a source, such as DHCP or DNS,
// has seen an IP address together with a host name or a hardware address.
const maxHostLinks = 256

// host is one or more holders that are the same machine. A holder is a machine during the time in which it has one IP
// address. Holders are joined if they share a mark, which is an ID unique to a machine: a MAC address or an agent's ID.
type host struct {
	Host
	trust int // rank of the source of Name; higher is more trusted, and 0 means no source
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
		for _, members := range splitByName(t.connectedHolders(h)) {
			t.buildHost(members)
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
	built := &host{Host: Host{Address: members[len(members)-1].address}}
	for _, h := range members {
		// The host's key is the smallest key of its holders. It thus does not depend on their order, which each renewal
		// of a DHCP lease may change. h.since is when the holder's period began, and a renewal does not move it.
		key := addressKey(h.address, h.since)
		if built.Key == "" || key < built.Key {
			built.Key = key
		}
		// A name that is registered in the asset directory takes precedence over the observed ones.
		if h.registeredName != "" {
			built.Name, built.trust = h.registeredName, SourceDirectory.trust()
		} else if h.name != "" && h.trust > built.trust {
			built.Name, built.trust = h.name, h.trust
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

// hasIdentityOf reports whether two hosts differ in nothing but their links. Either may be nil.
func (h *host) hasIdentityOf(other *host) bool {
	if h == nil || other == nil {
		return h == other
	}
	return h.Key == other.Key && h.Address == other.Address && h.Name == other.Name && h.trust == other.trust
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

// chooseOwner makes name resolve to the host for which the most trusted source reports that name.
func (t *Table) chooseOwner(name string) {
	var owner nameOwner
	for h := range t.byName[name] {
		// trustIn returns the rank of the source that gave h this name.
		switch trust := h.trustIn(name); {
		case t.hasPassedOn(h, name): // h does not compete for the name
		case trust > owner.trust:
			owner = nameOwner{host: h.host, trust: trust}
		case trust == owner.trust && h.host != owner.host:
			owner.host = nil
		}
	}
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
