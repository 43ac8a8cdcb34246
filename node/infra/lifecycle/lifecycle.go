// Package lifecycle starts a node's services in order, restarts those that fail, and stops them in reverse, each
// within its time budget.
package lifecycle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// Service is a long-running loop of the node, or a resource that must be closed at a certain point of the shutdown.
type Service struct {
	Name  string
	Order int    // services start in ascending order and stop in reverse
	Why   string // the reason for this Order
	// Budget is the timeout for Drain. The same timeout then applies again while waiting for Run to return. If Run
	// takes longer, Stop reports an error and continues with the next service.
	Budget time.Duration
	Drain  func(ctx context.Context) error // finishes accepted work; optional
	Run    func(ctx context.Context) error // blocks until ctx ends, and is called again if it fails; optional
	Close  func() error                    // frees the resources of Run, even if the node fails to start; optional

	// Core declares that the node cannot work without this service, and that Run cannot be repeated. If Run ends, so
	// does the node.
	Core bool
	// EndsNodeOn lists the errors by which a service asks the node to end. It restarts after any other.
	EndsNodeOn []error
}

// Runner holds the services of one node. Supervise, Catch and Restarts are safe for concurrent use; the other methods
// must be called from one goroutine.
type Runner struct {
	// Failed receives the error of the first service that ends the node.
	Failed chan error

	log     *slog.Logger
	added   []Service
	started []*runningService
	closers []func() error

	mu       sync.Mutex
	failures map[string]FailureRecord
}

type runningService struct {
	Service
	cancel context.CancelFunc
	done   chan error
}

// New returns a runner without services.
func New(log *slog.Logger) *Runner {
	return &Runner{log: log, Failed: make(chan error, 1), failures: map[string]FailureRecord{}}
}

// Add registers services for StartAll.
func (r *Runner) Add(services ...Service) {
	r.added = append(r.added, services...)
	slices.SortStableFunc(r.added, func(a, b Service) int { return cmp.Compare(a.Order, b.Order) })
}

// Added lists the services that StartAll would start, in that order.
func (r *Runner) Added() []Service { return slices.Clone(r.added) }

// Decorate lets a test change the added services, for example to make them fail.
func (r *Runner) Decorate(change func(*Service)) {
	for i := range r.added {
		change(&r.added[i])
	}
}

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
		if s.Core {
			err = r.Catch(s.Name, func() error { return s.Run(ctx) })
		} else {
			err = r.Supervise(ctx, s.Name, s.Run, s.EndsNodeOn...)
		}
		// The service ended without being stopped. Report that on Failed, unless an earlier failure is still waiting
		// there.
		if ctx.Err() == nil {
			if err == nil {
				err = errExited
			}
			select {
			case r.Failed <- fmt.Errorf("%s: %w", s.Name, err):
			default:
			}
		}
		svc.done <- err
	}()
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
