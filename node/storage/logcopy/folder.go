package logcopy

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"fengsui/federation/durable"
)

const (
	fileSuffix   = ".logs"
	markerSuffix = ".restore"
	// filesCheckedAtStart is how many of a folder's newest files are checked for partial records at startup. A crash
	// cannot have left older files unfinished.
	filesCheckedAtStart = 3
)

// fileSizes maps file names to their sizes.
type fileSizes map[string]int64

// fileName returns the name of a log file that was started at begun. origin is the node that received the logs.
func fileName(begun time.Time, origin string) string {
	return fmt.Sprintf("%019d-%s%s", begun.UnixNano(), origin, fileSuffix)
}

// parseName parses a file name. It also validates names received from other nodes before they are used as paths.
func parseName(name string) (begun time.Time, origin string, ok bool) {
	stem, ok := strings.CutSuffix(name, fileSuffix)
	digits, origin, _ := strings.Cut(stem, "-")
	n, err := strconv.ParseUint(digits, 10, 63)
	return time.Unix(0, int64(n)), origin, ok && err == nil && isNodeName(origin)
}

func isNodeName(s string) bool {
	return s != "" && len(s) <= 128 && s[0] != '.' && !strings.ContainsAny(s, "/\\\x00")
}

// folder is the directory that holds the log files of one node of the site: this node's own files, or its copies of
// another node's.
type folder struct {
	dir          string
	minFreeBytes uint64
	mu           sync.Mutex // ensures that a size is reported only once its bytes are on disk
}

func (f *folder) path(name string) string { return filepath.Join(f.dir, name) }

// markerPath returns the path of the empty file that marks a log file for restore; see markForRestore.
func (f *folder) markerPath(name string) string {
	return f.path(strings.TrimSuffix(name, fileSuffix) + markerSuffix)
}

func (f *folder) statFiles() ([]fs.FileInfo, error) {
	entries, err := os.ReadDir(f.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var list []fs.FileInfo
	for _, e := range entries {
		if _, _, ok := parseName(e.Name()); !ok {
			continue
		}
		info, err := e.Info()
		if err == nil {
			list = append(list, info)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return list, nil
}

func (f *folder) list() (fileSizes, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	infos, err := f.statFiles()
	files := fileSizes{}
	for _, info := range infos {
		files[info.Name()] = info.Size()
	}
	return files, err
}

// truncatePartialRecords removes partial records left by a crash, so that later data is not appended after a hole.
func (f *folder) truncatePartialRecords() error {
	infos, err := f.statFiles()
	if err != nil {
		return err
	}
	slices.SortFunc(infos, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range infos[:min(len(infos), filesCheckedAtStart)] {
		file, err := os.ReadFile(f.path(info.Name()))
		if err != nil {
			return err
		}
		if _, end, _ := splitRecords(file); end < len(file) {
			if err := os.Truncate(f.path(info.Name()), int64(end)); err != nil {
				return err
			}
		}
	}
	return nil
}

// append writes data only if the file ends at offset, and returns the resulting size on disk. If the file has another
// size, append writes nothing and returns that size without an error.
func (f *folder) append(name string, offset int64, data []byte) (size int64, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if offset == 0 {
		if err := f.create(); err != nil {
			return 0, err
		}
	}
	if info, err := os.Stat(f.path(name)); err == nil {
		size = info.Size()
	} else if !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	if size != offset {
		return size, nil
	}
	if free, err := durable.FreeSpace(f.dir); err == nil && free < f.minFreeBytes+uint64(len(data)) {
		return 0, fmt.Errorf(
			"only %d MiB are free on the disk, and log copies must leave %d MiB for the store: free up space", free>>20,
			f.minFreeBytes>>20)
	}
	file, err := os.OpenFile(f.path(name), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return 0, err
	}
	if _, err = file.WriteAt(data, offset); err == nil {
		err = file.Sync()
	}
	if err == nil && offset == 0 {
		err = durable.SyncDir(f.dir)
	}
	if err != nil {
		return 0, errors.Join(err, file.Truncate(offset), file.Close())
	}
	return offset + int64(len(data)), file.Close()
}

func (f *folder) create() error {
	if err := durable.EnsureDir(filepath.Dir(f.dir), 0o700); err != nil {
		return err
	}
	return durable.EnsureDir(f.dir, 0o700)
}

// read returns up to n bytes of a file from offset. It returns an error if there is no byte at offset.
func (f *folder) read(name string, offset, n int64) ([]byte, error) {
	file, err := os.Open(f.path(name))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data := make([]byte, n)
	got, err := file.ReadAt(data, offset)
	if got > 0 && errors.Is(err, io.EOF) {
		err = nil
	}
	return data[:got], err
}

func (f *folder) remove(name string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, path := range []string{f.path(name), f.markerPath(name)} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// markForRestore durably records that a file's logs must be inserted into the store.
func (f *folder) markForRestore(name string) error {
	if err := f.create(); err != nil {
		return err
	}
	return durable.WriteFile(f.markerPath(name), nil, 0o600)
}

// listMarked lists the files marked for restore, newest first.
func (f *folder) listMarked() (names []string, err error) {
	entries, err := os.ReadDir(f.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range slices.Backward(entries) {
		if stem, ok := strings.CutSuffix(e.Name(), markerSuffix); ok {
			names = append(names, stem+fileSuffix)
		}
	}
	return names, err
}
