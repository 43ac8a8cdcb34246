package scan

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

// layout says where one scanner's report keeps each field of a finding. Each string is a path in the report's tree of
// nodes. In a path, "/" descends, "|" separates alternatives, "*" is any child, and "." is the node itself. A field
// with a single value takes the first alternative that parses. A list or a descriptive text collects all alternatives.
//
// Reading a text from a node marks it as read. The texts that stay unread are later reported as data that was not
// imported.
type layout struct {
	host, mac, os, port, protocol, service            string
	url, path, component, version, fixedIn, cpes      string
	checkID, title, severity, status                  string
	ids, cwes, score, vector, exploit                 string
	description, solution, evidence, references, tags string
	firstSeen, lastSeen                               string

	levels      []vuln.Severity // by number, from 0: the severity that the scanner means by that number
	timeFormats []string        // the scanner's own time formats, in the syntax of package time
	// utc means that times without a zone are in UTC. Otherwise they are in the scanner's local time, which is assumed
	// to be China's.
	utc bool
}

// fill returns a copy of f with the fields from n added. It returns an empty finding if the memory budget is used up.
func (r *reader) fill(f vuln.Finding, n *node, l layout) vuln.Finding {
	// The lists of f are copied below, so charge their size to the memory budget.
	const stringHeaderBytes = 16
	copiedStrings := len(f.IDs) + len(f.CWEs) + len(f.CPEs) + len(f.References) + len(f.Tags)
	if !r.chargeBudget(stringHeaderBytes * copiedStrings) {
		return vuln.Finding{}
	}
	l.fillLocation(&f, n)
	setIfNonZero(&f.Check, n.Text(l.checkID))
	setIfNonZero(&f.Title, n.Text(l.title))
	setIfNonZero(&f.FixedIn, n.Text(l.fixedIn))
	setParsed(&f.Severity, n, l.severity, l.parseSeverity)
	setParsed(&f.Status, n, l.status, parseStatus)
	setParsed(&f.Score, n, l.score, parseScore)
	setParsed(&f.Vector, n, l.vector, parseVector)
	setParsed(&f.FirstSeen, n, l.firstSeen, l.parseTime)
	setParsed(&f.Seen, n, l.lastSeen, l.parseTime)
	f.Exploit = n.Bool(l.exploit) || f.Exploit
	// Prose reads all text at and below a path, one piece per line.
	setIfNonZero(&f.Description, n.Prose(l.description))
	setIfNonZero(&f.Solution, n.Prose(l.solution))
	setIfNonZero(&f.Evidence, n.Prose(l.evidence))
	f.IDs = slices.Concat(f.IDs, extract(n, l.ids, parsePublicIDs))
	f.CWEs = slices.Concat(f.CWEs, extract(n, l.cwes, parseCWEs))
	f.CPEs = slices.Concat(f.CPEs,
		extract(n, l.cpes, func(s string) []string { return cpePattern.FindAllString(s, -1) }))
	f.References = slices.Concat(f.References, extract(n, l.references, parseReferences))
	f.Tags = slices.Concat(f.Tags, n.Texts(l.tags))
	return f
}

func (l *layout) fillLocation(f *vuln.Finding, n *node) {
	for _, host := range n.All(l.host) {
		// Take calls the function on the node's text, and marks the text as read if the function returns true.
		// fillFromText stores the text in f as the host's address or name.
		document.Take(host, ".", func(s string) (string, bool) { return s, fillFromText(f, s) })
	}
	if urls := n.Texts(l.url); len(urls) > 0 {
		// The first URL supplies the address, name and port, if f lacks them.
		fillFromTarget(f, urls[0])
		f.URLs = urls
	}
	setParsed(&f.Port, n, l.port, func(s string) (uint16, bool) {
		m := portPattern.FindStringSubmatch(s)
		if m == nil {
			// A port such as "general/tcp" means the host as a whole.
			return 0, strings.HasPrefix(s, "general/")
		}
		port, protocol := m[1], m[2]
		setIfNonZero(&f.Protocol, protocol)
		return parsePort(port)
	})
	setIfNonZero(&f.Protocol, n.Text(l.protocol))
	setIfNonZero(&f.Service, n.Text(l.service))
	setIfNonZero(&f.Host.MAC, n.Text(l.mac))
	setIfNonZero(&f.Host.OS, n.Text(l.os))
	setIfNonZero(&f.Path, n.Text(l.path))
	setIfNonZero(&f.Component, n.Text(l.component))
	setIfNonZero(&f.Version, n.Text(l.version))
}

