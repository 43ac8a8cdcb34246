package scenario

import (
	"net/netip"
	"slices"
	"time"

	"fengsui/capture/event"
)

const (
	sweepWindow     = 4 * time.Minute
	slowSweepWindow = 30 * time.Minute // for scannedPorts
	burstWindow     = 2 * time.Second
	maxSweepProbes  = 256 // for each source; the oldest probe is dropped

	// These are the numbers of addresses that make a sweep. Peer-to-peer programs leave many datagrams unanswered too,
	// but their peers have scattered addresses and ports, and are tried a few dozen a second.
	minServiceTargets   = 20
	minSamePortTargets  = 40
	minLowPortTargets   = 50
	minDNSTargets       = 100 // programs that look for the fastest resolver try dozens
	minNeighbourTargets = 100
	minBurstTargets     = 200

	// minPublicNetworks is the number of /16 networks in a sweep from a public address. Scanners on the internet probe
	// the site's public addresses all day, but those lie in a few networks.
	minPublicNetworks = 16
)

// These lists are read-only.
var (
	// scannedPorts belong to services that are exploited or that amplify floods. No client needs many of their servers.
	scannedPorts = []uint16{
		17, 19, 69, 111, 177, 520, 623, 1434, 1900, 3283, 3702, 5351, 5353, 9034, 11211, 37810, 47808, 53413,
	}
	// busyServerPorts are those of VPNs and calls, whose servers answer many clients.
	busyServerPorts = []uint16{1194, 1701, 3478, 4500, 5060, 8443, 51820}
	// unroutedRanges are not private, but no packet from the internet has such a source.
	unroutedRanges = []netip.Prefix{
		netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("192.0.0.0/24"),
		netip.MustParsePrefix("198.18.0.0/15"), netip.MustParsePrefix("240.0.0.0/4"),
	}
)

// isBusyClientPort reports whether browsers, calls, games, traceroute or peer-to-peer programs leave many datagrams to a
// port unanswered. They never try a whole network, though.
func isBusyClientPort(port uint16) bool {
	switch port {
	case 443, 3478, 4672, 15000, 17788, 30303, 41641, 51413:
		return true
	}
	return port >= 6881 && port <= 6999 || port >= 27015 && port <= 27050 || port >= 33434 && port <= 33534
}

type sweepProbe struct {
	address   netip.Addr
	at        int64 // in Unix nanoseconds
	port      uint16
	isService bool // the port is one of scannedPorts
}

// window returns how long the probe counts.
func (p sweepProbe) window() time.Duration {
	if p.isService {
		return slowSweepWindow
	}
	return sweepWindow
}

// sweepGauge detects a host that sends UDP probes to many outside addresses. It keeps the last probe of each address.
type sweepGauge struct{ probes []sweepProbe }

func (g *sweepGauge) add(_ *step, view *eventView) *reason {
	target := view.endpoint(event.DestinationIP, event.DestinationPort)
	latest := sweepProbe{
		address: target.Addr(), at: view.at.UnixNano(), port: target.Port(),
		isService: slices.Contains(scannedPorts, target.Port()),
	}
	g.probes = slices.DeleteFunc(g.probes, func(p sweepProbe) bool {
		return p.address == latest.address || latest.at-p.at > int64(p.window())
	})
	if len(g.probes) == maxSweepProbes {
		// Ordinary traffic must not push the probes of a sweep out.
		oldest := max(slices.IndexFunc(g.probes, func(p sweepProbe) bool { return isBusyClientPort(p.port) }), 0)
		g.probes = slices.Delete(g.probes, oldest, oldest+1)
	}
	g.probes = append(g.probes, latest)

	source := view.endpoint(event.SourceIP, event.SourcePort)
	targets := g.countTargets(latest, source.Port())
	isUnrouted := slices.ContainsFunc(unroutedRanges, func(r netip.Prefix) bool { return r.Contains(source.Addr()) })
	isPublic := view.outside(source.Addr()) && !isUnrouted
	if targets == 0 || isPublic && !g.spansManyNetworks() {
		return nil
	}
	g.probes = nil
	return newReason("%[2]d different addresses within %[1]s", "%s内探测了 %d 个不同的地址", latest.window(), targets)
}

// countTargets returns the number of addresses in the sweep that the latest probe completes, or 0 if there is none.
func (g *sweepGauge) countTargets(latest sweepProbe, sourcePort uint16) int {
	const dnsPort, minClientPort = 53, 1024
	subnet := netip.PrefixFrom(latest.address, latest.address.BitLen()-8)
	var services, lowPorts, samePort, neighbours, burst int
	for _, p := range g.probes {
		// Flows do not end in the order of their last packets.
		age := time.Duration(latest.at - p.at).Abs()
		if p.isService && age <= slowSweepWindow {
			services++
		}
		if age > sweepWindow {
			continue
		}
		if subnet.Contains(p.address) {
			neighbours++
		}
		if isBusyClientPort(p.port) {
			continue
		}
		if p.port < minClientPort && p.port != dnsPort {
			lowPorts++
		}
		if p.port == latest.port {
			samePort++
		}
		if age <= burstWindow {
			burst++
		}
	}
	switch {
	case services >= minServiceTargets:
		return services
	case lowPorts >= minLowPortTargets:
		return lowPorts
	case samePort >= minDNSTargets, samePort >= minSamePortTargets && latest.port != dnsPort:
		return samePort
	case sourcePort < minClientPort, slices.Contains(busyServerPorts, sourcePort):
		return 0 // if only one direction is captured, a server's answers look like probes of changing ports
	case neighbours >= minNeighbourTargets:
		return neighbours
	case burst >= minBurstTargets:
		return burst
	}
	return 0
}

func (g *sweepGauge) spansManyNetworks() bool {
	networks := make([]netip.Prefix, 0, minPublicNetworks)
	for _, p := range g.probes {
		network := netip.PrefixFrom(p.address, 16).Masked()
		if !isBusyClientPort(p.port) && !slices.Contains(networks, network) {
			networks = append(networks, network)
		}
		if len(networks) == minPublicNetworks {
			return true
		}
	}
	return false
}
