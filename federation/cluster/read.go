package cluster

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// Level is the consistency level of a read.
type Level int

const (
	// Stale reads this node's state, which may lag. It works without a leader.
	Stale Level = iota
	// Leader reads a state that contains every command acknowledged anywhere in the site before Read was called. It
	// costs a round trip between leader and quorum, but no disk write.
	Leader
)

// Read calls fn on the state at the given consistency level; see fsm.FSM.View for the rules that fn must follow. It
// works on any node. At level Leader it may fail with ErrNoLeader, ErrClosed or ctx's error.
func (c *Cluster) Read(ctx context.Context, level Level, fn func(tx *bbolt.Tx) error) error {
	if level == Leader {
		if err := c.Catchup(ctx); err != nil {
			return fmt.Errorf("reading: %w", err)
		}
	}
	return c.cfg.FSM.View(fn)
}

// Catchup returns when this node's state contains everything that had been acknowledged
// anywhere in the site before the call.
func (c *Cluster) Catchup(ctx context.Context) error {
	return c.retryWithLeader(ctx, func(string) error {
		const forwarded = false // the read is this node's own
		index, err := c.requestReadIndex(ctx, forwarded)
		if err != nil {
			return err
		}
		waitCtx, cancel := context.WithTimeout(ctx, readRoundTimeout)
		defer cancel()
		err = c.cfg.FSM.WaitApplied(waitCtx, index)
		// If only the wait has timed out, ErrNoLeader lets retryWithLeader try again.
		if err != nil && waitCtx.Err() != nil && ctx.Err() == nil {
			return fmt.Errorf("%w: this node is behind entry %d", ErrNoLeader, index)
		}
		return err
	})
}

// readRequest is one pending request for a read index. A read index is a position in the Raft log. A state that has
// applied the log up to that position contains every command that was acknowledged before the request.
type readRequest struct {
	forwarded bool // came from another node, so it is never forwarded again
	done      chan readResult
}

type readResult struct {
	index uint64
	err   error
}

// requestReadIndex asks readLoop for the index that a linearizable read must see, and waits for it. forwarded is true
// for a request that came from another node.
func (c *Cluster) requestReadIndex(ctx context.Context, forwarded bool) (uint64, error) {
	req := &readRequest{forwarded: forwarded, done: make(chan readResult, 1)}
	select {
	case c.reads <- req:
	case <-c.stopping:
		return 0, ErrClosed
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
	select {
	case result := <-req.done:
		return result.index, result.err
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
}

// readLoop serves all waiting reads with one leadership check, which starts after they arrived.
func (c *Cluster) readLoop() {
	var confirmedTerm uint64 // the term in which this node has committed an entry as leader
	for {
		var batch []*readRequest
		select {
		case req := <-c.reads:
			batch = append(batch, req)
		case <-c.stopping:
			return
		}
		// Add the reads that are already waiting. The batch has the same size limit as a Propose call.
	gather:
		for len(batch) < callCommandsMax {
			select {
			case req := <-c.reads:
				batch = append(batch, req)
			default:
				break gather
			}
		}
		c.counters.readRounds.Add(1)
		c.readRound(batch, &confirmedTerm)
	}
}

// readRound finds one read index for the whole batch. A follower asks the leader on behalf of its own reads, and fails
// the reads that other nodes forwarded to it.
func (c *Cluster) readRound(batch []*readRequest, confirmedTerm *uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), readRoundTimeout)
	defer cancel()
	r := c.raft.Load()
	var forwardedResult, localResult readResult // results for other nodes' reads and for this node's
	if r.State() == raft.Leader {
		forwardedResult.index, forwardedResult.err = c.readIndex(ctx, r, confirmedTerm)
		localResult = forwardedResult
	} else {
		forwardedResult.err = fmt.Errorf("%w: this node is not the leader", ErrNoLeader)
		localResult = forwardedResult
		if leader, ok := c.Leader(); ok && hasLocalRead(batch) {
			localResult.index, localResult.err = c.leaderReadIndex(ctx, leader)
		}
	}
	for _, req := range batch {
		if req.forwarded {
			req.done <- forwardedResult
		} else {
			req.done <- localResult
		}
	}
}

func hasLocalRead(batch []*readRequest) bool {
	for _, req := range batch {
		if !req.forwarded {
			return true
		}
	}
	return false
}

// leaderReadIndex asks the leader for a read index. A read is always safe to retry, so every failure is ErrNoLeader.
func (c *Cluster) leaderReadIndex(ctx context.Context, leader string) (uint64, error) {
	reply, err := c.callLeader(ctx, leader, opReadIndex, nil)
	if err == nil {
		payload := payloadReader{b: reply}
		index := payload.u64()
		if err = payload.finish(); err == nil {
			return index, nil
		}
	}
	return 0, fmt.Errorf("%w: %w", ErrNoLeader, err)
}

// readIndex computes a read index on the leader, in three steps (Raft dissertation §6.4). First, the leader must have
// committed an entry in its own term; *confirmedTerm remembers the last term in which it has. Second, it notes its
// commit index. Third, a quorum confirms that it still leads in the same term.
func (c *Cluster) readIndex(ctx context.Context, r *raft.Raft, confirmedTerm *uint64) (uint64, error) {
	term := r.CurrentTerm()
	if *confirmedTerm != term {
		// Until it has committed an entry of its own term, a new leader may not know which entries its predecessor
		// acknowledged.
		if err := c.await(ctx, r.Barrier(enqueueTimeout)); err != nil {
			return 0, fmt.Errorf("%w: %w", ErrNoLeader, err)
		}
		if r.CurrentTerm() != term || r.State() != raft.Leader {
			return 0, fmt.Errorf("%w: leadership has just changed", ErrNoLeader)
		}
		*confirmedTerm = term
	}
	commit := r.CommitIndex()
	if err := c.await(ctx, r.VerifyLeader()); err != nil {
		return 0, fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	if r.CurrentTerm() != term {
		return 0, fmt.Errorf("%w: leadership has just changed", ErrNoLeader)
	}
	return c.stateIndex(commit)
}

// stateIndex returns the index that the state machine must have applied to contain all entries up to commit. That index
// may be lower than commit, because barriers and a new leader's initial no-op entry never reach the state machine.
func (c *Cluster) stateIndex(commit uint64) (uint64, error) {
	applied, _ := c.cfg.FSM.Applied()
	for i := commit; i > applied; i-- {
		var l raft.Log
		if err := c.storage.cache.GetLog(i, &l); err != nil {
			return 0, fmt.Errorf("%w: reading log entry %d: %w", ErrNoLeader, i, err)
		}
		if l.Type == raft.LogCommand || l.Type == raft.LogConfiguration {
			return i, nil
		}
	}
	return applied, nil
}
