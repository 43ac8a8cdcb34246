package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

// dnsDescriptions describes the alerts of the DNS detection scenarios, by scenario name.
//
// The field "proves" states which host an alert marks as possibly compromised, and with which kind of threat. For
// example, victimIsSuspect(evidence.Beacon) marks the victim as suspected of beaconing. "nothing" marks no host.
var dnsDescriptions = map[string]description{
	"dns-generated": {
		category: "command-and-control", victim: alert.SideSource, advice: isolateTheHost,
		proves: victimIsSuspect(evidence.Beacon),
		meaning: builtin.Text{
			ZH: "主机查询了大量不存在且像是随机生成的域名，恶意程序用这种方法寻找控制服务器。",
			EN: "A machine asked for many domains that do not exist and look random. Malware finds its server that way.",
		},
	},
	"dns-fast-flux": {
		category: "command-and-control", victim: alert.SideSource, advice: isolateTheHost,
		proves: victimIsSuspect(evidence.Beacon),
		meaning: builtin.Text{
			ZH: "一个域名的地址在许多互不相关的网段之间快速变换，僵尸网络用这种方法隐藏服务器。",
			EN: "The addresses of one name keep moving between unrelated networks. Botnets hide their servers that way.",
		},
	},
	"dns-forged-answer": {
		category: "dns", advice: checkTheResolver,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "同一查询收到两个不一致的应答，其中一个可能是伪造的。",
			EN: "One query got two answers that disagree. One of them may be forged.",
		},
	},
	"dns-hijack": {
		category: "dns", advice: checkTheResolver,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "政务域名解析到了此前从未出现过的网段。迁移机房或启用 CDN 时也会触发。",
			EN: "A government name resolved to a network where it never was. A move, or a new delivery network, looks the same.",
		},
	},
	"dns-flaw": {
		category: "dns",
		proves:   nothing,
		meaning: builtin.Text{
			ZH: "多条 DNS 报文不符合协议，可能是漏洞利用、隧道或设备故障。",
			EN: "Several DNS messages broke the protocol: an exploit, a tunnel or a faulty device.",
		},
		advice: builtin.Text{
			ZH: "查看报文内容，确认两端的软件和版本，并为 DNS 服务器安装补丁。",
			EN: "Read the packets, find out what software is at both ends, and patch the DNS server.",
		},
	},
	"dns-exploit-answer": {
		category: "dns", victim: alert.SideSource,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "DNS 应答含有超长的签名或域名、非法的压缩指针或越界的记录。SIGRed（CVE-2020-1350）等漏洞以此攻击发起查询的一方。",
			EN: "A DNS answer has an oversized signature or name, an invalid pointer or a record that overruns. Exploits " +
				"such as SIGRed (CVE-2020-1350) attack the asker so.",
		},
		advice: builtin.Text{
			ZH: "检查发起查询的主机上 DNS 服务是否崩溃或出现新进程，并安装补丁。应答方可能只是转发服务器，封禁前请先核实。",
			EN: "See whether the asker's DNS service crashed or started a process, and patch it. Check before blocking " +
				"the answering server: it may only forward.",
		},
	},
	"dns-exploit-query": {
		category: "dns", victim: alert.SideDestination,
		proves: attackerIsSuspect(evidence.Attacking),
		meaning: builtin.Text{
			ZH: "DNS 查询含有超长的域名、非法的压缩指针、越界的记录或残缺的 TKEY 请求，可使存在漏洞的服务器崩溃或执行代码。",
			EN: "A DNS query has an oversized name, an invalid pointer, a record that overruns or a broken TKEY request, " +
				"which can crash a vulnerable server or run code on it.",
		},
		advice: builtin.Text{
			ZH: "检查 DNS 服务是否崩溃或重启，并安装补丁。UDP 的来源地址可以伪造，封禁前请先核实。",
			EN: "See whether the DNS service crashed or restarted, and patch it. Check before blocking: the source of a UDP query can be forged.",
		},
	},
	"dns-zone-transfer": {
		category: "dns", victim: alert.SideDestination, outcome: alert.OutcomeSucceeded,
		proves: nothing,
		meaning: builtin.Text{
			ZH: "DNS 服务器把整个区域的记录交给了外部地址，内部主机名和地址因此泄露。",
			EN: "A DNS server gave a whole zone to an outside address, and with it the names and addresses of your machines.",
		},
		advice: builtin.Text{
			ZH: "只允许向自己的从服务器传送区域，并启用 TSIG。",
			EN: "Allow zone transfers only to your own secondary servers, with TSIG.",
		},
	},
}
