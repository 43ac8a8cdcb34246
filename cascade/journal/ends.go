package journal

import (
	"cmp"
	"encoding/binary"
	"slices"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
)

// BranchesMax is the maximum number of branches (see Ends) of one stream that a site holds. A stream is a sequence of
// records from one site, linked by a hash chain.
//
// A child site may send its newest records ahead of older ones, which opens a new branch at its parent. It does so only
// if the parent then still has a free branch for the older records.
const BranchesMax = wire.BranchesMax

// Link is an unbroken range of a stream's hash chain: a batch of records, a gap (a placeholder for discarded records),
// or a whole branch. Each of its two ends is a sequence number with the matching head (the chain's hash at that point).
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
	// The leading tag distinguishes this hash from the journal's other hashes.
	b = append(b, hashEnds)
	for _, branch := range e {
		b = binary.BigEndian.AppendUint64(b, branch.First)
		b = append(b, branch.Before[:]...)
		b = binary.BigEndian.AppendUint64(b, branch.Last)
		b = append(b, branch.After[:]...)
	}
	return gmcrypto.SM3(b)
}

// Last returns the highest sequence number held.
func (e Ends) Last() (last uint64) {
	for _, branch := range e {
		last = max(last, branch.Last)
	}
	return last
}

// Records returns the total number of records in the branches. Sequence numbers where branches overlap count twice.
func (e Ends) Records() (n uint64) {
	for _, branch := range e {
		n += branch.Records()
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
	extended := slices.IndexFunc(e, func(branch Link) bool {
		return branch.Last+1 == l.First && branch.After == l.Before
	})
	switch {
	case l.First == 0 || l.Last < l.First:
		return e, false
	case extended >= 0:
		out := slices.Clone(e)
		out[extended].Last, out[extended].After = l.Last, l.After
		return out.mergeWithNext(extended), true
	case len(e) < BranchesMax && expectedEndsHash == e.Hash():
		out := append(slices.Clone(e), l)
		return out.mergeWithNext(len(out) - 1), true
	}
	return e, false
}

// With returns e with l merged in. A sender uses it to track the ranges that it has delivered. It performs none of the
// checks of Take, so l and the branches must all come from the sender's own chains.
func (e Ends) With(l Link) Ends {
	out := make(Ends, 0, len(e)+1)
	for _, branch := range e {
		switch {
		case branch.First <= l.First && l.Last <= branch.Last:
			return e
		// In this case and the next, the branch adjoins l, so l grows to include it.
		case branch.Last+1 == l.First && branch.After == l.Before:
			l.First, l.Before = branch.First, branch.Before
		case l.Last+1 == branch.First && l.After == branch.Before:
			l.Last, l.After = branch.Last, branch.After
		case l.First <= branch.First && branch.Last <= l.Last:
			// l covers this branch and replaces it.
		default:
			out = append(out, branch)
		}
	}
	out = append(out, l)
	return out.sorted()
}

// HasOverlap reports whether any branches overlap. That means that two copies of the origin, the site that produces the
// stream, have both continued it.
func (e Ends) HasOverlap() bool {
	for i, branch := range e {
		if e[i+1:].Overlaps(branch) {
			return true
		}
	}
	return false
}

// Spans reports whether one branch covers all sequence numbers of l. It does not check that they belong to the same
// chain; see DeliveryStateOf.
func (e Ends) Spans(l Link) bool {
	return slices.ContainsFunc(e, func(branch Link) bool { return branch.First <= l.First && l.Last <= branch.Last })
}

// Overlaps reports whether any branch overlaps l.
func (e Ends) Overlaps(l Link) bool {
	return slices.ContainsFunc(e, func(branch Link) bool { return branch.First <= l.Last && l.First <= branch.Last })
}

// mergeWithNext merges the branch at index i with the branch that begins where it ends, if there is one, and sorts the
// branches.
func (e Ends) mergeWithNext(i int) Ends {
	next := slices.IndexFunc(e, func(branch Link) bool {
		return branch.First == e[i].Last+1 && branch.Before == e[i].After
	})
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
// (theirs). has reports whether this site holds the given head at the given sequence number.
//
// Sequence numbers alone prove nothing, because the parent may hold different records under the same numbers. The state
// is therefore Uncertain if a branch of the parent overlaps l but cannot be shown to contain it.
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

// isSameBranch reports whether the sequence numbers from l.First to seq all lie in one local branch, and no other local
// branch overlaps them.
func isSameBranch(mine Ends, l Link, seq uint64) bool {
	overlapping := 0
	for _, branch := range mine {
		if branch.First <= seq && l.First <= branch.Last {
			overlapping++
			if l.First < branch.First || seq > branch.Last {
				return false
			}
		}
	}
	return overlapping == 1
}
