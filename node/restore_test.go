package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"fengsui/node/storage/format"
)

func TestRestoreLeavesNewerDataUnchanged(t *testing.T) {
	for name, text := range map[string]string{format.File: "3\n", "member.json": `{"format":2}`} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := prepareRestoreDir(dir); !errors.As(err, new(*format.NewerError)) {
			t.Errorf("%s: %v", name, err)
		}
		if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
			t.Errorf("%s: the directory holds %v, %v", name, left, err)
		}
	}
}
