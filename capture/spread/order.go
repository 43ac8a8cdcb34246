package spread

import (
	"math"
	"sync"
	"sync/atomic"
)

// progressTracker tracks how far each worker has got, by frame number. Frames are numbered in the order of capture and
// distributed over the workers. Before a worker uses shared state, it waits until all earlier frames have been
// processed, so that the results are the same as with one worker.
type progressTracker struct {
	firstUnsent   atomic.Uint64 // every frame with a lower number has been sent to a worker
	progress      []workerProgress
	lowestAwaited atomic.Uint64 // lowest frame at which a worker is waiting; noFrame if none is
	mu            sync.Mutex
	progressed    *sync.Cond
}

// workerProgress is the progress of one worker. It is padded to its own cache line.
type workerProgress struct {
	lastSent atomic.Uint64 // highest frame number sent to the worker
	current  atomic.Uint64 // frame being processed; the worker has finished all earlier ones
	_        [48]byte
}

// noFrame is a sentinel frame number greater than every real one.
const noFrame = math.MaxUint64

func (t *progressTracker) init(workers int) {
	t.progress = make([]workerProgress, workers)
	t.progressed = sync.NewCond(&t.mu)
	t.lowestAwaited.Store(noFrame)
}

// start resets the tracker as if all frames up to and including number had been processed.
func (t *progressTracker) start(number uint64) {
	for k := range t.progress {
		t.progress[k].lastSent.Store(number)
		t.progress[k].current.Store(number + 1)
	}
	t.firstUnsent.Store(number + 1)
}

// markSent records the highest frame number of a batch. It must be called before the batch is queued for worker i.
func (t *progressTracker) markSent(i int, numbers []uint64) {
	if n := highestNumber(numbers); n > 0 {
		t.progress[i].lastSent.Store(n)
	}
}

// highestNumber returns the last frame number of a batch. It skips entries that only advance the worker's clock, which
// have the number 0.
func highestNumber(numbers []uint64) uint64 {
	for k := len(numbers) - 1; k >= 0; k-- {
		if numbers[k] > 0 {
			return numbers[k]
		}
	}
	return 0
}

// advanceFirstUnsent notes that every frame below number has been sent.
func (t *progressTracker) advanceFirstUnsent(number uint64) {
	t.firstUnsent.Store(number)
	t.wakeWaiters(number)
}

// begin notes that worker i starts to process the frame with the given number.
func (t *progressTracker) begin(i int, number uint64) {
	t.progress[i].current.Store(number)
	t.wakeWaiters(number)
}

// done records that worker i has finished a batch. Its current frame becomes the one after the batch's last frame.
func (t *progressTracker) done(i int, numbers []uint64) {
	if n := highestNumber(numbers); n > 0 {
		t.progress[i].current.Store(n + 1)
		// Wake all waiters, by passing a number above every real frame. A worker that has nothing left to do counts as
		// past every frame below firstUnsent, so it may also unblock workers that wait at frames beyond n+1.
		t.wakeWaiters(noFrame - 1)
	}
}

// beginFlush prepares the end of the input, when each worker flushes, that is, ends its remaining flows. number is the
// last real frame. Each worker gets one imaginary frame after it, in the order of the workers. A worker may therefore
// use shared state once the workers before it have flushed.
func (t *progressTracker) beginFlush(number uint64) {
	for k := range t.progress {
		t.progress[k].lastSent.Store(number + 1 + uint64(k))
		t.progress[k].current.Store(number + 1 + uint64(k))
	}
}

// endFlush notes that worker i has ended its flows, by moving it past every real frame.
func (t *progressTracker) endFlush(i int) { t.begin(i, noFrame-1) }

// wakeWaiters wakes the waiting workers if reaching frame number may unblock one of them. Waking them at every frame
// would cost more than processing the frame.
func (t *progressTracker) wakeWaiters(number uint64) {
	if number < t.lowestAwaited.Load() {
		return
	}
	t.mu.Lock() // a waiter between its check and its sleep must not miss the wake-up
	t.lowestAwaited.Store(noFrame)
	t.mu.Unlock()
	t.progressed.Broadcast()
}

// wait blocks worker i until the other workers have finished all frames that precede its current frame.
func (t *progressTracker) wait(i int) {
	number := t.progress[i].current.Load()
	if t.othersPast(i, number) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for {
		// Publish the awaited frame before checking again, so that a worker that advances after the check wakes this
		// one.
		t.lowestAwaited.Store(min(t.lowestAwaited.Load(), number))
		if t.othersPast(i, number) {
			return
		}
		t.progressed.Wait()
	}
}

// othersPast reports whether all workers except i have finished the frames before number. firstUnsent must be loaded
// before the workers' positions, so that lastSent includes every frame below it.
func (t *progressTracker) othersPast(i int, number uint64) bool {
	firstUnsent := t.firstUnsent.Load()
	for k := range t.progress {
		if k == i {
			continue
		}
		p := &t.progress[k]
		last := p.lastSent.Load()
		current := p.current.Load()
		// A worker is also past if it has finished all that it was sent, and no earlier frame remains unsent.
		idleAndPast := current > last && firstUnsent >= number
		if current < number && !idleAndPast {
			return false
		}
	}
	return true
}
