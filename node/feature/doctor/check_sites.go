package doctor

import (
	"fengsui/node/api"
	"fengsui/node/site/sitehealth"
)

// childSiteFindings evaluates the health reports of the sites below. It returns nil if there are no such sites. Each
// text is given in Chinese and then in English.
//
// A site is stuck if its alerts do not reach its ledger or are not accepted by its parent. It is blind if attacks go
// unnoticed there.
func (f *facts) childSiteFindings() []api.Finding {
	below := sitehealth.SummarizeSubtree(f.Tree)
	if below.Count == 0 {
		return nil
	}
	// checkSites returns a check that yields result unchanged if no site is affected. Otherwise the finding gets the
	// given state and new evidence. The evidence begins with the label zh or en, and lists the affected sites with the
	// problems that includeProblem selects. If includeProblem is nil, it lists only the sites.
	checkSites := func(
		result finding, affected []api.TopologySite, includeProblem func(api.SiteProblem) bool, state, zh, en string,
	) check {
		if len(affected) > 0 {
			named := sitehealth.ListSites(affected, includeProblem)
			result.State = state
			result.Evidence = api.Wording{ZH: zh + "：" + named.ZH, EN: en + ": " + named.EN}
			result = result.withAdvice("查看 fengsui topology show --health，并执行 fengsui doctor --site 站点代码",
				"see fengsui topology show --health, and run fengsui doctor --site CODE")
		}
		return func(*facts) finding { return result }
	}
	blocking := func(p api.SiteProblem) bool { return p.ID == sitehealth.BlockLists || p.ID == sitehealth.Firewall }
	// Each finding starts as met, by metIf(true, …), with the evidence to show if no site is affected. The state
	// api.Missing means that the check has failed.
	return f.runChecks(
		checkSites(newFinding("sites-stuck", "下级告警入库", "Ledgers below").metIf(true,
			"无下级报告阻塞", "no site below reports that it is stuck"),
			below.Stuck, sitehealth.AtLevel(api.SiteStuck), api.Missing, "阻塞", "stuck"),
		checkSites(newFinding("sites-blind", "下级监测", "Detection below").metIf(true, "%d / %d 个下级有流量或日志来源",
			"%d of %d sites below have a source", below.WithDataSource, below.Count),
			below.Blind, sitehealth.AtLevel(api.SiteBlind), api.Missing, "有监测盲区", "blind"),
		checkSites(newFinding("sites-block", "下级封禁", "Blocking below").metIf(true, "%d / %d 个下级已开启封禁",
			"%d of %d sites below enforce block lists", below.Blocking, below.Count),
			below.CannotBlock, blocking, api.Missing, "封禁名单未生效", "block lists not in force"),
		checkSites(newFinding("sites-keys", "下级密钥", "Keys below").metIf(true, "无下级等待更换密钥",
			"no site below waits for a new key"),
			below.KeysNotReplaced, func(p api.SiteProblem) bool { return p.ID == sitehealth.Keys }, api.Missing,
			"等待更换密钥",
			"waiting for a new key"),
		checkSites(newFinding("sites-known", "下级健康上报", "Reports from below").metIf(true, "%d 个下级均正常上报",
			"all %d sites below report their health", below.Count),
			below.Unknown, nil, api.Unknown, "失联或尚未上报，状况未知", "offline or yet to report, so unknown"),
	)
}
