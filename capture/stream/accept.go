package stream

import "fengsui/capture/packet"

// handleData handles a packet after the handshake. It validates the packet as the receiver would, applies the
// acknowledgement, stores the payload and tracks FINs. It returns false if it rejects the packet. Anomalies are
// recorded on the packet with Note.
//
// Offsets count from a side's first byte after the SYN. For each side, next is the offset after the highest byte that
// it has sent, acked is the offset up to which its bytes are acknowledged, and limit is the end of the window in which
// it may send. fin is the offset of its FIN, or -1. s.Async means that only one direction is captured.
//
// A segment that the receiver may have dropped is still stored, but with a rank that lets a better copy of the same
// bytes replace it. rankLikelyDropped means probably dropped. rankMaybeDropped means that only some hosts would accept
// it.
func (a *Assembler) handleData(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	sender, receiver := &s.side[dir], &s.side[dir.Other()]
	if t.Flags&packet.ACK == 0 {
		return false
	}
	// A side that has not been seen yet takes its initial sequence number from this packet.
	if !sender.hasISN {
		sender.setMidstreamISN(t.Seq - 1)
	}
	if !receiver.hasISN {
		receiver.setMidstreamISN(t.Ack - 1)
	}
	if s.isTimestampOld(sender.ts, sender, p, dir) {
		Note(p, EventInvalidTimestamp)
		return false
	}
	off := sender.offset(t.Seq)
	ack := receiver.offset(t.Ack)
	if !s.isAckValid(receiver, ack) {
		Note(p, EventPacketInvalidAck)
		Note(p, invalidAckEvent(s.State, t.Flags&packet.FIN != 0))
		return false
	}
	n := int64(len(p.Payload))
	if !s.isSeqInWindow(sender, off, n) {
		Note(p, outOfWindowEvent(s.State, t.Flags&packet.FIN != 0))
		return false
	}
	// The segment repeats bytes that are already acknowledged.
	if n > 0 && off+n <= min(sender.acked, sender.next) {
		Note(p, EventSpuriousRetransmission)
		if s.State == StateCloseWait {
			Note(p, EventCloseWaitBeforeLastAck)
			return false
		}
		Note(p, EventEstBeforeLastAck)
	}
	// The IP or TCP header may show that the packet never reached the receiver, or was dropped there. An insertion
	// attack uses such packets to mislead a monitor.
	droppedForHeaders := s.isLikelyDropped(sender, receiver, p)
	// Hosts also drop a segment whose acknowledgement is out of range: either beyond the bytes that were sent, or too
	// old, which a negative offset shows. But the capture may simply not have seen the acknowledged bytes yet, so such
	// an acknowledgement is still applied below.
	ackOutOfRange := !s.Async && (ack > receiver.next || ack < 0)
	presumedDropped := droppedForHeaders || ackOutOfRange
	doubtRank := int64(0)
	if presumedDropped {
		doubtRank = rankLikelyDropped
	} else if sender.hasUnsureTS && s.isTimestampOld(sender.unsureTS, sender, p, dir) {
		doubtRank = rankMaybeDropped
	}
	// Record the sender's first timestamp, and that of every in-order segment.
	if t.Options.HasTimestamp && !droppedForHeaders && (off == sender.next || !sender.hasTS) {
		ackTooOld := ack < 0
		if !presumedDropped {
			sender.hasTS = true
			sender.ts = t.Options.TSVal
			s.lastTS[dir] = p.Time.UnixNano()
		} else if ackTooOld && (!sender.hasUnsureTS || int32(t.Options.TSVal-sender.unsureTS) > 0) {
			// Only some hosts record the timestamp before they drop such a segment, so keep the newest one separately
			// in unsureTS. Those hosts then reject segments with an older timestamp, which get rankMaybeDropped above.
			sender.hasUnsureTS = true
			sender.unsureTS = t.Options.TSVal
		}
	}
	if !droppedForHeaders {
		sender.next = max(sender.next, off)
		s.applyAck(sender, receiver, t, ack)
	}
	if s.Async {
		// The receiver's acknowledgements are not captured, so assume that the bytes before this segment have arrived.
		sender.acked = max(sender.acked, min(off, sender.next))
	}
	if n > 0 {
		a.store(s, sender, off, p, doubtRank)
	}
	if presumedDropped {
		return true
	}
	if t.Flags&packet.FIN != 0 {
		sender.recordFIN(off + n)
	}
	s.advanceCloseState(p, dir, ack)
	return true
}

// recordFIN notes a FIN at this offset of the stream. The earliest FIN counts.
func (s *side) recordFIN(offset int64) {
	if s.fin < 0 || offset < s.fin {
		s.fin = offset
	}
	s.next = max(s.next, offset+1)
}

