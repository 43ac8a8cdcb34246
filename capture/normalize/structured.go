package normalize

import (
	"bytes"

	"fengsui/capture/event"
	"fengsui/capture/windows"
)

// nxlogElement begins the structured data in which NXLog's to_syslog_ietf() puts the fields of an event.
const nxlogElement = "[NXLOG@14506 "

// parseNXLogData adds to e the fields of a Windows event that NXLog has put into the header, structured data and
// message of a syslog line. It reports whether the line holds such an event.
func (ps *parseState) parseNXLogData(e *event.Event, message []byte) bool {
	_, params, found := bytes.Cut(ps.header.Data, []byte(nxlogElement))
	if !found {
		return false
	}
	// The fields have the same names as in NXLog's JSON, so they are read as such an object.
	arena := &ps.windows.arena
	arena.Reset()
	object := arena.NewObject()
	setMember := func(name string, value []byte) {
		if len(value) > 0 {
			object.Set(name, arena.NewStringBytes(value))
		}
	}
	setMember("Hostname", ps.header.Host)
	setMember("SourceName", ps.header.Program)
	setMember("Message", message)
	// The parameters have the form name="value" and end at "]". ps.path serves here as a scratch buffer for a value.
	for count := 0; count < extrasMax && len(params) > 0 && params[0] != ']'; count++ {
		name, rest, _ := bytes.Cut(params, []byte(`="`))
		end := indexUnescapedQuote(rest)
		if end < 0 {
			break
		}
		ps.path = appendUnescapedParam(ps.path[:0], rest[:end])
		setMember(string(trim(name)), ps.path)
		params = rest[end+1:]
	}
	return windows.Object(e, object)
}

// indexUnescapedQuote returns the offset of the quote that ends a value of structured data, or -1.
func indexUnescapedQuote(text []byte) int {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return i
		}
	}
	return -1
}

// unescapeParam returns a value of structured data without its escapes.
func (ps *parseState) unescapeParam(value span) span {
	if value.empty() || bytes.IndexByte(ps.text(value), '\\') < 0 {
		return value
	}
	start := len(ps.scratch)
	ps.scratch = appendUnescapedParam(ps.scratch, ps.text(value))
	return ps.scratchSpan(start)
}

// appendUnescapedParam appends a value of structured data without the escapes of RFC 5424, section 6.3.3. A backslash
// before any other character is an ordinary one.
func appendUnescapedParam(dst, value []byte) []byte {
	for i := 0; i < len(value); i++ {
		if value[i] == '\\' && i+1 < len(value) && bytes.IndexByte([]byte(`"\]`), value[i+1]) >= 0 {
			i++
		}
		dst = append(dst, value[i])
	}
	return dst
}
