package maintenance

import (
	"archive/tar"
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"fengsui/federation/durable"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/storage/format"
)

// Restore copies the days of events that the storage at storageDir lacks from the backup in backupDir. The events of a
// day are stored in parts, which are immutable directories written by the storage engine. If no engine is running
// (engine is nil), Restore also adds the missing events to existing days. To compare those, it starts engines on
// copies, with engineCommand.
//
// Damaged items in the backup are reported, and do not prevent the rest from being restored.
func Restore(
	ctx context.Context, backupDir, storageDir, storageName string, engine Engine, engineCommand []string,
	vault sealfile.Vault,
) (summary CopySummary, err error) {
	entries, err := os.ReadDir(backupDir)
	if err != nil {
		return summary, fmt.Errorf("read the backup: %w", err)
	}
	for _, e := range entries {
		// Each directory of the backup is named after its day. If Backup has also kept an earlier backup of that day,
		// its name is day.timestamp.
		day, _, _ := strings.Cut(e.Name(), ".")
		index, err := readDayIndex(filepath.Join(backupDir, e.Name()), storageName, day, vault)
		isIndexMissing := errors.Is(err, fs.ErrNotExist)
		if _, parseErr := time.Parse(dayLayout, day); !e.IsDir() || (isIndexMissing && parseErr != nil) {
			continue // not a day
		}
		if isIndexMissing {
			err = errors.New("its list of parts is missing, or the backup was interrupted")
		}
		// A backup in the format of a newer release is not damaged, but this release cannot restore it.
		if _, newer := errors.AsType[*format.NewerError](err); newer {
			return summary, err
		}
		if err != nil {
			summary.Damaged = append(summary.Damaged, fmt.Sprintf("%s: %v", e.Name(), err))
			continue
		}
		// A running engine cannot gain parts for an existing day. The day would have to be detached, and the engine
		// drops events for a detached day.
		if _, err := os.Stat(dayPath(storageDir, day)); err == nil && engine != nil {
			summary.Skipped = append(summary.Skipped, day)
			continue
		}
		stagingDir := filepath.Join(storageDir, "restored", day)
		disjoint := false
		if err = ctx.Err(); err == nil {
			err = unpackDay(filepath.Join(backupDir, e.Name()), stagingDir, storageName, day, index, vault, &summary)
		}
		if err == nil {
			// A day's sources are the storages that its events came from. Add the backup's sources to those of the
			// stored day. disjoint is true if the stored day had none of them, so that it shares no event with the
			// backup.
			disjoint, err = addSources(storageDir, day, index.Sources)
		}
		if err == nil && !disjoint {
			err = dropStoredEvents(ctx, stagingDir, dayPath(storageDir, day), engineCommand)
		}
		if err == nil {
			err = mergeDay(stagingDir, dayPath(storageDir, day), &summary)
		}
		if err == nil && engine != nil {
			err = engine.Attach(ctx, day)
		}
		if err != nil {
			// The unpacked parts may be what has filled the disk.
			err = errors.Join(err, os.RemoveAll(stagingDir))
			return summary, fmt.Errorf("restore the events of %s: %w", day, err)
		}
	}
	return summary, nil
}

// mergeDay moves an unpacked day into the store. The store may already have that day, for example if the node was
// rebuilt on the day of a disk failure. The two must have no event in common.
func mergeDay(stagingDir, dayDir string, summary *CopySummary) error {
	candidates, err := listParts(stagingDir)
	if err != nil {
		return err
	}
	if _, err := os.Stat(dayDir); errors.Is(err, fs.ErrNotExist) {
		summary.Days = summary.Days + 1
		summary.Parts = summary.Parts + len(candidates)
		if err := os.MkdirAll(filepath.Dir(dayDir), 0o700); err != nil {
			return err
		}
		return durable.Move(stagingDir, dayDir)
	}
	existingParts, err := listParts(dayDir)
	if err != nil {
		return err
	}
	added := slices.DeleteFunc(candidates, func(p string) bool { return slices.Contains(existingParts, p) })
	// A part holds either events or an index of log streams. Index parts are added only if at least one part with
	// events is added too.
	if slices.ContainsFunc(added, holdsEvents) {
		for _, p := range added {
			if err := errors.Join(os.RemoveAll(filepath.Join(dayDir, p)),
				durable.Move(filepath.Join(stagingDir, p), filepath.Join(dayDir, p))); err != nil {
				return err
			}
		}
		if err := writeParts(dayDir, append(existingParts, added...)); err != nil {
			return err
		}
		summary.Days = summary.Days + 1
		summary.Parts = summary.Parts + len(added)
	}
	return os.RemoveAll(stagingDir)
}

// overlaps reports whether any of the day's existing parts may hold the same events as part. That is so if their time
// ranges overlap, or if either range cannot be read.
func overlaps(part, dayDir string, existingParts []string) bool {
	a, err := readMetadata(part)
	if err != nil {
		return true
	}
	return slices.ContainsFunc(existingParts, func(p string) bool {
		b, err := readMetadata(filepath.Join(dayDir, p))
		if !holdsEvents(p) {
			return false
		}
		if err != nil {
			return true
		}
		return a.MinTimestamp <= b.MaxTimestamp && b.MinTimestamp <= a.MaxTimestamp
	})
}

// unpackDay decrypts the parts of a day into stagingDir. It leaves out damaged parts and reports them in summary.
func unpackDay(
	dayBackupDir, stagingDir, storageName, day string, index dayIndex, vault sealfile.Vault, summary *CopySummary,
) error {
	if err := os.RemoveAll(stagingDir); err != nil {
		return err
	}
	var intact []string
	for _, partPath := range slices.Sorted(maps.Keys(index.Parts)) {
		partDir, part, ok := strings.Cut(partPath, "/")
		if !ok || !slices.Contains(partDirs(), partDir) || part != filepath.Base(part) {
			return fmt.Errorf("%q is not a part", partPath)
		}
		size, err := unpackPart(filepath.Join(dayBackupDir, partDir+"-"+part+encryptedSuffix),
			filepath.Join(stagingDir, partPath),
			vault, encryptionPurpose(storageName, day, partPath))
		if err == nil {
			intact = append(intact, partPath)
			summary.Bytes = summary.Bytes + size
			continue
		}
		// A full disk or a failed removal is a local failure, not damage in the backup.
		removeErr := os.RemoveAll(filepath.Join(stagingDir, partPath))
		if removeErr != nil || errors.Is(err, syscall.ENOSPC) {
			return errors.Join(err, removeErr)
		}
		summary.Damaged = append(summary.Damaged, fmt.Sprintf("%s %s: %v", day, partPath, err))
	}
	return writeParts(stagingDir, intact)
}

// unpackPart extracts the encrypted tar archive at path into destDir, and returns the total size of its files. purpose
// must be the string with which the archive was encrypted. It binds the archive to its storage, day and part.
func unpackPart(path, destDir string, vault sealfile.Vault, purpose string) (size int64, err error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	r, err := vault.Unseal(bufio.NewReaderSize(f, 256<<10), purpose)
	if err == nil {
		err = os.MkdirAll(destDir, 0o700)
	}
	if err != nil {
		return 0, err
	}
	archive := tar.NewReader(r)
	for {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return size, durable.SyncDir(destDir)
		}
		if err != nil {
			return size, err
		}
		if h.Name != filepath.Base(h.Name) {
			return size, fmt.Errorf("%q is not a file of a part", h.Name)
		}
		file, err := os.OpenFile(filepath.Join(destDir, h.Name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return size, err
		}
		n, err := io.Copy(file, archive)
		if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
			return size, err
		}
		size += n
	}
}
