package fsm

import (
	"errors"
	"fmt"
	"path/filepath"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"fengsui/federation/durable"
	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// stateFile is the name of the state inside the directory given to Open.
const stateFile = "state.db"

// FSM is the replicated state of one site on one node. It satisfies raft.FSM and
// raft.BatchingFSM.
type FSM struct {
	path string
	reg  *registry

	avoidRedo atomic.Bool

	mu       sync.Mutex
	failed   chan struct{} // closed when the state machine has stopped; a new one after Reopen
	cur      *store        // nil after Close
	at       position
	replayed uint64 // highest index raft has given us since Open, or restored
	fatal    error
	aside    error // why the file found last was not used
	stats    Stats
	watch    watchers
	marks    chan *Mark // the newest that nobody has read
	closeErr func() error
}

// Stats counts what the state machine has done since Open.
type Stats struct {
	Batches   uint64 // transactions committed
	Entries   uint64 // log entries applied
	Commands  uint64 // commands given to tables
	Refused   uint64 // commands a table refused
	Skipped   uint64 // unknown commands that were allowed to be skipped
	Panics    uint64 // commands refused because a table panicked
	Untold    uint64 // commands that stand without what should have been written about them
	Undone    uint64 // transactions repeated without a command that had to be undone
	Replayed  uint64 // entries that had been applied before
	Snapshots uint64 // snapshots begun
	Restores  uint64 // snapshots restored

	Unreadable         uint64 // states found that could not be read and were set aside
	IgnoredCheckpoints uint64 // redo files found that belonged to another state
}

// Open opens or creates the state in dir (which it creates, mode 0700). The specs list
// every table; two that claim one kind or one bucket are an error. It starts nothing.
func Open(dir string, specs []Spec) (*FSM, error) {
	reg, err := newRegistry(specs)
	if err != nil {
		return nil, fmt.Errorf("tables of the state: %w", err)
	}
	if err := durable.EnsureDir(dir, 0o700); err != nil {
		return nil, fmt.Errorf("opening the state: %w", err)
	}
	path := filepath.Join(dir, stateFile)
	s, aside, err := openRecovered(path, reg)
	if err != nil {
		return nil, err
	}
	at, err := s.position()
	if err == nil {
		// Only the holder of the file's lock may remove what an interrupted restore left.
		err = errors.Join(durable.Remove(path+restoreSuffix), durable.SyncDir(dir))
	}
	if err != nil {
		return nil, fmt.Errorf("opening the state %s: %w", path, errors.Join(err, s.close()))
	}
	f := &FSM{path: path, reg: reg, failed: make(chan struct{}), cur: s, at: at, marks: make(chan *Mark, 1)}
	f.watch.init()
	f.recordAside(aside)
	f.countIgnoredCheckpoint(s)
	return f, nil
}

// Close closes the state after the transactions that read it have ended. A second Close
// returns what the first returned.
func (f *FSM) Close() error {
	f.mu.Lock()
	if s := f.cur; s != nil {
		f.cur = nil
		f.closeErr = sync.OnceValue(s.close)
	} else if f.closeErr == nil { // a Reopen has failed
		f.closeErr = func() error { return nil }
	}
	closeOnce := f.closeErr
	f.dropMark()
	f.mu.Unlock()
	return closeOnce()
}

// acquireStore returns the current store with a use counted, or ErrClosed.
func (f *FSM) acquireStore() (*store, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cur == nil {
		return nil, ErrClosed
	}
	f.cur.acquire()
	return f.cur, nil
}

// Check says whether this node can apply c. A proposer asks before it proposes, so that
// it cannot stop the replicas with a command that its own tables do not know.
func (f *FSM) Check(c *ledger.Command) error { return f.reg.check(c) }

// Failed is closed when the state machine has stopped; Err then says why, and only Reopen
// makes it go on.
func (f *FSM) Failed() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.failed
}

// Reopen takes up a stopped state machine as a restart of the program would: from what the
// file holds. Nobody may be applying. It waits for readers to end, and whoever reads
// meanwhile gets ErrClosed; if it fails, that stays so until it is called again.
func (f *FSM) Reopen() error {
	f.mu.Lock()
	old, closing := f.cur, f.closeErr
	f.cur = nil
	f.dropMark()
	f.mu.Unlock()
	if closing != nil {
		return ErrClosed
	}
	if old != nil {
		if err := old.close(); err != nil {
			return fmt.Errorf("closing the state: %w", err)
		}
	}
	s, aside, err := openRecovered(f.path, f.reg)
	if err != nil {
		return err
	}
	at, err := s.position()
	if err != nil {
		return fmt.Errorf("opening the state %s: %w", f.path, errors.Join(err, s.close()))
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closeErr != nil { // closed meanwhile
		return errors.Join(ErrClosed, s.close())
	}
	f.cur, f.at, f.replayed = s, at, 0
	f.recordAside(aside)
	f.countIgnoredCheckpoint(s)
	if f.fatal != nil {
		f.fatal, f.failed = nil, make(chan struct{})
	}
	f.watch.notifyAll()
	return nil
}

// Err returns why the state machine has stopped (a *FatalError), or nil.
func (f *FSM) Err() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.fatal
}

