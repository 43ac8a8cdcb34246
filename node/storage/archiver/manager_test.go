package archiver

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/archive"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
)

// site is three nodes that share one ledger; each has an archive of its own and asks the others for what it lacks.
type site struct {
	t       *testing.T
	ledger  *fsmtest.Table
	sealer  *gmcrypto.Sealer
	codec   *journal.Codec
	process journal.Process
	number  map[wire.Class]uint64
	made    int
	now     time.Time
	leader  string
	nodes   []*Manager
	dirs    []string
}

// others are the archives a node may ask.
type others struct {
	s    *site
	self int
}

func (o others) Pieces(ctx context.Context, d archive.Digest, first, count int, take func([]byte) error) error {
	for i, k := range o.s.nodes {
		if i == o.self || !k.cfg.Archive.Has(d) {
			continue
		}
		return k.cfg.Archive.Pieces(ctx, d, first, count, take)
	}
	return archive.ErrMissing
}

func newSite(t *testing.T) *site {
	t.Helper()
	s := &site{
		t:       t,
		process: journal.Process{1},
		number:  map[wire.Class]uint64{},
		now:     time.Now().Add(-time.Hour),
		leader:  "n1",
	}
	s.ledger = fsmtest.OpenTable(t, fsm.Spec{Name: "journal", Kinds: journal.Kinds(), Table: journal.NewTable()})
	s.ledger.Site.Clock = func() time.Time { return s.now }
	var err error
	if s.sealer, err = gmcrypto.NewSealer(make([]byte, 16)); err != nil {
		t.Fatal(err)
	}
	if s.codec, err = journal.NewCodec(); err != nil {
		t.Fatal(err)
	}
	for i := range 3 {
		s.dirs = append(s.dirs, t.TempDir())
		s.nodes = append(s.nodes, nil)
		s.start(i)
	}
	return s
}

// member is a node's view of who leads the site.
type member struct {
	site *site
	name string
}

func (m member) IsLeader() bool             { return m.site.leader == m.name }
func (m member) Leader() (string, bool)     { return m.site.leader, true }
func (member) LeaderWatch() <-chan struct{} { return nil }

// start starts a node, or starts it again on the disk it has.
func (s *site) start(i int) {
	s.t.Helper()
	a, err := archive.Open(archive.Config{Dir: s.dirs[i], Sealer: s.sealer, Source: others{s, i}})
	if err != nil {
		s.t.Fatal(err)
	}
	name := fmt.Sprintf("n%d", i+1)
	s.nodes[i] = New(Config{
		Site:        "440106",
		Node:        name,
		Ledger:      s.ledger.Handle,
		Archive:     a,
		Sealer:      s.sealer,
		Codec:       s.codec,
		Logger:      slog.New(slog.DiscardHandler),
		Jobs:        &background.Runner{Cluster: member{s, name}},
		Voters:      func() []string { return []string{"n1", "n2", "n3"} },
		IsTop:       func() bool { return true },
		Child:       func(origin identity.Site) identity.Site { return origin[:min(len(origin), 8)] },
		ReadBarrier: func(context.Context) error { return nil },
		Retention:   Retention{Days: func() int { return 365 }, Bytes: 1 << 40},
	})
}

// produce commits batches of one class and closes the run.
func (s *site) produce(class wire.Class, batches, each int) journal.RunRef {
	s.t.Helper()
	for range batches {
		list := make([]journal.Record, each)
		for i := range list {
			s.made++
			var id journal.ID
			binary.BigEndian.PutUint64(id[8:], uint64(s.made))
			list[i] = journal.Record{
				ID:    id,
				At:    s.now.UnixNano(),
				Type:  "alert",
				Level: 2,
				Parts: []journal.Part{
					{Tag: journal.TagEvent, Data: fmt.Appendf(nil, "alert %d %s", s.made, strings.Repeat("x", 900))},
				},
			}
		}
		b, err := s.codec.Form(list)
		if err != nil {
			s.t.Fatal(err)
		}
		s.number[class]++
		f := journal.Formed{
			Origin:  "440106",
			Class:   class,
			Process: s.process,
			Number:  s.number[class],
			Outline: b.Outline,
			Sealed:  b.Seal(s.sealer, class),
		}
		s.propose(journal.KindAppend, f.Encode())
	}
	run := s.runs(class)[len(s.runs(class))-1]
	s.propose(journal.KindClose, journal.CloseBody(runRef(run)))
	return runRef(run)
}

