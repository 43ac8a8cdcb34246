package flow

import (
	"encoding/binary"
	"math/bits"
	"net/netip"

	"fengsui/capture/packet"
)

// Key names a flow: addresses and ports in a canonical order, so that both directions have the same key.
type Key struct {
	a, b address // the smaller (address, port) pair is a
	rest uint64  // ports, protocol, IP version, tunnel depth
	vlan uint64
}

// MakeKey returns the key of a packet. swapped is true if the packet's source is the second endpoint of the key, and ok
// is false if the packet belongs to no flow.
func MakeKey(p *packet.Packet) (k Key, swapped, ok bool) {
	swapped, ok = k.set(p)
	return k, swapped, ok
}

// set is MakeKey in place. It works on single words, because copying an array that has just been written word by word
// stalls the processor.
func (k *Key) set(p *packet.Packet) (swapped, ok bool) {
	src := addressWords(p.Src)
	dst := addressWords(p.Dst)
	sport, dport := p.SrcPort, p.DstPort
	proto := p.Proto
	switch p.Kind {
	case packet.KindTCP, packet.KindUDP:
	case packet.KindICMP, packet.KindICMPv6:
		if q, quoted := reversedQuotedTuple(p); quoted {
			src = q.src
			dst = q.dst
			sport = q.sport
			dport = q.dport
			proto = q.proto
		} else {
			sport, dport = icmpPorts(p)
		}
	case packet.KindIP:
		if p.Fragment {
			return false, false
		}
		switch proto {
		case packet.ProtoSCTP, packet.ProtoESP, packet.ProtoIPIP, packet.ProtoIPv6:
		default:
			return false, false
		}
	default:
		return false, false
	}
	// Order the endpoints by address and then by port.
	switch {
	case dst.hi != src.hi:
		swapped = dst.hi < src.hi
	case dst.lo != src.lo:
		swapped = dst.lo < src.lo
	default:
		swapped = dport < sport
	}
	if swapped {
		src, dst, sport, dport = dst, src, dport, sport
	}
	k.a = src
	k.b = dst
	k.rest = uint64(sport)<<48 | uint64(dport)<<32 | uint64(proto)<<16 | uint64(p.IPVersion)<<8 | uint64(p.Depth)
	k.vlan = uint64(p.VLAN[0])<<32 | uint64(p.VLAN[1])<<16 | uint64(p.VLAN[2])
	return swapped, true
}

// address is an IP address in the form of netip.Addr.As16, big-endian.
type address struct{ hi, lo uint64 }

func addressWords(a netip.Addr) address {
	if a.Is4() {
		b := a.As4()
		return ipv4Words(b[:])
	}
	b := a.As16()
	return address{binary.BigEndian.Uint64(b[:8]), binary.BigEndian.Uint64(b[8:])}
}

// Hash returns a seeded hash of the key. With one fixed seed, it can assign flows to workers. The seed should be secret
// where senders may be hostile, to prevent hash flooding.
func (k *Key) Hash(seed uint64) uint64 { return k.hash(seed, k.vlan) }

// hash is like Hash, but uses vlan in place of the key's own VLAN tags.
func (k *Key) hash(seed, vlan uint64) uint64 {
	h := mix(k.a.hi^seed, k.a.lo^0xa0761d6478bd642f)
	h = mix(h^k.b.hi, k.b.lo^0xe7037ed1a0b428db)
	return mix(h^k.rest, vlan^seed^0x8ebc6af09c88c6e3)
}

func mix(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi ^ lo ^ a
}

// icmpPorts derives pseudo-ports from the ICMP type, so that a request and its reply are one flow.
func icmpPorts(p *packet.Packet) (sport, dport uint16) {
	t := uint16(p.ICMP.Type)
	other, paired := icmpCounterpart(p)
	if !paired {
		return t, uint16(p.ICMP.Code)
	}
	return t, uint16(other)
}

// icmpCounterpart returns the reply type for an ICMP request, or the request type for a reply.
//
// The ICMPv4 pairs are echo (8, 0), router discovery (10, 9), timestamp (13, 14), information (15, 16) and address mask
// (17, 18). The ICMPv6 pairs are echo (128, 129), multicast listener (130, 131), router discovery (133, 134), neighbor
// discovery (135, 136), node information (139, 140) and home agent discovery (144, 145).
func icmpCounterpart(p *packet.Packet) (uint8, bool) {
	t := p.ICMP.Type
	if p.Kind == packet.KindICMP {
		switch t {
		case 0:
			return 8, true
		case 8:
			return 0, true
		case 13, 15, 17:
			return t + 1, true
		case 14, 16, 18:
			return t - 1, true
		case 9:
			return 10, true
		case 10:
			return 9, true
		}
		return 0, false
	}
	switch t {
	case 128:
		return 129, true
	case 129:
		return 128, true
	case 133:
		return 134, true
	case 134:
		return 133, true
	case 135:
		return 136, true
	case 136:
		return 135, true
	case 130:
		return 131, true
	case 131:
		return 130, true
	case 139:
		return 140, true
	case 140:
		return 139, true
	case 144:
		return 145, true
	case 145:
		return 144, true
	}
	return 0, false
}

type quotedTuple struct {
	src, dst     address
	sport, dport uint16
	proto        packet.Proto
}

// reversedQuotedTuple returns the addresses, ports and protocol of the packet that an ICMP destination-unreachable
// message quotes (RFC 792: header and 8 bytes), with source and destination exchanged.
func reversedQuotedTuple(p *packet.Packet) (q quotedTuple, ok bool) {
	const (
		destinationUnreachable = 3
		minHeaderLen           = 20 // of IPv4
		quotedPayloadLen       = 8
	)
	if p.Kind != packet.KindICMP || p.ICMP.Type != destinationUnreachable {
		return q, false
	}
	b := p.Payload
	// The first byte holds the IP version, and the header's length in 32-bit words.
	if len(b) < minHeaderLen+quotedPayloadLen || b[0]>>4 != 4 {
		return q, false
	}
	headerLen := int(b[0]&15) * 4
	if headerLen < minHeaderLen || headerLen+quotedPayloadLen > len(b) {
		return q, false
	}
	q.proto = packet.Proto(b[9])
	if q.proto != packet.ProtoTCP && q.proto != packet.ProtoUDP {
		return q, false
	}
	// The ICMP message travels in the opposite direction to the packet it quotes.
	q.src = ipv4Words(b[16:20])
	q.dst = ipv4Words(b[12:16])
	q.sport = binary.BigEndian.Uint16(b[headerLen+2:])
	q.dport = binary.BigEndian.Uint16(b[headerLen:])
	return q, true
}

// Quoted returns the addresses of the packet that an ICMP error quotes, which decide its flow.
func Quoted(p *packet.Packet) (src, dst netip.Addr, ok bool) {
	if _, ok = reversedQuotedTuple(p); !ok {
		return src, dst, false
	}
	return netip.AddrFrom4([4]byte(p.Payload[12:16])), netip.AddrFrom4([4]byte(p.Payload[16:20])), true
}

// ipv4Words gives an IPv4 address the form netip.Addr.As16 gives it.
func ipv4Words(b []byte) address {
	return address{0, 0xffff<<32 | uint64(binary.BigEndian.Uint32(b))}
}
