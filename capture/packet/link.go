package packet

import (
	"encoding/binary"
	"strconv"
)

// EtherTypes that the decoder handles.
const (
	EtherTypeIPv4     = 0x0800
	EtherTypeARP      = 0x0806
	EtherTypeTEB      = 0x6558 // Ethernet inside GRE, GENEVE
	EtherTypeVLAN     = 0x8100
	EtherTypeIPv6     = 0x86dd
	EtherTypeMPLS     = 0x8847
	EtherTypeMPLSMC   = 0x8848
	EtherTypePPPoED   = 0x8863
	EtherTypePPPoES   = 0x8864
	EtherTypeQinQ     = 0x88a8
	EtherTypeNSH      = 0x894f
	EtherTypeQinQ91   = 0x9100
	EtherTypeQinQ92   = 0x9200
	EtherTypeMACsec   = 0x88e5
	EtherTypeETag     = 0x893f // 802.1BR
	EtherTypeBackbone = 0x88e7 // 802.1ah
	EtherTypeDCE      = 0x8903 // Cisco FabricPath
	EtherTypeVNTag    = 0x8926 // 802.1Qbh
)

const (
	// mplsLabelsMax limits the labels in an MPLS stack. The other constants are PPP protocol numbers.
	mplsLabelsMax = 16
	pppIPv4       = 0x0021
	pppIPv6       = 0x0057
	pppVJUncomp   = 0x002f
	pppMPLS       = 0x0281
)

// linkNames holds the names of link types for messages, including unsupported types. Read-only.
var linkNames = map[LinkType]string{
	LinkNull: "BSD loopback", LinkEthernet: "Ethernet", 6: "Token Ring (802.5)",
	7: "ARCNET", 8: "SLIP", LinkPPP: "PPP", 10: "FDDI",
	LinkRawAlt:  "raw IP",
	LinkRawBSD:  "raw IP",
	LinkPPPHDLC: "PPP in HDLC framing",
	51:          "PPPoE",
	100:         "ATM RFC 1483",
	LinkRaw:     "raw IP",
	LinkCHDLC:   "Cisco HDLC", 105: "IEEE 802.11", LinkLoop: "OpenBSD loopback",
	107: "Frame Relay", LinkSLL: "Linux cooked", 117: "PF log",
	119: "IEEE 802.11 with Prism header",
	127: "IEEE 802.11 with radiotap header",
	143: "DOCSIS",
	147: "user 0",
	163: "IEEE 802.11 with AVS header",
	187: "Bluetooth HCI H4",
	189: "USB",
	192: "PPI",
	195: "IEEE 802.15.4",
	201: "Bluetooth HCI H4 with direction",
	220: "USB, Linux",
	227: "CAN", LinkIPv4: "IPv4", LinkIPv6: "IPv6", 239: "NF log",
	249: "USBPcap", 251: "Bluetooth LE", 253: "netlink", LinkSLL2: "Linux cooked v2",

	LinkEnc:                "IPsec encapsulation",
	LinkPPPD:               "PPP from pppd",
	LinkPPPWithDirection:   "PPP with direction",
	LinkCHDLCWithDirection: "Cisco HDLC with direction",
	LinkExportedPDU:        "Wireshark exported PDU",
	LinkPKTAP:              "PKTAP",
}

// String returns the name of the link type.
func (l LinkType) String() string {
	if n, ok := linkNames[l]; ok {
		return n
	}
	return "link type " + strconv.Itoa(int(l))
}

// Supported reports whether Decode can read frames of this link type.
func (l LinkType) Supported() bool {
	switch l {
	case LinkNull, LinkEthernet, LinkPPP, LinkRawAlt, LinkRawBSD, LinkPPPHDLC, LinkRaw, LinkCHDLC, LinkLoop, LinkSLL,
		LinkIPv4, LinkIPv6, LinkSLL2, LinkFDDI, LinkPPPoE, LinkWiFi, LinkFrameRelay, LinkEnc, LinkPFLog, LinkPrism,
		LinkRadiotap, LinkAVS, LinkPPPD, LinkPPI, LinkPPPWithDirection, LinkCHDLCWithDirection, LinkNFLOG,
		LinkExportedPDU, LinkPKTAP:
		return true
	}
	return false
}

