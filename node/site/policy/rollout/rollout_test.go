package rollout

import (
	"fmt"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/site/policy/reconciler"
)

func TestASiteIsAsFarAsItsSlowestLivingNode(t *testing.T) {
	site := api.TopologySite{
		Link:  "online",
		Nodes: []api.TopologyNode{{Name: "n1", Alive: true}, {Name: "n2", Alive: true}, {Name: "n3"}},
	}
	for want, n2 := range map[string]*wire.DocumentState{
		"applied":  {Version: 2, State: wire.StateApplied},
		"received": {Version: 1, State: wire.StateApplied},
		"refused":  {Version: 2, State: wire.StateRefused},
	} {
		n2.Node = "n2"
		told := []*wire.DocumentState{
			{Node: "n1", Version: 2, State: wire.StateApplied},
			n2,
			{Node: "n3", Version: 2, State: wire.StateWaiting},
		}
		if got := siteState(site, 2, told); got.State != want {
			t.Errorf("%+v, want %s", got, want)
		}
	}
}

// wellCanaries is a gate before two canaries, a and b, that have been as usual for the whole watch.
func wellCanaries() *gate {
	g := &gate{
		version: 2,
		plan: &wire.Rollout{
			Begins: 1,
			Waves:  make([]*wire.Wave, 2),
			Watch:  int64(time.Minute),
			Limits: defaultLimits(),
		},
		progress: &wire.Progress{},
		replies:  map[string][]reconciler.Reply{},
		now:      time.Unix(60, 0),
	}
	for _, site := range []string{"a", "b"} {
		g.sites, g.nodes = append(g.sites,
			api.PolicySite{
				Site:  site,
				Wave:  1,
				State: "applied",
			}), append(g.nodes, api.PolicyState{Site: site, Version: 2, State: "applied"})
		usual := func() *wire.Usual { return &wire.Usual{Alerts: 1, Drops: 2, Cpu: 30} }
		g.replies[site] = []reconciler.Reply{
			{Vitals: reconciler.Vitals{Version: 2, For: time.Minute, Now: usual(), Usual: usual()}},
		}
	}
	return g
}

func TestTheGate(t *testing.T) {
	type vitals = reconciler.Vitals
	never := func(g *gate, i int, state string) {
		g.sites[i].State, g.nodes[i].Version = state, 1
		delete(g.replies, g.sites[i].Site)
	}
	away := func(g *gate, _ *vitals) { never(g, 0, "unknown"); never(g, 1, "held") }
	for name, c := range map[string]struct {
		change func(g *gate, b *vitals)
		want   string
	}{
		"as usual":         {func(*gate, *vitals) {}, "passes"},
		"a burst at first": {func(_ *gate, b *vitals) { b.For, b.Now.Alerts = time.Second, 50 }, "waits"},
		"a flood at first": {func(_ *gate, b *vitals) { b.For, b.Now.Alerts = time.Second, 500 }, "alerts[b]"},
		"a few after none": {
			func(g *gate, b *vitals) { never(g, 0, "held"); b.Usual.Alerts, b.Now.Alerts = 0, 0.1 },
			"passes",
		},
		"an absurd figure": {func(_ *gate, b *vitals) { b.Now.Alerts = 1e308 }, "alerts[b]"},
		"the other boasts": {
			func(g *gate, b *vitals) { g.replies["a"][0].Vitals.Usual.Alerts, b.Now.Alerts = 1e9, 50 },
			"alerts[b]",
		},
		"more drops":          {func(_ *gate, b *vitals) { b.Now.Drops = 2.2 }, "drops[b]"},
		"more work":           {func(_ *gate, b *vitals) { b.Now.Cpu = 41 }, "cpu[b]"},
		"begins to fail":      {func(_ *gate, b *vitals) { b.Now.Failing = true }, "ailing[b]"},
		"failed before":       {func(_ *gate, b *vitals) { b.Now.Failing, b.Usual.Failing = true, true }, "passes"},
		"falls silent":        {func(g *gate, _ *vitals) { delete(g.replies, "b") }, "ailing[b]"},
		"refuses":             {func(g *gate, _ *vitals) { never(g, 1, "refused") }, "refused[b]"},
		"still compiles":      {func(g *gate, _ *vitals) { never(g, 1, "received") }, "waits"},
		"one was away":        {func(g *gate, _ *vitals) { never(g, 1, "unknown") }, "passes"},
		"nobody has tried":    {away, "waits"},
		"nobody, for a while": {func(g *gate, b *vitals) { away(g, b); g.now = g.now.Add(time.Hour) }, "stalled[a b]"},
	} {
		g := wellCanaries()
		c.change(g, &g.replies["b"][0].Vitals)
		readings, ripe := g.computeReadings()
		got := map[bool]string{true: "passes", false: "waits"}[ripe]
		for _, r := range failuresExcept(readings, "") {
			got = fmt.Sprint(r.Measure, r.Sites)
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
		g.progress.Readings = readings
		excuseFailures(g.progress)
		if readings, _ = g.computeReadings(); len(failuresExcept(readings, "")) > 0 {
			t.Errorf("%s: it fails again after it was resumed: %v", name, readings)
		}
	}
}

func TestSharesOfAProvince(t *testing.T) {
	var sites []api.TopologySite
	for i := range 144 {
		sites = append(sites, api.TopologySite{Site: fmt.Sprintf("44%02d%02d", i/7, i%7), Link: "online"})
	}
	desk := &Service{Site: "440000"}
	plan, err := desk.planWaves("ruleset", &api.RolloutPlan{
		Canaries: []string{"440106", "pilot"},
		Shares:   []int{1, 25, 100},
	}, sites, map[string][]string{"pilot": {"440106", "440305", "440402"}})
	if err != nil || len(plan.Waves) != 3 || len(plan.Waves[0].Sites) != 3 || len(plan.Waves[1].Sites) != 33 {
		t.Fatalf("%v: %v", plan, err)
	}
	cities := map[string]bool{}
	for _, s := range plan.Waves[1].Sites {
		cities[s[:4]] = true
	}
	if len(cities) < 14 {
		t.Errorf("a quarter of the sites lies in %d cities", len(cities))
	}
}
