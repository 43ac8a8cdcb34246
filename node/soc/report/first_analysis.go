package report

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/correlate"
	"fengsui/analyze/hostmap"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/beijing"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage"
)

// Vulnerability is an open vulnerability in a first analysis. Its texts are in Chinese where the source has them.
type Vulnerability struct {
	Host, Name, Advice string
	Level              int // 1 critical to 4 low
}

func (b specialBuilder) buildFirstAnalysis(ctx context.Context) ([]specialSection, error) {
	onboarding, err := b.buildOnboarding(ctx)
	if err != nil {
		return nil, err
	}
	chains, err := b.buildAttackChains(ctx)
	if err != nil {
		return nil, err
	}
	vulnerabilities, err := b.buildVulnerabilities()
	return []specialSection{onboarding, chains, vulnerabilities}, err
}

var onboardingItems = []string{"资产确认", "资产指纹", "组件登录", "组件上报", "安全策略", "网络拓扑", "DNS", "代理"}

// buildOnboarding sets each answer of the onboarding checklist beside what the node knows.
func (b specialBuilder) buildOnboarding(ctx context.Context) (specialSection, error) {
	records, err := b.listRecords(ctx, cases.OnboardingRegister)
	var rows [][]string
	var sentences []string
	for _, r := range records {
		unit := r.Fields["单位"]
		passed := 0
		var contradicted []string
		for _, item := range onboardingItems {
			var observed cases.Observation
			if i := slices.IndexFunc(r.Observed, func(o cases.Observation) bool { return o.Field == item }); i >= 0 {
				observed = r.Observed[i]
			}
			answer := cmp.Or(r.Fields[item], "未检查")
			if answer == cases.ItemPassed {
				passed++
			}
			if observed.Contradicts {
				contradicted = append(contradicted, item)
				answer += "（与监测数据不符）"
			}
			rows = append(rows, []string{unit, item, answer, observed.Evidence.ZH})
		}
		sentence := fmt.Sprintf("%s的上线检查共 %d 项，登记为通过 %d 项，记录%s。",
			unit, len(onboardingItems), passed, r.ApprovalState().ZH)
		if contradicted != nil {
			sentence += "其中" + strings.Join(contradicted, "、") + "与监测数据不符，须重新核实。"
		}
		sentences = append(sentences, sentence)
	}
	title := cases.Word{ZH: "上线检查", EN: "Onboarding"}
	text := strings.Join(sentences[:min(len(sentences), maxSpecialRows/len(onboardingItems))], "\n")
	return specialSection{
		ID: "onboarding", Title: title, Before: "attacks",
		Text:   cmp.Or(b.cleanText(text), "尚未登记上线检查。"),
		Tables: b.buildTables(title, "单位 检查项 结果 监测数据（统计时）", rows),
	}, err
}

var stageNames = map[correlate.Stage]string{
	correlate.Reconnaissance: "侦察",
	correlate.Access:         "尝试入侵",
	correlate.Execution:      "执行",
	correlate.Foothold:       "驻留",
	correlate.Escalation:     "提升权限",
	correlate.Evasion:        "规避防御",
	correlate.Credentials:    "窃取凭据",
	correlate.Discovery:      "内网探测",
	correlate.Control:        "远程控制",
	correlate.Movement:       "横向移动",
	correlate.Outbound:       "对外攻击",
	correlate.Exfiltration:   "窃取数据",
	correlate.Impact:         "破坏",
}

func nameLevel(level int) string { return levelNames[min(max(level, 1), len(levelNames))-1] }

// listAttacks correlates the alert groups of the period. For a unit, only the groups that touch its hosts take part.
// Groups before the time partial may be missing.
func (b specialBuilder) listAttacks(ctx context.Context) (attacks []triage.Attack, partial time.Time, err error) {
	if b.Groups == nil || !b.summary.Until.After(b.summary.Period.From) {
		return nil, partial, nil
	}
	groups, partial, err := b.Groups(ctx, triage.Scope(b.summary.Scope), b.summary.Period.From, b.summary.Until)
	if err != nil {
		return nil, partial, err
	}
	if b.summary.Period.From.Before(b.RetentionStart()) {
		partial = timeutil.Later(partial, b.RetentionStart())
	}
	if b.unit != nil {
		groups = slices.DeleteFunc(groups, func(g *triage.Group) bool {
			isOwn := func(text string) bool {
				address, err := netip.ParseAddr(text)
				return err == nil && b.unit.OwnedSince(address, g.First)
			}
			return g.Origin != b.Site || !slices.ContainsFunc([]string{g.Attacker, g.Victim, g.Source, g.Target}, isOwn)
		})
	}
	attacks, err = b.Correlate(groups)
	return attacks, partial, err
}

