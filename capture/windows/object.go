package windows

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
)

// IsObject reports whether v is a Windows event in one of the JSON forms that Object reads.
func IsObject(v *fastjson.Value) bool {
	read, _ := readerOf(v)
	return read != nil
}

// Object adds the fields of a Windows event in JSON to e. It reports whether v is such an event, and leaves e unchanged
// if not.
//
// In its original XML form, a Windows event has a System element with its metadata, and an EventData or UserData
// element with its values. The readers below add the metadata with the function System, and the values with the
// function Data.
func Object(e *event.Event, v *fastjson.Value) bool {
	read, v := readerOf(v)
	if read == nil {
		return false
	}
	read(e, v)
	Complete(e) // adds derived fields that rules expect
	return true
}

// readerOf detects the JSON form of v. It returns the function that reads that form, and the value to pass to it, which
// is the member "Event" if v has one. The function is nil if v is not a Windows event.
func readerOf(v *fastjson.Value) (func(*event.Event, *fastjson.Value), *fastjson.Value) {
	if inner := v.Get("Event"); inner != nil {
		v = inner
	}
	switch {
	// Several keys form a path: this tests for System.EventID.
	case v.Exists("System", "EventID"):
		return readNested, v
	case v.Exists("EventID") && (v.Exists("Channel") || v.Exists("SourceName") || v.Exists("Provider_Name")):
		return readFlat, v
	case v.Exists("winlog", "event_id"):
		return readWinlogbeat, v
	case isPowerShellRecord(v):
		return readPowerShell, v
	}
	return nil, v
}

// readNested reads the form that mirrors the event's XML.
func readNested(e *event.Event, v *fastjson.Value) {
	readSystem(e, v.GetObject("System"))
	for _, part := range []string{"EventData", "UserData"} {
		if data := v.Get(part); data != nil {
			addEventData(e, data)
		}
	}
}

// addEventData adds the values of EventData or UserData. Some exporters, such as Azure's, write them as a string that
// holds JSON or XML.
func addEventData(e *event.Event, v *fastjson.Value) {
	text := bytes.TrimSpace(v.GetStringBytes())
	if len(text) == 0 {
		addMembers(e, v, 0)
		return
	}
	if text[0] == '<' {
		new(XMLParser).parseEventData(e, text)
		return
	}
	if inner, err := fastjson.ParseBytes(text); err == nil && inner.Type() == fastjson.TypeObject {
		addMembers(e, inner, 0)
		return
	}
	Data(e, "Data", string(text))
}

// readSystem reads the System element. Each of its children has text, XML attributes, or both. An attribute is stored
// under the name child_attribute, such as Provider_Name.
func readSystem(e *event.Event, o *fastjson.Object) {
	o.Visit(func(key []byte, v *fastjson.Value) {
		if v.Type() != fastjson.TypeObject {
			if text := scalarText(v); text != "" {
				System(e, string(key), text)
			}
			return
		}
		// XML-to-JSON converters either group the attributes under "#attributes", or prefix their names with "@" or
		// "-".
		attributes := v
		if a := v.Get("#attributes"); a != nil {
			attributes = a
		}
		attributes.GetObject().Visit(func(name []byte, a *fastjson.Value) {
			if text := scalarText(a); text != "" && string(name) != "#text" {
				System(e, string(key)+"_"+strings.TrimLeft(string(name), "@-"), text)
			}
		})
		if text := firstText(v.Get("#text"), v.Get("Value")); text != "" {
			System(e, string(key), text)
		}
	})
}

// firstText returns the text of the first value that is not nil, or "" if there is none.
func firstText(all ...*fastjson.Value) string {
	for _, v := range all {
		if v != nil {
			return scalarText(v)
		}
	}
	return ""
}

// addMembers adds the values in EventData or UserData under their own names, regardless of nesting.
func addMembers(e *event.Event, v *fastjson.Value, depth int) {
	const depthMax = 8
	if v.Type() != fastjson.TypeObject || depth > depthMax {
		return
	}
	v.GetObject().Visit(func(key []byte, m *fastjson.Value) {
		name := string(key)
		switch {
		case strings.HasPrefix(strings.TrimLeft(name, "@-"), "xmlns"):
			// A namespace is not event data.
		case strings.HasPrefix(name, "@"):
			Data(e, name[1:], scalarText(m))
		case name == "Data":
			readDataElement(e, m)
		case m.Type() == fastjson.TypeObject && m.Get("#text") != nil:
			Data(e, name, firstText(m.Get("#text")))
		case m.Type() == fastjson.TypeObject:
			addMembers(e, m, depth+1)
		case m.Type() == fastjson.TypeArray:
			for _, item := range m.GetArray() {
				if item.Type() == fastjson.TypeObject {
					addMembers(e, item, depth+1)
				} else {
					Data(e, name, scalarText(item))
				}
			}
		default:
			Data(e, name, scalarText(m))
		}
	})
}

// readDataElement reads a Data element. The element is an unnamed value, an object with a name and a value, or an array
// of these. Unnamed values are stored under the name "Data".
func readDataElement(e *event.Event, v *fastjson.Value) {
	switch v.Type() {
	case fastjson.TypeArray:
		for _, item := range v.GetArray() {
			readDataElement(e, item)
		}
	case fastjson.TypeObject:
		name := firstText(v.Get("@Name"), v.Get("-Name"), v.Get("Name"), v.Get("#attributes", "Name"))
		if name == "" {
			name = "Data"
		}
		if text := v.Get("#text"); text != nil && text.Type() == fastjson.TypeArray {
			readDataElement(e, text)
		} else {
			Data(e, name, firstText(text, v.Get("content"), v.Get("Value")))
		}
	default:
		Data(e, "Data", scalarText(v))
	}
}

