package fsm

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/federation/boltfile"
	"fengsui/federation/durable"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// openRecovered opens the state, after recovering from an unclean shutdown if there is a redo file. That file holds a
// checkpoint of the state and the entries applied since, so recovery rolls back to the checkpoint and reapplies the
// entries. After a crash during recovery, recovery simply runs again. If the state file was unreadable and has been
// replaced by an empty one, asideReason says why.
func openRecovered(path string, reg *registry) (s *store, asideReason, err error) {
	redoData, err := os.ReadFile(path + redoSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return openReadable(path, reg.names)
	}
	var logs []*raft.Log
	if err == nil {
		logs, err = rollBack(path, redoData)
	}
	// A checkpoint of a different state file is not an error. The state is then opened as it is.
	checkpointIsForeign := errors.Is(err, errForeignCheckpoint)
	if err != nil && !checkpointIsForeign {
		return nil, nil, fmt.Errorf("recovering the state %s: %w", path, err)
	}
	// Pass no bucket names, so that no buckets are created yet. That would take a second transaction, which could
	// overwrite pages of the checkpoint.
	s, asideReason, err = openReadable(path, nil)
	if err != nil {
		return nil, nil, err
	}
	s.redoFileIgnored = checkpointIsForeign
	if asideReason == nil && len(logs) > 0 {
		err = reapply(s, reg, logs)
	}
	if err == nil {
		// Flush before removing the redo file. If that file was unusable, nothing above has flushed the state.
		err = s.db.Sync()
	}
	if err == nil {
		err = errors.Join(durable.Remove(path+redoSuffix), durable.SyncDir(filepath.Dir(path)))
	}
	if err == nil {
		err = s.ensureBuckets(reg.names)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("recovering the state %s: %w", path, errors.Join(err, s.close()))
	}
	return s, asideReason, nil
}

// errForeignCheckpoint means that the redo file's checkpoint belongs to a different state file.
var errForeignCheckpoint = errors.New("the checkpoint belongs to another state")

// rollBack restores the checkpoint's meta pages and returns the entries applied after the checkpoint. It changes
// nothing if the redo file has no checkpoint, or one of a different state file. The meta pages are bbolt's two root
// pages, which commits write alternately.
func rollBack(path string, redoData []byte) (logs []*raft.Log, err error) {
	redo, err := decodeRedo(redoData)
	// The redo file has no checkpoint, or cannot be decoded.
	if redo == nil {
		return nil, err
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errForeignCheckpoint
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if err := lockState(file); err != nil {
		return nil, err
	}
	// The pages are read without bbolt, which hides one damaged meta page and refuses a file with two.
	var metas metaPages
	err = metas.read(file)
	if errors.Is(err, io.EOF) {
		return nil, errForeignCheckpoint
	}
	if err != nil {
		return nil, err
	}
	if !redo.belongsTo(&metas) {
		return nil, errForeignCheckpoint
	}
	if _, err := file.WriteAt(redo.metas[:], 0); err != nil {
		return nil, err
	}
	return redo.logs, durable.SyncData(file)
}

// lockState takes the same file lock as bbolt, with the same timeout.
func lockState(file *os.File) error {
	const attempts = 6
	for range attempts {
		locked, err := durable.TryLock(file)
		if locked || err != nil {
			return err
		}
		time.Sleep(lockTimeout / attempts)
	}
	return errInUse
}

// belongsTo reports whether the checkpoint was taken from the state file that has these meta pages. A damaged page
// could be one that we wrote, so only a page with a valid checksum can prove that the file was replaced, or written by
// an earlier release.
func (c *redoContent) belongsTo(metas *metaPages) bool {
	var intact, recorded int
	var newestTxID uint64
	for id := range 2 {
		page := metas[id*storePageBytes : (id+1)*storePageBytes]
		txID, reconstructed, ok := boltfile.ParseMetaPage(page, id)
		if !ok {
			continue
		}
		intact++
		newestTxID = max(newestTxID, txID)
		// bbolt's own checksum covers neither the page header nor the padding, so the page is also compared in the form
		// in which bbolt wrote it.
		if c.hasSum(id, crc32c(page)) || c.hasSum(id, crc32c(reconstructed)) {
			recorded++
		}
	}
	// intact counts the meta pages that are undamaged, and recorded counts those of them whose checksum is in the redo
	// file. With no intact page, nothing proves that the file is a different one.
	switch intact {
	case 0:
		return true
	case 1:
		// The one intact page must be recorded, or be that of the last commit. c.tx is the transaction ID at the
		// checkpoint, and c.sums has one record for the checkpoint and one for each later commit. A record holds the
		// checksums from before its commit, so only the last commit's meta page appears in no record.
		lastCommit := c.tx + uint64(len(c.sums)-1)
		return recorded == 1 || newestTxID == lastCommit
	default:
		// Both pages are intact. At least one must be recorded, and the file must not be older than the checkpoint.
		return recorded > 0 && newestTxID >= c.tx
	}
}

// hasSum reports whether meta page id has had this checksum since the checkpoint.
func (c *redoContent) hasSum(id int, sum uint32) bool {
	return slices.ContainsFunc(c.sums, func(known [2]uint32) bool { return known[id] == sum })
}

// reapply applies all entries in one flushed transaction. A command that fails after it has written aborts the
// transaction with an undoError. Its outcome is then recorded in outcomes, by the command's position in the log, and
// the transaction is repeated without that command's writes.
func reapply(s *store, reg *registry, logs []*raft.Log) error {
	outcomes := map[commandPos]attemptOutcome{}
	reapplyAll := func(tx *bbolt.Tx) error {
		applied, err := readMeta(tx)
		if err == nil {
			err = createBuckets(tx, reg.names)
		}
		rest := logs
		for len(rest) > 0 && err == nil {
			var result *batch
			// applyLogs returns early after a KindMark command, which marks a point at which replicas compare their
			// states. The loop then continues with the remaining entries.
			result, err = applyLogs(tx, reg, applied, rest, outcomes)
			// Continue from the position that was reached. There is one response for each entry that was applied.
			applied = result.at
			rest = rest[len(result.responses):]
		}
		return err
	}
	for {
		err := catchReadFault("applying the redo file", func() error { return s.db.Update(reapplyAll) })
		undoErr, ok := errors.AsType[*undoError](err)
		if !ok {
			return err
		}
		outcomes[undoErr.at] = undoErr.attemptOutcome
	}
}
