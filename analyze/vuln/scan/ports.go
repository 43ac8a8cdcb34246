package scan

import (
	"cmp"
	"strings"

	"fengsui/analyze/vuln"
)

// nmapPort gives the path of each field of a finding within a port element. In a layout's paths, "/" descends to a
// child and "|" separates alternatives.
var nmapPort = layout{
	port:      "portid",
	protocol:  "protocol",
	service:   "service/name",
	component: "service/product",
	version:   "service/version",
	cpes:      "service/cpe",
	evidence:  "service/extrainfo|service/banner",
}

// nmapXML reads the XML report of nmap. It also reads that of masscan, which imitates the format.
func nmapXML(r *reader, top *node) {
	if top.Text("nmaprun/scanner") == "masscan" {
		r.Tool = "masscan"
	}
	// markFailed ignores an empty message. Text marks a value as read, whereas Peek, used below, does not.
	r.markFailed(top.Text("nmaprun/runstats/finished/errormsg"))
	// fill returns a copy of a finding with more fields set. Each level, from run to host to port, thus inherits the
	// fields of the level above.
	run := r.fill(vuln.Finding{}, top, layout{seen: "nmaprun/start"})
	for _, h := range top.All("nmaprun/host") {
		if h.Text("status/state") == "down" {
			r.losses.Add("host", "did not answer", h.Text("address/addr"))
			continue
		}
		if h.Bool("timedout") {
			r.markFailed("host timeout: " + h.Peek("address/addr"))
		}
		// Rename each address element after its addrtype attribute, so that the paths below can select ipv4, ipv6 or
		// mac.
		nameByKey(h.All("address"), "addrtype")
		host := r.fill(run, h, layout{
			host: "ipv4/addr|ipv6/addr|address/addr|hostnames/hostname/name",
			mac:  "mac/addr",
			os:   "os/osmatch/name",
			seen: "endtime",
		})
		r.addHost(host.Host)
		for _, p := range h.All("ports/port") {
			port := r.fill(host, p, nmapPort)
			r.addPort(port, p.Text("state/state"))
			for _, script := range p.All("script") {
				nmapScript(r, port, script)
			}
		}
		for _, script := range h.All("hostscript/script") {
			nmapScript(r, host, script)
		}
	}
}

// nmapScript reads the result of one nmap script. at holds the host and port on which the script ran. Two kinds of
// structured tables are understood: those of the script "vulners", and those of scripts that use nmap's library
// "vulns". If no table yields a finding, the script's text output is kept as evidence.
func nmapScript(r *reader, at vuln.Finding, script *node) {
	at.Check = script.Text("id")
	before := len(r.Findings)
	for _, table := range script.All("table") {
		if at.Check == "vulners" {
			product := r.fill(at, table, layout{cpes: "key"})
			product.Status = vuln.Potential
			for _, entry := range table.All("table") {
				nameByKey(entry.All("elem"), "key")
				r.add(r.fill(product, entry, layout{title: "id", score: "cvss", exploit: "is_exploit", tags: "type"}))
			}
			continue
		}
		nameByKey(table.All("elem|table"), "key")
		if strings.Contains(table.Peek("state"), "VULNERABLE") {
			r.add(r.fill(at, table, layout{
				title:       "title",
				status:      "state",
				severity:    "risk_factor",
				ids:         "key|ids/elem",
				score:       "scores/elem",
				description: "description",
				evidence:    "state|check_results|exploit_results|extra_info",
				references:  "refs/elem",
			}))
		}
	}
	if len(r.Findings) > before {
		return
	}
	nmapOutput(r, at, script.Text("output"))
}

func nmapOutput(r *reader, at vuln.Finding, output string) {
	at.Evidence = output
	at.Severity = vuln.Info
	if at.Check == "vulners" || at.Check == "vulscan" || strings.Contains(at.Evidence, "State: VULNERABLE") {
		at.IDs = publicIDs(at.Evidence)
		at.Severity = vuln.Unrated
		at.Status = vuln.Potential
	}
	r.add(at)
}

var masscanPort = layout{
	port:     "port",
	protocol: "proto",
	service:  "service/name|data/service_name",
	evidence: "service/banner|data/banner",
}

func masscanJSON(r *reader, record *node) {
	host := r.fill(vuln.Finding{}, record, layout{host: "ip", seen: "timestamp"})
	ports := record.All("ports")
	r.addHost(host.Host)
	// A record with rec_type describes a single port itself, instead of holding a list of ports.
	if record.Text("rec_type") != "" {
		ports = []*node{record}
	}
	for _, p := range ports {
		r.addPort(r.fill(host, p, masscanPort), cmp.Or(p.Text("status|data/status"), "open")) // a banner has no status
	}
}
