package vulnmgmt

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/analyze/vuln/catalog"
	"fengsui/analyze/vuln/traffic"
	"fengsui/internal/chinatime"
	"fengsui/internal/strutil"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/storage/docstore"
)

// Detail holds everything known about one vulnerability.
type Detail struct {
	Row
	// Here reports whether the vulnerability belongs to this site. Only the owning site has the findings and can make
	// decisions.
	Here          bool           `json:"here" doc:"it is this site's, which alone has its findings and decides about it"`
	Description   string         `json:"description,omitempty"`
	DescriptionZH string         `json:"description_zh,omitempty"`
	Solution      string         `json:"solution,omitempty"`
	Findings      []vuln.Finding `json:"findings,omitempty" doc:"what each tool says, the first 20"`
	Decision      *Decision      `json:"decision,omitempty"`
}

// find looks up a vulnerability by ID. It searches this site first, so that a site below cannot shadow a local one.
func (svc *Service) find(id string) (Row, error) {
	// The scope "CODE!" is this site alone, and "" is all sites.
	for _, scope := range []string{svc.cfg.Site.String() + "!", ""} {
		// A ranking is a snapshot of the hosts in a scope, with their vulnerabilities.
		ranking, err := svc.Ranking(scope)
		if err != nil {
			return Row{}, err
		}
		for _, h := range ranking.Hosts {
			if !slices.ContainsFunc(h.items, func(it item) bool { return it.ID == id }) {
				continue
			}
			// The second argument points to the asset that is registered at the host's address.
			for ranked := range ranking.VulnerabilitiesOf(h, new(ranking.Assets.At(h.Site, h.Addr))) {
				if ranked.ID() == id {
					return ranking.Row(ranked), nil
				}
			}
		}
	}
	return Row{}, fmt.Errorf("%w: no vulnerability %.40q", docstore.ErrUnknown, id)
}

// Show returns the details of a vulnerability. A scanner's evidence quotes a machine's responses and may hold
// passwords, so it is omitted unless withEvidence is set.
func (svc *Service) Show(id string, withEvidence bool) (Detail, error) {
	row, err := svc.find(id)
	cat := svc.catalog.Load()
	// Number is the vulnerability's public identifier: its CVE, CNVD or CNNVD number.
	catalogEntry := cat.Entry(row.Number)
	d := Detail{
		Row:           row,
		Here:          row.Site == svc.cfg.Site,
		Description:   catalogEntry.Description,
		DescriptionZH: catalogEntry.DescriptionZH,
		Solution:      catalogEntry.Solution,
	}
	// Return now if find failed, or if the vulnerability belongs to another site. Only that site has the findings and
	// the decision.
	if err != nil || !d.Here {
		return d, err
	}
	decisions, errDecisions := svc.decisions.All()
	// Each entry of the merged reports combines the findings of several tools about one vulnerability. The result is
	// nil if the host has no reports.
	reports, err := svc.mergeReports(row.Host, cat)
	if err := cmp.Or(errDecisions, err); err != nil || reports == nil {
		return d, err
	}
	d.Decision = decisions[id]
	for _, f := range reports.findingsOf(&row) {
		f.Evidence = svc.cfg.Mask(f.Evidence)
		// Only a scanner's evidence is withheld. Findings that were inferred from a software version (catalog.Tool)
		// or observed in traffic (traffic.Source) keep theirs.
		if !withEvidence && f.Tool != catalog.Tool && f.Tool != traffic.Source {
			f.Evidence = ""
		}
		d.Findings = append(d.Findings, f)
		d.Description = cmp.Or(d.Description, f.Description)
		d.Solution = cmp.Or(d.Solution, f.Solution)
	}
	return d, nil
}

// findingsOf returns the first findings of the tools about the vulnerability in a row.
func (r *mergedReports) findingsOf(row *Row) (findings []vuln.Finding) {
	anyWebsite := row.Website == "" && !r.hasEntryAt(*row)
	for i, entry := range r.Entries {
		// The prefix of an ID stands for the site, the host and the vulnerability. The rest is compared separately.
		sameWebsite := entry.Website == row.Website || anyWebsite
		if entry.ID[:idPrefixLetters] != row.ID[:idPrefixLetters] || entry.Port != row.Port || !sameWebsite {
			continue
		}
		const maxFindings = 20
		indexes := r.findingIndexes[i]
		for _, findingIndex := range indexes[:min(len(indexes), maxFindings)] {
			findings = append(findings, r.findings[findingIndex])
		}
	}
	return findings
}

