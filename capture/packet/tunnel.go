package packet

import "encoding/binary"

// TunnelDepthMax is the maximum number of nested tunnels that are decoded.
const TunnelDepthMax = 8

// These are the flags in the first word of a GRE header.
const (
	greFlagChecksum    = 0x8000
	greFlagRouting     = 0x4000
	greFlagKey         = 0x2000
	greFlagSequence    = 0x1000
	greFlagStrictRoute = 0x0800
	greRecursionMask   = 0x0700
	greFlagAck         = 0x0080 // only in version 1
	greV0ReservedMask  = 0x00f8
	greV1ReservedMask  = 0x0078
	greVersionMask     = 0x0007
)

// These are the GRE payload types that have no EtherType constant.
const (
	greProtoPPP     = 0x880b
	greProtoERSPAN  = 0x88be // types I and II
	greProtoERSPAN3 = 0x22eb
	greProtoWCCP    = 0x883e
	// Aruba's access points use the multiples of 16 in this range for 802.11 frames, one for each wireless network.
	greProtoArubaFirst, greProtoArubaLast = 0x8200, 0x8370
)

// DecodeInner decodes the packet that p carries in a tunnel into inner, and reports whether p is a supported tunnel.
// inner refers to the same bytes as p. For a malformed inner packet it still returns true, with inner.Invalid set. A
// malformed tunnel header may be recorded in p.Events, the packet's decoding anomalies. p.Unopened may record why
// the traffic inside p was not decoded.
func (p *Packet) DecodeInner(inner *Packet) bool {
	switch {
	case p.Fragment || p.Invalid != EventNone:
		return false
	case p.Kind == KindIP:
		switch p.Proto {
		case ProtoGRE:
			return p.decodeGRE(inner)
		case ProtoIPIP, ProtoIPv6:
			return p.decodeIPIP(inner)
		case ProtoAH:
			return p.decodeAH(inner)
		case ProtoESP:
			return p.decodeClearESP(inner)
		case ProtoEtherIP: // RFC 3378: version 3 and twelve zero bits
			const headerBytes = 2
			b := p.IPPayload
			if len(b) <= headerBytes+ethernetHeaderBytes || b[0] != 0x30 || b[1] != 0 {
				return false
			}
			return p.enterTunnel(inner, EtherTypeTEB, b[headerBytes:])
		}
	case p.Kind == KindUDP:
		return p.decodeOverUDP(inner)
	}
	return false
}

// enterTunnel decodes b into inner, unless tunnels are nested too deeply. It returns false only in that case.
// EtherTypeTEB (transparent Ethernet bridging) means that b is a whole Ethernet frame.
func (p *Packet) enterTunnel(inner *Packet, etherType uint16, b []byte) bool {
	if !p.beginInner(inner, b) {
		p.markTooDeep() // sets p.Unopened, and also adds an anomaly to p.Events
		return false
	}
	switch etherType {
	case EtherTypeIPv4, EtherTypeIPv6, EtherTypeVLAN, EtherTypeQinQ, EtherTypeMPLS:
		inner.decodeEtherType(etherType, b)
	case EtherTypeTEB:
		inner.decodeEthernet(b)
	}
	return true
}

// beginInner prepares inner for the bytes b of a tunnel in p. It returns false if tunnels are nested too deeply.
func (p *Packet) beginInner(inner *Packet, b []byte) bool {
	if p.Depth >= TunnelDepthMax {
		p.Unopened = UnopenedTooDeep
		return false
	}
	inner.inherit(p, b)
	inner.Depth = p.Depth + 1
	// inherit has reset inner and copied the link layer and the tunnel fields from p. The outer VLAN tags do not apply
	// to the inner packet.
	inner.VLAN = [3]uint16{}
	inner.VLANs = 0
	return true
}

// enterFrame decodes the frame b of the given link type into inner, and reports whether it holds a valid IP packet.
func (p *Packet) enterFrame(inner *Packet, link LinkType, b []byte) bool {
	if !p.beginInner(inner, b) {
		return false
	}
	inner.decodeLink(link, b)
	return p.acceptInner(inner)
}