// decodeLink decodes a frame according to its link type.
func (p *Packet) decodeLink(link LinkType, b []byte) Event {
	switch link {
	case LinkEthernet:
		return p.decodeEthernet(b)
	case LinkRaw, LinkRawAlt, LinkRawBSD:
		return p.decodeRaw(b)
	case LinkIPv4:
		return p.decodeIPv4(b)
	case LinkIPv6:
		return p.decodeIPv6(b)
	case LinkSLL:
		return p.decodeSLL(b)
	case LinkSLL2:
		return p.decodeSLL2(b)
	case LinkNull, LinkLoop:
		return p.decodeNull(b)
	case LinkPPP, LinkPPPHDLC:
		return p.decodePPP(b)
	case LinkCHDLC:
		return p.decodeCHDLC(b)
	}
	return p.decodeRareLink(link, b)
}

// decodeEthernet decodes an Ethernet frame. Like the other decode methods, it returns the Event (a decoding anomaly)
// that made the rest of the packet unreadable, or EventNone. p.fail records and returns such an event. An anomaly that
// leaves the packet valid is only added to p.Events.
//
// p.Unopened is the reason why traffic inside the packet was left undecoded, although it may be well formed.
// p.failUnopened sets that reason and then fails.
func (p *Packet) decodeEthernet(b []byte) Event {
	if len(b) < ethernetHeaderBytes {
		return p.fail(EventEthernetTooSmall)
	}
	copy(p.DstMAC[:], b)
	copy(p.SrcMAC[:], b[6:])
	p.HasMAC = true
	return p.decodeEtherType(binary.BigEndian.Uint16(b[12:]), b[ethernetHeaderBytes:])
}

// decodeEtherType follows VLAN tags, then the network layer.
func (p *Packet) decodeEtherType(t uint16, b []byte) Event {
	for {
		p.EtherType = t
		switch t {
		case EtherTypeIPv4:
			return p.decodeIPv4(b)
		case EtherTypeIPv6:
			return p.decodeIPv6(b)
		case EtherTypeVLAN, EtherTypeQinQ, EtherTypeQinQ91, EtherTypeQinQ92, etherTypeQinQ93:
			if len(b) < 4 {
				return p.fail(EventVLANTooSmall)
			}
			// p.VLAN is a fixed array of VLAN IDs, and p.VLANs counts those in use.
			if p.VLANs == len(p.VLAN) {
				return p.failUnopened(EventVLANTooManyLayers, UnopenedTooDeep)
			}
			p.VLAN[p.VLANs] = binary.BigEndian.Uint16(b) & 0x0fff
			p.VLANs++
			t = binary.BigEndian.Uint16(b[2:])
			b = b[4:]
		default:
			return p.decodeOther(t, b)
		}
	}
}

