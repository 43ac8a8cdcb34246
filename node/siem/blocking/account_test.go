package blocking

import (
	"context"
	"encoding/json"
	"errors"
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
	"fengsui/node/siem/enforce"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rollout"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore"
)

const testAttacker = "203.0.113.9"

// tableFirewall reports what was applied, and counts how often it is asked.
type tableFirewall struct {
	fakeFirewall
	reads int
}

func (f *tableFirewall) Capacity() int { return 20_000 }

func (f *tableFirewall) Status() enforce.Status {
	f.reads++
	status := enforce.Status{StopsBridged: true}
	for _, block := range f.table {
		status.Entries = append(status.Entries, block.Prefix)
	}
	status.Entries = orders.SortPrefixes(status.Entries)
	return status
}

// newBlockingSite returns the node n1 of a site that blocks on its machines.
func newBlockingSite(t *testing.T, nodes ...string) (*fakeNode, *tableFirewall) {
	n := newNode(t, docstoretest.New(t), "")
	firewall := &tableFirewall{fakeFirewall: fakeFirewall{n}}
	n.cfg.Firewall = firewall
	for _, name := range nodes {
		n.tree.Nodes = append(n.tree.Nodes, api.TopologyNode{Name: name, Alive: true, Leader: name == "n1"})
	}
	n.mustChoose(t, Machine, "")
	return n, firewall
}

func (n *fakeNode) give(t *testing.T, targets ...string) []*orders.Order {
	t.Helper()
	var drafts []*orders.Order
	for _, target := range targets {
		terms := orders.Terms{Action: blockstate.Block, Target: target}
		drafts = append(drafts, &orders.Order{ID: orders.NewID(), Site: testSite, Terms: terms})
	}
	change := orders.Change{Verb: orders.Give, By: blockstate.Person{Name: "duty"}, Until: time.Now().Add(time.Hour)}
	given, err := n.cfg.Orders.Commit(t.Context(), change, drafts...)
	if err != nil {
		t.Fatal(err)
	}
	return given
}

