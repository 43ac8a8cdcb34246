package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"fengsui/federation/ledger"
)

// diskLoop keeps this node out of Raft while its disk is down.
//
// raft sends and answers heartbeats without the disk, so a leader whose writes hang would lead forever. It cannot be
// asked to step down either, because its main goroutine is the one that waits for the disk. Without its streams, the
// others take it for dead and elect a leader, and it cannot win an election.
func (c *Cluster) diskLoop() {
	for {
		changed := c.cfg.Disk.Watch()
		if c.streams.setSuspended(c.cfg.Disk.IsDown()) {
			c.notifyLeaderChange()
		}
		select {
		case <-changed:
		case <-c.stopping:
			return
		}
	}
}

// HandOver passes the lead to another voter. It must be called on the leader.
func (c *Cluster) HandOver(ctx context.Context, node string) error {
	r, err := c.waitForRaft(ctx)
	if err != nil {
		return err
	}
	target, isMember := c.member(node)
	if !isMember || !target.Voter {
		return fmt.Errorf("handing the lead to %s, which has no vote: %w", node, ledger.ErrInvalid)
	}
	c.handOvers.Add(1)
	transfer := r.LeadershipTransferToServer(raft.ServerID(node), serverAddress(node, target.Address))
	answered := make(chan error, 1)
	// The transfer stays in raft's queue when ctx ends.
	go func() {
		err := c.await(context.Background(), transfer)
		c.handOvers.Add(-1)
		answered <- err
	}()
	select {
	case err = <-answered:
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err != nil {
		return fmt.Errorf("handing the lead to %s: %w", node, err)
	}
	return nil
}

// rejectIfHandingOver fails a batch while a transfer of the lead is pending, and otherwise returns it. raft chooses at
// random between a transfer and new entries, so with a slow disk a steady load could delay the transfer without end.
func (c *Cluster) rejectIfHandingOver(batch []*proposal) []*proposal {
	if c.handOvers.Load() == 0 {
		return batch
	}
	for _, p := range batch {
		p.done <- proposalResult{err: classifyRaftError(raft.ErrLeadershipTransferInProgress)}
	}
	return nil
}

// ProposeAtPeers is Propose for a node whose disk is down, and which therefore does not know the leader. It offers the
// commands to each other voter in turn. This node's own state does not show them until the disk is back.
func (c *Cluster) ProposeAtPeers(ctx context.Context, cmds ...ledger.Command) (results []ledger.Result, err error) {
	stamped := stampCommands(cmds)
	if _, err := c.validateCommands(stamped); err != nil {
		return nil, err
	}
	err = ErrNoLeader
	for _, peer := range c.otherVoters() {
		if ctx.Err() != nil {
			err = fmt.Errorf("%w: %w", err, context.Cause(ctx))
			break
		}
		results, err = c.forwardProposal(stamped, func(payload []byte) ([]byte, error) {
			ctx, cancel := context.WithTimeout(ctx, enqueueTimeout)
			defer cancel()
			return c.roundTrip(ctx, peer.Node, opPropose, payload, func() bool { return true })
		})
		if !errors.Is(err, ErrNoLeader) {
			break
		}
	}
	c.counters.recordProposal(len(stamped), err)
	return results, err
}
