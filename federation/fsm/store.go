package fsm

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"fengsui/federation/durable"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// store is a reference-counted open bbolt file. A restore installs a new store immediately. The old one stays open for
// its current readers, and the last of them closes it, so swaps and readers never block each other.
type store struct {
	db      *bbolt.DB
	file    *os.File        // the file that db has open
	prefill durable.Prefill // zeroes the file's unused end to speed up flushes; used inside write transactions only
	redo    redoLog

	redoFileIgnored bool // the redo file (see openStore) belonged to another state, so it was not applied

	mu     sync.Mutex
	refs   int // the FSM's own plus one per transaction
	closed chan struct{}
	err    error // error from closing; valid once closed is closed
}

// lockTimeout is how long opening waits for another process to release the file.
const lockTimeout = 300 * time.Millisecond

var errInUse = errors.New("in use by another process: stop it first")

// openStore opens or creates the file and its buckets. It chooses the bbolt options as follows.
//
// Every commit is flushed, unless the redo file (a write-ahead log beside the state) has already made it durable. bbolt
// pages carry no checksums, so damage from an unflushed, half-written file could not be noticed.
//
// The free list is not written (NoFreelistSync), but is rebuilt at opening. After a backlog has drained, writing it
// would cost megabytes in every commit.
//
// The address space is reserved at once (InitialMmapSize). Growing the memory map has to wait for every reader, so one
// slow reader or snapshot would otherwise stall Apply.
func openStore(path string, bucketNames []string) (*store, error) {
	var file *os.File
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{
		OpenFile: func(name string, flag int, mode os.FileMode) (_ *os.File, err error) {
			file, err = os.OpenFile(name, flag, mode)
			return file, err
		},
		Timeout:         lockTimeout,
		NoFreelistSync:  true,
		FreelistType:    bbolt.FreelistMapType,
		InitialMmapSize: storeMapBytesMin,
		PageSize:        storePageBytes,
	})
	if errors.Is(err, berrors.ErrTimeout) {
		return nil, fmt.Errorf("opening the state %s: %w", path, errInUse)
	}
	if err != nil {
		return nil, fmt.Errorf("opening the state %s: %w", path, err)
	}
	s := &store{db: db, file: file, redo: redoLog{db: db, stateFile: file}, refs: 1, closed: make(chan struct{})}
	if err := s.ensureBuckets(bucketNames); err != nil {
		return nil, fmt.Errorf("opening the state %s: %w", path, errors.Join(err, s.close()))
	}
	return s, nil
}

// ensureBuckets creates the missing buckets. This is the only change not made by a command. It cannot make replicas
// differ, because snapshots and Hash ignore empty buckets.
func (s *store) ensureBuckets(bucketNames []string) error {
	missing := false
	err := s.db.View(func(tx *bbolt.Tx) error {
		if _, err := readMeta(tx); err != nil {
			return err
		}
		missing = tx.Bucket(metaBucketBytes) == nil
		for _, n := range bucketNames {
			missing = missing || tx.Bucket([]byte(n)) == nil
		}
		return nil
	})
	if err != nil || !missing {
		return err
	}
	return s.db.Update(func(tx *bbolt.Tx) error { return createBuckets(tx, bucketNames) })
}

func createBuckets(tx *bbolt.Tx, names []string) error {
	for _, n := range append([]string{metaBucket}, names...) {
		if _, err := tx.CreateBucketIfNotExists([]byte(n)); err != nil {
			return fmt.Errorf("creating bucket %q: %w", n, err)
		}
	}
	return nil
}

// position returns the index and term of the last log entry that was applied to the state.
func (s *store) position() (at position, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		at, err = readMeta(tx)
		return err
	})
	return at, err
}

// acquire adds a reference. The caller must ensure that the store is still the current one.
func (s *store) acquire() {
	s.mu.Lock()
	s.refs++
	s.mu.Unlock()
}

// release drops a reference, and closes the file if it was the last.
func (s *store) release() {
	s.mu.Lock()
	s.refs--
	last := s.refs == 0
	s.mu.Unlock()
	if last {
		s.err = errors.Join(s.redo.close(), s.db.Close())
		close(s.closed)
	}
}

// close drops the FSM's own reference and waits until the file is closed.
func (s *store) close() error {
	s.release()
	<-s.closed
	return s.err
}
