package resident

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

func TestMemoryIsReleasedOnceAfterAFlood(t *testing.T) {
	const mib = 1 << 20
	idle := heapUsage{held: 50 * mib}
	flood := []heapUsage{{allocated: 500 * mib, held: 300 * mib}, {allocated: 900 * mib, held: 400 * mib}}
	var recurring []heapUsage
	for i := range uint64(6) {
		afterJob := heapUsage{allocated: (i + 1) * 20 * mib, held: 70 * mib}
		recurring = append(recurring, afterJob, afterJob, heapUsage{allocated: afterJob.allocated, held: idle.held})
	}
	for name, c := range map[string]struct {
		readings []heapUsage
		want     int
	}{
		"an idle process":        {[]heapUsage{idle, {allocated: mib, held: 51 * mib}}, 0},
		"a flood that lasts":     {flood, 0},
		"a flood that has ended": {append(flood, flood[1], flood[1], flood[1]), 1},
		"a job that recurs":      {recurring, maxReleaseBurst},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			readings := append([]heapUsage{idle}, c.readings...)
			readNext := func() heapUsage {
				next := readings[0]
				readings = readings[1:]
				if len(readings) == 0 {
					cancel()
				}
				return next
			}
			got := 0
			releaseWhenQuiet(ctx, readNext, func() { got++ })
			if got != c.want {
				t.Errorf("%s: %d releases, want %d", name, got, c.want)
			}
		})
	}
}

func TestAReleaseEmptiesPools(t *testing.T) {
	const size = 64 << 20
	var pool sync.Pool
	pool.Put(new([size]byte))
	before := readHeapUsage().held
	releaseGarbage()
	if after := readHeapUsage().held; after > before-size/2 {
		t.Errorf("the process holds %d bytes after %d, want %d less", after, before, size)
	}
	runtime.KeepAlive(&pool)
}
