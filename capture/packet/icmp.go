package packet

import "encoding/binary"

// icmpHeaderBytes is the size of the common header of ICMP and ICMPv6 messages.
const icmpHeaderBytes = 8

func (p *Packet) decodeICMPv4(b []byte) Event {
	if len(b) < icmpHeaderBytes {
		return p.fail(EventICMPTooSmall)
	}
	p.Kind = KindICMP
	h := &p.ICMP
	h.Type = b[0]
	h.Code = b[1]
	h.Rest = binary.BigEndian.Uint32(b[4:])
	header := icmpv4HeaderLen(b)
	p.Transport = b[:header]
	p.Payload = b[header:]
	switch h.Type {
	// Echo, timestamp, information and address mask messages have an ID and a sequence number.
	case 0, 8, 13, 14, 15, 16, 17, 18:
		h.HasID = true
		h.ID = binary.BigEndian.Uint16(b[4:])
		h.Seq = binary.BigEndian.Uint16(b[6:])
	}
	known, codeMax := icmpv4Codes(h.Type)
	if !known {
		p.Events.Add(EventICMPUnknownType)
	} else if h.Code > codeMax {
		p.Events.Add(EventICMPUnknownCode)
	} else {
		switch h.Type {
		case 3, 4, 5, 11, 12: // error messages quote the packet that caused them
			p.checkQuoted(4, ipv4HeaderBytes, EventICMPEmbeddedTruncated, EventICMPEmbeddedVersion)
		}
	}
	return EventNone
}

// checkQuoted validates the IP header quoted in an ICMP error. It records truncated if the payload is shorter than
// header bytes, and badVersion if the quoted IP version differs from version.
func (p *Packet) checkQuoted(version byte, header int, truncated, badVersion Event) {
	switch b := p.Payload; {
	case len(b) < header:
		p.Events.Add(truncated)
	case b[0]>>4 != version:
		p.Events.Add(badVersion)
	}
}

// icmpv4Codes reports whether a type is assigned, and returns its highest code (IANA icmp-parameters).
func icmpv4Codes(icmpType uint8) (known bool, codeMax uint8) {
	switch icmpType {
	// Echo, source quench, router solicitation, timestamp, information and address mask messages have only code 0.
	case 0, 4, 8, 10, 13, 14, 15, 16, 17, 18:
		return true, 0
	case 3: // destination unreachable
		return true, 15
	case 5: // redirect
		return true, 3
	case 9: // router advertisement
		return true, 16
	case 11: // time exceeded
		return true, 1
	case 12: // parameter problem
		return true, 2
	// These deprecated or rarely used types may have any code.
	case 6, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40:
		return true, 255
	}
	return false, 0
}

// icmpv4HeaderLen returns the header length of a message: eight bytes, plus the fixed fields of some types.
func icmpv4HeaderLen(b []byte) int {
	n := icmpHeaderBytes
	switch b[0] {
	case 9: // router advertisement: address count times words per entry
		n += int(b[4]) * int(b[5]) * 4
	case 13, 14: // three timestamps
		n += 12
	}
	if n > len(b) {
		return icmpHeaderBytes
	}
	return n
}

func (p *Packet) decodeICMPv6(b []byte) Event {
	if len(b) < icmpHeaderBytes {
		// RFC 4443 needs four bytes; every message in use has eight.
		return p.fail(EventICMPv6TooSmall)
	}
	p.Kind = KindICMPv6
	h := &p.ICMP
	h.Type = b[0]
	h.Code = b[1]
	h.Rest = binary.BigEndian.Uint32(b[4:])
	p.Transport = b[:icmpHeaderBytes]
	p.Payload = b[icmpHeaderBytes:]
	switch h.Type {
	// These are echo request and echo reply.
	case 128, 129:
		h.HasID = true
		h.ID = binary.BigEndian.Uint16(b[4:])
		h.Seq = binary.BigEndian.Uint16(b[6:])
	// These are the Multicast Listener Discovery (MLD) messages.
	case 130, 131, 132, 143:
		if p.TTL != 1 { // RFC 2710 3: MLD is sent with hop limit 1
			p.Events.Add(EventICMPv6MLDHopLimit)
		}
	}
	p.checkICMPv6Type(h.Type, h.Code)
	return EventNone
}

// checkICMPv6Type records an event if the type is reserved, experimental or unassigned, or if the code exceeds the
// highest one for the type (IANA icmpv6-parameters). Types 1 to 4 are errors, which quote the offending packet.
func (p *Packet) checkICMPv6Type(icmpType, code uint8) {
	codeMax := uint8(0)
	const anyCode = 255
	switch icmpType {
	case 1: // destination unreachable
		codeMax = 8
	case 2, 128, 129, 130, 131, 132, 133, 134, 135, 136, 137, 141, 142, 143:
	// Packet too big, echo, MLD and neighbor discovery messages allow only code 0, so codeMax stays 0.
	case 3: // time exceeded
		codeMax = 1
	case 4: // parameter problem
		codeMax = 10
	case 138: // router renumbering
		codeMax = anyCode
	case 139, 140: // node information query and response
		codeMax = 2
	case 144, 145, 146, 147, 148, 149, 150, 151, 152, 153, 154, 155, 157, 158, 159, 160, 161:
		// The codes of the remaining known types are not checked.
		codeMax = anyCode
	case 100, 101, 200, 201: // private experimentation
		p.Events.Add(EventICMPv6Experimental)
		return
	case 0, 127, 255: // reserved
		p.Events.Add(EventICMPv6UnknownType)
		return
	default:
		p.Events.Add(EventICMPv6Unassigned)
		return
	}
	if code > codeMax {
		p.Events.Add(EventICMPv6UnknownCode)
	} else if icmpType <= 4 {
		p.checkQuoted(6, ipv6HeaderBytes, EventICMPv6EmbeddedTruncated, EventICMPv6EmbeddedVersion)
	}
}
