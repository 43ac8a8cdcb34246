package triage

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/acts"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/siem/blocking/orders/orderstest"
	"fengsui/node/site/policy"
)

const city, county, sibling = "440100", "440106", "440111"

var chen, lin = Person{Site: city, Name: "chen"}, Person{Site: city, Name: "lin"}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// office is a city's desk, with its alerts and documents in memory.
type office struct {
	*Service
	alerts   []Group
	shown    int
	hasStore bool

	documentsMu sync.Mutex
	documents   map[orders.Document]string
}

func newOffice(t testing.TB) *office {
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "acts", Kinds: acts.Kinds(), Table: acts.NewTable()})
	o := &office{documents: map[orders.Document]string{}}
	o.Service = New(Config{
		Site:   city,
		Logger: slog.New(slog.DiscardHandler),
		Log: &acts.Log{
			Site:   city,
			Ledger: table.Handle,
			Sealer: must(gmcrypto.NewSealer(make([]byte, 16))),
			Logger: slog.New(slog.DiscardHandler),
		},
		Alerts:        o,
		WaitApplied:   func(context.Context) {},
		People:        func() ([]Person, error) { return []Person{chen, lin}, nil },
		Blockable:     func(_ identity.Site, address string) error { return policy.CheckBlockable(address) },
		FindProtected: func(identity.Site, string) string { return "" },
	})
	return o
}

func (o *office) raise(site identity.Site, level int, source string) ID {
	now := time.Now()
	g := Group{
		Origin:   site,
		GroupKey: GroupKey{Detector: "signature", Rule: "7", Source: source, Target: "10.0.0.1"},
		Level:    level,
		Count:    1,
		First:    now,
		Last:     now,
		Received: now,
	}
	o.alerts = append(o.alerts, g)
	return g.ComputeID()
}

func (o *office) ReadNew(_ context.Context, _ time.Time, show func(*Group)) (time.Time, error) {
	for _, g := range o.alerts[o.shown:] {
		o.shown++
		show(&g)
	}
	return time.Time{}, nil
}

func (o *office) CountUnread() uint64 { return 0 }

func (o *office) Stored(_ context.Context, _ Selection, from, to time.Time, limit int, show func(*Group)) error {
	if !o.hasStore {
		return ErrNoStore
	}
	for _, g := range slices.Backward(o.alerts) {
		if g.hasAlertsIn(from, to) && limit > 0 {
			limit--
			show(&g)
		}
	}
	return nil
}

func (o *office) Issued(context.Context) (map[orders.Document]string, error) {
	o.documentsMu.Lock()
	defer o.documentsMu.Unlock()
	return maps.Clone(o.documents), nil
}

func (o *office) Issue(_ context.Context, d orders.Document, body string) error {
	o.documentsMu.Lock()
	defer o.documentsMu.Unlock()
	o.documents[d] = body
	return nil
}

func TestAGroupFromOpenToDoneAndBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx := newOffice(t), t.Context()
		id := o.raise(county, 1, "127.0.0.1")
		expect := func(want string) {
			t.Helper()
			g := must(o.List(ctx, lin, Filter{})).Groups[0]
			if got := fmt.Sprintf("%s %v %d", g.State, g.Holder, must(o.Waiting(ctx, lin, "")).Count); got != want {
				t.Errorf("state, holder and what waits for lin are %q, want %q", got, want)
			}
		}
		do := func(by Person, d Decision, refusal, want string) []Receipt {
			t.Helper()
			d.Groups = []ID{id, id}
			out := must(o.Decide(ctx, by, d))
			if got := append(out.Refused, Refusal{})[0].Code; got != refusal {
				t.Errorf("refused as %q, want %q", got, refusal)
			}
			expect(want)
			return out.Done
		}
		do(chen, Decision{Verb: Block}, "address", "open <nil> 1")
		do(chen, Decision{Verb: Take}, "", "taken chen@440100 0")
		do(lin, Decision{Verb: Close}, "held", "taken chen@440100 0")
		do(lin, Decision{Verb: Note, Text: "seen before"}, "", "taken chen@440100 0")
		must(o.Undo(ctx, lin, do(lin, Decision{Verb: Take, Override: true}, "", "taken lin@440100 0")))
		do(chen, Decision{Verb: HandOver, To: &Person{Site: sibling}}, "site", "taken chen@440100 0")
		do(chen, Decision{Verb: HandOver, To: &Person{Name: "lin"}}, "", "handed lin@440100 1")
		do(lin, Decision{Verb: Close}, "", "done lin@440100 0")
		o.raise(county, 1, "127.0.0.1") // late, and no newer
		expect("open <nil> 1")
		for _, d := range []Decision{
			{Verb: MarkFalsePositive, Text: " "},
			{Verb: HandOver},
			{Verb: HandOver, To: &Person{Name: "nobody"}},
			{Verb: Take, Suppress: "pair"},
		} {
			if _, err := o.Decide(ctx, chen, d); !errors.Is(err, ErrInvalid) {
				t.Errorf("%+v: %v", d, err)
			}
		}
	})
}

