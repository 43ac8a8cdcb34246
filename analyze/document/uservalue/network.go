package uservalue

import (
	"fmt"
	"net"
	"net/netip"
	"strings"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
)

// MaxNetworks limits the CIDR networks that one list may expand to.
const MaxNetworks = 65_536

var (
	rangeSignPattern = lazyregexp.New(` ?(?:--?|~|至|到) ?`)
	slashPattern     = lazyregexp.New(` ?/ ?`)
)

// Network is an address, a CIDR network or a range of addresses. The zero value is invalid and contains no address.
type Network struct {
	first, last netip.Addr
	prefix      netip.Prefix // as typed, with its host bits; invalid for a range that is no CIDR network
}

// ParseNetwork reads 10.1.2.3, 10.1.2.0/24, 10.1.2.0/255.255.255.0, 10.1.2.*, 10.1.2.1-10.1.2.99 or 10.1.2.1-99, and
// addresses, networks and ranges of IPv6. It reads ::ffff:10.1.2.3 as IPv4. It ignores the zone of an IPv6 address. It
// refuses leading zeros, which some programs read as octal.
func ParseNetwork(text string) (Network, error) {
	n := parseFoldedNetwork(text)
	if !n.IsValid() && len(text) <= maxValueBytes {
		n = parseFoldedNetwork(foldNetworks(text))
	}
	if !n.IsValid() {
		return Network{}, fmt.Errorf("%.60q is not an address, a network or a range such as 10.20.0.0/16 or 10.20.1.1-10.20.1.99", text)
	}
	return n, nil
}

// ParsePrefix is like [ParseNetwork], for a place that holds one CIDR network. It keeps host bits, so that the caller
// can refuse or mask them.
func ParsePrefix(text string) (netip.Prefix, error) {
	n, err := ParseNetwork(text)
	if err != nil || n.prefix.IsValid() {
		return n.prefix, err
	}
	return netip.Prefix{}, fmt.Errorf("the range %s is not one network: give its networks one by one (%.200s)",
		n, strings.Join(n.CIDRs(), ", "))
}

// ParseAddress is like [ParseNetwork], for a place that holds one address.
func ParseAddress(text string) (netip.Addr, error) {
	n, err := ParseNetwork(text)
	if err != nil || n.first != n.last {
		return netip.Addr{}, fmt.Errorf("%.60q is not one address such as 10.20.6.11", text)
	}
	return n.first, nil
}

// SplitNetworks splits a list at white space, commas, semicolons and brackets, but keeps each range in one piece.
func SplitNetworks(text string) []string {
	return strings.FieldsFunc(foldNetworks(text), func(r rune) bool { return strings.ContainsRune(" ,;、､[]【】", r) })
}

func foldNetworks(text string) string {
	text = rangeSignPattern.ReplaceAllString(fold(text), "-")
	return slashPattern.ReplaceAllString(text, "/")
}

func parseFoldedNetwork(text string) Network {
	if len(text) > maxValueBytes || hasTextAfterZone(text) {
		return Network{}
	}
	if from, to, isRange := strings.Cut(text, "-"); isRange {
		return parseRange(from, to)
	}
	prefix := netrange.Parse(text)
	if !prefix.IsValid() {
		prefix = parseMaskOrWildcard(text)
	}
	if !prefix.IsValid() {
		return Network{}
	}
	const mappedBits = 96
	if prefix.Addr().Is4In6() && prefix.Bits() >= mappedBits {
		prefix = netip.PrefixFrom(prefix.Addr().Unmap(), prefix.Bits()-mappedBits)
	}
	return Network{first: prefix.Masked().Addr(), last: netrange.Last(prefix), prefix: prefix}
}

// hasTextAfterZone reports whether more follows an IPv6 zone. Package netip would take all of it for the zone's name.
func hasTextAfterZone(text string) bool {
	_, zone, _ := strings.Cut(text, "%")
	return strings.ContainsAny(zone, "/:,; ")
}

