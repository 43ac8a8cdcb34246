package logcopy

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
)

func TestEachDiskIsLostInTurnRightAfterTheAcknowledgement(t *testing.T) {
	inSite(t, func(s *site, n1, n2, n3 *node) {
		for _, lost := range []*node{n1, n2, n1, n3, n2} { // n2 holds the copies of n1
			for _, n := range []*node{n1, n2, n3, lost} {
				n.take(2)
			}
			lost.destroy()
			s.pass(time.Second)
			lost.on()
			s.pass(90 * time.Second)
			s.whole()
		}
		for _, n := range []*node{n1, n2, n3} {
			if all := n1.held(n.name) + n2.held(n.name) +
				n3.held(n.name); all != 2*n.held(n.name) || n.Status().UncopiedCommits > 0 {
				s.t.Errorf("%s has %d bytes, and the site %d of them: %+v", n.name, n.held(n.name), all, n.Status())
			}
		}
	})
}

func TestCopiesAreEncrypted(t *testing.T) {
	inSite(t, func(s *site, n1, n2, _ *node) {
		s.pass(time.Second)
		n1.take(1)
		names, _ := filepath.Glob(filepath.Join(n2.dir, "copies", "n1", "*"))
		if len(names) != 1 {
			s.t.Fatalf("the next node holds %q", names)
		}
		file, err := os.ReadFile(names[0])
		s.must(err)
		bodies, _, _ := splitRecords(file)
		var b event.Batch
		if s.must(n2.codec.decode(bodies[0], &b)); b.Len() != 10 || bytes.Contains(file, []byte("13812345678")) {
			s.t.Errorf("%d events in %q", b.Len(), file)
		}
	})
}

func TestAnotherNodeStepsInForASilentOne(t *testing.T) {
	inSite(t, func(s *site, n1, n2, n3 *node) {
		s.pass(time.Second)
		n1.take(8)
		s.change(func() { n2.stalled = true })
		if took := n1.take(3); took > callTimeout+time.Second || n1.Status().UncopiedCommits > 0 {
			s.t.Errorf("it took %s: %+v", took, n1.Status())
		}
		n2.off()
		if s.pass(peerDownGracePeriod / 2); n3.held("n1") == n1.held("n1") {
			s.t.Error("everything was copied again after a short absence")
		}
		if s.pass(peerDownGracePeriod); n3.held("n1") != n1.held("n1") {
			s.t.Errorf("after a long absence the third node has %d of %d bytes", n3.held("n1"), n1.held("n1"))
		}
		s.change(func() { n2.stalled = false })
		n1.off()
		n2.on()
		n1.on()
		if s.pass(2 * listInterval); n2.held("n1")+n3.held("n1") != n1.held("n1") {
			s.t.Errorf("%d and %d bytes are held for %d", n2.held("n1"), n3.held("n1"), n1.held("n1"))
		}
		n1.destroy()
		n1.on()
		s.pass(time.Minute)
		s.whole()
	})
}

func TestInputsGoOnWithoutAPeerAndTheCopyCatchesUp(t *testing.T) {
	for _, why := range []string{"down", "old", "full"} {
		t.Run(why, func(t *testing.T) {
			inSite(t, func(s *site, n1, n2, n3 *node) {
				for _, n := range []*node{n2, n3} {
					n.off()
					if s.change(func() { n.old = why == "old" }); why != "down" {
						n.on(func(c *Config) { c.FreeMin = 1 << 60 })
					}
				}
				if took := n1.take(5); took < 5*time.Second || took > 6*time.Second {
					s.t.Errorf("five commits took %s, not one wait", took)
				}
				if st := n1.Status(); st.Waiting != 50 || st.UncopiedCommits != 5 ||
					!strings.Contains(st.Problem, "50 logs are on this node only") ||
					!strings.Contains(st.Problem, "n2: ") {
					s.t.Errorf("%+v", st)
				}
				n1.off() // what waits is not forgotten
				n1.on()
				if s.pass(time.Minute); n1.Status().Problem == "" {
					s.t.Error("healthy after a restart")
				}
				for _, n := range []*node{n2, n3} {
					n.off()
					s.change(func() { n.old = false })
					n.on()
				}
				s.pass(2 * time.Minute)
				s.whole()
				n1.take(1)
				n1.destroy()
				n1.on()
				s.pass(time.Minute)
				s.whole()
			})
		})
	}
}

