package vector

// Masks holds the lookup tables of Teddy, Hyperscan's method of searching for a few patterns at once. The patterns are
// divided among eight buckets, and the data is examined in windows of four bytes.
//
// There is one pair of tables for each byte of a window. Low is indexed by the byte's low nibble, and High by its high
// nibble. Bit b of an entry is set if a pattern in bucket b allows that nibble there.
type Masks [4]struct{ Low, High [16]byte }

// TeddyPlain is the Teddy search in plain Go. It scans data in blocks of 32 positions, and stops at the first block in
// which a pattern may occur. A position is a candidate if some bucket allows all eight nibbles of the window that
// starts there.
//
// skipped is the number of blocks before that block. Bit i of hits is set if position i of the block is a candidate,
// and buckets[i] then has a bit for each bucket that allows it. If no block has a candidate, skipped equals blocks and
// hits is 0. data must hold at least 32*blocks+3 bytes.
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
