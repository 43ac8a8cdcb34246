package resident

import "sync/atomic"

// RunInBackground returns a function that starts release and does not wait for it. A call does nothing while an
// earlier one is running. Releasing a large heap takes seconds and cannot be cancelled, so a service that waited for it
// would miss its deadline for stopping.
func RunInBackground(release func()) func() {
	var isRunning atomic.Bool
	return func() {
		if isRunning.Swap(true) {
			return
		}
		go func() {
			defer isRunning.Store(false)
			release()
		}()
	}
}
