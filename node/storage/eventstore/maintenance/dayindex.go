package maintenance

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/federation/durable"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/storage/format"
)

// dayIndex describes the backup of one day of the event store. The backup consists of this index and one encrypted file
// for each part of the day's data.
type dayIndex struct {
	Format  int              `json:"format,omitempty"` // version of the backup format; 2 if absent
	Parts   map[string]int64 `json:"parts"`            // size of each encrypted file, by part
	Rows    uint64           `json:"rows"`
	Sources []string         `json:"sources"` // IDs of the storages that the events came from; see sourcesOfDay
}

func readDayIndex(dir, storageName, day string, vault sealfile.Vault) (dayIndex, error) {
	encrypted, err := os.ReadFile(filepath.Join(dir, dayIndexFile))
	if err != nil {
		return dayIndex{}, err
	}
	return decodeDayIndex(encrypted, dir, storageName, day, vault)
}

func decodeDayIndex(encrypted []byte, dir, storageName, day string, vault sealfile.Vault) (index dayIndex, err error) {
	// The index belongs to no part, so the part name is empty.
	r, err := vault.Unseal(bytes.NewReader(encrypted), encryptionPurpose(storageName, day, ""))
	if err != nil {
		return index, err
	}
	text, err := io.ReadAll(r)
	if err == nil {
		err = json.Unmarshal(text, &index)
	}
	if index.Format > format.Current {
		err = &format.NewerError{What: "the backup in " + dir, Found: index.Format, MaxSupported: format.Current}
	}
	return index, err
}

// covers reports whether the day has only grown since the earlier index old: it has at least as many rows, and all of
// the earlier sources. A new backup may then replace the earlier one.
func (i dayIndex) covers(old dayIndex) bool {
	return i.Rows >= old.Rows &&
		!slices.ContainsFunc(old.Sources, func(s string) bool { return !slices.Contains(i.Sources, s) })
}

// sourcesOfDay returns the IDs of the storages whose events a day holds: this storage, and those of backups that were
// restored into it. Two copies of a day that have no source in common have no event in common.
func sourcesOfDay(dir, day string) ([]string, error) {
	if err := os.MkdirAll(filepath.Join(dir, sourcesDir), 0o700); err != nil {
		return nil, err
	}
	// The file "self" holds this storage's own ID, which is generated at first use.
	path := filepath.Join(dir, sourcesDir, "self")
	self, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		self = []byte(rand.Text())
		err = durable.WriteFile(path, self, 0o600)
	}
	if err != nil {
		return nil, err
	}
	others, err := os.ReadFile(filepath.Join(dir, sourcesDir, day))
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return append(strings.Fields(string(others)), string(self)), err
}

// addSources records additional sources of a day, and reports whether all of them are new to it.
func addSources(dir, day string, more []string) (disjoint bool, err error) {
	had, err := sourcesOfDay(dir, day)
	if err != nil {
		return false, err
	}
	all := slices.Concat(had, more)
	slices.Sort(all)
	disjoint = !slices.ContainsFunc(more, func(s string) bool { return slices.Contains(had, s) })
	return disjoint, durable.WriteFile(filepath.Join(dir, sourcesDir, day),
		[]byte(strings.Join(slices.Compact(all), "\n")), 0o600)
}
