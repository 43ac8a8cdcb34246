package fsm

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"fengsui/federation/durable"

	"go.etcd.io/bbolt"
)

// restoreSuffix names the file a snapshot is unpacked into.
const restoreSuffix = ".tmp"

// Restore replaces the whole state with a snapshot and closes source. The snapshot is unpacked into a temporary file,
// which replaces the state file only after its digest has matched and it has been flushed. An error before that leaves
// the state unchanged. Current readers finish on the old state.
func (f *FSM) Restore(source io.ReadCloser) (err error) {
	defer func() { err = errors.Join(err, source.Close()) }()
	if err := f.Err(); err != nil {
		return err
	}
	old, err := f.acquireStore() // only an open FSM may touch the files
	if err != nil {
		return err
	}
	defer old.release()
	// The redo log holds recent entries that the old state file may not have on disk yet. Closing it flushes the old
	// state and removes the log's file.
	if err := old.redo.close(); err != nil {
		index, _ := f.Applied()
		return f.stop(&FatalError{Step: "flushing", Index: index, Err: err})
	}
	restored, lastApplied, err := f.unpack(source)
	if err != nil {
		return fmt.Errorf("restoring a snapshot: %w", err)
	}
	if err := durable.Replace(f.path+restoreSuffix, f.path); err != nil {
		// The rename may or may not be durable, so only a restart can determine which state is on disk.
		return f.stop(&FatalError{
			Step:  "restoring a snapshot up to",
			Index: lastApplied.index,
			Err:   errors.Join(err, restored.close()),
		})
	}
	return f.swap(restored, lastApplied)
}

// unpack writes the snapshot into a new file and verifies it. The returned store is open under the temporary name and
// flushed. lastApplied identifies the last Raft entry that the snapshot includes.
func (f *FSM) unpack(source io.Reader) (s *store, lastApplied position, err error) {
	var header [snapshotHeaderBytes]byte
	if err := readFull(source, header[:]); err != nil {
		return nil, position{}, err
	}
	lastApplied, err = parseSnapshotHeader(header[:])
	if err != nil {
		return nil, position{}, err
	}
	tmp := f.path + restoreSuffix
	if err := durable.Remove(tmp); err != nil {
		return nil, position{}, err
	}
	s, err = openStore(tmp, f.reg.names)
	if err != nil {
		return nil, position{}, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.close(), durable.Remove(tmp))
		}
	}()
	s.db.NoSync = true // flush once at the end, not per transaction; the file is discarded after a crash
	u := &unpacker{db: s.db}
	defer u.rollback()
	// The rest of the snapshot is a sequence of frames, which carry the items. The frame reader verifies a digest that
	// covers the header and all frames.
	frames := newFrameReader(source, newDigestChain(snapshotLabel, header[:]))
	if err := u.run(newItemReader(frames)); err != nil {
		return s, position{}, err
	}
	if err := s.db.Update(func(tx *bbolt.Tx) error { return writeMeta(tx, lastApplied) }); err != nil {
		return s, position{}, err
	}
	if err := s.db.Sync(); err != nil {
		return s, position{}, fmt.Errorf("flushing %s: %w", filepath.Base(tmp), err)
	}
	s.db.NoSync = false
	return s, lastApplied, nil
}

// swap makes the restored store the current one.
func (f *FSM) swap(restored *store, lastApplied position) error {
	f.mu.Lock()
	old := f.current
	if old != nil {
		f.current = restored
		f.applied = lastApplied
		f.receivedIndex = lastApplied.index
		f.stats.Restores++
		f.watch.notifyAll()
	}
	f.mu.Unlock()
	if old == nil { // closed meanwhile: the file is in place for the next start
		return errors.Join(ErrClosed, restored.close())
	}
	// Drop the FSM's own reference. The old file is closed once Restore and all readers have released theirs.
	old.release()
	return nil
}

// unpacker writes the items of a snapshot to a database, in transactions of bounded size. The items describe a walk
// through nested buckets: an item enters a bucket, adds a key-value pair to the current bucket, or leaves that bucket.
// The fields items and bytes measure the current transaction.
type unpacker struct {
	db          *bbolt.DB
	tx          *bbolt.Tx
	bucketNames [][]byte        // names of the buckets entered and not yet left, outermost first
	buckets     []*bbolt.Bucket // the same buckets in tx
	items       int
	bytes       int
}

func (u *unpacker) run(r *itemReader) error {
	for {
		it, err := r.next()
		if errors.Is(err, io.EOF) {
			return u.commit()
		}
		if err != nil {
			return err
		}
		if err := u.begin(); err != nil {
			return err
		}
		if err := u.applyItem(it); err != nil {
			return err
		}
		u.items++
		u.bytes += len(it.key) + len(it.value)
		if u.items >= restoreItemsMax || u.bytes >= restoreBytesMax {
			if err := u.commit(); err != nil {
				return err
			}
		}
	}
}

// begin opens a transaction if none is open. Bucket handles are valid only within one transaction, so it looks up the
// entered buckets again by name.
func (u *unpacker) begin() (err error) {
	if u.tx != nil {
		return nil
	}
	u.tx, err = u.db.Begin(true)
	if err != nil {
		return err
	}
	u.buckets = u.buckets[:0]
	for _, name := range u.bucketNames {
		var b *bbolt.Bucket
		if len(u.buckets) == 0 {
			b = u.tx.Bucket(name)
		} else {
			b = u.buckets[len(u.buckets)-1].Bucket(name)
		}
		u.buckets = append(u.buckets, withHighFill(b))
	}
	return nil
}

// withHighFill makes b fill its pages to 90%, because keys arrive in order and are rarely inserted in between.
func withHighFill(b *bbolt.Bucket) *bbolt.Bucket {
	b.FillPercent = 0.9
	return b
}

func (u *unpacker) applyItem(it item) error {
	switch it.tag {
	case itemEnter:
		var b *bbolt.Bucket
		var err error
		if len(u.buckets) == 0 {
			// openStore has already created the bucket of each registered table
			b, err = u.tx.CreateBucketIfNotExists(it.key)
		} else {
			b, err = u.buckets[len(u.buckets)-1].CreateBucket(it.key)
		}
		if err != nil {
			return err
		}
		u.bucketNames = append(u.bucketNames, it.key)
		u.buckets = append(u.buckets, withHighFill(b))
		if it.sequence == 0 {
			return nil
		}
		return b.SetSequence(it.sequence)
	case itemPair:
		return u.buckets[len(u.buckets)-1].Put(it.key, it.value)
	default: // itemLeave; itemReader rejects other tags
		u.bucketNames = u.bucketNames[:len(u.bucketNames)-1]
		u.buckets = u.buckets[:len(u.buckets)-1]
		return nil
	}
}

func (u *unpacker) commit() error {
	tx := u.tx
	if tx == nil {
		return nil
	}
	u.tx = nil
	u.items = 0
	u.bytes = 0
	return tx.Commit()
}

// rollback ends a transaction that an error left open, so that the file can be closed.
func (u *unpacker) rollback() {
	if u.tx != nil {
		// The error that led here is the one to report.
		_ = u.tx.Rollback()
		u.tx = nil
	}
}
