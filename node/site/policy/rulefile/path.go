package rulefile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// ReadPath reads a file or, from a folder, the files that belong in a policy of the given kind. A policy is a
// document that configures detection, such as a rule set. The number of files and their total size are limited.
func ReadPath(kind, name string) (Input, error) {
	b := &unpackBudget{}
	in := Input{File: File{Name: filepath.Base(name)}}
	info, err := os.Stat(name)
	if err != nil {
		return in, fmt.Errorf("read %s: %w", name, errors.Unwrap(err))
	}
	if !info.IsDir() {
		in.Content, err = b.readFile(name)
		return in, err
	}
	in.Folder = []File{}
	err = fs.WalkDir(os.DirFS(name), ".", func(relPath string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !IsWanted(kind, relPath) {
			return err
		}
		if err := b.countFile(); err != nil {
			return fmt.Errorf("%s %w", name, err)
		}
		content, err := b.readFile(filepath.Join(name, relPath))
		in.Folder = append(in.Folder, File{relPath, content})
		return err
	})
	return in, err
}

// readFile reads a file and adds its size to b.bytes, the total read so far. It fails if that total exceeds BytesMax.
func (b *unpackBudget) readFile(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, errors.Unwrap(err))
	}
	defer func() { _ = f.Close() }() // read-only file
	content, err := io.ReadAll(io.LimitReader(f, int64(BytesMax-b.bytes)+1))
	b.bytes += len(content)
	if b.bytes > BytesMax {
		return nil, fmt.Errorf("read %s: more than %d MiB", name, BytesMax>>20)
	}
	return content, err
}
