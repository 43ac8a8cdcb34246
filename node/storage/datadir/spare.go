package datadir

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/durable"
)

// FatalError means that an Essential file, without which the node cannot start, is lost together with its spare copy.
// The spare copy of a file has the same path under SpareDir.
type FatalError struct{ Path, Problem string }

// Error names the file.
func (e *FatalError) Error() string {
	return fmt.Sprintf("%s is %s, and %s/ has no good copy of it", e.Path, e.Problem, SpareDir)
}

// isTruncatedOrZeroed reports whether b equals original with its end cut off or some bytes zeroed.
func isTruncatedOrZeroed(b, original []byte) bool {
	if len(b) > len(original) || bytes.Equal(b, original) {
		return false
	}
	for i, c := range b {
		if c != 0 && c != original[i] {
			return false
		}
	}
	return true
}

// isDamaged reports whether the content b of a file of this kind is damaged. earlier is the file's earlier content, or
// nil if that is unknown. A file that people edit is not damaged if it was cut between two lines, because that is taken
// as an edit.
func (k *Kind) isDamaged(b, earlier []byte) bool {
	if !k.isValid(b) {
		return true
	}
	// If DetectsDamage is set, isValid would have detected any truncation.
	if k.DetectsDamage || !isTruncatedOrZeroed(b, earlier) {
		return false
	}
	// b is a truncated or zeroed form of earlier. That is damage, unless people edit the file and it was cut at a line
	// boundary.
	if !k.UserEdited || !bytes.HasPrefix(earlier, b) {
		return true
	}
	firstRemoved := earlier[len(b)]
	cutAtLineBoundary := bytes.HasSuffix(b, []byte("\n")) || firstRemoved == '\r' || firstRemoved == '\n'
	return !cutAtLineBoundary
}

// existsButUnreadable reports whether reading a file failed for a reason other than its absence.
func existsButUnreadable(readErr error) bool {
	return readErr != nil && !errors.Is(readErr, fs.ErrNotExist)
}

// problemOf classifies the damage to a file, given its content b, its earlier content and the error from reading it.
func problemOf(b, earlier []byte, err error) string {
	switch {
	case err != nil:
		return Deleted
	case len(b) < len(earlier):
		return Truncated
	}
	return Changed
}

// isUnmodified reports whether a file still has the size and modification time that are recorded for it in in.rec, the
// inventory's list of files.
func (in *Inventory) isUnmodified(name string) bool {
	info, err := os.Stat(in.path(name))
	// A file that was written in the last second counts as modified: a second write in the same clock tick would not
	// change its modification time.
	return err == nil && entryOf(info).sameSizeAndTime(in.rec.Files[name]) &&
		time.Since(info.ModTime()).Abs() > time.Second
}

