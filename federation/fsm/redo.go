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

// redoSuffix names the redo file, which is next to the state file while that is open.
const redoSuffix = ".redo"

// redoLog makes a small transaction durable with one sequential flush instead of bbolt's two scattered ones. Its file
// holds a checkpoint of the state and the entries applied since. DESIGN.md §8 explains why that is safe. Only the
// applying goroutine uses it.
type redoLog struct {
	db    *bbolt.DB
	state *os.File // the file that db has open

	file *os.File // nil until the first small transaction
	// checkpoint is an open read transaction, which keeps bbolt from reusing the pages of the state as it was then. It
	// is nil while bbolt flushes every commit.
	checkpoint       *bbolt.Tx
	lastRecordOffset int64  // offset of the newest record
	end              int64  // offset for the next record
	seed             uint32 // the header's checksum, which seeds the records' checksums

	// These are reused to avoid allocations.
	metas  metaPages
	buffer []byte

	createFailed bool  // the redo file could not be created
	failed       error // a flush or a commit has failed, and another flush would falsely succeed
}

// AvoidRedo disables or re-enables the redo file, starting with the next transaction. While it is disabled, bbolt does
// all flushing. Disable it whenever the program that starts after a power cut could be an earlier release, which does
// not support redo files.
func (f *FSM) AvoidRedo(avoid bool) { f.avoidRedo.Store(avoid) }

// prepare is called just before tx, which has applied logs to the state at path, commits. It either makes the entries
// durable so that bbolt can skip its flushes, or leaves flushing to bbolt.
func (r *redoLog) prepare(path string, tx *bbolt.Tx, logs []*raft.Log, avoid bool) error {
	size := redoRecordLen(logs)
	// The limit on the state's size keeps bbolt from growing its memory map. Growing waits for all read transactions,
	// so it would wait forever for the checkpoint.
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
	r.failed = r.append(logs)
	return r.failed
}

// hasGrownTooMuch reports whether the state has grown by more than redoGrowthBytesMax since the checkpoint.
func (r *redoLog) hasGrownTooMuch(tx *bbolt.Tx) bool {
	return r.checkpoint != nil && tx.Size()-r.checkpoint.Size() > redoGrowthBytesMax
}

// ensureFile creates the redo file if needed and reports whether it is available. The file is written at full size, so
// that later flushes change no metadata and need no free space.
func (r *redoLog) ensureFile(path string) bool {
	if r.file != nil || r.createFailed {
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
	r.file = f
	return true
}

// append writes one record with the entries and flushes it. If there is no checkpoint, it first takes one, writes the
// header before the record, and turns off bbolt's own flushes.
func (r *redoLog) append(logs []*raft.Log) (err error) {
	if err := r.metas.read(r.state); err != nil {
		return err
	}
	b := r.buffer[:0]
	if r.checkpoint == nil {
		r.checkpoint, err = r.db.Begin(false)
		if err != nil {
			return err
		}
		b, r.seed = appendRedoHeader(b, uint64(r.checkpoint.ID()), &r.metas)
		r.db.NoSync = true
	}
	r.lastRecordOffset = r.end + int64(len(b))
	r.buffer = appendRedoRecord(b, r.seed, r.metas.sums(), logs)
	if _, err := r.file.WriteAt(r.buffer, r.end); err != nil {
		return err
	}
	r.end = roundUpToPage(r.end + int64(len(r.buffer)))
	return durable.SyncData(r.file)
}

// abandonCommit is called when bbolt could not commit the transaction that was prepared. bbolt flushes when it grows
// the file, so the error may be that of an earlier write-back, which no later flush reports again. The redo file is
// therefore kept, and the next opening recovers from it.
func (r *redoLog) abandonCommit(cause error) {
	if r.checkpoint == nil {
		return
	}
	r.failed = cause
	// Blank out the last record. No reader has seen its entries, and Raft applies them again. Without them, recovery
	// needs no more space than the state already had, so it also works on a full disk. If this write fails, recovery
	// applies them, which is also correct.
	_, _ = r.file.WriteAt(appendRedoRecord(nil, r.seed, r.metas.sums(), nil), r.lastRecordOffset)
}

// flushState flushes the state file so that it is complete without the redo file, and invalidates the checkpoint.
func (r *redoLog) flushState() error {
	if r.checkpoint == nil || r.failed != nil {
		return r.failed
	}
	r.failed = durable.SyncData(r.state)
	if r.failed != nil {
		return r.failed
	}
	// Erasing the magic string invalidates the checkpoint.
	_, r.failed = r.file.WriteAt(make([]byte, len(redoMagic)), 0)
	if r.failed != nil {
		return r.failed
	}
	r.failed = durable.SyncData(r.file)
	if r.failed != nil {
		return r.failed
	}
	r.release()
	return nil
}

// release ends the checkpoint and makes bbolt flush every commit again.
func (r *redoLog) release() {
	if r.checkpoint != nil {
		_ = r.checkpoint.Rollback() // fails only if the read transaction has already ended
	}
	r.checkpoint = nil
	r.end = 0
	r.db.NoSync = false
}

// close flushes the state and removes the file. After a failure the file stays, and the next opening recovers from it.
func (r *redoLog) close() error {
	if r.file == nil {
		return nil
	}
	alreadyFailed := r.failed != nil
	err := r.flushState()
	r.release()
	file := r.file
	r.file = nil
	switch {
	case alreadyFailed:
		return file.Close()
	case err != nil:
		return fmt.Errorf("flushing the state: %w", errors.Join(err, file.Close()))
	}
	return errors.Join(file.Close(), durable.Remove(file.Name()))
}
