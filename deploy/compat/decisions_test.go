package compat

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

// planWithRules blocks the server and isolates the host of infectHost.
const planWithRules = `id: "440106"
plan: 测试预案 | a plan for tests
based_on: default
take: all
linkage:
  - {id: server, alert: {level: 4, rule: "1000003"}, do: 封禁, whom: 目标, for: 5小时, clause: test}
  - {id: host, alert: {level: 4, rule: "1000003"}, do: 隔离, whom: 来源, for: 6小时, clause: test}
`

// readDeviceEnds returns the ends of the node's active device entries, by address.
func (n *node) readDeviceEnds() map[string]time.Time {
	ends := map[string]time.Time{}
	for line := range strings.Lines(n.run("response", "list", "-o", "jsonl")) {
		var entry struct {
			Target, State string
			Until         time.Time
		}
		n.check(json.Unmarshal([]byte(line), &entry))
		if entry.State == "active" {
			ends[entry.Target] = entry.Until
		}
	}
	return ends
}

// awaitOrderInForce waits until an address has exactly one order, which is in force and has that end.
func (n *node) awaitOrderInForce(address string, end time.Time) {
	n.Helper()
	n.until(func() string {
		var got struct {
			Orders []struct {
				ID, State string
				Until     time.Time
			}
		}
		n.check(json.Unmarshal([]byte(n.run("enforce", "list", address, "--json")), &got))
		// An entry's duration is rounded to seconds.
		if o := got.Orders; len(o) != 1 || o[0].ID == "" || o[0].State != "in_force" || o[0].Until.Sub(end).Abs() > 2*time.Second {
			return fmt.Sprintf("%s lists %+v for %s, want one order in force until %v", n.name, o, address, end)
		}
		return ""
	})
}

func TestEveryKindOfBlockOfTheLastReleaseKeepsItsEnd(t *testing.T) {
	t.Parallel()
	const onAlert, later, undone = "198.51.100.1", "198.51.100.2", "198.51.100.3"
	const ordered, onDevice, brief, byPlan = "203.0.113.1", "203.0.113.2", "203.0.113.3", "203.0.113.7"
	const hostOnDevice, hostOrdered = "10.7.0.1", "10.7.0.2"
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	city := newTree(t).top(earlier, "city", "440100")
	county := city.child(earlier, "county", "440106")
	city.run("policy", "issue", "ruleset", "base", city.write("base.rules", rules+trojanRule))
	city.run("enforce", "method", "none", "--yes")
	county.blockOnDevice()
	county.run("policy", "issue", "plan", "ours", county.write("plan.yaml", planWithRules))
	county.replay("--wait")
	county.infectHost(countyHost)
	county.run("triage", "act", "block", county.findGroup(onAlert), "--duration", "2h")
	county.run("block", onDevice, "--duration", "3h", "--reason", "notice")
	county.run("response", "isolate", hostOnDevice, "--duration", "4h", "--reason", "ransomware")
	city.run("block", ordered, "--site", "440106", "--duration", "7h", "--reason", "notice")
	city.run("response", "isolate", hostOrdered, "--site", "440106", "--duration", "8h", "--reason", "ransomware")
	all := []string{countyHost + isolatedSuffix, hostOnDevice + isolatedSuffix, hostOrdered + isolatedSuffix}
	// The site's own device also blocks a host that the whole site isolates.
	all = append(all, hostOrdered, onAlert, ordered, onDevice, byPlan)
	county.awaitDeviceBlocks(all...)
	var ends map[string]time.Time
	county.until(func() string {
		if ends = county.readDeviceEnds(); len(ends) != len(all)-1 {
			return fmt.Sprintf("the active entries are %v, want %q", ends, all)
		}
		return ""
	})

	upgrade(current, city)
	laterGroup, undoneGroup := city.findGroup(later), city.findGroup(undone)
	city.run("triage", "act", "block", laterGroup)
	var receipt struct{ Act string }
	city.check(json.Unmarshal([]byte(city.run("triage", "act", "block", undoneGroup, "-o", "jsonl")), &receipt))
	county.awaitDeviceBlocks(append(all, later, undone)...)
	city.run("triage", "undo", undoneGroup, receipt.Act)
	all = append(all, later)
	county.awaitDeviceBlocks(all...)

	county.run("block", brief, "--duration", "45s", "--reason", "notice")
	upgrade(current, county)
	for address, end := range ends {
		county.awaitOrderInForce(address, end)
		city.awaitOrderInForce(address, end)
	}
	county.awaitDeviceBlocks(all...)

	upgrade(current, county)
	for address, end := range ends {
		county.awaitOrderInForce(address, end)
		city.run("enforce", "lift", address, "--site", "440106")
	}
	county.awaitDeviceBlocks(later)
	county.checkNothingRefused()
}
