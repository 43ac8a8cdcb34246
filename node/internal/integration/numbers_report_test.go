package integration

import (
	"cmp"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/api"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/infra/alertkind"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/report"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/triage"
)

// keepRows returns the rows whose site and unit pass a test. Alert groups have no unit.
func (l lists) keepRows(keep func(site, unit string) bool) lists {
	l.groups = keepIf(l.groups, func(g triage.Group) bool { return keep(g.Origin.String(), "") })
	l.alerts = keepIf(l.alerts, func(a api.Alert) bool {
		return keep(a.Origin, strings.Join(a.Metadata["fengsui_unit"], "、"))
	})
	l.cases = keepIf(l.cases, func(r cases.Row) bool { return keep(r.Site.String(), r.Unit.Name) })
	l.vulnerabilities = keepIf(l.vulnerabilities, func(v vulnmgmt.Row) bool {
		return keep(v.Site.String(), v.Asset.Unit)
	})
	return l
}

// countMeasures counts the rows behind each measure of the statistics.
func (l lists) countMeasures() map[string]int {
	tickets := keepIf(l.cases, func(r cases.Row) bool { return r.Kind == cases.KindTicket })
	forVulnerabilities := keepIf(tickets, func(r cases.Row) bool { return r.Source == "weakness" })
	incidents := keepIf(l.cases, isIncident)
	isClosed := func(r cases.Row) bool { return !r.Closed.IsZero() }
	isTaken := func(g triage.Group) bool { return !isOpenGroup(g) || g.BlockedAddress != "" }
	isMajor := func(r cases.Row) bool { return r.Level.Rank == 1 || r.Level.Rank == 2 }
	isVerifiedWarning := func(r cases.Row) bool { return r.Kind == cases.KindWarning && !r.Answered.IsZero() }
	countFaulty := func(hasFault func(r cases.Row, s cases.ReportingStats) bool) int {
		return countIf(incidents, func(r cases.Row) bool {
			return slices.ContainsFunc(r.ReportingStats, func(s cases.ReportingStats) bool { return hasFault(r, s) })
		})
	}
	return map[string]int{
		stats.ReportedLate:    countFaulty(func(r cases.Row, s cases.ReportingStats) bool { return s.Late > 0 || s.Missing > 0 && !isClosed(r) }),
		stats.ReportMissing:   countFaulty(func(r cases.Row, s cases.ReportingStats) bool { return s.Missing > 0 && isClosed(r) }),
		stats.ReportedFalsely: countFaulty(func(_ cases.Row, s cases.ReportingStats) bool { return s.False > 0 }),
		stats.ReportWithheld:  countFaulty(func(_ cases.Row, s cases.ReportingStats) bool { return s.Withheld > 0 }),
		stats.Hits:            int(sumHits(l.groups)),
		stats.Alerts:          len(l.alerts),
		stats.High:            countIf(l.alerts, func(a api.Alert) bool { return a.Level <= 2 }),
		stats.Groups:          len(l.groups),
		stats.FurtherSteps:    len(l.groups) - len(mergeExploitSteps(l.groups)),
		stats.CriticalGroups:  countIf(l.groups, func(g triage.Group) bool { return g.Level == 1 }),
		stats.HighGroups:      countIf(l.groups, func(g triage.Group) bool { return g.Level == 2 }),
		stats.Unassigned:      countIf(l.groups, isOpenGroup),
		stats.Taken:           countIf(l.groups, isTaken),
		stats.Findings:        len(l.vulnerabilities),
		stats.Tickets:         len(tickets),
		stats.Closed:          countIf(tickets, isClosed),
		stats.Late:            countIf(tickets, func(r cases.Row) bool { return r.Late > 0 }),
		stats.Vulnerabilities: len(forVulnerabilities),
		stats.Unfixed:         len(forVulnerabilities) - countIf(forVulnerabilities, isClosed),
		stats.Incidents:       len(incidents),
		stats.Ungraded:        countIf(incidents, func(r cases.Row) bool { return r.Level.Rank == 0 }),
		stats.Major:           countIf(incidents, isMajor),
		stats.Misreported: countIf(incidents, func(r cases.Row) bool {
			return slices.ContainsFunc(r.ReportingStats, func(s cases.ReportingStats) bool {
				return s.Late+s.Missing+s.False+s.Withheld > 0
			})
		}),
		stats.Warnings: countIf(l.cases, isVerifiedWarning),
	}
}

