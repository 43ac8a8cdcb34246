package process

import (
	"bytes"
	"cmp"
	"math"
	"net/netip"
	"strconv"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/hostmap"
	"fengsui/analyze/program"
	"fengsui/capture/event"
)

// recordKind is what an event means to the tables.
type recordKind uint8

const (
	untracked recordKind = iota
	otherAction
	processStart
	processExit
	boot
	logon
	fileWrite
	imageLoad // of a program or a library in a folder that users can write to
	scriptBlock
	systemCall // an audit record, which may name a process whose start was not logged
)

// These are the values of event.SessionKind.
const (
	consoleLogon       = "console"
	remoteDesktopLogon = "remote_desktop"
	networkLogon       = "network"
	sshLogon           = "ssh"
	batchLogon         = "batch"
)

var logonKindsByType = map[string]string{
	"2": consoleLogon, "7": consoleLogon, "11": consoleLogon, "10": remoteDesktopLogon, "3": networkLogon,
	"8": networkLogon, "4": batchLogon, "5": "service", "9": "new_credentials",
}

const (
	noLogin       = math.MaxUint32 // the audit session of a process for which nobody has logged in
	unknownUserID = math.MaxUint32
)

// record holds the values of an event that the tables need.
type record struct {
	kind      recordKind
	isWindows bool
	host      uint64 // a hash of its name
	hostState *hostState
	time      int64
	eventID   uint64
	channel   channel

	self, parent identity
	path         string
	account      string
	userID       string
	isSetuidRoot bool
	hasTerminal  bool
	isOnDesktop  bool

	login               uint32 // the number of the audit session, noLogin, or 0 if it is unknown
	numericUserID       uint32
	isOtherThanLogin    bool // the account is not the one that has logged in
	isInWebRoot         bool // of the working directory
	isInApplicationPool bool // of IIS; read only if the event does not name the parent

	sessionID, linkedSessionID string
	desktopID                  string
	hasNoSession               bool // the log says that nobody has logged in for this process
	opensSession               bool
	logonKind                  string
	source                     netip.Addr

	scriptID        string
	part, partCount uint64

	hasContext bool // the event already has fields that a Tracker adds
}

func hasText(e *event.Event, name event.Name, text string) bool {
	f := e.Find(name)
	return f != nil && string(e.Raw(f)) == text
}

func textOf(e *event.Event, f *event.Field) string {
	if f.Type() == event.TypeText {
		return string(e.Raw(f))
	}
	return string(e.AppendValue(nil, f))
}

func numberOf(e *event.Event, name event.Name) uint64 {
	f := e.Find(name)
	switch {
	case f == nil:
		return 0
	case f.Type() == event.TypeText:
		return parseNumber(string(e.Raw(f)))
	}
	return f.Number()
}

func parseNumber(text string) uint64 {
	if text == "" || text == "-" {
		return 0
	}
	if number, ok := cmdline.ParseNumber(text); ok {
		return number
	}
	return 0
}

func classify(e *event.Event) (kind recordKind, isWindows bool) {
	if e.Class != event.ClassLog {
		return untracked, false
	}
	if e.Find(event.WinlogChannel) != nil {
		return classifyWindowsEvent(e, channelOf(e))
	}
	category := e.Find(event.LogsourceCategory)
	isHostLog := e.Kind == "auditd" || e.Kind == "agent"
	switch {
	case category != nil && string(e.Raw(category)) == "process_creation":
		return processStart, hasText(e, event.LogsourceProduct, "windows")
	case !isHostLog:
		return untracked, false
	case category != nil && string(e.Raw(category)) == "file_event":
		return fileWrite, false
	case category != nil:
		return otherAction, false
	}
	switch e.Text(event.EventCode) {
	case "LOGIN", "USER_LOGIN", "USER_START":
		return logon, false
	case "SYSTEM_BOOT", "SYSTEM_SHUTDOWN", "1127", "1128": // the kernel writes numbers where no auditd runs
		return boot, false
	case "SYSCALL":
		// A start is observed once its records are joined.
		if !isExecCall(e) {
			return systemCall, false
		}
	}
	return untracked, false
}

