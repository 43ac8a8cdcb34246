package archiver

import (
	"encoding/binary"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/archive"
	"fengsui/gmcrypto/identity"
)

// child is a site below that sends what it likes.
type child struct {
	s     *site
	lane  journal.Stream
	ends  journal.Ends
	first journal.Hash
}

func (s *site) child(origin identity.Site, class wire.Class) *child {
	s.t.Helper()
	c := &child{s: s, lane: journal.Stream{Origin: origin, Epoch: 7, Class: class}}
	life := journal.Hash{1}
	grant := &journal.Signed{
		Statement: journal.Statement{
			Kind: journal.StatementGrant,
			By:   "440106",
			Lane: journal.Stream{Origin: origin, Epoch: 7},
			Head: life,
			At:   1,
		},
		Signature: []byte{1},
	}
	s.propose(journal.KindAttest, journal.AttestBody(grant))
	c.first = journal.Genesis(origin, 7, class, life)
	return c
}

// bring commits a batch of records with so many bytes each that nobody can compress.
func (c *child) bring(records, bytes int) {
	c.s.t.Helper()
	list := make([]journal.Record, records)
	for i := range list {
		c.s.made++
		var id journal.ID
		binary.BigEndian.PutUint64(id[8:], uint64(c.s.made))
		data := make([]byte, bytes)
		var seed [32]byte
		copy(seed[:], id[:])
		if _, err := rand.NewChaCha8(seed).Read(data); err != nil {
			c.s.t.Fatal(err)
		}
		list[i] = journal.Record{
			ID:    id,
			At:    c.s.now.UnixNano(),
			Type:  "alert",
			Level: 2,
			Parts: []journal.Part{{Tag: journal.TagEvent, Data: data}},
		}
	}
	b, err := c.s.codec.Form(list)
	if err != nil {
		c.s.t.Fatal(err)
	}
	first, before := uint64(1), c.first
	if len(c.ends) > 0 {
		first, before = c.ends[0].Last+1, c.ends[0].After
	}
	o := journal.NewOffer(c.lane, first, before, c.s.now.UnixNano(), b, b.Seal(c.s.sealer, c.lane.Class), c.ends.Hash())
	c.ends, _ = c.ends.Take(o.Link(), c.ends.Hash())
	c.s.propose(journal.KindAccept, journal.AcceptBody(c.lane.Origin, c.lane.Class, []*journal.Offer{o}))
}

func (s *site) close(class wire.Class) journal.RunRef {
	s.t.Helper()
	runs := s.runs(class)
	run := runRef(runs[len(runs)-1])
	s.propose(journal.KindClose, journal.CloseBody(run))
	return run
}

// survey lets every node look at the room once, the leader last.
func (s *site) survey() {
	s.t.Helper()
	for _, i := range []int{1, 2, 0} {
		s.nodes[i].maintenance.surveyed = time.Time{}
		s.turn(i)
	}
}

