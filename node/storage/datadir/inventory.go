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
	startBytes = 128 << 20
	stopBytes  = 256 << 20
	lookBytes  = 64 << 20 // a minute
	recheck    = 7 * 24 * time.Hour

	smallRecord = 2000             // files; a larger record is written for changes of Bulk files only every
	saveEvery   = 10 * time.Minute // so often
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
	Dir     string
	Kinds   []Kind
	Starts  func() uint64 // how often any release has started here
	Another func() bool   // after another program's work: the directory now holds another node, or an earlier format
	Logger  *slog.Logger
}

// Inventory is the record of one locked data directory. The methods of a nil Inventory that report or remove work without one.
type Inventory struct {
	cfg     Config
	unlock  func() error
	witness string // what the lock file held
	since   period
	trusted bool
	losses  atomic.Pointer[[]Loss]

	mu              sync.Mutex
	rec             *record
	urgent, pending bool // the record has changed; pending alone: in Bulk files only
	unsaved         bool
	saved           time.Time
}

// Lock takes the lock of the directory, and changes nothing else.
func Lock(cfg Config) (*Inventory, error) {
	witness, _ := os.ReadFile(filepath.Join(cfg.Dir, lockFile)) // without it nothing is assumed
	unlock, err := durable.LockDir(cfg.Dir)
	if err != nil {
		return nil, err
	}
	return &Inventory{cfg: cfg, unlock: unlock, witness: strings.TrimSpace(string(witness)), rec: &record{Files: map[string]entry{}}}, nil
}

// Inspect compares the directory with the record before anything opens it. It puts damaged files aside and puts back those that have a second copy.
// The error is a *FatalError, or says that a damaged file could not be moved.
func (v *Inventory) Inspect() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if err := v.load(); err != nil {
		return err
	}
	v.takeNotes()
	var found []finding
	var faults []error
	left := int64(startBytes)
	for _, name := range v.names(true) {
		if k := v.kindOf(name); k.Form == Copied {
			faults = append(faults, v.mirror(name, k, v.since))
		} else if f := v.visit(context.Background(), name, k, v.since, &left); f.problem != "" {
			found = append(found, f)
		}
	}
	for _, f := range found { // only now: one of them may take a whole folder with it
		faults = append(faults, v.settle(f))
	}
	if v.publish(); v.urgent && (len(v.rec.Losses) > 0 || v.rec.Number > 0) {
		v.save()
	}
	for _, err := range faults {
		if err != nil {
			return err // one line; the log has all
		}
	}
	return nil
}

// load reads the record and finds out what has happened since.
func (v *Inventory) load() error {
	rec, problems := readRecord(v.cfg.Dir)
	if rec != nil {
		v.rec = rec
		switch {
		case rec.Token != "" && rec.Token == v.witness:
			v.since = stopped
		case rec.Token == "" && v.witness == strconv.Itoa(rec.PID) && v.cfg.Starts() <= rec.Starts+1:
			v.since = crashed
		}
	}
	if v.since == foreign && v.cfg.Another() {
		v.rec = &record{Files: map[string]entry{}}
		return errors.Join(durable.Remove(v.path(RecordFile)), os.RemoveAll(v.path(SpareDir)))
	}
	for i := range v.rec.Losses {
		v.rec.Losses[i].Restart = false
	}
	spares, _ := os.ReadDir(v.path(SpareDir)) // they are written after the first record
	had := strings.HasPrefix(v.witness, tokenPrefix) || slices.ContainsFunc(spares, func(e os.DirEntry) bool { return !Scratch(e.Name()) })
	for i, name := range recordFiles() {
		switch {
		case problems[i] == "" || problems[i] == Deleted && (rec == nil && !had || rec != nil && !rec.Twice):
		case rec != nil:
			v.note(Loss{File: name, Kind: KindCopy, Problem: problems[i], Refilled: time.Now()})
		default:
			v.note(Loss{File: name, Kind: KindRecord, Problem: problems[i]})
		}
	}
	return nil
}

