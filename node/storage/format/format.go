// Package format defines the version number of the layout of data directories, backups and exports, and rejects those
// written by a newer release.
//
// Format 1 is the data directory of the first release. Format 2 has the hash-chained journal. The number changes only
// when an earlier release could not read the new layout.
package format

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"fengsui/federation/durable"
)

// Current is the format that this program writes.
const Current = 2

// File is the name of the file that holds the number in a data directory.
const File = "format"

// NewerError means that data was written by a newer release.
type NewerError struct {
	What                string // e.g. "the data directory /var/lib/fengsui"
	Found, MaxSupported int
}

// Error describes the mismatch and how to resolve it.
func (e *NewerError) Error() string {
	return fmt.Sprintf("%s was written by a newer release: it has format %d, this version reads %d and older. Nothing was changed: install the newer release",
		e.What, e.Found, e.MaxSupported)
}

// Of returns the format that a data directory declares, 0 if it declares none. A newer one is a *NewerError. It writes
// nothing.
func Of(dir string) (int, error) {
	path := filepath.Join(dir, File)
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, checkMemberFile(dir)
	}
	if err != nil {
		return 0, fmt.Errorf("read the format of the data directory: %w", err)
	}
	n, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(string(b), "\ufeff")))
	switch {
	case err != nil || n < 1:
		return 0, fmt.Errorf("%s should hold the format of the data directory as a number, and holds %.40q: restore the file, or run the release that wrote it",
			path, b)
	case n > Current:
		return n, &NewerError{"the data directory " + dir, n, Current}
	}
	return n, checkMemberFile(dir)
}

// checkMemberFile rejects a membership file written by a newer release. That file's own format number is 1 in formats 1
// and 2. Other errors are left to the code that uses the file.
func checkMemberFile(dir string) error {
	path := filepath.Join(dir, "member.json")
	var m struct {
		Format int `json:"format"`
	}
	if b, err := os.ReadFile(path); err == nil && json.Unmarshal(b, &m) == nil && m.Format > 1 {
		return &NewerError{path, m.Format, 1}
	}
	return nil
}

// Check refuses a data directory of a newer release. It writes nothing.
func Check(dir string) error {
	_, err := Of(dir)
	return err
}

// Mark records that a data directory has the current format. It leaves an up-to-date file alone, because a file
// rewritten by root would be unreadable to the node's user.
func Mark(dir string) error {
	if n, err := Of(dir); err == nil && n == Current {
		return nil
	}
	return durable.WriteFile(filepath.Join(dir, File), []byte(strconv.Itoa(Current)+"\n"), 0o600)
}
