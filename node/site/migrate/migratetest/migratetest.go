// Package migratetest unpacks data directories that earlier releases wrote, for tests.
//
// `make compat-fixtures` made the archives by running those releases (deploy/compat). Their keys and passphrase protect
// nothing. The certificates of their nodes last 90 days and are renewed at startup. Those of their sites last until
// 2036, after which the sites still open but no longer connect. Their policies do not expire.
//
// 0.1.0.tar.zst, from commit 7c67176, has the stopped nodes of a tree with six bursts of [Burst] alerts:
//
//	province          440000: one burst
//	city1, city3      two of the three nodes of 440100, both killed: four bursts and three; a revoked and a pending child
//	county1, county2  440106: four bursts in the ledger, three of them delivered, and one in the spool of county1, whose key has a passphrase
//	waiting           440113, which has keys and waits for approval
//
// 0.2.0.tar.zst, from commit e345e9c0, has site (440100, one burst), backup with recovery.txt, and ledger.export.
//
// 0.3.0.tar.zst, from commit 251b8763, has the same. Its node was killed.
//
// NAME.alerts.json is the output of `alert list --json` at a node before it was stopped.
package migratetest

import (
	"archive/tar"
	"bytes"
	"embed"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// Burst is how many alerts one replay raised; half of them are severe.
const Burst = 10

//go:embed *.tar.zst
var archives embed.FS

// Unpack writes the named files and directories of a release's archive into a new directory, and returns that.
func Unpack(t testing.TB, release string, names ...string) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "fs-old") // a short name, because socket paths have a length limit
	if err == nil {
		t.Cleanup(func() { _ = os.RemoveAll(dir) }) // a temporary directory
		err = unpack(dir, release, names)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func unpack(dir string, release string, names []string) error {
	packed, err := archives.ReadFile(release + ".tar.zst")
	if err != nil {
		return err
	}
	z, err := zstd.NewReader(bytes.NewReader(packed), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return err
	}
	defer z.Close()
	r := tar.NewReader(z)
	for {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if top, _, _ := strings.Cut(h.Name, "/"); !slices.Contains(names, strings.TrimSuffix(top, ".alerts.json")) {
			continue
		}
		b := make([]byte, h.Size)
		path := filepath.Join(dir, h.Name)
		if _, err := io.ReadFull(r, b); err != nil {
			return err
		}
		zeros := make([]byte, 4096)
		// Trailing zeros are preallocated space. They are not written, and Truncate below restores the file's size.
		for bytes.HasSuffix(b, zeros) {
			b = b[:len(b)-len(zeros)]
		}
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, b, 0o600),
			os.Truncate(path, h.Size)); err != nil {
			return err
		}
	}
}
