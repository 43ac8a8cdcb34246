package scan

import (
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/vuln"
)

// nucleiResult gives the path of each field of a finding in the JSON of the nuclei scanner. In a path, "/" descends,
// "|" separates alternatives, "*" matches any name, and "." is the node itself.
var nucleiResult = layout{
	host:        "ip|host|url",
	port:        "port",
	service:     "scheme|type",
	url:         "matched-at|matched",
	cpes:        "info/classification/cpe",
	checkID:     "template-id",
	title:       "info/name|name",
	severity:    "info/severity|severity",
	ids:         "info/classification/cve-id",
	cwes:        "info/classification/cwe-id",
	score:       "info/classification/cvss-score",
	vector:      "info/classification/cvss-metrics",
	description: "info/description|info/impact",
	solution:    "info/remediation",
	evidence:    "extracted-results",
	references:  "info/reference|template-url",
	tags:        "info/tags",
	lastSeen:    "timestamp",
}

func readNuclei(r *reader, result *node) {
	// fill returns a copy of a finding, completed with the fields that the layout locates in the node.
	f := r.fill(vuln.Finding{}, result, nucleiResult)
	var matched vuln.Finding // a nuclei template may test another port than the one it was given
	// Text returns the text at a path and marks it as read, so that unread values can be reported as not imported. Peek
	// returns the text without marking it.
	fillFromTarget(&matched, result.Peek(nucleiResult.url))
	setIfNonZero(&f.Port, matched.Port)
	if matcher := result.Text("matcher-name|extractor-name"); matcher != "" {
		f.Title += ": " + matcher
	}
	// The template ran but did not match, so the target passed the check.
	if result.Text("matcher-status") == "false" {
		// A request that failed has tested nothing.
		if failure := result.Text("error"); failure != "" {
			r.addHost(f.Host)
			r.keepOpen(vuln.Finding{Host: f.Host}, withCheck(f.Check))
			r.losses.Add("check", "did not answer", f.Check)
			return
		}
		f.Status = vuln.Passed
	}
	r.add(f)
}

// niktoItem locates the fields of a Nikto finding. Its ids may point to prose, because the text there is searched for
// CVE, CNVD and CNNVD IDs.
var niktoItem = layout{
	url:        "namelink",
	path:       "uri|url",
	checkID:    "id",
	title:      "description|msg",
	ids:        "references|description|msg",
	evidence:   "method",
	references: "references|osvdblink",
}

// readNikto reads a Nikto report in XML or JSON. Nikto gives no severities.
func readNikto(r *reader, top *node) {
	for _, site := range top.All(".|*/scandetails|*/niktoscan/scandetails") {
		hostDefaults := r.fill(vuln.Finding{}, site, layout{
			host:      "targetip|ip|targethostname|host",
			port:      "targetport|port",
			component: "targetbanner|banner|server_banner",
			lastSeen:  "starttime",
		})
		r.addSite(hostDefaults)
		for _, item := range site.All("item|vulnerabilities") {
			r.add(r.fill(hostDefaults, item, niktoItem))
		}
	}
}

var zapAlert = layout{
	url:      "uri|instances/uri|instances/instance/uri",
	checkID:  "alertRef|pluginid",
	title:    "alert|name",
	severity: "riskcode",
	// levels maps the numeric severity, which starts at 0 for Info.
	levels:      levelsFromZero,
	ids:         "otherinfo|tags/tag/tag|tags/tag",
	cwes:        "cweid",
	description: "desc|otherinfo",
	solution:    "solution",
	references:  "reference",
}

// readZAP reads an OWASP ZAP report in XML or JSON. Each alert becomes one finding, whose evidence lists all affected
// pages.
func readZAP(r *reader, top *node) {
	if roots := top.All("OWASPZAPReport"); roots != nil {
		for _, root := range roots {
			readZAP(r, root)
		}
		return
	}
	scanDefaults := r.fill(vuln.Finding{}, top, layout{lastSeen: "created|generated"})
	for _, site := range top.All("site") {
		hostDefaults := r.fill(scanDefaults, site, layout{host: "host|name", port: "port"})
		r.addSite(hostDefaults)
		for _, alert := range site.All("alerts/alertitem|alerts") {
			if !alert.Has("pluginid|alert|name") { // in XML, "alerts" is the enclosing element
				continue
			}
			f := r.fill(hostDefaults, alert, zapAlert)
			var evidence []string
			// An instance is one affected request. The report lists instances in the alert itself, in a JSON array, or
			// in XML child elements.
			for _, instance := range alert.All(".|instances|instances/instance") {
				if parts := instance.Texts("method|uri|param|attack|evidence"); parts != nil {
					evidence = append(evidence, strings.Join(parts, " "))
				}
			}
			f.Evidence = strings.Join(evidence, "\n")
			// ZAP's confidence 0 means a false positive.
			if alert.Peek("confidence") == "0" {
				f.Status = vuln.Dismissed
			}
			r.add(f)
			if f.Status != vuln.Dismissed {
				keepZAPPagesOpen(r, f, alert, len(evidence))
			}
		}
	}
}

