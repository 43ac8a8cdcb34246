package textlog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/windows"
)

// This file gives the named values of any export their meaning, and supplies what the export has left out.

const (
	securityProvider   = "Microsoft-Windows-Security-Auditing"
	sysmonProvider     = "Microsoft-Windows-Sysmon"
	powerShellProvider = "Microsoft-Windows-PowerShell"
	linuxProvider      = "Linux-Sysmon"
)

// record is an event as an export has it.
type record struct {
	time, id, provider, channel, computer, number, message string

	hasOwnTime bool         // time is from the event's header
	isWrapped  bool         // a console has broken the long lines of the message
	xml        string       // the whole event, if the export has it
	data       []namedValue // the event's own values
	values     []namedValue // further columns, which may be the event's or the exporter's
}

type namedValue struct{ name, text string }

// setPart stores a part of the event's header or its message, and reports whether name means one. The first wins.
func (r *record) setPart(name, text string) bool {
	var part *string
	name = windows.FoldName(name)
	if column, isUTC := strings.CutSuffix(strings.Replace(name, "[utc]", "utc", 1), "utc"); isUTC && strings.Contains(column, "time") {
		name = "time"
		text = strings.TrimSpace(text)
		if _, isZoned := parseZonedTime(text); !isZoned {
			text += " UTC"
		}
	}
	switch name {
	case "timecreated", "timegenerated", "systemtime":
		// The event's own time replaces that at which a collector got it.
		if !r.hasOwnTime && strings.TrimSpace(text) != "" {
			r.time, r.hasOwnTime = "", true
		}
		part = &r.time
	case "timestamp", "time", "date", "datetime", "dateandtime", "eventtime", "日期", "日期和时间":
		part = &r.time
	case "eventid", "eventcode", "事件id":
		part = &r.id
	case "providername", "provider", "sourcename", "eventprovider", "来源":
		part = &r.provider
	case "channel", "logname", "eventlog", "日志名称":
		part = &r.channel
	case "computer", "computername", "machinename", "hostname", "计算机":
		part = &r.computer
	case "eventrecordid", "recordid", "recordnumber":
		part = &r.number
	case "message", "renderedmessage", "rendereddescription", "消息":
		part = &r.message
	default:
		return false
	}
	*part = cmp.Or(*part, strings.TrimSpace(text))
	return true
}

// addValue stores a value whose meaning is not yet known.
func (r *record) addValue(name, text string) {
	if text != "" && !r.setPart(name, text) {
		r.values = append(r.values, namedValue{name, text})
	}
}

// findValue returns the first of the values, whose names are folded.
func (r *record) findValue(names ...string) string {
	for _, name := range names {
		for _, values := range [][]namedValue{r.data, r.values} {
			if i := slices.IndexFunc(values, func(v namedValue) bool { return windows.FoldName(v.name) == name }); i >= 0 {
				return strings.TrimSpace(values[i].text)
			}
		}
	}
	return ""
}

// sysmonTitles maps the first line of Sysmon's messages to their event IDs. Read-only.
var sysmonTitles = map[string]string{
	"Process Create:": "1", "File creation time changed:": "2", "Network connection detected:": "3", "Process terminated:": "5",
	"Driver loaded:": "6", "Image loaded:": "7", "CreateRemoteThread detected:": "8", "RawAccessRead detected:": "9",
	"Process accessed:": "10", "File created:": "11", "Registry object added or deleted:": "12", "Registry value set:": "13",
	"Registry object renamed:": "14", "File stream created:": "15", "Pipe Created:": "17", "Pipe Connected:": "18",
	"Dns query:": "22", "File Delete archived:": "23", "Process Tampering:": "25", "File Delete logged:": "26",

	// The viewer of Sysmon for Linux prints these.
	"Event SYSMONEVENT_CREATE_PROCESS": "1", "Event SYSMONEVENT_NETWORK_CONNECT": "3", "Event SYSMONEVENT_PROCESS_TERMINATE": "5",
	"Event SYSMONEVENT_RAWACCESS_READ": "9", "Event SYSMONEVENT_ACCESS_PROCESS": "10", "Event SYSMONEVENT_FILE_CREATE": "11",
	"Event SYSMONEVENT_SERVICE_STATE_CHANGE": "4", "Event SYSMONEVENT_SERVICE_CONFIGURATION_CHANGE": "16",
	"Event SYSMONEVENT_FILE_DELETE": "23",
}

