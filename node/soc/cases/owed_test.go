package cases

import (
	"slices"
	"testing"
	"time"
)

func TestAProgressReportIsOwedAgain(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		const progress = "progress.office"
		place := func(id string) int {
			return slices.IndexFunc(must(home.Due(t.Context(), officer, Filter{})), func(d Due) bool {
				return d.Clock.ID == id
			})
		}
		n := home.incident()
		above.approve(n)
		for _, want := range [][2]string{{Running, OnTime}, {Overdue, Late}} {
			k := home.view(n).clock(progress)
			is(t, want[0]+" true true", k.State, place(progress) >= 0, place(progress) < place("closure.3"))
			home.enter(officer, n, k.Offer.Entry)
			is(t, want[1]+" -1", home.view(n).clock(progress).State, place(progress))
			pass(4*time.Hour + time.Minute)
		}
		is(t, "2 0", len(home.told("again/"+progress)), len(home.told("due/"+progress)))
		is(t, "0", len(home.told("missed/"+progress)))
		pass(4 * time.Hour)
		is(t, "true", home.told("missed/" + progress)[0].Leader)
	})
}

func TestAServerThatAnswersIsNotNamedAsTheAttacker(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.open(OpenRequest{Kind: KindIncident, Title: "网页后门", Address: "10.0.0.8"})
		home.enter(officer, n, entry(HopAdded, "source", "10.0.0.8", "target", "198.51.100.88").saying("应答命令"))
		is(t, "198.51.100.88", must(home.load(t.Context(), officer, n)).fieldValue("告警.来源", nil))
	})
}

func TestASuspicionReachesTheCityOnItsForm(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		const form = "suspected incident"
		n := home.open(OpenRequest{Kind: KindIncident, Title: "登录页异常"})
		report := entry(reported, "via", inWriting, "form", form).by("县应急指挥部办公室")
		report.To = []string{"市应急指挥部办公室"}
		home.refuses(officer, n, report, "field missing")
		home.finish(n, form)
		home.enter(officer, n, report)
		got := above.view(n).Reports[0]
		is(t, form+" 8 440100", got.Form.EN, len(got.Fields), home.view(n).Reports[0].Receipts[0].Site)
	})
}

func TestADecisionIsKeptAndItsTaskFallsDue(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n, at := home.incident(), time.Now()
		home.enter(analyst, n, entry(Decided).saying("先断网，再取证"),
			entry(TaskAdded, "owner", "何俊杰", "until", "2000-01-01 09:00").saying("断网"))
		v := above.view(n)
		decision := v.line(Decided)
		is(t, "先断网，再取证 黄伟 true 何俊杰 0", decision.Text, decision.Who.FullName, decision.At.Equal(at),
			v.Tasks[len(v.Tasks)-1].Owner, len(home.told("task/")))
		pass(time.Hour)
		is(t, "1", len(home.told("task/")))
	})
}

func (v View) owed(id string) Obligation {
	return find(v.Obligations, func(o Obligation) bool { return o.ID == id })
}

// countReports returns how many reports were late, missing and waived.
func (s *site) countReports(who string) []int {
	all := must(s.ReportingStats(s.t.Context(), officer, Filter{}))
	counts := find(all, func(r ReportingStats) bool { return r.Who.EN == who })
	return []int{counts.Late, counts.Missing, counts.Waived}
}

func TestClosingKeepsWhatWasNotDone(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.open(OpenRequest{Kind: KindIncident, Title: "勒索", Class: "勒索软件事件"})
		home.enter(officer, n, entry(verified, "level", "IV"), entry("涉嫌犯罪"), entry("步骤完成", "step", "1"))
		duties := []string{"crime", "crime.scene", "report.verified", "closure.4", "step.2"}
		for _, id := range duties {
			is(t, id+" open", id, home.view(n).owed(id).State)
		}
		home.enter(officer, n, entry(closed))
		v := above.view(n)
		for _, id := range duties {
			is(t, id+" missing", id, v.owed(id).State)
		}
		is(t, "overdue true 01007 true", v.clock("crime").State, v.clock("crime").Past, v.ClassCode, v.owed("step.1").ID == "")
		is(t, "[0 1 0] [0 2 0]", above.countReports("county cyberspace office"), above.countReports("incident unit"))
	})
}

func TestADutyIsWaivedOnlyWithAReason(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		waive := func(id string) Entry { return entry(Waived, "duty", id, "reason", "已当面汇报") }
		home.refuses(officer, n, entry(Waived, "duty", "report.verified"), "wants its reason")
		home.refuses(officer, n, waive("report.nothing"), "no open duty")
		home.refuses(archives, n, waive("report.first"), "staff")
		home.enter(officer, n, waive("report.verified"), waive("step.1"))
		home.refuses(officer, n, waive("step.1"), "no open duty")
		o := above.view(n).owed("report.verified")
		is(t, "waived 已当面汇报 周晓雯 waived", o.State, o.Reason, o.Who.FullName, above.view(n).owed("step.1").State)

		// A regrading asks for a new report, which the earlier waiver does not cover.
		home.enter(officer, n, entry(regraded, "level", "II"), entry(regraded, "level", "III", "reason", "查清了"))
		suspicion := entry(reported, "via", byPhone, "subject", "可能发生事件", "level", "III")
		home.enter(officer, n, suspicion.by("县应急指挥部办公室").to("市应急指挥部办公室"))
		home.refuses(officer, n, waive("possible.city"), "no open duty")
		above.enter(officer, n, waive("possible.city"))
		home.enter(officer, n, entry(closed))
		home.refuses(officer, n, waive("step.2"), "read-only")
		is(t, "[0 1 1]", above.countReports("county cyberspace office"))
	})
}

