package compat

import (
	"strings"
	"testing"
)

func TestTheLastReleaseWorksBesideThisOne(t *testing.T) {
	t.Parallel()
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	for name, programs := range map[string][2]string{
		"old province": {earlier, current},
		"new province": {current, earlier},
	} {
		t.Run(name, func(t *testing.T) {
			a, b := programs[0], programs[1]
			province := newTree(t).top(a, "province", "440000")
			city := province.child(b, "city1", "440100")
			county := city.child(a, "county", "440106")
			province.run("policy", "issue", "ruleset", "base", province.write("base.rules", rules+trojanRule))

			// A site's leader makes its verdicts, so the city's second node joins afterwards.
			city.infectHost(cityHost)
			county.infectHost(countyHost)
			checkVerdictsAtEverySite(province, city, county)

			city2 := city.fellow(a, "city2", "n2")
			county.replay("--wait")
			city2.replay("--wait")
			province.holds(2)
			if out := province.run("topology", "show"); strings.Contains(out, "too old") {
				t.Error(out)
			}
			if got := strings.Count(province.run("query", "marker", "--scope", "subtree", "--deadline", "20s",
				"--json"), `"msg":`); got != 2*burst {
				t.Errorf("a query of the tree finds %d alerts", got)
			}

			// Each program goes on with what the other wrote.
			upgrade(b, province, city2, county)
			upgrade(a, city)
			county.replay("--wait")
			for _, n := range []*node{province, city, city2} {
				n.holds(3)
			}
			city.awaitHosts("440106", countyHost+" contained")
		})
	}
}

func TestBackupsAndExportsOpenInBothDirections(t *testing.T) {
	t.Parallel()
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	for _, programs := range [][2]string{{earlier, current}, {current, earlier}} {
		n := buildSite(t, programs[0])
		restored := n.node(programs[1], "restored")
		args := restored.initArgs("--from", "backup", "--key", "recovery.txt", "--site", "440100", "--node", "n2")
		args[1] = "restore"
		restored.run(args...)
		restored.run("ledger", "verify", "ledger.export")
		restored.start().holds(1)
		stop(restored)
	}
}

// buildSite leaves a stopped site with a burst of alerts and an account, and beside it a backup, its key and an export.
func buildSite(t *testing.T, program string) *node {
	n := newTree(t).node(program, "site")
	key, _, _ := strings.Cut(strings.TrimPrefix(n.run(n.initArgs("--site", "440100", "--node", "n1")...),
		"recovery key: "), "\n")
	n.write("recovery.txt", key+"\n")
	n.start().run("policy", "issue", "ruleset", "base", n.write("base.rules", rules))
	n.replay("--wait")
	n.run("user", "add", "duty1", "--role", "duty")
	n.run("node", "backup", "--to", here+"backup")
	n.run("ledger", "export", here+"ledger.export", "--reason", "a test")
	stop(n)
	return n
}

func TestBackupsAtAParentOfTheOtherRelease(t *testing.T) {
	t.Parallel()
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	for _, programs := range [][2]string{{earlier, current}, {current, earlier}} {
		city := newTree(t).top(programs[0], "city", "440100")
		city.write("token", city.run("site", "invite", "440106", "--approve"))
		county := city.node(programs[1], "county")
		key, _, _ := strings.Cut(strings.TrimPrefix(county.run(county.initArgs("--invite", "token")...),
			"recovery key: "), "\n")
		county.write("recovery.txt", key+"\n")
		county.start().run("user", "add", "duty1", "--role", "duty")
		county.run("node", "backup")
		stop(county, city)
		for name, program := range map[string]string{"by-earlier": earlier, "by-current": current} {
			restored := city.node(program, name)
			args := restored.initArgs("--from", "city/backups/440106", "--key", "recovery.txt", "--site", "440106",
				"--node", "n2")
			args[1] = "restore"
			if out := restored.run(args...); strings.Contains(out, "- files:") {
				t.Errorf("%s: %s", name, out)
			}
			if out := restored.start().run("user", "list"); !strings.Contains(out, "duty1") {
				t.Errorf("%s: %s", name, out)
			}
			stop(restored)
		}
	}
}
