package prevalence

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/cascade/acts/actlog"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	siemsearch "fengsui/node/siem/search"
	"fengsui/node/site/policy"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/storage/eventstore/groups"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const (
	province identity.Site = "440000"
	city     identity.Site = "440100"
	countyA  identity.Site = "440103"
	countyB  identity.Site = "440106"
	countyC  identity.Site = "440303"
	countyD  identity.Site = "440304"

	protectedAddress = "198.51.100.53"
)

var controlServer = fact.Key{Kind: fact.Address, Value: "203.0.113.51"}

type storedEvent struct {
	site   identity.Site
	store  string
	at     time.Time
	fields map[string]string
}

// fakeTree answers queries from events in memory. It parses, plans and filters with the real query language.
type fakeTree struct {
	t        *testing.T
	statuses map[identity.Site]string
	events   []storedEvent
	hosts    []compromise.HostFacts
	acts     []actlog.Act
	leads    map[string]bool
	sent     []lead.Lead
	isFalse  map[fact.Key]bool
	policies map[identity.Site]Policy
	gaps     map[identity.Site][]api.StoreGap
	maxRows  int
	searches atomic.Int64 // queries of a whole subtree
}

func newFakeTree(t *testing.T) *fakeTree {
	tree := &fakeTree{t: t, statuses: map[identity.Site]string{}, leads: map[string]bool{}, maxRows: wire.QueryRowsMax}
	tree.policies = map[identity.Site]Policy{}
	for _, site := range []identity.Site{province, city, countyA, countyB, countyC, countyD} {
		tree.statuses[site] = "answered"
	}
	return tree
}

func (tree *fakeTree) addEvent(site identity.Site, store string, age time.Duration, pairs ...string) {
	fields := map[string]string{"fengsui.node": site.String() + "/n1"}
	for pair := range slices.Chunk(pairs, 2) {
		fields[pair[0]] = pair[1]
	}
	tree.events = append(tree.events, storedEvent{site, store, time.Now().Add(-age), fields})
}

// connectHosts lets the first hosts of a site reach a server.
func (tree *fakeTree) connectHosts(site identity.Site, hosts int, server string, age time.Duration) {
	for i := range hosts {
		tree.addEvent(site, logsql.Events, age, "source.ip", fmt.Sprintf("10.0.%d.%d", i/250, 1+i%250), "destination.ip", server)
	}
}

func (tree *fakeTree) convictHost(site identity.Site, keys ...fact.Key) {
	id := compromise.ID(fmt.Sprint(site, "-", len(tree.hosts)))
	h := compromise.HostFacts{ID: id, Site: site, Address: netip.MustParseAddr("10.0.0.1"), State: compromise.Open}
	for _, key := range keys {
		h.Facts = append(h.Facts, fact.Fact{Key: key})
	}
	tree.hosts = append(tree.hosts, h)
}

