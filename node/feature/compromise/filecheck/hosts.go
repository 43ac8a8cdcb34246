package filecheck

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

// UnnamedHost stands for the host that wrote logs which do not name it, such as an access log.
const UnnamedHost = "unnamed-host"

const (
	maxHosts       = 5000
	maxLogsPerHost = 32
	kindAudit      = "auditd"
	kindUnknown    = "log" // the event kind of a line whose format no parser has recognized
)

// hostOf returns the host on which a logged event happened. It returns "" for traffic, and for the log of a device that
// only watches other hosts.
func hostOf(e *event.Event) string {
	if e.Class != event.ClassLog {
		return ""
	}
	if name := hostmap.HostOf(e); name != "" {
		return name
	}
	// The event names no host. A log with a destination address is about another machine, unless it is a web server's
	// own log. An observer vendor marks the log of a device such as a firewall. Windows events are always about the
	// host that wrote them.
	isAboutOthers := e.Find(event.DestinationIP) != nil && e.Text(event.LogsourceCategory) != "webserver"
	if e.Find(event.WinlogEventID) == nil && (isAboutOthers || e.Find(event.ObserverVendor) != nil) {
		return ""
	}
	return UnnamedHost
}

// logNameOf returns the channel of a Windows event without its usual prefix and suffix, or the format of another log.
func logNameOf(e *event.Event) string {
	if channel := e.Text(event.WinlogChannel); channel != "" {
		return strings.TrimSuffix(strings.TrimPrefix(channel, "Microsoft-Windows-"), "/Operational")
	}
	return e.Kind
}

// logSet is a set of the kinds of log that detection depends on.
type logSet uint16

const (
	anyWindowsLog logSet = 1 << iota
	securityLog
	systemLog
	commandLines
	powerShellLog
	sysmonLog
	defenderLog
	anyLinuxLog
	loginLog
	auditLog
)

// importantLogs lists the logs that a host should have, if it has any log of the same operating system. text describes
// the log to the user when it is missing.
var importantLogs = []struct {
	system, log logSet
	text        Text
}{
	{anyWindowsLog, securityLog, Text{
		ZH: "安全日志（Security.evtx），记录登录、账号变更和共享访问",
		EN: "the Security log: logons, changes of accounts, and access to shares",
	}},
	{anyWindowsLog, systemLog, Text{ZH: "系统日志（System.evtx），记录新建的服务", EN: "the System log: new services"}},
	{anyWindowsLog, commandLines, Text{
		ZH: "带命令行的进程创建记录（事件 4688 或 Sysmon 1），大多数规则依赖此项",
		EN: "process starts with their command lines (event 4688 or Sysmon 1), which most rules need",
	}},
	{anyWindowsLog, powerShellLog, Text{ZH: "PowerShell 日志，记录执行过的脚本", EN: "the PowerShell logs: scripts that were run"}},
	{anyWindowsLog, sysmonLog, Text{
		ZH: "Sysmon 日志，记录注册表、文件和进程访问",
		EN: "the Sysmon log: the registry, files, and access to processes",
	}},
	{anyWindowsLog, defenderLog, Text{ZH: "Defender 日志，记录查杀结果", EN: "the Defender log: malware that was found"}},
	{anyLinuxLog, loginLog, Text{
		ZH: "登录日志（auth.log 或 secure），记录登录和 sudo",
		EN: "the login log (auth.log or secure): logins and sudo",
	}},
	{anyLinuxLog, auditLog, Text{ZH: "审计日志（audit.log），记录执行过的命令", EN: "the audit log (audit.log): commands that were run"}},
}

var logsByChannel = map[string]logSet{
	"Security":           securityLog,
	"System":             systemLog,
	"PowerShell":         powerShellLog,
	"Windows PowerShell": powerShellLog,
	"PowerShellCore":     powerShellLog,
	"Sysmon":             sysmonLog,
	"Windows Defender":   defenderLog,
}

// classifyEvent returns the kinds of log that an event shows its host to have.
func classifyEvent(e *event.Event, logName string) logSet {
	switch {
	case e.Find(event.WinlogEventID) != nil:
		set := anyWindowsLog | logsByChannel[logName]
		id := e.Text(event.WinlogEventID)
		isProcessStart := logName == "Security" && id == "4688" || logName == "Sysmon" && id == "1"
		if isProcessStart && e.Find(event.ProcessCommandLine) != nil {
			set |= commandLines
		}
		return set
	case e.Kind == kindAudit:
		return anyLinuxLog | auditLog
	case e.Text(event.LogsourceProduct) != "linux":
		return 0
	case slices.Contains([]string{"auth", "sshd", "sudo"}, e.Text(event.LogsourceService)):
		return anyLinuxLog | loginLog
	}
	return anyLinuxLog
}

func (s logSet) listMissing() []Text {
	missing := []Text{}
	for _, important := range importantLogs {
		if s&important.system != 0 && s&important.log == 0 {
			missing = append(missing, important.text)
		}
	}
	return missing
}

// hostLogs summarizes the events of one host.
type hostLogs struct {
	events      uint64
	first, last int64 // 0 if no event has a time
	set         logSet
	names       map[string]bool
}

func (h *hostLogs) addTime(at int64) {
	if at > 0 {
		h.first = min(cmp.Or(h.first, at), at)
		h.last = max(h.last, at)
	}
}

func (h *hostLogs) addName(name string) {
	if name != "" && !h.names[name] && len(h.names) < maxLogsPerHost {
		h.names[shorten(name)] = true
	}
}

// hostTable records which logs each host has supplied.
type hostTable struct {
	byName map[string]*hostLogs
	isFull bool

	// These cache the lookup for the previous Windows event, because a log has long runs of events of one computer.
	lastComputer string
	lastHost     *hostLogs
}

// findOrAdd returns nil if the table is full.
func (t *hostTable) findOrAdd(name string) *hostLogs {
	h := t.byName[name]
	if h != nil {
		return h
	}
	if len(t.byName) == maxHosts {
		t.isFull = true
		return nil
	}
	h = &hostLogs{names: map[string]bool{}}
	t.byName[strings.Clone(name)] = h
	return h
}

func (t *hostTable) observe(e *event.Event) {
	logName := logNameOf(e)
	h := t.findHostOf(e, logName)
	if h == nil {
		return
	}
	h.events++
	h.addTime(e.Time)
	h.addName(logName)
	h.set |= classifyEvent(e, logName)
}

// findHostOf returns the entry for the host on which an event happened, or nil if there is none.
func (t *hostTable) findHostOf(e *event.Event, logName string) *hostLogs {
	var computer []byte
	if f := e.Find(event.WinlogComputerName); f != nil {
		computer = e.Raw(f)
	}
	if len(computer) > 0 && string(computer) == t.lastComputer {
		return t.lastHost
	}
	name := hostOf(e)
	// An unrecognized line that names no host is not counted, not even for UnnamedHost.
	if name == "" || name == UnnamedHost && logName == kindUnknown {
		return nil
	}
	h := t.findOrAdd(name)
	if name != UnnamedHost {
		t.lastComputer = string(computer)
		t.lastHost = h
	}
	return h
}

func (t *hostTable) merge(other *hostTable) {
	t.isFull = t.isFull || other.isFull
	for name, logs := range other.byName {
		h := t.findOrAdd(name)
		if h == nil {
			continue
		}
		h.events += logs.events
		h.set |= logs.set
		h.addTime(logs.first)
		h.addTime(logs.last)
		for _, logName := range slices.Sorted(maps.Keys(logs.names)) {
			h.addName(logName)
		}
	}
}
