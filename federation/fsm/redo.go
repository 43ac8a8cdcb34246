package fsm

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"fengsui/federation/durable"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// redoSuffix is appended to the path of the state file, the FSM's bbolt database, to name the redo file. The redo file
// normally exists only while the state file is open.
const redoSuffix = ".redo"

// redoLog makes a small transaction durable with one sequential flush instead of bbolt's two scattered ones.
//
// The redo file begins with a header that describes a checkpoint, which is a version of the state that is known to be
// on disk. One record follows for each later transaction, with the Raft entries that the transaction applied. After a
// crash, recovery returns to the checkpoint and applies those entries again. DESIGN.md §8 explains why that is safe.
//
// Only the goroutine that applies entries uses a redoLog.
type redoLog struct {
	db        *bbolt.DB
	stateFile *os.File // the file that db has open

	redoFile *os.File // nil until the first small transaction
	// checkpoint is an open read transaction, which keeps bbolt from reusing the pages of the state as it was then. It
	// is nil while bbolt flushes every commit.
	checkpoint       *bbolt.Tx
	lastRecordOffset int64  // offset of the newest record
	end              int64  // offset for the next record
	seed             uint32 // the header's checksum, which seeds the records' checksums

	// metaPages and buffer are reused to avoid allocations. metaPages is a copy of bbolt's first two pages, which point
	// to the root of the state. The header stores these pages, and each record stores their checksums.
	metaPages metaPages
	buffer    []byte

	createFailed bool  // the redo file could not be created
	failure      error // the first failed flush or commit; never retried, as a retry could succeed with the data lost
}

// AvoidRedo disables or re-enables the redo file, starting with the next transaction. While it is disabled, bbolt does
// all flushing. Disable it whenever the program that starts after a power cut could be an earlier release, which does
// not support redo files.
func (f *FSM) AvoidRedo(avoid bool) { f.avoidRedo.Store(avoid) }

// prepare is called just before tx commits. tx has applied the Raft entries in logs to the state file at path. prepare
// either writes the entries to the redo file, so that bbolt can skip its flushes, or leaves flushing to bbolt. If avoid
// is set, it always leaves flushing to bbolt.
func (r *redoLog) prepare(path string, tx *bbolt.Tx, logs []*raft.Log, avoid bool) error {
	size := redoRecordLen(logs)
	// Use the redo file only while the state is well below the size of bbolt's memory map. To grow the map, bbolt waits
	// for all read transactions to end, so it would wait forever for the checkpoint's transaction.
	useRedo := !avoid && size <= redoRecordBytesMax && tx.Size() < storeMapBytesMin/2
	// The current checkpoint ends if this transaction bypasses the redo file, if the redo file is full, or if the state
	// has grown too much since the checkpoint.
	fileFull := r.end+size > redoBytes
	if !useRedo || fileFull || r.hasGrownTooMuch(tx) {
		if err := r.flushState(); err != nil {
			return err
		}
	}
	if !useRedo || !r.ensureFile(path+redoSuffix) {
		return nil
	}
	r.failure = r.append(logs)
	return r.failure
}

// hasGrownTooMuch reports whether the state has grown by more than redoGrowthBytesMax since the checkpoint. The
// state file keeps growing while a checkpoint is open, because bbolt cannot reuse the pages written since then.
func (r *redoLog) hasGrownTooMuch(tx *bbolt.Tx) bool {
	return r.checkpoint != nil && tx.Size()-r.checkpoint.Size() > redoGrowthBytesMax
}