// isExecCall reports whether an audit record is about execve or execveat, on x86-64 or on a processor with the generic
// numbers.
func isExecCall(e *event.Event) bool {
	switch e.TextOf("auditd.data.syscall") {
	case "execve", "execveat", "59", "322", "221", "281":
		return true
	}
	return false
}

// channel is a Windows event log that the tables know.
type channel uint8

const (
	otherChannel channel = iota
	securityChannel
	systemChannel
	sysmonChannel
	linuxSysmonChannel
	powerShellChannel
	directoryChannel
	dnsServerChannel
	exchangeChannel
)

var channelsByName = []struct {
	name    []byte
	channel channel
}{
	{[]byte("Microsoft-Windows-Sysmon/Operational"), sysmonChannel},
	{[]byte("Security"), securityChannel},
	{[]byte("System"), systemChannel},
	{[]byte("Microsoft-Windows-PowerShell/Operational"), powerShellChannel},
	{[]byte("PowerShellCore/Operational"), powerShellChannel},
	{[]byte("Windows PowerShell"), powerShellChannel},
	{[]byte("Linux-Sysmon/Operational"), linuxSysmonChannel},
	{[]byte("Directory Service"), directoryChannel},
	{[]byte("DNS Server"), dnsServerChannel},
	{[]byte("MSExchange Management"), exchangeChannel},
}

func channelOf(e *event.Event) channel {
	f := e.Find(event.WinlogChannel)
	if f == nil {
		return otherChannel
	}
	name := bytes.TrimPrefix(e.Raw(f), []byte("WinEventLog:")) // Splunk's prefix
	for _, known := range channelsByName {
		if len(name) == len(known.name) && bytes.EqualFold(name, known.name) {
			return known.channel
		}
	}
	return otherChannel
}

func classifyWindowsEvent(e *event.Event, log channel) (kind recordKind, isWindows bool) {
	isWindows = log != linuxSysmonChannel
	isSysmon := log == sysmonChannel || log == linuxSysmonChannel
	switch id := numberOf(e, event.WinlogEventID); {
	case isSysmon && id == 1, id == 4688 && log == securityChannel:
		return processStart, isWindows
	case isSysmon && id == 5, id == 4689 && log == securityChannel:
		return processExit, isWindows
	case id == 4608 && log == securityChannel,
		id == 12 && log == systemChannel && hasText(e, event.WinlogProviderName, "Microsoft-Windows-Kernel-General"):
		return boot, true
	case isSysmon && id == 11 && (!isWindows || isRunnable(e.Text(event.FilePath))):
		return fileWrite, isWindows
	case isSysmon && id == 7 && isInWritableFolder(e.Text(event.DllPath)):
		return imageLoad, true
	case id == 4624 && log == securityChannel:
		if !strings.HasSuffix(e.Text(event.UserName), "$") { // computers log on all the time
			return logon, true
		}
	case id == 4104 && parseNumber(e.TextOf("winlog.event_data.MessageTotal")) > 1:
		return scriptBlock, true
	}
	return otherAction, isWindows
}

// showsBoot reports whether the host has just booted. Sysmon's log shows that only by the start of wininit.
func (r *record) showsBoot() bool {
	if r.kind != processStart || !r.isWindows {
		return r.kind == boot
	}
	parent := program.Describe(r.parent.executable)
	return parent.Name == "smss" && parent.Folder == program.System && program.Describe(r.self.executable).Name == "wininit"
}

func hashHost(e *event.Event) uint64 {
	// Windows always logs its full name, whereas the logs of one Linux host differ in that.
	if name := hostmap.FullName(e.Text(event.WinlogComputerName)); name != "" {
		return hash(0, name)
	}
	return hash(0, cmp.Or(hostmap.HostOf(e), e.Text(event.Sender)))
}

