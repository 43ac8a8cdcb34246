package cases

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/soc/cases/activeplan"
)

// These tests begin on 2000-01-01 at 08:00, Beijing time.

func withFields(pairs ...string) Entry {
	in := Entry{Fields: map[string]string{}}
	for pair := range slices.Chunk(pairs, 2) {
		in.Fields[pair[0]] = pair[1]
	}
	return in
}

// addRecord returns the register with the new record first.
func (s *site) addRecord(id string, pairs ...string) RecordList {
	defer pass(time.Second)
	return must(s.Record(s.t.Context(), officer, id, withFields(pairs...)))
}

func (s *site) refusesRecord(who Caller, id string, in Entry, why string) {
	s.t.Helper()
	if _, err := s.Record(s.t.Context(), who, id, in); err == nil || !strings.Contains(err.Error(), why) {
		s.t.Errorf("%s: %v, want %q", id, err, why)
	}
}

func (s *site) countyRegister(id string) RecordList {
	return must(s.Register(s.t.Context(), officer, county, id))
}

func approvalOf(r RecordList) Entry {
	return Entry{Attrs: map[string]string{"replaces": r.Records[0].ID, attrApproves: "true"}}
}

func sumsText(s RecordSums) (rows []string) {
	for _, r := range s.Rows {
		rows = append(rows, fmt.Sprintf("%s:%d/%g", r.Value, r.Count, r.Mean))
	}
	return rows
}

func clocksText(r RecordList) (list []string) {
	for _, k := range r.Clocks {
		list = append(list, k.Period+":"+k.State)
	}
	slices.Sort(list)
	return list
}

func TestADeviceIsAssessedAndApprovedBySomebodyElse(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		device := []string{"设备", "笔记本", "IP地址", "10.0.0.9", "类别", "外包人员终端", "使用人", "王", "评估内容", "补丁、防病毒", "评估人", "周"}
		r := home.addRecord("admission", append(device, "评估结论", "不通过")...)
		home.refusesRecord(analyst, "admission", approvalOf(r), "have not passed: 评估结论, 保密协议, 有效期")
		stale, complete := approvalOf(r), append(device, "评估结论", "通过", "保密协议", "BM-7", "有效期", "2000-01-02")
		r = home.addRecord("admission", complete...)
		home.refusesRecord(analyst, "admission", stale, "changed meanwhile")
		home.refusesRecord(officer, "admission", approvalOf(r), "cannot approve")
		home.refusesRecord(archives, "admission", approvalOf(r), "staff")
		home.refuses(officer, county+"-register-admission",
			entry(RegisterEntryAdded, "register", "admission", "replaces", r.Records[0].ID, attrApproves, "true"),
			"cannot approve")
		is(t, "1 false 1", r.Count, r.Records[0].InForce(), len(home.told("approve/")))

		forged := approvalOf(r)
		forged.Fields = map[string]string{"IP地址": "0.0.0.0/0"}
		must(home.Record(t.Context(), analyst, "admission", forged))
		pass(time.Second)
		got := above.countyRegister("admission").Records[0]
		is(t, "true zhou huang 2 10.0.0.9", got.InForce(), got.Who.Name, got.Approver.Name, got.Version,
			got.Fields["IP地址"])
		pass(2 * day)
		is(t, "false", must(home.KeyedRecords(t.Context(), "admission"))[0].InForce())
		is(t, "false", home.addRecord("admission", append(complete, "有效期", "2001-01-01")...).Records[0].InForce())
	})
}

func TestColumnsRefuseWhatTheyDoNotTake(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		backup := []string{"数据", "档案", "备份地点", "西安", "方式", "定时", "距离公里", "500"}
		for why, pair := range map[string][]string{
			"takes a number": {"距离公里", "NaN"}, "takes a time": {"上次成功", "昨天"}, "takes one of [实时, 定时]": {"方式", "偶尔"},
			"cannot be in the future": {"上次恢复测试", "2000-01-02"},
			"takes a unit":            {"单位", "无此局"}, "required fields are empty: 备份地点": {"备份地点", " "},
		} {
			home.refusesRecord(officer, "backup", withFields(slices.Concat(backup, pair)...), why)
		}
		home.refusesRecord(officer, "admission", withFields("设备", "甲", "类别", "单位设备", "IP地址", "10.0.0"),
			"takes an address")
		home.addRecord("backup", backup...)
		clash := withFields(backup...)
		clash.Attrs = map[string]string{
			"replaces": home.addRecord("backup", append(backup, "备份地点", "本地")...).Records[0].ID,
		}
		home.refusesRecord(officer, "backup", clash, "another record has the same")
	})
}

