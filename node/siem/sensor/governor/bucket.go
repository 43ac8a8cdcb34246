package governor

import (
	"context"
	"math"
	"net"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"fengsui/federation/task"
)

// Clock is a replaceable source of time. The zero value is real time.
type Clock struct {
	Now   func() time.Time
	Sleep func(ctx context.Context, d time.Duration)
}

func (c *Clock) setDefaults() {
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Sleep == nil {
		c.Sleep = func(ctx context.Context, d time.Duration) { task.Sleep(ctx, d) }
	}
}

// burstMin lets one batch of records pass at once, however slow the link.
const burstMin = 16 << 10

// Bucket is a token bucket that limits the bytes per second of all its users together.
type Bucket struct {
	clock Clock

	mu      sync.Mutex // also keeps reservations in time order
	limiter *rate.Limiter
	taken   uint64
	waited  time.Duration
}

// NewBucket returns a bucket of perSecond bytes a second; 0 is no limit.
func NewBucket(perSecond int64, clock Clock) *Bucket {
	clock.setDefaults()
	return &Bucket{clock: clock, limiter: rate.NewLimiter(limitOf(perSecond))}
}

func limitOf(perSecond int64) (limit rate.Limit, burst int) {
	if perSecond <= 0 {
		return rate.Inf, burstMin
	}
	return rate.Limit(perSecond), int(min(max(perSecond, burstMin), math.MaxInt))
}

// Set changes the rate for all later calls of Take; 0 is no limit.
func (b *Bucket) Set(perSecond int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.clock.Now()
	limit, burst := limitOf(perSecond)
	b.limiter.SetLimitAt(now, limit)
	b.limiter.SetBurstAt(now, burst)
}

// Take blocks until n bytes may be sent, or ctx ends.
func (b *Bucket) Take(ctx context.Context, n int) error {
	b.mu.Lock()
	b.taken += uint64(n)
	var wait time.Duration
	// The limiter refuses a reservation above its burst, so reserve in pieces. The last piece's delay covers them all.
	for now, burst := b.clock.Now(), b.limiter.Burst(); n > 0; n -= burst {
		wait = b.limiter.ReserveN(now, min(n, burst)).DelayFrom(now)
	}
	b.waited += wait
	b.mu.Unlock()
	if wait > 0 {
		b.clock.Sleep(ctx, wait)
	}
	return ctx.Err()
}

func (b *Bucket) counts() (bytes uint64, waited float64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.taken, b.waited.Seconds()
}

// chunkBytesMax is how much of one write is sent at once, so that a batch does not block other writers for seconds.
const chunkBytesMax = 16 << 10

// Conn returns a connection whose writes are limited by the bucket. Cancelling ctx ends the waiting.
func (b *Bucket) Conn(ctx context.Context, c net.Conn) net.Conn { return &limitedConn{c, b, ctx} }

type limitedConn struct {
	net.Conn
	b   *Bucket
	ctx context.Context
}

// Write implements net.Conn.
func (c *limitedConn) Write(p []byte) (n int, err error) {
	for len(p) > 0 {
		piece := p[:min(len(p), chunkBytesMax)]
		if err := c.b.Take(c.ctx, len(piece)); err != nil {
			return n, err
		}
		k, err := c.Conn.Write(piece)
		n += k
		if err != nil {
			return n, err
		}
		p = p[len(piece):]
	}
	return n, nil
}
