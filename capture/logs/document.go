package logs

import (
	"bytes"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/chinatime"
)

// lineNames lists the members of a JSON document in which log shippers put the log line, in order of preference. It is
// read-only.
var lineNames = []string{
	"event.original", "message", "log", "MESSAGE", "msg", "Message", "short_message", "@message", "SyslogMessage",
}

// IsLineName reports whether shippers put the log line in a member of this name.
func IsLineName(name string) bool { return slices.Contains(lineNames, name) }

// LineOf returns the name and value of the member that holds the log line. e holds the members of a document as fields.
// line is nil if there is no such member.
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

// AddTimeAndOriginal completes an event whose fields are the members of the JSON document doc. It sets the event's time
// and adds up to two values of event.original.
//
// The first value is the log line, or the whole document if it has no line. The second is the document itself, unless
// it is too long, so that the document can later be parsed as if it came from a file. The log reader treats any fields
// that are added after this call as transport metadata.
func AddTimeAndOriginal(e *event.Event, doc []byte) {
	if e.Time == 0 {
		e.Time = timeOf(e)
	}
	switch name, line := LineOf(e); name {
	case "event.original": // the line is already in place
	case "": // the document has no line
		e.Bytes(event.EventOriginal, doc)
	case "message": // the line is moved rather than copied
		e.Remove(event.Message)
		fallthrough
	default:
		e.Bytes(event.EventOriginal, line)
	}
	if len(doc) <= event.TextMax {
		e.Bytes(event.EventOriginal, bytes.TrimSpace(doc))
	}
}

// timeOf returns the time from one of the usual timestamp members, in Unix nanoseconds, or 0 if there is none.
func timeOf(e *event.Event) int64 {
	fields := e.Fields()
	for i := range fields {
		switch e.NameOf(&fields[i]) {
		case "timestamp", "time", "date", "timereported":
			// Accept only a time that states its zone. The input's default zone is not known here, so other times are
			// left to the log reader. ReadTime needs a default zone, China(), but a result that uses it is discarded.
			if at, zoned, _ := ReadTime(e.AppendValue(nil, &fields[i]), time.Now(), chinatime.Zone()); zoned {
				return at.UnixNano()
			}
		}
	}
	return 0
}