// readWinlogbeat reads the form that winlogbeat and the Elastic Agent send.
func readWinlogbeat(e *event.Event, v *fastjson.Value) {
	// With include_xml, the document has the event as Windows wrote it. The members then only fill its gaps, because
	// Winlogbeat may have translated them.
	xml := bytes.TrimSpace(v.GetStringBytes("event", "original"))
	hasXML := hasAllValues(xml)
	if hasXML {
		new(XMLParser).parseElements(e, xml, 0, partNone)
	}
	for _, part := range []struct{ to, from string }{
		{"EventID", "event_id"},
		{"Channel", "channel"},
		{"Computer", "computer_name"},
		{"Provider_Name", "provider_name"},
		{"Provider_Guid", "provider_guid"},
		{"EventRecordID", "record_id"},
		{"Version", "version"},
		{"Task", "task"},
		{"Opcode", "opcode"},
	} {
		if text := firstText(v.Get("winlog", part.from)); text != "" {
			System(e, part.to, text)
		}
	}
	System(e, "TimeCreated", firstText(v.Get("@timestamp")))
	if !hasXML {
		addWinlogbeatValues(e, v)
	}
	if e.Find(event.Message) == nil {
		e.Str(event.Message, firstText(v.Get("message")))
	}
	// a Winlogbeat module may have moved values to fields of the Elastic Common Schema
	v.GetObject().Visit(func(key []byte, m *fastjson.Value) {
		name := string(key)
		skipped := []string{"winlog", "event", "@metadata", "agent", "ecs", "log"}
		if m.Type() == fastjson.TypeObject && !slices.Contains(skipped, name) {
			addByPath(e, name, m, 1)
		}
	})
}

// hasAllValues reports whether text is an event in XML that is not cut before the end of its values.
func hasAllValues(text []byte) bool {
	return bytes.HasPrefix(text, []byte("<Event")) && (bytes.HasSuffix(text, []byte("</Event>")) ||
		bytes.Contains(text, []byte("</EventData>")) || bytes.Contains(text, []byte("</UserData>")))
}

// addWinlogbeatValues adds the keywords and the values of a document that has no XML.
func addWinlogbeatValues(e *event.Event, v *fastjson.Value) {
	System(e, "Keywords", findAuditKeywords(v))
	for _, part := range []string{"event_data", "user_data"} {
		if m := v.Get("winlog", part); m != nil {
			addMembers(e, m, 0)
		}
	}
	addNumberedValues(e, v.GetObject("winlog", "event_data"))
}

// findAuditKeywords returns the keywords of an audit event as its XML has them, or "" for another event. Winlogbeat
// sends their names, and repeats them without a language in event.outcome.
func findAuditKeywords(v *fastjson.Value) string {
	names := v.GetArray("winlog", "keywords")
	for _, name := range names {
		if keywords := keywordBits[string(name.GetStringBytes())]; keywords != "" {
			return keywords
		}
	}
	if len(names) == 0 || string(v.GetStringBytes("winlog", "provider_name")) != auditProvider {
		return ""
	}
	switch string(v.GetStringBytes("event", "outcome")) {
	case "success":
		return auditSuccess
	case "failure":
		return auditFailure
	}
	return ""
}

// addNumberedValues adds the values that Winlogbeat calls param1, param2 and so on as the list Data. They have no names
// in XML, and rules search them under that name.
func addNumberedValues(e *event.Event, data *fastjson.Object) {
	const maxValues = 100
	var values [maxValues]string
	data.Visit(func(key []byte, v *fastjson.Value) {
		if digits, ok := bytes.CutPrefix(key, []byte("param")); ok {
			if n, err := strconv.ParseUint(string(digits), 10, 8); err == nil && n < maxValues {
				values[n] = scalarText(v)
			}
		}
	})
	for _, value := range values {
		Data(e, "Data", value)
	}
}

// addByPath adds v to e under its dotted path, such as process.name. If v is an object, each member is added with its
// key appended to the path.
func addByPath(e *event.Event, path string, v *fastjson.Value, depth int) {
	const depthMax = 8
	field, isKnownField := event.Lookup(path)
	switch {
	case isKnownField && e.Find(field) != nil: // skip it: the field is already set from the event's own data
	case field == event.HostName && e.Find(event.WinlogComputerName) != nil:
		// Skip host.name, because it may name the machine that collected the event instead of the one that logged it.
	case v.Type() == fastjson.TypeObject && depth < depthMax:
		v.GetObject().Visit(func(key []byte, m *fastjson.Value) { addByPath(e, path+"."+string(key), m, depth+1) })
	case v.Type() == fastjson.TypeArray:
		var items []string
		for _, item := range v.GetArray() {
			items = append(items, scalarText(item))
		}
		e.Strs(e.Name(path), items)
	default:
		if text := scalarText(v); text != "" {
			addValue(e, e.Name(path), text)
		}
	}
}

// scalarText returns a string, number or boolean as text, and "" for any other value.
func scalarText(v *fastjson.Value) string {
	switch v.Type() {
	case fastjson.TypeString:
		return string(v.GetStringBytes())
	case fastjson.TypeNumber, fastjson.TypeTrue, fastjson.TypeFalse:
		return v.String()
	}
	return ""
}