// report does what Run does after a change.
func (n *fakeNode) report(t *testing.T) {
	t.Helper()
	w, err := n.readWanted()
	if err == nil {
		err = n.reapplyIfStale(w)
	}
	if err == nil {
		_, err = n.updateBlockReports(w)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// follow does what Run and the policy reconciler do after a change.
func (n *fakeNode) follow(t *testing.T, list string) {
	t.Helper()
	n.report(t)
	if err := n.applyList(t, list); err != nil {
		t.Fatal(err)
	}
	n.report(t)
}

// hear stores the report of a node as release 0.7.0 writes it, without ends.
func (n *fakeNode) hear(node string, inForce ...string) {
	place := blockstate.Place{Kind: blockstate.OnNode, Name: node, State: blockstate.InForce, Reach: blockstate.ReachNode}
	report := blockReport{Checked: time.Now(), Groups: []placeGroup{{Place: place, Targets: inForce}}}
	n.noteBlockReport(lwwstore.Item[blockReport]{Origin: testSite, Key: node, Value: report})
}

func (n *fakeNode) ask(t *testing.T, target string) OrderList {
	t.Helper()
	list, err := n.ListOrders(OrderFilter{Target: target})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func (n *fakeNode) wantAddress(t *testing.T, address, want string) *AddressStatus {
	t.Helper()
	got := n.ask(t, address).Address
	if got.Outcome.Describe().EN != want {
		t.Fatalf("%s is %q, want %q: %+v", address, got.Outcome.Describe().EN, want, got.Effects)
	}
	return got
}

func TestABlockCountsThePresentNodes(t *testing.T) {
	n, _ := newBlockingSite(t, "n1", "n2", "n3")
	given := n.give(t, testAttacker)
	n.wantAddress(t, testAttacker, "on its way")
	n.follow(t, "")
	n.hear("n2", testAttacker)
	if got := n.wantAddress(t, testAttacker, "in part (2 of 3 places)").Effects[0]; got.State != blockstate.Pending {
		t.Errorf("got %s while n3 is up, want pending", got.State)
	}

	n.tree.Nodes[2].Alive = false
	status := n.wantAddress(t, testAttacker, "in part (2 of 3 places)")
	if got := status.Effects[0].Places[2]; got.Name != "n3" || got.Detail != detailNodeIsDown {
		t.Errorf("got %+v, want n3 named as down", got)
	}
	if got := n.ask(t, given[0].ID).Orders[0]; got.State != blockstate.Unconfirmed || got.Outcome != status.Outcome {
		t.Errorf("the order is %s and %+v, want unconfirmed and the outcome of its address", got.State, got.Outcome)
	}
	if !slices.ContainsFunc(status.NotStopped, func(text string) bool { return strings.HasSuffix(text, " at 440106/n2") }) {
		t.Errorf("got %q, want bridged traffic at n2 alone", status.NotStopped)
	}

	n.tree.Nodes = n.tree.Nodes[:1]
	if got := n.wantAddress(t, testAttacker, "in force").Effects[0].Places; len(got) != 1 {
		t.Errorf("got %+v after n2 and n3 were revoked, want only n1", got)
	}
	if _, err := n.cfg.Orders.Commit(t.Context(), orders.Change{Verb: orders.Lift}, given...); err != nil {
		t.Fatal(err)
	}
	if got := n.ask(t, testAttacker); got.Total != 1 || got.Orders[0].Outcome.State != blockstate.OutcomeEnded {
		t.Errorf("got %+v, want the lifted order until n1 has reported its end", got.Orders)
	}
	n.follow(t, "")
	if got := n.ask(t, testAttacker); got.Total != 0 {
		t.Errorf("got %+v, want no order: a former node is not waited for", got.Orders)
	}
}

func TestSitesSumUpToOneOutcome(t *testing.T) {
	for states, want := range map[string]string{
		"in_force in_force":                "in force",
		"in_force unused pending failed":   "in part (1 of 4 sites)",
		"unconfirmed unconfirmed in_force": "in part (1 of 3 sites)",
		"unused pending":                   "on its way",
		"pending failed unconfirmed":       "failed",
		"unused unused":                    "declined",
		"unused unconfirmed":               "not confirmed",
	} {
		var effects []blockstate.Effect
		for state := range strings.FieldsSeq(states) {
			e := blockstate.Effect{Places: []blockstate.Place{{Kind: blockstate.OnNode, State: blockstate.State(state)}}}
			e.Conclude()
			effects = append(effects, e)
		}
		got := blockstate.SumUp(slices.Values(effects))
		if got.Describe().EN != want || blockstate.FindState(slices.Values(effects)) != got.State {
			t.Errorf("%s: got %+v, want %s", states, got, want)
		}
	}
}

func (n *fakeNode) protect(network string) {
	own := policy.NewProtectedSet([]policy.ProtectedRange{policy.ProtectNetwork(netip.MustParsePrefix(network), "the home network")})
	n.cfg.ReadProtection = func(identity.Site, Method) (Protection, error) { return Protection{Own: own}, nil }
}

func TestAnOrderOnNetworksAnswersForEachAddress(t *testing.T) {
	n, _ := newBlockingSite(t, "n1")
	n.protect("198.51.100.64/26")
	given := n.give(t, "198.51.100.0/24,"+testAttacker)
	n.follow(t, "")
	if got := n.ask(t, given[0].ID).Orders[0]; got.Outcome.State != blockstate.OutcomePartial || len(got.Effects) != 1 {
		t.Errorf("got %+v, want one effect that holds in part", got)
	}
	n.wantAddress(t, testAttacker, "in force")
	n.wantAddress(t, "198.51.100.200", "in force")
	n.wantAddress(t, "198.51.100.70", "declined")
	n.wantAddress(t, "198.51.101.1", "-")
	if got := n.ask(t, "198.51.0.0/16"); got.Total != 1 {
		t.Errorf("got %d orders within a wider network, want 1", got.Total)
	}

	if _, err := n.cfg.Orders.Commit(t.Context(), orders.Change{Verb: orders.Remove, Removed: "198.51.100.200"}, given...); err != nil {
		t.Fatal(err)
	}
	if got := n.wantAddress(t, "198.51.100.200", "-").Lifting; len(got) != 1 {
		t.Errorf("got %+v, want the site that still blocks the whole network", got)
	}
	n.follow(t, "")
	if got := n.wantAddress(t, "198.51.100.200", "-").Lifting; len(got) != 0 {
		t.Errorf("got %+v after the site has reported, want nothing", got)
	}
}

// issue makes the site know a list with the given versions, the oldest first. inForce has the version of each node.
func (n *fakeNode) issue(texts []string, inForce ...uint64) {
	list := rollout.BlockList{ReadText: func(version uint64) (string, error) { return texts[version-1], nil }}
	for i, text := range texts {
		list.Policy = api.Policy{Issuer: "440000", Name: "notice", Version: uint64(i + 1), Digest: text, Created: time.Now()}
		list.Versions = append(list.Versions, list.Policy)
	}
	list.Sites = []api.PolicySite{{Site: testSite}}
	for i, version := range inForce {
		state := api.PolicyState{Site: testSite, Node: n.tree.Nodes[i].Name, Version: version, State: "applied"}
		state.Reason = n.ListSkipped(makeList("list", "").Key).Describe()
		list.States = append(list.States, rollout.NodeState{PolicyState: state, InForce: version})
	}
	n.issued = []rollout.BlockList{list}
}

func TestABlockListIsInTheAccount(t *testing.T) {
	const first = "# notice 2027-3\n203.0.113.9 # the controller\n198.51.100.0/24\n192.0.2.1 at 440111\n# fengsui:spare 198.51.100.8/29\n"
	n, _ := newBlockingSite(t, "n1")
	n.protect("198.51.100.64/26")
	n.follow(t, first)
	n.issue([]string{first}, 1)
	n.wantAddress(t, "198.51.100.200", "in force")
	n.wantAddress(t, "198.51.100.70", "declined")
	n.wantAddress(t, "198.51.100.9", "declined")
	n.wantAddress(t, "192.0.2.1", "-")
	for address, want := range map[string]string{testAttacker: "2 the controller", "198.51.100.1": "3 notice 2027-3"} {
		if got := n.ask(t, address).Lists; len(got) != 1 || fmt.Sprint(got[0].Line, " ", got[0].Reason) != want {
			t.Errorf("%s: got %+v, want the line and reason %q", address, got, want)
		}
	}

	// The second version drops one address and adds another, and has reached one node of two.
	const second = "192.0.2.7\n"
	n.follow(t, second)
	n.tree.Nodes = append(n.tree.Nodes, api.TopologyNode{Name: "n2", Alive: true})
	n.issue([]string{first, second}, 2, 1)
	n.wantAddress(t, "192.0.2.7", "in part (1 of 2 places)")
	got := n.ask(t, testAttacker).Lists
	if len(got) != 1 || got[0].Outcome.State != blockstate.OutcomeEnded || got[0].Lifting[0].Places[0].Name != "n2" {
		t.Errorf("got %+v, want a list that has ended for the address, and that n2 still has", got)
	}
}

func TestARowOfABlockListEndsAtItsOwnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := newBlockingSite(t, "n1")
		end := time.Now().Add(time.Hour)
		first := testAttacker + " # scanner" + policy.FormatRowEnd(end) + "\n192.0.2.7\n"
		n.issue([]string{first}, 1)
		if got := n.ask(t, testAttacker).Lists[0]; !got.Until.Equal(end) || got.Reason != "scanner" || !got.Effects[0].Until.Equal(end) {
			t.Errorf("got %+v, want the reason scanner and the end %v", got, end)
		}
		n.issue([]string{first, testAttacker + "\n"}, 1)
		if got := n.wantAddress(t, testAttacker, "in part").Effects[0].Places[0]; !got.EndsEarly || !got.Until.Equal(end) {
			t.Errorf("got %+v, want the end of the version that the node has", got)
		}

		n.issue([]string{first}, 1)
		<-time.After(time.Hour)
		n.wantAddress(t, testAttacker, "-")
		n.wantAddress(t, "192.0.2.7", "in force")
		if got := n.ask(t, testAttacker).Lists; len(got) != 0 {
			t.Errorf("got %+v after the row's end, want no list", got)
		}
		n.tree.AbilityLevel = ability.Minimum
		if got := n.ask(t, testAttacker).Lists; len(got) != 1 || len(got[0].Lifting) != 1 {
			t.Errorf("got %+v, want the site of release 0.7.0 that still blocks the row", got)
		}
	})
}