// labelHosts names the site's hosts in an attack as the rest of the report does, and each of them once.
func (b specialBuilder) labelHosts(a *triage.Attack) error {
	labels := map[string]string{} // by address and by short name
	for i := range a.Steps {
		attacker, victim, err := b.IdentifyHosts(&a.Steps[i])
		if err != nil {
			return err
		}
		for _, host := range []cases.Host{attacker, victim} {
			address, err := netip.ParseAddr(host.Address)
			// A unit's report hides the address of another unit's host, and must not give its name instead.
			if b.unit != nil && err == nil && !b.unit.Owns(address) {
				host.Name = ""
			}
			host.Address = cmp.Or(host.Address, host.Name)
			labels[host.Address] = host.Label().ZH
			labels[hostmap.HostName(host.Name)] = host.Label().ZH
		}
	}
	relabel := func(names []string) (list []string) {
		for _, name := range names {
			label := cmp.Or(labels[cmp.Or(hostmap.HostName(name), name)], name)
			if !slices.Contains(list, label) {
				list = append(list, label)
			}
		}
		return list
	}
	a.Attackers = relabel(a.Attackers)
	a.Victims = relabel(a.Victims)
	return nil
}

func (b specialBuilder) buildAttackChains(ctx context.Context) (specialSection, error) {
	const minute = "01-02 15:04"
	attacks, partial, err := b.listAttacks(ctx)
	for i := range attacks[:min(len(attacks), maxSpecialRows)] {
		if err := b.labelHosts(&attacks[i]); err != nil {
			return specialSection{}, err
		}
	}
	var rows [][]string
	breaches := 0
	for _, a := range attacks {
		var stages []string
		for _, stage := range a.Stages {
			stages = append(stages, cmp.Or(stageNames[stage], string(stage)))
		}
		level := nameLevel(a.Level)
		if a.Breached {
			breaches++
			level += "，已突破"
		}
		rows = append(rows, []string{
			beijing.Format(a.First, minute) + " 至 " + beijing.Format(a.Last, minute), level,
			joinFirstNames(a.Attackers), joinFirstNames(a.Victims), strings.Join(stages, "→"), fmt.Sprint(a.Alerts),
		})
	}
	text := "本期的告警没有关联成攻击链。"
	if len(attacks) > 0 {
		text = fmt.Sprintf("本期的告警关联成攻击链 %d 条，其中已突破的 %d 条。最紧急的一条为%s，攻击源 %s，受害主机 %s。",
			len(attacks), breaches, nameLevel(attacks[0].Level),
			cmp.Or(joinFirstNames(attacks[0].Attackers), "不明"), cmp.Or(joinFirstNames(attacks[0].Victims), "不明"))
	}
	if partial.After(b.summary.Period.From) {
		text += beijing.Format(partial, time.DateOnly) + " 及以前的告警组未能全部读取，攻击链可能不全。"
	}
	title := cases.Word{ZH: "攻击链", EN: "Attack chains"}
	return specialSection{
		ID: "chains", Title: title, Before: "attacks", Text: b.cleanText(text),
		Tables: b.buildTables(title, "时间 级别 攻击源 受害主机 阶段 命中次数", rows),
	}, err
}

func (b specialBuilder) buildVulnerabilities() (specialSection, error) {
	list, err := b.ListVulnerabilities(b.summary.Unit.Name)
	var rows [][]string
	for _, v := range list {
		rows = append(rows, []string{v.Host, v.Name, nameLevel(v.Level), v.Advice})
	}
	title := cases.Word{ZH: "漏洞清单", EN: "Vulnerabilities"}
	section := specialSection{
		ID: "vulnerabilities", Title: title, Before: "risks",
		Text:   "统计时没有已知的待修复漏洞。未经扫描的资产不在此列。",
		Tables: b.buildTables(title, "主机 漏洞 级别 修复建议", rows),
	}
	if len(rows) > 0 {
		section.Text = "统计时有待修复漏洞 {待修复漏洞} 个，其中高危以上 {高危以上漏洞} 个，按修复的优先顺序列出如下。"
		section.Tables[0].Count = max(len(rows), int(b.summary.Risk.Total.Open))
	}
	return section, err
}
