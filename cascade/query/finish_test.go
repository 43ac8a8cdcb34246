package query

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// mute takes the county's place at its city: it hears everything, and says only what the test writes.
func mute(t *testing.T, tr *tree) (*wire.Conn, <-chan *wire.QueryDown) {
	child, parent := net.Pipe()
	go func() { _ = tr.hubs[city].Serve(t.Context(), parent, identity.Peer{Site: county}) }()
	conn, heard := wire.NewConn(child), make(chan *wire.QueryDown, 64)
	if err := conn.Write(&wire.QueryUp{
		Body: &wire.QueryUp_Hello{Hello: &wire.QueryHello{Version: wire.Version}},
	}); err != nil {
		t.Fatal(err)
	}
	go func() {
		for down := new(wire.QueryDown); conn.Read(down) == nil; down = new(wire.QueryDown) {
			heard <- down
		}
	}()
	synctest.Wait()
	return conn, heard
}

func TestAChildThatHangsIsLeftOutUntilItIsHeard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTree(t)
		conn, _ := mute(t, tr)
		expect := func(when string, waits ...bool) {
			for i, want := range waits {
				a, err := tr.hubs[province].Ask(t.Context(), question(province, true))
				if err != nil || a.Took > 0 != want ||
					told(a) != "13 rows of 13; 440000 answered 440100 answered 440106 late 440111 answered" {
					t.Fatalf("%s, question %d: %+v, %v", when, i+1, a, err)
				}
			}
		}
		expect("at first", true, true, true, false, false)
		<-time.After(breakerCooldown)
		expect("after the rest", true, false)
		if err := conn.Write(&wire.QueryUp{
			Body: &wire.QueryUp_Page{Page: &wire.AnswerPage{Id: make([]byte, wire.IDBytes)}},
		}); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		expect("after a sign of life", true, true)
	})
}

func TestTimeAndBudgetShrinkAndCancelPassesDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newTree(t)
		tr.hubs[city].cfg.Known = func() ([]Place, error) {
			return []Place{{county, county}, {county2, county2}, {"440112", "440112"}, {"440113", "440113"}}, nil
		}
		_, heard := mute(t, tr)
		q := question(province, true)
		q.BudgetBytes = 16 << 20
		ctx, cancel := context.WithCancel(t.Context())
		go func() { _, _ = tr.hubs[province].Ask(ctx, q) }()
		if got := (<-heard).GetQuery(); got.GetRemainingMs() != 1620 || got.GetBudgetBytes() != 8<<20 {
			t.Errorf("two tiers down: %v", got)
		}
		cancel()
		if synctest.Wait(); len(heard) != 1 || (<-heard).GetCancel() == nil {
			t.Error("the county has not heard that nobody waits any more")
		}
	})
}

func TestAParentCannotAskInTheNameOfItsChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := question(county, false)
		q.Asker = string(county)
		if a, err := newTree(t).hubs[city].Ask(t.Context(), q); err != nil || told(a) != "0 rows of 0; 440106 refused" {
			t.Errorf("%+v, %v", a, err)
		}
	})
}

func TestOneSiteCrowdsNobodyOutOfAQuestionToNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, q := newTree(t), question(province, true)
		tr.archives[county].rows, q.Store = records(county, 200).rows, StoreNodes
		a, err := tr.hubs[province].Ask(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		rows := map[identity.Site]int{}
		for _, r := range a.Rows {
			rows[identity.Site(r.Origin)]++
		}
		if rows[province] != 3 || rows[city] != 4 || rows[county2] != 6 {
			t.Errorf("rows by site: %v", rows)
		}
	})
}
