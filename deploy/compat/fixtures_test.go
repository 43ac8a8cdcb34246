package compat

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"slices"
	"syscall"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// TestWriteFixtures has the last release write what node/site/migrate/migratetest hands to other tests.
func TestWriteFixtures(t *testing.T) {
	to := os.Getenv("COMPAT_FIXTURES")
	if to == "" {
		t.Skip("writes into the checkout: make compat-fixtures")
	}
	n := buildSite(t, program(t, "COMPAT_LAST"))
	listed := n.list(n, n.start().alerts())
	n.signal(syscall.SIGKILL) // so that its log has to be replayed
	n.pack(to, []string{"site", listed, "backup", "recovery.txt", "ledger.export"})
}

func (t *tree) list(n *node, alerts []object) string {
	b, err := json.Marshal(alerts)
	t.check(err)
	return t.write(n.name+".alerts.json", string(b))
}

func (t *tree) pack(to string, names []string) {
	var out bytes.Buffer
	z, err := zstd.NewWriter(&out, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	t.check(err)
	w, root := tar.NewWriter(z), os.DirFS(t.dir)
	for _, name := range names {
		t.check(fs.WalkDir(root, name, func(path string, e fs.DirEntry, err error) error {
			if err != nil || !e.Type().IsRegular() || slices.Contains([]string{"lock", "reserve"}, e.Name()) {
				return err
			}
			b, err := fs.ReadFile(root, path)
			if err != nil {
				return err
			}
			if bytes.Contains(b, []byte(t.dir)) {
				t.Fatalf("%s names the directory it was made in", path)
			}
			if err := w.WriteHeader(&tar.Header{Name: path, Mode: 0o600, Size: int64(len(b))}); err != nil {
				return err
			}
			_, err = w.Write(b)
			return err
		}))
	}
	t.check(w.Close())
	t.check(z.Close())
	t.check(os.WriteFile(to, out.Bytes(), 0o644))
}
