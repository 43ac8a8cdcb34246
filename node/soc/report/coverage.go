package report

import (
	"strings"

	"fengsui/node/soc/stats"
)

// printedGapsMax limits the gaps that a document lists one by one.
const printedGapsMax = 20

var gapTexts = map[string]string{
	stats.GapUnmonitored: "没有监测数据",
	stats.GapLost:        "的告警在汇总前已过期或丢失，数据不全",
	stats.GapCounting:    "的告警组和攻击源仍在汇总，请稍后重新统计",
	stats.GapGroups:      "的告警组和攻击源超出保存上限，数据不全",
}

func formatDates(d stats.Dates) string {
	if d.From == d.To {
		return d.From
	}
	return d.From + " 至 " + d.To
}

// describeCoverage names the days with data, and the days and sites without. It returns "" if nothing is lacking.
func describeCoverage(c *stats.Coverage) string {
	if c == nil || len(c.Gaps) == 0 {
		return ""
	}
	var days, gaps []string
	for _, d := range c.Days {
		days = append(days, formatDates(d))
	}
	for _, gap := range stats.ShortenGaps(c.Gaps, printedGapsMax) {
		text := strings.TrimSpace(strings.Join(gap.Sites, "、")+" "+formatDates(gap.Dates)) + " "
		if gap.Scattered {
			text += "间部分日期"
		}
		gaps = append(gaps, text+gapTexts[gap.Reason])
	}
	text := strings.Join(gaps, "；") + "。本报告对缺少数据的日期和站点不作结论。"
	if len(days) == 0 || len(days) > printedGapsMax {
		return text
	}
	return "有监测数据的日期为 " + strings.Join(days, "、") + "。" + text
}

// limitToData restricts a favourable statement to the days and sites that have data.
func limitToData(summary *stats.Summary, statement string) string {
	if c := summary.Coverage; c != nil && len(c.Gaps)+len(summary.Missing) > 0 {
		return "在有监测数据的日期和站点范围内，" + statement
	}
	return statement
}
