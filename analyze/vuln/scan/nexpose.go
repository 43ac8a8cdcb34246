package scan

import (
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
)

// nexposeLevels maps Nexpose's severities, 0 to 10, to ours.
var nexposeLevels = []vuln.Severity{
	vuln.Info, vuln.Low, vuln.Low, vuln.Low, vuln.Medium,
	vuln.Medium, vuln.Medium, vuln.High, vuln.High, vuln.Critical, vuln.Critical,
}

// nexposeDefinition locates the fields in the definition of a vulnerability. A layout gives, for each field of a
// finding, the path of the element or column that holds it. In a path, "/" descends, "*" matches any element and "|"
// separates alternatives. The field checkID is the ID of the scanner's test, whereas ids holds public IDs such as CVEs.
var nexposeDefinition = layout{
	checkID:     "id",
	title:       "title",
	severity:    "severity",
	levels:      nexposeLevels,
	ids:         "references/reference",
	score:       "cvssScore",
	vector:      "cvssVector",
	description: "description",
	solution:    "solution",
	references:  "references/reference|exploits/exploit/link",
	tags:        "tags/tag",
}

// nexposeTimeFormats holds the formats of Nexpose's timestamps. The times are in UTC, as Rapid7's own client library
// reads them.
var nexposeTimeFormats = []string{"20060102T150405"}

// nexposeTest gives the paths of the fields in a test's result. The path "." is the element itself.
var nexposeTest = layout{
	checkID:     "id",
	status:      "status",
	component:   "key",
	evidence:    ".",
	firstSeen:   "vulnerable-since",
	timeFormats: nexposeTimeFormats,
	utc:         true,
}

// nexposeXML reads the full XML export. Findings are built up in layers: r.fill copies a finding and adds the fields of
// an element, first for the scan, then for the host, the port and the test.
func nexposeXML(r *reader, top *node) {
	definitionNodes := top.All("*/VulnerabilityDefinitions/vulnerability")
	definitionsByID := r.definitions(definitionNodes, nexposeDefinition)
	exploitable := map[string]bool{}
	for _, n := range definitionNodes {
		// Peek returns the text at a path without marking it as read. Parts of the report that are never read are
		// listed as not imported.
		exploitable[strings.ToLower(n.Peek("id"))] = n.First("exploits/exploit") != nil
	}
	addTests := func(location vuln.Finding, tests []*node) {
		for _, test := range tests {
			id := strings.ToLower(test.Peek("id"))
			// A test with an unrecognised status yields no finding. A skipped or superseded test goes to r.losses, the
			// list of entries that were left out. Any other such test may have been a finding, and counts as
			// unreadable.
			if _, ok := parseStatus(test.Peek("status")); !ok {
				if status := test.Peek("status"); strings.HasPrefix(status, "skipped") ||
					document.NameMatches(status, "superseded|overridden-vulnerable-version") {
					r.losses.Add("test", "has no result: "+status, id)
				} else {
					r.addUnreadable("test", "failed, or has an unknown result", id+" "+status)
				}
				continue
			}
			// Start from the vulnerability's definition, and add the host and port and then the test's own fields.
			f := r.fill(withLocation(definitionsByID[id], location), test, nexposeTest)
			f.Exploit = exploitable[id]
			r.add(f)
		}
	}
	for _, state := range top.Texts("*/scans/scan/status") {
		// A scan in any other state marks the report as failed.
		r.checkFinished(state, "finished")
	}
	scanFields := r.fill(vuln.Finding{}, top, layout{
		lastSeen:    "*/scans/scan/endTime",
		timeFormats: nexposeTimeFormats,
		utc:         true,
	})
	for _, n := range top.All("*/nodes/node") {
		host := r.fill(scanFields, n, layout{host: "address|names/name", mac: "hardware-address"})
		host.Host.OS = strings.Join(n.First("fingerprints/os").Texts("product|version"), " ")
		r.addHost(host.Host)
		addTests(host, n.All("tests/test"))
		for _, endpoint := range n.All("endpoints/endpoint") {
			port := r.fill(host, endpoint, layout{port: "port", protocol: "protocol", service: "services/service/name"})
			// Record the port itself, with the product and version of its service. addPort imports only open ports.
			r.addPort(r.fill(port, endpoint.First("services/service/fingerprints/fingerprint"),
				layout{component: "product", version: "version"}),
				endpoint.Text("status"))
			addTests(port, endpoint.All("services/service/tests/test"))
		}
	}
}

// nexposeRow gives the column names of the CSV export.
var nexposeRow = layout{
	host:        "Asset IP Address|Asset Names",
	os:          "Asset OS Name",
	port:        "Service Port",
	protocol:    "Service Protocol",
	service:     "Service Name",
	checkID:     "Vulnerability ID",
	title:       "Vulnerability Title",
	severity:    "Vulnerability Severity Level",
	levels:      nexposeLevels,
	ids:         "Vulnerability CVE IDs",
	score:       "Vulnerability CVSSv3 Score|Vulnerability CVSS Score",
	vector:      "Vulnerability CVSSv3 Vector|Vulnerability CVSS Vector",
	description: "Vulnerability Description",
	solution:    "Vulnerability Solution",
	evidence:    "Vulnerability Proof",
	lastSeen:    "Vulnerability Test Date",
}

func nexposeCSV(r *reader, row *node) {
	addNexposeResult(r, r.fill(vuln.Finding{}, row, nexposeRow), row.Text("Vulnerability Test Result Code"))
}

// nexposeSimple reads the short export, which has neither titles nor ratings.
func nexposeSimple(r *reader, top *node) {
	addTests := func(location vuln.Finding, parent *node) {
		for _, n := range parent.All("vulnerabilities/vulnerability") {
			addNexposeResult(r, r.fill(location, n, layout{checkID: "id", ids: "id"}), n.Text("resultCode"))
		}
	}
	scanFields := r.fill(vuln.Finding{}, top, layout{
		lastSeen:    "*/generated",
		timeFormats: nexposeTimeFormats,
		utc:         true,
	})
	for _, device := range top.All("*/devices/device") {
		host := r.fill(scanFields, device, layout{host: "address", os: "fingerprint/description"})
		r.addHost(host.Host)
		addTests(host, device)
		for _, service := range device.All("services/service") {
			port := r.fill(host, service, layout{port: "port", protocol: "protocol", service: "name"})
			r.addPort(r.fill(port, service, layout{component: "fingerprint/product", version: "fingerprint/version"}),
				"open")
			addTests(port, service)
		}
	}
}

// addNexposeResult adds a finding according to its two-letter result code. A finding with an unknown code stays open.
func addNexposeResult(r *reader, f vuln.Finding, code string) {
	switch strings.ToLower(code) {
	// The host is vulnerable, so the finding stays open.
	case "", "ve", "vv":
	// The host is potentially vulnerable.
	case "vp":
		f.Status = vuln.Potential
	// The host is not vulnerable.
	case "nv", "np":
		f.Status = vuln.Passed
	// An exception was granted for the vulnerability.
	case "ee", "ev", "ep":
		f.Status = vuln.Dismissed
	// The test failed, or its result is unknown.
	case "er", "uk":
		r.addUnreadable("test", "failed, or has an unknown result", f.Check+" "+code)
		return
	// The test was skipped or superseded.
	case "ds", "nt", "ov", "sd", "sv":
		r.losses.Add("test", "has no result: "+code, f.Check)
		return
	default:
		r.losses.Add("result code", "not understood", code)
	}
	r.add(f)
}
