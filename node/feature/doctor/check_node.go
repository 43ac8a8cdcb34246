package doctor

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/site/sitehealth"
)

// Thresholds of the checks.
const (
	diskPercentMax         = 90
	diskFreeMin            = 2 << 30
	minUDPBufferBytes      = 4_000_000
	maxClockOffset         = time.Second // audit timestamps are precise to the second
	minCertificateValidity = 14 * day    // certificates that renew automatically do so much earlier
	backupAgeMax           = 7 * day
)

// checkDisk checks the free space on the data volume, whose used and free bytes are f.used and f.free.
//
// Like every check, it builds a finding. metIf sets the state to met or missing, so metIf(true, ...) always means met.
// withAdvice adds its advice only if the state is not met. Each of these methods takes a Chinese and an English format
// string, followed by the arguments of both.
func checkDisk(f *facts) finding {
	c := newFinding("disk", "磁盘空间", "Disk space")
	usedPercent := percent(f.used, f.used+f.free)
	if f.used+f.free == 0 {
		return c.unknown("无法读取 %s 所在的卷", "the volume of %s cannot be read", f.dataDir).withAdvice("用 df 查看",
			"look with df")
	}
	c = c.metIf(usedPercent < diskPercentMax && f.free >= diskFreeMin, "已用 %.0f%%，剩余 %.1f GB",
		"%.0f%% used, %.1f GB free",
		usedPercent, float64(f.free)/(1<<30)).
		withAdvice("扩容，或调低 store.quota、history.quota、evidence.bytes",
			"enlarge the volume, or lower store.quota, history.quota and evidence.bytes")
	if c.State != api.Met {
		return c
	}
	// A volume with free bytes may still have no inodes.
	return checkWarnings(c)(f)
}

func checkNTP(f *facts) finding {
	c := newFinding("ntp", "对时服务", "Time service")
	switch {
	case !f.ntpKnown:
		c = c.unknown("无法从内核获知对时状态", "the kernel does not tell whether its clock is kept")
	case f.clockSynced:
		c = c.metIf(true, "内核时钟已同步，误差不超过 %v", "the kernel's clock is kept, to within %v",
			f.clockError.Round(time.Millisecond))
	default:
		c = c.notMet("未运行对时服务", "no service keeps the kernel's clock")
	}
	return c.withAdvice("将 chrony 指向政务网授时服务器，用 chronyc tracking 核对",
		"point chrony at the network's time server; check with: chronyc tracking")
}

func checkClockOffset(f *facts) finding {
	c := newFinding("clock", "时钟偏差", "Clock offset")
	if jumped, found := f.failingHealthChecks(c, func(name string) bool { return name == "clock jump" }); found {
		return jumped.withAdvice("校正时钟；如果时钟无误，运行 fengsui clock confirm",
			"correct the clock; if it is right, run fengsui clock confirm")
	}
	var offsets []time.Duration
	// f.nodeVitals[0] is this node.
	for _, n := range f.nodeVitals[1:] {
		offsets = append(offsets, n.Offset.Abs())
	}
	if f.ParentOffset != nil {
		offsets = append(offsets, f.ParentOffset.Abs())
	}
	if len(offsets) == 0 {
		return c.unknown("无上级或其他节点可供比对", "there is no parent or other node to compare with").withAdvice("与授时服务器比对",
			"compare it with the time server")
	}
	worst := slices.Max(offsets)
	return c.metIf(worst <= maxClockOffset, "已比对 %d 个时钟，最大偏差 %v", "clocks compared: %d; at most %v apart",
		len(offsets), worst.Round(time.Millisecond)).
		withAdvice("各节点与上级使用同一授时源", "give all nodes and the parent the same source of time")
}

