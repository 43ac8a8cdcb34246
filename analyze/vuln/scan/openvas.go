package scan

import (
	"fmt"
	"strconv"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// openvasXMLLayout gives the path of each field of a finding in a result element. "/" descends, and "|" separates
// alternatives. "threat" is read twice, because it holds either a severity or a status such as "False Positive".
var openvasXMLLayout = layout{
	host:       "host|host/hostname",
	port:       "port",
	cpes:       "detection/result/details/detail/value",
	checkID:    "nvt/oid",
	title:      "nvt/name|name",
	severity:   "threat",
	status:     "threat",
	ids:        "nvt/cve|nvt/refs/ref/id",
	score:      "severity|nvt/cvss_base",
	vector:     "nvt/severities/severity/value|nvt/tags",
	solution:   "nvt/solution",
	evidence:   "description",
	references: "nvt/refs/ref/id|nvt/xref",
	tags:       "nvt/family",
	lastSeen:   "creation_time",
}

// openvasXML reads an XML export of OpenVAS. In the paths, "*" matches any child element.
//
// Text returns the first text at a path and marks it as read. Texts that stay unread are later reported as not
// imported. Peek is like Text but marks nothing, and Prose reads all text at and below a path.
func openvasXML(r *reader, top *node) {
	reports := top.All("*|*/report|*/report/report")
	for _, report := range reports {
		// A scan that ran to its end has the status "Done".
		r.checkFinished(report.Text("scan_run_status"), "Done")
		if m := openvasLevels.FindStringSubmatch(report.Peek("filters/term")); m != nil {
			r.coverage.omits = openvasOmissions(m[1])
		}
		results := report.All("results/result|result")
		// markFailed records that the scan is incomplete, so that the absence of a finding proves nothing.
		if all, err := strconv.Atoi(report.Peek("result_count/filtered")); err == nil && all > len(results) {
			r.markFailed(fmt.Sprintf("the report holds %d of %d results; export it with rows=-1", len(results), all))
		}
		for _, result := range results {
			f := r.fill(vuln.Finding{}, result, openvasXMLLayout)
			var about []string
			// nvt/tags is a list of key=value pairs. Apart from the solution and the CVSS vector, the pairs that have a
			// value make up the description.
			for tag := range strings.SplitSeq(result.Text("nvt/tags"), "|") {
				switch key, value, _ := strings.Cut(tag, "="); {
				case key == "summary":
					about = append(about, value)
				case key == "solution" && f.Solution == "":
					f.Solution = value
				case key != "cvss_base_vector" && !strings.HasSuffix(tag, "="):
					about = append(about, strings.Replace(tag, "=", ": ", 1))
				}
			}
			f.Description = strings.Join(about, "\n")
			r.add(markIfLowQuality(onWebsite(f, domainName(f.Host.Name)), result.Text("qod/value")))
		}
		for _, h := range report.All("host") {
			host := r.fill(vuln.Finding{}, h, layout{host: "ip"}).Host
			r.addHost(host)
			for _, detail := range h.All("detail") {
				if detail.Peek("name") == "hostname" {
					r.coverHost(host, domainName(detail.Peek("value")))
				}
			}
		}
		// markFailed does nothing if the report lists no errors.
		r.markFailed(report.Prose("errors/error/description"))
	}
}

// openvasLevels captures the initials of the severities to which the filter of an export limits it.
var openvasLevels = lazyregexp.New(`\blevels=([a-z]+)`)

// openvasOmissions returns a test for the findings whose severity an export leaves out.
func openvasOmissions(levels string) func(*vuln.Finding) bool {
	initials := map[vuln.Severity]string{vuln.Critical: "c", vuln.High: "h", vuln.Medium: "m", vuln.Low: "l"}
	return func(f *vuln.Finding) bool { return !strings.Contains(levels, initials[f.Severity]) }
}

// openvasCSVLayout gives the column of each field of a finding in a CSV export.
var openvasCSVLayout = layout{
	host:        "IP|Hostname",
	port:        "Port",
	protocol:    "Port Protocol",
	cpes:        "Product Detection Result",
	checkID:     "NVT OID",
	title:       "NVT Name",
	severity:    "Severity",
	status:      "Severity",
	ids:         "CVEs",
	score:       "CVSS",
	description: "Summary|Vulnerability Insight|Impact|Affected Software OS",
	solution:    "Solution",
	evidence:    "Specific Result|Vulnerability Detection Method|Product Detection Result",
	references:  "CERTs|Other References",
	tags:        "Solution Type",
	lastSeen:    "Timestamp",
}

func openvasCSV(r *reader, row *node) {
	f := r.fill(vuln.Finding{}, row, openvasCSVLayout)
	r.add(markIfLowQuality(onWebsite(f, domainName(f.Host.Name)), row.Text("QoD")))
}

// markIfLowQuality marks a finding as potential if its quality of detection (QoD) is below 70, the threshold at which
// OpenVAS shows it by default.
func markIfLowQuality(f vuln.Finding, quality string) vuln.Finding {
	if q, err := strconv.Atoi(quality); err == nil && q < 70 && f.Status == "" {
		f.Status = vuln.Potential
	}
	return f
}
