package enforce

import (
	"errors"
	"fmt"
	"runtime"

	"golang.org/x/sys/unix"
)

// inNewNamespace runs f in a new network namespace, on a dedicated operating system thread that exits afterwards.
// Sockets that f opens keep the namespace alive. Ordinary threads cannot enter and leave the namespace instead, because
// inside a user namespace they could not switch back.
func inNewNamespace(f func() error) error {
	done := make(chan error, 1)
	go func() { // ends when f returns, and the caller waits for the result
		runtime.LockOSThread() // never unlocked: Go ends the thread with the goroutine
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			done <- fmt.Errorf("make a network namespace: %w", err)
			return
		}
		done <- f()
	}()
	err := <-done
	if errors.Is(err, unix.EPERM) {
		return &Refusal{ErrCapability, "a private network namespace takes CAP_SYS_ADMIN, which the process lacks"}
	}
	return err
}
