package packet

import "encoding/binary"

// These are flags in the first word of a CAPWAP header.
const (
	capwapNative       = 0x100 // the frame is in the radio's own format, not 802.3
	capwapFragment     = 0x080
	capwapLastFragment = 0x040
	capwapKeepalive    = 0x008
)

// capwapMessage is a message of the data channel between an access point and its controller (RFC 5415, 5416).
type capwapMessage struct {
	flags          uint32
	fragmentID     uint16
	fragmentOffset int // in bytes
	payload        []byte
}

// parseCAPWAP parses an unencrypted message that carries a frame or a fragment of one.
func parseCAPWAP(b []byte) (capwapMessage, bool) {
	const (
		headerBytesMin = 8
		binding80211   = 1 // some access points leave the binding at 0
	)
	if len(b) < headerBytesMin || b[0] != 0 { // the first byte is 0 for version 0 without DTLS
		return capwapMessage{}, false
	}
	word := binary.BigEndian.Uint32(b)
	headerLen := int(word>>19&0x1f) * 4 // includes the optional radio address and signal information
	binding := word >> 9 & 0x1f
	if headerLen < headerBytesMin || headerLen >= len(b) || binding > binding80211 || word&capwapKeepalive != 0 {
		return capwapMessage{}, false
	}
	m := capwapMessage{
		flags:          word,
		fragmentID:     binary.BigEndian.Uint16(b[4:]),
		fragmentOffset: int(binary.BigEndian.Uint16(b[6:]) &^ 7),
		payload:        b[headerLen:],
	}
	// Only a fragment may have an offset.
	return m, m.flags&capwapFragment != 0 || m.fragmentOffset == 0
}

// isCAPWAPWithDTLS reports whether b is the preamble of an encrypted message, followed by a DTLS record of application
// data.
func isCAPWAPWithDTLS(b []byte) bool {
	const preambleBytes, recordHeaderBytes = 4, 13
	return len(b) > preambleBytes+recordHeaderBytes && string(b[:6]) == "\x01\x00\x00\x00\x17\xfe"
}

// decodeCAPWAP decodes the packet in a message of the data channel into inner, and reports whether it is valid. It
// leaves fragments to [Defragmenter.AddTunnelFragment].
func (p *Packet) decodeCAPWAP(inner *Packet) bool {
	m, ok := parseCAPWAP(p.Payload)
	switch {
	case ok && m.flags&capwapFragment != 0:
		p.TunnelFragment = true
	case ok:
		return p.enterCAPWAP(inner, m.flags, m.payload)
	case isCAPWAPWithDTLS(p.Payload):
		p.Unopened = UnopenedCAPWAP // records why the traffic inside was not decoded
	}
	return false
}

// enterCAPWAP decodes the frame of a message with the given flags, and reports whether it holds a valid IP packet.
func (p *Packet) enterCAPWAP(inner *Packet, flags uint32, frame []byte) bool {
	if flags&capwapNative == 0 {
		return p.enterFrame(inner, LinkEthernet, frame)
	}
	if len(frame) < wifiHeaderBytes {
		return false
	}
	// An 802.11 frame begins with a byte for version and type, and a byte of flags. Cisco's devices swap the two. The
	// To DS or From DS flag is always set here, and has the position of the version bits. A version other than 0
	// therefore means that the bytes are swapped.
	kind, wifiFlags := frame[0], frame[1]
	if kind&wifiVersionMask != 0 {
		kind, wifiFlags = wifiFlags, kind
	}
	if wifiFlags&(wifiToDS|wifiFromDS) == 0 || !p.beginInner(inner, frame) {
		return false
	}
	inner.decodeWiFiFrame(kind, wifiFlags, frame)
	return p.acceptInner(inner)
}

// TunnelFragmentID returns the number that a TunnelFragment shares with the other fragments of its frame.
func (p *Packet) TunnelFragmentID() uint16 {
	m, _ := parseCAPWAP(p.Payload)
	return m.fragmentID
}

// AddTunnelFragment stores p, which [Packet.DecodeInner] has marked as a TunnelFragment. If p completes a frame with a
// valid IP packet, it decodes that packet into inner and returns true. The data of inner stays valid during the next
// call, so inner may itself be passed as the next p. These fragments share their limits and counters with IP fragments.
func (d *Defragmenter) AddTunnelFragment(p, inner *Packet) bool {
	m, ok := parseCAPWAP(p.Payload)
	if !ok {
		return false
	}
	d.stats.Fragments++
	d.expire(d.clock.At(p.Time))
	end := m.fragmentOffset + len(m.payload)
	if end > ipLengthMax {
		d.stats.Refused++
		return false
	}
	// A tracker reassembles one datagram from IP fragments, so fill in inner as a temporary IP fragment for it.
	*inner = *p
	inner.IPPayload = m.payload
	inner.MoreFrags = m.flags&capwapLastFragment == 0
	// Access points behind one address differ by their ports.
	ports := uint32(p.SrcPort)<<16 | uint32(p.DstPort)
	t := d.trackerFor(fragKey{src: p.Src, dst: p.Dst, id: uint32(m.fragmentID), vlan: p.VLAN, tunnelPorts: ports})
	if !t.add(inner, m.fragmentOffset, end, d.limits.FragmentsMax, &d.bytes) {
		d.stats.Refused++
		return false
	}
	if !d.enforceBytesMax(t) || !t.isComplete() {
		return false
	}
	// Alternate between two buffers, because p may point into the frame that was reassembled last.
	d.frame, d.previousFrame = d.previousFrame, d.frame
	d.frame = append(d.frame[:0], t.data[:t.totalLength]...)
	d.drop(t)
	d.stats.Rebuilt++
	return p.enterCAPWAP(inner, m.flags, d.frame)
}