// decodeOther decodes the less common headers that can occur between Ethernet and IP. An E-Tag or MACsec header that is
// too short, and a MACsec payload that is unreadable, are treated like an unknown EtherType.
//
// A header that leads to another link-layer header or EtherType is called a shim. p.shims counts the shims in a frame.
func (p *Packet) decodeOther(t uint16, b []byte) Event {
	switch t {
	case EtherTypePPPoES:
		return p.decodePPPoE(b)
	case EtherTypePPPoED:
		return p.decodePPPoEDiscovery(b)
	case EtherTypeNSH:
		return p.decodeNSH(b)
	case EtherTypeMPLS, EtherTypeMPLSMC:
		return p.decodeMPLS(b)
	case EtherTypeARP:
		return p.decodeARP(b)
	case EtherTypeVNTag:
		if len(b) < 6 {
			return p.fail(EventVNTagTooSmall)
		}
		return p.followEtherType(b, 4, EventVNTagUnknownType)
	case EtherTypeBackbone: // 4 bytes of flags and service ID, 12 of customer addresses and 2 of EtherType
		if len(b) < 18 {
			return p.fail(EventIEEE8021ahTooSmall)
		}
		return p.followEtherType(b, 16, EventEthernetUnknownType)
	case EtherTypeETag:
		if len(b) >= 8 {
			return p.followEtherType(b, 6, EventEthernetUnknownType)
		}
	case EtherTypeMACsec:
		const (
			flagsEncryptedOrChanged = 0x0c // either flag makes the payload unreadable
			flagChannelID           = 0x20 // the tag includes a channel identifier of 8 bytes
		)
		if len(b) >= 16 && b[0]&flagsEncryptedOrChanged == 0 {
			tagLen := 6
			if b[0]&flagChannelID != 0 {
				tagLen += 8
			}
			return p.followEtherType(b, tagLen, EventEthernetUnknownType)
		}
	case EtherTypeDCE: // an outer header without EtherType, then the frame
		if len(b) < 16 {
			return p.fail(EventDCETooSmall)
		}
		p.shims++
		if p.shims > shimsMax {
			return p.failUnopened(EventTunnelTooDeep, UnopenedTooDeep)
		}
		return p.decodeEthernet(b[16:])
	}
	// Skip a tag that switches insert, such as a timestamp or a TRILL header. tagLen is 0 if there is none.
	tagLen := switchTagLen(t, b)
	if tagLen > 0 {
		return p.followEtherType(b, tagLen, EventEthernetUnknownType)
	}
	// A value of at most 1500 is an 802.3 length, here followed by a SNAP header (RFC 1042).
	if t <= 1500 && len(b) > 8 && string(b[:6]) == "\xaa\xaa\x03\x00\x00\x00" {
		return p.followEtherType(b, 6, EventEthernetUnknownType)
	}
	// Frames with an 802.3 length field (LLC), LLDP and the like carry no IP, but are not malformed. After a VLAN tag,
	// however, an unknown type is an error, because detection rules expect that event.
	p.Events.Add(EventEthernetUnknownType)
	p.markUnknownEtherType(t) // sets p.Unopened if the frame may hide IP traffic
	if p.VLANs > 0 {
		return p.fail(EventVLANUnknownType)
	}
	return EventNone
}

// shimsMax limits the shims, such as VN-Tag or MACsec headers, in one frame.
const shimsMax = 4

// followEtherType continues decoding after a shim, with the EtherType at offset off. It fails if shimsMax is exceeded.
//
// unknownTypeEvent is the event with which decoding fails if that EtherType is not recognized. If it is
// EventEthernetUnknownType, the event is only recorded, as for a frame without a shim.
func (p *Packet) followEtherType(b []byte, off int, unknownTypeEvent Event) Event {
	p.shims++
	if p.shims > shimsMax {
		return p.failUnopened(EventTunnelTooDeep, UnopenedTooDeep)
	}
	e := p.decodeEtherType(binary.BigEndian.Uint16(b[off:]), b[off+2:])
	if p.Events.Has(EventEthernetUnknownType) && unknownTypeEvent != EventEthernetUnknownType {
		return p.fail(unknownTypeEvent)
	}
	return e
}

// decodeARP validates the header of an ARP packet for IPv4 over Ethernet (RFC 826).
func (p *Packet) decodeARP(b []byte) Event {
	const (
		headerBytes      = 8
		packetBytes      = 28 // the header, two MAC addresses and two IPv4 addresses
		hardwareEthernet = 1
		macBytes         = 6
		ipv4AddrBytes    = 4
	)
	switch {
	case len(b) < headerBytes:
		return p.fail(EventARPTooSmall)
	case binary.BigEndian.Uint16(b) != hardwareEthernet:
		return p.fail(EventARPHardware)
	case binary.BigEndian.Uint16(b[2:]) != EtherTypeIPv4:
		return p.fail(EventARPProtocol)
	case len(b) < packetBytes:
		return p.fail(EventARPInvalid)
	case b[4] != macBytes:
		return p.fail(EventARPHardwareSize)
	case b[5] != ipv4AddrBytes:
		return p.fail(EventARPProtocolSize)
	}
	if op := binary.BigEndian.Uint16(b[6:]); op == 0 || op > 4 { // requests and replies of ARP and RARP
		return p.fail(EventARPOpcode)
	}
	return EventNone
}

