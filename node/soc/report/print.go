package report

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
)

// document returns the printable form of the report. Once a report has been submitted, its document is frozen, and that
// stored copy is returned.
func (r *report) document(now time.Time) *printdoc.Document {
	if r.Content.Frozen != nil {
		return r.Content.Frozen
	}
	workflow := &r.Workflow
	_, masthead := titleOf(workflow.Period)
	d := &printdoc.Document{
		Marking:  "内部资料",
		Masthead: masthead,
		Issuer:   workflow.Issuer,
		Date:     printdoc.Date(now),
		Title:    workflow.Title.ZH,
	}
	// The document's number has up to two parts. The first is the number of the week, month or half-year that the
	// report covers. The second is the version, which appears only on a corrected report.
	if workflow.Period.Number != 0 {
		d.Number = fmt.Sprintf("第 %d 期", workflow.Period.Number)
	}
	if workflow.Version != 1 {
		d.Number += fmt.Sprintf("（更正，第 %d 版）", workflow.Version)
	}
	d.Blocks = r.sectionBlocks()
	for i, a := range r.Content.Attachments {
		d.Blocks = append(d.Blocks, printdoc.Block{Table: attachmentTable(i+1, a)})
	}
	return d
}

// coverageNote returns a note that states the time span of the statistics and any gaps in their data. Users cannot edit
// or remove the note.
func coverageNote(summary *stats.Summary) string {
	const minute = "2006-01-02 15:04"
	lastInstant := summary.Until.Add(-time.Nanosecond).In(stats.Beijing()) // Until is exclusive
	note := "注：统计期 " + summary.Period.From.Format(minute) + " 至 " + lastInstant.Format(minute) + "，不含演练。"
	note += describeCoverage(summary.Coverage)
	// Missing lists the sites that did not answer in full.
	if len(summary.Missing) > 0 {
		note += strings.Join(summary.Missing, "、") + "没有完整应答，数据不全。"
	}
	// RetainedSince is a day before which the period's alerts may have expired.
	if summary.RetainedSince != "" {
		note += summary.RetainedSince + " 以前的告警已过保存期限，可能不全。"
	}
	if summary.Coverage == nil && summary.Attacks != nil && summary.Attacks.Partial {
		note += "部分告警组未能读取，告警组和攻击源可能不全。"
	}
	if summary.Unit.ID != "" {
		note += unitNote
	}
	return note
}

// sectionBlocks returns the heading, the text, the charts and the tables of every section.
func (r *report) sectionBlocks() (blocks []printdoc.Block) {
	summary := &r.Content.Stats
	tableNumber, chartNumber := 0, 0
	addTables := func(tablesOf func(*stats.Summary) []printdoc.Table, withCharts bool) {
		if tablesOf == nil {
			return
		}
		for _, table := range tablesOf(summary) {
			if len(table.Rows) == 0 {
				continue
			}
			block := printdoc.Block{Table: &table}
			if withCharts {
				chartNumber++
				block.Chart = &printdoc.Chart{Caption: fmt.Sprintf("图 %d　%s", chartNumber, table.Caption)}
				table.Caption = "" // the chart is printed in the table's place
			} else {
				tableNumber++
				table.Caption = fmt.Sprintf("表 %d　%s", tableNumber, table.Caption)
			}
			blocks = append(blocks, block)
		}
	}
	definitions := r.definitions() // in the same order as the sections
	for i, s := range r.sections() {
		blocks = append(blocks, printdoc.Block{Heading: chineseNumeral(i) + "、" + s.Title.ZH},
			printdoc.Block{Text: Fill(s.Body, placeholderValues(summary))})
		if i == 0 {
			blocks = append(blocks, printdoc.Block{Line: []string{coverageNote(summary)}})
		}
		if !s.LeftOut {
			addTables(definitions[i].charts, true /* withCharts */)
			addTables(definitions[i].tables, false /* withCharts */)
		}
	}
	return blocks
}

// printedColumnsMax is how many columns fit on a page. An attached table with more columns is printed with one row for
// each of its cells.
const printedColumnsMax = 7

func attachmentTable(n int, a cases.Attachment) *printdoc.Table {
	t := &printdoc.Table{Caption: fmt.Sprintf("附件 %d　%s", n, a.Name.ZH), Columns: a.Columns, Rows: a.Rows}
	if a.Count != len(a.Rows) {
		t.Caption += fmt.Sprintf("（共 %d 项，列出前 %d 项）", a.Count, len(a.Rows))
	}
	if len(a.Columns) > printedColumnsMax {
		t.Columns = []string{"序号", "项目", "内容"}
		t.Rows = nil
		for i, row := range a.Rows {
			for k, cell := range row {
				t.Rows = append(t.Rows, []string{strconv.Itoa(i + 1), a.Columns[k], cmp.Or(cell, noValue)})
			}
		}
	}
	return t
}

