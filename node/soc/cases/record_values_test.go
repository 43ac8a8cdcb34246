package cases

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// These tests begin on 2000-01-01 at 08:00, Beijing time.

func TestAVerdictIsRecordedOnlyWhenItIsGiven(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		undecided := ticket()
		undecided.Verified = false
		for _, in := range []OpenRequest{undecided, {Kind: KindWarning, Title: "Log4j", Text: "出现扫描", Colour: "蓝"}} {
			v := home.view(home.open(in))
			if slices.ContainsFunc(v.Timeline, func(l Line) bool { return l.What.EN == assessed }) || !v.Sent.IsZero() {
				t.Errorf("a %s with only a description is verified or sent: %+v", in.Kind, v.Timeline)
			}
		}
		is(t, "false", home.view(home.open(ticket())).Sent.IsZero())
		for want, in := range map[string]OpenRequest{
			"needs its conclusion":   {Kind: KindTicket, Title: "甲", Unit: "档案馆", Text: " - ", Verified: true},
			"both verified":          {Kind: KindTicket, Title: "甲", Text: "乙", Verified: true, Unverified: true},
			"only a ticket":          {Kind: KindIncident, Title: "甲", Text: "乙", Verified: true},
			"the address 10.9.9.9: ": {Kind: KindTicket, Title: "甲", Address: "10.9.9.9"},
		} {
			if _, err := home.Open(t.Context(), officer, in); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%v, want %q", err, want)
			}
		}
	})
}

func TestRegistersRefuseImpossibleValues(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		home.addRecord("training", "内容", "钓鱼")
		const score = "training-score 姓名 李 单位 档案馆 培训 钓鱼 出勤 "
		for record, why := range map[string]string{
			"kpi 安全管理指标 好":     "required fields are empty",
			"staff 姓名 - 岗位 值班": "says nothing",
			"security-check 检查种类 情报验证 对象 甲 日期 1999-12-01 结果 好 检出率 250": "from 0 to 100",
			score + "参加 成绩 900": "from 0 to 100",
			score + "缺席 成绩 90":  "must stay empty",
			"requisition 物品 车 征用日期 1999-12-05 归还日期 1999年12月1日":  "cannot be earlier",
			"customer 单位 档案馆 签约时间 1999-12-05 首次联系时间 1999-12-01": "cannot be earlier",
			"publicity 主题 甲 形式 讲座 日期 1999-12-01 覆盖人数 2.5":       "whole number",
			"backup 数据 甲 备份地点 乙 方式 定时 距离公里 -5":                  "from 0 to 20040",
			"compliance 系统 甲 测评种类 等保 日期 1999-12-01 结论 符合 等级 7级": "from 1 to 5",
			"compliance 系统 甲 测评种类 等保 日期 1999-12-01 结论 符合 等级 九级": "from 1 to 5",
			"meeting 决定 加固 日期 一九九九年二月三十日":                       "takes a time",
			"meeting 决定 加固 日期 12月45日":                           "takes a time",
			"meeting 决定 加固 日期 1999-02-30":                       "takes a time",
			"issue 问题描述 甲 实际解决时间 2000-01-02":                    "in the future",
			"equipment 名称 甲 数量 －３台":                             "at least 0",
			"budget 项目 甲 预算 很多":                                 "takes a number",
			"zone 区域 城域网 网段 10.1.0.0/16、10.2.0.0/33":            "takes an address",
		} {
			words := strings.Fields(record)
			home.refusesRecord(officer, words[0], withFields(words[1:]...), why)
		}
		home.refusesRecord(officer, "month", Entry{Text: "好", Attrs: map[string]string{"month": "2000-02"}}, "not begun")
		home.refuses(officer, county+"-register-training", entry(RegisterEntryAdded, "register", "training"), "is empty")
		for _, record := range []string{
			"training 日期 1999年12月1日至3日 参加人 各单位管理员 成绩 合格",
			"compliance 系统 甲 测评种类 等保 结论 符合 等级 三级 日期 一九九九年二月三日",
			"meeting 决定 加固 日期 2月29日",
			"budget 项目 甲 预算 1,200.5万元 已用 五十万",
			"requisition 物品 车 征用日期 2000-01-01T07:30 归还日期 2000-01-01",
			"zone 区域 城域网 网段 10.1.0.0/255.255.0.0，2001:db8::/32",
			score + "参加 成绩 100",
		} {
			words := strings.Fields(record)
			home.addRecord(words[0], words[1:]...)
		}
	})
}

func TestFormsRefuseImpossibleTimes(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.incident()
		for value, want := range map[string]string{
			"1999-13-01": "takes a time", "2000-01-02 09:00": "in the future", "不详": "<nil>", "1999-12-31 夜间": "<nil>",
		} {
			_, err := home.Edit(t.Context(), officer, n, reportForm, Edit{Fields: map[string]string{"时间": value}})
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s: %v, want %q", value, err, want)
			}
		}
		v := must(home.Edit(t.Context(), officer, n, reportForm, Edit{Fields: map[string]string{"危害程度": "\u200b"}}))
		is(t, "true", slices.Contains(v.form(reportForm).Missing, "危害程度"))
		home.refuses(officer, home.open(ticket()), entry(extended, "until", "1999-12-30", "reason", "等补丁"), "lies before")
	})
}

func TestARecordNamesTheTicketsForItsFindings(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		first, second := home.open(ticket()), home.open(ticket())
		home.enter(officer, first, entry(retested, "result", "passed"), entry(closed))
		in := withFields("检查种类", "渗透测试", "对象", "门户", "日期", "1999-12-01", "结果", "两个高危")
		for _, wrong := range []string{home.incident(), county + "-2000-9999"} {
			in.Attrs = map[string]string{AttrTickets: wrong}
			home.refusesRecord(officer, "security-check", in, "not the number of a ticket")
		}
		in.Attrs = map[string]string{AttrTickets: second + "，" + first}
		r := must(home.Record(t.Context(), officer, "security-check", in))
		in.Attrs = map[string]string{"replaces": r.Records[0].ID}
		r = must(home.Record(t.Context(), officer, "security-check", in))
		pass(time.Second)
		is(t, fmt.Sprintf("[{%s false} {%s true}]", first, second), above.countyRegister("security-check").Records[0].Tickets)
		in.Attrs = map[string]string{"replaces": r.Records[0].ID, AttrTickets: ""}
		is(t, "[]", must(home.Record(t.Context(), officer, "security-check", in)).Records[0].Tickets)
	})
}

func TestOnboardingIsFilledFromWhatTheNodeKnows(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		home.ObserveUnits = func() (map[string][]Observation, error) {
			return map[string][]Observation{"archives": {
				{Field: "资产确认", Answer: ItemPassed},
				{Field: "资产指纹"},
				{Field: "组件登录", Answer: ItemFailed},
				{Field: "组件上报", Answer: ItemFailed},
			}}, nil
		}
		r := home.addRecord(OnboardingRegister, "单位", "档案馆", "组件上报", ItemPassed).Records[0]
		is(t, "map[单位:档案馆 组件上报:通过 组件登录:不通过 资产确认:通过]", r.Fields)
		is(t, "false false true", r.Observed[0].Contradicts, r.Observed[2].Contradicts, r.Observed[3].Contradicts)
		attached := must(home.Attachments(t.Context(), "first", time.Time{}))[0]
		is(t, "审批 待补充", attached.Columns[9], attached.Rows[0][9])
	})
}
