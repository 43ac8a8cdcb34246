package carriers

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/internal/testenv"
)

const (
	password     = "gate-Pa55:word"
	passwordHash = "$apr1$carriers$utn0o64jrJGdkhZHxxG9O1"
	proxyURL     = "http://10.71.3.1:3128"
	directSite   = "440106"
	proxiedSite  = "440111"
	rule         = `alert udp any any -> any 9 (msg:"load"; content:"carrier load"; sid:1000001; rev:1;)` + "\n"
)

// network is a city and two counties. The router never forwards anything from the proxied county.
type network struct{ router, city, direct, proxied *machine }

// filter replaces the router's rules for the traffic between the direct county and the city.
func (n *network) filter(rules string) {
	n.router.writeFile("rules.nft", `flush ruleset
table inet wall {
	chain forward {
		type filter hook forward priority 0
		iifname "proxied" drop
		`+rules+`
	}
}
`, 0o600)
	n.router.must("nft -f rules.nft")
}

// awaitCarrier waits until the city shows a county as online over the carrier.
func (n *network) awaitCarrier(site, want string) {
	t := n.city.t
	t.Helper()
	began := time.Now()
	waitFor(t, func() error {
		var tree struct{ Link, Carrier string }
		out, err := n.city.run("fengsui topology show --json " + site)
		if err == nil {
			err = json.Unmarshal([]byte(out), &tree)
		}
		if err == nil && (tree.Link != "online" || tree.Carrier != want) {
			return fmt.Errorf("%s is %+v, want online over %s", site, tree, want)
		}
		return err
	})
	t.Logf("the city shows %s over %s after %.0f s", site, want, time.Since(began).Seconds())
}

func TestSitesAndAgentsWorkWithoutUDP(t *testing.T) {
	binary := os.Getenv("E2E_BINARY")
	if binary == "" {
		t.Skip("needs the built program: make e2e NAME=carriers")
	}
	testenv.Root(t)
	testenv.Programs(t, "ip", "nft")
	squid := testenv.Unpacked(t, "squid").WorldAccessible(t)
	router := newMachine(t, binary, "router")
	n := &network{router, router.attach("city", 1), router.attach("direct", 2), router.attach("proxied", 3)}
	router.must("echo 1 > /proc/sys/net/ipv4/ip_forward")
	router.startSquid(squid, n.city.addr)
	n.city.start("fengsui setup --site 440100 --name 广州市 --foreground --yes --builtin=false")
	n.city.await("fengsui topology show", "n1*")
	n.proxied.writeFile("proxy", "county:"+password+"\n", 0o600)

	n.joinCounties()
	n.city.writeFile("load.rules", rule, 0o600)
	n.city.must("fengsui policy issue ruleset load load.rules")
	n.city.await("fengsui policy status ruleset load --wait | grep -c '^4401.* applied'", "3")
	n.enrolAgents()

	stopDirect := n.direct.startLoad()
	stopProxied := n.proxied.startLoad()
	n.city.must("fengsui query '*' --in alerts --scope subtree --count --strict")
	n.switchCarriers()
	n.checkAlerts(n.direct, directSite, stopDirect())
	n.checkAlerts(n.proxied, proxiedSite, stopProxied())
	t.Log("\n" + n.city.must("fengsui topology show"))
	if !testing.Short() {
		n.joinSecondNode()
	}
}

// joinCounties enrols both counties, after the mistakes that an operator may make first.
func (n *network) joinCounties() {
	n.direct.writeFile("token", n.city.must("fengsui site invite --approve "+directSite), 0o600)
	n.proxied.writeFile("token", n.city.must("fengsui site invite --approve "+proxiedSite), 0o600)
	n.proxied.writeFile("wrong", "county:not-"+password+"\n", 0o600)
	n.filter("meta l4proto udp drop")
	const try = "fengsui node init --invite token --timeout 5s --listen 10.71.3.2:7400 --data "
	const useProxy = " --set link_proxy=" + proxyURL + " --set link_proxy_credentials_file="
	var mistakes sync.WaitGroup
	for script, texts := range map[string][]string{
		try + "a":                      {"over UDP: no answer; over TCP: no answer", "open UDP or TCP to 10.71.1.2:7400"},
		try + "b" + useProxy + "wrong": {"does not accept the user and password (407)"},
		try + "c" + useProxy + "proxy --set parent.via=city.example:7401": {"(403)", "SSL_ports"},
	} {
		mistakes.Go(func() { n.proxied.mustFail(script, texts...) })
	}
	mistakes.Wait()
	const join = "fengsui setup --invite token --foreground --yes --builtin=false --interface eth0"
	n.direct.start(join)
	n.proxied.start(join + useProxy + "proxy --set parent.via=city.example:7400")
	n.awaitCarrier(directSite, "tcp")
	n.awaitCarrier(proxiedSite, "proxy")
}

