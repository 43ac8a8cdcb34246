package logsql

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

const (
	// ipv6TextsMax is the maximum number of IPv6 networks in a query that are also matched inside text. Each pattern is
	// about a kilobyte, and slow to compile.
	ipv6TextsMax = 8

	hexDigits = "0123456789abcdef"
	anyGroup  = `[0-9a-fA-F]{1,4}`

	// beforeIPv6 and afterIPv6 match the text around an address. A colon before the address must belong to a label such
	// as "src:". A colon, or a full stop with a port, may follow it. The patterns avoid (?i), which makes the engine's
	// parser many times slower when combined with negated classes.
	beforeIPv6 = `(?:^|[^\w:]:?|[g-zG-Z_]\w*:)`
	afterIPv6  = `(?:$|[^\w:.]|:(?:$|[^\w:])|\.\d*(?:$|[^\d.]))`
)

// ipv6InText returns a LogsQL filter that matches text containing an address of the network, in any notation.
func ipv6InText(field string, p netip.Prefix) *Node {
	var groups [8]string
	var canBeZero [8]bool // the group can be 0, so "::" can replace it
	bytes := p.Addr().As16()
	for i := range groups {
		value := int(bytes[2*i])<<8 | int(bytes[2*i+1])
		fixedBits := min(max(p.Bits()-16*i, 0), 16) // bits of this group that belong to the network prefix
		groups[i] = groupPattern(value, fixedBits)
		canBeZero[i] = value == 0
	}
	// tail returns a pattern for the groups from the given index on. The last two groups may be written as an IPv4
	// address, provided that the prefix does not extend into them.
	tail := func(from int) string {
		const firstIPv4Group = 6
		if from > firstIPv4Group || p.Bits() > 16*firstIPv4Group {
			return joinGroups(groups[from:])
		}
		const twoGroupsOrIPv4 = `(?:` + anyGroup + `:` + anyGroup + `|\d{1,3}(?:\.\d{1,3}){3})`
		return joinGroups(append(slices.Clone(groups[from:firstIPv4Group]), twoGroupsOrIPv4))
	}
	forms := []string{tail(0) + `(?::\d{1,5})?`} // after all eight groups, a further number is a port
	// Add the compressed forms, in which "::" replaces the zero groups with the indexes head through last.
	for head := range groups {
		var tails []string
		for last := head; last < len(groups) && canBeZero[last]; last++ {
			tails = append(tails, tail(last+1))
		}
		if len(tails) > 0 {
			forms = append(forms, joinGroups(groups[:head])+"::(?:"+strings.Join(tails, "|")+")")
		}
	}
	// A cheap substring filter runs before the pattern. It includes the first group if that is fixed and not zero.
	prefilter := newTerm(KindSubstring, field, ":")
	if p.Bits() >= 16 && !canBeZero[0] {
		first, _, _ := strings.Cut(p.Addr().String(), ":")
		prefilter = caseInsensitivePrefilter(field, first+":")
	}
	return newPrefilteredRegexp(prefilter, field, beforeIPv6+"(?:"+strings.Join(forms, "|")+")"+afterIPv6)
}

// groupPattern returns a pattern for the 16-bit groups whose first bits are those of value, with or without leading
// zeros.
func groupPattern(value, bits int) string {
	if bits == 0 {
		return anyGroup
	}
	pattern := ""
	for i := range 4 {
		// Each hex digit becomes a character class of the values that its bits outside the prefix allow, in both cases.
		digitsSoFar := value >> (4 * (3 - i))
		digit := digitsSoFar & 0xf
		freeBits := min(max(4*(i+1)-bits, 0), 4)
		digits := hexDigits[digit : digit+(1<<freeBits)]
		pattern += "[" + digits + strings.ToUpper(strings.TrimLeft(digits, "0123456789")) + "]"
		// The digits so far may all be zero, so they are optional.
		isLastDigit := i == 3
		if !isLastDigit && digitsSoFar == 0 {
			pattern = "(?:" + pattern + ")?"
		}
	}
	return pattern
}

// joinGroups joins patterns with colons, using a repeat count for consecutive equal ones.
func joinGroups(groups []string) string {
	var b strings.Builder
	for len(groups) > 1 {
		n := 1
		for n < len(groups)-1 && groups[n] == groups[0] {
			n++
		}
		fmt.Fprintf(&b, "(?:%s:){%d}", groups[0], n)
		groups = groups[n:]
	}
	return b.String() + strings.Join(groups, "")
}
