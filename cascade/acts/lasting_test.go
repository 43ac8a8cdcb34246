package acts

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

func lastingSpec() fsm.Spec {
	return fsm.Spec{Name: "lasting", Kinds: LastingKinds(), Table: &LastingTable{unitBytes: 1000}}
}

func (s *site) held() (list []Act) {
	must(s.Follow(0, func(string) bool { return true }, func(a Act) { list = append(list, a) }))
	return list
}

func TestTopicsStayOrDescend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		top := openSite(t, lastingSpec(), province, nil)
		middle := openSite(t, lastingSpec(), city, top)
		sites := []*site{
			top,
			middle,
			openSite(t, lastingSpec(), county, middle),
			openSite(t, lastingSpec(), "440300", top),
		}
		for _, topic := range []string{"test", Local + "test", Down + "test"} {
			middle.say(Case{Topic: topic, Home: city, Key: "k"}, topic)
		}
		settle()
		for i, want := range []int{2, 3, 1, 0} {
			if got := sites[i].held(); len(got) != want {
				t.Errorf("%s holds %v", sites[i].Site, got)
			}
		}
	})
}

func TestAFullLogHoldsUpAndLosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent := openSite(t, lastingSpec(), city, nil)
		child := openSite(t, lastingSpec(), county, parent)
		passed := func() bool { settle(); return must(child.Passed(child.held(), []identity.Site{city})) }
		child.say(at(county), strings.Repeat("a", 3000))
		if _, err := child.Append(t.Context(),
			"", Draft{Case: at(county), Unjudged: true}); !errors.Is(err, ErrQuotaExceeded) || !passed() {
			t.Fatalf("beyond its share: %v, passed %v", err, passed())
		}
		must(0, child.Release(t.Context(), child.held()))
		if child.say(at(county), "second"); passed() {
			t.Error("a full parent has acknowledged")
		}
		must(0, parent.Release(t.Context(), parent.held()))
		<-time.After(time.Minute)
		if !passed() || parent.heard(at(county)) != "second" {
			t.Errorf("with room again the parent has %.20q", parent.heard(at(county)))
		}
	})
}

func TestLastingTable(t *testing.T) {
	s := openSite(t, lastingSpec(), county, nil)
	var list []ledger.Command
	for i, kind := range LastingKinds() {
		body := &wire.CommandActs{
			Via:  county,
			Acts: []*wire.StoredAct{s.seal(forged(county, county, fmt.Sprint(i%3)))},
			Seen: []uint32{0},
		}
		list = append(list, ledger.Command{
			Kind:    kind,
			Version: 1,
			At:      time.Unix(1_800_000_000, 0),
			ID:      [16]byte{byte(i + 1)},
			Body:    must(proto.Marshal(body)),
		})
	}
	for i, r := range fsmtest.RoundTrip(t, lastingSpec(), list...) {
		if r.Err != nil {
			t.Errorf("command %d: %v", i, r.Err)
		}
	}
}

func TestReserveTakesOnlyDraftsThatEndADecision(t *testing.T) {
	const quota = 16 << 10
	s := openSite(t, fsm.Spec{Name: "lasting", Kinds: LastingKinds(), Table: NewLastingTableWithQuota(quota)}, county, nil)
	s.QuotaBytes = quota
	draft := Draft{Case: at(county), Unjudged: true}
	var err error
	for err == nil {
		_, err = s.Append(t.Context(), "decide", draft)
	}
	if q := must(s.Quotas())[0]; !errors.Is(err, ErrQuotaExceeded) || q.UsedBytes < q.MaxBytes {
		t.Fatalf("Append = %v at %+v, want ErrQuotaExceeded at a full quota", err, q)
	}
	draft.UsesReserve = true
	if _, err := s.Append(t.Context(), "lift", draft); err != nil {
		t.Errorf("Append with UsesReserve = %v, want nil", err)
	}
}
