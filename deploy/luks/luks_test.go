package luks

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckRefusesWhatItCannotSafelyUse(t *testing.T) {
	used := t.TempDir()
	file := filepath.Join(used, "short")
	if err := os.WriteFile(file, []byte("key"), 0o600); err != nil {
		t.Fatal(err)
	}
	empty := t.TempDir()
	for want, v := range map[string]Volume{
		"is not empty":       {Device: file, MountPoint: used},
		"is not a disk":      {Device: file, MountPoint: empty},
		"find the disk":      {Device: filepath.Join(empty, "none"), MountPoint: empty},
		"cannot have spaces": {Device: file, MountPoint: empty + "/a b"},
		"needs at least 12":  {Device: file, MountPoint: empty, KeyFile: file},
	} {
		if err := v.Check(t.Context()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("Check(%+v) = %v, want %q", v, err, want)
		}
	}
}

func TestAppendLineKeepsAnUnfinishedLastLine(t *testing.T) {
	path := filepath.Join(t.TempDir(), "fstab")
	if err := os.WriteFile(path, []byte("first"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := appendLine(path, "second"); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path); string(got) != "first\nsecond\n" {
		t.Errorf("the table is %q (%v), want two lines", got, err)
	}
}
