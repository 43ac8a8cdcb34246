package records

import (
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// archiveFirstRun moves the alerts that a site has so far out of its state.
func archiveFirstRun(t *testing.T, s *site) *shelf {
	t.Helper()
	archive := &shelf{}
	err := s.View(func(b *bbolt.Bucket) error {
		page, err := journal.Read(b, wire.ClassAlert, 1, 1<<20)
		archive.entries = page.Entries
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	run := journal.RunRef{Class: wire.ClassAlert, Number: 1}
	for _, c := range []ledger.Command{
		{Kind: journal.KindClose, Body: journal.CloseBody(run)},
		{Kind: journal.KindSealed, Body: journal.SealedBody(run, journal.Hash{1}, 1, 1)},
		{Kind: journal.KindHeld, Body: journal.HeldBody("n1", true, run)},
		{Kind: journal.KindDrop, Body: journal.DropBody(run, 1)},
	} {
		if _, err := s.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	return archive
}

func TestTheLastHourIsCountedAlikeBeforeAndAfterARestart(t *testing.T) {
	s := newSite(t)
	start := s.clock
	s.add(t, "440106", count(1, 7)...)
	s.clock = start.Add(30 * time.Minute)
	s.add(t, "440106", count(8, 27)...)
	archive := archiveFirstRun(t, s)
	r, err := New(Config{Site: "440106", Ledger: s.Handle, Codec: s.codec, Sealer: s.sealer, Archive: archive})
	if err != nil {
		t.Fatal(err)
	}
	running := r.NewOwnCounter()
	checkCount := func(elapsed time.Duration, want uint64) {
		t.Helper()
		for name, counter := range map[string]*OwnCounter{"running": running, "restarted": r.NewOwnCounter()} {
			got, err := counter.CountRecent(t.Context(), start.Add(elapsed), time.Hour)
			if got != want || err != nil {
				t.Errorf("after %s, the %s counter got %d, %v; want %d", elapsed, name, got, err, want)
			}
		}
	}
	checkCount(40*time.Minute, 27)
	s.clock = start.Add(40 * time.Minute)
	s.add(t, "440106", count(28, 30)...)
	checkCount(40*time.Minute+time.Second, 30)
	checkCount(70*time.Minute, 23)
	checkCount(95*time.Minute, 3)
	checkCount(2*time.Hour, 0)
}