// A county that fills the archive is told to wait, and then loses its own records: its sister's in the same files stay,
// graver or not.
func TestAFloodCostsItsSender(t *testing.T) {
	s := newSite(t)
	flood, sister := s.child("44010601", wire.ClassAlarm), s.child("44010602", wire.ClassAlarm)
	below := s.child("4401060101", wire.ClassAlarm) // sites that the flooding one invents do not help it
	bulk := s.child("44010602", wire.ClassAlertLog)
	bulk.bring(5, 900)
	s.close(wire.ClassAlertLog)
	var runs []journal.RunRef
	for range 4 {
		for range 5 {
			flood.bring(10, 2000)
			below.bring(10, 2000)
			sister.bring(1, 300)
		}
		runs = append(runs, s.close(wire.ClassAlarm))
	}
	s.turn(0, 1, 2, 0)
	before := s.read(s.nodes[0], wire.ClassAlarm)
	used := uint64(0)
	for _, r := range runs {
		used += s.run(r).Size
	}
	for _, k := range s.nodes {
		k.cfg.Retention.Bytes = used * 3 / 4
	}
	old := archive.Digest(s.run(runs[0]).Segment)

	s.survey()
	if n := s.nodes[0].Stats().Usage.EvictedRecords; n != 0 {
		t.Fatalf("%d records are given up before anybody was told to wait", n)
	}
	for i, k := range s.nodes {
		if w := k.ThrottleReason("44010601", wire.ClassAlert); !strings.Contains(w, "44010601 has") {
			t.Errorf("n%d tells the flooding county %q", i+1, w)
		}
		if w := k.ThrottleReason("44010602", wire.ClassAlert) + k.ThrottleReason("44010601", wire.ClassAlarm) +
			k.ThrottleReason("44010601", wire.ClassIncident); w != "" {
			t.Errorf("n%d also lets others wait, or what is urgent: %q", i+1, w)
		}
	}
	for range 4 {
		s.survey()
	}
	room := s.nodes[1].Stats().Usage
	if room.Bytes*100 > room.Quota*evictProtectedPercent || room.EvictedRecords == 0 || room.EvictedRecords > 300 ||
		!strings.Contains(room.Alarm, "given up") {
		t.Errorf("the room afterwards: %+v", room)
	}
	if s.nodes[0].ThrottleReason("44010601", wire.ClassAlert) != "" {
		t.Error("there is room, and the county still waits")
	}
	if s.nodes[1].cfg.Archive.Has(old) || s.run(runs[0]).Segment == journal.Hash(old) {
		t.Error("the file from which records were given up is still there")
	}
	after := s.read(s.nodes[2], wire.ClassAlarm)
	if len(after) != len(before) {
		t.Fatalf("%d entries, were %d", len(after), len(before))
	}
	given := uint64(0)
	for i, e := range after {
		was := before[i]
		if e.Lane != was.Lane || e.Position != was.Position || e.Link() != was.Link() {
			t.Fatalf("entry %d lies elsewhere: %v %+v, was %v %+v", i, e.Lane, e.Link(), was.Lane, was.Link())
		}
		if e.Gap != nil {
			given += uint64(e.Records)
		}
		if e.Origin == sister.lane.Origin && (e.Gap != nil || !reflect.DeepEqual(e.Outline, was.Outline)) {
			t.Errorf("a record of the sister is gone: %+v", e.Gap)
		}
	}
	if given != room.EvictedRecords {
		t.Errorf("%d records are gaps, the books say %d", given, room.EvictedRecords)
	}
	if s.run(journal.RunRef{Class: wire.ClassAlertLog, Number: 1}).Expired {
		t.Error("the sister's bulk went before the alarms of the county that fills the archive")
	}
}

// A leader that is gone before its trimmed segment was taken leaves nothing behind that another could not do again.
func TestANewLeaderTrimsAnew(t *testing.T) {
	s := newSite(t)
	flood, sister := s.child("44010601", wire.ClassAlert), s.child("44010602", wire.ClassAlert)
	flood.bring(50, 2000)
	sister.bring(1, 300)
	run := s.close(wire.ClassAlert)
	s.turn(0, 1, 2, 0)
	if err := s.nodes[0].trim(t.Context(), s.run(run), "44010601", "no room"); err != nil {
		t.Fatal(err)
	}
	lost := s.run(run).Next.Segment
	s.leader, s.nodes[0].cfg.Retention.Bytes = "n2", 1
	s.nodes[1].cfg.Retention.Bytes = s.run(run).Size
	for range 5 {
		s.survey()
	}
	s.nodes[1].maintenance.surveyed = time.Time{}
	s.turn(1)
	if r := s.run(run); r.Segment == lost || r.Next.Exists() || r.Given != 50 || len(r.Holders) < 2 {
		t.Errorf("the run is %+v", r)
	}
}

func TestShares(t *testing.T) {
	for name, c := range map[string]struct {
		used map[identity.Site]uint64
		want uint64
	}{
		"nobody":                        {nil, 0},
		"one has all":                   {map[identity.Site]uint64{"a": 500}, 950},
		"two alike":                     {map[identity.Site]uint64{"a": 500, "b": 500}, 475},
		"who has less leaves it free":   {map[identity.Site]uint64{"a": 50, "b": 300, "c": 900}, 600},
		"two floods beside a small one": {map[identity.Site]uint64{"a": 50, "b": 800, "c": 900}, 450},
	} {
		t.Run(name, func(t *testing.T) {
			s := &survey{usage: Usage{Quota: 1000}, bytesByChild: c.used}
			if got := s.fairShare(); got != c.want {
				t.Errorf("%d, want %d", got, c.want)
			}
		})
	}
}
