package scan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/vuln"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

// ToolTable is the tool name given to findings from a plain table, if the user does not name the tool that produced it.
const ToolTable = "table"

const portsPerCellMax = 100

// vagueTitles are generic headings such as "name". They may hold the title of a finding, but also the name of an asset
// or something else. Like the other lists of names in this file, they are joined by "|" (see document.NameMatches).
const vagueTitles = "名称|标题|问题|name|title|issue"

// isFixedHeadings are headings that ask "is it fixed?". The values of such a status column are 是 (yes) or 否 (no).
const isFixedHeadings = "是否修复|是否已修复|是否整改|是否已整改|是否完成整改|是否整改完成"

// noteSheets are the sheets of a form that hold no findings.
const noteSheets = "填表说明|填写说明|填报说明|封面|目录|instructions"

// TableFields returns the columns of a plain table of vulnerabilities. hostname or url may replace host, and a
// vulnerability ID may replace title.
func TableFields() []table.Field {
	// field takes the column's name, its Chinese heading, an example value, and the other headings that it may have.
	field := func(name, zh, example, aliases string) table.Field {
		return table.Field{
			Name:     name,
			ZH:       zh,
			Example:  example,
			Aliases:  strings.Split(aliases, "|"),
			Required: name == "host" || name == "title",
		}
	}
	return []table.Field{
		field("host", "IP地址",
			"192.0.2.10",
			"IP|IP address|主机IP|资产IP|目标IP|服务器IP|内网IP|主机地址|资产地址|IP/域名|IP或域名|IP/URL|IP:端口|host IP|asset IP|主机|"+
				"受影响主机|影响主机|受影响IP|影响IP|受影响资产|影响资产|涉及IP|涉及资产|扫描目标|目标地址|目标|affected host|affected hosts|hosts|target|地址|address"),
		field("title", "漏洞名称", "Apache Log4j 远程代码执行漏洞",
			"漏洞标题|漏洞名|漏洞|弱点名称|脆弱性名称|风险名称|隐患名称|问题名称|vulnerability name|vulnerability title|"+
				"vulnerability|vuln name|finding|安全问题|漏洞类型|"+vagueTitles),
		field("severity", "风险等级",
			"高危", "漏洞等级|危险等级|危害等级|威胁等级|风险级别|漏洞级别|危险级别|危害级别|严重程度|危险程度|严重等级|严重性|risk level|risk|risk factor|"+
				"隐患级别|隐患等级|问题等级|问题级别|危害程度|风险程度|威胁级别|漏洞危害等级|漏洞风险等级|漏洞危险等级|漏洞风险级别|severity level|等级|级别|level"),
		field("cve", "CVE编号", "CVE-2021-44228", "CVE ID|CVEs|CVE号|CVE漏洞编号"),
		field("port", "端口", "443", "端口号|服务端口|漏洞端口|端口/协议|协议/端口|ports"),
		field("protocol", "协议", "tcp", "传输协议"),
		field("service", "服务", "", "服务名称|service name"),
		field("hostname", "域名", "", "主机名|网站域名|domain|DNS name|FQDN"),
		field("url", "漏洞URL", "", "漏洞地址|漏洞链接|URL地址|网址|网站地址"),
		field("cnvd", "CNVD编号", "", "CNVD ID"),
		field("cnnvd", "CNNVD编号", "", "CNNVD ID"),
		field("id", "漏洞编号", "", "vulnerability ID|编号"),
		field("cvss", "CVSS评分", "", "CVSS分值|CVSS分数|CVSS score|CVSS base score|漏洞评分|漏洞风险值|score"),
		field("component", "组件", "", "影响组件|受影响组件|软件名称|product"),
		field("version", "版本", "", "当前版本|组件版本"),
		field("status", "状态", "未修复", "漏洞状态|修复状态|整改状态|整改情况|修复情况|处置状态|复测结果|复测情况|复测结论|state|"+isFixedHeadings),
		field("description", "漏洞描述", "", "详细描述|问题描述|漏洞详情|漏洞简介|描述|synopsis|summary"),
		field("solution", "修复建议", "升级到 2.17.1 或更高版本", "整改建议|加固建议|解决方案|解决办法|修复方案|处置建议|remediation|recommendation"),
		field("evidence", "验证信息", "", "返回信息|漏洞证明|证据|proof"),
		field("first_seen", "发现时间", "", "发现日期|首次发现|首次发现时间|first found|discovered"),
		field("seen", "扫描时间", "", "扫描日期|检测时间|检测日期|复测时间|最近发现|最近发现时间|最后发现时间|last seen|scan date|scan time"),
	}
}

