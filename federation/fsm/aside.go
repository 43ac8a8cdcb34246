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

// asideSuffix names the state that was set aside last, kept for whoever wants to know what had happened to it.
const asideSuffix = ".aside"

// openReadable opens the state. One that cannot be read is set aside, and an empty one takes its place: log and snapshots hold what was in
// it. aside says why; nil when that was not needed.
func openReadable(path string, names []string) (s *store, aside, err error) {
	err = verifyFile(path)
	if err == nil {
		s, err = openVerified(path, names)
	}
	if !errors.Is(err, ErrCorrupt) && !errors.Is(err, ErrUnreadable) {
		return s, nil, err
	}
	aside = err
	if err := durable.Replace(path, path+asideSuffix); err != nil {
		return nil, nil, errors.Join(aside, err)
	}
	s, err = openStore(path, names)
	return s, aside, err
}

// openVerified is openStore for a file that verify could read. What bbolt still finds wrong with it, it says by a panic.
func openVerified(path string, names []string) (s *store, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("opening the state %s: %w: %v", path, ErrCorrupt, p)
		}
	}()
	return openStore(path, names)
}

// verifyFile reads the whole file. bbolt does half of it at every opening, to find the free pages, but in a goroutine of its own where nobody can
// catch its panic: one bad page would end the program at every start.
func verifyFile(path string) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("reading the state %s: %w", path, err)
		}
	}()
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil // openStore makes it
	}
	if err != nil {
		return err
	}
	if info.Size() < 4*storePageBytes {
		return fmt.Errorf("%w: %d bytes", ErrCorrupt, info.Size())
	}
	defer func() {
		if p := recover(); p != nil { // bbolt's assertions
			err = fmt.Errorf("%w: %v", ErrCorrupt, p)
		}
	}()
	return catchReadFault("reading", func() error { return readAll(path) })
}

// readAll opens the file for reading only, which does not look for free pages.
func readAll(path string) (err error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: lockTimeout, PageSize: storePageBytes})
	switch {
	case errors.Is(err, berrors.ErrTimeout):
		return nil // in use: openStore says so
	case errors.Is(err, berrors.ErrInvalid), errors.Is(err, berrors.ErrChecksum), errors.Is(err, berrors.ErrVersionMismatch):
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	case err != nil:
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	return db.View(func(tx *bbolt.Tx) error {
		if _, err := readMeta(tx); err != nil {
			return err
		}
		return writeState(io.Discard, tx)
	})
}

// Keep gives the present file a second name beside it, for whoever wants to know what had happened to it: the next Restore takes the first.
func (f *FSM) Keep() error {
	if err := durable.Remove(f.path + asideSuffix); err != nil {
		return err
	}
	if err := os.Link(f.path, f.path+asideSuffix); err != nil {
		return fmt.Errorf("keeping the state: %w", err)
	}
	return nil
}

// recordAside remembers why the file found was not used; nil when it was.
func (f *FSM) recordAside(reason error) {
	f.aside = reason
	if reason != nil {
		f.stats.Unreadable++
	}
}

// countIgnoredCheckpoint counts a redo file that was not applied to the state just opened.
func (f *FSM) countIgnoredCheckpoint(s *store) {
	if s.ignoredCheckpoint {
		f.stats.IgnoredCheckpoints++
	}
}

// Aside says why the state that was found last could not be used and has been set aside; nil when it could.
func (f *FSM) Aside() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.aside
}