// names lists what is recorded and what is there, each once and in order.
func (v *Inventory) names(bulk bool) []string {
	names := v.list(bulk)
	for name, e := range v.rec.Files {
		if e.Bulk && !bulk {
			continue
		}
		name = strings.TrimPrefix(name, SpareDir+"/")
		if k := v.kindOf(name); k != nil && (bulk || !k.Bulk) {
			names = append(names, name)
		}
	}
	for _, k := range v.cfg.Kinds {
		if k.Essential {
			names = append(names, k.Patterns...)
		}
	}
	slices.Sort(names)
	return v.watched(slices.Compact(names))
}

// watched leaves out, and forgets, the files beyond their Kind's Most.
func (v *Inventory) watched(names []string) []string {
	counts := map[*Kind]int{}
	for i, name := range slices.Backward(names) {
		if k := v.kindOf(name); k.Most > 0 {
			if counts[k]++; counts[k] > k.Most {
				delete(v.rec.Files, name)
				names[i] = ""
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// Trust says that the node's keys have been read from this directory: from now on files are copied to spare/, and Close records them.
func (v *Inventory) Trust() { v.trusted = true }

// Begin records the directory as the opened node has left it, and that it runs.
func (v *Inventory) Begin() {
	v.mu.Lock()
	defer v.mu.Unlock()
	maps.DeleteFunc(v.rec.Files, func(name string, _ entry) bool { // opening may have tidied them
		k := v.kindOf(strings.TrimPrefix(name, SpareDir+"/"))
		if k == nil || k.Bulk || k.Form == Copied {
			return k == nil
		}
		_, err := os.Stat(v.path(name))
		return errors.Is(err, os.ErrNotExist)
	})
	v.rec.Token, v.rec.PID, v.rec.Starts = "", os.Getpid(), v.cfg.Starts()
	if v.rec.Number == 0 {
		v.save()
	}
	v.look(context.Background(), false, startBytes)
	v.saved = time.Now()
	v.save()
}

// Look compares the directory of the running node with the record, and records what has changed. bulk includes the Bulk files.
func (v *Inventory) Look(ctx context.Context, bulk bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.look(ctx, bulk, lookBytes)
	v.expire()
	if v.urgent || v.pending && (len(v.rec.Files) < smallRecord || time.Since(v.saved) >= saveEvery) {
		v.saved = time.Now()
		v.save()
	}
}

func (v *Inventory) look(ctx context.Context, bulk bool, left int64) {
	for _, name := range v.names(bulk) {
		if ctx.Err() != nil {
			return
		}
		var err error
		if k := v.kindOf(name); k.Form == Copied {
			err = v.mirror(name, k, running)
		} else if f := v.visit(ctx, name, k, running, &left); f.problem != "" {
			err = v.settle(f)
		}
		if err != nil && !v.unsaved {
			v.cfg.Logger.Debug("a file of the data directory could not be looked after", "file", name, "error", err)
		}
	}
}

const tokenPrefix = "stopped "

// Close records the files, which everybody else has closed, and releases the lock.
func (v *Inventory) Close() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	token := ""
	if v.trusted {
		if v.rec.Number == 0 {
			v.save()
		}
		v.look(context.Background(), true, stopBytes)
		v.sumAll()
		v.rec.Token = tokenPrefix + rand.Text()
		if v.save() {
			token = v.rec.Token
		}
	} else if v.since == stopped && !v.unsaved {
		token = v.rec.Token
	}
	if err := v.unlock(); err != nil || token == "" {
		return err
	}
	if err := os.WriteFile(v.path(lockFile), fmt.Appendln(nil, token), 0o600); err != nil {
		v.cfg.Logger.Warn("the orderly stop could not be noted: the next start checks the files less strictly", "error", err)
	}
	return nil
}

// Remove deletes a file whose loss would be reported, by its full path.
func (v *Inventory) Remove(path string) error {
	if v == nil {
		return durable.Remove(path)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if name, err := filepath.Rel(v.cfg.Dir, path); err == nil {
		if _, known := v.rec.Files[filepath.ToSlash(name)]; known {
			delete(v.rec.Files, filepath.ToSlash(name))
			v.save()
		}
	}
	return durable.Remove(path)
}
