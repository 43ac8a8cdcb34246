package report

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/printdoc"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/stats"
	"fengsui/node/storage/docstore/docstoretest"
)

// registers stands for those of a plan.
type registers struct {
	lists    []cases.RecordList
	attached map[string][]cases.Attachment // by the kind of report
	recorded map[string]cases.Entry
	records  map[string][]cases.Record // by register
}

func (r *registers) Register(_ context.Context, _ cases.Caller, _ identity.Site, id string) (cases.RecordList, error) {
	return cases.RecordList{Records: r.records[id]}, nil
}

func (r *registers) Registers(context.Context, cases.Caller, identity.Site) ([]cases.RecordList, error) {
	return r.lists, nil
}

func (r *registers) Record(_ context.Context, _ cases.Caller, id string, in cases.Entry) (cases.RecordList, error) {
	r.recorded = map[string]cases.Entry{id: in}
	return cases.RecordList{}, nil
}

func (r *registers) Attachments(_ context.Context, report string, _ time.Time) ([]cases.Attachment, error) {
	return r.attached[report], nil
}

// says submits a draft, and wants some texts in the frozen document.
func (s *site) says(v View, want ...string) {
	s.t.Helper()
	must(s.Write(s.t.Context(), staff("chen"), v.ID, "next", Edit{Body: "无"}))
	must(s.Act(s.t.Context(), staff("chen"), v.ID, Request{Action: Submit, ToUnits: !v.isForUnit()}))
	document := must(s.loadOwn(v.ID)).Content.Frozen
	for _, text := range want {
		if all := fmt.Sprint(document.Title, document.Masthead, document.Blocks,
			sheets(document)); !strings.Contains(all, text) {
			s.t.Errorf("no %q in %s", text, all)
		}
	}
	must(document.Print(printdoc.PDF))
}

func TestAReportHasAllOpenVulnerabilitiesAndThePostureScore(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		s.EachOpenVulnerability = func(each func(identity.Site, string, int)) error { // none has a ticket
			each(county, "卫健局", 1)
			each(county, "卫健局", 2)
			each(silent, "教育局", 3)
			each(city, "", 4)
			return nil
		}
		s.Score = func(_ context.Context, scope string) (*int, error) {
			return map[string]*int{"": new(71), county: new(48)}[scope], nil
		}
		v := must(s.Begin(t.Context(), staff("chen"), stats.Month))
		s.says(v, "待修复漏洞 4 个，其中高危以上 2 个。态势得分为 71 分（满分 100 分）。",
			"[天河区 2 1 1 0 0 48] [广州市本级 1 0 0 0 1 –] [白云区 1 0 0 1 0 –] [合计 4 1 1 1 1 71]",
			"[卫健局 2 1 1 0 0] [教育局 1 0 0 1 0] [其他和未登记 1 0 0 0 1] [合计 4 1 1 1 1]")
		if check := must(s.Check(t.Context(), v.ID)); !check.TotalsAgree || check.Differences != nil {
			t.Errorf("check: %+v", check)
		}
	})
}

func TestNoAuthorOfAReportApprovesIt(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		id := s.draft().ID
		for seen, name := range []string{"luo", "leader", "chen"} { // the last leaves no name of the others on the text
			must(s.Write(t.Context(), staff(name), id, "overview", Edit{Body: name, BaseVersion: seen}))
		}
		s.act(staff("xu"), s.act(staff("fang"), View{Head: Head{ID: id}}, Submit, ""), Return, "")
		v := s.act(staff("fang"), View{Head: Head{ID: id}}, Submit, "")
		s.act(staff("fang"), v, Review, "who has submitted")
		s.act(staff("chen"), v, Review, "who has written")
		s.act(staff("luo"), v, Review, "who has written")
		s.act(staff("xu"), v, Review, "")
		s.act(staff("leader"), v, Issue, "who has written")
		deputy := staff("deputy")
		deputy.Leader = true
		s.act(deputy, v, Issue, "")
	})
}

func TestDailyFirstAndAcceptanceReportsCarryTheirAttachments(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		wide := strings.Fields("单位 一 二 三 四 五 六 七")
		s.Registers = &registers{attached: map[string][]cases.Attachment{
			stats.Daily: {
				{Name: cases.Word{ZH: "问题跟踪"}, Columns: []string{"问题描述"}, Rows: [][]string{{"日志中断"}}, Count: 3},
			},
			stats.FirstAnalysis: {
				{
					Name:    cases.Word{ZH: "上线检查"},
					Columns: wide,
					Rows:    [][]string{strings.Fields("档案馆 通过 通过 通过 通过 通过 通过 不通过")},
					Count:   1,
				},
			},
			stats.Acceptance: {
				{Name: cases.Word{ZH: "交付计划"}, Columns: []string{"交付项"}, Rows: [][]string{{"部署探针"}}, Count: 1},
			},
		}}
		for period, want := range map[string][]string{
			"1999-12-30":                   {"1999 年 12 月 30 日总体安全态势报告", "日报", "附件 1　问题跟踪（共 3 项，列出前 1 项）", "日志中断"},
			"1999-12-01_1999-12-07_first":  {"首次威胁分析报告", "告警 1,234 条", "[1 单位 档案馆]", "[1 七 不通过]"},
			"1999-01-01_1999-12-31_accept": {"项目验收报告（1999 年 1 月 1 日至 1999 年 12 月 31 日）", "部署探针"},
		} {
			s.says(must(s.Begin(t.Context(), staff("chen"), period)), want...)
		}
		for _, period := range []string{
			"1999-12-32", "2000-01-02", "1999-12-01_1999-12-07_", "1999-12-01_1999-12-07_daily",
		} {
			if _, err := s.Begin(t.Context(), staff("chen"), period); err == nil {
				t.Errorf("%s is taken", period)
			}
		}
	})
}

