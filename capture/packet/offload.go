package packet

import "encoding/binary"

// mtu is the largest IP packet on ordinary Ethernet.
const mtu = 1500

// ZeroLength reports whether the packet is TCP with a length of 0 in its IP header, as written by a sending host that
// uses segmentation offload.
func (p *Packet) ZeroLength() bool { return p.zeroLengthOffset > 0 }

// UseFrameLength decodes a [Packet.ZeroLength] packet again, using the length of its frame. It does nothing to other
// packets.
func (p *Packet) UseFrameLength() {
	if p.zeroLengthOffset == 0 || p.useFrameLen {
		return
	}
	b := p.Data[p.zeroLengthOffset-1:]
	p.useFrameLen = true
	p.Invalid = EventNone
	p.Events = EventSet{}
	if b[0]>>4 == 4 {
		p.decodeIPv4(b)
	} else {
		p.decodeIPv6(b)
	}
}

// recordZeroLength records the offset of the IP header b. b must extend to the end of the frame.
func (p *Packet) recordZeroLength(b []byte) {
	at := len(p.Data) - len(b)
	// The offset must fit in 16 bits, and b must really be the tail of p.Data.
	if at >= 0 && at < 0xffff && &p.Data[at] == &b[0] {
		p.zeroLengthOffset = uint16(at + 1) // plus one, so that 0 means none
	}
}

// Offloaded reports whether a TCP segment appears to have been captured before a NIC finished it, or after a NIC merged
// it with others. That is the case if the segment exceeds the MTU, if its checksum field is zero, or if that field
// holds only the sum of the pseudo header. A sender can forge the last two conditions. A packet that was reassembled
// from fragments (Rebuilt) never counts as offloaded.
func (p *Packet) Offloaded() bool {
	if p.Kind != KindTCP || p.Rebuilt {
		return false
	}
	if p.useFrameLen || len(p.IPHeader)+len(p.IPPayload) > mtu {
		return true
	}
	checksum := binary.BigEndian.Uint16(p.Transport[16:])
	// The sum of the pseudo header may have been computed with the segment's length, or with a length of 0.
	return checksum == 0 || checksum == fold(p.pseudoHeader(len(p.IPPayload))) || checksum == fold(p.pseudoHeader(0))
}
