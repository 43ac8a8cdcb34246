package inspect

import "math"

// memoKind says what can be learnt from a keyword that led nowhere. Whether a keyword and all that follow hold depends on where relative keywords start and on variables.
// So where no variable has been written yet, the same start need not be tried again; and a keyword that may lie anywhere behind the start finds less, the later it starts.
type memoKind uint8

const (
	memoNone        memoKind = iota
	memoSameStart            // fails again from the same start
	memoLaterStarts          // fails from every later start too
	memoAnyStart             // does not look at the start: the search is over
)

// memoKinds finds the memory of each keyword. The first is tried once and needs none.
func memoKinds(steps []Step) []memoKind {
	list := make([]memoKind, len(steps))
	for i, step := range steps {
		if i > 0 && i < keywordsMax {
			list[i] = memoKindOf(step)
		}
		switch step.(type) {
		case *ByteExtract, *ByteMath:
			return list // what follows may depend on what it writes
		}
	}
	return list
}

func memoKindOf(step Step) memoKind {
	switch t := step.(type) {
	case *Content:
		switch {
		case t.Negated:
		case !t.Relative():
			return memoAnyStart
		case !t.HasWithin && !t.HasDepth && !t.HasOffset:
			return memoLaterStarts
		}
	case *Regex:
		switch {
		case t.Negated:
		case !t.Relative:
			return memoAnyStart
		case t.Expr.Floats():
			return memoLaterStarts
		}
	}
	return memoSameStart
}

const (
	keywordsMax   = 1 << 10
	runsMax       = 1 << 22
	memoTableSize = 1 << 12
	// memoAfterSteps is how many steps a program takes before single starts are remembered.
	memoAfterSteps = 20
)

// failsFromLaterStarts tells whether a keyword that led nowhere once leads nowhere from any later start.
func (p *Program) failsFromLaterStarts(at int) bool {
	return at < len(p.memoKinds) && p.memoKinds[at] == memoLaterStarts
}

// failureMemo is what a Scratch remembers of the programs it runs: one may run inside another.
type failureMemo struct {
	failsFrom []int32  // by keyword: from this start on it leads nowhere
	run       int      // the present run
	base      int      // of its keywords in from
	runs      int      // begun so far
	table     []uint64 // single starts, by run and keyword; forgets by overwriting
}

// begin prepares for a program and returns what end needs to go back to the one around it.
func (m *failureMemo) begin(steps int) (run, base int) {
	run, base = m.run, m.base
	if m.runs++; m.runs == runsMax {
		m.runs = 1
		clear(m.table)
	}
	m.run, m.base = m.runs, len(m.failsFrom)
	for range steps {
		m.failsFrom = append(m.failsFrom, math.MaxInt32)
	}
	return run, base
}

func (m *failureMemo) end(run, base int) {
	m.failsFrom = m.failsFrom[:m.base]
	m.run, m.base = run, base
}

// entry names a start and says where in same it stands.
func (m *failureMemo) entry(at, offset int) (key uint64, slot int) {
	key = uint64(m.run)<<42 | uint64(at)<<32 | uint64(uint32(offset))
	return key, int(key * 0x9E3779B97F4A7C15 >> 52)
}

// isKnownFailure tells whether a keyword is known to lead nowhere from s.offset.
func (s *Scratch) isKnownFailure(m memoKind, at int) bool {
	if m != memoSameStart {
		return s.offset >= int(s.memo.failsFrom[s.memo.base+at])
	}
	if s.steps < memoAfterSteps || s.memo.table == nil {
		return false
	}
	key, slot := s.memo.entry(at, s.offset)
	return s.memo.table[slot] == key
}

// recordFailure notes that a keyword led nowhere from a start.
func (s *Scratch) recordFailure(m memoKind, at, offset int) {
	switch {
	case m == memoAnyStart:
		s.stop = true
	case m == memoLaterStarts:
		from := &s.memo.failsFrom[s.memo.base+at]
		*from = min(*from, int32(offset))
	case s.steps >= memoAfterSteps:
		if s.memo.table == nil {
			s.memo.table = make([]uint64, memoTableSize)
		}
		key, slot := s.memo.entry(at, offset)
		s.memo.table[slot] = key
	}
}
