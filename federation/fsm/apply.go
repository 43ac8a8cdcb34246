package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"

	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// position is the log entry up to which the state has been changed.
type position struct {
	index, term uint64
}

var (
	metaKey           = []byte("state")
	metaName          = []byte(metaBucket)
	errAlreadyApplied = errors.New("already applied before a restart: the result is no longer known")
	errLogMismatch    = errors.New("the log and the state do not belong together: this node must be emptied and added again")
)

// Meta record layout, big-endian: u16 format, u64 applied index, u64 applied term.
const (
	storeFormat     = 1
	metaRecordBytes = 2 + 8 + 8
)

func writeMeta(tx *bbolt.Tx, at position) error {
	b := make([]byte, 0, metaRecordBytes)
	b = binary.BigEndian.AppendUint16(b, storeFormat)
	b = binary.BigEndian.AppendUint64(b, at.index)
	b = binary.BigEndian.AppendUint64(b, at.term)
	return tx.Bucket(metaName).Put(metaKey, b)
}

// readMeta returns the stored position; a state without a record is at the beginning.
func readMeta(tx *bbolt.Tx) (position, error) {
	b := tx.Bucket(metaName)
	if b == nil {
		return position{}, nil
	}
	rec := b.Get(metaKey)
	if rec == nil {
		return position{}, nil
	}
	if len(rec) < 2 {
		return position{}, fmt.Errorf("reading the state's position: %w: record of %d bytes", ErrCorrupt, len(rec))
	}
	if f := binary.BigEndian.Uint16(rec); f != storeFormat {
		return position{}, fmt.Errorf("the state has format %d, this version reads %d: %w", f, storeFormat, ErrTooNew)
	}
	if len(rec) != metaRecordBytes {
		return position{}, fmt.Errorf("reading the state's position: %w: record of %d bytes", ErrCorrupt, len(rec))
	}
	return position{index: binary.BigEndian.Uint64(rec[2:]), term: binary.BigEndian.Uint64(rec[10:])}, nil
}

// change is a table that a command has written, or a topic of it that was woken.
type change struct{ table, topic string }

// batch is the outcome of applying consecutive log entries in one transaction.
type batch struct {
	responses []any           // one per log: []ledger.Result, or an error for an entry that was not applied
	changed   map[change]bool // by commands that were accepted
	commands  int             // commands dispatched to tables, follow-ups too
	refused   int             // commands of the log refused
	skipped   int             // unknown but ignorable
	unaudited int             // commands whose trail could not be written
	panics    []string        // of tables: what, where, and the stack
	marked    bool            // the last entry asked for a mark: those after it are left for another transaction
	at        position        // after the last entry
}

// commandPos names one command of the log.
type commandPos struct {
	index   uint64
	command int
}

// attemptOutcome is what an earlier try of the same transaction found out about a command.
type attemptOutcome struct {
	refusal   *ledger.Refusal // the answer: do not carry it out again; nil = try once more
	panic     string          // its last one
	skipAudit bool            // writing it down failed: it stands without
}

// undoError says that a command has left its mark in the transaction and must not have. bbolt has
// no savepoints, so everything is rolled back and done again without it.
type undoError struct {
	at commandPos
	attemptOutcome
}

func (u *undoError) Error() string {
	return fmt.Sprintf("command %d of entry %d must be undone", u.at.command, u.at.index)
}

// applyLogs is the state machine itself: a function of the transaction, the registry,
// the stored position and the entries. It is used by raft, by restarts and by tests.
// An *undo means that the transaction must be rolled back and tried again, knowing that;
// any other error that it must be rolled back and the replica stop.
func applyLogs(tx *bbolt.Tx, reg *registry, at position, logs []*raft.Log, known map[commandPos]attemptOutcome) (*batch, error) {
	out := &batch{responses: make([]any, len(logs)), changed: map[change]bool{}, at: at}
	for i, l := range logs {
		if l.Index <= out.at.index {
			// A replay. Committed entries never change, so a differing term proves that log
			// and state come from different histories.
			if l.Index == out.at.index && l.Term != out.at.term || l.Term > out.at.term {
				return out, fatalError(l, "checking", fmt.Errorf("entry %d has term %d, the state has applied up to %d of term %d: %w", l.Index, l.Term, out.at.index, out.at.term, errLogMismatch))
			}
			out.responses[i] = errAlreadyApplied
			continue
		}
		if l.Type == raft.LogCommand {
			results, err := applyEntry(tx, reg, l, known, out)
			if err != nil {
				return out, err
			}
			out.responses[i] = results
		}
		out.at = position{index: l.Index, term: l.Term}
		if out.marked {
			out.responses = out.responses[:i+1]
			break
		}
	}
	if out.at == at {
		return out, nil
	}
	if err := writeMeta(tx, out.at); err != nil {
		return out, &FatalError{Step: "recording", Index: out.at.index, Err: err}
	}
	return out, nil
}

func fatalError(l *raft.Log, step string, err error) error {
	return &FatalError{Step: step, Index: l.Index, Err: err}
}

func applyEntry(tx *bbolt.Tx, reg *registry, l *raft.Log, known map[commandPos]attemptOutcome, out *batch) ([]ledger.Result, error) {
	cmds, err := DecodeEntry(l.Data)
	if err != nil {
		return nil, fatalError(l, "decoding", err)
	}
	results := make([]ledger.Result, len(cmds))
	for i := range cmds {
		c := &cmds[i]
		if c.Kind == KindMark {
			out.marked = true
			continue
		}
		if err := reg.check(c); err != nil {
			if c.Flags&ledger.FlagIgnoreUnknown == 0 {
				return nil, fatalError(l, "dispatching", err)
			}
			out.skipped++
			results[i].Err = &ledger.Refusal{Code: ledger.CodeUnknownKind, Text: err.Error()}
			continue
		}
		at := commandPos{l.Index, i}
		v := known[at]
		if v.refusal == nil {
			e := execution{tx: tx, reg: reg, root: c, out: out}
			skipAudit := v.skipAudit
			results[i].Value, v, err = e.execute(v)
			v.skipAudit = skipAudit
			var undoErr *undoError
			switch {
			case errors.As(err, &undoErr):
				undoErr.at = at
				return nil, undoErr
			case err != nil:
				return nil, fatalError(l, "applying", err)
			}
		}
		if v.refusal != nil {
			results[i].Err = v.refusal
			out.refused++
		}
		if v.panic != "" {
			out.panics = append(out.panics, v.panic)
		}
		if v.skipAudit {
			out.unaudited++
		} else if err := writeAuditRecord(tx, reg, c, results[i], out); err != nil {
			var undoErr *undoError
			if !errors.As(err, &undoErr) {
				return nil, fatalError(l, "writing down", err)
			}
			v.skipAudit = true
			return nil, &undoError{at: at, attemptOutcome: v}
		}
	}
	return results, nil
}
