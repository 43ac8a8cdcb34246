package backup

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/federation/archive"
	"fengsui/federation/durable"
	"fengsui/federation/fsm"
	"fengsui/gmcrypto"
	"fengsui/node/auth/enrol"
	"fengsui/node/storage/format"
)

// Site is the view of the running site that a backup needs.
type Site struct {
	Node, Version string
	Credentials   *enrol.Credentials
	// State writes a snapshot of the site's replicated ledger, and returns the index of its last entry. In a backup,
	// this snapshot is called the state.
	State func(w io.Writer) (index uint64, err error)
	// ListSegments lists the segments (archive files of older records) that the state currently refers to, newest
	// first. If the function is nil, there are none.
	ListSegments func() ([]archive.Digest, error)
	// SegmentSource provides the segments, from this node or another. If it is nil, the segments are only counted, and
	// the caller copies them.
	SegmentSource archive.Source
	// AddContents adds the data outside the ledger, which is stored in files called chunks. It returns metadata about
	// that data, to be stored as JSON. If the function is nil, there is no such data.
	AddContents func(*Writer) (facts any, err error)
	// ScratchDir is the directory in which the state is restored as a test, and Tables returns the tables for that
	// restore. If ScratchDir is empty, there is no trial restore.
	ScratchDir string
	Tables     func() []fsm.Spec

	previousBackupName string // name of the previous backup, if that is in another directory
}

// Result describes a backup that Take has written. State is the size of the ledger's snapshot in bytes, and Index is
// the index of its last entry.
type Result struct {
	ManifestPath     string    `json:"note"` // path of the manifest
	At               time.Time `json:"at"`
	Index            uint64    `json:"index"`
	State            int64     `json:"state_bytes"`
	Segments         int       `json:"segments"`          // total
	Copied           int       `json:"copied"`            // segments copied by this backup
	UnverifiedReason string    `json:"untried,omitempty"` // why there was no trial restore
	trialLackedSpace bool

	chunks    []string // the chunks that hold the data outside the ledger
	newChunks int      // chunks that were not there before
}

// Take writes a backup into dir, which it creates if needed. It does not copy again the data that earlier backups have
// copied.
func Take(ctx context.Context, s Site, dir string) (*Result, error) {
	// These are the site's certificates, and its secrets encrypted to the recovery key.
	keys, err := s.Credentials.Recoverable()
	if err != nil {
		return nil, err
	}
	if err := durable.EnsureDir(dir, 0o700); err != nil {
		return nil, err
	}
	unlock, err := durable.LockDir(dir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = unlock() }() // the lock is released at process exit at the latest
	if err := checkSameSite(dir, keys); err != nil {
		return nil, err
	}
	at := time.Now().UTC().Truncate(time.Second)
	// Backups are ordered by the time in their names, so that time must increase even if the clock was set back.
	// nameTime may therefore be later than at.
	nameTime, err := chooseNameTime(dir, s.previousBackupName, at)
	if err != nil {
		return nil, err
	}
	// Format is the version of the manifest's format, and Data is that of the state and segments. State is the name of
	// the state's file.
	manifest := Manifest{
		Format:  manifestFormat,
		Data:    format.Current,
		At:      at,
		Node:    s.Node,
		Version: s.Version,
		State:   nameTime.Format(nameLayout) + stateSuffix,
		Keys:    keys,
	}
	if err := s.writeState(filepath.Join(dir, manifest.State), &manifest); err != nil {
		return nil, fmt.Errorf("copying the state: %w", err)
	}
	copied, err := s.copySegments(ctx, dir, &manifest, nameTime)
	if err != nil {
		return nil, err
	}
	chunks, newChunks, err := s.writeContents(ctx, dir, &manifest)
	if err != nil {
		return nil, errors.Join(err, durable.Remove(filepath.Join(dir, manifest.State)))
	}
	path := filepath.Join(dir, nameTime.Format(nameLayout)+manifestSuffix)
	if err := s.writeManifest(path, &manifest); err != nil {
		return nil, err
	}
	result := &Result{
		ManifestPath: path,
		At:           at,
		Index:        manifest.Index,
		State:        manifest.Bytes,
		Segments:     manifest.Segments,
		Copied:       copied,
		chunks:       chunks,
		newChunks:    newChunks,
	}
	// If the trial restore has no directory or no space, keep the backup unverified. A backup matters all the more when
	// a disk is filling up.
	if err := s.prepareTrial(manifest.Bytes); err != nil {
		result.UnverifiedReason = err.Error()
		_, result.trialLackedSpace = errors.AsType[*durable.SpaceError](err)
	} else if err := s.trialRestore(ctx, path); err != nil {
		// remove the failed backup, so that it does not displace good ones
		return nil, fmt.Errorf("its trial restore failed: %w",
			errors.Join(err, durable.Remove(path), durable.Remove(stateFileOf(path))))
	}
	return result, errors.Join(removeOldBackups(dir), sweepChunks(dir, s.Credentials.Sealer))
}

// checkSameSite keeps two sites from sharing a directory, where the second would delete the first one's backups.
func checkSameSite(dir string, keys *enrol.Recoverable) error {
	names, err := listManifests(dir)
	if err != nil || len(names) == 0 {
		return err
	}
	last, err := readManifest(filepath.Join(dir, names[len(names)-1]))
	if err != nil {
		return nil // the last manifest is damaged; this backup replaces it
	}
	if last.Keys.Site != keys.Site {
		return fmt.Errorf("%s holds backups of %s: choose another directory for %s", dir, last.Keys.Site, keys.Site)
	}
	return nil
}

