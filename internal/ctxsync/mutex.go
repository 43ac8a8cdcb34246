// Package ctxsync has a mutex for locks that are held during long work. It imports nothing of the project, so that
// every package may use it.
package ctxsync

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"
)

// Mutex is a mutex whose waiters give up when their context ends. With a [sync.Mutex], a cancelled caller would wait
// until the holder has finished. The zero value is unlocked.
type Mutex struct {
	once sync.Once
	slot *semaphore.Weighted
}

// Lock waits for the mutex. If ctx ends first, it returns ctx's error. A free mutex is locked even if ctx has ended.
func (m *Mutex) Lock(ctx context.Context) error {
	m.once.Do(func() { m.slot = semaphore.NewWeighted(1) })
	if m.slot.TryAcquire(1) {
		return nil
	}
	return m.slot.Acquire(ctx, 1)
}

// Unlock releases the mutex, which must be locked.
func (m *Mutex) Unlock() { m.slot.Release(1) }
