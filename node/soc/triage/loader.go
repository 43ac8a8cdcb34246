package triage

import (
	"context"
	"time"
)

const (
	// maxLoadWait is how long a query waits for a load in the background. It is enough for most loads of a county.
	maxLoadWait    = 200 * time.Millisecond
	maxQueuedLoads = 16
)

// loader does slow loads in the background, one at a time, so that they outlive the queries that ask for them.
type loader struct{ queue chan queuedLoad }

type queuedLoad struct {
	load func(context.Context) error
	done chan error
}

func newLoader() loader { return loader{queue: make(chan queuedLoad, maxQueuedLoads)} }

// start queues a load, and returns the channel that gets its result. If the queue is full, the load is dropped, and
// the next query asks for it again.
func (l loader) start(load func(context.Context) error) <-chan error {
	done := make(chan error, 1)
	select {
	case l.queue <- queuedLoad{load: load, done: done}:
	default:
	}
	return done
}

// try starts a load and waits for it, for at most maxLoadWait.
func (l loader) try(ctx context.Context, load func(context.Context) error) (isDone bool, err error) {
	select {
	case err := <-l.start(load):
		return true, err
	case <-time.After(maxLoadWait):
		return false, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

// run does the queued loads until ctx ends.
func (l loader) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case queued := <-l.queue:
			queued.done <- queued.load(ctx)
		}
	}
}
