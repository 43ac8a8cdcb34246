package orders

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/acts/actlog"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/siem/blocking/blockstate"
)

const province, city, county = "440000", "440100", "440106"

var testCase = actlog.Case{Topic: siteTopic, Home: county, Key: "id"}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// fakeTriage is a log of triage from which a test can evict.
type fakeTriage struct {
	orders []Order
	undone []string
}

func (f *fakeTriage) ListOrders() ([]Order, error) { return f.orders, nil }

func (f *fakeTriage) UndoOrder(_ context.Context, o *Order, _ Change) error {
	f.undone = append(f.undone, o.ID)
	return nil
}

func newLog(t *testing.T, quota uint64) *acts.Log {
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "cases", Kinds: acts.LastingKinds(), Table: acts.NewLastingTableWithQuota(quota)})
	return &acts.Log{
		Site: county, Ledger: table.Handle, Sealer: must(gmcrypto.NewSealer(make([]byte, 16))),
		Logger: slog.New(slog.DiscardHandler), Lasting: true, QuotaBytes: quota,
	}
}

func newStore(log Log, triage *fakeTriage) *Store {
	return NewStore(Config{
		Site: county, Log: log, Triage: func() Triage { return triage }, Now: time.Now, WaitApplied: func(context.Context) {},
		DropActor: func(ctx context.Context) context.Context { return ctx },
	})
}

func newBlock(address string) *Order {
	return &Order{ID: NewID(), Site: county, Terms: Terms{Action: blockstate.Block, Target: address}}
}

func newEntry(verb Verb, site identity.Site, at, until int64) entry {
	change := Change{Verb: verb, By: blockstate.Person{Site: site}, At: time.Unix(at, 0), Until: time.Unix(until, 0)}
	return entry{newBlock("203.0.113.9").Terms, change}
}

func TestTheHighestTierDecidesInAnySequence(t *testing.T) {
	const seed = 1
	random := rand.New(rand.NewPCG(seed, 0))
	for name, c := range map[string]struct {
		entries    []entry
		wantUntil  int64
		wantLifted bool
	}{
		"two extensions": {
			[]entry{newEntry(Give, city, 1, 10), newEntry(Extend, city, 2, 30), newEntry(Extend, city, 3, 20)}, 30, false,
		},
		"a lift from below":       {[]entry{newEntry(Give, city, 1, 10), newEntry(Lift, county, 2, 10)}, 10, false},
		"an extension from below": {[]entry{newEntry(Give, city, 1, 10), newEntry(Extend, county, 2, 99)}, 10, false},
		"a lift from above":       {[]entry{newEntry(Give, county, 1, 10), newEntry(Lift, province, 2, 10)}, 10, true},
		"a lift alone":            {[]entry{newEntry(Lift, city, 2, 10)}, 10, true},
		"an extension after the lift": {
			[]entry{newEntry(Give, county, 1, 10), newEntry(Lift, city, 2, 10), newEntry(Extend, county, 3, 50)}, 50, true,
		},
		"a county claims to have been first": {
			[]entry{newEntry(Give, county, 0, 5), newEntry(Give, city, 1, 10), newEntry(Lift, county, 2, 5)}, 10, false,
		},
	} {
		want := deriveOrder(testCase, c.entries)
		if want.Until.Unix() != c.wantUntil || want.Lifted.IsZero() == c.wantLifted {
			t.Errorf("%s: got %+v, want the end %d and lifted %v", name, want, c.wantUntil, c.wantLifted)
		}
		for range 10 {
			random.Shuffle(len(c.entries), reflect.Swapper(c.entries))
			if got := deriveOrder(testCase, c.entries); !reflect.DeepEqual(got, want) {
				t.Errorf("%s, seed %d: another sequence gives %+v, want %+v", name, seed, got, want)
			}
		}
	}
}

