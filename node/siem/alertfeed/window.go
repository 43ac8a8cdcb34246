package alertfeed

import (
	"errors"
	"slices"
	"sort"
	"sync"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/siem/alertcodec"
)

const (
	// maxWindowBytes holds about 50,000 alerts of a flood, or 6,000 that have nothing in common.
	maxWindowBytes = 16 << 20
	// A batch leaves the window between one and two sweepIntervals after it was decoded.
	sweepInterval = 30 * time.Second
	bytesPerSlot  = 300
)

// errDecoderPanicked is what the other followers get for a batch whose decoding has panicked.
var errDecoderPanicked = errors.New("the decoder has panicked")

// window holds the newest decoded batches.
type window struct {
	maxBytes int

	mu      sync.Mutex
	slots   map[batchKey]*slot
	ordered []*slot // the decoded ones, by their arrival in the ledger
	bytes   int
	sweeper *time.Timer // nil while the window is empty
}

// batchKey includes the hash, because a restored ledger gives its positions to other batches.
type batchKey struct {
	class    wire.Class
	position uint64
	root     journal.Hash
}

type slot struct {
	key      batchKey
	received int64
	decode   sync.Once
	alerts   []alertcodec.Decoded
	err      error

	bytes    int
	wasSwept bool // it was there at the last sweep
}

type decodeFunc func(*journal.Entry) ([]alertcodec.Decoded, error)

// load returns the alerts of a batch. If several callers want one that is not in the window, only one decodes it.
func (w *window) load(e *journal.Entry, decode decodeFunc) ([]alertcodec.Decoded, error) {
	s := w.findSlot(e)
	s.decode.Do(func() {
		s.err = errDecoderPanicked
		defer w.admit(s)
		s.alerts, s.err = decode(e)
	})
	return s.alerts, s.err
}

func (w *window) findSlot(e *journal.Entry) *slot {
	key := batchKey{class: e.Class, position: e.Position, root: e.Root}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.slots == nil {
		w.slots = map[batchKey]*slot{}
	}
	if w.slots[key] == nil {
		w.slots[key] = &slot{key: key, received: e.Received}
	}
	return w.slots[key]
}

// admit accounts for a decoded batch, and evicts the oldest ones. A follower that reads the past therefore takes no
// space from those that keep up.
func (w *window) admit(s *slot) {
	s.bytes = bytesPerSlot
	for i := range s.alerts {
		s.bytes += s.alerts[i].Size()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	place := sort.Search(len(w.ordered), func(i int) bool { return w.ordered[i].received > s.received })
	w.ordered = slices.Insert(w.ordered, place, s)
	w.bytes += s.bytes
	for w.bytes > w.maxBytes {
		w.forget(w.ordered[0])
		w.ordered[0] = nil
		w.ordered = w.ordered[1:]
	}
	if w.sweeper == nil {
		w.sweeper = time.AfterFunc(sweepInterval, w.sweep)
	}
}

func (w *window) forget(s *slot) {
	delete(w.slots, s.key)
	w.bytes -= s.bytes
}

// sweep evicts the batches that were there at the last sweep, so that a quiet node holds none.
func (w *window) sweep() {
	w.mu.Lock()
	defer w.mu.Unlock()
	var kept []*slot
	for _, s := range w.ordered {
		if s.wasSwept {
			w.forget(s)
			continue
		}
		s.wasSwept = true
		kept = append(kept, s)
	}
	w.ordered = kept
	if len(kept) == 0 {
		w.sweeper = nil
		return
	}
	w.sweeper.Reset(sweepInterval)
}
