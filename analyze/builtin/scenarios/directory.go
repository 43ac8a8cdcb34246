package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

const zerologon = "CVE-2020-1472"

var (
	checkTheInventory = builtin.Text{
		ZH: "核实来源是否为管理员的电脑、资产盘点或账户同步系统。都不是的，查明发起查询的进程和账户，按疑似失陷排查。",
		EN: "Check whether the source is an administrator's PC, or takes inventory or synchronises accounts. If not, " +
			"find the process and the account that asked, and treat the host as possibly compromised.",
	}
	recoverTheDomain = builtin.Text{
		ZH: "核实是否为计划内操作。不是的，隔离攻击方主机，撤销其所做的修改，更换可能泄露的口令和密钥，并检查域控制器的补丁和日志。",
		EN: "Check whether this was planned. If not, isolate the attacking host, undo its changes and replace the " +
			"passwords and keys that it may know. Check the patches and logs of the domain controllers.",
	}
)

// directoryDescriptions describes the built-in detections of attacks on Active Directory, by name. victim is the side
// of the triggering event that was attacked. proves gives the threat that an alert is evidence of, and the host that it
// makes suspect; the value nothing means that the alert does not indicate a compromised host.
var directoryDescriptions = map[string]description{
	"account-enumeration": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源通过 SAMR 或 LSA 列举了目标的账户、组或组成员，net user /domain 和 SharpHound 都这样做。该来源平时不这样查询目标。",
			EN: "Through SAMR or LSA, the source listed the target's accounts, groups or members, as net user /domain and " +
				"SharpHound do. It does not usually ask this target.",
		},
	},
	"session-enumeration": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源查询了谁登录或连接着目标，入侵者以此寻找管理员所在的主机。该来源平时不这样查询目标。",
			EN: "The source asked who is logged on at the target or connected to it, which is how intruders find " +
				"administrators. It does not usually ask this target.",
		},
	},
	"service-probe": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源打开了目标的服务管理器。入侵者以此查询服务，或试探自己在哪些主机上是管理员。该来源平时不这样管理目标。",
			EN: "The source opened the service manager of a target that it does not usually administer. Intruders do so " +
				"to query services, or to test where they are administrators.",
		},
	},
	"share-sweep": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "一台主机在短时间内列举了多台主机的共享，比人工浏览快得多。",
			EN: "One host listed the shares of many others, much faster than a person browses.",
		},
	},
	"share-burst": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "一台主机在一两秒内列举了三台主机的共享，这是程序所为，而不是人工浏览。",
			EN: "One host listed the shares of three others within a second or two, as a program does and a person cannot.",
		},
	},
	"share-probe": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源列举共享后立即连接了 ADMIN$ 或 C$，smbmap 和 NetExec 以此试探权限。该来源平时不这样访问目标。",
			EN: "Right after listing shares, the source connected to ADMIN$ or C$, as smbmap and NetExec do to test " +
				"their rights. It does not usually do so on this target.",
		},
	},
	"endpoint-enumeration": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源列举了目标的全部 RPC 接口，rpcdump 和 Nmap 以此寻找可以攻击的服务。该来源平时不这样查询目标。",
			EN: "The source listed all of the target's RPC interfaces, as rpcdump and Nmap do to find services to " +
				"attack. It does not usually ask this target.",
		},
	},
	"registry-read": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源远程读取了目标的注册表，入侵者以此查找已装软件、安全设置和保存的口令。该来源平时不这样查询目标。",
			EN: "The source read the target's registry, where intruders look for software, security settings and " +
				"stored passwords. It does not usually ask this target.",
		},
	},
	"directory-privilege-search": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源通过 LDAP 查找管理员组、带服务名或委派的账户、无需预认证的账户、域信任或证书模板，这些是提升权限的准备步骤。该来源平时不这样查询。",
			EN: "By LDAP, the source searched for administrators, accounts with service names or delegation, accounts " +
				"without pre-authentication, trusts or certificate templates. Such searches prepare a rise in privilege. " +
				"The source does not usually make them.",
		},
	},
	"directory-password-search": {
		category: "spreading", victim: alert.SideDestination, advice: recoverTheDomain,
		proves: attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "来源通过 LDAP 读取 LAPS 或 gMSA 口令、BitLocker 恢复密钥或 AD FS 的密钥，或在账户说明中搜索口令。该来源平时不这样查询。",
			EN: "By LDAP, the source asked for LAPS or gMSA passwords, BitLocker recovery keys or the key of AD FS, or " +
				"searched descriptions for passwords. It does not usually do so.",
		},
	},
	"directory-dump": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源通过 LDAP 索取了域内全部用户、计算机、组或它们的权限。同步账户的业务系统也这样做，但该来源平时不这样查询。",
			EN: "By LDAP, the source asked for all users, computers or groups of the domain, or for their permissions. " +
				"Applications that synchronise accounts do so too, but this source usually does not.",
		},
	},
	"account-change": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源在目标上添加了账户、组成员或用户权限，入侵者以此保留访问权。该来源平时不这样管理目标。",
			EN: "The source added an account, a member of a group or a user right on a target that it does not usually " +
				"administer. Intruders keep their access in this way.",
		},
	},
	"account-modification": {
		category: "spreading", victim: alert.SideDestination, advice: askTheAdministrators,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "来源直接设置了账户的口令、口令散列或属性，入侵者以此接管账户。该来源平时不这样管理目标。",
			EN: "The source set the password, the hash or the settings of an account on a target that it does not usually " +
				"administer. Intruders take over accounts in this way.",
		},
	},
	"replication-new-source": {
		category: "spreading", victim: alert.SideDestination, advice: recoverTheDomain,
		proves: attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "此前不参与复制的主机请求了目录数据，其中可含全部口令散列。新增的域控制器也会触发。",
			EN: "A host that took no part in replication has asked for the directory, which may include all password " +
				"hashes. A new controller does so too.",
		},
	},
	"delegation-change": {
		category: "spreading", victim: alert.SideDestination, advice: recoverTheDomain,
		proves: attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "来源通过 LDAP 修改了账户的委派设置、登录密钥或对象的权限，可由此冒充其他用户。该来源平时不做这类修改。",
			EN: "By LDAP, the source changed an account's delegation or logon keys, or an object's permissions. That can " +
				"let it act as another user. It does not usually make such changes.",
		},
	},
	"adfs-export": {
		category: "spreading", victim: alert.SideDestination, advice: recoverTheDomain,
		proves: attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "来源取得了 AD FS 的配置，其中有加密保存的令牌签名密钥。只有同一 AD FS 场中的其他服务器才应这样做。",
			EN: "The source got the configuration of AD FS, which holds the encrypted key that signs tokens. Only the " +
				"other servers of the same farm should do so.",
		},
	},
	"coerced-login": {
		category: "spreading", victim: alert.SideSource, advice: recoverTheDomain,
		proves: attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "一台主机被远程调用后，立即用自己的机器账户以 NTLM 登录调用方。PetitPotam 等工具以此取得可中继的凭据。告警中发起连接的一方是受害者。",
			EN: "Right after a remote call, a host logged in to the caller with its machine account and NTLM. PetitPotam " +
				"and similar tools get credentials to relay in this way. The alert's source is the victim.",
		},
	},
	"ntlm-relay": {
		category: "spreading", victim: alert.SideSource, advice: recoverTheDomain,
		proves: attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "一台主机从服务器取得 NTLM 质询后，把同一质询发给了连接它的客户端，从而以该客户端的身份登录服务器。转发 SMB 的代理也会这样。",
			EN: "A host got an NTLM challenge from a server and gave the same one to its own client, so that it can log " +
				"in to the server as that client. A proxy that forwards SMB looks the same.",
		},
	},
	"netlogon-repeats": {
		category: "spreading", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: recoverTheDomain,
		cves:   []string{zerologon},
		proves: attackerIsSuspect(evidence.Exploit),
		meaning: builtin.Text{
			ZH: "来源在短时间内反复向域控制器认证。Zerologon（CVE-2020-1472）平均需要 256 次尝试，而正常主机只需一两次。参数加密时同样可见。",
			EN: "The source authenticated to a domain controller again and again. Zerologon (CVE-2020-1472) needs 256 " +
				"tries on average, and an ordinary host one or two. This shows even if the arguments are encrypted.",
		},
	},
	"netlogon-password-set": {
		category: "spreading", victim: alert.SideDestination, advice: recoverTheDomain,
		outcome: alert.OutcomeAttempt, cves: []string{zerologon},
		proves: &evidence.Proof{Kind: evidence.Exploit, Victim: evidence.Suspicious, Attacker: evidence.Suspicious},
		meaning: builtin.Text{
			ZH: "来源反复尝试认证后要求设置机器账户的口令，Zerologon 只在认证通过后才这样做。请在域控的事件 4742 中核实口令是否已被改动。",
			EN: "After many tries to authenticate, the source asked to set a machine password, which Zerologon does " +
				"only once it is accepted. The controller's event 4742 shows whether the password has changed.",
		},
	},
	"kerberos-spraying": {
		category: "spreading", victim: alert.SideDestination, advice: stopGuessing,
		outcome: alert.OutcomeAttempt,
		proves:  attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "同一来源在几秒内尝试四个账户均被拒绝。每个账户只试一两次，可以避免账户被锁定。",
			EN: "Within seconds, one source was refused for four accounts. Trying each account only once or " +
				"twice avoids locking it.",
		},
	},
	"kerberos-sprayed": {
		category: "spreading", victim: alert.SideDestination, advice: askTheOwner,
		outcome: alert.OutcomeSucceeded,
		proves:  attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "同一来源在几秒内尝试多个账户被拒，随后取得了一个账户的票据，其口令可能已被猜中。",
			EN: "Within seconds, one source was refused for several accounts, and then got the ticket of one. Its password" +
				" may have been guessed.",
		},
	},
	"kerberos-slow-spray": {
		category: "spreading", victim: alert.SideDestination, advice: askTheOwner,
		proves: attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "同一来源在几分钟内尝试至少五个账户被拒，随后取得了一个账户的票据。代多人登录的网关也可能如此。",
			EN: "Within minutes, one source was refused for five accounts or more, and then got the ticket of one. A gateway" +
				" that logs in for many people may do so too.",
		},
	},
	"kerberos-enumeration": {
		category: "spreading", victim: alert.SideDestination, advice: checkTheInventory,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "一台主机在几秒内为许多不同的账户申请票据，用于确认哪些账户存在，或哪些账户无需预认证。",
			EN: "Within seconds, one host asked for tickets for many accounts, to learn which of them exist or need no " +
				"pre-authentication.",
		},
	},
	"service-ticket-sweep": {
		category: "spreading", victim: alert.SideDestination, advice: recoverTheDomain,
		proves: attackerIsSuspect(evidence.CredentialTheft),
		meaning: builtin.Text{
			ZH: "一台主机在短时间内申请了许多应用服务的票据。无论使用哪种加密，都可以用票据离线破解服务账户的口令。",
			EN: "In a short time, one host asked for the tickets of many application services. Whatever their encryption, " +
				"the services' passwords can be cracked from them offline.",
		},
	},
}