// parseMaskOrWildcard reads an IPv4 network with a dotted mask, or with a star for each of its last bytes.
func parseMaskOrWildcard(text string) netip.Prefix {
	var bits int
	addressText, maskText, hasMask := strings.Cut(strings.Replace(text, " ", "/", 1), "/")
	stars := strings.Count(text, "*")
	switch {
	case hasMask:
		if mask, err := netip.ParseAddr(maskText); err == nil && mask.Is4() {
			bits, _ = net.IPMask(mask.AsSlice()).Size() // 0 if the mask has gaps
		}
	case strings.HasSuffix(text, strings.Repeat(".*", stars)):
		addressText = strings.ReplaceAll(text, "*", "0")
		bits = 32 - 8*stars
	}
	address, err := netip.ParseAddr(addressText)
	if err != nil || !address.Is4() || bits == 0 {
		return netip.Prefix{}
	}
	return netip.PrefixFrom(address, bits)
}

func parseRange(from, to string) Network {
	if !strings.ContainsAny(to, ".:") { // the end of 10.1.2.1-99 shares the first three bytes of its start
		to = from[:strings.LastIndexByte(from, '.')+1] + to
	}
	first, firstErr := netip.ParseAddr(from)
	last, lastErr := netip.ParseAddr(to)
	if firstErr != nil || lastErr != nil {
		return Network{}
	}
	return NewRange(first, last)
}

// NewRange returns the addresses from first to last. It is invalid if they are of two families, or in the wrong order.
func NewRange(first, last netip.Addr) Network {
	n := Network{first: first.Unmap().WithZone(""), last: last.Unmap().WithZone("")}
	if !n.IsValid() || n.first.BitLen() != n.last.BitLen() || n.last.Less(n.first) {
		return Network{}
	}
	if widest := findWidestPrefix(n.first, n.last); netrange.Last(widest) == n.last {
		n.prefix = widest
	}
	return n
}

// findWidestPrefix returns the widest network that begins at first and does not extend beyond last.
func findWidestPrefix(first, last netip.Addr) netip.Prefix {
	p := netip.PrefixFrom(first, 0)
	for p.Masked().Addr() != first || last.Less(netrange.Last(p)) {
		p = netip.PrefixFrom(first, p.Bits()+1)
	}
	return p
}

// IsValid reports whether n is not the zero value.
func (n Network) IsValid() bool { return n.first.IsValid() }

// Prefix returns n with its host bits. It is invalid for a range that is no CIDR network.
func (n Network) Prefix() netip.Prefix { return n.prefix }

// First returns the lowest address.
func (n Network) First() netip.Addr { return n.first }

// Last returns the highest address.
func (n Network) Last() netip.Addr { return n.last }

// Contains reports whether address is in n.
func (n Network) Contains(address netip.Addr) bool {
	address = address.Unmap().WithZone("")
	return address.IsValid() && !address.Less(n.first) && !n.last.Less(address)
}

// Prefixes returns the fewest masked CIDR networks that hold exactly the addresses of n.
func (n Network) Prefixes() []netip.Prefix {
	if n.prefix.IsValid() {
		return []netip.Prefix{n.prefix.Masked()}
	}
	var list []netip.Prefix
	for next := n.first; next.IsValid() && !n.last.Less(next); {
		p := findWidestPrefix(next, n.last)
		list = append(list, p)
		next = netrange.Last(p).Next()
	}
	return list
}

// CIDRs returns n as addresses and CIDR networks, which every release reads. Host bits stay as they were typed.
func (n Network) CIDRs() []string {
	if n.prefix.IsValid() {
		return []string{n.String()}
	}
	var list []string
	for _, p := range n.Prefixes() {
		list = append(list, netrange.Format(p))
	}
	return list
}

// String returns an address, a CIDR network or FIRST-LAST, and "" for the zero value.
func (n Network) String() string {
	switch {
	case n.prefix.IsValid():
		return netrange.Format(n.prefix)
	case n.IsValid():
		return n.first.String() + "-" + n.last.String()
	}
	return ""
}
