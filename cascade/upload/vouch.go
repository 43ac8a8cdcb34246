package upload

import (
	"fmt"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
)

// A signed head covers everything before it, so one does for many batches: when a lane falls quiet, and now and then while it moves. The parent
// answers with a receipt.
const (
	headIdleDelay      = time.Second
	headActiveInterval = 10 * time.Second
	maxHeadsPerRound   = 64 // lanes at once
)

// headProgress is how far a lane's heads have been shown to the parent.
type headProgress struct {
	seq            uint64 // of the last head sent
	seen           uint64 // last sequence delivered when looked at before
	at             time.Time
	awaitingOrigin bool // the origin has signed nothing newer yet: look again when the ledger changes
}

// hasUnsentHeads tells whether the parent holds records of which it has seen no signed head.
func (s *session) hasUnsentHeads() bool {
	for _, l := range s.streams {
		if l.phase != phaseRefused && !l.heads.awaitingOrigin && l.delivered.Last() > l.heads.seq {
			return true
		}
	}
	return false
}

// resumeHeadChecks lets lanes look again for what their origins have signed.
func (s *session) resumeHeadChecks() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.streams {
		l.heads.awaitingOrigin = false
	}
}

// sendHeadsIfDue looks for heads to show every headIdleDelay while there are any, however busy the session is.
func (s *session) sendHeadsIfDue() error {
	if !s.headsDue.IsZero() {
		if time.Now().Before(s.headsDue) {
			return nil
		}
		s.headsDue = time.Time{}
		if err := s.sendHeads(); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hasUnsentHeads() {
		s.headsDue = time.Now().Add(headIdleDelay)
	}
	return nil
}

// sendHeads shows the parent signed heads of lanes that have fallen quiet or have moved for long: our own as we sign them, others' as we got them.
func (s *session) sendHeads() error {
	now := time.Now()
	var due []journal.Statement
	s.mu.Lock()
	for _, l := range s.streams {
		last := l.delivered.Last()
		if len(due) == maxHeadsPerRound || l.phase == phaseRefused || l.heads.awaitingOrigin || last <= l.heads.seq {
			continue
		}
		quiet := l.heads.seen == last
		if l.heads.seen = last; !quiet && now.Sub(l.heads.at) < headActiveInterval {
			continue
		}
		if l.heads.at = now; l.Origin == s.cfg.Origin {
			l.heads.seq = last
		}
		for _, p := range l.delivered {
			if p.Last == last {
				due = append(due, journal.Statement{Kind: journal.Headed, By: s.cfg.Origin, Lane: l.Lane, Seq: last, Head: p.After, At: now.UnixNano()})
				break
			}
		}
	}
	s.mu.Unlock()
	for _, d := range due {
		var signed *journal.Signed
		var err error
		if d.Origin == s.cfg.Origin {
			signed, err = d.Sign(s.cfg.Signer)
		} else if signed, err = readHead(s.cfg.Ledger, d.Lane); err == nil {
			if s.isFromFormerRoot(signed) { // its origin signs it again when it has joined
				signed = nil
			}
			if !s.claimRelayedHead(d.Lane, signed) {
				continue
			}
		}
		if err != nil {
			return fmt.Errorf("showing the head of lane %s: %w", d.Lane, err)
		}
		if err := s.conn.Write(&wire.UploadUp{Body: &wire.UploadUp_Head{Head: &wire.Statement{Signed: signed.Encode()}}}); err != nil {
			return err
		}
	}
	return nil
}

// claimRelayedHead tells whether a head that the origin signed has not been shown yet, and may be: the parent holds everything before it.
func (s *session) claimRelayedHead(k journal.Lane, signed *journal.Signed) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.streams[k]
	l.heads.awaitingOrigin = signed == nil || signed.Seq < l.delivered.Last()
	if signed == nil || signed.Seq <= l.heads.seq || signed.Seq > l.delivered.Last() {
		return false
	}
	l.heads.seq = signed.Seq
	return true
}

// verifyStatement decodes a statement of the parent about a lane.
func (s *session) verifyStatement(m *wire.Statement, kind byte) (*journal.Signed, error) {
	v, err := journal.DecodeSigned(m.GetSigned())
	if err != nil {
		return nil, wire.Refuse(wire.CodeMalformed, "a statement of the parent: %w", err)
	}
	if err := v.Verify(s.cfg.Trust); err != nil {
		return nil, wire.Refuse(wire.CodeSignature, "a statement of the parent about lane %s: %w", v.Lane, err)
	}
	if v.Kind != kind || !topology.Outranks(v.By, s.cfg.Origin) {
		return nil, wire.Refuse(wire.CodeMalformed, "a statement of kind %d by %s", v.Kind, v.By)
	}
	return v, nil
}

// handleGrant takes the parent's word that it knows a life of ours.
func (s *session) handleGrant(l *streamState, m *wire.Statement) error {
	v, err := s.verifyStatement(m, journal.Granted)
	if err != nil {
		return err
	}
	if v.Origin != l.Origin || v.Epoch != l.Epoch {
		return wire.Refuse(wire.CodeMalformed, "a grant for %s/%d, asked for lane %s", v.Origin, v.Epoch, l.Lane)
	}
	s.unsaved = append(s.unsaved, v)
	return nil
}

// handleReceipt keeps the parent's word that it holds a lane up to a head, if that head is ours.
func (s *session) handleReceipt(m *wire.Statement) error {
	v, err := s.verifyStatement(m, journal.Receipts)
	if err != nil {
		return err
	}
	held, _, away, err := readChainPoints(s.cfg.Ledger, v.Lane, []chainPoint{{v.Seq, v.Head}})
	if err != nil {
		return err
	}
	if !held[0] && !away {
		return wire.Refuse(wire.CodeConflict, "a receipt for a head of lane %s at %d that was never here", v.Lane, v.Seq)
	}
	s.unsaved = append(s.unsaved, v)
	return nil
}
