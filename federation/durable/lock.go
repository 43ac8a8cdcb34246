package durable

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
)

// lockFile is the name LockDir creates inside the directory it locks.
const lockFile = "lock"

// InUseError means that another holder has the directory's lock.
type InUseError struct {
	Dir string
	PID int // the holder's process ID from the lock file; 0 if unreadable
}

// Error returns the directory, the process and a remedy.
func (e *InUseError) Error() string {
	if e.PID == 0 {
		return fmt.Sprintf(
			"%s: already in use by another process: stop it first, or give this one a directory of its own", e.Dir)
	}
	return fmt.Sprintf("%s: already in use by pid %d: stop it first, or give this one a directory of its own", e.Dir,
		e.PID)
}

// LockDir locks dir for this process, or fails immediately with an *InUseError that names the holder. release unlocks
// it and may be called more than once; the kernel unlocks it when the process ends. A second LockDir of the same
// directory in the same process also fails.
func LockDir(dir string) (release func() error, err error) {
	path := filepath.Join(dir, lockFile)
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("locking %s: %w", dir, err)
	}
	if err := flock(f); err != nil {
		if errors.Is(err, errLocked) {
			err = &InUseError{Dir: dir, PID: readPID(f)}
		} else {
			err = fmt.Errorf("locking %s: %w", dir, err)
		}
		return nil, errors.Join(err, f.Close())
	}
	// The process ID only improves an error message, so a full disk does not prevent the lock.
	if err := writePID(f); err != nil && !IsDiskFull(err) {
		return nil, fmt.Errorf("locking %s: writing the process id: %w", dir, errors.Join(err, f.Close()))
	}
	return sync.OnceValue(func() error {
		// Truncate before unlocking, so that the unlocked file holds no stale process ID. Keep the file: removing it
		// would let two processes lock two different inodes.
		truncateErr := f.Truncate(0)
		// Closing alone would not unlock while a child process that is just starting has a copy of the descriptor.
		return errors.Join(truncateErr, funlock(f), f.Close())
	}), nil
}

// writePID writes this process's ID to f. It needs no flush, because a crash releases the lock regardless of the file's
// content.
func writePID(f *os.File) error {
	if err := f.Truncate(0); err != nil {
		return err
	}
	_, err := f.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0)
	return err
}

// readPID returns the process ID in a lock file, or 0 if there is none.
func readPID(f *os.File) int {
	var b [24]byte
	n, _ := f.ReadAt(b[:], 0) // a short read is normal, and a failed one means an unknown holder
	pid, err := strconv.Atoi(strings.TrimSpace(string(b[:n])))
	if err != nil || pid < 0 {
		return 0
	}
	return pid
}

// errLocked is returned by flock when the lock is already held.
var errLocked = errors.New("locked by another holder")

// TryLock takes an exclusive lock on an open file until it is closed. It reports false when another holder has a lock
// on it.
func TryLock(f *os.File) (bool, error) {
	err := flock(f)
	if errors.Is(err, errLocked) {
		return false, nil
	}
	return err == nil, err
}
