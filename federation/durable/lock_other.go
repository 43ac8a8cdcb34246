//go:build !linux

package durable

import (
	"errors"
	"fmt"
	"os"
)

// flock is Linux-only: without it two processes could share one data directory.
func flock(*os.File) error {
	return fmt.Errorf("directory locks exist on Linux only: %w", errors.ErrUnsupported)
}

// funlock has nothing to do, because flock never succeeds here.
func funlock(*os.File) error { return nil }

// FreeSpace is Linux-only.
func FreeSpace(path string) (uint64, error) {
	return 0, &os.PathError{Op: "statfs", Path: path, Err: errors.ErrUnsupported}
}

// VolumeSize is Linux-only.
func VolumeSize(path string) (uint64, error) {
	return 0, &os.PathError{Op: "statfs", Path: path, Err: errors.ErrUnsupported}
}

// Allocate is Linux-only.
func Allocate(*os.File, int64, int64) error { return errors.ErrUnsupported }

// IsOutOfInodes returns false, because disks are measured only on Linux.
func IsOutOfInodes(string) bool { return false }