func TestColumnsReadWhatAChineseKeyboardTypes(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		backup := []string{"数据", "档案", "备份地点", "西安", "方式", "定时", "距离公里", "５００"}
		for typed, stored := range map[string]string{
			"1999/12/1":      "1999-12-01",
			"1999年12月1日":     "1999-12-01",
			"19991201":       "1999-12-01",
			"１９９９－１２－０１":     "1999-12-01",
			"1999.12.1 9：30": "1999-12-01 09:30",
		} {
			got := home.addRecord("backup", append(backup, "上次成功", typed)...).Records[0].Fields
			is(t, "500 "+stored, got["距离公里"], got["上次成功"])
		}
		for _, typed := range []string{"36495", "1/2/1999", "1999年2月30日"} {
			home.refusesRecord(officer, "backup", withFields(append(backup, "上次成功", typed)...), "takes a time")
		}
		got := home.addRecord("admission", "设备", "甲", "类别", "单位设备", "IP地址", "１０。0。0。9", "有效期",
			"2001年3月1日").Records[0].Fields
		is(t, "10.0.0.9 2001-03-01", got["IP地址"], got["有效期"])
	})
}

func TestEachKindOfCheckKeepsItsResultAndFallsDueAgain(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		home.addRecord("security-check", "检查种类", "渗透测试", "对象", "门户", "日期", "1999-06-01", "结果", "两个高危")
		r := home.addRecord("security-check", "检查种类", "特征库验证", "对象", "探针", "日期", "1999-12-01", "结果", "回放样本", "检出率",
			"92")
		is(t, "[渗透测试 日期:overdue 特征库验证 日期:running] 1", clocksText(r), len(home.told("due/")))
		is(t, "[情报验证:0/0 渗透测试:1/0 漏洞扫描:0/0 特征库验证:1/92]", sumsText(r.Sums[0]))
		r = home.addRecord("security-check", "检查种类", "渗透测试", "对象", "门户", "日期", "2000-01-01", "结果", "已修复")
		is(t, "[渗透测试 日期:running 特征库验证 日期:running] 两个高危", clocksText(r), r.Records[0].Changes[1].Old)
	})
}

func TestTrainingHasSessionsByPlanScoresByPersonAndSumsByUnit(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		is(t, "[年度计划:1/0]", sumsText(home.addRecord("training", "计划", "年度计划", "内容", "钓鱼邮件").Sums[0]))
		home.refusesRecord(officer, "training-score", withFields("姓名", "李", "单位", "档案馆", "培训", "没有办过", "出勤", "参加"),
			"of the register training")
		// 李 sits it again
		for _, p := range [][3]string{{"李", "参加", "50"}, {"王", "参加", "90"}, {"赵", "缺席", ""}, {"李", "参加", "70"}} {
			home.addRecord("training-score", "姓名", p[0], "单位", "archives", "培训", "钓鱼邮件", "出勤", p[1], "成绩", p[2])
		}
		r := above.countyRegister("training-score")
		is(t, "[教育局:0/0 档案馆:3/80] [钓鱼邮件:3/80] [参加:2/0 缺席:1/0]", sumsText(r.Sums[0]), sumsText(r.Sums[1]),
			sumsText(r.Sums[2]))
		is(t, "[钓鱼邮件]", home.countyRegister("training-score").Columns[2].Values)
	})
}

func TestPoliciesAreFiledByUnitAndReachTheCityAsNewVersions(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		home.addRecord("policies", "单位", "档案馆", "机房管理", "1999 版")
		home.addRecord("policies", "单位", "档案馆", "机房管理", "2000 版", "值班", "2000 版")
		r := above.countyRegister("policies")
		is(t, "1 2 [设备管理 病毒防治 数据备份与恢复 网站管理 安全审计 应急响应]", r.Count, r.Records[0].Version, r.Records[0].Missing)
		is(t, "[教育局:0/0 档案馆:1/0] 1", sumsText(r.Sums[0]), r.Sums[0].Rows[1].Incomplete)
	})
}

