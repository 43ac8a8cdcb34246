package faultnet

import (
	"container/heap"
	"sync"
	"time"
)

// delayQueue runs functions when they are due, ordered by due time and then by arrival.
type delayQueue struct {
	mu     sync.Mutex
	items  items
	serial uint64
	wake   chan struct{} // capacity 1; signals a new earliest item
	done   chan struct{}
	once   sync.Once
}

type item struct {
	due    time.Time
	serial uint64
	run    func()
}

func newDelayQueue() *delayQueue {
	return &delayQueue{wake: make(chan struct{}, 1), done: make(chan struct{})}
}

// put adds a function. It returns false if the queue is full.
func (q *delayQueue) put(due time.Time, run func()) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.items) >= waitingMax {
		return false
	}
	q.serial++
	heap.Push(&q.items, item{due, q.serial, run})
	if q.items[0].serial == q.serial {
		select {
		case q.wake <- struct{}{}:
		default:
		}
	}
	return true
}

// run executes due functions until stop is called. Functions that are still queued then are dropped.
func (q *delayQueue) run() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		run, wait := q.next(time.Now())
		if run != nil {
			run()
			continue
		}
		timer.Reset(wait)
		select {
		case <-q.done:
			return
		case <-q.wake:
		case <-timer.C:
		}
	}
}

// next returns a function that is due, or else the time until the next one is.
func (q *delayQueue) next(now time.Time) (run func(), wait time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.items) == 0 {
		return nil, time.Hour
	}
	if wait := q.items[0].due.Sub(now); wait > 0 {
		return nil, wait
	}
	return heap.Pop(&q.items).(item).run, 0
}

func (q *delayQueue) stop() { q.once.Do(func() { close(q.done) }) }

// items is a heap by due time, then arrival.
type items []item

func (it items) Len() int { return len(it) }
func (it items) Less(i, j int) bool {
	if it[i].due.Equal(it[j].due) {
		return it[i].serial < it[j].serial
	}
	return it[i].due.Before(it[j].due)
}
func (it items) Swap(i, j int) { it[i], it[j] = it[j], it[i] }
func (it *items) Push(x any)   { *it = append(*it, x.(item)) }
func (it *items) Pop() any {
	old := *it
	last := old[len(old)-1]
	old[len(old)-1] = item{}
	*it = old[:len(old)-1]
	return last
}
