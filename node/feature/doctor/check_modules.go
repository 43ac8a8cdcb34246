package doctor

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/feature/doctor/blindspot"
	"fengsui/node/feature/doctor/coverage"
	"fengsui/node/site/sitehealth"
)

// moduleChecks returns the checks for the seven functional modules that the standard T/DSAG 003 §5.1 requires.
//
// Each check returns a finding, which indicates whether a requirement is met. newFinding takes an ID and a title. metIf
// takes the condition and the text of the evidence. Every text is given in Chinese and then in English, and both
// formats share the arguments that follow.
func moduleChecks() []check {
	return []check{
		collectionModule, storageModule, busModule, analysisModule, displayModule, intelModule, managementModule,
	}
}

// moduleOf returns the functional module of a health check or a blind spot (a reason why the node may miss attacks).
// The default is security management, which includes monitoring the system itself.
func moduleOf(id string) string {
	switch id {
	case "capture", "inputs", blindspot.NoSource, blindspot.NoTraffic:
		return "collection"
	case "ledger", "state machine", "history", "events", "storage", "copies", "evidence", "shelves", "damage", "disk",
		"backup", "restore", "decisions":
		// Besides the disk and backups, these cover the node's stores: of records, events, packets and observations.
		return "storage"
	case "intake", "lanes", "parent", "sites", "topology", "signatures", "share", "upstream", "folders", sitehealth.Delivery:
		// These cover the transport of records: their queue, halted streams, links between sites, and forwarding.
		return "bus"
	case sitehealth.Firewall, sitehealth.BlockLists, blindspot.NoRules:
		return "analysis"
	case "console", blindspot.NoNotification, blindspot.NobodyOnDuty:
		return "display"
	}
	return "management"
}

// withModuleProblems sets the ID of result to that of the module, and returns result. If the module has a failed health
// check, or a blind spot of the severity SeverityBlind, it returns a finding about that problem instead.
//
// Most callers therefore pass a finding that has no ID and is unconditionally met (metIf with true). Its text describes
// the module when nothing is wrong.
func (f *facts) withModuleProblems(module string, result finding) finding {
	result.ID = "module-" + module
	if unhealthy, found := f.failingHealthChecks(result, func(name string) bool {
		return moduleOf(name) == module
	}); found {
		return unhealthy
	}
	for _, s := range f.Status.BlindSpots {
		spotModule := moduleOf(s.ID)
		if spotModule == "management" { // the blind spots that moduleOf does not list are mirror port faults
			spotModule = "collection"
		}
		if s.Severity == api.SeverityBlind && spotModule == module {
			return result.withBlindSpot(s)
		}
	}
	return result
}

func collectionModule(f *facts) finding {
	return f.withModuleProblems("collection", newFinding("", "数据采集与预处理", "Collection").
		metIf(true, "%d 个流量来源，%d 个日志输入，%d 个下级", "capture sources: %d; log inputs: %d; children: %d",
			len(f.Status.Capture), len(f.Status.Inputs), len(f.Tree.Children)))
}

func storageModule(f *facts) finding {
	return f.withModuleProblems("storage", newFinding("", "数据存储", "Storage").
		metIf(true, "记录库分布在 %d 个节点，事件库有 %d 个类别", "nodes with the ledger: %d; classes in the event store: %d",
			len(f.Status.Cluster.Nodes), len(f.Status.Events.Classes)))
}

func busModule(f *facts) finding {
	return f.withModuleProblems("bus", newFinding("", "数据总线", "Data bus").
		metIf(true, "%d 条记录流，%d 个转发目标", "streams of records: %d; forwarding targets: %d",
			len(f.StreamBalances.Streams), len(f.Status.Forwarding)))
}

func analysisModule(f *facts) finding {
	return f.withModuleProblems(
		"analysis", newFinding("", "数据分析", "Analysis").metIf(true, "%d 条检测规则生效", "detection rules in force: %d",
			f.Status.Detection.CountRules()))
}

