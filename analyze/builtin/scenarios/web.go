package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

// webDescriptions describes the built-in scenarios (rules that correlate events) for web attacks, by name. victim is
// the victim's side in the event that completes the scenario. proves states whether an alert shows that a host is
// compromised, and by which threat. meaning and advice are the texts for the analyst.
var webDescriptions = map[string]description{
	"exploit-answered": {
		category: "intrusion", victim: alert.SideDestination, outcome: alert.OutcomeAttempt,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "带有漏洞利用特征的请求得到了 200 应答。有的网站对任何请求都返回 200，需要查看应答内容。",
			EN: "A request with an exploit was answered with status 200. Some sites answer so to everything, so read the response.",
		},
		advice: builtin.Text{
			ZH: "查看应答是否包含文件内容或数据库数据。如有，按服务器已失陷处置；同时封禁攻击源并修复漏洞。",
			EN: "See whether the response holds file contents or database rows, and if so treat the server as " +
				"compromised. Block the source and fix the vulnerability.",
		},
	},
	"exploit-called-back": {
		category: "intrusion", victim: alert.SideSource, outcome: alert.OutcomeSucceeded, advice: recoverTheServer,
		proves: victimIsCompromised(evidence.Exploit),
		meaning: builtin.Text{
			ZH: "服务器收到 JNDI 注入后，随即连接了 LDAP、RMI 服务或下载了 Java 类，说明漏洞已被触发。",
			EN: "After a JNDI injection the server connected to LDAP or RMI, or fetched a Java class. The exploit has worked.",
		},
	},
	"web-shell": {
		category: "intrusion", victim: alert.SideDestination, outcome: alert.OutcomeSucceeded, advice: recoverTheServer,
		proves: victimIsCompromised(evidence.WebShell),
		meaning: builtin.Text{
			ZH: "脚本文件被上传或写入服务器，随后被成功访问，很可能是网页后门。",
			EN: "A script was uploaded or written to a server and then requested with success. It is probably a web shell.",
		},
	},
}
