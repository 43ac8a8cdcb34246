package upload

import (
	"fmt"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
)

// A stream is a hash chain of the records of one class from one site, its origin. A head is the chain's hash at some
// record. A signed head covers all records before it, so one signature serves many batches.
//
// A head is sent when a stream becomes idle, and periodically while the stream is active. The parent replies with a
// signed receipt.
const (
	headIdleDelay      = time.Second
	headActiveInterval = 10 * time.Second
	maxHeadsPerRound   = 64 // streams handled at once
)

// headProgress tracks which signed heads of a stream have been sent to the parent.
type headProgress struct {
	sentSeq          uint64 // sequence number of the last head sent
	lastDeliveredSeq uint64 // last delivered sequence number at the previous check
	// lastDueAt is when a head of the stream was last selected for sending.
	lastDueAt      time.Time
	awaitingOrigin bool // the origin has signed nothing newer; check again when the ledger changes
}

// hasUnsentHeads reports whether the parent holds records for which it has not been sent a signed head.
func (s *session) hasUnsentHeads() bool {
	for _, stream := range s.streams {
		if stream.phase != phaseRefused && !stream.signedHeads.awaitingOrigin &&
			stream.delivered.Last() > stream.signedHeads.sentSeq {
			return true
		}
	}
	return false
}

// resumeHeadChecks makes all streams check again for heads that their origins have signed.
func (s *session) resumeHeadChecks() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, stream := range s.streams {
		stream.signedHeads.awaitingOrigin = false
	}
}

// sendHeadsIfDue sends pending heads every headIdleDelay, however busy the session is. s.headsDue is the time of the
// next round, or zero if none is scheduled.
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

// sendHeads sends the signed heads of streams that have become idle, or whose last head was due at least
// headActiveInterval ago. This site signs the heads of its own streams and relays the others unchanged.
func (s *session) sendHeads() error {
	now := time.Now()
	var due []journal.Statement
	s.mu.Lock()
	for _, stream := range s.streams {
		lastDelivered := stream.delivered.Last()
		// Skip the stream if this round is full, the parent refuses the stream, its origin has signed nothing newer, or
		// the head of its last delivered record has already been sent.
		if len(due) == maxHeadsPerRound || stream.phase == phaseRefused || stream.signedHeads.awaitingOrigin ||
			lastDelivered <= stream.signedHeads.sentSeq {
			continue
		}
		// A stream is idle if nothing has been delivered since the previous round.
		idle := stream.signedHeads.lastDeliveredSeq == lastDelivered
		stream.signedHeads.lastDeliveredSeq = lastDelivered
		if !idle && now.Sub(stream.signedHeads.lastDueAt) < headActiveInterval {
			continue
		}
		stream.signedHeads.lastDueAt = now
		// This site can always sign its own head, so that head counts as sent. claimRelayedHead decides for the others.
		if stream.Origin == s.cfg.Origin {
			stream.signedHeads.sentSeq = lastDelivered
		}
		for _, branch := range stream.delivered {
			// stream.delivered lists the ranges of the chain that the parent holds. The head to send is the hash
			// (After) at the end of the newest range. Lane is the stream's ID.
			if branch.Last == lastDelivered {
				due = append(due, journal.Statement{
					Kind: journal.StatementHead,
					By:   s.cfg.Origin,
					Lane: stream.Lane,
					Seq:  lastDelivered,
					Head: branch.After,
					At:   now.UnixNano(),
				})
				break
			}
		}
	}
	s.mu.Unlock()
	for _, head := range due {
		var signed *journal.Signed
		var err error
		isOwnStream := head.Origin == s.cfg.Origin
		if isOwnStream {
			signed, err = head.Sign(s.cfg.Signer)
		} else {
			// Only the origin, a site below, can sign. Relay the newest head that it has signed.
			signed, err = readHead(s.cfg.Ledger, head.Lane)
		}
		if !isOwnStream && err == nil {
			// If the head was signed before this site joined its current tree of sites, the parent would refuse it.
			// Drop it and wait, because the origin signs it again under the current tree.
			if s.isFromFormerRoot(signed) {
				signed = nil
			}
			if !s.claimRelayedHead(head.Lane, signed) {
				continue
			}
		}
		if err != nil {
			return fmt.Errorf("submitting the head of stream %s: %w", head.Lane, err)
		}
		if err := s.conn.Write(&wire.UploadUp{
			Body: &wire.UploadUp_Head{Head: &wire.Statement{Signed: signed.Encode()}},
		}); err != nil {
			return err
		}
	}
	return nil
}

