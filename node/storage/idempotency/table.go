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
	KindRemember uint16 = 522 // ID ‖ mark ‖ answer; follows the command that it is about
	KindRecall   uint16 = 523 // ID; answers what was remembered behind it
)

// File formats too.
const (
	tableName     = "once"
	flagOnce      = 1 << 7      // in ledger.Command.Flags
	codeDuplicate = 0xFFFF_FF00 // no table's own

	prefixAnswer = 'a' // ID → mark ‖ answer
	prefixQueue  = 'q' // sequence → ID ‖ Unix seconds
	idSize       = 16
)

// What is remembered. A retry comes within a minute.
const (
	retention       = 24 * time.Hour
	entriesMax      = 1 << 15
	answerBytesMax  = 4 << 10
	prunePerCommand = 4 // old ones go with each new one: faster than they come, and never many in one command
)

// Guard returns the tables, made to refuse a command of a Call that they have carried out before, and the table that remembers which those are.
func Guard(specs []fsm.Spec) []fsm.Spec {
	specs = slices.Clone(specs)
	for i, s := range specs {
		specs[i].Table = guardedTable{s.Table}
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

// bodyFingerprint tells the commands of two attempts at one call apart, which have the same ID.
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
		return nil, err // no effect, so a repeat may be judged anew
	}
	answer := []byte{0} // no mark: done, but the answer is not kept
	if len(value) <= answerBytesMax {
		answer = append(bodyFingerprint(c), value...)
	}
	tx.Then(ledger.Command{Kind: KindRemember, Body: slices.Concat(c.ID[:], answer)})
	return value, nil
}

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
		b.Put(binary.BigEndian.AppendUint64([]byte{prefixQueue}, seq), binary.BigEndian.AppendUint64(bytes.Clone(id), uint64(c.At.Unix()))),
		prune(b, c.At),
	)
}

func prune(b *bbolt.Bucket, now time.Time) error {
	for range prunePerCommand {
		k, v := b.Cursor().Seek([]byte{prefixQueue}) // there is one: the newest is never forgotten
		seq, at := binary.BigEndian.Uint64(k[1:]), time.Unix(int64(binary.BigEndian.Uint64(v[idSize:])), 0)
		if b.Sequence()-seq < entriesMax && now.Sub(at) < retention {
			return nil
		}
		if err := errors.Join(b.Delete(answerKey(v[:idSize])), b.Delete(k)); err != nil {
			return err
		}
	}
	return nil
}
