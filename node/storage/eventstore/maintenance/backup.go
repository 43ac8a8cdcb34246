package maintenance

import (
	"archive/tar"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/gmcrypto/sealfile"
	"fengsui/node/storage/format"
)

// File names in a backup.
const (
	encryptedSuffix = ".sealed"
	dayIndexFile    = "day" + encryptedSuffix
)

// fileOverheadBytes is the most that a destination charges for a file beyond its size.
const fileOverheadBytes = 64 << 10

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
) (CopySummary, error) {
	return BackupTo(ctx, storageDir, Directory{Root: backupDir}, "", storageName, engine, vault)
}

// BackupTo is like [Backup], but writes to the directory backupDir of any destination. It copies the newest day first,
// and stops with [ErrNoSpace] before a day that does not fit.
func BackupTo(
	ctx context.Context, storageDir string, to Destination, backupDir, storageName string, engine Engine,
	vault sealfile.Vault,
) (CopySummary, error) {
	c := copier{storageDir: storageDir, storageName: storageName, to: to, engine: engine, vault: vault}
	days, err := Days(storageDir)
	for _, day := range slices.Backward(days) {
		if err = ctx.Err(); err == nil {
			err = c.backupDay(ctx, day, filepath.Join(backupDir, day))
		}
		if err != nil {
			return c.out, fmt.Errorf("copy the events of %s: %w", day, err)
		}
		c.out.Days++
	}
	return c.out, err
}

// copier holds the arguments and the result of one backup.
type copier struct {
	storageDir, storageName string
	to                      Destination
	engine                  Engine
	vault                   sealfile.Vault
	out                     CopySummary
}

// backupDay updates the backup of one day in dayBackupDir. The backup consists of one encrypted file for each part, and
// an index. The index records the day's number of rows, and maps each part's name to the size of its file.
func (c *copier) backupDay(ctx context.Context, day, dayBackupDir string) (err error) {
	partsDir := dayPath(c.storageDir, day)
	if c.engine != nil {
		partsDir, err = c.engine.Snapshot(ctx, day)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, c.engine.DeleteSnapshot(context.WithoutCancel(ctx), partsDir)) }()
	}
	newIndex, err := newDayIndex(c.storageDir, partsDir, day)
	if err != nil {
		return err
	}
	oldIndex, stored, err := c.openOldBackup(day, dayBackupDir, newIndex)
	if err != nil {
		return err
	}
	wantedFiles := []string{dayIndexFile}
	var missing []string
	for partName := range newIndex.Parts {
		wantedFiles = append(wantedFiles, partFile(partName))
		// Skip a part whose file already exists, unless the old index records a different size for it. recordedSize is
		// 0 if the old index does not list the part. An existing file can be trusted, because parts are immutable and a
		// file gets its final name only when it is complete.
		size, exists := stored[partFile(partName)]
		recordedSize := oldIndex.Parts[partName]
		if exists && (recordedSize == 0 || recordedSize == size) {
			newIndex.Parts[partName] = size
			c.out.AlreadyPresent++
		} else {
			missing = append(missing, partName)
		}
	}
	if len(missing) > 0 || !reflect.DeepEqual(newIndex, oldIndex) {
		if err := c.writeDay(ctx, day, dayBackupDir, partsDir, missing, newIndex); err != nil {
			return err
		}
	}
	// Remove the files of parts that no longer exist, because the engine has merged them since the last backup.
	for name := range stored {
		if !slices.Contains(wantedFiles, name) {
			err = errors.Join(err, c.to.Remove(filepath.Join(dayBackupDir, name)))
		}
	}
	return err
}

// openOldBackup returns the index and the file sizes of the earlier backup of a day. Both are empty if there is none
// that newIndex may replace.
func (c *copier) openOldBackup(day, dayBackupDir string, newIndex dayIndex) (dayIndex, map[string]int64, error) {
	stored, err := c.to.List(dayBackupDir)
	if _, hasIndex := stored[dayIndexFile]; !hasIndex {
		return dayIndex{}, stored, err
	}
	encrypted, err := c.to.Read(filepath.Join(dayBackupDir, dayIndexFile))
	if err != nil {
		return dayIndex{}, nil, err
	}
	oldIndex, err := decodeDayIndex(encrypted, dayBackupDir, c.storageName, day, c.vault)
	// Leave the old backup alone if a newer release of the program wrote it.
	if _, newer := errors.AsType[*format.NewerError](err); newer {
		return dayIndex{}, nil, err
	}
	// The new index covers the old one if the day has only grown since: it has at least as many rows, and still has the
	// events that were restored into it from other storages. An old backup that is damaged or not covered is kept under
	// another name, because it may be the only copy of events that the store has lost.
	if err == nil && newIndex.covers(oldIndex) {
		return oldIndex, stored, nil
	}
	suffix := "." + strconv.FormatInt(time.Now().UnixNano(), 10)
	if err := c.to.Move(dayBackupDir, dayBackupDir+suffix); err != nil {
		return dayIndex{}, nil, err
	}
	c.out.Archived = append(c.out.Archived, day+suffix)
	return dayIndex{}, nil, nil
}

// writeDay writes the missing parts of a day, and then its index. It writes nothing unless all of that fits.
func (c *copier) writeDay(ctx context.Context, day, dayBackupDir, partsDir string, missing []string, index dayIndex) error {
	needed := int64(fileOverheadBytes)
	for _, partName := range missing {
		sizes, err := Directory{Root: partsDir}.List(partName)
		if err != nil {
			return err
		}
		needed += fileOverheadBytes
		for _, size := range sizes {
			needed += size + size/100 + 1024 // encryption and tar add less than this
		}
	}
	space, err := c.to.FreeSpace()
	if err != nil {
		return err
	}
	if space < needed {
		return fmt.Errorf("%w: %d MiB more are needed", ErrNoSpace, (needed-space-1)>>20+1)
	}
	for _, partName := range missing {
		size, err := c.writeEncrypted(filepath.Join(dayBackupDir, partFile(partName)), day, partName,
			func(w io.Writer) error { return packPart(ctx, w, filepath.Join(partsDir, partName)) })
		if err != nil {
			return err
		}
		index.Parts[partName] = size
		c.out.Parts++
		c.out.Bytes += size
	}
	_, err = c.writeEncrypted(filepath.Join(dayBackupDir, dayIndexFile), day, "",
		func(w io.Writer) error { return json.NewEncoder(w).Encode(index) })
	return err
}

func partFile(partName string) string {
	return strings.ReplaceAll(partName, "/", "-") + encryptedSuffix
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

// writeEncrypted writes the encrypted file of a part, or of the day's index if part is empty.
func (c *copier) writeEncrypted(path, day, part string, fill func(io.Writer) error) (size int64, err error) {
	return c.to.Write(path, func(file io.Writer) error {
		w, err := c.vault.Create(file, encryptionPurpose(c.storageName, day, part))
		if err != nil {
			return err
		}
		return errors.Join(fill(w), w.Close())
	})
}

// packPart writes the files of a part to w as a tar archive.
func packPart(ctx context.Context, w io.Writer, partDir string) error {
	names, err := listFiles(partDir)
	if err != nil {
		return err
	}
	out := tar.NewWriter(w)
	for _, fileName := range names {
		if err := ctx.Err(); err != nil {
			return err
		}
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
