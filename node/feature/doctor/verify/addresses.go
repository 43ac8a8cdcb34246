package verify

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/signature/address"
)

// addressPlan holds the addresses of the samples. Rules depend on the home network, so the victim must lie in it.
type addressPlan struct {
	inside      netip.Addr
	outsideBase netip.Addr
}

// planAddresses chooses a victim in the home network, and attackers from a range that is reserved for documentation.
func planAddresses(homeNet string, vars map[string]string) (addressPlan, error) {
	isHome, err := address.HomeNetMatcher(homeNet, vars)
	if err != nil {
		return addressPlan{}, err
	}
	expressions := append([]string{homeNet}, slices.Sorted(maps.Values(vars))...)
	// The private networks are for expressions that name no member, such as "any" or a negation.
	expressions = append(expressions, "10.0.0.0/8,172.16.0.0/12,192.168.0.0/16")
	candidates := slices.DeleteFunc(candidateAddresses(expressions), func(a netip.Addr) bool { return !isHome(a) })

	plan := addressPlan{inside: netip.MustParseAddr("10.0.0.20")}
	if i := slices.IndexFunc(candidates, netip.Addr.Is4); i >= 0 {
		plan.inside = candidates[i]
	} else if len(candidates) > 0 {
		plan.inside = candidates[0]
	}
	if !plan.inside.Is4() {
		plan.outsideBase = netip.MustParseAddr("3fff::")
		return plan, nil
	}
	for _, base := range []string{"203.0.113.0", "198.51.100.0", "192.0.2.0"} {
		plan.outsideBase = netip.MustParseAddr(base)
		if !isHome(plan.outsideAddress(1)) {
			break
		}
	}
	return plan, nil
}

// candidateAddresses returns some addresses of each network, range and address that the expressions mention.
func candidateAddresses(expressions []string) []netip.Addr {
	isSeparator := func(r rune) bool { return strings.ContainsRune("[],!- \t", r) }
	var candidates []netip.Addr
	for _, word := range strings.FieldsFunc(strings.Join(expressions, ","), isSeparator) {
		if a, err := netip.ParseAddr(word); err == nil {
			candidates = append(candidates, a)
		}
		network, err := netip.ParsePrefix(word)
		if err != nil || network.Bits() == 0 {
			continue
		}
		first := network.Masked().Addr()
		// The upper half is for a network whose beginning is excluded.
		upperHalf := first.AsSlice()
		if !network.IsSingleIP() {
			upperHalf[network.Bits()/8] |= 0x80 >> (network.Bits() % 8)
		}
		middle, _ := netip.AddrFromSlice(upperHalf) // the length is that of an address
		candidates = append(candidates, advanceAddress(first, 20), first.Next(), middle.Next(), first)
	}
	return slices.DeleteFunc(candidates, func(a netip.Addr) bool { return !a.IsGlobalUnicast() })
}

// outsideAddress returns the attacker of the nth sample.
func (p addressPlan) outsideAddress(n int) netip.Addr { return advanceAddress(p.outsideBase, n) }

func advanceAddress(a netip.Addr, steps int) netip.Addr {
	for range steps {
		a = a.Next()
	}
	return a
}