// readPlainTable reads a plain table, which is a table that matches no scanner's format. r.Table gets the summary of
// the table even if reading fails. The error wraps ErrUnknown (an unknown file format) if the data is no such table.
func (r *reader) readPlainTable(data []byte, o Options) error {
	t, err := table.Read(data, table.Options{Fields: TableFields(), Mapping: o.Columns})
	if t != nil {
		r.Table = &t.Summary
		t.Summary.Encoding = r.Encoding
	}
	if errors.Is(err, table.ErrNoHeader) {
		return fmt.Errorf("%w. As a table of vulnerabilities: %w", ErrUnknown, err)
	} else if err != nil {
		return err
	}
	if missing := missingColumn(t, o.Columns); missing != "" {
		return fmt.Errorf(
			"%w. As a table of vulnerabilities it lacks a column for %s; name it with --column HEADING=FIELD",
			ErrUnknown, missing)
	}
	r.Tool = cmp.Or(strings.ToLower(o.Tool), ToolTable)
	r.isPlainTable = true
	r.Syntax = t.Summary.Format
	for _, row := range t.Rows {
		// r.location names the row in any message about it. r.err is set once the report has failed as a whole.
		r.location = row.Place()
		if r.err != nil {
			break
		}
		// A row with too few cells suggests that the file is truncated.
		r.checkWidth(row)
		if row.Fault != "" {
			r.addUnreadable("row", "cannot be read", row.Fault)
		} else {
			r.addPlainRow(row)
		}
	}
	for _, c := range t.Summary.Columns {
		// Add each column that has values but is mapped to no field to r.losses, the list of data that was not
		// imported.
		if c.Field == "" && c.Examples != nil {
			r.losses.Add(c.Heading, document.NotRead, "")
		}
	}
	for _, skip := range t.Summary.Skipped {
		isSheet := skip.Code == table.SkipSheet || skip.Code == table.SkipHidden
		if !isSheet {
			continue
		}
		// findingInText matches a CVE ID or an IPv4 address.
		holdsOnlyNotes := document.NameMatches(skip.Sheet, noteSheets) && !findingInText.MatchString(skip.Text)
		if holdsOnlyNotes {
			r.losses.Add("sheet of notes", document.NotRead, skip.Sheet)
		} else {
			// The sheet may hold findings. Record it as a gap, which marks the report as incomplete.
			r.addGap("sheet", "was left out", skip.Sheet)
		}
	}
	return nil
}

// missingColumn returns the required column that a table lacks, or "".
func missingColumn(t *table.Table, userMapping table.Mapping) string {
	var hasHost, hasTitle bool
	isSeverity := func(c table.Column) bool { return c.Field == "severity" }
	hasSeverityColumn := slices.ContainsFunc(t.Summary.Columns, isSeverity)
	for _, c := range t.Summary.Columns {
		switch c.Field {
		case "host", "hostname", "url":
			hasHost = true
		case "cve", "cnvd", "cnnvd":
			hasTitle = true
		case "title":
			// A vague heading counts only if the user mapped columns, some row has a severity, or an empty table has a
			// column for it.
			isVague := document.NameMatches(c.Heading, vagueTitles)
			if !isVague || len(userMapping) > 0 || len(t.Rows) == 0 && hasSeverityColumn {
				hasTitle = true
			} else if !hasTitle {
				hasTitle = slices.ContainsFunc(t.Rows, hasSeverity)
			}
		case "id":
			hasTitle = hasTitle || slices.ContainsFunc(t.Rows, func(row table.Row) bool { return rowIDs(row) != nil })
		}
	}
	switch {
	case !hasHost:
		return "host (IP地址)"
	case !hasTitle:
		return "title (漏洞名称)"
	}
	return ""
}

// cell returns a field's text, or "" if it is a placeholder for an empty cell. usertext.Fold, here and below,
// normalizes spacing and full-width characters.
func cell(row table.Row, field string) string {
	if text, _ := row.Cell(field); !isPlaceholder(usertext.Fold(text)) {
		return text
	}
	return ""
}

