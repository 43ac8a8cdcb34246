// Package netrange treats a network as a range of addresses. It imports nothing of the project, so that every package
// may use it.
package netrange

import (
	"net"
	"net/netip"
	"strconv"
)

// Last returns the highest address of a network.
func Last(network netip.Prefix) netip.Addr {
	bytes := network.Addr().AsSlice()
	for bit := network.Bits(); bit < 8*len(bytes); bit++ {
		bytes[bit/8] |= 0x80 >> (bit % 8)
	}
	last, _ := netip.AddrFromSlice(bytes) // 4 or 16 bytes
	return last
}

// Format returns the text of a network, or of its address if it has only one.
func Format(network netip.Prefix) string {
	if network.IsSingleIP() {
		return network.Addr().String()
	}
	return network.String()
}

// FormatEndpoint returns the text of a host with its port, if it has one.
func FormatEndpoint(host string, port uint16) string {
	if port == 0 {
		return host
	}
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

// ParseUnmapped is like [Parse], but reads an address such as ::ffff:10.0.0.1 as IPv4.
func ParseUnmapped(text string) netip.Prefix {
	network := Parse(text)
	if network.IsSingleIP() && network.Addr().Is4In6() {
		return netip.PrefixFrom(network.Addr().Unmap(), 32)
	}
	return network
}

// Parse reads a network, or an address as a network of one. The result is not masked, and is invalid for other text.
func Parse(text string) netip.Prefix {
	if a, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(a, a.BitLen())
	}
	network, _ := netip.ParsePrefix(text) // the caller checks IsValid
	return network
}
