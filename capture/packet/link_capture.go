package packet

import (
	"bytes"
	"encoding/binary"
)

// This file decodes the link types that firewalls, routers and capture programs write. They are described at
// https://www.tcpdump.org/linktypes.html. An Event is a decoding anomaly that rules can match. There are no events for
// these link types, so a truncated header is reported as EventEthernetTooSmall.

// decodeRareLink decodes the uncommon link types that decodeLink does not handle itself. A comment on a case describes
// the header that is skipped.
func (p *Packet) decodeRareLink(link LinkType, b []byte) Event {
	switch link {
	case LinkNFLOG:
		return p.decodeNFLOG(b)
	case LinkPFLog:
		return p.decodePFLog(b)
	case LinkEnc: // the address family, the security parameter index and flags
		return p.decodeAfterHeader(LinkRaw, b, 12)
	case LinkPPPoE:
		return p.decodePPPoE(b)
	case LinkPPPD: // the direction, and the control byte of the HDLC framing
		return p.decodeAfterHeader(LinkPPP, b, 2)
	case LinkPPPWithDirection:
		return p.decodeAfterHeader(LinkPPP, b, 1)
	case LinkCHDLCWithDirection:
		return p.decodeAfterHeader(LinkCHDLC, b, 1)
	case LinkFrameRelay:
		return p.decodeFrameRelay(b)
	case LinkFDDI:
		return p.decodeFDDI(b)
	case LinkWiFi:
		return p.decodeWiFi(b)
	case LinkRadiotap:
		return p.decodeRadiotap(b)
	case LinkPrism, LinkAVS:
		return p.decodePrismOrAVS(b)
	case LinkPPI:
		return p.decodePPI(b)
	case LinkPKTAP:
		return p.decodePKTAP(b)
	case LinkExportedPDU:
		return p.decodeExportedPDU(b)
	}
	return p.failLinkType(link)
}

// decodeAfterHeader skips a header, and decodes the rest as a frame of the given link type. Such headers can be
// nested, so p.shims counts them in order to limit the depth.
func (p *Packet) decodeAfterHeader(link LinkType, b []byte, headerLen uint32) Event {
	if uint64(headerLen) > uint64(len(b)) {
		return p.fail(EventEthernetTooSmall)
	}
	p.shims++
	if p.shims > shimsMax {
		// "Unopened" describes a packet that may be well formed, but is not decoded any further.
		return p.failUnopened(EventTunnelTooDeep, UnopenedTooDeep)
	}
	return p.decodeLink(link, b[headerLen:])
}

// decodeNFLOG decodes a record of Linux's netfilter log. After four bytes that begin with the address family, it has
// attributes with a length, a type and a value that is padded to four bytes.
func (p *Packet) decodeNFLOG(b []byte) Event {
	const (
		headerBytes      = 4
		attrHeaderBytes  = 4
		attrPacketHeader = 1 // begins with the EtherType
		attrPayload      = 9
		familyIPv4       = 2
		familyIPv6       = 10
	)
	if len(b) < headerBytes+attrHeaderBytes {
		return p.fail(EventEthernetTooSmall)
	}
	family := b[0]
	b = b[headerBytes:]
	// Lengths and types are in the byte order of the capturing host, which may differ from that of the file. Types are
	// small numbers, so the first one shows the order.
	var order binary.ByteOrder = binary.LittleEndian
	if b[2] == 0 {
		order = binary.BigEndian
	}
	var etherType uint16
	for len(b) >= attrHeaderBytes {
		size := int(order.Uint16(b))
		attr := order.Uint16(b[2:])
		value := b[attrHeaderBytes:]
		switch {
		case attr == attrPayload && (family == familyIPv4 || family == familyIPv6):
			return p.decodeRaw(value)
		case attr == attrPayload:
			return p.decodeEtherType(etherType, value)
		case size < attrHeaderBytes || size > len(b):
			return p.fail(EventEthernetTooSmall)
		case attr == attrPacketHeader && len(value) >= 2:
			etherType = binary.BigEndian.Uint16(value)
		}
		b = b[min(padTo4(size), len(b)):]
	}
	// The firewall has logged the packet without its content.
	return p.failLinkType(LinkNFLOG)
}

func padTo4(n int) int { return (n + 3) &^ 3 }

// decodePFLog decodes a record of the BSD packet filter. Its first byte is the length of the header without padding.
func (p *Packet) decodePFLog(b []byte) Event {
	if len(b) == 0 {
		return p.fail(EventEthernetTooSmall)
	}
	return p.decodeAfterHeader(LinkRaw, b, (uint32(b[0])+3)&^3)
}

