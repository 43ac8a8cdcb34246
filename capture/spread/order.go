package spread

import (
	"math"
	"sync"
	"sync/atomic"
)

// order knows how far the workers are, by the numbers of frames.
type order struct {
	frontier atomic.Uint64 // every frame below it has been sent
	at       []position
	awaited  atomic.Uint64 // the lowest frame at which a worker sleeps, idle when none does
	mu       sync.Mutex
	moved    *sync.Cond
}

// position is where a worker is. Its fields lie in a cache line of their own.
type position struct {
	last    atomic.Uint64 // highest number sent to it
	current atomic.Uint64 // it is at this frame: all before it are judged
	_       [48]byte
}

// idle is the current frame of a worker that has judged all it was sent and more than that.
const idle = math.MaxUint64

func (o *order) init(workers int) {
	o.at = make([]position, workers)
	o.moved = sync.NewCond(&o.mu)
	o.awaited.Store(idle)
}

// start puts all workers behind the frames up to number.
func (o *order) start(number uint64) {
	for k := range o.at {
		o.at[k].last.Store(number)
		o.at[k].current.Store(number + 1)
	}
	o.frontier.Store(number + 1)
}

// sent notes, before a batch goes into the queue of worker i, what it is sent.
func (o *order) sent(i int, numbers []uint64) {
	if n := highest(numbers); n > 0 {
		o.at[i].last.Store(n)
	}
}

func highest(numbers []uint64) uint64 {
	for k := len(numbers) - 1; k >= 0; k-- {
		if numbers[k] > 0 {
			return numbers[k]
		}
	}
	return 0
}

// reach notes that every frame below number has been sent.
func (o *order) reach(number uint64) {
	o.frontier.Store(number)
	o.tell(number)
}

// begin notes that worker i is at a frame.
func (o *order) begin(i int, number uint64) {
	o.at[i].current.Store(number)
	o.tell(number)
}

// done notes that worker i is through with a batch: it stands behind the batch's last frame.
func (o *order) done(i int, numbers []uint64) {
	if n := highest(numbers); n > 0 {
		o.at[i].current.Store(n + 1)
		o.tell(idle - 1) // if it has no more, it is past everything below the frontier
	}
}

// flushing puts the workers in a row behind the frames up to number, to end their flows. Each may use what is shared when those before it have flushed.
func (o *order) flushing(number uint64) {
	for k := range o.at {
		o.at[k].last.Store(number + 1 + uint64(k))
		o.at[k].current.Store(number + 1 + uint64(k))
	}
}

// flushed notes that worker i has ended its flows.
func (o *order) flushed(i int) { o.begin(i, idle-1) }

// tell wakes the sleepers if getting to a frame may be what one of them waits for. Waking them at every frame costs more than the frame.
func (o *order) tell(number uint64) {
	if number < o.awaited.Load() {
		return
	}
	o.mu.Lock() // a waiter that has looked but does not sleep yet must not miss this
	o.awaited.Store(idle)
	o.mu.Unlock()
	o.moved.Broadcast()
}

// wait returns when every other worker is past all frames before the one that worker i is at.
func (o *order) wait(i int) {
	number := o.at[i].current.Load()
	if o.past(i, number) {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	for {
		o.awaited.Store(min(o.awaited.Load(), number))
		if o.past(i, number) {
			return
		}
		o.moved.Wait()
	}
}

// past tells whether all workers but i are past the frames before number. The frontier is read first: what was sent before it was reached
// is known then.
func (o *order) past(i int, number uint64) bool {
	frontier := o.frontier.Load()
	for k := range o.at {
		if k == i {
			continue
		}
		p := &o.at[k]
		last, current := p.last.Load(), p.current.Load()
		if current >= number || current > last && frontier >= number {
			continue
		}
		return false
	}
	return true
}
