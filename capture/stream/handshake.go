package stream

import "fengsui/capture/packet"

// handshake handles a packet before the session is established, and reports whether the packet is valid for the
// session.
//
// Throughout this file, Note records an anomaly on the packet, and "4WHS" in an event's name refers to the four-way
// handshake of a simultaneous open. For each side of a session, isn is the initial sequence number, and hasISN means
// that the isn has been seen. A side's offset method converts a sequence number to a stream offset, where 0 is the
// first byte after the SYN. next is the offset after the last byte that the side has sent.
func (a *Assembler) handshake(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	switch {
	case s.State == StateSynSent && dir == packet.ToClient && t.Flags&packet.SYN == 0 && s.hasInvalidEcho(t):
		Note(p, EventInvalidTimestamp)
		return false
	case t.Flags&packet.RST != 0:
		return a.handleReset(s, p, dir)
	case t.Flags&packet.FIN != 0 && t.Flags&packet.SYN != 0:
		return false
	case t.Flags&(packet.SYN|packet.ACK) == packet.SYN:
		return a.handleRepeatedSyn(s, p, dir)
	case t.Flags&packet.SYN != 0:
		return a.handleSynAck(s, p, dir)
	case t.Flags&packet.ACK == 0:
		return false
	}
	if s.State == StateSynSent {
		return a.handleMissingSynAck(s, p, dir)
	}
	return a.finishHandshake(s, p, dir)
}

// echoTicksMax is how far a client's timestamp may advance while it repeats its SYN: 17 minutes at the usual 1000 Hz.
const echoTicksMax = 1 << 20

// hasInvalidEcho reports whether a reply to the SYN echoes a timestamp that the client has not sent. The client drops
// such a reply, even a RST.
func (s *Session) hasInvalidEcho(t *packet.TCPHeader) bool {
	client := &s.side[packet.ToServer]
	options := &t.Options
	// A repeated SYN has a later timestamp than client.ts, so the echo may be ahead of it by up to echoTicksMax.
	return options.HasTimestamp && options.TSEcr != 0 && (!client.hasTS || options.TSEcr-client.ts > echoTicksMax)
}

// handleRepeatedSyn handles a second SYN before the handshake is complete.
func (a *Assembler) handleRepeatedSyn(s *Session, p *packet.Packet, dir Direction) bool {
	sender := &s.side[dir]
	if dir == packet.ToClient {
		if s.State == StateSynSent && !sender.hasISN { // simultaneous open
			Note(p, EventSyn4WHS)
			sender.start(synParamsOf(p))
			return true
		}
		Note(p, EventSynToClient)
		return false
	}
	if p.TCP.Seq == sender.isn {
		return true
	}
	Note(p, EventSynResendDiffSeq)
	if len(s.syns) < synsMax {
		s.syns = append(s.syns, synParamsOf(p))
	}
	return true
}

// synsMax is how many SYNs, and SYN/ACKs, with different numbers are remembered.
const synsMax = 8

// maxWindowScale is the largest valid window scale (RFC 7323). It is assumed for a side whose SYN was not seen.
const maxWindowScale = 14

// selectSyn finds the SYN that a SYN/ACK acknowledges, among the current one and the alternatives in s.syns. It makes
// that SYN the current one, and reports whether it found a match.
func (a *Assembler) selectSyn(s *Session, t *packet.TCPHeader) bool {
	client := &s.side[packet.ToServer]
	// The server may acknowledge only the SYN, or also the synData bytes of data that the SYN carried.
	if firstSeq := client.isn + 1; t.Ack == firstSeq || t.Ack == firstSeq+uint32(s.synData) {
		return true
	}
	for i, syn := range s.syns {
		if t.Ack != syn.seq+1 {
			continue
		}
		a.dropSynPayload(s)
		s.syns[i] = client.currentSynParams()
		client.start(syn)
		return true
	}
	return false
}

