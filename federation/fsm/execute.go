package fsm

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"runtime/debug"

	"fengsui/federation/ledger"
	"fengsui/gmcrypto"

	"go.etcd.io/bbolt"
)

// execution tracks one command from the Raft log (the root) and all its follow-ups. A table is a part of the replicated
// state that applies certain kinds of command. A follow-up is a further command that a table queues to run atomically
// with the root.
type execution struct {
	tx            *bbolt.Tx
	reg           *registry
	root          *ledger.Command
	out           *batch // collects the outcome of all log entries in the transaction
	followUps     int    // number so far
	followUpBytes int    // total size of the follow-ups' bodies
}

// execute runs the command and its follow-ups, depth first.
//
// If the table refuses the root command, nothing has been written, and the refusal is the command's result. A refused
// follow-up or a panic may leave partial writes. execute then returns an *undoError, which makes the caller roll back
// the transaction and retry it.
//
// previous is the outcome of the earlier attempt, if any. It shows whether the command has panicked before.
func (e *execution) execute(previous attemptOutcome) ([]byte, attemptOutcome, error) {
	value, refusal, err := e.run(e.root, 0)
	if p, panicked := err.(*tablePanic); panicked { //nolint:errorlint // made in this file and never wrapped
		outcome := attemptOutcome{panicText: p.text}
		if previous.panicText != "" { // a second panic is caused by the command and is not transient
			outcome.refusal = &ledger.Refusal{
				Code: ledger.CodePanic,
				Text: fmt.Sprintf(
					"table %q failed on command kind %d: it has had no effect, and the program has a fault to report",
					p.table, p.kind),
			}
		}
		return nil, attemptOutcome{}, &undoError{attemptOutcome: outcome}
	}
	return value, attemptOutcome{refusal: refusal}, err
}

// run applies one command and then its follow-ups. The command from the log has depth 0.
func (e *execution) run(c *ledger.Command, depth int) ([]byte, *ledger.Refusal, error) {
	info := e.reg.kinds[c.Kind]
	tx := ledger.NewTx(e.tx.Bucket(info.name))
	e.out.commands++
	value, refusal, err := applyCommand(tx, info, c)
	if err != nil || refusal != nil {
		return nil, refusal, err
	}
	// Record whose watchers to wake after the commit: those of the table, and those of each topic that it has named.
	e.out.changed[change{table: string(info.name)}] = true
	for _, topic := range tx.Topics() {
		e.out.changed[change{table: string(info.name), topic: topic}] = true
	}
	for i, followUp := range tx.FollowUps() {
		e.followUps++
		e.followUpBytes += len(followUp.Body)
		// Follow-ups are limited per command, in total number, in total size and in depth.
		tooMany := i == followUpsPerCommandMax || e.followUps > followUpsMax
		tooLarge := e.followUpBytes > followUpBytesMax
		tooDeep := depth == followUpDepthMax
		if tooMany || tooLarge || tooDeep {
			return nil, nil, &undoError{
				attemptOutcome: attemptOutcome{refusal: &ledger.Refusal{Code: ledger.CodeFollowUps, Text: fmt.Sprintf(
					"command kind %d has too many consequences: at most %d each, %d in all, %d deep, %d bytes",
					e.root.Kind, followUpsPerCommandMax, followUpsMax, followUpDepthMax, followUpBytesMax)}},
			}
		}
		// A version of 0 means 1. A follow-up has no flags, and inherits the root command's time, actor and detail.
		followUp.Version = max(followUp.Version, 1)
		followUp.Flags = 0
		followUp.At, followUp.Actor, followUp.Detail = e.root.At, e.root.Actor, e.root.Detail
		followUp.ID = followUpID(e.root.ID, e.followUps)
		var refusal *ledger.Refusal
		err := e.reg.check(&followUp)
		// The follow-up is invalid. That is a bug in the table, but it is the same on all replicas, so it is treated as
		// a refusal and does not stop the site.
		if err != nil {
			refusal = &ledger.Refusal{Code: ledger.CodeUnknownKind, Text: err.Error()}
			err = nil
		} else {
			_, refusal, err = e.run(&followUp, depth+1)
		}
		if refusal != nil {
			err = &undoError{attemptOutcome: attemptOutcome{refusal: refusal}}
		}
		if err != nil {
			return nil, nil, err
		}
	}
	return value, nil, nil
}

// writeAuditRecord applies the command that adds the finished command c to the audit trail. reg.auditCommand builds
// that command, and is nil if no table keeps an audit trail.
//
// A failure to write the record must not fail c. writeAuditRecord therefore returns an *undoError without an outcome,
// and the caller retries the transaction without the audit record.
func writeAuditRecord(tx *bbolt.Tx, reg *registry, c *ledger.Command, result ledger.Result, out *batch) error {
	if reg.auditCommand == nil {
		return nil
	}
	record := reg.auditCommand(c, result)
	if record == nil {
		return nil
	}
	record.Version = max(record.Version, 1)
	record.At, record.Actor, record.Detail = c.At, c.Actor, c.Detail
	record.ID = followUpID(c.ID, 0) // follow-ups are numbered from 1, so 0 is free
	if err := reg.check(record); err != nil {
		return &undoError{}
	}
	e := execution{tx: tx, reg: reg, root: record, out: out}
	_, outcome, err := e.execute(attemptOutcome{})
	if outcome.refusal != nil {
		return &undoError{}
	}
	return err
}

// followUpID derives the ID of the nth follow-up from the root command's ID, so it is the same on every replica and on
// a retry.
func followUpID(root [16]byte, n int) [16]byte {
	sum := gmcrypto.SM3(binary.BigEndian.AppendUint16(root[:], uint16(n)))
	return [16]byte(sum[:16])
}

// tablePanic is a panic recovered from a table. It fails only the command that triggered it.
type tablePanic struct {
	table string
	kind  uint16
	text  string
}

func (p *tablePanic) Error() string { return p.text }

// applyCommand calls the table's Apply. A read fault in the memory-mapped file arrives as a panic with an address. It
// is caused by this replica's disk, so it stops the state machine. Any other panic is a bug that affects every replica
// equally.
func applyCommand(tx *ledger.Tx, info tableInfo, c *ledger.Command) (value []byte, refusal *ledger.Refusal, err error) {
	defer func() {
		p := recover()
		if p == nil {
			return
		}
		text := fmt.Sprintf("table %q, kind %d version %d: panic: %v\n%s", info.name, c.Kind, c.Version, p,
			debug.Stack())
		if _, isFault := p.(interface{ Addr() uintptr }); isFault {
			err = fmt.Errorf("reading the state: %s", text)
			return
		}
		err = &tablePanic{table: string(info.name), kind: c.Kind, text: text}
	}()
	v, applyErr := info.table.Apply(tx, c)
	if applyErr != nil {
		return nil, ledger.RefusalOf(applyErr), nil
	}
	return bytes.Clone(v), nil, nil
}
