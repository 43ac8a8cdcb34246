package vector

import "unsafe"

// FastTeddy reports whether Teddy uses SIMD on this machine. It is read-only.
var FastTeddy = There

//go:noescape
func teddyAVX2(data *byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32)

// Teddy is like TeddyPlain, for at least one block. The blocks must be Readable with three extra bytes.
func Teddy(data []byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32) {
	if !FastTeddy {
		return TeddyPlain(data, blocks, masks, buckets)
	}
	return teddyAVX2(unsafe.SliceData(data), blocks, masks, buckets)
}
