package scenarios

import (
	"maps"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

// description holds the details of a built-in scenario that the scenario language cannot express. A scenario is a
// detection rule that correlates events.
type description struct {
	category        string
	victim          alert.Side    // the victim's side in the event that completes the scenario
	outcome         alert.Outcome // how the attack ended, such as failed or likely succeeded
	cves            []string      // the vulnerabilities that the attack exploits
	meaning, advice builtin.Text
	// proves is required. A proof states how strongly an alert indicates that its victim or its attacker is
	// compromised, and by which kind of threat.
	proves *evidence.Proof
	// noAttack marks a scenario that reports a breach of policy or a weak setting. sourceOnly leaves the destination's
	// address out of the alerts, because it is only one of many.
	noAttack, sourceOnly bool
}

// nothing is the proof of a scenario whose alerts do not show that a host is compromised.
var nothing = &evidence.Proof{}

func victimIsSuspect(threat evidence.Kind) *evidence.Proof {
	return &evidence.Proof{Kind: threat, Victim: evidence.Suspicious}
}

func victimIsCompromised(threat evidence.Kind) *evidence.Proof {
	return &evidence.Proof{Kind: threat, Victim: evidence.Conclusive}
}

// attackerIsSuspect returns a proof that counts only if the attacker is one of the site's own hosts.
func attackerIsSuspect(threat evidence.Kind) *evidence.Proof {
	return &evidence.Proof{Kind: threat, Attacker: evidence.Suspicious}
}

// Advice that several scenarios share.
var (
	stopGuessing = builtin.Text{
		ZH: "封禁攻击源；核查目标是否有随后的成功登录；对外服务改用密钥或双因素认证，并限制来源地址。若来源是本单位设备，检查其是否保存了过期口令。",
		EN: "Block the source, and look for a later successful login on the target. Use keys or a second " +
			"factor, and limit who may connect. If the source is one of yours, look for a stored password that has expired.",
	}
	traceTheGuesser = builtin.Text{
		ZH: "日志中没有来源地址。请根据工作站名、登录进程以及同一时段的远程桌面或防火墙日志查明来源，并核查相关账号随后是否登录成功。",
		EN: "The log has no address. Find the source from the workstation name, the logon process, and the RDP or " +
			"firewall logs of that time. Look for a later successful login of these accounts.",
	}
	askTheOwner = builtin.Text{
		ZH: "向账号本人核实。如非本人操作，立即停用账号、重置口令，并审查其登录后的操作。",
		EN: "Ask the owner of the account. If it was someone else, disable the account, reset its password and review what it did.",
	}
	checkTheScanner = builtin.Text{
		ZH: "核实来源是否为经批准的扫描器或网管系统，是则添加抑制。外部来源可封禁；内部来源按疑似失陷主机排查。",
		EN: "Check whether the source is an approved scanner or monitoring system, and suppress the alert if " +
			"so. Block an outside source; treat an inside one as possibly compromised.",
	}
	isolateTheHost = builtin.Text{
		ZH: "隔离该主机，查明发起连接的进程并保留样本，再排查与其通信过的其他主机。",
		EN: "Isolate the machine, find the process that made the connections and keep a copy of it. Then check the machines that it talked to.",
	}
	recoverTheServer = builtin.Text{
		ZH: "按服务器已失陷处置：保留日志和内存，隔离主机，排查网页后门与新增账号，修复漏洞后再上线。",
		EN: "Treat the server as compromised: keep its logs and memory, isolate it, look for web shells and new accounts, and fix the vulnerability before it returns.",
	}
	checkTheData = builtin.Text{
		ZH: "向数据负责人核实是否为批准的操作。如不是，停用相关账号，保留审计日志并评估数据泄露范围。",
		EN: "Ask the owner of the data whether it was approved. If not, disable the account, keep the audit logs and find out what was exposed.",
	}
	checkTheResolver = builtin.Text{
		ZH: "用可信的 DNS 服务器比对解析结果，检查本地 DNS 服务器、出口设备和域名注册账号是否被改动。",
		EN: "Compare the answer with that of a trusted resolver. Check the local resolver, the gateway and the registrar account for changes.",
	}
)

// descriptions is keyed by the name of the scenario.
var descriptions = joinDescriptions(
	administrationDescriptions,
	controlDescriptions,
	dataDescriptions,
	directoryDescriptions,
	dnsDescriptions,
	loginDescriptions,
	mailDescriptions,
	movementDescriptions,
	policyDescriptions,
	scanDescriptions,
	tunnelDescriptions,
	webDescriptions,
)

func joinDescriptions(topics ...map[string]description) map[string]description {
	all := map[string]description{}
	for _, topic := range topics {
		maps.Copy(all, topic)
	}
	return all
}
