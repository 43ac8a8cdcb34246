package integration

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"fengsui/node/api"
)

// TestQuestionsOverTheTreeSayWhoIsMissing asks three sites for their flows, and then two of them. The province has two
// nodes, each with events of its own.
func TestQuestionsOverTheTreeSayWhoIsMissing(t *testing.T) {
	if testing.Short() {
		t.Skip("starts four nodes with twelve engines")
	}
	t.Parallel()
	w := newWorld(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	w.engine = []string{self, engineWord}
	province := w.add("440000", "n1", "").start()
	second := w.add("440000", "n2", province.invite(api.InviteRequest{Purpose: "node", Name: "n2"})).start()
	city := w.add("440100",
		"n1", province.invite(api.InviteRequest{Purpose: "site", Site: "440100", Approve: true})).start()
	relay := w.relay(province.cfg.Listen)
	other := w.add("440200", "n1", province.invite(api.InviteRequest{Purpose: "site", Site: "440200", Approve: true}),
		relay.Fronts()...).start()
	for _, n := range []*testNode{province, second, city, other} {
		n.replayFlows()
	}
	ask := func(r api.QueryRequest) api.QueryResult {
		t.Helper()
		r.Expr, r.Store, r.Scope, r.Deadline = "event.dataset:=flow", "events", "subtree", 30*time.Second
		a, err := province.Query(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	const flows = 1017 // of one replay
	w.until("the flows of all", func() error {
		if a := ask(api.QueryRequest{Count: true}); !a.Complete || a.Matched != 4*flows {
			return fmt.Errorf("%+v", a)
		}
		return nil
	})
	check := func(sites uint64) {
		t.Helper()
		// on a starved machine a site may be late or lose its line, and is said to
		ask := func(r api.QueryRequest) (a api.QueryResult) {
			t.Helper()
			w.until("an answer of every site that is not cut off", func() error {
				a = ask(r)
				if slices.ContainsFunc(a.Sites, func(s api.SiteAnswer) bool {
					return s.Status != "answered" && (sites == 4 || s.Site != "440200")
				}) {
					return fmt.Errorf("%+v", a.Sites)
				}
				return nil
			})
			return a
		}
		top := ask(api.QueryRequest{Top: "destination.port", Limit: 2})
		if len(top.Top) != 2 || top.Top[0].Count%sites != 0 || top.Top[0].More != 0 || top.Matched != sites*flows {
			t.Errorf("top ports of %d nodes: %+v", sites, top)
		}
		var sum uint64
		for _, s := range ask(api.QueryRequest{Step: time.Minute}).Steps {
			sum += s.Count
		}
		if sum != sites*flows {
			t.Errorf("the histogram of %d nodes counts %d", sites, sum)
		}
		var pages int
		seen := map[string]bool{}
		for r := (api.QueryRequest{Limit: 1500}); pages == 0 || r.After != ""; pages++ {
			a := ask(r)
			for _, e := range a.Events {
				seen[e["fengsui.node"]+"/"+e["event.sequence"]] = true
			}
			r.After = a.Next
		}
		if uint64(len(seen)) != sites*flows {
			t.Errorf("%d pages hold %d flows of %d nodes", pages, len(seen), sites)
		}
	}
	check(4)
	relay.Cut()
	w.until("the cut to be seen", func() error {
		a := ask(api.QueryRequest{Count: true})
		i := slices.IndexFunc(a.Sites, func(s api.SiteAnswer) bool { return s.Site == "440200" })
		if a.Complete || i < 0 || a.Sites[i].Status != "offline" || a.Matched != 3*flows {
			return fmt.Errorf("%+v", a)
		}
		return nil
	})
	check(3)
}

// replayFlows runs the sample capture at n, where no rules make alerts of it.
func (n *testNode) replayFlows() {
	n.w.t.Helper()
	n.w.until("the replay", func() error {
		r, err := n.StartReplay(n.w.t.Context(), api.ReplayRequest{Path: n.w.pcap, Rebase: true, Wait: true})
		if err == nil && r.State != "done" {
			return fmt.Errorf("%+v", r)
		}
		return err
	})
}
