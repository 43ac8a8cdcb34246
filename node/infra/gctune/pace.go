package gctune

import (
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Pace sets how much garbage may accumulate between collections: Percent of the live heap, but at least Bytes.
type Pace struct {
	Percent int
	Bytes   uint64
}

// Adaptive lets as much garbage accumulate as the process allocates in targetInterval, but no less than Quiet and no
// more than Busy.
type Adaptive struct {
	Quiet, Busy Pace
	// CountEvents, if set, returns the number of events so far. Only allocations for events then count, so that a burst
	// of other work, such as compiling rules, does not grow the heap.
	CountEvents func() uint64
	// MaxHeapBytes, if set, lowers the percentage as the heap approaches it, down to minPercent. Unlike Go's memory
	// limit, it never makes the collector run all the time.
	MaxHeapBytes uint64
}

const (
	maxBytesPerEvent = 16 << 10 // of allocations; a transaction takes about a third of that
	minPercent       = 20
)

// targetInterval is the time between collections that Adaptive aims for.
const targetInterval = 15 * time.Second

// gcSentinel is an unreferenced object whose finalizer runs after the next collection.
type gcSentinel struct {
	pace      Adaptive
	began     time.Time
	allocated uint64 // total bytes that the process had allocated at began
	events    uint64 // the result of CountEvents at began
}

// Install applies p to the process's garbage collector from now on.
func (p Pace) Install() { Adaptive{Quiet: p, Busy: p}.Install() }

// Install applies a to the process's garbage collector from now on.
func (a Adaptive) Install() { (&gcSentinel{pace: a}).afterCollection() }

// afterCollection sets the GC percentage for the next collection, and creates the next sentinel.
func (s *gcSentinel) afterCollection() {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/scan/globals:bytes"}}
	metrics.Read(heap)
	liveBytes, totalAllocated := heap[0].Value.Uint64(), heap[1].Value.Uint64()
	next, cycleAllocated := s.beginCycle(totalAllocated)
	percent := s.pace.percent(liveBytes, cycleAllocated, next.began.Sub(s.began))
	debug.SetGCPercent(discountGlobals(percent, liveBytes, heap[2].Value.Uint64()))
	runtime.SetFinalizer(next, (*gcSentinel).afterCollection)
}

// discountGlobals lowers a percentage of the live heap, because Go applies it to the global variables too. The tables
// of gopacket are larger than the heap of an idle engine.
func discountGlobals(percent int, live, globals uint64) int {
	live = max(live, minLiveHeapBytes)
	return int(math.Ceil(float64(percent) * float64(live) / float64(live+globals)))
}

// beginCycle returns the sentinel of the next cycle, and the allocations of this cycle that count.
func (s *gcSentinel) beginCycle(totalAllocated uint64) (next *gcSentinel, cycleAllocated uint64) {
	next = &gcSentinel{pace: s.pace, began: time.Now(), allocated: totalAllocated}
	cycleAllocated = next.allocated - s.allocated
	if s.pace.CountEvents != nil {
		next.events = s.pace.CountEvents()
		cycleAllocated = min(cycleAllocated, (next.events-s.events)*maxBytesPerEvent)
	}
	return next, cycleAllocated
}

// minLiveHeapBytes is the size that Go assumes for a smaller live heap.
const minLiveHeapBytes = 4 << 20

// percent returns the GOGC value for a live heap of the given size.
func (p Pace) percent(live uint64) int {
	return int(max(uint64(p.Percent), p.Bytes*100/max(live, minLiveHeapBytes)))
}

// percent returns the GOGC value after a cycle with the given duration and allocated bytes.
func (a Adaptive) percent(live, allocated uint64, took time.Duration) int {
	// Scale the cycle's allocations to the bytes that the process would allocate in targetInterval.
	wanted := Pace{Bytes: uint64(float64(allocated) * float64(targetInterval) / float64(max(took, time.Millisecond)))}
	percent := min(max(wanted.percent(live), a.Quiet.percent(live)), a.Busy.percent(live))
	if a.MaxHeapBytes == 0 {
		return percent
	}
	available := Pace{Percent: minPercent, Bytes: a.MaxHeapBytes - min(live, a.MaxHeapBytes)}
	return min(percent, available.percent(live))
}
