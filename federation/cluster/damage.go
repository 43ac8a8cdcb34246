package cluster

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"fengsui/federation/boltfile"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// ErrLogDamaged means that the Raft log or the stored votes are corrupt. Retrying does not help. DropLog moves them to
// a quarantine directory.
var ErrLogDamaged = errors.New("the log is damaged")

// openLog opens the log. It returns ErrLogDamaged only for errors that certainly mean corruption, because a full disk
// causes many different errors.
func openLog(dir string, cfg *Config, log *logAdapter) (w *wal.WAL, err error) {
	meta := &guardedMeta{}
	if err = checkMeta(dir); err == nil {
		// Guard turns a panic, or a fault in mapped memory, into boltfile.ErrPanic.
		err = boltfile.Guard(func() (err error) {
			w, err = wal.Open(dir, wal.WithLogger(log.hclog()), wal.WithSegmentSize(int(cfg.SegmentBytes)),
				wal.WithMetaStore(meta),
				wal.WithSegmentFiler(segment.NewFiler(dir, logFiles{walfs.New()})))
			return err
		})
	}
	if err == nil {
		return w, nil
	}
	_ = meta.Close() // raft-wal leaves it open, and the next attempt would block on its lock forever
	// A missing or truncated file also counts as corruption.
	for _, damageErr := range []error{
		boltfile.ErrDamaged, boltfile.ErrPanic, wal.ErrCorrupt, fs.ErrNotExist, io.EOF, io.ErrUnexpectedEOF,
	} {
		if errors.Is(err, damageErr) {
			return nil, fmt.Errorf("%w: %w", ErrLogDamaged, err)
		}
	}
	return nil, err
}

// checkMeta verifies the file that holds the votes and the list of segments. If that file were missing, raft-wal would
// start a new log and delete the segments.
func checkMeta(dir string) error {
	found, err := boltfile.Check(filepath.Join(dir, metadb.FileName), boltfile.Options{})
	// OneMeta means that only one of bbolt's two meta pages is valid.
	if err == nil && found.OneMeta {
		return fmt.Errorf("%w: %s may have lost its last write", boltfile.ErrDamaged, metadb.FileName)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	// A missing file is normal for a new log. It is an error only if segments exist.
	entries, dirErr := os.ReadDir(dir)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".wal") {
			return err
		}
	}
	return dirErr
}

// verifyLog reads every entry once. Snapshots bound the size of the log, and so the time that this takes.
func (s *storage) verifyLog() error {
	first, err := s.logs.FirstIndex()
	last, lastErr := s.logs.LastIndex()
	if err := errors.Join(err, lastErr); err != nil {
		return fmt.Errorf("reading the log: %w", err)
	}
	for i := max(first, 1); i <= last; i++ {
		var l raft.Log
		err := boltfile.Guard(func() error { return s.logs.walStore.GetLog(i, &l) })
		switch {
		// An error from the operating system does not prove that the log is damaged.
		case errors.As(err, new(syscall.Errno)):
			return fmt.Errorf("reading log entry %d: %w", i, err)
		case err != nil:
			return fmt.Errorf("%w: entry %d in %s: %w", ErrLogDamaged, i, s.logs.dir, err)
		case l.Index != i:
			return fmt.Errorf("%w: entry %d in %s has index %d", ErrLogDamaged, i, s.logs.dir, l.Index)
		}
	}
	return nil
}

// guardedMeta wraps raft-wal's metadata store and turns bbolt's panics into errors.
type guardedMeta struct {
	mu       sync.Mutex
	db       metadb.BoltMetaDB
	panicErr error // after a panic bbolt may still hold its locks, so it is not called again
}

func (g *guardedMeta) do(f func() error) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.panicErr != nil {
		return g.panicErr
	}
	err := boltfile.Guard(f)
	if errors.Is(err, boltfile.ErrPanic) {
		g.panicErr = err
	}
	return err
}

// Load implements types.MetaStore.
func (g *guardedMeta) Load(dir string) (state types.PersistentState, err error) {
	err = g.do(func() (err error) { state, err = g.db.Load(dir); return err })
	return state, err
}

// CommitState implements types.MetaStore.
func (g *guardedMeta) CommitState(state types.PersistentState) error {
	return g.do(func() error { return g.db.CommitState(state) })
}

// GetStable implements types.MetaStore.
func (g *guardedMeta) GetStable(key []byte) (value []byte, err error) {
	err = g.do(func() (err error) { value, err = g.db.GetStable(key); return err })
	return value, err
}

// SetStable implements types.MetaStore.
func (g *guardedMeta) SetStable(key, value []byte) error {
	return g.do(func() error { return g.db.SetStable(key, value) })
}

// Close implements types.MetaStore.
func (g *guardedMeta) Close() error { return g.do(g.db.Close) }
