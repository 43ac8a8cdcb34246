package integration

import (
	"errors"
	"hash/maphash"
	"net/netip"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
	"fengsui/node/soc/report"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/triage/grouping"
)

// reportCounts holds the numbers by which a report is judged to be complete.
type reportCounts struct {
	alerts, urgentAlerts, groups, attackers int64
	isPartial                               bool
}

func readReportCounts(v *report.View) reportCounts {
	return reportCounts{
		alerts:       v.Stats.Total[stats.Alerts],
		urgentAlerts: v.Stats.Total[stats.High],
		groups:       v.Stats.Total[stats.Groups],
		attackers:    v.Stats.Attacks.AttackerCount,
		isPartial:    v.Stats.Attacks.Partial || v.Stats.RetainedSince != "",
	}
}

// nameThirtyDays returns the name of the period that ended some days ago.
func nameThirtyDays(daysAgo int) string {
	last := time.Now().In(stats.Beijing()).AddDate(0, 0, -daysAgo)
	return last.AddDate(0, 0, -29).Format(time.DateOnly) + "_" + last.Format(time.DateOnly)
}

// awaitDailyTotals waits until the totals reach back to the first day of a period.
func (n *testNode) awaitDailyTotals(period string) {
	firstDay := period[:len(time.DateOnly)]
	n.w.waitAtMost(time.Hour, "the daily totals", func() error {
		if getAnswer[stats.Summary](n, "/statistics", "period="+firstDay+"&scope="+n.cfg.Site+"!").Coverage.HasGap(stats.GapCounting) {
			task.Sleep(n.w.t.Context(), 3*time.Second)
			return errors.New("they are still being filled")
		}
		return nil
	})
}

func (n *testNode) draftReport(period string) *report.View {
	return new(sure(reportmod.BeginReport.Call(n.w.t.Context(), n.Client, api.BodyOf(reportmod.NewReport{Period: period}))))
}

func (n *testNode) recountReport(id string) *report.View {
	request := reportmod.ActOnReportInput{ID: id, Body: report.Request{Action: report.Recount}}
	return new(sure(reportmod.ActOnReport.Call(n.w.t.Context(), n.Client, request)))
}

// countGenerated counts a period in the ledger, which checkStreams has shown to hold all that was generated. The
// generator itself cannot be asked, because a kept province was filled by another run.
func (p *agedProvince) countGenerated(period stats.Period) (want reportCounts) {
	type groupKey struct {
		site, source, target string
		rule                 uint64
		day                  int64
	}
	seed := maphash.MakeSeed()
	groups := map[uint64]bool{}
	attackers := map[netip.Addr]bool{}
	from, to := period.From.UnixNano(), period.To.UnixNano()
	overlaps := func(e *journal.Entry) bool { return e.To >= from && e.From < to }
	count := func(a *alertfeed.Alert) {
		if a.Time.Before(period.From) || !a.Time.Before(period.To) {
			return
		}
		want.alerts++
		if a.Class == wire.ClassAlarm.Word() {
			want.urgentAlerts++
		}
		if a.Epoch != historyEpoch || a.Origin == p.node.Site.String() { // a real node raised it while the province was filled
			g := grouping.FromAlert(&a.Alert)
			groups[maphash.Comparable(seed, g.ComputeID())] = true
			if g.HasOutsideAttacker() {
				attackers[netip.MustParseAddr(g.Attacker)] = true
			}
			return
		}
		day := int64(a.Time.Sub(period.From) / (24 * time.Hour))
		key := groupKey{a.Origin, a.SrcIP, a.DestIP, uint64(a.SID), day}
		groups[maphash.Comparable(seed, key)] = true
		attacker, _ := netip.ParseAddr(a.SrcIP)
		attackers[attacker] = true
	}
	span := records.Span{Since: period.From, Wanted: overlaps}
	sure(p.node.records.Feed.Follow("test", nil).Read(p.t.Context(), span, count))
	want.groups = int64(len(groups))
	want.attackers = int64(len(attackers))
	return want
}

// timeReport drafts the report of 30 days, and checks that it has counted all that was generated for them.
func (p *agedProvince) timeReport() (draft *report.View) {
	// A period has only one report, so a province that was kept needs another period each time.
	period := nameThirtyDays(1 + len(getAnswer[[]report.Entry](p.testNode, "/reports", "")))
	p.timeStep("waiting for the daily totals of 30 days", func() { p.awaitDailyTotals(period) })
	p.timeStep("the report of 30 days", func() { draft = p.draftReport(period) })
	p.timeCalls("recounting that report", 3, func() { p.recountReport(draft.ID) })
	p.timeCalls("opening that report", 5, func() { getAnswer[any](p.testNode, "/reports/"+draft.ID, "") })
	got, want := readReportCounts(draft), p.countGenerated(draft.Period)
	p.t.Logf("the report counts %+v", got)
	if got != want {
		p.t.Errorf("the report counts %+v, want %+v", got, want)
	}
	planned := float64(p.size.alerts) * 30 * 24 / historySpan.Hours()
	if alerts := float64(got.alerts); alerts < 0.98*planned || alerts > 1.02*planned {
		p.t.Errorf("the report counts %.0f alerts, want about %.0f", alerts, planned)
	}
	return draft
}
