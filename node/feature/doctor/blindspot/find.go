package blindspot

import (
	"cmp"
	"errors"
	"net"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/siem/devicealerts"
	"fengsui/node/siem/sensor"
	"fengsui/node/soc/notify"
)

// Kinds of blind spots, besides those of pipeline.FaultKind. A blind spot is a reason why a node may miss attacks, or
// fail to tell anyone about them.
const (
	NoSource       = "no_source"
	NoRules        = "no_rules"
	NoTraffic      = "no_traffic"
	PacketDrops    = "packet_drops"
	TrafficMemory  = "traffic_memory"
	NoNotification = "no_notification"
	NobodyOnDuty   = "nobody_on_duty"
)

const (
	// firstPacketTimeout is how long a new source may take to deliver its first packet or log line.
	firstPacketTimeout = 5 * time.Second
	// silentAfter is how long a capture source may deliver nothing before it counts as silent.
	silentAfter = 5 * time.Minute
)

// Facts is the state of a node from which blind spots are derived.
type Facts struct {
	Now, Started     time.Time
	Capture          []api.CaptureStatus
	Health           map[string]sensor.Health // health of each source in Capture, by name
	Interfaces       []net.Interface          // the machine's interfaces; nil = unknown
	Inputs           []api.InputStatus
	Detection        api.Detection
	Devices          devicealerts.DeviceAlerts
	HasChildren      bool // sites below report to this one
	SiblingHasSource bool // another node of the site has a source
	// Notifications describes who would be notified of an alert. It is nil if this node does not send notifications
	// itself.
	Notifications *notify.Reach
}

// HasSource reports whether a node has a source of packets or logs that has not finished.
func HasSource(capture []api.CaptureStatus, inputs []api.InputStatus) bool {
	return readsPackets(capture) || readsLogs(inputs)
}

// readsPackets reports whether any capture source is an interface, or a pcap file that is still being read.
func readsPackets(list []api.CaptureStatus) bool {
	return slices.ContainsFunc(list, func(c api.CaptureStatus) bool {
		return c.Kind == "interface" || c.State == "running"
	})
}

func readsLogs(list []api.InputStatus) bool {
	return slices.ContainsFunc(list, func(in api.InputStatus) bool { return in.State != "done" })
}

// Find lists the blind spots, the worst first. The worst severity is SeverityBlind, followed by SeverityWarning and
// SeverityNote.
func Find(f Facts) []api.BlindSpot {
	list := append([]api.BlindSpot{}, f.sourceSpots()...)
	list = append(list, f.ruleSpots()...)
	list = append(list, f.deviceSpots()...)
	list = append(list, f.trafficSpots()...)
	list = append(list, f.senderClockSpots()...)
	for _, c := range f.Capture {
		list = append(list, f.lossSpots(c)...)
		// Recent lists the faults recently found in the traffic that is mirrored to this source.
		list = append(list, mirrorSpots(c.Name, f.Health[c.Name].Recent)...)
	}
	return sortBySeverity(append(list, f.notificationSpots()...))
}

func sortBySeverity(list []api.BlindSpot) []api.BlindSpot {
	worstFirst := []string{api.SeverityBlind, api.SeverityWarning, api.SeverityNote}
	slices.SortStableFunc(list, func(a, b api.BlindSpot) int {
		return slices.Index(worstFirst, a.Severity) - slices.Index(worstFirst, b.Severity)
	})
	return list
}

// wordingf formats a message in Chinese and in English. An argument of type error is translated for the Chinese text,
// which is why callers wrap error strings in errors.New.
func wordingf(zh, en string, args ...any) api.Wording { return api.Wordingf(zh, en, args...) }

// needsNoSource reports whether the node has no source and needs none, because child sites or other nodes of its site
// have one.
func (f *Facts) needsNoSource() bool {
	return !HasSource(f.Capture, f.Inputs) && (f.HasChildren || f.SiblingHasSource)
}

func (f *Facts) sourceSpots() []api.BlindSpot {
	if HasSource(f.Capture, f.Inputs) {
		return nil
	}
	s := api.BlindSpot{
		ID: NoSource, Severity: api.SeverityBlind, Title: wordingf("未接入流量或日志", "No traffic or log source"),
		Detail: wordingf("未配置监听网口和日志输入，无法检测攻击",
			"no interface is captured and no logs are received, so no attack can be detected"),
		Advice: wordingf("在控制台的初始设置中添加镜像网口或日志输入（或用 fengsui capture add、input add）",
			"add a mirror interface or a log input under Setup in the console, or by fengsui capture add or input add"),
	}
	switch {
	case f.SiblingHasSource:
		s.Severity = api.SeverityNote
		s.Detail = wordingf("本节点不采集，由本站点的其他节点采集", "this node has none; other nodes of the site do")
	case f.HasChildren:
		s.Severity = api.SeverityNote
		s.Detail = wordingf("本节点不采集，只接收下级的告警", "this node has none; it receives the alerts of the sites below")
	}
	return []api.BlindSpot{s}
}

