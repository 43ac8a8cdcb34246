package enforce

import (
	"errors"
	"testing"

	"golang.org/x/sys/unix"
)

func TestTheMainThreadIsNeverDisposedOf(t *testing.T) {
	// Each call ends a thread, so the scheduler soon offers the main one.
	for i := range 500 {
		err := runOnDisposableThread(func() error {
			if unix.Gettid() == unix.Getpid() {
				return errors.New("the main thread")
			}
			return nil
		})
		if err != nil {
			t.Fatalf("call %d got %v, want another thread", i, err)
		}
	}
}