func (s *site) propose(kind uint16, body []byte) {
	s.t.Helper()
	if _, err := s.ledger.Propose(s.t.Context(), ledger.Command{Kind: kind, Body: body}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) runs(class wire.Class) (runs []*journal.Run) {
	s.t.Helper()
	if err := s.ledger.View(func(b *bbolt.Bucket) (err error) {
		runs, err = journal.Runs(b, class, 0)
		return err
	}); err != nil {
		s.t.Fatal(err)
	}
	return runs
}

func (s *site) run(r journal.RunRef) *journal.Run { return s.runs(r.Class)[r.Number-1] }

// turn lets nodes look once.
func (s *site) turn(nodes ...int) {
	s.t.Helper()
	for _, i := range nodes {
		if _, err := s.nodes[i].step(s.t.Context()); err != nil {
			s.t.Fatalf("n%d: %v", i+1, err)
		}
	}
}

// read gives every entry of a class, wherever it lies, as any reader of the site does.
func (s *site) read(k *Manager, class wire.Class) (all []*journal.Entry) {
	s.t.Helper()
	for from := uint64(1); ; {
		var page *journal.Page
		if err := s.ledger.View(func(b *bbolt.Bucket) (err error) {
			page, err = journal.Read(b, class, from, pageBytes)
			return err
		}); err != nil {
			s.t.Fatal(err)
		}
		if page.Away != nil {
			list, err := k.Around(s.t.Context(), page.Away, from)
			if err != nil {
				s.t.Fatal(err)
			}
			last := list[len(list)-1]
			all, from = append(all, list...), last.Position+uint64(last.Records)
			continue
		}
		all, from = append(all, page.Entries...), page.Next
		if page.End {
			return all
		}
	}
}

// same compares entries by all they say, records included.
func (s *site) same(got, want []*journal.Entry) {
	s.t.Helper()
	if len(got) != len(want) {
		s.t.Fatalf("%d entries, want %d", len(got), len(want))
	}
	for i := range got {
		a, b := got[i], want[i]
		ra, errA := s.codec.Records(a, s.sealer)
		rb, errB := s.codec.Records(b, s.sealer)
		if err := errors.Join(errA, errB); err != nil {
			s.t.Fatal(err)
		}
		if a.Link() != b.Link() || a.Lane != b.Lane || a.Position != b.Position || a.Received != b.Received ||
			!reflect.DeepEqual(a.Outline, b.Outline) || !reflect.DeepEqual(ra, rb) {
			s.t.Fatalf("entry %d is\n%+v, was\n%+v", i, a.Outline, b.Outline)
		}
	}
}

func TestARunLeavesTheStateOnceAMajorityHasIt(t *testing.T) {
	s := newSite(t)
	run := s.produce(wire.ClassAlert, 60, 5)
	s.produce(wire.ClassAlert, 3, 1)
	before := s.read(s.nodes[2], wire.ClassAlert)

	s.turn(0) // builds
	s.turn(0) // must not drop: only one has it
	if r := s.run(run); !r.Sealed || r.Dropped || len(r.Holders) != 1 {
		t.Fatalf("after the leader's turns: %+v", r)
	}
	s.turn(1)
	if r := s.run(run); r.Dropped || len(r.Holders) != 2 {
		t.Fatalf("a follower dropped it, or does not hold it: %+v", r)
	}
	s.turn(0)
	if r := s.run(run); !r.Dropped {
		t.Fatalf("held by a majority and still in the state: %+v", r)
	}
	s.same(s.read(s.nodes[0], wire.ClassAlert), before) // from its own disk
	s.same(s.read(s.nodes[2], wire.ClassAlert), before) // from the others, block by block
	s.turn(2)
	if r := s.run(run); len(r.Holders) != 3 || s.nodes[2].Stats().Waiting != 0 {
		t.Errorf("the last node: %+v, %+v", r, s.nodes[2].Stats())
	}
	last := before[40]
	for _, c := range []struct {
		seq  uint64
		head journal.Hash
		want bool
	}{
		{last.Link().Last, last.After(), true},
		{last.Link().Last, journal.Hash{1}, false},
		{last.Link().Last - 1, last.After(), false},
	} {
		if got, err := s.nodes[0].Holds(t.Context(), last.Lane, c.seq, c.head); err != nil || got != c.want {
			t.Errorf("place %d %x: %v, %v", c.seq, c.head[:4], got, err)
		}
	}
}

func TestTheOnlyFileIsLost(t *testing.T) {
	s := newSite(t)
	run := s.produce(wire.ClassAlert, 10, 5)
	s.turn(0)
	first := s.run(run).Segment
	s.dirs[0] = t.TempDir() // the disk is replaced before anybody has fetched it
	s.start(0)
	if _, err := s.nodes[1].step(t.Context()); !errors.Is(err, archive.ErrMissing) {
		t.Fatalf("a follower that finds no file says %v", err)
	}
	s.turn(0, 1, 2, 0)
	if r := s.run(run); r.Segment == first || !r.Dropped || len(r.Holders) != 3 {
		t.Errorf("not built again: %+v", r)
	}
}

func TestANewLeaderGoesOn(t *testing.T) {
	s := newSite(t)
	run := s.produce(wire.ClassAlert, 10, 5)
	s.turn(0, 1)
	s.leader = "n3"
	s.turn(2, 2)
	if r := s.run(run); !r.Dropped {
		t.Errorf("held by a majority, and the next leader does not drop it: %+v", r)
	}
}

func TestAFalseSegmentIsNotHeld(t *testing.T) {
	s := newSite(t)
	run := s.produce(wire.ClassAlert, 10, 5)
	other := s.produce(wire.ClassAlert, 10, 5)
	if err := s.nodes[0].seal(t.Context(), s.run(other)); err != nil {
		t.Fatal(err)
	}
	s.propose(journal.KindSealed, journal.SealedBody(run, s.run(other).Segment, 1, 3))
	if _, err := s.nodes[1].step(t.Context()); !errors.Is(err, errSegmentMismatch) {
		t.Errorf("another run's segment: %v", err)
	}
	if r := s.run(run); len(r.Holders) != 0 {
		t.Errorf("held by %v", r.Holders)
	}
}

func TestADamagedSegmentIsMended(t *testing.T) {
	s := newSite(t)
	run := s.produce(wire.ClassAlert, 10, 5)
	s.turn(0, 1, 2, 0)
	d := archive.Digest(s.run(run).Segment)
	path := filepath.Join(s.dirs[1], d.String()[:2], d.String())
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	b[100] ^= 1
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := len(s.read(s.nodes[1], wire.ClassAlert)); got != 10 {
		t.Errorf("%d entries over a damaged block", got)
	}
	s.turn(1)
	if err := s.nodes[1].cfg.Archive.Check(t.Context(), d, 0); err != nil {
		t.Error(err)
	}
}

func TestTimeIsOver(t *testing.T) {
	s := newSite(t)
	for name, c := range map[string]struct {
		class wire.Class
		age   time.Duration
		goes  bool
	}{
		"a year and a day":      {wire.ClassAlert, 366 * day, true},
		"a year less a day":     {wire.ClassReport, 364 * day, false},
		"warnings stay longer":  {wire.ClassWarning, 366 * day, false},
		"three years and a day": {wire.ClassTicket, minCaseRetention + day, true},
	} {
		t.Run(name, func(t *testing.T) {
			s.now = time.Now().Add(-c.age)
			run := s.produce(c.class, 2, 2)
			s.now = time.Now()
			s.turn(0, 1, 2, 0)
			for _, k := range s.nodes {
				k.maintenance = maintenanceState{}
			}
			s.turn(0, 0, 1, 2)
			r := s.run(run)
			if r.Expired != c.goes || s.nodes[1].cfg.Archive.Has(r.Segment) == c.goes {
				t.Errorf("expired %v, file there %v", r.Expired, s.nodes[1].cfg.Archive.Has(r.Segment))
			}
		})
	}
}

func TestRoomEnds(t *testing.T) {
	s := newSite(t)
	young := []journal.RunRef{
		s.produce(wire.ClassAlert, 10, 5),
		s.produce(wire.ClassAlertLog, 10, 5),
		s.produce(wire.ClassIncident, 10, 5),
		s.produce(wire.ClassAudit, 10, 5),
	}
	s.now = s.now.Add(-200 * day)
	old := s.produce(wire.ClassAlarm, 10, 5)
	s.now = time.Now()
	s.turn(0, 1, 2, 0)
	expired := func() (list []string) {
		for _, r := range append(young, old) {
			if s.run(r).Expired {
				list = append(list, r.Class.Word())
			}
		}
		return list
	}
	for _, c := range []struct {
		part  uint64 // of the quota that is used
		want  []string
		alarm string
	}{
		{50, nil, ""},
		{85, nil, "85 % full"},
		{96, []string{"alarm"}, "50 records were given up"},                         // the only one the law lets go
		{200, []string{"alert", "alert_log", "alarm"}, "150 records were given up"}, // never incidents or audit
	} {
		used := uint64(0)
		for _, r := range append(young, old) {
			if !s.run(r).Expired {
				used += s.run(r).Size
			}
		}
		s.nodes[0].cfg.Retention.Bytes = used * 100 / c.part
		s.nodes[0].maintenance = maintenanceState{}
		s.turn(0)
		if got := expired(); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%d %% used: given up %v, want %v", c.part, got, c.want)
		}
		if a := s.nodes[0].Stats().Usage.Alarm; !strings.Contains(a, c.alarm) || c.alarm == "" && a != "" {
			t.Errorf("%d %% used: alarm %q, want %q", c.part, a, c.alarm)
		}
	}
	gap := s.read(s.nodes[0], wire.ClassAlert)
	if len(gap) == 0 || gap[len(gap)-1].Gap == nil || !strings.Contains(gap[len(gap)-1].Gap.Reason, "6.2 c") {
		t.Errorf("nothing stands in the place of what was given up: %+v", gap)
	}
}

