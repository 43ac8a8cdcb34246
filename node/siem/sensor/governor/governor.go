package governor

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/task"
	"fengsui/node/infra/footprint"
	"fengsui/node/infra/resident"
	"fengsui/node/infra/resources"
)

// LevelMax is the highest load level, and must equal that of the packet inspection pipeline. The higher the level, the
// more traffic the pipeline sheds.
const LevelMax = 6

// Limits holds the resource limits of the node. A zero field is no limit.
type Limits struct {
	CPU    float64 // percent of all processors
	Memory float64 // percent of the machine's memory, or of the cgroup's limit
	// MemoryBytes is another limit on memory, and the lower one counts. Unlike Memory, it leaves the garbage collector
	// to the caller.
	MemoryBytes int64
}

// computeMemoryPercent returns the lower limit on memory as a percentage of the machine's, or 0 if there is none.
func (l Limits) computeMemoryPercent(machine uint64) float64 {
	if l.MemoryBytes == 0 || machine == 0 {
		return l.Memory
	}
	percent := 100 * float64(l.MemoryBytes) / float64(machine)
	return min(percent, cmp.Or(l.Memory, percent))
}

// Status holds the governor's current measurements and counters.
type Status struct {
	Level    int     `json:"level"`
	CPU      float64 `json:"cpu"`     // percent, over the last second
	Memory   float64 `json:"memory"`  // percent
	Backlog  float64 `json:"backlog"` // percent of the fullest capture ring that waits to be read
	CPULimit float64 `json:"cpu_limit,omitempty"`
	MemLimit float64 `json:"memory_limit,omitempty"`
	Resident uint64  `json:"resident_bytes"` // of all the node's processes
	// IsShortOfMemory is set from when memory exceeds its limit until the level is back at 0.
	IsShortOfMemory bool   `json:"-"`
	Raised          uint64 `json:"raised"`  // times the level rose
	Lowered         uint64 `json:"lowered"` // times it fell
	Failures        uint64 `json:"failures,omitempty"`
}

// Clock is a replaceable source of time. The zero value is real time.
type Clock struct {
	Now   func() time.Time
	Sleep func(ctx context.Context, d time.Duration)
}

func (c *Clock) setDefaults() {
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Sleep == nil {
		c.Sleep = func(ctx context.Context, d time.Duration) { task.Tick(ctx, d) }
	}
}

// Config configures a Governor.
type Config struct {
	Limits Limits
	Read   func() (resources.Reading, error) // measures resource usage; nil means that of this node's processes
	// Backlog returns how much of the fullest capture ring waits to be read, in percent. It may be nil.
	Backlog func() float64
	// SetMemoryLimit is called with the garbage collector's soft memory limit. FreeMemory is called to release
	// memory while usage is over the limit. Both default to the Go runtime's functions.
	SetMemoryLimit func(bytes int64)
	FreeMemory     func()
	Clock          Clock
	Logger         *slog.Logger
	// Alarm, if not nil, is called when the level rises above 0, at most once an hour. It must not block.
	Alarm func(Status)
}

// These constants control when the load level changes and when memory is released.
const (
	sampleInterval   = time.Second
	riseAfterSamples = 2 // consecutive samples above a limit that raise the level
	// consecutive samples that lower the level, with CPU below fallBelowShare of its limit and memory within its limit
	fallAfterSamples = 10
	fallBelowShare   = 0.8
	// softLimitShare is the share of the memory limit that is set as the runtime's soft limit, so that GC runs before
	// the limit is reached.
	softLimitShare   = 0.9
	freeEverySamples = 10 // samples between two requests to release memory
	// A backlog of highBacklog percent that is not shrinking raises the level at once, because a full ring drops
	// packets indiscriminately. A smaller one is left to the ring, because shedding lasts much longer than a burst.
	highBacklog = 80
	// A backlog of fullBacklog percent never counts as shrinking. A full ring seems slightly emptier just after a block
	// has been read.
	fullBacklog = 95
	// While the backlog is at least lowBacklog percent, it is checked every backlogInterval and the level does not fall.
	lowBacklog      = 10
	backlogInterval = sampleInterval / 4
)