// rowIDs returns the public vulnerability IDs, such as CVE IDs, in the ID columns of a row.
func rowIDs(row table.Row) (ids []string) {
	for _, field := range []string{"cve", "cnvd", "cnnvd", "id"} {
		// A bare number such as 2026-0001 may be a serial number, so it counts as a CVE only in the CVE column.
		if text := usertext.Fold(cell(row, field)); field == "cve" || !bareCVE.MatchString(text) {
			ids = append(ids, parsePublicIDs(text)...)
		}
	}
	return ids
}

func hasSeverity(row table.Row) bool {
	_, ok := plainSeverity(cell(row, "severity"))
	return ok
}

// plainSeverity parses a severity, ignoring brackets, a remark in parentheses and the suffix 漏洞 (vulnerability).
func plainSeverity(s string) (vuln.Severity, bool) {
	// FoldName also removes the spaces between Chinese characters.
	s = usertext.FoldName(usertext.Fold(s))
	s = strings.Trim(s, "[]【】")
	s, _, _ = strings.Cut(s, "(")
	s = strings.TrimSuffix(s, "漏洞")
	if s == "未定级" { // "not rated"
		return vuln.Unrated, true
	}
	// A layout describes a scanner's format. The empty one has no numeric scale of severities.
	return (&layout{}).parseSeverity(s)
}

var statusWordsZH = map[vuln.Status]string{
	vuln.Open:      "未修复|待修复|未整改|待整改|整改中|修复中|未处理|待处理|处理中|未处置|待处置|已派单|新增|新发现|存在|仍存在|已确认",
	vuln.Potential: "疑似|待确认|待验证",
	vuln.Fixed:     "已修复|已整改|已解决|整改完成|修复完成|已完成修复|已完成整改|复测通过",
	vuln.Dismissed: "误报|已忽略|已接受|接受风险",
}

func plainStatus(s string) (vuln.Status, bool) {
	for status, words := range statusWordsZH {
		if document.NameMatches(usertext.FoldName(s), words) {
			return status, true
		}
	}
	return parseStatus(s)
}

// rowStatus parses a row's status, including a yes or no under a heading such as 是否修复.
func (r *reader) rowStatus(row table.Row) vuln.Status {
	// usertext.Heading normalizes the column's heading for comparison.
	if document.NameMatches(usertext.Heading(row.Heading("status")), isFixedHeadings) {
		switch usertext.Fold(cell(row, "status")) {
		case "是":
			return vuln.Fixed
		case "否":
			return vuln.Open
		}
	}
	return parseCell(r, row, "status", plainStatus)
}

// spaceAtHan matches the spaces after or before a Chinese character. It captures the character, so that replacing a
// match with "$1$2" removes only the spaces.
var spaceAtHan = lazyregexp.New(`(\p{Han}) +| +(\p{Han})`)

// normalizeTitle normalizes the spacing and width of a title. A finding without an ID is matched with the findings of
// later scans only by its title, so "SQL 注入" must equal "SQL注入".
func normalizeTitle(s string) string {
	return spaceAtHan.ReplaceAllString(usertext.Fold(s), "$1$2")
}

func plainTime(s string) (time.Time, bool) {
	d, err := document.ParseDate(s, chinatime.Zone())
	return d.UTC(), err == nil
}

// parseCell parses an optional cell. If the cell is invalid, parseCell adds it to r.losses and returns the zero value.
func parseCell[T any](r *reader, row table.Row, field string, parse func(string) (T, bool)) (value T) {
	if text := usertext.Fold(cell(row, field)); text != "" {
		if parsed, ok := parse(text); ok {
			return parsed
		}
		r.losses.Add(row.Heading(field), "not understood", r.location+": "+text)
	}
	return value
}

var (
	noFindingsTitle = lazyregexp.New(
		`(?i)^(无|none|(无|暂无|未发现)(安全)?(漏洞|风险|问题)?|no (vulnerabilities|findings)( found)?)$`)
	plainPort     = lazyregexp.New(`(?i)^(?:(tcp|udp)[/:]?)?(0|[1-9]\d*)(?:\.0+)?(?:/?(tcp|udp))?$`)
	portSeparator = lazyregexp.New(`[,;、|\s]+|端口`)
	portSlash     = lazyregexp.New(`(\d)/(\d)`)
)

