package compat

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"fengsui/capture/packettest"
)

// trojanRule does not say what it proves, like most public rules.
const trojanRule = `alert udp $HOME_NET any -> $EXTERNAL_NET 4444 (msg:"ET MALWARE Example RAT CnC Checkin"; ` +
	`content:"check-in"; classtype:command-and-control; priority:1; sid:1000003; rev:1;)
`

// infectHost replays a capture in which a host of the node's site calls its controller.
func (n *node) infectHost(address string) {
	n.Helper()
	capture := packettest.NewCapture()
	capture.Now = time.Now()
	capture.UDP(netip.MustParseAddrPort(address+":50000"), netip.MustParseAddrPort("203.0.113.7:4444"),
		[]byte("check-in"))
	n.replayCapture(address+".pcap", capture.Pcap(binary.LittleEndian, false), "--wait")
}

// awaitHosts waits until the node lists exactly these hosts of a site, each written "ADDRESS STATE", and followed by
// "derived" if the node has derived the verdict. All must be compromised.
func (n *node) awaitHosts(site string, want ...string) {
	n.Helper()
	n.until(func() string {
		var got []string
		list := n.run("compromised", "list", "--site", site, "--state", "open,contained,cleaned", "-o", "jsonl")
		for line := range strings.Lines(list) {
			var h struct {
				Address, Certainty, State string
				Derived                   bool
			}
			n.check(json.Unmarshal([]byte(line), &h))
			if h.Certainty != "compromised" {
				return n.name + " lists " + line
			}
			row := h.Address + " " + h.State
			if h.Derived {
				row += " derived"
			}
			got = append(got, row)
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			return fmt.Sprintf("%s lists %q of %s, want %q", n.name, got, site, want)
		}
		return ""
	})
}

// These hosts are infected in a mixed tree.
const cityHost, countyHost = "10.0.0.10", "10.0.0.6"

// checkVerdictsAtEverySite passes verdicts and decisions through a tree.
func checkVerdictsAtEverySite(province, city, county *node) {
	province.awaitHosts("440100", cityHost+" open")
	province.awaitHosts("440106", countyHost+" open")
	province.run("compromised", "act", "clean", countyHost)
	county.awaitHosts("440106", countyHost+" cleaned")
	county.run("compromised", "act", "reopen", countyHost)
	county.run("compromised", "act", "contain", countyHost)
	for _, n := range []*node{province, city, county} {
		n.awaitHosts("440106", countyHost+" contained")
		n.checkNothingRefused()
	}
}

// checkNothingRefused checks that the node has taken all that other sites have sent, and has logged no error.
func (n *node) checkNothingRefused() {
	n.Helper()
	_, health := n.call("GET", "/api/v1/health", "")
	checks, _ := health["checks"].([]any)
	statuses := object{}
	for _, check := range checks {
		c := check.(object)
		statuses[c["name"].(string)] = c["status"]
	}
	// "shelves" is the observation store.
	if statuses["shelves"] != "ok" || statuses["signatures"] != "ok" {
		n.Errorf("%s has refused data: %v", n.name, checks)
	}
	log, err := os.ReadFile(n.path() + ".log")
	n.check(err)
	for line := range strings.Lines(string(log)) {
		if strings.Contains(line, "level=ERROR") {
			n.Errorf("%s has logged: %s", n.name, line)
		}
	}
}
