package integration

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
	"fengsui/cascade/acts"
	"fengsui/node/api"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/site/sitehealth"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/triage"
)

const (
	infectedPC = "10.1.0.1"
	controller = "203.0.113.7"
)

// runWithBlockingCounty runs a test with a city and a county whose firewalls hold ten entries. The county blocks, and has
// a compromised host.
func runWithBlockingCounty(t *testing.T, test func(city, county *simNode)) {
	t.Helper()
	bubble(t, func(s *sim) {
		s.firewallCapacity = 10
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		county.ready()
		county.wantOutput("enforce method", "machine")
		city.wantOutput("enforce method", "none --yes")
		county.raiseAlert(alertcodec.Known{}.Label(newCheckIn(netip.MustParseAddr(infectedPC), evidence.Conclusive)))
		city.awaitOutput("compromised list", "--subtree", "1 of 1 hosts")
		test(city, county)
	})
}

func (n *simNode) wantRefusal(name, args string, texts ...string) {
	n.s.t.Helper()
	healthWants(n.s.t, name+" "+args, n.runCommand(name, args, ""), append(texts, "error: ")...)
}

func (n *simNode) findInfectedGroup() string {
	var story compromise.HostStory
	n.operatorDesk().call("", "GET /compromised/hosts/"+infectedPC, nil, &story)
	return string(story.Host.Group)
}

func TestAnOrderIsGivenExtendedAndLiftedFromAbove(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		city.wantOutput("response block", "２０３。0.113.9 --site all --reason notice --duration 40s",
			"2 wanted = 1 in force + 0 on its way + 1 declined")
		county.wantRefusal("enforce lift", "203.0.113.9", "was given at 440100: ask there")
		city.wantRefusal("enforce extend", "203.0.113.9 --site 440106 --duration 1h", "only be extended as a whole")
		city.wantRefusal("enforce extend", "203.0.113.9 --duration 1s", "already lasts that long")
		city.wantOutput("enforce extend", "203.0.113.9 --duration 400d", "extended by (operator)@440100")
		city.s.pass(time.Minute)
		county.awaitBlocks("203.0.113.9")

		late := city.child("440111")
		late.ready()
		city.awaitOutput("enforce list", "", "1 declined + 1 refused")
		late.wantOutput("enforce method", "machine")
		late.awaitBlocks("203.0.113.9")

		county.off()
		city.shows("440106", "offline", func(s api.TopologySite) bool { return s.Link == "offline" })
		city.wantOutput("enforce lift", "203.0.113.9", "440106 is offline")
		city.wantOutput("enforce list", "", "was lifted", "440106 203.0.113.9 has not reported the end yet")
		county.on()
		county.awaitBlocks()
		city.awaitOutput("enforce list", "", "orders: 0 of 0")
	})
}

func TestAnOrderForASubtreeIsLiftedForOneCounty(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		other := city.child("440111")
		other.ready()
		other.wantOutput("enforce method", "machine")
		city.wantOutput("response block", controller+" --site all --reason notice")
		county.awaitBlocks(controller)
		county.wantRefusal("enforce lift", controller+" --site 440106", "ask there")
		city.wantRefusal("enforce lift", controller+" --site 440199", "neither this site nor a site below it")

		county.off()
		city.shows("440106", "offline", func(s api.TopologySite) bool { return s.Link == "offline" })
		city.wantOutput("enforce lift", controller+" --site 440106",
			"lifted for 440106", "2 wanted", "440106 "+controller+" has not reported the end yet")
		county.on()
		county.awaitBlocks()
		city.wantOutput("enforce lift", controller+" --site 440100!", "lifted for 440100 by")
		city.wantOutput("enforce extend", controller+" --duration 7d")
		city.s.pass(time.Minute)
		county.awaitBlocks()
		other.awaitBlocks(controller)
		city.wantOutput("policy show", "blocklist triage-440111", controller)

		city.wantOutput("response block", controller+" --site all --reason again")
		county.awaitBlocks(controller)
	})
}

func TestABadOrderChangesNothing(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		for args, want := range map[string]string{
			"203.0.113.9/24":                   "has host bits set",
			"8.0.0.0/7":                        "is wider than /8",
			"203.0.113.9 --tier town":          "is no tier",
			"203.0.113.9 --tier province":      "none of these sites is of that tier",
			"203.0.113.9 --until 1999-01-01":   "has passed",
			"127.0.0.1":                        "not an address a peer can have",
			"10.0.0.1 --confirm":               "to protect the link to site 440100",
			"10.1.0.5":                         "would affect the home network 10.0.0.0/8",
			"114.114.114.114":                  "would affect the DNS resolver",
			"203.0.113.9 --duration 2000d":     "1100 days",
			"203.0.113.9 --site 440106,440100": "neither this site nor a site below it",
		} {
			county.wantRefusal("response block", args+" --reason test", want)
		}
		city.wantRefusal("response block", "203.0.113.9 --reason test", "has chosen not to block")
		city.wantRefusal("response isolate", "10.1.0.300 --site 440106 --reason test", "neither an address nor the name")
		city.wantOutput("enforce list", "--all", "orders: 0 of 0")
	})
}

