package prefilter

import (
	"bytes"
	"math"
	"slices"

	"fengsui/analyze/signature/prefilter/vector"
)

// Builder gathers patterns: byte strings that a Table searches for all at once, ignoring case.
type Builder struct {
	patterns []pattern
}

type pattern struct {
	needle
	id uint32
}

// needle is the text and range to search for. Patterns that differ only in id have equal needles, and a table merges
// these into one entry.
type needle struct {
	lower    string
	from, to int32 // only occurrences within [from, to) of the buffer count
	// common means that even the pattern's rarest windows (runs of four consecutive bytes) are frequent in traffic. A
	// search for those windows would give too many false candidates.
	common bool
}

// noBound is the end of an unbounded range.
const noBound = math.MaxInt32

// Add registers a pattern under an identifier, which many patterns may share. Empty patterns are ignored.
func (b *Builder) Add(text []byte, id uint32) { b.AddWithin(text, id, 0, 0) }

// AddWithin registers a pattern that counts only if it occurs entirely within the byte range [from, to) of the buffer.
// For ScanChunk, the range counts from the start of the new bytes. If to is 0, the range has no end. A pattern that is
// longer than the range is ignored.
func (b *Builder) AddWithin(text []byte, id uint32, from, to int) {
	if p, ok := Prepare(text, id, from, to); ok {
		b.AddPrepared(p)
	}
}

// Pattern is a pattern prepared for any number of tables, which share its bytes.
type Pattern struct{ p pattern }

// Prepare returns the pattern that AddWithin would register. ok is false if it cannot fit in the given range.
func Prepare(text []byte, id uint32, from, to int) (p Pattern, ok bool) {
	if to <= 0 || to > noBound {
		to = noBound
	}
	from = min(max(from, 0), noBound)
	if len(text) == 0 || len(text) > to-from {
		return p, false
	}
	lower := make([]byte, len(text))
	for i, c := range text {
		lower[i] = lowerTable[c]
	}
	n := needle{lower: string(lower), from: int32(from), to: int32(to)}
	// longMin is the minimum length of a long pattern, one that can be searched for at only every fourth position.
	// bestWindowsFrequency estimates the fraction of positions in traffic that match the pattern's rarest windows.
	n.common = len(lower) >= longMin && bestWindowsFrequency(n.lower) > commonMax
	return Pattern{pattern{needle: n, id: id}}, true
}

// AddPrepared registers a prepared pattern.
func (b *Builder) AddPrepared(p Pattern) { b.patterns = append(b.patterns, p.p) }

// Grow makes room for n more patterns.
func (b *Builder) Grow(n int) { b.patterns = slices.Grow(b.patterns, n) }

// Len is the number of patterns.
func (b *Builder) Len() int { return len(b.patterns) }

// Table is a compiled set of patterns.
type Table struct {
	zones   []zone // sorted by limit, largest first
	size    int
	longest int // length of the longest pattern
}

// zone holds the patterns that must occur within the first limit bytes of a buffer, and three ways to find them.
// singles lists the one-byte patterns. teddy is a SIMD search for a small set of patterns. passes find the remaining
// patterns.
//
// A pass is one sweep over the buffer. It hashes a window of a few bytes at every stride-th position, and looks the
// hash up among the windows of its patterns. Longer patterns allow a larger stride, up to four.
type zone struct {
	limit   int
	bounded bool
	singles []single
	teddy   *teddy
	passes  []pass
	accel   *accelerator // Hyperscan; if set, it is tried before the three fields above
}

// single is a pattern of one byte.
type single struct {
	lower    byte
	id       uint32
	from, to int32
}

// Len is the number of patterns.
func (t *Table) Len() int { return t.size }

// zoneLimits partition the patterns by where they must end. The last zone takes the unbounded ones. It is read-only.
var zoneLimits = [...]int32{24, 96, 512, noBound}

// Build compiles the patterns.
func (b *Builder) Build() *Table { return b.BuildShared(nil) }

// BuildShared is like Build, but reuses the passes that are in the cache.
func (b *Builder) BuildShared(c *Cache) *Table {
	t := &Table{size: len(b.patterns)}
	var boundaries [len(zoneLimits) + 1]int // the patterns for zoneLimits[i] are sorted[boundaries[i]:boundaries[i+1]]
	sorted := make([]pattern, 0, len(b.patterns))
	previousLimit := int32(0)
	for i, limit := range zoneLimits {
		for _, p := range b.patterns {
			if p.to > previousLimit && p.to <= limit {
				sorted = append(sorted, p)
				t.longest = max(t.longest, len(p.lower))
			}
		}
		previousLimit = limit
		boundaries[i+1] = len(sorted)
	}
	// Build the zones, beginning with the largest limit. The current zone covers
	// sorted[boundaries[startIndex]:boundaries[endIndex]]. A limit without patterns gets no zone.
	for endIndex := len(zoneLimits); endIndex > 0; {
		startIndex := endIndex - 1
		if boundaries[startIndex] == boundaries[endIndex] {
			endIndex--
			continue
		}
		teddyMatcher := fastTeddy(sorted[boundaries[startIndex]:boundaries[endIndex]])
		// A teddy search takes the same time for any set of patterns that suits it. So extend the zone by the patterns
		// of the zones with smaller limits, for as long as one teddy can still hold them all.
		for ; teddyMatcher != nil && startIndex > 0; startIndex-- {
			if boundaries[startIndex-1] == boundaries[startIndex] {
				continue
			}
			joined := fastTeddy(sorted[boundaries[startIndex-1]:boundaries[endIndex]])
			if joined == nil {
				break
			}
			teddyMatcher = joined
		}
		t.zones = append(t.zones, buildZone(sorted[boundaries[startIndex]:boundaries[endIndex]], teddyMatcher, c))
		endIndex = startIndex
	}
	return t
}

