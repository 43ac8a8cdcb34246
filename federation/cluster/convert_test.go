package cluster

import (
	"errors"
	"path/filepath"
	"testing"

	"fengsui/federation/fsm"
	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// convert moves a stopped node to a new directory. Like a real conversion, it leaves something in the state that no
// other node has.
func (m *member) convert() {
	t := m.site.t
	t.Helper()
	old, err := fsm.Open(m.dir, specs())
	if err != nil {
		t.Fatal(err)
	}
	h, err := Replay(Config{
		Node:         m.name,
		Dir:          filepath.Join(m.dir, "raft"),
		Advertise:    m.addr,
		FSM:          old,
		FreeBytesMin: 1 << 20,
	}, func(b []byte) ([]byte, error) { return b, nil })
	if err != nil {
		t.Fatal(err)
	}
	m.dir = t.TempDir()
	db, err := bbolt.Open(filepath.Join(m.dir, "state.db"), 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = old.View(func(from *bbolt.Tx) error {
		return db.Update(func(tx *bbolt.Tx) error {
			b, err := tx.CreateBucket([]byte("ids"))
			if err != nil {
				return err
			}
			was, own := from.Bucket([]byte("ids")), id(1<<50)
			return errors.Join(was.ForEach(b.Put), b.SetSequence(was.Sequence()),
				b.Put(own[:], []byte("12345678"+m.name)))
		})
	})
	if err := errors.Join(err, db.Close(), old.Close()); err != nil {
		t.Fatal(err)
	}
	next, err := fsm.Open(m.dir, specs())
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(Resume(Config{
		Node:         m.name,
		Dir:          filepath.Join(m.dir, "raft"),
		Advertise:    m.addr,
		FSM:          next,
		FreeBytesMin: 1 << 20,
	}, h), next.Close()); err != nil {
		t.Fatal(err)
	}
}

// appendAlone puts an entry into a stopped node's log that no other node has.
func (m *member) appendAlone(n uint64) {
	cfg := Config{Node: m.name, Dir: filepath.Join(m.dir, "raft"), Advertise: m.addr, FSM: m.fsm, FreeBytesMin: 1 << 20}
	err := withOfflineStorage(&cfg, func(s *storage) error {
		last, err := s.logs.LastIndex()
		var l raft.Log
		if err := errors.Join(err, s.logs.GetLog(last, &l)); err != nil {
			return err
		}
		data, err := fsm.EncodeEntry([]ledger.Command{stamped(n)})
		return errors.Join(err,
			s.logs.StoreLog(&raft.Log{Index: last + 1, Term: l.Term, Type: raft.LogCommand, Data: data}))
	})
	if err != nil {
		m.site.t.Fatal(err)
	}
}

func TestNodesConvertedApartBecomeEqual(t *testing.T) {
	s := newSite(t, 3, nil)
	ahead := s.leader()
	behind, level := s.others(ahead)[0], s.others(ahead)[1]
	ahead.persist(record(1))
	s.converged(s.nodes...)
	if err := level.cluster.Snapshot(); err != nil {
		t.Fatal(err)
	}
	behind.kill()
	ahead.persist(record(2))
	s.converged(ahead, level)
	level.kill()
	ahead.kill()
	for n := range uint64(3) {
		ahead.appendAlone(100 + n)
	}
	for _, m := range s.nodes {
		m.convert()
	}

	s.net.heal()
	behind.start(false)
	level.start(false)
	s.leaderAmong([]*member{behind, level}).persist(record(3))
	ahead.start(false) // its log was the longest, and the site has gone on without it
	s.converged(s.nodes...)
	ahead.halt()
	ahead.start(false)
	s.leader().persist(record(4))
	have := s.converged(s.nodes...)
	for n, want := range map[uint64]bool{1: true, 2: true, 3: true, 4: true, 100: false} {
		if _, got := have[id(n)]; got != want {
			t.Errorf("record %d is there: %v", n, got)
		}
	}
}