func TestOfManyAtOnceOneTakesIt(t *testing.T) {
	o := newOffice(t)
	take := Decision{Verb: Take, Groups: []ID{o.raise(county, 1, "192.0.2.1")}}
	outcomes := make([]Outcome, 16)
	var all sync.WaitGroup
	for i := range outcomes {
		all.Go(func() { outcomes[i] = must(o.Decide(t.Context(), Person{Site: city, Name: fmt.Sprint(i)}, take)) })
	}
	all.Wait()
	g, done, err := o.Group(t.Context(), take.Groups[0])
	if err != nil || len(done) != 1 {
		t.Fatal(done, err)
	}
	for i, out := range outcomes {
		if won := g.Holder.Name == fmt.Sprint(i); won != (len(out.Done) == 1) ||
			!won && *out.Refused[0].Holder != *g.Holder {
			t.Errorf("%s has it, and %d was told %+v", g.Holder, i, out)
		}
	}
}

// publishDelay is the longest time until the policies follow the orders.
const publishDelay = 5 * time.Second

// openOrders returns the store to which the office gives its orders from now on.
func (o *office) openOrders(t *testing.T, site identity.Site, tree *topology.Lineage) *orders.Store {
	store := orderstest.New(t, site, tree, o.Service)
	o.cfg.RecordOrders = store.Record
	return store
}

// startPublisher mirrors a site's orders as the office's policies.
func (o *office) startPublisher(t *testing.T, store *orders.Store) {
	publisher := orders.Publisher{Store: store, Policies: o}
	var running sync.WaitGroup
	running.Go(func() { new(background.Runner).Run(t.Context(), publisher.NewJob()) })
	t.Cleanup(running.Wait)
}

func TestABlockWhoseOrderWasNotStoredCanBeRepeated(t *testing.T) {
	o := newOffice(t)
	block := Decision{Verb: Block, Groups: []ID{o.raise(county, 1, "192.0.2.1")}}
	errNoQuorum := errors.New("no quorum")
	o.cfg.RecordOrders = func(context.Context, []orders.Order) error { return errNoQuorum }
	failed, err := o.Decide(t.Context(), chen, block)
	if !errors.Is(err, errNoQuorum) {
		t.Fatalf("Decide = %v, want %v", err, errNoQuorum)
	}
	store := o.openOrders(t, city, nil)
	must(o.Decide(t.Context(), chen, block))
	if got := must(store.List()); len(got) != 1 || !got[0].Until.Equal(failed.Done[0].Until) {
		t.Errorf("got the orders %+v, want one until %v", got, failed.Done[0].Until)
	}
}

func TestOrdersComeAndGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx := newOffice(t), t.Context()
		o.startPublisher(t, o.openOrders(t, city, nil))
		expect := func(kind, want string) {
			t.Helper()
			<-time.After(time.Second)
			_, lines, _ := strings.Cut(must(o.Issued(ctx))[orders.Document{Kind: kind, Site: county}], "\n")
			if got, _, _ := strings.Cut(lines, " #"); got != want {
				t.Errorf("%s is %q, want %q", kind, got, want)
			}
		}
		ids := []ID{o.raise(county, 1, "192.0.2.1")}
		must(o.Decide(ctx, chen, Decision{Verb: Block, Groups: ids, Hours: 1}))
		marked := must(o.Decide(ctx, chen, Decision{
			Verb:     MarkFalsePositive,
			Groups:   ids,
			Text:     "ours",
			Suppress: "source",
		}))
		expect(policy.KindSuppress, "site=440106 detector=signature rule=7 source=192.0.2.1 until=2000-01-31T00:00:00Z")
		must(o.Undo(ctx, lin, marked.Done))
		expect(policy.KindSuppress, "")
		expect(policy.KindBlocklist, "192.0.2.1 at 440106")
		<-time.After(time.Hour + publishDelay)
		expect(policy.KindBlocklist, "")
		_ = o.Issue(ctx, orders.Document{Kind: policy.KindBlocklist, Site: county}, "what a restore has forgotten")
		<-time.After(2 * time.Minute)
		expect(policy.KindBlocklist, "")
	})
}

func TestPagesFacetsAndAFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx := newOffice(t), t.Context()
		o.recent.maxGroups = 100
		quiet := o.raise(sibling, 4, "192.0.2.1")
		for i := range 600 {
			<-time.After(time.Second)
			o.raise(county, 1+i%2, fmt.Sprint("source ", i%300))
		}
		if l := must(o.List(ctx, chen,
			Filter{Limit: 1000})); l.Total > 100 || l.Partial.IsZero() || l.Groups[l.Total-1].ID != quiet {
			t.Errorf("without a store: %d groups, partial before %v; the sibling's must be among them", l.Total,
				l.Partial)
		}
		o.hasStore = true
		if l := must(o.List(ctx, chen, Filter{Limit: 1000, OnlyInMemory: true})); l.Total > 100 || l.Partial.IsZero() {
			t.Errorf("only in memory: got %d groups, partial before %v; want at most 100, and partial", l.Total, l.Partial)
		}
		seen := map[ID]uint64{}
		for f := (Filter{Limit: 7, Levels: []string{"1"}}); ; {
			l := must(o.List(ctx, chen, f))
			if got := fmt.Sprint(l.Total, l.Facets["level"], l.Facets["site"], l.Bars[59].Levels,
				l.Partial.IsZero()); got != "150 [{1 150} {2 150} {4 1}] [{440106 150}] [150 0 0 0] true" {
				t.Fatal(got)
			}
			for _, g := range l.Groups {
				if seen[g.ID] += g.Count; seen[g.ID] != 2 {
					t.Errorf("%s counts %d", g.Source, seen[g.ID])
				}
			}
			if f.After = l.Next; l.Next == "" {
				break
			}
		}
		if len(seen) != 150 {
			t.Errorf("the pages had %d groups", len(seen))
		}
		<-time.After(30 * day)
		if out := must(o.Decide(ctx, chen,
			Decision{Verb: Take, Groups: []ID{quiet}})); len(out.Done) != 1 || len(o.recent.groups) > 0 {
			t.Errorf("a month later: %+v, with %d groups in memory", out, len(o.recent.groups))
		}
	})
}

func TestTheLastDayAndUrgentGroupsStayInMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		o.recent.maxGroups = 100
		urgent := o.raise(county, 2, "192.0.2.1")
		for i := range 60 {
			o.raise(sibling, 3, fmt.Sprint("old source ", i))
		}
		<-time.After(2 * day)
		// These are more than the county's fair share.
		for i := range 80 {
			o.raise(county, 4, fmt.Sprint("new source ", i))
		}
		if l := must(o.List(t.Context(), chen, Filter{Limit: 1000})); l.Total != 80 || !l.Partial.IsZero() {
			t.Errorf("got %d groups, partial before %v; want all 80 of the last day", l.Total, l.Partial)
		}
		if w := must(o.Waiting(t.Context(), chen, "")); w.Count != 1 || w.First[0].ID != urgent {
			t.Errorf("got %+v waiting, want the old urgent group", w.First)
		}
	})
}

func TestAGroupIsInEachBarInWhichItHadAlerts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, from := newOffice(t), time.Now()
		for _, pause := range []time.Duration{time.Second, 2 * time.Minute, time.Hour} {
			o.raise(county, 1, "192.0.2.1")
			<-time.After(pause)
		}
		l := must(o.List(t.Context(), chen, Filter{From: from, To: from.Add(time.Hour)}))
		if got := fmt.Sprint(l.Total, l.Bars[0].Levels[0], l.Bars[1].Levels[0], l.Bars[2].Levels[0]); got != "1 1 0 1" {
			t.Error(got)
		}
	})
}

