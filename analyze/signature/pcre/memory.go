package pcre

import "bytes"

// spanState is what a span knows of the subject: how far its set goes on, and where ending it led nowhere.
type spanState struct {
	from, to         int32 // bytes from … to-1 are in the set; from is nowhere at first
	failFrom, failTo int32 // positions failFrom … failTo lead nowhere, and all bytes between them are in the set; none when failTo is less
}

// runEnd tells how far the set goes on from at, up to limit.
func (s *search) runEnd(r *spanState, p *span, at, limit int32) int32 {
	switch {
	case r.from != noPos && at >= r.from && at <= r.to:
	case r.from != noPos && at < r.from: // it may go on into what is known
		if to := s.scan(p, at, min(r.from, limit)); to < r.from {
			r.from, r.to = at, to
			return to
		}
		r.from = at
	default:
		r.from, r.to = at, at
	}
	if r.to < limit {
		r.to = s.scan(p, r.to, limit)
	}
	return min(r.to, limit)
}

// scan finds the first byte from at on that is not in the set, up to limit.
func (s *search) scan(p *span, at, limit int32) int32 {
	begun := at
	switch p.stop {
	case stopNever:
		return limit
	case stopMany:
		for at < limit && p.set.has(s.data[at]) {
			at++
		}
	default:
		if n := bytes.IndexByte(s.data[at:limit], byte(p.stop)); n >= 0 {
			at += int32(n)
		} else {
			at = limit
		}
	}
	s.steps -= int(at-begun) / bytesPerStep
	return at
}

// span takes a run of bytes and leaves the other lengths open.
func (s *search) span(o *command, pc, at int32) (to int32, ok bool) {
	p, r := &s.spans[o.n], &s.runs[o.n]
	size := int32(len(s.data))
	if p.min > size-at {
		return 0, false
	}
	low, high := at+p.min, size
	if p.max < size-at {
		high = at + p.max
	}
	if p.form == lazy {
		if s.runEnd(r, p, at, low) < low {
			return 0, false
		}
		return s.findLazyEnd(o, pc, low, high)
	}
	if high = s.runEnd(r, p, at, high); high < low {
		return 0, false
	}
	if p.form == possessive {
		return high, true
	}
	return s.findGreedyEnd(o, pc, high, low)
}

// retrySpan takes up a span whose last length led nowhere.
func (s *search) retrySpan(f frame) (to int32, ok bool) {
	o := &s.list[f.pc]
	p := &s.spans[o.n]
	if !o.contextual && s.canMemoize(f.at) {
		s.runs[o.n].recordFailure(f.at, f.at, s.data, p.set)
	}
	if f.kind == shortenSpan {
		return s.findGreedyEnd(o, f.pc, f.at-1, f.to)
	}
	if f.at < f.to && p.set.has(s.data[f.at]) {
		return s.findLazyEnd(o, f.pc, f.at+1, f.to)
	}
	return 0, false
}

// canMemoize tells whether a fault at a position will be one whenever the search comes there. It will not where the round of a loop has taken nothing yet:
// that round may not be followed by another, others may.
func (s *search) canMemoize(at int32) bool {
	for _, register := range s.loopRegisters {
		if s.registers[register] == at {
			return false
		}
	}
	return true
}

// recordFailure notes that ending the span at from … to leads nowhere.
func (s *spanState) recordFailure(from, to int32, data []byte, set *byteSet) {
	switch {
	case s.failTo < s.failFrom:
		s.failFrom, s.failTo = from, to
	case from <= s.failTo && to >= s.failFrom,
		from == s.failTo+1 && set.has(data[s.failTo]),
		to == s.failFrom-1 && set.has(data[to]):
		s.failFrom, s.failTo = min(s.failFrom, from), max(s.failTo, to)
	default:
		s.failFrom, s.failTo = from, to
	}
}

// canFollow tells whether the byte at a position can follow the span.
func (s *search) canFollow(p *span, at int32) bool {
	return p.follow == nil || int(at) < len(s.data) && p.follow.has(s.data[at])
}

// findGreedyEnd finds the last place from high down to low at which the span can end with some hope.
func (s *search) findGreedyEnd(o *command, pc, high, low int32) (to int32, ok bool) {
	p, r := &s.spans[o.n], &s.runs[o.n]
	known := !o.contextual && r.failFrom <= r.failTo
	scanned, at := 0, high
	for ; at >= low; at-- {
		if known && at >= r.failFrom && at <= r.failTo {
			at = r.failFrom
			continue
		}
		if s.canFollow(p, at) {
			break
		}
		scanned++
	}
	s.steps -= scanned / bytesPerStep
	if !o.contextual && at < high {
		r.recordFailure(max(at+1, low), high, s.data, p.set)
	}
	if at < low {
		return 0, false
	}
	s.push(frame{shortenSpan, pc, at, low})
	return at, true
}

// findLazyEnd finds the first place from low up to high at which the span can end with some hope.
func (s *search) findLazyEnd(o *command, pc, low, high int32) (to int32, ok bool) {
	p, r := &s.spans[o.n], &s.runs[o.n]
	known := !o.contextual && r.failFrom <= r.failTo
	scanned, at := 0, low
	for ; ; at++ {
		if known && at >= r.failFrom && at <= r.failTo {
			at = min(r.failTo, high)
		} else if s.canFollow(p, at) {
			ok = true
			break
		}
		scanned++
		if at == high || !p.set.has(s.data[at]) {
			break
		}
	}
	s.steps -= scanned / bytesPerStep
	if last := at; !o.contextual {
		if ok {
			last--
		}
		if last >= low {
			r.recordFailure(low, last, s.data, p.set)
		}
	}
	if ok {
		s.push(frame{lengthenSpan, pc, at, high})
	}
	return at, ok
}

const (
	failureTableSize = 1 << 16
	// hashMultiplier is an odd number with well mixed bits: multiplying with it loses nothing.
	hashMultiplier = 0x9E3779B97F4A7C15
)

// failureTable are places that led nowhere. The table forgets by overwriting.
type failureTable struct {
	table []uint64
	count uint64 // of searches
	salt  uint64 // mixed into the entries of the present one, so that none of an earlier one is taken for its own
}

func (f *failureTable) begin() {
	f.count += hashMultiplier
	mark := (f.count ^ f.count>>30) * 0xBF58476D1CE4E5B9
	mark = (mark ^ mark>>27) * 0x94D049BB133111EB
	f.salt = mark ^ mark>>31
}

func (f *failureTable) has(key uint64) bool {
	return f.table != nil && f.table[key>>48] == key^f.salt
}

func (f *failureTable) add(key uint64) {
	if f.table == nil {
		f.table = make([]uint64, failureTableSize)
	}
	f.table[key>>48] = key ^ f.salt
}

// stateKey names a command and a position, and what groups took where that matters.
func (s *search) stateKey(o *command, pc, at int32) uint64 {
	key := (uint64(uint32(pc))<<32 | uint64(uint32(at)) + 1) * hashMultiplier
	if !o.contextual {
		return key
	}
	for _, register := range s.context {
		key = (key ^ key>>29 ^ uint64(uint32(s.registers[register]))) * hashMultiplier
	}
	return (key ^ key>>29 ^ uint64(uint32(s.origin))) * hashMultiplier
}

// shouldTry tells whether a place is worth trying, and sees to it that it is remembered when it fails.
func (s *search) shouldTry(o *command, pc, at int32) bool {
	if s.failures.has(s.stateKey(o, pc, at)) {
		return false
	}
	if s.canMemoize(at) {
		s.push(frame{memoizeFailure, pc, at, 0})
	}
	return true
}