// enrolAgents runs an agent on the machine of each county. The proxy is named only at the enrolment.
func (n *network) enrolAgents() {
	token := n.city.must("fengsui host invite --hosts 2")
	for m, flags := range map[*machine]string{
		n.direct:  "--name direct",
		n.proxied: "--name proxied --node city.example:7400 --proxy " + proxyURL + " --proxy-credentials proxy",
	} {
		m.writeFile("host.token", token, 0o600)
		m.must("mkdir system && fengsui agent enrol host.token --data agent " + flags)
		m.start("fengsui agent run --data agent --system $PWD/system --hear off")
	}
	n.city.await("fengsui host list | grep -c online", "2")
}

// switchCarriers gives UDP to the direct county and takes it away again, in different ways.
func (n *network) switchCarriers() {
	faults := []string{"meta l4proto udp drop", "udp length > 600 drop", "meta l4proto udp reject"}
	if testing.Short() {
		faults = faults[:1]
	}
	for _, fault := range faults {
		n.filter("")
		// The county tells its carrier at once, whereas the city's view is up to 10 s old.
		n.direct.await("fengsui topology show -o jsonl --all", `"carrier":"udp"`)
		if !testing.Short() {
			n.awaitCarrier(directSite, "udp")
			n.direct.await("ss -Htn state established dport = 7400 | wc -l", "0")
		}
		n.filter(fault)
		n.direct.await("fengsui topology show", "over TCP")
		n.awaitCarrier(directSite, "tcp")
	}
}

// startLoad raises 50 alerts a second, each about another address. stop returns the number of packets.
func (m *machine) startLoad() (stop func() int) {
	socket := m.openSocket()
	ctx, cancel := context.WithCancel(m.t.Context())
	total := make(chan int, 1)
	go func() {
		tick := time.NewTicker(20 * time.Millisecond)
		defer tick.Stop()
		sent := 0
		for ; ctx.Err() == nil; <-tick.C {
			to := &net.UDPAddr{IP: loadAddress(sent), Port: 9}
			if _, err := socket.WriteTo([]byte("carrier load"), to); err == nil {
				sent++
			}
		}
		total <- sent
	}()
	return func() int {
		cancel()
		return <-total
	}
}

// listAlerts returns the addresses in a site's alerts, as this machine's node holds them. It fails on a repeated one.
func (m *machine) listAlerts(site string) map[string]bool {
	seen := map[string]bool{}
	for line := range strings.Lines(m.must("fengsui alert list sid=1000001 --all -o jsonl --site " + site)) {
		var alert struct {
			Destination string `json:"dest_ip"`
		}
		if err := json.Unmarshal([]byte(line), &alert); err != nil || seen[alert.Destination] {
			m.t.Fatalf("an alert is doubled or unreadable (%v): %s", err, line)
		}
		seen[alert.Destination] = true
	}
	return seen
}

// checkAlerts waits until the city holds one alert for each packet of a county.
func (n *network) checkAlerts(county *machine, site string, sent int) {
	var raised map[string]bool
	waitFor(county.t, func() error {
		raised = county.listAlerts(site)
		held := n.city.listAlerts(site)
		if len(raised) != sent || !maps.Equal(raised, held) {
			return fmt.Errorf("%s: %d packets, %d alerts, %d of them at the city", site, sent, len(raised), len(held))
		}
		return nil
	})
	county.t.Logf("%s raised %d alerts for %d packets, and the city holds each once", site, len(raised), sent)
}

// loadAddress returns the destination of the n-th packet. The router has no route to it, so the packet ends there.
func loadAddress(n int) net.IP { return net.IPv4(10, 72, byte(n/250), byte(1+n%250)) }

// joinSecondNode adds a node to the city across the router, which drops UDP.
func (n *network) joinSecondNode() {
	second := n.router.attach("second", 4)
	second.writeFile("token", n.city.must("fengsui node invite n2"), 0o600)
	second.start("fengsui setup --invite token --foreground --yes")
	second.await("fengsui alert list sid=1000001 --limit 1 --site "+proxiedSite, "load")
}
