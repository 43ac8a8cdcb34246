package disguise

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"fengsui/capture/packettest"
)

// outerIP wraps b in an IPv4 packet with the given IP protocol number. sb.outer holds the tunnel's two endpoints. The
// packet's IP ID is arbitrary.
func (sb *sessionBuilder) outerIP(proto uint8, b []byte) []byte {
	return packettest.IP4{Src: sb.outer[0].Addr(), Dst: sb.outer[1].Addr(), Proto: proto, ID: 5}.Packet(b)
}

func (sb *sessionBuilder) outerUDP(port uint16, b []byte) []byte {
	return sb.outerIP(17, packettest.UDP(sb.outer[0], netip.AddrPortFrom(sb.outer[1].Addr(), port), b))
}

func concatBytes(head []byte, b []byte) []byte { return append(append([]byte(nil), head...), b...) }

// gre wraps b in a GRE header and an outer IP packet. proto is the EtherType of the payload, and rest holds the header
// bytes after it.
func (sb *sessionBuilder) gre(flags, proto uint16, rest []byte, b []byte) []byte {
	h := binary.BigEndian.AppendUint16(nil, flags)
	h = binary.BigEndian.AppendUint16(h, proto)
	return sb.outerIP(47, concatBytes(append(h, rest...), b))
}

// gtpU wraps b in a GTP-U header and an outer UDP packet. rest holds the optional header fields.
func (sb *sessionBuilder) gtpU(flags byte, rest []byte, b []byte) []byte {
	// The header holds the flags, the message type (0xff is user data), the length, which is set below, and the tunnel
	// ID 9.
	h := []byte{flags, 0xff, 0, 0, 0, 0, 0, 9}
	binary.BigEndian.PutUint16(h[2:], uint16(len(rest)+len(b)))
	return sb.outerUDP(2152, concatBytes(append(h, rest...), b))
}

// encapsulation wraps an IP packet in a frame.
type encapsulation struct {
	name string
	wrap func(ipPacket []byte) []byte
}

// tunnelScripts returns one test script for each encapsulation. Each script writes a complete session that carries the
// Attack request in that encapsulation.
//
// An encapsulation is bound to the addresses of one session builder. The loops therefore use a throwaway builder only
// to get the names, and each script builds the list again with its own builder. The arguments of newSessionBuilder are
// the session's number and whether it uses IPv6.
func tunnelScripts() []script {
	var list []script
	for i, encap := range ipv4Encapsulations(newSessionBuilder(0, false)) {
		list = append(list, script{
			"tunnel-" + encap.name,
			func(sb *sessionBuilder) {
				sb.wrapFrame = ipv4Encapsulations(sb)[i].wrap
				sb.exchange(Attack)
			},
		})
	}
	for i, encap := range ipv6Encapsulations(newSessionBuilder(0, true)) {
		list = append(list, script{"tunnel-" + encap.name, func(sb *sessionBuilder) {
			// A script is given an IPv4 builder. Use an IPv6 builder instead, which writes to the same capture.
			sb6 := newSessionBuilder(sb.number, true)
			sb6.capture = sb.capture
			sb6.wrapFrame = ipv6Encapsulations(sb6)[i].wrap
			sb6.exchange(Attack)
		}})
	}
	return list
}

// withVLANTags returns a function that frames an IP packet with VLAN tags of the given types.
func withVLANTags(types ...uint16) func([]byte) []byte {
	return func(b []byte) []byte {
		f := ethernet(b)
		// The tags go after the 12 bytes of MAC addresses. Their VLAN IDs count from 5.
		out := append([]byte(nil), f[:12]...)
		for i, t := range types {
			out = binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(out, t), uint16(i+5))
		}
		return append(out, f[12:]...)
	}
}

// withLinkHeader returns a function that frames a packet with the EtherType t and inserts head before it.
func withLinkHeader(t uint16, head ...byte) func([]byte) []byte {
	return func(b []byte) []byte { return packettest.Ethernet(t, concatBytes(head, b)) }
}

