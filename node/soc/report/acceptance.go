package report

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
)

// These are the results of a criterion. The first two are also the choices in the register "acceptance".
const (
	criterionMet    = "达标"
	criterionMissed = "未达标"
	criterionOpen   = "未评定"
)

// criterion is one row of an acceptance report.
type criterion struct{ unit, item, standard, result, evidence string }

func nameResult(isMet bool) string {
	if isMet {
		return criterionMet
	}
	return criterionMissed
}

// buildAcceptance returns the criteria with their results, and the conclusion that follows from them.
func (b specialBuilder) buildAcceptance(ctx context.Context) ([]specialSection, error) {
	agreed, err := b.listRecords(ctx, "acceptance")
	if err != nil {
		return nil, err
	}
	deliveries, err := b.listRecords(ctx, "delivery")
	if err != nil {
		return nil, err
	}
	var criteria []criterion
	for _, r := range agreed {
		f := r.Fields
		criteria = append(criteria, criterion{f["单位"], f["验收项"], f["验收标准"], cmp.Or(f["结果"], criterionOpen), f["依据"]})
	}
	introduction := fmt.Sprintf("双方约定的验收标准共 %d 项，逐项结果如下。", len(criteria))
	if len(agreed) == 0 {
		introduction = "“验收标准”台账中没有双方约定的标准。下列通用检查项仅供参考。"
		criteria = b.listGeneralCriteria()
	}
	var rows, deliveryRows [][]string
	for _, c := range criteria {
		rows = append(rows, []string{c.unit, c.item, c.standard, c.result, c.evidence})
	}
	var undelivered []string
	for _, r := range deliveries {
		f := r.Fields
		deliveryRows = append(deliveryRows, []string{f["单位"], f["交付项"], f["计划完成日期"], cmp.Or(f["完成情况"], "未完成")})
		if f["完成情况"] == "" {
			undelivered = append(undelivered, fmt.Sprintf("%.40s", f["交付项"]))
		}
	}
	conclusion := "尚未登记双方约定的验收标准，不能作出验收结论。"
	if len(agreed) > 0 {
		conclusion = suggestConclusion(criteria, undelivered)
	}
	title := cases.Word{ZH: "验收标准与结果", EN: "Criteria and results"}
	return []specialSection{
		{
			ID: "criteria", Title: title, Before: "attacks", Text: introduction,
			Tables: slices.Concat(
				b.buildTables(title, "单位 验收项 验收标准 结果 依据", rows),
				b.buildTables(cases.Word{ZH: "交付情况", EN: "Deliveries"}, "单位 交付项 计划完成日期 完成情况", deliveryRows)),
		},
		{ID: "conclusion", Title: cases.Word{ZH: "验收结论", EN: "Conclusion"}, Text: b.cleanText(conclusion)},
	}, nil
}

// listGeneralCriteria returns checks that the statistics can answer, for a report without agreed criteria.
func (b specialBuilder) listGeneralCriteria() []criterion {
	var list []criterion
	addCheck := func(item, standard, countName string, count int64) {
		evidence := fmt.Sprintf("%s：%d", countName, count)
		list = append(list, criterion{b.summary.Unit.Name, item, standard, nameResult(count == 0), evidence})
	}
	total := b.summary.Total
	addCheck("工单办结", "本期工单全部办结", "未办结的工单", total[stats.Tickets]-total[stats.Closed])
	addCheck("处置时限", "本期工单没有超期", "超期的工单", total[stats.Late])
	addCheck("事件报告", "没有迟报、漏报、谎报或瞒报", "报告有问题的事件", total[stats.Misreported])
	for _, fault := range reportingFaults {
		list[len(list)-1].evidence += textIf(total[fault], fmt.Sprintf("，%s：%d", measureName(fault), total[fault]))
	}
	if risk := b.summary.Risk; risk != nil {
		addCheck("漏洞修复", "高危以上漏洞全部修复", "待修复的高危以上漏洞", risk.Total.Levels[0]+risk.Total.Levels[1])
	}
	if hosts := b.summary.CompromisedHosts; hosts != nil {
		addCheck("失陷主机", "失陷主机全部处置", "未处置的失陷主机", hosts.Unhandled)
		if hosts.Unhandled == 0 && b.summary.Coverage.HasNoData() {
			list[len(list)-1].result = criterionOpen
		}
	}
	return list
}

// suggestConclusion recommends acceptance only if every criterion is met and every delivery is done.
func suggestConclusion(criteria []criterion, undelivered []string) string {
	itemsByResult := map[string][]string{}
	for _, c := range criteria {
		itemsByResult[c.result] = append(itemsByResult[c.result], fmt.Sprintf("%.40s", c.item))
	}
	met := len(itemsByResult[criterionMet])
	text := fmt.Sprintf("%d 项验收标准中，达标 %d 项。", len(criteria), met)
	for _, result := range []string{criterionMissed, criterionOpen} {
		if items := itemsByResult[result]; items != nil {
			text += result + "的是：" + joinFirstNames(items) + "。"
		}
	}
	if undelivered != nil {
		text += "未完成的交付项是：" + joinFirstNames(undelivered) + "。"
	}
	switch {
	case itemsByResult[criterionMissed] != nil || undelivered != nil:
		return text + "结论：暂不通过验收，整改后复验。"
	case met < len(criteria):
		return text + "结论：待全部评定后再作出。"
	}
	return text + "结论：建议通过验收。"
}
