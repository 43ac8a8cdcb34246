package blocking

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/storage/lwwstore"
)

func (n *fakeNode) change(t *testing.T, change orders.Change, list ...*orders.Order) {
	t.Helper()
	if _, err := n.cfg.Orders.Commit(t.Context(), change, list...); err != nil {
		t.Fatal(err)
	}
}

func (n *fakeNode) wantOrder(t *testing.T, id string, want blockstate.OutcomeState) orders.Status {
	t.Helper()
	list, err := n.ListOrders(OrderFilter{Target: id, Ended: true})
	if err != nil || list.Orders[0].Outcome.State != want {
		t.Fatalf("ListOrders(%s) = %+v, %v, want the outcome %s", id, list.Orders, err, want)
	}
	return list.Orders[0]
}

func wantEarlyEnd(t *testing.T, status orders.Status, want time.Time) {
	t.Helper()
	e := status.Effects[0]
	p := e.Places[0]
	if !p.EndsEarly || !p.Until.Equal(want) || !e.Until.Equal(want) || status.State == blockstate.InForce {
		t.Fatalf("the order is %s with %+v, want a place that holds only until %v", status.State, e, want)
	}
}

func TestAnExtensionIsInForceOnlyWhereItIsConfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := newBlockingSite(t, "n1")
		o := n.give(t, "198.51.100.0/24,"+testAttacker)[0]
		n.follow(t, "")
		n.wantOrder(t, o.ID, blockstate.OutcomeInForce)

		until := time.Now().AddDate(0, 0, 9)
		n.change(t, orders.Change{Verb: orders.Extend, Until: until}, o)
		wantEarlyEnd(t, n.wantOrder(t, o.ID, blockstate.OutcomePartial), o.Until)

		// The node knows of the extension, and its firewall has not taken it.
		n.report(t)
		wantEarlyEnd(t, n.wantOrder(t, o.ID, blockstate.OutcomePartial), o.Until)

		n.tree.Link = "offline"
		wantEarlyEnd(t, n.wantOrder(t, o.ID, blockstate.OutcomeUnconfirmed), o.Until)
		<-time.After(time.Until(o.Until))
		wantEarlyEnd(t, n.wantOrder(t, o.ID, blockstate.OutcomePending), o.Until)
		n.wantAddress(t, testAttacker, "on its way")

		n.tree.Link = "self"
		n.follow(t, "")
		if got := n.wantOrder(t, o.ID, blockstate.OutcomeInForce).Effects[0].Places[0].Until; !got.Equal(until) {
			t.Errorf("the node holds the order until %v, want %v", got, until)
		}
	})
}

func TestAShorterOrderDoesNotShortenTheReportedEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := newBlockingSite(t, "n1")
		long := n.give(t, testAttacker)[0]
		n.change(t, orders.Change{Verb: orders.Extend, Until: time.Now().AddDate(0, 0, 9)}, long)
		n.follow(t, "")
		<-time.After(time.Second)
		short := n.give(t, testAttacker)[0]
		n.follow(t, "")
		n.wantOrder(t, long.ID, blockstate.OutcomeInForce)
		n.wantOrder(t, short.ID, blockstate.OutcomeInForce)

		n.change(t, orders.Change{Verb: orders.Lift}, long)
		if got := n.wantOrder(t, long.ID, blockstate.OutcomeEnded).Effects; len(got) != 1 {
			t.Errorf("got the remains %+v, want the node that holds the address longer than is wanted", got)
		}
		n.follow(t, "")
		if got := n.ask(t, testAttacker); got.Total != 1 {
			t.Errorf("got %+v, want only the short order", got.Orders)
		}
	})
}

