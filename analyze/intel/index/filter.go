package index

import "math/bits"

// filter is a Bloom filter that sets five bits for each value, all in the same word. It fits in the CPU caches, so 99
// in 100 lookups need no access to main memory.
type filter []uint64

// newFilter returns a filter with 12 bits for each value. scattered is like make, but uses huge pages where possible.
func newFilter(values int) filter { return scattered[uint64](values*12/64 + 1) }

// wordAndMask selects the word with the first half of the hash, and the five bits with six-bit slices of the second.
func (f filter) wordAndMask(hash [2]uint32) (word *uint64, mask uint64) {
	i, _ := bits.Mul32(hash[0], uint32(len(f))) // the product's high half is an index below len(f)
	h := hash[1]
	return &f[i], 1<<(h>>2&63) | 1<<(h>>8&63) | 1<<(h>>14&63) | 1<<(h>>20&63) | 1<<(h>>26)
}

func (f filter) add(hash [2]uint32) {
	word, mask := f.wordAndMask(hash)
	*word |= mask
}

func (f filter) mayHave(hash [2]uint32) bool {
	word, mask := f.wordAndMask(hash)
	return *word&mask == mask
}
