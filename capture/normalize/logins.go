package normalize

import (
	"cmp"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/windows"
)

// embeddedFields are the fields that a Windows event takes from the log line that it carries. Read-only.
var embeddedFields = [...]event.Name{
	event.EventCategory, event.EventOutcome, event.EventAction, event.EventReason,
	event.UserName, event.SourceIP, event.SourcePort,
}

// embeddedReader parses the log lines that Windows events carry.
type embeddedReader struct {
	*Reader
	header logs.Header
	event  event.Event
}

// readEmbeddedLine parses the log line inside a Windows event of OpenSSH or SQL Server. It uses that program's own pack
// (the parsing rules for one log format), so that a login gets the same fields as in a text log.
func (r *Reader) readEmbeddedLine(e *event.Event) {
	pack, text := windows.EmbeddedLine(e)
	// Only one level is read, because a line may quote another event.
	if text == "" || r.isEmbedded {
		return
	}
	if r.embedded == nil {
		r.embedded = &embeddedReader{Reader: NewReader(r.packs)}
		r.embedded.isEmbedded = true
	}
	inner, line := r.embedded, unsafeBytes(text)
	// The line has no syslog header, and so no priority (-1).
	inner.header = logs.Header{Priority: -1, Line: line, Body: line, Message: line}
	inner.event.Reset("", time.Time{})
	// Use the result only if a pack matched (Read), and that pack (inner.last) is the expected one.
	if inner.Line(line, &inner.header, Hints{Pack: pack}, &inner.event) != Read || inner.last.name != pack {
		return
	}
	fields := inner.event.Fields()
	for _, name := range embeddedFields {
		if inner.event.Find(name) != nil {
			e.Remove(name)
		}
		for i := range fields {
			if fields[i].Name() == name {
				copyField(e, name, &inner.event, &fields[i])
			}
		}
	}
}

// deriveWorkstation writes source.domain for a failed Windows login that has no IP address. If there is an address, the
// workstation name is left out, because the client chooses that name and could claim another computer's.
func deriveWorkstation(e *event.Event) {
	outcome := e.Find(event.EventOutcome)
	if outcome == nil || string(e.Raw(outcome)) != "failure" {
		return
	}
	if e.Find(event.SourceIP) != nil || e.Find(event.SourceDomain) != nil {
		return
	}
	name := cmp.Or(e.TextOf("winlog.event_data.WorkstationName"), e.TextOf("winlog.event_data.Workstation"))
	name = strings.TrimLeft(name, `\`)
	if name != "" && !isPlaceholder(unsafeBytes(name)) {
		e.Str(event.SourceDomain, name)
	}
}