// Governor monitors the node's resource usage and sets the load level.
type Governor struct {
	cfg   Config
	level atomic.Int32

	mu     sync.Mutex
	status Status

	last             resources.Reading
	lastAt           time.Time
	lastBacklog      float64
	samplesAbove     int
	samplesBelow     int
	samplesSinceFree int
	softLimit        int64
	lastAlarm        time.Time
}

// New returns a Governor. It takes no measurements until Run is called.
func New(cfg Config) *Governor {
	if cfg.Read == nil {
		cfg.Read = newProcessReader()
	}
	if cfg.Backlog == nil {
		cfg.Backlog = func() float64 { return 0 }
	}
	if cfg.SetMemoryLimit == nil {
		cfg.SetMemoryLimit = func(bytes int64) { debug.SetMemoryLimit(bytes) }
	}
	if cfg.FreeMemory == nil {
		cfg.FreeMemory = resident.RunInBackground(debug.FreeOSMemory)
	}
	cfg.Clock.setDefaults()
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	return &Governor{cfg: cfg, samplesSinceFree: freeEverySamples}
}

// newProcessReader returns a function that measures this process's processor time, and the memory of all processes.
func newProcessReader() func() (resources.Reading, error) {
	readSelf := resources.Self()
	return func() (resources.Reading, error) {
		r, selfErr := readSelf()
		usage, err := footprint.Measure()
		r.Resident = uint64(usage.Total())
		r.Elsewhere = uint64(usage.Total() - usage.Own)
		return r, cmp.Or(selfErr, err)
	}
}

// Level returns the current load level, 0 to LevelMax. It costs one atomic load.
func (g *Governor) Level() int {
	if g == nil {
		return 0
	}
	return int(g.level.Load())
}

// Status returns the current resource usage and load level.
func (g *Governor) Status() Status {
	g.mu.Lock()
	st := g.status
	g.mu.Unlock()
	st.Level = g.Level()
	st.CPULimit = g.cfg.Limits.CPU
	st.MemLimit = cmp.Or(st.MemLimit, g.cfg.Limits.Memory)
	return st
}

// Run measures every second until ctx ends.
func (g *Governor) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		g.measure()
		g.waitForNextSample(ctx)
	}
	return nil
}

// waitForNextSample sleeps for sampleInterval. Meanwhile it raises the level if a capture ring is about to overflow.
func (g *Governor) waitForNextSample(ctx context.Context) {
	left := sampleInterval
	for ; left > backlogInterval && g.lastBacklog >= lowBacklog && ctx.Err() == nil; left -= backlogInterval {
		g.cfg.Clock.Sleep(ctx, backlogInterval)
		if g.trackBacklog(g.cfg.Backlog()) && g.Level() < LevelMax {
			usage := g.Status()
			g.setLevel(g.Level()+1, usage.CPU, usage.Memory)
		}
	}
	g.cfg.Clock.Sleep(ctx, left)
}

// trackBacklog records a backlog, and reports whether its ring is about to overflow.
func (g *Governor) trackBacklog(backlog float64) bool {
	isShrinking := backlog < g.lastBacklog && backlog < fullBacklog
	g.lastBacklog = backlog
	g.mu.Lock()
	g.status.Backlog = backlog
	g.mu.Unlock()
	return backlog >= highBacklog && !isShrinking
}