func TestAnOrderThatDoesNotFitIsRefusedWhenItIsGiven(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		var blocked []string
		for i := range 10 {
			blocked = append(blocked, fmt.Sprint("198.51.100.", i+1))
			county.wantOutput("response block", blocked[i]+" --reason test", "in force")
		}
		county.healthSays(sitehealth.Orders, "degraded", "blocks 10 of at most 10")
		city.awaitOutput("enforce list", blocked[9], "in force")
		const full = "blocks at most 10 addresses, and is full: lift an order"
		for i := range 9 {
			county.wantRefusal("response block", fmt.Sprint("198.18.0.", i+1, " --reason test"), full)
		}
		county.wantRefusal("triage act", "block "+county.findInfectedGroup(), full)
		city.wantRefusal("response block", controller+" --site 440106 --reason test", full)

		// An order for many sites is refused only where it does not fit, and takes the next free place there.
		city.wantRefusal("response block", controller+" --site all --reason test", "there is no room for "+controller)
		county.healthSays(sitehealth.Orders, "degraded", "orders that are not in force: 1")
		county.off()
		county.on()
		county.ready()
		county.awaitBlocks(blocked...)
		county.wantOutput("enforce lift", blocked[0])
		county.awaitBlocks(append(blocked[1:], controller)...)
	})
}

func TestARestartAndARebootKeepTheBlocksOfAFullFirewall(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		var listed []string
		for i := range 10 {
			listed = append(listed, fmt.Sprint("198.51.100.", i+1))
		}
		city.issueText("blocklist", "long", strings.Join(listed, "\n"))
		county.awaitBlocks(listed...)
		city.issueText("blocklist", "short", controller)
		county.awaitPolicyText(city, "blocklist", "short", controller)
		county.off()
		county.on()
		county.ready()
		county.awaitBlocks(listed...)

		// A reboot empties the kernel.
		county.off()
		sure(0, county.firewall.Apply(county.s.t.Context(), nil))
		county.on()
		county.ready()
		county.awaitBlocks(listed...)
	})
}

func TestANoticeSparesTheSitesOwnNetworks(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		const notice = "45.9.151.1\n10.106.0.0/16\n114.114.114.114\n0.0.0.0/0\n"
		spared := []string{"10.106.0.0/16 is not blocked, to protect the home network", "to protect the DNS resolver 114.114.114.114"}
		for name, want := range map[string]string{"policy check": "440100 - declined", "policy issue": "version 1 issued"} {
			result := city.runCommand(name, "blocklist notice -", notice)
			if wantError := name == "policy check"; (result.err != nil) != wantError {
				city.s.t.Errorf("%s with a refused entry: got %v, want an error only from the check", name, result.err)
			}
			healthWants(city.s.t, name, result, want, spared[0], spared[1], "0.0.0.0/0 is wider than /8")
		}
		county.awaitBlocks("45.9.151.1")
		county.wantOutput("enforce show", "", spared...)
		city.awaitOutput("policy status", "blocklist notice", "2 entries are spared")
		county.healthSays(sitehealth.Orders, "ok", "")
		county.wantRefusal("enforce lift", "45.9.151.1", "stays blocked by the block list notice of 440100")
	})
}

func TestAFailedBlockDoesNotCountAsBlocked(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		county.firewall.setFault(errors.New("the table is locked"))
		county.wantOutput("triage act", "block "+county.findInfectedGroup())
		for _, n := range []*simNode{county, city} {
			n.awaitOutput("enforce list", "", "failed the table is locked")
			list := sure(n.node.compromise().Service.Attackers(n.s.t.Context(), compromise.RecentFilter{}))
			if len(list.Attackers) != 1 || list.Attackers[0].Blocked || list.Blocked != 0 {
				n.s.t.Errorf("the attackers at %s are %+v, want one that is not blocked", n.cfg.Site, list)
			}
		}
		county.healthSays(sitehealth.Orders, "degraded", "the table is locked")
		county.firewall.setFault(nil)
		county.wantOutput("enforce method", "machine")
		city.awaitOutput("compromised attackers", "--json", `"blocked":true`)
	})
}

