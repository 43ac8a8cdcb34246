package cases

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/site/policy"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/plan"
)

// underPlan runs a test with one site that follows a shipped plan.
func underPlan(t *testing.T, id string, test func(*testing.T, *site)) {
	synctest.Test(t, func(t *testing.T) { test(t, newSite(t, city, must(activeplan.Open(id)))) })
}

func (e Entry) to(roles ...string) Entry { e.To = roles; return e }

func TestAnAnswerThatThePlanDoesNotListIsRefused(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.open(OpenRequest{Kind: KindIncident, Title: "泄露", Address: "10.0.0.8"})
		home.refuses(officer, n, entry(verified, "系统损失", "很严重"), "it has: 特别严重 (especially_severe), 严重 (severe)")
		home.refuses(officer, n, entry(verified, "系统损夫", "严重"), `asks no "系统损夫"`)
		advice := must(home.Advise(t.Context(), officer, n, map[string]string{
			"loss":        "small",
			"data.threat": "serious",
		}))
		is(t, "IV [{受害数据 data.kind}]", advice.Level.Key, advice.Unanswered)
	})
}

func TestTheDataMarkOfAnAssetFeedsTheGrading(t *testing.T) {
	p := defaultPlans().InForce().Plan
	for mark, want := range map[string]string{
		"":                                "IV",
		"state secret":                    "II",
		"important sensitive information": "II",
		"key data":                        "II",
	} {
		facts := assetFacts(p, Asset{Data: mark})
		facts["data.threat"] = "serious"
		is(t, want, advise(p, p.Levels.Tables, facts).Level.Key)
	}
}

func TestTheEmergencyBodyIsInChargeDuringAResponse(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		is(t, "false [{县委网信办 county cyberspace office}]", home.view(n).InCharge.Emergency, home.view(n).InCharge.Roles)
		above.approve(n)
		is(t, "true 县应急指挥部", above.view(n).InCharge.Emergency, above.view(n).InCharge.Roles[0].ZH)
		is(t, "[county command county command office county cyberspace office]", home.told("body/")[0].Roles)
		pass(time.Hour)
		is(t, "[county government county command county command office]", home.told("due/report.call-gov")[0].Roles)
		above.approve(n)
		is(t, "false 2", home.view(n).InCharge.Emergency, len(home.told("body/")))
	})
}

func TestARaisedLevelSwapsStepsClocksAndHandlers(t *testing.T) {
	underPlan(t, "l", func(t *testing.T, s *site) {
		n := s.open(OpenRequest{Kind: KindIncident, Title: "查询系统异常", Unit: "档案馆"})
		owners := func() (list []string) {
			for _, task := range s.view(n).Tasks {
				list = append(list, task.Owner)
			}
			return list
		}
		s.enter(officer, n, entry(verified, "level", "IV", "影响范围", "多个单位"))
		is(t, "[事发单位 网络安全事件工作小组] [incident unit] true", owners(), s.told("handler/")[0].Roles,
			s.view(n).clock("upward").ID == "")
		s.enter(officer, n, entry(regraded, "level", "II"))
		is(t, "[领导小组组长 网络安全事件领导小组 应急响应组织 网络安全事件工作小组] [head of the leading group] running", owners(),
			s.told("handler/")[2].Roles, s.view(n).clock("upward").State)
		s.enter(officer, n, s.view(n).clock("warning").Offer.Entry.saying("请排查"))
		is(t, "on time [archives school]", s.view(n).clock("warning").State, s.told("forward/")[0].Units)
	})
}

