package orders

import (
	"context"
	"fmt"
	"maps"
	"slices"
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

func TestTheListsOfEarlierReleasesAreEmptiedOnceWithoutAGap(t *testing.T) {
	store := newStore(newLog(t, 1<<20), &fakeTriage{})
	single, several := newBlock("203.0.113.1"), newBlock("198.51.100.0/24,203.0.113.5")
	must(store.Commit(t.Context(), Change{Verb: Give, Until: time.Now().Add(time.Hour)}, single, several))
	policies := &meteredPolicies{fakePolicies: fakePolicies{}, t: t, wanted: single.Target}
	for name, line := range map[string]string{
		"triage-440106-orders":    "203.0.113.1 at 440106\n",
		"triage-440106-orders-1":  "203.0.113.2 at 440106\n", // its order has been lifted
		"triage-440106-addresses": "203.0.113.5 at 440106\n",
		"triage-440106-networks":  "198.51.100.0/24 at 440106\n",
	} {
		d, ok := ParseDocument(policy.KindBlocklist, name)
		if !ok {
			t.Fatalf("ParseDocument(%s) fails, want a document", name)
		}
		policies.fakePolicies[d] = documentHeader + line
	}
	publish := func() { must((&Publisher{Store: store, Policies: policies}).NewJob().Pass(t.Context())) }

	publish()
	for d, body := range policies.fakePolicies {
		want := 0
		if d.Name() == "triage-440106" {
			want = 3
		}
		if got := strings.Count(body, " at "); got != want {
			t.Errorf("%s has %d lines, want %d: %q", d.Name(), got, want, body)
		}
	}
	if !policies.has("198.51.100.0/24") || !policies.has("203.0.113.5") {
		t.Errorf("got %v, want the network and the address of the second order", policies.fakePolicies)
	}
	policies.bytes = 0
	publish()
	if policies.bytes != 0 {
		t.Errorf("the next leader issues %d bytes, want none", policies.bytes)
	}
}

// meteredPolicies counts the bytes that are issued, and checks that no version leaves out an address that is wanted.
type meteredPolicies struct {
	fakePolicies
	t      *testing.T
	bytes  int
	wanted string
}

func (m *meteredPolicies) Issue(_ context.Context, d Document, body string) error {
	m.bytes += len(body)
	m.fakePolicies[d] = body
	if parsed, ok := ParseDocument(d.Kind, d.Name()); !ok || parsed != d {
		m.t.Errorf("ParseDocument(%s) = %+v, %v, want %+v", d.Name(), parsed, ok, d)
	}
	if m.wanted != "" && !m.has(m.wanted) {
		m.t.Errorf("after %s, no policy has %s", d.Name(), m.wanted)
	}
	return nil
}

func (m *meteredPolicies) has(address string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(m.fakePolicies)), func(body string) bool {
		return strings.Contains(body, "\n"+address+" ")
	})
}

func TestAnOrderIssuesNoMoreWhenManyStand(t *testing.T) {
	store := newStore(newLog(t, 64<<20), &fakeTriage{})
	policies := &meteredPolicies{fakePolicies: fakePolicies{}, t: t}
	job := (&Publisher{Store: store, Policies: policies}).NewJob()
	var given []*Order
	give := func(count int) {
		var list []*Order
		for i := len(given); len(list) < count; i++ {
			list = append(list, newBlock(fmt.Sprintf("198.18.%d.%d", i/250, i%250+1)))
		}
		given = append(given, must(store.Commit(t.Context(), Change{Verb: Give, Until: time.Now().Add(time.Hour)}, list...))...)
		must(job.Pass(t.Context()))
	}
	measureBatch := func() int {
		policies.bytes = 0
		for range batchOrders {
			give(1)
		}
		return policies.bytes
	}
	give(batchOrders)
	policies.wanted = given[0].Target
	early := measureBatch()
	give(2*pageOrders - 3*batchOrders)
	if late := measureBatch(); late > early*3/2 {
		t.Errorf("a batch issues %d bytes after %d orders, and %d after %d", late, len(given), early, batchOrders)
	}
	must(store.Commit(t.Context(), Change{Verb: Lift}, given[1]))
	must(job.Pass(t.Context()))
	for i, o := range given {
		if got, want := policies.has(o.Target), i != 1; got != want {
			t.Fatalf("a policy has %s: %v, want %v", o.Target, got, want)
		}
	}
}

func TestAnOrderWithAnExclusionHasOneLineInEachPolicy(t *testing.T) {
	publisher := Publisher{Store: newStore(nil, nil), ListSites: func() ([]identity.Site, error) {
		return []identity.Site{province, city, county, "440111", "440300", "440304", "440305"}, nil
	}}
	order := newBlock("203.0.113.9")
	order.Site, order.Subtree = province, true
	order.Excluded = []Scope{{Site: county}}
	got := map[string]string{}
	order.Owner, order.Until = province, time.Now().Add(time.Hour)
	publisher.Store.cfg.Site = province
	for d, lines := range must(publisher.writeSection(sectionKey{}, []*Order{order})).lines {
		got[d.Name()], _, _ = strings.Cut(string(lines), " #")
		if strings.Count(string(lines), "\n") != 1 {
			t.Errorf("%s has %q, want one line", d.Name(), lines)
		}
	}
	want := map[string]string{
		"triage-440000": "203.0.113.9 at 440000",
		"triage-440100": "203.0.113.9 at 440100",
		"triage-440111": "203.0.113.9",
		"triage-440300": "203.0.113.9",
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
