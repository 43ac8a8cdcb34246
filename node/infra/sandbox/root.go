package sandbox

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// These paths are visible in every sandbox, if they exist. Not all of /usr is included, because /usr/local may hold
// programs with their data and keys.
const (
	systemPaths = "/usr/bin /usr/lib /usr/lib64 /usr/libexec /usr/share /usr/local/bin /usr/local/lib /usr/local/lib64 /usr/local/share " +
		"/bin /lib /lib64 /etc/alternatives /etc/ld.so.cache /etc/localtime /etc/fonts /var/cache/fontconfig /etc/chromium.d /etc/ssl/certs"
	devicePaths  = "/dev/null /dev/zero /dev/random /dev/urandom"
	tmpfsOptions = "size=256m" // limits everything that the child writes
)

// buildRoot creates a root file system in memory with the given paths mounted in it, and pivots to it.
func buildRoot(read, write []string) error {
	// The new root is assembled on top of /sys. Any directory would do that always exists and is not mounted into the
	// sandbox.
	const root = "/sys"
	defer unix.Umask(unix.Umask(0)) // clears the umask until buildRoot returns, so that the modes below apply in full
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return err
	}
	// A tmpfs has no source device, so "cell" is only a label.
	if err := unix.Mount("cell", root, "tmpfs", unix.MS_NOSUID, tmpfsOptions); err != nil {
		return err
	}
	for _, dir := range []string{"/tmp", "/dev/shm", "/proc"} {
		if err := os.MkdirAll(root+dir, 0o777); err != nil {
			return err
		}
	}
	for _, path := range strings.Fields(systemPaths) {
		if err := bind(root, path, false /* writable */); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	for _, path := range append(strings.Fields(devicePaths), write...) {
		if err := bind(root, path, true /* writable */); err != nil {
			return err
		}
	}
	for _, path := range read {
		if err := bind(root, path, false /* writable */); err != nil {
			return err
		}
	}
	// This mount fails if the node's own /proc is masked. The error is ignored, because few programs need /proc.
	_ = unix.Mount("proc", root+"/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, "")
	// /dev/shm holds the old root only until it is detached below.
	if err := unix.PivotRoot(root, root+"/dev/shm"); err != nil {
		return err
	}
	return errors.Join(unix.Chdir("/tmp"), unix.Unmount("/dev/shm", unix.MNT_DETACH))
}

// bind mounts a path of the host at the same path under root, unless it is already there.
func bind(root, path string, writable bool) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	target := filepath.Join(root, path)
	if there, err := os.Stat(target); err == nil && os.SameFile(info, there) {
		return nil
	}
	if info.IsDir() {
		err = os.MkdirAll(target, 0o755)
	} else {
		err = errors.Join(os.MkdirAll(filepath.Dir(target), 0o755), os.WriteFile(target, nil, 0o644))
	}
	var fs unix.Statfs_t
	if err = errors.Join(err, unix.Mount(path, target, "", unix.MS_BIND|unix.MS_REC, ""),
		unix.Statfs(target, &fs)); err == nil && !writable {
		locked := uintptr(fs.Flags) & (unix.MS_NODEV | unix.MS_NOEXEC) // a user namespace may not clear these flags
		err = unix.Mount("", target, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY|unix.MS_NOSUID|locked, "")
	}
	if err != nil {
		return fmt.Errorf("mount %s: %w", path, err)
	}
	return nil
}
