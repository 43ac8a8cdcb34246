package upload

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
)

// Each way in which a site can live twice, and what its city and province then hold: every record of every life, once.

func backup(t *testing.T, s *tier) []byte { return fsmtest.Snapshot(t, s.ledger.Site.FSM) }

// again starts a site from a backup of its state: another machine, another process.
func again(t *testing.T, s *tier, state []byte) *tier {
	n := newTier(t, s.site)
	fsmtest.Restore(t, n.ledger.Site.FSM, state)
	return n
}

func TestReplacedCounty(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		mid.under(top).start()
		low.under(mid).start()
		first := low.produce(wire.ClassAlert, 0, 500, 50)
		low.awaitDelivered(first, 500)
		low.stop() // burnt
		<-time.After(time.Minute)
		fresh := newTier(t, county).under(mid)
		fresh.start()
		second := fresh.produce(wire.ClassAlert, 500, 300, 50)
		if first == second {
			t.Errorf("both lives use lane %s", first)
		}
		top.await(second, 300)
		for _, s := range []*tier{mid, top} {
			s.check(county, wire.ClassAlert, 800)
			if n := len(s.lanes(county)); n != 2 {
				t.Errorf("the books of %s show %d lives, want 2", s.site, n)
			}
		}
	})
}

// The old data directory is started again while the new machine lives: both went on in one lane.
func TestCopiedDisk(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		mid.under(top).start()
		low.under(mid).start()
		k := low.produce(wire.ClassAlert, 0, 100, 50)
		low.awaitDelivered(k, 100)
		copied := again(t, low, backup(t, low)).under(mid)
		low.produce(wire.ClassAlert, 100, 50, 50)
		low.awaitDelivered(k, 150)
		// The copy has made records in the same lane before it hears of the other life.
		copied.produce(wire.ClassAlert, 150, 25, 50)
		copied.produce(wire.ClassAlert, 175, 25, 50)
		copied.start()
		copied.until(func() bool { return copied.client.Stats().Lives > 0 })
		other := copied.produce(wire.ClassAlert, 200, 10, 50)
		if other.Epoch == k.Epoch {
			t.Error("the copy goes on in the lane of the other life")
		}
		low.produce(wire.ClassAlert, 210, 10, 50)
		top.await(other, 10)
		top.await(k, 210)
		for _, s := range []*tier{mid, top} {
			s.check(county, wire.ClassAlert, 220)
		}
		mid.until(func() bool { return mid.lanes(county)[0].Pending() == 0 })
	})
}

func TestRestoredCounty(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		mid, low := newTier(t, city), newTier(t, county)
		low.under(mid).start()
		k := low.produce(wire.ClassAlert, 0, 100, 50)
		low.awaitDelivered(k, 100)
		state := backup(t, low)
		low.produce(wire.ClassAlert, 100, 100, 50)
		low.awaitDelivered(k, 200)
		low.stop()
		restored := again(t, low, state).under(mid)
		restored.produce(wire.ClassAlert, 200, 30, 50)
		restored.start()
		restored.until(func() bool { return restored.client.Stats().Lives > 0 })
		second := restored.produce(wire.ClassAlert, 230, 10, 50)
		mid.await(second, 10)
		mid.await(k, 230)
		mid.check(county, wire.ClassAlert, 240)
	})
}

func TestRestoredParentGetsTheRestAgain(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		mid.under(top).start()
		low.under(mid).start()
		k := low.produce(wire.ClassAlert, 0, 100, 50)
		low.awaitDelivered(k, 100)
		state := backup(t, mid)
		for i := range 20 {
			low.produce(wire.ClassAlert, 100+i*10, 10, 50)
		}
		low.awaitDelivered(k, 300)
		mid.awaitDelivered(k, 300)
		mid.stop()
		restored := again(t, mid, state).under(top)
		restored.start()
		low.moved(restored)
		restored.await(k, 300)
		low.produce(wire.ClassAlert, 300, 10, 50)
		top.await(k, 310)
		for _, s := range []*tier{restored, top} {
			s.check(county, wire.ClassAlert, 310)
		}
	})
}

