package prefilter

import (
	"math/bits"
	"slices"

	"fengsui/analyze/signature/prefilter/vector"
)

// teddy searches for a small number of patterns with Hyperscan's Teddy method. Each distinct search string (a needle)
// is represented by a window of four of its bytes, and is assigned to one of eight buckets. SIMD shuffles look up the
// nibbles of the data at 32 positions at once. A bucket admits a position if the nibbles there occur in its windows,
// and only then are its needles compared.
//
// A bucket also admits any mix of the nibbles of different needles, so the method degrades as the number of needles
// grows.
type teddy struct {
	masks   vector.Masks
	members [teddyBuckets]uint64 // by bucket: a bit for each needle in the bucket
	windows []windowEntry        // by needle: where its window lies in the needle
	literals
}

const (
	teddyBuckets     = 8
	teddyWindowBytes = 4
	// teddyMax is the largest number of patterns for which Teddy is tried. It must not exceed 64.
	teddyMax = 48
	// maxTeddyFrequency is the estimated fraction of admitted positions above which Teddy is not used, because looking
	// up windows in a hash table is then faster.
	maxTeddyFrequency = 2e-3
)

// nibbles holds, as bit sets, the values that a bucket admits for each byte's low and high nibble.
type nibbles [teddyWindowBytes]struct{ low, high uint16 }

// with returns n with a window added, namely the first four of needleBytes. Past the end of a short needle, any byte is
// admitted.
func (n nibbles) with(needleBytes string) nibbles {
	for i := range n {
		if i >= len(needleBytes) {
			n[i].low, n[i].high = 0xffff, 0xffff
			continue
		}
		c := needleBytes[i]
		n[i].low |= 1 << (c & 15)
		n[i].high |= 1 << (c >> 4)
		// Admit the upper-case letter too. It differs only in the high nibble.
		if c >= 'a' && c <= 'z' {
			n[i].high |= 1 << ((c - 0x20) >> 4)
		}
	}
	return n
}

// zeroRunFrequency is the cost of admitting a run of zeros, which is far more common in traffic than the rarity of
// single bytes suggests.
const zeroRunFrequency = 1e-3

// frequency estimates the fraction of positions that are admitted.
func (n *nibbles) frequency() float64 {
	// admitsZeros stays 1 only if every position admits the zero byte, which is bit 0 of both nibble sets.
	fraction, admitsZeros := 1.0, uint16(1)
	for _, b := range n {
		admitsZeros &= b.low & b.high
		// A position that admits every byte does not reduce the fraction.
		if b.low&b.high == 0xffff {
			continue
		}
		sum := 0.0
		for high := b.high; high != 0; high &= high - 1 {
			for low := b.low; low != 0; low &= low - 1 {
				admittedByte := byte(bits.TrailingZeros16(high)<<4 | bits.TrailingZeros16(low))
				// rarity gives the byte's rarity in traffic on a logarithmic scale, and frequencies converts that to a
				// fraction.
				sum += frequencies[rarity[admittedByte]]
			}
		}
		fraction *= min(sum, 1)
	}
	return fraction + float64(admitsZeros)*zeroRunFrequency
}

// rarestWindow returns the offset of the four consecutive bytes of a needle that are rarest in traffic. lower is the
// needle in lower case.
func rarestWindow(lower string) (offset int) {
	best := 2.0 // higher than any frequency
	for i := 0; i+teddyWindowBytes <= len(lower); i++ {
		// Pack the four bytes at i into an integer, and estimate how often they occur.
		if frequency := windowFrequency(windowKey(lower, i, teddyWindowBytes)); frequency < best {
			best, offset = frequency, i
		}
	}
	return offset
}

