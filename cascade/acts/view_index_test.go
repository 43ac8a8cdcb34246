package acts

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

func TestSessionOfAChildReadsOnlyItsOwnActs(t *testing.T) {
	const moved = "440306"
	top := openSite(t, fsm.Spec{Name: "acts", Kinds: Kinds(), Table: NewTable()}, province, nil)
	top.Tree = &topology.Lineage{}
	top.Tree.Set(&topology.Document{Top: province, Places: map[identity.Site]topology.Place{moved: {Parent: city}}})
	written := 0
	write := func(count int, homes ...identity.Site) {
		var drafts []Draft
		for range count {
			for _, home := range homes {
				written++
				drafts = append(drafts, Draft{
					Case:    Case{Topic: "test", Home: home, Key: fmt.Sprint(written)},
					Body:    []byte("x"),
					Expires: time.Now().Add(time.Hour),
				})
			}
		}
		must(top.Append(t.Context(), "say", drafts...))
	}
	s := top.session(nil, city)
	compare := func(when string, want int) {
		t.Helper()
		var read, concerning []uint64
		if err := s.walkForPeer(s.indexKeys(), 0, func(seq uint64, _ *wire.StoredAct) bool {
			read = append(read, seq)
			return true
		}); err != nil {
			t.Fatal(err)
		}
		if err := s.walk(0, func(seq uint64, a *wire.StoredAct) bool {
			if s.shouldSend(a.GetAct()) {
				concerning = append(concerning, seq)
			}
			return true
		}); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(read, concerning) || len(read) != want {
			t.Errorf("%s: %d acts are read and %d concern the child, want the same %d", when, len(read),
				len(concerning), want)
		}
	}
	compare("of an empty log", 0)
	write(1, city, "440200")
	compare("at first", 1)
	backup := fsmtest.Snapshot(t, top.state)
	for range 3 {
		write(100, county, "440203", moved, "440307")
	}
	compare("over several steps", 601)
	write(1, sibling)
	compare("after the index was built anew", 602)
	fsmtest.Restore(t, top.state, backup)
	for range 4 {
		write(100, "440203", "440204", "440307", county)
	}
	compare("after the log was restored and has grown beyond its old end", 401)
}
