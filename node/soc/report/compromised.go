package report

import (
	"cmp"
	"fmt"
	"strings"

	"fengsui/node/infra/beijing"
	"fengsui/node/infra/printdoc"
	"fengsui/node/soc/stats"
)

// suggestCompromised returns the suggested opening sentence of a report, in Chinese. It gives the period's numbers of
// compromised (失陷), unhandled (未处置) and highly suspect (高可疑) hosts. A name in braces is a placeholder, whose
// value compromisedPlaceholders supplies. textIf omits its text if the count is zero.
func suggestCompromised(summary *stats.Summary) string {
	hosts := summary.CompromisedHosts
	switch {
	case hosts == nil: // a summary from an earlier release has no host counts
		return ""
	case hosts.Compromised == 0 && summary.Coverage.HasNoData():
		return textIf(hosts.HighlySuspect, "本期"+describeSuspects(hosts)+"。")
	case hosts.Compromised == 0:
		return limitToData(summary, "本期未发现失陷主机") + textIf(hosts.HighlySuspect, "，"+describeSuspects(hosts)) + "。" +
			describeCampaigns(hosts)
	}
	states := textIf(hosts.Unhandled, "，{未处置主机} 台尚未处置") + textIf(hosts.Contained, "，{已隔离主机} 台已隔离") +
		textIf(hosts.Cleaned, "，{已清除主机} 台已清除")
	return "本期共有失陷主机 {失陷主机} 台" + strings.Replace(states, "，", "，其中 ", 1) +
		textIf(hosts.HighlySuspect, "；另"+describeSuspects(hosts)) + "。" +
		textIf(int64(len(hosts.Controllers)), "域控制器 {失陷域控} 失陷，全域的账号和主机都可能受到影响。") + describeCampaigns(hosts)
}

func describeCampaigns(hosts *stats.CompromisedHosts) string {
	return textIf(int64(len(hosts.Campaigns)), "发现跨站点入侵 {跨站点入侵} 起。")
}

// suggestHostMeasures proposes what to do about the unhandled hosts. It orders no isolation of them all, because that
// of a domain controller or a server can stop a whole office.
func suggestHostMeasures(hosts *stats.CompromisedHosts) (measures []string) {
	if hosts.HasUnhandledController {
		measures = append(measures, "优先处置失陷的域控制器，重置域管理员口令并两次重置 krbtgt 口令，确认另有域控可用后再隔离")
	}
	if hosts.Unhandled > 0 {
		measures = append(measures, "按紧急程度逐台核实并清理尚未处置的 {未处置主机} 台失陷主机，隔离前先评估对业务的影响")
	}
	return measures
}

func describeSuspects(hosts *stats.CompromisedHosts) string {
	return "有高可疑主机 {高可疑主机} 台" + textIf(hosts.Unverified, "，其中 {待核实主机} 台尚待核实")
}

func compromisedPlaceholders(hosts *stats.CompromisedHosts) []Number {
	if hosts == nil {
		return nil
	}
	return []Number{
		{Name: "失陷主机", Value: printdoc.Count(hosts.Compromised)},
		{Name: "失陷域控", Value: cmp.Or(replaceBraces(joinFirstNames(hosts.Controllers)), noValue)},
		{Name: "未处置主机", Value: printdoc.Count(hosts.Unhandled)},
		{Name: "已隔离主机", Value: printdoc.Count(hosts.Contained)},
		{Name: "已清除主机", Value: printdoc.Count(hosts.Cleaned)},
		{Name: "高可疑主机", Value: printdoc.Count(hosts.HighlySuspect)},
		{Name: "待核实主机", Value: printdoc.Count(hosts.Unverified)},
		{Name: "跨站点入侵", Value: printdoc.Count(int64(len(hosts.Campaigns)))},
	}
}

// compromisedTables returns the table of compromised and highly suspect hosts. Its columns are the host, its unit
// (organisation), the verdict, the threat, the time first seen, and the state at the end of the period. If not all hosts
// are listed, the caption gives the total. The hosts' traces and the intrusions across sites follow.
func compromisedTables(summary *stats.Summary) []printdoc.Table {
	hosts := summary.CompromisedHosts
	if hosts == nil {
		return nil
	}
	table := printdoc.Table{
		Caption: "失陷和高可疑主机",
		Columns: []string{"主机", "单位", "结论", "威胁", "首次发现", "状态（期末）"},
	}
	if total := hosts.Compromised + hosts.HighlySuspect; total > int64(len(hosts.Hosts)) {
		table.Caption += fmt.Sprintf("（共 %d 台，列出前 %d 台）", total, len(hosts.Hosts))
	}
	traces := printdoc.Table{Caption: "入侵痕迹", Columns: []string{"主机", "单位", "痕迹"}}
	for _, h := range hosts.Hosts {
		layout := "01-02 15:04"
		if h.First.In(stats.Beijing()).Year() != summary.Period.From.In(stats.Beijing()).Year() {
			layout = "2006-01-02 15:04"
		}
		table.Rows = append(table.Rows, []string{
			h.Host, cmp.Or(h.Unit, h.SiteName, h.Site), h.Certainty, h.Threat,
			beijing.Format(h.First, layout), h.State,
		})
		if h.Traces != "" {
			traces.Rows = append(traces.Rows, []string{h.Host, cmp.Or(h.Unit, h.SiteName, h.Site), h.Traces})
		}
	}
	return []printdoc.Table{table, traces, buildCampaignTable(hosts.Campaigns)}
}

func buildCampaignTable(campaigns []stats.Campaign) printdoc.Table {
	table := printdoc.Table{Caption: "跨站点入侵", Columns: []string{"威胁", "最早活动", "涉及站点（按时间先后）", "控制端"}}
	for _, c := range campaigns {
		var sites []string
		atLeast := ""
		if c.AtLeast {
			atLeast = "至少 "
		}
		for _, s := range c.Sites {
			sites = append(sites, fmt.Sprintf("%s %s%d 台", cmp.Or(s.SiteName, s.Site), atLeast, s.Hosts))
		}
		table.Rows = append(table.Rows, []string{
			c.Threat, beijing.FormatMinute(c.First, noValue), strings.Join(sites, "、"), cmp.Or(joinFirstNames(c.Controllers), noValue),
		})
	}
	return table
}
