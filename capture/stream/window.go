package stream

import (
	"bytes"
	"cmp"
	"math"
	"slices"
)

// window holds one direction's bytes: a contiguous part [base, end), and out-of-order segments beyond it. Offsets count
// from the first byte after the SYN.
//
// The bytes have two consumers: the protocol parser, and pattern matching on the raw stream. Pattern matching also
// looks back at the last Config.LookBack bytes that it has already seen.
//
// Bytes are suspect if they come from a segment that the receiving host may not have accepted. Every segment has a
// rank. Where segments overlap, the bytes of the lower rank win. Suspect segments have the highest ranks, so any
// ordinary segment wins against them.
type window struct {
	data               []byte // data[head:] is [base, end)
	head               int
	base               int64
	frozenBelow        int64     // bytes below this offset have been handed out and never change
	parserOffset       int64     // offset up to which the parser has consumed bytes
	rawOffset          int64     // offset up to which bytes were handed to pattern matching
	messageEnd         int64     // end of the previous protocol message, which the look-back does not enter
	suspect            []span    // sorted spans of suspect contiguous bytes; a copy of lower rank replaces them
	outOfOrderSegments []segment // sorted by off, not overlapping, all beyond end
	outOfOrderBytes    int       // capacity of the buffers in outOfOrderSegments
	// Suricata hands the chunk after a gap to pattern matching twice. The same is done here, so that alert counts
	// agree. gapDeliveredOnce is set between the two deliveries.
	gapDeliveredOnce bool
	gap              bool // bytes before base were lost; reported with the next chunk for pattern matching
	parserStopped    bool // no parser wants these bytes
	rawStopped       bool // pattern matching does not want them
}

// span is the byte range [from, to) with the rank of its segment.
type span struct{ from, to, rank int64 }

// Ranks of suspect segments. An ordinary segment's rank is its start offset, which is always lower.
const (
	// Only some receivers drop such a segment. Its TCP timestamp is older than that of an earlier packet which was
	// dropped, and only some hosts record the timestamp of a packet that they drop.
	rankMaybeDropped  = math.MaxInt64 - 1
	rankLikelyDropped = math.MaxInt64 // the receiver has probably dropped it
)

// maxSuspectSpans bounds the undelivered suspect spans of one direction. The sender needs a separate packet to create
// each span. At the limit, the last span is extended instead, so the bytes in between become suspect too.
const maxSuspectSpans = 4096

// maxRetainedSpans is the largest capacity of window.suspect that is kept when the window is reused for another
// session.
const maxRetainedSpans = 64

type segment struct {
	off  int64
	rank int64  // original start offset, rankMaybeDropped or rankLikelyDropped; the lower wins an overlap
	data []byte // its storage is buf
	buf  []byte
}

func (s *segment) end() int64 { return s.off + int64(len(s.data)) }

func (w *window) end() int64 { return w.base + int64(len(w.data)-w.head) }

// slice returns the bytes [from, to), which must be within the window.
func (w *window) slice(from, to int64) []byte {
	return w.data[w.head+int(from-w.base) : w.head+int(to-w.base)]
}

// release discards all bytes, and returns their buffers to the pool.
func (w *window) release(buffers *pool) {
	w.base = w.end()
	buffers.put(w.data)
	w.data = nil
	w.head = 0
	for i := range w.outOfOrderSegments {
		buffers.put(w.outOfOrderSegments[i].buf)
		w.outOfOrderSegments[i] = segment{}
	}
	w.outOfOrderSegments = w.outOfOrderSegments[:0]
	w.outOfOrderBytes = 0
	w.suspect = w.suspect[:0]
	if cap(w.suspect) > maxRetainedSpans {
		w.suspect = nil
	}
}

// insertResult is the result of inserting a segment.
type insertResult uint8

const (
	stored insertResult = iota
	nothingNew
	outOfOrder
	noMemory
	tooManySegments
)

