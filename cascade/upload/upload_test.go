package upload

import (
	"bytes"
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm/fsmtest"
)

func TestThreeTiers(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid := newTier(t, province), newTier(t, city)
		low, low2 := newTier(t, county), newTier(t, county2)
		mid.under(top)
		low.under(mid)
		low2.under(mid)
		k := low.produce(wire.ClassAlert, 0, 700, 100) // a backlog before the first session
		for _, s := range []*tier{mid, low, low2} {
			s.start()
		}
		low.produce(wire.ClassIncident, 0, 3, 100)
		var k2, k3 journal.Stream
		for i := range 20 {
			low.produce(wire.ClassAlert, 700+i*10, 10, 100)
			k2 = low2.produce(wire.ClassAlert, i*10, 10, 100)
			k3 = mid.produce(wire.ClassAlertLog, i, 1, 100)
		}
		for k, n := range map[journal.Stream]int{
			k: 900,
			{Origin: county, Epoch: k.Epoch, Class: wire.ClassIncident}: 3,
			k2: 200,
			k3: 20,
		} {
			top.await(k, uint64(n))
			for _, s := range []*tier{top, mid} {
				s.check(k.Origin, k.Class, n)
			}
			mid.awaitDelivered(k, uint64(n))
		}
		low.awaitDelivered(k, 900)
		if l := low.lane(k); l.Pending() != 0 || l.Produced() != l.Delivered()+l.Shed || len(top.lane(k).Ends) != 1 {
			t.Errorf("produced = delivered + shed + pending does not hold: %+v", l)
		}
	})
}

// Latency is fake time here: it shows that nothing lingers or polls on the way up.
func TestNothingLingers(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		mid.under(top).start()
		low.under(mid).start()
		k := low.produce(wire.ClassAlert, 0, 1, 100)
		top.await(k, 1)
		low.awaitDelivered(k, 1)
		start := time.Now()
		low.produce(wire.ClassAlert, 1, 1, 100)
		top.await(k, 2)
		if took := time.Since(start); took != 0 {
			t.Errorf("a record waited %s on its way over two hops", took)
		}
	})
}

func TestCutAtEveryPlace(t *testing.T) {
	shared()
	// Places: inside the length, the hello, between frames, inside a batch; and the same for what comes down. Every
	// stream breaks there until one does not.
	broken := false
	run := func(t *testing.T, up, down int64) {
		synctest.Test(t, func(t *testing.T) {
			top, low := newTier(t, city), newTier(t, county)
			low.under(top)
			for i := range 30 {
				low.produce(wire.ClassAlert, i*10, 10, 50)
			}
			low.link.LimitBytes(up, down)
			low.start()
			<-time.After(10 * time.Second) // fake: enough for several sessions to break
			low.link.LimitBytes(-1, -1)
			k := low.produce(wire.ClassAlert, 300, 50, 50)
			low.awaitDelivered(k, 350)
			top.check(county, wire.ClassAlert, 350)
			broken = broken || low.link.Opened() > 2
		})
	}
	for _, up := range []int64{0, 1, 2, 11, 40, 60, 150, 1000, 10_000, 20_000} {
		run(t, up, -1)
	}
	for _, down := range []int64{0, 1, 5, 20, 500, 1000, 1500} {
		run(t, -1, down)
	}
	if !broken {
		t.Error("no session ever broke: the test does not test")
	}
}

func TestParentLedgerDown(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, low := newTier(t, city), newTier(t, county)
		low.under(top).start()
		k := low.produce(wire.ClassAlert, 0, 10, 50)
		top.await(k, 10)
		top.ledger.Site.SetDown(true)
		low.produce(wire.ClassAlert, 10, 10, 50)
		<-time.After(time.Minute)
		if n := top.lane(k).Produced(); n != 10 {
			t.Fatalf("committed %d while there was no quorum", n)
		}
		if l := low.lane(k); l.Delivered() > 10 {
			t.Errorf("%d records count as delivered that the parent has not committed", l.Delivered()-10)
		}
		if n := low.link.Opened(); n > 60 {
			t.Errorf("the parent without quorum was asked %d times in a minute", n)
		}
		top.ledger.Site.SetDown(false)
		low.awaitDelivered(k, 20)
		top.check(county, wire.ClassAlert, 20)
	})
}

// A site whose old leader does not know it yet, and a parent with two nodes: sessions cross each other; each record
// still arrives once.
func TestTwoClientsAndTwoServers(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, low := newTier(t, city), newTier(t, county)
		low.under(top)
		other := top.newServer()
		var turn atomic.Int64
		low.link.SetServe(func(ctx context.Context, conn net.Conn) error {
			if turn.Add(1)%2 == 0 {
				return other.Serve(ctx, conn, low.peer())
			}
			return top.server.Serve(ctx, conn, low.peer())
		})
		low.start()
		second := low.newClient()
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() {
			if err := second.Run(ctx); err != nil {
				t.Error(err)
			}
		})
		var k journal.Stream
		for i := range 30 {
			k = low.produce(wire.ClassAlert, i*20, 20, 50)
			if i%7 == 0 {
				low.link.Drop()
				<-time.After(time.Second)
			}
		}
		low.awaitDelivered(k, 600)
		top.check(county, wire.ClassAlert, 600)
		cancel()
		wg.Wait()
		if top.server.Stats().Passed+other.Stats().Passed == 0 {
			t.Error("no batch was recognised as sent twice: the test does not test")
		}
	})
}

func TestFrozenPeersDelayNobody(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top := newTier(t, city)
		low, low2 := newTier(t, county), newTier(t, county2)
		low.under(top)
		low2.under(top)
		// One child freezes in the middle of a frame, with its batches unanswered.
		frozen, served := net.Pipe()
		var wg sync.WaitGroup
		wg.Go(func() { _ = top.server.Serve(t.Context(), served, low2.peer()) })
		if _, err := frozen.Write([]byte{200}); err != nil {
			t.Fatal(err)
		}
		// One class of the other child meets a parent that does not read.
		low.link.Freeze(true)
		stuck := low.produce(wire.ClassIncident, 0, 1, 50)
		low.start()
		for low.link.Opened() < 1 {
			<-time.After(time.Millisecond)
		}
		low.link.Freeze(false)
		start := time.Now()
		k, k2 := low.produce(wire.ClassAlert, 0, 100, 50), low2.produce(wire.ClassAlert, 0, 100, 50)
		low2.start()
		top.await(k, 100)
		top.await(k2, 100)
		if took := time.Since(start); took != 0 {
			t.Errorf("a frozen lane and a frozen child delayed the others by %s", took)
		}
		top.await(stuck, 1) // the frozen lane finds its way too
		if took := time.Since(start); took > 2*wire.WriteTimeout {
			t.Errorf("the frozen lane took %s", took)
		}
		_ = frozen.Close()
		wg.Wait()
	})
}

func TestRelayKeepsWhatItDoesNotKnow(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		mid.under(top).start()
		low.under(mid).start()
		const newer = wire.Class(77)
		top.await(low.produce(newer, 0, 5, 50), 5)
		top.check(county, newer, 5)
	})
}

func TestNothingInClearAtRest(t *testing.T) {
	low := newTier(t, county)
	low.produce(wire.ClassAlert, 0, 10, 50)
	if bytes.Contains(fsmtest.Snapshot(t, low.ledger.Site.FSM), []byte("CLASS_ALERT")) {
		t.Error("a payload lies in clear")
	}
}
