package compat

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/internal/testenv"
)

const isolatedSuffix = "-isolated"

// deviceScript blocks an address by creating a file of that name in its own folder. An isolation's has isolatedSuffix.
const deviceScript = `#!/bin/sh
cd "$(dirname "$0")" || exit
case $1 in
block) touch "$2" ;;
unblock) rm -f "$2" ;;
blocked) if [ -e "$2" ]; then echo yes; else echo no; fi ;;
isolate) touch "$2-isolated" ;;
release) rm -f "$2-isolated" ;;
isolated) if [ -e "$2-isolated" ]; then echo yes; else echo no; fi ;;
esac
`

func (n *node) blockOnDevice() {
	script := filepath.Join(n.dir, n.write(n.name+"-device/run", deviceScript))
	n.check(os.Chmod(script, 0o700))
	n.run("response", "set", "border", "--profile", "script", "--at", script)
	n.run("enforce", "method", "device", "border")
}

// awaitDeviceBlocks waits until the node's device blocks exactly these addresses.
func (n *node) awaitDeviceBlocks(want ...string) {
	n.Helper()
	n.until(func() string {
		got, err := filepath.Glob(n.path() + "-device/[0-9]*")
		n.check(err)
		for i := range got {
			got[i] = filepath.Base(got[i])
		}
		if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			return fmt.Sprintf("the device of %s blocks %q, want %q", n.name, got, want)
		}
		return ""
	})
}

// findGroup returns the alert group of a source.
func (n *node) findGroup(source string) string {
	n.Helper()
	n.shows(source, "triage", "list", "--source", source, "-o", "jsonl")
	line, _, _ := strings.Cut(n.run("triage", "list", "--source", source, "-o", "jsonl"), "\n")
	var group struct{ ID string }
	n.check(json.Unmarshal([]byte(line), &group))
	return group.ID
}

func TestOrdersHoldThroughAnUpgradeInEitherSequence(t *testing.T) {
	for name, isCityFirst := range map[string]bool{"the city first": true, "the county first": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testOrdersThroughUpgrade(t, program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT"), isCityFirst)
		})
	}
}

func testOrdersThroughUpgrade(t *testing.T, earlier, current string, isCityFirst bool) {
	const byCity, byCounty, lifted, suppressed, withoutAlert = "198.51.100.1", "198.51.100.2", "198.51.100.3", "198.51.100.4", "203.0.113.9"
	city := newTree(t).top(earlier, "city", "440100")
	county := city.child(earlier, "county", "440106")
	city.run("policy", "issue", "ruleset", "base", city.write("base.rules", rules+trojanRule))
	county.blockOnDevice()
	county.replay("--wait")
	county.infectHost(countyHost)
	county.awaitHosts("440106", countyHost+" open")
	county.run("compromised", "act", "clean", countyHost)
	city.run("triage", "act", "block", city.findGroup(byCity))
	county.run("triage", "act", "block", county.findGroup(byCounty), county.findGroup(lifted))
	county.run("triage", "act", "false", county.findGroup(suppressed), "--reason", "ours", "--suppress", "source")
	county.awaitDeviceBlocks(byCity, byCounty, lifted)

	first, second := county, city
	if isCityFirst {
		first, second = city, county
	}
	upgrade(current, first)
	first.shows("orders: 4 of 4", "enforce", "list")
	first.run("enforce", "lift", lifted, "--site", "440106")
	first.run("block", withoutAlert, "--site", "440106", "--reason", "notice")
	county.awaitDeviceBlocks(byCity, byCounty, withoutAlert)
	second.shows("(undone)", "triage", "show", second.findGroup(lifted))

	upgrade(current, second)
	for _, n := range []*node{city, county} {
		n.shows("orders: 4 of 4", "enforce", "list")
		for _, address := range []string{byCity, byCounty, withoutAlert} {
			n.shows(`"wanted":1,"in_force":1`, "enforce", "list", address, "--json")
		}
		n.awaitHosts("440106", countyHost+" cleaned")
		n.checkNothingRefused()
	}
	county.shows(suppressed, "policy", "show", "suppress", "triage-440106")
	county.awaitDeviceBlocks(byCity, byCounty, withoutAlert)
}

// readDecisions returns the entries of a stopped node's tables of policies and decisions.
func (n *node) readDecisions() map[string]string {
	db, err := bbolt.Open(filepath.Join(n.path(), "state", "state.db"), 0o600, &bbolt.Options{ReadOnly: true})
	n.check(err)
	entries := map[string]string{}
	for _, table := range []string{"issue", "acts", "cases", "cabinet"} {
		n.check(db.View(func(tx *bbolt.Tx) error {
			return tx.Bucket([]byte(table)).ForEach(func(key, value []byte) error {
				entries[table+"/"+string(key)] = string(value)
				return nil
			})
		}))
	}
	n.check(db.Close())
	return entries
}

// listUnmatched returns the keys of the entries that others lacks, or has with another value.
func listUnmatched(entries, others map[string]string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(entries)), func(key string) bool {
		other, exists := others[key]
		return exists && other == entries[key]
	})
}