// setIfNonZero overwrites a field unless value is zero.
func setIfNonZero[T comparable](field *T, value T) { *field = cmp.Or(value, *field) }

// setParsed overwrites a field with the first text at paths that parse accepts, unless its value is zero.
func setParsed[T comparable](field *T, n *node, paths string, parse func(string) (T, bool)) {
	value, _ := document.Take(n, paths, parse)
	setIfNonZero(field, value)
}

// extract collects the results of find on the texts at a path. A text without results is not marked as read.
func extract(n *node, paths string, find func(string) []string) []string {
	var all []string
	for _, c := range n.All(paths) {
		document.Take(c, ".", func(s string) (string, bool) {
			found := find(s)
			all = append(all, found...)
			return s, len(found) > 0
		})
	}
	return all
}

// definitions reads the part of a report that describes each of the scanner's checks once, for results to refer to. The
// map's key is the check's ID in lower case.
func (r *reader) definitions(nodes []*node, l layout) map[string]vuln.Finding {
	byCheckID := map[string]vuln.Finding{}
	for _, n := range nodes {
		if f := r.fill(vuln.Finding{}, n, l); r.chargeBudget(findingSize(f)) {
			byCheckID[strings.ToLower(f.Check)] = f
		}
	}
	return byCheckID
}

// withLocation returns f with the host, port, service and time of another finding.
func withLocation(f, other vuln.Finding) vuln.Finding {
	f.Host = other.Host
	f.Port = other.Port
	f.Protocol = other.Protocol
	f.Service = other.Service
	f.Seen = other.Seen
	return f
}

// nameByKey renames each node to its text at the path key. With the key "name", <tag name="os">…</tag> becomes
// <os>…</os>. Paths and the report of unread texts can then refer to the node by that name.
func nameByKey(nodes []*node, key string) {
	for _, n := range nodes {
		setIfNonZero(&n.Name, n.Text(key))
	}
}

var (
	// portPattern matches "443", "443/tcp" or "https (443/tcp)", and captures the port and the protocol.
	portPattern = lazyregexp.New(`(?:^|\()(\d+)(?:/(\w+))?\)?(?:$| )`)
	idPattern   = lazyregexp.New(`(?i)\b(CVE-\d{4}|CNVD(-C)?-\d{4}|CNNVD-\d{6})-\d{3,}`)
	bareCVE     = lazyregexp.New(`^\d{4}-\d{4,}$`)
	// cwePattern captures the number in "CWE-79" as group 1, or a whole text such as "79, 89" as group 2.
	cwePattern    = lazyregexp.New(`(?i)CWE[-: #]+([1-9]\d*)|^([1-9][\d, ]*)$`)
	cpePattern    = lazyregexp.New(`(?:[px]-)?cpe:(?:/|2\.3:)[^\s,]+`)
	vectorPattern = lazyregexp.New(`(CVSS:\d\.\d/)?AV:\w(/\w+:\w+)+`)
	linkPattern   = lazyregexp.New(`https?://[^\s<>"']+`)
)

func parsePort(s string) (uint16, bool) {
	n, err := strconv.ParseUint(s, 10, 16)
	if err != nil {
		return 0, false
	}
	return uint16(n), true
}

// parsePublicIDs returns the CVE, CNVD and CNNVD IDs in s. A text such as "2021-44228" is taken for a CVE ID.
func parsePublicIDs(s string) []string {
	if bareCVE.MatchString(s) {
		return []string{"CVE-" + s}
	}
	return idPattern.FindAllString(strings.ToUpper(s), -1)
}

