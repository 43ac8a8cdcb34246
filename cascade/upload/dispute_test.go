package upload

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// A city passes on other records than its county made. The county's own signature shows it at the province: the lane is
// halted there, both ends say so and what to do, other lanes go on, and a person lets it go on.
func TestADisputedLaneIsHalted(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, mid, low := newTier(t, province), newTier(t, city), newTier(t, county)
		mid.under(top).start()
		low.under(mid).start()
		k := low.produce(wire.ClassAlert, 0, 3, 50)
		other := low.produce(wire.ClassIncident, 0, 1, 50)
		top.await(k, 3)
		top.await(other, 1)

		sign := func(head journal.Hash) *journal.Signed {
			v, err := journal.Statement{
				Kind: journal.StatementHead,
				By:   county,
				Lane: k,
				Seq:  3,
				Head: head,
				At:   time.Now().UnixNano(),
			}.Sign(shared().sites[county])
			if err != nil {
				t.Fatal(err)
			}
			return v
		}
		c, _, _ := talk(t, top, mid.peer())
		exchange(t, c,
			&wire.UploadUp{
				Body: &wire.UploadUp_Hello{Hello: &wire.UploadHello{Version: wire.Version, Class: wire.ClassAlert}},
			})
		if err := c.Write(&wire.UploadUp{
			Body: &wire.UploadUp_Head{Head: &wire.Statement{Signed: sign(journal.Hash{7}).Encode()}},
		}); err != nil {
			t.Fatal(err)
		}
		top.until(func() bool { return top.lane(k).Halted() })
		low.produce(wire.ClassAlert, 3, 2, 50)
		low.produce(wire.ClassIncident, 1, 1, 50)
		top.await(other, 2)
		<-time.After(2 * time.Minute)
		if n := top.lane(k).Produced(); n != 3 {
			t.Errorf("%d records were taken of a halted lane", n)
		}
		if w := mid.client.RefusalReasons(); len(w) != 1 || !strings.Contains(w[0], "ledger resume "+k.String()) {
			t.Errorf("the city says %q", w)
		}
		if st := top.server.Stats(); st.Disputed != 1 {
			t.Errorf("counted %+v", st)
		}
		if _, err := top.ledger.Propose(t.Context(), ledger.Command{
			Kind: journal.KindResume,
			Body: journal.ResumeBody(k, ""),
		}); err == nil {
			t.Error("it goes on without a reason")
		}
		if _, err := top.ledger.Propose(t.Context(), ledger.Command{
			Kind: journal.KindResume,
			Body: journal.ResumeBody(k, "a disk at the city was broken"),
		}); err != nil {
			t.Fatal(err)
		}
		top.await(k, 5)
		if l := top.lane(k); l.Disputed != 3 || l.Halted() {
			t.Errorf("the books forget it: %+v", l)
		}
	})
}

func TestWhatIsNoDispute(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		top, low := newTier(t, city), newTier(t, county)
		low.under(top).start()
		k := low.produce(wire.ClassAlert, 0, 3, 50)
		low.produce(wire.ClassAlert, 3, 3, 50)
		top.await(k, 6)
		halt := func(seq uint64, head journal.Hash) error {
			v, err := journal.Statement{
				Kind: journal.StatementHead,
				By:   county,
				Lane: k,
				Seq:  seq,
				Head: head,
				At:   1,
			}.Sign(shared().sites[county])
			if err != nil {
				t.Fatal(err)
			}
			_, err = top.ledger.Propose(t.Context(), ledger.Command{Kind: journal.KindHalt, Body: journal.HaltBody(v)})
			return err
		}
		for name, c := range map[string]struct {
			seq  uint64
			head journal.Hash
		}{
			"the head that is here": {6, top.lane(k).Ends[0].After},
			"inside a batch":        {5, journal.Hash{1}},
			"not here yet":          {9, journal.Hash{1}},
		} {
			if err := halt(c.seq, c.head); err == nil || top.lane(k).Disputed != 0 {
				t.Errorf("%s halts the lane", name)
			}
		}
		if err := halt(6, journal.Hash{1}); err != nil || !top.lane(k).Halted() {
			t.Errorf("another head: %v", err)
		}
	})
}