func TestALibraryOlderThanAMonthIsOverdue(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		r := home.addRecord("product", "产品", "防火墙", "厂商", "甲", "库", "规则库", "库更新日期", "1999-12-03")
		is(t, "map[库更新日期:29] running", r.Records[0].Ages, r.Clocks[0].State)
		pass(3 * day)
		r = home.countyRegister("product")
		is(t, "map[库更新日期:32] overdue 1", r.Records[0].Ages, r.Clocks[0].State, len(home.told("due/")))
		renewed := r.Clocks[0].Offer.Entry
		renewed.Fields["库更新日期"] = "2000-01-04"
		is(t, "running", must(home.Record(t.Context(), officer, "product", renewed)).Clocks[0].State)
	})
}

func TestBackupTargetsShowDistanceAndLastRestoreTest(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		home.addRecord("backup", "数据", "档案", "方式", "实时", "备份地点", "本地", "距离公里", "0", "上次恢复测试", "1999-12-01")
		home.addRecord("backup", "数据", "档案", "方式", "定时", "备份地点", "西安", "距离公里", "420", "上次恢复测试", "1999-06-01")
		r := home.addRecord("backup", "数据", "学籍", "方式", "定时", "备份地点", "邻县", "距离公里", "100", "上次成功", "1999-12-31")
		rows := r.Sums[0].Rows
		is(t, "学籍 true 档案 false [上次恢复测试 测试结果]", rows[0].Value, rows[0].BelowThreshold, rows[1].Value,
			rows[1].BelowThreshold,
			r.Records[0].Missing)
		is(t, "[学籍 上次恢复测试:running 学籍 上次成功:running 档案 上次恢复测试:overdue 档案 上次恢复测试:running "+
			"档案 上次成功:running 档案 上次成功:running]", clocksText(r))
	})
}

func TestZonesHaveAHistoryAndTheBoundaryAnApproval(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		home.addRecord("zone", "区域", "城域网", "网段", "10.1.0.0/16")
		home.addRecord("zone", "区域", "城域网", "网段", "10.1.0.0/16 10.2.0.0/16")
		r := above.countyRegister("zone")
		change := r.Records[0].Changes[0]
		is(t, "7 zhou 网段 10.1.0.0/16 → 10.1.0.0/16 10.2.0.0/16", len(r.Sums[0].Rows), change.Who.Name, change.Field,
			change.Old, "→", change.New)
		r = home.addRecord("boundary", "落地路由器", "R1", "对方", "市", "分界接口", "GE0/1", "本级负责", "以内", "对方负责", "以外", "依据",
			"协议")
		is(t, "true", must(home.Record(t.Context(), analyst, "boundary", approvalOf(r))).Records[0].InForce())
	})
}

func ownPlan(t *testing.T, version int, more string) (text string, plans *activeplan.Service) {
	file, text := filepath.Join(t.TempDir(), "plan.yaml"), fmt.Sprintf(
		"id: own\nplan: 县预案 | own plan\nversion: %d\nbased_on: default\ntake: all\n%s", version, more)
	must(0, os.WriteFile(file, []byte(text), 0o600))
	return text, must(activeplan.Open(file))
}

func TestEachVersionOfAPlanIsFiledWithTheCity(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		is(t, "true false", home.countyRegister("plan-filing").Unfiled,
			home.addRecord("plan-filing", "修订说明", "首次").Unfiled)
		cfg, text := home.Config, ""
		text, cfg.Plans = ownPlan(t, 2, "")
		revised := &site{Engine: New(cfg), t: t}
		is(t, "true false", revised.countyRegister("plan-filing").Unfiled,
			revised.addRecord("plan-filing", "修订说明", "事件后修订").Unfiled)
		r := above.countyRegister("plan-filing")
		is(t, "2 县预案（第 2 版） 2001-01-01", r.Count, r.Records[0].Plan, r.Clocks[0].Due.Format(time.DateOnly))
		is(t,
			"true", text == string(must(above.FiledPlan(t.Context(), officer, county, "plan-filing", r.Records[0].ID))))
		is(t,
			"true", strings.Contains(string(must(above.FiledPlan(t.Context(), officer, county,
				"plan-filing", r.Records[1].ID))), "id: default"))
		_, err := above.FiledPlan(t.Context(), officer, county, "plan-filing", "none")
		is(t, "true", strings.Contains(fmt.Sprint(err), "has filed no plan"))

		c := must(above.loadRegister(t.Context(), officer, county, "plan-filing"))
		c.now = c.now.AddDate(1, 0, 1)
		is(t, Overdue, c.showRegister(officer, county, "plan-filing").Clocks[0].State)
	})
}

