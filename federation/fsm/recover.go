package fsm

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"fengsui/federation/durable"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// openRecovered is openReadable for a state that may not have been closed: it goes back to the checkpoint of the redo file and applies the
// entries after it again. A crash meanwhile only repeats that.
func openRecovered(path string, reg *registry) (s *store, aside, err error) {
	saved, err := os.ReadFile(path + redoSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return openReadable(path, reg.names)
	}
	var logs []*raft.Log
	if err == nil {
		logs, err = rollBack(path, saved)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("recovering the state %s: %w", path, err)
	}
	// No buckets are created yet: a second transaction could overwrite pages of the checkpoint.
	if s, aside, err = openReadable(path, nil); err != nil {
		return nil, nil, err
	}
	if aside == nil && len(logs) > 0 {
		err = reapply(s, reg, logs)
	}
	if err == nil {
		err = s.db.Sync() // the redo file may have been unusable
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
	return s, aside, nil
}

// rollBack puts the meta pages of the checkpoint back, and returns the entries after it. It changes nothing when the redo file has no
// checkpoint, or one of another state.
func rollBack(path string, saved []byte) (logs []*raft.Log, err error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	c, err := decodeRedo(saved)
	if c == nil {
		return nil, err
	}
	var metas metaPages
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: lockWait, PageSize: storePageBytes})
	if errors.Is(err, berrors.ErrTimeout) {
		return nil, errInUse
	}
	if err != nil {
		return nil, nil // openReadable says what is wrong with it
	}
	defer func() { err = errors.Join(err, db.Close()) }() // its lock keeps writers out
	var newest uint64
	if err := errors.Join(metas.read(file), db.View(func(tx *bbolt.Tx) error { newest = uint64(tx.ID()); return nil })); err != nil {
		return nil, err
	}
	// Only the last commit's meta page is in no record. With both unknown, the file was replaced or written by an earlier release.
	found := metas.sums()
	if newest < c.tx || !slices.ContainsFunc(c.sums, func(known [2]uint32) bool { return known[0] == found[0] || known[1] == found[1] }) {
		return nil, nil
	}
	if _, err := file.WriteAt(c.metas[:], 0); err != nil {
		return nil, err
	}
	return c.logs, durable.SyncData(file)
}

// reapply applies all entries in one flushed transaction.
func reapply(s *store, reg *registry, logs []*raft.Log) error {
	known := map[place]verdict{}
	all := func(tx *bbolt.Tx) error {
		at, err := readMeta(tx)
		if err == nil {
			err = createBuckets(tx, reg.names)
		}
		for rest := logs; len(rest) > 0 && err == nil; {
			var out *batch
			out, err = applyLogs(tx, reg, at, rest, known) // stops after a mark
			at, rest = out.at, rest[len(out.responses):]
		}
		return err
	}
	for {
		err := guarded("applying the redo file", func() error { return s.db.Update(all) })
		again, ok := errors.AsType[*undo](err)
		if !ok {
			return err
		}
		known[again.at] = again.verdict
	}
}
