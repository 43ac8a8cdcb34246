package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/federation/durable"
)

// Problems that a file can have.
const (
	Deleted    = "deleted"
	Truncated  = "cut"
	Changed    = "changed"
	Unreadable = "unreadable"
)

// The type Kind describes a group of files that are treated alike, and the field Loss.Kind normally holds the name of
// that group. The following values of Loss.Kind name no such group.
const (
	KindCopy      = "copy"      // one of two redundant copies was damaged, and is written again
	KindInventory = "inventory" // both copies of the saved inventory (the list of files) were damaged
	KindIntact    = "intact"    // the damage affected no data
)

const (
	lossesMax         = 100 // per kind; further losses are only counted
	maxDamagedFiles   = 64
	restoredRetention = 7 * 24 * time.Hour
)

// Loss describes one damaged file. It is kept until an operator acknowledges it, or for a week after the content was
// restored.
type Loss struct {
	File          string    `json:"file"`
	Kind          string    `json:"kind"`
	Problem       string    `json:"problem"`
	Found         time.Time `json:"found"`
	MovedTo       string    `json:"aside,omitempty"` // where the damaged file was moved
	Restored      time.Time `json:"refilled,omitzero"`
	NeedsRestart  bool      `json:"restart,omitempty"` // the file is in use, so the next start repairs it
	UnlistedCount int       `json:"more,omitempty"`    // further losses of this kind, beyond lossesMax
}

// Losses lists the losses, the oldest first. It never waits for the disk. The caller must not modify the list.
func (in *Inventory) Losses() []Loss {
	if in == nil || in.losses.Load() == nil {
		return nil
	}
	return *in.losses.Load()
}

// publishLosses copies the losses from in.rec, the inventory's persistent state, to where Losses can read them without
// the lock.
func (in *Inventory) publishLosses() { in.losses.Store(new(slices.Clone(in.rec.Losses))) }

// recordLoss adds a loss, replacing any earlier loss of the same file. The caller must hold mu.
func (in *Inventory) recordLoss(l Loss) {
	l.Found = time.Now()
	in.saveUrgently = true
	in.cfg.Logger.Error("a file of the data directory is damaged: see fengsui node status", "file", l.File,
		"problem", l.Problem, "aside", l.MovedTo, "refilled", !l.Restored.IsZero())
	isSameFile := func(loss Loss) bool { return loss.File == l.File }
	if i := slices.IndexFunc(in.rec.Losses, isSameFile); i >= 0 {
		l.UnlistedCount = in.rec.Losses[i].UnlistedCount
		if l.Kind == KindIntact && in.rec.Losses[i].Restored.IsZero() {
			return // keep the earlier loss, whose data is still missing
		}
	}
	in.rec.Losses = slices.DeleteFunc(in.rec.Losses, isSameFile)
	// At most lossesMax losses of a kind are listed. Beyond that, the last listed loss of the kind also stands for the
	// unlisted ones: its UnlistedCount counts them, and it no longer counts as restored if l is not restored.
	count, lastOfKind := 0, 0
	for i, listed := range in.rec.Losses {
		if listed.Kind == l.Kind {
			count++
			lastOfKind = i
		}
	}
	if count < lossesMax {
		in.rec.Losses = append(in.rec.Losses, l)
		return
	}
	in.rec.Losses[lastOfKind].UnlistedCount++
	if l.Restored.IsZero() {
		in.rec.Losses[lastOfKind].Restored = time.Time{}
	}
}

// handleDamage moves a damaged file aside as its Kind requires, and records the loss. The caller must hold mu.
func (in *Inventory) handleDamage(f finding) (err error) {
	fileKind := f.kind
	l := Loss{File: f.name, Kind: fileKind.Name, Problem: f.problem}
	switch {
	case f.dataIntact:
		l.Kind = KindIntact
	// The node is running and has the file open, so it cannot be moved. Mark its inventory entry, so that the next
	// start handles it. The entry of a deleted file is left alone, because checkMissing has already dealt with it.
	case f.checkPhase == nodeRunning && fileKind.InUse:
		l.NeedsRestart = true
		e := in.rec.Files[f.name]
		e.Problem = f.problem
		if f.problem != Deleted {
			in.rec.Files[f.name] = e
		}
	// This kind of file has its own way of being moved aside.
	case fileKind.MoveAside != nil:
		l.MovedTo, err = fileKind.MoveAside(f.name)
		if l.MovedTo != "" {
			l.MovedTo, _ = filepath.Rel(in.cfg.Dir, l.MovedTo) // cannot fail: the path is inside Dir
		}
		// MoveAside may have moved other files of the folder too. Forget those, so that they are not reported as lost.
		dir := filepath.Dir(f.name) + "/"
		maps.DeleteFunc(in.rec.Files, func(name string, _ entry) bool {
			return strings.HasPrefix(name, dir) && !in.exists(name)
		})
	// A database that is still partly useful stays in place. No copy is kept, because a hard link would change with it.
	case f.keepInPlace && fileKind.Form == Database: // nothing to move
	default:
		// keepInPlace means that the rest of the file is still useful. The file then stays, and is only hard-linked
		// into damaged/.
		l.MovedTo, err = moveAside(in.cfg.Dir, f.name, f.keepInPlace)
		if !f.keepInPlace {
			delete(in.rec.Files, f.name)
		}
	}
	// A loss counts as restored at once if no data was lost. Harmless means that files of this kind can be lost without
	// losing data.
	if err == nil && !l.NeedsRestart && (fileKind.Harmless || f.dataIntact) {
		l.Restored = time.Now()
	}
	in.recordLoss(l)
	return err
}

