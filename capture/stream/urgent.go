package stream

import (
	"slices"

	"fengsui/capture/packet"
)

// This file removes TCP urgent bytes from the stream. Applications do not read urgent bytes inline (RFC 9293 3.8.5, and
// host behaviour). An attacker could put one in the middle of a word: the application would see the word intact, so
// detection must too.
//
// A host tracks one urgent byte at a time. If the next one is announced before the application has reached the pending
// one, the pending byte becomes ordinary data. In a capture, only the acknowledgement shows whether the application has
// reached it.
//
// Offsets here count all bytes that were sent. streamOffset converts them to offsets in the application's stream, which
// lacks the removed bytes. A side is one direction of the connection, and its win buffers that stream. The pending byte
// is at urgentOffset if hasUrgent is set, and urgent lists the offsets of the removed bytes in order.

// setUrgentPointer records the urgent pointer of a segment that begins at off.
func (s *side) setUrgentPointer(off int64, p *packet.Packet) {
	if p.TCP.Flags&packet.URG == 0 || p.TCP.Urgent == 0 {
		return
	}
	at := off + int64(p.TCP.Urgent) - 1
	// certainEnd is the end of the contiguous bytes that the receiver certainly has.
	alreadyReceived := at < s.acked || s.streamOffset(at) < s.win.certainEnd()
	notBeyondPending := s.hasUrgent && at <= s.urgentOffset
	switch {
	case alreadyReceived || notBeyondPending:
		return // hosts never move the pointer backwards
	case len(s.urgent) >= urgentMax:
		Note(p, EventUrgentDropped)
		return
	}
	// The receiver has reached the pending urgent byte, so remove it. Otherwise it stays as ordinary data.
	if s.hasUrgent && s.urgentOffset <= s.acked {
		s.removeUrgentByte(s.win.end())
	}
	s.hasUrgent = true
	s.urgentOffset = at
}

// removeUrgentByte removes the pending urgent byte from the stream if its stream offset is less than to.
func (s *side) removeUrgentByte(to int64) {
	if !s.hasUrgent {
		return
	}
	at := s.streamOffset(s.urgentOffset)
	if at >= to {
		return
	}
	s.hasUrgent = false
	if at >= s.win.base { // otherwise the byte was in a gap of the capture, and there is nothing to remove
		s.win.removeByte(at)
		s.urgent = append(s.urgent, s.urgentOffset)
	}
}

// stripUrgentBytes returns a segment without the urgent bytes that have already been removed from the stream.
func (a *Assembler) stripUrgentBytes(sender *side, off int64, b []byte) []byte {
	first, _ := slices.BinarySearch(sender.urgent, off)
	if first == len(sender.urgent) || sender.urgent[first] >= off+int64(len(b)) {
		return b
	}
	a.scratch = a.scratch[:0]
	for _, at := range sender.urgent[first:] {
		if at >= off+int64(len(b)) {
			break
		}
		a.scratch = append(a.scratch, b[:at-off]...)
		b = b[at-off+1:]
		off = at + 1
	}
	a.scratch = append(a.scratch, b...)
	return a.scratch
}
