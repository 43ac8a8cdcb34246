package fsm

import (
	"errors"
	"fmt"
	"io"
	"os"

	"fengsui/federation/durable"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// asideSuffix names the most recent damaged state file, which is set aside for diagnosis.
const asideSuffix = ".aside"

// openReadable opens the state. An unreadable file is renamed with asideSuffix and replaced by an empty state, which
// the Raft log and snapshots refill. asideReason says why the file was set aside, and is nil if it was readable.
func openReadable(path string, buckets []string) (s *store, asideReason, err error) {
	err = verifyFile(path)
	if err == nil {
		s, err = openVerified(path, buckets)
	}
	if !errors.Is(err, ErrCorrupt) && !errors.Is(err, ErrUnreadable) {
		return s, nil, err
	}
	asideReason = err
	if err := durable.Replace(path, path+asideSuffix); err != nil {
		return nil, nil, errors.Join(asideReason, err)
	}
	s, err = openStore(path, buckets)
	return s, asideReason, err
}

// openVerified calls openStore for a file that passed verifyFile. bbolt reports any remaining damage by panicking,
// which is converted to ErrCorrupt.
func openVerified(path string, buckets []string) (s *store, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("opening the state %s: %w: %v", path, ErrCorrupt, p)
		}
	}()
	return openStore(path, buckets)
}

// verifyFile reads the whole file to detect damage. bbolt reads part of it on every open to find the free pages, but in
// its own goroutine, where a panic cannot be recovered. One bad page would then crash the program at every start.
func verifyFile(path string) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("reading the state %s: %w", path, err)
		}
	}()
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil // openStore creates it
	}
	if err != nil {
		return err
	}
	// A new bbolt file already has four pages.
	if info.Size() < 4*storePageBytes {
		return fmt.Errorf("%w: %d bytes", ErrCorrupt, info.Size())
	}
	defer func() {
		if p := recover(); p != nil { // bbolt's assertions
			err = fmt.Errorf("%w: %v", ErrCorrupt, p)
		}
	}()
	// The file is memory-mapped, so a bad sector causes a memory fault. catchReadFault converts that into an error.
	return catchReadFault("reading", func() error { return readAll(path) })
}

// readAll reads every table of the file. It opens the file read-only, so that bbolt does not scan for free pages.
func readAll(path string) (err error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: lockTimeout, PageSize: storePageBytes})
	switch {
	case errors.Is(err, berrors.ErrTimeout):
		return nil // in use; openStore reports that
	case errors.Is(err, berrors.ErrInvalid), errors.Is(err, berrors.ErrChecksum),
		errors.Is(err, berrors.ErrVersionMismatch):
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	case err != nil:
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	return db.View(func(tx *bbolt.Tx) error {
		if _, err := readMeta(tx); err != nil {
			return err
		}
		// Serializing the state reads every table. The output is not needed.
		return writeState(io.Discard, tx)
	})
}

// Keep preserves the current state file for diagnosis by hard-linking it with the suffix ".aside". The next Restore
// replaces only the original name.
func (f *FSM) Keep() error {
	if err := durable.Remove(f.path + asideSuffix); err != nil {
		return err
	}
	if err := os.Link(f.path, f.path+asideSuffix); err != nil {
		return fmt.Errorf("preserving the old state file: %w", err)
	}
	return nil
}

// recordAside records why the state file was set aside. The reason is nil if the file was usable.
func (f *FSM) recordAside(reason error) {
	f.asideReason = reason
	if reason != nil {
		f.stats.Unreadable++
	}
}

// countIgnoredCheckpoint updates the statistics if a checkpoint was ignored when s was opened. The checkpoint is the
// redo file, which serves crash recovery. It is ignored if it belongs to another state file.
func (f *FSM) countIgnoredCheckpoint(s *store) {
	if s.redoFileIgnored {
		f.stats.IgnoredCheckpoints++
	}
}

// SetAsideReason returns the reason why the state file was set aside as unusable when it was last opened, or nil if it
// was usable. It is a getter: "set aside" means renamed with the suffix ".aside".
func (f *FSM) SetAsideReason() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.asideReason
}