// stop records the first fatal error. It returns the error now in force.
func (f *FSM) stop(err error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.fatal == nil {
		f.fatal = err
		close(f.failed)
	}
	return f.fatal
}

// Apply applies one entry; raft calls ApplyBatch instead.
func (f *FSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies consecutive committed entries, in one transaction unless one of them asks for a mark, together with the
// position of the last one. Each response is a []ledger.Result, or an error when the entry was
// not applied by this call. After a fatal error every response is that error.
func (f *FSM) ApplyBatch(logs []*raft.Log) []any {
	responses := make([]any, 0, len(logs))
	for len(responses) < len(logs) {
		rest := logs[len(responses):]
		out, err := f.applyBatch(rest)
		switch {
		case errors.Is(err, errSplitBatch):
			for _, l := range rest {
				responses = append(responses, f.ApplyBatch([]*raft.Log{l})...)
			}
		case err != nil:
			for range rest {
				responses = append(responses, err)
			}
		default:
			responses = append(responses, out.responses...)
		}
	}
	return responses
}

// errSplitBatch says that too many commands of a group had to be undone.
var errSplitBatch = errors.New("apply these entries one by one")

func (f *FSM) applyBatch(logs []*raft.Log) (out *batch, err error) {
	if err := f.Err(); err != nil {
		return nil, err
	}
	s, err := f.acquireStore()
	if err != nil {
		return nil, err
	}
	defer s.release()
	f.mu.Lock()
	at := f.at
	f.mu.Unlock()
	if last := logs[len(logs)-1]; last.Index <= at.index {
		// Nothing to write; applyLogs still compares terms, and touches no bucket.
		out, err = applyLogs(nil, f.reg, at, logs, nil)
	} else {
		out, err = f.commit(s, at, logs)
	}
	switch {
	case errors.Is(err, errSplitBatch):
		return nil, err
	case err != nil:
		return nil, f.stop(err)
	}
	f.publishBatch(out, logs[:len(out.responses)])
	if out.marked {
		f.publishMark(s, out.at.index)
	}
	return out, nil
}

// commit runs applyLogs in a transaction, again for each command that has to be undone.
// So a command's result never depends on how raft grouped the entries: it is carried out,
// or refused, after exactly those before it.
func (f *FSM) commit(s *store, at position, logs []*raft.Log) (*batch, error) {
	known := map[commandPos]attemptOutcome{}
	for {
		out, err := f.transact(s, at, logs, known)
		var undoErr *undoError
		if !errors.As(err, &undoErr) {
			return out, err
		}
		known[undoErr.at] = undoErr.attemptOutcome
		f.mu.Lock()
		f.stats.Undone++
		f.mu.Unlock()
		if len(logs) > 1 && len(known) >= undosPerBatchMax {
			return nil, errSplitBatch
		}
	}
}

// transact runs applyLogs in one transaction. Faults of the mapped file and panics inside
// bbolt become errors: see applyCommand.
func (f *FSM) transact(s *store, at position, logs []*raft.Log, known map[commandPos]attemptOutcome) (out *batch, err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	committing := false
	defer func() {
		if p := recover(); p != nil {
			err = &FatalError{Step: "committing", Index: logs[0].Index, Err: fmt.Errorf("panic: %v\n%s", p, debug.Stack())}
		}
		if committing && err != nil {
			s.redo.abandonCommit(err)
		}
	}()
	err = s.db.Update(func(tx *bbolt.Tx) error {
		if !s.db.NoSync {
			s.prefill.Advance(s.file, tx.Size()) // no page from there on has ever been committed
		}
		if out, err = applyLogs(tx, f.reg, at, logs, known); err != nil {
			return err
		}
		err = s.redo.prepare(f.path, tx, logs[:len(out.responses)], f.avoidRedo.Load())
		committing = err == nil
		return err
	})
	var fatal *FatalError
	var undoErr *undoError
	if err != nil && !errors.As(err, &fatal) && !errors.As(err, &undoErr) {
		err = &FatalError{Step: "committing", Index: logs[0].Index, Err: err}
	}
	return out, err
}

// publishBatch publishes what a committed batch changed.
func (f *FSM) publishBatch(out *batch, logs []*raft.Log) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range logs {
		if err, isErr := out.responses[i].(error); isErr && errors.Is(err, errAlreadyApplied) {
			f.stats.Replayed++
		} else {
			f.stats.Entries++
		}
	}
	if out.at != f.at {
		f.stats.Batches++
	}
	f.stats.Commands += uint64(out.commands)
	f.stats.Refused += uint64(out.refused)
	f.stats.Skipped += uint64(out.skipped)
	f.stats.Panics += uint64(len(out.panics))
	f.stats.Untold += uint64(out.unaudited)
	f.at = out.at
	f.replayed = max(f.replayed, logs[len(logs)-1].Index)
	f.watch.notifyApplied()
	for c := range out.changed {
		f.watch.notifyChanged(c)
	}
}