func (tree *fakeTree) query(asker identity.Site, r api.QueryRequest) (result api.QueryResult, err error) {
	encoded, err := logsql.Encode(r.Store, r.Expr, wire.QueryExprBytesMax)
	if err != nil {
		return result, err
	}
	// A node refuses a long range only for a query without a filter.
	limits := siemsearch.Limits{Range: 31 * day}
	if err := limits.Check(&wire.Query{Store: r.Store, Expr: encoded.Text, Since: timeutil.ToNanos(r.Since)}, time.Now()); err != nil {
		return result, err
	}
	plan := &logsql.Plan{Filter: encoded.Text}
	if r.Step == 0 {
		if plan, err = groups.ParsePlan(encoded.Text); err != nil {
			return result, err
		}
	}
	filter, err := logsql.ParseFilter(plan.Filter, time.Now())
	if err != nil {
		return result, err
	}
	if r.Scope == "subtree" && r.Step == 0 {
		tree.searches.Add(1)
	}
	for _, site := range tree.listSites(asker) {
		if r.Scope != "subtree" && r.Scope != site.Site+"!" {
			continue
		}
		answer := api.SiteAnswer{Site: site.Site, Status: tree.statuses[identity.Site(site.Site)]}
		result.Complete = answer.Status == "answered"
		for _, e := range tree.events {
			isInPeriod := !e.at.Before(r.Since) && (r.Until.IsZero() || e.at.Before(r.Until))
			if !result.Complete || e.site.String() != site.Site || e.store != r.Store || !isInPeriod || !filter.Match(e.toRow()) {
				continue
			}
			answer.Rows++
			if r.Step > 0 {
				result.Steps = append(result.Steps, api.StepCount{At: e.at.Truncate(r.Step), Count: 1})
				continue
			}
			group := api.Event{"earliest": e.at.Format(time.RFC3339Nano), "latest": e.at.Format(time.RFC3339Nano)}
			for _, key := range plan.Keys {
				group[key.Name] = e.fields[key.Name]
			}
			result.Events = append(result.Events, group)
		}
		if gaps := tree.gaps[identity.Site(site.Site)]; gaps != nil {
			answer.Status, answer.Gaps, result.Complete = "partial", gaps, false
		}
		result.Sites = append(result.Sites, answer)
	}
	result.Truncated = len(result.Events) > tree.maxRows
	result.Events = result.Events[:min(len(result.Events), tree.maxRows)]
	return result, nil
}

func (s storedEvent) toRow() *logsql.Row {
	var e event.Event
	e.Reset(cmp.Or(s.fields["event.dataset"], "test"), s.at)
	for name, value := range s.fields {
		e.Str(e.Name(name), value)
	}
	var row logsql.Row
	row.Set(&e, s.site.String())
	return &row
}

func (tree *fakeTree) listSites(top identity.Site) (sites []api.TopologySite) {
	for _, code := range slices.Sorted(maps.Keys(tree.statuses)) {
		site := api.TopologySite{Site: code.String(), Link: "online"}
		if tree.statuses[code] == "offline" {
			site.Link = "offline"
		}
		if new(topology.Lineage).Contains(top, code) {
			sites = append(sites, site)
		}
	}
	return sites
}

func (tree *fakeTree) checkLeads(want ...string) {
	tree.t.Helper()
	if got := slices.Sorted(maps.Keys(tree.leads)); !slices.Equal(got, want) {
		tree.t.Errorf("got the leads %q, want %q", got, want)
	}
}

// fakeLog is one site's view of the acts of the tree.
type fakeLog struct {
	actlog.Log
	tree *fakeTree
	site identity.Site
}

func (l fakeLog) Append(_ context.Context, _ string, drafts ...actlog.Draft) ([]string, error) {
	for _, d := range drafts {
		act := wire.Act{Topic: d.Case.Topic, Home: d.Case.Home.String(), Key: d.Case.Key, Origin: l.site.String(), Body: d.Body}
		if err := act.Check(); err != nil {
			return nil, err
		}
		l.tree.acts = append(l.tree.acts, actlog.Act{Case: d.Case, Origin: l.site, At: time.Now(), Body: d.Body})
	}
	return nil, nil
}

func (fakeLog) Watch() <-chan struct{} { return nil }

func (l fakeLog) Follow(after uint64, _ func(string) bool, each func(actlog.Act)) (uint64, error) {
	for _, a := range l.tree.acts[after:] {
		each(a)
	}
	return uint64(len(l.tree.acts)), nil
}

// fakePolicies is one site's view of the lists of the tree. It does not change while the site is offline.
type fakePolicies struct {
	tree     *fakeTree
	site     identity.Site
	received []Policy
}

func (p *fakePolicies) Issue(_ context.Context, body []byte, previous uint64) error {
	p.tree.policies[p.site] = Policy{Issuer: p.site, Version: previous + 1, ReadText: func() (string, error) { return policy.Text(body) }}
	return nil
}

