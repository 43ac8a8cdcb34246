package durable

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// flock takes an exclusive lock on the open file without waiting.
func flock(f *os.File) error {
	for {
		err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case errors.Is(err, unix.EWOULDBLOCK):
			return errLocked
		default:
			return err
		}
	}
}

// funlock releases the lock on the open file, also for all copies of its descriptor.
func funlock(f *os.File) error { return unix.Flock(int(f.Fd()), unix.LOCK_UN) }

// FreeSpace returns how many bytes an unprivileged process may still write to the file system that holds path.
// It returns 0 if the disk is out of inodes, because no new file can use the space.
func FreeSpace(path string) (uint64, error) {
	st, err := statfs(path)
	if isOutOfInodes(path, &st) {
		return 0, nil
	}
	return st.Bavail * uint64(st.Bsize), err
}

// IsOutOfInodes reports whether the disk of path is known to have next to no inodes left.
func IsOutOfInodes(path string) bool {
	st, err := statfs(path)
	return err == nil && isOutOfInodes(path, &st)
}

func isOutOfInodes(dir string, st *unix.Statfs_t) bool {
	const minFreeInodes = 16 // a few come and go with temporary files
	// Some file systems have no limit, and report no total.
	if st.Files <= minFreeInodes || st.Ffree >= minFreeInodes {
		return false
	}
	if st.Ffree > 0 {
		return true
	}
	// Others report a total but never a free inode, so try to take one. The file has no name, and leaves no trace.
	fd, err := unix.Open(dir, unix.O_TMPFILE|unix.O_WRONLY|unix.O_CLOEXEC, 0o600)
	if err == nil {
		_ = unix.Close(fd) // nothing was written
	}
	return IsDiskFull(err)
}

// VolumeSize returns the size in bytes of the file system that holds path.
func VolumeSize(path string) (uint64, error) {
	st, err := statfs(path)
	return st.Blocks * uint64(st.Bsize), err
}

func statfs(path string) (st unix.Statfs_t, err error) {
	for {
		err := unix.Statfs(path, &st)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		if err != nil {
			return unix.Statfs_t{}, &os.PathError{Op: "statfs", Path: path, Err: err}
		}
		return st, nil
	}
}

// Allocate allocates blocks for a range of f without writing them, so that a full disk is detected before data is
// written.
func Allocate(f *os.File, offset, bytes int64) error {
	for {
		err := unix.Fallocate(int(f.Fd()), 0, offset, bytes)
		if !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}
