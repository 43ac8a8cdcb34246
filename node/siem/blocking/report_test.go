package blocking

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/enforce"
	"fengsui/node/storage/docstore/docstoretest"
)

const testHost = "10.0.0.8"

func TestTheStateOfAnIsolationFollowsFromItsPlaces(t *testing.T) {
	now := time.Now()
	at := func(state State, reach Reach) Place {
		return Place{Target: testHost, State: state, Reach: reach, Until: now.Add(time.Hour)}
	}
	ended := at(InForce, ReachAll)
	ended.Until = now
	for name, c := range map[string]struct {
		age          time.Duration
		places       []Place
		want         State
		wantContains bool
	}{
		"just ordered":              {0, nil, Pending, false},
		"a site that never reports": {time.Hour, nil, Unconfirmed, false},
		"the node alone":            {0, []Place{at(InForce, ReachNode)}, InForce, false},
		"a gateway":                 {0, []Place{at(InForce, ReachNode), at(InForce, ReachRouted)}, InForce, false},
		"an agent":                  {0, []Place{at(InForce, ReachAll), at(Unused, ReachNode)}, InForce, true},
		"a failure":                 {0, []Place{at(InForce, ReachAll), at(Failed, ReachNode)}, Failed, false},
		"a place still to answer":   {0, []Place{at(InForce, ReachAll), at(Pending, ReachRouted)}, Pending, false},
		"a silent agent":            {0, []Place{at(Unconfirmed, ReachAll), at(InForce, ReachRouted)}, Unconfirmed, false},
		"a silent agent, shut port": {0, []Place{at(Unconfirmed, ReachAll), at(InForce, ReachAll)}, InForce, true},
		"no means":                  {0, []Place{at(Unused, ReachNode)}, Unused, false},
		"a place that has ended":    {time.Hour, []Place{ended}, Unconfirmed, false},
	} {
		order := Order{Site: testSite, Target: testHost, At: now.Add(-c.age), Until: now.Add(time.Hour)}
		e := combine(Isolate, []Order{order}, map[identity.Site][]Place{testSite: c.places}, now)[Key{testSite, testHost}]
		if e.State != c.want || e.Contains() != c.wantContains {
			t.Errorf("%s: got %s and contained %v, want %s and %v", name, e.State, e.Contains(), c.want, c.wantContains)
		}
	}
}

// listingFirewall reports the entries and the error that a test sets.
type listingFirewall struct {
	fakeFirewall
	status enforce.Status
}

func (f *listingFirewall) Status() enforce.Status { return f.status }

func TestTheServiceReportsWhatItHasRecentlySeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, docstoretest.New(t), "")
		firewall := &listingFirewall{fakeFirewall: fakeFirewall{n}}
		orders := []Order{{Site: testSite, Target: testHost, At: time.Now(), Until: time.Now().Add(time.Hour)}}
		agent := Place{Target: testHost, Kind: OnAgent, Name: "web", State: InForce, Reach: ReachAll, Until: orders[0].Until}
		agents := []Place{agent}
		n.cfg.Node = "n1"
		n.cfg.Firewall = firewall
		n.cfg.Orders = func(Action) ([]Order, error) { return orders, nil }
		n.cfg.Agents = func([]Order) ([]Place, error) { return append([]Place{}, agents...), nil }
		n.mustChoose(t, Machine, "")
		update := func() {
			t.Helper()
			<-time.After(firewallInterval)
			if _, err := n.updateReports(n.selectOwn(orders)); err != nil {
				t.Fatal(err)
			}
		}
		wantState := func(want State) *Effect {
			t.Helper()
			all, err := n.Isolations()
			e := all[Key{testSite, testHost}]
			if err != nil || e == nil || e.State != want {
				t.Fatalf("got %+v, %v, want the state %s", e, err, want)
			}
			return e
		}
		update()
		wantState(Pending)

		firewall.status.Entries = []netip.Prefix{netip.MustParsePrefix("10.0.0.8/31")}
		update()
		since := wantState(InForce).Since
		<-time.After(maxReportAge + time.Second)
		wantState(Unconfirmed)
		update()
		if got := wantState(InForce).Since; !got.Equal(since) {
			t.Errorf("got in force since %v, want %v", got, since)
		}

		firewall.status = enforce.Status{Reason: "the table is gone"}
		update()
		if got := wantState(Failed).Places[1]; got.Name != "n1" || got.Detail != "the table is gone" {
			t.Errorf("got %+v, want n1 and its reason", got)
		}

		n.mustChoose(t, None, "")
		update()
		if got, ok := n.DeviceOrders(); len(got) > 0 || !ok {
			t.Errorf("a site that does not block gives its devices %v, %v, want no orders", got, ok)
		}

		orders, agents = nil, nil
		update()
		if all, err := n.Isolations(); len(all) > 0 || err != nil {
			t.Errorf("got %v, %v after the undo, want no isolation", all, err)
		}
	})
}
