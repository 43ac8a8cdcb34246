package stream

import (
	"time"

	"fengsui/capture/packet"
)

// Packet takes one TCP packet of the session, sent by the side dir (ToServer = by the client). It returns whether the
// packet fits the session; only then was its payload used. A packet without session (no SYN seen, no mid-stream pick-up)
// leaves the session in StateNone. Slices that Ready and Raw returned before are invalid after the call.
func (a *Assembler) Packet(s *Session, p *packet.Packet, dir Direction) bool {
	a.pool.settle()
	ok := a.step(s, p, dir)
	if !ok && s.State != StateNone {
		a.stats.Rejected++
	}
	return ok
}

func (a *Assembler) step(s *Session, p *packet.Packet, dir Direction) bool {
	f := p.TCP.Flags
	if f&packet.ACK == 0 && p.TCP.Ack != 0 {
		Note(p, EventPacketBrokenAck)
	}
	if f&(packet.SYN|packet.FIN) == packet.SYN|packet.FIN {
		Note(p, EventFinSyn)
	}
	if s.guessed {
		if ok, done := a.revise(s, p, dir); done {
			return ok
		}
	}
	switch s.State {
	case StateNone:
		return a.open(s, p, dir)
	case StateSynSent, StateSynRecv:
		return a.handshake(s, p, dir)
	case StateClosed:
		if f&packet.SYN != 0 && !s.Reset { // who was refused tries again
			Note(p, EventShutdownSynResend)
		}
		if s.Reset && f&packet.RST == 0 && f&(packet.SYN|packet.ACK) != packet.SYN {
			return a.resume(s, p, dir)
		}
		return f&packet.SYN == 0 && a.late(s, p, dir)
	}
	switch {
	case f&packet.RST != 0:
		return a.reset(s, p, dir)
	case f&packet.SYN != 0:
		s.noteLateSyn(p, dir)
		if f&packet.ACK == 0 && dir == packet.ToServer && p.TCP.Seq != s.side[dir].isn && !s.lost(&s.side[dir], &s.side[dir.Other()], p) {
			s.again = opening(p)
		}
		return false
	}
	return a.data(s, p, dir)
}

// Renewal tells whether a packet begins another session on the same addresses and ports, and with which SYN where that came before.
func (s *Session) Renewal(p *packet.Packet, dir Direction) (Opening, bool) {
	if s.guessed && p.TCP.Flags&(packet.SYN|packet.RST|packet.FIN) == packet.SYN {
		if o, wrong := s.refuted(p, dir); wrong {
			return o, true
		}
	}
	over := s.State >= StateTimeWait
	x, y := &s.side[packet.ToServer], &s.side[packet.ToClient]
	switch f := p.TCP.Flags; {
	case f&packet.SYN == 0 || f&(packet.RST|packet.FIN) != 0:
		return Opening{}, false
	case f&packet.ACK != 0: // the server answers a SYN that looked like noise, and not by repeating its old answer
		return s.again, s.again.seen && dir == packet.ToClient && p.TCP.Ack == s.again.seq+1 && p.TCP.Seq != y.isn
	case dir == packet.ToClient:
		return Opening{}, over
	}
	// The same number again is a repetition of the SYN, unless the session has come to life and ended since.
	lived := s.Reset && s.before >= StateEstablished || !s.Reset && s.State != StateCloseWait && s.State != StateClosing
	return Opening{}, over && (p.TCP.Seq != x.isn || lived)
}

// Open begins a session with a SYN, which may have been seen before.
func (a *Assembler) Open(s *Session, o Opening) {
	if !o.seen {
		return
	}
	s.State = StateSynSent
	s.side[packet.ToServer].start(o)
	s.signed = o.signed
}

// open handles the first packet of a session.
func (a *Assembler) open(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	x, y := &s.side[dir], &s.side[dir.Other()]
	switch {
	case a.PicksUp(s, p):
		s.guessed, s.lone, s.Async = true, dir, a.cfg.Repairs.OneSided
	case t.Flags&packet.RST != 0:
		Note(p, EventRSTNoSession)
		return false
	case t.Flags&packet.FIN != 0 && !a.cfg.Midstream:
		Note(p, EventFinNoSession)
		return false
	case t.Flags&(packet.SYN|packet.ACK) == packet.SYN:
		a.Open(s, opening(p))
		a.synPayload(s, x, p)
		return true
	case t.Flags&packet.SYN != 0: // SYN/ACK without its SYN
		if !a.cfg.Midstream && !a.cfg.AsyncOneway {
			if !a.cfg.Repairs.SynAckFirst && !a.cfg.Repairs.OneSided {
				return false
			}
			s.guessed, s.answerFirst, s.offered = true, true, t.Options.HasWScale
		}
		s.State, s.Midstream = StateSynRecv, true
		a.stats.Midstream++
		s.stamps, s.signed = t.Options.HasTimestamp, t.Options.Signed
		x.start(opening(p))
		y.adopt(t.Ack - 1)
		y.setWindow(t.Ack, t.Window, 0)
		// The client's scale is unknown: the largest one, so that none of its windows looks too small.
		s.scaled = true
		y.wscale = 14
		return true
	case t.Flags&packet.ACK == 0 || !a.cfg.Midstream:
		return false
	}
	s.State, s.Midstream = StateEstablished, true
	a.stats.Midstream++
	x.adopt(t.Seq - 1)
	y.adopt(t.Ack - 1)
	s.scaled, s.stamps, s.signed = true, t.Options.HasTimestamp, t.Options.Signed
	x.wscale, y.wscale = 14, 14
	return a.data(s, p, dir)
}

