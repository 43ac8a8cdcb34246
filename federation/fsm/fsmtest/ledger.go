package fsmtest

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
)

// ErrDown is returned by Propose while the ledger is down.
var ErrDown = errors.New("no quorum")

// Ledger is a site's state without replication. As in a cluster, proposals that arrive during one commit are batched
// into the next.
type Ledger struct {
	*ledger.Ledger
	t     testing.TB
	FSM   *fsm.FSM
	Clock func() time.Time // stamps commands; set it before the first one

	mu         sync.Mutex
	waiting    []*proposal
	committing bool
	down       bool
	commits    int
	lastID     uint64
}

type proposal struct {
	cmds    []ledger.Command
	results []ledger.Result
	err     error
	done    chan struct{}
}

// NewLedger opens a ledger with the given tables in a new temporary directory, closed with
// the test.
func NewLedger(t testing.TB, specs ...fsm.Spec) *Ledger {
	t.Helper()
	l := &Ledger{t: t, FSM: Open(t, specs...), Clock: time.Now}
	l.Ledger = ledger.New(l.FSM, l)
	return l
}

// Propose commits commands, at most as many as one entry holds, and returns their results.
func (l *Ledger) Propose(ctx context.Context, cmds ...ledger.Command) ([]ledger.Result, error) {
	p := &proposal{cmds: append([]ledger.Command(nil), cmds...), done: make(chan struct{})}
	l.mu.Lock()
	if l.down {
		l.mu.Unlock()
		return nil, ErrDown
	}
	for i := range p.cmds {
		l.stamp(&p.cmds[i])
	}
	l.waiting = append(l.waiting, p)
	// If no commit is running, this caller commits all waiting proposals.
	isCommitter := !l.committing
	l.committing = true
	l.mu.Unlock()
	if isCommitter {
		l.commitWaiting()
	}
	select {
	case <-p.done:
		return p.results, p.err
	case <-ctx.Done():
		return nil, fmt.Errorf("outcome unknown: %w", ctx.Err())
	}
}

// stamp fills in the fields that a proposer must set. IDs are sequential, so that tests are reproducible.
func (l *Ledger) stamp(c *ledger.Command) {
	c.Version = max(c.Version, 1)
	if c.At.IsZero() {
		c.At = l.Clock()
	}
	if c.ID == ([16]byte{}) {
		l.lastID++
		binary.BigEndian.PutUint64(c.ID[8:], l.lastID)
	}
}

// commitWaiting commits batches until no proposal is waiting.
func (l *Ledger) commitWaiting() {
	for {
		l.mu.Lock()
		group := l.waiting
		l.waiting = nil
		if len(group) == 0 {
			l.committing = false
			l.mu.Unlock()
			return
		}
		l.commits++
		l.mu.Unlock()
		l.commit(group)
		for _, p := range group {
			close(p.done)
		}
	}
}

// commit applies each proposal as an entry of its own, all of them in one transaction.
func (l *Ledger) commit(group []*proposal) {
	index, _ := l.FSM.Applied()
	var logs []*raft.Log
	var sent []*proposal
	for _, p := range group {
		data, err := fsm.EncodeEntry(p.cmds)
		if err != nil {
			p.err = fmt.Errorf("%w: %w", ledger.ErrInvalid, err)
			continue
		}
		index++
		logs = append(logs, &raft.Log{Index: index, Term: 1, Type: raft.LogCommand, Data: data})
		sent = append(sent, p)
	}
	if len(logs) == 0 {
		return
	}
	for i, r := range l.FSM.ApplyBatch(logs) {
		switch r := r.(type) {
		case []ledger.Result:
			sent[i].results = r
			if slices.ContainsFunc(r, panicked) {
				l.t.Errorf("%v", r)
			}
		case error:
			sent[i].err = r
		}
	}
}

// panicked reports whether r comes from a table panic. The state machine survives one, but a test must fail.
func panicked(r ledger.Result) bool {
	return errors.Is(r.Err, &ledger.Refusal{Code: ledger.CodePanic})
}

// SetDown sets whether every Propose fails with ErrDown.
func (l *Ledger) SetDown(down bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.down = down
}

// Commits returns the number of transactions so far.
func (l *Ledger) Commits() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.commits
}

// Table is a ledger of one table and its handle.
type Table struct {
	*ledger.Handle
	Site *Ledger
}

// OpenTable is NewLedger for one table.
func OpenTable(t testing.TB, spec fsm.Spec) *Table {
	t.Helper()
	l := NewLedger(t, spec)
	return &Table{l.Table(spec.Name), l}
}
