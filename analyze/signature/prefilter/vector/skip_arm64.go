package vector

import "unsafe"

// There reports whether Skip is available on this machine. It is always true, because every arm64 processor has NEON.
const There = true

//go:noescape
func skipNEON(data *byte, blocks int, table *uint32, mask, shift uint32, stride int) (skipped int, hits uint32)

// Skip searches data, in blocks of 32 bytes, for the first block in which a pattern may occur. It examines a window of
// four bytes every stride bytes (2 or 4). Each window is ANDed with mask and hashed, and the hash is shifted right by
// shift. The result selects two bits of table, and the window is a hit if both are set.
//
// skipped is the number of blocks before the first block with a hit, and hits has one bit for each hit in that block.
// Without a hit, Skip returns blocks and 0. data must hold the blocks and two extra bytes.
func Skip(data []byte, blocks int, table []uint32, mask, shift uint32, stride int) (skipped int, hits uint32) {
	return skipNEON(unsafe.SliceData(data), blocks, unsafe.SliceData(table), mask, shift, stride)
}
