package cli

import "fengsui/node/api"

// noun is the first word of a group of commands, with an English and a Chinese summary of at most 26 columns.
type noun struct{ name, en, zh string }

func (n noun) in(lang string) string { return api.Wording{EN: n.en, ZH: n.zh}.In(lang) }

// everydayCommands is the first screen of help. It has at most 20 entries.
var everydayCommands = []struct{ name, en, zh string }{
	{"setup", "create and start a site", "创建并启动站点"},
	{"demo", "try a three-tier demo", "运行三级级联演示"},
	{"status", "show how this node and its site are doing", "查看本节点和本站点的状态"},
	{"doctor", "find what is wrong, here or at a site below", "诊断本节点或下级站点"},
	{"backup", "back up the site", "备份站点"},
	{"topology show", "show the sites below", "查看下级站点"},
	{"site invite", "let a site below join", "邀请下级站点加入"},
	{"capture add", "capture an interface", "采集网卡流量"},
	{"input add", "receive logs", "接入日志"},
	{"compromised list", "list compromised hosts", "列出失陷主机"},
	{"triage list", "list the alerts to work on", "列出待研判的告警"},
	{"query", "search alerts, flows and logs", "查询告警、流量和日志"},
	{"block", "block an attacker, here or at the sites below", "在本级或下级站点封禁攻击者"},
	{"policy issue", "send rules or a block list to the sites", "下发规则或封禁名单"},
	{"incident list", "list incidents and what is due", "列出安全事件及待办事项"},
	{"report new", "draft a weekly or monthly report", "起草周报或月报"},
	{"user add", "create a console account", "创建控制台账号"},
	{"upgrade", "upgrade the program", "升级程序"},
	{"node support", "collect what support needs", "收集技术支持所需的信息"},
}

// nounGroups is the list that `fengsui help commands` prints.
var nounGroups = []struct {
	title api.Wording
	nouns []noun
}{
	{api.Wording{EN: "Set up and run", ZH: "部署与运行"}, []noun{
		{"setup", "create and start a site", "创建并启动站点"},
		{"demo", "try a three-tier demo", "运行三级级联演示"},
		{"node", "run and maintain a node", "运行和维护节点"},
		{"config", "check the configuration", "检查配置文件"},
		{"selftest", "test the alert pipeline", "自检告警链路"},
		{"clock", "check and confirm time", "检查和确认时钟"},
		{"availability", "uptime and maintenance", "可用性与计划维护"},
		{"upgrade", "upgrade the program", "升级程序"},
		{"bundle", "signed release bundles", "经签名的版本包"},
		{"bench", "measure performance", "性能测试"},
	}},
	{api.Wording{EN: "Sites and policies", ZH: "级联与策略"}, []noun{
		{"site", "the sites below", "下级站点"},
		{"topology", "the tree of sites", "级联拓扑"},
		{"folder", "links made of files", "文件摆渡链路"},
		{"map", "the map of subdivisions", "行政区划地图"},
		{"platform", "third-party platforms", "第三方平台"},
		{"uplink", "the link to the parent", "上联链路"},
		{"policy", "issue and track policies", "下发和跟踪策略"},
		{"updates", "rule and data updates", "规则和数据更新"},
	}},
	{api.Wording{EN: "Collect", ZH: "采集"}, []noun{
		{"capture", "traffic capture", "流量采集"},
		{"input", "log inputs", "日志接入"},
		{"normalize", "log parsing", "日志解析"},
		{"relay", "proxies and other relays", "代理等中转设备"},
		{"masking", "masking of personal data", "个人信息脱敏"},
		{"agent", "the agent on this host", "本机的主机代理"},
		{"host", "hosts with an agent", "已安装代理的主机"},
	}},
	{api.Wording{EN: "Detect", ZH: "检测"}, []noun{
		{"builtin", "built-in detections", "内置检测"},
		{"device", "other devices' alerts", "安全设备告警"},
		{"override", "rule overrides", "规则调整"},
		{"rules", "check and profile rules", "检查和分析规则"},
		{"detect", "run rules without a node", "离线运行规则"},
		{"sigma", "run Sigma rules", "运行 Sigma 规则"},
		{"scenario", "correlation scenarios", "关联场景"},
		{"dns", "generated domain names", "DGA 域名检测"},
		{"file", "malware analysis", "恶意文件分析"},
		{"intel", "threat intelligence", "威胁情报"},
		{"honeypot", "honeypots", "蜜罐"},
	}},
	{api.Wording{EN: "Investigate and respond", ZH: "研判与处置"}, []noun{
		{"compromised", "compromised hosts", "失陷主机"},
		{"alert", "alerts and their packets", "告警及其报文"},
		{"triage", "alert groups", "告警组研判"},
		{"query", "search alerts and logs", "查询告警、流量和日志"},
		{"search", "saved searches", "已保存的查询"},
		{"deferred", "deferred queries", "延期查询"},
		{"hunt", "ready hunts", "威胁狩猎"},
		{"dashboard", "dashboards", "仪表盘"},
		{"response", "block and isolate", "联动封禁和隔离"},
		{"enforce", "orders in force", "封禁隔离指令"},
	}},
	{api.Wording{EN: "Incidents and duty", ZH: "事件与值班"}, []noun{
		{"incident", "incidents", "安全事件"},
		{"ticket", "tickets", "工单"},
		{"warning", "warnings", "预警"},
		{"plan", "emergency plans", "应急预案"},
		{"lesson", "lessons from incidents", "事件经验"},
		{"report", "reports and statistics", "报告和统计"},
		{"register", "the plan's registers", "台账"},
		{"duty", "duty roster and log", "值班表和值班日志"},
		{"notify", "notifications", "通知"},
		{"channel", "notification channels", "通知渠道"},
	}},
	{api.Wording{EN: "Assets and risk", ZH: "资产与风险"}, []noun{
		{"asset", "discovery and scans", "资产发现和扫描"},
		{"directory", "units, persons, assets", "单位、人员和资产名录"},
		{"vulnerability", "vulnerabilities", "漏洞"},
		{"risk", "risk and posture", "风险和安全态势"},
		{"website", "website monitoring", "网站监测"},
		{"cloud", "cloud tenants", "云租户"},
		{"data", "data security", "数据安全"},
		{"business", "business system audit", "业务系统审计"},
	}},
	{api.Wording{EN: "Accounts and records", ZH: "账号与记录"}, []noun{
		{"user", "console accounts", "控制台账号"},
		{"group", "user groups", "用户组"},
		{"role", "roles and rights", "角色与权限"},
		{"visitor", "access from above", "上级用户临时访问"},
		{"request", "two-person approval", "双人复核"},
		{"certificate", "keys for remote access", "远程访问证书"},
		{"audit", "the audit log", "审计日志"},
		{"ledger", "reconcile and export", "记录库对账和导出"},
		{"store", "the event store", "事件存储"},
	}},
	{api.Wording{EN: "This program", ZH: "本程序"}, []noun{
		{"help", "explain commands", "命令说明"},
		{"version", "print the version", "显示版本"},
		{"completion", "shell completion", "命令补全"},
		{"man", "write man pages", "生成手册页"},
		{"api", "the OpenAPI document", "OpenAPI 文档"},
	}},
}

func nounSummary(name, lang string) string {
	for _, g := range nounGroups {
		for _, n := range g.nouns {
			if n.name == name {
				return n.in(lang)
			}
		}
	}
	return ""
}
