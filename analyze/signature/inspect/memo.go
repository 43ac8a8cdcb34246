package inspect

import "math"

// memoKind is the conclusion that can be drawn when a keyword fails. A Program is the list of a rule's keywords, each
// of which is a Step, and it is matched by backtracking. A keyword fails if no match of it lets all later keywords
// match too.
//
// This result depends only on the offset at which the keyword starts, and on the variables that the keywords
// byte_extract and byte_math write. As long as no variable has been written, a start offset that has failed need not be
// tried again. A keyword that may match anywhere after its start offset also fails from every later offset.
type memoKind uint8

const (
	// memoNone means that failures of the keyword are not recorded.
	memoNone        memoKind = iota
	memoSameStart            // fails again from the same start
	memoLaterStarts          // fails from every later start too
	memoAnyStart             // does not depend on the start, so the search is over
)

// memoKinds returns the memoKind of each keyword. The first keyword is tried only once and needs none.
func memoKinds(keywords []Step) []memoKind {
	list := make([]memoKind, len(keywords))
	for i, keyword := range keywords {
		if i > 0 && i < keywordsMax {
			list[i] = memoKindOf(keyword)
		}
		switch keyword.(type) {
		// Keywords after this one keep memoNone.
		case *ByteExtract, *ByteMath:
			return list // later keywords may depend on the variable that it writes
		}
	}
	return list
}

// memoKindOf returns the memoKind of one keyword. A relative keyword starts where the previous match ended. Any other
// keyword counts from the beginning of the buffer.
func memoKindOf(keyword Step) memoKind {
	switch t := keyword.(type) {
	case *Content:
		switch {
		case t.Negated:
			return memoSameStart
		case !t.Relative():
			return memoAnyStart
		case !t.HasWithin && !t.HasDepth && !t.HasOffset:
			return memoLaterStarts
		}
	case *Regex:
		switch {
		case t.Negated:
			return memoSameStart
		case !t.Relative:
			return memoAnyStart
		// Whether the expression matches at a position does not depend on the text before that position. A later start
		// offset therefore offers no match that has not been tried already.
		case t.Expr.IsPrefixIndependent():
			return memoLaterStarts
		}
	}
	return memoSameStart
}

const (
	// These limits follow from the bit widths in keyAndSlot.
	keywordsMax   = 1 << 10
	runsMax       = 1 << 22
	memoTableSize = 1 << 12
	// memoAfterWork is the work, as counted in Scratch.workDone, that a run must have done before memoSameStart
	// failures are recorded. Short runs therefore never use the hash table.
	memoAfterWork = 20
)

// failsFromLaterStarts reports whether a keyword that has failed once also fails from every later start.
func (p *Program) failsFromLaterStarts(index int) bool {
	return index < len(p.memoKinds) && p.memoKinds[index] == memoLaterStarts
}

// failureMemo records the failed attempts of the programs that run on a Scratch, the working memory of one goroutine. A
// run is one execution of one program. One program may run inside another.
type failureMemo struct {
	failsFrom     []int32  // by keyword: the lowest start known to fail, or math.MaxInt32
	currentRun    int      // number of the current run, which is part of each key in table
	keywordOffset int      // offset of the current run's keywords in failsFrom
	runCount      int      // runs started so far
	table         []uint64 // hash table of failed starts, by run and keyword; collisions overwrite
}

// begin starts a run of a program with keywordCount keywords. It returns the values that end needs to resume the
// enclosing run.
func (m *failureMemo) begin(keywordCount int) (outerRun, outerOffset int) {
	outerRun = m.currentRun
	outerOffset = m.keywordOffset
	m.runCount++
	// The run numbers wrap around, so old keys must be removed before their numbers are reused.
	if m.runCount == runsMax {
		m.runCount = 1
		clear(m.table)
	}
	m.currentRun = m.runCount
	m.keywordOffset = len(m.failsFrom)
	for range keywordCount {
		m.failsFrom = append(m.failsFrom, math.MaxInt32)
	}
	return outerRun, outerOffset
}

func (m *failureMemo) end(outerRun, outerOffset int) {
	m.failsFrom = m.failsFrom[:m.keywordOffset]
	m.currentRun = outerRun
	m.keywordOffset = outerOffset
}

// keyAndSlot returns the key of a failed attempt and its slot in table. The key packs the run (22 bits), the keyword's
// index (10 bits) and the start offset (32 bits). The slot is the top 12 bits of a multiplicative hash.
func (m *failureMemo) keyAndSlot(index, offset int) (key uint64, slot int) {
	key = uint64(m.currentRun)<<42 | uint64(index)<<32 | uint64(uint32(offset))
	return key, int(key * 0x9E3779B97F4A7C15 >> 52)
}

// isKnownFailure reports whether a keyword is known to fail from s.matchEnd, the offset at which it starts.
func (s *Scratch) isKnownFailure(kind memoKind, index int) bool {
	if kind != memoSameStart {
		return s.matchEnd >= int(s.memo.failsFrom[s.memo.keywordOffset+index])
	}
	if s.workDone < memoAfterWork || s.memo.table == nil {
		return false
	}
	key, slot := s.memo.keyAndSlot(index, s.matchEnd)
	return s.memo.table[slot] == key
}

// recordFailure records that a keyword failed from a start.
func (s *Scratch) recordFailure(kind memoKind, index, offset int) {
	switch {
	case kind == memoAnyStart:
		s.stop = true
	case kind == memoLaterStarts:
		from := &s.memo.failsFrom[s.memo.keywordOffset+index]
		*from = min(*from, int32(offset))
	case s.workDone >= memoAfterWork:
		if s.memo.table == nil {
			s.memo.table = make([]uint64, memoTableSize)
		}
		key, slot := s.memo.keyAndSlot(index, offset)
		s.memo.table[slot] = key
	}
}
