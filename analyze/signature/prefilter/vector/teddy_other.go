//go:build !amd64

package vector

// FastTeddy reports whether Teddy uses SIMD on this machine.
const FastTeddy = false

// Teddy is TeddyPlain.
func Teddy(data []byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32) {
	return TeddyPlain(data, blocks, masks, buckets)
}
