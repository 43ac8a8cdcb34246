package upload

import (
	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// phase is what a line waits for.
type phase uint8

const (
	greeting phase = iota // the parent was asked for its ends
	ready                 // batches may go
	asking                // the parent was asked which of some places it holds
	settling              // an answer was not as expected: wait until nothing is under way
	refused               // the parent takes nothing of it for now
)

// place is a sequence of a lane with the head behind it.
type place struct {
	seq  uint64
	head journal.Hash
}

func endsAt(e journal.Ends, p place) bool {
	for _, s := range e {
		if s.Last == p.seq && s.After == p.head {
			return true
		}
	}
	return false
}

// line is the session's view of one lane.
type line struct {
	journal.Lane
	child  identity.Site // whose bytes it spends
	phase  phase
	theirs journal.Ends          // what the parent will hold when all under way is answered
	ours   map[journal.Hash]bool // heads in theirs that lie in our own chains, too
	held   map[journal.Hash]bool // answers to questions, good as long as the ends are as expected
	asked  []place
	above  journal.Ends // pieces of our chains that the parent holds
	flying int          // batches under way
	again  uint64       // lowest position that was passed over; 0: none
	stuck  uint64       // lowest position that does not fit into the parent's strands; 0: none
	vouch  vouching
}

// pass leaves a position for later.
func (l *line) pass(position uint64) {
	if l.again == 0 || position < l.again {
		l.again = position
	}
}

// fate tells what becomes of an entry whose link may be known to the parent. mine are the strands this site holds.
func (l *line) fate(link journal.Link, mine journal.Ends) journal.Fate {
	f := journal.FateOf(mine, l.theirs, link, func(_ uint64, head journal.Hash) bool { return l.ours[head] })
	if f != journal.Doubt {
		return f
	}
	held, known := l.held[link.After]
	switch {
	case !known:
		return journal.Doubt
	case held:
		return journal.Held
	}
	return journal.Missing
}

// expect notes a link as sent. It returns what the parent must hold for a new strand to be opened, if one is; ok is false when there is no room
// for that. A strand is left for what comes from below, so newer records may not use the last.
func (l *line) expect(link journal.Link, newer bool) (seen *journal.Hash, ok bool) {
	extends := false
	for _, t := range l.theirs {
		extends = extends || t.Last+1 == link.First && t.After == link.Before
	}
	var sum journal.Hash
	if !extends {
		if newer && len(l.theirs) >= journal.BranchesMax-1 {
			return nil, false
		}
		sum = l.theirs.Hash()
		seen = &sum
	}
	next, taken := l.theirs.Take(link, sum)
	if !taken {
		return nil, false
	}
	l.theirs, l.ours[link.After] = next, true
	if l.held != nil {
		l.held[link.After] = true // or the parent's answer will be another, and all of them are forgotten
	}
	l.flying++
	return seen, true
}

// settled takes the parent's ends for what they are, once nothing is under way. ours tells for each whether its end lies in our own chains.
func (l *line) settled(theirs journal.Ends, ours []bool) {
	l.phase, l.theirs, l.held, l.ours = ready, theirs, nil, make(map[journal.Hash]bool, len(theirs)+1)
	for i, t := range theirs {
		if ours[i] {
			l.ours[t.After] = true
		}
	}
}

// sweep walks the journal of a class upward, from position to position.
type sweep struct {
	next    uint64 // position of the first entry that was not looked at
	end     uint64 // where another sweep began; 0: none did
	pending []*journal.Entry
}

// back returns to a position.
func (w *sweep) back(position uint64) {
	if position < w.next {
		w.next, w.pending = position, nil
	}
}
