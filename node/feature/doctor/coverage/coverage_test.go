package coverage

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/node/api"
)

func probeSite(code string) api.TopologySite {
	return api.TopologySite{
		Site:   code,
		Probe:  true,
		Link:   "online",
		Health: api.SiteHealth{Reported: true, Captures: 1},
	}
}

func areasIn(r ProbeCoverage) string {
	var words []string
	for _, region := range r.Regions {
		words = append(words, region.Region)
		for _, a := range region.Areas {
			words = append(words, a.Area+":"+a.State)
		}
	}
	return strings.Join(words, " ")
}

func TestProvinceAndCityNeedALiveProbeInEachOfThreeAreas(t *testing.T) {
	type site struct {
		tree     api.TopologySite
		nodes    []api.Vitals
		assigned map[string][]string
	}
	for _, code := range []string{"440000", "440100"} {
		for name, c := range map[string]struct {
			change func(*site)
			want   string
		}{
			"all are up":          {func(*site) {}, "wan:met man:met cloud:met"},
			"nothing is assigned": {func(s *site) { s.assigned = nil }, "wan:missing man:missing cloud:missing"},
			"a cable is pulled": {
				func(s *site) { s.nodes[0].Captures[0].State = api.LinkUnplugged },
				"wan:missing man:met cloud:met",
			},
			"a node is down": {func(s *site) { s.nodes = s.nodes[:1] }, "wan:met man:missing cloud:met"},
			"another one watches": {
				func(s *site) { s.nodes, s.assigned["n1/eth1"] = s.nodes[:1], []string{WAN, MAN} },
				"wan:met man:met cloud:met",
			},
			"a probe is offline": {
				func(s *site) { s.tree.Children[0].Link = "offline" }, "wan:met man:met cloud:missing",
			},
			"it captures nothing": {
				func(s *site) { s.tree.Children[0].Health.Captures = 0 }, "wan:met man:met cloud:missing",
			},
			"it reports no health": {
				func(s *site) { s.tree.Children[0].Health = api.SiteHealth{} },
				"wan:met man:met cloud:unknown",
			},
			"it sees no packets": {
				func(s *site) {
					s.tree.Children[0].Health.Problems = []api.SiteProblem{{ID: "no_traffic", Level: api.SiteBlind}}
				},
				"wan:met man:met cloud:missing",
			},
		} {
			s := site{
				api.TopologySite{
					Site:     code,
					Children: []api.TopologySite{probeSite(code + "01"), {Site: "440106", Link: "online"}},
				},
				[]api.Vitals{
					{Node: "n1", Captures: []api.CaptureLink{{Name: "eth1", State: api.LinkUp}}},
					{Node: "n2", Captures: []api.CaptureLink{{Name: "eth1", State: api.LinkUp}}},
				},
				map[string][]string{"n1/eth1": {WAN}, "n2/eth1": {MAN}, code + "01": {Cloud}},
			}
			c.change(&s)
			if r := Evaluate(s.tree, s.nodes, s.assigned); areasIn(r) != code+" "+c.want || len(r.Probes) != 3 {
				t.Errorf("%s: %s with %d probes, want %s", name, areasIn(r), len(r.Probes), c.want)
			}
		}
	}
}

func TestACountyWithOnlyProbesIsJudgedAtItsCity(t *testing.T) {
	city := api.TopologySite{
		Site:     "440100",
		Children: []api.TopologySite{probeSite("440106"), probeSite("44010601"), probeSite("440111")},
	}
	r := Evaluate(city, nil, map[string][]string{"440106": {MAN}, "44010601": {Cloud}, "440111": {MAN}})
	if want := "440100 wan:missing man:missing cloud:missing 440106 man:met cloud:met 440111 man:met cloud:missing"; areasIn(r) != want {
		t.Errorf("got %s, want %s", areasIn(r), want)
	}
	if got := fmt.Sprint(r.Regions[1].Areas[1].Probes); got != "[44010601]" {
		t.Errorf("the county's cloud is watched by %s", got)
	}
}
