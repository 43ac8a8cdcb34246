package scan

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/vuln"
)

var (
	rsasDefinition = layout{
		checkID:     "vul_id",
		title:       "name",
		ids:         "cve_id|cnnvd|cnvd",
		score:       "risk_points",
		description: "description",
		solution:    "solution",
	}
	rsasResult = layout{
		checkID:  "vul_id",
		port:     "port",
		protocol: "protocol",
		service:  "service",
		url:      "url",
		evidence: "mess_string",
	}
)

// readRSASXML reads the XML report of NSFOCUS RSAS (绿盟远程安全评估系统), about hosts or about websites.
func readRSASXML(r *reader, top *node) {
	for _, report := range top.All("*/report|*/data/report") {
		scanFields := r.fill(vuln.Finding{}, report, layout{lastSeen: "task/time_end_scan|task/end_time"})
		for _, address := range report.Texts("failed_hosts/failed_host/ip") {
			r.losses.Add("host", "did not answer", address)
		}
		for _, target := range report.All("targets/target") {
			location := r.fill(scanFields, target, layout{host: "ip|site"})
			r.coverage.ofWebsites = target.Peek("site") != ""
			r.addSite(location)
			definitions := r.definitions(target.All("vuln_detail/vuln"), rsasDefinition)
			for _, result := range target.All("vuln_scanned/vuln") {
				definition := definitions[strings.ToLower(result.Peek("vul_id"))]
				f := r.fill(withLocation(definition, location), result, rsasResult)
				// RSAS gives informational findings no score.
				if f.Score == 0 && f.Title != "" {
					f.Severity = vuln.Info
				}
				r.add(f)
			}
		}
	}
}

// rsasScoreHeading is the heading by which a table of RSAS is recognized.
const rsasScoreHeading = "漏洞风险值"

// isRSASFindings reports whether headings are those of the sheet 远程漏洞, which has no column for the host. A table to
// which someone has added one is a plain table.
func isRSASFindings(headings document.Header) bool {
	for _, field := range TableFields() {
		namesHost := field.Name == "host" || field.Name == "hostname" || field.Name == "url"
		if namesHost && headings.Has(field.Name+"|"+field.ZH+"|"+strings.Join(field.Aliases, "|")) {
			return false
		}
	}
	return headings.Has(rsasScoreHeading) && headings.Has("漏洞名称")
}

func isRSASOverview(headings document.Header) bool { return headings.Has("IP地址") }

// readRSASTable reads the workbook that RSAS exports for one host, or its sheet of vulnerabilities saved as CSV, and
// reports whether the file is one. The host is in the sheet 主机概况, or else is given by the user.
func (r *reader) readRSASTable(file *document.File, workbook []byte, host string) bool {
	if !bytes.Contains(file.Text, []byte(rsasScoreHeading)) {
		return false
	}
	source := table.OpenText(file.Text, file.Encoding)
	if workbook != nil {
		var err error
		source, err = table.Open(workbook, table.RowsDefault)
		if err != nil {
			return false // the reader of other tables reports it
		}
	}
	var rows []table.Row
	var statedHost string
	hasFindingsSheet := false
	summary, err := source.Scan(table.Scanner{
		Options: table.Options{RowsMax: table.RowsDefault},
		IsHeader: func(headings []string) bool {
			hasFindingsSheet = hasFindingsSheet || isRSASFindings(headings)
			return isRSASFindings(headings) || workbook != nil && isRSASOverview(headings)
		},
	}, func(row table.Row) error {
		if !isRSASOverview(row.Headings) {
			rows = append(rows, row)
		} else if statedHost == "" {
			statedHost = cellUnder(row, "IP地址")
		}
		return nil
	})
	if !hasFindingsSheet {
		return false
	}
	r.Tool = "rsas"
	r.Syntax = summary.Format
	r.Table = &summary
	r.err = err
	location, ok := findingAt(cmp.Or(statedHost, host))
	if err == nil && !ok {
		r.err = errors.New("this table of RSAS does not name its host: import the whole workbook, or name one host")
	}
	r.addHost(location.Host)
	r.addRSASRows(location, rows)
	return true
}

func (r *reader) addRSASRows(location vuln.Finding, rows []table.Row) {
	for _, row := range rows {
		r.location = row.Place()
		r.checkWidth(row)
		// RSAS merges the cells of the findings on one port, so that in CSV only the first of them has it.
		if cellUnder(row, "端口") != "" {
			location = r.withRSASPort(location, row)
		}
		if row.Fault != "" {
			r.addUnreadable("row", "cannot be read", row.Fault)
			continue
		}
		f := location
		f.Title = cellUnder(row, "漏洞名称")
		if score, ok := parseScore(usertext.Fold(cellUnder(row, rsasScoreHeading))); ok {
			f.Score = score
		}
		// RSAS has no level above high, so the score rates a finding as it does in the XML report.
		if f.Score == 0 {
			f.Severity, _ = plainSeverity(cellUnder(row, "风险等级"))
		}
		for _, heading := range []string{"CVE编号", "CNNVD编号", "CNVD编号"} {
			f.IDs = append(f.IDs, parsePublicIDs(cellUnder(row, heading))...)
		}
		f.Description = cellUnder(row, "详细描述")
		f.Solution = cellUnder(row, "解决办法")
		f.Evidence = cellUnder(row, "返回信息")
		r.add(f)
	}
}

// withRSASPort returns location with the port, protocol and service of a row. RSAS writes "--" for the host itself.
func (r *reader) withRSASPort(location vuln.Finding, row table.Row) vuln.Finding {
	location.Port = 0
	location.Protocol = ""
	location.Service = cellUnder(row, "服务")
	text := cellUnder(row, "端口")
	if ports, ok := plainPorts(text); ok && len(ports) == 1 {
		location.Port = ports[0].number
	} else if !isPlaceholder(text) {
		r.addUnreadable("port", "not understood", text)
	}
	if document.NameMatches(usertext.Fold(cellUnder(row, "协议")), "udp") {
		location.Protocol = "udp"
	}
	return location
}

// cellUnder returns the cell of a row under a heading, or "".
func cellUnder(row table.Row, heading string) string {
	i := slices.IndexFunc(row.Headings, func(h string) bool { return document.NameMatches(h, heading) })
	if i < 0 || i >= len(row.Cells) {
		return ""
	}
	return row.Cells[i]
}