// A county below another city sends all it has there; the province recognises what it got through the first.
func TestMovedCounty(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, first, low := newTier(t, province), newTier(t, city), newTier(t, county)
		first.under(top).start()
		low.under(first).start()
		k := low.produce(wire.ClassAlert, 0, 100, 50)
		low.awaitDelivered(k, 100)
		first.awaitDelivered(k, 100)
		first.link.Cut()
		low.produce(wire.ClassAlert, 100, 50, 50) // the first city has these and cannot send them on
		low.awaitDelivered(k, 150)
		second := newTier(t, city).under(top)
		second.start()
		low.moved(second)
		low.produce(wire.ClassAlert, 150, 50, 50)
		top.await(k, 200)
		first.link.Mend()
		first.awaitDelivered(k, 150)
		top.check(county, wire.ClassAlert, 200)
		second.check(county, wire.ClassAlert, 200)
	})
}

// The newest records go first when much waits, be it from before the session or piled up while it lasts; the rest fills
// the hole.
func TestNewestFirst(t *testing.T) {
	testenv.Slow(t)
	shared()
	for name, during := range map[string]bool{"after a long cut": false, "while the session lasts": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				mid, low := newTier(t, city), newTier(t, county)
				low.under(mid)
				open := low.client.cfg.Open
				low.client.cfg.Open = func(ctx context.Context) (net.Conn, error) {
					c, err := open(ctx)
					return &narrow{c, 100 << 10}, err
				}
				const n = 150
				if during {
					low.start()
					mid.await(low.bulk(wire.ClassAlert, 1, 100), 1)
				}
				k := low.bulk(wire.ClassAlert, n-int(low.formed[wire.ClassAlert]), 16<<10)
				if !during {
					low.start()
				}
				mid.until(func() bool { return mid.lane(k).Ends.Last() == n })
				if held := mid.lane(k).Produced(); held > n/2 {
					t.Errorf("the newest record came after %d others", held)
				}
				low.awaitDelivered(k, n)
				if l := mid.lane(k); len(l.Ends) != 1 || l.Produced() != n {
					t.Errorf("the strands did not join: %+v", l.Ends)
				}
			})
		})
	}
}

// What a city gives up travels as a gap, and the books balance.
func TestGapTravels(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		low.under(mid).start()
		k := low.produce(wire.ClassAlert, 0, 100, 50)
		low.awaitDelivered(k, 100)
		run := journal.RunRef{Class: wire.ClassAlert, Number: 1}
		all := []journal.Stretch{{Lane: k, Link: mid.lane(k).Ends[0]}}
		for _, c := range []ledger.Command{
			{Kind: journal.KindClose, Body: journal.CloseBody(run)},
			{Kind: journal.KindShed, Body: journal.ShedBody(run, city, "the disk is full", all)},
		} {
			if _, err := mid.ledger.Propose(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		}
		low.produce(wire.ClassAlert, 100, 20, 50)
		mid.under(top).start()
		top.await(k, 120)
		mid.until(func() bool { return mid.lane(k).Pending() == 0 })
		if got, gaps := top.held(county, wire.ClassAlert); len(got) != 20 || gaps != 100 {
			t.Errorf("the province holds %d records and %d in gaps, want 20 and 100", len(got), gaps)
		}
		if l := mid.lane(k); l.Produced() != 120 || l.Delivered() != 20 || l.Shed != 100 {
			t.Errorf("produced %d, delivered %d, shed %d", l.Produced(), l.Delivered(), l.Shed)
		}
	})
}