func TestAnOrderFromAnAlertOutlivesItsAct(t *testing.T) {
	log, order := newLog(t, 1<<20), newBlock("203.0.113.9")
	order.Group = "440106-group"
	order.History = []Change{{Verb: Give, By: blockstate.Person{Site: county}, At: time.Now(), Until: time.Now().Add(time.Hour)}}
	triage := &fakeTriage{orders: []Order{*order}}
	store := newStore(log, triage)
	must(0, errors.Join(store.Record(t.Context(), triage.orders), store.Record(t.Context(), triage.orders)))
	if stored := must(log.End()); stored != 1 {
		t.Errorf("the lasting log has %d acts, want one copy", stored)
	}

	afterEviction := must(newStore(log, &fakeTriage{}).List())
	if len(afterEviction) != 1 || !afterEviction[0].IsActive(time.Now()) {
		t.Fatalf("after an eviction and a restart: got %+v, want the active order", afterEviction)
	}

	must(store.Commit(t.Context(), Change{Verb: Lift}, afterEviction...))
	if len(triage.undone) != 1 {
		t.Errorf("undone in triage: %v, want the order once", triage.undone)
	}
}

func TestTheMigrationStoresWhatOnlyTriageHas(t *testing.T) {
	end := time.Now().Add(time.Hour).UTC().Round(time.Second)
	change := func(verb Verb, site identity.Site, until time.Time) Change {
		return Change{Verb: verb, By: blockstate.Person{Site: site}, At: time.Now(), Until: until}
	}
	for name, c := range map[string]struct {
		history              []Change
		wantActs, wantActive int
	}{
		"a standing block":  {[]Change{change(Give, county, end)}, 1, 1},
		"an undone block":   {[]Change{change(Give, county, end), change(Lift, county, end)}, 2, 0},
		"a lift from above": {[]Change{change(Give, county, end), change(Lift, city, end)}, 2, 0},
		"the city's block":  {[]Change{change(Give, city, end)}, 0, 0},
		"an ended block":    {[]Change{change(Give, county, end.Add(-2*time.Hour))}, 0, 0},
	} {
		log, order := newLog(t, 1<<20), newBlock("203.0.113.9")
		order.History = c.history
		store := newStore(log, &fakeTriage{orders: []Order{*order}})
		must(0, errors.Join(store.migrate(t.Context()), store.migrate(t.Context())))
		active := 0
		for _, o := range must(store.List()) {
			if o.IsActive(time.Now()) && o.Until.Equal(end) {
				active++
			}
		}
		if stored := int(must(log.End())); stored != c.wantActs || active != c.wantActive {
			t.Errorf("%s: got %d acts and %d active orders, want %d and %d", name, stored, active, c.wantActs, c.wantActive)
		}
	}
}

func TestThePlansOrdersAreTrimmedBeforePeoples(t *testing.T) {
	older, newer := &Order{Until: time.Unix(1, 0)}, &Order{Until: time.Unix(2, 0)}
	byPlan := &Order{Terms: Terms{Cause: CausePlan}, Until: time.Unix(3, 0)}
	got := slices.SortedFunc(slices.Values([]*Order{byPlan, older, newer}), compareWorthKeeping)
	if !slices.Equal(got, []*Order{newer, older, byPlan}) {
		t.Errorf("got %v, want people's orders first, and of those the newest", got)
	}
}

func TestAFullLogRefusesNewOrdersAndStillLifts(t *testing.T) {
	store := newStore(newLog(t, 32<<10), &fakeTriage{})
	give := Change{Verb: Give, Until: time.Now().Add(time.Hour)}
	var err error
	given := -1
	for ; err == nil && given < 250; given++ {
		_, err = store.Commit(t.Context(), give, newBlock(fmt.Sprint("203.0.113.", given+2)))
	}
	all := must(store.List())
	if !errors.Is(err, acts.ErrQuotaExceeded) || len(all) != given {
		t.Fatalf("got %v with %d of %d orders, want a refusal and all orders", err, len(all), given)
	}
	if lifted, err := store.Commit(t.Context(), Change{Verb: Lift}, all[0]); err != nil || lifted[0].Lifted.IsZero() {
		t.Errorf("lifting in a full log: got %+v, %v, want a lifted order", lifted, err)
	}
}

