package scan

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

// fscanResult is a result of fscan 2, which has the same parts in JSON, CSV and text.
type fscanResult struct {
	time, kind, target, status string
	// detail returns the first of the "|"-separated details that the result has.
	detail func(names string) string
	// deduplicated marks a file of fscan 2.1, which drops a result if another has the same target and status.
	deduplicated bool
}

const fscanKinds = "HOST|PORT|SERVICE|VULN"

func isFscanResult(n *node) bool {
	return document.NameMatches(n.Peek("type"), fscanKinds) && n.Has("details|time")
}

// readFscanResult reads one result in JSON.
func readFscanResult(r *reader, n *node) { r.addFscanResult(parseFscanResult(n)) }

func parseFscanResult(n *node) fscanResult {
	return fscanResult{
		time:   n.Text("time"),
		kind:   n.Text("type"),
		target: n.Text("target"),
		status: n.Text("status"),
		detail: n.First("details").Text,
	}
}

// readFscanSummary reads the JSON of fscan 2.1, which is one object with a list for each kind of result.
func readFscanSummary(r *reader, top *node) {
	for _, n := range top.All("hosts|ports|services|vulns") {
		result := parseFscanResult(n)
		result.deduplicated = true
		r.addFscanResult(result)
	}
	stated := top.Text("summary/total_vulns")
	if stated != fmt.Sprint(len(top.All("vulns"))) {
		r.addUnreadable("entry", "is not in the form of the others", "total_vulns: "+stated)
	}
}

// readFscanRow reads a row of the CSV of fscan 2.0, whose last cell is JSON.
func readFscanRow(r *reader, row *node) {
	var details map[string]any
	isResult := document.NameMatches(row.Peek("Type"), fscanKinds) &&
		json.Unmarshal([]byte(cmp.Or(row.Text("Details"), "{}")), &details) == nil
	if !isResult {
		if len(r.Hosts) == 0 {
			r.err = ErrUnknown // many tables have these headings
		}
		r.addUnreadable("row", "cannot be read", "")
		return
	}
	r.addFscanResult(fscanResult{
		time:   row.Text("Time"),
		kind:   row.Text("Type"),
		target: row.Text("Target"),
		status: row.Text("Status"),
		detail: detailsFrom(details),
	})
}

func detailsFrom(details map[string]any) func(string) string {
	return func(names string) string {
		for name := range strings.SplitSeq(names, "|") {
			if value, ok := details[name]; ok && value != nil && value != "" {
				return fmt.Sprint(value)
			}
		}
		return ""
	}
}

func (r *reader) addFscanResult(result fscanResult) {
	f, ok := findingAt(result.target)
	if !ok {
		r.addBadHost(vuln.Host{Name: result.target}, result.kind)
		return
	}
	if page, ok := findingAt(result.detail("url|Url")); ok && f.URLs == nil {
		f.URLs = page.URLs
		f.Port = cmp.Or(f.Port, page.Port)
	}
	port, _ := parsePort(result.detail("port"))
	f.Port = cmp.Or(f.Port, port)
	f.Seen, _ = document.ParseTimeIn(result.time, chinatime.Zone())
	switch kind := strings.ToUpper(result.kind); {
	case kind == "VULN":
		r.addFscanVulnerability(f, result)
		if result.deduplicated && (f.URLs != nil || result.status == fscanVulnerable) {
			r.markFscanCapped(f)
		}
	case !document.NameMatches(kind, fscanKinds):
		r.addUnreadable("entry", "is not in the form of the others", result.kind)
	case kind == "HOST" || f.Port == 0:
		r.addHost(f.Host)
	default:
		f.Service = result.detail("service")
		f.Component = result.detail("product")
		f.Version = result.detail("version")
		r.recordService(f, f.Service)
		r.addPort(f, "open")
	}
}

// fscanVulnerable is the status of every web finding. In the text and CSV of fscan 2.1, nothing else describes one.
const fscanVulnerable = "vulnerable"