func (l lists) countVulnerabilities(level int) int {
	return countIf(l.vulnerabilities, func(v vulnmgmt.Row) bool { return vulnmgmt.Level(v.Severity) == level })
}

// weeklyReport is a report with the lists of its period.
type weeklyReport struct {
	*comparison
	view   report.View
	week   lists
	byName map[string]lists // the rows behind each row of a table, by its first cell
	// named holds the numbers that texts can insert. They have been compared with their lists before they are added.
	named map[string]int64
}

func (c *comparison) compareWeeklyReport() {
	ctx := c.t.Context()
	id := sure(reportmod.BeginReport.Call(ctx, c.n.Client, api.BodyOf(reportmod.NewReport{Period: stats.Week}))).ID
	recount := reportmod.ActOnReportInput{ID: id, Body: report.Request{Action: report.Recount}}
	r := &weeklyReport{comparison: c, view: sure(reportmod.ActOnReport.Call(ctx, c.n.Client, recount))}
	c.route = "/reports/{id}"
	from, to := r.view.Period.From, r.view.Stats.Until
	period := url.Values{"from": {from.Format(time.RFC3339)}, "to": {to.Format(time.RFC3339Nano)}}
	r.week = readLists(c.n, period.Encode())
	all := r.week.alerts
	r.week.alerts = keepIf(all, func(a api.Alert) bool { return isBetween(a.When(), from, to) })
	expect(c, ".figures.before", "all", r.view.Stats.PreviousAlerts, countIf(all, func(a api.Alert) bool {
		return isBetween(a.When(), from.AddDate(0, 0, -7), to.AddDate(0, 0, -7))
	}))
	r.named = map[string]int64{"上期告警": r.view.Stats.PreviousAlerts}
	r.byName = map[string]lists{"合计": r.week}
	r.compareRows()
	r.compareHostsOfWeek()
	r.compareCharts()
	r.compareAttacks()
	r.compareMeans()
	r.compareTexts()
	r.compareTables()
}

func (r *weeklyReport) compareCounts(path, row string, got stats.Counts, rows lists) {
	want := rows.countMeasures()
	for measure := range got {
		_, hasList := want[measure]
		if !hasList && numbersWithoutList[r.route+" .figures.total{"+measure+"}"] == "" {
			r.failf("the measure %s is not compared: add it to countMeasures", measure)
		}
	}
	for measure, n := range want {
		expect(r.comparison, path, row+" "+measure, got[measure], n)
	}
}

func (r *weeklyReport) compareRiskRow(path string, got stats.RiskRow, rows lists, scope string) {
	expect(r.comparison, path+".open", got.Name, got.Open, len(rows.vulnerabilities))
	for level, n := range got.Levels {
		expect(r.comparison, path+".levels[]", got.Name, n, rows.countVulnerabilities(level+1))
	}
	want := new(0) // a unit has no score
	if scope != "" {
		want = cmp.Or(getAnswer[posture.Overview](r.n, "/risk/posture", "scope="+scope).Score, want)
	}
	expect(r.comparison, path+".score", got.Name, *cmp.Or(got.Score, new(0)), *want)
}

