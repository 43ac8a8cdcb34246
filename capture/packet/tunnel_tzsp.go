package packet

// tzspHeaderBytes is the size of the version, the message type and the two bytes that identify the payload.
const tzspHeaderBytes = 4

// decodeTZSP decodes the TaZmen Sniffer Protocol, in which MikroTik's routers and some access points send mirrored
// frames. It reports whether it has decoded a packet into inner. TZSP's UDP port lies in the ephemeral range, where
// other traffic may use it too, so the header, the tags and the inner packet must all be valid.
func (p *Packet) decodeTZSP(inner *Packet) bool {
	const (
		version      = 1
		typeTransmit = 1 // type 0 is a received frame, and higher types carry none
	)
	b := p.Payload
	// Bytes 2 and 3 identify the link type of the mirrored frame. All known values fit in byte 3.
	if len(b) < tzspHeaderBytes || b[0] != version || b[1] > typeTransmit || b[2] != 0 {
		return false
	}
	frame := skipTZSPTags(b[tzspHeaderBytes:])
	if len(frame) < ipv4HeaderBytes {
		return false
	}
	var link LinkType
	switch b[3] {
	case 1:
		link = LinkEthernet
	case 4:
		link = LinkPPP
	case 5:
		link = LinkFDDI
	case 7:
		link = LinkRaw
	case 18:
		link = LinkWiFi
	case 119, 127:
		link = LinkPrism
	case 126:
		link = LinkRadiotap
	case 2, 3: // Token Ring and SLIP are not supported, so record that the tunnel's content was not decoded
		p.Unopened = UnopenedTunnel
		return false
	default:
		return false
	}
	return p.enterFrame(inner, link, frame)
}

// skipTZSPTags returns the bytes after the end tag, or nil if there is none. Other tags have a length and a value,
// except for padding.
func skipTZSPTags(b []byte) []byte {
	const tagPadding, tagEnd = 0, 1
	for len(b) >= 2 {
		switch b[0] {
		case tagEnd:
			return b[1:]
		case tagPadding:
			b = b[1:]
		default:
			b = b[min(2+int(b[1]), len(b)):]
		}
	}
	return nil
}