func TestOfRelease070OnlyTheCertainEndIsStated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := newBlockingSite(t, "n1")
		mirror := api.PolicyStatus{Sites: []api.PolicySite{{Site: testSite, State: "applied"}}}
		mirror.Policy.Created = time.Now()
		n.cfg.PolicyStatus = func(identity.Site, orders.Document) api.PolicyStatus { return mirror }
		o := n.give(t, testAttacker)[0]
		n.hear("n1", testAttacker)
		n.wantOrder(t, o.ID, blockstate.OutcomeInForce)

		<-time.After(time.Minute)
		n.change(t, orders.Change{Verb: orders.Extend, Until: time.Now().AddDate(0, 0, 9)}, o)
		wantEarlyEnd(t, n.wantOrder(t, o.ID, blockstate.OutcomeUnconfirmed), o.Until)
		mirror.Policy.Created = time.Now().Add(time.Second)
		n.wantOrder(t, o.ID, blockstate.OutcomeInForce)

		// A site above the issuer lacks the policy, and waits for a report from after the old end.
		mirror = api.PolicyStatus{}
		<-time.After(time.Hour)
		n.wantOrder(t, o.ID, blockstate.OutcomeUnconfirmed)
		n.hear("n1", testAttacker)
		n.wantOrder(t, o.ID, blockstate.OutcomeInForce)
	})
}

func TestALiftOfOneTargetStaysListedUntilTheFirewallHasTakenIt(t *testing.T) {
	n, _ := newBlockingSite(t, "n1")
	n.tree.AbilityLevel = ability.Current
	o := n.give(t, "198.51.100.0/24,"+testAttacker)[0]
	n.follow(t, "")
	for _, target := range []string{testAttacker, "198.51.100.7", "198.51.100.200"} {
		wantRemains := func(want int) {
			t.Helper()
			status := n.ask(t, "").Orders[0]
			if len(status.Remains) != want || len(status.Lifting) != want || want > 0 && status.Remains[0].Target != target {
				t.Fatalf("got the remains %+v, want %d of %s", status.Remains, want, target)
			}
			if got := n.ask(t, target).Address.Lifting; len(got) != want {
				t.Fatalf("got the remains %+v for %s, want %d", got, target, want)
			}
		}
		n.change(t, orders.Change{Verb: orders.Remove, Removed: target}, o)
		wantRemains(1)
		n.report(t)
		wantRemains(1)
		n.follow(t, "")
		wantRemains(0)
	}
}

func TestOneTargetOfOneOrderIsExtendedAndLifted(t *testing.T) {
	n, _ := newBlockingSite(t, "n1")
	n.cfg.Membership = func() Membership { return Connected }
	given := n.give(t, "198.51.100.7,203.0.113.8,"+testAttacker, testAttacker)
	request := ChangeRequest{Target: testAttacker, Order: given[0].ID}
	if _, err := n.Lift(t.Context(), blockstate.Person{}, request); err != nil {
		t.Fatal(err)
	}
	request.Target, request.Duration = "203.0.113.8", 48*time.Hour
	if _, err := n.Extend(t.Context(), blockstate.Person{}, request); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, o := range n.ask(t, "").Orders {
		got = append(got, fmt.Sprint(o.Addresses, time.Until(o.Until).Round(time.Hour)))
	}
	slices.Sort(got)
	if want := []string{"[198.51.100.7] 1h0m0s", "[203.0.113.8] 48h0m0s", "[203.0.113.9] 1h0m0s"}; !slices.Equal(got, want) {
		t.Errorf("got the orders %q, want %q", got, want)
	}
}

func TestALiftIsNotConfirmedByANodeThatHasNeverReportedTheOrder(t *testing.T) {
	n, _ := newBlockingSite(t, "n1")
	n.tree.AbilityLevel = ability.Current
	n.follow(t, "")
	n.change(t, orders.Change{Verb: orders.Lift}, n.give(t, testAttacker)...)
	if got := n.ask(t, ""); got.Total != 1 || got.Orders[0].Effects[0].Places[0].Name != "n1" {
		t.Fatalf("got %+v, want the lifted order with the node n1", got.Orders)
	}
	n.follow(t, "")
	if got := n.ask(t, ""); got.Total != 0 {
		t.Errorf("got %+v after the report, want no order", got.Orders)
	}
}

func TestALiftNamesTheListsThatOnlyTheSiteKnows(t *testing.T) {
	const list = "203.0.113.0/27\n"
	n, _ := newBlockingSite(t, "n1")
	o := n.give(t, "198.51.100.7,203.0.113.8,"+testAttacker)[0]
	n.follow(t, list)
	n.change(t, orders.Change{Verb: orders.Remove, Removed: testAttacker}, o)
	n.change(t, orders.Change{Verb: orders.Remove, Removed: "198.51.100.7"}, o)
	n.follow(t, list)
	for _, got := range [][]orders.StillListed{n.ask(t, o.ID).Orders[0].StillListed, n.ask(t, testAttacker).Address.StillListed} {
		if len(got) != 1 || got[0].Site != testSite || got[0].Name != "list" || !slices.Equal(got[0].Targets, []string{testAttacker}) {
			t.Errorf("got %+v, want the list that blocks %s", got, testAttacker)
		}
	}
	n.follow(t, "")
	if got := n.ask(t, testAttacker).Address.StillListed; got != nil {
		t.Errorf("got %+v after the list was emptied, want none", got)
	}
}

