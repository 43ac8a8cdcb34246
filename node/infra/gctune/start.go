package gctune

import (
	"os"
	"runtime"
	"runtime/debug"
)

// startPercent puts the first collection at a heap of 16 MiB.
const startPercent = 400

// This cannot wait for main. The libraries allocate more than Go's first goal while they are initialized, so every short
// command would spend a fifth of its time collecting. Go initializes this package before them, because its path sorts
// first and it imports only the standard library.
var _ = postponeFirstCollection()

func postponeFirstCollection() bool {
	if os.Getenv("GOGC") != "" {
		return false
	}
	defaultPercent := debug.SetGCPercent(startPercent)
	runtime.SetFinalizer(&gcSentinel{}, func(*gcSentinel) {
		// The program may have chosen a setting of its own by now.
		if current := debug.SetGCPercent(defaultPercent); current != startPercent {
			debug.SetGCPercent(current)
		}
	})
	return true
}
