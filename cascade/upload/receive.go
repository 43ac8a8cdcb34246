package upload

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

// receive handles the parent's replies until the connection ends, and then cancels the session.
func (s *session) receive() {
	defer s.cancel()
	for {
		var down wire.UploadDown
		err := s.conn.Read(&down)
		if err == nil {
			err = s.handleReply(&down)
		}
		if err != nil {
			s.mu.Lock()
			s.receiveErr = err
			s.mu.Unlock()
			return
		}
		select {
		case s.wake <- struct{}{}:
		default:
		}
	}
}

func (s *session) handleReply(down *wire.UploadDown) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waitingSince = time.Now()
	switch body := down.GetBody().(type) {
	case *wire.UploadDown_Ends:
		if body.Ends.GetHandled() == 0 {
			return s.handleHelloReply(body.Ends)
		}
		return s.handleBatchAck(body.Ends)
	case *wire.UploadDown_Held:
		return s.handleHeld(body.Held)
	case *wire.UploadDown_Receipt:
		return s.handleReceipt(body.Receipt)
	case *wire.UploadDown_End:
		return fmt.Errorf("the parent ended the session: %w", body.End.Err())
	}
	return nil
}

// handleHelloReply handles the parent's reply to a hello.
func (s *session) handleHelloReply(m *wire.UploadEnds) error {
	if len(s.pendingHellos) == 0 || len(m.GetLanes()) != len(s.pendingHellos[0]) {
		return wire.Refuse(wire.CodeMalformed, "ends: %d lanes, not as asked", len(m.GetLanes()))
	}
	if !s.greeted {
		if _, err := wire.CheckVersion(m.GetVersion()); err != nil {
			return err
		}
		s.greeted = true
		s.pacer.baseRTT = time.Since(s.pacer.helloSentAt)
		s.stats.sessions.Add(1)
	}
	for i, l := range s.pendingHellos[0] {
		k := m.GetLanes()[i]
		if streamFromWire(k, s.class) != l.Lane {
			return wire.Refuse(wire.CodeMalformed, "ends.lanes[%d]: %s/%d, asked for %s", i, k.GetOrigin(),
				k.GetEpoch(), l.Lane)
		}
		if k.GetCode() != wire.CodeOK {
			s.suspendStream(l, l.retryFrom, "the parent takes nothing of it",
				(&wire.Status{Code: k.GetCode(), Text: cmp.Or(k.GetReason(), "asked for its ends")}).Err())
			continue
		}
		for _, g := range k.GetGrants() {
			if err := s.handleGrant(l, g); err != nil {
				return err
			}
		}
		if err := s.reconcileStream(l, endsFromWire(k.GetStrands())); err != nil {
			return err
		}
	}
	s.pendingHellos = slices.Delete(s.pendingHellos, 0, 1)
	return nil
}

// reconcileStream compares the parent's ends of a stream with the deliveries that this site has recorded.
func (s *session) reconcileStream(l *streamState, theirs journal.Ends) error {
	k, err := readStream(s.cfg.Ledger, l.Lane)
	if err != nil {
		return err
	}
	l.delivered = k.Above
	regressed := slices.ContainsFunc(k.Above, func(p journal.Link) bool { return !theirs.Spans(p) })
	if regressed {
		s.cfg.Logger.Warn("upload: the parent has fewer records than before: it was restored or replaced; the missing records will be uploaded again",
			"lane", l.Lane.String())
	}
	if regressed || k.Ends.Twice() { // with two epochs in one stream, sequence numbers do not show which was delivered
		l.delivered = nil
		l.skip(1)
	}
	return s.resyncStream(l, theirs)
}

// resyncStream adopts the parent's ends and resumes the stream.
func (s *session) resyncStream(l *streamState, theirs journal.Ends) error {
	ours, err := s.matchOwnHeads(l.Lane, theirs)
	if err != nil {
		s.suspendStream(l, l.retryFrom, "what the parent holds of it cannot be looked up here", err)
		return nil
	}
	l.reset(theirs, ours)
	s.rejections.set(l.Lane, "")
	if l.Origin == s.cfg.Origin && slices.Contains(ours, false) {
		s.suspectedForks = append(s.suspectedForks, l)
	}
	if again := l.retryFrom; again > 0 {
		l.retryFrom = 0
		s.rewind(again)
	}
	return nil
}