func TestALiftWaitsForTheDevice(t *testing.T) {
	n, _ := newBlockingSite(t, "n1")
	n.mustChoose(t, Device, "border")
	o := n.give(t, testAttacker)[0]
	n.change(t, orders.Change{Verb: orders.Lift}, o)
	n.deviceEntries = []blockstate.Place{{
		Target: testAttacker, Kind: blockstate.OnDevice, Name: "border", State: blockstate.Unconfirmed, Until: o.Until,
	}}
	n.follow(t, "")
	if got := n.ask(t, ""); got.Total != 1 || got.Orders[0].Effects[0].Places[0].Name != "border" {
		t.Fatalf("got %+v, want the lifted order with the device", got.Orders)
	}
	n.deviceEntries = nil
	n.follow(t, "")
	if got := n.ask(t, ""); got.Total != 0 {
		t.Errorf("got %+v after the device has removed the entry, want no order", got.Orders)
	}
}

func TestAnIsolationIsConfirmedWithItsEnd(t *testing.T) {
	now := time.Now()
	order := blockstate.Order{Site: testSite, Target: testHost, Until: now.Add(9 * time.Hour)}
	for held, want := range map[time.Duration]blockstate.OutcomeState{
		9 * time.Hour: blockstate.OutcomeInForce, time.Hour: blockstate.OutcomePartial, -time.Hour: blockstate.OutcomePending,
		9*time.Hour - time.Second: blockstate.OutcomeInForce, 9*time.Hour - endTolerance: blockstate.OutcomePartial,
	} {
		p := blockstate.Place{Target: testHost, State: blockstate.InForce, Reach: blockstate.ReachAll, Until: now.Add(held)}
		checkEnd(&p, order.Until, now)
		places := map[identity.Site][]blockstate.Place{testSite: {p}}
		effects := blockstate.Combine(blockstate.Isolate, []blockstate.Order{order}, places, now)
		if e := effects[blockstate.Key{Site: testSite, Target: testHost}]; e.Outcome.State != want || !e.Until.Equal(p.Until) {
			t.Errorf("an agent that holds it for %v gives %+v, want %s with that end", held, e, want)
		}
	}
}

func TestTheEndsOfAFullFirewallFitIntoAReport(t *testing.T) {
	const count = 65_536
	n, _ := newBlockingSite(t, "n1")
	start := time.Now().Truncate(time.Second)
	var places []blockstate.Place
	for i := range count {
		address := netip.MustParseAddr(fmt.Sprintf("2001:db8:ffff:ffff:ffff:ffff:ffff:%x", i))
		until := start.Add(time.Duration(i*7919%count) * 20 * time.Minute)
		places = append(places, blockstate.Place{Target: address.String(), Name: "n1", State: blockstate.InForce, Until: until})
	}
	encoded, _ := json.Marshal(blockReport{Checked: start, Groups: groupPlaces(indexPlaces(places, func(string) bool { return true }))})
	_, ends, _ := strings.Cut(string(encoded), "end_steps")
	if len(encoded) > lwwstore.ValueMax*4/5 || len(ends) > 6*count {
		t.Errorf("the report has %d bytes and its ends %d, want at most 6 for each end", len(encoded), len(ends))
	}
	item := lwwstore.Item[blockReport]{Origin: testSite, Key: "n1"}
	if err := json.Unmarshal(encoded, &item.Value); err != nil {
		t.Fatal(err)
	}
	n.noteBlockReport(item)
	for _, p := range places {
		if got := n.listBlockReports(testSite)["n1"].findEntries(p.Target)[0].readPlace().Until; !got.Equal(p.Until) {
			t.Fatalf("%s is held until %v, want %v", p.Target, got, p.Until)
		}
	}
}
