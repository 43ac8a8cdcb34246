package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

// movementDescriptions describes the alerts of the scenarios (correlation rules) that detect lateral movement, by
// scenario name.
//
// victim is the victim's side in the event that completes the scenario. proves says which host an alert marks as
// possibly compromised, and by which threat. An attacker is marked only if it is one of the site's own hosts, and the
// value nothing marks no host.
var movementDescriptions = map[string]description{
	"spreading": {
		category: "spreading", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: isolateTheHost,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "一台内部主机连接了大量其他主机的远程管理端口，可能是蠕虫或攻击者在横向移动。",
			EN: "One inside machine connected to the remote administration of many others, as a worm or an intruder does.",
		},
	},
	"first-remote-execution": {
		category: "spreading",
		proves:   nothing,
		meaning: builtin.Text{
			ZH: "一个此前未登录过该主机的地址登录后，主机在一分钟内新建了服务或计划任务，或通过 WMI 启动了程序。横向移动工具通常这样执行命令。",
			EN: "An address that is new for this host logged on. Within a minute, the host got a new service or " +
				"task, or WMI started a program. Tools for lateral movement run commands in this way.",
		},
		advice: builtin.Text{
			ZH: "在告警关联的登录事件中查看来源地址和账号，向账号本人核实。如非运维操作，隔离两台主机并重置该账号的口令。",
			EN: "Find the address and the account in the alert's logon event, and ask the account's owner. If it was " +
				"not maintenance, isolate both hosts and reset the password.",
		},
	},
	"smb-worm": {
		category: "spreading", victim: alert.SideDestination, outcome: alert.OutcomeAttempt,
		proves: attackerIsSuspect(evidence.Worm),
		meaning: builtin.Text{
			ZH: "一台主机用已淘汰的 SMBv1 连接多台主机，是“永恒之蓝”类蠕虫的典型行为。",
			EN: "One machine used the obsolete SMB 1 with several others, as worms that exploit MS17-010 do.",
		},
		advice: builtin.Text{
			ZH: "隔离来源主机；为目标主机安装 MS17-010 补丁并停用 SMBv1；在网段之间限制 445 端口。",
			EN: "Isolate the source. Patch MS17-010 and turn off SMB 1 on the targets, and restrict port 445 between segments.",
		},
	},
}