// linkEncapsulations returns the encapsulations with headers between Ethernet and IP. The literals are the EtherType
// and a minimal header of the protocol that each entry names.
func linkEncapsulations() []encapsulation {
	// insertVLANTag inserts an 802.1Q tag for VLAN 5 after the 12 bytes of a frame's MAC addresses.
	insertVLANTag := func(frame []byte) []byte {
		return slices.Concat(frame[:12], []byte{0x81, 0, 0, 5}, frame[12:])
	}
	return []encapsulation{
		{"vlan", withVLANTags(0x8100)},
		{"vlan-3", withVLANTags(0x8100, 0x8100, 0x8100)},
		{"vlan-4", withVLANTags(0x8100, 0x8100, 0x8100, 0x8100)},
		{"qinq", withVLANTags(0x88a8, 0x8100)},
		{"qinq-9100", withVLANTags(0x9100, 0x8100)},
		{"qinq-9200", withVLANTags(0x9200, 0x8100)},
		{"mpls", withLinkHeader(0x8847, 0, 1, 0x01, 64)},
		{"mpls-2", withLinkHeader(0x8847, 0, 1, 0, 64, 0, 2, 1, 64)},
		{"mpls-multicast", withLinkHeader(0x8848, 0, 1, 1, 64)},
		{
			"mpls-ethernet",
			func(b []byte) []byte { return withLinkHeader(0x8847, 0, 1, 1, 64, 0, 0, 0, 0)(ethernet(b)) },
		},
		{"pppoe", func(b []byte) []byte {
			return withLinkHeader(0x8864, 0x11, 0, 0, 1, byte((len(b)+2)>>8), byte(len(b)+2), 0, 0x21)(b)
		}},
		{
			"llc-snap",
			func(b []byte) []byte { return withLinkHeader(uint16(len(b)+8), 0xaa, 0xaa, 3, 0, 0, 0, 8, 0)(b) },
		},
		{"mac-in-mac", func(b []byte) []byte { return withLinkHeader(0x88e7, 0, 0, 0, 9)(ethernet(b)) }},
		{"nsh", withLinkHeader(0x894f, 0, 0x02, 2, 1, 0, 0, 1, 255)},
		{"macsec-clear", func(b []byte) []byte {
			return withLinkHeader(0x88e5, 0, 0, 0, 0, 0, 1, 8, 0)(append(b, make([]byte, 16)...))
		}},
		{"etag", func(b []byte) []byte { return withLinkHeader(0x893f, 0, 0, 0, 0, 0, 0, 8, 0)(b) }},
		{"vntag", withLinkHeader(0x8926, 0, 0, 0, 0, 8, 0)},
		{"vlan-mpls", func(b []byte) []byte {
			return insertVLANTag(withLinkHeader(0x8847, 0, 1, 1, 64)(b))
		}},
		{"pppoe-vlan", func(b []byte) []byte {
			f := withLinkHeader(0x8864, 0x11, 0, 0, 1, byte((len(b)+2)>>8), byte(len(b)+2), 0, 0x21)(b)
			return insertVLANTag(f)
		}},
	}
}

// withEthernet extends f, which builds the outer IP packet, so that the packet is also put into an Ethernet frame.
func withEthernet(f func(ipPacket []byte) []byte) func([]byte) []byte {
	return func(b []byte) []byte { return ethernet(f(b)) }
}

// overIPv6 wraps a payload in an outer IPv6 packet with the given next-header number.
func overIPv6(next uint8) func([]byte) []byte {
	return withEthernet(func(b []byte) []byte {
		return packettest.IP6(netip.MustParseAddr("fd00:9::1"), netip.MustParseAddr("fd00:9::2"), next, b)
	})
}

// nested wraps a packet in n layers of IP-in-IP (protocol 4).
func (sb *sessionBuilder) nested(n int) func([]byte) []byte {
	return withEthernet(func(b []byte) []byte {
		for range n {
			b = sb.outerIP(4, b)
		}
		return b
	})
}

