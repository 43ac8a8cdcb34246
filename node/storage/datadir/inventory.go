package datadir

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/durable"
)

// These limits bound the bytes read for checksums, so that startup and shutdown times do not grow with the stores.
// Files beyond the limits are compared by size, and checksummed later.
const (
	startReadBytes  = 128 << 20
	stopReadBytes   = 256 << 20
	scanReadBytes   = 64 << 20 // per minute
	recheckInterval = 7 * 24 * time.Hour

	// The record is the list of the directory's files, with their sizes and checksums, as saved on disk. Bulk files are
	// those that are numerous or change often; their kinds have CheckedRarely set.
	//
	// Once the record lists smallRecordFiles files or more, changes that affect only Bulk files are saved only every
	// bulkSaveInterval.
	smallRecordFiles = 2000
	bulkSaveInterval = 10 * time.Minute // see smallRecordFiles
)

// runState says how the node's last run ended, or that the node is running. It determines how strictly the files are
// compared with the record.
type runState int

const (
	lastRunUnknown runState = iota // another program, such as an earlier release, ran here, or nothing is known
	lastRunCrashed                 // this release was killed
	lastRunStopped                 // this release shut down cleanly, so every difference is damage
	nodeRunning                    // the node is running now
)

// Config configures an Inventory. All fields are required.
type Config struct {
	Dir        string
	Kinds      []Kind
	Starts     func() uint64 // returns how often any release has started here
	IsReplaced func() bool   // reports whether another program left a different node or an earlier format here
	Logger     *slog.Logger
}

// Inventory tracks the files of one locked data directory, in order to detect damage to them. Each damaged or missing
// file is reported as a Loss. The methods that report or remove files also work on a nil Inventory.
type Inventory struct {
	cfg          Config
	unlock       func() error
	lockContent  string // content of the lock file before it was locked
	stateAtStart runState
	// keysVerified is set by MarkTrusted, once the node's keys have been read from this directory.
	keysVerified bool
	losses       atomic.Pointer[[]Loss]

	mu  sync.Mutex
	rec *record
	// saveUrgently means that the record has changes that the next Scan must save. hasUnsavedChanges covers changes to
	// Bulk files, whose saving may be put off.
	saveUrgently, hasUnsavedChanges bool
	saveFailed                      bool
	savedAt                         time.Time
}

// Lock locks the directory and changes nothing else.
func Lock(cfg Config) (*Inventory, error) {
	// if unreadable, nothing is assumed about the last run
	lockContent, _ := os.ReadFile(filepath.Join(cfg.Dir, lockFile))
	unlock, err := durable.LockDir(cfg.Dir)
	if err != nil {
		return nil, err
	}
	return &Inventory{
		cfg:         cfg,
		unlock:      unlock,
		lockContent: strings.TrimSpace(string(lockContent)),
		rec:         &record{Files: map[string]entry{}},
	}, nil
}

// Inspect compares the directory with the record, and must be called before any file is opened. It moves damaged files
// aside and restores those that have a spare copy. The error is a *FatalError, or reports that a damaged file could not
// be moved.
func (in *Inventory) Inspect() error {
	in.mu.Lock()
	defer in.mu.Unlock()
	if err := in.load(); err != nil {
		return err
	}
	// Add the losses that were found before the directory was locked.
	in.importEarlyLosses()
	var found []finding
	var errs []error
	budget := int64(startReadBytes)
	for _, name := range in.fileNames(true /* includeBulk */) {
		if k := in.kindOf(name); k.Form == Copied {
			// A file of the form Copied is small, and has a second copy in the folder spare/. syncSpare checks the file
			// against that copy.
			errs = append(errs, in.syncSpare(name, k, in.stateAtStart))
		} else if f := in.checkFile(context.Background(), name, k, in.stateAtStart, &budget); f.problem != "" {
			found = append(found, f)
		}
	}
	for _, f := range found { // only after all checks, because handling one may move a whole folder
		errs = append(errs, in.handleDamage(f))
	}
	in.publishLosses()
	// Save urgent changes now. However, if no record has ever been written, create one only if there are losses to
	// keep. The record's Number counts its writes.
	if in.saveUrgently && (len(in.rec.Losses) > 0 || in.rec.Number > 0) {
		in.save()
	}
	for _, err := range errs {
		if err != nil {
			return err // the first error only; the log has all of them
		}
	}
	return nil
}