// checkUDPBuffers checks the kernel's limits on receive (rmem) and send (wmem) buffers.
func checkUDPBuffers(f *facts) finding {
	c := newFinding("buffers", "UDP 缓冲区",
		"UDP buffers").metIf(min(f.receiveBufferMax, f.sendBufferMax) >= minUDPBufferBytes,
		"接收 %d kB，发送 %d kB",
		"%d kB to receive, %d kB to send", f.receiveBufferMax/1000, f.sendBufferMax/1000)
	if f.receiveBufferMax == 0 {
		c = c.unknown("无法读取内核的上限", "the kernel's limits cannot be read from here")
	}
	return c.withAdvice("在宿主机上执行 %s", "on the host: %s",
		"sysctl -w net.core.rmem_max=8388608 net.core.wmem_max=8388608")
}

func checkPrivileges(f *facts) finding {
	var lacking []string
	// The node needs the right to capture if the configuration names an interface, or if an interface cannot be opened.
	// The second test covers interfaces that were added after the configuration was loaded.
	namesInterface := func(c config.Capture) bool { return c.Interface != "" }
	failedToOpen := func(c api.CaptureStatus) bool { return c.Kind == "interface" && c.Error != "" }
	needsCapture := slices.ContainsFunc(f.config.Capture, namesInterface) ||
		slices.ContainsFunc(f.Status.Capture, failedToOpen)
	if f.capabilities&capNetRaw == 0 && needsCapture {
		lacking = append(lacking, "CAP_NET_RAW")
	}
	needsFirewall := f.BlocksOnMachine || f.config.Enforce.Mode != config.EnforceOff
	if f.capabilities&capNetAdmin == 0 && needsFirewall {
		lacking = append(lacking, "CAP_NET_ADMIN")
	}
	c := newFinding("rights", "进程权限", "Process privileges")
	switch names := strings.Join(lacking, " "); {
	case names != "":
		return c.notMet("进程缺少配置所需的 %s", "the configuration needs %s, which the process lacks", names).
			withAdvice("在 systemd 单元中添加 AmbientCapabilities=%s", "add to the systemd unit: AmbientCapabilities=%s",
				names)
	case f.runsAsRoot:
		return c.notMet("以 root 运行", "it runs as root").
			withAdvice("改用专用账号；抓包需 CAP_NET_RAW，封禁需 CAP_NET_ADMIN",
				"give it a user of its own, with CAP_NET_RAW to capture and CAP_NET_ADMIN to block")
	}
	return c.metIf(true, "非 root 运行，具备配置所需的权限", "not root, and has what the configuration needs")
}

func checkFileModes(f *facts) finding {
	c := newFinding("files", "文件权限", "File modes")
	if f.exposedPath != "" {
		return c.notMet("其他账号可访问 %s", "other users have access to %s", f.exposedPath).withAdvice("执行 chmod go= %s",
			"chmod go= %s", f.exposedPath)
	}
	return c.metIf(true, "数据目录和密钥仅属主可读", "only their owner reads the data directory and the keys")
}

func checkCertificates(f *facts) finding {
	earliest := slices.MinFunc(f.Certificates, func(a, b api.Expiry) int { return a.Until.Compare(b.Until) })
	remaining := earliest.Until.Sub(f.now)
	kindZH := map[string]string{"node": "节点", "site": "站点", "root": "根", "console": "登录网站"}[earliest.Kind]
	c := newFinding("certificates", "证书", "Certificates").
		metIf(remaining >= minCertificateValidity, "%[1]s证书最先到期，剩余 %[3]d 天",
			"the %[2]s certificate ends first, in %[3]d days", kindZH, earliest.Kind, int(remaining/day))
	switch earliest.Kind {
	case "console":
		return c.withAdvice("更换 console.certificate 指向的文件", "replace the file that console.certificate names")
	case "root":
		return c.withAdvice("在最上级站点执行 fengsui site renew-root", "at the topmost site: fengsui site renew-root")
	}
	return c.withAdvice("自动续期未完成：检查时钟、上联链路和节点日志",
		"it should have renewed itself: look at the clock, the link to the parent and the node's log")
}

