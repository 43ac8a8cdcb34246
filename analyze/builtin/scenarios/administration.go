package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

var askTheAdministrators = builtin.Text{
	ZH: "向管理员核实这次远程操作。属于日常管理的无需处理，同一对主机出现两天后不再告警。否则隔离两台主机，并重置所用账户的口令。",
	EN: "Ask the administrators whether this was their work. If so, do nothing: the pair of hosts is usual after " +
		"two days. If not, isolate both hosts and reset the account that was used.",
}

// administrationDescriptions describes the scenarios (correlation rules) that detect unusual remote administration, by
// scenario name. The field proves holds the evidence of compromise that an alert provides. These scenarios rate neither
// host as compromised. They only record the remote execution, which becomes evidence against the target if the source
// turns out to be compromised.
var administrationDescriptions = map[string]description{
	"wmi-execution": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源调用了目标的 WMI 方法，wmic、wmiexec 等工具以此远程启动进程。该来源平时不这样管理目标。只读的 WMI 查询不在此列。",
			EN: "The source called a WMI method on a target that it does not usually administer. wmic, wmiexec and others " +
				"start processes in this way. WMI queries do not count.",
		},
	},
	"wmi-subscription": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源在目标的 WMI 库中写入了实例或类。入侵者以此创建事件订阅，让脚本或命令自动运行。该来源平时不这样管理目标。",
			EN: "The source stored an instance or a class in the WMI repository of a target that it does not usually " +
				"administer. Intruders create event subscriptions in this way, which then run a script or a command.",
		},
	},
	"dcom-execution": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源通过 DCOM 调用了目标上的自动化对象，MMC、资源管理器和 Office 的对象都可以由此执行命令。一些老式业务系统的客户端也这样工作。",
			EN: "The source called an automation object on the target through DCOM. The objects of MMC, Explorer and " +
				"Office run commands in this way. The clients of some older business applications work like this too.",
		},
	},
	"service-control": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源修改、启动、停止或删除了目标上的服务。入侵者以此用 SYSTEM 权限运行程序，或关闭防护软件。该来源平时不这样管理目标。",
			EN: "The source changed, started, stopped or deleted a service on a target that it does not usually " +
				"administer. Intruders run programs as SYSTEM in this way, or stop security software.",
		},
	},
	"task-control": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源运行、启停或删除了目标上的计划任务，schtasks /s 和 atexec 以此远程执行。该来源平时不这样管理目标。",
			EN: "The source ran, enabled, disabled or deleted a scheduled task on a target that it does not usually " +
				"administer, as schtasks /s and atexec do.",
		},
	},
	"winrm-session": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源通过 WinRM 连接了平时不由它管理的目标。内容通常是加密的，无法区分执行命令和查询状态。",
			EN: "The source used WinRM on a target that it does not usually administer. The content is mostly encrypted, " +
				"so commands and queries look the same.",
		},
	},
	"registry-write": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源改写了目标的注册表，可由此设置自启动程序或降低安全设置。该来源平时不这样管理目标。",
			EN: "The source changed the registry of a target that it does not usually administer. That can start a " +
				"program or weaken a security setting.",
		},
	},
	"admin-share-write": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源通过 ADMIN$、C$ 等管理共享写入了程序、脚本或系统目录中的文件，这通常是远程执行的前一步。该来源平时不这样管理目标。",
			EN: "Through a share such as ADMIN$ or C$, the source wrote a program, a script or a file in a system folder. " +
				"That is usually the step before running it. The source does not usually administer the target.",
		},
	},
	"tool-pipe": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "来源打开的管道名属于已知的远控框架、凭据窃取工具或后门。",
			EN: "The source opened a pipe whose name belongs to a known control framework, password stealer or backdoor.",
		},
	},
	"remote-shell-pipe": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源打开了 PsExec 一类工具传送命令的管道。该来源平时不这样管理目标。",
			EN: "The source opened a pipe through which a tool like PsExec passes commands, on a target that it does not " +
				"usually administer.",
		},
	},
	"desktop-shadowing": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: &evidence.Proof{Kind: evidence.RemoteExecution},
		meaning: builtin.Text{
			ZH: "来源请求查看或控制目标上另一用户的桌面会话。该来源平时不这样管理目标。",
			EN: "The source asked to watch or control another user's desktop session, on a target that it does not " +
				"usually administer.",
		},
	},
}
