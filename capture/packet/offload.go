package packet

import "encoding/binary"

// mtu is the largest IP packet on ordinary Ethernet.
const mtu = 1500

// ZeroLength tells whether the packet is TCP whose IP header says that its length is 0, as a sending host with segmentation offload writes it.
func (p *Packet) ZeroLength() bool { return p.zeroLengthOffset > 0 }

// UseFrameLength decodes such a packet again with the length of its frame. It does nothing to other packets.
func (p *Packet) UseFrameLength() {
	if p.zeroLengthOffset == 0 || p.useFrameLen {
		return
	}
	b := p.Data[p.zeroLengthOffset-1:]
	p.useFrameLen, p.Invalid, p.Events = true, EventNone, EventSet{}
	if b[0]>>4 == 4 {
		p.decodeIPv4(b)
	} else {
		p.decodeIPv6(b)
	}
}

// recordZeroLength remembers where the IP header b begins. b must reach to the end of the frame.
func (p *Packet) recordZeroLength(b []byte) {
	if at := len(p.Data) - len(b); at >= 0 && at < 0xffff && &p.Data[at] == &b[0] {
		p.zeroLengthOffset = uint16(at + 1)
	}
}

// Offloaded tells whether a TCP segment looks as if it was captured before a network card finished it, or after a card merged it: its checksum field
// is empty or holds only the sum of the pseudo header, or it is longer than a wire carries. A sender can forge the first two.
func (p *Packet) Offloaded() bool {
	if p.Kind != KindTCP || p.Rebuilt {
		return false
	}
	if p.useFrameLen || len(p.IPHeader)+len(p.IPPayload) > mtu {
		return true
	}
	field := binary.BigEndian.Uint16(p.Transport[16:])
	return field == 0 || field == fold(p.pseudoHeader(len(p.IPPayload))) || field == fold(p.pseudoHeader(0))
}
