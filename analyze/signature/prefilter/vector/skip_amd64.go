package vector

import (
	"math/bits"
	"unsafe"

	"golang.org/x/sys/cpu"
)

// There reports whether Look and Skip can be used on this machine. It is read-only.
var There = cpu.X86.HasAVX2

//go:noescape
func lookAVX2(
	data *byte, blocks int, table *uint32, mask, shift uint32, stride int, hits *[BlocksMax]uint16,
) (some uint64)

// Look examines 1 to BlocksMax blocks of 32 bytes, which must be Readable with two extra bytes. For each block with a
// window whose two bits are set in table, it sets a bit of some (the highest for the first block) and writes that
// block's hits.
func Look(
	data []byte, blocks int, table []uint32, mask, shift uint32, stride int, hits *[BlocksMax]uint16,
) (hitBlocks uint64) {
	_ = hits[blocks-1] // bounds check, because the assembly has stack space for at most BlocksMax blocks
	return lookAVX2(unsafe.SliceData(data), blocks, unsafe.SliceData(table), mask, shift, stride,
		hits) << ((BlocksMax - blocks) & 63)
}

// Readable reports whether Look may read n bytes from the start of data, which must not be empty. Bytes beyond it are
// readable if they share a page with its end.
func Readable(data []byte, n int) bool {
	const page = 4096
	start := uintptr(unsafe.Pointer(unsafe.SliceData(data)))
	return n <= len(data) || (start+uintptr(len(data)-1))/page == (start+uintptr(n-1))/page
}

// Skip examines blocks of 32 bytes until one has a window whose two bits are set in table. data must hold the blocks
// and two extra bytes.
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
