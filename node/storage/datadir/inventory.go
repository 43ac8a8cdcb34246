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

// Limits of what is read for checksums, so that neither start nor stop grows with the stores. Files beyond them are compared by size, and later.
const (
	startReadBytes  = 128 << 20
	stopReadBytes   = 256 << 20
	scanReadBytes   = 64 << 20 // a minute
	recheckInterval = 7 * 24 * time.Hour

	smallRecordFiles = 2000             // files; a larger record is written for changes of Bulk files only every
	bulkSaveInterval = 10 * time.Minute // so often
)

// period says what has happened since the record was written; see the package comment.
type period int

const (
	foreign period = iota
	crashed
	stopped
	running
)

// Config is what an Inventory needs. All is required.
type Config struct {
	Dir        string
	Kinds      []Kind
	Starts     func() uint64 // how often any release has started here
	IsReplaced func() bool   // after another program's work: the directory now holds another node, or an earlier format
	Logger     *slog.Logger
}

// Inventory is the record of one locked data directory. The methods of a nil Inventory that report or remove work without one.
type Inventory struct {
	cfg         Config
	unlock      func() error
	lockContent string // what the lock file held
	since       period
	trusted     bool
	losses      atomic.Pointer[[]Loss]

	mu              sync.Mutex
	rec             *record
	urgent, pending bool // the record has changed; pending alone: in Bulk files only
	unsaved         bool
	saved           time.Time
}

// Lock takes the lock of the directory, and changes nothing else.
func Lock(cfg Config) (*Inventory, error) {
	lockContent, _ := os.ReadFile(filepath.Join(cfg.Dir, lockFile)) // without it nothing is assumed
	unlock, err := durable.LockDir(cfg.Dir)
	if err != nil {
		return nil, err
	}
	return &Inventory{cfg: cfg, unlock: unlock, lockContent: strings.TrimSpace(string(lockContent)), rec: &record{Files: map[string]entry{}}}, nil
}

// Inspect compares the directory with the record before anything opens it. It puts damaged files aside and puts back those that have a second copy.
// The error is a *FatalError, or says that a damaged file could not be moved.
func (in *Inventory) Inspect() error {
	in.mu.Lock()
	defer in.mu.Unlock()
	if err := in.load(); err != nil {
		return err
	}
	in.importNotes()
	var found []finding
	var errs []error
	budget := int64(startReadBytes)
	for _, name := range in.fileNames(true) {
		if k := in.kindOf(name); k.Form == Copied {
			errs = append(errs, in.syncSpare(name, k, in.since))
		} else if f := in.checkFile(context.Background(), name, k, in.since, &budget); f.problem != "" {
			found = append(found, f)
		}
	}
	for _, f := range found { // only now: one of them may take a whole folder with it
		errs = append(errs, in.handleDamage(f))
	}
	if in.publishLosses(); in.urgent && (len(in.rec.Losses) > 0 || in.rec.Number > 0) {
		in.save()
	}
	for _, err := range errs {
		if err != nil {
			return err // one line; the log has all
		}
	}
	return nil
}

// load reads the record and finds out what has happened since.
func (in *Inventory) load() error {
	rec, problems := readRecord(in.cfg.Dir)
	if rec != nil {
		in.rec = rec
		switch {
		case rec.Token != "" && rec.Token == in.lockContent:
			in.since = stopped
		case rec.Token == "" && in.lockContent == strconv.Itoa(rec.PID) && in.cfg.Starts() <= rec.Starts+1:
			in.since = crashed
		}
	}
	if in.since == foreign && in.cfg.IsReplaced() {
		in.rec = &record{Files: map[string]entry{}}
		return errors.Join(durable.Remove(in.path(RecordFile)), os.RemoveAll(in.path(SpareDir)))
	}
	for i := range in.rec.Losses {
		in.rec.Losses[i].Restart = false
	}
	spares, _ := os.ReadDir(in.path(SpareDir)) // they are written after the first record
	hadRecord := strings.HasPrefix(in.lockContent, tokenPrefix) || slices.ContainsFunc(spares, func(e os.DirEntry) bool { return !IsScratch(e.Name()) })
	for i, name := range recordFiles() {
		switch {
		case problems[i] == "" || problems[i] == Deleted && (rec == nil && !hadRecord || rec != nil && !rec.Twice):
		case rec != nil:
			in.recordLoss(Loss{File: name, Kind: KindCopy, Problem: problems[i], Refilled: time.Now()})
		default:
			in.recordLoss(Loss{File: name, Kind: KindRecord, Problem: problems[i]})
		}
	}
	return nil
}

