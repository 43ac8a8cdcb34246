package packet

import "encoding/binary"

// Ports of the UDP tunnels.
const (
	portL2TP         = 1701
	portGTP          = 2152
	portTeredo       = 3544
	portNATTraversal = 4500
	portVXLAN        = 4789
	portVXLANGPE     = 4790
	portCAPWAPData   = 5247
	portGeneve       = 6081
	portMPLS         = 6635
	portVXLANLegacy  = 8472 // Linux's default from before the IANA assignment; many overlays still use it
	portTZSP         = 37008
)

// decodeOverUDP decodes UDP tunnels into inner, and reports whether p is one. It recognizes them by the destination
// port, and Teredo and CAPWAP by either port.
//
// Most decoders in this file pass the tunnel's payload to one of three methods. enterTunnel decodes it into inner.
// enterVNI does the same for a tunnel with a virtual network identifier (VNI). tryEnterTunnel succeeds only if the
// payload holds a valid IP packet. The type EtherTypeTEB stands for a whole Ethernet frame.
//
// If a tunnel is recognized but its payload cannot be decoded, p.Unopened records the reason.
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
		const labelBytes = 4
		return len(b) > labelBytes+ipv4HeaderBytes && p.tryEnterTunnel(inner, EtherTypeMPLS, b)
	case portL2TP:
		return p.decodeL2TP(inner)
	}
	if p.IPVersion == 4 && (p.DstPort == portTeredo || p.SrcPort == portTeredo) && p.decodeTeredo(inner) {
		return true
	}
	switch {
	case p.DstPort == portCAPWAPData || p.SrcPort == portCAPWAPData:
		return p.decodeCAPWAP(inner)
	case p.DstPort == portTZSP:
		return p.decodeTZSP(inner)
	case (p.DstPort == portNATTraversal || p.SrcPort == portNATTraversal) && p.isESPOverUDP():
		p.Unopened = UnopenedESP
	}
	return false
}

// MayFragmentFrames reports whether p has the ports of TZSP or CAPWAP, which send every full-sized frame in fragments.
// Fragments do not show the inner addresses, so all packets of such a tunnel must go to one worker.
func (p *Packet) MayFragmentFrames() bool {
	return p.Kind == KindUDP && (p.DstPort == portTZSP || p.DstPort == portCAPWAPData || p.SrcPort == portCAPWAPData)
}

// A VXLAN header has the flags in its first byte, and the network identifier in bytes 4 to 6.
const (
	vxlanHeaderBytes      = 8
	vxlanFlagValidVNI     = 0x08
	vxlanFlagNextProtocol = 0x04 // only in the Generic Protocol Extension
)

// decodeVXLANGPE decodes the VXLAN Generic Protocol Extension, in which the last byte of the first word gives the
// payload type.
func (p *Packet) decodeVXLANGPE(inner *Packet) bool {
	b := p.Payload
	if len(b) < vxlanHeaderBytes+ipv4HeaderBytes || b[0]&vxlanFlagValidVNI == 0 {
		return false
	}
	const (
		payloadIPv4     = 1
		payloadIPv6     = 2
		payloadEthernet = 3
	)
	payloadType := b[3]
	vni := binary.BigEndian.Uint32(b[4:]) >> 8
	switch {
	// Without the next-protocol flag, the payload is Ethernet, as in plain VXLAN.
	case b[0]&vxlanFlagNextProtocol == 0 || payloadType == payloadEthernet:
		return p.enterVNI(inner, vni, EtherTypeTEB, b[vxlanHeaderBytes:])
	case payloadType == payloadIPv4:
		return p.enterVNI(inner, vni, EtherTypeIPv4, b[vxlanHeaderBytes:])
	case payloadType == payloadIPv6:
		return p.enterVNI(inner, vni, EtherTypeIPv6, b[vxlanHeaderBytes:])
	}
	return false
}

