package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
)

// repository is the directory of a git repository.
type repository string

func (r repository) runGit(args ...string) ([]byte, error) {
	var stderr strings.Builder
	cmd := exec.Command("git", append([]string{"-C", string(r), "-c", "fetch.negotiationAlgorithm=noop"}, args...)...)
	cmd.Env = append(os.Environ(), "GIT_TERMINAL_PROMPT=0")
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("git %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String()))
	}
	return out, nil
}

// fetchFiles downloads only the wanted files of a commit, because some of the repositories hold gigabytes.
func fetchFiles(from origin, files []publicFile, to string) error {
	dir, err := os.MkdirTemp("", "fengsui-data")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	repo := repository(dir)
	blobs, err := repo.fetchTree(from)
	if err != nil {
		return err
	}
	var wanted []string
	for _, file := range files {
		source, _ := splitArchivePath(cmp.Or(file.Blob, file.Path))
		if blobs[source] == "" {
			return fmt.Errorf("the commit does not hold %s (%s)", file.Name, source)
		}
		wanted = append(wanted, blobs[source])
	}
	fetch := []string{"fetch", "-q", "--no-tags", "--no-write-fetch-head", "--filter=blob:none", "origin"}
	if _, err := repo.runGit(append(fetch, wanted...)...); err != nil {
		return err
	}
	for i, file := range files {
		content, err := repo.readFile(wanted[i], file)
		if err != nil {
			return fmt.Errorf("read %s: %w", file.Name, err)
		}
		if !file.hasDigestOf(content) {
			return fmt.Errorf("%s does not have the SHA-256 of the manifest", file.Name)
		}
		if err := writeFile(filepath.Join(to, file.Name), content); err != nil {
			return err
		}
	}
	return nil
}

// fetchTree fetches a commit without its files. It returns the id of each file, by its path and by that id.
func (r repository) fetchTree(from origin) (map[string]string, error) {
	for _, args := range [][]string{
		{"init", "-q", "--bare"},
		{"remote", "add", "--", "origin", from.Repository},
		{"fetch", "-q", "--no-tags", "--depth=1", "--filter=blob:none", "--", "origin", from.Commit},
	} {
		if _, err := r.runGit(args...); err != nil {
			return nil, err
		}
	}
	tree, err := r.runGit("ls-tree", "-r", "-z", "FETCH_HEAD")
	if err != nil {
		return nil, err
	}
	blobs := map[string]string{}
	for entry := range strings.SplitSeq(string(tree), "\x00") {
		object, name, _ := strings.Cut(entry, "\t")
		if _, id, isBlob := strings.Cut(object, " blob "); isBlob {
			blobs[name] = id
			blobs[id] = id
		}
	}
	return blobs, nil
}

func splitArchivePath(source string) (file, member string) {
	if stem, member, ok := strings.Cut(source, ".zip!"); ok {
		return stem + ".zip", member
	}
	return source, ""
}

func (r repository) readFile(blob string, file publicFile) ([]byte, error) {
	content, err := r.runGit("cat-file", "blob", blob)
	_, member := splitArchivePath(file.Path)
	if err != nil || member == "" {
		return content, err
	}
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil, err
	}
	for _, entry := range archive.File {
		if entry.Name == member || path.Base(entry.Name) == member {
			return fs.ReadFile(archive, entry.Name)
		}
	}
	return nil, fmt.Errorf("the archive does not hold %s", member)
}
