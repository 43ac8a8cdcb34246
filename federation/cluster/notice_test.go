package cluster

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func TestFollowersApplyWithoutTheCommitTimer(t *testing.T) {
	s := newSite(t, 3, nil)
	for _, m := range s.nodes {
		m.halt()
	}
	s.tune = func(c *Config) { c.Timing.Commit = time.Hour }
	for _, m := range s.nodes {
		m.start(false)
	}
	// Without notices a follower is always one entry behind. The first entries may travel before raft has opened its
	// pipelines.
	var proposed uint64
	eventually(t, "every node to apply the last entry", func() bool {
		all := proposed > 0
		for _, m := range s.nodes {
			all = all && uint64(len(m.recorded())) == proposed
		}
		if !all {
			proposed++
			s.leader().propose(record(proposed))
		}
		return all
	})
}

func TestNoticeNamesAnEntryThatTheFollowerHasStored(t *testing.T) {
	var p followerProgress
	request := &raft.AppendEntriesRequest{
		RPCHeader:         raft.RPCHeader{ID: []byte("n1")},
		Term:              4,
		PrevLogEntry:      7,
		LeaderCommitIndex: 7,
		Entries:           make([]*raft.Log, 2),
	}
	p.recordSent(request)
	if n := p.nextNotice(entryID{8, 3}); n != nil {
		t.Fatalf("before the acknowledgement: %+v", n)
	}
	p.recordAck(request)
	for _, e := range []entryID{{7, 3}, {10, 4}} { // told by raft; not stored
		if n := p.nextNotice(e); n != nil {
			t.Fatalf("about %v: %+v", e, n)
		}
	}
	n := p.nextNotice(entryID{8, 3})
	if n == nil || string(n.ID) != "n1" || n.Term != 4 || n.PrevLogEntry != 8 || n.PrevLogTerm != 3 ||
		n.LeaderCommitIndex != 8 || len(n.Entries) > 0 {
		t.Fatalf("notice %+v", n)
	}
	if n := p.nextNotice(entryID{8, 3}); n != nil {
		t.Fatalf("a second notice: %+v", n)
	}
}