func hashGUID(text string) uint64 {
	text = strings.Trim(text, "{}")
	if strings.TrimLeft(text, "0-") == "" {
		return 0
	}
	return hash(0, strings.ToLower(text))
}

// values holds the fields of an event that are not in the dictionary.
type values struct {
	logonID, subjectLogonID, targetLogonID, linkedLogonID, logonType, terminalSessionID string
	parentGUID, sourceGUID, sourcePID, sourceImage, user, parentUser                    string
	scriptID, part, partCount                                                           string
	auditSession, effectiveUID, terminal                                                string
}

// find returns where the value of a field belongs, or nil.
func (v *values) find(name string) *string {
	switch strings.TrimPrefix(name, "winlog.event_data.") {
	case "LogonId":
		return &v.logonID
	case "SubjectLogonId":
		return &v.subjectLogonID
	case "TargetLogonId":
		return &v.targetLogonID
	case "TargetLinkedLogonId":
		return &v.linkedLogonID
	case "LogonType":
		return &v.logonType
	case "TerminalSessionId":
		return &v.terminalSessionID
	case "ParentProcessGuid":
		return &v.parentGUID
	case "SourceProcessGUID", "SourceProcessGuid":
		return &v.sourceGUID
	case "SourceProcessId":
		return &v.sourcePID
	case "SourceImage":
		return &v.sourceImage
	case "User":
		return &v.user
	case "ParentUser":
		return &v.parentUser
	case "ScriptBlockId":
		return &v.scriptID
	case "MessageNumber":
		return &v.part
	case "MessageTotal":
		return &v.partCount
	case "ses":
		return &v.auditSession
	case "euid":
		return &v.effectiveUID
	case "tty", "terminal":
		return &v.terminal
	}
	return nil
}

func readRecord(e *event.Event, kind recordKind, isWindows bool) record {
	r := record{kind: kind, isWindows: isWindows, host: hashHost(e), time: e.Time}
	// A node stores an old log under the time of its arrival.
	if claimed := e.Find(event.TimeClaimed); claimed != nil {
		r.time = int64(claimed.Number()) * 1000
	}
	var v values
	fields := e.Fields()
	for i := range fields {
		f := &fields[i]
		if f.Name().Known() {
			r.hasContext = r.hasContext || f.Name() == event.ProcessPipeline ||
				f.Name() >= event.ProcessOrigin && f.Name() <= event.PowershellPrecedingText
		} else if target := v.find(e.NameOf(f)); target != nil {
			*target = textOf(e, f)
		}
	}
	r.self = identity{
		pid:        uint32(numberOf(e, event.ProcessPid)),
		guid:       hashGUID(e.Text(event.ProcessEntityID)),
		executable: e.Text(event.ProcessExecutable),
	}
	r.parent = identity{pid: uint32(numberOf(e, event.ProcessParentPid)), guid: hashGUID(v.parentGUID)}
	if kind == processStart {
		r.self.commandLine = e.Text(event.ProcessCommandLine)
		r.parent.executable = strings.Trim(cmp.Or(e.Text(event.ProcessParentExecutable), e.Text(event.ProcessParentName)), "-?")
		r.parent.commandLine = e.Text(event.ProcessParentCommandLine)
	}
	if kind == fileWrite {
		r.path = e.Text(event.FilePath)
	}
	if f := e.Find(event.SourceIP); f != nil && kind == logon && !e.Address(f).IsLoopback() {
		r.source = e.Address(f).Unmap()
	}
	if isWindows {
		r.readWindowsValues(e, &v)
	} else {
		r.readLinuxValues(e, &v)
	}
	return r
}