// load reads the record, determines how the last run ended, and reports any damage to the record itself.
func (in *Inventory) load() error {
	rec, problems := readRecord(in.cfg.Dir)
	if rec != nil {
		in.rec = rec
		switch {
		// A clean shutdown leaves the record's token in the lock file. A crash leaves the process ID there instead.
		//
		// rec.Starts is the directory's count of starts at the time when the recorded run began. If the count has grown
		// by more than one since then, another release may have run after the crash, so the state remains
		// lastRunUnknown.
		case rec.ShutdownToken != "" && rec.ShutdownToken == in.lockContent:
			in.stateAtStart = lastRunStopped
		case rec.ShutdownToken == "" && in.lockContent == strconv.Itoa(rec.PID) && in.cfg.Starts() <= rec.Starts+1:
			in.stateAtStart = lastRunCrashed
		}
	}
	// Another program has replaced the node in this directory. The record and the spare copies describe the old one, so
	// discard them.
	if in.stateAtStart == lastRunUnknown && in.cfg.IsReplaced() {
		in.rec = &record{Files: map[string]entry{}}
		return errors.Join(durable.Remove(in.path(RecordFile)), os.RemoveAll(in.path(SpareDir)))
	}
	// A loss with NeedsRestart was waiting for the next start to be repaired. This is that start, so clear the flag.
	for i := range in.rec.Losses {
		in.rec.Losses[i].NeedsRestart = false
	}
	spares, _ := os.ReadDir(in.path(SpareDir)) // an unreadable folder counts as empty
	// Decide whether both copies of the record should exist. A surviving copy says so itself. Without one, a shutdown
	// token or any spare copy proves that a record was written, because both are written only after the record.
	// IsScratch recognizes files that are not tracked, such as unfinished writes.
	hadRecord := strings.HasPrefix(in.lockContent, tokenPrefix) ||
		slices.ContainsFunc(spares, func(e os.DirEntry) bool { return !IsScratch(e.Name()) })
	copiesExpected := hadRecord
	if rec != nil {
		copiesExpected = rec.BothCopiesWritten
	}
	// The record is stored in two copies. problems[i] says what is wrong with copy i, and is empty if that copy is
	// intact.
	for i, name := range recordFiles() {
		switch {
		// Report nothing if the copy is intact, or if it is missing but may never have been written.
		case problems[i] == "", problems[i] == Deleted && !copiesExpected:
		case rec != nil:
			// The other copy survived, so the loss counts as repaired.
			in.recordLoss(Loss{File: name, Kind: KindCopy, Problem: problems[i], Restored: time.Now()})
		default:
			// Neither copy is usable, so the record itself is lost.
			in.recordLoss(Loss{File: name, Kind: KindInventory, Problem: problems[i]})
		}
	}
	return nil
}

// fileNames lists the files to check, sorted and without duplicates: those that exist, those in the record, and those
// that the node cannot start without (Essential). A recorded spare copy is listed under the name of its original.
func (in *Inventory) fileNames(includeBulk bool) []string {
	names := in.listFiles(includeBulk)
	for name, e := range in.rec.Files {
		if e.Bulk && !includeBulk {
			continue
		}
		name = strings.TrimPrefix(name, SpareDir+"/")
		if k := in.kindOf(name); k != nil && (includeBulk || !k.CheckedRarely) {
			names = append(names, name)
		}
	}
	for _, k := range in.cfg.Kinds {
		if k.Essential {
			// The patterns of an essential kind are used as plain file names.
			names = append(names, k.Patterns...)
		}
	}
	slices.Sort(names)
	return in.limitWatched(slices.Compact(names))
}