// issueRefusedVersions issues a rule set, and then more versions than the history holds, all of which are refused.
func (n *node) issueRefusedVersions(name string, sid int) {
	const rule = `alert tcp %s any -> any any (msg:"quiet"; content:"never seen"; sid:%d; rev:%d;)`
	n.run("policy", "issue", "ruleset", name, n.write("next.rules", fmt.Sprintf(rule, "any", sid, 1)))
	n.shows(`"name":"`+name+`","version":1,"state":"applied"`, "node", "status", "--json")
	for rev := range 10 {
		n.run("policy", "issue", "ruleset", name, n.write("next.rules", fmt.Sprintf(rule, "$UNDEFINED", sid, rev+2)), "--force")
	}
}

func TestASiteOfBothReleasesDoesNotDiverge(t *testing.T) {
	t.Parallel()
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	upgraded := newTree(t).top(current, "upgraded", "440106")
	upgraded.run("policy", "issue", "ruleset", "base", upgraded.write("base.rules", rules))
	upgraded.blockOnDevice()
	upgraded.replay("--wait")
	upgraded.issueRefusedVersions("before", 1)
	old := upgraded.fellow(earlier, "old", "n2")
	upgraded.issueRefusedVersions("after", 2)
	old.run("triage", "act", "block", old.findGroup("198.51.100.1"))
	upgraded.run("block", "203.0.113.9", "--site", "all", "--reason", "notice")
	upgraded.awaitDeviceBlocks("198.51.100.1", "203.0.113.9")

	// One node may stop an entry before the other, but a divergence would stay.
	upgraded.until(func() string {
		upgraded.shows(`"quorum":true`, "node", "status", "--json")
		if upgraded.status().Cluster.Index != old.status().Cluster.Index {
			return "the nodes have applied different entries"
		}
		stop(old, upgraded)
		got, want := old.readDecisions(), upgraded.readDecisions()
		if maps.Equal(got, want) {
			return ""
		}
		upgraded.start()
		old.start()
		return fmt.Sprintf("only the earlier release has %q, and only this one %q", listUnmatched(got, want), listUnmatched(want, got))
	})
}

func TestOrdersWithoutAnAlertHoldWhileTheLastReleaseLeads(t *testing.T) {
	t.Parallel()
	const onAlert, first, second = "198.51.100.1", "203.0.113.8", "203.0.113.9"
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	leader := newTree(t).top(earlier, "leader", "440106")
	leader.run("policy", "issue", "ruleset", "base", leader.write("base.rules", rules))
	leader.blockOnDevice()
	leader.replay("--wait")
	upgraded := leader.fellow(current, "upgraded", "n2")
	upgraded.shows("border", "enforce", "method")
	for _, address := range []string{first, second} {
		upgraded.run("block", address, "--site", "all", "--reason", "notice")
	}
	// The leader writes its block list anew.
	leader.run("triage", "act", "block", leader.findGroup(onAlert))
	leader.awaitDeviceBlocks(onAlert, first, second)
	upgraded.run("enforce", "lift", first)
	leader.awaitDeviceBlocks(onAlert, second)
}

// blockInPrivateKernel makes the node block with nftables, in a network namespace of its own.
func (n *node) blockInPrivateKernel() {
	stop(n)
	path := filepath.Join(n.path(), "fengsui.yaml")
	settings, err := os.ReadFile(path)
	n.check(err)
	n.check(os.WriteFile(path, append(settings, "\nenforce:\n  mode: nftables\n  namespace: private\n"...), 0o600))
	n.start()
}

// awaitKernelBlocks waits until the node's kernel has exactly these entries.
func (n *node) awaitKernelBlocks(want ...string) {
	n.Helper()
	n.until(func() string {
		var got struct{ Entries []string }
		n.check(json.Unmarshal([]byte(n.run("enforce", "show", "--json")), &got))
		for i, entry := range got.Entries {
			got.Entries[i] = strings.TrimSuffix(entry, "/32")
		}
		if !slices.Equal(slices.Sorted(slices.Values(got.Entries)), slices.Sorted(slices.Values(want))) {
			return fmt.Sprintf("the kernel of %s has %q, want %q", n.name, got.Entries, want)
		}
		return ""
	})
}