// riskTables returns the open vulnerabilities by region and by unit (a monitored organization).
func riskTables(summary *stats.Summary) (tables []printdoc.Table) {
	// The draft of an earlier release has no section on attacks, where the kinds of alerts belong.
	if summary.Attacks == nil {
		tables = append(tables, kindsTable(summary))
	}
	if summary.Risk == nil {
		return tables
	}
	// addTable adds a table of open vulnerabilities by level, with a row for the total. If withPostureScore is set, the
	// last column holds the posture score.
	addTable := func(caption, rowHeading string, rows []stats.RiskRow, withPostureScore bool) {
		t := printdoc.Table{Caption: caption, Columns: []string{rowHeading, "待修复漏洞", "危急", "高危", "中危", "低危"}}
		total := summary.Risk.Total
		total.Name = "合计"
		if withPostureScore {
			t.Columns = append(t.Columns, "态势得分")
		}
		if len(rows) != 1 {
			rows = append(slices.Clip(rows), total)
		}
		for _, r := range rows {
			cells := []string{cmp.Or(r.Name, "其他和未登记"), printdoc.Count(r.Open)}
			for _, n := range r.Levels {
				cells = append(cells, printdoc.Count(n))
			}
			if withPostureScore {
				cells = append(cells, scoreText(r.Score))
			}
			t.Rows = append(t.Rows, cells)
		}
		tables = append(tables, t)
	}
	if summary.Unit.ID != "" {
		if summary.Risk.Total.Open > 0 {
			addTable("待修复漏洞（统计时）", "范围", nil, false)
		}
		return tables
	}
	addTable("各地区漏洞和态势（统计时）", "地区", summary.Risk.Regions, true)
	if slices.ContainsFunc(summary.Risk.Units, func(r stats.RiskRow) bool { return r.Name != "" }) {
		addTable("各单位漏洞（统计时）", "单位", summary.Risk.Units, false)
	}
	return tables
}

func regionTables(summary *stats.Summary) []printdoc.Table {
	alerts := []string{stats.Alerts, stats.High}
	if hasGroups(summary) {
		alerts = []string{stats.Groups, stats.Alerts, stats.High}
	}
	return []printdoc.Table{countsTable("地区", alerts, summary.Regions, summary)}
}

func unitTables(summary *stats.Summary) []printdoc.Table {
	if !hasNamedUnits(summary) {
		return nil
	}
	return []printdoc.Table{countsTable("单位", []string{stats.Alerts, stats.High}, summary.Units, summary)}
}

// alertColumns holds the headings of the measures of alerts, which say whether they count groups or single alerts.
var alertColumns = map[string]string{stats.Groups: "告警（组）", stats.Alerts: "告警（条）", stats.High: "高危以上（条）"}

// countsTable returns a table of the given measures of alerts, the vulnerabilities and the cases. Several rows get a
// total. A row without a name is labelled "other and unregistered".
func countsTable(rowHeading string, alerts []string, rows []stats.Row, summary *stats.Summary) printdoc.Table {
	measures := slices.Clone(alerts)
	// The draft of an earlier release has its vulnerabilities only in Risk.
	if summary.Risk != nil && summary.Risk.Total.Open == summary.Total[stats.Findings] {
		measures = append(measures, stats.Findings)
	}
	measures = append(measures, stats.Tickets, stats.Closed, stats.Late, stats.Incidents)
	t := printdoc.Table{Caption: "各" + rowHeading + "情况", Columns: []string{rowHeading}}
	for _, m := range measures {
		t.Columns = append(t.Columns, cmp.Or(alertColumns[m], measureName(m)))
	}
	if len(rows) > 1 {
		rows = append(slices.Clip(rows), stats.Row{Name: "合计", Counts: summary.Total, NoData: summary.Coverage.HasNoData()})
	}
	for _, r := range rows {
		cells := []string{cmp.Or(r.Name, "其他和未登记")}
		for _, m := range measures {
			cell := printdoc.Count(r.Counts[m])
			if r.NoData && r.Counts[m] == 0 && slices.Contains(alerts, m) {
				cell = "无数据"
			}
			cells = append(cells, cell)
		}
		t.Rows = append(t.Rows, cells)
	}
	return t
}

