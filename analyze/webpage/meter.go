package webpage

import (
	"io"
	"runtime/metrics"
	"time"

	"golang.org/x/sys/unix"
)

// budget limits the cost of parsing one page. Crafted HTML can make the parser copy and compare excessively, and an
// estimate made before parsing cannot catch every such input. The actual CPU time and allocations are therefore
// measured too.
type budget struct {
	cpu time.Duration
	// bytes limits the allocated memory. Allocations can only be counted for the whole process, so they include those
	// of other goroutines. The limit therefore applies only once parsing has used more CPU time than grace, which
	// legitimate pages do not need.
	grace time.Duration
	bytes uint64
}

func pageBudget() budget {
	return budget{cpu: 10 * time.Second, grace: 250 * time.Millisecond, bytes: 512 << 20}
}

// meteredReader feeds a page to the parser, and fails when the budget is spent. Its reads are small, so that the budget
// is checked often. Its goroutine must be locked to one OS thread, because CPU time is measured per thread.
type meteredReader struct {
	source    io.Reader
	limit     budget // absolute counter values at which the budget is spent
	lastCheck time.Time
	exceeded  bool
}

func newMeteredReader(source io.Reader, b budget) *meteredReader {
	now := threadCPUTime()
	limit := budget{cpu: now + b.cpu, grace: now + b.grace, bytes: allocatedBytes() + b.bytes}
	return &meteredReader{source: source, limit: limit}
}

func (m *meteredReader) Read(p []byte) (int, error) {
	const maxReadBytes = 16
	if m.exhausted() {
		return 0, errTooComplex
	}
	return m.source.Read(p[:min(len(p), maxReadBytes)])
}

// exhausted reports whether the budget is spent. It reads the counters at most once per millisecond.
func (m *meteredReader) exhausted() bool {
	if !m.exceeded && time.Since(m.lastCheck) >= time.Millisecond {
		now := threadCPUTime()
		m.lastCheck = time.Now()
		switch {
		case now > m.limit.cpu:
			m.exceeded = true
		case now >= m.limit.grace:
			m.exceeded = allocatedBytes() > m.limit.bytes
		}
	}
	return m.exceeded
}

func threadCPUTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // every kernel has this clock
	return time.Duration(t.Nano())
}

func allocatedBytes() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
