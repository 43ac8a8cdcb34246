// Package task runs goroutines whose panics are passed to the goroutine that waits for them, so that a panic stops one
// service and not the process.
//
// A panic cannot be recovered from outside its goroutine. Without this package, one malformed frame in one session
// could stop the whole node, including capture and enforcement. A Group re-raises a panic in the goroutine that calls
// Wait. Catch, at a service's entry point, converts the panic to an error, and its caller decides whether to restart
// the service.
//
// Sleep and Backoff provide cancellable delays for retry loops, and Tick for recurring work.
//
// The package restarts nothing and logs nothing. Both are left to the caller.
package task

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
)

// Panic is an error that holds a recovered panic.
type Panic struct {
	Value any
	Stack []byte // of the goroutine that panicked
}

// Error returns the panic value, without the stack.
func (p *Panic) Error() string { return fmt.Sprintf("panic: %v", p.Value) }

// Catch runs f and returns its error. If f panics, Catch returns a *Panic.
func Catch(f func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = panicOf(v)
		}
	}()
	return f()
}

func panicOf(v any) *Panic {
	if p, ok := v.(*Panic); ok { // re-raised by Group.Wait
		return p
	}
	return &Panic{Value: v, Stack: debug.Stack()}
}

// Group is a sync.WaitGroup whose goroutines may panic. The zero value is ready.
type Group struct {
	// Stop, if not nil, is called when a goroutine panics, and should make the others return.
	Stop func()

	wg    sync.WaitGroup
	mu    sync.Mutex
	first *Panic
}

// WithContext returns a Group, and a context that ends when the group is stopped. The caller must Close the group.
func WithContext(ctx context.Context) (context.Context, *Group) {
	ctx, cancel := context.WithCancel(ctx)
	return ctx, &Group{Stop: cancel}
}

// Close stops a group that has a Stop function, and waits for it.
func (g *Group) Close() {
	g.Stop()
	g.Wait()
}

// Alongside runs main, and each of the others in a goroutine that is stopped and awaited when main returns.
func Alongside(ctx context.Context, main func(context.Context) error, others ...func(context.Context)) error {
	ctx, group := WithContext(ctx)
	defer group.Close()
	for _, run := range others {
		group.Go(func() { run(ctx) })
	}
	return main(ctx)
}

// Each runs f for all items concurrently, and waits for them. A panic in one ends the context of the others.
func Each[T any](ctx context.Context, items []T, f func(context.Context, T)) {
	ctx, group := WithContext(ctx)
	defer group.Stop()
	for _, item := range items {
		group.Go(func() { f(ctx, item) })
	}
	group.Wait()
}

// Signal wakes the receiver of a channel that has room for one value, unless a signal is already pending.
func Signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Go runs f in a goroutine of the group.
func (g *Group) Go(f func()) {
	g.wg.Go(func() {
		defer func() {
			if v := recover(); v != nil {
				g.fail(panicOf(v))
			}
		}()
		f()
	})
}

func (g *Group) fail(p *Panic) {
	g.mu.Lock()
	if g.first == nil {
		g.first = p
	}
	g.mu.Unlock()
	if g.Stop != nil {
		g.Stop()
	}
}

// Wait blocks until all goroutines have returned. If any of them panicked, Wait panics with the first *Panic.
func (g *Group) Wait() {
	g.wg.Wait()
	g.mu.Lock()
	p := g.first
	g.first = nil
	g.mu.Unlock()
	if p != nil {
		panic(p)
	}
}