func (p *Packet) decodeRaw(b []byte) Event {
	if len(b) == 0 {
		return p.fail(EventIPv4TooSmall)
	}
	switch b[0] >> 4 {
	case 4:
		p.EtherType = EtherTypeIPv4
		return p.decodeIPv4(b)
	case 6:
		p.EtherType = EtherTypeIPv6
		return p.decodeIPv6(b)
	}
	return p.fail(EventRawInvalidVersion)
}

// decodeSLL decodes a Linux cooked header of 16 bytes. It has the length of the link-layer address at offset 4, the
// address at 6, and the EtherType at 14.
func (p *Packet) decodeSLL(b []byte) Event {
	if len(b) < 16 {
		return p.fail(EventSLLTooSmall)
	}
	// A link-layer address of 6 bytes is a MAC address.
	if binary.BigEndian.Uint16(b[4:]) == 6 {
		copy(p.SrcMAC[:], b[6:])
		p.HasMAC = true
	}
	return p.decodeEtherType(binary.BigEndian.Uint16(b[14:]), b[16:])
}

// decodeSLL2 decodes a Linux cooked v2 header. Byte 11 is the length of the link-layer address, which is a MAC address
// if that length is 6.
func (p *Packet) decodeSLL2(b []byte) Event {
	if len(b) < 20 {
		return p.fail(EventSLL2TooSmall)
	}
	if b[11] == 6 {
		copy(p.SrcMAC[:], b[12:])
		p.HasMAC = true
	}
	return p.decodeEtherType(binary.BigEndian.Uint16(b), b[20:])
}

// decodeNull reads the four-byte address family, which is in the byte order of the capturing host. Families are small
// numbers, so the order that gives a small number is the right one.
func (p *Packet) decodeNull(b []byte) Event {
	if len(b) < 4 {
		return p.fail(EventNullTooSmall)
	}
	family := binary.LittleEndian.Uint32(b)
	if family > 0xffff {
		family = binary.BigEndian.Uint32(b)
	}
	switch family {
	case 2:
		p.EtherType = EtherTypeIPv4
		return p.decodeIPv4(b[4:])
	case 10, 24, 28, 30:
		// AF_INET6 differs by system: Linux, NetBSD and OpenBSD, FreeBSD, Darwin. AF_INET is 2 on all of them.
		p.EtherType = EtherTypeIPv6
		return p.decodeIPv6(b[4:])
	}
	p.markUnknownType(UnopenedLinkType, uint16(LinkNull)) // sets p.Unopened and records the link type
	return p.fail(EventNullUnsupported)
}

// decodePPP accepts the address and control bytes (0xff 0x03) and compressed protocol fields.
func (p *Packet) decodePPP(b []byte) Event {
	if len(b) >= 2 && b[0] == 0xff && b[1] == 0x03 {
		b = b[2:]
	} else if len(b) >= 4 && (b[0] == 0x0f || b[0] == 0x8f) && b[1] == 0 {
		// Cisco HDLC, which can occur inside the PPP link type, has the address 0x0f or 0x8f and the control byte 0.
		return p.decodeCHDLC(b)
	}
	return p.decodePPPProto(b, false /* inPPPoE */)
}