func (r *weeklyReport) compareRows() {
	const otherUnits = "其他和未登记"
	summary := &r.view.Stats
	r.compareCounts(".figures.total{}", "all", summary.Total, r.week)
	r.compareRiskRow(".figures.risk.total", summary.Risk.Total, r.week, r.n.cfg.Site)
	for i, region := range summary.Regions {
		rows := r.week.keepRows(func(site, _ string) bool { return site == strings.TrimSuffix(region.Scope, "!") })
		r.byName[region.Name] = rows
		r.compareCounts(".figures.regions[].counts{}", region.Name, region.Counts, rows)
		r.compareRiskRow(".figures.risk.regions[]", summary.Risk.Regions[i], rows, region.Scope)
	}
	for _, unit := range summary.Units {
		rows := r.week.keepRows(func(site, name string) bool { return name == unit.Unit && (name == "" || site == unit.Site) })
		rows.groups = nil
		r.byName[cmp.Or(unit.Name, otherUnits)] = rows
		r.compareCounts(".figures.units[].counts{}", unit.Name, unit.Counts, rows)
	}
	for _, unit := range summary.Risk.Units {
		r.compareRiskRow(".figures.risk.units[]", unit, r.byName[cmp.Or(unit.Name, otherUnits)], "")
	}
	r.named["归并后告警组"] = int64(len(mergeExploitSteps(r.week.groups)))
	r.named["待修复漏洞"] = int64(len(r.week.vulnerabilities))
	r.named["高危以上漏洞"] = int64(r.week.countVulnerabilities(1) + r.week.countVulnerabilities(2))
	r.named["态势得分"] = int64(*summary.Risk.Total.Score)
}

// expectNamed compares a number that texts can insert under a name.
func (r *weeklyReport) expectNamed(name, path string, got int64, want int) {
	expect(r.comparison, path, name, got, want)
	r.named[name] = int64(want)
}

func (r *weeklyReport) compareHostsOfWeek() {
	compare := func(name, field string, got int64, certainty compromise.Certainty, states ...compromise.State) {
		r.expectNamed(name, ".figures.compromised_hosts."+field, got, countHosts(r.week.hosts, certainty, states...))
	}
	got := r.view.Stats.CompromisedHosts
	allStates := []compromise.State{compromise.Open, compromise.Contained, compromise.Cleaned}
	compare("失陷主机", "compromised", got.Compromised, compromise.Compromised, allStates...)
	compare("未处置主机", "unhandled", got.Unhandled, compromise.Compromised, compromise.Open)
	compare("已隔离主机", "contained", got.Contained, compromise.Compromised, compromise.Contained)
	compare("已清除主机", "cleaned", got.Cleaned, compromise.Compromised, compromise.Cleaned)
	compare("高可疑主机", "highly_suspect", got.HighlySuspect, compromise.HighlySuspect, allStates...)
	compare("待核实主机", "unverified", got.Unverified, compromise.HighlySuspect, compromise.Open)
	r.named["跨站点入侵"] = int64(len(got.Campaigns))
}

func (r *weeklyReport) compareCharts() {
	summary := &r.view.Stats
	for _, day := range summary.Days {
		want := countIf(r.week.alerts, func(a api.Alert) bool {
			return a.Level <= 2 && a.When().In(stats.Beijing()).Format("01-02") == day.Name
		})
		expect(r.comparison, ".figures.days[].count", day.Name, day.Count, want)
	}
	for _, interval := range summary.Attacks.Timeline {
		for level, got := range interval.Levels {
			// On the first day of a week, the intervals are hours.
			want := countIf(r.week.alerts, func(a api.Alert) bool {
				at := a.When().In(stats.Beijing())
				isWithin := at.Format("01-02") == interval.Name || at.Format("15")+":00" == interval.Name
				return a.Level == level+1 && isWithin
			})
			expect(r.comparison, ".figures.attacks.timeline[].levels[]", interval.Name, got, want)
		}
	}
	for _, class := range summary.Categories {
		want := countIf(r.week.alerts, func(a api.Alert) bool { return alertkind.ChineseName(a.Category) == class.Name })
		expect(r.comparison, ".figures.kinds[].count", class.Name, class.Count, want)
	}
	for _, kind := range summary.Attacks.Kinds {
		want := countIf(r.week.groups, func(g triage.Group) bool {
			return g.State != triage.StateFalsePositive && alertkind.ChineseName(g.Kind()) == kind.Name
		})
		expect(r.comparison, ".figures.attacks.kinds[].count", kind.Name, kind.Count, want)
	}
}

