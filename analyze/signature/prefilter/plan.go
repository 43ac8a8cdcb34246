package prefilter

import "math/bits"

// step is a pass to be built: patterns that are found by the same kind of window.
type step struct {
	window, stride int
	patterns       []pattern
}

// plan parts patterns of two bytes and more into as few looks at the buffer as their lengths allow. A pattern of window+stride-1 bytes or more
// always has a window at a position that is looked at. One that is one or two bytes shorter has windows that reach beyond it by a byte, which may be
// any: they set bits for each value of that byte.
func plan(patterns []pattern) []step {
	var count [longMin + 1]int // by length, longMin for all that are longer
	for _, p := range patterns {
		count[min(len(p.lower), longMin)]++
	}
	allLong := count[longMin] == len(patterns)
	middle := 2 * (count[5] + count[6])
	windows := (foldedByteValues+1)*count[4] + 2*foldedByteValues*count[3] + middle + 2*count[longMin]
	switch {
	case len(patterns) == 0:
		return nil
	case count[2] == 0 && !allLong && windows <= maxKeysInL1:
		return []step{{4, 2, patterns}} // looks at half as many places as there are bytes
	case allLong:
		return []step{{4, 4, patterns}}
	}
	steps := []step{{3, 2, filter(patterns, isShort)}}
	if long := filter(patterns, func(p pattern) bool { return !isShort(p) }); len(long) > 0 {
		steps = append(steps, step{4, 4, long}) // both together: at three quarters as many
	}
	return steps
}

// longMin is how long a pattern must be to have four windows of four bytes in a row.
const longMin = 7

// commonMax is how common the best windows of a long pattern may be before it is better found by shorter ones, closer together.
const commonMax = 1e-4

// bestWindowsFrequency gives the share of positions that the best windows of a long pattern have.
func bestWindowsFrequency(lower string) float64 {
	p := pass{window: 4, stride: 4}
	_, cost := p.rarestWindows(lower, nil)
	return cost
}

// foldedByteValues is how many values a byte has after folding.
const foldedByteValues = 128

// maxKeysInL1 is how many keys a bit table takes that still fits the first level of the cache.
const maxKeysInL1 = 1 << 13

// tableOrder is the size of the bit table for so many keys, as a power of two. There are hundreds of tables, and the cache is for all of them.
func tableOrder(keys int) uint {
	if keys > maxKeysInL1 {
		return 20
	}
	return uint(min(max(bits.Len(uint(keys))+5, 11), 18))
}

const (
	hashFactor   = 0x9E3779B1
	markFactor   = 0x85EBCA6B
	marksPerSlot = 8
)

// foldBits makes letters of both cases alike, and some other pairs of bytes too, which the comparison tells apart.
const (
	foldBits = 0x20202020
	foldByte = foldBits & 0xff
)
