package scan

import (
	"slices"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// nessusHost and nessusItem give the paths of a host's fields and a finding's fields in a .nessus file. In a path, "/"
// descends into a child element and "|" separates alternatives. The field levels is not a path. It translates numeric
// severities, which Nessus counts from 0 (Info) to 4 (Critical).
var nessusHost = layout{
	host: "HostProperties/host-ip|HostProperties/host-fqdn|name|HostProperties/netbios-name",
	mac:  "HostProperties/mac-address", os: "HostProperties/operating-system",
	lastSeen: "HostProperties/HOST_END_TIMESTAMP|HostProperties/HOST_END|HostProperties/HOST_START",
}

var nessusItem = layout{
	port:        "port",
	protocol:    "protocol",
	service:     "svc_name",
	cpes:        "cpe",
	checkID:     "pluginID",
	title:       "compliance-check-name|pluginName",
	severity:    "severity|risk_factor",
	levels:      levelsFromZero,
	status:      "compliance-result",
	ids:         "cve",
	cwes:        "cwe|xref",
	exploit:     "exploit_available",
	score:       "cvss3_base_score|cvssV3_base_score|cvss4_base_score|cvss_base_score",
	vector:      "cvss3_vector|cvss4_vector|cvss_vector",
	description: "synopsis|description|compliance-info",
	solution:    "solution|compliance-solution",
	evidence:    "plugin_output|compliance-actual-value",
	references:  "see_also|xref|compliance-see-also",
	tags:        "pluginFamily",
}

// nessusXML reads the hosts and findings of a .nessus file.
func nessusXML(r *reader, top *node) {
	r.coverage.ports = nessusScannedPorts(top)
	plugins := nessusPlugins(top)
	for _, h := range top.All("*/Report/ReportHost") {
		// Rename each <tag name="host-ip"> to <host-ip>, and so on, so that the paths can refer to it.
		nameByKey(h.All("HostProperties/tag"), "name")
		// fill returns a copy of a finding, with the fields that the layout names read from a node. Each item thus
		// inherits the fields of its host.
		host := r.fill(vuln.Finding{}, h, nessusHost)
		r.coverage.omits = nessusOmissions(plugins, h.Peek("HostProperties/Credentialed_Scan") == "false")
		r.addHost(host.Host)
		// The attribute holds the target as it was entered, whereas host-fqdn may come from a reverse lookup.
		website := domainName(h.Peek("name"))
		r.coverHost(host.Host, website)
		for _, item := range h.All("ReportItem") {
			r.add(onWebsite(r.fill(host, item, nessusItem), website))
		}
	}
}

// nessusPreference returns one setting of the scan's policy. The policy is otherwise not read, as it holds passwords.
func nessusPreference(top *node, name string) string {
	for _, preference := range top.All("*/Policy/Preferences/ServerPreferences/preference") {
		if preference.Peek("name") == name {
			return preference.Peek("value")
		}
	}
	return ""
}

// nessusScannedPorts returns the ports to which the policy limits the scan, or nil if it names none.
func nessusScannedPorts(top *node) []vuln.PortRange {
	ports := parsePortRanges(nessusPreference(top, "port_range"), "")
	if ports == nil {
		return nil
	}
	return append(ports, portless)
}

// nessusPlugins returns the IDs of the plugins that the policy enables, or nil if it does not list them.
func nessusPlugins(top *node) map[string]bool {
	list := nessusPreference(top, "plugin_set")
	if list == "" {
		return nil
	}
	plugins := map[string]bool{}
	for id := range strings.SplitSeq(list, ";") {
		plugins[strings.TrimSpace(id)] = true
	}
	return plugins
}

// nessusLocalFamily matches the families of plugins that work only after Nessus has logged in to the host.
var nessusLocalFamily = lazyregexp.New(`Local Security Checks|Microsoft Bulletins|Policy Compliance`)

func nessusOmissions(plugins map[string]bool, withoutLogin bool) func(*vuln.Finding) bool {
	if plugins == nil && !withoutLogin {
		return nil
	}
	return func(f *vuln.Finding) bool {
		disabled := plugins != nil && f.Check != vuln.OpenPort && !plugins[f.Check]
		return disabled || withoutLogin && slices.ContainsFunc(f.Tags, nessusLocalFamily.MatchString)
	}
}

// nessusRow gives the column names in the CSV exports of Nessus, Security Center and Tenable's cloud service.
var nessusRow = layout{
	host:     "IP Address|asset.display_ipv4_address|Host|DNS Name|FQDN|asset.name|NetBIOS Name",
	mac:      "MAC Address",
	os:       "OS|asset.operating_system",
	port:     "Port",
	protocol: "Protocol",
	url:      "URL|URI",
	cpes:     "CPE|definition.cpe",
	checkID:  "Plugin ID|Plugin|definition.id",
	title:    "Plugin Name|Name|definition.name|Synopsis",
	severity: "Severity|Risk|Risk Factor",
	levels:   levelsFromZero,
	status:   "Vulnerability State|State|Risk",
	ids:      "CVE|definition.cve",
	cwes:     "CWE|XREF|Cross References",
	exploit:  "Exploit?|Exploit Available|Metasploit",
	score: "CVSS V3 Base Score|CVSS v3.0 Base Score|CVSS3 Base Score|definition.cvss3.base_score|CVSS v4.0 Base Score|" +
		"CVSS V2 Base Score|CVSS v2.0 Base Score|CVSS Base Score|definition.cvss2.base_score|CVSS",
	vector:      "CVSS V3 Vector|CVSS3 Vector|definition.cvss3.base_vector|CVSS V2 Vector|CVSS Vector",
	description: "Synopsis|Description|definition.synopsis|definition.description",
	solution:    "Solution|Steps to Remediate|definition.solution",
	evidence:    "Plugin Output|Plugin Text|output",
	references:  "See Also|XREF|Cross References|definition.see_also",
	tags:        "Family|Plugin Family|definition.family",
	firstSeen:   "First Discovered|First Found|first_observed",
	lastSeen:    "Last Observed|Last Found|last_seen|Host End",
}

func nessusCSV(r *reader, row *node) {
	r.add(onWebsite(r.fill(vuln.Finding{}, row, nessusRow), domainName(row.Peek("Host"))))
}