// claimRelayedHead reports whether a head that another site has signed should be sent, and if so marks it as sent. The
// head must be new to the parent, and the parent must hold all records before it. signed is nil if there is no usable
// head.
func (s *session) claimRelayedHead(id journal.Stream, signed *journal.Signed) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	stream := s.streams[id]
	// Until the origin has signed the last delivered record, a newer head is still to come.
	stream.signedHeads.awaitingOrigin = signed == nil || signed.Seq < stream.delivered.Last()
	if signed == nil || signed.Seq <= stream.signedHeads.sentSeq || signed.Seq > stream.delivered.Last() {
		return false
	}
	stream.signedHeads.sentSeq = signed.Seq
	return true
}

// verifyStatement decodes and verifies the parent's signed statement about a stream. The statement must be of the given
// kind, and its signer must be of a higher tier than this site.
func (s *session) verifyStatement(statement *wire.Statement, kind byte) (*journal.Signed, error) {
	signed, err := journal.DecodeSigned(statement.GetSigned())
	if err != nil {
		return nil, wire.Refuse(wire.CodeMalformed, "a statement of the parent: %w", err)
	}
	if err := signed.Verify(s.cfg.Trust); err != nil {
		return nil, wire.Refuse(wire.CodeSignature, "a statement of the parent about lane %s: %w", signed.Lane, err)
	}
	if signed.Kind != kind || !topology.Outranks(signed.By, s.cfg.Origin) {
		return nil, wire.Refuse(wire.CodeMalformed, "a statement of kind %d by %s", signed.Kind, signed.By)
	}
	return signed, nil
}

// handleGrant verifies a grant and queues it for storage. A grant is the parent's signed recognition of a stream's
// epoch. The epoch is part of the stream's ID, and tells successive chains of the same origin apart.
func (s *session) handleGrant(stream *streamState, statement *wire.Statement) error {
	grant, err := s.verifyStatement(statement, journal.StatementGrant)
	if err != nil {
		return err
	}
	if grant.Origin != stream.Origin || grant.Epoch != stream.Epoch {
		return wire.Refuse(wire.CodeMalformed, "a grant for %s/%d, asked for lane %s", grant.Origin, grant.Epoch,
			stream.Lane)
	}
	s.unsavedStatements = append(s.unsavedStatements, grant)
	return nil
}

// handleReceipt verifies the parent's receipt for a stream up to a head, and queues it for storage. It refuses a
// receipt whose head is not in this site's copy of the chain. A head that could be looked up only in the archive, the
// segment files that hold older records, is accepted without that check.
func (s *session) handleReceipt(statement *wire.Statement) error {
	receipt, err := s.verifyStatement(statement, journal.StatementReceipt)
	if err != nil {
		return err
	}
	point := chainPoint{seq: receipt.Seq, head: receipt.Head}
	// held[0] reports whether this site's chain has the point. archived means that the point was not found, but may be
	// in the archive, which is not searched.
	held, _, archived, err := readChainPoints(s.cfg.Ledger, receipt.Lane, []chainPoint{point})
	if err != nil {
		return err
	}
	if !held[0] && !archived {
		return wire.Refuse(wire.CodeConflict, "a receipt for a head of lane %s at %d that was never here", receipt.Lane,
			receipt.Seq)
	}
	s.unsavedStatements = append(s.unsavedStatements, receipt)
	return nil
}
