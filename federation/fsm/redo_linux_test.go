package fsm_test

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"fengsui/federation/fsm/fsmtest"

	"github.com/hashicorp/raft"
	"golang.org/x/sys/unix"
)

// failWrites makes this process's descriptor of a file read-only. As after a failed write-back, commits then fail and
// flushes succeed.
func failWrites(t *testing.T, path string) {
	t.Helper()
	readOnly, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer readOnly.Close()
	descriptors, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range descriptors {
		fd, _ := strconv.Atoi(d.Name())
		target, _ := os.Readlink("/proc/self/fd/" + d.Name())
		if target != path || fd == int(readOnly.Fd()) {
			continue
		}
		if err := unix.Dup3(int(readOnly.Fd()), fd, unix.O_CLOEXEC); err != nil {
			t.Fatal(err)
		}
		return
	}
	t.Fatalf("%s is not open", path)
}

func TestAFailedCommitRecoversFromTheRedoFile(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "state.db")
	f := openIn(t, dir, kvSpec())
	flushed := readDisk(t, dir).state
	for _, key := range []string{"a", "b", "c"} {
		fsmtest.Apply(t, f, put(key, "1"))
	}
	want := fsmtest.Hash(t, f)
	failWrites(t, path)
	failing := []*raft.Log{fsmtest.Entry(t, 4, put("d", "1"))}
	f.ApplyBatch(failing)
	if f.Err() == nil {
		t.Fatal("the commit did not fail")
	}

	// Of the pages written since the checkpoint, only the meta pages have reached the disk.
	onDisk := readDisk(t, dir).state
	clear(onDisk[2*pageBytes:])
	copy(onDisk[2*pageBytes:], flushed[2*pageBytes:])
	if err := os.WriteFile(path, append(onDisk, make([]byte, 1<<20)...), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := f.Reopen(); err != nil {
		t.Fatal(err)
	}
	if f.SetAsideReason() != nil || fsmtest.Hash(t, f) != want {
		t.Fatalf("another state; set aside: %v", f.SetAsideReason())
	}
	f.ApplyBatch(failing)
	if index, _ := f.Applied(); f.Err() != nil || index != 4 {
		t.Fatalf("applying the entry again: at %d, %v", index, f.Err())
	}
}