func TestASiteWithoutCustomersOwesNoDutyOfAProvider(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		for _, id := range []string{
			"customer", "delivery", "onboarding", "authorisation", "threat-plan", "escort", "assessment-request",
		} {
			c := must(home.loadRegister(t.Context(), officer, "", id))
			c.now = c.now.AddDate(2, 0, 0)
			c.replay()
			is(t, "0", len(c.allDeadlines()))
		}
	})
}

func TestANewCustomerIsContactedWithin24Hours(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		home.addRecord("customer", "单位", "教育局", "签约时间", "2000-01-01 07:00", "首次联系时间", "2000-01-01 07:50")
		home.addRecord("customer", "单位", "档案馆", "签约时间", "2000-01-01 07:00")
		pass(23*time.Hour - time.Minute)
		is(t, "[档案馆 首次联系时间:running] 0", clocksText(home.countyRegister("customer")), len(home.told("due/")))
		pass(time.Hour)
		r := home.countyRegister("customer")
		is(t, "[档案馆 首次联系时间:overdue] 1", clocksText(r), len(home.told("due/")))
		late := r.Clocks[0].Offer.Entry
		late.Fields["首次联系时间"], late.Fields["专属服务群"] = "2000-01-02 07:30", "档案馆服务群"
		r = must(home.Record(t.Context(), officer, "customer", late))
		is(t, "0 true false [客户信息 启动会纪要 保密协议 风险告知函]", len(r.Clocks), r.Records[0].Late, r.Records[1].Late,
			r.Records[0].Missing)
	})
}

func TestOnboardingAndEscortAreApprovedOnlyWhenComplete(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		for id, c := range map[string]struct {
			head          []string
			missing, sent string
		}{
			"onboarding": {[]string{"单位", "档案馆"}, "[资产确认 资产指纹 组件登录 组件上报 安全策略 网络拓扑 DNS 代理]", "first"},
			"escort": {
				[]string{"项目", "两会护航", "单位", "档案馆", "结束日期", "2000-03-20"},
				"[资产台账 漏洞扫描报告 基线核查报告 渗透测试报告 攻防演练总结 脆弱点及加固建议 值守记录 重保总结报告]", "key",
			},
		} {
			r := home.addRecord(id, c.head...)
			is(t, c.missing, r.Records[0].Missing)
			home.refusesRecord(analyst, id, approvalOf(r), "have not passed")
			for _, name := range r.Records[0].Missing {
				c.head = append(c.head, name, "通过")
			}
			is(t,
				"true", must(home.Record(t.Context(), analyst, id,
					approvalOf(home.addRecord(id, c.head...)))).Records[0].InForce())
			is(t, fmt.Sprint(r.What), must(home.Attachments(t.Context(), c.sent, time.Time{}))[0].Name)
		}
		is(t, "2", len(must(home.Attachments(t.Context(), "accept", time.Time{}))))
	})
}

func TestDeliveriesAndPlansForThreatsAreTrackedToTheirEnd(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		home.addRecord("delivery", "交付项", "部署探针", "单位", "档案馆", "计划完成日期", "1999-12-31")
		home.addRecord("threat-plan", "威胁", "挖矿", "处置方案", "隔离后重装", "完成期限", "1999-12-31")
		for id, settled := range map[string]string{"delivery": "完成情况", "threat-plan": "闭环情况"} {
			k := home.countyRegister(id).Clocks[0]
			k.Offer.Entry.Fields[settled] = "已完成"
			is(t, "overdue 0", k.State, len(must(home.Record(t.Context(), officer, id, k.Offer.Entry)).Clocks))
		}
	})
}