// insert stores a segment. Bytes that are already contiguous do not change, unless they are suspect and have not been
// delivered yet. doubtRank is rankMaybeDropped or rankLikelyDropped for a suspect segment, and zero for an ordinary
// one. differs is true if the segment overlaps stored bytes with different ones.
func (w *window) insert(
	off int64, payload []byte, doubtRank int64, c *Config, buffers *pool,
) (result insertResult, differs bool) {
	// This is doubtRank for a suspect segment, and the start offset for an ordinary one.
	rank := max(off, doubtRank)
	if off < w.base {
		cut := w.base - off
		if cut >= int64(len(payload)) {
			return nothingNew, false
		}
		payload = payload[cut:]
		off = w.base
	}
	end := w.end()
	if off > end {
		return w.insertOutOfOrder(off, rank, payload, c, buffers)
	}
	if off < end {
		n := min(int64(len(payload)), end-off)
		differs = !bytes.Equal(w.slice(off, off+n), payload[:n])
		if len(w.suspect) > 0 {
			w.overwriteSuspect(off, rank, payload[:n])
		}
		if n == int64(len(payload)) {
			return nothingNew, differs
		}
		payload = payload[n:]
		off = end
	}
	if !w.reserve(len(payload), c, buffers) {
		return noMemory, differs
	}
	w.push(off, rank, payload)
	drainedDiffers := w.drain(rank, c, buffers)
	return stored, differs || drainedDiffers
}

// certainEnd returns the end of the contiguous bytes that the receiver certainly has.
func (w *window) certainEnd() int64 {
	if len(w.suspect) > 0 {
		return w.suspect[0].from
	}
	return w.end()
}

// removeByte removes one contiguous byte and shifts the later data and offsets down. It is used for TCP urgent data.
// The rank of an ordinary segment is an offset, so it is shifted too.
func (w *window) removeByte(at int64) {
	i := w.head + int(at-w.base)
	w.data = append(w.data[:i], w.data[i+1:]...)
	for i := range w.suspect {
		s := &w.suspect[i]
		if s.from > at {
			s.from--
		}
		if s.to > at {
			s.to--
		}
	}
	for i := range w.outOfOrderSegments {
		s := &w.outOfOrderSegments[i]
		s.off--
		if s.rank < rankMaybeDropped {
			s.rank--
		}
	}
}

// push appends payload to the contiguous bytes, which must end at off. If rank is that of a suspect segment, push also
// records the bytes in w.suspect.
func (w *window) push(off, rank int64, payload []byte) {
	w.data = append(w.data, payload...)
	if rank < rankMaybeDropped {
		return
	}
	to := off + int64(len(payload))
	if n := len(w.suspect); n > 0 && w.suspect[n-1].to == off && w.suspect[n-1].rank == rank {
		w.suspect[n-1].to = to
	} else if n < maxSuspectSpans {
		w.suspect = append(w.suspect, span{from: off, to: to, rank: rank})
	} else {
		w.suspect[n-1].to = to
		w.suspect[n-1].rank = max(w.suspect[n-1].rank, rank)
	}
}

// overwriteSuspect replaces suspect bytes with those of payload, which begins at off. It replaces only bytes that are
// not delivered yet and whose rank is higher than rank. It then splits the affected spans, so that the replaced bytes
// stay suspect only if payload is suspect too.
func (w *window) overwriteSuspect(off, rank int64, payload []byte) {
	stop := off + int64(len(payload))
	// suspect[first:next] are the spans that overlap payload. The search finds the first span that ends after off.
	first, _ := slices.BinarySearchFunc(w.suspect, off, func(s span, off int64) int { return cmp.Compare(s.to, off+1) })
	next := first
	for next < len(w.suspect) && w.suspect[next].from < stop {
		next++
	}
	if first == next {
		return
	}
	kept := make([]span, 0, next-first+2)
	for _, s := range w.suspect[first:next] {
		from := max(s.from, off, w.frozenBelow)
		to := min(s.to, stop)
		if from >= to || s.rank <= rank {
			kept = append(kept, s)
			continue
		}
		copy(w.slice(from, to), payload[from-off:to-off])
		if s.from < from {
			kept = append(kept, span{from: s.from, to: from, rank: s.rank})
		}
		if rank >= rankMaybeDropped {
			kept = append(kept, span{from: from, to: to, rank: rank})
		}
		if to < s.to {
			kept = append(kept, span{from: to, to: s.to, rank: s.rank})
		}
	}
	w.suspect = slices.Replace(w.suspect, first, next, kept...)
}

