package prefilter

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// pass is one sweep over a buffer, which finds a group of patterns that share a window size and a stride. The stride is
// the distance between the examined positions. A window is a run of two to four bytes. It is folded before use: bit
// 0x20 is set in each byte, which makes letters lower case. The folded window is called a key.
//
// At every stride-th position, the pass hashes the key and tests the hash against a bit table and then a second filter.
// If both accept the key, its slot in a hash table leads to the patterns that must be compared.
//
// A pass holds no pointers except to its own slices, because there are hundreds of tables and the garbage collector
// scans every pointer.
type pass struct {
	windowSize, stride int
	// bytes that must remain at a position to examine it: windowSize, or one fewer if wildcardLast is set
	minBytes int
	// wildcardFirst is set if some window begins one byte before its pattern. wildcardLast is set if some window ends
	// one byte after its pattern. Such an extra byte is a wildcard, which matches anything.
	wildcardFirst, wildcardLast bool
	mask                        uint32   // selects the window's bytes in a little-endian load
	shift                       uint     // right shift applied to the hash; see bitPositions
	bits                        []uint32 // the bit table, with two bits set for each window
	// secondFilter is a bit set with one bit set for each key. It has secondFilterBitsPerSlot bits per slot, so it is
	// small enough to stay in the cache.
	secondFilter      []uint64
	secondFilterShift uint
	slots             []slot // open-addressed hash table of the keys
	slotMask          uint32
	windows           []windowEntry // grouped by slot
	literals
}

// literals holds the needles to which windows belong. A needle is a pattern's text, with the byte range of the
// buffer in which it must occur. Equal patterns share one needle.
type literals struct {
	needles []packedNeedle
	text    string   // all needles, concatenated
	ids     []uint32 // the pattern IDs, grouped by needle
}

type slot struct {
	key   uint32
	start uint32 // index of the key's first entry in pass.windows, plus one; 0 for an empty slot
}

// windowEntry records that a key occurs in a needle at an offset. The offset is -1 if the window begins one byte before
// the needle.
type windowEntry struct {
	needle uint32 // index into literals.needles, with lastWindow set in the last window of a slot
	offset int32
	// checkBytes holds four more folded bytes of the needle, and checkOffset their distance from the window. Comparing
	// these bytes first rejects most candidates without fetching the needle. checkBytes is 0 if the needle is too
	// short.
	checkBytes  uint32
	checkOffset int32
}

// lastWindow is the flag in windowEntry.needle that marks the last window of a slot.
const lastWindow = 1 << 31

// newWindow returns the window at an offset of a needle whose lower-case text is lower. It takes checkBytes from the
// end of the needle that is farther from the window.
func newWindow(needle uint32, lower string, offset int) windowEntry {
	w := windowEntry{needle: needle, offset: int32(offset)}
	if at := len(lower) - 4; at >= 0 {
		// If the window is in the second half of the needle, take the first four bytes instead of the last four.
		if 2*offset > at {
			at = 0
		}
		w.checkBytes = windowKey(lower, at, 4)
		w.checkOffset = int32(at - offset)
	}
	return w
}

// packedNeedle is a needle as stored in literals. from and to are its bounds: it counts only within that byte range of
// the buffer.
type packedNeedle struct {
	text, textLen uint32 // offset and length of the needle in literals.text
	from, to      int32
	ids, count    uint32 // offset and number of its pattern IDs in literals.ids
}

// buildPass builds the pass for the patterns, the window size and the stride that s specifies.
func buildPass(s step) pass {
	p := pass{windowSize: s.window, stride: s.stride, minBytes: s.window, mask: uint32(uint64(1)<<(8*s.window) - 1)}
	needles := p.merge(s.patterns)
	used := newWindowCounter(s.stride * len(needles))
	windows := make([]windowEntry, 0, s.stride*len(needles))
	// Each entry of sortedKeys has a key in its upper 32 bits and an index into windows in its lower 32, so that
	// sorting groups equal keys.
	sortedKeys := make([]uint64, 0, s.stride*len(needles))
	// A longer needle has more windows to choose from. The short needles therefore choose first, so that the long ones
	// can avoid the windows that are already taken.
	for _, n := range byLength(needles) {
		lower := needles[n].lower
		at, _ := p.rarestWindows(lower, used)
		for i := at; i < at+s.stride; i++ {
			key := windowKey(lower, i, p.windowSize)
			used.add(key)
			sortedKeys = append(sortedKeys, uint64(key)<<32|uint64(len(windows)))
			windows = append(windows, newWindow(n, lower, i))
		}
	}
	slices.Sort(sortedKeys)
	p.makeTables(used)
	p.windows = make([]windowEntry, len(sortedKeys))
	for i, o := range sortedKeys {
		key := uint32(o >> 32)
		p.windows[i] = windows[uint32(o)]
		lastOfKey := i+1 == len(sortedKeys) || uint32(sortedKeys[i+1]>>32) != key
		if lastOfKey {
			p.windows[i].needle |= lastWindow
		}
		firstOfKey := i == 0 || uint32(sortedKeys[i-1]>>32) != key
		if firstOfKey {
			p.put(key, uint32(i+1))
		}
	}
	return p
}

