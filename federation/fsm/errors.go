package fsm

import (
	"errors"
	"fmt"
)

var (
	// ErrClosed is returned by calls on an FSM that has been closed.
	ErrClosed = errors.New("the state machine is closed")
	// ErrReplaying is returned by Snapshot while Raft is still replaying entries that the state already contains. A
	// snapshot taken then would be labelled with too low an index.
	ErrReplaying = errors.New("no snapshot yet: the log is still being replayed")
	// ErrCorrupt is wrapped by every error about bytes that do not decode or whose
	// digest or checksum does not match.
	ErrCorrupt = errors.New("corrupt")
	// ErrUnreadable means that the disk failed to read a page of the state.
	ErrUnreadable = errors.New("the disk cannot read a page of the state")
	// ErrTooNew is wrapped by every error about a format or command that a later
	// version of the program wrote.
	ErrTooNew = errors.New("written by a newer version of the program")
)

// FatalError is the reason why a state machine has stopped. Continuing would lose or corrupt data, so no more entries
// are applied and no snapshots are taken. The node must be restarted once the cause is fixed. Accepted commands remain
// in the log and are applied then.
type FatalError struct {
	Step  string // the operation that failed, e.g. "committing"
	Index uint64 // log index of the first entry that was not applied
	Err   error
}

// Error returns the step, the index, the cause and advice for the operator.
func (e *FatalError) Error() string {
	return fmt.Sprintf("the state machine stopped while %s log entry %d: %v (nothing accepted is lost: it is in the log and is applied after a restart)",
		e.Step, e.Index, e.Err)
}

// Unwrap returns the cause.
func (e *FatalError) Unwrap() error { return e.Err }