// syncSpare repairs a file from its copy in spare/, or the copy from the file. The caller must hold mu.
//
// sinceSave says what has happened since the inventory was saved. nodeRunning means that the node is still running.
// lastRunStopped means that it shut down cleanly, after which no file should have changed.
func (in *Inventory) syncSpare(name string, k *Kind, sinceSave runState) error {
	spareName := SpareDir + "/" + name
	if sinceSave == nodeRunning && in.isUnmodified(name) && in.isUnmodified(spareName) {
		return nil
	}
	// Skip a symbolic link, because the file is stored elsewhere.
	if info, err := os.Lstat(in.path(name)); err == nil && !info.Mode().IsRegular() {
		return nil
	}
	content, contentErr := os.ReadFile(in.path(name))
	spare, spareErr := os.ReadFile(in.path(spareName))
	if existsButUnreadable(contentErr) || existsButUnreadable(spareErr) {
		return nil // the component that uses the file reports why it cannot be read
	}
	_, fileKnown := in.rec.Files[name]
	spareEntry, spareKnown := in.rec.Files[spareName]
	spareChanged := spareKnown && crc32.ChecksumIEEE(spare) != spareEntry.Checksum
	// The spare copy is good if it is valid and matches its recorded checksum. Without a clean shutdown, the node may
	// have rewritten the copy after the checksum was recorded. A copy that differs is then still good, unless it looks
	// damaged.
	spareGood := spareErr == nil && k.isValid(spare)
	if spareGood && spareChanged {
		spareGood = sinceSave != lastRunStopped && !k.isDamaged(spare, content)
	}
	// Report a bad copy as a loss, unless there has never been a copy.
	if !spareGood && (spareKnown || spareErr == nil) {
		loss := Loss{
			File:     spareName,
			Kind:     KindCopy,
			Problem:  problemOf(spare, content, spareErr),
			Restored: time.Now(),
		}
		// Move the bad copy to damaged/. If that fails, the copy is overwritten instead.
		loss.MovedTo, _ = moveAside(in.cfg.Dir, spareName, false /* link */)
		delete(in.rec.Files, spareName)
		in.recordLoss(loss)
	}
	if !spareGood {
		spare = nil
	}
	neverExisted := !fileKnown && !spareGood
	// The node never removes a Permanent file without updating the inventory. After a clean shutdown, the inventory
	// reflects every removal.
	mayHaveBeenRemoved := !k.Permanent && sinceSave != lastRunStopped
	switch {
	// The file is intact, so bring its copy up to date.
	case contentErr == nil && !k.isDamaged(content, spare):
		spareIsStale := !spareGood || !bytes.Equal(content, spare)
		return in.updateSpare(name, k, content, spareIsStale)
	// The file is damaged or missing, but people edit it. Only Restore replaces such a file.
	case k.UserEdited:
		return nil
	// The file is missing, but either it never existed or the node may have removed it on purpose. Forget the file, and
	// remove its copy.
	case contentErr != nil && (neverExisted || mayHaveBeenRemoved):
		if fileKnown {
			in.markDirty(k) // the inventory needs saving; the kind decides how soon
		}
		delete(in.rec.Files, name)
		delete(in.rec.Files, spareName)
		return durable.Remove(in.path(spareName))
	}
	return in.restoreFromSpare(name, k, problemOf(content, spare, contentErr), spare)
}

// restoreFromSpare moves a damaged file aside and writes spare in its place. spare is nil if there is no good copy.
func (in *Inventory) restoreFromSpare(name string, k *Kind, problem string, spare []byte) (err error) {
	if spare == nil && k.Essential {
		in.cfg.Logger.Error("a file that the node needs is lost", "file", name, "problem", problem)
		return &FatalError{Path: in.path(name), Problem: problem}
	}
	loss := Loss{File: name, Kind: k.Name, Problem: problem}
	keepByLink := spare != nil // a file that will be replaced is hard-linked into damaged/ instead of moved
	loss.MovedTo, err = moveAside(in.cfg.Dir, name, keepByLink)
	if err == nil && spare != nil {
		if err = in.write(name, spare); err == nil {
			loss.Restored = time.Now()
		}
	}
	if spare == nil {
		delete(in.rec.Files, name)
	}
	in.recordLoss(loss)
	return err
}

// updateSpare records an undamaged file with content b in the inventory, and rewrites its spare copy if that is stale.
// It does nothing until MarkTrusted has set keysVerified, which means that the node's keys were read from this
// directory.
func (in *Inventory) updateSpare(name string, k *Kind, b []byte, stale bool) error {
	if !in.keysVerified {
		return nil
	}
	spareName := SpareDir + "/" + name
	if stale {
		if err := in.write(spareName, b); err != nil {
			return err
		}
		in.markDirty(k)
	}
	for _, name := range []string{name, spareName} {
		info, err := os.Stat(in.path(name))
		if err != nil {
			return err
		}
		e := entryOf(info)
		e.Checksum = crc32.ChecksumIEEE(b)
		originalChanged := stale && name != spareName
		if e.Size != int64(len(b)) || originalChanged {
			// the file may have been replaced since it was read; a zero time makes the next scan read it again
			e.Time = 0
		}
		in.rec.Files[name] = e
	}
	return nil
}

