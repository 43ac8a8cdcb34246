package victorialogs

import (
	"errors"
	"fmt"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// ownNice returns the niceness of this process, which its children inherit.
func ownNice() int {
	n, err := unix.Getpriority(unix.PRIO_PROCESS, 0)
	if err != nil {
		return 0
	}
	return 20 - n // the system call returns 20 minus the niceness
}

// setNice sets the niceness of every thread of a process. It makes two passes, because a thread created during the
// first may inherit the old niceness.
func setNice(pid, nice int) error {
	for range 2 {
		tasks, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
		if err != nil {
			return fmt.Errorf("change the priority of process %d: %w", pid, err)
		}
		for _, t := range tasks {
			id, err := strconv.Atoi(t.Name())
			if err == nil {
				err = unix.Setpriority(unix.PRIO_PROCESS, id, nice)
			}
			if err != nil && !errors.Is(err, unix.ESRCH) {
				return fmt.Errorf("change the priority of process %d: %w", pid, err)
			}
		}
	}
	return nil
}