// addPlainRow adds the findings of one row of a plain table to the report.
func (r *reader) addPlainRow(row table.Row) {
	f := vuln.Finding{
		Title:       cell(row, "title"),
		IDs:         rowIDs(row),
		Service:     cell(row, "service"),
		Component:   cell(row, "component"),
		Version:     cell(row, "version"),
		Description: cell(row, "description"),
		Solution:    cell(row, "solution"),
		Evidence:    cell(row, "evidence"),
		Severity:    parseCell(r, row, "severity", plainSeverity),
		Status:      r.rowStatus(row),
		Score:       parseCell(r, row, "cvss", parseScore),
		FirstSeen:   parseCell(r, row, "first_seen", plainTime),
		Seen:        parseCell(r, row, "seen", plainTime),
	}
	protocol := strings.ToLower(usertext.Fold(cell(row, "protocol")))
	if protocol == "tcp" || protocol == "udp" || protocol == "sctp" {
		f.Protocol = protocol
	} else {
		f.Service = cmp.Or(f.Service, protocol) // people write http or ssh here
	}
	// fillFromText sets the finding's host and port from the text of a cell.
	fillFromText(&f, cell(row, "host"))
	fillFromText(&f, cell(row, "hostname"))
	// The URL column holds a path or a full URL. If the finding has no host yet, a full URL supplies it. Otherwise the
	// URL supplies only the port, and only if the row gives no port elsewhere.
	if link := usertext.Fold(cell(row, "url")); strings.HasPrefix(link, "/") {
		f.Path = link
	} else {
		f.URLs = strings.Fields(link)
		if f.Host.String() == "" {
			fillFromText(&f, link)
		} else if t, ok := parseTarget(link); ok && cell(row, "port") == "" {
			f.Port = cmp.Or(f.Port, t.port)
		}
	}
	f.Website = rowWebsite(row, &f)
	// A title such as "no vulnerabilities found" means that the host was scanned and is clean.
	if title, _ := row.Cell("title"); f.IDs == nil && noFindingsTitle.MatchString(usertext.Fold(title)) {
		r.addSite(f)
		return
	}
	if f.IDs == nil {
		f.Title = normalizeTitle(f.Title)
	} else if f.Title == "" {
		f.Title = f.IDs[0]
	}
	ports, ok := plainPorts(cell(row, "port"))
	if !ok {
		r.addUnreadable("port", "not understood", cell(row, "port"))
	}
	// If the port column is empty or invalid, add the finding as it is. The loop below then adds nothing.
	if ports == nil {
		r.add(f)
	}
	// The row yields one finding for each port. countExpansion limits the total number of such copies.
	r.countExpansion(len(ports))
	for _, p := range ports {
		forPort := f
		forPort.Port = cmp.Or(p.number, f.Port)
		forPort.Protocol = cmp.Or(p.protocol, f.Protocol)
		r.add(forPort)
	}
}

// machineNameHeadings are the headings of a column that names a machine, and not one of its websites.
const machineNameHeadings = "主机名|hostname|DNS name|FQDN"

// rowWebsite returns the website that a row names by its URL or its domain name, or "".
func rowWebsite(row table.Row, f *vuln.Finding) string {
	website := WebsiteInURLs(f.URLs)
	if website != "" {
		return website
	}
	if cell(row, "hostname") != "" && document.NameMatches(row.Heading("hostname"), machineNameHeadings) {
		return ""
	}
	// The cell may hold a remark, as in oa.example.gov.cn(192.0.2.1).
	if targets := parseTargets(f.Host.Name); len(targets) == 1 {
		return domainName(targets[0].Name)
	}
	return ""
}

type portSpec struct {
	number   uint16
	protocol string
}

// groupedPort is a port with a separator of thousands. No service listens on the ports below 10.
var groupedPort = lazyregexp.New(`^\s*(\d),(\d{3})\s*$`)

// plainPorts parses port lists such as 443, 53/udp, TCP/80 and 80、443（https）. 8,443 is one port.
func plainPorts(text string) (ports []portSpec, ok bool) {
	text = groupedPort.ReplaceAllString(text, "$1$2")
	text = bracketedRemark.ReplaceAllString(usertext.Fold(strings.ReplaceAll(text, "\n", ",")), "")
	// A slash between two digits, as in 80/443, separates ports.
	for _, item := range portSeparator.Split(portSlash.ReplaceAllString(text, "$1,$2"), -1) {
		if item == "" {
			continue
		}
		m := plainPort.FindStringSubmatch(item)
		if m == nil || len(ports) == portsPerCellMax {
			return nil, false
		}
		number, err := strconv.ParseUint(m[2], 10, 16)
		if err != nil {
			return nil, false
		}
		protocol := cmp.Or(m[1], m[3]) // written before or after the number
		ports = append(ports, portSpec{number: uint16(number), protocol: protocol})
	}
	return ports, true
}
