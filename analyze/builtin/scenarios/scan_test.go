package scenarios

import (
	"fmt"
	"testing"
	"time"

	"fengsui/capture/packet"
)

const (
	outsider = "198.51.100.7"
	refusal  = packet.RST | packet.ACK
)

// probeHosts returns a writer of one SYN to each of count addresses that begin with prefix.
func probeHosts(client, prefix string, count int, pause time.Duration, answerFlags uint8) func(*recording) {
	return func(r *recording) {
		r.repeat(count, pause, func(i int) { r.between(client, fmt.Sprint(prefix, i+1)).probe(8080, packet.SYN, answerFlags) })
	}
}

func probePorts(client, server string, flags, answerFlags uint8, ports ...uint16) func(*recording) {
	return func(r *recording) {
		r.between(client, server).repeat(len(ports), 0, func(i int) { r.probe(ports[i], flags, answerFlags) })
	}
}

func listPorts(count uint16) (ports []uint16) {
	for i := range count {
		ports = append(ports, 2000+i)
	}
	return ports
}

func TestScans(t *testing.T) {
	const insider, server, public = "10.1.1.10", "10.2.2.20", "203.0.113.9"
	services := []uint16{21, 22, 135, 445, 1433, 3306, 6379}
	askHosts := func(port uint16) func(*recording) {
		return func(r *recording) {
			r.repeat(25, 0, func(i int) { r.between(insider, fmt.Sprint("10.2.2.", i+1)).sendUDP(port, ">?") })
		}
	}
	sought := []string{"/www.zip", "/.svn/entries", "/db.sql", "/phpmyadmin/", "/actuator/env", "/manager/html"}
	checkTrafficCases(t, []trafficCase{
		{"a short list of services", "service-scan", probePorts(insider, server, packet.SYN, refusal, services...)},
		{"Windows looks for a host", "", probePorts(insider, server, packet.SYN, 0, 445, 139, 80, 135, 3389, 443, 5985)},
		{"a firewall drops a scan", "", probePorts(outsider, public, packet.SYN, 0, services...)},
		{"FIN", "stealth-scan", probePorts(insider, server, packet.FIN, refusal, 22, 23, 80)},
		{"NULL", "stealth-scan", probePorts(insider, server, 0, 0, 22, 23, 80)},
		{"Xmas", "stealth-scan", probePorts(insider, server, packet.FIN|packet.PSH|packet.URG, 0, 22, 23, 80)},
		{"ends of old sessions", "", probePorts(insider, server, packet.FIN|packet.ACK, packet.RST, 22, 23, 80, 443)},
		{"ACK", "port-scan", probePorts(insider, server, packet.ACK, packet.RST, listPorts(30)...)},
		{"UDP", "port-scan", func(r *recording) {
			for _, port := range listPorts(30) {
				r.sendUDP(port, ">")
			}
		}},
		{"slow, from outside", "inbound-sweep", probeHosts(outsider, "10.2.2.", 8, 20*time.Minute, 0)},
		{"a visitor of several servers", "", probeHosts(outsider, "10.2.2.", 8, time.Second, packet.SYN|packet.ACK)},
		{"ports, from outside", "inbound-port-scan", probePorts(outsider, server, packet.SYN, 0, listPorts(10)...)},
		{"few ports, from outside", "", probePorts(outsider, server, packet.SYN, 0, listPorts(4)...)},
		{"public addresses refuse", "public-sweep", probeHosts(outsider, "203.0.113.", 12, 0, refusal)},
		{"background noise", "", probeHosts(outsider, "203.0.113.", 200, 0, 0)},
		{"NetBIOS", "udp-sweep", askHosts(137)},
		{"monitoring", "", askHosts(161)},
		{
			"backups and consoles", "web-vulnerability-scan",
			repeatTCP(len(sought), 0, func(i int) []string { return requestPage("GET", sought[i], "404 No") }),
		},
		{"an administrator", "", repeatTCP(len(sought), 0, func(i int) []string { return requestPage("GET", sought[i], "200 OK") })},
	})
}

func TestOutboundUDPSweeps(t *testing.T) {
	sweep := func(port uint16, pause time.Duration, messages ...string) func(*recording) {
		return func(r *recording) {
			r.repeat(80, pause, func(i int) { r.between("10.1.1.10", fmt.Sprintf("45.%d.7.9", i)).sendUDP(port, messages...) })
		}
	}
	checkTrafficCases(t, []trafficCase{
		{"routers", "outbound-udp-scan", sweep(53413, 0, ">?")},
		{"time servers, slowly", "outbound-udp-scan", sweep(123, 2*time.Second, ">?")},
		{"answered", "", sweep(5060, 0, ">?", "<!")},
		{"a resolver without an uplink", "", sweep(53, 0, queryDNS(0, 1))},
		{"BitTorrent", "", sweep(8999, 0, ">d1:ad2:id20:abcdefghij0123456789e1:q4:ping1:t2:aa1:y1:qe")},
	})
}
