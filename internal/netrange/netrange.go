// Package netrange treats a network as a range of addresses. It imports nothing of the project, so that every package
// may use it.
package netrange

import "net/netip"

// Last returns the highest address of a network.
func Last(network netip.Prefix) netip.Addr {
	bytes := network.Addr().AsSlice()
	for bit := network.Bits(); bit < 8*len(bytes); bit++ {
		bytes[bit/8] |= 0x80 >> (bit % 8)
	}
	last, _ := netip.AddrFromSlice(bytes) // 4 or 16 bytes
	return last
}

// Parse reads a network, or an address as a network of one. The result is not masked, and is invalid for other text.
func Parse(text string) netip.Prefix {
	if a, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(a, a.BitLen())
	}
	network, _ := netip.ParsePrefix(text) // the caller checks IsValid
	return network
}
