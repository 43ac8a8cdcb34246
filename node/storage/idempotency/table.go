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

// These are the kinds of command of this package's table. A table is a part of the replicated ledger's state, and
// applies the commands of certain kinds. The numbers are stored on disk and must not change.
//
// The comments give the layout of each command's body, with ‖ for concatenation. ID is the ID of the command whose
// result is stored, and the fingerprint is a hash of that command's body.
const (
	KindRemember uint16 = 522 // ID ‖ fingerprint ‖ result; applied directly after the command that it records
	KindRecall   uint16 = 523 // ID; returns the fingerprint and result stored for it
)

// These values are stored on disk too, and must not change.
const (
	tableName     = "once"
	flagOnce      = 1 << 7      // set in ledger.Command.Flags if the command may take effect only once
	codeDuplicate = 0xFFFF_FF00 // the refusal code for a repeated command; no other table uses it

	prefixResult = 'a' // ID → fingerprint ‖ result
	prefixQueue  = 'q' // sequence → ID ‖ Unix seconds; lists the results by age, for pruning
	idSize       = 16
)

// Limits on stored results. A retry normally comes within a minute.
const (
	retention      = 24 * time.Hour
	entriesMax     = 1 << 15
	resultBytesMax = 4 << 10
	// old entries pruned per new one; above 1 so that a backlog shrinks, and small so that a command stays cheap
	prunePerCommand = 4
)

// Guard wraps the ledger's tables so that a command proposed under WithRequestKey takes effect only once. A wrapped
// table refuses such a command if it has already executed it. Guard also appends this package's table, which records
// the executed commands.
func Guard(specs []fsm.Spec) []fsm.Spec {
	specs = slices.Clone(specs)
	for i, s := range specs {
		specs[i].Table = guardedTable{s.Table}
		// Trail builds a command's audit record. A duplicate gets none.
		if s.Trail != nil {
			specs[i].Trail = func(c *ledger.Command, result ledger.Result) *ledger.Command {
				if isDuplicate(result) {
					return nil
				}
				return s.Trail(c, result)
			}
		}
	}
	return append(specs, fsm.Spec{Name: tableName, Kinds: []uint16{KindRemember, KindRecall}, Table: table{}})
}

func isDuplicate(r ledger.Result) bool { return errors.Is(r.Err, &ledger.Refusal{Code: codeDuplicate}) }

func resultKey(id []byte) []byte { return append([]byte{prefixResult}, id...) }

// bodyFingerprint returns a short hash of a command's body. Two attempts at one request propose commands with the same
// ID, but their bodies may differ. The fingerprint lets a retry check that the stored result belongs to the same body.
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
	if tx.Read(tableName).Get(resultKey(c.ID[:])) != nil {
		return nil, &ledger.Refusal{Code: codeDuplicate, Text: "this command was carried out before"}
	}
	value, err := g.Table.Apply(tx, c)
	if err != nil {
		return nil, err // the command had no effect, so it is not recorded and a retry may run it again
	}
	// If the result is too large to store, a single zero byte records only that the command was executed.
	stored := []byte{0}
	if len(value) <= resultBytesMax {
		stored = append(bodyFingerprint(c), value...)
	}
	// tx.Then queues a follow-up command, which records the result in this package's table.
	tx.Then(ledger.Command{Kind: KindRemember, Body: slices.Concat(c.ID[:], stored)})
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
		return b.Get(resultKey(id)), nil
	}
	// The command is KindRemember. Store the result, add it to the queue, and prune the oldest entries.
	seq, err := b.NextSequence()
	if err != nil {
		return nil, err
	}
	return nil, errors.Join(
		b.Put(resultKey(id), bytes.Clone(c.Body[idSize:])),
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
		if err := errors.Join(b.Delete(resultKey(v[:idSize])), b.Delete(k)); err != nil {
			return err
		}
	}
	return nil
}