func TestAtOnceAndPromptlyCanBeLate(t *testing.T) {
	underPlan(t, "j1", func(t *testing.T, s *site) {
		n := s.open(OpenRequest{Kind: KindIncident, Title: "蠕虫"})
		s.enter(officer, n, entry(graded, "level", "III"))
		for _, want := range []struct {
			after  time.Duration
			states string
		}{{9 * time.Minute, "running running"}, {2 * time.Minute, "overdue running"}, {time.Hour, "overdue overdue"}} {
			pass(want.after)
			is(t, want.states, s.view(n).clock("report.now").State, s.view(n).clock("report.superior").State)
		}
		s.enter(officer, n, s.view(n).clock("report.now").Offer.Entry)
		k := s.view(n).clock("report.now")
		is(t, "late 1h1m2s true", k.State, k.LateBy, k.Due.IsZero())
		s.enter(officer, n, entry(closed))
		is(t, "[1 1 0] missing", s.countReports("incident unit"),
			s.view(n).owed("duty.bulletin to all units concerned in the city").State)
	})
}

func TestGradingStartsTheClocks(t *testing.T) {
	for _, id := range []string{"default", "default@2"} {
		underPlan(t, id, func(t *testing.T, s *site) {
			n := s.open(OpenRequest{Kind: KindIncident, Title: "篡改"})
			s.enter(officer, n, entry(graded, "level", "IV"))
			pass(49 * time.Hour)
			s.enter(officer, n, entry(verified, "level", "IV"))
			v := s.view(n)
			is(t, "overdue overdue false", v.clock("closure.4").State, v.clock("report.call-gov").State,
				v.clock("closure.4").Past)
		})
	}
}

func TestAFactThatADeadlineNeedsIsAskedFor(t *testing.T) {
	for _, c := range []struct{ plan, class, fact, answer, clock string }{
		{"j2", "计算机病毒事件", "target", "网站", "virus.website"},
		{"j2", "", "class", "网页篡改事件", "deface.report"},
		{"l", "", "reach", "跨地区", "upward.3"},
		{"cac", "", "infrastructure", "涉及", "report.cii"},
	} {
		underPlan(t, c.plan, func(t *testing.T, s *site) {
			n := s.open(OpenRequest{Kind: KindIncident, Title: c.plan, Class: c.class})
			s.enter(officer, n, entry(verified, "level", "III"))
			is(t, "open true", s.view(n).owed("fact."+c.fact).State, s.view(n).clock(c.clock).ID == "")
			s.enter(officer, n, entry(s.view(n).owed("fact."+c.fact).Answer.Entry.What, c.fact, c.answer))
			is(t, "running true", s.view(n).clock(c.clock).State, s.view(n).owed("fact."+c.fact).ID == "")
		})
	}
	underPlan(t, "j2", func(t *testing.T, s *site) {
		n := s.open(OpenRequest{Kind: KindIncident, Title: "拒绝服务", Class: "拒绝服务事件"})
		s.enter(officer, n, entry(verified, "level", "IV"), entry(closed))
		v := s.view(n)
		is(t, "missing missing true", v.owed("fact.target").State, v.owed("step.5").State, v.owed("step.6").ID == "")
	})
}

func TestAResponseWithoutAProgressReportLacksOne(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		above.approve(n)
		above.approve(n)
		is(t, "missing [0 1 0]", above.view(n).owed("progress.office").State, above.countReports("county command office"))
	})
}

func TestATicketWithoutAlertsHasNoAttacker(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.open(OpenRequest{Kind: KindTicket, Title: "弱口令", Unit: "档案馆"})
		is(t, "无", home.view(n).form("incident notice").Fields[1].Value)
	})
}

func TestRegistersShowWhatIsStillOwed(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		is(t, "[隐患排查 风险评估 容灾备份]", home.addRecord("prevention", "安全检查", "已查").Records[0].Missing)
		home.addRecord("topic-meeting", "议题", "补丁", "日期", "2000-01-01", "解决方案", "升级")
		home.addRecord("training-plan", "内容", "钓鱼邮件", "计划日期", "2000-01-05")
		countOverdue := func(register string) (n int) {
			for _, k := range must(home.Register(t.Context(), officer, "", register)).Clocks {
				if k.State == Overdue {
					n++
				}
			}
			return n
		}
		is(t, "0 0", countOverdue("topic-meeting"), countOverdue("training-plan"))
		pass(6 * day)
		is(t, "2 1", countOverdue("topic-meeting"), countOverdue("training-plan"))
	})
}

func TestPrecautionsIncludeTheMachineRoom(t *testing.T) {
	underPlan(t, "j2", func(t *testing.T, s *site) {
		fields := s.addRecord("precautions", "防雷", "有", "防静电", "有", "恒温", "22℃").Records[0].Fields
		is(t, "有 有 22℃", fields["防雷"], fields["防静电"], fields["恒温"])
	})
}