func TestAnOverdueIssueIsEscalatedAlongTwoChains(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, plans := ownPlan(t, 1, "roles: {outside: [项目经理 | account manager]}\n")
		home := newSite(t, county, plans)
		escalated := func() (list []string) {
			for _, n := range home.told("escalate/") {
				_, to, _ := strings.Cut(n.Title.ZH, "：")
				list = append(list, to+strings.Join(n.Roles, ""))
			}
			return list
		}
		r := home.addRecord("issue", "问题描述", "日志中断", "计划解决时间", "2000-01-01")
		pass(15 * time.Hour)
		is(t, "[]", escalated())
		pass(2 * time.Hour)
		is(t, "[功能性升级至技术负责人technical lead 垂直升级至项目经理account manager]", escalated())
		corrected := r.Clocks[0].Offer.Entry
		corrected.Fields["原因分析"] = "磁盘满"
		r = must(home.Record(t.Context(), officer, "issue", corrected))
		pass(2 * day)
		is(t, "[功能性升级至技术支持中心technical support centre 功能性升级至研发中心development centre "+
			"垂直升级至项目管理团队project management team]", escalated()[2:])
		solved := r.Clocks[0].Offer.Entry
		solved.Fields["实际解决时间"] = "2000-01-04"
		must(home.Record(t.Context(), officer, "issue", solved))
		pass(3 * day)
		is(t, "5", len(escalated()))
	})
}

func TestSeriousIssuesGoWithTheDailyReportAndAllWithTheWeekly(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		home.addRecord("issue", "问题描述", "早已解决", "问题优先级", "严重", "实际解决时间", "2000-01-01")
		from := time.Now()
		home.addRecord("issue", "问题描述", "字太小", "问题优先级", "低")
		home.addRecord("issue", "问题描述", "日志中断", "问题优先级", "严重", "责任人", "13812345678")
		daily, weekly := must(home.Attachments(t.Context(), "daily", from))[0],
			must(home.Attachments(t.Context(), "week", from))[0]
		is(t, "7 1 日志中断 138****5678 2", len(daily.Columns), daily.Count, daily.Rows[0][0], daily.Rows[0][4],
			weekly.Count)
		is(t, "0", len(must(home.Attachments(t.Context(), "month", from))))
	})
}

func TestUnitsReportFlawsAndAskForAssessments(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		ctx := t.Context()
		list := must(home.Registers(ctx, archives, ""))
		is(t, "2 supplier-flaw assessment-request", len(list), list[0].ID, list[1].ID)
		r := must(home.Record(ctx, archives,
			"supplier-flaw", withFields("产品或服务", "档案系统", "缺陷或漏洞", "注入", "发现时间", "2000-01-01 07:00")))
		is(t, "[档案系统 告知用户时间:running 档案系统 报告主管部门时间:running 档案系统 补救措施:running]", clocksText(r))

		r = must(home.Record(ctx, archives, "assessment-request", withFields("评估范围", "档案系统")))
		pass(time.Second)
		is(t, "档案馆 4 2", r.Records[0].Fields["单位"], len(r.Columns), len(home.told("news/")))
		other := must(home.Register(ctx, school, "", "assessment-request"))
		is(t, "0 0 0", other.Count, len(other.Records), len(other.Clocks))
		change := r.Clocks[0].Offer.Entry
		home.refusesRecord(school, "assessment-request", change, "changed meanwhile")
		home.refusesRecord(school, "assessment-request", withFields("评估范围", "甲", "单位", "档案馆"), "staff")
		change.Fields["受理意见"] = "同意"
		home.refusesRecord(archives, "assessment-request", change, "staff")
		must(home.Record(ctx, officer, "assessment-request", change))
		r = must(home.Register(ctx, archives, "", "assessment-request"))
		is(t, "同意 0", r.Records[0].Fields["受理意见"], len(r.Clocks))
		_, err := home.Register(ctx, archives, "", "staff")
		is(t, staffOnly().Error(), err)
		_, err = home.View(ctx, archives, county+"-register-assessment-request")
		is(t, unknownCase(county+"-register-assessment-request").Error(), err)
	})
}

func TestPublicityIsRecordedAndSummedByUnit(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		r := home.addRecord("publicity", "主题", "宣传周", "形式", "宣传材料", "日期", "1999-09-15", "单位", "教育局", "覆盖人数", "300",
			"材料", "手册")
		is(t, "[教育局:1/300 档案馆:0/0]", sumsText(r.Sums[0]))
	})
}
