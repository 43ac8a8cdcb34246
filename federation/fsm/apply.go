package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"

	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// position identifies the last log entry applied to the state.
type position struct {
	index, term uint64
}

var (
	metaKey           = []byte("state")
	metaBucketBytes   = []byte(metaBucket)
	errAlreadyApplied = errors.New("already applied before a restart: the result is no longer known")
	errLogMismatch    = errors.New(
		"the log and the state do not belong together: this node must be emptied and added again")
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
	return tx.Bucket(metaBucketBytes).Put(metaKey, b)
}

// readMeta returns the stored position, or the zero position if there is no meta record.
func readMeta(tx *bbolt.Tx) (position, error) {
	b := tx.Bucket(metaBucketBytes)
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

// change identifies a table that a command has written, or one of the table's topics.
type change struct{ table, topic string }

// batch is the outcome of applying consecutive log entries in one transaction.
type batch struct {
	responses []any           // one per log: []ledger.Result, or an error for an entry that was not applied
	changed   map[change]bool // tables and topics changed by accepted commands
	commands  int             // commands dispatched to tables, including follow-ups (commands that tables queue)
	refused   int             // refused commands from the log
	skipped   int             // unknown commands that were allowed to be skipped
	unaudited int             // commands whose audit record could not be written
	panics    []string        // table panics, each with its value, table and stack
	// endsWithMark means that the last entry had a KindMark command, which asks for a view of the state at exactly that
	// entry so that replicas can be compared. Later entries need another transaction.
	endsWithMark bool
	at           position // position after the last entry
}

// commandPos locates a command by its log index and its offset within the entry.
type commandPos struct {
	index   uint64
	command int
}

// attemptOutcome records how a command failed in an earlier attempt at the same transaction. The zero value means that
// the command has not failed.
type attemptOutcome struct {
	// if set, this is the command's final result and it is not run again; if nil, the command is run again
	refusal   *ledger.Refusal
	panicText string // text of the command's last panic
	skipAudit bool   // writing the audit record failed; apply the command without one
}

// undoError means that a failed command has already written to the transaction. bbolt has no savepoints, so the whole
// transaction is rolled back and retried without those writes.
type undoError struct {
	at commandPos
	attemptOutcome
}

func (u *undoError) Error() string {
	return fmt.Sprintf("command %d of entry %d must be undone", u.at.command, u.at.index)
}

// applyLogs applies log entries to the state in tx, whose last applied entry is start. It depends only on its
// arguments, and is used by Raft, by crash recovery and by tests. It stops early after an entry with a KindMark
// command, and then returns fewer responses than there are logs.
//
// On an *undoError the caller must roll back, add the error's outcome to outcomes, and retry. On any other error it
// must roll back and stop the replica.
func applyLogs(
	tx *bbolt.Tx, reg *registry, start position, logs []*raft.Log, outcomes map[commandPos]attemptOutcome,
) (*batch, error) {
	out := &batch{responses: make([]any, len(logs)), changed: map[change]bool{}, at: start}
	for i, l := range logs {
		if l.Index <= out.at.index {
			// The entry has already been applied, and is being replayed. Committed entries never change, and terms
			// never decrease along the log. Another term at the same index, or a higher term at an earlier index,
			// therefore proves that the log and the state come from different histories.
			sameIndexOtherTerm := l.Index == out.at.index && l.Term != out.at.term
			if sameIndexOtherTerm || l.Term > out.at.term {
				return out, fatalError(l,
					"checking", fmt.Errorf("entry %d has term %d, the state has applied up to %d of term %d: %w",
						l.Index, l.Term, out.at.index, out.at.term, errLogMismatch))
			}
			out.responses[i] = errAlreadyApplied
			continue
		}
		if l.Type == raft.LogCommand {
			results, err := applyEntry(tx, reg, l, outcomes, out)
			if err != nil {
				return out, err
			}
			out.responses[i] = results
		}
		out.at = position{index: l.Index, term: l.Term}
		if out.endsWithMark {
			out.responses = out.responses[:i+1]
			break
		}
	}
	if out.at == start {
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

// applyEntry applies the commands of one log entry, each followed by its audit record, and returns their results. A
// command that has a refusal in outcomes, from an earlier attempt at the transaction, is not run again.
func applyEntry(
	tx *bbolt.Tx, reg *registry, l *raft.Log, outcomes map[commandPos]attemptOutcome, out *batch,
) ([]ledger.Result, error) {
	cmds, err := DecodeEntry(l.Data)
	if err != nil {
		return nil, fatalError(l, "decoding", err)
	}
	results := make([]ledger.Result, len(cmds))
	for i := range cmds {
		c := &cmds[i]
		if c.Kind == KindMark {
			out.endsWithMark = true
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
		pos := commandPos{index: l.Index, command: i}
		// outcome starts as the result of earlier attempts at this transaction. If the command is run again, the result
		// of this attempt replaces it.
		outcome := outcomes[pos]
		if outcome.refusal == nil {
			// An execution runs c (its root) and the follow-up commands that c queues.
			e := execution{tx: tx, reg: reg, root: c, out: out}
			// execute returns a new outcome, so skipAudit is carried over from the earlier attempt.
			skipAudit := outcome.skipAudit
			results[i].Value, outcome, err = e.execute(outcome)
			outcome.skipAudit = skipAudit
			var undoErr *undoError
			switch {
			case errors.As(err, &undoErr):
				undoErr.at = pos
				return nil, undoErr
			case err != nil:
				return nil, fatalError(l, "applying", err)
			}
		}
		if outcome.refusal != nil {
			results[i].Err = outcome.refusal
			out.refused++
		}
		if outcome.panicText != "" {
			out.panics = append(out.panics, outcome.panicText)
		}
		if outcome.skipAudit {
			out.unaudited++
		} else if err := writeAuditRecord(tx, reg, c, results[i], out); err != nil {
			var undoErr *undoError
			if !errors.As(err, &undoErr) {
				return nil, fatalError(l, "writing down", err)
			}
			// The audit record has failed. Have the transaction retried without it.
			outcome.skipAudit = true
			return nil, &undoError{at: pos, attemptOutcome: outcome}
		}
	}
	return results, nil
}