func (r *weeklyReport) compareAttacks() {
	const path = ".figures.attacks."
	got := r.view.Stats.Attacks
	// The list of attackers covers the last day, which may begin before the week.
	attackers := keepIf(r.week.attackers, func(a compromise.Attacker) bool {
		return sumAttack(r.week.groups, a.Address).groups > 0
	})
	r.expectNamed("攻击源", path+"attacker_count", got.AttackerCount, len(attackers))
	// The test's sites do not enforce blocks, so every order is refused and no attacker is blocked.
	r.expectNamed("封禁地址", path+"blocked", got.Blocked, 0)
	r.expectNamed("隔离主机", path+"isolated", got.Isolated, 0)
	expect(r.comparison, path+"block_rows", "all", got.BlockRows, len(got.Blocks))
	expect(r.comparison, path+"measure_rows", "all", got.MeasureRows, len(got.Measures))
	r.expectNamed("未生效指令", path+"refused", got.Refused, countIf(r.week.groups, func(g triage.Group) bool {
		return g.BlockedAddress != ""
	}))
	r.expectNamed("未封禁攻击源", path+"unblocked", got.Unblocked, countIf(attackers, func(a compromise.Attacker) bool {
		return sumAttack(r.week.groups, a.Address).level <= 2
	}))
	for _, a := range got.Attackers {
		want := sumAttack(r.week.groups, a.Address)
		expect(r.comparison, path+"attackers[].hits", a.Address, a.Hits, want.hits)
		expect(r.comparison, path+"attackers[].level", a.Address, a.Level, want.level)
		expect(r.comparison, path+"attackers[].victim_count", a.Address, a.VictimCount, len(want.victims))
		r.compareBlock(path+"attackers[].outcome", "target="+a.Address, a.Outcome)
	}
	for _, b := range got.Blocks {
		site := r.n.cfg.Site
		if b.SiteName == "天河区" {
			site = "440106"
		}
		r.compareBlock(path+"blocks[].outcome", "target="+b.Address+"&site="+site+"!", b.Outcome)
	}
	for _, b := range got.Measures {
		r.compareBlock(path+"measures[].outcome", "target="+b.Address, b.Outcome)
	}
	for _, victim := range got.Victims {
		attacks := keepIf(r.week.groups, func(g triage.Group) bool {
			isNamed := strings.HasSuffix(victim.Name, "（"+g.Victim+"）") ||
				strings.HasSuffix(" "+victim.Name, " "+g.Victim)
			isBelow := strings.HasPrefix(victim.Name, "天河区 ")
			isAttack := g.State != triage.StateFalsePositive && !g.AttackerInside && g.Detector != alert.Lead &&
				slices.ContainsFunc(attackers, func(a compromise.Attacker) bool { return a.Address == g.Attacker })
			isCall := g.Stage == "control" || g.Stage == "exfiltration" || g.Kind() == alertkind.Mining
			return isNamed && isBelow == (g.Origin.String() != r.n.cfg.Site) && isAttack && !isCall
		})
		expect(r.comparison, path+"victims[].count", victim.Name, victim.Count, sumHits(attacks))
	}
}

