package resident

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"golang.org/x/time/rate"

	"fengsui/federation/task"
)

const (
	// A process is quiet if it allocates at most maxQuietBytes in quietInterval.
	quietInterval = 5 * time.Second
	maxQuietBytes = 4 << 20

	// A release is worth its collections if the process has grown by minGrowthBytes and by an eighth.
	minGrowthBytes = 4 << 20
	growthDivisor  = 8

	// These keep a recurring job from causing a release each time.
	meanReleaseInterval = 2 * time.Minute
	maxReleaseBurst     = 3
)

// heapUsage is a reading of the runtime's counters.
type heapUsage struct {
	allocated uint64 // since the process began
	held      uint64 // what the runtime has taken from the system and not given back
}

func readHeapUsage() heapUsage {
	samples := []metrics.Sample{
		{Name: "/gc/heap/allocs:bytes"},
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)
	return heapUsage{allocated: samples[0].Value.Uint64(), held: samples[1].Value.Uint64() - samples[2].Value.Uint64()}
}

// ReleaseWhenQuiet gives memory back to the system after each burst of work, until ctx ends. Go would keep it for
// minutes, because a process that does not allocate rarely collects.
func ReleaseWhenQuiet(ctx context.Context) {
	releaseWhenQuiet(ctx, readHeapUsage, RunInBackground(releaseGarbage))
}

func releaseGarbage() {
	runtime.GC() // the buffers in a sync.Pool survive one collection
	debug.FreeOSMemory()
}

func releaseWhenQuiet(ctx context.Context, readUsage func() heapUsage, release func()) {
	releases := rate.NewLimiter(rate.Every(meanReleaseInterval), maxReleaseBurst)
	previous := readUsage()
	settled := previous.held // the least memory since the last release
	for task.Tick(ctx, quietInterval) {
		usage := readUsage()
		isQuiet := usage.allocated-previous.allocated <= maxQuietBytes
		previous = usage
		settled = min(settled, usage.held)
		hasGrown := usage.held-settled > max(minGrowthBytes, settled/growthDivisor)
		if isQuiet && hasGrown && releases.Allow() {
			release()
			settled = usage.held // falls with the next reading
		}
	}
}
