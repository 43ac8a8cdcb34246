//go:build !amd64

package vector

// FastTeddy reports whether Teddy uses SIMD on this machine.
const FastTeddy = false

// Teddy searches for a few patterns at once with Hyperscan's Teddy algorithm. This architecture has no SIMD version, so
// it calls [TeddyPlain], which documents the arguments and results.
func Teddy(data []byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32) {
	return TeddyPlain(data, blocks, masks, buckets)
}