func TestACountyOfTheLastReleaseGetsEveryOrder(t *testing.T) {
	testenv.Root(t)
	t.Parallel()
	current := program(t, "COMPAT_CURRENT")
	city := newTree(t).top(current, "city", "440100")
	county := city.child(program(t, "COMPAT_LAST"), "county", "440106")
	county.blockInPrivateKernel()
	city.run("enforce", "method", "none", "--yes")
	// These are enough to fill the list of the newest orders twice, and move on to a page.
	var singles []string
	for i := range 230 {
		singles = append(singles, fmt.Sprintf("198.18.%d.%d", i/100, i%100*2+1))
		body := fmt.Sprintf(`{"action":"block","target":%q,"sites":["all"],"for_ns":%d,"reason":"notice"}`, singles[i], time.Hour)
		if code, answer := city.call("POST", "/api/v1/orders", body); code != http.StatusOK {
			t.Fatalf("order %d: got %d %v, want it stored", i, code, answer)
		}
	}
	city.run("block", "198.51.100.0/30", "203.0.113.1", "203.0.113.3", "2001:db8:1::/64", "--site", "440106", "--reason", "notice")
	county.awaitKernelBlocks(append(singles, "198.51.100.0/30", "203.0.113.1", "203.0.113.3", "2001:db8:1::/64")...)
	for _, address := range []string{singles[0], "198.51.100.2"} {
		city.shows(`"in_force":1,"pending":0`, "enforce", "list", address, "--json")
	}

	for _, address := range []string{singles[0], "198.51.100.3", "203.0.113.1"} {
		city.run("enforce", "lift", address)
	}
	rest := append(singles[1:], "198.51.100.0/31", "198.51.100.2", "203.0.113.3", "2001:db8:1::/64")
	county.awaitKernelBlocks(rest...)
	upgrade(current, county)
	county.awaitKernelBlocks(rest...)
	county.shows("of 230", "enforce", "list", "--limit", "1")
	county.checkNothingRefused()
}

func TestOrdersAndListsOfTheLastReleaseHoldAfterTheUpgrade(t *testing.T) {
	t.Parallel()
	const onAlert, extended, lifted, excluded = "198.51.100.1", "203.0.113.1", "203.0.113.2", "203.0.113.3"
	const listed, onDevice = "203.0.113.4", "203.0.113.5"
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	city := newTree(t).top(earlier, "city", "440100")
	county := city.child(earlier, "county", "440106")
	city.run("policy", "issue", "ruleset", "base", city.write("base.rules", rules))
	county.blockOnDevice()
	county.replay("--wait")
	city.run("triage", "act", "block", city.findGroup(onAlert))
	city.run("enforce", "method", "none", "--yes")
	for _, address := range []string{extended, lifted, excluded} {
		city.run("block", address, "--site", "all", "--reason", "notice")
	}
	city.run("enforce", "extend", extended, "--duration", "30d")
	city.run("enforce", "lift", lifted)
	city.run("enforce", "lift", excluded, "--site", "440106")
	city.run("policy", "issue", "blocklist", "notice", city.write("notice.txt", listed+"\n"))
	county.run("block", onDevice, "--reason", "notice")
	county.awaitDeviceBlocks(onAlert, extended, listed, onDevice)

	upgrade(current, county, city)
	for _, address := range []string{onAlert, extended, onDevice} {
		city.shows(`"in_force":1`, "enforce", "list", address, "--site", "440106", "--json")
	}
	county.awaitDeviceBlocks(onAlert, extended, listed, onDevice)
	for _, address := range []string{onAlert, extended, onDevice} {
		city.run("enforce", "lift", address, "--site", "440106")
	}
	county.awaitDeviceBlocks(listed)
	county.shows("(undone)", "triage", "show", county.findGroup(onAlert))
}

func TestAnOrderOnSeveralAddressesHoldsWhileTheLastReleaseLeads(t *testing.T) {
	t.Parallel()
	const single, first, second = "203.0.113.7", "203.0.113.8", "203.0.113.9"
	leader := newTree(t).top(program(t, "COMPAT_LAST"), "leader", "440106")
	leader.blockOnDevice()
	upgraded := leader.fellow(program(t, "COMPAT_CURRENT"), "upgraded", "n2")
	upgraded.shows("border", "enforce", "method")
	upgraded.run("block", first, second, "--reason", "notice")
	// The leader writes its block list anew.
	leader.run("block", single, "--site", "all", "--reason", "notice")
	leader.awaitDeviceBlocks(single, first, second)
	upgraded.run("enforce", "lift", first)
	leader.awaitDeviceBlocks(single, second)
}

func TestTheMirroredListsOfTheLastReleaseAreEmptied(t *testing.T) {
	t.Parallel()
	const single, first, second = "203.0.113.7", "203.0.113.8", "203.0.113.9"
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	city := newTree(t).top(earlier, "city", "440100")
	county := city.child(earlier, "county", "440106")
	county.blockOnDevice()
	city.run("enforce", "method", "none", "--yes")
	city.run("block", single, "--site", "440106", "--reason", "notice")
	city.run("block", first, second, "--site", "440106", "--reason", "notice")
	county.awaitDeviceBlocks(single, first, second)
	city.shows(single, "policy", "show", "blocklist", "triage-440106-orders")
	city.shows(first, "policy", "show", "blocklist", "triage-440106-addresses")

	upgrade(current, city)
	city.shows(first, "policy", "show", "blocklist", "triage-440106")
	for _, name := range []string{"triage-440106-orders", "triage-440106-addresses"} {
		county.until(func() string {
			if got := county.run("policy", "show", "blocklist", name, "--issuer", "440100"); strings.Contains(got, "203.0.113.") {
				return fmt.Sprintf("%s is %q, want no address", name, got)
			}
			return ""
		})
	}
	follower := city.fellow(earlier, "follower", "n2")
	follower.shows(single, "enforce", "list")
	follower.run("enforce", "lift", first, "--site", "440106")
	county.awaitDeviceBlocks(single, second)
	county.checkNothingRefused()
}