// merge fills l.needles, l.text and l.ids, and returns the distinct needles. Patterns with the same needle share one
// entry.
func (l *literals) merge(patterns []pattern) (needles []needle) {
	indexByNeedle := make(map[needle]uint32, len(patterns))
	needleOfPattern := make([]uint32, len(patterns))
	needles = make([]needle, 0, len(patterns))
	size := 0
	for i := range patterns {
		n, ok := indexByNeedle[patterns[i].needle]
		if !ok {
			n = uint32(len(needles))
			indexByNeedle[patterns[i].needle] = n
			needles = append(needles, patterns[i].needle)
			size += len(patterns[i].lower)
		}
		needleOfPattern[i] = n
	}
	l.needles = make([]packedNeedle, len(needles))
	text := make([]byte, 0, size)
	for i, n := range needles {
		l.needles[i] = packedNeedle{text: uint32(len(text)), textLen: uint32(len(n.lower)), from: n.from, to: n.to}
		text = append(text, n.lower...)
	}
	l.text = string(text)
	// Count the patterns of each needle. The loops that follow reserve a range of ids for each needle, and fill it.
	for _, n := range needleOfPattern {
		l.needles[n].count++
	}
	nextID := uint32(0)
	for i := range l.needles {
		l.needles[i].ids = nextID
		nextID += l.needles[i].count
		l.needles[i].count = 0
	}
	l.ids = make([]uint32, len(patterns))
	for i, n := range needleOfPattern {
		packed := &l.needles[n]
		l.ids[packed.ids+packed.count] = patterns[i].id
		packed.count++
	}
	return needles
}

// byLength returns the indexes of needles, the shortest needle first.
func byLength(needles []needle) []uint32 {
	// Each sort key has the needle's length in its upper 32 bits and its index in the lower 32.
	sortKeys := make([]uint64, len(needles))
	for i, n := range needles {
		sortKeys[i] = uint64(len(n.lower))<<32 | uint64(i)
	}
	slices.Sort(sortKeys)
	list := make([]uint32, len(needles))
	for i, o := range sortKeys {
		list[i] = uint32(o)
	}
	return list
}

// makeTables sizes the tables for the windows in use.
func (p *pass) makeTables(used *windowCounter) {
	distinctKeys, bitKeys := 0, 0 // bitKeys counts a window with a wildcard byte once for each value of that byte
	for _, u := range used.uses {
		if u.count == 0 {
			continue
		}
		distinctKeys++
		bitKeys++
		if p.hasWildcard(u.key) {
			bitKeys += foldedByteValues - 1
		}
	}
	// The number of slots is a power of two that leaves more than half of them empty.
	slotCount := 1 << bits.Len(uint(2*distinctKeys))
	p.slotMask = uint32(slotCount - 1)
	p.slots = make([]slot, slotCount)
	p.secondFilter = make([]uint64, max(slotCount*secondFilterBitsPerSlot/64, 1))
	p.secondFilterShift = uint(32 - bits.TrailingZeros(uint(64*len(p.secondFilter))))
	tableSizeLog2 := tableOrder(bitKeys)
	// The hash uses tableSizeLog2 bits to select a bit of the table, and 5 more to select a second bit in the same
	// word.
	const secondBitWidth = 5
	p.shift = 32 - secondBitWidth - tableSizeLog2
	p.bits = make([]uint32, 1<<tableSizeLog2/32)
}

// homeSlot returns the slot where the search for a key begins. It uses the upper bits of the product, because the lower
// ones depend only on the key's first bytes.
func (p *pass) homeSlot(key uint32) uint32 {
	return uint32(uint64(key*hashFactor) * uint64(len(p.slots)) >> 32)
}

// put adds a key to both filters and to the hash table. start is the value for slot.start.
func (p *pass) put(key, start uint32) {
	filterBit := key * secondFilterHashFactor >> p.secondFilterShift
	p.secondFilter[filterBit>>6] |= 1 << (filterBit & 63)
	p.setBits(key)
	at := p.homeSlot(key)
	for p.slots[at].start != 0 {
		at = (at + 1) & p.slotMask
	}
	p.slots[at] = slot{key: key, start: start}
}