// A county that invents lives uses up its own budget; its sibling and its city do not notice.
func TestInventedLives(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid := newTier(t, province), newTier(t, city)
		hostile, sibling := newTier(t, county), newTier(t, county2)
		mid.under(top).start()
		c, _, _ := talk(t, mid, hostile.peer())
		granted := 0
		for epoch := uint32(1); epoch < 200; epoch += 100 {
			h := &wire.UploadHello{Version: wire.Version, Class: wire.ClassAlert}
			for i := range uint32(100) {
				h.Lanes = append(h.Lanes, &wire.Lane{
					Origin: string(county),
					Epoch:  epoch + i,
					Lives:  []*wire.Life{{Life: make([]byte, 32)}},
				})
			}
			for _, l := range exchange(t, c,
				&wire.UploadUp{Body: &wire.UploadUp_Hello{Hello: h}}).GetEnds().GetLanes() {
				switch l.GetCode() {
				case wire.CodeOK:
					granted++
				case wire.CodeBusy:
				default:
					t.Fatalf("a new life was answered with %s", l.GetCode())
				}
			}
		}
		if granted == 0 || granted > 16 {
			t.Errorf("%d of 200 invented lives were granted", granted)
		}
		if n := mid.ledger.Site.Commits(); n > 50 {
			t.Errorf("%d commits for 200 invented lives", n)
		}
		k := sibling.under(mid).produce(wire.ClassAlert, 0, 10, 50)
		sibling.start()
		top.await(k, 10)
		top.await(mid.produce(wire.ClassAlert, 0, 10, 50), 10)
	})
}

// Heads are signed where records are made, and receipts come back from the site above.
func TestHeadsAndReceipts(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		mid.under(top).start()
		low.under(mid).start()
		k := low.produce(wire.ClassAlert, 0, 100, 50)
		vouched := func(s *tier, kind byte) (list []*journal.Signed) {
			if err := s.ledger.View(func(b *bbolt.Bucket) (err error) {
				list, err = journal.Statements(b, kind, k)
				return err
			}); err != nil {
				t.Fatal(err)
			}
			return list
		}
		for _, want := range []struct {
			at   *tier
			kind byte
			by   *tier
		}{
			{mid, journal.StatementHead, low},
			{low, journal.StatementReceipt, mid},
			{top, journal.StatementHead, low},
			{mid, journal.StatementReceipt, top},
		} {
			want.at.until(func() bool { return len(vouched(want.at, want.kind)) > 0 })
			v := vouched(want.at, want.kind)[0]
			if err := v.Verify(shared().trust); err != nil || v.By != want.by.site || v.Seq != 100 ||
				v.Head != low.lane(k).Ends[0].After {
				t.Errorf("%s has a statement %d by %s about %d: %v", want.at.site, v.Kind, v.By, v.Seq, err)
			}
		}
	})
}

func TestALaneThatNeverRestsIsSigned(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		mid.under(top).start()
		low.under(mid).start()
		var k journal.Stream
		for i := range 100 {
			k = low.produce(wire.ClassAlert, i, 1, 50)
			<-time.After(headIdleDelay / 2)
		}
		if signed, err := readHead(top.server.cfg.Ledger, k); err != nil || signed == nil || signed.Seq < 50 {
			t.Errorf("of 100 records in 50 seconds, the province has this signed: %+v, %v", signed, err)
		}
	})
}

// talk opens a raw session to a server.
func talk(t *testing.T, s *tier, peer identity.Peer) (*wire.Conn, net.Conn, <-chan error) {
	t.Helper()
	a, b := net.Pipe()
	done := make(chan error, 1)
	go func() { done <- s.server.Serve(context.Background(), b, peer) }()
	t.Cleanup(func() { _ = a.Close() })
	return wire.NewConn(a), a, done
}

func exchange(t *testing.T, c *wire.Conn, up *wire.UploadUp) *wire.UploadDown {
	t.Helper()
	if err := c.Write(up); err != nil {
		t.Fatal(err)
	}
	var down wire.UploadDown
	if err := c.Read(&down); err != nil {
		t.Fatal(err)
	}
	return &down
}
