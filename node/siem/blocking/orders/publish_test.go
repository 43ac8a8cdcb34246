package orders

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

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
