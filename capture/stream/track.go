package stream

import (
	"time"

	"fengsui/capture/packet"
)

// Packet processes one TCP packet of the session. dir is its direction; ToServer means that the client sent it. Packet
// reports whether the packet fits the session, and uses the payload only if it does.
//
// A packet that cannot start a session, neither as a SYN nor by a mid-stream pick-up, leaves the session in StateNone.
// The call invalidates the slices that Ready and Raw returned earlier.
func (a *Assembler) Packet(s *Session, p *packet.Packet, dir Direction) bool {
	a.pool.recycle()
	ok := a.step(s, p, dir)
	if !ok && s.State != StateNone {
		a.stats.Rejected++
	}
	return ok
}

// step advances the session's state machine by one packet, and reports whether the packet fits the session. It calls
// Note to record each anomaly on the packet.
func (a *Assembler) step(s *Session, p *packet.Packet, dir Direction) bool {
	flags := p.TCP.Flags
	if flags&packet.ACK == 0 && p.TCP.Ack != 0 {
		Note(p, EventPacketBrokenAck)
	}
	if flags&(packet.SYN|packet.FIN) == packet.SYN|packet.FIN {
		Note(p, EventFinSyn)
	}
	// tentative marks a guessed session, one that is followed although part of its handshake was not captured. A later
	// packet may correct the guess.
	if s.tentative {
		if fits, handled := a.reviseGuess(s, p, dir); handled {
			return fits
		}
	}
	switch s.State {
	case StateNone:
		return a.handleFirstPacket(s, p, dir)
	case StateSynSent, StateSynRecv:
		return a.handshake(s, p, dir)
	case StateClosed:
		// a client may retry after a RST, so a SYN is an anomaly only after an orderly close
		if flags&packet.SYN != 0 && !s.Reset {
			Note(p, EventShutdownSynResend)
		}
		// After a RST, any packet other than another RST or a new SYN may show that the session is still alive.
		isBareSyn := flags&(packet.SYN|packet.ACK) == packet.SYN
		if s.Reset && flags&packet.RST == 0 && !isBareSyn {
			return a.resumeAfterReset(s, p, dir)
		}
		return flags&packet.SYN == 0 && a.handleLateAck(s, p, dir)
	}
	switch {
	case flags&packet.RST != 0:
		return a.handleReset(s, p, dir)
	case flags&packet.SYN != 0:
		s.noteLateSyn(p, dir)
		// Remember a new SYN from the client. It starts another session if the server answers it; see Renewal.
		isNewClientSyn := flags&packet.ACK == 0 && dir == packet.ToServer && p.TCP.Seq != s.side[dir].isn
		if isNewClientSyn && !s.isLikelyDropped(&s.side[dir], &s.side[dir.Other()], p) {
			s.pendingSyn = synParamsOf(p)
		}
		return false
	}
	return a.handleData(s, p, dir)
}

// Renewal reports whether a packet starts a new session on the same addresses and ports. If the new session's SYN
// arrived earlier, Renewal also returns the parameters of that SYN as an Opening.
func (s *Session) Renewal(p *packet.Packet, dir Direction) (Opening, bool) {
	if s.tentative && p.TCP.Flags&(packet.SYN|packet.RST|packet.FIN) == packet.SYN {
		if o, refuted := s.refutesGuess(p, dir); refuted {
			return o, true
		}
	}
	// The states from StateTimeWait on are those in which the client has sent a FIN, or the session is closed.
	ended := s.State >= StateTimeWait
	client := &s.side[packet.ToServer]
	server := &s.side[packet.ToClient]
	switch f := p.TCP.Flags; {
	case f&packet.SYN == 0 || f&(packet.RST|packet.FIN) != 0:
		return Opening{}, false
	case f&packet.ACK != 0: // a SYN/ACK renews the session if it answers the pending SYN and is no retransmission
		answersPendingSyn := s.pendingSyn.seen && dir == packet.ToClient && p.TCP.Ack == s.pendingSyn.seq+1
		return s.pendingSyn, answersPendingSyn && p.TCP.Seq != server.isn
	case dir == packet.ToClient:
		return Opening{}, ended
	}
	// This is a SYN from the client. With a new sequence number, it renews an ended session. With the old sequence
	// number, it is normally a retransmission, and renews the session only if that was established and is finished.
	//
	// In StateCloseWait and StateClosing the session is still closing, so it does not count as finished. After a RST,
	// it counts if it was established before the RST.
	wasEstablished := s.State != StateCloseWait && s.State != StateClosing
	if s.Reset {
		wasEstablished = s.stateBeforeReset >= StateEstablished
	}
	return Opening{}, ended && (p.TCP.Seq != client.isn || wasEstablished)
}

