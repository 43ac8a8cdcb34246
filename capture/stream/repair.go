package stream

import "fengsui/capture/packet"

// Repairs selects the kinds of incompletely captured TCP sessions that are followed anyway. Such a session is only a
// guess: a real handshake replaces it, and the usual checks apply again as soon as both sides are seen. A guessed
// session has its field tentative set.
//
// Config has two similar settings, which accept such sessions without treating them as guesses. Config.Midstream
// corresponds to Midstream below, and Config.AsyncOneway to OneSided. Session.Midstream is not a setting: it marks a
// session that was picked up without its handshake.
type Repairs struct {
	SynAckFirst bool // the SYN/ACK is captured before its SYN
	OneSided    bool // only one direction is captured
	Midstream   bool // the handshake is missing
}

// Unconfirmed reports whether the session is a guess, and only one of its directions has been seen (Async).
func (s *Session) Unconfirmed() bool { return s.tentative && s.Async }

// StartsMidstream reports whether p would start a guessed session in mid-stream. Segments without data do not, because
// scans and late acknowledgements are not sessions.
func (a *Assembler) StartsMidstream(s *Session, p *packet.Packet) bool {
	return s.State == StateNone && a.cfg.Repairs.Midstream && !a.cfg.Midstream && len(p.Payload) > 0 &&
		p.TCP.Flags&(packet.SYN|packet.RST|packet.ACK) == packet.ACK
}

// reviseGuess updates a guessed session with a packet. If done is true, the packet needs no further handling and ok
// reports whether it fits the session.
func (a *Assembler) reviseGuess(s *Session, p *packet.Packet, dir Direction) (ok, done bool) {
	t := &p.TCP
	sender, receiver := &s.side[dir], &s.side[dir.Other()]
	kind := t.Flags & (packet.SYN | packet.ACK | packet.RST)
	switch {
	case s.State == StateSynRecv && kind == packet.SYN && s.isMissingSyn(p, dir) && a.cfg.Repairs.SynAckFirst:
		// The SYN was captured after its SYN/ACK, so the handshake is known after all.
		sender.start(synParamsOf(p))
		s.negotiateOptions(t.Options.HasWScale && s.scaleOffered)
		s.Midstream = false
		a.stats.Midstream--
		return true, true
	case s.State == StateSynRecv && kind == packet.ACK && dir == packet.ToClient:
		// The server continues without any packet from the client. With the OneSided repair, the packet goes on to the
		// usual handling. Without it, the packet is rejected. seenDir is the only direction that has been seen.
		s.seenDir = dir
		return false, !a.cfg.Repairs.OneSided
	// Nothing changes. The remaining cases handle the first packet from the side that was not seen.
	case !s.Async || dir == s.seenDir:
	case kind == packet.SYN|packet.ACK && !s.Midstream && t.Seq == sender.isn && t.Ack == receiver.isn+1:
		// The SYN/ACK was only captured late.
		sender.wscale = t.Options.WScale
		sender.hasTS = t.Options.HasTimestamp
		sender.ts = t.Options.TSVal
		s.negotiateOptions(t.Options.HasWScale)
		s.Async = false
		return true, true
	case kind == packet.ACK:
		s.Async = false
		// The window that the other side granted to this sender is unknown, so allow a generous one. limit is the
		// stream offset at which that window ends.
		sender.limit = max(sender.limit, sender.acked+unseenWindow)
	}
	return false, false
}

// unseenWindow is how far beyond the last acknowledgement a side may be when it is first seen.
const unseenWindow = 1 << 20

// negotiateOptions sets the options of a handshake whose packets were captured out of order, and marks the session as
// confirmed.
func (s *Session) negotiateOptions(scaled bool) {
	client := &s.side[packet.ToServer]
	server := &s.side[packet.ToClient]
	if !scaled {
		client.wscale = 0
		server.wscale = 0
	}
	s.scaled = scaled
	s.timestamps = client.hasTS && server.hasTS
	s.tentative = false
}

// isMissingSyn reports whether p is the SYN that the session's first packet, a SYN/ACK, answered.
func (s *Session) isMissingSyn(p *packet.Packet, dir Direction) bool {
	return s.synAckFirst && dir == packet.ToServer && p.TCP.Seq == s.side[dir].isn
}

// refutesGuess reports whether a SYN or SYN/ACK proves that the guessed session is wrong, and so starts a new session.
// Without this check, a fake packet sent ahead of a handshake could hide the real session. The returned Opening holds
// the parameters of the new session's SYN if that arrived before p, and is zero otherwise.
func (s *Session) refutesGuess(p *packet.Packet, dir Direction) (Opening, bool) {
	sender, receiver := &s.side[dir], &s.side[dir.Other()]
	switch {
	// Both sides have been seen, and the handshake is over.
	case !s.Async && s.State != StateSynRecv:
		return Opening{}, false
	// A SYN refutes a session without a handshake, unless it is that session's own SYN, captured late.
	case p.TCP.Flags&packet.ACK == 0 && s.Midstream:
		return Opening{}, !s.isMissingSyn(p, dir)
	case p.TCP.Flags&packet.ACK == 0:
		// Only the client has been seen. A SYN with a new sequence number after the client's FIN means that it reuses
		// its port. fin is the offset of the FIN, or -1 if none was seen.
		return Opening{}, sender.fin >= 0 && p.TCP.Seq != sender.isn
	// The remaining cases handle a SYN/ACK. It refutes the guess if it has another initial sequence number.
	case s.Midstream:
		return Opening{}, p.TCP.Seq != sender.isn
	}
	// The server answers the client's SYN, but with another sequence number than the guessed one.
	answersSyn := dir == packet.ToClient && p.TCP.Ack == receiver.isn+1
	return receiver.currentSynParams(), answersSyn && p.TCP.Seq != sender.isn
}
