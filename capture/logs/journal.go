package logs

import (
	"strconv"
	"strings"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
)

// journalNames maps the systemd journal's own fields to event fields.
var journalNames = Names{
	"_HOSTNAME":         event.HostHostname,
	"SYSLOG_IDENTIFIER": event.LogSyslogAppname,
	"SYSLOG_PID":        event.LogSyslogProcid,
	"_PID":              event.ProcessPid,
	"_COMM":             event.ProcessName,
	"_EXE":              event.ProcessExecutable,
	"_CMDLINE":          event.ProcessCommandLine,
	"_UID":              event.UserID,
	"_GID":              event.GroupID,
	"_SYSTEMD_UNIT":     event.ServiceName,
	"MESSAGE_ID":        event.EventCode,
	"CODE_FILE":         event.LogLogger,
}

// JournalEntry adds to e the fields of one systemd journal entry, given in the journal's JSON format.
func JournalEntry(e *event.Event, v *fastjson.Value) {
	if at, err := strconv.ParseInt(string(v.GetStringBytes("__REALTIME_TIMESTAMP")), 10, 64); err == nil {
		// Convert microseconds to nanoseconds.
		e.Time = at * 1000
	}
	// a missing facility gives 0, the kernel's facility
	facility, _ := strconv.Atoi(string(v.GetStringBytes("SYSLOG_FACILITY")))
	severity, err := strconv.Atoi(string(v.GetStringBytes("PRIORITY")))
	validSeverity := err == nil && severity >= 0 && severity < 8
	validFacility := facility >= 0 && facility < 128
	if validSeverity && validFacility {
		e.Uint(event.LogSyslogPriority, uint64(facility*8+severity))
	}
	v.GetObject().Visit(func(key []byte, v *fastjson.Value) {
		name := string(key)
		if name == "MESSAGE" {
			e.Bytes(event.EventOriginal, journalText(v))
			return
		}
		if strings.HasPrefix(name, "__") || name == "PRIORITY" || name == "SYSLOG_FACILITY" ||
			name == "SYSLOG_TIMESTAMP" || name == "SYSLOG_RAW" {
			return
		}
		if n, ok := journalNames[name]; ok {
			Put(e, n, journalText(v))
		} else if !strings.HasPrefix(name, "_") {
			// Keep any other field, unless its name begins with "_". journald adds those fields itself, and they are
			// numerous and the same in every entry.
			e.Bytes(e.Name("journald."+strings.ToLower(name)), journalText(v))
		}
	})
}

// journalText returns the value of a journal field. The journal encodes a value that is not valid UTF-8 as an array of
// bytes.
func journalText(v *fastjson.Value) []byte {
	if v.Type() != fastjson.TypeArray {
		return v.GetStringBytes()
	}
	list := v.GetArray()
	if len(list) > 0 && list[0].Type() == fastjson.TypeString { // a field that was given several times
		return list[0].GetStringBytes()
	}
	b := make([]byte, 0, len(list))
	for _, n := range list {
		b = append(b, byte(n.GetInt()))
	}
	return b
}
