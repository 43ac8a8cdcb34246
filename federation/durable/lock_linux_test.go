package durable

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"golang.org/x/sys/unix"

	"fengsui/internal/testenv"
)

// findDescriptor returns this process's file descriptor for a path.
func findDescriptor(t *testing.T, path string) int {
	t.Helper()
	wanted, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		info, err := os.Stat("/proc/self/fd/" + entry.Name())
		if err != nil || !os.SameFile(info, wanted) {
			continue
		}
		descriptor, err := strconv.Atoi(entry.Name())
		if err != nil {
			t.Fatal(err)
		}
		return descriptor
	}
	t.Fatalf("%s is not open", path)
	return -1
}

// A child process has a copy of every descriptor from its fork until it executes its program.
func TestReleaseUnlocksWhileAChildIsStarting(t *testing.T) {
	dir := t.TempDir()
	release, err := LockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	inherited, err := unix.Dup(findDescriptor(t, filepath.Join(dir, lockFile)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Close(inherited) })
	if err := release(); err != nil {
		t.Fatal(err)
	}

	release, err = LockDir(dir)
	if err != nil {
		t.Fatalf("locking again: %v", err)
	}
	if err := release(); err != nil {
		t.Fatal(err)
	}
}

func TestOddCountsOfInodesAreNoFullDisk(t *testing.T) {
	for _, st := range []unix.Statfs_t{{}, {Files: 1, Ffree: 1}, {Files: 1000}, {Files: 1000, Ffree: 1<<64 - 1}} {
		if isOutOfInodes(t.TempDir(), &st) {
			t.Errorf("%d of %d inodes free on a writable disk: got true, want false", st.Ffree, st.Files)
		}
	}
}

func TestADiskWithoutInodesHasNoFreeSpace(t *testing.T) {
	testenv.Root(t)
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=1m,nr_inodes=50"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
	for err := error(nil); err == nil; {
		_, err = os.MkdirTemp(dir, "")
	}
	if free, err := FreeSpace(dir); free != 0 || err != nil {
		t.Errorf("FreeSpace() = %d, %v, want 0", free, err)
	}
}