func (p *fakePolicies) List() ([]Policy, error) {
	if p.tree.statuses[p.site] != "offline" {
		p.received = slices.DeleteFunc(slices.Collect(maps.Values(p.tree.policies)), func(issued Policy) bool {
			return !new(topology.Lineage).Contains(issued.Issuer, p.site)
		})
	}
	return p.received, nil
}

func (*fakePolicies) Report(_ context.Context, _ Policy, fault error) error { return fault }

func (*fakePolicies) Watch() <-chan struct{} { return nil }

// testSite runs its jobs only when a test tells it to.
type testSite struct {
	*Service
	t      *testing.T
	passes []func(context.Context) (time.Duration, error)
}

func (tree *fakeTree) openSite(site identity.Site, hasParent bool) *testSite {
	lineage := &topology.Lineage{}
	return startSite(tree.t, Config{
		Storage: OpenStorage(lwwstoretest.New(tree.t, site)),
		Site:    site, Tree: lineage, Log: fakeLog{tree: tree, site: site}, Logger: slog.New(slog.DiscardHandler), Now: time.Now,
		HashKey: func(text string) string { return fmt.Sprintf("%x", gmcrypto.SM3([]byte(text))) },
		Query: func(_ context.Context, r api.QueryRequest) (api.QueryResult, error) {
			result, err := tree.query(site, r)
			if err != nil {
				tree.t.Errorf("%s: got %v, want a valid query", r.Expr, err)
			}
			return result, err
		},
		ListHosts: func() ([]compromise.HostFacts, error) {
			return slices.DeleteFunc(slices.Clone(tree.hosts), func(h compromise.HostFacts) bool { return !lineage.Contains(site, h.Site) }), nil
		},
		ListSites:      func() ([]api.TopologySite, error) { return tree.listSites(site), nil },
		CanParentAsk:   func() bool { return hasParent },
		LoadProtection: func() Protection { return func(value string) bool { return value == protectedAddress } },
		FindHostSite:   func(seenAt identity.Site, _ netip.Addr) identity.Site { return seenAt },
		ReviseLeads: func(_ context.Context, isFalse map[fact.Key]bool) error {
			tree.isFalse = isFalse
			return nil
		},
		ListLeads:    func() ([]lead.Lead, error) { return tree.sent, nil },
		Policies:     &fakePolicies{tree: tree, site: site},
		SetDetector:  func(engine.Detector) {},
		IsInside:     netip.Addr.IsPrivate,
		MaskHostName: func(name string) string { return name },
		SendLeads: func(_ context.Context, leads ...lead.Lead) error {
			tree.sent = append(tree.sent, leads...)
			for _, l := range leads {
				address, _ := l.Address.MarshalText()
				tree.leads[strings.Join(strings.Fields(fmt.Sprintf("%s %s %s", l.Site, address, l.Name)), " ")] = true
			}
			return nil
		},
	})
}

func startSite(t *testing.T, cfg Config) *testSite {
	svc, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	s := &testSite{Service: svc, t: t}
	for _, job := range svc.ListJobs() {
		s.passes = append(s.passes, job.Pass)
	}
	return s
}

// runFor runs the jobs once a second, by the simulated clock of the test's bubble.
func (s *testSite) runFor(seconds int) *testSite {
	s.t.Helper()
	for range seconds {
		for _, pass := range s.passes {
			if _, err := pass(s.t.Context()); err != nil {
				s.t.Fatal(err)
			}
		}
		<-time.After(passInterval)
	}
	return s
}

func (s *testSite) checkPrevalence(key fact.Key, want string) {
	s.t.Helper()
	p, _ := s.Find(key)
	got := fmt.Sprintf("hosts %d/%d, sites %d/%d, named %d, pending %v, not searched %v",
		p.Hosts, p.TotalHosts, p.Sites, p.TotalSites, len(p.Matches), p.Pending, p.NotSearched)
	if got != want {
		s.t.Errorf("%s, %s: got %s, want %s", s.cfg.Site, key.Value, got, want)
	}
}
