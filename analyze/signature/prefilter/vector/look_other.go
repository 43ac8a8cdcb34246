//go:build !amd64

package vector

// Look searches data for positions at which a pattern may match. It examines the given number of 32-byte blocks, from 1
// to BlocksMax. The blocks and two more bytes must be Readable.
//
// Every stride bytes, Look takes a window of four bytes, reduces it with mask, and hashes it. shift scales the hash to
// the size of table, which is a Bloom filter. The window is a hit if both of the bits that its hash selects in table
// are set.
//
// The result is a bitmap of the blocks that have a hit, in which the highest bit stands for the first block. For each
// such block, Look also writes the block's entry in hits, which has one bit for each window.
func Look(
	data []byte, blocks int, table []uint32, mask, shift uint32, stride int, hits *[BlocksMax]uint16,
) (some uint64) {
	for done := 0; done < blocks; done++ {
		// Skip returns the number of blocks before the next one with a hit, and that block's hits.
		skipped, found := Skip(data[done*32:], blocks-done, table, mask, shift, stride)
		if done += skipped; found != 0 {
			hits[done] = uint16(found)
			some |= 1 << (BlocksMax - 1 - done)
		}
	}
	return some
}

// Readable reports whether Look may read n bytes from the start of data.
func Readable(data []byte, n int) bool { return n <= len(data) }
