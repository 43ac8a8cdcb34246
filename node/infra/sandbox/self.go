package sandbox

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// Self confines the calling process for good. It can still compute, and use and receive descriptors; it can open, start, connect to and signal nothing.
// Of the limits Memory and CPU count; Memory is what it may take beyond what it has.
func Self(l Limits) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := setRlimit(unix.RLIMIT_CPU, ceilSeconds(l.CPU))
	if l.Memory > 0 {
		debug.SetMemoryLimit(l.Memory / 2)
		err = errors.Join(err, limitAddressSpace(l.Memory))
	}
	if err = errors.Join(err, unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0), unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)); err != nil {
		return fmt.Errorf("limit this process: %w", err)
	}
	return installFilter(allowListFilter())
}

// limitAddressSpace bounds the address space: Go reserves before it uses, which a limit of data notices one allocation too late.
func limitAddressSpace(extraBytes int64) error {
	var pages int64
	text, _ := os.ReadFile("/proc/self/statm")
	if _, err := fmt.Sscan(string(text), &pages); err != nil { // a cell without /proc
		return setRlimit(unix.RLIMIT_DATA, extraBytes)
	}
	return setRlimit(unix.RLIMIT_AS, pages*int64(os.Getpagesize())+extraBytes)
}