// ipv4Encapsulations returns the link headers and tunnels that carry IPv4. The literals are the port or protocol number
// and a minimal header of the tunnel that each entry names.
func ipv4Encapsulations(sb *sessionBuilder) []encapsulation {
	vxlan := []byte{8, 0, 0, 0, 0, 0, 7, 0}
	vxlanFrame := func(port uint16, head []byte) func([]byte) []byte {
		return func(ipPacket []byte) []byte {
			return ethernet(sb.outerUDP(port, concatBytes(head, ethernet(ipPacket))))
		}
	}
	return append(linkEncapsulations(), []encapsulation{
		{"nested-3", sb.nested(3)},
		{"nested-6", sb.nested(6)},
		{"nested-8", sb.nested(8)},
		{"nested-9", sb.nested(9)},
		{"nested-12", sb.nested(12)},
		{"nested-16", sb.nested(16)},
		{"nested-20", sb.nested(20)},
		{"gre-in-vxlan", func(b []byte) []byte {
			return ethernet(sb.outerUDP(4789, concatBytes(vxlan, ethernet(sb.gre(0, 0x0800, nil, b)))))
		}},
		{"ipip-in-geneve-in-gre", withEthernet(func(b []byte) []byte {
			return sb.gre(0, 0x0800, nil,
				sb.outerUDP(6081, concatBytes([]byte{0, 0, 8, 0, 0, 0, 7, 0}, sb.outerIP(4, b))))
		})},
		{"gtp-u-in-gre", withEthernet(func(b []byte) []byte { return sb.gre(0, 0x0800, nil, sb.gtpU(0x30, nil, b)) })},
		{"erspan-2-vlan", withEthernet(func(b []byte) []byte {
			return sb.gre(0x1000, 0x88be, []byte{0, 0, 0, 1, 0x10, 5, 0, 9, 0, 0, 0, 0}, withVLANTags(0x8100)(b))
		})},
		{"vxlan", vxlanFrame(4789, vxlan)},
		{"vxlan-8472", vxlanFrame(8472, vxlan)},
		{"vxlan-reserved", vxlanFrame(4789, []byte{0x88, 1, 2, 3, 0, 0, 7, 9})},
		{"vxlan-no-flag", vxlanFrame(4789, make([]byte, 8))},
		{"vxlan-gbp", vxlanFrame(4789, []byte{0x88, 0, 0, 5, 0, 0, 7, 0})},
		{"vxlan-port-5000", vxlanFrame(5000, vxlan)},
		{
			"vxlan-vlan",
			func(b []byte) []byte { return ethernet(sb.outerUDP(4789, concatBytes(vxlan, withVLANTags(0x8100)(b)))) },
		},
		{
			"vxlan-in-vxlan",
			func(b []byte) []byte {
				return ethernet(sb.outerUDP(4789, concatBytes(vxlan, vxlanFrame(4789, vxlan)(b))))
			},
		},
		{
			"vxlan-gpe",
			withEthernet(func(b []byte) []byte {
				return sb.outerUDP(4790, concatBytes([]byte{0x0c, 0, 0, 1, 0, 0, 7, 0}, b))
			}),
		},
		{"vxlan-over-6", func(b []byte) []byte {
			s := netip.MustParseAddrPort("[fd00:9::1]:50000")
			d := netip.MustParseAddrPort("[fd00:9::2]:4789")
			return ethernet(packettest.IP6(s.Addr(), d.Addr(), 17,
				packettest.UDP(s, d, concatBytes(vxlan, ethernet(b)))))
		}},
		{"geneve", withEthernet(func(b []byte) []byte {
			return sb.outerUDP(6081, concatBytes([]byte{0, 0, 0x65, 0x58, 0, 0, 7, 0}, ethernet(b)))
		})},
		{
			"geneve-ip",
			withEthernet(func(b []byte) []byte {
				return sb.outerUDP(6081, concatBytes([]byte{0, 0, 8, 0, 0, 0, 7, 0}, b))
			}),
		},
		{"geneve-options", withEthernet(func(b []byte) []byte {
			return sb.outerUDP(6081,
				concatBytes([]byte{2, 0, 0x65, 0x58, 0, 0, 7, 0, 1, 2, 3, 1, 9, 9, 9, 9}, ethernet(b)))
		})},
		{"gre", withEthernet(func(b []byte) []byte { return sb.gre(0, 0x0800, nil, b) })},
		{"gre-key", withEthernet(func(b []byte) []byte { return sb.gre(0x2000, 0x0800, make([]byte, 4), b) })},
		{"gre-all", withEthernet(func(b []byte) []byte { return sb.gre(0xb000, 0x0800, make([]byte, 12), b) })},
		{"gre-sequence", withEthernet(func(b []byte) []byte { return sb.gre(0x1000, 0x0800, make([]byte, 4), b) })},
		{"gre-ethernet", withEthernet(func(b []byte) []byte { return sb.gre(0, 0x6558, nil, ethernet(b)) })},
		{
			"gre-nvgre",
			withEthernet(func(b []byte) []byte { return sb.gre(0x2000, 0x6558, []byte{0, 0, 7, 1}, ethernet(b)) }),
		},
		{"gre-mpls", withEthernet(func(b []byte) []byte { return sb.gre(0, 0x8847, []byte{0, 1, 0x01, 64}, b) })},
		{
			"gre-in-gre",
			withEthernet(func(b []byte) []byte { return sb.gre(0, 0x0800, nil, sb.gre(0, 0x0800, nil, b)) }),
		},
		{"gre-ppp", withEthernet(func(b []byte) []byte {
			return sb.gre(0x3001, 0x880b, []byte{0, 0, 0, 9, 0, 0, 0, 1}, concatBytes([]byte{0xff, 3, 0, 0x21}, b))
		})},
		{"gre-wccp", withEthernet(func(b []byte) []byte { return sb.gre(0, 0x883e, []byte{0, 0, 0, 0}, b) })},
		{"gre-reserved", withEthernet(func(b []byte) []byte { return sb.gre(0x0008, 0x0800, nil, b) })},
		{"gre-over-6", func(b []byte) []byte { return overIPv6(47)(concatBytes([]byte{0, 0, 8, 0}, b)) }},
		{"erspan-1", withEthernet(func(b []byte) []byte { return sb.gre(0, 0x88be, nil, ethernet(b)) })},
		{"erspan-2", withEthernet(func(b []byte) []byte {
			return sb.gre(0x1000, 0x88be, []byte{0, 0, 0, 1, 0x10, 5, 0, 9, 0, 0, 0, 0}, ethernet(b))
		})},
		{"erspan-2-no-vlan", withEthernet(func(b []byte) []byte {
			return sb.gre(0x1000, 0x88be, []byte{0, 0, 0, 1, 0x10, 0, 0, 9, 0, 0, 0, 0}, ethernet(b))
		})},
		{"erspan-3", withEthernet(func(b []byte) []byte {
			return sb.gre(0x1000, 0x22eb, []byte{0, 0, 0, 1, 0x20, 5, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0}, ethernet(b))
		})},
		{"erspan-3-sub", withEthernet(func(b []byte) []byte {
			return sb.gre(0x1000, 0x22eb,
				append([]byte{0, 0, 0, 1, 0x20, 5, 0, 9, 0, 0, 0, 0, 0, 0, 0, 1}, make([]byte, 8)...), ethernet(b))
		})},
		{"gtp-u", withEthernet(func(b []byte) []byte { return sb.gtpU(0x30, nil, b) })},
		{"gtp-u-sequence", withEthernet(func(b []byte) []byte { return sb.gtpU(0x32, []byte{0, 1, 0, 0}, b) })},
		{
			"gtp-u-extension",
			withEthernet(func(b []byte) []byte { return sb.gtpU(0x34, []byte{0, 0, 0, 0x85, 1, 0x10, 9, 0}, b) }),
		},
		{"4in4", withEthernet(func(b []byte) []byte { return sb.outerIP(4, b) })},
		{"4in6", overIPv6(4)},
		{"4in4in4", withEthernet(func(b []byte) []byte { return sb.outerIP(4, sb.outerIP(4, b)) })},
		{"ah", withEthernet(func(b []byte) []byte {
			return sb.outerIP(51,
				concatBytes(append([]byte{4, 4, 0, 0, 0, 0, 0, 1, 0, 0, 0, 1}, make([]byte, 12)...), b))
		})},
		{"esp-null", withEthernet(func(b []byte) []byte {
			return sb.outerIP(50,
				append(concatBytes([]byte{0, 0, 0, 1, 0, 0, 0, 1}, b), append([]byte{0, 4}, make([]byte, 12)...)...))
		})},
		{
			"l2tp",
			withEthernet(func(b []byte) []byte {
				return sb.outerUDP(1701, concatBytes([]byte{0, 2, 0, 1, 0, 1, 0xff, 3, 0, 0x21}, b))
			}),
		},
		{"fou", withEthernet(func(b []byte) []byte { return sb.outerUDP(5555, b) })},
		{
			"etherip",
			withEthernet(func(b []byte) []byte { return sb.outerIP(97, concatBytes([]byte{0x30, 0}, ethernet(b))) }),
		},
		{"ipcomp", withEthernet(func(b []byte) []byte { return sb.outerIP(108, concatBytes([]byte{4, 0, 0, 2}, b)) })},
		{
			"mpls-udp",
			withEthernet(func(b []byte) []byte { return sb.outerUDP(6635, concatBytes([]byte{0, 1, 1, 64}, b)) }),
		},
		{
			"vxlan-in-gre",
			withEthernet(func(b []byte) []byte {
				return sb.gre(0, 0x0800, nil, sb.outerUDP(4789, concatBytes(vxlan, ethernet(b))))
			}),
		},
		{"gtp-u-in-vlan", func(b []byte) []byte { return withVLANTags(0x8100)(sb.gtpU(0x30, nil, b)) }},
	}...)
}

