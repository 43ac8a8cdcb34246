package journal

import (
	"cmp"
	"encoding/binary"
	"slices"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
)

// BranchesMax is the maximum number of branches (see Ends) of one stream that a site holds. A child site does not open
// the last branch with its newest records, so that one branch remains available for sending older records.
const BranchesMax = wire.BranchesMax

// Link is an unbroken range of a stream's hash chain: a batch, a gap, or a whole branch. Each of its two ends is a
// sequence number with the matching head (the chain's hash at that point).
type Link struct {
	First  uint64 // sequence of the first record
	Before Hash   // the head before it
	Last   uint64 // sequence of the last record
	After  Hash   // the head after it
}

// Records returns the number of sequence numbers that the link spans.
func (l Link) Records() uint64 { return l.Last - l.First + 1 }

// Ends lists the branches of one stream that a site holds, ordered by their first sequence number. A branch is an
// unbroken range of the stream's hash chain.
type Ends []Link

// Hash returns a digest of the ends, which through their heads covers all records in the branches.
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

// Last returns the highest sequence number held.
func (e Ends) Last() (last uint64) {
	for _, s := range e {
		last = max(last, s.Last)
	}
	return last
}

// Records returns the total number of records in the branches. Sequence numbers where branches overlap count twice.
func (e Ends) Records() (n uint64) {
	for _, s := range e {
		n += s.Records()
	}
	return n
}

// Take decides whether a receiver that holds the branches e accepts the link l.
//
// A link is accepted if it extends a branch. It is also accepted as a new branch if expectedEndsHash, which the sender
// supplies, equals e.Hash(). That shows that the sender knew exactly which branches the receiver holds, and thus that l
// is missing. Any other link is a duplicate, conflicting or out of order, and changes nothing.
//
// Take returns the resulting ends, which are the protocol's only acknowledgement. It does not modify e.
func (e Ends) Take(l Link, expectedEndsHash Hash) (Ends, bool) {
	at := slices.IndexFunc(e, func(link Link) bool { return link.Last+1 == l.First && link.After == l.Before })
	switch {
	case l.First == 0 || l.Last < l.First:
		return e, false
	case at >= 0:
		out := slices.Clone(e)
		out[at].Last, out[at].After = l.Last, l.After
		return out.mergeWithNext(at), true
	case len(e) < BranchesMax && expectedEndsHash == e.Hash():
		out := append(slices.Clone(e), l)
		return out.mergeWithNext(len(out) - 1), true
	}
	return e, false
}

// With returns e with l merged in. All ranges must come from one site's own chains. A sender uses it to track the
// delivered ranges.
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
			// l covers this branch and replaces it.
		default:
			out = append(out, p)
		}
	}
	out = append(out, l)
	return out.sorted()
}

// HasOverlap reports whether any branches overlap. That means that two copies of the origin, the site that produces the
// stream, have both continued it.
func (e Ends) HasOverlap() bool {
	for i, s := range e {
		if e[i+1:].Overlaps(s) {
			return true
		}
	}
	return false
}

// Spans reports whether one branch covers all sequence numbers of l. It does not check that they belong to the same
// chain; see DeliveryStateOf.
func (e Ends) Spans(l Link) bool {
	return slices.ContainsFunc(e, func(link Link) bool { return link.First <= l.First && l.Last <= link.Last })
}

// Overlaps reports whether any branch overlaps l.
func (e Ends) Overlaps(l Link) bool {
	return slices.ContainsFunc(e, func(link Link) bool { return link.First <= l.Last && l.First <= link.Last })
}

// mergeWithNext merges the branch at index i with the branch that begins where it ends, if there is one, and sorts the
// branches.
func (e Ends) mergeWithNext(i int) Ends {
	next := slices.IndexFunc(e, func(link Link) bool { return link.First == e[i].Last+1 && link.Before == e[i].After })
	if next >= 0 {
		e[i].Last, e[i].After = e[next].Last, e[next].After
		e = slices.Delete(e, next, next+1)
	}
	return e.sorted()
}

func (e Ends) sorted() Ends {
	slices.SortFunc(e, func(a, b Link) int {
		return cmp.Or(cmp.Compare(a.First, b.First), slices.Compare(a.Before[:], b.Before[:]),
			cmp.Compare(a.Last, b.Last), slices.Compare(a.After[:], b.After[:]))
	})
	return e
}

// DeliveryState is the delivery state of a link, as far as its sender knows.
type DeliveryState uint8

// Delivery states.
const (
	Missing   DeliveryState = iota // the parent does not hold it
	Held                           // the parent holds it
	Uncertain                      // unknown; the sender must ask the parent
)

// DeliveryStateOf returns the delivery state of l, given this site's branches (mine) and those that the parent reported
// (theirs). has reports whether this site holds the given head at the given sequence number. Sequence numbers alone
// prove nothing: the parent holds l only if one of its branches ends at a head of the local branch that contains l.
func DeliveryStateOf(mine, theirs Ends, l Link, has func(seq uint64, head Hash) bool) DeliveryState {
	state := Missing
	for _, their := range theirs {
		if their.Last < l.First || their.First > l.Last {
			continue
		}
		// The parent holds l if its branch spans l, and ends at a head that this site has in the same branch as l.
		if their.First <= l.First && l.Last <= their.Last && isSameBranch(mine, l, their.Last) &&
			has(their.Last, their.After) {
			return Held
		}
		state = Uncertain
	}
	return state
}

// isSameBranch reports whether exactly one local branch spans l, and that branch reaches seq.
func isSameBranch(mine Ends, l Link, seq uint64) bool {
	overlapping := 0
	for _, s := range mine {
		if s.First <= seq && l.First <= s.Last {
			overlapping++
			if l.First < s.First || seq > s.Last {
				return false
			}
		}
	}
	return overlapping == 1
}