// decodeGTP decodes the user data of mobile networks (GTP-U, 3GPP TS 29.281). The message must be a version 1 G-PDU
// with an exact length. It skips extension headers and the three optional fields, which are all present if any one is.
func (p *Packet) decodeGTP(inner *Packet) bool {
	b := p.Payload
	const (
		headerBytes = 8
		version1    = 0x30 // the top four bits of the flags: version 1 and the protocol type GTP
		messageGPDU = 0xff
	)
	if len(b) < headerBytes+ipv4HeaderBytes {
		return false
	}
	flags := b[0]
	if flags&0xf0 != version1 || b[1] != messageGPDU {
		return false
	}
	if payloadLen := int(binary.BigEndian.Uint16(b[2:])); payloadLen != len(b)-headerBytes {
		return false
	}
	b = b[headerBytes:]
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
	const (
		headerBytesMin = 6
		flagControl    = 0x80
		flagLength     = 0x40
		flagSequence   = 0x08
		flagOffset     = 0x02
	)
	if len(b) < headerBytesMin+ipv4HeaderBytes {
		return false
	}
	flags := b[0]
	version := b[1] & 0x0f
	if flags&flagControl != 0 || version != 2 {
		return false
	}
	if p.Depth >= TunnelDepthMax {
		p.Unopened = UnopenedTooDeep
		return false
	}
	n := headerBytesMin
	if flags&flagLength != 0 {
		n += 2 // the length field
	}
	if flags&flagSequence != 0 {
		n += 4 // the sequence numbers Ns and Nr
	}
	if flags&flagOffset != 0 {
		// A field of two bytes gives the size of the padding that follows it.
		n += 2
		if n > len(b) {
			return false
		}
		n += int(binary.BigEndian.Uint16(b[n-2:]))
	}
	if n >= len(b) {
		return false
	}
	// The payload is PPP, so it is decoded here. inherit copies p's capture metadata to inner, and acceptInner reports
	// whether the result is a valid IP packet.
	inner.inherit(p, b[n:])
	inner.Depth = p.Depth + 1
	inner.decodePPP(b[n:])
	return p.acceptInner(inner)
}

func (p *Packet) decodeVXLAN(inner *Packet) bool {
	b := p.Payload
	if len(b) < vxlanHeaderBytes+ethernetHeaderBytes || b[0]&vxlanFlagValidVNI == 0 {
		return false
	}
	vni := binary.BigEndian.Uint32(b[4:]) >> 8
	if !p.enterVNI(inner, vni, EtherTypeTEB, b[vxlanHeaderBytes:]) {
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
	const fixedHeaderBytes = 8 // bytes 2 and 3 hold the payload's EtherType, and bytes 4 to 6 the VNI
	if len(b) < fixedHeaderBytes || b[0]>>6 != 0 {
		return false
	}
	n := fixedHeaderBytes + int(b[0]&0x3f)*4
	if n > len(b) {
		return false
	}
	switch t := binary.BigEndian.Uint16(b[2:]); t {
	case EtherTypeIPv4, EtherTypeIPv6, EtherTypeTEB:
		return p.enterVNI(inner, binary.BigEndian.Uint32(b[4:])>>8, t, b[n:])
	}
	p.Events.Add(EventGeneveUnknownPayload)
	// Other protocols may use the port. Record an undecoded tunnel only if Geneve's reserved bits (byte 7 and the low
	// six bits of byte 1) are zero, and the payload type may carry IP.
	if b[7] == 0 && b[1]&0x3f == 0 && !carriesNoIP(binary.BigEndian.Uint16(b[2:])) {
		p.Unopened = UnopenedTunnel
	}
	return false
}

// decodeTeredo accepts a payload only if it is exactly one IPv6 packet, with or without the authentication and origin
// headers of RFC 4380. It is strict because other protocols may use port 3544 too.
func (p *Packet) decodeTeredo(inner *Packet) bool {
	b := p.Payload
	const (
		authFixedBytes = 13 // the indicator, two lengths, the nonce and the confirmation
		originBytes    = 8
	)
	// Skip the authentication header, which begins with the bytes 0, 1. Bytes 2 and 3 are the lengths of its client
	// identifier and its value.
	if len(b) > authFixedBytes && b[0] == 0 && b[1] == 1 {
		n := authFixedBytes + int(b[2]) + int(b[3])
		if n > len(b) {
			return false
		}
		b = b[n:]
	}
	// Skip the origin indication, which begins with the bytes 0, 0.
	if len(b) > originBytes && b[0] == 0 && b[1] == 0 {
		b = b[originBytes:]
	}
	if len(b) < ipv6HeaderBytes || b[0]>>4 != 6 {
		return false
	}
	if n := int(binary.BigEndian.Uint16(b[4:])); n+ipv6HeaderBytes != len(b) {
		return false
	}
	// Accept only known next headers.
	switch Proto(b[6]) {
	case nextHopByHop, nextRouting, nextFragment, nextNone, nextDestination,
		ProtoTCP, ProtoUDP, ProtoESP, ProtoAH, ProtoICMPv6:
	default:
		return false
	}
	return p.enterTunnel(inner, EtherTypeIPv6, b)
}