// ensureFile creates the redo file if needed and reports whether it is available. The file is written at full size, so
// that later flushes change no metadata and need no free space.
func (r *redoLog) ensureFile(path string) bool {
	if r.redoFile != nil || r.createFailed {
		return !r.createFailed
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		r.createFailed = true
		return false
	}
	// Write page by page. Otherwise the kernel caches the file in large chunks and writes a whole chunk for each
	// record.
	page := make([]byte, storePageBytes)
	for written := 0; written < redoBytes && err == nil; written += storePageBytes {
		_, err = f.Write(page)
	}
	if err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = durable.SyncDir(filepath.Dir(path))
	}
	if err != nil {
		_ = errors.Join(f.Close(), durable.Remove(path)) // a leftover file without a header is ignored
		r.createFailed = true
		return false
	}
	r.redoFile = f
	return true
}

// append writes one record with the entries and flushes it. If there is no checkpoint, it first takes one, writes the
// header before the record, and turns off bbolt's own flushes.
func (r *redoLog) append(logs []*raft.Log) (err error) {
	if err := r.metaPages.read(r.stateFile); err != nil {
		return err
	}
	b := r.buffer[:0]
	if r.checkpoint == nil {
		r.checkpoint, err = r.db.Begin(false)
		if err != nil {
			return err
		}
		b, r.seed = appendRedoHeader(b, uint64(r.checkpoint.ID()), &r.metaPages)
		r.db.NoSync = true
	}
	r.lastRecordOffset = r.end + int64(len(b))
	r.buffer = appendRedoRecord(b, r.seed, r.metaPages.checksums(), logs)
	if _, err := r.redoFile.WriteAt(r.buffer, r.end); err != nil {
		return err
	}
	r.end = roundUpToPage(r.end + int64(len(r.buffer)))
	return durable.SyncData(r.redoFile)
}

// abandonCommit is called when bbolt could not commit the transaction that was prepared. The cause may be that an
// earlier, unflushed write never reached the disk: bbolt flushes when it grows the file, and the kernel reports such an
// error only once. The state file can then no longer be trusted. The redo file is therefore kept, and the FSM recovers
// from it when it is next opened.
func (r *redoLog) abandonCommit(cause error) {
	if r.checkpoint == nil {
		return
	}
	r.failure = cause
	// Overwrite the last record with one that has no entries. This is safe, because no reader has seen those entries
	// and Raft will apply them again. Recovery then needs no more space than the state already had, so it also works on
	// a full disk. If this write fails, recovery applies the entries, which is also correct.
	_, _ = r.redoFile.WriteAt(appendRedoRecord(nil, r.seed, r.metaPages.checksums(), nil), r.lastRecordOffset)
}

// flushState flushes the state file so that it is complete without the redo file, and invalidates the checkpoint.
func (r *redoLog) flushState() error {
	if r.checkpoint == nil || r.failure != nil {
		return r.failure
	}
	r.failure = durable.SyncData(r.stateFile)
	if r.failure != nil {
		return r.failure
	}
	// Erasing the magic string invalidates the checkpoint.
	_, r.failure = r.redoFile.WriteAt(make([]byte, len(redoMagic)), 0)
	if r.failure != nil {
		return r.failure
	}
	r.failure = durable.SyncData(r.redoFile)
	if r.failure != nil {
		return r.failure
	}
	r.endCheckpoint()
	return nil
}

// endCheckpoint ends the checkpoint's read transaction and makes bbolt flush every commit again.
func (r *redoLog) endCheckpoint() {
	if r.checkpoint != nil {
		_ = r.checkpoint.Rollback() // fails only if the read transaction has already ended
	}
	r.checkpoint = nil
	r.end = 0
	r.db.NoSync = false
}

// close flushes the state and removes the file. After a failure the file stays, and the next opening recovers from it.
func (r *redoLog) close() error {
	if r.redoFile == nil {
		return nil
	}
	alreadyFailed := r.failure != nil
	err := r.flushState()
	r.endCheckpoint()
	file := r.redoFile
	r.redoFile = nil
	switch {
	case alreadyFailed:
		return file.Close()
	case err != nil:
		return fmt.Errorf("flushing the state: %w", errors.Join(err, file.Close()))
	}
	return errors.Join(file.Close(), durable.Remove(file.Name()))
}
