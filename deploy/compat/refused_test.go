package compat

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

const worksOnlyWith = "and works only with 0.7.0 or later: upgrade "

// awaitLog waits until the node has logged a text.
func (n *node) awaitLog(text string) {
	n.Helper()
	n.until(func() string {
		log, err := os.ReadFile(n.path() + ".log")
		n.check(err)
		if !strings.Contains(string(log), text) {
			return fmt.Sprintf("%s has not logged %q", n.name, text)
		}
		return ""
	})
}

// startOldTree returns a city and its county, which has delivered one burst.
func startOldTree(t *testing.T, cityProgram, countyProgram string, settings ...string) (city, county *node) {
	city = newTree(t).node(cityProgram, "city")
	city.run(city.initArgs(append(settings, "--site", "440100", "--node", "n1")...)...)
	county = city.start().child(countyProgram, "county", "440106", settings...)
	city.run("policy", "issue", "ruleset", "base", city.write("base.rules", rules))
	county.replay("--wait")
	city.holds(1)
	return city, county
}

func TestRefusedCountyUpgradesDirectlyAndDeliversEveryAlertOnce(t *testing.T) {
	t.Parallel()
	old, current := program(t, "COMPAT_REFUSED"), program(t, "COMPAT_CURRENT")
	city, county := startOldTree(t, old, old)
	stop(city)
	county.replay("--wait")
	upgrade(current, city)

	const refusal = "440106 runs release 0.2.0 (e345e9c0), but 440100 runs "
	county.shows(refusal, "node", "status")
	county.shows(worksOnlyWith+"440106", "node", "status")
	city.shows(refusal, "node", "status")
	city.shows("too old", "topology", "show")
	city.shows("release too old", "topology", "actions")
	city.shows("440106 运行的版本是 0.2.0 (e345e9c0)", "node", "status", "--lang", "zh")
	county.replay("--wait")
	county.holds(3)
	city.holds(1)

	upgrade(current, county)
	city.holds(3)
	city.awaitLevels(map[string]int{"440100": thisLevel, "440106": thisLevel})
	county.replay("--wait")
	city.holds(4)
	if out := city.run("topology", "show"); strings.Contains(out, "too old") {
		t.Errorf("after the upgrade, the city shows\n%s", out)
	}
}

func TestRefusedParentGetsNothingUntilItIsUpgraded(t *testing.T) {
	t.Parallel()
	old, current := program(t, "COMPAT_REFUSED"), program(t, "COMPAT_CURRENT")
	city, county := startOldTree(t, old, old)
	upgrade(current, county)
	county.shows("440100 runs release <= 0.6.0, but 440106 runs ", "node", "status")
	county.replay("--wait")
	county.holds(2)
	city.holds(1)
	upgrade(current, city)
	city.holds(2)
}

func TestRefusedApplicantLearnsWhy(t *testing.T) {
	t.Parallel()
	city := newTree(t).top(program(t, "COMPAT_CURRENT"), "city", "440100")
	county := city.node(program(t, "COMPAT_REFUSED"), "county")
	city.write("token", city.run("site", "invite", "440106", "--approve"))
	_, err := county.try(county.initArgs("--invite", "token")...)
	county.wantText(fmt.Sprint(err), worksOnlyWith)

	county.program = city.program
	county.run(county.initArgs("--invite", "token")...) // the invitation is not used up
}

func TestRefusedNodeTakesNoPartUntilItIsUpgraded(t *testing.T) {
	t.Parallel()
	old, current := program(t, "COMPAT_REFUSED"), program(t, "COMPAT_CURRENT")
	first := newTree(t).top(old, "first", "440100")
	second := first.fellow(old, "second", "n2")
	third := first.fellow(old, "third", "n3")
	first.run("policy", "issue", "ruleset", "base", first.write("base.rules", rules))
	third.replay("--wait")

	upgrade(current, first, second)
	first.shows("n3 runs release 0.2.0 (e345e9c0), but n1 runs ", "node", "status")
	first.replay("--wait")
	second.holds(2)
	third.replay()
	third.holds(1)

	upgrade(current, third)
	for _, n := range []*node{first, second, third} {
		n.holds(3)
	}
}

func TestRefusedNodeGetsNoVote(t *testing.T) {
	t.Parallel()
	first := newTree(t).top(program(t, "COMPAT_CURRENT"), "first", "440100")
	// The releases from 0.3.0 on enrol as this one does.
	second := first.node(first.program, "second")
	second.run(second.initArgs("--invite", first.write("token", first.run("node", "invite", "n2")))...)
	second.program = program(t, "COMPAT_REFUSED")
	second.start().awaitLog(worksOnlyWith + "n2")
	if cluster := first.status().Cluster; len(cluster.Nodes) != 1 || !cluster.Quorum {
		t.Errorf("the site is %+v, want its one node with a quorum", cluster)
	}
}

func TestRefusedSiteStopsAnUpgradeFromTheLastRelease(t *testing.T) {
	t.Parallel()
	bundles := makeBundles(t)
	city, county := startOldTree(t, bundles.last, program(t, "COMPAT_REFUSED"), "--set", bundles.trustKey)
	city.shows("e345e9c0", "topology", "show", "--json")
	city.wantText(city.orderUpgrade(bundles.currentBundle), "back on "+bundles.lastVersion, "440106 runs release 0.2.0")
	county.replay("--wait")
	city.holds(2)

	upgrade(bundles.last, county)
	city.awaitLevels(map[string]int{"440100": lastLevel, "440106": lastLevel})
	city.wantText(city.orderUpgrade(bundles.currentBundle), "done   runs "+bundles.currentVersion)
}