// A child that claims many lost records closes no run with each claim, and what was claimed can be archived and given
// up again.
func TestGapsCloseNoRun(t *testing.T) {
	s := newSite(t)
	life := journal.Hash{1}
	l := journal.Stream{Origin: "44010601", Epoch: 7, Class: wire.ClassAlert}
	grant := &journal.Signed{
		Statement: journal.Statement{
			Kind: journal.StatementGrant,
			By:   "440106",
			Lane: journal.Stream{Origin: l.Origin, Epoch: l.Epoch},
			Head: life,
			At:   1,
		},
		Signature: []byte{1},
	}
	s.propose(journal.KindAttest, journal.AttestBody(grant))
	before, first, seen := journal.Genesis(l.Origin, l.Epoch, l.Class, life), uint64(1), journal.Ends(nil).Hash()
	const gaps = 100
	var list []*journal.Offer
	for i := range gaps {
		gap := journal.Gap{After: journal.Hash{2, byte(i)}, By: l.Origin, Reason: "lost", At: 1}
		list = append(list, journal.NewGapOffer(l, first, before, 1, journal.GapRecordsMax, gap, seen))
		before, first, seen = gap.After, first+journal.GapRecordsMax, journal.Hash{}
	}
	s.propose(journal.KindAccept, journal.AcceptBody(l.Origin, l.Class, list))
	runs := s.runs(l.Class)
	if len(runs) != 1 || runs[0].Closed || runs[0].Records != gaps*journal.GapRecordsMax {
		t.Fatalf("%d gaps made %d runs; the first: %+v", gaps, len(runs), runs[0])
	}
	s.propose(journal.KindClose, journal.CloseBody(runRef(runs[0])))
	s.turn(0, 1, 2, 0)
	if r := s.run(runRef(runs[0])); !r.Dropped {
		t.Fatalf("the run of gaps is not archived: %+v", r)
	}
	if err := s.nodes[0].evictRun(t.Context(), s.run(runRef(runs[0])), "no room"); err != nil {
		t.Fatal(err)
	}
	again := s.runs(l.Class)[1]
	if again.Records != runs[0].Records {
		t.Errorf("%d records were given up again, want %d", again.Records, runs[0].Records)
	}
	if err := s.nodes[0].forEachEntry(again, func(*journal.Entry) error { return nil }); err != nil {
		t.Errorf("the gaps in their place cannot be read: %v", err)
	}
}
