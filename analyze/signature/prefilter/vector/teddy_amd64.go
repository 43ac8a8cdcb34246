package vector

import "unsafe"

// FastTeddy tells whether Teddy uses vectors on this machine. Never written.
var FastTeddy = There

//go:noescape
func teddyAVX2(data *byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32)

// Teddy is TeddyPlain for one block or more, which with three bytes more must be Readable.
func Teddy(data []byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32) {
	if !FastTeddy {
		return TeddyPlain(data, blocks, masks, buckets)
	}
	return teddyAVX2(unsafe.SliceData(data), blocks, masks, buckets)
}