// Open begins a session with the SYN whose parameters are in o. It does nothing if o is the zero value.
func (a *Assembler) Open(s *Session, o Opening) {
	if !o.seen {
		return
	}
	s.State = StateSynSent
	s.side[packet.ToServer].start(o)
	// signed means that the SYN carries a TCP signature option, such as TCP MD5.
	s.signed = o.signed
}

// handleFirstPacket handles the first packet of a session. A SYN starts the handshake. Other packets start a session
// only if the configuration allows it: Midstream picks up sessions whose handshake was missed, AsyncOneway allows
// sessions of which only one direction is captured, and Repairs enables guesses for particular capture problems.
// Repairs.Midstream and Repairs.OneSided cover the same two situations, but mark the session as tentative.
func (a *Assembler) handleFirstPacket(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	sender, receiver := &s.side[dir], &s.side[dir.Other()]
	switch {
	case a.StartsMidstream(s, p):
		// Repairs.Midstream applies to this data packet. Mark the session as guessed, and pick it up below the switch.
		// Async means that only one direction is captured, and seenDir is that direction.
		s.tentative = true
		s.seenDir = dir
		s.Async = a.cfg.Repairs.OneSided
	case t.Flags&packet.RST != 0:
		Note(p, EventRSTNoSession)
		return false
	case t.Flags&packet.FIN != 0 && !a.cfg.Midstream:
		Note(p, EventFinNoSession)
		return false
	case t.Flags&(packet.SYN|packet.ACK) == packet.SYN:
		a.Open(s, synParamsOf(p))
		a.storeSynPayload(s, sender, p)
		return true
	case t.Flags&packet.SYN != 0: // SYN/ACK without its SYN
		if !a.cfg.Midstream && !a.cfg.AsyncOneway {
			if !a.cfg.Repairs.SynAckFirst && !a.cfg.Repairs.OneSided {
				return false
			}
			s.tentative = true
			s.synAckFirst = true
			s.scaleOffered = t.Options.HasWScale // needed to settle window scaling if the SYN is captured later
		}
		s.State = StateSynRecv
		s.Midstream = true
		a.stats.Midstream++
		s.timestamps = t.Options.HasTimestamp
		s.signed = t.Options.Signed
		sender.start(synParamsOf(p))
		receiver.setMidstreamISN(t.Ack - 1)
		receiver.setWindow(t.Ack, t.Window, 0)
		// The client's scale is unknown. Assume the largest, so that none of its windows looks too small.
		s.scaled = true
		receiver.wscale = maxWindowScale
		return true
	case t.Flags&packet.ACK == 0 || !a.cfg.Midstream:
		return false
	}
	// The packet is not part of a handshake, so the session is picked up in mid-stream.
	s.State = StateEstablished
	s.Midstream = true
	a.stats.Midstream++
	// Treat this packet's position as the start of both streams. Data begins one after the initial sequence number. The
	// window scales are unknown, so assume the largest.
	sender.setMidstreamISN(t.Seq - 1)
	receiver.setMidstreamISN(t.Ack - 1)
	s.scaled = true
	s.timestamps = t.Options.HasTimestamp
	s.signed = t.Options.Signed
	sender.wscale = maxWindowScale
	receiver.wscale = maxWindowScale
	return a.handleData(s, p, dir)
}

// start initializes a side, the state of one endpoint's data, from the parameters of its SYN or SYN/ACK. o.badIPHeader
// means that the packet has an IP header that hosts should drop. If even the SYN has such a header, later packets with
// one are not treated as dropped.
func (s *side) start(o Opening) {
	s.isn = o.seq
	s.hasISN = true
	s.ttl = max(s.ttl, o.ttl)
	s.ignoreBadIPHeaders = o.badIPHeader
	s.next = 0
	s.acked = 0
	s.wscale = o.wscale
	s.hasTS = o.hasTS
	s.ts = o.ts
}

// setMidstreamISN sets the initial sequence number of a side that was picked up in mid-stream.
func (s *side) setMidstreamISN(isn uint32) {
	s.isn = isn
	s.hasISN = true
}

// setWindow records how far the other side allows s to send. s.offset converts a sequence number to an offset in the
// stream.
func (s *side) setWindow(ack uint32, window uint16, scale uint8) {
	s.limit = max(s.limit, s.offset(ack)+int64(window)<<scale)
	s.hasLimit = true
}