// tryEnterTunnel is like enterTunnel, for tunnels that are recognized heuristically. It returns false unless b holds a
// valid IP packet.
func (p *Packet) tryEnterTunnel(inner *Packet, etherType uint16, b []byte) bool {
	if p.Depth >= TunnelDepthMax {
		p.Unopened = UnopenedTooDeep
		return false
	}
	entered := p.enterTunnel(inner, etherType, b)
	return entered && inner.IPVersion != 0 && inner.Invalid == EventNone
}

// enterVNI is like enterTunnel, for a tunnel with a virtual network identifier.
func (p *Packet) enterVNI(inner *Packet, vni uint32, etherType uint16, b []byte) bool {
	outerVNI := p.VNI
	p.VNI = vni // for inner to inherit
	ok := p.enterTunnel(inner, etherType, b)
	p.VNI = outerVNI
	return ok
}

func (p *Packet) decodeIPIP(inner *Packet) bool {
	b := p.IPPayload
	if p.Proto == ProtoIPIP {
		if p.IPVersion == 6 && len(b) < ipv4HeaderBytes {
			p.Events.Add(EventIPv4InIPv6TooSmall)
			return false
		}
		if p.IPVersion == 6 && b[0]>>4 != 4 {
			p.Events.Add(EventIPv4InIPv6Version)
			return false
		}
		return p.enterTunnel(inner, EtherTypeIPv4, b)
	}
	if p.IPVersion == 6 && len(b) < ipv6HeaderBytes {
		p.Events.Add(EventIPv6InIPv6TooSmall)
		return false
	}
	if p.IPVersion == 6 && b[0]>>4 != 6 {
		p.Events.Add(EventIPv6InIPv6Version)
		return false
	}
	return p.enterTunnel(inner, EtherTypeIPv6, b)
}

// decodeGRE reads versions 0 (RFC 2784, 2890, with routing of RFC 1701) and 1 (PPTP, RFC 2637).
func (p *Packet) decodeGRE(inner *Packet) bool {
	b := p.IPPayload
	if len(b) < 4 {
		p.Events.Add(EventGRETooSmall)
		return false
	}
	flags := binary.BigEndian.Uint16(b)
	proto := binary.BigEndian.Uint16(b[2:])
	var headerLen int
	var e Event
	switch flags & greVersionMask {
	case 0:
		headerLen, e = greV0HeaderLen(b, flags)
	case 1:
		headerLen, e = greV1HeaderLen(b, flags, proto)
	default:
		e = EventGREWrongVersion
	}
	if e != EventNone {
		p.Events.Add(e)
		if e == EventGREv1Protocol { // MikroTik's EoIP, for example
			p.markUnknownType(UnopenedGRE, proto)
		}
		return false
	}
	b = b[headerLen:]
	switch proto {
	case EtherTypeIPv4, EtherTypeIPv6, EtherTypeTEB, EtherTypeVLAN, EtherTypeMPLS:
		return p.enterTunnel(inner, proto, b)
	case greProtoPPP:
		if len(b) == 0 {
			return false
		}
		if p.Depth >= TunnelDepthMax {
			p.markTooDeep()
			return false
		}
		inner.inherit(p, b)
		inner.Depth = p.Depth + 1
		inner.decodePPP(b)
		return true
	case greProtoERSPAN:
		// Type II has a GRE sequence number. Type I has no header of its own.
		if flags&greFlagSequence != 0 {
			return p.decodeERSPAN(inner, b)
		}
		if flags == 0 {
			return p.enterFrame(inner, LinkEthernet, b)
		}
	case greProtoERSPAN3:
		// The header of type III has the version 2. It has 12 bytes, and 8 more if its last bit is set.
		if len(b) > 12 && b[0]>>4 == 2 {
			headerLen = 12
			if b[11]&1 != 0 {
				headerLen += 8
			}
			if headerLen < len(b) {
				frameType := b[10] >> 2 & 0x1f
				return p.enterERSPAN3(inner, frameType, b[headerLen:])
			}
		}
	case greProtoWCCP:
		// Since version 2, a redirect header of 4 bytes precedes the IPv4 packet.
		if len(b) > 4 && b[0]>>4 != 4 {
			b = b[4:]
		}
		return p.tryEnterTunnel(inner, EtherTypeIPv4, b)
	}
	return p.decodeOtherGRE(inner, proto, b)
}