// decodePPPProto decodes the PPP protocol field and its payload. inPPPoE is true if PPPoE carries the packet.
func (p *Packet) decodePPPProto(b []byte, inPPPoE bool) Event {
	if len(b) < 2 {
		return p.fail(EventPPPTooSmall)
	}
	proto := binary.BigEndian.Uint16(b)
	rest := b[2:]
	if b[0]&1 == 1 { // protocol field compression: an odd first byte is the whole field
		proto = uint16(b[0])
		rest = b[1:]
	}
	p.markUnopenedPPP(proto)
	switch proto {
	case pppIPv4:
		if len(rest) < ipv4HeaderBytes {
			return p.fail(EventPPPIPv4TooSmall)
		}
		p.EtherType = EtherTypeIPv4
		return p.decodeIPv4(rest)
	case pppVJUncomp: // RFC 1144: an IP packet whose protocol field holds the connection number
		if len(rest) < ipv4HeaderBytes {
			return p.fail(EventPPPVJUTooSmall)
		}
		p.EtherType = EtherTypeIPv4
		return p.decodeIPv4(rest)
	case pppIPv6:
		if len(rest) < ipv6HeaderBytes {
			return p.fail(EventPPPIPv6TooSmall)
		}
		p.EtherType = EtherTypeIPv6
		return p.decodeIPv6(rest)
	case pppMPLS:
		return p.decodeMPLS(rest)
	case 0x0023, 0x0025, 0x0027, 0x0029, 0x002b, 0x002d, 0x0031, 0x0033, 0x0035, 0x0201, 0x0231, 0x0233, 0x0283:
		// OSI, XNS, DECnet, AppleTalk, IPX, VJ, bridging, …
		p.Events.Add(EventPPPUnsupported)
		return EventNone
	}
	if proto >= 0x4000 && proto&1 == 1 { // RFC 1661 2: control protocols such as LCP
		if !inPPPoE { // not an anomaly in PPPoE, where every session begins with control protocols
			p.Events.Add(EventPPPUnsupported)
		}
		return EventNone
	}
	if proto == 0xfd { // compressed or encrypted (RFC 1962), like all PPTP data
		return EventNone
	}
	return p.fail(EventPPPWrongType)
}

// markUnopenedPPP records the PPP protocols that carry IP in a form that is not decoded.
func (p *Packet) markUnopenedPPP(proto uint16) {
	switch proto {
	case 0x002d, 0x0053, 0x00fd: // compressed TCP headers, encrypted data, compressed data
		p.Unopened = UnopenedPPP
	case 0x0031, 0x003d: // bridging, multilink
		p.Unopened = UnopenedTunnel
	}
}

// decodePPPoE reads the session stage of RFC 2516. The header has 6 bytes, with the code in byte 1 and the payload
// length in the last two. At least one byte of PPP must follow.
func (p *Packet) decodePPPoE(b []byte) Event {
	if len(b) < 7 {
		return p.fail(EventPPPoETooSmall)
	}
	if b[1] != 0 {
		return p.fail(EventPPPoEWrongCode)
	}
	n := int(binary.BigEndian.Uint16(b[4:]))
	b = b[6:]
	if n < len(b) {
		b = b[:n]
	}
	return p.decodePPPProto(b, true /* inPPPoE */)
}

// decodePPPoEDiscovery validates a PPPoE discovery packet (RFC 2516): the code must be known, and the tags must fill
// the length.
func (p *Packet) decodePPPoEDiscovery(b []byte) Event {
	if len(b) < 6 {
		return p.fail(EventPPPoETooSmall)
	}
	switch b[1] {
	case 0x07, 0x09, 0x19, 0x65, 0xa7: // valid codes: PADO, PADI, PADR, PADS, PADT
	default:
		return p.fail(EventPPPoEWrongCode)
	}
	n := int(binary.BigEndian.Uint16(b[4:]))
	b = b[6:]
	if n > len(b) {
		return p.fail(EventPPPoEMalformedTags)
	}
	b = b[:n]
	// Each tag has a type and a length of two bytes each, followed by its value.
	for len(b) >= 4 {
		size := 4 + int(binary.BigEndian.Uint16(b[2:]))
		if size > len(b) {
			return p.fail(EventPPPoEMalformedTags)
		}
		b = b[size:]
	}
	if len(b) > 0 {
		return p.fail(EventPPPoEMalformedTags)
	}
	return EventNone
}

// decodeCHDLC decodes a Cisco HDLC header: an address byte, a control byte and an EtherType.
func (p *Packet) decodeCHDLC(b []byte) Event {
	if len(b) < 4 {
		return p.fail(EventCHDLCTooSmall)
	}
	return p.decodeEtherType(binary.BigEndian.Uint16(b[2:]), b[4:])
}

