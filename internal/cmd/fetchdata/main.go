// Command fetchdata assembles the sets of test data in .cache/data, for `make test-data`.
//
//	fetchdata [-mirror URL] [SET...]
//
// A set is a folder of deploy/testdata with a MANIFEST.json. The folder holds the project's own files, and the manifest
// names the public ones by repository, commit and SHA-256. A set appears whole or not at all, so that a test either has
// its data or skips.
package main

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

const (
	manifestFile = "MANIFEST.json"
	// ownArchive holds those of a set's own files that are too many to keep singly.
	ownArchive = "generated.tar.gz"
	publicHost = "https://github.com"
)

type origin struct {
	Repository string `json:"repository"`
	Commit     string `json:"commit"`
}

// publicFile is found in its commit by its git object id in Blob or, without one, by Path.
type publicFile struct {
	origin
	Name   string `json:"file"`
	Path   string `json:"source_file"` // "a.zip!b" is the member b of an archive
	Blob   string `json:"blob"`
	SHA256 string `json:"sha256"`
}

func (f publicFile) hasDigestOf(content []byte) bool {
	return fmt.Sprintf("%x", sha256.Sum256(content)) == f.SHA256
}

type fetcher struct {
	from, to string
	mirror   string
	out      io.Writer
}

func main() {
	f := fetcher{from: "deploy/testdata", to: ".cache/data", out: os.Stdout}
	flag.StringVar(&f.mirror, "mirror", publicHost, "the git `URL` below which the repositories are, as OWNER/NAME")
	flag.Parse()
	if err := f.fetchSets(flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "fetchdata:", err)
		os.Exit(1)
	}
}

// fetchSets assembles the named sets, or all. One that fails does not stop the others.
func (f fetcher) fetchSets(names []string) error {
	known, err := f.listSets()
	if err != nil {
		return err
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("there is no set %q; the sets are %s", name, strings.Join(known, ", "))
		}
	}
	if len(names) == 0 {
		names = known
	}
	var errs []error
	for _, name := range names {
		if err := f.fetchSet(name); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
			continue
		}
		fmt.Fprintln(f.out, "ok", filepath.Join(f.to, name))
	}
	return errors.Join(errs...)
}

func (f fetcher) listSets() (names []string, err error) {
	err = fs.WalkDir(os.DirFS(f.from), ".", func(name string, _ fs.DirEntry, err error) error {
		if path.Base(name) == manifestFile {
			names = append(names, path.Dir(name))
		}
		return err
	})
	return names, err
}

func readManifest(dir string) ([]publicFile, error) {
	text, err := os.ReadFile(filepath.Join(dir, manifestFile))
	if err != nil {
		return nil, err
	}
	var manifest struct {
		Source          origin // of the files that name none
		Captures, Files []publicFile
	}
	if err := json.Unmarshal(text, &manifest); err != nil {
		return nil, fmt.Errorf("read %s: %w", manifestFile, err)
	}
	files := slices.Concat(manifest.Captures, manifest.Files)
	for i := range files {
		file := &files[i]
		file.origin = cmp.Or(file.origin, manifest.Source)
		isPinned := len(file.Commit) == 40 && len(file.SHA256) == 64 && file.Path+file.Blob != ""
		if !filepath.IsLocal(file.Name) || file.Repository == "" || !isPinned {
			return nil, fmt.Errorf("%s: %q needs a name within the set, a source, a whole commit and a digest",
				manifestFile, file.Name)
		}
	}
	return files, nil
}

func (f fetcher) fetchSet(name string) error {
	files, err := readManifest(filepath.Join(f.from, name))
	if err != nil {
		return err
	}
	final := filepath.Join(f.to, name)
	staging := final + ".new"
	defer func() { _ = os.RemoveAll(staging) }()
	if err := copyOwnFiles(filepath.Join(f.from, name), staging); err != nil {
		return err
	}
	missing := map[origin][]publicFile{}
	for _, file := range files {
		content, err := os.ReadFile(filepath.Join(final, file.Name))
		if err != nil || !file.hasDigestOf(content) {
			missing[file.origin] = append(missing[file.origin], file)
		} else if err := writeFile(filepath.Join(staging, file.Name), content); err != nil {
			return err
		}
	}
	for from, files := range missing {
		from.Repository = strings.Replace(from.Repository, publicHost, strings.TrimSuffix(f.mirror, "/"), 1)
		fmt.Fprintf(f.out, "%s: fetching %d files from %s\n", name, len(files), from.Repository)
		if err := fetchFiles(from, files, staging); err != nil {
			return fmt.Errorf("fetch %s at %.9s: %w", from.Repository, from.Commit, err)
		}
	}
	if err := os.RemoveAll(final); err != nil {
		return err
	}
	return os.Rename(staging, final)
}

func copyOwnFiles(from, to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	archive := filepath.Join(to, ownArchive)
	if _, err := os.Stat(archive); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if out, err := exec.Command("tar", "-xzf", archive, "-C", to).CombinedOutput(); err != nil {
		return fmt.Errorf("unpack %s: %w: %s", archive, err, out)
	}
	return os.Remove(archive)
}

func writeFile(name string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, content, 0o644)
}