func (x *side) start(o Opening) {
	x.isn, x.known, x.ttl, x.ailing = o.seq, true, max(x.ttl, o.ttl), o.lost
	x.next, x.acked = 0, 0
	x.wscale, x.hasTS, x.ts = o.wscale, o.stamped, o.ts
}

// adopt takes over a numbering seen in the middle.
func (x *side) adopt(isn uint32) { x.isn, x.known = isn, true }

// setWindow notes how far the other side lets x send.
func (x *side) setWindow(ack uint32, window uint16, scale uint8) {
	x.limit = max(x.limit, x.offset(ack)+int64(window)<<scale)
	x.hasLimit = true
}

// synPayload keeps the data of a SYN until the SYN/ACK tells whether the server took it.
func (a *Assembler) synPayload(s *Session, x *side, p *packet.Packet) {
	s.synData = 0
	x.win.base, x.win.app, x.win.raw, x.win.shown = 0, 0, 0, 0
	if len(p.Payload) == 0 {
		return
	}
	if what, _ := x.win.insert(0, p.Payload, 0, &a.cfg, &a.pool); what == stored {
		s.synData = int64(len(p.Payload))
		x.next = s.synData
		p.InStream = p.TCP.Options.FastOpen // others' data in a SYN are inspected by themselves: servers seldom take them
	}
}

// dropSynPayload forgets data of the SYN that the server did not take.
func (a *Assembler) dropSynPayload(s *Session) {
	x := &s.side[packet.ToServer]
	if s.synData == 0 {
		return
	}
	w := &x.win
	a.pool.put(w.data)
	w.data, w.head, w.base, w.weak = nil, 0, 0, w.weak[:0]
	x.next, s.synData = 0, 0
}

func (a *Assembler) handshake(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	switch {
	case t.Flags&packet.RST != 0:
		return a.reset(s, p, dir)
	case t.Flags&packet.FIN != 0 && t.Flags&packet.SYN != 0:
		return false
	case t.Flags&(packet.SYN|packet.ACK) == packet.SYN:
		return a.synAgain(s, p, dir)
	case t.Flags&packet.SYN != 0:
		return a.synAck(s, p, dir)
	case t.Flags&packet.ACK == 0:
		return false
	}
	if s.State == StateSynSent {
		return a.asyncStart(s, p, dir)
	}
	return a.thirdPacket(s, p, dir)
}

// synAgain handles a second SYN before the handshake is complete.
func (a *Assembler) synAgain(s *Session, p *packet.Packet, dir Direction) bool {
	x := &s.side[dir]
	if dir == packet.ToClient {
		if s.State == StateSynSent && !x.known { // simultaneous open
			Note(p, EventSyn4WHS)
			x.start(opening(p))
			return true
		}
		Note(p, EventSynToClient)
		return false
	}
	if p.TCP.Seq == x.isn {
		return true
	}
	Note(p, EventSynResendDiffSeq)
	if len(s.syns) < synsMax {
		s.syns = append(s.syns, opening(p))
	}
	return true
}

// synsMax is how many SYNs, and SYN/ACKs, with different numbers are remembered.
const synsMax = 8

// answered finds the SYN that a SYN/ACK acknowledges, and makes it the session's.
func (a *Assembler) answered(s *Session, t *packet.TCPHeader) bool {
	x := &s.side[packet.ToServer]
	if first := x.isn + 1; t.Ack == first || t.Ack == first+uint32(s.synData) {
		return true
	}
	for i, o := range s.syns {
		if t.Ack != o.seq+1 {
			continue
		}
		a.dropSynPayload(s)
		s.syns[i] = x.says()
		x.start(o)
		return true
	}
	return false
}

