package vector

// Masks has, for each of the four bytes of a window, a bit for each bucket that admits a value of its low and of its
// high nibble.
type Masks [4]struct{ Low, High [16]byte }

// TeddyPlain skips blocks of 32 positions until one has windows that a bucket admits. It returns a bit for each such
// position, and writes the buckets of that block's positions. data must hold the blocks and three bytes more.
func TeddyPlain(data []byte, blocks int, masks *Masks, buckets *[32]byte) (skipped int, hits uint32) {
	for ; skipped < blocks; skipped++ {
		for at := range buckets {
			candidateBuckets := byte(0xff)
			for i := range masks {
				c := data[skipped*32+at+i]
				candidateBuckets &= masks[i].Low[c&15] & masks[i].High[c>>4]
			}
			buckets[at] = candidateBuckets
			if candidateBuckets != 0 {
				hits |= 1 << at
			}
		}
		if hits != 0 {
			break
		}
	}
	return skipped, hits
}
