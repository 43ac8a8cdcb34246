package rollingupgrade

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/federation/topology"
	"fengsui/internal/ability"
	"fengsui/node/api"
)

func newSiteView(code string, level ability.Level, children ...api.TopologySite) api.TopologySite {
	site := api.TopologySite{Site: code, AbilityLevel: level, Children: children}
	if level.Lacks(ability.DeliverRecords) {
		site.TooOld = true
		site.OldVersion = fmt.Sprintf("0.%d.0", level)
	}
	return site
}

func TestAnOrderStopsBeforeItCutsOffAnOldSite(t *testing.T) {
	const last, current = ability.Minimum, ability.Current
	tree := newSiteView("440000", current,
		newSiteView("440100", last, newSiteView("440106", 6), newSiteView("440111", last)),
		newSiteView("440200", 5, newSiteView("440203", 5)),
		newSiteView("440300", last, newSiteView("440303", last), api.TopologySite{Site: "440399", ThirdParty: true}))
	const cutOff = "440106 runs release 0.6.0, and would be cut off from 440100"
	for _, c := range []struct{ name, version, target, want string }{
		{"the whole tree", "0.8.0", "", cutOff},
		{"the old county's city", "0.8.0", "440100", cutOff},
		{"its sibling", "0.8.0", "440111", ""},
		{"the old county itself", "0.8.0", "440106", ""},
		{"a city that is refused already", "0.8.0", "440200", ""},
		{"a city with a third-party platform", "0.8.0", "440300", ""},
		{"the step to the last release", "0.7.0", "", ""},
		{"going back too far", "e345e9c0", "440300", "0.2.0 (e345e9c0) cannot share a tree"},
	} {
		svc := &Service{Site: "440000", Tree: &topology.Lineage{}}
		order := Order{Terms: Terms{IncludeSubtree: true}}
		order.Version = c.version
		err := svc.checkCutOff(order, strings.Fields(c.target), tree)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: checkCutOff = %v, want %q", c.name, err, c.want)
		}
	}
}
