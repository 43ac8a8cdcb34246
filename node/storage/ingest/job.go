package ingest

import (
	"context"
	"sync"
)

// Job tracks the outcome of the records queued for one piece of work, so that the caller can wait for them.
type Job struct {
	mu        sync.Mutex
	queued    uint64
	settled   uint64
	committed uint64
	idle      chan struct{} // closed when no records are outstanding; nil if there is no waiter
}

func (j *Job) add() {
	j.mu.Lock()
	j.queued++
	j.mu.Unlock()
}

// settle counts n records whose outcome is known, and wakes the waiters if no records are outstanding.
func (j *Job) settle(n uint64, committed bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.settled += n
	if committed {
		j.committed += n
	}
	if j.settled == j.queued && j.idle != nil {
		close(j.idle)
		j.idle = nil
	}
}

// Counts returns how many records were queued (put) and how many of them are committed.
func (j *Job) Counts() (put, committed uint64) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.queued, j.committed
}

// Wait blocks until every record queued so far is committed, refused, or left on disk by a stopping node, or until ctx
// ends.
func (j *Job) Wait(ctx context.Context) error {
	j.mu.Lock()
	if j.settled == j.queued {
		j.mu.Unlock()
		return nil
	}
	if j.idle == nil {
		j.idle = make(chan struct{})
	}
	idle := j.idle
	j.mu.Unlock()
	select {
	case <-idle:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