// drain appends the out-of-order segments that have become contiguous after a new segment of the given rank was added.
// Where they overlap the new segment, the lower rank wins. In a tie, the segment that arrived first wins. drain reports
// whether an overlap had different bytes.
func (w *window) drain(rank int64, c *Config, buffers *pool) (differs bool) {
	drained := 0
	for drained < len(w.outOfOrderSegments) {
		s := &w.outOfOrderSegments[drained]
		end := w.end()
		if s.off > end {
			break
		}
		if overlap := end - s.off; overlap > 0 {
			overlapLen := min(overlap, int64(len(s.data)))
			if s.off >= w.base {
				existing := w.slice(s.off, s.off+overlapLen)
				differs = differs || !bytes.Equal(existing, s.data[:overlapLen])
				if s.rank <= rank {
					copy(existing, s.data[:overlapLen])
					w.overwriteSuspect(s.off, s.rank, s.data[:overlapLen])
				}
			}
			s.data = s.data[overlapLen:]
			s.off = s.off + overlapLen
		}
		if len(s.data) > 0 {
			if !w.reserve(len(s.data), c, buffers) {
				break
			}
			w.push(s.off, s.rank, s.data)
		}
		w.outOfOrderBytes -= cap(s.buf)
		buffers.put(s.buf)
		drained++
	}
	if drained > 0 {
		k := copy(w.outOfOrderSegments, w.outOfOrderSegments[drained:])
		clear(w.outOfOrderSegments[k:])
		w.outOfOrderSegments = w.outOfOrderSegments[:k]
	}
	return differs
}

// insertOutOfOrder stores a segment that follows a hole. Where it overlaps stored segments, the lower rank wins. It
// returns noMemory if the out-of-order bytes would exceed DirBytesMax, the buffer limit of one direction, or if the
// segment begins more than four times that far beyond the window's base. Its results are those of insert.
func (w *window) insertOutOfOrder(off, rank int64, payload []byte, c *Config, buffers *pool) (insertResult, bool) {
	if len(w.outOfOrderSegments) >= c.SegmentsMax {
		return tooManySegments, false
	}
	if w.outOfOrderBytes+len(payload) > c.DirBytesMax || off-w.base > int64(c.DirBytesMax)*4 {
		return noMemory, false
	}
	differs := false
	end := off + int64(len(payload))
	first := 0
	for first < len(w.outOfOrderSegments) && w.outOfOrderSegments[first].end() <= off {
		first++
	}
	next := first
	kept := buffers.scratch[:0] // the segments that will replace those at [first:next], in order
	// pos is the offset of the new segment's first byte that has not been handled yet. grew records whether any of its
	// bytes were added.
	pos, grew := off, false
	haveMemory := true
	// add keeps the new segment's bytes [from, to). After a failure to get memory, haveMemory is false and nothing more
	// is copied.
	add := func(from, to int64) {
		if from < to && haveMemory {
			grew = true
			kept, haveMemory = w.appendCopy(kept, segment{off: from, rank: rank, data: payload[from-off : to-off]},
				buffers)
		}
	}
	for ; next < len(w.outOfOrderSegments) && w.outOfOrderSegments[next].off < end; next++ {
		s := w.outOfOrderSegments[next]
		from, to := max(s.off, off), min(s.end(), end)
		if !bytes.Equal(s.data[from-s.off:to-s.off], payload[from-off:to-off]) {
			differs = true
		}
		if s.rank <= rank { // the stored segment wins and keeps its bytes
			add(pos, s.off)
			pos = max(pos, s.end())
			kept = append(kept, s)
			continue
		}
		// The new segment wins. Keep only the parts of s before and after it.
		if s.off < from && haveMemory {
			kept, haveMemory = w.appendCopy(kept, segment{off: s.off, rank: s.rank, data: s.data[:from-s.off]}, buffers)
		}
		if to < s.end() && haveMemory {
			add(pos, end)
			pos = end
			kept, haveMemory = w.appendCopy(kept, segment{off: to, rank: s.rank, data: s.data[to-s.off:]}, buffers)
		}
		w.outOfOrderBytes -= cap(s.buf)
		buffers.put(s.buf)
	}
	add(pos, end)
	w.splice(first, next, kept)
	clear(kept)
	buffers.scratch = kept[:0]
	switch {
	case !haveMemory:
		return noMemory, differs
	case !grew:
		return nothingNew, differs
	}
	return outOfOrder, differs
}

