//go:build !amd64

package vector

// Look examines 1 to BlocksMax blocks of 32 bytes, which must be Readable with two extra bytes. For each block with a
// window whose two bits are set in table, it sets a bit of some (the highest for the first block) and writes that
// block's hits.
func Look(
	data []byte, blocks int, table []uint32, mask, shift uint32, stride int, hits *[BlocksMax]uint16,
) (some uint64) {
	for done := 0; done < blocks; done++ {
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
