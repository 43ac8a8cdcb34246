package sandbox

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// Self confines the calling process permanently. The process can still compute, and use and receive descriptors, but
// cannot open files, start processes, connect or send signals. Of the fields of l, only Memory and CPU apply. Memory is
// in addition to the process's current size.
func Self(l Limits) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := setRlimit(unix.RLIMIT_CPU, ceilSeconds(l.CPU))
	if l.Memory > 0 {
		// Make the garbage collector work harder well before the hard limit is reached.
		debug.SetMemoryLimit(l.Memory / 2)
		err = errors.Join(err, limitAddressSpace(l.Memory))
	}
	if err = errors.Join(err, unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0),
		unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)); err != nil {
		return fmt.Errorf("limit this process: %w", err)
	}
	return installFilter(allowListFilter())
}

// limitAddressSpace lets the address space grow by at most extraBytes. It prefers RLIMIT_AS to RLIMIT_DATA: Go reserves
// memory before it uses it, so RLIMIT_DATA would take effect one allocation too late.
func limitAddressSpace(extraBytes int64) error {
	var pages int64
	text, _ := os.ReadFile("/proc/self/statm")
	if _, err := fmt.Sscan(string(text), &pages); err != nil { // without /proc, the current size is unknown
		return setRlimit(unix.RLIMIT_DATA, extraBytes)
	}
	return setRlimit(unix.RLIMIT_AS, pages*int64(os.Getpagesize())+extraBytes)
}
