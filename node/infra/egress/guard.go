package egress

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// ErrRefused is wrapped by the refusals of this package's guards.
var ErrRefused = errors.New("refused")

// Class is the kind of an address.
type Class int

// These are the classes of addresses.
const (
	Public      Class = iota
	Private           // RFC 1918, unique local, and reserved ranges that internal networks use
	Machine           // loopback, or an address of one of this machine's interfaces
	LinkLocal         // link-local addresses other than those of class Metadata
	Metadata          // a cloud's metadata service
	Unspecified       // 0.0.0.0 and ::, which lead to this machine
	Unusable          // multicast, broadcast and the rest of 0.0.0.0/8
	Transition        // IPv6 that carries an IPv4 address: NAT64, 6to4, Teredo, IPv4-compatible
)

var (
	// These are the ranges for carrier-grade NAT, benchmarking, future use and IPv6 site-local addresses.
	isPrivateByConvention = inNetworks("100.64.0.0/10", "198.18.0.0/15", "240.0.0.0/4", "fec0::/10")
	// These are the addresses at which cloud providers serve instance metadata, which can include credentials.
	isMetadata = inNetworks("169.254.169.254/32", "169.254.170.2/32", "169.254.0.23/32",
		"100.100.100.200/32", "fd00:ec2::254/128", "fe80::a9fe:a9fe/128")
	isZeroNet = inNetworks("0.0.0.0/8")
	// These are the IPv4-compatible, IPv4-translated, NAT64, 6to4 and Teredo ranges.
	isTransition = inNetworks("::/96", "::ffff:0:0:0/96", "64:ff9b::/32", "2002::/16", "2001::/32")
	isLocalNAT64 = inNetworks("64:ff9b:1::/48")
	is6to4       = inNetworks("2002::/16")
	isTeredo     = inNetworks("2001::/32")
)

func inNetworks(networks ...string) func(netip.Addr) bool {
	var prefixes []netip.Prefix
	for _, n := range networks {
		prefixes = append(prefixes, netip.MustParsePrefix(n))
	}
	return func(a netip.Addr) bool {
		return slices.ContainsFunc(prefixes, func(p netip.Prefix) bool { return p.Contains(a) })
	}
}

// Classify returns the class of an address. An IPv4-mapped address has the class of its IPv4 address.
func Classify(a netip.Addr) Class {
	a = a.Unmap().WithZone("")
	switch {
	case isMetadata(a): // checked first, because a metadata proxy may put the address on an interface
		return Metadata
	case a.IsLoopback() || isOwnInterfaceAddr(a):
		return Machine
	case a.IsLinkLocalUnicast():
		return LinkLocal
	case a.IsUnspecified():
		return Unspecified
	case !a.IsGlobalUnicast() || isZeroNet(a):
		return Unusable
	case isTransition(a):
		return Transition
	case a.IsPrivate() || isPrivateByConvention(a):
		return Private
	}
	return Public
}

// embeddedIPv4 returns the IPv4 addresses to which a packet for a Transition address may be forwarded.
func embeddedIPv4(a netip.Addr) []netip.Addr {
	addrBytes := a.As16()
	fromBytes := func(i, j, k, l int) netip.Addr {
		return netip.AddrFrom4([4]byte{addrBytes[i], addrBytes[j], addrBytes[k], addrBytes[l]})
	}
	switch {
	case is6to4(a):
		return []netip.Addr{fromBytes(2, 3, 4, 5)}
	case isTeredo(a): // the server, and the client with its bits inverted
		return []netip.Addr{
			fromBytes(4, 5, 6, 7),
			netip.AddrFrom4([4]byte{^addrBytes[12], ^addrBytes[13], ^addrBytes[14], ^addrBytes[15]}),
		}
	case isLocalNAT64(a):
		// The network chooses a prefix of 96, 64, 56 or 48 bits, which determines the bytes that hold the IPv4 address
		// (RFC 6052; byte 8 is always skipped). The choice is unknown here, so return every interpretation that a
		// translator would forward.
		candidates := []netip.Addr{
			fromBytes(12, 13, 14, 15), fromBytes(9, 10, 11, 12), fromBytes(7, 9, 10, 11), fromBytes(6, 7, 9, 10),
		}
		return slices.DeleteFunc(candidates, func(v4 netip.Addr) bool { return isZeroNet(v4) || v4.IsMulticast() })
	}
	return []netip.Addr{fromBytes(12, 13, 14, 15)}
}

func isOwnInterfaceAddr(a netip.Addr) bool {
	own, _ := net.InterfaceAddrs() // on error, the other checks still apply
	return slices.ContainsFunc(own, func(n net.Addr) bool { return strings.HasPrefix(n.String(), a.String()+"/") })
}

// Guard returns an error for an address that must not be connected to. A nil Guard is equivalent to the function
// Service, which is declared below.
type Guard func(netip.Addr) error

// Check applies the guard to an address and to any IPv4 addresses embedded in it. No guard can allow a metadata service
// or an unusable address.
func (g Guard) Check(a netip.Addr) error {
	if g == nil {
		g = Service
	}
	a = a.Unmap().WithZone("")
	if err := g(a); err != nil {
		return err
	}
	switch Classify(a) {
	case Metadata:
		return fmt.Errorf("%w: %s is a cloud's metadata service", ErrRefused, a)
	case Unusable:
		return fmt.Errorf("%w: %s is a multicast or reserved address", ErrRefused, a)
	case Transition:
		for _, v4 := range embeddedIPv4(a) {
			if err := g.Check(v4); err != nil {
				return fmt.Errorf("%s leads to %s: %w", a, v4, err)
			}
		}
	}
	return nil
}

// Service is the guard for a device, cloud or identity provider that an administrator has configured. It allows public
// and private networks, and this machine.
func Service(a netip.Addr) error {
	if c := Classify(a); c == LinkLocal || c == Unspecified {
		return fmt.Errorf("%w: %s is a link-local or unspecified address", ErrRefused, a)
	}
	return nil
}

// Remote returns the guard for an address that a user has entered. It allows public networks. It also allows private
// networks, because government gateways are located there.
//
// Services on this machine and on its link trust any client that can reach them. They are therefore allowed only if
// local is true. Only the node's operator may set local.
func Remote(local bool) Guard {
	return func(a netip.Addr) error {
		if c := Classify(a); !local && (c == Machine || c == LinkLocal || c == Unspecified) {
			return fmt.Errorf("%w: that is the node's own machine or link; its operator may allow it with --local",
				ErrRefused)
		}
		return nil
	}
}
