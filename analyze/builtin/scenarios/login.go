package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

// loginDescriptions describes the built-in login scenarios (rules that correlate events), by scenario name. victim is
// the attacked side of the last event. proves says which host an alert casts suspicion on, and for which threat. The
// value nothing means that the alert does not show that any host is compromised. noAttack marks a scenario that reports
// a weak setting or a breach of policy.
var loginDescriptions = map[string]description{
	"password-guessing": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源对同一目标多次登录失败，可能在猜测口令。",
			EN: "One source failed to log in to one target many times, as when passwords are guessed.",
		},
	},
	"password-burst": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "数秒内连续多次登录失败，速度超过人工输入，通常是工具在猜测口令。",
			EN: "Several logins failed within seconds. That is faster than a person types, and usually a tool.",
		},
	},
	"short-sessions": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "大量 SSH 或远程桌面会话只完成握手和认证就结束。流量已加密，看不到认证结果；频繁执行简单命令的脚本也可能触发。",
			EN: "Many SSH or RDP sessions ended right after authentication. The result is encrypted, so a script that " +
				"runs many tiny commands can look the same.",
		},
	},
	"web-login-guessing": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源短时间内反复提交登录页面。多人共用一个出口地址时也可能触发。",
			EN: "One source submitted a login page many times in a short while. Many people behind one address can look the same.",
		},
	},
	"password-spraying": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源用多个不同账号登录失败，可能在用常见口令逐个尝试账号。",
			EN: "One source failed with many accounts, as when a common password is tried on each.",
		},
	},
	"password-guessed": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeSucceeded, advice: askTheOwner,
		proves: victimIsSuspect(evidence.AccountTakeover),
		meaning: builtin.Text{
			ZH: "同一来源在多次失败后以同一账号登录成功，口令很可能已被猜中。",
			EN: "A source logged in after many failures of the same account. The password has probably been guessed.",
		},
	},
	"old-password": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed,
		proves: nothing, noAttack: true,
		meaning: builtin.Text{
			ZH: "一台内部主机以固定的节奏用同一账号反复登录失败，通常是邮件客户端、映射的网络驱动器、服务、计划任务或数据库连接池保存了旧口令。",
			EN: "An inside host fails to log in with one account at a steady pace. Usually a mail client, a mapped drive, " +
				"a service, a scheduled task or a database pool has stored an old password.",
		},
		advice: builtin.Text{
			ZH: "在来源主机上找到保存该口令的程序并更新口令，以免账号被锁定。如果该账号的口令近期没有改过，或找不到这样的程序，按慢速口令猜测排查。",
			EN: "Find the program on the source and update its password, before the account is locked. If the password " +
				"was not changed, or there is no such program, treat it as slow guessing.",
		},
	},
	"account-guessing": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: traceTheGuesser,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "同一账号在一台 Windows 主机上多次登录失败，且日志没有来源地址。可能在猜测口令，也可能是程序保存了旧口令。",
			EN: "One account failed to log in many times on a Windows host, which logged no address. " +
				"Its password is being guessed, or a program has stored an old one.",
		},
	},
	"account-burst": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: traceTheGuesser,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "同一账号在一台 Windows 主机上数秒内连续多次登录失败，且日志没有来源地址。速度超过人工输入，通常是本机的工具在猜测口令。",
			EN: "Several logins of one account failed within seconds on a Windows host, which logged no address. " +
				"That is faster than a person types, and usually a tool on the host itself.",
		},
	},
	"account-guessed": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeSucceeded, advice: askTheOwner,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "账号在多次没有来源地址的登录失败后登录成功。口令可能已被猜中，也可能是本人在此期间正常登录。",
			EN: "An account logged in after many failures without an address. " +
				"Its password may have been guessed, or its owner logged in meanwhile.",
		},
	},
	"workstation-spraying": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: traceTheGuesser,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "同一工作站用多个不同账号登录失败，可能在用常见口令逐个尝试账号。工作站名由客户端自报，可以伪造。",
			EN: "One workstation failed with many accounts, as when a common password is tried on each. " +
				"The client chooses the workstation's name, so it may be false.",
		},
	},
	"host-spraying": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: traceTheGuesser,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "一台 Windows 主机上短时间内有多个不同账号登录失败，日志中既没有来源地址，也没有工作站名。",
			EN: "Many accounts failed to log in on one Windows host in a short while. " +
				"The log names neither an address nor a workstation.",
		},
	},
	"login-elsewhere": {
		category: "login", victim: alert.SideDestination, advice: askTheOwner,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "账号从此前没有出现过的地区或网段登录。",
			EN: "The account logged in from a region or network where it had not been seen.",
		},
	},
	"login-odd-hour": {
		category: "login", victim: alert.SideDestination, advice: askTheOwner,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "账号在其平时不使用的时段登录。",
			EN: "The account logged in at an hour at which it is not normally used.",
		},
	},
	"login-many-addresses": {
		category: "login", victim: alert.SideDestination, advice: askTheOwner,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "同一账号短时间内从多个外部地址登录，口令可能已泄露或被多人共用。",
			EN: "One account logged in from several outside addresses in a short while. Its password may have leaked, or be shared.",
		},
	},
	"weak-password": {
		category: "login", victim: alert.SideDestination,
		proves: nothing, noAttack: true,
		meaning: builtin.Text{
			ZH: "明文协议中出现弱口令，且未被服务器拒绝。",
			EN: "A weak password was sent in clear, and the server did not refuse it.",
		},
		advice: builtin.Text{
			ZH: "要求账号负责人立即修改口令，并改用加密协议。",
			EN: "Have the owner change the password now, and move the service to an encrypted protocol.",
		},
	},
	"password-guessing-indirect": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一账号经 Windows 客户端、代理或认证网关反复登录失败。如果来源是网关，真正的来源需查看网关的日志。",
			EN: "One account failed very often through a Windows client, a proxy or a gateway. If the source is a " +
				"gateway, its log names the real client.",
		},
	},
	"password-sweep": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源短时间内在多台主机上口令错误，可能在用同一批口令逐台尝试。",
			EN: "One source gave wrong passwords to several hosts in a short while, as when the same passwords are " +
				"tried on each.",
		},
	},
	"user-enumeration": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源尝试了多个不存在的账号。Kerberos 等协议会告知账号是否存在，攻击者借此收集有效账号。",
			EN: "One source tried many accounts that do not exist. Kerberos and some other protocols tell which " +
				"accounts exist, and attackers collect them before they guess passwords.",
		},
	},
	"database-name-guessing": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeFailed, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源尝试了多个不存在的数据库名、Oracle SID 或服务名，通常是猜测口令之前的准备。",
			EN: "One source tried many databases, Oracle SIDs or service names that do not exist. That usually " +
				"precedes the guessing of passwords.",
		},
	},
	"snmp-community-guessing": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScanner,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源向一台设备发送了多个不同的 SNMP 团体名。网管系统发现新设备时也可能触发。",
			EN: "One source sent many different SNMP communities to one device. A management system that discovers " +
				"new devices can look the same.",
		},
	},
	"web-login-burst": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源在数秒内多次提交登录页面，通常是工具在猜测口令。压力测试也可能触发。",
			EN: "One source submitted a login page many times within seconds. That is usually a tool that guesses " +
				"passwords, or a load test.",
		},
	},
	"url-password-guessing": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: stopGuessing,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源在同一页面的网址参数中尝试了多组不同的账号和口令。",
			EN: "One source sent many different accounts or passwords in the URL of one page.",
		},
	},
	"password-sprayed": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeSucceeded, advice: askTheOwner,
		proves: victimIsSuspect(evidence.AccountTakeover),
		meaning: builtin.Text{
			ZH: "同一来源用多个账号登录失败后登录成功，口令可能已被猜中。多人共用一个出口地址时也可能触发。",
			EN: "A source logged in after it had failed with several accounts. A password may have been guessed. Many " +
				"people behind one address can look the same.",
		},
	},
	"windows-service-guessing": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: stopGuessing,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "同一来源在短时间内五次登录失败。保存了旧口令的连接池首次连接时也可能触发。",
			EN: "One client failed five times in quick succession. So may a pool of connections when it first tries an old" +
				" password.",
		},
	},
	"weak-password-guessed": {
		category: "login", victim: alert.SideDestination, outcome: alert.OutcomeSucceeded, advice: askTheOwner,
		proves: victimIsSuspect(evidence.AccountTakeover),
		meaning: builtin.Text{
			ZH: "同一来源快速猜测几次后，用弱口令登录成功。僵尸网络常用这种方式尝试默认口令。",
			EN: "A source logged in with a weak password after a few quick guesses. Bots try default passwords that " +
				"way.",
		},
	},
}