func TestANewOrderIsReportedAtTheSameCostHoweverManyStand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const newOrders = 100
		measure := func(standing int) (bytes int) {
			n, firewall := newBlockingSite(t, "n1")
			address := func(i int) string { return fmt.Sprintf("198.18.%d.%d", i/100, 100+i%100) }
			for first := 0; first < standing; first += 100 {
				var targets []string
				for i := range 100 {
					targets = append(targets, address(first+i))
				}
				n.give(t, targets...)
			}
			n.follow(t, "")
			err := n.storedBlockReports.Watch(func(item lwwstore.Item[blockReport]) {
				encoded, _ := json.Marshal(item.Value)
				bytes += len(encoded)
			})
			if err != nil {
				t.Fatal(err)
			}
			bytes, firewall.reads = 0, 0
			for i := range newOrders {
				n.give(t, address(standing+i))
				n.follow(t, "")
			}
			if firewall.reads > 0 {
				t.Errorf("the kernel's entries were listed %d times, want never", firewall.reads)
			}
			for _, i := range []int{0, standing - 1, standing, standing + newOrders - 1} {
				n.wantAddress(t, address(i), "in force")
			}
			return bytes
		}
		few, many := measure(100), measure(10_000)
		t.Logf("bytes reported for a new order: %d beside 100, %d beside 10,000", few/newOrders, many/newOrders)
		if many > few*3/2 {
			t.Errorf("got %d bytes beside 10,000 orders, want at most 1.5 times the %d beside 100", many, few)
		}
	})
}