// enterERSPAN3 decodes the payload b of ERSPAN type III, whose header has the given frame type. The payload is also
// tried as Ethernet, whatever that type.
func (p *Packet) enterERSPAN3(inner *Packet, frameType byte, b []byte) bool {
	const frameTypeIP = 2
	if frameType == frameTypeIP && p.beginInner(inner, b) && inner.decodeRaw(b) == EventNone {
		return true
	}
	return p.enterFrame(inner, LinkEthernet, b)
}

// decodeOtherGRE decodes the payload b of a vendor's GRE protocol, or records that it is unknown.
func (p *Packet) decodeOtherGRE(inner *Packet, proto uint16, b []byte) bool {
	if proto >= greProtoArubaFirst && proto <= greProtoArubaLast && proto%16 == 0 {
		return p.enterFrame(inner, LinkWiFi, b)
	}
	if !carriesNoIP(proto) {
		p.markUnknownType(UnopenedGRE, proto)
	}
	return false
}

// greV0HeaderLen validates a GRE version 0 header and returns its length. The key and the sequence number add four
// bytes each, and routing adds a list of entries.
func greV0HeaderLen(b []byte, flags uint16) (int, Event) {
	n := 4
	switch {
	case flags&greRecursionMask != 0:
		return 0, EventGREv0Recursion
	case flags&greV0ReservedMask != 0:
		return 0, EventGREv0Flags
	}
	if flags&(greFlagChecksum|greFlagRouting) != 0 { // the checksum or routing flag implies both fields
		n += 4
	}
	if flags&greFlagKey != 0 {
		n += 4
	}
	if flags&greFlagSequence != 0 {
		n += 4
	}
	if n > len(b) {
		return 0, EventGREHeaderTooBig
	}
	if flags&greFlagRouting != 0 {
		n = skipGRERoutes(b, n)
		if n < 0 || n > len(b) {
			return 0, EventGREv0Route
		}
	}
	return n, EventNone
}

// greV1HeaderLen validates a GRE version 1 header and returns its length. The payload must be PPP. The sequence number
// and the acknowledgement number add four bytes each.
func greV1HeaderLen(b []byte, flags, proto uint16) (int, Event) {
	switch {
	case flags&greFlagChecksum != 0:
		return 0, EventGREv1Checksum
	case flags&greFlagRouting != 0:
		return 0, EventGREv1Routing
	case flags&greFlagStrictRoute != 0:
		return 0, EventGREv1StrictRoute
	case flags&greRecursionMask != 0:
		return 0, EventGREv1Recursion
	case flags&greV1ReservedMask != 0:
		return 0, EventGREv1Flags
	case proto != greProtoPPP:
		return 0, EventGREv1Protocol
	case flags&greFlagKey == 0:
		return 0, EventGREv1NoKey
	}
	n := 8 // the flags, the payload type and the key
	if flags&greFlagSequence != 0 {
		n += 4
	}
	if flags&greFlagAck != 0 {
		n += 4
	}
	if n > len(b) {
		return 0, EventGREv1HeaderTooBig
	}
	return n, EventNone
}

