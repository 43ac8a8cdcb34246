package vector

import (
	"math/bits"
	"unsafe"

	"golang.org/x/sys/cpu"
)

// There reports whether the processor has the SIMD instructions that Look and Skip need. It is read-only.
var There = cpu.X86.HasAVX2

//go:noescape
func lookAVX2(
	data *byte, blocks int, table *uint32, mask, shift uint32, stride int, hits *[BlocksMax]uint16,
) (some uint64)

// Look tests 1 to BlocksMax blocks of 32 bytes against table, a Bloom filter. The blocks and two further bytes must be
// Readable.
//
// A window is the two to four bytes that mask selects at every stride-th position. Its hash, shifted right by shift,
// selects two bits of table. The window is a hit if both are set.
//
// For each block with a hit, Look sets a bit of hitBlocks, with the highest bit for the first block. It also writes the
// block's entry in hits, which has one bit per window.
func Look(
	data []byte, blocks int, table []uint32, mask, shift uint32, stride int, hits *[BlocksMax]uint16,
) (hitBlocks uint64) {
	_ = hits[blocks-1] // bounds check, because the assembly has stack space for at most BlocksMax blocks
	// The assembly returns the bits of the blocks at the low end. Shift them so that the first block has the highest
	// bit.
	return lookAVX2(unsafe.SliceData(data), blocks, unsafe.SliceData(table), mask, shift, stride,
		hits) << ((BlocksMax - blocks) & 63)
}

// Readable reports whether Look may read n bytes from the start of data, which must not be empty. Bytes beyond the end
// of data are readable if they are in the same memory page as its last byte.
func Readable(data []byte, n int) bool {
	const page = 4096
	start := uintptr(unsafe.Pointer(unsafe.SliceData(data)))
	return n <= len(data) || (start+uintptr(len(data)-1))/page == (start+uintptr(n-1))/page
}

// Skip tests blocks like Look, until one has a hit. It returns the number of blocks before that one, and that block's
// hits. data must hold the blocks and two extra bytes.
func Skip(data []byte, blocks int, table []uint32, mask, shift uint32, stride int) (skipped int, hits uint32) {
	var blockHits [BlocksMax]uint16
	for ; skipped < blocks; skipped += BlocksMax {
		if hitBlocks := Look(data[skipped*32:], min(blocks-skipped, BlocksMax), table, mask, shift, stride,
			&blockHits); hitBlocks != 0 {
			first := bits.LeadingZeros64(hitBlocks)
			return skipped + first, uint32(blockHits[first])
		}
	}
	return blocks, 0
}
