package upload

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// shelf is an archive: it keeps what leaves a tier's state, as segments do.
type shelf struct {
	t       *testing.T
	mu      sync.RWMutex                // the test adds runs while sessions read
	entries map[uint64][]*journal.Entry // by run
	reads   atomic.Int64
	broken  atomic.Bool
}

var errBroken = errors.New("the segment cannot be read")

// leave closes the run that is open and lets it leave the state, once the shelf has it.
func (sh *shelf) leave(s *tier, class wire.Class) {
	sh.t.Helper()
	var run *journal.Run
	if err := s.ledger.View(func(b *bbolt.Bucket) error {
		runs, err := journal.Runs(b, class, 1)
		run = runs[len(runs)-1]
		return err
	}); err != nil {
		sh.t.Fatal(err)
	}
	ref := journal.RunRef{Class: class, Number: run.Number}
	if _, err := s.ledger.Propose(sh.t.Context(), ledger.Command{
		Kind: journal.KindClose,
		Body: journal.CloseBody(ref),
	}); err != nil {
		sh.t.Fatal(err)
	}
	var entries []*journal.Entry
	if err := s.ledger.View(func(b *bbolt.Bucket) error {
		runs, err := journal.Runs(b, class, run.Number)
		if err != nil {
			return err
		}
		page, err := journal.Read(b, class, run.First, 1<<40)
		for _, e := range page.Entries {
			if e.Position >= runs[0].End() {
				break
			}
			body, err := shared().codec.Body(e, s.sealer)
			if err != nil {
				return err
			}
			kept, err := shared().codec.Restore(e.Lane, e.Position, e.First, e.Before, e.Ingest, body)
			if err != nil {
				return err
			}
			if kept.After() != e.After() || kept.Received != e.Received {
				return fmt.Errorf("%s from %d came back as another", e.Lane, e.First)
			}
			entries = append(entries, kept)
		}
		return err
	}); err != nil {
		sh.t.Fatal(err)
	}
	sh.mu.Lock()
	sh.entries[run.Number] = entries
	sh.mu.Unlock()
	for _, c := range []ledger.Command{
		{Kind: journal.KindSealed, Body: journal.SealedBody(ref, journal.Hash{byte(run.Number)}, 1, 1)},
		{Kind: journal.KindHeld, Body: journal.HeldBody("n1", true, ref)},
		{Kind: journal.KindDrop, Body: journal.DropBody(ref, 1)},
	} {
		if _, err := s.ledger.Propose(sh.t.Context(), c); err != nil {
			sh.t.Fatal(err)
		}
	}
}

func (sh *shelf) Around(_ context.Context, run *journal.Run, position uint64) ([]*journal.Entry, error) {
	sh.reads.Add(1)
	if sh.broken.Load() {
		return nil, errBroken
	}
	sh.mu.RLock()
	defer sh.mu.RUnlock()
	for i, e := range sh.entries[run.Number] {
		if e.Position <= position && position < e.Position+uint64(e.Records) {
			return slices.Clone(sh.entries[run.Number][i:min(i+3, len(sh.entries[run.Number]))]), nil
		}
	}
	return nil, fmt.Errorf("run %d does not hold position %d", run.Number, position)
}

func (sh *shelf) Holds(_ context.Context, l journal.Stream, seq uint64, head journal.Hash) (bool, error) {
	if sh.broken.Load() {
		return false, errBroken
	}
	sh.mu.RLock()
	defer sh.mu.RUnlock()
	for _, list := range sh.entries {
		for _, e := range list {
			if e.Lane == l && e.Link().Last == seq && e.After() == head {
				return true, nil
			}
		}
	}
	return false, nil
}

// What has left the state is still sent to a parent that lacks it, and still recognised by a parent that has it.
func TestWhatHasLeftTheState(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		atLow, atMid := &shelf{t: t, entries: map[uint64][]*journal.Entry{}},
			&shelf{t: t, entries: map[uint64][]*journal.Entry{}}
		low.away, mid.away = atLow, atMid
		mid.server = mid.newServer()
		low.under(mid)
		var k journal.Stream
		for i := range 10 {
			k = low.produce(wire.ClassAlert, i*10, 10, 50)
		}
		atLow.leave(low, wire.ClassAlert) // before anything was sent
		for i := range 5 {
			low.produce(wire.ClassAlert, 100+i*10, 10, 50)
		}
		low.start()
		mid.await(k, 150)
		atMid.leave(mid, wire.ClassAlert)
		mid.under(top).start()
		top.await(k, 150)
		for _, s := range []*tier{top, mid} {
			if s == top {
				s.check(county, wire.ClassAlert, 150)
			}
		}
		if atLow.reads.Load() == 0 || atMid.reads.Load() == 0 {
			t.Error("nothing was read from the segments: the test does not test")
		}
		// A copy of the county that knows less: what it made itself is asked about, although the city has no row of it
		// in its state any more.
		restored := again(t, low, backup(t, low))
		restored.away = atLow
		restored.under(mid)
		restored.start()
		low.stop()
		restored.produce(wire.ClassAlert, 150, 10, 50)
		mid.await(k, 160)
		top.await(k, 160)
		top.check(county, wire.ClassAlert, 160)
		if n := restored.client.Stats().Lives; n != 0 {
			t.Errorf("%d other lives were seen where there are none", n)
		}
	})
}