// storeSynPayload stores the data of a SYN until the SYN/ACK shows whether the server accepted it.
func (a *Assembler) storeSynPayload(s *Session, client *side, p *packet.Packet) {
	s.synData = 0
	// client.win is the client's reassembly buffer. Rewind its start, the offsets up to which the parser and pattern
	// matching have read, and frozenBelow, below which bytes have been handed out and must not change.
	client.win.base = 0
	client.win.parserOffset = 0
	client.win.rawOffset = 0
	client.win.frozenBelow = 0
	if len(p.Payload) == 0 {
		return
	}
	// Store the payload at offset 0. The second 0 is the rank of an ordinary segment, as opposed to one that the
	// receiver has probably dropped.
	if result, _ := client.win.insert(0, p.Payload, 0, &a.cfg, &a.pool); result == stored {
		s.synData = int64(len(p.Payload))
		client.next = s.synData
		// Without Fast Open, servers seldom accept the data of a SYN. It is then inspected as a single packet, and not
		// as part of the stream.
		p.InStream = p.TCP.Options.FastOpen
	}
}

// dropSynPayload forgets data of the SYN that the server did not take.
func (a *Assembler) dropSynPayload(s *Session) {
	client := &s.side[packet.ToServer]
	if s.synData == 0 {
		return
	}
	// Empty the reassembly buffer. head is the index of its first byte in data, and suspect lists the ranges that came
	// from segments which the receiver has probably dropped.
	w := &client.win
	a.pool.put(w.data)
	w.data = nil
	w.head = 0
	w.base = 0
	w.suspect = w.suspect[:0]
	client.next = 0
	s.synData = 0
}

// isResetValid reports whether a host would accept the sequence and acknowledgement numbers of a RST. Before the
// handshake is complete, the RST must answer the SYN (RFC 9293 3.10.7.3). Afterwards its sequence number must be
// exactly the one that the receiver expects, or hosts send a challenge ACK instead of closing (RFC 5961 3).
func (s *Session) isResetValid(sender, receiver *side, t *packet.TCPHeader) bool {
	// The RST's sender has sent no SYN yet, so the RST must acknowledge the receiver's SYN.
	if !sender.hasISN {
		off := receiver.offset(t.Ack)
		return t.Flags&packet.ACK != 0 && off >= 0 && off <= receiver.next
	}
	// Only one direction is captured, so the expected sequence number is not known.
	if s.Async {
		return true
	}
	off := sender.offset(t.Seq)
	if t.Seq == 0 && t.Flags&packet.ACK != 0 { // some hosts send 0; the ACK proves that they know the session
		ack := receiver.offset(t.Ack)
		return ack >= min(receiver.acked, receiver.next) && ack <= receiver.next
	}
	// sender.next is the offset after the highest byte seen, and sender.acked is the offset that the receiver has
	// acknowledged. sender.fin is the offset of the FIN, or -1.
	atLastAck := off == min(sender.acked, sender.next)
	afterFIN := sender.fin >= 0 && off == sender.fin+1
	return off == sender.next || atLastAck || afterFIN
}

func (a *Assembler) handleReset(s *Session, p *packet.Packet, dir Direction) bool {
	sender, receiver := &s.side[dir], &s.side[dir.Other()]
	if !s.isResetValid(sender, receiver, &p.TCP) {
		Note(p, EventRSTInvalid)
		return false
	}
	if s.isLikelyDropped(sender, receiver, p) {
		Note(p, EventRSTInject)
		return false
	}
	if p.TCP.Flags&packet.ACK != 0 && receiver.hasISN {
		receiver.acked = max(receiver.acked, min(receiver.offset(p.TCP.Ack), receiver.next))
	}
	s.stateBeforeReset = s.State
	s.resetBy = dir
	s.State = StateClosed
	s.Reset = true
	return true
}

// resumeAfterReset handles a packet after a RST. If the supposed sender of the RST continues, or the handshake does,
// the RST was injected and the session resumes. Until then, data from the other side is stored.
func (a *Assembler) resumeAfterReset(s *Session, p *packet.Packet, dir Direction) bool {
	s.State = s.stateBeforeReset
	s.Reset = false
	var ok, alive bool
	if s.stateBeforeReset < StateEstablished {
		ok = a.handshake(s, p, dir)
		alive = ok
	} else {
		ok = p.TCP.Flags&packet.SYN == 0 && a.handleData(s, p, dir)
		alive = ok && dir == s.resetBy
	}
	if !alive {
		s.State = StateClosed
		s.Reset = true
		return ok
	}
	Note(p, EventRSTInject)
	return true
}

// handleLateAck handles ACKs that come after the session has closed.
func (a *Assembler) handleLateAck(s *Session, p *packet.Packet, dir Direction) bool {
	receiver := &s.side[dir.Other()]
	if p.TCP.Flags&packet.ACK != 0 && receiver.hasISN {
		// The ACK may be one beyond the data, because a FIN takes a sequence number.
		if ack := receiver.offset(p.TCP.Ack); ack > receiver.acked && ack <= receiver.next+1 {
			receiver.acked = ack
		}
	}
	return len(p.Payload) == 0
}

// tsIdleMax is how long a recorded timestamp stays valid (RFC 7323 5.5).
const tsIdleMax = int64(24 * 24 * time.Hour)
