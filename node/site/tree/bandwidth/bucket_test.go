package bandwidth

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/config"
)

// countingConn counts the bytes that are written to it.
type countingConn struct {
	net.Conn
	written int
}

func (c *countingConn) Write(b []byte) (int, error) {
	c.written += len(b)
	return len(b), nil
}

// timeWrite returns how long it takes to write n bytes.
func timeWrite(t *testing.T, conn net.Conn, n int) time.Duration {
	t.Helper()
	began := time.Now()
	if got, err := conn.Write(make([]byte, n)); got != n || err != nil {
		t.Fatalf("Write = %d, %v, want %d, nil", got, err, n)
	}
	return time.Since(began)
}

func TestWritesKeepToTheConfiguredShareOfTheLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBucket(config.Governor{Link: 100, Upward: 10}.UploadRate()) // 1.25 MB a second
		out := &countingConn{}
		conn := b.Conn(t.Context(), out)
		// One second's worth passes at once.
		if got, want := timeWrite(t, conn, 10_000_000), 7*time.Second; (got - want).Abs() > 50*time.Millisecond {
			t.Errorf("10 MB took %v, want %v", got, want)
		}
		if b.Taken() != 10_000_000 || out.written != 10_000_000 || b.Waited() < 6900*time.Millisecond {
			t.Errorf("got %d bytes taken, %d written, %v waited, want 10 MB and 7 s", b.Taken(), out.written, b.Waited())
		}
		<-time.After(time.Hour)
		if got := timeWrite(t, conn, 2_500_000); got < 900*time.Millisecond {
			t.Errorf("after an idle hour 2.5 MB took %v, want 1 s", got)
		}
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := b.Conn(ended, out).Write([]byte("x")); !errors.Is(err, context.Canceled) {
			t.Errorf("a write after the end: got %v, want %v", err, context.Canceled)
		}
	})
}

func TestWritesWithoutALimitDoNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBucket(config.Governor{Link: 100}.UploadRate())
		took := timeWrite(t, b.Conn(t.Context(), &countingConn{}), 50_000_000)
		if took != 0 || b.Taken() != 50_000_000 || b.Waited() != 0 {
			t.Errorf("got %d bytes in %v, %v waited, want 50 MB at once", b.Taken(), took, b.Waited())
		}
	})
}

func TestBucketFollowsSet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBucket(0)
		for _, c := range []struct {
			perSecond int64
			take      int
			want      time.Duration
		}{
			{100_000, burstMin + 300_000, 3 * time.Second}, // more than the burst in one call
			{1000, 2000, 2 * time.Second},
			{0, 50_000_000, 0},
		} {
			b.Set(c.perSecond)
			began := time.Now()
			err := b.Take(t.Context(), c.take)
			if took := time.Since(began); err != nil || (took-c.want).Abs() > time.Millisecond {
				t.Errorf("%d bytes at %d a second took %v, want %v: %v", c.take, c.perSecond, took, c.want, err)
			}
		}
	})
}

func TestWaitingWritersFollowANewRate(t *testing.T) {
	for perSecond, want := range map[int64]time.Duration{0: 0, burstMin: 3 * time.Second, 1: 3 * burstMin * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			b := NewBucket(2)
			began := time.Now()
			var writers sync.WaitGroup
			for range 4 { // the first one uses up the burst
				writers.Go(func() {
					if err := b.Take(t.Context(), burstMin); err != nil {
						t.Error(err)
					}
				})
			}
			synctest.Wait()
			b.Set(perSecond)
			writers.Wait()
			if got := time.Since(began); got != want {
				t.Errorf("after Set(%d) the writers took %v, want %v", perSecond, got, want)
			}
		})
	}
}
