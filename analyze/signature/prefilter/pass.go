package prefilter

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// pass finds the patterns of one step. It holds no pointers but to its parts: there are hundreds of tables, and whoever collects garbage goes by them.
type pass struct {
	window, stride int
	reach          int      // bytes that must be there for a look at a position
	before, after  bool     // some windows begin a byte before their pattern, or end a byte after it
	mask           uint32   // of the window's bytes in a little-endian load
	shift          uint     // see place
	bits           []uint32 // two for each window
	marks          []uint64 // a bit for each window, marksPerSlot times as many as slots: small enough to stay in the cache
	markShift      uint
	slots          []slot // open addressing by folded window
	slotMask       uint32
	windows        []window // grouped by slot
	literals
}

// literals are the needles that windows belong to.
type literals struct {
	needles []packedNeedle
	text    string   // of all of them
	ids     []uint32 // of the patterns that ask for each
}

type slot struct {
	key   uint32
	start uint32 // first window, plus one; 0 for an empty slot
}

// window is a place in a needle, -1 for one that begins a byte before it.
type window struct {
	needle uint32 // its number, with lastWindow at the last of a slot
	offset int32
	// Four other bytes of the needle, folded, and how far from the window they lie: they end most comparisons before the needle is fetched. 0: it is too short.
	witness   uint32
	witnessAt int32
}

const lastWindow = 1 << 31

// newWindow takes for witness the end of the needle that is farther from the window.
func newWindow(needle uint32, lower string, offset int) window {
	w := window{needle: needle, offset: int32(offset)}
	if at := len(lower) - 4; at >= 0 {
		if 2*offset > at {
			at = 0
		}
		w.witness, w.witnessAt = key(lower, at, 4), int32(at-offset)
	}
	return w
}

// packedNeedle is a needle as literals keep it.
type packedNeedle struct {
	text, size uint32 // in literals.text
	from, to   int32
	ids, count uint32 // in literals.ids
}

func buildPass(s step) pass {
	p := pass{window: s.window, stride: s.stride, reach: s.window, mask: uint32(uint64(1)<<(8*s.window) - 1)}
	needles := p.merge(s.patterns)
	used := newWindowCounter(s.stride * len(needles))
	windows := make([]window, 0, s.stride*len(needles))
	order := make([]uint64, 0, s.stride*len(needles)) // folded window, number in windows
	// Long patterns have the most freedom: place the short ones first, so that the others can avoid their windows.
	for _, n := range byLength(needles) {
		lower := needles[n].lower
		at, _ := p.rarestWindows(lower, used)
		for i := at; i < at+s.stride; i++ {
			key := key(lower, i, p.window)
			used.add(key)
			order = append(order, uint64(key)<<32|uint64(len(windows)))
			windows = append(windows, newWindow(n, lower, i))
		}
	}
	slices.Sort(order)
	p.makeTables(used)
	p.windows = make([]window, len(order))
	for i, o := range order {
		key := uint32(o >> 32)
		p.windows[i] = windows[uint32(o)]
		if i+1 == len(order) || uint32(order[i+1]>>32) != key {
			p.windows[i].needle |= lastWindow
		}
		if i == 0 || uint32(order[i-1]>>32) != key {
			p.put(key, uint32(i+1))
		}
	}
	return p
}

// merge fills needles, text and ids: patterns that ask for the same become one.
func (l *literals) merge(patterns []pattern) (needles []needle) {
	number := make(map[needle]uint32, len(patterns))
	of := make([]uint32, len(patterns))
	needles = make([]needle, 0, len(patterns))
	size := 0
	for i := range patterns {
		n, ok := number[patterns[i].needle]
		if !ok {
			n = uint32(len(needles))
			number[patterns[i].needle] = n
			needles = append(needles, patterns[i].needle)
			size += len(patterns[i].lower)
		}
		of[i] = n
	}
	l.needles = make([]packedNeedle, len(needles))
	text := make([]byte, 0, size)
	for i, n := range needles {
		l.needles[i] = packedNeedle{text: uint32(len(text)), size: uint32(len(n.lower)), from: n.from, to: n.to}
		text = append(text, n.lower...)
	}
	l.text = string(text)
	for _, n := range of {
		l.needles[n].count++
	}
	at := uint32(0)
	for i := range l.needles {
		l.needles[i].ids = at
		at += l.needles[i].count
		l.needles[i].count = 0
	}
	l.ids = make([]uint32, len(patterns))
	for i, n := range of {
		h := &l.needles[n]
		l.ids[h.ids+h.count] = patterns[i].id
		h.count++
	}
	return needles
}

