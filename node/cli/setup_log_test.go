package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyTheBackgroundLogIsRotated(t *testing.T) {
	for name, want := range map[string][2]string{logName: {"4\n", "2\n3\n"}, "other.log": {"0\n1\n2\n3\n4\n", ""}} {
		dir := t.TempDir()
		path := filepath.Join(dir, name)
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		log := limitLogSize(file, dir, 4)
		for i := range 5 {
			fmt.Fprintln(log, i)
		}
		if err := file.Close(); err != nil {
			t.Fatal(err)
		}
		now, _ := os.ReadFile(path)
		before, _ := os.ReadFile(path + ".1")
		if got := [2]string{string(now), string(before)}; got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
