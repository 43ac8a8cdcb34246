package vector

import "unsafe"

// There reports whether Skip can be used on this machine. Every arm64 processor has NEON.
const There = true

//go:noescape
func skipNEON(data *byte, blocks int, table *uint32, mask, shift uint32, stride int) (skipped int, hits uint32)

// Skip examines blocks of 32 bytes until one has a window whose two bits are set in table. data must hold the blocks
// and two extra bytes.
func Skip(data []byte, blocks int, table []uint32, mask, shift uint32, stride int) (skipped int, hits uint32) {
	return skipNEON(unsafe.SliceData(data), blocks, unsafe.SliceData(table), mask, shift, stride)
}