func displayModule(f *facts) finding {
	// On a node without a console, consoleFinding returns a complete finding with the state unknown.
	result, hasConsole := f.consoleFinding("", "展示与应用", "Display and application")
	if hasConsole {
		result = result.metIf(true, "控制台开放于 %s", "the console listens on %s",
			cmp.Or(f.Status.Console, f.config.Console.Listen))
	}
	return f.withModuleProblems("display", result)
}

func intelModule(f *facts) finding {
	result := newFinding("module-intel", "威胁情报", "Threat intelligence")
	if failing := f.IntelFailing; len(failing) > 0 {
		return result.notMet("%d 个情报源出错或停止更新：%s", "sources that fail or are no longer updated: %d (%s)", len(failing),
			strings.Join(failing[:min(len(failing), 3)], ", ")).
			withAdvice("在控制台“防护 → 情报 → 来源”中查看原因", "see why under Protection → Intel → Sources in the console")
	}
	indicators := f.Status.Detection.Indicators
	return result.metIf(indicators+f.IntelSources > 0, "%d 个情报源，%d 条指标生效", "sources: %d; indicators in force: %d",
		f.IntelSources, indicators).
		withAdvice("添加情报源，或导入指标（fengsui intel import）", "add a source, or import indicators (fengsui intel import)")
}

func managementModule(f *facts) finding {
	return f.withModuleProblems("management", newFinding("", "安全管理", "Security management").
		metIf(true, "%d 个账号，%d 项自检在运行", "accounts: %d; health checks that run: %d", len(f.activeAccounts()),
			len(f.Health.Checks)))
}

// coverage reports which network areas have a working probe, in each administrative region. A probe is a capture
// interface of this site, or a child site that only monitors traffic.
func (f *facts) coverage() coverage.ProbeCoverage {
	return coverage.Evaluate(f.Tree, f.nodeVitals, f.Areas)
}

// deploymentClause returns the clause of T/DSAG 003 that says where a site must place its probes. The clause depends on
// whether the site is a province, a city or a county.
func deploymentClause(site string) string {
	return [...]string{
		coverage.Province: "5.3.2",
		coverage.City:     "5.3.3",
		coverage.County:   "5.3.4",
	}[coverage.TierOf(site)]
}

// checkProbeAreas checks that a probe captures traffic in each network area that this site must cover.
func checkProbeAreas(f *facts) finding {
	names := map[string]api.Wording{
		coverage.WAN:   {ZH: "下级广域网接入区", EN: "the lines of the tier below"},
		coverage.MAN:   {ZH: "城域网接入区", EN: "the metropolitan network"},
		coverage.Cloud: {ZH: "政务云平台", EN: "the government cloud"},
	}
	// The first region is this site's own.
	ownAreas := f.coverage().Regions[0].Areas
	var uncoveredZH, uncoveredEN []string
	for _, a := range ownAreas {
		if a.State != api.Met {
			uncoveredZH, uncoveredEN = append(uncoveredZH, names[a.Area].ZH), append(uncoveredEN, names[a.Area].EN)
		}
	}
	result := newFinding("areas", "探针覆盖范围", "Coverage by probes").metIf(true, "%d 个区域均有探针在采集",
		"each of %d areas has a probe that captures", len(ownAreas))
	if len(uncoveredZH) > 0 {
		// The Chinese text uses the first argument, and the English text the second.
		result = result.notMet("未发现正在采集的探针：%[1]s", "no probe is known to capture in: %[2]s",
			strings.Join(uncoveredZH, "、"),
			strings.Join(uncoveredEN, ", "))
		// An uncovered area is either api.Missing, or api.Unknown if the state of one of its probes is unknown. If no
		// area is known to lack a working probe, report the state as unknown rather than as not met.
		if !slices.ContainsFunc(ownAreas, func(a coverage.AreaCoverage) bool { return a.State == api.Missing }) {
			result.State = api.Unknown
		}
	}
	return result.withAdvice("部署探针，并在控制台“系统 → 采集 → 覆盖范围”中登记其区域",
		"place a probe there, and enter its area under System → Sensors → Coverage in the console")
}
