package task

import (
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleep(t *testing.T) {
	for name, c := range map[string]struct {
		d, timeout, took time.Duration
		want             bool
	}{
		"to its end":        {time.Second, time.Hour, time.Second, true},
		"cut short":         {time.Hour, time.Second, time.Second, false},
		"no time":           {0, time.Hour, 0, true},
		"negative":          {-time.Second, time.Hour, 0, true},
		"ended before":      {time.Second, 0, 0, false},
		"ended and no time": {0, 0, 0, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
			defer cancel()
			began := time.Now()
			if got := Sleep(ctx, c.d); got != c.want || time.Since(began) != c.took {
				t.Errorf("%s: %v after %v, want %v after %v", name, got, time.Since(began), c.want, c.took)
			}
		})
	}
}

func TestBackoffDoublesUpToMax(t *testing.T) {
	for name, c := range map[string]struct {
		b    Backoff
		want []time.Duration
	}{
		"capped":   {Backoff{First: 1, Max: 9}, []time.Duration{1, 2, 4, 8, 9, 9}},
		"constant": {Backoff{First: 5, Max: 5}, []time.Duration{5, 5, 5}},
		"no overflow": {
			Backoff{First: 1 << 61, Max: math.MaxInt64},
			[]time.Duration{1 << 61, 1 << 62, math.MaxInt64, math.MaxInt64},
		},
		"zero": {Backoff{Jitter: true}, []time.Duration{0, 0}},
	} {
		for range 2 {
			for i, want := range c.want {
				if got := c.b.Next(); got != want {
					t.Errorf("%s: pause %d is %d, want %d", name, i, got, want)
				}
			}
			c.b.Reset()
		}
	}
}

func TestBackoffJitter(t *testing.T) {
	seen := map[time.Duration]bool{}
	for range 100 {
		b := Backoff{First: time.Second, Max: 3 * time.Second, Jitter: true}
		for _, full := range []time.Duration{time.Second, 2 * time.Second, 3 * time.Second, 3 * time.Second} {
			got := b.Next()
			if seen[got] = true; got < full/2 || got > full {
				t.Fatalf("%v is not between %v and %v", got, full/2, full)
			}
		}
	}
	if len(seen) < 100 {
		t.Errorf("only %d different pauses of 400", len(seen))
	}
}

func TestBackoffWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		b, began, waits := Backoff{First: time.Second, Max: time.Minute}, time.Now(), 0
		for b.Wait(ctx) {
			waits++
		}
		if waits != 3 || time.Since(began) != 10*time.Second { // 1 + 2 + 4 s, and 3 of 8
			t.Errorf("%d full waits in %v", waits, time.Since(began))
		}
	})
}