// completeHeader takes the parts of the header that are missing from values with vaguer names, and from the content.
// It reports whether the record is a Windows event.
func (r *record) completeHeader() bool {
	hasOwnID := r.id != ""
	r.id = cmp.Or(r.id, r.findValue("id", "instanceid"))
	r.computer = cmp.Or(r.computer, r.findValue("host"))
	r.time = cmp.Or(r.time, r.findValue("utctime"))
	r.readSource(r.findValue("source"))
	if r.id == "" && r.findValue("commandline") != "" && r.findValue("image") != "" && r.findValue("parentimage", "utctime") != "" {
		r.id = "1" // only Sysmon uses these names
		hasOwnID = true
	}
	fullID, err := strconv.ParseUint(strings.TrimSuffix(r.id, ".0"), 10, 32) // tables of numbers write 4624.0
	if err != nil {
		return false
	}
	id := fullID & 0xffff // the upper bits of an InstanceId are qualifiers
	r.id = strconv.FormatUint(id, 10)
	if !isWindowsChannel(r.channel) && windows.FindChannel(r.provider, id) == "" && !strings.HasPrefix(r.provider, "Microsoft") {
		r.provider = ""
		r.channel = ""
	}
	// A bare "id" is as often the number of a row, so it needs a message beside it.
	if r.provider == "" && (hasOwnID || r.message != "") {
		r.provider = r.guessProvider(id)
	}
	return r.provider != "" || r.channel != ""
}

// readSource reads the value "source". It is the provider in the tools of Windows, and the log in Splunk.
func (r *record) readSource(source string) {
	_, channel, isFromSplunk := strings.Cut(source, "WinEventLog:")
	switch {
	case isFromSplunk:
		r.channel = cmp.Or(r.channel, channel)
	case r.channel == "" && isWindowsChannel(source):
		r.channel = source
	default:
		r.provider = cmp.Or(r.provider, source)
	}
}

func isWindowsChannel(name string) bool {
	switch strings.ToLower(name) {
	case "security", "system", "application", "setup", "windows powershell", "forwardedevents", "directory service", "dns server":
		return true
	}
	return localChannels[name] != "" || strings.HasSuffix(name, "/Operational") || strings.HasPrefix(name, "Microsoft-")
}

// guessProvider returns the provider that writes events with this ID and content, or "".
func (r *record) guessProvider(id uint64) string {
	const lastSysmonID = 29
	switch {
	case id <= lastSysmonID && r.hasSysmonContent():
		return sysmonProvider
	case r.channel == "" && !r.hasWindowsContent(id):
		return ""
	case id == 4103, id == 4104:
		return powerShellProvider
	case id == 1102, id == 104:
		return "Microsoft-Windows-Eventlog"
	case id >= 7000 && id <= 7045:
		return "Service Control Manager"
	case id >= 4608 && id <= 6424 && (r.channel == "" || strings.EqualFold(r.channel, "Security")):
		return securityProvider
	}
	return ""
}

func (r *record) hasSysmonContent() bool {
	return strings.Contains(r.channel, "Sysmon") || strings.Contains(r.message, "UtcTime: ") ||
		r.findValue("image", "sourceimage", "utctime", "processguid") != ""
}

// hasWindowsContent reports whether more than a number shows that the record is from Windows.
func (r *record) hasWindowsContent(id uint64) bool {
	for _, phrase := range []string{"ScriptBlock ID", "Scriptblock text", "log was cleared", "log file was cleared", "日志已被清除"} {
		if strings.Contains(r.message, phrase) {
			return true
		}
	}
	if len(windows.TextValues(id, "", r.message)) > 0 {
		return true
	}
	return r.findValue("subjectusername", "targetusername", "accountname", "logontype", "newprocessname", "processcommandline",
		"commandline", "scriptblocktext", "imagepath", "servicefilename", "ipaddress", "taskname") != ""
}

// listValues returns the named values under the names that they have in the event's XML.
func (r *record) listValues(id uint64) map[string]string {
	// Wazuh and Logstash escape the values of some events twice.
	all := slices.Concat(r.data, r.values)
	isEscaped := false
	for _, v := range all {
		isEscaped = isEscaped || len(v.text) > 3 && v.text[1:4] == `:\\` && !strings.Contains(strings.ReplaceAll(v.text, `\\`, ""), `\`)
	}
	values := map[string]string{}
	for _, v := range all {
		name := windows.RestoreValueName(id, v.name)
		if isEscaped {
			v.text = valueUnescaper.Replace(v.text)
		}
		switch earlier := values[name]; {
		case earlier == "" || earlier == "-":
			values[name] = v.text
		case name == "Data":
			values[name] += "\n" + v.text
		}
	}
	return values
}

var valueUnescaper = strings.NewReplacer(`\\`, `\`, `\"`, `"`, "&gt;", ">", "&lt;", "<", "&amp;", "&", "&quot;", `"`)