func TestARestoreSurvivesCrashesAndSearchesArePartialMeanwhile(t *testing.T) {
	inSite(t, func(s *site, n1, _, _ *node) {
		n1.take(8)
		n1.destroy()
		s.pass(time.Second)
		n1.on(func(c *Config) { c.Stored = func() uint64 { return 0 }; c.Sealer = keyless{c.Sealer} })
		if n1.Missing() == "" {
			s.t.Error("a search is complete at once")
		}
		if s.pass(5 * time.Second); !strings.Contains(n1.Status().Problem, "decrypt") || n1.Missing() == "" {
			s.t.Errorf("without the key: %+v", n1.Status())
		}
		n1.off()
		n1.on()
		s.pass(5 * time.Second)
		n1.store.crash()
		s.pass(time.Minute)
		s.whole()
		if marked, _ := n1.ownFolder.listMarked(); len(marked) > 0 {
			s.t.Errorf("marks are left: %q", marked)
		}
	})
}

type keyless struct {
	sealer interface{ Seal(_, _, _ []byte) []byte }
}

func (k keyless) Seal(dst, text, aad []byte) []byte { return k.sealer.Seal(dst, text, aad) }
func (keyless) Open(_, _, _ []byte) ([]byte, error) { return nil, os.ErrPermission }

func TestLostFilesComeBackWithoutDoublingLogs(t *testing.T) {
	inSite(t, func(s *site, n1, n2, _ *node) {
		s.pass(time.Second)
		n1.take(5)
		size := n1.held("n1")
		n2.off() // a crash has left zeros behind the last record
		names, _ := filepath.Glob(filepath.Join(n2.dir, "copies", "n1", "*"))
		s.must(os.Truncate(names[len(names)-1], 5000))
		n2.on()
		s.must(os.RemoveAll(n1.ownFolder.dir))
		if s.pass(3 * time.Minute); n1.held("n1") != size || n2.held("n1") != size {
			s.t.Errorf("%d and %d bytes of %d", n1.held("n1"), n2.held("n1"), size)
		}
		s.whole()
	})
}

func TestARemovedNodeIsAdopted(t *testing.T) {
	for _, heir := range []string{"n2", "n3"} { // the holder, and the other
		t.Run(heir, func(t *testing.T) {
			inSite(t, func(s *site, n1, n2, _ *node) {
				s.pass(time.Second)
				n1.take(5)
				n1.destroy()
				s.change(func() { s.members = []string{"n2", "n3"} })
				if s.pass(time.Second); !strings.Contains(n2.Missing(), "store.adopt") || n2.Status().Problem == "" {
					s.t.Errorf("the holder says %q", n2.Missing())
				}
				n := s.nodes[heir]
				n.off()
				n.on(func(c *Config) { c.Adopt = []string{"n1"} })
				s.pass(2 * time.Minute)
				s.whole()
				n.destroy()
				s.change(func() { s.members = []string{"n1", "n2", "n3"} })
				n.on()
				n1.on()
				s.pass(2 * time.Minute)
				s.whole()
			})
		})
	}
}

func TestCopiesExpireWithTheirLogs(t *testing.T) {
	inSite(t, func(s *site, n1, n2, n3 *node) {
		s.pass(time.Second)
		n1.take(1)
		for i, d := range []time.Duration{keep, 2 * fileAgeMax} {
			s.end()
			s.pass(d)
			n1.on()
			n2.on()
			n3.on()
			if s.pass(time.Minute); (n1.held("n1") > 0) != (i == 0) || n2.held("n1") != n1.held("n1") {
				s.t.Errorf("after %s more: %d and %d bytes", d, n1.held("n1"), n2.held("n1"))
			}
		}
	})
}

