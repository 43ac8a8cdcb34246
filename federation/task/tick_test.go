package task

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTicksOfAllLoopsFallTogether(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct{ start, interval, first time.Duration }{
		{0, time.Second, time.Second},
		{300 * ms, time.Second, time.Second},
		{700 * ms, time.Second, 2 * time.Second},
		{300 * ms, time.Hour, time.Hour},
		{300 * ms, 250 * ms, 500 * ms},
		{300 * ms, 0, 300 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			Sleep(t.Context(), c.start)
			for i := range time.Duration(3) {
				Tick(t.Context(), c.interval)
				if got, want := time.Since(began), c.first+i*c.interval; got != want {
					t.Errorf("from %v every %v: tick %d came at %v, want %v", c.start, c.interval, i, got, want)
				}
			}
		})
	}
}
