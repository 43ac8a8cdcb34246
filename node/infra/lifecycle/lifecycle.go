// Package lifecycle starts a node's services in order, restarts those that panic, and stops them in reverse, each
// within its time budget.
package lifecycle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/task"
)

// Service is a long-running loop of the node, or a resource that must be closed at a certain point of the shutdown.
type Service struct {
	Name  string
	Order int    // services start in ascending order and stop in reverse
	Why   string // the reason for this Order
	// Budget is the timeout for Drain. The same timeout then applies again while waiting for Run to return. If Run
	// takes longer, Stop reports an error and continues with the next service.
	Budget  time.Duration
	Drain   func(ctx context.Context) error // finishes accepted work; optional
	Run     func(ctx context.Context) error // blocks until ctx ends; optional
	Restart bool                            // Run may be called again; see Supervise
	Close   func() error                    // frees the resources of Run, even if the node fails to start; optional
}

// Runner holds the services of one node. Supervise, Catch and Restarts are safe for concurrent use; the other methods
// must be called from one goroutine.
type Runner struct {
	// Failed receives the error of the first service that ended without being stopped.
	Failed chan error

	log     *slog.Logger
	added   []Service
	started []*runningService
	closers []func() error

	mu     sync.Mutex
	panics map[string]PanicRecord
}

// PanicRecord counts the panics of one service, and describes the most recent one.
type PanicRecord struct {
	Count     uint64
	Last      time.Time
	LastError string
}

type runningService struct {
	Service
	cancel context.CancelFunc
	done   chan error
}

// New returns a runner without services.
func New(log *slog.Logger) *Runner {
	return &Runner{log: log, Failed: make(chan error, 1), panics: map[string]PanicRecord{}}
}

// Add registers services for StartAll.
func (r *Runner) Add(services ...Service) {
	r.added = append(r.added, services...)
	slices.SortStableFunc(r.added, func(a, b Service) int { return cmp.Compare(a.Order, b.Order) })
}

// Added lists the services that StartAll would start, in that order.
func (r *Runner) Added() []Service { return slices.Clone(r.added) }

// OnClose registers a function that Stop calls after the last service has stopped. The functions run in reverse order
// of registration.
func (r *Runner) OnClose(f func() error) { r.closers = append(r.closers, f) }

// StartAll starts the added services.
func (r *Runner) StartAll() {
	for _, s := range r.added {
		r.Start(s)
	}
	r.added = nil
}

// Start runs a service in a goroutine that Stop waits for.
func (r *Runner) Start(s Service) {
	ctx, cancel := context.WithCancel(context.Background())
	svc := &runningService{Service: s, cancel: cancel, done: make(chan error, 1)}
	r.started = append(r.started, svc)
	if s.Run == nil {
		svc.done <- nil
		return
	}
	go func() {
		var err error
		if s.Restart {
			err = r.Supervise(ctx, s.Name, s.Run)
		} else {
			err = r.Catch(s.Name, func() error { return s.Run(ctx) })
		}
		// The service ended without being stopped. Report that on Failed, unless an earlier failure is still waiting
		// there.
		if ctx.Err() == nil {
			if err == nil {
				err = errors.New("exited on its own")
			}
			select {
			case r.Failed <- fmt.Errorf("%s: %w", s.Name, err):
			default:
			}
		}
		svc.done <- err
	}()
}

// Supervise calls run, and calls it again after a pause whenever it panics or finds the replicated state closed. It
// returns when run ends in any other way.
func (r *Runner) Supervise(ctx context.Context, name string, run func(context.Context) error) error {
	retry := task.Backoff{First: time.Second, Max: time.Minute}
	for {
		err := r.Catch(name, func() error { return run(ctx) })
		var p *task.Panic
		panicked := errors.As(err, &p)
		// The state is closed while it is reopened after damage, and during the last steps of a shutdown. Neither is a
		// failure of the service that reads it.
		stateClosed := errors.Is(err, fsm.ErrClosed)
		if !stateClosed && (!panicked || ctx.Err() != nil) {
			return err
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
	if !errors.As(err, &p) {
		return err
	}
	r.log.Error("a part of the node panicked: this is a bug, please report it", "part", name,
		"panic", fmt.Sprint(p.Value), "stack", string(p.Stack))
	r.mu.Lock()
	defer r.mu.Unlock()
	r.panics[name] = PanicRecord{Count: r.panics[name].Count + 1, Last: time.Now(), LastError: p.Error()}
	return err
}

// Restarts returns the panic counts of the services that have panicked, by name.
func (r *Runner) Restarts() map[string]PanicRecord {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.panics)
}

// Stop stops the services in reverse order, frees all resources, and returns the joined errors. A second call does
// nothing.
func (r *Runner) Stop() error {
	var errs []error
	for _, svc := range slices.Backward(r.started) {
		began := time.Now()
		if err := svc.stop(); err != nil {
			errs = append(errs, fmt.Errorf("stop %s: %w", svc.Name, err))
		}
		r.log.Debug("stopped", "part", svc.Name, "because", svc.Why, "took", time.Since(began).Round(time.Millisecond))
	}
	if errors.Is(errors.Join(errs...), errStopTimeout) {
		r.closers = nil // a service may still run, so leave shared resources to be freed at process exit
	}
	// Services that were added but never started still hold resources.
	for _, s := range slices.Backward(r.added) {
		if s.Close != nil {
			errs = append(errs, s.Close())
		}
	}
	for _, f := range slices.Backward(r.closers) {
		errs = append(errs, f())
	}
	r.started = nil
	r.added = nil
	r.closers = nil
	return errors.Join(errs...)
}

var errStopTimeout = errors.New("did not stop")

func (s *runningService) stop() error {
	ctx, cancel := context.WithTimeout(context.Background(), s.Budget)
	defer cancel()
	var errs []error
	if s.Drain != nil {
		if err := s.Drain(ctx); err != nil && !errors.Is(err, context.DeadlineExceeded) {
			errs = append(errs, err)
		}
	}
	s.cancel()
	select {
	case err := <-s.done:
		if err != nil && !errors.Is(err, context.Canceled) {
			errs = append(errs, err)
		}
	case <-time.After(s.Budget):
		// skip Close, because Run may still be using the resources
		return errors.Join(append(errs, fmt.Errorf("%w within %v", errStopTimeout, s.Budget))...)
	}
	if s.Close != nil {
		errs = append(errs, s.Close())
	}
	return errors.Join(errs...)
}
