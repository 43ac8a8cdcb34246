package compat

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// TestWriteFixtures has the earlier releases write what node/site/migrate/migratetest hands to other tests: make
// compat-fixtures.
func TestWriteFixtures(t *testing.T) {
	to := os.Getenv("COMPAT_FIXTURES")
	if to == "" {
		t.Skip("writes into the checkout: make compat-fixtures")
	}
	t.Run("0.1.0", func(t *testing.T) { writeFormat1(t, filepath.Join(to, "0.1.0.tar.zst")) })
	t.Run("0.2.0", func(t *testing.T) {
		writeFormat2(t, program(t, "COMPAT_SECOND"), syscall.SIGTERM, filepath.Join(to, "0.2.0.tar.zst"))
	})
	t.Run("0.3.0", func(t *testing.T) { // killed, so that its log has to be replayed
		writeFormat2(t, program(t, "COMPAT_THIRD"), syscall.SIGKILL, filepath.Join(to, "0.3.0.tar.zst"))
	})
	t.Run("0.4.0", func(t *testing.T) {
		writeFormat2(t, program(t, "COMPAT_FOURTH"), syscall.SIGKILL, filepath.Join(to, "0.4.0.tar.zst"))
	})
	t.Run("0.5.0", func(t *testing.T) {
		writeFormat2(t, program(t, "COMPAT_FIFTH"), syscall.SIGKILL, filepath.Join(to, "0.5.0.tar.zst"))
	})
	t.Run("0.6.0", func(t *testing.T) {
		writeFormat2(t, program(t, "COMPAT_SIXTH"), syscall.SIGKILL, filepath.Join(to, "0.6.0.tar.zst"))
	})
}

func writeFormat1(t *testing.T, to string) {
	f := buildFirstTree(t, program(t, "COMPAT_FIRST"))
	names := []string{"waiting"}
	for _, n := range []*node{f.province, f.city[0], f.city[2], f.county, f.county2} {
		names = append(names, n.name, f.list(n, f.before[n]))
	}
	f.pack(to, names)
}

func writeFormat2(t *testing.T, program string, end syscall.Signal, to string) {
	n := buildSite(t, program)
	listed := n.list(n, n.start().alerts())
	n.signal(end)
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
