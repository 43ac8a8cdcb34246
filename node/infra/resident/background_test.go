package resident

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestSlowReleaseNeitherBlocksNorPilesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls atomic.Int32
		finish := make(chan struct{})
		start := RunInBackground(func() {
			calls.Add(1)
			<-finish
		})
		start()
		start()
		synctest.Wait()
		if got := calls.Load(); got != 1 {
			t.Errorf("got %d releases at once, want 1", got)
		}
		close(finish)
		synctest.Wait()
		start()
		synctest.Wait()
		if got := calls.Load(); got != 2 {
			t.Errorf("got %d releases after the first had ended, want 2", got)
		}
	})
}