// decodePPI decodes a Per-Packet Information header, which has its length at offset 2 and the next link type at 4.
func (p *Packet) decodePPI(b []byte) Event {
	if len(b) < 8 {
		return p.fail(EventEthernetTooSmall)
	}
	headerLen := binary.LittleEndian.Uint16(b[2:])
	link := LinkType(binary.LittleEndian.Uint16(b[4:]))
	return p.decodeAfterHeader(link, b, uint32(headerLen))
}

// decodePKTAP decodes the header of macOS's packet tap, which has its length at offset 0 and the next link type at 8.
func (p *Packet) decodePKTAP(b []byte) Event {
	if len(b) < 12 {
		return p.fail(EventEthernetTooSmall)
	}
	link := LinkType(binary.LittleEndian.Uint16(b[8:]))
	return p.decodeAfterHeader(link, b, binary.LittleEndian.Uint32(b))
}

// decodeExportedPDU decodes a PDU that Wireshark has exported, if it is a whole frame or IP packet. Tags with a type
// and a length precede it. PDUs of higher layers are not decoded, because they have no transport header.
func (p *Packet) decodeExportedPDU(b []byte) Event {
	const (
		tagHeaderBytes = 4
		tagEnd         = 0
		tagDissector   = 12
	)
	var dissector []byte
	for {
		if len(b) < tagHeaderBytes {
			return p.fail(EventEthernetTooSmall)
		}
		tag := binary.BigEndian.Uint16(b)
		size := tagHeaderBytes + int(binary.BigEndian.Uint16(b[2:]))
		if size > len(b) {
			return p.fail(EventEthernetTooSmall)
		}
		if tag == tagDissector {
			dissector = bytes.TrimRight(b[tagHeaderBytes:size], "\x00")
		}
		b = b[size:]
		if tag == tagEnd {
			break
		}
	}
	switch string(dissector) {
	case "ip", "ipv6":
		return p.decodeRaw(b)
	case "eth", "eth_withoutfcs", "eth_withfcs", "eth_maybefcs":
		return p.decodeEthernet(b)
	}
	return p.failLinkType(LinkExportedPDU)
}

// decodeFrameRelay decodes a frame with an address of two bytes. RFC 2427 continues with a control byte and a protocol
// identifier, and Cisco's routers with an EtherType.
func (p *Packet) decodeFrameRelay(b []byte) Event {
	if len(b) < 4 {
		return p.fail(EventEthernetTooSmall)
	}
	next := binary.BigEndian.Uint16(b[2:])
	switch next {
	case 0x03cc, 0x038e: // IPv4, IPv6
		return p.decodeRaw(b[4:])
	case 0x0308, 0x0309, 0x0383: // link management, IS-IS
		return EventNone
	case 0x0300: // padding, then SNAP
		if len(b) >= 10 && string(b[4:8]) == "\x80\x00\x00\x00" {
			return p.decodeEtherType(binary.BigEndian.Uint16(b[8:]), b[10:])
		}
	}
	if next <= mtu { // too small to be an EtherType
		return p.failLinkType(LinkFrameRelay)
	}
	return p.decodeEtherType(next, b[4:])
}

// decodeFDDI decodes a frame control byte and two addresses, followed by an LLC header.
func (p *Packet) decodeFDDI(b []byte) Event {
	const headerBytes = 13
	if len(b) < headerBytes {
		return p.fail(EventEthernetTooSmall)
	}
	if !hasSNAP(b, headerBytes) {
		return EventNone
	}
	return p.decodeSNAP(b[headerBytes:])
}

// snapBytes is the size of an LLC header with its SNAP extension, which ends in an EtherType.
const snapBytes = 8

// hasSNAP reports whether b has a SNAP header of RFC 1042 or 802.1H at the given offset.
func hasSNAP(b []byte, offset int) bool {
	if len(b) < offset+snapBytes {
		return false
	}
	b = b[offset:]
	return string(b[:5]) == "\xaa\xaa\x03\x00\x00" && (b[5] == 0 || b[5] == 0xf8)
}

// decodeSNAP decodes a header that hasSNAP has accepted.
func (p *Packet) decodeSNAP(b []byte) Event {
	return p.decodeEtherType(binary.BigEndian.Uint16(b[snapBytes-2:]), b[snapBytes:])
}
