package cluster

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"fengsui/internal/testenv"
)

// TestLeaderKilledDuringBurst kills the leader again and again while every node proposes.
// Every acknowledged command is there exactly once, with the number that was answered, on
// every node, and the nodes are equal.
func TestLeaderKilledDuringBurst(t *testing.T) {
	rng := testenv.Random(t)
	s := newSite(t, 3, nil)
	acked := map[[16]byte]uint64{}
	for round := range 4 {
		leader := s.leader()
		b := startBurst(s, s.nodes, 4, uint64(round+1)*1_000_000_000)
		b.reach(t, 20+rng.IntN(200))
		began := time.Now()
		leader.kill()
		s.leaderAmong(s.others(leader))
		b.reach(t, 20) // the two others go on
		t.Logf("round %d: first commits after %v", round, time.Since(began).Round(time.Millisecond))
		for id, n := range b.end() {
			acked[id] = n
		}
		s.net.heal()
		leader.start(false)
		s.leader().propose(record(uint64(round)))
	}
	have := s.converged(s.nodes...)
	holds(t, have, acked)
	t.Logf("%d commands acknowledged, %d in the state", len(acked), len(have))
}

// TestLeaderCutOffDuringBurst partitions instead of killing: the old leader must not
// acknowledge what the others do not have, nor answer reads.
func TestLeaderCutOffDuringBurst(t *testing.T) {
	testenv.Slow(t)
	s := newSite(t, 3, func(c *Config) { c.LeaderWait = 500 * time.Millisecond })
	acked := map[[16]byte]uint64{}
	for round := range 3 {
		old := s.leader()
		b := startBurst(s, s.nodes, 3, uint64(round+1)*1_000_000_000)
		b.reach(t, 50)
		s.net.isolate(old.name)
		// A read there either fails or was made before anybody else could lead.
		if err := old.cluster.Read(s.ctx(), Leader, func(*bbolt.Tx) error { return nil }); err == nil {
			t.Fatal("a leader without a quorum confirmed a read")
		} else if !errors.Is(err, ErrNoLeader) {
			t.Fatal(err)
		}
		fresh := s.leaderAmong(s.others(old))
		fresh.propose(record(uint64(round)))
		b.reach(t, 50)
		if _, err := old.cluster.Propose(s.ctx(),
			record(999)); !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrUnknownOutcome) {
			t.Fatalf("propose without a quorum: %v", err)
		}
		s.net.heal()
		b.reach(t, 50)
		for id, n := range b.end() {
			acked[id] = n
		}
	}
	holds(t, s.converged(s.nodes...), acked)
}

// TestNoQuorum: the survivor of two says so, and everything goes on when the others return.
func TestNoQuorum(t *testing.T) {
	s := newSite(t, 3, func(c *Config) { c.LeaderWait = 300 * time.Millisecond })
	s.leader().persist(record(1))
	s.converged(s.nodes...)
	one := s.nodes[0]
	for _, m := range s.nodes[1:] {
		m.kill()
	}
	var err error
	eventually(t, "certainty that there is no leader", func() bool {
		_, err = one.cluster.Propose(s.ctx(), record(2))
		return errors.Is(err, ErrNoLeader)
	})
	if err := one.cluster.Read(s.ctx(), Leader, func(*bbolt.Tx) error { return nil }); !errors.Is(err, ErrNoLeader) {
		t.Fatalf("fresh read without a quorum: %v", err)
	}
	if err := one.cluster.Read(s.ctx(), Stale, func(*bbolt.Tx) error { return nil }); err != nil {
		t.Fatalf("stale read without a quorum: %v", err)
	}
	s.net.heal()
	for _, m := range s.nodes[1:] {
		m.start(false)
	}
	s.leader().persist(record(3))
	s.converged(s.nodes...)
}

