package lifecycle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/task"
)

const (
	maxRestartDelay = time.Minute
	// recoveryPeriod exceeds maxRestartDelay, so that a service that keeps failing never looks recovered.
	recoveryPeriod = 5 * time.Minute
)

var errExited = errors.New("exited on its own")

// FailureRecord counts the failures of one service, and describes the most recent one.
type FailureRecord struct {
	Count     uint64 // errors and panics
	Panics    uint64
	Last      time.Time
	LastError string
}

// IsRecent reports whether the service has not yet run for long enough to count as recovered.
func (f FailureRecord) IsRecent() bool { return time.Since(f.Last) < recoveryPeriod }

// Supervise calls run until ctx ends, and again after a pause whenever it returns or panics. It returns earlier only
// with one of the final errors.
func (r *Runner) Supervise(ctx context.Context, name string, run func(context.Context) error, final ...error) error {
	retry := task.Backoff{First: time.Second, Max: maxRestartDelay}
	for {
		began := time.Now()
		// Each attempt has its own context, so that its goroutines do not run beside those of the next.
		attempt, cancel := context.WithCancel(ctx)
		err := r.Catch(name, func() error { return run(attempt) })
		cancel()
		switch {
		case errors.Is(err, fsm.ErrClosed):
			// The state is closed while it is reopened after damage, and during the last steps of a shutdown. Neither
			// is a failure of the service that reads it.
		case ctx.Err() != nil, slices.ContainsFunc(final, func(target error) bool { return errors.Is(err, target) }):
			return err
		case !isPanic(err): // Catch has recorded a panic
			err = cmp.Or(err, errExited)
			r.log.Error("a part of the node has failed and will be started again", "part", name, "error", err)
			r.recordFailure(name, err)
		}
		if time.Since(began) > maxRestartDelay {
			retry.Reset()
		}
		if !retry.Wait(ctx) {
			return nil
		}
	}
}

// Catch calls run. A panic is counted, logged with its stack, and returned.
func (r *Runner) Catch(name string, run func() error) error {
	err := task.Catch(run)
	var p *task.Panic
	if errors.As(err, &p) {
		r.log.Error("a part of the node panicked: this is a bug, please report it", "part", name,
			"panic", fmt.Sprint(p.Value), "stack", string(p.Stack))
		r.recordFailure(name, p)
	}
	return err
}

func isPanic(err error) bool { return errors.As(err, new(*task.Panic)) }

func (r *Runner) recordFailure(name string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	record := r.failures[name]
	record.Count++
	if isPanic(err) {
		record.Panics++
	}
	record.Last = time.Now()
	record.LastError = err.Error()
	r.failures[name] = record
}

// Restarts returns the failures of services since the node started, by name.
func (r *Runner) Restarts() map[string]FailureRecord {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.failures)
}