// noRules returns the blind spot of a node that has no detection rules at all.
func noRules(d api.Detection) api.BlindSpot {
	advice := wordingf("启用内置检测（fengsui builtin on），或下发规则集",
		"switch on built-in detection (fengsui builtin on), or issue a rule set")
	if d.Builtin == api.BuiltinOn {
		advice = wordingf("内置检测的相应部分已关闭：用 fengsui builtin list 查看，或下发规则集",
			"built-in detection for it is switched off: see fengsui builtin list, or issue a rule set")
	}
	return api.BlindSpot{
		ID: NoRules, Severity: api.SeverityBlind, Title: wordingf("无生效的检测规则", "No detection rules in force"),
		Detail: wordingf("特征规则、Sigma 规则、行为场景和 Web 攻击检测均未生效",
			"no signature, Sigma rule or scenario is in force, and the web attack detector is off"),
		Advice: advice,
	}
}

func (f *Facts) ruleSpots() []api.BlindSpot {
	d := f.Detection
	s := noRules(d) // the warnings below reuse its ID and advice
	switch {
	case d.CountRules() == 0:
		onlyReceivesChildAlerts := f.needsNoSource() && !f.SiblingHasSource
		if onlyReceivesChildAlerts {
			s.Severity = api.SeverityNote
		}
	case readsPackets(f.Capture) && d.Signatures == 0 && !d.Web:
		s.Severity = api.SeverityWarning
		s.Title = wordingf("缺少流量内容检测规则", "No rules for the content of traffic")
		s.Detail = wordingf("正在采集流量，但无特征规则，且未开启 Web 攻击检测",
			"traffic is captured, but no signature is in force and the web attack detector is off")
	case readsLogs(f.Inputs) && d.Sigma+d.Scenarios == 0 && !d.Web:
		s.Severity = api.SeverityWarning
		s.Title = wordingf("缺少日志检测规则", "No rules for logs")
		s.Detail = wordingf("正在接收日志，但无 Sigma 规则或行为场景", "logs are received, but no Sigma rule or scenario is in force")
	default:
		return nil
	}
	return []api.BlindSpot{s}
}

// trafficSpots finds sources that deliver nothing. A log input that delivers nothing has SeverityBlind only if no other
// source delivers. Otherwise it is a warning.
func (f *Facts) trafficSpots() (list []api.BlindSpot) {
	var silentInputs []api.BlindSpot
	delivering := false
	for _, c := range f.Capture {
		if s, silent := f.silentSource(c); silent {
			list = append(list, s)
		} else {
			delivering = delivering || c.State == "running"
		}
	}
	for _, in := range f.Inputs {
		if s, silent := f.silentInput(in); silent {
			silentInputs = append(silentInputs, s)
		} else {
			delivering = delivering || in.State != "done"
		}
	}
	for _, s := range silentInputs {
		if delivering {
			s.Severity = api.SeverityWarning
		}
		list = append(list, s)
	}
	return list
}

// isUnplugged reports whether the interface has no carrier. That is known at once, while silence takes minutes to
// confirm.
func (f *Facts) isUnplugged(c api.CaptureStatus) bool {
	return slices.ContainsFunc(f.Interfaces, func(i net.Interface) bool {
		isUp := i.Flags&net.FlagUp != 0
		hasCarrier := i.Flags&net.FlagRunning != 0
		return i.Name == c.Interface && isUp && !hasCarrier
	})
}

// Links returns the link state of each captured interface.
func Links(f Facts) (list []api.CaptureLink) {
	for _, c := range f.Capture {
		if c.Kind != "interface" {
			continue
		}
		link := api.CaptureLink{Name: c.Name, State: api.LinkUp}
		switch s, silent := f.silentSource(c); {
		case f.isUnplugged(c):
			link.State = api.LinkUnplugged
		case c.Error != "":
			link.State = api.LinkFailed
		case silent && s.Severity == api.SeverityBlind:
			link.State = api.LinkSilent
		}
		list = append(list, link)
	}
	return list
}

