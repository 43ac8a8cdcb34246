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

// redoSuffix names the redo file, which lies beside an open state.
const redoSuffix = ".redo"

// redoLog makes a small transaction durable with one sequential flush instead of bbolt's two scattered ones. It holds a checkpoint of the
// state and the entries applied since; DESIGN.md §8 says why that is safe. Only the goroutine that applies uses it.
type redoLog struct {
	db    *bbolt.DB
	state *os.File // db's own

	file       *os.File  // nil until the first small transaction
	checkpoint *bbolt.Tx // keeps its pages from being reused; nil while the state is flushed at every commit
	last       int64     // where the newest record is
	end        int64     // where the next record goes
	seed       uint32    // the header's checksum, from which those of its records start

	// Kept for their memory.
	metas  metaPages
	buffer []byte

	createFailed bool  // the file could not be made
	failed       error // a flush or a commit has failed, and another flush would falsely succeed
}

// AvoidRedo leaves all flushing to bbolt from the next transaction on, or ends that. It is for the time in which the program that follows a
// power cut may be an earlier release, which knows no redo file.
func (f *FSM) AvoidRedo(avoid bool) { f.avoidRedo.Store(avoid) }

// prepare is called just before the transaction that has applied logs to the state at path commits. It makes the entries durable and lets
// bbolt skip its flushes, or else leaves flushing to bbolt.
func (r *redoLog) prepare(path string, tx *bbolt.Tx, logs []*raft.Log, avoid bool) error {
	size := redoRecordLen(logs)
	// Growing the memory map would wait for the checkpoint for ever.
	useRedo := !avoid && size <= redoRecordBytesMax && tx.Size() < storeMapBytesMin/2
	if !useRedo || r.end+size > redoBytes || r.checkpoint != nil && tx.Size()-r.checkpoint.Size() > redoGrowthBytesMax {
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

// ensureFile tells whether the file is there. It is written in full, so that later flushes change no metadata and need no free space.
func (r *redoLog) ensureFile(path string) bool {
	if r.file != nil || r.createFailed {
		return !r.createFailed
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		r.createFailed = true
		return false
	}
	// Page by page: the kernel would otherwise cache it in large pieces, and write a whole piece for each record.
	for page, at := make([]byte, storePageBytes), 0; at < redoBytes && err == nil; at += storePageBytes {
		_, err = f.Write(page)
	}
	if err != nil || f.Sync() != nil || durable.SyncDir(filepath.Dir(path)) != nil {
		_ = errors.Join(f.Close(), durable.Remove(path)) // without a header it means nothing
		r.createFailed = true
		return false
	}
	r.file = f
	return true
}

// append writes a record, after a header if it is the first.
func (r *redoLog) append(logs []*raft.Log) (err error) {
	if err := r.metas.read(r.state); err != nil {
		return err
	}
	b := r.buffer[:0]
	if r.checkpoint == nil {
		if r.checkpoint, err = r.db.Begin(false); err != nil {
			return err
		}
		b, r.seed = appendRedoHeader(b, uint64(r.checkpoint.ID()), &r.metas)
		r.db.NoSync = true
	}
	r.last = r.end + int64(len(b))
	r.buffer = appendRedoRecord(b, r.seed, r.metas.sums(), logs)
	if _, err := r.file.WriteAt(r.buffer, r.end); err != nil {
		return err
	}
	r.end = roundUpToPage(r.end + int64(len(r.buffer)))
	return durable.SyncData(r.file)
}

// abandonCommit is called when bbolt could not commit the transaction that was prepared. bbolt flushes when it grows the file, so the error may be
// that of an earlier write-back, which no later flush reports again. The redo file is therefore kept, and the next opening recovers from it.
func (r *redoLog) abandonCommit(cause error) {
	if r.checkpoint == nil {
		return
	}
	r.failed = cause
	// Nobody has seen these entries, and raft applies them again. Without them recovery needs no more room than the state had, so it also works
	// on a full disk. If this write fails, recovery applies them, which is correct too.
	_, _ = r.file.WriteAt(appendRedoRecord(nil, r.seed, r.metas.sums(), nil), r.last)
}

// flushState makes the state's file complete without the redo file, and withdraws the checkpoint.
func (r *redoLog) flushState() error {
	if r.checkpoint == nil || r.failed != nil {
		return r.failed
	}
	if r.failed = durable.SyncData(r.state); r.failed != nil {
		return r.failed
	}
	if _, r.failed = r.file.WriteAt(make([]byte, len(redoMagic)), 0); r.failed != nil {
		return r.failed
	}
	if r.failed = durable.SyncData(r.file); r.failed != nil {
		return r.failed
	}
	r.release()
	return nil
}

func (r *redoLog) release() {
	if r.checkpoint != nil {
		_ = r.checkpoint.Rollback() // of a read transaction: only fails when it has ended already
	}
	r.checkpoint, r.end, r.db.NoSync = nil, 0, false
}

// close flushes the state and removes the file. After a failure the file stays, and the next opening recovers from it.
func (r *redoLog) close() error {
	if r.file == nil {
		return nil
	}
	reported := r.failed != nil
	err := r.flushState()
	r.release()
	file := r.file
	r.file = nil
	switch {
	case reported:
		return file.Close()
	case err != nil:
		return fmt.Errorf("flushing the state: %w", errors.Join(err, file.Close()))
	}
	return errors.Join(file.Close(), durable.Remove(file.Name()))
}