// measure takes one reading and adjusts the level.
func (g *Governor) measure() {
	r, err := g.cfg.Read()
	now := g.cfg.Clock.Now()
	if err != nil {
		g.mu.Lock()
		g.status.Failures++
		first := g.status.Failures == 1
		g.mu.Unlock()
		if first {
			g.cfg.Logger.Error("the node's resource usage cannot be measured: its limits are not enforced",
				"error", err)
		}
		return
	}
	memoryLimit := g.cfg.Limits.computeMemoryPercent(r.Memory)
	if g.cfg.Limits.Memory > 0 && r.Memory > 0 {
		g.updateSoftLimit(float64(r.Memory)*memoryLimit/100, float64(r.Elsewhere))
	}
	var cpu, memory float64
	if elapsed := now.Sub(g.lastAt); !g.lastAt.IsZero() && elapsed > 0 && r.Processors > 0 {
		cpu = 100 * float64(r.CPU-g.last.CPU) / float64(elapsed) / r.Processors
	}
	if r.Memory > 0 {
		memory = 100 * float64(r.Resident) / float64(r.Memory)
	}
	first := g.lastAt.IsZero()
	g.last = r
	g.lastAt = now
	fallingBehind := g.trackBacklog(g.cfg.Backlog())
	g.mu.Lock()
	g.status.CPU = cpu
	g.status.Memory = memory
	g.status.MemLimit = math.Round(memoryLimit*100) / 100
	g.status.Resident = r.Resident
	g.status.IsShortOfMemory = memoryLimit > 0 && memory > memoryLimit || g.status.IsShortOfMemory && g.Level() > 0
	g.mu.Unlock()
	if !first {
		g.adjustLevel(Limits{CPU: g.cfg.Limits.CPU, Memory: memoryLimit}, cpu, memory, fallingBehind)
	}
}

// updateSoftLimit gives the runtime what the other processes and the rings leave of the limit. It gets at least half,
// because it would otherwise collect all the time while a child is large.
func (g *Governor) updateSoftLimit(limit, elsewhere float64) {
	soft := int64(max(limit*softLimitShare-elsewhere, limit/2))
	if soft != g.softLimit {
		g.softLimit = soft
		g.cfg.SetMemoryLimit(soft)
	}
}

// adjustLevel raises or lowers the level according to the latest usage.
func (g *Governor) adjustLevel(l Limits, cpu, memory float64, fallingBehind bool) {
	cpuOver := l.CPU > 0 && cpu > l.CPU
	memoryOver := l.Memory > 0 && memory > l.Memory
	over := cpuOver || memoryOver || fallingBehind
	cpuWellUnder := l.CPU == 0 || cpu < l.CPU*fallBelowShare
	memoryUnder := l.Memory == 0 || memory <= l.Memory
	under := cpuWellUnder && memoryUnder && g.lastBacklog < lowBacklog
	g.samplesSinceFree++
	if memoryOver && g.samplesSinceFree >= freeEverySamples {
		g.samplesSinceFree = 0
		g.cfg.FreeMemory()
	}
	switch {
	case over:
		g.samplesBelow = 0
		g.samplesAbove++
		if (fallingBehind || g.samplesAbove >= riseAfterSamples) && g.Level() < LevelMax {
			g.samplesAbove = 0
			g.setLevel(g.Level()+1, cpu, memory)
		}
	case under:
		g.samplesAbove = 0
		g.samplesBelow++
		if g.samplesBelow >= fallAfterSamples && g.Level() > 0 {
			g.samplesBelow = 0
			g.setLevel(g.Level()-1, cpu, memory)
		}
	default:
		g.samplesAbove = 0
		g.samplesBelow = 0
	}
}

func (g *Governor) setLevel(level int, cpu, memory float64) {
	before := g.Level()
	g.level.Store(int32(level))
	g.mu.Lock()
	if level > before {
		g.status.Raised++
	} else {
		g.status.Lowered++
	}
	g.mu.Unlock()
	g.cfg.Logger.Warn("the load level of packet inspection has changed", "level", level, "before", before,
		"cpu", fmt.Sprintf("%.1f%%", cpu), "memory", fmt.Sprintf("%.1f%%", memory),
		"backlog", fmt.Sprintf("%.0f%%", g.lastBacklog))
	if before == 0 && g.cfg.Alarm != nil && g.lastAt.Sub(g.lastAlarm) >= time.Hour {
		g.lastAlarm = g.lastAt
		g.cfg.Alarm(g.Status())
	}
}
