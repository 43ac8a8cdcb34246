package spread

import (
	"math"
	"sync"
	"sync/atomic"
)

// order tracks the progress of the workers by frame number.
type order struct {
	frontier      atomic.Uint64 // every frame below it has been sent
	positions     []position
	lowestAwaited atomic.Uint64 // lowest frame at which a worker is waiting; noFrame if none is
	mu            sync.Mutex
	moved         *sync.Cond
}

// position is a worker's progress. It is padded to its own cache line.
type position struct {
	lastSent atomic.Uint64 // highest number sent to it
	current  atomic.Uint64 // frame being processed; the worker has finished all earlier ones
	_        [48]byte
}

// noFrame is a sentinel frame number greater than every real one.
const noFrame = math.MaxUint64

func (o *order) init(workers int) {
	o.positions = make([]position, workers)
	o.moved = sync.NewCond(&o.mu)
	o.lowestAwaited.Store(noFrame)
}

// start positions all workers after frame number.
func (o *order) start(number uint64) {
	for k := range o.positions {
		o.positions[k].lastSent.Store(number)
		o.positions[k].current.Store(number + 1)
	}
	o.frontier.Store(number + 1)
}

// markSent records the highest frame number of a batch. It must be called before the batch is queued for worker i.
func (o *order) markSent(i int, numbers []uint64) {
	if n := highestNumber(numbers); n > 0 {
		o.positions[i].lastSent.Store(n)
	}
}

// highestNumber returns the last frame number of a batch, skipping clock ticks, which have the number 0.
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

// done records that worker i has finished a batch, which positions it after the batch's last frame.
func (o *order) done(i int, numbers []uint64) {
	if n := highestNumber(numbers); n > 0 {
		o.positions[i].current.Store(n + 1)
		// wake all waiters: a worker without further frames is past everything below the frontier
		o.wakeWaiters(noFrame - 1)
	}
}

// beginFlush gives the workers consecutive positions after frame number, for ending their flows. Each may use shared
// state once those before it have flushed.
func (o *order) beginFlush(number uint64) {
	for k := range o.positions {
		o.positions[k].lastSent.Store(number + 1 + uint64(k))
		o.positions[k].current.Store(number + 1 + uint64(k))
	}
}

// endFlush notes that worker i has ended its flows.
func (o *order) endFlush(i int) { o.begin(i, noFrame-1) }

// wakeWaiters wakes the waiting workers if reaching frame number may unblock one of them. Waking them at every frame
// would cost more than processing the frame.
func (o *order) wakeWaiters(number uint64) {
	if number < o.lowestAwaited.Load() {
		return
	}
	o.mu.Lock() // a waiter between its check and its sleep must not miss the wake-up
	o.lowestAwaited.Store(noFrame)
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

// othersPast reports whether all workers except i have finished the frames before number. The frontier is loaded first,
// so that everything sent before it was reached is visible.
func (o *order) othersPast(i int, number uint64) bool {
	frontier := o.frontier.Load()
	for k := range o.positions {
		if k == i {
			continue
		}
		p := &o.positions[k]
		last := p.lastSent.Load()
		current := p.current.Load()
		// A worker is also past if it has finished all that it was sent, and no earlier frame remains unsent.
		idleAndPast := current > last && frontier >= number
		if current < number && !idleAndPast {
			return false
		}
	}
	return true
}
