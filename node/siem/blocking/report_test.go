package blocking

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/enforce"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore/docstoretest"
)

const testHost = "10.0.0.8"

func TestTheStateOfAnIsolationFollowsFromItsPlaces(t *testing.T) {
	now := time.Now()
	at := func(state blockstate.State, reach blockstate.Reach) blockstate.Place {
		return blockstate.Place{Target: testHost, State: state, Reach: reach, Until: now.Add(time.Hour)}
	}
	ended := at(blockstate.InForce, blockstate.ReachAll)
	ended.Until = now
	for name, c := range map[string]struct {
		age          time.Duration
		places       []blockstate.Place
		want         blockstate.State
		wantContains bool
	}{
		"just ordered":              {0, nil, blockstate.Pending, false},
		"a site that never reports": {time.Hour, nil, blockstate.Unconfirmed, false},
		"the node alone":            {0, []blockstate.Place{at(blockstate.InForce, blockstate.ReachNode)}, blockstate.InForce, false},
		"a gateway": {
			0,
			[]blockstate.Place{at(blockstate.InForce, blockstate.ReachNode), at(blockstate.InForce, blockstate.ReachRouted)},
			blockstate.InForce, false,
		},
		"an agent": {
			0,
			[]blockstate.Place{at(blockstate.InForce, blockstate.ReachAll), at(blockstate.Unused, blockstate.ReachNode)},
			blockstate.InForce, true,
		},
		"a failure": {
			0,
			[]blockstate.Place{at(blockstate.InForce, blockstate.ReachAll), at(blockstate.Failed, blockstate.ReachNode)},
			blockstate.Failed, false,
		},
		"a place still to answer": {
			0,
			[]blockstate.Place{at(blockstate.InForce, blockstate.ReachAll), at(blockstate.Pending, blockstate.ReachRouted)},
			blockstate.Pending, false,
		},
		"a silent agent": {
			0,
			[]blockstate.Place{at(blockstate.Unconfirmed, blockstate.ReachAll), at(blockstate.InForce, blockstate.ReachRouted)},
			blockstate.Unconfirmed, false,
		},
		"a silent agent, shut port": {
			0,
			[]blockstate.Place{at(blockstate.Unconfirmed, blockstate.ReachAll), at(blockstate.InForce, blockstate.ReachAll)},
			blockstate.InForce, true,
		},
		"no means":               {0, []blockstate.Place{at(blockstate.Unused, blockstate.ReachNode)}, blockstate.Unused, false},
		"a place that has ended": {time.Hour, []blockstate.Place{ended}, blockstate.Unconfirmed, false},
	} {
		order := blockstate.Order{Site: testSite, Target: testHost, At: now.Add(-c.age), Until: now.Add(time.Hour)}
		places := map[identity.Site][]blockstate.Place{testSite: c.places}
		effects := blockstate.Combine(blockstate.Isolate, []blockstate.Order{order}, places, now)
		e := effects[blockstate.Key{Site: testSite, Target: testHost}]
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
		orders := []blockstate.Order{{Site: testSite, Target: testHost, At: time.Now(), Until: time.Now().Add(time.Hour)}}
		agent := blockstate.Place{
			Target: testHost, Kind: blockstate.OnAgent, Name: "web",
			State: blockstate.InForce, Reach: blockstate.ReachAll, Until: orders[0].Until,
		}
		agents := []blockstate.Place{agent}
		n.cfg.Node = "n1"
		n.cfg.Firewall = firewall
		n.cfg.Agents = func([]blockstate.Order) ([]blockstate.Place, error) {
			return append([]blockstate.Place{}, agents...), nil
		}
		n.mustChoose(t, Machine, "")
		update := func() {
			t.Helper()
			<-time.After(firewallInterval)
			if _, err := n.updateReports(orders); err != nil {
				t.Fatal(err)
			}
		}
		wantState := func(want blockstate.State) *blockstate.Effect {
			t.Helper()
			all, err := n.Isolations()
			e := all[blockstate.Key{Site: testSite, Target: testHost}]
			if err != nil || e == nil || e.State != want {
				t.Fatalf("got %+v, %v, want the state %s", e, err, want)
			}
			return e
		}
		update()
		wantState(blockstate.Pending)

		firewall.status.Entries = []netip.Prefix{netip.MustParsePrefix("10.0.0.8/31")}
		if err := n.Apply(t.Context(), []policy.Block{{Prefix: firewall.status.Entries[0]}}); err != nil {
			t.Fatal(err)
		}
		update()
		since := wantState(blockstate.InForce).Since
		<-time.After(blockstate.MaxReportAge + time.Second)
		wantState(blockstate.Unconfirmed)
		update()
		if got := wantState(blockstate.InForce).Since; !got.Equal(since) {
			t.Errorf("got in force since %v, want %v", got, since)
		}

		firewall.status = enforce.Status{Reason: "the table is gone"}
		update()
		if got := wantState(blockstate.Failed).Places[1]; got.Name != "n1" || got.Detail != "the table is gone" {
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
