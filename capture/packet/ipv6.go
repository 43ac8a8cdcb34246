package packet

import (
	"bytes"
	"encoding/binary"
	"net/netip"
)

// IPv6 extension headers seen, bits of Packet.ExtHdrs.
const (
	ExtHopByHop uint16 = 1 << iota
	ExtRouting
	ExtFragment
	ExtDestination
	ExtAH
	ExtESP
	ExtNone
	ExtMobility
	ExtOther // HIP, Shim6
)

const extHeadersMax = 64

func (p *Packet) decodeIPv6(b []byte) Event {
	if len(b) < 40 {
		return p.fail(EventIPv6TooSmall)
	}
	if b[0]>>4 != 6 {
		return p.fail(EventIPv6WrongVersion)
	}
	payloadLen := int(binary.BigEndian.Uint16(b[4:]))
	if payloadLen > len(b)-40 {
		return p.fail(EventIPv6Truncated)
	}
	if payloadLen == 0 && (len(b) > 0xffff+40 || p.useFrameLen) { // offloaded segment whose length is not in the header
		payloadLen = len(b) - 40
	} else if payloadLen == 0 && Proto(b[6]) == ProtoTCP {
		// Segmentation offload can leave the length at zero. Remember where the header is, so that the packet can be
		// decoded again with useFrameLen set.
		p.recordZeroLength(b)
	}
	firstWord := binary.BigEndian.Uint32(b)
	p.IPVersion = 6
	p.LinkLen = len(p.Data) - len(b)
	p.Kind = KindIP
	p.TOS = uint8(firstWord >> 20)
	p.FlowLabel = firstWord & 0xfffff
	p.TTL = b[7]
	p.Src = netip.AddrFrom16([16]byte(b[8:24]))
	p.Dst = netip.AddrFrom16([16]byte(b[24:40]))
	p.IPHeader = b[:40]
	return p.decodeExtensions(b[6], b[40:40+payloadLen])
}

// IPv6Headers returns the fixed header of an IPv6 packet and the extension headers that follow it.
func (p *Packet) IPv6Headers() []byte {
	h, rest := p.IPHeader, p.IPPayload
	// Both are normally slices of one frame, so n is the distance between their starts. Only the fixed header is
	// returned if there are no extension headers, if the payload does not start beyond the fixed header, or if the
	// address comparison shows that the payload was reassembled elsewhere.
	n := cap(h) - cap(rest)
	if p.ExtHdrs == 0 || rest == nil || n <= len(h) || cap(rest) > 0 && &h[:n+1][n] != &rest[:1][0] {
		return h
	}
	return h[:n]
}

// decodeExtensions walks the extension headers in b, the first of which has the type next, and then decodes the
// transport layer. It sets p.Dubious if the destination host would drop the packet because of these headers. The loop
// is bounded by extHeadersMax, whatever the packet declares.
func (p *Packet) decodeExtensions(next byte, b []byte) Event {
	for range extHeadersMax {
		p.Proto = Proto(next)
		p.IPPayload = b
		// At least two bytes must follow an extension header, unless its next header is 59 ("no next header").
		if p.ExtHdrs != 0 && len(b) < 2 && next != 59 {
			return p.fail(EventIPv6ExtTruncated)
		}
		switch next {
		case 0, 43, 60, 135, 139, 140: // hop-by-hop, routing, destination, mobility, HIP, Shim6
			if len(b) < 8 {
				return p.fail(EventIPv6ExtTruncated)
			}
			n := int(b[1])*8 + 8
			if n > len(b) {
				return p.fail(EventIPv6ExtTruncated)
			}
			p.checkExtension(next, b[:n])
			next = b[0]
			b = b[n:]
		// 44 is the fragment header.
		case 44:
			if len(b) < 8 {
				return p.fail(EventIPv6ExtTruncated)
			}
			if stop := p.decodeFragmentHeader(b); stop {
				return EventNone
			}
			next = b[0]
			b = b[8:]
		// 51 is the authentication header (AH).
		case 51:
			if len(b) < 8 {
				return p.fail(EventIPv6ExtTruncated)
			}
			n := int(b[1])*4 + 8
			if n > len(b) {
				return p.fail(EventIPv6ExtTruncated)
			}
			p.markExtension(ExtAH, EventIPv6ExtDuplicateAH)
			p.Dubious = true // assume that the host has no security association for it and drops it
			if b[2] != 0 || b[3] != 0 {
				p.Events.Add(EventIPv6ExtAHReserved)
			}
			next = b[0]
			b = b[n:]
		// 50 is ESP.
		case 50:
			p.markExtension(ExtESP, EventIPv6ExtDuplicateEH)
			return p.decodeTransport()
		case 59:
			p.ExtHdrs |= ExtNone
			if len(b) > 0 {
				p.Events.Add(EventIPv6DataAfterNone)
			}
			return EventNone
		// These are ICMP, IPv4, TCP, UDP, IPv6, GRE, ICMPv6 and SCTP.
		case 1, 4, 6, 17, 41, 47, 58, 132:
			return p.decodeTransport()
		default:
			p.Events.Add(EventIPv6UnknownNext)
			return EventNone
		}
	}
	return p.fail(EventIPv6ExtTooMany)
}