func TestOneReportReachesTheSuperiorAndTheCityOffice(t *testing.T) {
	underPlan(t, "j1", func(t *testing.T, s *site) {
		s.set(func() { s.roles = map[string][]Unit{"superior department": {{"school", "教育局"}}} })
		n := s.open(OpenRequest{Kind: KindIncident, Title: "网站被篡改", Unit: "档案馆"})
		s.enter(archives, n, entry(reported, "via", inWriting).by("事发单位").to("重点单位"))
		is(t, "0", len(s.told("forward/")))
		s.enter(officer, n, s.view(n).clock("report.superior").Offer.Entry)
		is(t, "[school] "+n+" 档案馆：网站被篡改", s.told("forward/")[0].Units, s.told("forward/")[0].Text)
		met := func() Clock {
			return find(s.view(n).Clocks, func(k Clock) bool { return k.ID == "report.superior" && !k.Done.IsZero() })
		}
		for i, name := range []string{"吴倩", "周敏"} {
			pass(5 * time.Minute)
			receipt := met().Receipts[i].Offer.Entry
			receipt.Attrs["answered"] = name
			s.enter(officer, n, receipt)
		}
		k := met()
		for i, want := range []string{"上级主管部门 吴倩 5m1s", "市网安办 周敏 10m2s"} {
			is(t, want, k.Receipts[i].To.ZH, k.Receipts[i].Who, k.Receipts[i].At.Sub(k.Done))
		}
	})
}

func TestABulletinGoesToAllUnitsAndANoticeToKeyUnitsAfterApproval(t *testing.T) {
	underPlan(t, "j1", func(t *testing.T, s *site) {
		s.set(func() { s.roles = map[string][]Unit{"key units": {{"school", "教育局"}}} })
		n := s.open(OpenRequest{Kind: KindIncident, Title: "蠕虫"})
		offerTo := func(role string) Entry {
			return find(s.view(n).Offers, func(o Offer) bool {
				return o.Entry.What == released && slices.Equal(o.Entry.To, []string{role})
			}).Entry
		}
		s.enter(officer, n, entry(graded, "level", "III"))
		s.enter(officer, n, offerTo(plan.AllUnits).saying("简报第 1 期"), entry(regraded, "level", "II"))
		notice := offerTo("key units").saying("请断开外网，电话 13812345678")
		s.refuses(officer, n, notice, "not approved")
		s.enter(officer, n, entry(approved, "subject", "信息发布").by("市网安办"), notice)
		s.refuses(officer, n, notice, "not approved")
		told := s.told("forward/")
		is(t, "2 [archives school] 简报第 1 期 [school] 请断开外网，电话 138****5678 approved",
			len(told), told[0].Units, told[0].Text, told[1].Units, told[1].Text, s.view(n).offered(approved).Entry.What)
	})
}

func TestAUnitWarnsItsOwnUsersAtOnce(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n, warn := home.open(OpenRequest{Kind: KindIncident, Title: "钓鱼邮件", Unit: "档案馆"}),
			entry(UsersWarned).saying("请勿打开附件")
		home.refuses(school, n, warn, "no case")
		home.enter(archives, n, slices.Repeat([]Entry{warn}, userWarningsMax)...)
		home.refuses(archives, n, warn, "as often as")
		told := home.told("forward/")[0]
		is(t, "[archives] true true 请勿打开附件", told.Units, told.ToWholeUnits, told.Urgent, told.Text)
	})
}

func TestExpertsAndEquipmentComeFromTheRegisters(t *testing.T) {
	underPlan(t, "j1", func(t *testing.T, s *site) {
		n := s.open(OpenRequest{Kind: KindIncident, Title: "蠕虫"})
		for _, r := range [][3]string{{"teams", "专长", "取证"}, {"equipment", "存放地点", "机房"}} {
			list := must(s.Record(t.Context(), officer, r[0], Entry{Fields: map[string]string{"名称": r[0], r[1]: r[2]}}))
			s.enter(officer, n, entry(MemberJoined, "register", r[0], "record", list.Records[0].ID))
		}
		s.refuses(officer, n, entry(MemberJoined, "register", "teams", "record", "none"), "has no record")
		is(t, "[{teams 取证  } {equipment 应急物资 机房 }]", s.view(n).Members)
	})
}

func TestTheDailyCheckIncludesThePower(t *testing.T) {
	underPlan(t, "j2", func(t *testing.T, s *site) {
		must(s.Record(t.Context(), officer, "daily-check", Entry{Fields: map[string]string{"电源接插件": "正常"}}))
		pass(2 * day)
		r := must(s.Register(t.Context(), officer, "", "daily-check"))
		is(t, "正常 overdue", r.Records[0].Fields["电源接插件"], r.Clocks[0].State)
	})
}