func TestACleanedHostIsOfferedItsRelease(t *testing.T) {
	runWithBlockingCounty(t, func(_, county *simNode) {
		group := county.findInfectedGroup()
		incident := strings.Fields(county.wantOutput("incident open", "trojan --group "+group).stdout)[0]
		county.wantOutput("triage act", "isolate "+group+" --confirm "+infectedPC)
		county.wantOutput("response isolate", infectedPC+" --reason test --duration 7d", "in force")
		county.wantOutput("compromised act", "clean "+infectedPC, "has not been lifted: fengsui enforce lift "+infectedPC)
		county.wantOutput("compromised show", infectedPC, "The isolation has not been lifted", "ordered by (operator)@440106 test")
		county.awaitBlocks(infectedPC)
		county.wantOutput("compromised list", "", "0 of 0 hosts", "closed hosts whose isolation is not lifted: 1")
		county.wantOutput("compromised list", "--state cleaned", "cleaned, isolation not lifted")
		wantStillIsolated := func(want int) {
			county.s.until("the hosts that are still isolated", func() error {
				filter := compromise.HostFilter{StillIsolated: true}
				list, err := county.node.compromise().Service.List(county.s.t.Context(), filter, nil)
				return sameText(fmt.Sprint(len(list.Hosts)), fmt.Sprint(want), err)
			})
		}
		wantStillIsolated(1)

		county.wantOutput("compromised act", "reopen "+infectedPC)
		county.wantOutput("compromised act", "clean "+infectedPC+" --lift", "is lifted")
		county.awaitBlocks()
		wantStillIsolated(0)
		county.awaitOutput("triage show", group, "(undone)")
		county.wantOutput("incident show", incident+" --json", "下令隔离 "+infectedPC, "解除对 "+infectedPC+" 的隔离")
	})
}

func TestOrdersOutliveRoutineTriage(t *testing.T) {
	bubble(t, func(s *sim) {
		s.firewallCapacity, s.historyBytes = 10, 16<<10
		county := s.add("440106", "n1", "")
		county.ready()
		county.wantOutput("enforce method", "machine")
		county.raiseAlert(alertcodec.Known{}.Label(newCheckIn(netip.MustParseAddr(infectedPC), evidence.None)))
		group := county.raiseScans(0)[0]
		county.wantOutput("triage act", fmt.Sprint("block ", group, " --duration 90d --address ", controller))
		county.wantOutput("triage act", fmt.Sprint("false ", group, " --reason ours --suppress source"))
		county.awaitBlocks(controller)

		history := county.node.triage().Decisions.History
		for day := range 20 {
			sure(history.Append(s.t.Context(), "close", acts.Draft{
				Case:    acts.Case{Topic: "triage", Home: county.node.Site, Key: fmt.Sprint(day)},
				Body:    make([]byte, 1000),
				Expires: time.Now().AddDate(0, 0, 401+day),
			}))
		}
		if left := sure(history.Read(triage.CaseOf(group)))[0]; len(left) > 0 {
			s.t.Fatalf("the history still has %d acts of the group, want them evicted", len(left))
		}
		county.off()
		county.on()
		s.pass(2 * time.Minute)
		county.awaitBlocks(controller)
		county.wantOutput("enforce list", "", "orders: 2 of 2")
		county.wantOutput("policy show", "suppress triage-440106", "source="+infectedPC)
		county.wantOutput("enforce lift", controller)
		county.awaitBlocks()
	})
}

// addScriptDevice adds a device that blocks an address by creating a file of that name in the returned folder.
func (n *simNode) addScriptDevice() string {
	const script = `#!/bin/sh
entry=${0%/*}/$2
case $1 in
block) : >"$entry" ;;
unblock) rm -f "$entry" ;;
blocked) if [ -e "$entry" ]; then echo yes; else echo no; fi ;;
esac
`
	path := filepath.Join(n.s.t.TempDir(), "run")
	sure(0, os.WriteFile(path, []byte(script), 0o700))
	n.wantOutput("response set", "border --profile script --at "+path)
	return filepath.Dir(path)
}

func TestABlockOnADeviceCountsAgainstTheLimitAndOutlivesARestore(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		const first = "198.51.100.1"
		entry := filepath.Join(county.addScriptDevice(), first)
		restore := waysBack["restore"](county)
		for i := range 10 {
			county.wantOutput("response block", fmt.Sprint("198.51.100.", i+1, " --reason test --json"),
				`"act":"block"`, `"device":"border"`, `"state":"active"`)
		}
		county.wantRefusal("response block", controller+" --reason test", "blocks at most 10 addresses, and is full")
		city.awaitOutput("enforce list", first, "at 440106 (border)")

		restore()
		county.awaitOutput("response list", first+" --json", `"state":"active"`)
		county.awaitBlocks()
		city.wantOutput("enforce lift", first+" --site 440106")
		county.s.until("the end of the block", func() error {
			if _, err := os.Stat(entry); err == nil {
				return errors.New("the device still has the entry")
			}
			return nil
		})
	})
}