func TestOnlyOrdersWhoseEndHasPassedAreTrimmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newStore(newLog(t, 1<<20), &fakeTriage{})
		must(store.Commit(t.Context(), Change{Verb: Give, Until: time.Now().Add(time.Hour)}, newBlock("203.0.113.1")))
		long := Change{Verb: Give, Until: time.Now().Add(2 * maxHistoryAge)}
		given := must(store.Commit(t.Context(), long, newBlock("203.0.113.2"), newBlock("203.0.113.3")))
		must(store.Commit(t.Context(), Change{Verb: Lift}, given[0]))
		<-time.After(maxHistoryAge + 2*time.Hour)
		must(0, store.trimHistory(t.Context()))
		if index := must(store.ReadIndex()); len(index.All) != 2 || index.Find("203.0.113.1") != nil {
			t.Errorf("got %v, want the active order, and the lifted one that an old copy could revive", index.All)
		}
	})
}

func FuzzEntry(f *testing.F) {
	f.Add(must(json.Marshal(newEntry(Give, county, 1, 10))))
	f.Add([]byte(`{"verb":"give","action":"suppress","alerts":{"detector":"d\nx","rule":"r"}}`))
	f.Add([]byte(`{"verb":"give","action":"block","target":"203.0.113.9","group":"g\n10.0.0.0/8"}`))
	f.Add([]byte(`{"verb":"remove","action":"block","target":"203.0.113.0/24,2001:db8::1","removed":"203.0.113.9"}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		e, ok := decodeEntry(actlog.Act{Case: testCase, Origin: county, Body: body})
		if !ok {
			return
		}
		order := deriveOrder(testCase, []entry{e})
		if _, err := json.Marshal(order); err != nil || order.Owner != county {
			t.Errorf("%q gives %+v, %v, want the origin as its owner", body, order, err)
		}
		s := section{lines: map[Document][]byte{}}
		s.addLines(order, 0)
		for _, lines := range s.lines {
			if strings.Count(string(lines), "\n") > max(len(order.Prefixes()), 1) {
				t.Errorf("%q gives %q, want one line for each target", body, lines)
			}
		}
	})
}

func TestAnOrderCoversItsTargetsWithoutTheRemovedParts(t *testing.T) {
	random := testenv.Random(t)
	draw := func(maxHostBits int) netip.Prefix {
		address := netip.AddrFrom4([4]byte{203, 0, 113, byte(random.IntN(256))})
		return netip.PrefixFrom(address, 32-random.IntN(maxHostBits)).Masked()
	}
	store := newStore(newLog(t, 8<<20), &fakeTriage{})
	var older *Index
	for range 30 {
		targets, removed := []netip.Prefix{draw(7), draw(7), draw(2)}, []netip.Prefix{draw(7), draw(2)}
		order := newBlock(JoinTargets(SortPrefixes(slices.Clone(targets))))
		order = must(store.Commit(t.Context(), Change{Verb: Give, Until: time.Now().Add(time.Hour)}, order))[0]
		for _, p := range removed {
			order = must(store.Commit(t.Context(), Change{Verb: Remove, Removed: p.String()}, order))[0]
		}
		index := must(store.ReadIndex())
		for i := range 256 {
			address := netip.AddrFrom4([4]byte{203, 0, 113, byte(i)})
			contains := func(p netip.Prefix) bool { return p.Contains(address) }
			want := slices.ContainsFunc(targets, contains) && !slices.ContainsFunc(removed, contains)
			if order.Covers(address) != want || slices.Contains(index.Find(address.String()), order) != want {
				t.Fatalf("%v without %v gives %v: want %s covered and found = %v", targets, removed, order.Prefixes(), address, want)
			}
		}
		if gone, added := index.Diff(older); len(gone) != 0 || !slices.Equal(added, []*Order{order}) {
			t.Fatalf("Diff = %v, %v, want only the new order", gone, added)
		}
		older = index
	}
}

func TestTheLongestOrderFitsIntoAnAct(t *testing.T) {
	var prefixes []netip.Prefix
	for i := range MaxTargets {
		prefixes = append(prefixes, netip.MustParsePrefix(fmt.Sprintf("2001:1db8:1111:2222:3333:4444:%x:fff0/124", 0x1000+i)))
	}
	change := Change{Verb: Give, Until: time.Now().Add(time.Hour), Reason: strings.Repeat("<", 500)}
	given, err := newStore(newLog(t, 1<<20), &fakeTriage{}).Commit(t.Context(), change, newBlock(JoinTargets(prefixes)))
	if err != nil || !slices.Equal(given[0].Prefixes(), prefixes) {
		t.Errorf("Commit = %v, want an order with all %d networks", err, MaxTargets)
	}
}
