package pcre

import "bytes"

// spanState is the cache of one span during one search. A span is a repetition of one byte set, such as [a-z]+, and a
// run is a stretch of input whose bytes are all in that set. The cache holds the extent of the current run, and the end
// positions of the span from which the rest of the pattern has failed to match.
//
// Failed positions are not cached for a contextual command. For such a command, the rest of the match depends on more
// than the position, for example on captured groups.
type spanState struct {
	from, to int32 // the bytes in [from, to) are in the set; from is noPos at first
	// failFrom and failTo are the inclusive range of end positions that have failed. All bytes between them are in the
	// set. The range is empty if failTo < failFrom.
	failFrom, failTo int32
}

// runEnd returns the end of the run of the span's set that starts at pos, up to limit.
func (s *search) runEnd(state *spanState, sp *span, pos, limit int32) int32 {
	switch {
	case state.from != noPos && pos >= state.from && pos <= state.to:
		// The position is inside the cached run, so the cache stays as it is.
	case state.from != noPos && pos < state.from:
		// The position is before the cached run. Scan the bytes in between.
		if to := s.scanSet(sp, pos, min(state.from, limit)); to < state.from {
			// The new run ends before the cached one, and replaces it.
			state.from = pos
			state.to = to
			return to
		}
		// The two runs are one.
		state.from = pos
	default:
		// Nothing useful is cached. Start an empty run.
		state.from = pos
		state.to = pos
	}
	// The cached run now includes pos. Extend it toward limit.
	if state.to < limit {
		state.to = s.scanSet(sp, state.to, limit)
	}
	return min(state.to, limit)
}

// scanSet finds the first byte from pos on that is not in the span's set, up to limit.
func (s *search) scanSet(sp *span, pos, limit int32) int32 {
	start := pos
	// stop is the only byte that is not in the set. It is stopNever if the set has all bytes, and stopMany if it lacks
	// several.
	switch sp.stop {
	case stopNever:
		return limit
	case stopMany:
		for pos < limit && sp.set.has(s.data[pos]) {
			pos++
		}
	default:
		if n := bytes.IndexByte(s.data[pos:limit], byte(sp.stop)); n >= 0 {
			pos += int32(n)
		} else {
			pos = limit
		}
	}
	// Charge the scanned bytes to the search's budget of remaining steps.
	s.stepsLeft -= int(pos-start) / bytesPerStep
	return pos
}

// matchSpan executes the span command cmd, whose index in the program is pc. cmd.n is the number of its span. matchSpan
// consumes a run of bytes from pos, and returns the position after it. Unless the span is possessive, it pushes a
// backtracking frame to try other lengths.
func (s *search) matchSpan(cmd *command, pc, pos int32) (to int32, ok bool) {
	sp := &s.spans[cmd.n]
	state := &s.spanStates[cmd.n]
	size := int32(len(s.data))
	if sp.min > size-pos {
		return 0, false
	}
	// low and high are the earliest and the latest position at which the span may end.
	low, high := pos+sp.min, size
	if sp.max < size-pos {
		high = pos + sp.max
	}
	if sp.form == lazy {
		if s.runEnd(state, sp, pos, low) < low {
			return 0, false
		}
		return s.findLazyEnd(cmd, pc, low, high)
	}
	high = s.runEnd(state, sp, pos, high)
	if high < low {
		return 0, false
	}
	if sp.form == possessive {
		return high, true
	}
	return s.findGreedyEnd(cmd, pc, high, low)
}

// retrySpan tries the next length of a span whose last length failed: a shorter one for a greedy span, a longer one for
// a lazy span. f.at is the end position that failed, and f.to is the last one to try.
func (s *search) retrySpan(f frame) (to int32, ok bool) {
	cmd := &s.commands[f.pc]
	sp := &s.spans[cmd.n]
	// Remember the end position that failed.
	if !cmd.contextual && s.canMemoize(f.at) {
		s.spanStates[cmd.n].recordFailure(f.at, f.at, s.data, sp.set)
	}
	if f.kind == shortenSpan {
		return s.findGreedyEnd(cmd, f.pc, f.at-1, f.to)
	}
	if f.at < f.to && sp.set.has(s.data[f.at]) {
		return s.findLazyEnd(cmd, f.pc, f.at+1, f.to)
	}
	return 0, false
}

// canMemoize reports whether a failure at pos is independent of how the search got there. That is not so if an
// enclosing loop began its current iteration at pos. The iteration is then empty, and only a non-empty iteration may be
// followed by another.
func (s *search) canMemoize(pos int32) bool {
	// Each of these registers holds the position at which a loop began its current iteration.
	for _, register := range s.loopRegisters {
		if s.registers[register] == pos {
			return false
		}
	}
	return true
}

// recordFailure records that the span fails if it ends anywhere in [from, to]. Only one range is kept. The new range is
// merged with the old one if they overlap, or if they are adjacent and the byte between them is in the set; otherwise
// it replaces the old one.
func (s *spanState) recordFailure(from, to int32, data []byte, set *byteSet) {
	switch {
	case s.failTo < s.failFrom:
		s.failFrom = from
		s.failTo = to
	case from <= s.failTo && to >= s.failFrom,
		from == s.failTo+1 && set.has(data[s.failTo]),
		to == s.failFrom-1 && set.has(data[to]):
		s.failFrom = min(s.failFrom, from)
		s.failTo = max(s.failTo, to)
	default:
		s.failFrom = from
		s.failTo = to
	}
}

