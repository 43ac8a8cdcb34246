package filter

import (
	"encoding/binary"

	"golang.org/x/net/bpf"
)

// byDirection combines a source test and a destination test according to the direction qualifier. Without a direction,
// either test may match.
func byDirection(dir string, src, dst *cond) *cond {
	switch dir {
	case "src":
		return src
	case "dst":
		return dst
	case "both":
		return allOf(src, dst)
	}
	return anyOf(src, dst)
}

func (b *builder) matchMAC(n *node) (*cond, error) {
	if n.quals.kind != "host" {
		return nil, b.fail(n, "ether has hosts and protocols, no %s", n.quals.kind)
	}
	if !b.layout.hasMAC {
		return nil, b.fail(n, "there are no hardware addresses on this link type")
	}
	m := n.operand.mac
	// The arguments of matchBytes are an offset, a size, a mask and a value. BPF loads at most four bytes, so the
	// address is compared in two parts.
	matchAt := func(off int) *cond {
		return allOf(matchBytes(off+2, 4, 0xffffffff, binary.BigEndian.Uint32(m[2:])),
			matchBytes(off, 2, 0xffff, uint32(binary.BigEndian.Uint16(m[:]))))
	}
	// An Ethernet header has the destination at offset 0 and the source at offset 6.
	return byDirection(n.quals.dir, matchAt(6), matchAt(0)), nil
}

// matchHost tests addresses and networks. The source and destination addresses are at offsets 12 and 16 of an IPv4
// header, 8 and 24 of an IPv6 header, and 14 and 24 of an ARP or RARP packet.
func (b *builder) matchHost(n *node) (*cond, error) {
	netOffset, q := b.layout.netOffset, n.quals
	if n.operand.addr.Is6() {
		if q.proto != "" && q.proto != "ip6" {
			return nil, b.fail(n, "%s has no IPv6 addresses", q.proto)
		}
		return allOf(b.matchEtherType(typeIP6),
			byDirection(q.dir, b.matchAddress(netOffset+8, n.operand), b.matchAddress(netOffset+24, n.operand))), nil
	}
	// src and dst are the offsets of the two addresses in the protocol's header.
	matchProtocol := func(etherType uint32, src, dst int) *cond {
		return allOf(b.matchEtherType(etherType),
			byDirection(q.dir, b.matchAddress(netOffset+src, n.operand), b.matchAddress(netOffset+dst, n.operand)))
	}
	switch q.proto {
	case "":
		return anyOf(matchProtocol(typeIP, 12, 16), matchProtocol(typeARP, 14, 24),
			matchProtocol(typeRARP, 14, 24)), nil
	case "ip":
		return matchProtocol(typeIP, 12, 16), nil
	case "arp":
		return matchProtocol(typeARP, 14, 24), nil
	case "rarp":
		return matchProtocol(typeRARP, 14, 24), nil
	}
	return nil, b.fail(n, "%s goes with port, not with %s; write such as %s and host …", q.proto, q.kind, q.proto)
}

// matchAddress compares an address or network in 32-bit words.
func (b *builder) matchAddress(off int, network value) *cond {
	raw, bitsLeft := network.addr.AsSlice(), network.bits
	var list []*cond
	for i := 0; i < len(raw) && bitsLeft > 0; i += 4 {
		mask := ^uint32(0)
		if bitsLeft < 32 {
			mask <<= 32 - bitsLeft
		}
		list = append(list, matchBytes(off+i, 4, mask, binary.BigEndian.Uint32(raw[i:])&mask))
		bitsLeft -= 32
	}
	if len(list) == 0 {
		return always()
	}
	return allOf(list...)
}

// matchPort tests a port or a range of ports. Without a protocol qualifier, it tests TCP (6), UDP (17) and SCTP (132).
// An IPv4 packet must be unfragmented or the first fragment. The protocol number is at offset 9 of an IPv4 header, and
// at offset 6 of the 40-byte IPv6 header.
func (b *builder) matchPort(n *node) (*cond, error) {
	protos := []uint32{6, 17, 132}
	switch n.quals.proto {
	case "":
	case "tcp", "udp", "sctp":
		protos = []uint32{ipProtocols[n.quals.proto]}
	default:
		return nil, b.fail(n, "%s has no ports; tcp, udp and sctp have", n.quals.proto)
	}
	netOffset := b.layout.netOffset
	hasTransport := func(off int) *cond {
		var list []*cond
		for _, p := range protos {
			list = append(list, matchBytes(off, 1, 0xff, p))
		}
		return anyOf(list...)
	}
	// v4 and v6 test the port at offset off of the transport header: 0 for the source and 2 for the destination.
	// LoadMemShift loads the length of the IPv4 header, which LoadIndirect then adds to its offset.
	v4 := func(off int) *cond {
		return b.matchRange(n.operand, []bpf.Instruction{
			bpf.LoadMemShift{Off: uint32(netOffset)}, bpf.LoadIndirect{Off: uint32(netOffset + off), Size: 2},
		})
	}
	v6 := func(off int) *cond {
		return b.matchRange(n.operand, []bpf.Instruction{bpf.LoadAbsolute{Off: uint32(netOffset + 40 + off), Size: 2}})
	}
	return anyOf(
		allOf(b.matchEtherType(typeIP), hasTransport(netOffset+9), b.matchFirstFragment(),
			byDirection(n.quals.dir, v4(0), v4(2))),
		allOf(b.matchEtherType(typeIP6), hasTransport(netOffset+6), byDirection(n.quals.dir, v6(0), v6(2))),
	), nil
}

// matchFirstFragment tests that an IPv4 packet has fragment offset 0, and so can contain a transport header.
func (b *builder) matchFirstFragment() *cond {
	return not(&cond{
		load: []bpf.Instruction{bpf.LoadAbsolute{Off: uint32(b.layout.netOffset + 6), Size: 2}},
		jump: bpf.JumpBitsSet,
		val:  0x1fff,
	})
}

func (b *builder) matchRange(portRange value, load []bpf.Instruction) *cond {
	if portRange.lo == portRange.hi {
		return &cond{load: load, jump: bpf.JumpEqual, val: portRange.lo}
	}
	return allOf(&cond{load: load, jump: bpf.JumpGreaterOrEqual, val: portRange.lo},
		&cond{load: load, jump: bpf.JumpLessOrEqual, val: portRange.hi})
}
