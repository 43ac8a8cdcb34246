package stream

import "fengsui/capture/packet"

// data handles a packet of a session past its handshake: validate as the receiver would, take the acknowledgement, store
// the payload, follow FINs.
func (a *Assembler) data(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	x, y := &s.side[dir], &s.side[dir.Other()]
	if t.Flags&packet.ACK == 0 {
		return false
	}
	if !x.known {
		x.adopt(t.Seq - 1)
	}
	if !y.known {
		y.adopt(t.Ack - 1)
	}
	if s.stampOld(x.ts, x, p, dir) {
		Note(p, EventInvalidTimestamp)
		return false
	}
	off, ack := x.offset(t.Seq), y.offset(t.Ack)
	if !s.ackFits(y, ack) {
		Note(p, EventPacketInvalidAck)
		Note(p, invalidAckEvent(s.State, t.Flags&packet.FIN != 0))
		return false
	}
	n := int64(len(p.Payload))
	if !s.seqFits(x, off, n) {
		Note(p, outOfWindowEvent(s.State, t.Flags&packet.FIN != 0))
		return false
	}
	if n > 0 && off+n <= min(x.acked, x.next) {
		Note(p, EventSpuriousRetransmission)
		if s.State == StateCloseWait {
			Note(p, EventCloseWaitBeforeLastAck)
			return false
		}
		Note(p, EventEstBeforeLastAck)
	}
	lost := s.lost(x, y, p)
	// Hosts drop what acknowledges bytes that were never sent. So may the capture have been late: then nothing contradicts the segment.
	dropped := lost || !s.Async && (ack > y.next || ack < 0)
	doubt := int64(0)
	if dropped {
		doubt = doubtful
	} else if x.doubtTS && s.stampOld(x.maybeTS, x, p, dir) {
		doubt = unsure
	}
	if t.Options.HasTimestamp && !lost && (off == x.next || !x.hasTS) {
		if !dropped {
			x.hasTS, x.ts, s.lastTS[dir] = true, t.Options.TSVal, p.Time.UnixNano()
		} else if ack < 0 && (!x.doubtTS || int32(t.Options.TSVal-x.maybeTS) > 0) {
			x.doubtTS, x.maybeTS = true, t.Options.TSVal
		}
	}
	if !lost {
		x.next = max(x.next, off)
		s.takeAck(x, y, t, ack)
	}
	if s.Async {
		x.acked = max(x.acked, min(off, x.next))
	}
	if n > 0 {
		a.store(s, x, off, p, doubt)
	}
	if dropped {
		return true
	}
	if t.Flags&packet.FIN != 0 {
		x.recordFIN(off + n)
	}
	s.advance(p, dir, ack)
	return true
}

// recordFIN notes a FIN at this offset of the stream. The earliest FIN counts.
func (x *side) recordFIN(offset int64) {
	if x.fin < 0 || offset < x.fin {
		x.fin = offset
	}
	x.next = max(x.next, offset+1)
}

// stampOld tells whether a segment is older than the time stamp last, and so refused (PAWS, RFC 7323 5), where both sides agreed on them. One tick back is
// within what hosts allow.
func (s *Session) stampOld(last uint32, x *side, p *packet.Packet, dir Direction) bool {
	o := &p.TCP.Options
	return s.stamps && o.HasTimestamp && x.hasTS && int32(o.TSVal-last) < -1 && p.Time.UnixNano()-s.lastTS[dir] < tsIdleMax
}

// ackFits refuses acknowledgements beyond all that may have been sent.
func (s *Session) ackFits(y *side, ack int64) bool {
	if s.Async || s.Midstream && !y.hasLimit {
		return true
	}
	upper := y.next
	if y.hasLimit {
		upper = max(upper, y.limit)
	}
	return ack <= upper+1 // a FIN may stand behind the last byte of a full window
}

// seqFits tells whether a segment touches what the receiver accepts: not beyond its window.
func (s *Session) seqFits(x *side, off, n int64) bool {
	if s.Async || !x.hasLimit {
		return true
	}
	upper := max(x.limit, x.acked+1) // one byte into a closed window is a probe
	if s.Midstream {
		upper = max(upper, x.next+1<<20)
	}
	return off+n <= upper
}

func invalidAckEvent(st State, fin bool) Event {
	switch st {
	case StateCloseWait:
		return EventCloseWaitInvalidAck
	case StateClosing:
		return EventClosingInvalidAck
	case StateLastAck:
		return EventLastAckInvalidAck
	case StateTimeWait:
		return EventTimeWaitInvalidAck
	case StateFinWait1:
		return EventFin1InvalidAck
	case StateFinWait2:
		return EventFin2InvalidAck
	}
	if fin {
		return EventFinInvalidAck
	}
	return EventEstInvalidAck
}

