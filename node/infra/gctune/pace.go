package gctune

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Pace is how much garbage may gather: Percent of what lives, but at least Bytes.
type Pace struct {
	Percent int
	Bytes   uint64
}

// Adaptive lets as much garbage gather as the process makes in a few seconds, but no less than Quiet and no more than Busy.
type Adaptive struct{ Quiet, Busy Pace }

// targetInterval is the time between collections that Adaptive aims at.
const targetInterval = 4 * time.Second

// gcSentinel is garbage from the start: its finalizer runs after each collection.
type gcSentinel struct {
	pace      Adaptive
	began     time.Time
	allocated uint64 // by the process until then
}

// Keep sets the pace of the process.
func (p Pace) Keep() { Adaptive{p, p}.Keep() }

// Keep sets the pace of the process.
func (a Adaptive) Keep() { (&gcSentinel{pace: a}).afterCollection() }

// afterCollection sets the per cent for the next collection.
func (s *gcSentinel) afterCollection() {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(heap)
	next := &gcSentinel{s.pace, time.Now(), heap[1].Value.Uint64()}
	debug.SetGCPercent(s.pace.percent(heap[0].Value.Uint64(), next.allocated-s.allocated, next.began.Sub(s.began)))
	runtime.SetFinalizer(next, (*gcSentinel).afterCollection)
}

// minLiveHeapBytes is what Go takes to live when less does.
const minLiveHeapBytes = 4 << 20

// percent is the pace in Go's terms when so many bytes live.
func (p Pace) percent(live uint64) int {
	return int(max(uint64(p.Percent), p.Bytes*100/max(live, minLiveHeapBytes)))
}

// percent is the pace after a cycle that took so long and allocated so many bytes.
func (a Adaptive) percent(live, allocated uint64, took time.Duration) int {
	wanted := Pace{Bytes: uint64(float64(allocated) * float64(targetInterval) / float64(max(took, time.Millisecond)))}
	return min(max(wanted.percent(live), a.Quiet.percent(live)), a.Busy.percent(live))
}
