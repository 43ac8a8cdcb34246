package sharing

import (
	"errors"
	"fmt"
	"testing"

	"fengsui/node/storage/docstore"
)

func TestAFullTableKeepsRejectionsAndStillEndsAnAdoption(t *testing.T) {
	p := newProvince(t)
	city := p.root.child("440100")
	p.gets("440100", city.record(address(1, 1), address(2, 1)))
	must(p.Decide(t.Context(), "203.0.113.1", true, "chen"))
	var changes []docstore.Change
	for i := range rejectedMax {
		changes = append(changes, p.decisions.Put(&decision{Head: docstore.Head{ID: fmt.Sprint("i", i)}, Rejected: true}))
	}
	must(0, p.commit(t.Context(), "candidates", "rejected", changes))
	if _, err := p.Decide(t.Context(), "203.0.113.2", false, "chen"); !errors.Is(err, docstore.ErrFull) {
		t.Errorf("rejecting a candidate = %v, want ErrFull", err)
	}
	must(p.Decide(t.Context(), "203.0.113.1", false, "chen"))
	must(0, p.applyRules(t.Context()))
	if got := len(must(p.decisions.All())); got != rejectedMax+1 {
		t.Errorf("%d rejections are left, want %d", got, rejectedMax+1)
	}
}

func TestTheOutboxKeepsWithdrawalsByUsers(t *testing.T) {
	p := newProvince(t)
	p.cfg.Mask = func(text string) string { return text }
	e := must(p.beginEdit())
	e.stored = map[string]*outgoing{}
	for i := range outboxMax - outboxReserve {
		id := fmt.Sprint("i", i)
		e.stored[id] = &outgoing{Head: docstore.Head{ID: id}, Item: item{Withdrawn: true}, ByUser: i > inactiveMax}
	}
	if got := len(e.pruneInactive()); got != 1 {
		t.Errorf("%d items are pruned, want only the one automatic withdrawal beyond the limit", got)
	}
	if err := e.put(indicatorKind, outgoing{Item: address(1, 1)}); !errors.Is(err, docstore.ErrFull) {
		t.Errorf("sharing another item = %v, want ErrFull", err)
	}
}
