package durable

import (
	"errors"
	"os"
	"syscall"
)

// SyncData flushes a file's content and the metadata needed to read it, but not its times.
func SyncData(f *os.File) error {
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	var failure error
	err = raw.Control(func(fd uintptr) {
		for again := true; again; again = errors.Is(failure, syscall.EINTR) {
			failure = syscall.Fdatasync(int(fd))
		}
	})
	if failure != nil {
		return &os.PathError{Op: "sync", Path: f.Name(), Err: failure}
	}
	return err
}