// fileNames lists what is recorded and what is there, each once and in order.
func (in *Inventory) fileNames(bulk bool) []string {
	names := in.listFiles(bulk)
	for name, e := range in.rec.Files {
		if e.Bulk && !bulk {
			continue
		}
		name = strings.TrimPrefix(name, SpareDir+"/")
		if k := in.kindOf(name); k != nil && (bulk || !k.Bulk) {
			names = append(names, name)
		}
	}
	for _, k := range in.cfg.Kinds {
		if k.Essential {
			names = append(names, k.Patterns...)
		}
	}
	slices.Sort(names)
	return in.limitWatched(slices.Compact(names))
}

// limitWatched leaves out, and forgets, the files beyond their Kind's MaxFiles.
func (in *Inventory) limitWatched(names []string) []string {
	counts := map[*Kind]int{}
	for i, name := range slices.Backward(names) {
		if k := in.kindOf(name); k.MaxFiles > 0 {
			if counts[k]++; counts[k] > k.MaxFiles {
				delete(in.rec.Files, name)
				names[i] = ""
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// Trust says that the node's keys have been read from this directory: from now on files are copied to spare/, and Close records them.
func (in *Inventory) Trust() { in.trusted = true }

// Begin records the directory as the opened node has left it, and that it runs.
func (in *Inventory) Begin() {
	in.mu.Lock()
	defer in.mu.Unlock()
	maps.DeleteFunc(in.rec.Files, func(name string, _ entry) bool { // opening may have tidied them
		k := in.kindOf(strings.TrimPrefix(name, SpareDir+"/"))
		if k == nil || k.Bulk || k.Form == Copied {
			return k == nil
		}
		_, err := os.Stat(in.path(name))
		return errors.Is(err, os.ErrNotExist)
	})
	in.rec.Token, in.rec.PID, in.rec.Starts = "", os.Getpid(), in.cfg.Starts()
	if in.rec.Number == 0 {
		in.save()
	}
	in.lookLocked(context.Background(), false, startReadBytes)
	in.saved = time.Now()
	in.save()
}

// Look compares the directory of the running node with the record, and records what has changed. bulk includes the Bulk files.
func (in *Inventory) Look(ctx context.Context, bulk bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.lookLocked(ctx, bulk, scanReadBytes)
	in.expireLosses()
	if in.urgent || in.pending && (len(in.rec.Files) < smallRecordFiles || time.Since(in.saved) >= bulkSaveInterval) {
		in.saved = time.Now()
		in.save()
	}
}

func (in *Inventory) lookLocked(ctx context.Context, bulk bool, budget int64) {
	for _, name := range in.fileNames(bulk) {
		if ctx.Err() != nil {
			return
		}
		var err error
		if k := in.kindOf(name); k.Form == Copied {
			err = in.syncSpare(name, k, running)
		} else if f := in.checkFile(ctx, name, k, running, &budget); f.problem != "" {
			err = in.handleDamage(f)
		}
		if err != nil && !in.unsaved {
			in.cfg.Logger.Debug("a file of the data directory could not be looked after", "file", name, "error", err)
		}
	}
}

const tokenPrefix = "stopped "

// Close records the files, which everybody else has closed, and releases the lock.
func (in *Inventory) Close() error {
	in.mu.Lock()
	defer in.mu.Unlock()
	token := ""
	if in.trusted {
		if in.rec.Number == 0 {
			in.save()
		}
		in.lookLocked(context.Background(), true, stopReadBytes)
		in.checksumAll()
		in.rec.Token = tokenPrefix + rand.Text()
		if in.save() {
			token = in.rec.Token
		}
	} else if in.since == stopped && !in.unsaved {
		token = in.rec.Token
	}
	if err := in.unlock(); err != nil || token == "" {
		return err
	}
	if err := os.WriteFile(in.path(lockFile), fmt.Appendln(nil, token), 0o600); err != nil {
		in.cfg.Logger.Warn("the orderly stop could not be noted: the next start checks the files less strictly", "error", err)
	}
	return nil
}

// Remove deletes a file whose loss would be reported, by its full path.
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
