package logread

import (
	"bytes"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// ceeCookie announces JSON in a syslog message.
const ceeCookie = "@cee:"

// eveReader is the state for parsing EVE records, the JSON log format of Suricata. Reader embeds it.
type eveReader struct {
	readEVE   func(line []byte, e *event.Event) error
	eveParser fastjson.Parser
	original  []byte // a copy of the whole line, which parseEVE puts back into the event after readEVE
}

// documentAfterTag returns the JSON object that follows a syslog header and its tag (the program's name), or nil. It
// searches h.Body, which includes the tag, and not h.Message, which omits it. If a line has no tag, the header's parser
// may mistake the start of the object for a tag.
func documentAfterTag(h *logs.Header) []byte {
	body := bytes.TrimRight(h.Body, " \r\n\x00")
	if len(body) == 0 || body[len(body)-1] != '}' {
		return nil
	}
	start := bytes.IndexByte(body, '{')
	if start < 0 {
		return nil
	}
	before := bytes.TrimSuffix(bytes.TrimSpace(body[:start]), []byte(ceeCookie))
	// Only a tag may precede the object. h.Doubtful means that the body may also begin with a host name, so one more
	// word is allowed. After further words, the object may be untrusted text that the line quotes.
	maxWords := 1
	if h.Doubtful {
		maxWords = 2
	}
	if bytes.Count(bytes.TrimSpace(before), []byte(" ")) >= maxWords {
		return nil
	}
	return body[start:]
}

// mayBeEVE reports whether a document has the members of an EVE record about a flow or an alert.
func mayBeEVE(doc []byte) bool {
	return bytes.Contains(doc, []byte(`"event_type"`)) &&
		(bytes.Contains(doc, []byte(`"flow_id"`)) || bytes.Contains(doc, []byte(`"signature_id"`)))
}

// isEVE reports whether doc is an EVE record. It returns false if the sender is configured with a mapping pack (the
// parsing rules of one log format), because that pack takes precedence.
func (r *Reader) isEVE(doc []byte) bool {
	if r.sender.Pack != "" || !mayBeEVE(doc) {
		return false
	}
	v, err := r.eveParser.ParseBytes(doc)
	if err != nil || v.GetStringBytes("event_type") == nil || v.GetStringBytes("timestamp") == nil {
		return false
	}
	return v.Exists("flow_id") || v.Exists("alert", "signature_id")
}

// parseEVE adds the fields of doc to e if doc is an EVE record, and reports whether it is. On entry, e holds only the
// original line.
func (r *Reader) parseEVE(doc []byte, e *event.Event) bool {
	if !r.isEVE(doc) {
		return false
	}
	r.original = append(r.original[:0], e.FindRaw(event.EventOriginal)...)
	if r.readEVE(doc, e) != nil {
		return false // not expected: isEVE has parsed the document
	}
	// The line arrived at a log input. The event therefore keeps the whole line, and gets the class of logs so that it
	// is retained as long as other logs.
	e.Class = event.ClassLog
	e.Remove(event.EventOriginal)
	e.Bytes(event.EventOriginal, r.original)
	e.Bytes(event.ObserverHostname, r.header.Host)
	return true
}

// parseBareEVE is like parseEVE for a document without a syslog header.
func (r *Reader) parseBareEVE(doc []byte, e *event.Event) bool {
	if !mayBeEVE(doc) {
		return false
	}
	r.resetEvent(e, doc)
	r.header = logs.Header{Priority: -1, Line: doc, Body: doc, Message: doc} // -1 means no syslog priority
	if !r.parseEVE(doc, e) {
		return false
	}
	// With Explain, the reader keeps a Trace, a record of how the line was read.
	if r.Explain {
		r.trace = Trace{Line: doc}
	}
	// The envelope is the metadata that a wrapper or transport supplied with the line.
	r.addEnvelope(e)
	return true
}
