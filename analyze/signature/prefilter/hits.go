package prefilter

import "fengsui/analyze/signature/prefilter/vector"

// Hits collects the identifiers of the patterns that a scan finds, each once.
type Hits struct {
	IDs   []uint32
	Tried uint64 // number of pattern comparisons, summed over all scans
	// added has a bit for each identifier, so that it stays in the nearest cache. usedWords lists its words that are not
	// zero, for Reset.
	added     []uint64
	usedWords []uint32
	round     uint64 // counts the calls of Reset
	// exhausted is a small direct-mapped cache of the windows that this round may skip.
	exhausted [16]exhaustedWindow
	blockHits [vector.BlocksMax]uint16 // for each block of input being scanned, a bit mask of the positions to check
	// space is scratch memory for the Hyperscan library. Only builds with the tag hyperscan use it.
	space *workspace //nolint:unused // used only in builds with the tag hyperscan
}

// exhaustedWindow records a window whose patterns have all been found, so that it can be skipped. A window is a run of
// two to four bytes under which patterns are indexed. Hostile input may repeat a window that hundreds of rules share.
//
// first is the window's first entry in the index. The record is valid only during the given round.
type exhaustedWindow struct {
	first *windowEntry
	round uint64
}

// minPatternsToMemoize is the minimum number of pattern comparisons that a window must cost to be recorded as
// exhausted.
const minPatternsToMemoize = 4

// Reset empties h for identifiers below n.
func (h *Hits) Reset(n int) {
	h.IDs = h.IDs[:0]
	for _, word := range h.usedWords {
		h.added[word] = 0
	}
	h.usedWords = h.usedWords[:0]
	if 64*len(h.added) < n {
		h.added = make([]uint64, (n+63)/64)
	}
	h.round++
}

// Add records an identifier, once.
func (h *Hits) Add(id uint32) {
	if h.Has(id) {
		return
	}
	word := id / 64
	if h.added[word] == 0 {
		h.usedWords = append(h.usedWords, word)
	}
	h.added[word] |= 1 << (id % 64)
	h.IDs = append(h.IDs, id)
}

// Has reports whether id has been added since Reset.
func (h *Hits) Has(id uint32) bool { return h.added[id/64]&(1<<(id%64)) != 0 }
