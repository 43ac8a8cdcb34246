// Package diskwatch notices that a disk hangs, fails or has become very slow, without depending on that disk.
//
// Writers announce their writes with [Watchdog.Begin]. Once a second, the watchdog looks at how long the oldest one has
// been waiting. It also writes a probe of its own, which covers an idle node and the writers that announce nothing.
//
// Waiting is counted in samples and not by the clock, so a process that was paused does not blame its disk.
//
// While its disk is down, a node leaves Raft. Whatever must still answer uses [Watchdog.Await].
//
// All methods are safe for concurrent use. A nil *Watchdog stands for a disk that is always healthy.
package diskwatch

import (
	"context"
	"errors"
	"math/bits"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/task"
)

// State is the condition of a disk.
type State uint8

// The conditions of a disk.
const (
	Healthy State = iota
	Slow          // for half of the last 30 s, some write has been waiting for more than a second
	Hung          // a write has been waiting for 15 s
	Failed        // the last two probes have returned an error
)

// String names the state as the API shows it.
func (s State) String() string { return [...]string{"healthy", "slow", "hung", "failed"}[s] }

// IsDown reports whether the disk takes no writes.
func (s State) IsDown() bool { return s == Hung || s == Failed }

const (
	sampleInterval = time.Second
	// A write is late from the second sample that sees it, when it has certainly waited for a whole interval.
	lateAfterSamples = 2
	// A healthy disk can take several seconds for a flush behind a large backlog, and must not count as hung.
	hungAfterSamples = 15

	windowSamples    = 30
	slowFromSamples  = 15 // late samples in the window that make a disk slow
	slowUntilSamples = 5  // it stays slow until no more than these are left

	probeEverySamples = 5
	failedAfterProbes = 2
)

// These are the errors of [Watchdog.Await].
var (
	ErrDown      = errors.New("this node's disk takes no writes")
	ErrAbandoned = errors.New("this node's disk has stopped answering")
)

// Status is the condition of a disk, and when it began.
type Status struct {
	State State
	Since time.Time
	Err   error // of the last probe, if State is Failed
}

// Simulator injects faults in tests. Its methods may block.
type Simulator interface {
	BeforeWrite()
	BeforeSample()
	ProbeError() error
}

// Watchdog watches the disk of one directory.
type Watchdog struct {
	dir       string
	simulator Simulator
	isDown    atomic.Bool

	mu           sync.Mutex
	samples      uint64
	pending      map[uint64]int // unfinished writes, by the number of samples before they began
	lateSamples  uint32         // one bit for each sample of the window, the newest lowest
	failedProbes int            // in a row
	probeErr     error
	isSlow       bool
	status       Status
	changed      chan struct{}
	down         chan struct{} // closed while the disk is down
}

// New returns a watchdog for the disk that holds dir. It notices nothing before Run.
func New(dir string) *Watchdog {
	return &Watchdog{dir: dir, pending: map[uint64]int{}, changed: make(chan struct{}), down: make(chan struct{})}
}

// Dir returns the watched directory.
func (w *Watchdog) Dir() string { return w.dir }

// Simulate installs a simulator. It must be called before any other method.
func (w *Watchdog) Simulate(s Simulator) { w.simulator = s }

// Write is a write in progress.
type Write struct {
	watchdog *Watchdog
	began    uint64
}

// Begin announces a write, which includes its flush. The caller must call End.
func (w *Watchdog) Begin() Write {
	if w == nil {
		return Write{}
	}
	w.mu.Lock()
	began := w.samples
	w.pending[began]++
	w.mu.Unlock()
	if w.simulator != nil {
		w.simulator.BeforeWrite()
	}
	return Write{w, began}
}

// End reports that the write has returned. It does nothing for the zero value.
func (write Write) End() {
	w := write.watchdog
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pending[write.began]--
	if w.pending[write.began] == 0 {
		delete(w.pending, write.began)
	}
}

// Run samples and probes until ctx ends, and then waits for the last probe.
func (w *Watchdog) Run(ctx context.Context) {
	due := make(chan struct{})
	var prober task.Group
	prober.Go(func() { w.runProbes(due) })
	defer prober.Wait()
	defer close(due)
	for task.Tick(ctx, sampleInterval) {
		if w.simulator != nil {
			w.simulator.BeforeSample()
		}
		if wantsProbe := w.takeSample(); wantsProbe {
			select {
			case due <- struct{}{}:
			default: // the last probe has not returned
			}
		}
	}
}

// takeSample updates the status, and reports whether a probe is due.
func (w *Watchdog) takeSample() (wantsProbe bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.samples++
	var longestWait uint64
	for began := range w.pending {
		longestWait = max(longestWait, w.samples-began)
	}
	w.lateSamples = w.lateSamples << 1 & (1<<windowSamples - 1)
	if longestWait >= lateAfterSamples {
		w.lateSamples |= 1
	}
	late := bits.OnesCount32(w.lateSamples)
	w.isSlow = late >= slowFromSamples || w.isSlow && late > slowUntilSamples
	switch {
	case longestWait >= hungAfterSamples:
		w.setStateLocked(Hung, nil)
	case w.failedProbes >= failedAfterProbes:
		w.setStateLocked(Failed, w.probeErr)
	case w.isSlow:
		w.setStateLocked(Slow, nil)
	default:
		w.setStateLocked(Healthy, nil)
	}
	// A suspect disk is probed without a break, or an idle node would never see enough late samples.
	isSuspect := w.lateSamples&(1<<probeEverySamples-1) != 0 || w.failedProbes > 0
	return isSuspect || w.samples%probeEverySamples == 0
}

func (w *Watchdog) setStateLocked(state State, err error) {
	if state == w.status.State {
		return
	}
	switch wasDown := w.isDown.Swap(state.IsDown()); {
	case state.IsDown() && !wasDown:
		close(w.down)
	case !state.IsDown() && wasDown:
		w.down = make(chan struct{})
	}
	w.status = Status{State: state, Since: time.Now(), Err: err}
	close(w.changed)
	w.changed = make(chan struct{})
}

// Status returns the disk's condition at the last sample.
func (w *Watchdog) Status() Status {
	if w == nil {
		return Status{}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.status
}

// IsDown reports whether the disk takes no writes. It takes no lock.
func (w *Watchdog) IsDown() bool { return w != nil && w.isDown.Load() }

// Watch returns a channel that is closed at the next change of state. Call it before Status.
func (w *Watchdog) Watch() <-chan struct{} {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.changed
}

// Down returns a channel that is closed as soon as the disk is down.
func (w *Watchdog) Down() <-chan struct{} {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.down
}

// Await calls f, which may wait for the disk or for a lock that a writer holds. If the disk is down, it returns ErrDown
// without calling f. If the disk goes down meanwhile, it returns ErrAbandoned, and f goes on in the background: the
// caller must then leave alone whatever f uses.
func (w *Watchdog) Await(f func()) error {
	if w == nil {
		f()
		return nil
	}
	down := w.Down()
	if w.IsDown() {
		return ErrDown
	}
	returned := make(chan error, 1)
	go func() {
		returned <- task.Catch(func() error {
			f()
			return nil
		})
	}()
	select {
	case caught := <-returned:
		if caught != nil {
			panic(caught)
		}
		return nil
	case <-down:
		return ErrAbandoned
	}
}
