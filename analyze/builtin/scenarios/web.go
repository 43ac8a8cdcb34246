package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

var checkTheScript = builtin.Text{
	ZH: "在服务器上查看该脚本的内容和创建时间。不属于网站的，按服务器已失陷处置，并从当时的访问日志中查找植入途径。",
	EN: "Look at the script on the server, and at when it was created. If it does not belong to the site, treat the " +
		"server as compromised, and find the way in from the access log of that time.",
}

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
	"web-shell-renamed": {
		category: "intrusion", victim: alert.SideDestination, outcome: alert.OutcomeSucceeded, advice: recoverTheServer,
		proves: victimIsCompromised(evidence.WebShell),
		meaning: builtin.Text{
			ZH: "来源上传脚本后，成功访问了上传目录中一个以时间或随机字符命名的脚本，很可能是被服务器改名保存的网页后门。",
			EN: "After uploading a script, the source ran one in an upload folder that is named by the time or at random. " +
				"It is probably a web shell that the server has renamed.",
		},
	},
	"web-shell-commands": {
		category: "intrusion", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScript,
		proves: victimIsSuspect(evidence.WebShell),
		meaning: builtin.Text{
			ZH: "来源在网址中向上传目录里的脚本多次传递明文或 Base64 编码的系统命令，并得到 200 应答。",
			EN: "In the URL, the source passed several commands to a script in an upload folder, plainly or in Base64, " +
				"and got status 200.",
		},
	},
	"web-shell-answers": {
		category: "intrusion", victim: alert.SideDestination, outcome: alert.OutcomeSucceeded, advice: recoverTheServer,
		proves: victimIsCompromised(evidence.WebShell),
		meaning: builtin.Text{
			ZH: "上传目录中的脚本对网址里的系统命令给出了三种不同大小的应答，说明它是正在执行命令的网页后门。",
			EN: "A script in an upload folder gave answers of three different sizes to commands in the URL. It is a web " +
				"shell, and runs them.",
		},
	},
	"web-lone-script": {
		category: "intrusion", victim: alert.SideDestination, outcome: alert.OutcomeAttempt, advice: checkTheScript,
		proves: victimIsSuspect(evidence.WebShell),
		meaning: builtin.Text{
			ZH: "网站几乎只提供静态文件，却有一个来源多次向无人访问的脚本提交数据，并得到成功应答。可能是网页后门，也可能是管理页面。",
			EN: "The site serves almost only static files, yet one client posted with success to scripts that nobody " +
				"else asks for. They may be web shells, or pages for administration.",
		},
	},
}
