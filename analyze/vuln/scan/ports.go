package scan

import (
	"cmp"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// nmapPortLayout describes a port element of an nmap report. A layout gives, for each field of a finding, the path at
// which the report holds its value. In a path, "/" descends to a child or attribute, and "|" separates alternatives.
var nmapPortLayout = layout{
	port:      "portid",
	protocol:  "protocol",
	service:   "service/name",
	component: "service/product",
	version:   "service/version",
	cpes:      "service/cpe",
	evidence:  "service/extrainfo|service/banner",
}

// nmapXML reads the XML report of nmap. It also reads that of masscan, which imitates the format.
func nmapXML(r *reader, root *node) {
	if root.Text("nmaprun/scanner") == "masscan" {
		r.Tool = "masscan"
	}
	// The reader tracks which values were read, so that it can list the rest as not imported. Text marks a value as
	// read, whereas Peek, used below, does not. markFailed does nothing if the error message is empty.
	r.markFailed(root.Text("nmaprun/runstats/finished/errormsg"))
	// fill returns a copy of a finding, with the fields that the layout names read from a node. The finding for a host
	// thus inherits the fields of the scan run, and the finding for a port inherits those of its host.
	run := r.fill(vuln.Finding{}, root, layout{lastSeen: "nmaprun/start"})
	for _, runNode := range root.All("nmaprun") {
		nmapHosts(r, run, runNode)
	}
}

// nmapHosts reads the hosts of one run of nmap. run holds the fields that they share.
func nmapHosts(r *reader, run vuln.Finding, runNode *node) {
	r.coverage.ports = nmapScannedPorts(runNode)
	selectsScript := nmapScriptSelection(runNode.Peek("args"))
	for _, h := range runNode.All("host") {
		if h.Text("status/state") == "down" {
			// r.losses lists the entries of the report that are not imported, each with the reason.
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
			host:     "ipv4/addr|ipv6/addr|address/addr|hostnames/hostname/name",
			mac:      "mac/addr",
			os:       "os/osmatch/name",
			lastSeen: "endtime",
		})
		r.addHost(host.Host)
		r.coverage.omits = nmapOmissions(h, selectsScript)
		if r.coverage.ports != nil {
			r.coverHost(host.Host, "")
		}
		for _, p := range h.All("ports/port") {
			port := r.fill(host, p, nmapPortLayout)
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

// nmapScript reads the result of one nmap script. base holds the host and port on which the script ran. Two kinds of
// structured tables are understood: those of the script "vulners", and those of scripts that use nmap's library
// "vulns". If no table yields a finding, the script's text output is kept as evidence.
func nmapScript(r *reader, base vuln.Finding, script *node) {
	base.Check = script.Text("id")
	findingsBefore := len(r.Findings)
	for _, table := range script.All("table") {
		if base.Check == "vulners" {
			// vulners writes one table per product, whose key is the product's CPE name, with one nested table per
			// vulnerability. It infers these from the product's version without testing them, so they are only
			// potential.
			product := r.fill(base, table, layout{cpes: "key"})
			product.Status = vuln.Potential
			for _, entry := range table.All("table") {
				nameByKey(entry.All("elem"), "key")
				r.add(r.fill(product, entry, layout{title: "id", score: "cvss", exploit: "is_exploit", tags: "type"}))
			}
			continue
		}
		// In the format of "vulns", each table describes one vulnerability. Rename <elem key="state"> to <state>, and
		// so on, so that paths can select the values.
		nameByKey(table.All("elem|table"), "key")
		if strings.Contains(table.Peek("state"), "VULNERABLE") {
			r.add(r.fill(base, table, layout{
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
	if len(r.Findings) > findingsBefore {
		return
	}
	addScriptOutput(r, base, script.Text("output"))
}

// nmapScriptFailure matches the output of a script that could not complete its test.
var nmapScriptFailure = lazyregexp.New(`(?m)^\s*(ERROR\b|Could not |TIMEOUT|NT_STATUS_|State: UNKNOWN)`)

// addScriptOutput adds a finding whose evidence is a script's text output. The finding is informational, unless the
// script lists vulnerabilities or its output reports one. It then becomes a potential vulnerability, with the IDs (such
// as CVEs) that the text mentions.
func addScriptOutput(r *reader, finding vuln.Finding, output string) {
	finding.Evidence = output
	finding.Severity = vuln.Info
	if nmapScriptFailure.MatchString(output) {
		r.keepOpen(finding, withCheck(finding.Check))
	}
	if finding.Check == "vulners" || finding.Check == "vulscan" ||
		strings.Contains(finding.Evidence, "State: VULNERABLE") {
		finding.IDs = parsePublicIDs(finding.Evidence)
		finding.Severity = vuln.Unrated
		finding.Status = vuln.Potential
	}
	r.add(finding)
}

var masscanPortLayout = layout{
	port:     "port",
	protocol: "proto",
	service:  "service/name|data/service_name",
	evidence: "service/banner|data/banner",
}

// masscanJSON reads one record of masscan's JSON output.
func masscanJSON(r *reader, record *node) {
	host := r.fill(vuln.Finding{}, record, layout{host: "ip", lastSeen: "timestamp"})
	ports := record.All("ports")
	r.addHost(host.Host)
	// A record with rec_type describes a single port itself, instead of holding a list of ports.
	if record.Text("rec_type") != "" {
		ports = []*node{record}
	}
	for _, p := range ports {
		// a record of a banner has no status, but implies an open port
		r.addPort(r.fill(host, p, masscanPortLayout), cmp.Or(p.Text("status|data/status"), "open"))
	}
}