// fastTeddy builds a teddy for the patterns that are longer than a byte. It returns nil if that would not be the
// fastest method.
func fastTeddy(patterns []pattern) *teddy {
	if !vector.FastTeddy || len(patterns) > teddyMax {
		return nil
	}
	return newTeddy(slices.DeleteFunc(slices.Clone(patterns), isSingle))
}

func isSingle(p pattern) bool { return len(p.lower) == 1 }

// needsSmallStride reports whether a pattern is too short or too common to be searched for at only every fourth
// position.
func needsSmallStride(p pattern) bool { return len(p.lower) < longMin || p.common }

// filter copies the patterns for which keep holds.
func filter(patterns []pattern, keep func(pattern) bool) []pattern {
	n := 0
	for _, p := range patterns {
		if keep(p) {
			n++
		}
	}
	list := make([]pattern, 0, n)
	for _, p := range patterns {
		if keep(p) {
			list = append(list, p)
		}
	}
	return list
}

// buildZone builds the zone for the patterns in group, and overwrites group as it does so. If teddyMatcher is not nil,
// it already finds all patterns of group that are longer than a byte.
func buildZone(group []pattern, teddyMatcher *teddy, c *Cache) zone {
	z := zone{teddy: teddyMatcher, accel: newAccelerator(group)}
	for _, p := range group {
		z.limit = max(z.limit, int(p.to))
		if isSingle(p) {
			z.singles = append(z.singles, single{lower: p.lower[0], id: p.id, from: p.from, to: p.to})
		}
	}
	z.bounded = z.limit < noBound
	if teddyMatcher != nil {
		return z
	}
	rest := slices.DeleteFunc(group, isSingle)
	// In a large zone, try to move the short and common patterns to a teddy. The passes then need to examine only every
	// fourth position.
	if z.limit > splitMin {
		z.teddy = fastTeddy(filter(rest, needsSmallStride))
		if z.teddy != nil {
			rest = slices.DeleteFunc(rest, needsSmallStride)
		}
	}
	// plan divides the remaining patterns among passes. c.pass builds each pass, or takes it from the cache.
	for _, s := range plan(rest) {
		z.passes = append(z.passes, c.pass(s))
	}
	return z
}

// splitMin is the zone limit, in bytes, above which it pays to search for short and long patterns separately. In a
// smaller zone, the extra call costs more than it saves.
const splitMin = 100

// Scan adds the identifiers of all patterns that occur in data.
func (t *Table) Scan(data []byte, h *Hits) { t.scan(data, 0, 0, h) }

// ScanNew adds the identifiers of the patterns that occur in data and do not end in its first seen bytes, which were
// scanned before. Bounds, which are the ranges given to AddWithin, count from the beginning of data.
func (t *Table) ScanNew(data []byte, seen int, h *Hits) { t.scan(data, seen, 0, h) }

// ScanChunk is like ScanNew, for a piece of a stream. The first seen bytes of data repeat the end of the previous
// piece. Bounds count from the end of those repeated bytes, and a bounded pattern must not begin in them.
func (t *Table) ScanChunk(data []byte, seen int, h *Hits) { t.scan(data, seen, seen, h) }

// scan implements the Scan methods. The first seen bytes of data were scanned before. The bounds of patterns count from
// the offset anchor.
func (t *Table) scan(data []byte, seen, anchor int, h *Hits) {
	for i := range t.zones {
		z := &t.zones[i]
		if z.bounded {
			part := data[anchor:]
			if len(part) > z.limit {
				part = part[:z.limit]
			}
			// Scan a bounded zone only if some of its range has not been scanned before.
			if skip := seen - anchor; skip < len(part) {
				z.scan(part, 0, skip, h)
			}
			continue
		}
		// An unbounded pattern may begin in the bytes that were seen before, so go back by the length of the longest
		// pattern.
		from := max(0, seen-t.longest)
		z.scan(data[from:], anchor-from, seen-from, h)
	}
}

// scan scans data with bounds counted from the offset anchor. anchor is negative if that point lies before the start of
// data. If Hyperscan completes the scan, the other methods are not needed.
func (z *zone) scan(data []byte, anchor, seen int, h *Hits) {
	if z.accel != nil && z.accel.scan(data, anchor, seen, h) {
		return
	}
	for i := range z.singles {
		if s := &z.singles[i]; !h.Has(s.id) && s.occursIn(data, anchor, seen) {
			h.Add(s.id)
		}
	}
	if z.teddy != nil {
		z.teddy.scan(data, anchor, seen, h)
	}
	for i := range z.passes {
		z.passes[i].scan(data, anchor, seen, h)
	}
}

func (s *single) occursIn(data []byte, anchor, seen int) bool {
	from := max(seen, anchor+int(s.from), 0)
	to := len(data)
	if s.to != noBound {
		to = min(to, anchor+int(s.to))
	}
	if from >= to {
		return false
	}
	part := data[from:to]
	if bytes.IndexByte(part, s.lower) >= 0 {
		return true
	}
	isLetter := s.lower >= 'a' && s.lower <= 'z'
	return isLetter && bytes.IndexByte(part, s.lower-('a'-'A')) >= 0
}
