package config

import (
	"os"
	"path/filepath"
	"testing"

	"fengsui/capture/logs/transports"
)

// A site that switches evidence on at run time names no directory, and is told to raise evidence.bytes.
func TestEvidenceLimitsNeedNoDirectory(t *testing.T) {
	path := filepath.Join(t.TempDir(), FileName)
	if err := os.WriteFile(path, []byte(minimal+"evidence: {bytes: 8GiB}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if c, err := Load(path, Overrides{}, transports.All()); err != nil || c.Evidence != (Evidence{Bytes: 8 << 30}) {
		t.Errorf("%+v, %v", c, err)
	}
}