func TestASingleNodeWaitsForNothingAndCopiesWhenItGetsAPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "n1", "n2")
		defer s.end()
		s.members = []string{"n1"}
		n1 := s.nodes["n1"].on()
		took := n1.take(3)
		if _, err := os.Stat(n1.cfg.Dir); err == nil || took > time.Millisecond || n1.Status().Active {
			t.Errorf("it took %s, and its folder: %v", took, err)
		}
		s.change(func() { s.members = []string{"n1", "n2"} })
		s.nodes["n2"].on()
		s.pass(time.Second)
		n1.destroy()
		n1.on()
		s.pass(time.Minute)
		s.whole()
	})
}

func TestANodeReachesOnlyItsOwnCopies(t *testing.T) {
	inSite(t, func(s *site, n1, _, _ *node) {
		for _, h := range []header{
			{Op: opRemove, Owner: "n3", Name: "1-n3.logs"},
			{Op: opList, Owner: "n1"},
			{Op: opList, Owner: ".."},
			{Op: opAppend, Owner: "n9", Name: "1-n9.logs"},
			{Op: opAppend, Owner: "n2", Name: "1-n2/../../x.logs"},
			{Op: opRead, Owner: "n2", Name: "../n3/1-n3.logs"},
			{Op: "other", Owner: "n2", Name: "1-n2.logs"},
		} {
			if _, _, err := n1.handleRequest("n2", h, []byte("x")); err == nil {
				s.t.Errorf("%+v was accepted", h)
			}
		}
	})
}

func FuzzFilesAndFrames(f *testing.F) {
	const record = magic + "\x01\x00\x00\x00\x43\xbe\xb7\xe8a"
	if bodies, end, damaged := splitRecords([]byte(record + magic + "xx" + record +
		"\x00")); len(bodies) != 2 || end != 32 || damaged != 6 {
		f.Fatalf("%q, end %d, %d damaged", bodies, end, damaged)
	}
	f.Add([]byte(record + record))
	f.Add([]byte("\x02\x00\x00\x00\x01\x00\x00\x00{}a"))
	f.Fuzz(func(t *testing.T, data []byte) {
		bodies, end, damaged := splitRecords(data)
		if size := len(bytes.Join(bodies, nil)) + len(bodies)*recordHeaderBytes +
			damaged; size != end || end > len(data) {
			t.Errorf("%d bytes are accounted for, up to %d of %d", size, end, len(data))
		}
		if _, body, err := readFrame(bytes.NewReader(data), 64); err == nil && len(body) > 64 {
			t.Errorf("a body of %d bytes", len(body))
		}
	})
}

func TestALostStoreIsFilledAgain(t *testing.T) {
	inSite(t, func(s *site, n1, _, _ *node) {
		n1.take(8)
		n1.off()
		n1.store = &memoryStore{}
		n1.on(func(c *Config) { c.Stored = func() uint64 { return 0 } }).StoreLost()
		if s.pass(time.Minute); !strings.Contains(n1.Status().Problem, "being restored") || n1.Missing() == "" {
			s.t.Errorf("before the restore: %+v, %q", n1.Status(), n1.Missing())
		}
		n1.off() // nobody says it a second time
		n1.on().take(1)
		s.pass(time.Minute)
		s.whole()
	})
}

func TestARestoreLeavesNewLogsToThePump(t *testing.T) {
	inSite(t, func(s *site, n1, _, _ *node) {
		var pumped atomic.Uint64
		n1.off()
		n1.on(func(c *Config) { c.Stored, c.FileBytes = pumped.Load, 1<<20 }).take(1)
		n1.store.mu.Lock()
		n1.store.rows = nil
		n1.store.mu.Unlock()
		n1.StoreLost()
		s.pass(time.Second)
		store, onTheirWay := n1.store, &memoryStore{}
		n1.store = onTheirWay
		n1.take(1) // into the file that is being restored
		pumped.Store(10)
		s.pass(time.Minute)
		if got := store.messages(); len(got) != 10 {
			s.t.Errorf("%d logs were restored, of 10 that were lost", len(got))
		}
	})
}