// ipv6Encapsulations returns the link headers and tunnels that carry IPv6.
func ipv6Encapsulations(sb *sessionBuilder) []encapsulation {
	teredo := func(head ...byte) func([]byte) []byte {
		return withEthernet(func(b []byte) []byte { return sb.outerUDP(3544, concatBytes(head, b)) })
	}
	return []encapsulation{
		{"6in4", withEthernet(func(b []byte) []byte { return sb.outerIP(41, b) })},
		{"6in6", withEthernet(func(b []byte) []byte {
			return packettest.IP6(netip.MustParseAddr("fd00:9::1"), netip.MustParseAddr("fd00:9::2"), 41, b)
		})},
		{"gre-6", withEthernet(func(b []byte) []byte { return sb.gre(0, 0x86dd, nil, b) })},
		{"gtp-u-6", withEthernet(func(b []byte) []byte { return sb.gtpU(0x30, nil, b) })},
		{"teredo", teredo()},
		{"teredo-origin", teredo(0, 0, 1, 2, 3, 4, 5, 6)},
		{"teredo-authentication", teredo(0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0)},
		{
			"mpls-6",
			func(b []byte) []byte { return packettest.Ethernet(0x8847, concatBytes([]byte{0, 0, 0x21, 64}, b)) },
		},
		{"pppoe-6", func(b []byte) []byte {
			return packettest.Ethernet(0x8864,
				concatBytes([]byte{0x11, 0, 0, 1, byte((len(b) + 2) >> 8), byte(len(b) + 2), 0, 0x57}, b))
		}},
	}
}
