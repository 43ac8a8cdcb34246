package stream

import (
	"fengsui/capture/packet"
)

// Part is the earlier name of [Session.MarkMessageEnd].
//
// Deprecated: Use [Session.MarkMessageEnd].
func (s *Session) Part(dir Direction) {
	s.MarkMessageEnd(dir)
}

// Shown is the earlier name of [Session.RawDelivered].
//
// Deprecated: Use [Session.RawDelivered].
func (s *Session) Shown() bool {
	return s.RawDelivered()
}

// PicksUp is the earlier name of [Assembler.StartsMidstream].
//
// Deprecated: Use [Assembler.StartsMidstream].
func (a *Assembler) PicksUp(s *Session, p *packet.Packet) bool {
	return a.StartsMidstream(s, p)
}
