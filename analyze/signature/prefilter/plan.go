package prefilter

import "math/bits"

// step describes a pass to build: the patterns that are found with the same window size and stride.
type step struct {
	window, stride int
	patterns       []pattern
}

// plan partitions the patterns of two or more bytes into passes that examine as few positions as their lengths allow. A
// pattern of at least window+stride-1 bytes always has a window at an examined position. One that is one or two bytes
// shorter has windows that extend past it by a wildcard byte, and these set bits for each value of that byte.
func plan(patterns []pattern) []step {
	var count [longMin + 1]int // by length, longMin for all that are longer
	for _, p := range patterns {
		count[min(len(p.lower), longMin)]++
	}
	allLong := count[longMin] == len(patterns)
	// Count the keys that a single pass with window 4 and stride 2 would need. Each pattern has two windows, and a
	// window with a wildcard byte counts as foldedByteValues keys. A pattern of three bytes has two such windows, and
	// one of four bytes has one.
	threeByteKeys := 2 * foldedByteValues * count[3]
	fourByteKeys := (foldedByteValues + 1) * count[4]
	longerKeys := 2 * (count[5] + count[6] + count[longMin])
	keys := threeByteKeys + fourByteKeys + longerKeys
	switch {
	case len(patterns) == 0:
		return nil
	case count[2] == 0 && !allLong && keys <= maxKeysInL1:
		return []step{{window: 4, stride: 2, patterns: patterns}} // examines every second position
	case allLong:
		return []step{{window: 4, stride: 4, patterns: patterns}}
	}
	steps := []step{{window: 3, stride: 2, patterns: filter(patterns, needsSmallStride)}}
	if long := filter(patterns, func(p pattern) bool { return !needsSmallStride(p) }); len(long) > 0 {
		longStep := step{window: 4, stride: 4, patterns: long}
		steps = append(steps, longStep) // both passes together examine three positions per four bytes
	}
	return steps
}

// longMin is the minimum length of a pattern with four consecutive windows of four bytes.
const longMin = 7

// commonMax is the frequency of a long pattern's best windows above which shorter windows at a smaller stride are
// better.
const commonMax = 1e-4

// bestWindowsFrequency returns the estimated fraction of positions that match the best windows of a long pattern.
func bestWindowsFrequency(lower string) float64 {
	p := pass{window: 4, stride: 4}
	_, cost := p.rarestWindows(lower, nil)
	return cost
}

// foldedByteValues is the number of values that a byte can have after folding.
const foldedByteValues = 128

// maxKeysInL1 is the number of keys for which a bit table still fits the L1 cache.
const maxKeysInL1 = 1 << 13

// tableOrder returns log2 of the size of the bit table for the given number of keys. It is kept small, because hundreds
// of tables share the cache.
func tableOrder(keys int) uint {
	if keys > maxKeysInL1 {
		return 20
	}
	const minOrder, maxOrder = 11, 18
	order := bits.Len(uint(keys)) + 5 // at least 32 bits for each key
	return uint(min(max(order, minOrder), maxOrder))
}

const (
	// hashFactor and markFactor are the multipliers of the hashes for the bit table and for the second filter,
	// pass.marks.
	hashFactor   = 0x9E3779B1
	markFactor   = 0x85EBCA6B
	marksPerSlot = 8
)

// foldBits folds the case of letters. It also merges some other pairs of bytes, which the final comparison
// distinguishes.
const (
	foldBits = 0x20202020
	foldByte = foldBits & 0xff
)
