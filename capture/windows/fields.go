package windows

import (
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
)

// System adds a value from the <System> element of a Windows event to e. path names the element, followed by the
// attribute if there is one: "EventID", "Provider_Name", "TimeCreated_SystemTime".
func System(e *event.Event, path, value string) {
	switch path {
	case "TimeCreated_SystemTime", "TimeCreated":
		if at, ok := parseTime(value); ok {
			e.Time = at.UnixNano()
			return
		}
	case "SourceName":
		path = "Provider_Name"
	case "Hostname", "ComputerName":
		path = "Computer"
	}
	if name, ok := event.LookupAlias(path); ok {
		if e.Find(name) == nil {
			addValue(e, name, value)
		}
		return
	}
	Data(e, path, value)
}

// Data adds a value from the <EventData> of a Windows event to e, under the name that Windows gives it. Consecutive
// values with the same name become a list.
func Data(e *event.Event, key, value string) {
	if value == "" {
		return
	}
	name := dataName(key)
	if f := e.Fields(); len(f) > 0 && e.NameOf(&f[len(f)-1]) == name {
		e.AppendListItem(value)
		return
	}
	addValue(e, e.Name(name), value)
}

// dataName returns the field name for a key of EventData, ignoring spaces ("Process Name" is ProcessName, as in Sigma).
//
// A key that also occurs in <System> gets a separate field, because its meaning differs. For example, when a log is
// cleared, Channel in EventData is the cleared log, and Channel in System is the log that reports it.
func dataName(key string) string {
	key = strings.ReplaceAll(key, " ", "")
	if name, ok := event.LookupAlias(key); ok && !strings.HasPrefix(name.String(), "winlog.") {
		return name.String()
	}
	return "winlog.event_data." + key
}

// addValue adds value as a number if it converts back to the same text, and as text otherwise.
func addValue(e *event.Event, name event.Name, value string) {
	if n, err := strconv.ParseUint(value, 10, 64); err == nil && (len(value) == 1 || value[0] != '0') {
		e.Uint(name, n)
		return
	}
	e.Str(name, value)
}

var timeLayouts = []string{time.RFC3339Nano, "2006-01-02 15:04:05.999999999", "2006-01-02T15:04:05.999999999"}

func parseTime(text string) (time.Time, bool) {
	for _, layout := range timeLayouts {
		if at, err := time.Parse(layout, text); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}