// decodeERSPAN decodes ERSPAN type II. Its header of 8 bytes begins with 4 bits of version and 12 bits of VLAN, and is
// followed by the mirrored frame.
func (p *Packet) decodeERSPAN(inner *Packet, b []byte) bool {
	if len(b) < 8 {
		p.Events.Add(EventERSPANTooSmall)
		return false
	}
	head := binary.BigEndian.Uint16(b)
	vlan := head & 0x0fff
	switch {
	case head>>12 != 1:
		p.Events.Add(EventERSPANVersion)
		p.Unopened = UnopenedTunnel
		return false
	case vlan != 0 && p.VLANs == len(p.VLAN):
		p.Events.Add(EventERSPANVLANLayers)
		p.Unopened = UnopenedTooDeep
		return false
	case p.Depth >= TunnelDepthMax:
		p.markTooDeep()
		return false
	}
	inner.inherit(p, b[8:])
	inner.Depth = p.Depth + 1
	inner.VLAN = [3]uint16{vlan}
	inner.VLANs = 0
	if vlan != 0 {
		inner.VLANs = 1
	}
	inner.decodeEthernet(b[8:])
	return true
}

// skipGRERoutes skips the source route entries that begin at offset n. It returns the offset after the terminating
// entry, or -1 if there is none among the first 16.
func skipGRERoutes(b []byte, n int) int {
	for range 16 {
		if n+4 > len(b) {
			return -1
		}
		family := binary.BigEndian.Uint16(b[n:])
		size := int(b[n+3])
		n += 4
		if family == 0 && size == 0 {
			return n
		}
		n += size
	}
	return -1
}

// decodeAH decodes the payload of an authentication header (RFC 4302) over IPv4, which is either an inner packet or
// this packet's transport layer.
func (p *Packet) decodeAH(inner *Packet) bool {
	b := p.IPPayload
	const headerBytesMin = 12
	if len(b) < headerBytesMin {
		return false
	}
	n := int(b[1])*4 + 8 // the length field counts units of 4 bytes after the first 8 bytes
	if n < headerBytesMin || n >= len(b) {
		return false
	}
	return p.decodeIPsecPayload(inner, Proto(b[0]), b[n:])
}

// decodeClearESP decodes ESP with null encryption (RFC 2410). No header field indicates null encryption, or gives the
// length of the integrity check value (ICV) at the end of the packet. decodeClearESP therefore tries the usual ICV
// lengths. It accepts the first one that yields a plausible trailer and a valid inner IP packet.
func (p *Packet) decodeClearESP(inner *Packet) bool {
	b := p.IPPayload
	for _, icvLen := range [...]int{12, 16, 0, 32} {
		end := len(b) - icvLen
		const trailerBytesMin = 2
		if end < espHeaderBytes+ipv4HeaderBytes+trailerBytesMin {
			continue
		}
		// The trailer is the padding, its length and the next protocol. The payload lies between the 8-byte ESP header
		// and the padding, and is accepted only if it is a valid IPv4 or IPv6 packet.
		padLen := int(b[end-2])
		next := Proto(b[end-1])
		payloadEnd := end - trailerBytesMin - padLen
		carriesIP := next == ProtoIPIP || next == ProtoIPv6
		if !carriesIP || payloadEnd < espHeaderBytes+ipv4HeaderBytes {
			continue
		}
		if p.decodeIPsecPayload(inner, next, b[espHeaderBytes:payloadEnd]) {
			return true
		}
	}
	p.Unopened = UnopenedESP
	return false
}

// decodeIPsecPayload decodes the bytes that follow an AH or ESP header.
func (p *Packet) decodeIPsecPayload(inner *Packet, next Proto, b []byte) bool {
	switch next {
	case ProtoIPIP:
		return p.tryEnterTunnel(inner, EtherTypeIPv4, b)
	case ProtoIPv6:
		return p.tryEnterTunnel(inner, EtherTypeIPv6, b)
	case ProtoTCP, ProtoUDP, ProtoICMP:
		if p.Depth >= TunnelDepthMax {
			p.Unopened = UnopenedTooDeep
			return false
		}
		// In transport mode there is no inner IP header, so inner keeps the IP layer of p.
		*inner = *p
		inner.Depth = p.Depth + 1
		inner.Proto = next
		inner.IPPayload = b
		inner.Payload = nil
		return inner.decodeTransport() == EventNone
	}
	return false
}
