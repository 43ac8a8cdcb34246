// Package migratetest unpacks data directories that earlier releases wrote, for tests.
//
// `make compat-fixtures` makes each archive by running its release (deploy/compat). The keys and the passphrase in
// the archives protect nothing. The node certificates last 90 days and are renewed at startup. The site certificates
// last until 2036, after which the sites still open but no longer connect. The policies do not expire.
//
// A burst is the [Burst] alerts that one replay of traffic raised. Six-digit numbers are site codes.
//
// 0.1.0.tar.zst, from commit 7c67176, has the stopped nodes of a tree of sites with six bursts in all.
//
// The directory province is the node of site 440000, with one burst.
//
// The directories city1 and city3 are two of the three nodes of site 440100. Both were killed, city1 with four bursts
// and city3 with three. The site has a revoked child and a pending child.
//
// The directories county1 and county2 are the nodes of site 440106. Its ledger has four bursts, of which three were
// delivered to the parent. One more burst is in the spool of county1. The key of county1 has a passphrase.
//
// The directory waiting is site 440113, which has keys and waits for approval.
//
// 0.2.0.tar.zst, from commit e345e9c0, has the data directory "site" (site 440100, one burst), the directory "backup"
// with recovery.txt, and the file ledger.export.
//
// The archives of the later releases have the same contents. Their nodes were killed.
//
// For a node NAME, NAME.alerts.json is the output of `alert list --json` before the node was stopped.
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
	"sync"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// Burst is the number of alerts that one replay of traffic raised. Half of them are severe.
const Burst = 10

//go:embed *.tar.zst
var archives embed.FS

// Unpack writes the named files and directories of a release's archive into a new directory, and returns the path of
// that directory.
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
	files, err := loadArchive(release)
	if err != nil {
		return err
	}
	for _, file := range files {
		top, _, _ := strings.Cut(file.name, "/")
		if !slices.Contains(names, strings.TrimSuffix(top, ".alerts.json")) {
			continue
		}
		path := filepath.Join(dir, file.name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, file.data, 0o600),
			os.Truncate(path, file.size)); err != nil {
			return err
		}
	}
	return nil
}

// archivedFile omits trailing zeros from its data, because they are preallocated space. Its size includes them.
type archivedFile struct {
	name string
	data []byte
	size int64
}

// filesByRelease caches the archives, because decompressing one takes longer than most tests that use it.
var filesByRelease sync.Map

func loadArchive(release string) ([]archivedFile, error) {
	if cached, ok := filesByRelease.Load(release); ok {
		return cached.([]archivedFile), nil
	}
	files, err := readArchive(release)
	if err != nil {
		return nil, err
	}
	filesByRelease.Store(release, files)
	return files, nil
}

func readArchive(release string) ([]archivedFile, error) {
	packed, err := archives.ReadFile(release + ".tar.zst")
	if err != nil {
		return nil, err
	}
	z, err := zstd.NewReader(bytes.NewReader(packed), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	defer z.Close()
	var files []archivedFile
	zeros := make([]byte, 4096)
	r := tar.NewReader(z)
	for {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			return files, nil
		}
		if err != nil {
			return nil, err
		}
		data := make([]byte, header.Size)
		if _, err := io.ReadFull(r, data); err != nil {
			return nil, err
		}
		for bytes.HasSuffix(data, zeros) {
			data = data[:len(data)-len(zeros)]
		}
		files = append(files, archivedFile{name: header.Name, data: bytes.Clone(data), size: header.Size})
	}
}
