package stream

import (
	"slices"

	"fengsui/capture/packet"
)

// Programs do not read urgent bytes in line (RFC 9293 3.8.5 and what hosts do), so a word with one in its middle is whole for the program, and must be for
// us. A host knows one urgent byte at a time: when the next is announced before the program has come to the last, the last is a byte like any other. Whether
// it has, only the acknowledgement tells.

// setUrgentPointer takes the urgent pointer of a segment that begins at off.
func (s *side) setUrgentPointer(off int64, p *packet.Packet) {
	if p.TCP.Flags&packet.URG == 0 || p.TCP.Urgent == 0 {
		return
	}
	at := off + int64(p.TCP.Urgent) - 1
	switch {
	case at < s.acked || s.streamOffset(at) < s.win.certainEnd() || s.hasUrgent && at <= s.urgentOffset:
		return // hosts do not go back
	case len(s.urgent) >= urgentMax:
		Note(p, EventUrgentDropped)
		return
	}
	if s.hasUrgent && s.urgentOffset <= s.acked {
		s.removeUrgentByte(s.win.end())
	}
	s.hasUrgent, s.urgentOffset = true, at
}

// removeUrgentByte takes the urgent byte out of the stream if it lies before the given place there.
func (s *side) removeUrgentByte(to int64) {
	if !s.hasUrgent {
		return
	}
	at := s.streamOffset(s.urgentOffset)
	if at >= to {
		return
	}
	s.hasUrgent = false
	if at >= s.win.base { // else it lay in a hole
		s.win.removeByte(at)
		s.urgent = append(s.urgent, s.urgentOffset)
	}
}

// stripUrgentBytes takes the bytes out of a segment that are out of the stream already.
func (a *Assembler) stripUrgentBytes(x *side, off int64, b []byte) []byte {
	first, _ := slices.BinarySearch(x.urgent, off)
	if first == len(x.urgent) || x.urgent[first] >= off+int64(len(b)) {
		return b
	}
	a.scratch = a.scratch[:0]
	for _, at := range x.urgent[first:] {
		if at >= off+int64(len(b)) {
			break
		}
		a.scratch = append(a.scratch, b[:at-off]...)
		b, off = b[at-off+1:], at+1
	}
	a.scratch = append(a.scratch, b...)
	return a.scratch
}
