package prevalence

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
)

const (
	// maxNames limits each list of names of one address.
	maxNames = 8
	// nameWindow is how near to its evidence a compromised host must have asked for a name, for that to be the intruder's.
	nameWindow = time.Minute
)

// Address holds what is known about an address before it is searched.
type Address struct {
	watch.Server
	// Reporters are the compromised hosts that have reached it. First is the time of their evidence.
	Reporters []fact.HostMatch
	// IsFact reports whether a name is searched or watched for as a fact of its own. It may be nil.
	IsFact func(name string) bool
}

// naming tells the intruder's use of an address from that of others, by the names that hosts have asked for.
type naming struct {
	Address
	// resolved holds the names that have been seen to lead to the address, and asked all that were sent to it.
	resolved, asked map[string]bool
}

// newNaming returns nil for a fact that is the same under any name. The methods accept that.
func newNaming(key fact.Key, known Address, sets map[identity.Site]*past.HostSet) *naming {
	if key.Kind != fact.Address {
		return nil
	}
	n := &naming{Address: known, resolved: map[string]bool{}, asked: map[string]bool{}}
	for _, set := range sets {
		for c := range set.Contacts {
			switch {
			case c.Host == past.Host{}:
			case c.Via == past.ViaLookup:
				n.resolved[c.Name] = true
			case hasName(c):
				n.asked[c.Name] = true
			}
		}
	}
	for _, names := range []map[string]bool{n.resolved, n.asked} {
		for name := range names {
			if n.IsFact != nil && n.IsFact(name) {
				n.Names = addName(n.Names, name)
			}
		}
	}
	if len(n.Names) == 0 {
		n.learnFromReporters(sets)
	}
	return n
}

// hasName is false for a host that has asked for the bare address.
func hasName(c past.Contact) bool {
	_, err := netip.ParseAddr(c.Name)
	return c.Name != "" && err != nil
}

// addName keeps the first names in alphabetical order, and does not modify the list.
func addName(names []string, name string) []string {
	if !isSearchable(fact.Key{Kind: fact.Domain, Value: name}) {
		return names
	}
	names = slices.Compact(slices.Sorted(slices.Values(append(slices.Clone(names), name))))
	return names[:min(len(names), maxNames)]
}

// learnFromReporters takes the names that the compromised hosts have asked for at the time of their evidence.
func (n *naming) learnFromReporters(sets map[identity.Site]*past.HostSet) {
	bySite := map[identity.Site][]fact.HostMatch{}
	for _, r := range n.Reporters {
		bySite[r.Site] = append(bySite[r.Site], r)
	}
	for site, reporters := range bySite {
		if sets[site] == nil {
			continue
		}
		for c, seen := range sets[site].Contacts {
			isEvidence := func(r fact.HostMatch) bool {
				isNear := !seen.First.After(r.First.Add(nameWindow)) && !seen.Last.Before(r.First.Add(-nameWindow))
				return isNear && isSameHost(r, fact.HostMatch{Site: site, Address: c.Host.Address, Name: c.Host.Name})
			}
			switch {
			case !hasName(c) || !slices.ContainsFunc(reporters, isEvidence):
			case n.resolved[c.Name]:
				n.Names = addName(n.Names, c.Name)
			default:
				n.Claims = addName(n.Claims, c.Name)
			}
		}
	}
}

// relation says what a contact with an address has to do with the intrusion.
type relation int

const (
	unrelated   relation = iota
	byOtherName          // the host wanted another site at the address
	byFact               // the host wanted a name that is a fact of its own, and that decides about the host
	byAddress
)

// relateName judges a name that a host has asked for.
func (n *naming) relateName(c past.Contact) relation {
	isNameBased := n.IsShared || len(n.Names)+len(n.Claims) > 0 || len(n.asked) > 1
	switch {
	case !hasName(c), slices.Contains(n.Claims, c.Name):
		return byAddress
	case slices.Contains(n.Names, c.Name), n.IsFact != nil && n.IsFact(c.Name):
		return byFact
	// A program may send any Host to a bare address. Nothing shows that this server has names at all.
	case c.Via == past.ViaRequest && !n.resolved[c.Name] && !isNameBased:
		return byAddress
	}
	return byOtherName
}

// relate judges one of the contacts of a host.
func (n *naming) relate(c past.Contact, all []past.Contact) relation {
	port := strconv.Itoa(int(c.Port))
	switch {
	case c.Via == past.ViaLookup:
		return unrelated
	case n.IgnoresNames:
		return byAddress
	case c.Via != past.Unnamed:
		return n.relateName(c)
	case slices.ContainsFunc(all, func(other past.Contact) bool {
		return other.Port == c.Port && other.Via != past.Unnamed && other.Via != past.ViaLookup
	}):
		return unrelated // it is the connection of that request
	case port == n.Port && !fact.IsWebPort(port): // such a service is the same under any name
		return byAddress
	}
	closest := unrelated
	for _, other := range all {
		if other.Via == past.ViaLookup {
			closest = max(closest, n.relateName(other))
		}
	}
	if closest == unrelated && n.IsShared && fact.IsWebPort(port) {
		return unrelated
	}
	return cmp.Or(closest, byAddress)
}

func (n *naming) keepRelated(contacts []past.Contact, least relation) []past.Contact {
	if n == nil {
		return contacts
	}
	return slices.DeleteFunc(slices.Clone(contacts), func(c past.Contact) bool { return n.relate(c, contacts) < least })
}

// keepCounted returns the contacts by which a host counts as having the fact.
func (n *naming) keepCounted(contacts []past.Contact) []past.Contact {
	return n.keepRelated(contacts, byFact)
}

// keepMatching returns the contacts for which a host gets a lead.
func (n *naming) keepMatching(contacts []past.Contact) []past.Contact {
	return n.keepRelated(contacts, byAddress)
}

// findOtherNames returns the names for which hosts have come to the address and no further. If there are any, the
// address is shared from now on.
func (n *naming) findOtherNames(sets map[identity.Site]*past.HostSet) (names []string) {
	if n == nil || n.IgnoresNames {
		return nil
	}
	for _, set := range sets {
		for _, contacts := range set.GroupContacts() {
			if len(n.keepCounted(contacts)) > 0 || len(n.keepRelated(contacts, byOtherName)) == 0 {
				continue
			}
			for _, c := range contacts {
				names = addName(names, c.Name)
			}
		}
	}
	n.IsShared = n.IsShared || len(names) > 0
	return names
}
