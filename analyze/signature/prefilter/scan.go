package prefilter

import (
	"encoding/binary"
	"math/bits"

	"fengsui/analyze/signature/prefilter/vector"
)

const (
	// blockSize is the number of bytes that are examined at once.
	blockSize = 32
	// blockOverread is the number of bytes that are read past the last block.
	blockOverread = 2
)

// scan searches data for the patterns of p, and adds those that it finds to h. A pass is a set of patterns that are
// found together in one traversal of the data.
//
// A needle is the text of a pattern with its offset bounds. Each needle is indexed by windows, which are runs of
// p.windowSize (two to four) of its bytes. A window's key is its bytes as an integer, with their case folded by ORing
// foldBits. p.mask selects the window's bytes from a four-byte load. A window may extend one byte beyond its needle,
// and that byte is a wildcard. p.minBytes is the number of a window's bytes that must lie within data: all of them, or
// one fewer if the last can be a wildcard.
//
// At every p.stride-th position, scan computes the key of the data and tests it against the bit table (p.bits), which
// is a Bloom filter. For each position that passes, it looks the key up in a hash table (p.slots), and compares the
// needles that it finds there.
//
// The bounds of needles count from the offset anchor. Matches that end within the first alreadyScanned bytes are
// ignored.
func (p *pass) scan(data []byte, anchor, alreadyScanned int, h *Hits) {
	if len(data) < p.minBytes {
		return
	}
	blocks := (len(data)-p.minBytes)/blockSize + 1
	// vector.There is true if the processor has the SIMD instructions. The filter reads whole blocks and blockOverread
	// more bytes. If that memory is not readable, or without SIMD, the end of data is copied to a padded buffer.
	if vector.There && vector.Readable(data, blocks*blockSize+blockOverread) {
		p.scanBlocks(data, 0, blocks, data, anchor, alreadyScanned, h)
		return
	}
	fullBlocks := max(len(data)-blockOverread, 0) / blockSize
	p.scanBlocks(data, 0, fullBlocks, data, anchor, alreadyScanned, h)
	var tail [2*blockSize + blockOverread]byte
	copy(tail[:], data[fullBlocks*blockSize:])
	p.scanBlocks(tail[:], fullBlocks*blockSize, blocks-fullBlocks, data, anchor, alreadyScanned, h)
}

// scanBlocks examines blocks of view, which holds data from viewOffset on. Bytes of view beyond the end of data do not
// affect the result.
func (p *pass) scanBlocks(view []byte, viewOffset, blocks int, data []byte, anchor, alreadyScanned int, h *Hits) {
	for firstBlock := 0; firstBlock < blocks; firstBlock += vector.BlocksMax {
		hitBlocks := p.filterBlocks(view[firstBlock*blockSize:], min(blocks-firstBlock, vector.BlocksMax), &h.blockHits)
		for hitBlocks != 0 {
			// Take the first block with a hit, which has the highest bit. The & 63 only saves a bounds check.
			block := bits.LeadingZeros64(hitBlocks) & 63
			hitBlocks &^= 1 << (63 - block)
			for hits := uint32(h.blockHits[block]); hits != 0; hits &= hits - 1 {
				bit := bits.TrailingZeros32(hits)
				// Convert the bit to a position. Bits 0 to 7 stand for the offsets 0, 4, ..., 28 in the block, and bits
				// 8 to 15 for the offsets 2, 6, ..., 30.
				windowStart := viewOffset + (firstBlock+block)*blockSize + bit%8*4 + bit/8*2
				if windowStart+4 <= len(data) {
					key := (binary.LittleEndian.Uint32(data[windowStart:]) | foldBits) & p.mask
					p.verify(data, windowStart, anchor, alreadyScanned, key, h)
				} else if windowStart+p.minBytes <= len(data) {
					p.verifyEnd(data, windowStart, anchor, alreadyScanned, h)
				}
			}
		}
	}
}

// verifyEnd is like verify, for a window in the last three bytes of data, where four bytes cannot be loaded. If the
// window's last byte lies beyond data, only the key with a wildcard in that byte can match.
func (p *pass) verifyEnd(data []byte, at, anchor, alreadyScanned int, h *Hits) {
	var four [4]byte
	n := copy(four[:], data[at:])
	key := (binary.LittleEndian.Uint32(four[:]) | foldBits) & p.mask
	if n >= p.windowSize {
		p.verify(data, at, anchor, alreadyScanned, key, h)
	} else {
		p.lookUpKey(data, at, anchor, alreadyScanned, key&(p.mask>>8), h)
	}
}

// filterBlocks is like filterBlocksPortable, but uses SIMD if the processor supports it.
func (p *pass) filterBlocks(data []byte, blocks int, hits *[vector.BlocksMax]uint16) (hitBlocks uint64) {
	if !vector.There {
		return p.filterBlocksPortable(data, blocks, hits)
	}
	return vector.Look(data, blocks, p.bits, p.mask, uint32(p.shift), p.stride, hits)
}

// filterBlocksPortable tests the windows of each block against the bit table. The SIMD versions are tested against it.
//
// hitBlocks has a bit for each block in which a window passes, with the highest bit for the first block. The block's
// entry in hits has a bit for each window that passes. The lower eight bits are for the positions that are multiples of
// four, and the next eight for the positions two bytes later.
func (p *pass) filterBlocksPortable(data []byte, blocks int, hits *[vector.BlocksMax]uint16) (hitBlocks uint64) {
	for i := range blocks {
		block := data[i*blockSize:]
		found := p.filterBlock((*[blockSize]byte)(block))
		if p.stride == 2 {
			found |= p.filterBlock((*[blockSize]byte)(block[2:])) << 8
		}
		hits[i] = uint16(found)
		if found != 0 {
			hitBlocks |= 1 << (63 - i)
		}
	}
	return hitBlocks
}