// newTeddy returns nil if there are no patterns, or if they are too many or too common.
func newTeddy(patterns []pattern) *teddy {
	if len(patterns) == 0 || len(patterns) > teddyMax {
		return nil
	}
	t := &teddy{}
	// merge stores the patterns in the embedded literals. It returns the distinct needles, which equal patterns share.
	needles := t.merge(patterns)
	t.windows = make([]windowEntry, len(needles))
	var buckets [teddyBuckets]nibbles
	var admitted [teddyBuckets]float64
	total := 0.0
	// Place the shortest needles first. A needle shorter than a window admits any byte past its end, so it needs a
	// bucket of its own.
	for _, n := range byLength(needles) {
		lower := needles[n].lower
		windowOffset := rarestWindow(lower)
		t.windows[n] = newWindow(n, lower, windowOffset)
		// Put the needle in the bucket whose admitted fraction grows the least.
		var added [teddyBuckets]float64
		for b := range buckets {
			joined := buckets[b].with(lower[windowOffset:])
			added[b] = joined.frequency() - admitted[b]
		}
		b := slices.Index(added[:], slices.Min(added[:]))
		buckets[b] = buckets[b].with(lower[windowOffset:])
		admitted[b] += added[b]
		t.members[b] |= 1 << n
		total += added[b]
		if total > maxTeddyFrequency {
			return nil
		}
	}
	// Transpose the buckets into the lookup tables of the SIMD code: for each nibble value, one bit per bucket.
	for b := range buckets {
		for i, sets := range buckets[b] {
			for v := range 16 {
				t.masks[i].Low[v] |= byte(sets.low>>v&1) << b
				t.masks[i].High[v] |= byte(sets.high>>v&1) << b
			}
		}
	}
	return t
}

// scan examines every position of data, and adds the patterns that it finds to h. A pattern may be restricted to a
// range of positions, which is counted from data[anchor]. Matches that end within the first alreadyScanned bytes are
// ignored.
//
// The SIMD code reads whole blocks and a few bytes beyond. If that memory is not readable, the end of data is copied to
// a padded buffer first.
func (t *teddy) scan(data []byte, anchor, alreadyScanned int, h *Hits) {
	if len(data) == 0 {
		return
	}
	const overread = teddyWindowBytes - 1
	blocks := (len(data)-1)/blockSize + 1
	if vector.FastTeddy && vector.Readable(data, blocks*blockSize+overread) {
		t.scanBlocks(data, 0, blocks, data, anchor, alreadyScanned, 0, h)
		return
	}
	fullBlocks := max(len(data)-overread, 0) / blockSize
	found := t.scanBlocks(data, 0, fullBlocks, data, anchor, alreadyScanned, 0, h)
	var tail [2*blockSize + overread]byte
	copy(tail[:], data[fullBlocks*blockSize:])
	t.scanBlocks(tail[:], fullBlocks*blockSize, blocks-fullBlocks, data, anchor, alreadyScanned, found, h)
}

// scanBlocks examines the given number of blocks of view. view holds the bytes of data from viewOffset on, and may be a
// padded copy. found has a bit for each needle that has been found and need not be compared again. scanBlocks returns
// found with the new matches added.
func (t *teddy) scanBlocks(
	view []byte, viewOffset, blocks int, data []byte, anchor, alreadyScanned int, found uint64, h *Hits,
) uint64 {
	var bucketsAt [blockSize]byte
	for block := 0; block < blocks; block++ {
		skipped, admitted := vector.Teddy(view[block*blockSize:], blocks-block, &t.masks, &bucketsAt)
		// vector.Teddy has skipped to the next block with admitted positions. admitted has a bit for each of them, and
		// bucketsAt[i] has a bit for each bucket that admits position i.
		block += skipped
		for ; admitted != 0; admitted &= admitted - 1 {
			i := bits.TrailingZeros32(admitted)
			position := viewOffset + block*blockSize + i
			var candidates uint64
			for b := bucketsAt[i]; b != 0; b &= b - 1 {
				candidates |= t.members[bits.TrailingZeros8(b)]
			}
			candidates &^= found
			for ; candidates != 0; candidates &= candidates - 1 {
				needleIndex := bits.TrailingZeros64(candidates)
				// h.Tried counts comparisons. A window that extends beyond data is not counted, because the count would
				// then depend on whichever bytes follow data in memory.
				if position+teddyWindowBytes <= len(data) {
					h.Tried++
				}
				// checkBytesMissing tests four further bytes of the needle, outside its window. Testing them first
				// avoids most full comparisons.
				if w := &t.windows[needleIndex]; !w.checkBytesMissing(data, position) &&
					t.matchNeedle(w, data, position, anchor, alreadyScanned, h) {
					found |= 1 << needleIndex
				}
			}
		}
	}
	return found
}
