package scan

import (
	"path"
	"slices"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// smbPort is the port through which nmap's host scripts work. Their findings have no port of their own.
const smbPort = 445

// nmapScannedPorts returns the ports that a run of nmap has probed, or nil if its report does not list them.
func nmapScannedPorts(run *node) (ports []vuln.PortRange) {
	for _, info := range run.All("scaninfo") {
		ports = append(ports, parsePortRanges(info.Peek("services"), info.Peek("protocol"))...)
	}
	if slices.ContainsFunc(ports, func(r vuln.PortRange) bool { return r.Contains(smbPort, "tcp") }) {
		ports = append(ports, portless)
	}
	return ports
}

// coverNmapPort covers a port that the report lists, for the host and for the name that its scripts have sent.
func (r *reader) coverNmapPort(f *vuln.Finding) {
	if r.coverage.ports != nil {
		return // the list of probed ports is covered already
	}
	port := vuln.PortRange{Protocol: f.Protocol, First: f.Port, Last: f.Port}
	r.cover(f.Host, "", &port)
	r.cover(f.Host, f.Host.Name, &port)
	if f.Port == smbPort {
		r.cover(f.Host, "", &portless)
	}
}

var nmapScriptOption = lazyregexp.New(`-script[= ]+("[^"]*"|'[^']*'|\S+)`)

// nmapScriptSelection returns a test of whether a command line runs a script that reports vulnerabilities. If the
// command line is not known, every script may have run.
func nmapScriptSelection(command string) func(script string) bool {
	var patterns []string
	for _, m := range nmapScriptOption.FindAllStringSubmatch(command, -1) {
		for item := range strings.SplitSeq(strings.Trim(m[1], `"'`), ",") {
			patterns = append(patterns, strings.TrimSuffix(path.Base(strings.TrimLeft(item, "+ ")), ".nse"))
		}
	}
	return func(script string) bool {
		return command == "" || slices.ContainsFunc(patterns, func(pattern string) bool {
			matched, err := path.Match(pattern, script)
			return pattern == "vuln" || pattern == "all" || err == nil && matched
		})
	}
}

// nmapOmissions returns a test for the checks that nmap did not run on a host. On a port that is still open, a product
// is retested only by version detection, and the finding of a script only by that script.
func nmapOmissions(host *node, selectsScript func(string) bool) func(*vuln.Finding) bool {
	// probed has an entry for each open port.
	probed := map[uint16]bool{}
	for _, p := range host.All("ports/port") {
		if number, ok := parsePort(p.Peek("portid")); ok && p.Peek("state/state") == "open" {
			probed[number] = p.Peek("service/method") == "probed" || p.Peek("service/product|service/cpe") != ""
		}
	}
	scriptsRun := map[string]bool{}
	for _, script := range host.All("ports/port/script|hostscript/script") {
		scriptsRun[script.Peek("id")] = true
	}
	return func(f *vuln.Finding) bool {
		port := f.Port
		if port == 0 {
			port = smbPort
		}
		wasProbed, isOpen := probed[port]
		if f.Check == vuln.OpenPort {
			return isOpen && !wasProbed
		}
		return isOpen && !scriptsRun[f.Check] && !selectsScript(f.Check)
	}
}

// nmapTextOmissions is like nmapOmissions for the normal output, from which no products are read.
func nmapTextOmissions(command string) func(*vuln.Finding) bool {
	selectsScript := nmapScriptSelection(command)
	return func(f *vuln.Finding) bool { return f.Check == vuln.OpenPort || !selectsScript(f.Check) }
}