func (r *weeklyReport) compareMeans() {
	compare := func(name string, got stats.Mean, span func(cases.Row) (from, to time.Time)) {
		var count int
		var sum time.Duration
		for _, row := range r.week.cases {
			if from, to := span(row); row.Kind != cases.KindWarning && !from.IsZero() && !to.Before(from) {
				count++
				sum += to.Sub(from)
			}
		}
		expect(r.comparison, ".figures."+name+".cases", "all", got.Cases, count)
		seconds := func(minutes float64) int { return int(math.Round(60 * minutes)) }
		expect(r.comparison, ".figures."+name+".minutes", "all, in seconds", seconds(got.Minutes),
			seconds(sum.Minutes()/float64(max(count, 1))))
	}
	summary := &r.view.Stats
	compare("respond", summary.TimeToRespond, func(row cases.Row) (_, _ time.Time) { return row.Opened, row.Answered })
	compare("close", summary.Close, func(row cases.Row) (_, _ time.Time) { return row.Opened, row.Closed })
	compare("detect", summary.TimeToDetect, func(row cases.Row) (from, to time.Time) {
		if isIncident(row) {
			return row.Occurred, row.Opened
		}
		return from, to
	})
}

// derivedPlaceholders word numbers that are compared: the share of closed tickets, the change of alerts and the means.
var derivedPlaceholders = []string{"办结率", "比上期", "平均发现用时", "平均响应用时", "平均办结用时"}

func parseCount(text string) (int64, bool) {
	n, err := strconv.ParseInt(strings.ReplaceAll(text, ",", ""), 10, 64)
	return n, err == nil
}

// compareTexts checks every placeholder, and that the suggested texts have no number but through one.
func (r *weeklyReport) compareTexts() {
	measures := r.week.countMeasures()
	for _, number := range r.view.Numbers {
		if slices.Contains(derivedPlaceholders, number.Name) || number.Name == "失陷域控" { // a list of names
			continue
		}
		want, isCompared := r.named[number.Name]
		if n, ok := measures[number.Measure]; ok {
			want, isCompared = int64(n), true
		}
		if got, _ := parseCount(number.Value); !isCompared || got != want {
			r.failf("{%s} = %s, want it compared with its list (%d)", number.Name, number.Value, want)
		}
	}
	digit := regexp.MustCompile(`\d`)
	for _, section := range r.view.Sections {
		if digit.MatchString(strings.ReplaceAll(section.Body, "满分 100 分", "")) {
			r.failf("got the text %q, want its numbers as placeholders", section.Body)
		}
	}
}

// compareTables checks every cell of the printed report that is a number.
func (r *weeklyReport) compareTables() {
	measuresByColumn := map[string]string{
		"告警（组）": stats.Groups, "告警（条）": stats.Alerts, "高危以上（条）": stats.High, "待修复漏洞": stats.Findings,
		"工单": stats.Tickets, "办结": stats.Closed, "超期": stats.Late, "事件": stats.Incidents,
	}
	countCell := func(row, column string) (int, bool) {
		rows, hasRows := r.byName[row]
		if level := slices.Index([]string{"危急", "高危", "中危", "低危"}, column); level >= 0 {
			return rows.countVulnerabilities(level + 1), hasRows
		}
		switch column {
		case "攻击次数":
			return int(sumAttack(r.week.groups, row).hits), true
		case "态势得分":
			risk := r.view.Stats.Risk
			i := slices.IndexFunc(risk.Regions, func(region stats.RiskRow) bool { return region.Name == row })
			return *append([]stats.RiskRow{risk.Total}, risk.Regions...)[i+1].Score, true
		}
		n, isMeasure := rows.countMeasures()[measuresByColumn[column]]
		return n, hasRows && isMeasure
	}
	_, tables := printDocument(r.t, r.n, "/reports/"+r.view.ID)
	cellCount := 0
	for _, table := range tables {
		for _, row := range table[1:] {
			for i, cell := range row {
				got, isNumber := parseCount(cell)
				if !isNumber {
					continue
				}
				cellCount++
				if want, ok := countCell(row[0], table[0][i]); !ok || got != int64(want) {
					r.failf("got %d for %s of %s, want it compared with its list (%d)", got, table[0][i], row[0], want)
				}
			}
		}
	}
	if cellCount == 0 {
		r.t.Fatal("the printed report has no numbers in tables")
	}
}