func TestEachVulnerabilityOfAnIncidentIsRetested(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.incident()
		home.enter(officer, n, entry(VulnerabilityAdded, "vulnerability", "Log4j"),
			entry(VulnerabilityAdded, "vulnerability", "默认口令"), entry(disposed))
		home.refuses(officer, n, entry(retested, "result", "passed", "vulnerability", "other"), "names nothing")
		home.enter(officer, n, entry(retested, "result", "failed", "vulnerability", "默认口令"),
			entry(retested, "result", "passed", "vulnerability", "Log4j"))
		home.refuses(officer, n, entry(closed), "not retested: 默认口令")
		p := must(home.Document(t.Context(), officer, n, "investigation report"))
		is(t, "198.51.100.88 true false", p.Path[0].Source, p.Vulnerabilities[0].Passed, p.Vulnerabilities[1].Passed)
		home.enter(officer, n, entry(retested, "result", "passed", "vulnerability", "默认口令"), entry(closed))
	})
}

func TestAnInvestigationReportListsAssetsAndCleanups(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.incident()
		home.enter(officer, n, entry("evidence taken"), entry(systemCleaned).saying("删除 shell.jsp"), entry(disposed))
		report := must(home.Document(t.Context(), officer, n, "investigation report"))
		is(t, "1 删除 shell.jsp", len(report.Cleanups), report.Cleanups[0].Text)
		is(t, report.Path[0].Target, report.Assets[0].Address)
	})
}

func TestTheCityChecksItsArchiveAgainstTheCountysDigest(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.open(ticket())
		home.open(ticket()) // the newest case stays in the ledger
		home.enter(officer, n, entry(Noted).saying("电话 13812345678"), entry(retested, "result", "passed"),
			entry(closed))
		own := home.view(n).Seal
		pass(archiveAfter + 2*archiveRetryDelay)
		_, events, err := above.eventsOf(t.Context(), n)
		is(t, "0 <nil>", len(events), err)
		is(t, fmt.Sprint(own, own, true), above.view(n).Seal, home.view(n).Seal, own.Here == own.SM3 && own.Events > 5)

		c := must(above.load(t.Context(), officer, n))
		c.first(retested).At = time.Now()
		is(t, "false 0", c.checkSeal().Here == own.SM3, c.checkSeal().Missing)
		c.allEvents = slices.DeleteFunc(c.allEvents, func(e *event) bool { return e.What == Noted })
		is(t, "1", c.checkSeal().Missing)
	})
}

// Earlier plans have no verdict, no tasks for exercises and no bodies; their cases go on without them.
func TestCasesUnderAnEarlierPlanGoOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		text, _, _ := strings.Cut(string(defaultPlans().InForce().Document), "notify:\n")
		lines := slices.DeleteFunc(strings.SplitAfter(text, "\n"), func(line string) bool {
			return strings.Contains(line, "after: 提交研判")
		})
		text = strings.NewReplacer("提交研判 | verification asked for", "", "演习 | exercise",
			"其他 | other").Replace(strings.Join(lines, ""))
		s := newSite(t, county, must(activeplan.Open("")))
		install, refused := s.Plans.Plans().Build([]policy.Document{
			{Key: policy.Key{Issuer: county}, Body: []byte(text + "notify: {anything: at all}\n")},
		})
		must(install(t.Context()))
		n, period := s.open(OpenRequest{
			Kind:  KindTicket,
			Title: "弱口令",
			Unit:  "档案馆",
		}), s.open(OpenRequest{Kind: KindPeriod, Mode: modeExercise, Title: "演习", Until: time.Now()})
		install, _ = s.Plans.Plans().Build(nil)
		must(install(t.Context()))
		s.finish(n, "incident notice")
		s.enter(officer, n, entry(noticeSent))
		s.enter(officer, period, entry(closed))
		is(t, "map[] fix", refused, s.view(n).Stage.EN)
	})
}