func (s *Site) writeState(path string, manifest *Manifest) error {
	f, err := os.OpenFile(path+".tmp", os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	h := gmcrypto.NewSM3()
	count := &byteCounter{}
	manifest.Index, err = s.State(io.MultiWriter(f, h, count))
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, durable.Remove(path+".tmp"))
	}
	manifest.Bytes, manifest.Digest = count.n, h.Sum(nil)
	return durable.Replace(path+".tmp", path)
}

type byteCounter struct{ n int64 }

func (c *byteCounter) Write(p []byte) (int, error) {
	c.n += int64(len(p))
	return len(p), nil
}

// copySegments copies the segments that the state refers to into the directory's archive. The list is read after the
// state was copied, so it includes every segment that the copied state needs.
func (s *Site) copySegments(
	ctx context.Context, dir string, manifest *Manifest, nameTime time.Time,
) (copied int, err error) {
	if s.ListSegments == nil {
		return 0, nil
	}
	segments, err := s.ListSegments()
	if err != nil {
		return 0, err
	}
	manifest.Segments = len(segments)
	if s.SegmentSource == nil {
		return 0, nil
	}
	target, err := archive.Open(archive.Config{
		Dir:    filepath.Join(dir, segmentsDir),
		Sealer: s.Credentials.Sealer,
		Source: s.SegmentSource,
	})
	if err != nil {
		return 0, fmt.Errorf("opening the backup's segments: %w", err)
	}
	for _, d := range segments {
		if !target.Has(d) {
			if err := target.Ensure(ctx, d); err != nil {
				return copied, fmt.Errorf("copying a segment (run the same command again to go on): %w", err)
			}
			copied++
		}
		// Set the segment's modification time, which tells sweepSegments that this backup needs it.
		if err := target.TouchAt(d, nameTime); err != nil {
			return copied, fmt.Errorf("going through the backup's segments: %w", err)
		}
	}
	return copied, sweepSegments(dir, target)
}

func (s *Site) writeManifest(path string, manifest *Manifest) error {
	raw, err := json.Marshal(manifest)
	if err != nil {
		return fmt.Errorf("writing the backup's manifest: %w", err)
	}
	signature, err := s.Credentials.SiteKey().Sign(manifestLabel, raw)
	if err != nil {
		return fmt.Errorf("signing the backup: %w", err)
	}
	text := string(raw) + "\n" + base64.StdEncoding.EncodeToString(signature) + "\n"
	return durable.WriteFile(path, []byte(text), 0o600)
}

// sweepSegments removes the segments that no retained backup needs. Each backup sets the modification time of its
// segments to the time in its name, so a segment that is older than the oldest retained backup is unused.
func sweepSegments(dir string, target *archive.Archive) error {
	names, savedStates, err := listRotation(dir)
	if err != nil || len(names) < maxRetainedBackups {
		return err
	}
	// The backup that is being written has no manifest yet, so one fewer of the listed backups is retained.
	oldestRetained := stateFileOf(names[len(names)-(maxRetainedBackups-1)])
	oldest, err := time.Parse(nameLayout+stateSuffix, slices.Min(append(savedStates, oldestRetained)))
	if err != nil {
		return nil // not a generated name; a user has put the file here
	}
	noneReferenced := func(archive.Digest) bool { return false } // the modification time alone decides
	_, err = target.Sweep(oldest, noneReferenced)
	return err
}

// listRotation returns the manifests that new backups replace in turn, oldest first. A manifest that somebody has given
// another name is not among them, and its state is listed in savedStates.
func listRotation(dir string) (names, savedStates []string, _ error) {
	all, err := listManifests(dir)
	for _, name := range all {
		if datedName.MatchString(name) {
			names = append(names, name)
		} else if saved, err := readManifest(filepath.Join(dir, name)); err == nil {
			savedStates = append(savedStates, saved.State)
		}
	}
	return names, savedStates, err
}

// removeOldBackups deletes the oldest backups beyond maxRetainedBackups, each manifest before its state.
func removeOldBackups(dir string) error {
	names, savedStates, err := listRotation(dir)
	if err != nil {
		return err
	}
	for len(names) > maxRetainedBackups {
		manifestPath := filepath.Join(dir, names[0])
		err := durable.Remove(manifestPath)
		if !slices.Contains(savedStates, stateFileOf(names[0])) {
			err = errors.Join(err, durable.Remove(stateFileOf(manifestPath)))
		}
		if err != nil {
			return err
		}
		names = names[1:]
	}
	return nil
}

// CopySegments copies the segments of the stored backup c into the node's archive in the directory to. It returns the
// segments that are damaged or missing; all others are intact.
func (c *Copy) CopySegments(
	ctx context.Context, to string, sealer archive.Sealer,
) (copied int, damaged []archive.Digest, err error) {
	from, err := archive.Open(archive.Config{Dir: filepath.Join(c.dir, segmentsDir), Sealer: sealer})
	if err != nil {
		return 0, nil, fmt.Errorf("opening the backup's segments: %w", err)
	}
	target, err := archive.Open(archive.Config{Dir: to, Sealer: sealer, Source: from})
	if err != nil {
		return 0, nil, err
	}
	err = from.Files(func(f archive.File) error {
		// If a parent site of an older release has stored the backup, its chunks are in the same directory as the
		// segments. They do not belong in the archive.
		if isChunk(segmentPath(filepath.Join(c.dir, segmentsDir), f.Digest.String())) {
			return nil
		}
		err := target.Ensure(ctx, f.Digest)
		switch {
		case err == nil:
			copied++
		case errors.Is(err, archive.ErrMissing), errors.Is(err, archive.ErrDamaged):
			damaged = append(damaged, f.Digest)
			return nil
		}
		return err
	})
	return copied, damaged, err
}
