package integration

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"

	"fengsui/node/storage/format"
	"fengsui/node/storage/schema"
)

func (n *simNode) stateFile() string { return filepath.Join(n.cfg.Data, format.StateDir, "state.db") }

// wipe overwrites the state of a stopped node but for its first pages: a file system that has lost what it should have
// written.
func (n *simNode) wipe() {
	n.s.t.Helper()
	b, err := os.ReadFile(n.stateFile())
	if err != nil {
		n.s.t.Fatal(err)
	}
	clear(b[min(2*4096, len(b)):])
	if err := os.WriteFile(n.stateFile(), b, 0o600); err != nil {
		n.s.t.Fatal(err)
	}
}

// TestAStateThatCannotBeRead: a node whose state.db is gone to pieces starts all the same, alone or among others, and
// has everything again.
func TestAStateThatCannotBeRead(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		city.peer("n2")
		county := city.child("440106")
		county.detect(30)
		city.detect(10)
		s.settled()
		for _, n := range s.nodes {
			n.off()
			n.wipe()
			n.on()
			county.detect(10)
			s.settled()
			if found := n.node.mesh.State.Stats().Unreadable; found != 1 {
				s.t.Errorf("%s/%s found %d states that could not be read", n.cfg.Site, n.cfg.Node, found)
			}
		}
	})
}

// TestAStateThatDiffers: the disk of one of three nodes gives back another byte than was written, and everything can
// still be read. The others notice, and the node takes their state.
func TestAStateThatDiffers(t *testing.T) {
	bubble(t, func(s *sim) {
		n1, n2, n3 := s.threeNodes()
		n2.detect(30)
		s.settled()
		n3.off()
		if err := n3.flip(); err != nil {
			s.t.Fatal(err)
		}
		n3.on()
		n3.ready()
		if err := s.agree(); err == nil {
			s.t.Fatal("nothing was damaged")
		}
		n1.detect(10)
		s.until("the same state everywhere", s.agree)
		s.settled()
		if n3.node.Cluster.Failures() == 0 || n3.node.mesh.State.Stats().Restores == 0 {
			s.t.Error("it did not take the state of another node")
		}
	})
}

// flip changes the last byte of the first record in the journal of a stopped node.
func (n *simNode) flip() error {
	db, err := bbolt.Open(n.stateFile(), 0o600, &bbolt.Options{NoFreelistSync: true})
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) error { return flipIn(tx.Bucket([]byte(schema.TableJournal))) })
	return errors.Join(err, db.Close())
}

func flipIn(b *bbolt.Bucket) error {
	k, v := b.Cursor().First()
	switch {
	case k == nil:
		return fmt.Errorf("nothing to damage")
	case v == nil:
		return flipIn(b.Bucket(k))
	}
	v = append([]byte(nil), v...)
	v[len(v)-1] ^= 1
	return b.Put(k, v)
}