// markExtension sets bit in p.ExtHdrs, and records the event duplicate if it was already set.
func (p *Packet) markExtension(bit uint16, duplicate Event) {
	if p.ExtHdrs&bit != 0 {
		p.Events.Add(duplicate)
	}
	p.ExtHdrs |= bit
}

// checkExtension validates the extension header h, whose type is next: 0 is hop-by-hop, 60 destination options, 43
// routing and 135 mobility. It sets p.Dubious if hosts would drop the packet.
func (p *Packet) checkExtension(next byte, h []byte) {
	switch next {
	case 0:
		p.Dubious = p.Dubious || p.ExtHdrs != 0 // hop-by-hop must be the first extension header
		p.markExtension(ExtHopByHop, EventIPv6ExtDuplicateHH)
		p.checkOptions(h[2:], EventIPv6HopUnknownOpt, EventIPv6HopOnlyPadding)
	case 60:
		// Two destination headers are legal, one before routing, one last (RFC 8200 4.1).
		if p.ExtHdrs&ExtDestination != 0 && p.ExtHdrs&ExtRouting == 0 {
			p.Events.Add(EventIPv6ExtDuplicateDH)
		}
		p.ExtHdrs |= ExtDestination
		p.checkOptions(h[2:], EventIPv6DstUnknownOpt, EventIPv6DstOnlyPadding)
	case 43:
		p.markExtension(ExtRouting, EventIPv6ExtDuplicateRH)
		// Hosts drop the packet if segments are left (h[3]), or if it uses segment routing (type 4), in which they take
		// no part.
		p.Dubious = p.Dubious || h[3] != 0 || h[2] == 4
		if h[2] == 0 {
			p.Events.Add(EventIPv6RHType0)
		}
	case 135:
		p.ExtHdrs |= ExtMobility
		p.Dubious = true
	default:
		p.ExtHdrs |= ExtOther
		p.Dubious = true
	}
}

// checkOptions validates the options of a hop-by-hop or destination header. It records unknown for an unknown option,
// and onlyPadding if the header holds nothing but padding. The top two bits of an option's type specify what a host
// does if it does not know the option: it drops the packet unless both are zero.
func (p *Packet) checkOptions(b []byte, unknown, onlyPadding Event) {
	hasPadding, hasOther := false, false
	for len(b) > 0 {
		if b[0] == 0 { // Pad1
			hasPadding = true
			b = b[1:]
			continue
		}
		if len(b) < 2 || len(b) < 2+int(b[1]) {
			p.Events.Add(EventIPv6ExtInvalidOptLen)
			p.Dubious = true
			return
		}
		switch b[0] {
		case 1:
			hasPadding = true
			if b[1] == 0 {
				p.Events.Add(EventIPv6ZeroLenPadN)
			}
			// This is PadN. Hosts require it to be short and all zero.
			p.Dubious = p.Dubious || b[1] > 5 || bytes.Count(b[2:2+int(b[1])], []byte{0}) != int(b[1])
		case 0x05, 0xc2, 0xc9, 0x04, 0x06, 0x07, 0x26, 0x31, 0x63, 0x8b: // router alert, jumbo, home address, limits, …
			hasOther = true
			// assume that the host accepts neither jumbograms nor Mobile IPv6
			p.Dubious = p.Dubious || b[0]&0xc0 == 0xc0
		default:
			hasOther = true
			p.Events.Add(unknown)
			p.Dubious = p.Dubious || b[0]&0xc0 != 0
		}
		b = b[2+int(b[1]):]
	}
	if hasPadding && !hasOther {
		p.Events.Add(onlyPadding)
	}
}

// decodeFragmentHeader decodes the fragment header. It reports whether the packet is a real fragment, in which case
// decoding stops.
func (p *Packet) decodeFragmentHeader(b []byte) bool {
	p.markExtension(ExtFragment, EventIPv6ExtDuplicateFH)
	// The field holds 13 bits of offset in units of 8 bytes, two reserved bits and the more-fragments flag. Clearing
	// the low three bits therefore gives the offset in bytes.
	off := binary.BigEndian.Uint16(b[2:])
	p.FragOff = off &^ 7
	p.MoreFrags = off&1 != 0
	p.IPID = binary.BigEndian.Uint32(b[4:])
	if b[1] != 0 || off&6 != 0 {
		p.Events.Add(EventIPv6FHReserved)
	}
	if p.FragOff == 0 && !p.MoreFrags { // an atomic fragment (RFC 6946) is a complete packet
		p.Events.Add(EventIPv6ExtUselessFH)
		return false
	}
	p.Fragment = true
	p.Proto = Proto(b[0])
	p.IPPayload = b[8:]
	if p.MoreFrags && len(p.IPPayload)%8 != 0 {
		p.Events.Add(EventIPv6FragInvalidLen)
	}
	return true
}