// appendCopy appends a copy of a segment to list. It returns list unchanged and false if there is no memory for the
// copy.
func (w *window) appendCopy(list []segment, s segment, buffers *pool) ([]segment, bool) {
	s.buf = buffers.get(len(s.data))
	if s.buf == nil {
		return list, false
	}
	s.data = append(s.buf, s.data...)
	w.outOfOrderBytes += cap(s.buf)
	return append(list, s), true
}

// splice replaces w.outOfOrderSegments[from:to] with list.
func (w *window) splice(from, to int, list []segment) {
	tail := len(w.outOfOrderSegments) - to
	n := from + len(list) + tail
	if grow := len(list) - (to - from); grow > 0 {
		for range grow {
			w.outOfOrderSegments = append(w.outOfOrderSegments, segment{})
		}
		copy(w.outOfOrderSegments[from+len(list):], w.outOfOrderSegments[to:to+tail])
	} else {
		copy(w.outOfOrderSegments[from+len(list):], w.outOfOrderSegments[to:])
		clear(w.outOfOrderSegments[n:])
	}
	w.outOfOrderSegments = w.outOfOrderSegments[:n]
	copy(w.outOfOrderSegments[from:], list)
}

// reserve ensures capacity for n more bytes, and reports whether it succeeded.
func (w *window) reserve(n int, c *Config, buffers *pool) bool {
	if len(w.data)+n <= cap(w.data) {
		return true
	}
	live := len(w.data) - w.head
	if live+n > c.DirBytesMax+c.LookBack {
		return false
	}
	// At least half of the buffer holds released bytes. Move the live bytes to its front instead of growing it.
	if live+n <= cap(w.data) && w.head >= cap(w.data)/2 {
		w.data = w.data[:copy(w.data, w.data[w.head:])]
		w.head = 0
		return true
	}
	grown := buffers.get(live + n)
	// If no new buffer is available, moving the live bytes to the front may still free enough space.
	if grown == nil {
		if live+n <= cap(w.data) {
			w.data = w.data[:copy(w.data, w.data[w.head:])]
			w.head = 0
			return true
		}
		return false
	}
	grown = append(grown, w.data[w.head:]...)
	buffers.put(w.data)
	w.data = grown
	w.head = 0
	return true
}

// trim releases the bytes that neither the parser nor the look-back needs.
func (w *window) trim(c *Config, buffers *pool) {
	keepFrom := w.end()
	if !w.parserStopped {
		keepFrom = min(keepFrom, w.parserOffset)
	}
	if !w.rawStopped {
		keepFrom = min(keepFrom, w.rawOffset-int64(c.LookBack))
	}
	if keepFrom <= w.base {
		return
	}
	keepFrom = min(keepFrom, w.end())
	w.head += int(keepFrom - w.base)
	w.base = keepFrom
	live := len(w.data) - w.head
	if live == 0 {
		buffers.put(w.data)
		w.data = nil
		w.head = 0
	} else if cap(w.data) >= 8*live && cap(w.data) > 4096 {
		// A large buffer is at most an eighth full, so move its bytes to a smaller buffer.
		if small := buffers.get(live); small != nil {
			small = append(small, w.data[w.head:]...)
			buffers.put(w.data)
			w.data = small
			w.head = 0
		}
	}
}

// dropFrozenSuspectSpans removes the suspect spans whose bytes have been delivered.
func (w *window) dropFrozenSuspectSpans() {
	n := 0
	for n < len(w.suspect) && w.suspect[n].to <= w.frozenBelow {
		n++
	}
	if n > 0 {
		w.suspect = w.suspect[:copy(w.suspect, w.suspect[n:])]
	}
}

// skip moves past a hole of n bytes that follows the contiguous bytes. It discards the contiguous bytes, so the
// consumers must be done with them.
func (w *window) skip(n int64, c *Config, buffers *pool) {
	w.base = w.end() + n
	buffers.put(w.data)
	w.data = nil
	w.head = 0
	w.suspect = w.suspect[:0]
	w.parserOffset = w.base
	w.rawOffset = w.base
	w.frozenBelow = w.base
	w.gap = true
	// Append the segments that follow the hole. No new segment competes with them, so the lowest rank, 0, is passed.
	w.drain(0, c, buffers)
}