// synAck handles SYN/ACKs, the first and repeated ones.
func (a *Assembler) synAck(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	x, y := &s.side[dir], &s.side[dir.Other()]
	if dir == packet.ToServer {
		if s.State == StateSynSent && x.known && y.known { // the fourth packet of a simultaneous open
			return s.fourthPacket(p, x, y)
		}
		if s.State == StateSynSent {
			Note(p, EventSynAckWrongDir)
		} else {
			Note(p, EventSynAckToServer)
		}
		return false
	}
	before := y.isn + 1
	if !a.answered(s, t) {
		Note(p, EventSynAckWrongAck)
		return false
	}
	first := y.isn + 1
	if s.State == StateSynRecv && (x.isn != t.Seq || first != before) {
		Note(p, EventSynAckResendDiffSeq)
		if len(s.alt) == 0 {
			s.alt = append(s.alt, synAck{Opening: x.says(), ack: before})
		}
		if len(s.alt) >= synsMax {
			Note(p, EventSynAckFlood)
			return false
		}
		s.alt = append(s.alt, synAck{Opening: opening(p), ack: first, window: t.Window})
		return true
	}
	if s.State == StateSynRecv {
		return true // the same again
	}
	s.State = StateSynRecv
	if t.Ack == first && s.synData > 0 {
		Note(p, EventSynAckTFOIgnored)
		a.dropSynPayload(s)
	}
	s.TFO = s.synData > 0
	clientScale := y.wscale
	x.start(opening(p))
	s.scaled = t.Options.HasWScale && clientScale <= 14
	if !t.Options.HasWScale {
		x.wscale, y.wscale = 0, 0
	}
	s.stamps = x.hasTS && y.hasTS
	y.acked = max(y.acked, y.offset(t.Ack))
	y.setWindow(t.Ack, t.Window, 0) // windows of SYN segments are never scaled
	return true
}

// fourthPacket checks the client's SYN/ACK of a simultaneous open.
func (s *Session) fourthPacket(p *packet.Packet, x, y *side) bool {
	switch {
	case p.TCP.Ack != y.isn+1:
		Note(p, EventSynAck4WHSWrongAck)
	case p.TCP.Seq != x.isn:
		Note(p, EventSynAck4WHSWrongSyn)
	default:
		return true
	}
	return false
}

// fifthPacket ends a simultaneous open: the server's ACK of the client's SYN/ACK.
func (a *Assembler) fifthPacket(s *Session, p *packet.Packet, x, y *side, dir Direction) bool {
	ack := y.offset(p.TCP.Ack)
	switch {
	case x.offset(p.TCP.Seq) != 0:
		Note(p, Event4WHSWrongSeq)
		return false
	case ack < 0 || ack > y.next:
		Note(p, Event4WHSInvalidAck)
		return false
	}
	s.State = StateEstablished
	return a.data(s, p, dir)
}

// asyncStart handles data or an ACK while only the client's SYN is known.
func (a *Assembler) asyncStart(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	x, y := &s.side[dir], &s.side[dir.Other()]
	if dir == packet.ToClient && x.known && y.known {
		return a.fifthPacket(s, p, x, y, dir)
	}
	if dir != packet.ToServer {
		return false
	}
	off := x.offset(t.Seq)
	first := off == 0 || off == s.synData
	if !a.cfg.AsyncOneway && (!a.cfg.Repairs.OneSided || !first || y.known) {
		a.ahead(s, x, p)
		return false
	}
	if !first {
		Note(p, EventAsyncWrongSeq)
		return false
	}
	s.State, s.Async = StateEstablished, true
	y.adopt(t.Ack - 1)
	s.scaled = x.wscale > 0
	if !a.cfg.AsyncOneway {
		s.guessed, s.lone = true, dir
		s.scaled, y.wscale = true, 14 // the server's scale is unknown, should it be seen after all
	}
	return a.data(s, p, dir)
}

// ahead keeps data that was captured before the SYN/ACK. Whether the server has it, its acknowledgement will tell.
func (a *Assembler) ahead(s *Session, x *side, p *packet.Packet) {
	if off := x.offset(p.TCP.Seq); len(p.Payload) > 0 && off >= 0 && off+int64(len(p.Payload)) <= int64(p.TCP.Window) {
		a.store(s, x, off, p, doubtful)
		p.InStream = false // outside of any session as yet
	}
}

