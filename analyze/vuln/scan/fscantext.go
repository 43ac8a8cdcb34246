package scan

import (
	"cmp"
	"encoding/csv"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// fscanEndpoint matches a host and port. A user name may follow directly, after another colon.
const fscanEndpoint = `(?:\[[\da-fA-F:]+\]|[\w-]+(?:\.[\w-]+)+):\d{1,5}`

var (
	// fscanSignature matches a line that only fscan writes.
	fscanSignature = lazyregexp.New(`(?i)fscan version|^start (info|vul)scan$|^` + fscanEndpoint + ` open$|` +
		`^\(icmp\) Target |^# =+ (存活主机|开放端口|服务信息|漏洞信息|Alive Hosts|Open Ports|Vulnerabilities) =+$|` +
		`^# (Hosts|Ports|Services|Vulns),*$|\] \[(` + fscanKinds + `)\] (目标|Target):|` +
		`\] (端口开放|网站标题|发现漏洞|目标:|WebTitle|PocScan|InfoScan|NetBios|MS17-010)[: ]+(https?://|\d+\.)|` +
		`^\[\+\] (\S+ poc-yaml-|[\d.]+\s+(MS17-010|CVE-))|` +
		`\[(\+|SUCCESS)\] (postgres|` + strings.Join(loginServices, "|") + `)[:/ ]+` + fscanEndpoint)

	// fscanPrefix matches the time and the mark of a line. The mark says whether the line is a success.
	fscanPrefix = lazyregexp.New(`^(?:\[\d[\d:. hmsµn-]*\] *)?(?:\[([-+*!✓]|SUCCESS|INFO|ERROR|DEBUG)\] *)?`)
	// fscanRecord matches a result in the file of fscan 2.0, and captures its time, kind, target, status and details.
	fscanRecord = lazyregexp.New(`^\[([\d :-]+)\] \[(` + fscanKinds +
		`)\] (?:目标|Target): ?(\S+) (?:状态|Status): ?(.*?) (?:详情|Details): ?(.*)`)
	fscanDetail  = lazyregexp.New(`(?:^|, )(\w+)=([^,]*)`)
	fscanSection = lazyregexp.New(`^# (?:=+ (.+) =+|(Hosts|Ports|Services|Vulns),*)$`)

	fscanOpenPort = lazyregexp.New(`^(?:(` + fscanEndpoint + `) open|端口开放 (` + fscanEndpoint + `))`)
	fscanAlive    = lazyregexp.New(`^(?:\(icmp\) Target|目标) '?([^\s']+)'? +(?:is alive|存活)`)
	// fscanInformation matches the lines that describe a host, even those that are marked as a success.
	fscanInformation = lazyregexp.New(`^(?i:WebTitle|InfoScan|NetInfo|NetBios|OsInfo|LiveTop|` +
		`alive ports|Icmp alive)|` +
		`^(网站标题|发现指纹|服务识别|系统信息|扫描已完成|扫描结束|扫描完成|存活)`)
	// fscanProgress matches the banner and the lines of progress.
	fscanProgress = lazyregexp.New(`^[ _/\\|()<>,'` + "`" + `─-▟]*$|(?i:fscan version)|` +
		`^start (infoscan|vulscan|ping)|^(trying RunIcmp|The current user permissions|alive ports)|` +
		`^(已完成|开始|最终|有效端口|存活|加载|暴力破解|POC加载|扫描)`)

	// fscanStart and fscanEnd match the first and last lines of the screen output. Result files have neither.
	fscanStart = lazyregexp.New(`(?i)fscan version|^start (info|vul)scan$|^开始(信息|漏洞)扫描`)
	fscanEnd   = lazyregexp.New(`^(扫描结束|扫描已完成|扫描完成|扫描任务完成|(?i:scan (task )?(complete|finish)))`)
	// fscanNetworkError matches an attempt that never reached its check, unlike a login that was rejected.
	fscanNetworkError = lazyregexp.New(`(?i)\[(-|!|ERROR|DEBUG)\].*(timeout|timed out|超时|no route|unreachable|` +
		`connection (reset|refused)|actively refused|no such host|is blocked|not allowed to connect|too many|` +
		`locked|锁定|拒绝连接)`)

	fscanURL        = lazyregexp.New(`https?://\S+`)
	fscanLocation   = lazyregexp.New(fscanEndpoint + `|(?:\d{1,3}\.){3}\d{1,3}`)
	fscanCredential = lazyregexp.New(`^(?:(\w+) )?[^\s/]*/\S*$`)
	fscanAccount    = lazyregexp.New(` [^\s:/]*[:/].*|^[^\s:/]*/.*`)
	fscanProofStart = lazyregexp.New(`^(?:\[发现漏洞\] )?(?:目标|Target): ?(\S+)`)
	fscanFailure    = lazyregexp.New(`(?i)错误|失败|超时|error|failed|timeout`)
	fscanProofName  = lazyregexp.New(`(?:漏洞类型|Vulnerability Type): ?(\S+)`)
)

// fscanText reads what fscan prints, and its result files in text. Their form has changed with almost every release.
type fscanText struct {
	*reader
	section     string // the heading above the line, in a file of fscan 2.1
	sectionsCSV bool
	// proofTarget is the URL of a result whose name is yet to come on the next line.
	proofTarget string
	// continues means that the previous result may have more lines, which have no mark.
	continues bool
	// isRunning means that the screen output has shown the start of a scan, and not yet its end.
	isRunning bool
}

type hostPort struct {
	host string
	port uint16
}

func newFscanText(r *reader) lineReader { return &fscanText{reader: r} }

func (t *fscanText) readLine(line string) {
	if m := fscanSection.FindStringSubmatch(line); m != nil {
		t.section = m[1] + m[2]
		t.sectionsCSV = m[2] != ""
		return
	}
	if m := fscanRecord.FindStringSubmatch(line); m != nil {
		t.readRecord(m[1:])
		return
	}
	prefix := fscanPrefix.FindStringSubmatch(line)
	mark := prefix[1]
	body := line[len(prefix[0]):]
	if t.readProofName(body) {
		return
	}
	t.reportUnnamedProof()
	t.trackProgress(line, body)
	switch {
	case t.section != "" && t.sectionsCSV:
		t.readSectionRow(body)
	case t.section != "":
		t.readSectionLine(body)
	// A failed request for a title does not show that the website was scanned.
	case mark == "-" || mark == "ERROR":
	case t.readInformation(body):
	// fscan lists the shares only after a login has succeeded.
	case strings.HasPrefix(body, "SMB2共享信息"):
		t.readSuccess(body)
	// The mark "!" is that of a warning in one release, and that of a vulnerability in another.
	case mark == "+" || mark == "✓" || mark == "SUCCESS" || mark == "!" && !fscanFailure.MatchString(body):
		t.readSuccess(body)
	case prefix[0] == "" && !t.continues && !fscanProgress.MatchString(body):
		t.addUnreadable("line", "not understood", "")
	}
}

// readProofName completes the result at proofTarget, and reports whether the text has its name.
func (t *fscanText) readProofName(text string) bool {
	m := fscanProofName.FindStringSubmatch(text)
	if m == nil || t.proofTarget == "" {
		return false
	}
	f, _ := findingAt(t.proofTarget)
	t.proofTarget = ""
	t.add(withProof(f, m[1]))
	return true
}

// trackProgress records whether the scan is still running, and the ports whose checks did not complete.
func (t *fscanText) trackProgress(line, body string) {
	switch {
	case fscanStart.MatchString(body):
		t.isRunning = true
	case fscanEnd.MatchString(body):
		t.isRunning = false
	case fscanNetworkError.MatchString(line):
		if f, ok := findingAt(cmp.Or(fscanURL.FindString(body), fscanLocation.FindString(body))); ok {
			t.keepOpen(f, anyFinding)
		}
	}
}

// finish keeps a retest from trusting a scan that did not complete.
func (t *fscanText) finish() {
	t.reportUnnamedProof()
	if t.isRunning {
		t.markTruncated()
	}
}

func (t *fscanText) reportUnnamedProof() {
	if t.proofTarget != "" {
		t.addUnreadable("entry", "names neither a test nor a finding", t.proofTarget)
		t.proofTarget = ""
	}
}

// readRecord reads the time, kind, target, status and details of a line of fscan 2.0.
func (t *fscanText) readRecord(parts []string) {
	details := map[string]any{}
	for _, m := range fscanDetail.FindAllStringSubmatch(parts[4], -1) {
		details[m[1]] = m[2]
	}
	t.continues = true // a banner may have line ends
	t.addFscanResult(fscanResult{
		time: parts[0], kind: parts[1], target: parts[2], status: parts[3], detail: detailsFrom(details),
	})
}

// readInformation reads a line that is no vulnerability, and reports whether the line is one.
func (t *fscanText) readInformation(body string) bool {
	if m := fscanOpenPort.FindStringSubmatch(body); m != nil {
		f, _ := findingAt(m[1] + m[2])
		t.continues = false
		t.addPort(f, "open")
		return true
	}
	if m := fscanAlive.FindStringSubmatch(body); m != nil {
		f, _ := findingAt(m[1])
		t.addHost(f.Host)
		return true
	}
	if !fscanInformation.MatchString(body) {
		return false
	}
	t.continues = strings.HasPrefix(body, "Net") || strings.HasPrefix(body, "服务识别")
	if f, ok := findingAt(fscanURL.FindString(body)); ok && !t.continues {
		t.addSite(f)
	}
	return true
}

// readSuccess reads a line that is marked as a success. No message quotes the line, as it may hold a password.
func (t *fscanText) readSuccess(body string) {
	t.continues = true
	if m := fscanProofStart.FindStringSubmatch(body); m != nil {
		t.proofTarget = m[1]
		t.readProofName(body)
		return
	}
	words := strings.Fields(strings.TrimPrefix(body, "PocScan"))
	if len(words) > 1 && webURL.MatchString(words[0]) {
		f, _ := findingAt(words[0])
		if words[1] == fscanVulnerable {
			t.addFscanUnnamed(f)
		} else {
			t.add(withProof(f, words[1]))
		}
		return
	}
	span := fscanLocation.FindStringIndex(body)
	if span == nil {
		t.addUnreadable("finding", "names no host", "")
		return
	}
	f, _ := findingAt(body[span[0]:span[1]])
	before, after := body[:span[0]], body[span[1]:]
	service := loginServiceIn(before)
	named, isNamed := withNamedExploit(f, body)
	switch {
	case isNamed:
		t.add(named)
	case service == "redis" && strings.Contains(after, "can write"), strings.Contains(after, "可写入"):
		// The line adds a detail to the login that precedes it.
	case service != "":
		t.add(withLogin(f, service, noPasswordWords.MatchString(body)))
	case strings.HasPrefix(before, "FCGI") || strings.HasPrefix(before, "FastCGI"):
		t.add(withLogin(f, "fastcgi", true /* withoutPassword */))
	case before == "" && loginServiceIn(after) != "":
		t.add(withLogin(f, loginServiceIn(after), noPasswordWords.MatchString(after)))
	default:
		t.addUnreadable("line", "not understood", "")
	}
}

// readSectionLine reads a line of fscan 2.1, which begins with its target.
func (t *fscanText) readSectionLine(line string) {
	target, rest, _ := strings.Cut(line, " ")
	f, ok := findingAt(target)
	isVulnerability := t.section == "漏洞信息" || strings.HasPrefix(t.section, "Vuln")
	switch {
	case !ok || isVulnerability && rest == "":
		t.addUnreadable("line", "not understood", "")
	case isVulnerability:
		t.addFscanResult(fscanResult{
			kind: "VULN", target: target, status: strings.TrimSpace(rest), detail: detailsFrom(nil), deduplicated: true,
		})
	case f.Port == 0:
		t.addHost(f.Host)
	default:
		service, _, _ := strings.Cut(rest, " ")
		// The line of a website continues with its title.
		if f.URLs == nil {
			t.recordService(f, service)
		}
		t.addPort(f, "open")
	}
}

// readSectionRow reads a row of the CSV of fscan 2.1, in which each section has its own headings.
func (t *fscanText) readSectionRow(line string) {
	cells, err := csv.NewReader(strings.NewReader(line)).Read()
	switch {
	case err != nil || (t.section == "Vulns" || t.section == "Ports") && len(cells) < 3:
		t.addUnreadable("row", "cannot be read", "")
	case cells[0] == "Target":
	case t.section == "Vulns":
		details := detailsFrom(map[string]any{"type": cells[1]})
		t.addFscanResult(fscanResult{kind: "VULN", target: cells[0], status: cells[2], detail: details, deduplicated: true})
	case t.section == "Ports":
		details := detailsFrom(map[string]any{"port": cells[1]})
		t.addFscanResult(fscanResult{kind: "PORT", target: cells[0], detail: details})
	case t.section == "Services" && len(cells) > 1:
		t.readSectionLine(cells[0] + " " + cells[1])
	default:
		t.readSectionLine(cells[0])
	}
}

// addFscanProse adds a vulnerability that fscan 2.1 describes in a few words, such as "mysql root/123456".
func (r *reader) addFscanProse(f vuln.Finding, text string) {
	credential := fscanCredential.FindStringSubmatch(text)
	firstWord, _, _ := strings.Cut(text, " ")
	// An account or a password may be the name of a service, so only the words before them count.
	service := loginServiceIn(fscanAccount.ReplaceAllString(text, ""))
	isLoginService := service != "" || f.URLs == nil
	named, isNamed := withNamedExploit(f, text)
	switch {
	case text == "" || text == fscanVulnerable:
		r.addFscanUnnamed(f)
	case strings.HasPrefix(text, "poc-"):
		r.add(withProof(f, firstWord))
	case isNamed:
		r.add(named)
	case isLoginService && noPasswordWords.MatchString(text):
		r.addFscanLogin(f, service, true /* withoutPassword */)
	case credential != nil:
		r.addFscanLogin(f, credential[1], false /* withoutPassword */)
	case weakPasswordWords.MatchString(text), service != "" && f.URLs == nil && strings.ContainsAny(text, ":/"):
		r.addFscanLogin(f, service, false /* withoutPassword */)
	default:
		// Each release words these results in its own way, so this may be an earlier finding under another title.
		r.add(withProof(f, text))
		r.keepOpen(f, anyFinding)
	}
}
