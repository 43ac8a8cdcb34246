package prefilter

import "fengsui/analyze/signature/prefilter/vector"

// Hits collects the identifiers a scan finds, each once.
type Hits struct {
	IDs   []uint32
	Tried uint64 // patterns compared, in all scans
	// stamp[id] equals round if id has been added. Reset increments round, so it need not clear stamp.
	stamp     []uint32
	round     uint32
	exhausted [16]exhaustedWindow
	blockHits [vector.BlocksMax]uint16 // hits of the blocks being scanned
	space     *workspace               //nolint:unused // of accelerators, which builds with the tag hyperscan have
}

// exhaustedWindow records a window whose patterns have all been found, so that it can be skipped. Hostile input may
// repeat a window that hundreds of rules share.
type exhaustedWindow struct {
	first *window
	round uint32
}

// minPatternsToMemoize is the number of patterns from which a window is recorded as exhausted.
const minPatternsToMemoize = 4

// Reset empties h for identifiers below n.
func (h *Hits) Reset(n int) {
	h.IDs = h.IDs[:0]
	if len(h.stamp) < n {
		h.stamp = make([]uint32, n)
		h.round = 0
		clear(h.exhausted[:])
	}
	h.round++
	if h.round == 0 {
		clear(h.stamp)
		clear(h.exhausted[:])
		h.round = 1
	}
}

// Add records an identifier, once.
func (h *Hits) Add(id uint32) {
	if h.stamp[id] != h.round {
		h.stamp[id] = h.round
		h.IDs = append(h.IDs, id)
	}
}

// Has reports whether id has been added since Reset.
func (h *Hits) Has(id uint32) bool { return h.stamp[id] == h.round }
