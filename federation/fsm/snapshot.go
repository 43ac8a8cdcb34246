package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// Snapshot stream, big-endian: a header of 28 bytes, then a framed stream of items.
//
//	0   8 B  "FSUISNAP"
//	8   u16  format, 1
//	10  u16  reserved, 0
//	12  u64  index of the last applied entry
//	20  u64  its term
const (
	snapshotMagic       = "FSUISNAP"
	snapshotFormat      = 1
	snapshotHeaderBytes = 28
	snapshotLabel       = "fengsui fsm snapshot v1"
)

func snapshotHeader(at position) []byte {
	b := append(make([]byte, 0, snapshotHeaderBytes), snapshotMagic...)
	b = binary.BigEndian.AppendUint16(b, snapshotFormat)
	b = binary.BigEndian.AppendUint16(b, 0)
	b = binary.BigEndian.AppendUint64(b, at.index)
	return binary.BigEndian.AppendUint64(b, at.term)
}

func parseSnapshotHeader(b []byte) (position, error) {
	if string(b[:8]) != snapshotMagic {
		return position{}, fmt.Errorf("snapshot: %w: invalid header", ErrCorrupt)
	}
	// The format and the reserved field are read as one number.
	if f := binary.BigEndian.Uint32(b[8:]); f != snapshotFormat<<16 {
		return position{}, fmt.Errorf("snapshot of format %d.%d, this version reads %d.0: %w", f>>16, f&0xffff,
			snapshotFormat, ErrTooNew)
	}
	return position{index: binary.BigEndian.Uint64(b[12:]), term: binary.BigEndian.Uint64(b[20:])}, nil
}

// ReadSnapshotHeader returns the index and term of the last entry in a snapshot. The rest of r is left unread and
// unverified.
func ReadSnapshotHeader(r io.Reader) (index, term uint64, err error) {
	var b [snapshotHeaderBytes]byte
	if err := readFull(r, b[:]); err != nil {
		return 0, 0, fmt.Errorf("snapshot: %w", err)
	}
	at, err := parseSnapshotHeader(b[:])
	return at.index, at.term, err
}

// Snapshot begins a snapshot of the current state; Raft calls it between two batches. It only opens a read transaction,
// and Persist does the work concurrently with Apply.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	fatal := f.fatal
	at := f.applied
	replayed := f.receivedIndex
	f.mu.Unlock()
	if fatal != nil {
		// After a fatal error, the state lacks entries that Raft considers applied, so a snapshot would be incomplete.
		return nil, fatal
	}
	// After a restart, Raft replays its log, and the stored state may be ahead of that replay. Refuse a snapshot until
	// the replay has reached the state's position.
	if replayed < at.index {
		return nil, ErrReplaying
	}
	s, err := f.acquireStore()
	if err != nil {
		return nil, err
	}
	tx, err := s.db.Begin(false)
	if err != nil {
		s.release()
		return nil, fmt.Errorf("beginning a snapshot: %w", err)
	}
	f.mu.Lock()
	f.stats.Snapshots++
	f.mu.Unlock()
	return &snapshot{store: s, tx: tx}, nil
}

// Copy writes the current state to w as a snapshot, for a backup, and returns the index of its last entry. It does not
// block Apply.
func (f *FSM) Copy(w io.Writer) (index uint64, err error) {
	err = f.View(func(tx *bbolt.Tx) error {
		at, err := readMeta(tx)
		if err != nil {
			return err
		}
		index = at.index
		return writeSnapshot(w, tx)
	})
	if err != nil {
		return 0, fmt.Errorf("copying the state: %w", err)
	}
	return index, nil
}

// snapshot is a read transaction waiting to be written out.
type snapshot struct {
	store *store
	tx    *bbolt.Tx
}

// Persist streams the snapshot to sink and closes it, or cancels it on an error.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	if err := catchReadFault("reading the state", func() error { return writeSnapshot(sink, s.tx) }); err != nil {
		return fmt.Errorf("writing snapshot %s: %w", sink.ID(), errors.Join(err, sink.Cancel()))
	}
	return sink.Close()
}

func writeSnapshot(w io.Writer, tx *bbolt.Tx) error {
	at, err := readMeta(tx)
	if err != nil {
		return err
	}
	header := snapshotHeader(at)
	if _, err := w.Write(header); err != nil {
		return err
	}
	// The stream's running digest starts from the label and the header, so it also detects a damaged header.
	out := newFrameWriter(w, newDigestChain(snapshotLabel, header))
	if err := writeState(out, tx); err != nil {
		return err
	}
	_, err = out.finish()
	return err
}

// Release ends the read transaction. Raft calls it exactly once.
func (s *snapshot) Release() {
	// A read transaction's rollback only fails when it has ended already.
	_ = s.tx.Rollback()
	s.store.release()
}