func TestFiveKindsOfReportCountOneSetOfCasesAlike(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		s.Cases = func(_ context.Context, _ cases.Caller, f cases.Filter, each func(*cases.Row) bool) error {
			// a ticket a day
			for at := time.Date(1999, 1, 1, 0, 0, 0, 0, stats.Beijing()); at.Year() == 1999; at = at.AddDate(0, 0, 1) {
				if !at.Before(f.From) && at.Before(f.To) {
					each(&cases.Row{Kind: cases.KindTicket, Site: county, Opened: at, Closed: at})
				}
			}
			return nil
		}
		for period, want := range map[string]int64{
			"1999-W07":                     7,
			"1999-12":                      31,
			"1999-H1":                      181,
			"1999-H2":                      184,
			"1999":                         365,
			"1999-01-01_1999-12-31_accept": 365,
		} {
			v := must(s.Begin(t.Context(), staff("chen"), period))
			if got := v.Stats.Total[stats.Tickets]; got != want || !must(s.Check(t.Context(), v.ID)).TotalsAgree {
				t.Errorf("%s has %d tickets, want %d in rows that add up", period, got, want)
			}
		}
	})
}

func TestIndicatorsOfFourGroupsAreComputedAndRecorded(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		ctx, now, people := t.Context(), time.Now(), directorytest.Empty(docstoretest.New(t), city)
		for _, name := range []string{"卫健局", "教育局"} {
			must(people.Units.Save(ctx, directory.Unit{Name: name}))
		}
		must(people.Persons.Save(ctx, directory.Person{Name: "林涛", Unit: "卫健局", FiledRole: directory.FiledLeader}))
		must(people.Persons.Save(ctx, directory.Person{Name: "李敏", Unit: "卫健局", FiledRole: directory.FiledResponder}))
		must(people.Assets.Save(ctx, directory.Asset{Name: "门户", IP: "10.0.0.8"}))
		kept := &registers{
			lists: []cases.RecordList{
				{},
				{Clocks: []cases.Clock{{State: cases.Running}}},
				{Clocks: []cases.Clock{{State: cases.Overdue}}},
			},
		}
		s.Registers, s.Directory = kept, people.View
		s.CountVulnerabilities = func(string) (open, fixed int, _ error) { return 1, 3, nil }
		s.Score = func(context.Context, string) (*int, error) { return new(71), nil }
		s.rows = []cases.Row{
			{
				Kind:     cases.KindIncident,
				Site:     county,
				Level:    cases.Level{Rank: 2},
				Occurred: now.Add(-time.Hour),
				Opened:   now,
				Answered: now.Add(5 * time.Minute),
			},
			{Kind: cases.KindTicket, Site: county, Closed: now},
			{Kind: cases.KindTicket, Site: county, Late: 1},
			{Kind: cases.KindTicket, Site: county},
		}
		must(s.Assess(ctx, staff("chen").Caller, stats.Year))
		for group, want := range map[string]string{
			"安全管理指标": "台账按期率 50.0%（1/2），目标 ≥ 95%，未达标\n责任人备案率 50.0%（1/2），目标 ≥ 100%，未达标\n" +
				"事件规范报告率 100.0%（1/1），目标 ≥ 100%，达标",
			"安全建设指标": "资产信息完整率 0.0%（0/1），目标 ≥ 95%，未达标\n资产按期核对率 100.0%（1/1），目标 ≥ 90%，达标",
			"运行能力指标": "工单办结率 33.3%（1/3），目标 ≥ 90%，未达标\n工单按期率 66.6%（2/3），目标 ≥ 90%，未达标\n" +
				"平均发现用时（分钟） 60，目标 ≤ 60，达标\n平均响应用时（分钟） 5，目标 ≤ 30，达标",
			"安全态势指标": "态势得分 71，目标 ≥ 80，未达标\n漏洞修复率 75.0%（3/4），目标 ≥ 90%，未达标\n重大以上事件 1，目标 ≤ 0，未达标",
		} {
			if got := kept.recorded["kpi"].Fields[group]; got != want {
				t.Errorf("%s: %s", group, got)
			}
		}
	})
}
