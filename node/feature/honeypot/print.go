package honeypot

import (
	"fmt"
	"strings"

	"fengsui/internal/chinatime"
	"fengsui/node/infra/printdoc"
)

// summary returns a Chinese sentence with the numbers of connections, source addresses and internal addresses.
func (r *Report) summary() string {
	if r.Connections == 0 {
		return "蜜罐没有被触碰。"
	}
	text := fmt.Sprintf("蜜罐被触碰 %s 次，来自 %d 个地址，其中内部地址 %d 个。", printdoc.Count(int64(r.Connections)), r.Addresses, r.Inside)
	if r.Unlisted > 0 {
		text += fmt.Sprintf("因地址过多，有 %s 次触碰未记录来源，实际地址数更多。", printdoc.Count(int64(r.Unlisted)))
	}
	return text
}

// advice returns the recommendations in Chinese: check internal sources for compromise, investigate and block external
// sources, and, if nobody connected, verify that the honeypots are reachable.
func (r *Report) advice() string {
	var lines []string
	if r.Inside > 0 {
		lines = append(lines, "内部地址没有访问蜜罐的业务理由。请责任单位核查对应主机是否失陷，必要时先行隔离；属于授权扫描的，列入忽略名单。")
	}
	if r.Addresses > r.Inside {
		lines = append(lines, "请检索上述外部地址同期对真实系统的访问，在边界封禁，并核对它们能够到达蜜罐所在网段的原因。")
	}
	if r.Connections == 0 {
		lines = append(lines, "没有触碰不等于没有入侵。请从业务网段验证蜜罐可以到达，并考虑更换布设位置。")
	}
	return strings.Join(lines, "\n")
}

// ReportDocument lays out a report for printing. The report on the period in progress, whose ID is Current, is marked
// as a draft.
func (svc *Service) ReportDocument(r *Report) *printdoc.Document {
	from := r.From.In(chinatime.Zone()) // Beijing time
	lastDay := printdoc.Date(from.AddDate(0, 0, reportDays-1))
	dailyConnections := &printdoc.Chart{Caption: "每日触碰次数"}
	for i, n := range r.Days {
		dailyConnections.Bars = append(dailyConnections.Bars, printdoc.Bar{
			Label: from.AddDate(0, 0, i).Format("01-02"),
			Value: int64(n),
		})
	}
	// The columns are the address, its location, the number of connections, the first connection and the most severe
	// action.
	sources := &printdoc.Table{
		Caption: fmt.Sprintf("来源（共 %d 个，列出 %d 个）", r.Addresses, len(r.Sources)),
		Columns: []string{"地址", "位置", "次数", "首次", "最深行为"},
	}
	// The columns are the address, a typical operation and the accounts that it tried.
	methods := &printdoc.Table{Caption: "手法", Columns: []string{"地址", "典型操作", "尝试的账号"}}
	for _, s := range r.Sources {
		where := "外部"
		if s.Inside {
			where = strings.TrimSpace("内部 " + s.Asset)
		}
		sources.Rows = append(sources.Rows, []string{
			s.Address,
			where,
			printdoc.Count(int64(s.Connections)),
			s.First.In(chinatime.Zone()).Format("01-02 15:04"),
			infoForAction(s.Action).zh,
		})
		// List the methods only of sources that did more than connect.
		if s.Action.Rank() > 0 {
			methods.Rows = append(methods.Rows, []string{s.Address, s.Summary, strings.Join(s.Logins, "；")})
		}
	}
	// The sections are the deployment, the results and, after the tables, the advice.
	blocks := []printdoc.Block{
		{Heading: "一、布设情况"},
		{
			Text: fmt.Sprintf("%s至 %s，布设蜜罐 %d 个。\n%s", printdoc.Date(from), lastDay, len(r.Honeypots),
				strings.Join(r.Honeypots, "、")),
		},
		{Heading: "二、诱捕结果"},
		{Text: r.summary()},
		{Chart: dailyConnections},
	}
	for _, table := range []*printdoc.Table{sources, methods} {
		if len(table.Rows) > 0 {
			blocks = append(blocks, printdoc.Block{Table: table})
		}
	}
	blocks = append(blocks, printdoc.Block{Heading: "三、处置建议"}, printdoc.Block{Text: r.advice()})
	return &printdoc.Document{
		Marking: "内部资料",
		Title:   "蜜罐诱捕七日报告",
		Issuer:  svc.cfg.Name,
		Date:    lastDay,
		Blocks:  blocks,
		Draft:   r.ID == Current,
	}
}