// kindsTable returns the alert groups by kind or, in the draft of an earlier release, the alerts by their rules' class.
func kindsTable(summary *stats.Summary) printdoc.Table {
	t := printdoc.Table{Caption: "较多的告警类型（条）", Columns: []string{"类型", "告警", "排名"}}
	kinds := summary.Categories
	if summary.Attacks != nil {
		t.Caption = "较多的告警类型（组，不含误报）"
		kinds = summary.Attacks.Kinds
	}
	for i, k := range kinds {
		t.Rows = append(t.Rows, []string{k.Name, printdoc.Count(k.Count), strconv.Itoa(i + 1)})
	}
	return t
}

func incidentTable(summary *stats.Summary) printdoc.Table {
	return itemTable("安全事件", summary.Incidents, summary.Total[stats.Incidents], "等级", func(i stats.Item) string {
		return cmp.Or(i.Level.Name.ZH, "未定级")
	})
}

// pendingTable lists the tickets that are not closed, and shows whether each is overdue.
func pendingTable(summary *stats.Summary) printdoc.Table {
	return itemTable("未办结的工单", summary.OpenTickets, summary.Total[stats.Tickets]-summary.Total[stats.Closed],
		"时限", func(i stats.Item) string {
			// Late counts the ticket's deadlines that were missed.
			if i.Late != 0 {
				return "超期"
			}
			return "未到"
		})
}

// itemTable returns a table of cases. The table has one extra column, whose heading is column and whose values come
// from cell. If items holds fewer than total cases, the caption says that only the first ones are listed.
func itemTable(
	caption string, items []stats.Item, total int64, column string, cell func(stats.Item) string,
) printdoc.Table {
	caption += limitNote(total, len(items))
	t := printdoc.Table{Caption: caption, Columns: []string{"编号", "日期", "名称", "单位", column, "进度"}}
	for _, item := range items {
		t.Rows = append(t.Rows, []string{
			item.Number,
			item.Opened.In(stats.Beijing()).Format("01-02"),
			item.Title,
			cmp.Or(item.Unit, noValue),
			cell(item),
			item.Stage.ZH,
		})
	}
	return t
}

// print returns the report as PDF or DOCX, or its tables as XLSX.
func (r *report) print(format string, now time.Time) ([]byte, error) {
	d := *r.document(now)
	if format == spreadsheet.XLSX {
		var file bytes.Buffer
		err := spreadsheet.Write(&file, format, sheets(&d)...)
		return file.Bytes(), err
	}
	d.Draft = r.Workflow.State != Issued
	d.Signatures = r.Workflow.signatureLines()
	return d.Print(format)
}

// signatureLines describes the signatures of the review and the issue, or that of the user who recorded an approval.
func (w *workflow) signatureLines() (lines []string) {
	if w.EarlierReview != nil {
		lines = append(lines, "审核："+w.EarlierReview.Line(stats.Beijing()))
	}
	if w.lastStep().Approval != nil {
		return append(lines, "补录签发："+w.Signatures[len(w.Signatures)-1].Line(stats.Beijing()))
	}
	stepLabels := map[string]string{Review: "审核：", Issue: "签发："}
	for _, s := range w.Signatures {
		lines = append(lines, stepLabels[s.Step]+s.Line(stats.Beijing()))
	}
	return lines
}

var groupedNumber = lazyregexp.New(`^\d{1,3}(,\d{3})+$`)

// sheets returns the tables of a document as worksheets. It removes thousands separators, so that a spreadsheet can
// calculate with the numbers.
func sheets(d *printdoc.Document) (list []spreadsheet.Table) {
	for _, b := range d.Blocks {
		// The only form in a report is a recorded approval.
		if len(b.Fields) > 0 {
			form := spreadsheet.Table{Name: "审批记录", Columns: []string{"项目", "内容"}}
			for _, field := range b.Fields {
				form.Rows = append(form.Rows, []string{field.Name, field.Value})
			}
			list = append(list, form)
		}
		if b.Table == nil {
			continue
		}
		t := spreadsheet.Table{Name: b.Table.Caption, Columns: b.Table.Columns}
		if t.Name == "" && b.Chart != nil {
			t.Name = b.Chart.Caption
		}
		for _, row := range b.Table.Rows {
			row = slices.Clone(row)
			for i, cell := range row {
				if groupedNumber.MatchString(cell) {
					row[i] = strings.ReplaceAll(cell, ",", "")
				}
			}
			t.Rows = append(t.Rows, row)
		}
		list = append(list, t)
	}
	return list
}