func (r *record) readWindowsValues(e *event.Event, v *values) {
	r.eventID = numberOf(e, event.WinlogEventID)
	r.channel = channelOf(e)
	r.sessionID = readLogonID(cmp.Or(v.logonID, v.subjectLogonID))
	switch {
	case r.kind == processStart:
		if r.parent.executable == "" {
			domain, _, _ := strings.Cut(cmp.Or(v.user, e.TextOf("winlog.event_data.SubjectDomainName")), `\`)
			r.isInApplicationPool = strings.EqualFold(domain, "IIS APPPOOL")
		}
		if v.terminalSessionID != "" && v.terminalSessionID != "0" && r.sessionID != "" {
			r.desktopID = v.terminalSessionID + " " + v.user
		}
	case r.kind == logon:
		r.self = identity{}
		r.opensSession = true
		r.sessionID = readLogonID(v.targetLogonID)
		r.linkedSessionID = readLogonID(v.linkedLogonID)
		r.logonKind = logonKindsByType[v.logonType]
		r.account = hostmap.AccountOf(e)
	case v.sourcePID != "":
		r.self = identity{pid: uint32(parseNumber(v.sourcePID)), guid: hashGUID(v.sourceGUID), executable: v.sourceImage}
	case r.channel == powerShellChannel:
		r.self = identity{pid: uint32(numberOf(e, event.WinlogProcessPid))}
		r.scriptID = v.scriptID
		r.part = parseNumber(v.part)
		r.partCount = parseNumber(v.partCount)
	case r.self.guid == 0 && r.kind != processExit:
		// In other logs, the process is often the service that has acted for somebody.
		r.self = identity{}
	}
}

// readLogonID returns the ID of a logon session, or "" for those that Windows's own services share.
func readLogonID(text string) string {
	const lastSharedSession = 0x3e7
	if parseNumber(text) <= lastSharedSession {
		return ""
	}
	return strings.TrimLeft(strings.ToLower(text), "0x")
}

func (r *record) readLinuxValues(e *event.Event, v *values) {
	r.account = cmp.Or(v.user, e.Text(event.UserName))
	r.userID = e.Text(event.UserID)
	r.self.privilege = readPrivilege(cmp.Or(r.userID, r.account))
	r.parent.privilege = readPrivilege(v.parentUser)
	r.isSetuidRoot = r.self.privilege == unprivileged && readPrivilege(v.effectiveUID) == root
	r.hasTerminal = strings.HasPrefix(v.terminal, "pts") || strings.HasPrefix(v.terminal, "tty")
	switch id := cmp.Or(v.auditSession, v.terminalSessionID); id {
	case "4294967295", "-1", "unset":
		r.hasNoSession = true
	default:
		r.sessionID = id
		// Without a login ID, a process has no session of its own, whatever its number says.
		r.hasNoSession = e.TextOf("auid") == "4294967295"
	}
	r.login = uint32(parseNumber(r.sessionID))
	if r.hasNoSession {
		r.sessionID = ""
		r.login = noLogin
	}
	r.numericUserID = parseUserID(r.userID)
	if r.kind == processStart && r.self.privilege == unprivileged && !r.hasTerminal {
		loginUser := e.TextOf("auid")
		r.isOtherThanLogin = loginUser != "" && loginUser != r.userID && loginUser != r.account
		r.isInWebRoot = program.FolderOf(e.Text(event.ProcessWorkingDirectory)+"/") == program.WebRoot
	}
	if r.kind != logon {
		return
	}
	r.opensSession = hasText(e, event.EventCode, "LOGIN")
	switch name := r.self.executable; {
	case r.opensSession:
		r.account = ""
	case strings.Contains(name, "sshd"):
		r.logonKind = sshLogon
	case strings.Contains(name, "cron") || strings.HasSuffix(name, "/atd"):
		r.logonKind = batchLogon
	case strings.HasSuffix(name, "/login"):
		r.logonKind = consoleLogon
	default:
		r.account = "" // sudo and su act within a session
	}
	r.self = identity{}
}

func parseUserID(text string) uint32 {
	id, err := strconv.ParseUint(text, 10, 32)
	if err != nil {
		return unknownUserID
	}
	return uint32(id)
}

func readPrivilege(account string) privilege {
	switch account {
	case "", "-":
		return unknownPrivilege
	case "0", "root":
		return root
	}
	return unprivileged
}
