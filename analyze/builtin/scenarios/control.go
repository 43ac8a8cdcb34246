package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
)

var findTheCaller = builtin.Text{
	ZH: "在主机上查明发起连接的进程。如属经批准的软件，添加抑制；否则隔离主机，保留样本，并排查访问同一服务器的其他主机。",
	EN: "Find the process that makes the calls. If it is approved, suppress the alert. If not, isolate the machine, " +
		"keep a copy of the program, and check the other machines that use the same server.",
}

// controlDescriptions describes the built-in detections of command-and-control traffic, by name. victim is the side of
// the triggering event that is infected. proves gives the threat that an alert is evidence of, and the host that it
// makes suspect.
var controlDescriptions = map[string]description{
	"calling-home": {
		category: "command-and-control", victim: alert.SideSource, advice: findTheCaller,
		proves: victimIsSuspect(evidence.Beacon),
		meaning: builtin.Text{
			ZH: "主机不使用域名，按固定或随机抖动的间隔连接一个很少有主机访问的地址，符合木马心跳的特征。告警列出了具体依据。" +
				"低危告警表示正常程序也会这样连接。",
			EN: "A machine calls an address that few others use, without a name and at a fixed or jittered interval, " +
				"as malware does. The alert lists the signs. A low alert means that ordinary programs call like this too.",
		},
	},
	"calling-home-named": {
		category: "command-and-control", victim: alert.SideSource, advice: findTheCaller,
		proves: victimIsSuspect(evidence.Beacon),
		meaning: builtin.Text{
			ZH: "主机按固定或随机抖动的间隔连接一个少见的域名，且该域名是新出现的，或握手、请求有异常。新安装的软件也可能如此。",
			EN: "A machine calls a name that few others use, at a fixed or jittered interval. The name is new, or the " +
				"handshakes or requests are odd. A newly installed program may do the same.",
		},
	},
}