// ListAdvice returns one line of advice for each row: that of the catalogue, or else that of a scanner, or else the
// version to upgrade to. Only a vulnerability's own site has the scanner's advice.
func (svc *Service) ListAdvice(rows []Row) ([]string, error) {
	cat := svc.catalog.Load()
	advice := make([]string, len(rows))
	unadvisedByHost := map[string][]int{}
	for i := range rows {
		solution := cat.Entry(rows[i].Number).Solution
		advice[i] = rows[i].Advice(solution)
		if solution == "" && rows[i].Site == svc.cfg.Site {
			unadvisedByHost[rows[i].Host] = append(unadvisedByHost[rows[i].Host], i)
		}
	}
	for host, indexes := range unadvisedByHost {
		reports, err := svc.mergeReports(host, cat)
		if err != nil {
			return nil, err
		}
		if reports == nil {
			continue
		}
		for _, i := range indexes {
			solution := ""
			for _, f := range reports.findingsOf(&rows[i]) {
				solution = cmp.Or(solution, f.Solution)
			}
			advice[i] = rows[i].Advice(svc.cfg.Mask(solution))
		}
	}
	return advice, nil
}

// hasEntryAt reports whether an entry is at exactly the place of a row. None is if the row was stored before websites
// were recorded, and its findings turn out to be on one.
func (r *mergedReports) hasEntryAt(row Row) bool {
	at := place{issue: row.ID[:idPrefixLetters], website: row.Website, protocol: row.Protocol, port: row.Port}
	return slices.ContainsFunc(r.Entries, func(e entry) bool { return e.place() == at })
}

// exportMax bounds the rows of an exported file.
const exportMax = 100_000

var (
	severitiesZH = [...]string{"未定级", "信息", "低危", "中危", "高危", "危急"}
	statesZH     = map[State]string{Open: "待处理", Ticketed: "已派单", Accepted: "已接受", FalsePositive: "误报", Fixed: "已修复"}
)

// Table returns the vulnerability list (漏洞清单) for export.
func (svc *Service) Table(f Filter) (spreadsheet.Table, error) {
	f.Offset = 0
	f.Limit = exportMax
	// The export needs no counts by asset, zone or system.
	f.By = ""
	list, err := svc.List(f)
	// The columns are priority, site, host, port, asset, business system, unit, number, title, severity, component,
	// advice, tools, state, ticket, first seen and website.
	t := spreadsheet.Table{
		Name:    "漏洞清单",
		Columns: strings.Fields("优先级 站点 主机 端口 资产 业务系统 单位 编号 名称 等级 组件 修复建议 发现者 状态 工单 首次发现 网站"),
	}
	if list.Total > exportMax {
		return t, docstore.Invalidf("a file has %d rows at most, and these are %d: narrow the filter", exportMax,
			list.Total)
	}
	advice, errAdvice := svc.ListAdvice(list.Rows)
	if errAdvice != nil {
		return t, errAdvice
	}
	for i, row := range list.Rows {
		t.Rows = append(t.Rows, []string{
			strconv.Itoa(row.Priority), row.Site.String(), row.Host, strconv.Itoa(int(row.Port)),
			row.Asset.Name, row.Asset.System, row.Asset.Unit, row.Number,
			cmp.Or(row.TitleZH, row.Title),
			severitiesZH[row.Severity],
			row.Component,
			advice[i],
			row.Tools,
			statesZH[row.State],
			row.Ticket,
			row.First.In(chinatime.Zone()).Format(time.DateOnly), // chinatime.Zone() is Beijing time
			row.Website,
		})
	}
	return t, err
}

// Advice returns one line of remediation advice, based on the solution from a tool or the catalogue.
func (d *Definition) Advice(solution string) string {
	if solution == "" && d.FixedIn != "" {
		// The text means "upgrade to VERSION or later".
		return "升级到 " + d.FixedIn + " 或更高版本"
	}
	return strutil.Shorten(strings.Join(strings.Fields(solution), " "), 200)
}