// handleSynAck handles SYN/ACKs, the first and repeated ones.
func (a *Assembler) handleSynAck(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	sender, receiver := &s.side[dir], &s.side[dir.Other()]
	if dir == packet.ToServer {
		if s.State == StateSynSent && sender.hasISN && receiver.hasISN { // the fourth packet of a simultaneous open
			return s.checkSimultaneousSynAck(p, sender, receiver)
		}
		if s.State == StateSynSent {
			Note(p, EventSynAckWrongDir)
		} else {
			Note(p, EventSynAckToServer)
		}
		return false
	}
	previousFirstSeq := receiver.isn + 1
	if !a.selectSyn(s, t) {
		Note(p, EventSynAckWrongAck)
		return false
	}
	firstSeq := receiver.isn + 1
	// This SYN/ACK differs from an earlier one. Remember each of them until the client's ACK shows which one the client
	// has accepted. An Opening holds the sequence number and the options of a SYN or SYN/ACK.
	if s.State == StateSynRecv && (sender.isn != t.Seq || firstSeq != previousFirstSeq) {
		Note(p, EventSynAckResendDiffSeq)
		// The first SYN/ACK is not in the list yet, so add it too.
		if len(s.altSynAcks) == 0 {
			s.altSynAcks = append(s.altSynAcks, synAck{Opening: sender.currentSynParams(), ack: previousFirstSeq})
		}
		if len(s.altSynAcks) >= synsMax {
			Note(p, EventSynAckFlood)
			return false
		}
		s.altSynAcks = append(s.altSynAcks, synAck{Opening: synParamsOf(p), ack: firstSeq, window: t.Window})
		return true
	}
	if s.State == StateSynRecv {
		return true // a retransmission
	}
	s.State = StateSynRecv
	// The SYN carried data (TCP Fast Open), but the server has not acknowledged that data.
	if t.Ack == firstSeq && s.synData > 0 {
		Note(p, EventSynAckTFOIgnored)
		a.dropSynPayload(s)
	}
	s.TFO = s.synData > 0
	clientScale := receiver.wscale
	sender.start(synParamsOf(p))
	// Windows are scaled only if the server offers scaling and the client's scale is valid.
	s.scaled = t.Options.HasWScale && clientScale <= maxWindowScale
	if !t.Options.HasWScale {
		sender.wscale = 0
		receiver.wscale = 0
	}
	s.timestamps = sender.hasTS && receiver.hasTS
	receiver.acked = max(receiver.acked, receiver.offset(t.Ack))
	receiver.setWindow(t.Ack, t.Window, 0) // windows of SYN segments are never scaled
	return true
}

// checkSimultaneousSynAck checks the client's SYN/ACK of a simultaneous open.
func (s *Session) checkSimultaneousSynAck(p *packet.Packet, client, server *side) bool {
	switch {
	case p.TCP.Ack != server.isn+1:
		Note(p, EventSynAck4WHSWrongAck)
	case p.TCP.Seq != client.isn:
		Note(p, EventSynAck4WHSWrongSyn)
	default:
		return true
	}
	return false
}

// finishSimultaneousOpen ends a simultaneous open: the server's ACK of the client's SYN/ACK.
func (a *Assembler) finishSimultaneousOpen(s *Session, p *packet.Packet, server, client *side, dir Direction) bool {
	ack := client.offset(p.TCP.Ack)
	switch {
	case server.offset(p.TCP.Seq) != 0:
		Note(p, Event4WHSWrongSeq)
		return false
	case ack < 0 || ack > client.next:
		Note(p, Event4WHSInvalidAck)
		return false
	}
	s.State = StateEstablished
	return a.handleData(s, p, dir)
}

// handleMissingSynAck handles data or an ACK while only the client's SYN is known. The capture may have lost the
// SYN/ACK, or may see only one direction.
//
// A session has Async set while its packets are followed in only one direction. It is then called one-sided.
// cfg.AsyncOneway always allows such sessions.
//
// cfg.Repairs allows them only as a guess, which later packets may correct: Repairs.OneSided if only one direction is
// captured, and Repairs.Midstream if the handshake is missing. Such a session has tentative set, and seenDir is the
// direction that has been seen.
func (a *Assembler) handleMissingSynAck(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	sender, receiver := &s.side[dir], &s.side[dir.Other()]
	if dir == packet.ToClient && sender.hasISN && receiver.hasISN {
		return a.finishSimultaneousOpen(s, p, sender, receiver, dir)
	}
	if dir != packet.ToServer {
		// The packet comes from the server. If it acknowledges bytes that the client has sent, the capture must have
		// lost the SYN/ACK. Repairs.Midstream then allows a guessed session to start here. The session is one-sided
		// until the client's next packet.
		//
		// If one-sided sessions are allowed anyway, this packet is ignored, and the client's packets start the session.
		ack := receiver.offset(t.Ack)
		allowsOneSided := a.cfg.Repairs.OneSided || a.cfg.AsyncOneway
		acksSentBytes := ack >= 0 && ack <= receiver.next
		if !a.cfg.Repairs.Midstream || allowsOneSided || !acksSentBytes {
			return false
		}
		s.State = StateEstablished
		s.Async = true
		s.tentative = true
		s.seenDir = dir
		s.scaled = true
		sender.wscale = maxWindowScale
		return a.handleData(s, p, dir)
	}
	off := sender.offset(t.Seq)
	isFirstData := off == 0 || off == s.synData
	// The client is sending although no SYN/ACK was seen. If the configuration allows it, this packet starts a
	// one-sided session. Otherwise its data is only stored.
	guessOneSided := a.cfg.Repairs.OneSided && isFirstData && !receiver.hasISN
	if !a.cfg.AsyncOneway && !guessOneSided {
		a.storeEarlyData(s, sender, p)
		return false
	}
	if !isFirstData {
		Note(p, EventAsyncWrongSeq)
		return false
	}
	s.State = StateEstablished
	s.Async = true
	// Infer the server's initial sequence number from the client's acknowledgement.
	receiver.setMidstreamISN(t.Ack - 1)
	s.scaled = sender.wscale > 0
	if !a.cfg.AsyncOneway {
		s.tentative = true
		s.seenDir = dir
		// The server's scale is unknown, so assume the largest in case the server appears.
		s.scaled = true
		receiver.wscale = maxWindowScale
	}
	return a.handleData(s, p, dir)
}

