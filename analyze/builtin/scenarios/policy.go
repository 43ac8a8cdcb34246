package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

// policyDescriptions describes, by ID, the scenarios about forbidden kinds of connections. The field proves names the
// threat that an alert shows on a host, and is nothing if the alert shows no compromise. noAttack marks a mere breach
// of policy.
var policyDescriptions = map[string]description{
	"illegal-outbound": {
		category: "command-and-control", victim: alert.SideSource,
		proves: nothing, noAttack: true,
		meaning: builtin.Text{
			ZH: "内部主机与外部建立了远程桌面、VNC、Telnet、SMB 或 IRC 连接。这可能违反规定，但不代表受到攻击。",
			EN: "An inside machine spoke RDP, VNC, Telnet, SMB or IRC with the outside. " +
				"That may be against the rules, but shows no attack.",
		},
		advice: builtin.Text{
			ZH: "核实是否经过批准；未经批准的，断开连接、卸载相关软件，并在出口设备上禁止。",
			EN: "Check whether it is approved. If not, end the connection, remove the software and forbid it at the gateway.",
		},
	},
	"outbound-smb-login": {
		category: "credential-theft", victim: alert.SideSource,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "内部主机用 NTLM 登录了外部的 SMB 服务器。对方可以据此破解或转发口令；恶意邮件和文档常诱使 Windows 这样做。",
			EN: "An inside machine logged in to an SMB server outside with NTLM. The server can crack or relay the " +
				"password. Malicious mails and documents make Windows do that.",
		},
		advice: builtin.Text{
			ZH: "核实该服务器是否属于本单位，是则将其加入 capture.home_net。否则重置该账号的口令，查找引发连接的邮件或文档，并在出口设备上禁止 445 端口。",
			EN: "If the server is your own, add it to capture.home_net. Otherwise reset the password of the account, " +
				"find the mail or document that caused the connection, and block port 445 at the gateway.",
		},
	},
	"irc-bot": {
		category: "command-and-control", victim: alert.SideSource, advice: isolateTheHost,
		proves: victimIsSuspect(evidence.Botnet),
		meaning: builtin.Text{
			ZH: "IRC 客户端的昵称带有操作系统和编号，或收到了发起攻击、扫描、下载程序的指令。",
			EN: "An IRC client has a nickname made of its system and a serial number, or was ordered to flood, scan " +
				"or fetch a program.",
		},
	},
}
