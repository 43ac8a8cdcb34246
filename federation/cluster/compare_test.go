package cluster

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/fsm"
	"fengsui/internal/testenv"
)

func often(c *Config) {
	withSnapshots(c)
	c.CompareEvery = 200 * time.Millisecond
}

// fetch takes the state of another node, as package replica does.
func (m *member) fetch(from *member) error {
	conn, err := m.site.net.forward(m.name)(m.site.ctx(), from.name)
	if err != nil {
		return err
	}
	return Fetch(m.site.ctx(), filepath.Join(m.dir, "raft"), m.fsm, conn, slog.New(slog.DiscardHandler))
}

// TestADifferingReplicaIsOutvoted: a disk gives back other bytes than were written. The other two agree, so this node
// ends, takes their state and goes on with its own log.
func TestADifferingReplicaIsOutvoted(t *testing.T) {
	testenv.Slow(t)
	s := newSite(t, 3, often)
	for i := range uint64(20) {
		s.leader().persist(record(i))
	}
	s.converged(s.nodes...)
	m := s.others(s.leader())[0]
	m.halt()
	m.damage()
	m.start(false)
	var err error
	select {
	case err = <-m.ran:
	case <-time.After(patience):
	}
	if !errors.Is(err, ErrDiffers) {
		t.Fatalf("ended with %v", err)
	}
	if err := m.cluster.Close(); err != nil {
		t.Fatal(err)
	}
	s.leader().persist(record(100))
	if err := m.fetch(s.leader()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(m.dir, "state.db.aside")); err != nil {
		t.Error(err)
	}
	m.ran <- nil // has been read
	m.halt()
	m.start(false)
	s.leader().persist(record(101))
	s.converged(s.nodes...)
	for _, n := range s.nodes { // they go on comparing, and agree
		before := n.fsm.Stats().Entries
		eventually(t, "further marks", func() bool { return n.fsm.Stats().Entries > before+3 })
		if differing := n.cluster.Stats().Differing; differing != 0 {
			t.Errorf("%s differs from %d others", n.name, differing)
		}
	}
}

// damage changes one byte of a stopped node's state.
func (m *member) damage() {
	t := m.site.t
	t.Helper()
	db, err := bbolt.Open(filepath.Join(m.dir, "state.db"), 0o600, &bbolt.Options{NoFreelistSync: true})
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		b := tx.Bucket([]byte("ids"))
		k, v := b.Cursor().First()
		v = append([]byte(nil), v...)
		v[0] ^= 1
		return b.Put(k, v)
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}

// TestLostStateAndSnapshots: what a node's log does not reach back to, another node has.
func TestLostStateAndSnapshots(t *testing.T) {
	testenv.Slow(t)
	s := newSite(t, 3, withSnapshots)
	m := s.others(s.leader())[0]
	s.leader().compact(0, segmentFiller)
	s.converged(s.nodes...)
	m.compact(5000, segmentFiller)
	s.converged(s.nodes...)
	m.halt()
	if err := errors.Join(os.Remove(filepath.Join(m.dir, "state.db")),
		os.RemoveAll(filepath.Join(m.dir, "raft", "snapshots"))); err != nil {
		t.Fatal(err)
	}
	if err := m.tryStart(false); !errors.Is(err, ErrMissing) {
		t.Fatalf("started with %v", err)
	}
	m.cluster = nil
	var err error
	if m.fsm, err = fsm.Open(m.dir, specs()); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(m.fetch(s.leader()), m.fsm.Close()); err != nil {
		t.Fatal(err)
	}
	m.start(false)
	s.leader().persist(record(1 << 40))
	s.converged(s.nodes...)
}