// byLength lists the numbers of needles, the shortest first.
func byLength(needles []needle) []uint32 {
	order := make([]uint64, len(needles))
	for i, n := range needles {
		order[i] = uint64(len(n.lower))<<32 | uint64(i)
	}
	slices.Sort(order)
	list := make([]uint32, len(needles))
	for i, o := range order {
		list[i] = uint32(o)
	}
	return list
}

// makeTables makes the tables as large as the windows in use ask for.
func (p *pass) makeTables(used *windowCounter) {
	windows, n := 0, 0 // n: keys whose bits will be set
	for _, u := range used.uses {
		if u.count == 0 {
			continue
		}
		windows++
		n++
		if p.hasWildcard(u.key) {
			n += foldedByteValues - 1
		}
	}
	slots := 1 << bits.Len(uint(2*windows))
	p.slotMask = uint32(slots - 1)
	p.slots = make([]slot, slots)
	p.marks = make([]uint64, max(slots*marksPerSlot/64, 1))
	p.markShift = uint(32 - bits.TrailingZeros(uint(64*len(p.marks))))
	order := tableOrder(n)
	p.shift, p.bits = 32-5-order, make([]uint32, 1<<order/32)
}

// homeSlot is the slot where the search for a key begins. It comes from the upper bits of the product: the lower ones know only the key's first bytes.
func (p *pass) homeSlot(key uint32) uint32 {
	return uint32(uint64(key*hashFactor) * uint64(len(p.slots)) >> 32)
}

// put notes a key and where its windows start.
func (p *pass) put(key, start uint32) {
	mark := key * markFactor >> p.markShift
	p.marks[mark>>6] |= 1 << (mark & 63)
	p.setBits(key)
	at := p.homeSlot(key)
	for p.slots[at].start != 0 {
		at = (at + 1) & p.slotMask
	}
	p.slots[at] = slot{key, start}
}

// setBits sets the bits of a key: two, or two for each value of a byte that may be any.
func (p *pass) setBits(key uint32) {
	free := 0
	switch {
	case key&0xff == 0:
		p.before = true
		free = 1
	case p.hasWildcard(key):
		p.after = true
		p.reach = p.window - 1
		free = 1 << (8 * (p.window - 1))
	}
	for v := range 256 {
		if v&0x20 == 0 && free != 0 {
			continue
		}
		word, a, b := bitPositions(key|uint32(v*free), p.shift)
		p.bits[word] |= 1<<a | 1<<b
		if free == 0 {
			return
		}
	}
}

// key is the folded window that begins at an offset of a pattern. Folded bytes are never 0: a zero stands for one outside the pattern, which may be any.
func key(lower string, offset, size int) uint32 {
	var four [4]byte
	for i := range size {
		if at := offset + i; at >= 0 && at < len(lower) {
			four[i] = lower[at] | foldByte
		}
	}
	return binary.LittleEndian.Uint32(four[:])
}

// hasWildcard tells whether a key has a byte that may be any.
func (p *pass) hasWildcard(key uint32) bool { return key&0xff == 0 || key>>(8*(p.window-1)) == 0 }

const (
	// sharedCost is what each pattern that uses a window already adds to its estimated share of positions: a hit there compares them all.
	sharedCost = 1e-7
	// wildcardCost is what the many bits of a window with a free byte cost.
	wildcardCost = 3e-4
)

// rarestWindows picks where to take stride windows in a row: those that traffic shows least often and other patterns use least. The first may begin a byte before
// the pattern, the last end a byte behind it; short patterns have no other choice, and some that are mostly zeros do well to take it.
func (p *pass) rarestWindows(lower string, used *windowCounter) (at int, best float64) {
	best = -1
	var costs [4]float64 // of the latest windows
	for j := -1; j+p.window <= len(lower)+1; j++ {
		key := key(lower, j, p.window)
		others := used.count(key)
		cost := windowFrequency(key) + sharedCost*float64(others)
		if others == 0 && p.hasWildcard(key) {
			cost += wildcardCost
		}
		costs[(j+1)&(p.stride-1)] = cost
		first := j - p.stride + 1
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

// windowCounter counts the uses of windows: open addressing, with room for all that will come. nil counts none.
type windowCounter struct {
	uses []use
	mask uint32
}

type use struct{ key, count uint32 }

func newWindowCounter(n int) *windowCounter {
	size := 1 << bits.Len(uint(2*n))
	return &windowCounter{uses: make([]use, size), mask: uint32(size - 1)}
}

// find gives the place of a key, or the empty one it would take.
func (c *windowCounter) find(key uint32) *use {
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