// filterBlock tests the eight windows that begin at multiples of four in a block. It returns a bit for each, which is
// set if the window passes the bit table.
func (p *pass) filterBlock(block *[blockSize]byte) (hits uint32) {
	table := p.bits
	mask := p.mask
	shift := p.shift
	for at := blockSize - 4; at >= 0; at -= 4 {
		word, a, b := bitPositions((binary.LittleEndian.Uint32(block[at:at+4])|foldBits)&mask, shift)
		hits = hits<<1 | (table[word]>>a)&(table[word]>>b)&1
	}
	return hits
}

// bitPositions returns the word of a bit table and the two bits in it that represent a key. One load fetches both, and
// two bits give far fewer false positives than one. shift cuts the hash down to the size of the table.
func bitPositions(key uint32, shift uint) (word, a, b uint32) {
	h := key * hashFactor >> (shift & 31)
	return h >> 10, h >> 5 & 31, h & 31
}

// verify compares the needles of the window at data[at], whose key is given. A wildcard byte is written as zero in a
// key. If the pass has windows with a wildcard, verify therefore also tries the key with its first or last byte zeroed.
func (p *pass) verify(data []byte, at, anchor, alreadyScanned int, key uint32, h *Hits) {
	p.lookUpKey(data, at, anchor, alreadyScanned, key, h)
	if p.wildcardFirst {
		p.lookUpKey(data, at, anchor, alreadyScanned, key&^0xff, h)
	}
	if p.wildcardLast {
		p.lookUpKey(data, at, anchor, alreadyScanned, key&(p.mask>>8), h)
	}
}

// lookUpKey looks key up in the slots, and compares the needle of each window with that key against the data around
// data[at].
func (p *pass) lookUpKey(data []byte, at, anchor, alreadyScanned int, key uint32, h *Hits) {
	if bit := key * secondFilterHashFactor >> p.secondFilterShift; p.secondFilter[bit>>6]>>(bit&63)&1 == 0 {
		// The key is not in the second filter, which has one bit per window. Most false positives of the bit table end
		// here, without a read of slots.
		return
	}
	// Probe linearly. A slot's start is one more than the index of its first window in p.windows, or 0 if the slot is
	// empty.
	i := p.homeSlot(key)
	for p.slots[i].start != 0 && p.slots[i].key != key {
		i = (i + 1) & p.slotMask
	}
	start := p.slots[i].start
	if start == 0 {
		return
	}
	firstWindow := &p.windows[start-1]
	// h.exhausted caches the slots whose patterns have all been found already, and identifies each slot by its first
	// window. Skip such a slot. Resetting h increments h.round, which invalidates all entries.
	memo := &h.exhausted[start%uint32(len(h.exhausted))]
	if memo.first == firstWindow && memo.round == h.round {
		return
	}
	// Tried counts the comparisons made.
	allFound, triedBefore := true, h.Tried
	for i := start - 1; ; i++ {
		w := &p.windows[i]
		h.Tried++
		if w.checkBytesMissing(data, at) || !p.matchNeedle(w, data, at, anchor, alreadyScanned, h) {
			allFound = false
		}
		// The flag lastWindow marks the last window of the slot.
		if w.needle&lastWindow != 0 {
			break
		}
	}
	if allFound && h.Tried-triedBefore >= minPatternsToMemoize {
		*memo = exhaustedWindow{first: firstWindow, round: h.round}
	}
}

// checkBytesMissing reports whether the data lacks w.checkBytes, given that the window is at data[at]. That rules out
// the window's needle cheaply. checkBytes holds four other bytes of the needle, and is 0 if the needle is too short.
func (w *windowEntry) checkBytesMissing(data []byte, at int) bool {
	at += int(w.checkOffset)
	return w.checkBytes != 0 &&
		(at < 0 || at+4 > len(data) || binary.LittleEndian.Uint32(data[at:])|foldBits != w.checkBytes)
}

// matchNeedle compares the needle of a window at data[at], and reports whether its patterns are among the hits
// afterwards.
func (l *literals) matchNeedle(w *windowEntry, data []byte, at, anchor, alreadyScanned int, h *Hits) bool {
	n := &l.needles[w.needle&^lastWindow]
	// Several patterns may share a needle. n.ids is the offset of their IDs in l.ids.
	ids := l.ids[n.ids : n.ids+n.count]
	if len(ids) == 1 && h.Has(ids[0]) {
		return true
	}
	if !l.occursAt(n, data, at-int(w.offset), anchor, alreadyScanned) {
		return false
	}
	for _, id := range ids {
		h.Add(id)
	}
	h.Tried += uint64(len(ids) - 1)
	return true
}

// occursAt reports whether a needle occurs at data[start], within its bounds n.from and n.to. n.text is the offset of
// the needle's lower-case text in l.text.
func (l *literals) occursAt(n *packedNeedle, data []byte, start, anchor, alreadyScanned int) bool {
	end := start + int(n.textLen)
	// The match must lie within the needle's bounds, which count from anchor. Only a needle without any bounds may
	// begin before anchor.
	if start-anchor < int(n.from) && (n.from > 0 || n.to != noBound) {
		return false
	}
	if end-anchor > int(n.to) {
		return false
	}
	// The match must lie within data, and end after the bytes that were scanned before.
	if start < 0 || end > len(data) || end <= alreadyScanned {
		return false
	}
	return equalLower(data[start:end], l.text[n.text:n.text+n.textLen])
}

func equalLower(data []byte, lower string) bool {
	if len(data) != len(lower) {
		return false
	}
	for i, c := range data {
		if lowerTable[c] != lower[i] {
			return false
		}
	}
	return true
}
