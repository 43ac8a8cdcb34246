package journal

import (
	"cmp"
	"encoding/binary"
	"slices"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
)

// BranchesMax is how many strands of one lane a site holds at most. The last one is for what fills the lane from below.
const BranchesMax = wire.StrandsMax

// Link is one unbroken piece of a lane's chain: a batch, a gap, or a whole strand. Its ends are places in the chain, each a sequence with the
// head that belongs to it.
type Link struct {
	First  uint64 // sequence of the first record
	Before Hash   // the head before it
	Last   uint64 // sequence of the last record
	After  Hash   // the head after it
}

// Records is how many sequences the link spans.
func (l Link) Records() uint64 { return l.Last - l.First + 1 }

// Ends are the strands a site holds of one lane, ordered by their first sequence.
type Ends []Link

// Hash names the ends, and so everything they stand for.
func (e Ends) Hash() Hash {
	b := make([]byte, 0, 1+len(e)*80)
	b = append(b, hashEnds)
	for _, s := range e {
		b = binary.BigEndian.AppendUint64(b, s.First)
		b = append(b, s.Before[:]...)
		b = binary.BigEndian.AppendUint64(b, s.Last)
		b = append(b, s.After[:]...)
	}
	return gmcrypto.SM3(b)
}

// Last is the greatest sequence held.
func (e Ends) Last() (last uint64) {
	for _, s := range e {
		last = max(last, s.Last)
	}
	return last
}

// Records is how many sequences the strands hold; those of two lives count twice.
func (e Ends) Records() (n uint64) {
	for _, s := range e {
		n += s.Records()
	}
	return n
}

// Take is the whole rule of receiving. A link is taken when it extends a strand, or when its sender has seen exactly these ends and so knows
// that it is missing here: then it opens a strand. Everything else is a repeat, a rival or news out of order, and changes nothing. It
// returns the ends afterwards, which are the only acknowledgement there is; e itself is not changed.
func (e Ends) Take(l Link, seen Hash) (Ends, bool) {
	at := slices.IndexFunc(e, func(s Link) bool { return s.Last+1 == l.First && s.After == l.Before })
	switch {
	case l.First == 0 || l.Last < l.First:
		return e, false
	case at >= 0:
		out := slices.Clone(e)
		out[at].Last, out[at].After = l.Last, l.After
		return out.mergeWithNext(at), true
	case len(e) < BranchesMax && seen == e.Hash():
		out := append(slices.Clone(e), l)
		return out.mergeWithNext(len(out) - 1), true
	}
	return e, false
}

// With notes one more piece among pieces of one site's own chains, as a sender remembers what is delivered.
func (e Ends) With(l Link) Ends {
	out := make(Ends, 0, len(e)+1)
	for _, p := range e {
		switch {
		case p.First <= l.First && l.Last <= p.Last:
			return e
		case p.Last+1 == l.First && p.After == l.Before:
			l.First, l.Before = p.First, p.Before
		case l.Last+1 == p.First && l.After == p.Before:
			l.Last, l.After = p.Last, p.After
		case l.First <= p.First && p.Last <= l.Last:
		default:
			out = append(out, p)
		}
	}
	out = append(out, l)
	return out.sorted()
}

// Twice tells whether strands share sequences: then two lives have gone on in one lane.
func (e Ends) Twice() bool {
	for i, s := range e {
		if e[i+1:].Meets(s) {
			return true
		}
	}
	return false
}

// Spans tells whether one strand reaches over the whole link. Whether it is of the same chain is another question: see FateOf.
func (e Ends) Spans(l Link) bool {
	return slices.ContainsFunc(e, func(s Link) bool { return s.First <= l.First && l.Last <= s.Last })
}

// Meets tells whether any strand shares a sequence with the link.
func (e Ends) Meets(l Link) bool {
	return slices.ContainsFunc(e, func(s Link) bool { return s.First <= l.Last && l.First <= s.Last })
}

// mergeWithNext grows the strand at i by the one that begins where it ends, and puts the strands in order.
func (e Ends) mergeWithNext(i int) Ends {
	next := slices.IndexFunc(e, func(s Link) bool { return s.First == e[i].Last+1 && s.Before == e[i].After })
	if next >= 0 {
		e[i].Last, e[i].After = e[next].Last, e[next].After
		e = slices.Delete(e, next, next+1)
	}
	return e.sorted()
}

func (e Ends) sorted() Ends {
	slices.SortFunc(e, func(a, b Link) int {
		return cmp.Or(cmp.Compare(a.First, b.First), slices.Compare(a.Before[:], b.Before[:]), cmp.Compare(a.Last, b.Last), slices.Compare(a.After[:], b.After[:]))
	})
	return e
}

// Fate is what a sender knows of one of its links.
type Fate uint8

// The fates.
const (
	Missing Fate = iota // the parent does not hold it
	Held                // the parent holds it
	Doubt               // only the parent can tell: ask
)

// FateOf compares a link of a site's own strands with the ends its parent answered. has tells whether the site itself knows a place, that is
// a sequence with its head. A number alone proves nothing: the parent holds my link when a strand of its ends in a head of the same strand of mine.
func FateOf(mine, theirs Ends, l Link, has func(seq uint64, head Hash) bool) Fate {
	fate := Missing
	for _, t := range theirs {
		if t.Last < l.First || t.First > l.Last {
			continue
		}
		if t.First <= l.First && l.Last <= t.Last && isSameBranch(mine, l, t.Last) && has(t.Last, t.After) {
			return Held
		}
		fate = Doubt
	}
	return fate
}

// isSameBranch tells whether exactly one strand of mine spans the link, and that one reaches seq.
func isSameBranch(mine Ends, l Link, seq uint64) bool {
	n := 0
	for _, s := range mine {
		if s.First <= seq && l.First <= s.Last {
			n++
			if l.First < s.First || seq > s.Last {
				return false
			}
		}
	}
	return n == 1
}
