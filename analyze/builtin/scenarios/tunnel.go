package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

// These are the recommended responses that several tunnel scenarios share.
var (
	checkTheTunnel = builtin.Text{
		ZH: "在主机上查明持有该连接的进程，并向负责人核实是否经过批准。未经批准的，结束进程、封禁对端，并排查该主机能访问的内网系统；已批准的添加抑制。",
		EN: "Find the process that holds the connection, and ask the host's owner whether it was approved. If not, end it, " +
			"block the other end and check what the host can reach. If so, suppress the alert.",
	}
	checkTheServer = builtin.Text{
		ZH: "核实对端是否为已知的运维、备份或终端管理服务器，是则添加抑制。否则在两台主机上查明持有该连接的进程。",
		EN: "Check whether the other end is a known server for operations, backup or endpoint management, and suppress the " +
			"alert if so. Otherwise find the process that holds the connection on both hosts.",
	}
)

// tunnelDescriptions describes the tunnel scenarios (detection rules over events) by name. victim is the affected
// host's side of the connection. proves is the threat that an alert shows on that host, or nothing if the alert does
// not show a compromise. sourceOnly leaves the destination out of the alerts, because it is only one of many.
var tunnelDescriptions = map[string]description{
	"dns-tunnel": {
		category: "command-and-control", victim: alert.SideSource, advice: isolateTheHost,
		proves: victimIsSuspect(evidence.Tunnel),
		meaning: builtin.Text{
			ZH: "对同一域名的查询和应答夹带了大量数据，可能在用 DNS 绕过出口管控。",
			EN: "Queries and answers for one domain carried much data, as when DNS is used to get round the gateway.",
		},
	},
	"reverse-tunnel": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheTunnel,
		proves: victimIsSuspect(evidence.Tunnel),
		meaning: builtin.Text{
			ZH: "连接由该主机发起，却是对端在其中发出 SOCKS、HTTP、RDP、SSH 等请求并由该主机应答，内网服务正被转发给对端。",
			EN: "The host opened the connection, but the other end sends the requests of SOCKS, HTTP, RDP, SSH or the like, " +
				"and the host answers. An inside service is being forwarded to that end.",
		},
	},
	"protocol-tunnel": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheTunnel,
		proves: victimIsSuspect(evidence.Tunnel),
		meaning: builtin.Text{
			ZH: "WebSocket 消息、HTTP 请求体、TLS、UDP 或未知协议的帧中出现了 SSH、RDP、SOCKS 等协议的握手，可能在绕过防火墙。",
			EN: "The handshake of SSH, RDP, SOCKS or the like is inside WebSocket messages, HTTP bodies, TLS, UDP or the " +
				"frames of an unknown protocol, as when a firewall is bypassed.",
		},
	},
	"web-tunnel": {
		category: "command-and-control", victim: alert.SideDestination, advice: recoverTheServer,
		proves: victimIsSuspect(evidence.Tunnel),
		meaning: builtin.Text{
			ZH: "发给网站脚本的请求体是另一种协议的握手，攻击者可能正借 reGeorg、suo5 一类脚本进入内网。",
			EN: "The body of a request to a script begins another protocol. An intruder may be entering the network through a" +
				" script such as reGeorg or suo5.",
		},
	},
	"multiplexed-tunnel": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheTunnel,
		proves: victimIsSuspect(evidence.Tunnel),
		meaning: builtin.Text{
			ZH: "连接使用 yamux、smux 多路复用或 frp 的 QUIC 协议名。frp、ligolo-ng 等工具即是如此，个别集群软件也会使用。",
			EN: "The connection uses the multiplexer yamux or smux, or frp's protocol name in QUIC. Tools such as frp and " +
				"ligolo-ng do so, and so does some cluster software.",
		},
	},
	"encrypted-socks": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheTunnel,
		proves: victimIsSuspect(evidence.Tunnel),
		meaning: builtin.Text{
			ZH: "加密报文的长度和顺序多次与 SOCKS 握手一致，且由被连接的一端发起，对端可能正把该主机当作代理。",
			EN: "Several times, encrypted messages had the sizes and order of a SOCKS handshake that the far end began. It " +
				"may be using the host as a proxy.",
		},
	},
	"shell-commands": {
		category: "command-and-control", victim: alert.SideSource, advice: isolateTheHost,
		proves: victimIsSuspect(evidence.ReverseShell),
		meaning: builtin.Text{
			ZH: "对端多次以明文发来 ls、whoami 一类的命令，主机均作出应答，符合不带提示符的反弹或正向 Shell。源地址是运行 Shell 的主机。",
			EN: "The other end sent commands such as ls and whoami in the clear, and the host answered them, as a reverse " +
				"or bind shell without a prompt does. The source is the host that runs the shell.",
		},
	},
	"remote-driven": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheTunnel,
		proves: victimIsSuspect(evidence.Backdoor),
		meaning: builtin.Text{
			ZH: "主机以未知或加密协议连接外部地址。停顿之后总是对端先发话，主机再回以更多数据，符合反弹 Shell、反向隧道和远程控制的特征。",
			EN: "The host connected to an outside address in an unknown or encrypted protocol. After pauses the far end " +
				"speaks first and the host answers with more data, as with a reverse shell, a reverse tunnel or remote " +
				"control.",
		},
	},
	"remote-driven-inside": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheServer,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "主机以未知或加密协议连接另一内部地址。停顿之后总是对端先发话，主机再回以更多数据。对端可能是攻击者的跳板，也可能是管理服务器。",
			EN: "The host connected to another inside address in an unknown or encrypted protocol. After pauses the far end " +
				"speaks first and the host answers with more data. That end may be an intruder's relay, or a management " +
				"server.",
		},
	},
	"industrial-polling": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheTunnel,
		proves: nothing, noAttack: true,
		meaning: builtin.Text{
			ZH: "主机连接对端后，由对端用工控协议轮询。子站主动连接主站时即如此，请核实对端是否为本单位的主站。",
			EN: "A host called a server, which then polled it in an industrial protocol. Stations that dial their control " +
				"centre do so. Check that the centre is yours.",
		},
	},
	"remote-driven-unfamiliar": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheTunnel,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "对端总是先发话，主机再回以更多数据。本单位的访问历史或 DNS 尚不能印证对端的域名，请核实它是否为已批准的服务。",
			EN: "The far end speaks first and the host answers with more data. The site's history or DNS does not yet bear out " +
				"the server's name. Check that it is an approved service.",
		},
	},
	"remote-driven-named": {
		category: "command-and-control", victim: alert.SideSource, advice: checkTheTunnel,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "主机连接某个域名后，总是对端先发话，主机再回以更多数据。隧道服务和远程协助软件如此，部分网页应用也如此。",
			EN: "On a connection to a name, the far end speaks first and the host answers with more data. Tunnel services and" +
				" remote support tools do so, and so do some web applications.",
		},
	},
	"tunnel-pivot": {
		category: "command-and-control", victim: alert.SideSource, advice: isolateTheHost, sourceOnly: true,
		proves: victimIsSuspect(evidence.Tunnel),
		meaning: builtin.Text{
			ZH: "主机出现通往外部的隧道迹象后，连接了多台内网主机的远程管理或数据库端口，攻击者可能正以它为跳板。",
			EN: "After signs of a tunnel to the outside, the host connected to the administration or database ports of " +
				"several inside hosts. An intruder may be using it as a relay.",
		},
	},
	"icmp-tunnel": {
		category: "command-and-control", victim: alert.SideSource, advice: isolateTheHost,
		proves: victimIsSuspect(evidence.Tunnel),
		meaning: builtin.Text{
			ZH: "ping 报文中承载着其他协议、内容不断变化，或应答与请求不一致。正常的 ping 只会原样返回固定的填充数据。",
			EN: "Pings carry another protocol or ever new data, or their replies differ from the requests. An ordinary ping " +
				"has a fixed filler, which is returned unchanged.",
		},
	},
}