// A run that cannot be read keeps nobody's later records back, and follows once it can be read.
func TestAnUnreadableRunBlocksNobody(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low, sibling := newTier(t, province), newTier(t, city), newTier(t, county), newTier(t, county2)
		shelf := &shelf{t: t, entries: map[uint64][]*journal.Entry{}}
		mid.away = shelf
		mid.server = mid.newServer()
		low.under(mid).start()
		sibling.under(mid).start()
		a, b := low.produce(wire.ClassAlarm, 0, 10, 50), sibling.produce(wire.ClassAlarm, 0, 5, 50)
		mid.await(a, 10)
		mid.await(b, 5)
		shelf.leave(mid, wire.ClassAlarm)
		shelf.broken.Store(true)
		mid.under(top).start()
		sibling.produce(wire.ClassAlarm, 5, 5, 50)
		top.await(b, 5) // the later ones: the first five lie in the run
		if list, _ := top.held(county2, wire.ClassAlarm); len(list) != 5 || len(top.lanes(county)) > 0 {
			t.Fatalf("the province holds %d records of one and %d lanes of the other: the test does not test",
				len(list), len(top.lanes(county)))
		}
		if n := mid.client.Stats(); n.Unread == 0 || n.Failures > 0 {
			t.Errorf("%d runs were passed over, %d sessions failed", n.Unread, n.Failures)
		}
		shelf.broken.Store(false)
		top.await(a, 10)
		mid.awaitDelivered(b, 10)
		top.until(func() bool { list, _ := top.held(county2, wire.ClassAlarm); return len(list) == 10 })
		top.check(county, wire.ClassAlarm, 10)
	})
}

// deliverAndExpire delivers 110 alerts, of which the first 100 have expired at the child.
func deliverAndExpire(t *testing.T, low, mid *tier) journal.Stream {
	t.Helper()
	archive := &shelf{t: t, entries: map[uint64][]*journal.Entry{}}
	low.away = archive
	low.under(mid).start()
	k := low.produce(wire.ClassAlert, 0, 100, 50)
	low.awaitDelivered(k, 100)
	archive.leave(low, wire.ClassAlert)
	low.stop()
	<-time.After(400 * 24 * time.Hour)
	expiry := journal.ExpireBody(journal.RunRef{Class: wire.ClassAlert, Number: 1}, false /* top */)
	if _, err := low.ledger.Propose(t.Context(), ledger.Command{Kind: journal.KindExpire, Body: expiry}); err != nil {
		t.Fatal(err)
	}
	low.start()
	low.produce(wire.ClassAlert, 100, 10, 50)
	low.awaitDelivered(k, 110)
	return k
}

func TestExpiredRecordsStayDeliveredWhenTheParentIsRestored(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		mid, low := newTier(t, city), newTier(t, county)
		k := deliverAndExpire(t, low, mid)
		state := backup(t, mid)
		low.produce(wire.ClassAlert, 110, 10, 50)
		low.awaitDelivered(k, 120)

		restored := again(t, mid, state)
		low.moved(restored)
		restored.await(k, 120)
		<-time.After(time.Minute)
		if got := low.lane(k).Pending(); got != 0 {
			t.Errorf("%d records are pending, want none", got)
		}
	})
}

func TestExpiredRecordsDoNotWaitForANewParent(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		low := newTier(t, county)
		k := deliverAndExpire(t, low, newTier(t, city))
		next := newTier(t, city)
		low.moved(next)
		next.await(k, 10)
		checkPending := func(want uint64) {
			t.Helper()
			<-time.After(time.Minute)
			if got := low.lanes(county)[0].Pending(); got != want {
				t.Errorf("%d records are pending, want %d", got, want)
			}
		}
		checkPending(0)
		low.stop()
		low.produce(wire.ClassAlert, 110, 5, 50)
		checkPending(5)
	})
}
