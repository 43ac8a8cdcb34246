package spread

import (
	"math"
	"sync"
	"sync/atomic"
)

// order knows how far the workers are, by the numbers of frames.
type order struct {
	frontier      atomic.Uint64 // every frame below it has been sent
	positions     []position
	lowestAwaited atomic.Uint64 // the lowest frame at which a worker sleeps, idle when none does
	mu            sync.Mutex
	moved         *sync.Cond
}

// position is where a worker is. Its fields lie in a cache line of their own.
type position struct {
	lastSent atomic.Uint64 // highest number sent to it
	current  atomic.Uint64 // it is at this frame: all before it are judged
	_        [48]byte
}

// idle is the current frame of a worker that has judged all it was sent and more than that.
const idle = math.MaxUint64

func (o *order) init(workers int) {
	o.positions = make([]position, workers)
	o.moved = sync.NewCond(&o.mu)
	o.lowestAwaited.Store(idle)
}

// start puts all workers behind the frames up to number.
func (o *order) start(number uint64) {
	for k := range o.positions {
		o.positions[k].lastSent.Store(number)
		o.positions[k].current.Store(number + 1)
	}
	o.frontier.Store(number + 1)
}

// markSent notes, before a batch goes into the queue of worker i, what it is sent.
func (o *order) markSent(i int, numbers []uint64) {
	if n := highestNumber(numbers); n > 0 {
		o.positions[i].lastSent.Store(n)
	}
}

func highestNumber(numbers []uint64) uint64 {
	for k := len(numbers) - 1; k >= 0; k-- {
		if numbers[k] > 0 {
			return numbers[k]
		}
	}
	return 0
}

// advanceFrontier notes that every frame below number has been sent.
func (o *order) advanceFrontier(number uint64) {
	o.frontier.Store(number)
	o.wakeWaiters(number)
}

// begin notes that worker i is at a frame.
func (o *order) begin(i int, number uint64) {
	o.positions[i].current.Store(number)
	o.wakeWaiters(number)
}

// done notes that worker i is through with a batch: it stands behind the batch's last frame.
func (o *order) done(i int, numbers []uint64) {
	if n := highestNumber(numbers); n > 0 {
		o.positions[i].current.Store(n + 1)
		o.wakeWaiters(idle - 1) // if it has no more, it is past everything below the frontier
	}
}

// beginFlush puts the workers in a row behind the frames up to number, to end their flows. Each may use what is shared when those before it have flushed.
func (o *order) beginFlush(number uint64) {
	for k := range o.positions {
		o.positions[k].lastSent.Store(number + 1 + uint64(k))
		o.positions[k].current.Store(number + 1 + uint64(k))
	}
}

// endFlush notes that worker i has ended its flows.
func (o *order) endFlush(i int) { o.begin(i, idle-1) }

// wakeWaiters wakes the sleepers if getting to a frame may be what one of them waits for. Waking them at every frame costs more than the frame.
func (o *order) wakeWaiters(number uint64) {
	if number < o.lowestAwaited.Load() {
		return
	}
	o.mu.Lock() // a waiter that has looked but does not sleep yet must not miss this
	o.lowestAwaited.Store(idle)
	o.mu.Unlock()
	o.moved.Broadcast()
}

// wait returns when every other worker is past all frames before the one that worker i is at.
func (o *order) wait(i int) {
	number := o.positions[i].current.Load()
	if o.othersPast(i, number) {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	for {
		o.lowestAwaited.Store(min(o.lowestAwaited.Load(), number))
		if o.othersPast(i, number) {
			return
		}
		o.moved.Wait()
	}
}

// othersPast tells whether all workers but i are past the frames before number. The frontier is read first: what was sent before it was reached
// is known then.
func (o *order) othersPast(i int, number uint64) bool {
	frontier := o.frontier.Load()
	for k := range o.positions {
		if k == i {
			continue
		}
		p := &o.positions[k]
		last, current := p.lastSent.Load(), p.current.Load()
		if current >= number || current > last && frontier >= number {
			continue
		}
		return false
	}
	return true
}
