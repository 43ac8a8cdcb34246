package maintenance

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
)

// File names in a storage directory, which is the data directory of one instance of the storage engine (VictoriaLogs).
// partitionsDir has one directory for each day. sourcesDir records from which storages each day's events came.
const (
	partitionsDir = "data/partitions"
	partsFile     = "parts.json"
	metadataFile  = "metadata.json"
	sourcesDir    = "sources"
	dayLayout     = "20060102"
)

// partDirs returns the subdirectories of a day's directory that hold parts: "datadb" for the events, and "indexdb" for
// the index of log streams. A part is an immutable directory of files that the storage engine has written.
func partDirs() []string { return []string{"datadb", "indexdb"} }

// Days lists the days that a storage has, the oldest first.
func Days(dir string) ([]string, error) {
	entries, err := os.ReadDir(filepath.Join(dir, partitionsDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list the days of the store: %w", err)
	}
	var days []string
	for _, e := range entries {
		if _, err := time.Parse(dayLayout, e.Name()); err == nil && e.IsDir() {
			days = append(days, e.Name())
		}
	}
	return days, nil
}

func dayPath(dir, day string) string { return filepath.Join(dir, partitionsDir, day) }

// listParts lists the parts of a day by their path relative to the day's directory, such as datadb/18A2….
func listParts(dayDir string) (list []string, err error) {
	for _, subdir := range partDirs() {
		text, err := os.ReadFile(filepath.Join(dayDir, subdir, partsFile))
		if errors.Is(err, fs.ErrNotExist) {
			continue // the engine was stopped while it was creating the day
		}
		var names []string
		if err == nil {
			err = json.Unmarshal(text, &names)
		}
		if err != nil {
			return nil, fmt.Errorf("list the parts of %s: %w", dayDir, err)
		}
		for _, n := range names {
			// A name must not contain a path.
			if n != filepath.Base(n) {
				return nil, fmt.Errorf("list the parts of %s: %q is not a valid name", dayDir, n)
			}
			list = append(list, subdir+"/"+n)
		}
	}
	slices.Sort(list)
	return list, nil
}

// listFiles returns the names of a part's files, sorted.
func listFiles(partPath string) ([]string, error) {
	entries, err := os.ReadDir(partPath)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, e := range entries {
		if !e.Type().IsRegular() {
			return nil, fmt.Errorf("%s holds %s, which is not a file", partPath, e.Name())
		}
		names = append(names, e.Name())
	}
	return names, nil
}

// partDigest returns the SM3 digest of the names, lengths and contents of a part's files, and their total size.
func partDigest(partPath string) (sum string, size int64, err error) {
	names, err := listFiles(partPath)
	if err != nil {
		return "", 0, err
	}
	h := gmcrypto.NewSM3()
	for _, name := range names {
		f, err := os.Open(filepath.Join(partPath, name))
		if err != nil {
			return "", 0, err
		}
		info, err := f.Stat()
		if err == nil {
			fmt.Fprintf(h, "%s\x00%d\x00", name, info.Size())
			size += info.Size()
			_, err = io.Copy(h, f)
		}
		if err = errors.Join(err, f.Close()); err != nil {
			return "", 0, err
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil)), size, nil
}

// partMetadata is the content of the engine's metadata.json for a part that holds events.
type partMetadata struct {
	RowsCount                  uint64
	CompressedSizeBytes        int64 // total size of the part's other files
	MinTimestamp, MaxTimestamp int64
}

func readMetadata(partPath string) (meta partMetadata, err error) {
	text, err := os.ReadFile(filepath.Join(partPath, metadataFile))
	if err == nil {
		err = json.Unmarshal(text, &meta)
	}
	return meta, err
}

// holdsEvents reports whether a part holds events, as opposed to the index of streams. relativePath is as returned by
// listParts.
func holdsEvents(relativePath string) bool { return strings.HasPrefix(relativePath, "datadb/") }

// checkSize verifies that a part with events has the size that its metadata gives. This is the only check possible
// until the part's digest has been recorded and signed.
func checkSize(partPath string) error {
	meta, err := readMetadata(partPath)
	if err != nil {
		return err
	}
	names, err := listFiles(partPath)
	if err != nil {
		return err
	}
	var size int64
	for _, name := range names {
		info, err := os.Stat(filepath.Join(partPath, name))
		if err != nil {
			return err
		}
		if name != metadataFile {
			size += info.Size()
		}
	}
	if size != meta.CompressedSizeBytes {
		return fmt.Errorf("it has %d bytes, and was written with %d", size, meta.CompressedSizeBytes)
	}
	return nil
}

// writeParts writes the engine's lists of a day's parts. The index list is written first, because events cannot be
// found without their stream's index entry.
func writeParts(dayDir string, parts []string) error {
	for _, subdir := range slices.Backward(partDirs()) {
		names := []string{}
		for _, p := range parts {
			if name, inSubdir := strings.CutPrefix(p, subdir+"/"); inSubdir {
				names = append(names, name)
			}
		}
		text, err := json.Marshal(names)
		if err == nil {
			err = os.MkdirAll(filepath.Join(dayDir, subdir), 0o700)
		}
		if err == nil {
			err = durable.WriteFile(filepath.Join(dayDir, subdir, partsFile), text, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