// keepZAPPagesOpen keeps the earlier findings of an alert open if their page is still affected, or may be. A finding is
// identified by its first page, but the pages of an alert change between scans, and ZAP may list only some of them.
func keepZAPPagesOpen(r *reader, f vuln.Finding, alert *node, listed int) {
	count, err := strconv.Atoi(alert.Peek("count"))
	isCapped := err == nil && count > listed || alert.Peek("systemic") == "true"
	check := f.Check
	pages := f.URLs
	r.keepOpen(f, func(earlier *vuln.Finding) bool {
		isListed := len(earlier.URLs) > 0 && slices.Contains(pages, earlier.URLs[0])
		return earlier.Check == check && (isCapped || isListed)
	})
}

// readZAPAPI reads the response of ZAP's API call core/view/alerts, which has a separate alert for each page.
func readZAPAPI(r *reader, top *node) {
	fields := zapAlert
	fields.host = "url"
	fields.url = "url"
	fields.severity = "risk"
	fields.description = "description|other"
	fields.evidence = "method|param|attack|evidence"
	for _, alert := range top.All("alerts") {
		f := r.fill(vuln.Finding{}, alert, fields)
		if alert.Peek("confidence") == "False Positive" {
			f.Status = vuln.Dismissed
		}
		r.add(f)
	}
}

var wpscanEntry = layout{
	url:        "url",
	fixedIn:    "fixed_in",
	checkID:    "references/wpvulndb|type",
	title:      "title|to_s",
	ids:        "references/cve",
	score:      "cvss/score",
	vector:     "cvss/vector",
	evidence:   "found_by|interesting_entries",
	references: "references/url|references/metasploit",
}

// wpscanLists are the results that WPScan lists by URL or by name, without a title or a severity.
var wpscanLists = []struct {
	path, title string
	severity    vuln.Severity
}{
	{"config_backups/*", "Backup of the configuration can be fetched", vuln.High},
	{"db_exports/*", "Export of the database can be fetched", vuln.High},
	{"password_attack/*", "Password was guessed", vuln.Critical},
	{"users/*", "Name of a user can be found out", vuln.Info},
}

func readWPScan(r *reader, top *node) {
	siteDefaults := r.fill(vuln.Finding{}, top, layout{
		host:     "target_ip|target_url|effective_url",
		lastSeen: "stop_time|start_time",
	})
	r.addSite(siteDefaults)
	// Each of these calls marks the scan as incomplete, but only if the report has that error message.
	r.markFailed(top.Text("scan_aborted|not_fully_configured"))
	r.markFailed(top.Text("vuln_api/error"))
	for _, n := range top.All("interesting_findings") {
		f := r.fill(siteDefaults, n, wpscanEntry)
		f.Severity = vuln.Info
		r.add(f)
	}
	for _, n := range top.All("version|main_theme|main_theme/parents|plugins/*|themes/*|themes/*/parents|timthumbs/*") {
		component := r.fill(siteDefaults, n, layout{
			component: "slug",
			version:   "number|version/number",
			url:       "location",
		})
		if n.Name == "version" {
			component.Component = "WordPress"
		}
		if component.Version == "" { // without a version, WPScan lists the vulnerabilities of all versions
			component.Status = vuln.Potential
		}
		for _, v := range n.All("vulnerabilities|version/vulnerabilities") {
			r.add(r.fill(component, v, wpscanEntry))
		}
	}
	for _, list := range wpscanLists {
		for _, n := range top.All(list.path) {
			// withLocation copies only the host, port, protocol, service and time from siteDefaults.
			r.add(withLocation(vuln.Finding{Title: list.title, Severity: list.severity, Component: n.Name},
				siteDefaults))
		}
	}
}