func TestInventedSitesBuyNoRoomAndAClockMayComeBack(t *testing.T) {
	o := newOffice(t)
	o.recent.maxGroups, o.recent.since = 20, time.Now().Add(100*day)
	o.raise(sibling, 2, "192.0.2.1")
	for i := range 100 {
		o.raise(identity.Site(fmt.Sprintf("%s%03d", county, i)), 1, "192.0.2.1")
	}
	if w := must(o.Waiting(t.Context(), chen, sibling)); w.Count != 1 || w.Partial.After(time.Now()) {
		t.Errorf("%+v", w)
	}
}

func TestABlockGoesWithAMovedCounty(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, tree := newOffice(t), &topology.Lineage{}
		const otherCity = "440300"
		// The other city holds the county's orders too.
		tree.Set(&topology.Document{Top: "440000", Places: map[identity.Site]topology.Place{county: {Parent: otherCity}}})
		store := o.openOrders(t, otherCity, tree)
		must(o.Decide(t.Context(), chen, Decision{
			Verb:   Block,
			Groups: []ID{o.raise(county, 1, "192.0.2.1")},
			Text:   "why",
			Hours:  1,
		}))
		tree.Set(&topology.Document{Top: "440000"})
		o.startPublisher(t, store)
		for _, place := range []topology.Place{{Parent: city, Backup: otherCity}, {Parent: otherCity}} {
			tree.Set(&topology.Document{Top: "440000", Places: map[identity.Site]topology.Place{county: place}})
			<-time.After(2 * publishDelay)
			list := must(o.Issued(t.Context()))[orders.Document{Kind: policy.KindBlocklist, Site: county}]
			if strings.Contains(list, "192.0.2.1") != (place.Parent == otherCity) {
				t.Errorf("%+v: the other city has issued %q", place, list)
			}
		}
	})
}

func TestWrongClocksDoNotChangeTheOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, wrong := newOffice(t), ClockOffsets{county: day, sibling: -day}
		o.cfg.Clocks = func() ClockOffsets { return wrong }
		for i, site := range []identity.Site{county, city, sibling} {
			o.raise(site, 1, "192.0.2.1")
			o.alerts[i].Last = time.Now().Add(wrong[site])
			<-time.After(time.Minute)
		}
		f := Filter{Limit: 1}
		for _, want := range []identity.Site{sibling, city, county} {
			page := must(o.List(t.Context(), chen, f))
			if f.After = page.Next; len(page.Groups) != 1 || page.Groups[0].Origin != want {
				t.Fatalf("want the group of %s, have %+v", want, page.Groups)
			}
		}
	})
}

// Whatever a county writes, it is shown as the county's, and the block of its city stands.
func FuzzDerive(f *testing.F) {
	f.Add([]byte(`{"verb":"undo","undoes":"a","by":{"site":"440100"}}`))
	f.Add([]byte(`{"verb":"hand"}`))
	f.Add([]byte(`{"verb":"block","order":{"until":"2999-01-01T00:00:00+24:00"}}`))
	block := acts.Act{ID: "a", Origin: city, Body: []byte(`{"verb":"block","order":{"until":"2100-01-01T00:00:00Z"}}`)}
	f.Fuzz(func(t *testing.T, body []byte) {
		c := deriveHistory([]acts.Act{
			block,
			{ID: "b", Origin: county, Body: body},
			{ID: "c", Origin: city, Body: []byte(`{"verb":"take"}`)},
		})
		if _, err := json.Marshal(c.acts); err != nil || c.status.BlockedUntil.Year() < 2099 ||
			c.find("b") != nil && c.find("b").By.Site != county {
			t.Errorf("%+v, %v", c.acts, err)
		}
	})
}

func BenchmarkListOf100000(b *testing.B) {
	o := newOffice(b)
	for i := range 100_000 {
		o.raise(county, 1+i%4, fmt.Sprint(i))
	}
	must(o.List(b.Context(), chen, Filter{}))
	for b.Loop() {
		must(o.List(b.Context(), chen, Filter{Limit: 200}))
	}
}