// outOfWindowEvent names, by state, a segment beyond what its receiver accepts.
func outOfWindowEvent(st State, fin bool) Event {
	switch st {
	case StateFinWait1:
		if fin {
			return EventFin1FinWrongSeq
		}
		return EventFin1AckWrongSeq
	case StateFinWait2:
		if fin {
			return EventFinWrongSeq
		}
		return EventFin2AckWrongSeq
	case StateCloseWait:
		if fin {
			return EventCloseWaitFinOutOfWindow
		}
		return EventCloseWaitAckOutOfWindow
	case StateClosing:
		return EventClosingAckWrongSeq
	case StateLastAck:
		return EventLastAckAckWrongSeq
	case StateTimeWait:
		return EventTimeWaitAckWrongSeq
	}
	if fin {
		return EventFinOutOfWindow
	}
	return EventEstOutOfWindow
}

// takeAck notes what x's packet says about y's bytes.
func (s *Session) takeAck(x, y *side, t *packet.TCPHeader, ack int64) {
	y.acked = max(y.acked, ack)
	if y.fin >= 0 && ack > y.fin+1 && ack <= y.next { // the receiver has taken what came behind: it has not seen that FIN
		y.fin = -1
	}
	scale := uint8(0)
	if s.scaled {
		scale = x.wscale
	}
	y.limit = max(y.limit, min(ack, y.next)+int64(t.Window)<<scale)
	y.hasLimit = true
}

func (a *Assembler) store(s *Session, x *side, off int64, p *packet.Packet, doubt int64) {
	payload := p.Payload
	end := off + int64(len(payload))
	if end <= x.next && off < x.next {
		a.stats.Retransmitted++
		if s.State > StateEstablished { // before the close it is no oddity, and the rules that count these expect none
			Note(p, EventRetransmission)
		}
	}
	x.next = max(x.next, end)
	w := &x.win
	if w.appOff && w.rawOff {
		p.InStream = true
		return
	}
	if off < 0 {
		if end <= 0 {
			return
		}
		payload, off = payload[-off:], 0
	}
	if doubt != doubtful {
		x.point(off, p)
	}
	payload = a.cutUrgent(x, off, payload)
	off = x.inStream(off)
	end = off + int64(len(payload))
	if len(payload) == 0 {
		return
	}
	if end > a.cfg.Depth && !s.deep {
		if !x.depth {
			x.depth, x.depthAt = true, a.cfg.Depth
			a.stats.DepthReached++
			Note(p, EventDepthReached)
		}
		if off >= a.cfg.Depth {
			return
		}
		payload = payload[:a.cfg.Depth-off]
	}
	what, differs := w.insert(off, payload, doubt, &a.cfg, &a.pool)
	if differs {
		a.stats.Overlaps++
		Note(p, EventOverlapDifferent)
	}
	switch what {
	case stored, nothingNew, outOfOrder:
		a.stats.Segments++
		p.InStream = true
		if what == outOfOrder {
			a.stats.OutOfOrder++
		}
	case noMemory:
		a.stats.DroppedMemory++
		Note(p, EventNoSegment)
	case tooMany:
		a.stats.DroppedOrder++
		Note(p, EventNoSegment)
	}
}

// advance follows FINs and their acknowledgements.
func (s *Session) advance(p *packet.Packet, dir Direction, ack int64) {
	fin := p.TCP.Flags&packet.FIN != 0
	y := &s.side[dir.Other()]
	ackedFin := y.fin >= 0 && ack > y.fin
	switch s.State {
	case StateEstablished:
		if fin && dir == packet.ToServer {
			s.State = StateCloseWait
		} else if fin {
			s.State = StateFinWait1
		}
	case StateCloseWait:
		if fin && dir == packet.ToClient {
			s.State = StateLastAck
		}
	case StateFinWait1:
		switch {
		case fin && dir == packet.ToServer && ackedFin:
			s.State = StateTimeWait
		case fin && dir == packet.ToServer:
			s.State = StateClosing
		case dir == packet.ToServer && ackedFin:
			s.State = StateFinWait2
		}
	case StateFinWait2:
		if fin && dir == packet.ToServer {
			s.State = StateTimeWait
		}
	case StateClosing:
		if dir == packet.ToServer && ackedFin {
			s.State = StateTimeWait
		}
	case StateLastAck:
		if dir == packet.ToServer && ackedFin {
			s.State = StateClosed
		}
	case StateTimeWait:
		if dir == packet.ToClient && ackedFin {
			s.State = StateClosed
		}
	}
}
