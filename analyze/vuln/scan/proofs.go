package scan

import (
	"cmp"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// xrayResult locates the fields of a result of xray. Its snapshot of requests and responses is not read.
var xrayResult = layout{
	url:        "target/url",
	component:  "detail/extra/param/key|detail/param/key",
	checkID:    "plugin",
	references: "detail/extra/links|detail/links",
	lastSeen:   "create_time",
}

// xraySeverities rates the families of xray's plugins, because xray gives no severity. The others are rated high.
var xraySeverities = map[string]vuln.Severity{
	"baseline": vuln.Low, "dirscan": vuln.Low,
	"xss": vuln.Medium, "redirect": vuln.Medium, "crlf-injection": vuln.Medium, "jsonp": vuln.Medium,
}

func readXray(r *reader, n *node) {
	f := r.fill(vuln.Finding{}, n, xrayResult)
	if f.URLs == nil {
		f = r.fill(f, n, layout{url: "detail/addr"})
	}
	family, _, _ := strings.Cut(f.Check, "/")
	f.Severity = xraySeverities[strings.ReplaceAll(family, "_", "-")]
	name := f.Check
	if class := n.Text("vuln_class"); class != "" {
		name += "/" + class
	}
	r.add(withProof(f, name))
}

// readXrayMessage reads what xray sends to a webhook. Its other messages are statistics and subdomains.
func readXrayMessage(r *reader, n *node) {
	if strings.HasSuffix(n.Text("type"), "_vuln") {
		readXray(r, n.First("data"))
	}
}

var afrogResult = layout{
	host:        "target",
	url:         "fulltarget",
	checkID:     "pocinfo/id",
	title:       "pocinfo/infoname",
	severity:    "pocinfo/infoseg",
	description: "pocinfo/infodescription",
	references:  "pocinfo/inforeference",
}

func readAfrog(r *reader, n *node) {
	f := r.fill(vuln.Finding{}, n, afrogResult)
	if target, ok := findingAt(n.Peek("target")); ok && f.URLs == nil {
		f.URLs = target.URLs
	}
	// The check may have tested another port than the one it was given.
	if tested, ok := findingAt(n.Peek("fulltarget")); ok {
		f.Port = cmp.Or(tested.Port, f.Port)
	}
	if n.Text("isvul") == "false" {
		f.Status = vuln.Passed
	}
	r.add(f)
}

// gobyEntry locates the fields of a vulnerability of Goby. Its keymemo is not read, because it holds passwords.
var gobyEntry = layout{
	host:     "hostinfo",
	url:      "vulurl",
	checkID:  "filename",
	title:    "name",
	severity: "level",
	levels:   []vuln.Severity{vuln.Low, vuln.Medium, vuln.High, vuln.Critical},
	exploit:  "hasexp",
}

// readGobyAnswer reads the answer of Goby's API call vulnerabilitySearch, which groups the entries.
func readGobyAnswer(r *reader, top *node) {
	r.checkFinished(top.Text("statusCode"), "200")
	for _, group := range top.All("data/lists") {
		entries := group.All("lists")
		if entries == nil {
			r.addUnreadable("entry", "is not in the form of the others", group.Peek("name"))
		}
		for _, entry := range entries {
			readGobyEntry(r, entry)
		}
	}
}

func readGobyEntry(r *reader, n *node) {
	f := r.fill(vuln.Finding{}, n, gobyEntry)
	// The name of the file is the title with underscores for its spaces and dashes.
	name := strings.TrimSuffix(f.Check, ".json")
	f.Title = cmp.Or(f.Title, strings.ReplaceAll(name, "_", " "))
	f.IDs = parsePublicIDs(f.Title + " " + strings.ReplaceAll(name, "_", "-"))
	// After a guessed password, the URL holds it.
	for i, url := range f.URLs {
		f.URLs[i] = urlUserInfo.ReplaceAllString(url, "$1")
	}
	r.add(f)
}

var urlUserInfo = lazyregexp.New(`^(\w+://)?[^/]*@`)