func FuzzListText(f *testing.F) {
	f.Add("# title\n10.0.0.0/8\n10.1.0.0/16 at 440106 # why\n2001:db8::/32\nnonsense\n", "10.1.2.3")
	f.Fuzz(func(t *testing.T, text, address string) {
		a, err := netip.ParseAddr(address)
		if err != nil || a.Zone() != "" {
			return
		}
		list := parseListText(text)
		want := slices.ContainsFunc(list.entries, func(e listEntry) bool {
			return e.prefix.Contains(a) && e.until.After(time.Time{}) && (e.site == "" || e.site == testSite)
		})
		if got := list.find(netip.PrefixFrom(a, a.BitLen()), testSite, time.Time{}); (got != nil) != want {
			t.Errorf("find(%s) = %v, want found: %t", a, got, want)
		}
	})
}

func TestOnlyAThirdPartyPlatformAnswersForABlockWithItsList(t *testing.T) {
	n, _ := newBlockingSite(t)
	n.cfg.PolicyStatus = func(identity.Site, orders.Document) api.PolicyStatus {
		return api.PolicyStatus{Policy: api.Policy{Created: time.Now()}, Sites: []api.PolicySite{{Site: testSite, State: "applied"}}}
	}
	id := n.give(t, testAttacker)[0].ID
	for isPlatform, want := range map[bool]blockstate.State{false: blockstate.Pending, true: blockstate.InForce} {
		n.tree.ThirdParty = isPlatform
		if got := n.ask(t, id).Orders[0].Effects[0].State; got != want {
			t.Errorf("third party %t: the block is %s, want %s", isPlatform, got, want)
		}
	}
}

func TestAPreviewStopsWaitingForAnOpenAdmissionWhenItsCallerLeaves(t *testing.T) {
	n, _ := newBlockingSite(t, "n1")
	open, err := n.BeginAdmission(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer open.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = n.Give(ctx, blockstate.Person{}, OrderRequest{Target: "91.200.13.2", Duration: time.Hour, DryRun: true})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want that the call was cancelled", err)
	}
}