// parseCWEs returns the CWE IDs in a text, which either has them with their prefix or is a list of bare numbers.
func parseCWEs(text string) []string {
	var all []string
	for _, m := range cwePattern.FindAllStringSubmatch(text, -1) {
		// One of the two groups is empty.
		for number := range strings.FieldsSeq(strings.ReplaceAll(m[1]+m[2], ",", " ")) {
			all = append(all, "CWE-"+number)
		}
	}
	return all
}

// parseReferences returns the links in a piece of HTML, or else the lines of a text.
func parseReferences(s string) []string {
	if strings.HasPrefix(s, "<") {
		return linkPattern.FindAllString(s, -1)
	}
	var all []string
	for line := range strings.Lines(s) {
		line = strings.TrimPrefix(strings.TrimSpace(line), "- ")
		if line != "" {
			all = append(all, line)
		}
	}
	return all
}

func parseScore(s string) (float64, bool) {
	number, _, _ := strings.Cut(s, " ")
	score, err := strconv.ParseFloat(number, 64)
	return score, err == nil && score >= 0 && score <= 10
}

func parseVector(s string) (string, bool) {
	vector := vectorPattern.FindString(s)
	return vector, vector != ""
}

// severityWords lists the words that scanners use for each severity, separated by "|".
var severityWords = [...]string{
	vuln.Unrated:  "unknown",
	vuln.Info:     "info|information|informational|none|log|debug|ok|best practice|信息|提示",
	vuln.Low:      "low|低|低危|低风险|低级",
	vuln.Medium:   "medium|moderate|中|中危|中风险|中级|中等",
	vuln.High:     "high|important|高|高危|高风险|高级",
	vuln.Critical: "critical|严重|危急|超危|紧急|极高|极危",
}

// levelsFromZero is the value of layout.levels for scanners that number severities from 0 (Info) to 4 (Critical).
var levelsFromZero = []vuln.Severity{vuln.Info, vuln.Low, vuln.Medium, vuln.High, vuln.Critical}

func (l *layout) parseSeverity(s string) (vuln.Severity, bool) {
	if n, err := strconv.Atoi(s); err == nil && n >= 0 && n < len(l.levels) {
		return l.levels[n], true
	}
	i := slices.IndexFunc(severityWords[:], func(words string) bool { return document.NameMatches(s, words) })
	return vuln.Severity(i), i >= 0
}

var statusWords = map[vuln.Status]string{
	vuln.Open:      "open|new|active|reopened|resurfaced|present|revived|fail|failed|vulnerable|vulnerable-exploited|vulnerable-version",
	vuln.Potential: "potential|vulnerable-potential|likely vulnerable|warning",
	vuln.Fixed:     "fixed|fixed confirmed|mitigated",
	vuln.Passed:    "ok|pass|passed|not-vulnerable",
	vuln.Dismissed: "false positive|accepted risk|ignored|exception|exception-vulnerable-exploited|exception-vulnerable-version|exception-vulnerable-potential",
}

// parseStatus reads a word, or the last of a list such as "Present, FalsePositive".
func parseStatus(s string) (vuln.Status, bool) {
	for status, words := range statusWords {
		if document.NameMatches(s[strings.LastIndexByte(s, ',')+1:], words) {
			return status, true
		}
	}
	return "", false
}

func (l *layout) parseTime(s string) (time.Time, bool) {
	// Nexpose appends milliseconds without a separator, which package time cannot parse, so insert a dot.
	if len(s) == len("20060102T150405000") && s[8] == 'T' {
		s = s[:15] + "." + s[15:]
	}
	zone := chinatime.Zone()
	if l.utc {
		zone = time.UTC
	}
	for _, format := range l.timeFormats {
		if t, err := time.ParseInLocation(format, s, zone); err == nil {
			return t.UTC(), true
		}
	}
	return document.ParseTimeIn(s, zone)
}
