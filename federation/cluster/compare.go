package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/ledger"
)

// Replicas compare their states. The leader periodically commits a mark entry. Each node computes a digest of its state
// right after that entry, and asks the others for theirs. This detects a non-deterministic table or silent disk
// corruption, which would otherwise show only as wrong answers from one node.

// ErrDiffers means that a majority of the site's nodes agree on a state that differs from this node's. This node's
// state must not be used any more; see Fetch.
var ErrDiffers = errors.New("the state of this node differs from that of the others")

// stateDigest is the digest of the state after an entry.
type stateDigest struct {
	index uint64
	sum   [32]byte
}

// compareLoop proposes marks and compares digests until this cluster stops.
func (c *Cluster) compareLoop() {
	ctx, cancel := c.withStopCancel(context.Background())
	defer cancel()
	markTicker := time.NewTicker(c.cfg.CompareEvery)
	defer markTicker.Stop()
	var compareTimer <-chan time.Time // fires when the other nodes should have their digests too
	for {
		select {
		case <-markTicker.C:
			if c.IsLeader() && len(c.otherVoters()) > 0 {
				if _, err := c.Propose(ctx, ledger.Command{Kind: fsm.KindMark}); err != nil {
					c.cfg.Logger.Debug("the states are not compared this time", "error", err)
				}
			}
		case m := <-c.cfg.FSM.Marks():
			sum, err := m.Sum()
			if err != nil {
				c.fail(fmt.Errorf("reading the whole state: %w", err))
				return
			}
			c.lastDigest.Store(&stateDigest{index: m.Index, sum: sum})
			compareTimer = time.After(c.cfg.CompareEvery / 4)
		case <-compareTimer:
			compareTimer = nil
			if err := c.compareDigests(ctx); err != nil {
				c.fail(err)
				return
			}
		case <-c.stopping:
			return
		}
	}
}

func (c *Cluster) otherVoters() []Server {
	var list []Server
	for _, s := range c.Servers() {
		if s.Voter && s.Node != c.cfg.Node {
			list = append(list, s)
		}
	}
	return list
}

// compareDigests asks the other voters for their digest at the same entry. It returns ErrDiffers only if more than half
// of the site agrees on another digest. Without such a majority it logs the difference for an operator to resolve.
func (c *Cluster) compareDigests(ctx context.Context) error {
	own := c.lastDigest.Load()
	voters := c.otherVoters()
	countByDigest := map[[32]byte]int{}
	differing := 0
	for _, s := range voters {
		alwaysWanted := func() bool { return true } // a change of leader does not cancel the request
		reply, err := c.roundTrip(ctx, s.Node, opStateDigest, nil, alwaysWanted)
		if err != nil {
			continue // this voter is asked again after the next mark
		}
		cur := payloadReader{b: reply}
		index, sumBytes := cur.u64(), cur.take(len(own.sum))
		if cur.finish() != nil || index != own.index {
			continue // the reply is malformed or refers to another mark
		}
		sum := [32]byte(sumBytes)
		if sum == own.sum {
			continue
		}
		differing++
		countByDigest[sum]++
		votersIncludingSelf := len(voters) + 1
		if countByDigest[sum] > votersIncludingSelf/2 {
			return fmt.Errorf("%w: after entry %d", ErrDiffers, own.index)
		}
	}
	c.counters.differingVoters.Store(uint64(differing))
	if differing > 0 {
		c.cfg.Logger.Error("nodes of this site hold different states, and neither side is the majority",
			"entry", own.index, "others", differing)
	}
	return nil
}

// encodeLastDigest returns the reply to an opStateDigest request.
func (c *Cluster) encodeLastDigest() []byte {
	own := c.lastDigest.Load()
	if own == nil {
		own = &stateDigest{}
	}
	return append(binary.BigEndian.AppendUint64(nil, own.index), own.sum[:]...)
}
