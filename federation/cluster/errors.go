package cluster

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

var (
	// ErrNoLeader means that the site had no leader, or no quorum, for as long as the call waited. The call certainly
	// had no effect.
	ErrNoLeader = errors.New("the site has no leader")
	// ErrUnknownOutcome means that a proposal may or may not have been committed, and may still commit later. The
	// caller retries with the same command IDs, which tables deduplicate.
	ErrUnknownOutcome = errors.New("the outcome is unknown")
	// ErrLowSpace means that the leader's disk is nearly full and the proposal was refused without effect. Commands
	// with ledger.FlagReserve are still accepted for a while.
	ErrLowSpace = errors.New("the leader's disk is nearly full")
	// ErrMissing means that there is a gap between this node's state and its log and snapshots. The node needs the
	// state of another node; see Fetch.
	ErrMissing = errors.New("entries are missing")
	// ErrHanging means that raft did not stop in time. This process must not run raft on the same state again.
	ErrHanging = errors.New("raft has not stopped")
	// ErrClosed is returned by calls on a cluster that is stopping or has stopped. A
	// proposal that returns it has had no effect.
	ErrClosed = errors.New("the cluster is closed")
)

// StorageError is a failure of this node's log or term store. The node stops, because continuing could lose a vote or
// an entry that it has acknowledged.
type StorageError struct {
	Step string
	Dir  string
	Free uint64 // free bytes on the disk just after the failure; a full disk often causes other errors
	Err  error
}

// Error returns the step, the directory, the cause and a remedy.
func (e *StorageError) Error() string {
	return fmt.Sprintf("%s in %s with %d bytes free: %v (make space or repair the disk, then start again: nothing accepted is lost)",
		e.Step, e.Dir, e.Free, e.Err)
}

// Unwrap returns the cause.
func (e *StorageError) Unwrap() error { return e.Err }

// hadNoEffect reports whether a raft error means that the entry was certainly not appended.
func hadNoEffect(err error) bool {
	return errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) ||
		errors.Is(err, raft.ErrEnqueueTimeout)
}

// classifyRaftError wraps a raft error about an entry in ErrNoLeader or ErrUnknownOutcome.
func classifyRaftError(err error) error {
	switch {
	case err == nil:
		return nil
	case hadNoEffect(err):
		return fmt.Errorf("%w: %w", ErrNoLeader, err)
	default:
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	}
}