// storeEarlyData stores data that was captured before the SYN/ACK. The server's acknowledgement will show whether it
// was received.
func (a *Assembler) storeEarlyData(s *Session, sender *side, p *packet.Packet) {
	off := sender.offset(p.TCP.Seq)
	fitsWindow := off >= 0 && off+int64(len(p.Payload)) <= int64(p.TCP.Window)
	if len(p.Payload) > 0 && fitsWindow {
		// With rankLikelyDropped, these bytes lose to any overlapping segment of a better rank. InStream would mean
		// that pattern matching sees the payload in the TCP stream, so it is cleared again.
		a.store(s, sender, off, p, rankLikelyDropped)
		p.InStream = false // not yet part of any session
	}
}

// finishHandshake handles the packet after the SYN/ACK: the client's ACK or, if that was lost, the server's first data.
func (a *Assembler) finishHandshake(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	sender, receiver := &s.side[dir], &s.side[dir.Other()]
	if dir == packet.ToClient {
		// If the server sends its first data or acknowledges new data, it has received the client's ACK, which the
		// capture must have lost. The ACK is not required either if the session was picked up without its full
		// handshake (s.Midstream), or if one-sided sessions are allowed.
		atFirstByte := sender.offset(t.Seq) == 0
		acksNewData := receiver.offset(t.Ack) > max(receiver.acked, 0)
		ackLost := atFirstByte && (len(p.Payload) > 0 || acksNewData)
		if s.Midstream || a.cfg.AsyncOneway || ackLost {
			// The client's direction counts as unseen if the session was picked up without its full handshake, or if no
			// receive window is known for the client's data (hasLimit).
			s.Async = s.Midstream || !receiver.hasLimit
			s.State = StateEstablished
			return a.handleData(s, p, dir)
		}
		if sender.offset(t.Seq) < 0 { // keep-alive or repeated
			return true
		}
		Note(p, EventAckWrongDir)
		return false
	}
	if len(s.altSynAcks) > 0 {
		a.selectSynAck(s, t)
	}
	// The client's numbers can be checked only if the whole handshake was seen. limit is the offset up to which the
	// server's window allows the client to send.
	if !s.Midstream {
		seq := sender.offset(t.Seq)
		ack := receiver.offset(t.Ack)
		if seq < 0 || seq > max(sender.limit, sender.next) {
			Note(p, EventWrongSeqWrongAck)
			return false
		}
		if ack < 0 || ack > receiver.next {
			Note(p, EventRightSeqWrongAck)
			return false
		}
	}
	s.State = StateEstablished
	return a.handleData(s, p, dir)
}

// selectSynAck picks the SYN/ACK that the client answered.
func (a *Assembler) selectSynAck(s *Session, t *packet.TCPHeader) {
	for i := range s.altSynAcks {
		candidate := &s.altSynAcks[i]
		if candidate.seq+1 != t.Ack || candidate.ack != t.Seq {
			continue
		}
		// If this SYN/ACK answers a SYN other than the current one, switch to that SYN. selectSyn reads only the Ack
		// field of the header.
		if client := &s.side[packet.ToServer]; client.isn+1 != candidate.ack {
			a.selectSyn(s, &packet.TCPHeader{Ack: candidate.ack})
		}
		s.side[packet.ToClient].start(candidate.Opening)
		break
	}
	s.altSynAcks = s.altSynAcks[:0]
}

// noteLateSyn records the event for a SYN or SYN/ACK that arrives after the handshake.
func (s *Session) noteLateSyn(p *packet.Packet, dir Direction) {
	sender := &s.side[dir]
	isSynAck := p.TCP.Flags&packet.ACK != 0
	switch {
	case !isSynAck && dir == packet.ToClient:
		Note(p, EventEstSynToClient)
	case !isSynAck && p.TCP.Seq == sender.isn:
		Note(p, EventEstSynResend)
	case !isSynAck:
		Note(p, EventEstSynResendDiffSeq)
	case dir == packet.ToServer:
		Note(p, EventEstSynAckToServer)
	case p.TCP.Seq != sender.isn:
		Note(p, EventEstSynAckResendDiffSeq)
	default:
		Note(p, EventEstSynAckResend)
	}
}
