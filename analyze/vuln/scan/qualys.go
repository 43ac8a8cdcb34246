package scan

import (
	"cmp"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
)

var qualysHost = layout{host: "IP|IPV6|value|DNS|FQDN|HOSTNAME|name|NETBIOS", os: "OPERATING_SYSTEM|OS"}

// qualysEntry serves rows, results and the glossary: Qualys uses nearly the same names in all of them.
var qualysEntry = layout{
	port:        "PORT",
	protocol:    "PROTOCOL",
	service:     "SERVICE",
	url:         "URL",
	component:   "PARAM",
	check:       "QID|number",
	title:       "TITLE|VULN TITLE",
	status:      "VULN_STATUS|STATUS",
	severity:    "SEVERITY",
	levels:      []vuln.Severity{vuln.Info, vuln.Info, vuln.Low, vuln.Medium, vuln.High, vuln.Critical},
	ids:         "CVE ID|CVE_ID_LIST/CVE_ID/ID|CVE_LIST/CVE/ID",
	cwes:        "CWE",
	score:       qualysScores,
	vector:      qualysScores,
	description: "THREAT|DIAGNOSIS|DESCRIPTION|IMPACT|CONSEQUENCE",
	solution:    "SOLUTION",
	evidence:    "RESULT|RESULTS|PAYLOADS/PAYLOAD/PAYLOAD",
	references:  "Vendor Reference|VENDOR_REFERENCE_LIST/*/URL|BUGTRAQ_ID_LIST/*/URL",
	tags:        "CATEGORY|Associated Tags",
	firstSeen:   "First Detected|FIRST_FOUND|FIRST_FOUND_DATETIME",
	seen:        "Last Detected|LAST_FOUND|LAST_FOUND_DATETIME",
	times:       []string{"1/2/2006 15:04:05", "1/2/2006 15:04"},
}

const qualysScores = "CVSS3.1 Base|CVSS3 Base|CVSS3_SCORE/CVSS3_BASE|CVSS_V3/BASE|CVSS Base|CVSS_SCORE/CVSS_BASE"

// qualysHostFinding begins a finding with its host.
func qualysHostFinding(r *reader, n *node) vuln.Finding {
	f := r.fill(vuln.Finding{}, n, qualysHost)
	if f.Host.Name == "no registered hostname" {
		f.Host.Name = ""
	}
	return f
}

func readQualysCSV(r *reader, row *node) {
	if row.Has("QID|Title") || !row.Has("IP Status") {
		addQualysResult(r, qualysHostFinding(r, row), row)
		return
	}
	// The last rows list the hosts without findings. A retest must not cover those that were not reached.
	state := strings.ToLower(row.Text("IP Status"))
	scannedWithoutFindings := strings.HasPrefix(state, "no vulnerabilities") || strings.HasPrefix(state, "host scanned")
	for address := range strings.FieldsSeq(strings.ReplaceAll(row.Text("IP"), ",", " ")) {
		switch host := newFinding("", "", address).Host; {
		case !scannedWithoutFindings:
			r.losses.Add("host", state, address)
		case host.Address == "":
			r.losses.Add("range of hosts", "has no findings, and does not count as scanned", address)
		case r.chargeBudget(findingSize(vuln.Finding{})):
			r.addHost(host)
		}
	}
}

func readQualysXML(r *reader, top *node) {
	if run := top.First("SCAN"); run != nil && !run.Has("HEADER|IP") {
		r.err = ErrUnknown
	}
	nameByKey(top.All("SCAN/HEADER/KEY"), "value")
	r.checkFinished(top.Text("SCAN/HEADER/STATUS"), "FINISHED")
	glossary := r.definitions(top.All("*/GLOSSARY/VULN_DETAILS_LIST/VULN_DETAILS"), qualysEntry)
	for _, h := range top.All("*/HOST_LIST/HOST|*/RESPONSE/HOST_LIST/HOST|SCAN/IP") {
		host := qualysHostFinding(r, h)
		r.addHost(host.Host)
		for _, n := range h.All("VULN_INFO_LIST/VULN_INFO|DETECTION_LIST/DETECTION") {
			addQualysResult(r, withLocation(glossary[n.Peek("QID")], host), n)
		}
		for _, category := range h.All("*/CAT") {
			location := r.fill(host, category, layout{port: "port", protocol: "protocol", tags: "value"})
			for _, n := range category.All("VULN|PRACTICE|INFO|SERVICE") {
				addQualysResult(r, location, n)
			}
		}
	}
}

func readQualysWeb(r *reader, top *node) {
	glossary := r.definitions(top.All("*/GLOSSARY/QID_LIST/QID"), qualysEntry)
	var site vuln.Finding
	if sites := top.All("*/APPENDIX/WEBAPP|*/APPENDIX/WEB_APPLICATION"); len(sites) == 1 {
		site = r.fill(site, sites[0], layout{host: "URL"})
	}
	for _, results := range top.All("*/RESULTS|*/RESULTS/WEB_APPLICATION") {
		for _, n := range results.All("VULNERABILITY_LIST/VULNERABILITY|SENSITIVE_CONTENT_LIST/SENSITIVE_CONTENT") {
			addQualysResult(r, glossary[n.Peek("QID")], n)
		}
		for _, n := range results.All("INFORMATION_GATHERED_LIST/INFORMATION_GATHERED") {
			addQualysResult(r, withLocation(glossary[n.Peek("QID")], site), n)
		}
	}
}

func addQualysResult(r *reader, f vuln.Finding, n *node) {
	f = r.fill(f, n, qualysEntry)
	f.Exploit = n.Peek("Exploitability") != "" || n.First("CORRELATION/EXPLOITABILITY") != nil
	switch kind := cmp.Or(n.Text("TYPE"), n.Name); {
	case n.Bool("IGNORED|IS_IGNORED"):
		f.Status = vuln.Dismissed
	case document.NameMatches(kind, "Practice|Potential") && cmp.Or(f.Status, vuln.Open) == vuln.Open:
		f.Status = vuln.Potential
	case document.NameMatches(kind, "Ig|Info|Service|Information Gathered"): // their levels use a different scale
		f.Severity = vuln.Info
	}
	r.add(f)
}