// setBits sets the bits of a key in the bit table: two, or two for each value of a wildcard byte. For a key with a
// wildcard, it also updates wildcardFirst, or wildcardLast and minBytes.
func (p *pass) setBits(key uint32) {
	// wildcardUnit is the place value of the wildcard byte within the key, or 0 if there is none.
	wildcardUnit := 0
	switch {
	case key&0xff == 0:
		p.wildcardFirst = true
		wildcardUnit = 1
	case p.hasWildcard(key):
		p.wildcardLast = true
		p.minBytes = p.windowSize - 1
		wildcardUnit = 1 << (8 * (p.windowSize - 1))
	}
	if wildcardUnit == 0 {
		word, a, b := bitPositions(key, p.shift)
		p.bits[word] |= 1<<a | 1<<b
		return
	}
	for v := range 256 {
		// A folded byte always has bit 0x20 set, so other values cannot occur.
		if v&0x20 == 0 {
			continue
		}
		word, a, b := bitPositions(key|uint32(v*wildcardUnit), p.shift)
		p.bits[word] |= 1<<a | 1<<b
	}
}

// windowKey returns the folded window that begins at an offset of a pattern. Folded bytes are never 0, so a zero marks
// a wildcard byte outside the pattern.
func windowKey(lower string, offset, size int) uint32 {
	var four [4]byte
	for i := range size {
		if at := offset + i; at >= 0 && at < len(lower) {
			four[i] = lower[at] | foldByte
		}
	}
	return binary.LittleEndian.Uint32(four[:])
}

// hasWildcard reports whether a key has a wildcard byte.
func (p *pass) hasWildcard(key uint32) bool { return key&0xff == 0 || key>>(8*(p.windowSize-1)) == 0 }

const (
	// sharedCost is added to a window's estimated frequency for each pattern that already uses it, because a hit there
	// compares them all.
	sharedCost = 1e-7
	// wildcardCost is the cost of the many bits that a window with a wildcard byte sets.
	wildcardCost = 3e-4
)

// rarestWindows chooses the windows that represent a pattern. It needs stride consecutive windows, so that one of them
// always falls on a position that the pass examines. It prefers windows that are rare in traffic and little used by
// other patterns, and returns the offset of the first window and their total cost.
//
// The first window may begin one byte before the pattern, and the last may end one byte after it. Short patterns have
// no other choice, and some patterns that are mostly zeros get rarer windows that way.
func (p *pass) rarestWindows(lower string, used *windowCounter) (at int, best float64) {
	// A negative cost means that no choice has been evaluated yet.
	best = -1
	var costs [4]float64 // costs of the latest windows
	for j := -1; j+p.windowSize <= len(lower)+1; j++ {
		key := windowKey(lower, j, p.windowSize)
		sharingPatterns := used.count(key)
		cost := windowFrequency(key) + sharedCost*float64(sharingPatterns)
		if sharingPatterns == 0 && p.hasWildcard(key) {
			cost += wildcardCost
		}
		// costs is a ring buffer of the last stride windows. The stride is 2 or 4, so the mask gives the index modulo
		// stride.
		costs[(j+1)&(p.stride-1)] = cost
		first := j - p.stride + 1
		// Fewer than stride windows have been seen so far.
		if first < -1 {
			continue
		}
		cost = 0
		for _, c := range costs[:p.stride] {
			cost += c
		}
		if best < 0 || cost < best {
			best, at = cost, first
		}
	}
	return at, best
}

// windowCounter counts the uses of windows, in an open-addressed table that is sized for all of them in advance. A nil
// counter has all counts at zero.
type windowCounter struct {
	uses []keyCount
	mask uint32
}

type keyCount struct{ key, count uint32 }

func newWindowCounter(n int) *windowCounter {
	size := 1 << bits.Len(uint(2*n))
	return &windowCounter{uses: make([]keyCount, size), mask: uint32(size - 1)}
}

// find returns the entry of a key, or the empty entry that it would use.
func (c *windowCounter) find(key uint32) *keyCount {
	// Probe linearly. The lowest bits of the hash are dropped, because they depend only on the key's first byte.
	for i := key * hashFactor >> 7; ; i++ {
		if u := &c.uses[i&c.mask]; u.key == key || u.count == 0 {
			return u
		}
	}
}

func (c *windowCounter) count(key uint32) uint32 {
	if c == nil {
		return 0
	}
	return c.find(key).count
}

func (c *windowCounter) add(key uint32) {
	u := c.find(key)
	u.key = key
	u.count++
}