func TestAnExtensionKeepsABlockOnItsDevice(t *testing.T) {
	runWithBlockingCounty(t, func(_, county *simNode) {
		const address = "198.51.100.1"
		entry := filepath.Join(county.addScriptDevice(), address)
		county.wantOutput("response block", address+" --reason test --duration 20s", "active")
		county.wantOutput("enforce extend", address+" --duration 1h", "at 440106 (border)")
		county.wantRefusal("enforce extend", address+" --duration 10m", "already lasts that long")
		county.s.pass(time.Minute)
		if _, err := os.Stat(entry); err != nil {
			t.Errorf("the device lacks the entry after the first end: %v", err)
		}
	})
}

func TestADeviceEntryFromTheLostPeriodEndsWithItsOrder(t *testing.T) {
	for name, save := range waysBack {
		t.Run(name, func(t *testing.T) {
			runWithBlockingCounty(t, func(city, county *simNode) {
				const address = "198.51.100.1"
				entry := filepath.Join(county.addScriptDevice(), address)
				awaitEntry := func(want string) {
					county.s.until("the device's entry", func() error {
						_, err := os.Stat(entry)
						return sameText(err == nil, want, nil)
					})
				}
				county.wantOutput("enforce method", "device border --yes")
				goBack := save(county)
				county.s.pass(time.Second)
				city.wantOutput("response block", address+" --site 440106 --reason notice")
				awaitEntry("true")
				county.s.pass(10 * time.Second)
				goBack()
				county.awaitOutput("response list", address+" --json", `"state":"active"`)
				county.s.pass(10 * time.Second)
				city.wantOutput("enforce lift", address)
				awaitEntry("false")
			})
		})
	}
}

func TestAnOfflineCountyIsNamedWithTheEndThatItHolds(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		city.wantOutput("response block", "45.51.0.10 --site 440106 --duration 10m --reason test", "in force")
		city.wantOutput("response block", "45.51.0.20 45.51.0.30 --site 440106 --duration 1d --reason test", "in force")
		county.off()
		city.shows("440106", "offline", func(s api.TopologySite) bool { return s.Link == "offline" })
		city.wantOutput("enforce extend", "45.51.0.10 --duration 9d", "node n1 not confirmed it holds until")
		const remains = "440106 45.51.0.20 has not reported the end yet (n1)"
		city.wantOutput("enforce lift", "45.51.0.20", remains)
		city.s.pass(11 * time.Minute)
		city.wantOutput("enforce list", "", remains, "45.51.0.10 on its way", "it held until")

		county.on()
		county.awaitBlocks("45.51.0.10", "45.51.0.30")
		city.awaitOutput("enforce list", "45.51.0.10", "block of 45.51.0.10: in force")
		if got := city.wantOutput("enforce list", "").stdout; strings.Contains(got, "has not") {
			city.s.t.Errorf("the county is back, and the list still says:\n%s", got)
		}
	})
}

func TestALiftNamesTheListOfTheCounty(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		county.issueText("blocklist", "own", "101.33.20.0/27")
		county.awaitBlocks("101.33.20.0/27")
		city.wantOutput("response block", "101.33.20.8 --site all --reason test")
		const stays = "440106 101.33.20.8 stays blocked by the block list own of 440106"
		city.wantOutput("enforce lift", "101.33.20.8", stays)
		city.wantOutput("enforce list", "101.33.20.8", stays)
	})
}

func TestAnIsolationEntersTheListOfWorkWhenASiblingClaimsItsHost(t *testing.T) {
	bubble(t, func(s *sim) {
		s.firewallCapacity = 100
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		blockOnMachines(county)
		const victim = "10.2.0.80"
		raiseWebShell := func(n *simNode) {
			a := &alert.Alert{
				Detector: alert.Signature, SID: 7, Grade: alert.High, Msg: "Web shell", Target: alert.SideDestination,
				Src: netip.MustParseAddrPort(infectedPC + ":50000"), Dst: netip.MustParseAddrPort(victim + ":80"),
			}
			a.SetLabel(evidence.Label, "web_shell victim:conclusive")
			n.node.Alerts.Raise(a)
			n.awaitOutput("compromised list", "", victim)
		}
		raiseWebShell(county)
		county.wantOutput("response isolate", victim+" --reason test", "in force")

		raiseWebShell(city.addCountyWithRanges("440111", "10.2.0.0/16"))
		for _, n := range []*simNode{county, city} {
			n.awaitOutput("duty list", "", "The isolation of "+victim+" has not been lifted")
		}
		city.awaitOutput("duty list", "", "the host belongs to")
	})
}
