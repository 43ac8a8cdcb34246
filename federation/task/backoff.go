package task

import (
	"context"
	"math/rand/v2"
	"time"
)

// Sleep waits for d. It returns false if ctx ends first or has ended already.
func Sleep(ctx context.Context, d time.Duration) bool {
	if ended := ctx.Err() != nil; ended || d <= 0 {
		return !ended
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// Backoff computes the delays between retries. They start at First and double each time, up to Max. It is not safe for
// concurrent use.
type Backoff struct {
	First, Max time.Duration
	// Jitter randomises each delay between 50% and 100% of its value, so that clients that failed together do not retry
	// together.
	Jitter bool

	next time.Duration // 0 means First
}

// Next returns the next pause and doubles the one after it.
func (b *Backoff) Next() time.Duration {
	d := b.next
	if d == 0 {
		d = b.First
	}
	b.next = b.Max
	if d <= b.Max/2 { // not min(2*d, Max), which could overflow
		b.next = 2 * d
	}
	if b.Jitter && d > 0 {
		return d/2 + rand.N(d/2+1)
	}
	return d
}

// Wait sleeps for the next pause. It returns false if ctx ends first.
func (b *Backoff) Wait(ctx context.Context) bool { return Sleep(ctx, b.Next()) }

// Reset makes First the next pause again.
func (b *Backoff) Reset() { b.next = 0 }
