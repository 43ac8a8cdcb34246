package footprint

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"math"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/task"
)

// ErrMemoryLimit is the error of a job that was refused or stopped, because it would have exceeded the limit.
var ErrMemoryLimit = errors.New("the probe's memory limit leaves no room for this: raise limits.memory")

const (
	// marginDivisor keeps a part of the limit free, because memory grows between two measurements.
	marginDivisor = 20
	// minJobBytes is what a copy of this program needs to start and to do a small job.
	minJobBytes = 16 << 20

	jobPollInterval    = 10 * time.Millisecond
	serverPollInterval = 250 * time.Millisecond
	// pollsPerMeasurement is how many polls of a child pass between two measurements of all processes, which cost more.
	pollsPerMeasurement = 8
)

// guard holds the limit of a process.
type guard struct {
	proc           fs.FS // the directory /proc
	pid, parentPID int
	limit          atomic.Int64 // 0 is none
	refusals       atomic.Uint64
	lastRefusal    atomic.Int64 // in Unix seconds
	// statmFiles holds the open statm file of each watched child, by process ID. The systemd service hides a child
	// once that has confined itself, but an open file stays readable.
	statmFiles sync.Map
	latest     measurement
}

var processGuard = &guard{proc: os.DirFS("/proc"), pid: os.Getpid(), parentPID: os.Getppid()}

// SetLimit sets the bytes that all processes may hold together. 0 is no limit.
func SetLimit(bytes int64) { processGuard.limit.Store(bytes) }

// CountRefusals returns how many jobs were refused or stopped, and when the last one was.
func CountRefusals() (count uint64, last time.Time) {
	return processGuard.refusals.Load(), time.Unix(processGuard.lastRefusal.Load(), 0)
}

// MeasureFreeBytes returns the bytes that a job may still take. Without a limit, that is the largest number.
func MeasureFreeBytes() int64 { return processGuard.measureFreeBytes() }

// Refuse counts a job that the caller has found too large for [MeasureFreeBytes], and returns [ErrMemoryLimit].
func Refuse() error { return processGuard.refuse() }

// Run is like cmd.Run, but returns [ErrMemoryLimit] if the child does not fit.
func Run(cmd *exec.Cmd) error {
	wait, err := Start(cmd)
	if err != nil {
		return err
	}
	return wait()
}

// Start is like cmd.Start, and kills the child if it grows beyond the limit. The caller must call wait instead of
// cmd.Wait. Both return [ErrMemoryLimit] if the child does not fit.
func Start(cmd *exec.Cmd) (wait func() error, err error) {
	return processGuard.start(cmd, jobPollInterval)
}

// StartServer is like [Start] for a child that runs for long and grows slowly, which is measured less often.
func StartServer(cmd *exec.Cmd) (wait func() error, err error) {
	return processGuard.start(cmd, serverPollInterval)
}

func (g *guard) refuse() error {
	g.lastRefusal.Store(time.Now().Unix())
	g.refusals.Add(1)
	return ErrMemoryLimit
}

func (g *guard) measureFreeBytes() int64 {
	limit := g.limit.Load()
	if limit == 0 {
		return math.MaxInt64
	}
	usage, _ := g.measure() // the governor reports a failure
	return limit - limit/marginDivisor - usage.Total()
}

func (g *guard) start(cmd *exec.Cmd, pollInterval time.Duration) (wait func() error, err error) {
	if g.measureFreeBytes() < minJobBytes {
		// A start that fails closes the pipes that the caller has asked cmd for.
		cmd.Err = g.refuse()
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	pid := strconv.Itoa(cmd.Process.Pid)
	statm, openErr := g.proc.Open(pid + "/statm")
	if openErr == nil {
		g.statmFiles.Store(pid, statm)
	}
	var stopErr error
	ctx, watcher := task.WithContext(context.Background())
	if g.limit.Load() > 0 {
		watcher.Go(func() {
			if g.waitUntilTooLarge(ctx, pid, pollInterval) && cmd.Process.Kill() == nil {
				stopErr = g.refuse()
			}
		})
	}
	return sync.OnceValue(func() error {
		err := cmd.Wait()
		watcher.Close()
		if openErr == nil {
			g.statmFiles.CompareAndDelete(pid, statm)
			_ = statm.Close() // it was only read
		}
		if err == nil {
			return nil // the job was done before the signal arrived
		}
		return cmp.Or(stopErr, err)
	}), nil
}

// waitUntilTooLarge reports whether a child outgrows its room before ctx ends. A child below minJobBytes is spared,
// because its end would free little.
func (g *guard) waitUntilTooLarge(ctx context.Context, pid string, pollInterval time.Duration) bool {
	var allowed int64
	pollsLeft := 0
	for task.Sleep(ctx, pollInterval) {
		counts, _ := g.readCounts(pid) // it may have ended
		size := counts.private + g.sumDescendants(pid, counts)
		if size <= minJobBytes {
			continue
		}
		if pollsLeft == 0 || size > allowed {
			pollsLeft = pollsPerMeasurement
			allowed = size + g.measureFreeBytes()
		}
		pollsLeft--
		if size > allowed {
			return true
		}
	}
	return false
}