// isTimestampOld reports whether a segment's timestamp is older than last, so that PAWS rejects it (RFC 7323 5). It
// applies only if both sides negotiated timestamps. Hosts tolerate one tick back. A recorded timestamp expires after
// tsIdleMax.
func (s *Session) isTimestampOld(last uint32, sender *side, p *packet.Packet, dir Direction) bool {
	o := &p.TCP.Options
	return s.timestamps && o.HasTimestamp && sender.hasTS && int32(o.TSVal-last) < -1 &&
		p.Time.UnixNano()-s.lastTS[dir] < tsIdleMax
}

// isAckValid reports whether ack is within the data that may have been sent.
func (s *Session) isAckValid(receiver *side, ack int64) bool {
	windowUnknown := s.Midstream && !receiver.hasLimit
	if s.Async || windowUnknown {
		return true
	}
	upper := receiver.next
	if receiver.hasLimit {
		upper = max(upper, receiver.limit)
	}
	return ack <= upper+1 // a FIN may follow the last byte of a full window
}

// isSeqInWindow reports whether a segment ends within the receiver's window.
func (s *Session) isSeqInWindow(sender *side, off, n int64) bool {
	if s.Async || !sender.hasLimit {
		return true
	}
	upper := max(sender.limit, sender.acked+1) // one byte into a closed window is a probe
	if s.Midstream {
		const midstreamWindow = 1 << 20 // without the handshake, the real window is not known
		upper = max(upper, sender.next+midstreamWindow)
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

// outOfWindowEvent returns the event for a segment beyond the receiver's window in the given state.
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

// applyAck records the acknowledgement and window that the sender's packet announces for the receiver's bytes.
func (s *Session) applyAck(sender, receiver *side, t *packet.TCPHeader, ack int64) {
	receiver.acked = max(receiver.acked, ack)
	// If bytes after a recorded FIN are acknowledged, that FIN never arrived, so forget it.
	if receiver.fin >= 0 && ack > receiver.fin+1 && ack <= receiver.next {
		receiver.fin = -1
	}
	scale := uint8(0)
	if s.scaled {
		scale = sender.wscale
	}
	receiver.limit = max(receiver.limit, min(ack, receiver.next)+int64(t.Window)<<scale)
	receiver.hasLimit = true
}

// store adds p's payload to the sender's stream at sequence offset off, up to the depth limit. doubtRank is zero, or
// rankMaybeDropped or rankLikelyDropped if the receiver may have dropped the segment, so that another copy can replace
// it.
func (a *Assembler) store(s *Session, sender *side, off int64, p *packet.Packet, doubtRank int64) {
	payload := p.Payload
	end := off + int64(len(payload))
	if end <= sender.next && off < sender.next {
		a.stats.Retransmitted++
		// Retransmissions are normal on an established connection, and the rules that count this event do not expect it
		// there. Report it only once the connection is closing.
		if s.State > StateEstablished {
			Note(p, EventRetransmission)
		}
	}
	sender.next = max(sender.next, end)
	buffer := &sender.win
	// Neither a protocol parser nor pattern matching on the raw stream needs more bytes, so they are not stored.
	// InStream is set anyway, so that stream rules do not inspect the packet's payload by itself instead.
	if buffer.parserStopped && buffer.rawStopped {
		p.InStream = true
		return
	}
	// Cut off the bytes that lie before the start of the stream.
	if off < 0 {
		if end <= 0 {
			return
		}
		payload = payload[-off:]
		off = 0
	}
	if doubtRank != rankLikelyDropped {
		sender.setUrgentPointer(off, p)
	}
	// The application's stream excludes TCP urgent bytes. From here on, off and end are offsets in that stream.
	payload = a.stripUrgentBytes(sender, off, payload)
	off = sender.streamOffset(off)
	end = off + int64(len(payload))
	if len(payload) == 0 {
		return
	}
	if end > a.cfg.Depth && !s.noDepthLimit {
		if !sender.depthReached {
			sender.depthReached = true
			sender.depthAt = a.cfg.Depth
			a.stats.DepthReached++
			Note(p, EventDepthReached)
		}
		if off >= a.cfg.Depth {
			return
		}
		payload = payload[:a.cfg.Depth-off]
	}
	result, differs := buffer.insert(off, payload, doubtRank, &a.cfg, &a.pool)
	if differs {
		a.stats.Overlaps++
		Note(p, EventOverlapDifferent)
	}
	switch result {
	case stored, nothingNew, outOfOrder:
		a.stats.Segments++
		p.InStream = true
		if result == outOfOrder {
			a.stats.OutOfOrder++
		}
	case noMemory:
		a.stats.DroppedMemory++
		Note(p, EventNoSegment)
	case tooManySegments:
		a.stats.DroppedOrder++
		Note(p, EventNoSegment)
	}
}

// advanceCloseState updates the session's state for FINs and their acknowledgements. The states are named from the
// server's point of view: a first FIN from the client leads to CLOSE-WAIT, and one from the server to FIN-WAIT-1.
func (s *Session) advanceCloseState(p *packet.Packet, dir Direction, ack int64) {
	fin := p.TCP.Flags&packet.FIN != 0
	receiver := &s.side[dir.Other()]
	ackedFin := receiver.fin >= 0 && ack > receiver.fin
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
