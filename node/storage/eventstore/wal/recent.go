package wal

import (
	"slices"
	"sync"

	"fengsui/capture/event"
)

// These limit the copies of batches that a journal keeps.
const (
	maxRecentBatches    = 4
	maxRecentBatchBytes = 2 << 20
	// minRecentBatchBytes is the size below which decoding costs little. A quiet node therefore keeps no copies.
	minRecentBatchBytes = 64 << 10
)

// recentBatches holds copies of the latest batches, so that a reader that keeps up need not decrypt, decompress and
// decode their records.
type recentBatches struct {
	mu      sync.Mutex
	waiting []*event.Batch // oldest first
	free    sync.Pool      // *event.Batch
}

// keepCopy adds a copy of a batch whose events have their sequence numbers.
func (r *recentBatches) keepCopy(b *event.Batch) {
	if b.Size() < minRecentBatchBytes || b.Size() > maxRecentBatchBytes {
		return
	}
	copied, ok := r.free.Get().(*event.Batch)
	if !ok {
		copied = &event.Batch{}
	}
	b.CopyTo(copied)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = append(r.waiting, copied)
	if len(r.waiting) > maxRecentBatches {
		r.removeLocked(0)
	}
}

// take moves the batch that begins with a sequence number into b, and reports whether there was one.
func (r *recentBatches) take(first uint64, b *event.Batch) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(r.waiting, func(copied *event.Batch) bool { return copied.Head(0).Sequence == first })
	if i < 0 {
		return false
	}
	*b, *r.waiting[i] = *r.waiting[i], *b
	r.removeLocked(i)
	return true
}

func (r *recentBatches) removeLocked(i int) {
	r.free.Put(r.waiting[i])
	r.waiting = slices.Delete(r.waiting, i, i+1)
}
