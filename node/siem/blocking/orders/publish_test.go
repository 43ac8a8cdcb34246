package orders

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/site/policy"
)

type fakePolicies map[Document]string

func (f fakePolicies) Issued(context.Context) (map[Document]string, error) { return maps.Clone(f), nil }

func (f fakePolicies) Issue(_ context.Context, d Document, body string) error {
	f[d] = body
	return nil
}

func TestAFollowerMirrorsTheOrdersThatAnOldLeaderLacks(t *testing.T) {
	store := newStore(newLog(t, 1<<20), &fakeTriage{})
	withoutAlert, onAlert, extended := newBlock("203.0.113.1"), newBlock("203.0.113.2"), newBlock("203.0.113.3")
	onAlert.Group, extended.Group = "440106-a", "440106-b"
	must(store.Commit(t.Context(), Change{Verb: Give, Until: time.Now().Add(time.Hour)}, withoutAlert, onAlert, extended))
	must(store.Commit(t.Context(), Change{Verb: Extend, Until: time.Now().Add(2 * time.Hour)}, extended))

	const leadersBody = "# written by the leader"
	policies := fakePolicies{onAlert.Document(): leadersBody}
	hasOldLeader := false
	job := (&Publisher{Store: store, Policies: policies}).NewFollowerJob(func() bool { return hasOldLeader })
	wantSupplement := func(want ...*Order) {
		t.Helper()
		must(job.Pass(t.Context()))
		got := policies[Document{Kind: policy.KindBlocklist, Site: county, IsSupplement: true}]
		for _, o := range want {
			if !strings.Contains(got, o.Target) {
				t.Errorf("got the supplement %q, want %s in it", got, o.Target)
			}
		}
		if strings.Count(got, " at ") != len(want) || policies[onAlert.Document()] != leadersBody {
			t.Errorf("got %v, want %d orders in the supplement, and the leader's policy unchanged", policies, len(want))
		}
	}
	wantSupplement()
	hasOldLeader = true
	wantSupplement(withoutAlert, extended)
	must(store.Commit(t.Context(), Change{Verb: Lift}, withoutAlert))
	wantSupplement(extended)
}

func TestAnOrderWithAnExclusionHasOneLineInEachPolicy(t *testing.T) {
	publisher := Publisher{Store: newStore(nil, nil), ListSites: func() ([]identity.Site, error) {
		return []identity.Site{province, city, county, "440111", "440300", "440304", "440305"}, nil
	}}
	order := newBlock("203.0.113.9")
	order.Site, order.Subtree = province, true
	order.Excluded = []Scope{{Site: county}}
	got := map[string]string{}
	for _, part := range must(publisher.listParts(order)) {
		entry, _, _ := strings.Cut(formatLine(part), " #")
		got[part.Document().Name()] += entry
	}
	want := map[string]string{
		"triage-440000-orders": "203.0.113.9 at 440000",
		"triage-440100-orders": "203.0.113.9 at 440100",
		"triage-440111-orders": "203.0.113.9",
		"triage-440300-orders": "203.0.113.9",
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
