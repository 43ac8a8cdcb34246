package testenv

import (
	"runtime"
	"testing"
	"testing/synctest"
)

// RunInBubble is [synctest.Test] for a test that fires many timers, as QUIC does. The test must not be parallel.
//
// Go 1.26 runs all timers of a bubble in one context of the race detector, which crashes if two threads use it at once
// (https://go.dev/issue/78156). So the test gets one processor when the detector is on. The detector still finds races,
// because it looks for missing synchronization and not for accesses at the same instant.
func RunInBubble(t *testing.T, test func(*testing.T)) {
	t.Helper()
	if RaceDetector {
		previous := runtime.GOMAXPROCS(1)
		defer runtime.GOMAXPROCS(previous)
	}
	synctest.Test(t, test)
}