// limitWatched enforces Kind.MaxFiles. Of each kind it keeps the last files by name, and removes the others from names
// and from the record. It deletes no files.
func (in *Inventory) limitWatched(names []string) []string {
	counts := map[*Kind]int{}
	for i, name := range slices.Backward(names) {
		if k := in.kindOf(name); k.MaxFiles > 0 {
			counts[k]++
			if counts[k] > k.MaxFiles {
				delete(in.rec.Files, name)
				names[i] = ""
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// MarkTrusted declares that the node's keys have been read from this directory. From then on files are copied to
// spare/, and Close records them.
func (in *Inventory) MarkTrusted() { in.keysVerified = true }

// Begin records the state of the directory after the node has opened it, and marks the node as running.
func (in *Inventory) Begin() {
	in.mu.Lock()
	defer in.mu.Unlock()
	maps.DeleteFunc(in.rec.Files, func(name string, _ entry) bool { // true drops the file from the record
		// Drop the files of unknown kinds, and the files that were removed while the node was being opened. Entries for
		// Bulk and Copied files are always kept.
		k := in.kindOf(strings.TrimPrefix(name, SpareDir+"/"))
		if k == nil {
			return true
		}
		if k.CheckedRarely || k.Form == Copied {
			return false
		}
		_, err := os.Stat(in.path(name))
		return errors.Is(err, os.ErrNotExist)
	})
	in.rec.ShutdownToken = ""
	in.rec.PID = os.Getpid()
	in.rec.Starts = in.cfg.Starts()
	// Write the first record before the scan writes spare copies, from which load infers that a record existed.
	if in.rec.Number == 0 {
		in.save()
	}
	in.scanLocked(context.Background(), false /* includeBulk */, startReadBytes)
	in.savedAt = time.Now()
	in.save()
}

// Scan compares the directory of the running node with the record, and records any changes. It checks the Bulk files
// only if includeBulk is set.
func (in *Inventory) Scan(ctx context.Context, includeBulk bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.scanLocked(ctx, includeBulk, scanReadBytes)
	in.expireLosses()
	bulkSaveDue := len(in.rec.Files) < smallRecordFiles || time.Since(in.savedAt) >= bulkSaveInterval
	if in.saveUrgently || (in.hasUnsavedChanges && bulkSaveDue) {
		in.savedAt = time.Now()
		in.save()
	}
}

// scanLocked checks the files of the running node and handles any damage, reading about budget bytes for checksums. The
// caller must hold mu.
func (in *Inventory) scanLocked(ctx context.Context, includeBulk bool, budget int64) {
	for _, name := range in.fileNames(includeBulk) {
		if ctx.Err() != nil {
			return
		}
		var err error
		if k := in.kindOf(name); k.Form == Copied {
			err = in.syncSpare(name, k, nodeRunning)
		} else if f := in.checkFile(ctx, name, k, nodeRunning, &budget); f.problem != "" {
			err = in.handleDamage(f)
		}
		if err != nil && !in.saveFailed {
			in.cfg.Logger.Debug("a file of the data directory could not be checked or repaired", "file", name,
				"error", err)
		}
	}
}

// tokenPrefix begins the token that a clean shutdown writes to both the record and the lock file.
const tokenPrefix = "stopped "

// Close records the files and releases the lock. All other users must have closed their files.
func (in *Inventory) Close() error {
	in.mu.Lock()
	defer in.mu.Unlock()
	token := ""
	// Leave a token in the lock file if the files were recorded now, or if the record of the previous clean shutdown
	// still applies.
	if in.keysVerified {
		if in.rec.Number == 0 { // as in Begin, the first record precedes the spare copies
			in.save()
		}
		in.scanLocked(context.Background(), true /* includeBulk */, stopReadBytes)
		in.checksumAll()
		in.rec.ShutdownToken = tokenPrefix + rand.Text()
		if in.save() {
			token = in.rec.ShutdownToken
		}
	} else if in.stateAtStart == lastRunStopped && !in.saveFailed {
		token = in.rec.ShutdownToken
	}
	if err := in.unlock(); err != nil || token == "" {
		return err
	}
	if err := os.WriteFile(in.path(lockFile), fmt.Appendln(nil, token), 0o600); err != nil {
		in.cfg.Logger.Warn("the clean shutdown could not be recorded: the next start checks the files less strictly",
			"error", err)
	}
	return nil
}

// Remove deletes a tracked file without reporting it as lost. path is the file's full path.
func (in *Inventory) Remove(path string) error {
	if in == nil {
		return durable.Remove(path)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if name, err := filepath.Rel(in.cfg.Dir, path); err == nil {
		if _, known := in.rec.Files[filepath.ToSlash(name)]; known {
			delete(in.rec.Files, filepath.ToSlash(name))
			in.save()
		}
	}
	return durable.Remove(path)
}
