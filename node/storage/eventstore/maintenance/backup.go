package maintenance

import (
	"archive/tar"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/federation/durable"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/storage/format"
)

// File names in a backup.
const (
	encryptedSuffix = ".sealed"
	dayIndexFile    = "day" + encryptedSuffix
)

// CopySummary summarizes a backup or a restore. The engine stores each day of events as a set of immutable directories,
// called parts.
type CopySummary struct {
	Days           int   `json:"days"`
	Parts          int   `json:"parts"` // parts copied by this run
	AlreadyPresent int   `json:"had"`   // parts that were already present
	Bytes          int64 `json:"bytes"` // size of the copied parts
	// Skipped lists the days that were not fully restored, because the store may already have the events.
	Skipped []string `json:"skipped,omitempty"`
	// Archived lists earlier backups of days that were kept under another name, because they may hold events that the
	// store no longer has.
	Archived []string `json:"kept,omitempty"`
	Damaged  []string `json:"damaged,omitempty"` // damaged items in the backup, each with the reason
}

// Backup copies the days of the storage in storageDir to backupDir, encrypted. A storage is the data directory of one
// database engine. engine is nil if that engine is not running.
//
// storageName identifies the storage. The files of one storage cannot be decrypted as those of another.
func Backup(
	ctx context.Context, storageDir, backupDir, storageName string, engine Engine, vault sealfile.Vault,
) (out CopySummary, err error) {
	days, err := Days(storageDir)
	for _, day := range days {
		if err = ctx.Err(); err == nil {
			err = backupDay(ctx, storageDir, backupDir, storageName, day, engine, vault, &out)
		}
		if err != nil {
			return out, fmt.Errorf("copy the events of %s: %w", day, err)
		}
		out.Days++
	}
	return out, err
}

// backupDay updates the backup of one day, and adds the result to out. The backup consists of one encrypted file for
// each part, and an index. The index records the day's number of rows, and maps each part's name to the size of its
// file.
func backupDay(
	ctx context.Context, storageDir, backupDir, storageName, day string, engine Engine, vault sealfile.Vault, out *CopySummary,
) (err error) {
	partsDir := dayPath(storageDir, day)
	dayBackupDir := filepath.Join(backupDir, day)
	if engine != nil {
		partsDir, err = engine.Snapshot(ctx, day)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, engine.DeleteSnapshot(context.WithoutCancel(ctx), partsDir)) }()
	}
	newIndex, err := newDayIndex(storageDir, partsDir, day)
	if err != nil {
		return err
	}
	oldIndex, err := readDayIndex(dayBackupDir, storageName, day, vault)
	// Leave the old backup alone if a newer release of the program wrote it.
	if _, newer := errors.AsType[*format.NewerError](err); newer {
		return err
	}
	// The new index covers the old one if the day has only grown since: it has at least as many rows, and still has the
	// events that were restored into it from other storages. An old backup that is unreadable or not covered is kept
	// under another name, because it may be the only copy of events that the store has lost.
	hasOldBackup := !errors.Is(err, fs.ErrNotExist)
	supersedesOld := err == nil && newIndex.covers(oldIndex)
	if hasOldBackup && !supersedesOld {
		archivedName := day + "." + strconv.FormatInt(time.Now().UnixNano(), 10)
		if err := durable.Move(dayBackupDir, filepath.Join(backupDir, archivedName)); err != nil {
			return err
		}
		out.Archived = append(out.Archived, archivedName)
	}
	if err := os.MkdirAll(dayBackupDir, 0o700); err != nil {
		return err
	}
	wantedFiles := []string{dayIndexFile}
	for partName := range newIndex.Parts {
		file := strings.ReplaceAll(partName, "/", "-") + encryptedSuffix
		wantedFiles = append(wantedFiles, file)
		// Skip a part whose file already exists, unless the old index records a different size for it. recordedSize is
		// 0 if the old index does not list the part. An existing file can be trusted, because parts are immutable and a
		// file gets its final name only when it is complete.
		info, statErr := os.Stat(filepath.Join(dayBackupDir, file))
		recordedSize := oldIndex.Parts[partName]
		if statErr == nil && (recordedSize == 0 || recordedSize == info.Size()) {
			newIndex.Parts[partName] = info.Size()
			out.AlreadyPresent++
			continue
		}
		newIndex.Parts[partName], err = writeEncrypted(filepath.Join(dayBackupDir, file), vault,
			encryptionPurpose(storageName, day, partName),
			func(w io.Writer) error { return packPart(w, filepath.Join(partsDir, partName)) })
		if err != nil {
			return err
		}
		out.Parts++
		out.Bytes += newIndex.Parts[partName]
	}
	text, err := json.Marshal(newIndex)
	if err == nil {
		_, err = writeEncrypted(filepath.Join(dayBackupDir, dayIndexFile), vault,
			encryptionPurpose(storageName, day, ""),
			func(w io.Writer) error {
				_, err := w.Write(text)
				return err
			})
	}
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(dayBackupDir)
	// Remove the files of parts that no longer exist, because the engine has merged them since the last backup.
	for _, e := range entries {
		if !slices.Contains(wantedFiles, e.Name()) {
			err = errors.Join(err, os.Remove(filepath.Join(dayBackupDir, e.Name())))
		}
	}
	return err
}

// newDayIndex returns the backup index of the day whose parts are in partsDir. The file sizes are 0 until backupDay
// fills them in.
func newDayIndex(storageDir, partsDir, day string) (dayIndex, error) {
	index := dayIndex{Format: format.Current, Parts: map[string]int64{}}
	list, err := listParts(partsDir)
	if err != nil {
		return index, err
	}
	for _, p := range list {
		index.Parts[p] = 0
		// If a part's metadata is unreadable, its rows are left out of the total, as if they had been lost.
		if meta, err := readMetadata(filepath.Join(partsDir, p)); err == nil {
			index.Rows += meta.RowsCount
		}
	}
	// Sources lists the storages from which the day's events came: this one, and any whose backups were restored into
	// it.
	index.Sources, err = sourcesOfDay(storageDir, day)
	return index, err
}

// encryptionPurpose returns the string that binds an encrypted file to its storage, day and part. part is empty for the
// day's index.
func encryptionPurpose(storageName, day, part string) string {
	return "event store " + storageName + " " + day + " " + part
}

// writeEncrypted writes an encrypted file atomically.
func writeEncrypted(
	path string, vault sealfile.Vault, purpose string, fill func(io.Writer) error,
) (size int64, err error) {
	f, err := os.OpenFile(path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return 0, err
	}
	w, err := vault.Create(f, purpose)
	if err == nil {
		err = errors.Join(fill(w), w.Close(), f.Sync())
	}
	if info, statErr := f.Stat(); statErr == nil {
		size = info.Size()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return 0, errors.Join(err, os.Remove(path+".new"))
	}
	return size, durable.Replace(path+".new", path)
}

// packPart writes the files of a part to w as a tar archive.
func packPart(w io.Writer, partDir string) error {
	names, err := listFiles(partDir)
	if err != nil {
		return err
	}
	out := tar.NewWriter(w)
	for _, fileName := range names {
		if err := packFile(out, filepath.Join(partDir, fileName), fileName); err != nil {
			return err
		}
	}
	return out.Close()
}

func packFile(out *tar.Writer, path, fileName string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err == nil {
		err = out.WriteHeader(&tar.Header{Name: fileName, Mode: 0o600, Size: info.Size(), Typeflag: tar.TypeReg})
	}
	if err == nil {
		_, err = io.Copy(out, f)
	}
	return err
}
