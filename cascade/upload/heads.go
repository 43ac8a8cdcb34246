package upload

import (
	"fmt"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
)

// A signed head covers all records before it, so one head serves many batches. A head is sent when a stream becomes
// idle, and periodically while it is active. The parent replies with a receipt.
const (
	headIdleDelay      = time.Second
	headActiveInterval = 10 * time.Second
	maxHeadsPerRound   = 64 // streams handled at once
)

// headProgress tracks which signed heads of a stream have been sent to the parent.
type headProgress struct {
	seq            uint64 // sequence number of the last head sent
	seen           uint64 // last delivered sequence number at the previous check
	at             time.Time
	awaitingOrigin bool // the origin has signed nothing newer; check again when the ledger changes
}

// hasUnsentHeads reports whether the parent holds records for which it has not been sent a signed head.
func (s *session) hasUnsentHeads() bool {
	for _, l := range s.streams {
		if l.phase != phaseRefused && !l.heads.awaitingOrigin && l.delivered.Last() > l.heads.seq {
			return true
		}
	}
	return false
}

// resumeHeadChecks makes all streams check again for heads that their origins have signed.
func (s *session) resumeHeadChecks() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.streams {
		l.heads.awaitingOrigin = false
	}
}

// sendHeadsIfDue sends pending heads every headIdleDelay, however busy the session is.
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

// sendHeads sends the signed heads of streams that have become idle or have been active for long. This site signs the
// heads of its own streams and relays the others unchanged.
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
		l.heads.seen = last
		if !quiet && now.Sub(l.heads.at) < headActiveInterval {
			continue
		}
		l.heads.at = now
		if l.Origin == s.cfg.Origin {
			l.heads.seq = last
		}
		for _, p := range l.delivered {
			if p.Last == last {
				due = append(due, journal.Statement{
					Kind: journal.Headed,
					By:   s.cfg.Origin,
					Lane: l.Lane,
					Seq:  last,
					Head: p.After,
					At:   now.UnixNano(),
				})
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
			if s.isFromFormerRoot(signed) { // its origin signs it again after joining the current tree
				signed = nil
			}
			if !s.claimRelayedHead(d.Lane, signed) {
				continue
			}
		}
		if err != nil {
			return fmt.Errorf("submitting the head of stream %s: %w", d.Lane, err)
		}
		if err := s.conn.Write(&wire.UploadUp{
			Body: &wire.UploadUp_Head{Head: &wire.Statement{Signed: signed.Encode()}},
		}); err != nil {
			return err
		}
	}
	return nil
}

// claimRelayedHead reports whether a head signed by the origin should be sent, and if so marks it as sent. The head
// must be new to the parent, and the parent must hold all records before it.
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

// verifyStatement decodes and verifies the parent's signed statement about a stream.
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

// handleGrant verifies the parent's grant for an epoch and queues it for storage.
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

// handleReceipt verifies the parent's receipt for a stream up to a head, and queues it for storage if that head is
// ours.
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
		return wire.Refuse(wire.CodeConflict, "a receipt for a head of lane %s at %d that was never here", v.Lane,
			v.Seq)
	}
	s.unsaved = append(s.unsaved, v)
	return nil
}
