package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

var checkTheGateway = builtin.Text{
	ZH: "探测已经穿过出口设备。请检查地址映射和防火墙规则，只放行需要对外开放的端口，并封禁来源。",
	EN: "The probes have passed the gateway. Let its address mappings and rules admit only the ports that must be " +
		"public, and block the source.",
}

// scanDescriptions describes the alerts of the scenarios (correlation rules) that detect scans, by scenario name.
//
// victim is the victim's side in the event that completes the scenario. proves says which host an alert marks as
// possibly compromised; an attacker is marked only if it is one of the site's own hosts. evidence.Attacking is the
// reason for the mark: the host scans or attacks others. sourceOnly leaves the destination's address out of the alert,
// because it is only one of many.
var scanDescriptions = map[string]description{
	"port-scan": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源短时间内尝试了一台主机的大量端口。",
			EN: "One source tried many ports of one machine in a short while.",
		},
	},
	"host-sweep": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "内部主机短时间内探测多台内部主机的同一端口，且没有传输数据。",
			EN: "An inside machine tried the same port on several others, and sent no data.",
		},
	},
	"ping-sweep": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "内部主机短时间内 ping 了大量内部地址，通常用于发现存活主机。",
			EN: "An inside machine pinged many inside addresses, as is done to find which are in use.",
		},
	},
	// The scanning host is the victim here, because it is probably infected.
	"outbound-scan": {
		category: "spreading", victim: alert.SideSource, advice: isolateTheHost,
		proves: victimIsSuspect(evidence.Attacking), sourceOnly: true,
		meaning: builtin.Text{
			ZH: "内部主机向大量外部地址的同一端口发起连接且均未建立，常见于僵尸网络和蠕虫。",
			EN: "An inside machine tried the same port on many outside addresses without success, as bots and worms do.",
		},
	},
	"outbound-udp-scan": {
		category: "spreading", victim: alert.SideSource, advice: isolateTheHost,
		proves: victimIsSuspect(evidence.Attacking), sourceOnly: true,
		meaning: builtin.Text{
			ZH: "内部主机向大量外部地址发送 UDP 探测报文，常见于僵尸网络和蠕虫。",
			EN: "An inside machine sent UDP probes to many outside addresses, as bots and worms do.",
		},
	},
	"web-scan": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源请求了大量不存在或被禁止的页面，通常是扫描器在寻找后台、备份文件和漏洞。",
			EN: "One source asked for many pages that are missing or forbidden, as scanners do to find admin pages, backups and vulnerabilities.",
		},
	},
	"service-scan": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源探测了一台主机上多种远程管理、数据库和中间件的端口，且没有传输数据。fscan 等内网扫描工具有这种行为。",
			EN: "One source tried the ports of many kinds of remote administration, database and middleware on one " +
				"machine, and sent no data. Scanners such as fscan do that.",
		},
	},
	"stealth-scan": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源多次发送正常系统不会产生的 TCP 标志组合，用于绕过防火墙探测端口或识别操作系统。",
			EN: "One source sent several packets with TCP flags that no system uses. They find ports behind simple " +
				"firewalls, or identify the operating system.",
		},
	},
	"inbound-sweep": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheGateway,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "一个外部地址探测了多台使用私有地址的主机，连接均未建立。即使探测间隔很长也会触发。",
			EN: "An outside address probed several machines with private addresses, perhaps over hours, and made no " +
				"connection.",
		},
	},
	"inbound-port-scan": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheGateway,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "一个外部地址探测了一台使用私有地址的主机的多个端口，连接均未建立。即使探测间隔很长也会触发。",
			EN: "An outside address probed several ports of a machine with a private address, perhaps over hours, and " +
				"made no connection.",
		},
	},
	"public-sweep": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源短时间内连接多台公网地址主机的同一端口，均被拒绝。",
			EN: "One source tried the same port on many machines with public addresses, and they refused it.",
		},
	},
	"udp-sweep": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "内部主机在数秒内向大量内部地址的同一 UDP 端口（如 NetBIOS）发送请求，均无应答。",
			EN: "An inside machine sent unanswered requests to the same UDP port, such as that of NetBIOS, on many " +
				"others within seconds.",
		},
	},
	"web-vulnerability-scan": {
		category: "scan", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源请求了多个不存在的备份文件、管理后台或已知漏洞的路径。",
			EN: "One source asked for several backups, consoles or paths of known flaws that the site does not have.",
		},
	},
}
