package vector

import "unsafe"

// FastTeddy reports whether Teddy uses SIMD on this machine. It equals There, which reports whether the CPU has AVX2.
// It is read-only.
var FastTeddy = There

//go:noescape
func teddyAVX2(data *byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32)

// Teddy searches data for the possible starts of patterns with the Teddy algorithm. It is TeddyPlain, accelerated with
// AVX2 if available.
//
// It skips blocks of 32 bytes until one has a candidate position. It returns the number of skipped blocks, and a bit in
// hits for each candidate in that block. buckets receives, for each position, the groups of patterns that may start
// there.
//
// blocks must be at least 1. Teddy reads three bytes beyond the last block, so the caller must check with Readable that
// this is safe.
func Teddy(data []byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32) {
	if !FastTeddy {
		return TeddyPlain(data, blocks, masks, buckets)
	}
	return teddyAVX2(unsafe.SliceData(data), blocks, masks, buckets)
}