// decodeNSH skips a network service header (RFC 8300).
func (p *Packet) decodeNSH(b []byte) Event {
	if len(b) < 8 {
		return p.fail(EventNSHTooSmall)
	}
	// The first word has the version in its top two bits, and the length in units of 4 bytes in its low six bits.
	head := binary.BigEndian.Uint16(b)
	if head>>14 != 0 {
		p.Events.Add(EventNSHVersion)
		return EventNone
	}
	headerLen := int(head&0x3f) * 4
	// The first 8 bytes are followed by metadata. With metadata type 1, the header has 24 bytes in all. With type 2,
	// its length is variable.
	metadataType := b[2] & 0x0f
	nextProto := b[3]
	switch {
	case headerLen >= len(b) || headerLen < 8:
		return p.fail(EventNSHLength)
	case metadataType == 0 || metadataType == 0x0f:
		p.Events.Add(EventNSHReservedType)
		return EventNone
	case metadataType == 1 && headerLen != 24:
		return p.fail(EventNSHLength)
	case metadataType > 2:
		p.Events.Add(EventNSHUnsupportedType)
		return EventNone
	}
	b = b[headerLen:]
	const (
		nshIPv4     = 1
		nshIPv6     = 2
		nshEthernet = 3
		nshMPLS     = 5
	)
	switch nextProto {
	case nshIPv4:
		p.EtherType = EtherTypeIPv4
		return p.decodeIPv4(b)
	case nshIPv6:
		p.EtherType = EtherTypeIPv6
		return p.decodeIPv6(b)
	case nshEthernet, nshMPLS:
		p.shims++
		if p.shims > shimsMax {
			return p.failUnopened(EventTunnelTooDeep, UnopenedTooDeep)
		}
		if nextProto == nshMPLS {
			return p.decodeMPLS(b)
		}
		return p.decodeEthernet(b)
	}
	p.Events.Add(EventNSHUnknownPayload)
	p.Unopened = UnopenedTunnel
	return EventNone
}

// decodeMPLS skips the label stack (RFC 3032). The payload type is given by the last label if that is reserved, and
// otherwise by the payload's first four bits.
func (p *Packet) decodeMPLS(b []byte) Event {
	for range mplsLabelsMax {
		if len(b) < 4 {
			return p.fail(EventMPLSTooSmall)
		}
		labelEntry := binary.BigEndian.Uint32(b)
		b = b[4:]
		// Skip labels until the one with the bottom-of-stack bit.
		if labelEntry&0x100 == 0 {
			continue
		}
		switch label := labelEntry >> 12; {
		case label == 0: // IPv4 explicit null
			p.EtherType = EtherTypeIPv4
			return p.decodeIPv4(b)
		case label == 1:
			p.Events.Add(EventMPLSRouterAlert) // not allowed at the bottom of the stack
			return EventNone
		case label == 2: // IPv6 explicit null
			p.EtherType = EtherTypeIPv6
			return p.decodeIPv6(b)
		case label == 3:
			p.Events.Add(EventMPLSImplicitNull) // must not appear on the wire
			return EventNone
		case label < 15:
			p.Events.Add(EventMPLSReserved)
			return EventNone
		}
		if len(b) < 4 {
			return p.fail(EventMPLSPacketTooSmall)
		}
		switch b[0] >> 4 {
		case 4:
			p.EtherType = EtherTypeIPv4
			return p.decodeIPv4(b)
		case 6:
			p.EtherType = EtherTypeIPv6
			return p.decodeIPv6(b)
		case 0: // pseudo-wire control word, then Ethernet
			p.shims++
			if p.shims > shimsMax {
				return p.failUnopened(EventTunnelTooDeep, UnopenedTooDeep)
			}
			return p.decodeEthernet(b[4:])
		case 1: // the control channel of a pseudo-wire, which carries no traffic
			return p.fail(EventMPLSUnknownPayload)
		}
		return p.failUnopened(EventMPLSUnknownPayload, UnopenedTunnel)
	}
	// The stack has not ended within mplsLabelsMax labels. This is reported like a truncated stack.
	return p.failUnopened(EventMPLSTooSmall, UnopenedTooDeep)
}
