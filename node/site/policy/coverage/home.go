package coverage

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/signature/address"
	"fengsui/internal/netrange"
	"fengsui/node/site/policy"
)

// homeNet is the parsed HOME_NET, the rule variable that lists the site's own addresses. set is the resulting address
// set, and members are the addresses, prefixes and ranges that the definition lists.
type homeNet struct {
	set     *address.Set
	members []member
}

type member struct {
	text  string
	first netip.Addr
	last  netip.Addr
	set   *address.Set
}

// parseHomeNet parses the definition of HOME_NET, which an entry in vars overrides. It returns an empty homeNet if the
// definition is invalid or is "any", which is recognized by containing 0.0.0.0. "any" is useful in rules, but does not
// say who owns an address.
func parseHomeNet(definition string, vars map[string]string) (h homeNet) {
	definition = cmp.Or(vars["HOME_NET"], definition)
	set, err := address.Parse(definition, func(name string) (string, bool) {
		value, ok := vars[name]
		return value, ok
	})
	if err != nil || set.Contains(netip.IPv4Unspecified()) {
		return h
	}
	h.set = set
	h.collectMembers(definition, vars, map[string]bool{})
	return h
}

// collectMembers collects the members that a definition lists, following its variables. It includes negated members.
// seen prevents duplicates and cycles.
func (h *homeNet) collectMembers(definition string, vars map[string]string, seen map[string]bool) {
	for text := range strings.FieldsFuncSeq(definition, func(r rune) bool {
		return strings.ContainsRune("[],! \t\r\n", r)
	}) {
		if seen[text] {
			continue
		}
		seen[text] = true
		if name, isVar := strings.CutPrefix(text, "$"); isVar {
			h.collectMembers(vars[name], vars, seen)
			continue
		}
		// A member is an address, a prefix or a range. Its first address ends at a slash or a dash, if there is one.
		firstEnd := strings.IndexAny(text+"/", "/-")
		first, errFirst := netip.ParseAddr(text[:firstEnd])
		if network, err := netip.ParsePrefix(text); err == nil {
			first = network.Masked().Addr()
		}
		if set, err := address.Parse(text, nil); err == nil && errFirst == nil {
			h.members = append(h.members, member{text: text, first: first, last: findLast(text, first), set: set})
		}
	}
}

// findLast returns the last address of a member.
func findLast(text string, first netip.Addr) netip.Addr {
	if network, err := netip.ParsePrefix(text); err == nil {
		return netrange.Last(network).Unmap()
	}
	_, end, _ := strings.Cut(text, "-")
	last, _ := netip.ParseAddr(end) // a single address has no dash
	return cmp.Or(last, first)
}

// listRanges returns the home network without its exclusions. If it is "any", the private networks stand for it.
func (h *homeNet) listRanges() (list []policy.ProtectedRange) {
	describe := func(network string) string { return fmt.Sprintf("the home network %s", network) }
	if h.set == nil {
		for _, network := range privateNetworks {
			list = append(list, policy.ProtectNetwork(network, describe(network.String())))
		}
		return list
	}
	// Between two neighbouring bounds of members, all addresses are inside or all are outside.
	var bounds []netip.Addr
	for _, m := range h.members {
		bounds = append(bounds, m.first, m.last.Next())
	}
	slices.SortFunc(bounds, netip.Addr.Compare)
	for _, m := range h.members {
		addIfInside := func(first, last netip.Addr) {
			if h.set.Contains(first) {
				list = append(list, policy.ProtectedRange{First: first, Last: last, What: describe(m.text)})
			}
		}
		first := m.first
		for _, bound := range bounds {
			if first.Less(bound) && !m.last.Less(bound) {
				addIfInside(first, bound.Prev())
				first = bound
			}
		}
		addIfInside(first, m.last)
	}
	return list
}

// overlappingMember returns a member of the home network that shares an address with p, or "" if there is none.
func (h *homeNet) overlappingMember(p netip.Prefix) string {
	for _, m := range h.members {
		// If p and the member overlap, then an end of p or the member's first address lies in both. The test of h.set
		// honours the exclusions in HOME_NET.
		for _, a := range [...]netip.Addr{p.Addr(), netrange.Last(p).Unmap(), m.first} {
			if p.Contains(a) && m.set.Contains(a) && h.set.Contains(a) {
				return m.text
			}
		}
	}
	return ""
}

var privateNetworks = [...]netip.Prefix{
	netip.MustParsePrefix("10.0.0.0/8"),
	netip.MustParsePrefix("172.16.0.0/12"),
	netip.MustParsePrefix("192.168.0.0/16"),
	netip.MustParsePrefix("fc00::/7"),
}

// overlappingPrivateNetwork returns the private network that shares an address with p, if there is one.
func overlappingPrivateNetwork(p netip.Prefix) netip.Prefix {
	for _, n := range privateNetworks {
		if n.Overlaps(p) {
			return n
		}
	}
	return netip.Prefix{}
}