// moveAside moves a file to the folder damaged/ of the data directory dir. If keepInPlace is set, the file stays and is
// hard-linked there instead. It returns the new name, or "" if the file does not exist or could not be linked.
func moveAside(dir, name string, keepInPlace bool) (string, error) {
	from := filepath.Join(dir, name)
	folder := filepath.Join(dir, asideDir)
	if _, err := os.Lstat(from); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	aside := asideDir + "/" + time.Now().UTC().Format("20060102T150405.000-") + strings.ReplaceAll(name, "/", "_")
	// Create the folder, and remove any file that already has the new name.
	err := errors.Join(durable.EnsureDir(folder, 0o700), durable.Remove(filepath.Join(dir, aside)))
	// If damaged/ is full, remove its oldest file, not counting scratch files such as unfinished writes. The names
	// begin with the time, and ReadDir sorts them. A file that cannot be removed stays.
	if all, _ := os.ReadDir(folder); len(all) >= maxDamagedFiles {
		if i := slices.IndexFunc(all, func(e os.DirEntry) bool { return !IsScratch(e.Name()) }); i >= 0 {
			_ = os.Remove(filepath.Join(folder, all[i].Name()))
		}
	}
	if keepInPlace {
		if err == nil {
			err = os.Link(from, filepath.Join(dir, aside))
		}
		if err != nil {
			return "", nil // repair takes priority over keeping evidence
		}
		return aside, nil
	}
	if err == nil {
		err = durable.Move(from, filepath.Join(dir, aside))
	}
	if err != nil {
		// The disk may be full, or damaged/ may be on another volume. Rename the file in its own folder instead.
		aside = name + ".damaged"
		if err := durable.Replace(from, filepath.Join(dir, aside)); err != nil {
			return "", fmt.Errorf("put the damaged file %s aside: %w", from, err)
		}
	}
	return aside, nil
}

// Report records damage that another component has found in its own file or folder. That component has already moved
// the file or folder aside.
func (in *Inventory) Report(l Loss) {
	if in == nil {
		return
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	maps.DeleteFunc(in.rec.Files, func(name string, _ entry) bool {
		return name == l.File || strings.HasPrefix(name, l.File+"/")
	})
	if rel, err := filepath.Rel(in.cfg.Dir, l.MovedTo); err == nil && strings.HasPrefix(l.MovedTo, in.cfg.Dir) {
		l.MovedTo = rel
	}
	in.recordLoss(l)
	in.save()
}

// Quarantine moves aside a file of a known Kind that its owner cannot read, and records the loss.
func (in *Inventory) Quarantine(name string) error {
	if in == nil {
		return nil
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	defer in.save()
	return in.handleDamage(finding{name: name, problem: Unreadable, kind: in.kindOf(name)})
}

// clearRestart records that a file no longer needs a restart to be repaired. The caller must hold mu.
func (in *Inventory) clearRestart(name string) {
	for i, l := range in.rec.Losses {
		if l.File == name {
			in.rec.Losses[i].NeedsRestart = false
			in.saveUrgently = true
		}
	}
}

// MarkRestored records that the lost content has been restored.
func (in *Inventory) MarkRestored(l Loss) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if i := slices.Index(in.rec.Losses, l); i >= 0 {
		in.cfg.Logger.Info("a damaged file has been refilled", "file", l.File)
		in.rec.Losses[i].Restored = time.Now()
		in.save()
	}
}

// expireLosses forgets the losses that were restored more than restoredRetention ago.
func (in *Inventory) expireLosses() {
	count := len(in.rec.Losses)
	in.rec.Losses = slices.DeleteFunc(in.rec.Losses, func(l Loss) bool {
		return !l.Restored.IsZero() && time.Since(l.Restored) > restoredRetention
	})
	in.saveUrgently = in.saveUrgently || len(in.rec.Losses) < count
}

// ErrUnknown means that no loss is recorded for a file.
var ErrUnknown = errors.New("no loss is reported for it")

// Acknowledge removes and returns the losses of the named files, or all losses if none is named. On error nothing is
// changed.
func (in *Inventory) Acknowledge(files ...string) (removed []Loss, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	all := in.rec.Losses
	for _, name := range files {
		if !slices.ContainsFunc(all, func(l Loss) bool { return l.File == name }) {
			return nil, fmt.Errorf("%.200q: %w", name, ErrUnknown)
		}
	}
	in.rec.Losses = nil
	for _, l := range all {
		if len(files) == 0 || slices.Contains(files, l.File) {
			removed = append(removed, l)
		} else {
			in.rec.Losses = append(in.rec.Losses, l)
		}
	}
	if !in.save() {
		in.rec.Losses = all
		in.publishLosses()
		return nil, errors.New("the inventory cannot be written: is the disk full?")
	}
	return removed, nil
}
