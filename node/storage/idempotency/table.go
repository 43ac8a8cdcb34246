package idempotency

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/fsm"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

// The table's commands. The numbers are a file format.
const (
	KindRemember uint16 = 522 // ID ‖ fingerprint ‖ result; a follow-up of the command that it records
	KindRecall   uint16 = 523 // ID; returns the fingerprint and result stored for it
)

// These values are file formats too.
const (
	tableName     = "once"
	flagOnce      = 1 << 7      // in ledger.Command.Flags
	codeDuplicate = 0xFFFF_FF00 // not used by any table

	prefixAnswer = 'a' // ID → fingerprint ‖ result
	prefixQueue  = 'q' // sequence → ID ‖ Unix seconds
	idSize       = 16
)

// Limits on stored results. A retry normally comes within a minute.
const (
	retention       = 24 * time.Hour
	entriesMax      = 1 << 15
	answerBytesMax  = 4 << 10
	prunePerCommand = 4 // old entries pruned per new one: faster than they arrive, but few per command
)

// Guard wraps the tables so that they refuse a command that was proposed under WithRequestKey and that they have
// already executed. It appends the table that records those commands.
func Guard(specs []fsm.Spec) []fsm.Spec {
	specs = slices.Clone(specs)
	for i, s := range specs {
		specs[i].Table = guardedTable{s.Table}
		// Trail builds a command's audit record. A duplicate gets none.
		if s.Trail != nil {
			specs[i].Trail = func(c *ledger.Command, answer ledger.Result) *ledger.Command {
				if isDuplicate(answer) {
					return nil
				}
				return s.Trail(c, answer)
			}
		}
	}
	return append(specs, fsm.Spec{Name: tableName, Kinds: []uint16{KindRemember, KindRecall}, Table: table{}})
}

func isDuplicate(r ledger.Result) bool { return errors.Is(r.Err, &ledger.Refusal{Code: codeDuplicate}) }

func answerKey(id []byte) []byte { return append([]byte{prefixAnswer}, id...) }

// bodyFingerprint distinguishes the commands of two attempts at one call, which have the same ID.
func bodyFingerprint(c *ledger.Command) []byte {
	sum := gmcrypto.SM3(c.Body)
	return sum[:16]
}

type guardedTable struct{ fsm.Table }

// Apply implements fsm.Table.
func (g guardedTable) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Flags&flagOnce == 0 {
		return g.Table.Apply(tx, c)
	}
	if tx.Read(tableName).Get(answerKey(c.ID[:])) != nil {
		return nil, &ledger.Refusal{Code: codeDuplicate, Text: "this command was carried out before"}
	}
	value, err := g.Table.Apply(tx, c)
	if err != nil {
		return nil, err // no effect, so a retry may be evaluated again
	}
	answer := []byte{0} // no fingerprint: executed, but the result is not stored
	if len(value) <= answerBytesMax {
		answer = append(bodyFingerprint(c), value...)
	}
	// Then queues a follow-up command, which records the result in this package's table.
	tx.Then(ledger.Command{Kind: KindRemember, Body: slices.Concat(c.ID[:], answer)})
	return value, nil
}

// table stores the IDs and results of executed commands.
type table struct{}

// Apply implements fsm.Table.
func (table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if len(c.Body) < idSize {
		return nil, fmt.Errorf("command kind %d names no other command", c.Kind)
	}
	b, id := tx.Bucket(), c.Body[:idSize]
	if c.Kind == KindRecall {
		return b.Get(answerKey(id)), nil
	}
	seq, err := b.NextSequence()
	if err != nil {
		return nil, err
	}
	return nil, errors.Join(
		b.Put(answerKey(id), bytes.Clone(c.Body[idSize:])),
		b.Put(binary.BigEndian.AppendUint64([]byte{prefixQueue}, seq),
			binary.BigEndian.AppendUint64(bytes.Clone(id), uint64(c.At.Unix()))),
		prune(b, c.At),
	)
}

// prune removes up to prunePerCommand of the oldest entries, if they exceed the retention or the entry limit.
func prune(b *bbolt.Bucket, now time.Time) error {
	for range prunePerCommand {
		k, v := b.Cursor().Seek([]byte{prefixQueue}) // always found, because the newest entry is never pruned
		seq := binary.BigEndian.Uint64(k[1:])
		at := time.Unix(int64(binary.BigEndian.Uint64(v[idSize:])), 0)
		if b.Sequence()-seq < entriesMax && now.Sub(at) < retention {
			return nil
		}
		if err := errors.Join(b.Delete(answerKey(v[:idSize])), b.Delete(k)); err != nil {
			return err
		}
	}
	return nil
}
