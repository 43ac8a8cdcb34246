package prefilter

import "math/bits"

// step describes a pass to build. A pass is one sweep over a buffer. At every stride-th position it hashes a window of
// window bytes, and tests the hash against a bit table that was filled from the windows of its patterns.
type step struct {
	window, stride int
	patterns       []pattern
}

// plan partitions the patterns of two or more bytes into passes that examine as few positions as the patterns' lengths
// allow.
//
// Wherever a pattern of at least window+stride-1 bytes occurs, one of its windows starts at an examined position. A
// pattern that is one or two bytes shorter also needs windows that extend one byte beyond its start or end. That extra
// byte is a wildcard, so such a window needs a key in the bit table for each value of the byte.
func plan(patterns []pattern) []step {
	var count [longMin + 1]int // number of patterns by length; count[longMin] includes all longer ones
	for _, p := range patterns {
		count[min(len(p.lower), longMin)]++ // p.lower is the pattern's text in lower case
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
	// Otherwise use one pass for the patterns that are too short or too common for a stride of 4, and another for the
	// remaining long ones, if there are any.
	steps := []step{{window: 3, stride: 2, patterns: filter(patterns, needsSmallStride)}}
	if long := filter(patterns, func(p pattern) bool { return !needsSmallStride(p) }); len(long) > 0 {
		longStep := step{window: 4, stride: 4, patterns: long}
		steps = append(steps, longStep) // both passes together examine three positions per four bytes
	}
	return steps
}

// longMin is the minimum length of a long pattern. Such a pattern has four consecutive windows of four bytes, and so
// can be found with a stride of 4.
const longMin = 7

// commonMax is the highest result of bestWindowsFrequency for which a long pattern uses a stride of 4. Above it, even
// the pattern's rarest windows match traffic too often, and the pattern is treated as short.
const commonMax = 1e-4

// bestWindowsFrequency returns the estimated fraction of positions that match the best windows of a long pattern.
func bestWindowsFrequency(lower string) float64 {
	p := pass{windowSize: 4, stride: 4}
	_, cost := p.rarestWindows(lower, nil)
	return cost
}

// foldedByteValues is the number of values that a byte can have after case folding, which sets one of its bits.
const foldedByteValues = 128

// maxKeysInL1 is the number of keys for which a bit table still fits the L1 cache.
const maxKeysInL1 = 1 << 13

// tableOrder returns log2 of the number of bits in the bit table for the given number of keys. The table is kept small,
// because hundreds of tables share the CPU cache.
func tableOrder(keys int) uint {
	if keys > maxKeysInL1 {
		return 20
	}
	const minOrder, maxOrder = 11, 18
	order := bits.Len(uint(keys)) + 5 // at least 32 bits for each key
	return uint(min(max(order, minOrder), maxOrder))
}

const (
	// hashFactor is the multiplier of the hash for the bit table. secondFilterHashFactor is the multiplier for
	// pass.secondFilter, a second bit filter that is tested before the exact lookup. That filter has
	// secondFilterBitsPerSlot bits for each slot of the pass's hash table.
	hashFactor              = 0x9E3779B1
	secondFilterHashFactor  = 0x85EBCA6B
	secondFilterBitsPerSlot = 8
)

// foldBits, when ORed into four bytes, folds the case of letters. It also merges some other pairs of bytes, which the
// final comparison with the whole pattern distinguishes.
const (
	foldBits = 0x20202020
	foldByte = foldBits & 0xff
)