// rewind makes the cursors examine all entries from position on again.
func (s *session) rewind(position uint64) {
	if s.low.end == 0 || position < s.low.end {
		s.low.rewind(position)
	}
	if s.low.end > 0 {
		s.high.rewind(max(position, s.low.end))
	}
}

// handleBatchAck handles the reply to batches, which lists the parent's ends after it committed them.
func (s *session) handleBatchAck(m *wire.UploadEnds) error {
	parentEnds := map[journal.Lane]journal.Ends{}
	for _, k := range m.GetLanes() {
		parentEnds[streamFromWire(k, s.class)] = endsFromWire(k.GetStrands())
	}
	for _, r := range m.GetRefused() {
		for i := range s.inFlight {
			if f := &s.inFlight[i]; f.number == r.GetNumber() {
				s.suspendStream(f.stream, f.position, "the parent refused a batch",
					(&wire.Status{Code: r.GetCode(), Text: r.GetReason()}).Err())
			}
		}
	}
	affected := []*streamState{}
	records := uint64(0)
	for len(s.inFlight) > 0 && s.inFlight[0].number <= m.GetHandled() {
		f := s.inFlight[0]
		s.inFlight = s.inFlight[1:]
		s.inFlightBytes[f.source] -= f.bytes
		s.pacer.onAck(&f, s.lastBatchNumber)
		l := f.stream
		l.inFlight--
		if !slices.Contains(affected, l) {
			affected = append(affected, l)
		}
		theirs, reported := parentEnds[l.Lane]
		if reported && slices.ContainsFunc(theirs, func(t journal.Link) bool {
			return t.First <= f.link.First && f.link.Last <= t.Last && l.ownHeads[t.After]
		}) {
			l.delivered = l.delivered.With(f.link)
			records += f.link.Records()
			continue
		}
		l.skip(f.position)
		if l.phase == phaseReady {
			l.phase = phaseResync
			s.stats.rewinds.Add(1)
		}
	}
	if records > 0 {
		s.progressed = true
		s.stats.delivered.Add(records)
	}
	for _, l := range affected {
		if theirs, reported := parentEnds[l.Lane]; reported && l.inFlight == 0 && l.phase != phaseRefused &&
			l.phase != phaseAsking && (l.phase == phaseResync || !slices.Equal(theirs, l.parentEnds)) {
			if err := s.resyncStream(l, theirs); err != nil {
				return err
			}
		}
		s.acks.add(l.Lane, l.delivered, s.ackedPosition(), records)
		records = 0
	}
	return nil
}

// handleHeld handles the parent's reply about which chain points it holds.
func (s *session) handleHeld(m *wire.UploadHeld) error {
	if len(s.pendingAsks) == 0 || streamFromWire(m.GetEnds(), s.class) != s.pendingAsks[0].Lane ||
		len(m.GetHeld()) != len(s.pendingAsks[0].asked) {
		return wire.Refuse(wire.CodeMalformed, "held: %d places, not as asked", len(m.GetHeld()))
	}
	l := s.pendingAsks[0]
	s.pendingAsks = s.pendingAsks[1:]
	if code := m.GetEnds().GetCode(); code != wire.CodeOK {
		s.suspendStream(l, l.retryFrom, "the parent cannot tell now what it holds of it",
			(&wire.Status{Code: code, Text: "asked for places"}).Err())
		return nil
	}
	asked, before := l.asked, l.heldByParent
	same := slices.Equal(l.parentEnds, endsFromWire(m.GetEnds().GetStrands()))
	if err := s.resyncStream(l, endsFromWire(m.GetEnds().GetStrands())); err != nil {
		return err
	}
	l.asked = nil
	l.heldByParent = map[journal.Hash]bool{}
	if same {
		for head, held := range before {
			l.heldByParent[head] = held
		}
	}
	for i, p := range asked {
		l.heldByParent[p.head] = m.GetHeld()[i]
	}
	return nil
}
