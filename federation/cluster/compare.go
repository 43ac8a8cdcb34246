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

// Replicas compare their states: the leader commits a mark now and then, each node reads its own state as it was right after
// that entry, and asks the others what they found. A table that is not deterministic, a disk that gives back other bytes than
// were written: both would otherwise be seen by whoever happens to ask that node.

// ErrDiffers says that most nodes of the site hold another state than this one, all of them the same. This
// node's must not be used any more: see Fetch.
var ErrDiffers = errors.New("the state of this node differs from that of the others")

// stateDigest is the digest of the state after an entry.
type stateDigest struct {
	index uint64
	sum   [32]byte
}

// compareLoop marks and compares until this cluster stops.
func (c *Cluster) compareLoop() {
	ctx, cancel := c.withStopCancel(context.Background())
	defer cancel()
	mark := time.NewTicker(c.cfg.CompareEvery)
	defer mark.Stop()
	var compareTimer <-chan time.Time // when they have read theirs too
	for {
		select {
		case <-mark.C:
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
			c.lastDigest.Store(&stateDigest{m.Index, sum})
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

// compareDigests asks the other voters for their digest of the same entry. Only more than half of the site outvote a node: where
// nobody can tell who is right, people have to.
func (c *Cluster) compareDigests(ctx context.Context) error {
	own, voters := c.lastDigest.Load(), c.otherVoters()
	countByDigest := map[[32]byte]int{}
	differ := 0
	for _, s := range voters {
		reply, err := c.roundTrip(ctx, s.Node, opSum, nil, func() bool { return true })
		if err != nil {
			continue // it is asked again after the next mark
		}
		cur := payloadReader{b: reply}
		index, sum := cur.u64(), cur.take(32)
		if cur.finish() != nil || index != own.index || [32]byte(sum) == own.sum {
			continue
		}
		differ++
		countByDigest[[32]byte(sum)]++
		if countByDigest[[32]byte(sum)] > (len(voters)+1)/2 {
			return fmt.Errorf("%w: after entry %d", ErrDiffers, own.index)
		}
	}
	c.counters.differing.Store(uint64(differ))
	if differ > 0 {
		c.cfg.Logger.Error("nodes of this site hold different states, and neither side is the majority", "entry", own.index, "others", differ)
	}
	return nil
}

// encodeLastDigest answers compare.
func (c *Cluster) encodeLastDigest() []byte {
	own := c.lastDigest.Load()
	if own == nil {
		own = &stateDigest{}
	}
	return append(binary.BigEndian.AppendUint64(nil, own.index), own.sum[:]...)
}