func (r *reader) addFscanVulnerability(f vuln.Finding, result fscanResult) {
	if proof := result.detail("vulnerability_type|poc"); proof != "" {
		r.add(withProof(f, proof))
		return
	}
	kind := result.detail("type")
	service := result.detail("service|plugin")
	r.recordService(f, service)
	prose := result.detail("vulnerability")
	hasAccount := result.detail("username|community") != ""
	if prose != "" || kind == "vulnerability" || kind == "" && !hasAccount {
		r.addFscanProse(f, cmp.Or(prose, result.status))
		return
	}
	description := kind + " " + result.status
	named, isNamed := withNamedExploit(f, description)
	switch {
	case isNamed:
		r.add(named)
	case noPasswordWords.MatchString(description):
		r.addFscanLogin(f, service, true /* withoutPassword */)
	case weakPasswordWords.MatchString(description) || hasAccount:
		r.addFscanLogin(f, service, false /* withoutPassword */)
	default:
		r.add(withProof(f, strings.TrimSpace(service+" "+kind)))
	}
}

// fscanDefaultServices are the services whose logins fscan tries on a port.
var fscanDefaultServices = map[uint16]string{
	21: "ftp", 22: "ssh", 23: "telnet", 445: "smb", 873: "rsync", 1433: "mssql", 1521: "oracle", 2181: "zookeeper",
	3306: "mysql", 3389: "rdp", 5432: "postgresql", 5900: "vnc", 6379: "redis", 9200: "elasticsearch",
	11211: "memcached", 27017: "mongodb",
}

// recordService remembers the service on a port, because the findings of fscan 2.1 often do not name it.
func (r *reader) recordService(location vuln.Finding, name string) {
	service := loginServiceIn(name)
	if service == "" {
		return
	}
	if r.services == nil {
		r.services = map[hostPort]string{}
	}
	r.services[hostPort{location.Host.String(), location.Port}] = service
}

// addFscanLogin adds a successful login. service is "" if the result does not name it.
func (r *reader) addFscanLogin(f vuln.Finding, service string, withoutPassword bool) {
	service = cmp.Or(service, r.services[hostPort{f.Host.String(), f.Port}])
	if service == "" {
		// The name is a guess, so an earlier report may have the same login under another.
		r.keepOpen(f, anyFinding)
		service = cmp.Or(fscanDefaultServices[f.Port], "unidentified service")
	}
	r.add(withLogin(f, service, withoutPassword))
}

// addFscanUnnamed adds a finding that does not say what was found, and so may be any earlier finding of its service.
func (r *reader) addFscanUnnamed(f vuln.Finding) {
	f.Check = "unnamed"
	f.Title = "Vulnerability that fscan did not name; scan again with -f json"
	f.TitleZH = "fscan 未注明名称的漏洞，请加 -f json 重新扫描"
	f.Severity = vuln.High
	r.add(f)
	r.keepOpen(f, anyFinding)
	r.losses.Add("finding", "has no name, so the earlier findings of its service stay open; run fscan with -f json",
		f.Host.String())
}

// markFscanCapped records that fscan 2.1 may have dropped further findings at the target of f.
func (r *reader) markFscanCapped(f vuln.Finding) {
	r.keepOpen(f, anyFinding)
	r.losses.Add("finding", "is the only one that fscan 2.1 lists for its target, so the earlier ones stay open",
		f.Host.String())
}

// fscanListStart matches the JSON of fscan 1, which writes a comma after each object and no brackets around them.
var fscanListStart = lazyregexp.New(`^\s*\{\s*"type":\s*"[^"]*",\s*"text":`)

// closeFscanList turns the JSON of fscan 1 into a list, and returns any other text unchanged.
func closeFscanList(text []byte) []byte {
	if !fscanListStart.Match(text) {
		return text
	}
	items, ok := bytes.CutSuffix(bytes.TrimSpace(text), []byte(","))
	if !ok {
		return text
	}
	return slices.Concat([]byte("["), items, []byte("]"))
}

// fscanMessageLine restores the line that fscan 1 has split at its first word to write it as JSON.
func fscanMessageLine(kind, text string) string {
	if kind == "msg" {
		return text
	}
	if fscanInformation.MatchString(kind) {
		return "[*] " + kind + " " + text
	}
	return "[+] " + kind + " " + text
}

func isFscanMessage(n *node) bool {
	return fscanSignature.MatchString(fscanMessageLine(n.Peek("type"), n.Peek("text")))
}

func readFscanMessage(r *reader, n *node) {
	text := fscanText{reader: r}
	for line := range strings.Lines(fscanMessageLine(n.Text("type"), n.Text("text"))) {
		text.readLine(strings.TrimSpace(line))
	}
	text.finish()
}