// canFollow reports whether the rest of the pattern can begin with the byte at pos. sp.follow holds the possible bytes,
// or is nil if they are unknown.
func (s *search) canFollow(sp *span, pos int32) bool {
	if sp.follow == nil {
		return true
	}
	return int(pos) < len(s.data) && sp.follow.has(s.data[pos])
}

// findGreedyEnd finds the last position from high down to low at which the span may end successfully.
func (s *search) findGreedyEnd(cmd *command, pc, high, low int32) (to int32, ok bool) {
	sp := &s.spans[cmd.n]
	state := &s.spanStates[cmd.n]
	hasFailedRange := !cmd.contextual && state.failFrom <= state.failTo
	scanned, pos := 0, high
	for ; pos >= low; pos-- {
		if hasFailedRange && pos >= state.failFrom && pos <= state.failTo {
			pos = state.failFrom // skip the failed range; the loop's decrement moves below it
			continue
		}
		if s.canFollow(sp, pos) {
			break
		}
		scanned++
	}
	s.stepsLeft -= scanned / bytesPerStep
	// Every end position that was passed over has failed.
	if !cmd.contextual && pos < high {
		state.recordFailure(max(pos+1, low), high, s.data, sp.set)
	}
	if pos < low {
		return 0, false
	}
	s.push(frame{kind: shortenSpan, pc: pc, at: pos, to: low})
	return pos, true
}

// findLazyEnd finds the first position from low up to high at which the span may end successfully.
func (s *search) findLazyEnd(cmd *command, pc, low, high int32) (to int32, ok bool) {
	sp := &s.spans[cmd.n]
	state := &s.spanStates[cmd.n]
	hasFailedRange := !cmd.contextual && state.failFrom <= state.failTo
	scanned, pos := 0, low
	for ; ; pos++ {
		if hasFailedRange && pos >= state.failFrom && pos <= state.failTo {
			// Skip to the last position of the failed range. The loop's increment moves past it.
			pos = min(state.failTo, high)
		} else if s.canFollow(sp, pos) {
			ok = true
			break
		}
		scanned++
		// Stop if the span cannot grow by another byte.
		if pos == high || !sp.set.has(s.data[pos]) {
			break
		}
	}
	s.stepsLeft -= scanned / bytesPerStep
	// Every end position that was passed over has failed.
	if !cmd.contextual {
		lastFailed := pos
		if ok {
			lastFailed--
		}
		if lastFailed >= low {
			state.recordFailure(low, lastFailed, s.data, sp.set)
		}
	}
	if ok {
		s.push(frame{kind: lengthenSpan, pc: pc, at: pos, to: high})
	}
	return pos, ok
}

const (
	failureTableSize = 1 << 16
	// hashMultiplier has well-mixed bits, and is odd so that multiplication is a bijection.
	hashMultiplier = 0x9E3779B97F4A7C15
)

// failureTable is a hash table of failed search states. Collisions overwrite.
type failureTable struct {
	table     []uint64
	saltState uint64 // state of the generator of salts; advances with each search
	salt      uint64 // mixed into the current search's entries, so that stale ones do not match
}

// begin starts a new search. It derives a fresh salt with SplitMix64, which invalidates the table without clearing it.
func (f *failureTable) begin() {
	f.saltState += hashMultiplier
	mixed := (f.saltState ^ f.saltState>>30) * 0xBF58476D1CE4E5B9
	mixed = (mixed ^ mixed>>27) * 0x94D049BB133111EB
	f.salt = mixed ^ mixed>>31
}

func (f *failureTable) has(key uint64) bool {
	// The top 16 bits of a key select its slot.
	return f.table != nil && f.table[key>>48] == key^f.salt
}

func (f *failureTable) add(key uint64) {
	if f.table == nil {
		f.table = make([]uint64, failureTableSize)
	}
	f.table[key>>48] = key ^ f.salt
}

// stateKey hashes a command and a position, and the captured groups if the command depends on them.
func (s *search) stateKey(cmd *command, pc, pos int32) uint64 {
	packed := uint64(uint32(pc))<<32 | uint64(uint32(pos))
	key := (packed + 1) * hashMultiplier
	if !cmd.contextual {
		return key
	}
	// Mix in the registers of the referenced groups, and the position of the innermost look-behind.
	for _, register := range s.referencedRegisters {
		key = (key ^ key>>29 ^ uint64(uint32(s.registers[register]))) * hashMultiplier
	}
	return (key ^ key>>29 ^ uint64(uint32(s.lookBehindPos))) * hashMultiplier
}

// shouldTry reports whether a state is worth trying, which it is unless it is known to fail. It also pushes a frame
// that memoizes the failure if the search backtracks to this state.
func (s *search) shouldTry(cmd *command, pc, pos int32) bool {
	if s.failures.has(s.stateKey(cmd, pc, pos)) {
		return false
	}
	if s.canMemoize(pos) {
		s.push(frame{kind: memoizeFailure, pc: pc, at: pos})
	}
	return true
}
