package logs

import (
	"bytes"
	"slices"
	"time"

	"fengsui/capture/event"
)

// lineNames are the members in which shippers put the log line, in order of preference. It is read-only.
var lineNames = []string{"event.original", "message", "log", "MESSAGE", "msg", "Message", "short_message", "@message"}

// IsLineName reports whether shippers put the log line in a member of this name.
func IsLineName(name string) bool { return slices.Contains(lineNames, name) }

// LineOf finds the line among the members of a document; nil when there is none.
func LineOf(e *event.Event) (name string, line []byte) {
	fields := e.Fields()
	for _, name := range lineNames {
		for i := range fields {
			if f := &fields[i]; !f.InList() && e.NameOf(f) == name && len(bytes.TrimSpace(e.Raw(f))) > 0 {
				return name, e.Raw(f)
			}
		}
	}
	return "", nil
}

// AddTimeAndOriginal completes an event that holds the members of a document: it finds the time, and adds the line as
// event.original. A second event.original holds the document itself, so that it can be parsed as if it came from a
// file. Fields that the transport adds afterwards are its envelope.
func AddTimeAndOriginal(e *event.Event, doc []byte) {
	if e.Time == 0 {
		e.Time = timeOf(e)
	}
	switch name, line := LineOf(e); name {
	// The line is already in place.
	case "event.original":
	case "":
		e.Bytes(event.EventOriginal, doc)
	case "message":
		e.Remove(event.Message)
		fallthrough
	default:
		e.Bytes(event.EventOriginal, line)
	}
	if len(doc) <= event.TextMax {
		e.Bytes(event.EventOriginal, bytes.TrimSpace(doc))
	}
}

// timeOf finds the time in the members that senders use for it.
func timeOf(e *event.Event) int64 {
	fields := e.Fields()
	for i := range fields {
		switch e.NameOf(&fields[i]) {
		case "timestamp", "time", "date", "timereported":
			// only the reader knows the input's zone
			if at, zoned, _ := ReadTime(e.AppendValue(nil, &fields[i]), time.Now(), China()); zoned {
				return at.UnixNano()
			}
		}
	}
	return 0
}