func checkLinks(f *facts) finding {
	c := newFinding("links", "级联链路", "Links")
	// Advice is set if the link to the parent is down for a known reason.
	//
	// Error texts are wrapped with errors.New, here and below, because only arguments of type error are translated into
	// Chinese.
	if p := f.Status.Parent; p != nil && p.Advice != nil {
		return c.notMet("与上级 %s 的链路未建立：%s", "no link to the parent %s: %s", p.Site, errors.New(p.Error)).withAdvice(
			"%[1]s", "%[2]s", p.Advice.ZH, p.Advice.EN)
	}
	// UplinkNode is the node of this site that maintains the link to the parent.
	if p := f.Status.Parent; p != nil && p.UplinkNode == f.Status.Node && !p.Connected {
		return c.notMet("无法连接上级 %s：%s", "the parent %s is not reached: %s", p.Site, errors.New(cmp.Or(p.Error, "–"))).
			withAdvice("如果上级已更换地址，执行 fengsui uplink address HOST:PORT；"+
				"否则放行到 %s 的 UDP（路径 MTU 不小于 1280）或 TCP，或设置 link_proxy；复联前记录留在本地",
				"if the parent has moved, run fengsui uplink address HOST:PORT; otherwise let UDP (with a path MTU "+
					"of 1280 or more) or TCP out to %s, or set link_proxy; records wait here meanwhile",
				strings.Join(p.Addrs, ", "))
	}
	var offline []string
	for _, child := range f.Tree.Children {
		if child.Link != "online" {
			offline = append(offline, child.Site)
		}
	}
	if len(offline) > 0 {
		return c.notMet("下级失联：%s", "children offline: %s", strings.Join(offline, ", ")).withAdvice(
			"在该站点执行 fengsui node doctor", "run fengsui node doctor there")
	}
	// Another node maintains the link to the parent, so this node cannot tell its state.
	if p := f.Status.Parent; p != nil && !p.Connected {
		return c.unknown("上联链路由主节点保持", "the site's leader holds the link to the parent").withAdvice("请在主节点上复查",
			"run the doctor on the leader too")
	}
	return c.metIf(true, "链路均正常，%d 个下级在线", "no link is down; children online: %d", len(f.Tree.Children))
}

func checkQuorum(f *facts) finding {
	nodes := f.Status.Cluster.Nodes
	alive := count(nodes, func(n api.NodeStatus) bool { return n.Alive })
	c := newFinding("nodes", "站点节点", "Nodes of the site").metIf(alive == len(nodes), "%d / %d 个节点在线",
		"%d of %d are online", alive, len(nodes))
	// The site has lost its quorum if no more than half of the voters are alive.
	voters := count(nodes, func(n api.NodeStatus) bool { return n.Voter })
	aliveVoters := count(nodes, func(n api.NodeStatus) bool { return n.Voter && n.Alive })
	for _, n := range nodes {
		if n.DiskProblem != "" {
			return describeDiskFault(n)
		}
	}
	if 2*aliveVoters <= voters {
		return c.withAdvice("已不足多数："+api.QuorumAdviceZH, "that is no majority: "+api.QuorumAdvice)
	}
	return c.withAdvice("启动离线节点；已更换地址的，用 fengsui node peers 给出新地址；无法恢复的用 fengsui node replace 替换",
		"start those that are missing; for one that runs at a new address: fengsui node peers; "+
			"for one that is lost: fengsui node replace")
}

// describeDiskFault is the finding on a site with a node whose disk hangs, fails or is very slow.
func describeDiskFault(n api.NodeStatus) finding {
	// Only an argument of type error is translated.
	c := newFinding("nodes", "站点节点", "Nodes of the site").notMet("%s", "%s", errors.New(n.DiskProblem))
	c.Advice = sitehealth.Remedy(sitehealth.DiskWrites)
	return c
}