// thirdPacket handles what follows the SYN/ACK: the client's ACK, or, when that was lost, the server's first data.
func (a *Assembler) thirdPacket(s *Session, p *packet.Packet, dir Direction) bool {
	t := &p.TCP
	x, y := &s.side[dir], &s.side[dir.Other()]
	if dir == packet.ToClient {
		lost := x.offset(t.Seq) == 0 && (len(p.Payload) > 0 || y.offset(t.Ack) > max(y.acked, 0))
		if s.Midstream || a.cfg.AsyncOneway || lost {
			s.Async = s.Midstream || !y.hasLimit
			s.State = StateEstablished
			return a.data(s, p, dir)
		}
		if x.offset(t.Seq) < 0 { // keep-alive or repeated
			return true
		}
		Note(p, EventAckWrongDir)
		return false
	}
	if len(s.alt) > 0 {
		a.choose(s, t)
	}
	if !s.Midstream {
		seq, ack := x.offset(t.Seq), y.offset(t.Ack)
		if seq < 0 || seq > max(x.limit, x.next) {
			Note(p, EventWrongSeqWrongAck)
			return false
		}
		if ack < 0 || ack > y.next {
			Note(p, EventRightSeqWrongAck)
			return false
		}
	}
	s.State = StateEstablished
	return a.data(s, p, dir)
}

// choose picks the SYN/ACK that the client answered.
func (a *Assembler) choose(s *Session, t *packet.TCPHeader) {
	for i := range s.alt {
		c := &s.alt[i]
		if c.seq+1 != t.Ack || c.ack != t.Seq {
			continue
		}
		if x := &s.side[packet.ToServer]; x.isn+1 != c.ack {
			a.answered(s, &packet.TCPHeader{Ack: c.ack})
		}
		s.side[packet.ToClient].start(c.Opening)
		break
	}
	s.alt = s.alt[:0]
}

func (s *Session) noteLateSyn(p *packet.Packet, dir Direction) {
	x := &s.side[dir]
	ack := p.TCP.Flags&packet.ACK != 0
	switch {
	case !ack && dir == packet.ToClient:
		Note(p, EventEstSynToClient)
	case !ack && p.TCP.Seq == x.isn:
		Note(p, EventEstSynResend)
	case !ack:
		Note(p, EventEstSynResendDiffSeq)
	case dir == packet.ToServer:
		Note(p, EventEstSynAckToServer)
	case p.TCP.Seq != x.isn:
		Note(p, EventEstSynAckResendDiffSeq)
	default:
		Note(p, EventEstSynAckResend)
	}
}

// resetFits checks the numbers of a RST. Before the handshake is complete it must answer the SYN (RFC 9293 3.10.7.3); then its sequence number must be
// the very next one, or hosts ask back instead of closing (RFC 5961 3).
func (s *Session) resetFits(x, y *side, t *packet.TCPHeader) bool {
	if !x.known {
		off := y.offset(t.Ack)
		return t.Flags&packet.ACK != 0 && off >= 0 && off <= y.next
	}
	if s.Async {
		return true
	}
	off := x.offset(t.Seq)
	if t.Seq == 0 && t.Flags&packet.ACK != 0 { // some hosts answer like this; the ACK proves that they know the session
		ack := y.offset(t.Ack)
		return ack >= min(y.acked, y.next) && ack <= y.next
	}
	return off == x.next || off == min(x.acked, x.next) || off == x.fin+1 && x.fin >= 0
}

func (a *Assembler) reset(s *Session, p *packet.Packet, dir Direction) bool {
	x, y := &s.side[dir], &s.side[dir.Other()]
	if !s.resetFits(x, y, &p.TCP) {
		Note(p, EventRSTInvalid)
		return false
	}
	if s.lost(x, y, p) {
		Note(p, EventRSTInject)
		return false
	}
	if p.TCP.Flags&packet.ACK != 0 && y.known {
		y.acked = max(y.acked, min(y.offset(p.TCP.Ack), y.next))
	}
	s.before, s.resetBy = s.State, dir
	s.State, s.Reset = StateClosed, true
	return true
}

// resume goes on with a session whose RST its alleged sender, or the handshake, does not know of: it was injected. Until then what the other side sends
// is kept.
func (a *Assembler) resume(s *Session, p *packet.Packet, dir Direction) bool {
	s.State, s.Reset = s.before, false
	var ok, alive bool
	if s.before < StateEstablished {
		ok = a.handshake(s, p, dir)
		alive = ok
	} else {
		ok = p.TCP.Flags&packet.SYN == 0 && a.data(s, p, dir)
		alive = ok && dir == s.resetBy
	}
	if !alive {
		s.State, s.Reset = StateClosed, true
		return ok
	}
	Note(p, EventRSTInject)
	return true
}

// late handles ACKs that come after the session has closed.
func (a *Assembler) late(s *Session, p *packet.Packet, dir Direction) bool {
	y := &s.side[dir.Other()]
	if p.TCP.Flags&packet.ACK != 0 && y.known {
		if ack := y.offset(p.TCP.Ack); ack > y.acked && ack <= y.next+1 {
			y.acked = ack
		}
	}
	return len(p.Payload) == 0
}

// tsIdleMax is how long a time stamp is believed (RFC 7323 5.5).
const tsIdleMax = int64(24 * 24 * time.Hour)
