package address

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"fengsui/internal/netrange"
)

// span is an inclusive range; both ends are of one family and IPv4 is never mapped into IPv6.
type span struct{ lo, hi netip.Addr }

// Set is a set of addresses.
type Set struct {
	any              bool
	hasNegatedMember bool
	spans            []span // sorted, disjoint
}

// Any is the set of all addresses.
func Any() *Set { return &Set{any: true} }

// Negated reports whether the expression has a negated member.
func (s *Set) Negated() bool { return s.hasNegatedMember }

// IsAny reports whether every address is in s.
func (s *Set) IsAny() bool { return s.any }

// Contains reports whether a is in s.
func (s *Set) Contains(a netip.Addr) bool {
	if s.any {
		return true
	}
	lo, hi := 0, len(s.spans)
	for lo < hi {
		mid := int(uint(lo+hi) >> 1)
		switch {
		case a.Less(s.spans[mid].lo):
			hi = mid
		case s.spans[mid].hi.Less(a):
			lo = mid + 1
		default:
			return true
		}
	}
	return false
}

// Parse reads an address expression, which is a list of members that may be negated. A member is "any", an address, a
// network or a range. vars defines the variables that the expression may use. Errors are *Error.
func Parse(text string, vars Vars) (*Set, error) {
	var included, excluded []span
	includesAny, negatedOnly := false, true
	err := walk(text, vars, false /* negated */, 0 /* depth */, func(member string, negated bool) error {
		spans, err := parseMember(member)
		if err != nil {
			return err
		}
		isAny := spans == nil
		if negated {
			if isAny {
				return fmt.Errorf("!any matches nothing")
			}
			excluded = append(excluded, spans...)
			return nil
		}
		negatedOnly = false
		includesAny = includesAny || isAny
		included = append(included, spans...)
		return nil
	})
	if err != nil {
		return nil, err
	}
	// With "any", or with only negated members, start from all addresses.
	if includesAny || negatedOnly {
		if len(excluded) == 0 {
			return Any(), nil
		}
		included = everything()
	}
	set := &Set{hasNegatedMember: len(excluded) > 0, spans: subtract(merge(included), merge(excluded))}
	if len(set.spans) == 0 {
		return nil, failAt(0, "%s matches no address", strings.TrimSpace(text))
	}
	return set, nil
}

func everything() []span {
	var v6 [16]byte
	for i := range v6 {
		v6[i] = 0xff
	}
	return []span{
		{netip.AddrFrom4([4]byte{}), netip.AddrFrom4([4]byte{255, 255, 255, 255})},
		{netip.IPv6Unspecified(), netip.AddrFrom16(v6)},
	}
}

// parseMember parses "any", an address, a network or a range. For "any" it returns nil spans.
func parseMember(text string) ([]span, error) {
	if strings.EqualFold(text, "any") {
		return nil, nil
	}
	if low, high, ok := strings.Cut(text, "-"); ok {
		lo, err := parseAddr(strings.TrimSpace(low))
		if err != nil {
			return nil, err
		}
		hi, err := parseAddr(strings.TrimSpace(high))
		if err != nil {
			return nil, err
		}
		if lo.Is4() != hi.Is4() || hi.Less(lo) {
			return nil, fmt.Errorf("range %s is not in order", text)
		}
		return []span{{lo, hi}}, nil
	}
	if base, mask, ok := strings.Cut(text, "/"); ok {
		return parseNetwork(text, base, mask)
	}
	a, err := parseAddr(text)
	if err != nil {
		return nil, err
	}
	return []span{{a, a}}, nil
}

func parseAddr(text string) (netip.Addr, error) {
	a, err := netip.ParseAddr(text)
	if err != nil || a.Zone() != "" {
		return netip.Addr{}, fmt.Errorf("%q is not an address", text)
	}
	return a.Unmap(), nil
}

// parseNetwork reads a.b.c.d/24 and a.b.c.d/255.255.255.0.
func parseNetwork(text, base, mask string) ([]span, error) {
	// Convert a dotted mask to a prefix length. The mask's one bits must all come before its zero bits.
	if m, err := netip.ParseAddr(mask); err == nil && m.Is4() {
		b := m.As4()
		bits, onlyOnesSoFar := 0, true
		for _, octet := range b {
			for i := 7; i >= 0; i-- {
				bitIsSet := octet>>i&1 == 1
				if bitIsSet && !onlyOnesSoFar {
					return nil, fmt.Errorf("%q is not a network mask", mask)
				}
				onlyOnesSoFar = onlyOnesSoFar && bitIsSet
				if bitIsSet {
					bits++
				}
			}
		}
		text = fmt.Sprintf("%s/%d", base, bits)
	}
	p, err := netip.ParsePrefix(text)
	if err != nil {
		return nil, fmt.Errorf("%q is not a network", text)
	}
	p = p.Masked()
	return []span{{p.Addr(), netrange.Last(p)}}, nil
}

// merge sorts spans and joins those that overlap or are adjacent.
func merge(spans []span) []span {
	slices.SortFunc(spans, func(a, b span) int { return a.lo.Compare(b.lo) })
	var out []span
	for _, s := range spans {
		if n := len(out); n > 0 && out[n-1].hi.Is4() == s.lo.Is4() {
			last := &out[n-1]
			next := last.hi.Next()
			overlaps := s.lo.Compare(last.hi) <= 0
			adjacent := next.IsValid() && next == s.lo
			if overlaps || adjacent {
				if last.hi.Less(s.hi) {
					last.hi = s.hi
				}
				continue
			}
		}
		out = append(out, s)
	}
	return out
}

// subtract removes the excluded spans from the included ones. Both lists must be merged.
func subtract(included, excluded []span) []span {
	var remaining []span
	for _, s := range included {
		rest, covered := s, false
		for _, hole := range excluded {
			// Skip a hole that does not overlap the rest of the span.
			if hole.lo.Is4() != rest.lo.Is4() || hole.hi.Less(rest.lo) || rest.hi.Less(hole.lo) {
				continue
			}
			if rest.lo.Less(hole.lo) {
				remaining = append(remaining, span{rest.lo, hole.lo.Prev()})
			}
			if !hole.hi.Less(rest.hi) {
				covered = true
				break
			}
			rest.lo = hole.hi.Next()
		}
		if !covered {
			remaining = append(remaining, rest)
		}
	}
	return remaining
}

// HomeNetMatcher parses a home network, and returns a function that reports whether an address belongs to it. If vars
// defines HOME_NET, that value is used instead of homeNet.
func HomeNetMatcher(homeNet string, vars map[string]string) (func(netip.Addr) bool, error) {
	set, err := Parse(cmp.Or(vars["HOME_NET"], homeNet), func(name string) (string, bool) {
		value, ok := vars[name]
		return value, ok
	})
	if err != nil {
		return nil, fmt.Errorf("read the home network: %w", err)
	}
	return set.Contains, nil
}
