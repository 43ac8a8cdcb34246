package report

import (
	"slices"
	"strings"

	"fengsui/node/infra/printdoc"
	"fengsui/node/soc/stats"
)

// The verdicts on how far risks are under control (受控程度), which T/DSAG 003-2025, 7.3.4, wants in a monthly report.
const (
	controlled       = "受控"
	mostlyControlled = "基本受控"
	notControlled    = "未完全受控"
)

// rateControl rates a region or a unit by its tickets: overdue and unfinished, unfinished, or all closed.
func rateControl(counts stats.Counts) string {
	switch {
	case counts[stats.Closed] >= counts[stats.Tickets]:
		return controlled
	case counts[stats.Late] > 0:
		return notControlled
	}
	return mostlyControlled
}

// suggestControl proposes the verdict of a monthly report, and names who is behind.
func suggestControl(summary *stats.Summary) string {
	if summary.Period.Kind != stats.Month {
		return ""
	}
	verdict := rateControl(summary.Total)
	hasOpenRisks := summary.Risk != nil && summary.Risk.Total.Levels[0]+summary.Risk.Total.Levels[1] > 0
	if verdict == controlled && hasOpenRisks {
		verdict = mostlyControlled
	}
	reason := ""
	if hosts := summary.CompromisedHosts; hosts != nil && hosts.Unhandled > 0 {
		verdict = notControlled
		reason = "还有 {未处置主机} 台失陷主机尚未处置。"
	}
	var behind []string
	for _, row := range listComparedRows(summary) {
		if rateControl(row.Counts) == notControlled {
			behind = append(behind, row.Name)
		}
	}
	if behind != nil {
		reason += strings.Join(behind[:min(len(behind), 10)], "、") + "的整改有超期。"
	}
	statement := "本期风险总体" + verdict + "。"
	switch {
	case summary.Coverage.HasNoData():
		statement = "本期没有监测数据，对风险状况不作结论。"
	case verdict != notControlled:
		statement = limitToData(summary, statement)
	}
	return statement + reason
}

// listComparedRows returns the regions and the units that had tickets. A unit's report compares none.
func listComparedRows(summary *stats.Summary) []stats.Row {
	if summary.Unit.ID != "" {
		return nil
	}
	return slices.DeleteFunc(slices.Concat(summary.Regions, summary.Units), func(row stats.Row) bool {
		return row.Name == "" || row.Counts[stats.Tickets] == 0
	})
}

func controlTables(summary *stats.Summary) []printdoc.Table {
	rows := listComparedRows(summary)
	if summary.Period.Kind != stats.Month || len(rows) == 0 {
		return nil
	}
	table := printdoc.Table{Caption: "风险受控程度", Columns: []string{"地区或单位", "工单", "办结", "超期", "未办结漏洞工单", "受控程度"}}
	for _, row := range rows {
		cells := []string{row.Name}
		for _, measure := range []string{stats.Tickets, stats.Closed, stats.Late, stats.Unfixed} {
			cells = append(cells, printdoc.Count(row.Counts[measure]))
		}
		verdict := rateControl(row.Counts)
		if row.NoData || summary.Coverage.HasNoData() {
			verdict = "无数据，不作结论"
		}
		table.Rows = append(table.Rows, append(cells, verdict))
	}
	return []printdoc.Table{table}
}
