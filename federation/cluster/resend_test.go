package cluster

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// relayedTransport gives raft the requests that relayRequests passes on.
type relayedTransport struct {
	*raft.InmemTransport
	requests chan raft.RPC
}

func (t relayedTransport) Consumer() <-chan raft.RPC { return t.requests }

// startFollower starts a follower with a snapshot up to entry 5 and the entries 6 and 7, all of term 1. It returns the leader's
// transport.
func startFollower(t *testing.T, entries []*raft.Log) *raft.InmemTransport {
	t.Helper()
	_, leader := raft.NewInmemTransportWithTimeout("leader", time.Minute)
	_, follower := raft.NewInmemTransport("follower")
	leader.Connect("follower", follower)

	snapshots := raft.NewInmemSnapshotStore()
	sink, err := snapshots.Create(raft.SnapshotVersionMax, 5, 1, raft.Configuration{}, 1, follower)
	if err != nil {
		t.Fatal(err)
	}
	if err := sink.Close(); err != nil {
		t.Fatal(err)
	}
	log := raft.NewInmemStore()
	if err := log.StoreLogs(entries); err != nil {
		t.Fatal(err)
	}

	config := raft.DefaultConfig()
	config.LocalID = "follower"
	config.LogOutput = io.Discard
	config.NoSnapshotRestoreOnStart = true
	transport := relayedTransport{InmemTransport: follower, requests: make(chan raft.RPC)}
	node, err := raft.NewRaft(config, &raft.MockFSM{}, log, log, snapshots, transport)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := node.Shutdown().Error(); err != nil {
			t.Error(err)
		}
	})
	go relayRequests(follower.Consumer(), transport.requests, log, t.Context().Done())
	return leader
}

func TestFollowerAcceptsEntriesResentAfterItsSnapshot(t *testing.T) {
	entries := []*raft.Log{{Index: 6, Term: 1}, {Index: 7, Term: 1}}
	leader := startFollower(t, entries)
	for _, c := range []struct {
		name           string
		previous, term uint64
		entries        []*raft.Log
		accepted       bool
	}{
		{"after the snapshot", 5, 1, entries, true},
		{"after an entry of another term", 6, 2, entries[1:], false},
		{"after an entry that the follower lacks", 8, 1, []*raft.Log{{Index: 9, Term: 1}}, false},
	} {
		request := &raft.AppendEntriesRequest{
			RPCHeader:    raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("leader"), Addr: []byte("leader")},
			Term:         2,
			PrevLogEntry: c.previous,
			PrevLogTerm:  c.term,
			Entries:      c.entries,
		}
		var response raft.AppendEntriesResponse
		if err := leader.AppendEntries("follower", "follower", request, &response); err != nil {
			t.Fatal(err)
		}
		if response.Success != c.accepted {
			t.Errorf("entries %s: accepted is %t, want %t", c.name, response.Success, c.accepted)
		}
	}
}
