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
	return &SpaceError{path: path, free: free, needed: bytes}
}

// SpaceError is the error of CheckFreeSpace for a volume with too little space.
type SpaceError struct {
	path         string
	free, needed uint64
}

func (e *SpaceError) Error() string {
	return fmt.Sprintf("%d MiB are free on the disk of %s, %d MiB more are needed", e.free>>20, e.path, (e.needed-e.free-1)>>20+1)
}

// IsDiskFull reports whether err means that the disk or the user's quota has no space or no inodes left.
func IsDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
