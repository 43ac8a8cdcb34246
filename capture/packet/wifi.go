package packet

import "encoding/binary"

// The first byte of an 802.11 frame holds its version, type and subtype.
const (
	wifiVersionMask = 0x03
	wifiTypeMask    = 0x0c
	wifiTypeData    = 0x08
	wifiSubtypeNull = 0x40 // the frame has no body
	wifiSubtypeQoS  = 0x80
)

// The second byte holds these flags. DS is the distribution system, the network behind the access point.
const (
	wifiToDS          = 0x01
	wifiFromDS        = 0x02
	wifiMoreFragments = 0x04
	wifiProtected     = 0x40
	wifiOrder         = 0x80 // a QoS frame has an HT control field
)

const wifiHeaderBytes = 24

// decodeRadiotap skips a radiotap header (https://www.radiotap.org), and ignores frames that were damaged in the air.
// Like every decoder here, it returns the malformation that made the rest of the packet unreadable, or EventNone.
func (p *Packet) decodeRadiotap(b []byte) Event {
	const (
		headerBytesMin = 8
		flagBadFCS     = 0x40
	)
	if len(b) < headerBytesMin {
		return p.fail(EventEthernetTooSmall)
	}
	headerLen := int(binary.LittleEndian.Uint16(b[2:]))
	if headerLen < headerBytesMin || headerLen > len(b) {
		return p.fail(EventEthernetTooSmall)
	}
	if readRadiotapFlags(b[:headerLen])&flagBadFCS != 0 {
		return EventNone
	}
	return p.decodeWiFi(b[headerLen:])
}

// readRadiotapFlags returns the flags field of a radiotap header, or 0 if it has none.
func readRadiotapFlags(header []byte) byte {
	const (
		presentTimer = 0x01
		presentFlags = 0x02
		presentMore  = 0x80 // in the last byte of a bitmap: another bitmap follows
	)
	present := header[4]
	offset := 8
	for offset < len(header) && header[offset-1]&presentMore != 0 {
		offset += 4
	}
	// Only the timer can precede the flags. It has eight bytes, and is aligned to eight.
	if present&presentTimer != 0 {
		offset = (offset+7)&^7 + 8
	}
	if present&presentFlags == 0 || offset >= len(header) {
		return 0
	}
	return header[offset]
}

// decodePrismOrAVS skips either header, because drivers write both under Prism's link type. Each has its length at
// offset 4: AVS in network order, and Prism in the order of the capturing host.
func (p *Packet) decodePrismOrAVS(b []byte) Event {
	if len(b) < 8 {
		return p.fail(EventEthernetTooSmall)
	}
	// A header is short, so the wrong byte order gives the larger number.
	headerLen := min(binary.LittleEndian.Uint32(b[4:]), binary.BigEndian.Uint32(b[4:]))
	return p.decodeAfterHeader(LinkWiFi, b, headerLen)
}

// decodeWiFi decodes an 802.11 frame.
func (p *Packet) decodeWiFi(b []byte) Event {
	if len(b) < 2 {
		return p.fail(EventEthernetTooSmall)
	}
	return p.decodeWiFiFrame(b[0], b[1], b)
}

// decodeWiFiFrame decodes the 802.11 frame b. Its first two bytes are given separately as kind and flags, because some
// devices swap them in CAPWAP tunnels. Management and control frames carry no traffic, and are ignored.
func (p *Packet) decodeWiFiFrame(kind, flags byte, b []byte) Event {
	const qosAggregate = 0x80
	if kind&(wifiVersionMask|wifiTypeMask|wifiSubtypeNull) != wifiTypeData {
		return EventNone
	}
	headerLen := wifiHeaderBytes
	if flags&wifiToDS != 0 && flags&wifiFromDS != 0 {
		headerLen += 6 // a fourth address
	}
	qosOffset := headerLen
	hasQoS := kind&wifiSubtypeQoS != 0
	if hasQoS {
		headerLen += 2
		if flags&wifiOrder != 0 {
			headerLen += 4
		}
	}
	if headerLen > len(b) {
		return p.fail(EventEthernetTooSmall)
	}
	p.setWiFiAddresses(flags, b)
	body := b[headerLen:]
	isProtected := flags&wifiProtected != 0
	isFragment := flags&wifiMoreFragments != 0 || b[22]&0x0f != 0 // the low bits of b[22] are the fragment number
	isAggregate := hasQoS && b[qosOffset]&qosAggregate != 0
	snapOffset := findWiFiSNAP(body, headerLen, isProtected)
	// p.Unopened records the reason why traffic inside the frame is left undecoded.
	switch {
	case snapOffset >= 0 && !isFragment:
		return p.decodeSNAP(body[snapOffset:])
	case isProtected:
		p.Unopened = UnopenedWiFiEncrypted
	case isAggregate && hasSNAP(body, ethernetHeaderBytes):
		return p.decodeWiFiAggregate(body)
	case isFragment || isAggregate || !isPlainLLC(body):
		p.Unopened = UnopenedWiFiFraming
	}
	return EventNone
}

// setWiFiAddresses sets the addresses that the frame would have on Ethernet.
func (p *Packet) setWiFiAddresses(flags byte, b []byte) {
	dst, src := b[4:], b[10:]
	switch flags & (wifiToDS | wifiFromDS) {
	case wifiToDS:
		dst = b[16:]
	case wifiFromDS:
		src = b[16:]
	case wifiToDS | wifiFromDS:
		dst = b[16:]
		src = b[24:]
	}
	copy(p.DstMAC[:], dst)
	copy(p.SrcMAC[:], src)
	p.HasMAC = true
}

// findWiFiSNAP returns the offset of the SNAP header in the body of a frame, or -1. Some drivers pad the frame's header
// to four bytes. Some decrypt the frame, but leave its protected flag and the cipher's header in place.
func findWiFiSNAP(body []byte, headerLen int, isProtected bool) int {
	const wepHeaderBytes, ccmpHeaderBytes = 4, 8
	for _, padding := range [...]int{0, padTo4(headerLen) - headerLen} {
		switch {
		case hasSNAP(body, padding):
			return padding
		case isProtected && hasSNAP(body, padding+ccmpHeaderBytes):
			return padding + ccmpHeaderBytes
		case isProtected && hasSNAP(body, padding+wepHeaderBytes):
			return padding + wepHeaderBytes
		}
	}
	return -1
}

// isPlainLLC reports whether body is too short for IP, or begins like the LLC header of STP or of a vendor's protocol.
// Such a header has equal destination and source service access points, followed by the control byte 0x03.
func isPlainLLC(body []byte) bool {
	return len(body) < ipv4HeaderBytes || (body[0] == body[1] && body[2] == 0x03)
}

// decodeWiFiAggregate decodes the first packet of an A-MSDU, which has two addresses, a length and a SNAP header.
func (p *Packet) decodeWiFiAggregate(body []byte) Event {
	copy(p.DstMAC[:], body)
	copy(p.SrcMAC[:], body[6:])
	firstLen := ethernetHeaderBytes + int(binary.BigEndian.Uint16(body[12:]))
	if len(body) > firstLen+ethernetHeaderBytes { // further packets follow, and are not decoded
		p.Unopened = UnopenedWiFiFraming
	}
	return p.decodeSNAP(body[ethernetHeaderBytes:])
}