// TestFrozenFollowerDoesNotSlowCommits freezes one of three: its streams stay open and
// nothing passes. Commits need no more time than the disk, nowhere near any time-out.
func TestFrozenFollowerDoesNotSlowCommits(t *testing.T) {
	s := newSite(t, 3, nil)
	leader := s.leader()
	frozen := s.others(leader)[0]
	s.net.freeze(frozen.name)
	began := time.Now()
	const n = 100
	for i := range uint64(n) {
		leader.persist(record(i))
	}
	if took := time.Since(began); took > transportTimeout/2 {
		t.Fatalf("%d commits took %v beside a frozen follower", n, took)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := leader.cluster.Read(ctx, Leader, func(*bbolt.Tx) error { return nil }); err != nil {
		t.Fatalf("read beside a frozen follower: %v", err)
	}
	s.net.heal()
	if got := s.converged(s.nodes...); len(got) != n {
		t.Fatalf("%d records after the thaw", len(got))
	}
}

// TestCloseBesideFrozenPeers: stopping does not wait for peers that do not answer.
func TestCloseBesideFrozenPeers(t *testing.T) {
	s := newSite(t, 3, nil)
	leader := s.leader()
	for _, m := range s.others(leader) {
		s.net.freeze(m.name)
	}
	began := time.Now()
	leader.halt()
	if took := time.Since(began); took > 2*drainTimeout+transportTimeout {
		t.Fatalf("stopping beside frozen peers took %v", took)
	}
	s.net.heal()
}

// slowDial is a layer whose dials never come through before their timeout once it is stuck.
type slowDial struct {
	raft.StreamLayer
	stuck atomic.Bool
	tried chan struct{}
	ended <-chan struct{} // a dial that outlives its test would count as a leak
}

func (l *slowDial) Dial(addr raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if !l.stuck.Load() {
		return l.StreamLayer.Dial(addr, timeout)
	}
	select {
	case l.tried <- struct{}{}:
	default:
	}
	select {
	case <-time.After(timeout):
	case <-l.ended:
	}
	return nil, os.ErrDeadlineExceeded
}

// TestCloseDuringDial: raft waits for its dials when it shuts down; stopping does not.
func TestCloseDuringDial(t *testing.T) {
	testenv.Slow(t)
	var layers []*slowDial
	s := newSite(t, 2, func(c *Config) {
		l := &slowDial{StreamLayer: c.Layer, tried: make(chan struct{}, 1), ended: t.Context().Done()}
		c.Layer = l
		layers = append(layers, l)
	})
	first := s.nodes[0]
	s.passTo(first)
	layers[0].stuck.Store(true)
	s.nodes[1].kill() // every stream breaks, so the leader dials
	<-layers[0].tried
	began := time.Now()
	first.halt()
	if took := time.Since(began); took > transportTimeout/2 {
		t.Fatalf("stopping took %v: it waited for a dial", took)
	}
}

// TestOrderlyStopHandsOver: a leader that is stopped in order passes on its leadership
// instead of being missed.
func TestOrderlyStopHandsOver(t *testing.T) {
	testenv.Slow(t)
	s := newSite(t, 3, func(c *Config) {
		c.Timing = Timing{
			Heartbeat: 4 * time.Second,
			Election:  4 * time.Second,
			Lease:     2 * time.Second,
			Commit:    5 * time.Millisecond,
		}
	})
	leader := s.leader()
	leader.propose(record(1))
	began := time.Now()
	leader.halt()
	s.leaderAmong(s.others(leader))
	if took := time.Since(began); took > 4*time.Second {
		t.Fatalf("the others found a leader after %v: they waited for the time-out", took)
	}
}

// TestNewLeaderWithinThreeSeconds measures the default timing against the promise: the
// median of three, because this machine may be busy with other tests.
func TestNewLeaderWithinThreeSeconds(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for real time-outs")
	}
	s := newSite(t, 3, func(c *Config) { c.Timing = Timing{} })
	var times []time.Duration
	for range 3 {
		leader := s.leader()
		leader.persist(record(1))
		s.converged(s.nodes...)
		leader.kill()
		began := time.Now()
		s.leaderAmong(s.others(leader)).persist(record(2))
		took := time.Since(began)
		t.Logf("new leader and first commit after %v", took.Round(time.Millisecond))
		times = append(times, took)
		s.net.heal()
		leader.start(false)
	}
	if slices.Sort(times); times[1] > 3*time.Second {
		t.Errorf("a new leader took %v", times)
	}
}

// TestRestartAtManyPoints stops and starts single nodes and the whole site between and
// during proposals, in order and by crash.
func TestRestartAtManyPoints(t *testing.T) {
	testenv.Slow(t)
	rng := testenv.Random(t)
	s := newSite(t, 3, func(c *Config) { c.SnapshotEntries = 64 })
	acked := map[[16]byte]uint64{}
	for round := range 6 {
		b := startBurst(s, s.nodes, 2, uint64(round+1)*1_000_000_000)
		b.reach(t, 10+rng.IntN(100))
		down := s.nodes[rng.IntN(3):]
		for _, m := range down {
			if rng.IntN(2) == 0 {
				m.kill()
			} else {
				m.halt()
			}
		}
		for id, n := range b.end() {
			acked[id] = n
		}
		s.net.heal()
		for _, m := range down {
			m.start(false)
		}
		leader := s.leader()
		leader.persist(record(uint64(round)))
		if rng.IntN(2) == 0 {
			if err := leader.cluster.Snapshot(); err != nil {
				t.Fatal(err)
			}
		}
	}
	holds(t, s.converged(s.nodes...), acked)
}
