package upload

import (
	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// phase is what a line waits for.
type phase uint8

const (
	phaseHello   phase = iota // the parent was asked for its ends
	phaseReady                // batches may go
	phaseAsking               // the parent was asked which of some places it holds
	phaseResync               // an answer was not as expected: wait until nothing is under way
	phaseRefused              // the parent takes nothing of it for now
)

// chainPoint is a sequence of a lane with the head behind it.
type chainPoint struct {
	seq  uint64
	head journal.Hash
}

func hasEndAt(e journal.Ends, p chainPoint) bool {
	for _, s := range e {
		if s.Last == p.seq && s.After == p.head {
			return true
		}
	}
	return false
}

// streamState is the session's view of one lane.
type streamState struct {
	journal.Lane
	child        identity.Site // whose bytes it spends
	phase        phase
	parentEnds   journal.Ends          // what the parent will hold when all under way is answered
	ownHeads     map[journal.Hash]bool // heads in theirs that lie in our own chains, too
	heldByParent map[journal.Hash]bool // answers to questions, good as long as the ends are as expected
	asked        []chainPoint
	delivered    journal.Ends // pieces of our chains that the parent holds
	inFlight     int          // batches under way
	retryFrom    uint64       // lowest position that was passed over; 0: none
	stuckAt      uint64       // lowest position that does not fit into the parent's strands; 0: none
	heads        headProgress
}

// skip leaves a position for later.
func (s *streamState) skip(position uint64) {
	if s.retryFrom == 0 || position < s.retryFrom {
		s.retryFrom = position
	}
}

// classify tells what becomes of an entry whose link may be known to the parent. mine are the strands this site holds.
func (s *streamState) classify(link journal.Link, mine journal.Ends) journal.Fate {
	f := journal.FateOf(mine, s.parentEnds, link, func(_ uint64, head journal.Hash) bool { return s.ownHeads[head] })
	if f != journal.Doubt {
		return f
	}
	held, known := s.heldByParent[link.After]
	switch {
	case !known:
		return journal.Doubt
	case held:
		return journal.Held
	}
	return journal.Missing
}

// markSent notes a link as sent. It returns what the parent must hold for a new strand to be opened, if one is; ok is false when there is no room
// for that. A strand is left for what comes from below, so newer records may not use the last.
func (s *streamState) markSent(link journal.Link, newer bool) (seen *journal.Hash, ok bool) {
	extends := false
	for _, t := range s.parentEnds {
		extends = extends || t.Last+1 == link.First && t.After == link.Before
	}
	var sum journal.Hash
	if !extends {
		if newer && len(s.parentEnds) >= journal.BranchesMax-1 {
			return nil, false
		}
		sum = s.parentEnds.Hash()
		seen = &sum
	}
	next, taken := s.parentEnds.Take(link, sum)
	if !taken {
		return nil, false
	}
	s.parentEnds, s.ownHeads[link.After] = next, true
	if s.heldByParent != nil {
		s.heldByParent[link.After] = true // or the parent's answer will be another, and all of them are forgotten
	}
	s.inFlight++
	return seen, true
}

// reset takes the parent's ends for what they are, once nothing is under way. ours tells for each whether its end lies in our own chains.
func (s *streamState) reset(theirs journal.Ends, ours []bool) {
	s.phase, s.parentEnds, s.heldByParent, s.ownHeads = phaseReady, theirs, nil, make(map[journal.Hash]bool, len(theirs)+1)
	for i, t := range theirs {
		if ours[i] {
			s.ownHeads[t.After] = true
		}
	}
}

// cursor walks the journal of a class upward, from position to position.
type cursor struct {
	next    uint64 // position of the first entry that was not looked at
	end     uint64 // where another sweep began; 0: none did
	pending []*journal.Entry
}

// rewind returns to a position.
func (c *cursor) rewind(position uint64) {
	if position < c.next {
		c.next, c.pending = position, nil
	}
}
