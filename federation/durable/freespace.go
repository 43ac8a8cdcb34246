package durable

import (
	"errors"
	"fmt"
	"syscall"
)

// CheckFreeSpace returns nil if the volume of path has the given number of bytes free, and otherwise an error that
// states the shortfall.
func CheckFreeSpace(path string, bytes uint64) error {
	free, err := FreeSpace(path)
	if err != nil || free >= bytes {
		return err
	}
	return fmt.Errorf("%d MiB are free on the disk of %s, %d MiB more are needed", free>>20, path, (bytes-free-1)>>20+1)
}

// IsDiskFull reports whether err means that the disk or the user's quota has no space or no inodes left.
func IsDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
