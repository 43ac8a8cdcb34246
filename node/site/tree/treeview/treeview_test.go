package treeview

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"fengsui/node/api"
)

func TestAProvinceFitsAScreen(t *testing.T) {
	site := func(code int) api.TopologySite {
		return api.TopologySite{
			Site:    fmt.Sprint(code),
			Link:    "online",
			Version: "1.0",
			Health:  api.SiteHealth{State: api.SiteOK, Reported: true},
		}
	}
	root := site(440000)
	for i := range 21 {
		root.Children = append(root.Children, site(440100+100*i))
	}
	for i := range 122 {
		city := &root.Children[i%21]
		city.Children = append(city.Children, site(440101+100*(i%21)+i/21))
	}
	root.Children[0].Children[1].Link = "offline"
	root.Children[1].Children[2].ClockSkewed = true
	root.Children[3].Children[0].Health = api.SiteHealth{State: api.SiteUnknown}
	root.Children[3].Children[1].Health = api.SiteHealth{
		State:    api.SiteStuck,
		Reported: true,
		Waiting:  1046,
		Problems: []api.SiteProblem{
			{ID: "ledger", Level: api.SiteStuck, Title: api.Wording{EN: "read-only"}, Detail: "disk full"},
		},
	}
	root.Children[2].Link = "offline"
	for i := range root.Children[2].Children {
		root.Children[2].Children[i].Link = "unknown"
	}
	var folded, whole strings.Builder
	if err := errors.Join(Print(&folded, root, false), Print(&whole, root, true)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"│ └ 440102",
		"│ └ 440203",
		"+5 online",
		"reports no health",
		"read-only: disk full; 1046 alerts wait",
		"+6 unknown since then",
		"144 sites: 136 online, 6 unknown, 2 offline; 144 on 1.0",
	} {
		if !strings.Contains(folded.String(), want) {
			t.Errorf("%q is missing in\n%s", want, &folded)
		}
	}
	if a, b := strings.Count(folded.String(), "\n"), strings.Count(whole.String(), "\n"); a != 31 || b != 148 {
		t.Errorf("%d lines folded, %d whole", a, b)
	}
}