// Revert restores an Essential file from its spare copy, provided that it is the only Essential file that differs from
// its copy. It reports whether it restored the file. The caller must have found that the files are unusable and that
// the copies are good. If several files differ, the copies are out of date and Revert does nothing.
func (in *Inventory) Revert() (done bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	var names []string
	var content []byte
	for _, k := range in.cfg.Kinds {
		if !k.Essential {
			continue
		}
		for _, name := range k.Patterns {
			current, err := os.ReadFile(in.path(name))
			spare, spareErr := os.ReadFile(in.path(SpareDir + "/" + name))
			if err == nil && spareErr == nil && !bytes.Equal(current, spare) {
				names = append(names, name)
				content = spare
			}
		}
	}
	if len(names) != 1 {
		return false
	}
	defer in.save()
	return in.restoreFromSpare(names[0], in.kindOf(names[0]), Changed, content) == nil
}

// earlyLossesFile holds the losses that were found before the node locked its data directory. No Inventory exists at
// that time, so importEarlyLosses reports them later.
const earlyLossesFile = asideDir + "/.notes"

// Restore replaces a damaged UserEdited file with its spare copy. It is for use before the directory can be locked.
func Restore(dir string, k Kind, name string) error {
	spare, err := os.ReadFile(filepath.Join(dir, SpareDir, name))
	if err != nil || !k.isValid(spare) {
		return nil
	}
	path := filepath.Join(dir, name)
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return nil
	}
	content, err := os.ReadFile(path)
	// Leave the file alone if it is undamaged, or if it exists but cannot be read.
	undamaged := err == nil && !k.isDamaged(content, spare)
	if undamaged || existsButUnreadable(err) {
		return nil
	}
	loss := Loss{File: name, Kind: k.Name, Problem: problemOf(content, spare, err), Restored: time.Now()}
	loss.MovedTo, err = moveAside(dir, name, true /* link */)
	if err != nil {
		return err
	}
	return errors.Join(durable.WriteFile(path, spare, 0o600), appendEarlyLoss(dir, loss))
}

// Discard moves a file aside before the directory can be locked. The next Inspect reports the loss.
func Discard(dir, kind, name, problem string) error {
	aside, err := moveAside(dir, name, false /* link */)
	return errors.Join(err, appendEarlyLoss(dir, Loss{File: name, Kind: kind, Problem: problem, MovedTo: aside}))
}

// Verify compares a file that should never change with the saved inventory. It can be used before the directory is
// locked. It returns the problem, or "" if none is found.
func Verify(dir, name string) string {
	info, err := os.Stat(filepath.Join(dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return Deleted
	}
	saved, _ := readRecord(dir)
	if err != nil || saved == nil {
		return ""
	}
	recorded, current := saved.Files[name], entryOf(info)
	switch {
	case current.Size < recorded.Size:
		return Truncated
	// The file is unchanged, so return the problem, if any, that was found while it was in use.
	case current.sameSizeAndTime(recorded):
		return recorded.Problem
	case current.Size == recorded.Size && recorded.HasChecksum:
		got, err := checksumFile(context.Background(), filepath.Join(dir, name), current, false /* countZeros */)
		if err == nil && got.Checksum != recorded.Checksum {
			return Changed
		}
	}
	return ""
}

func readEarlyLosses(dir string) (list []Loss) {
	if b, err := os.ReadFile(filepath.Join(dir, earlyLossesFile)); err != nil || json.Unmarshal(b, &list) != nil {
		return nil
	}
	return list
}

func appendEarlyLoss(dir string, l Loss) error {
	b, err := json.Marshal(append(readEarlyLosses(dir), l))
	if err := errors.Join(err, durable.EnsureDir(filepath.Join(dir, asideDir), 0o700)); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, earlyLossesFile), b, 0o600)
}

func (in *Inventory) importEarlyLosses() {
	list := readEarlyLosses(in.cfg.Dir)
	for _, l := range list {
		delete(in.rec.Files, l.File)
		in.recordLoss(l)
	}
	if len(list) > 0 && in.save() {
		_ = durable.Remove(in.path(earlyLossesFile)) // on error the losses are reported again
	}
}