// silentSource reports whether a captured interface delivers no useful traffic. s describes the problem, and is
// meaningful only if silent is true. Silence is measured from the last packet or, if there was none, from the start of
// monitoring (Since).
func (f *Facts) silentSource(c api.CaptureStatus) (s api.BlindSpot, silent bool) {
	health := f.Health[c.Name]
	s = api.BlindSpot{
		ID:       NoTraffic,
		Severity: api.SeverityBlind,
		Source:   c.Name,
		Title:    wordingf("%s 无流量", "No traffic on %s", c.Name),
		Advice: wordingf("检查网线、交换机的镜像配置和该网口的过滤条件",
			"check the cable, the switch's mirror session and this source's filter"),
	}
	switch {
	case c.Kind != "interface":
		return s, false
	case f.isUnplugged(c):
		s.Detail = wordingf("网口 %s 无载波：网线已拔出，或交换机端口已关闭",
			"%s has no carrier: the cable is pulled, or the switch's port is down", c.Interface)
	case c.Error != "":
		s.Detail = wordingf("无法打开网口：%s", "the interface cannot be captured: %s", errors.New(c.Error))
		s.Advice = wordingf("检查网口名称、链路状态和抓包权限（CAP_NET_RAW）",
			"check the interface's name, its link, and the right to capture (CAP_NET_RAW)")
	case f.Now.Sub(health.Since) < firstPacketTimeout:
		return s, false
	case c.Packets == 0:
		s.Detail = wordingf("开始监听以来未收到报文", "no packet has arrived since capture began")
	case f.Now.Sub(cmp.Or(health.LastPacket, health.Since)) > silentAfter:
		s.Detail = wordingf("已有 %d 分钟未收到报文", "no packet has arrived for %d minutes",
			int(f.Now.Sub(cmp.Or(health.LastPacket, health.Since)).Minutes()))
	case f.Now.Sub(cmp.Or(health.LastTCP, health.Since)) > silentAfter:
		s.Severity = api.SeverityWarning
		s.Title = wordingf("%s 无 TCP 流量", "No TCP traffic on %s", c.Name)
		s.Detail = wordingf("有报文，但已有 %d 分钟无 TCP 流量：未配置镜像的端口只能收到广播",
			"packets arrive, but no TCP for %d minutes: a port that mirrors nothing receives only broadcasts",
			int(f.Now.Sub(cmp.Or(health.LastTCP, health.Since)).Minutes()))
	default:
		return s, false
	}
	return s, true
}

// silentInput is like silentSource, for a log input.
func (f *Facts) silentInput(in api.InputStatus) (s api.BlindSpot, silent bool) {
	s = api.BlindSpot{
		ID:       NoTraffic,
		Severity: api.SeverityBlind,
		Source:   in.Name,
		Title:    wordingf("%s 无日志", "No logs on %s", in.Name),
		Advice: wordingf("检查发送方的目的地址、端口和中间的防火墙",
			"check the senders' destination address and port, and firewalls on the way"),
	}
	switch {
	case in.State == "failed":
		s.Detail = wordingf("输入未运行：%s", "the input does not run: %s", errors.New(in.Error))
		s.Advice = wordingf("检查该输入的地址、端口或路径", "check this input's address, port or path")
	// "standby" means that another node runs the input.
	case in.State == "done" || in.State == "standby" || f.Now.Sub(f.Started) < firstPacketTimeout:
		return s, false
	case in.Lines == 0:
		s.Detail = wordingf("启动以来未收到日志", "no line has arrived since it started")
	// SenderCount is the number of senders, and Silent lists those that have stopped.
	case in.SenderCount > 0 && len(in.Silent) >= in.SenderCount:
		s.Detail = wordingf("所有发送方（%d 个）都已停止发送", "all senders (%d) have stopped sending", in.SenderCount)
	default:
		return s, false
	}
	return s, true
}

func (f *Facts) notificationSpots() (list []api.BlindSpot) {
	reach := f.Notifications
	if reach == nil {
		return nil
	}
	// Deliveries is the number of messages that an alert raised now would cause.
	if reach.Deliveries == 0 {
		list = append(list, NotNotified(*reach))
	}
	if !reach.OnDuty {
		s := api.BlindSpot{
			ID: NobodyOnDuty, Severity: api.SeverityBlind, Title: wordingf("当前无人值班", "Nobody is on duty"),
			Detail: wordingf("高危告警无指定人员认领", "high and critical alerts are addressed to nobody"),
			Advice: wordingf("登记人员并排班（控制台“值班”，或 fengsui duty roster）",
				"enter persons and a roster (Duty in the console, or fengsui duty roster)"),
		}
		if reach.Deliveries > 0 { // a chat bot or webhook still receives the alerts
			s.Severity = api.SeverityWarning
		}
		list = append(list, s)
	}
	return list
}

// NotNotified returns the blind spot that explains why no channel would deliver an alert.
func NotNotified(r notify.Reach) api.BlindSpot {
	s := api.BlindSpot{
		ID: NoNotification, Severity: api.SeverityBlind, Title: wordingf("告警无法通知到人", "Nobody is notified of alerts"),
		Detail: wordingf("未配置告警通知通道，告警仅在控制台可见",
			"no notification channel is on for alerts, so they are seen only in the console"),
		Advice: wordingf("添加短信、邮件或群机器人通道（控制台“系统 → 通知”，或 fengsui channel set）",
			"add a channel for SMS, mail or a chat robot (System → Notifications in the console, or fengsui channel set)"),
	}
	// There are channels, but none of them would deliver a message.
	if r.Channels > 0 {
		s.Count = uint64(r.Channels)
		s.Detail = wordingf("仅有短信或邮件通道，且当前值班人员均未登记手机号或邮箱",
			"the only channels are SMS or mail, and nobody on duty has a number or address for them")
		s.Advice = wordingf("排班，并在通讯录中填写值班人员的手机号或邮箱",
			"enter a roster, and the phone number or mail address of those on it")
	}
	return s
}
