package packet

import "encoding/binary"

// Ports of the UDP tunnels.
const (
	portL2TP        = 1701
	portGTP         = 2152
	portTeredo      = 3544
	portVXLAN       = 4789
	portVXLANGPE    = 4790
	portGeneve      = 6081
	portMPLS        = 6635
	portVXLANLegacy = 8472 // Linux's default from before the IANA assignment; many overlays still use it
)

// decodeOverUDP decodes UDP tunnels into inner, and reports whether p is one. It recognizes them by the destination
// port, and Teredo by either port. Here EtherTypeTEB stands for a whole Ethernet frame.
func (p *Packet) decodeOverUDP(inner *Packet) bool {
	b := p.Payload
	switch p.DstPort {
	case portVXLAN, portVXLANLegacy:
		return p.decodeVXLAN(inner)
	case portVXLANGPE:
		return p.decodeVXLANGPE(inner)
	case portGeneve:
		return p.decodeGeneve(inner)
	case portGTP:
		return p.decodeGTP(inner)
	case portMPLS:
		return len(b) > 24 && p.tryEnterTunnel(inner, EtherTypeMPLS, b)
	case portL2TP:
		return p.decodeL2TP(inner)
	}
	return p.IPVersion == 4 && (p.DstPort == portTeredo || p.SrcPort == portTeredo) && p.decodeTeredo(inner)
}

// decodeVXLANGPE decodes the VXLAN Generic Protocol Extension, in which the last byte of the first word gives the
// payload type.
func (p *Packet) decodeVXLANGPE(inner *Packet) bool {
	b := p.Payload
	// There must be room for this header and an IP header, and the I flag (0x08) must mark the network identifier as
	// valid.
	if len(b) < 8+20 || b[0]&0x08 == 0 {
		return false
	}
	vni := binary.BigEndian.Uint32(b[4:]) >> 8
	switch {
	// Without the next-protocol flag, the payload is Ethernet, as in plain VXLAN.
	case b[0]&0x04 == 0 || b[3] == 3:
		return p.enterVNI(inner, vni, EtherTypeTEB, b[8:])
	case b[3] == 1:
		return p.enterVNI(inner, vni, EtherTypeIPv4, b[8:])
	case b[3] == 2:
		return p.enterVNI(inner, vni, EtherTypeIPv6, b[8:])
	}
	return false
}

// decodeGTP decodes the user data of mobile networks (GTP-U, 3GPP TS 29.281). The message must be a version 1 G-PDU
// with an exact length. It skips extension headers and the three optional fields, which are all present if any one is.
func (p *Packet) decodeGTP(inner *Packet) bool {
	b := p.Payload
	if len(b) < 8+20 || b[0]&0xf0 != 0x30 || b[1] != 0xff || int(binary.BigEndian.Uint16(b[2:])) != len(b)-8 {
		return false
	}
	flags, b := b[0], b[8:]
	// The low three flags announce the optional fields, which take four bytes. If flag 0x04 is set, the last of these
	// bytes is the type of the first extension header. Each extension header begins with its length in units of 4
	// bytes, and ends with the next type or 0.
	if flags&0x07 != 0 {
		next := b[3]
		b = b[4:]
		for next != 0 && flags&0x04 != 0 {
			if len(b) == 0 {
				return false
			}
			n := int(b[0]) * 4
			if n == 0 || n > len(b) {
				return false
			}
			next = b[n-1]
			b = b[n:]
		}
	}
	if len(b) == 0 {
		return false
	}
	if b[0]>>4 == 6 {
		return p.tryEnterTunnel(inner, EtherTypeIPv6, b)
	}
	return p.tryEnterTunnel(inner, EtherTypeIPv4, b)
}

// decodeL2TP reads data messages of version 2 (RFC 2661), which carry PPP.
func (p *Packet) decodeL2TP(inner *Packet) bool {
	b := p.Payload
	// Reject packets too short for an IP header, control messages (flag 0x80), other versions and tunnels nested too
	// deeply.
	if len(b) < 6+20 || b[0]&0x80 != 0 || b[1]&0x0f != 2 || p.Depth >= TunnelDepthMax {
		return false
	}
	n := 6
	if b[0]&0x40 != 0 { // length
		n += 2
	}
	if b[0]&0x08 != 0 { // sequence numbers
		n += 4
	}
	if b[0]&0x02 != 0 { // offset size, then that much padding
		n += 2
		if n > len(b) {
			return false
		}
		n += int(binary.BigEndian.Uint16(b[n-2:]))
	}
	if n >= len(b) {
		return false
	}
	inner.inherit(p, b[n:])
	inner.Depth = p.Depth + 1
	inner.decodePPP(b[n:])
	return inner.IPVersion != 0 && inner.Invalid == EventNone
}

func (p *Packet) decodeVXLAN(inner *Packet) bool {
	b := p.Payload
	if len(b) < 8+14 || b[0]&0x08 == 0 { // the I flag marks the network identifier as valid
		return false
	}
	if !p.enterVNI(inner, binary.BigEndian.Uint32(b[4:])>>8, EtherTypeTEB, b[8:]) {
		return false
	}
	if inner.Events.Has(EventEthernetUnknownType) {
		p.Events.Add(EventVXLANUnknownPayload)
	}
	return true
}

// decodeGeneve decodes Geneve (RFC 8926). The first byte holds the version, which must be 0, in its top two bits, and
// the length of the options, in units of 4 bytes, in the rest.
func (p *Packet) decodeGeneve(inner *Packet) bool {
	b := p.Payload
	if len(b) < 8 || b[0]>>6 != 0 {
		return false
	}
	n := 8 + int(b[0]&0x3f)*4
	if n > len(b) {
		return false
	}
	switch t := binary.BigEndian.Uint16(b[2:]); t {
	case EtherTypeIPv4, EtherTypeIPv6, EtherTypeTEB:
		return p.enterVNI(inner, binary.BigEndian.Uint32(b[4:])>>8, t, b[n:])
	}
	p.Events.Add(EventGeneveUnknownPayload)
	return false
}

// decodeTeredo accepts a payload only if it is exactly one IPv6 packet, with or without the authentication and origin
// headers of RFC 4380. It is strict because other protocols may use port 3544 too.
func (p *Packet) decodeTeredo(inner *Packet) bool {
	b := p.Payload
	if len(b) > 13 && b[0] == 0 && b[1] == 1 { // authentication: client and value lengths, nonce, confirmation
		n := 13 + int(b[2]) + int(b[3])
		if n > len(b) {
			return false
		}
		b = b[n:]
	}
	// Skip the origin indication.
	if len(b) > 8 && b[0] == 0 && b[1] == 0 {
		b = b[8:]
	}
	if len(b) < 40 || b[0]>>4 != 6 {
		return false
	}
	if n := int(binary.BigEndian.Uint16(b[4:])); n+40 != len(b) {
		return false
	}
	// Accept only known next headers. The numbers are hop-by-hop (0), routing (43), fragment (44), none (59) and
	// destination options (60).
	switch Proto(b[6]) {
	case 0, ProtoTCP, ProtoUDP, 43, 44, ProtoESP, ProtoAH, ProtoICMPv6, 59, 60:
	default:
		return false
	}
	return p.enterTunnel(inner, EtherTypeIPv6, b)
}
