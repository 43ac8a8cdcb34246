package upload

import (
	"slices"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// phase is the upload state of one stream.
type phase uint8

const (
	phaseHello   phase = iota // waiting for the parent's ends
	phaseReady                // batches may be sent
	phaseAsking               // waiting to learn which chain points the parent holds
	phaseResync               // a reply was unexpected; waiting until no batch is in flight
	phaseRefused              // the parent currently refuses the stream
)

// chainPoint is a sequence number in a stream, with the head of the hash chain after that record.
type chainPoint struct {
	seq  uint64
	head journal.Hash
}

// hasEndAt reports whether one of the branches in e ends at p.
func hasEndAt(e journal.Ends, p chainPoint) bool {
	for _, s := range e {
		if s.Last == p.seq && s.After == p.head {
			return true
		}
	}
	return false
}

// streamState is a session's view of one record stream. A stream consists of branches (unbroken ranges of its hash
// chain), which journal.Ends lists. A position counts records in the journal of the whole class, not within one stream.
type streamState struct {
	journal.Lane                  // the stream
	child           identity.Site // the child whose share of the link the stream uses
	phase           phase
	parentEnds      journal.Ends          // the parent's ends once all batches in flight are acknowledged
	ownHeads        map[journal.Hash]bool // heads in parentEnds that are also in our own chains
	heldByParent    map[journal.Hash]bool // the parent's replies about chain points; valid while its ends are as expected
	asked           []chainPoint
	delivered       journal.Ends // pieces of our chains that the parent holds
	inFlight        int          // unacknowledged batches
	firstSkipped    uint64       // lowest position that was skipped; 0 if none
	firstUnsendable uint64       // lowest position that does not fit the parent's branches; 0 if none
	heads           headProgress
}

// skip marks a position to be retried later.
func (s *streamState) skip(position uint64) {
	if s.firstSkipped == 0 || position < s.firstSkipped {
		s.firstSkipped = position
	}
}

// classify determines whether the parent holds the entry with the given link (its range of the hash chain), lacks it,
// or must be asked. localEnds lists the branches that this site holds.
func (s *streamState) classify(link journal.Link, localEnds journal.Ends) journal.DeliveryState {
	delivery := journal.DeliveryStateOf(localEnds, s.parentEnds, link, func(_ uint64, head journal.Hash) bool {
		return s.ownHeads[head]
	})
	if delivery != journal.Uncertain {
		return delivery
	}
	held, known := s.heldByParent[link.After]
	switch {
	case !known:
		return journal.Uncertain
	case held:
		return journal.Held
	}
	return journal.Missing
}

// markSent records link as sent. If link opens a new branch, expectedEndsHash is the hash of the ends that the parent
// must have to accept it. ok is false if no further branch can be opened. One branch is reserved for older records, so
// the cursor over the newest records may not use the last one.
func (s *streamState) markSent(link journal.Link, fromNewestCursor bool) (expectedEndsHash *journal.Hash, ok bool) {
	extends := slices.ContainsFunc(s.parentEnds, func(branch journal.Link) bool {
		return branch.Last+1 == link.First && branch.After == link.Before
	})
	var endsHash journal.Hash
	if !extends {
		if fromNewestCursor && len(s.parentEnds) >= journal.BranchesMax-1 {
			return nil, false
		}
		endsHash = s.parentEnds.Hash()
		expectedEndsHash = &endsHash
	}
	// Take predicts the parent's ends after it accepts the link.
	next, taken := s.parentEnds.Take(link, endsHash)
	if !taken {
		return nil, false
	}
	s.parentEnds = next
	s.ownHeads[link.After] = true
	if s.heldByParent != nil {
		s.heldByParent[link.After] = true // if the parent's reply disagrees, the whole map is discarded
	}
	s.inFlight++
	return expectedEndsHash, true
}

// reset adopts the parent's ends once no batch is in flight. ours[i] reports whether the end of theirs[i] is in our own
// chains.
func (s *streamState) reset(theirs journal.Ends, ours []bool) {
	s.phase = phaseReady
	s.parentEnds = theirs
	s.heldByParent = nil
	s.ownHeads = make(map[journal.Hash]bool, len(theirs)+1)
	for i, t := range theirs {
		if ours[i] {
			s.ownHeads[t.After] = true
		}
	}
}

// cursor iterates over the journal of a class in order of position.
type cursor struct {
	next    uint64 // position of the first entry not yet examined
	end     uint64 // position where another cursor started; 0 if there is none
	pending []*journal.Entry
}

// rewind moves the cursor back to position, if it has passed it.
func (c *cursor) rewind(position uint64) {
	if position < c.next {
		c.next = position
		c.pending = nil
	}
}