// failingHealthChecks looks for failing health checks among those that include selects. If there are any, it returns c
// with the state missing, and found is true. The evidence lists all of them, so that one problem does not hide another.
// If found is false, the returned finding must be ignored.
func (f *facts) failingHealthChecks(c finding, include func(name string) bool) (_ finding, found bool) {
	var zh, en []string
	for _, h := range f.Health.Checks {
		if h.Status != "ok" && include(h.Name) {
			fault := wordingf("%[1]s：%[3]s", "%[2]s: %[3]s", sitehealth.Title(h.Name).ZH, h.Name, errors.New(h.Detail))
			zh = append(zh, fault.ZH)
			en = append(en, fault.EN)
		}
	}
	c.State = api.Missing
	c.Evidence = api.Wording{ZH: strings.Join(zh, "；"), EN: strings.Join(en, "; ")}
	return c.withAdvice("查看 fengsui node status 和节点日志", "see fengsui node status and the node's log"), len(en) > 0
}

func checkHealth(f *facts) finding {
	c := newFinding("parts", "运行自检", "Self-monitoring")
	// These health checks are skipped here, because they have findings of their own.
	ownFindings := []string{"parent", "disk", "clock", "clock jump", "certificate", "sites", "damage", "limits", "administrator"}
	if unhealthy, found := f.failingHealthChecks(c, func(name string) bool {
		return !slices.Contains(ownFindings, name)
	}); found {
		return unhealthy
	}
	return c.metIf(true, "%d 项自检在运行；处理器 %.0f%%，内存 %.0f%%", "%d checks run; processors %.0f%%, memory %.0f%%",
		len(f.Health.Checks), f.nodeVitals[0].CPU, f.nodeVitals[0].Memory)
}

func checkBackups(f *facts) finding {
	byTime := func(a, b api.Vitals) int { return a.LastBackup.Compare(b.LastBackup) }
	last := slices.MaxFunc(f.nodeVitals, byTime)
	isUnsafe := func(v api.Vitals) bool { return v.IsBackupOnDataDisk || v.LastBackup.IsZero() }
	if safe := slices.DeleteFunc(slices.Clone(f.nodeVitals), isUnsafe); len(safe) > 0 {
		last = slices.MaxFunc(safe, byTime)
	}
	c := newFinding("backup", "备份", "Backup")
	isRecent, at := f.now.Sub(last.LastBackup) <= backupAgeMax, formatMinute(last.LastBackup)
	switch {
	case last.LastBackup.IsZero():
		c = c.notMet("尚未备份", "none has been made yet")
	case last.IsBackupOnDataDisk:
		c = c.metIf(false, "上次 %s，由 %s 备份，但与数据在同一块磁盘上",
			"the last was at %s, by %s, but lies on the disk of the data", at, last.Node)
	case f.Status.Events.BackedUp.IsZero() || f.Status.Events.BackupMissing != "":
		c = c.metIf(isRecent, "上次 %s，由 %s 备份，含记录库和配置；本节点的日志和流量未确认已备份",
			"the last was at %s, by %s, of the ledger and the configuration; this node's logs and traffic are not known to be in it",
			at, last.Node)
	default:
		c = c.metIf(isRecent, "上次 %s，由 %s 备份，含记录库、配置和本节点的事件",
			"the last was at %s, by %s, of the ledger, the configuration and this node's events", at, last.Node)
	}
	return c.withAdvice("将 backup.dir 设在另一块磁盘或另一台服务器，再运行 fengsui node backup",
		"set backup.dir to another disk or machine, and run fengsui node backup")
}

func checkRedundancy(f *facts) finding {
	voters := count(f.Status.Cluster.Nodes, func(n api.NodeStatus) bool { return n.Voter })
	alive := count(f.Status.Cluster.Nodes, func(n api.NodeStatus) bool { return n.Voter && n.IsWorking() })
	c := newFinding("redundancy", "热冗余", "Hot redundancy")
	quorum := voters/2 + 1
	spare := alive - quorum
	if spare > 0 {
		return c.metIf(true, "%d 个节点在线，可容忍 %d 个故障", "%d nodes are online, and %d may fail", alive, spare)
	}
	return c.notMet("仅 %d 个节点在线，无法容忍节点故障", "nodes online: %d, and none may fail", alive).
		withAdvice("用 fengsui node invite 增加到三个节点", "bring the site to three nodes: fengsui node invite")
}
