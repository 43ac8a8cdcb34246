package upload

import (
	"slices"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// phase is the state of one record stream's upload to the parent site.
//
// The records of a stream form a hash chain, and a head is the chain's hash after a given record. A link (journal.Link)
// is an unbroken range of the chain. It runs from sequence number First to Last, and Before and After are the heads at
// its two boundaries. Both a batch of records and a branch are described by a link.
//
// A branch is a range of the chain that a site holds without interruption, and a site may hold several. The list of a
// site's branches is called its ends (journal.Ends). The parent acknowledges batches by replying with its ends.
type phase uint8

const (
	phaseAwaitingEnds phase = iota // waiting for the parent's first list of branches
	phaseReady                     // batches may be sent
	phaseAsking                    // waiting for the parent to say which of the chain points in asked it holds
	phaseResync                    // a reply was unexpected; waiting until no batch is in flight
	phaseRefused                   // the parent currently refuses the stream
)

// chainPoint is a sequence number in a stream, with the head of the hash chain after that record.
type chainPoint struct {
	seq  uint64
	head journal.Hash
}

// hasEndAt reports whether one of the branches in ends has p as its last point.
func hasEndAt(ends journal.Ends, p chainPoint) bool {
	for _, branch := range ends {
		if branch.Last == p.seq && branch.After == p.head {
			return true
		}
	}
	return false
}

// streamState is the state of one record stream within a session, which is one upload connection to the parent.
// Sequence numbers count the records within the stream. Positions count the records in this site's journal, in which
// all streams of one class (a type of record) are interleaved.
type streamState struct {
	journal.Lane               // the stream
	child        identity.Site // the child site whose share of the upload bandwidth this stream uses
	phase        phase
	// parentEnds lists the branches that the parent will have once all batches in flight are acknowledged.
	parentEnds  journal.Ends
	sharedHeads map[journal.Hash]bool // the final heads of the parent's branches that this site holds too
	// heldByParent records, for each head that the parent was asked about, whether it holds that head. The answers are
	// valid only while the parent's actual ends match parentEnds.
	heldByParent map[journal.Hash]bool
	// asked lists the chain points of the pending request to the parent.
	asked        []chainPoint
	delivered    journal.Ends // the ranges of this site's branches that the parent holds
	inFlight     int          // unacknowledged batches
	firstSkipped uint64       // lowest position that was skipped; 0 if none
	// lowest position that cannot be sent because it does not fit the parent's branches; 0 if none
	firstUnsendable uint64
	// The site that produced the stream signs some of its heads. signedHeads tracks which of those signatures have been
	// sent to the parent.
	signedHeads headProgress
}

// skip marks a journal position to be retried later. Only the lowest one is kept, because the retry begins there.
func (s *streamState) skip(position uint64) {
	if s.firstSkipped == 0 || position < s.firstSkipped {
		s.firstSkipped = position
	}
}

// classify determines whether the parent holds the journal entry (batch) with the given link. The result is Held,
// Missing, or Uncertain if the parent must be asked. localEnds lists the branches that this site holds.
func (s *streamState) classify(link journal.Link, localEnds journal.Ends) journal.DeliveryState {
	// First compare the branches of the two sites. The callback reports whether this site holds the head at which one
	// of the parent's branches ends.
	delivery := journal.DeliveryStateOf(localEnds, s.parentEnds, link, func(_ uint64, head journal.Hash) bool {
		return s.sharedHeads[head]
	})
	if delivery != journal.Uncertain {
		return delivery
	}
	// The branches do not settle it, so look for an earlier answer from the parent.
	held, known := s.heldByParent[link.After]
	switch {
	case !known:
		return journal.Uncertain
	case held:
		return journal.Held
	}
	return journal.Missing
}

// markSent records link as sent. If link extends one of the parent's branches, expectedEndsHash is nil. Otherwise link
// opens a new branch, and expectedEndsHash must be sent with it. The parent accepts the new branch only if its own ends
// have that hash.
//
// The number of branches is limited, and ok is false if no further branch can be opened. A session may run two cursors,
// one over the newest records and one over the backlog. The last available branch is reserved for the backlog, so it
// cannot be opened if fromNewestCursor is set.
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
	nextEnds, accepted := s.parentEnds.Take(link, endsHash)
	if !accepted {
		return nil, false
	}
	s.parentEnds = nextEnds
	s.sharedHeads[link.After] = true
	if s.heldByParent != nil {
		s.heldByParent[link.After] = true // if the parent's reply disagrees, the whole map is discarded
	}
	s.inFlight++
	return expectedEndsHash, true
}

// reset replaces parentEnds with the ends that the parent has reported. It is called once no batch is in flight.
// holdsHead[i] reports whether this site also holds the final head of reportedEnds[i].
func (s *streamState) reset(reportedEnds journal.Ends, holdsHead []bool) {
	s.phase = phaseReady
	s.parentEnds = reportedEnds
	s.heldByParent = nil
	s.sharedHeads = make(map[journal.Hash]bool, len(reportedEnds)+1)
	for i, branch := range reportedEnds {
		if holdsHead[i] {
			s.sharedHeads[branch.After] = true
		}
	}
}

// cursor iterates over the journal of a class in order of position.
type cursor struct {
	next uint64 // position of the first entry not yet examined
	// Where the backlog cursor stops: the position at which the cursor over the newest records started. It is 0 for any
	// other cursor.
	backlogEnd uint64
	pending    []*journal.Entry // entries that have been read from the journal, but not yet examined
}

// rewind moves the cursor back to position, if it has passed it.
func (c *cursor) rewind(position uint64) {
	if position < c.next {
		c.next = position
		c.pending = nil
	}
}
