package logread

import (
	"bytes"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
	"fengsui/capture/windows"
)

// wrappersMax is the maximum number of wrappers removed from one line. A wrapper is the record in which a shipper or
// container runtime encloses a line, and they can be nested, such as Fluent Bit's around Docker's.
const wrappersMax = 4

// dockerPartBytes is the minimum size of a part of a line that Docker has split. Docker cuts at 16 KiB, and the 4 bytes
// allow for a UTF-8 character that did not fit.
const dockerPartBytes = 16<<10 - 4

// wrappers is the scratch state for unwrapping a line.
type wrappers struct {
	envelope     event.Event    // the envelope: metadata from all wrappers removed so far
	envelopeZone *time.Location // zone assumed for the envelope's time; nil if it had its own
	// wrapped means that the line came with metadata: in a wrapper, or as an event with fields (see Reader.Fields).
	wrapped        bool
	hasWrapperTime bool // a wrapper supplied a time
	// isSubmittedDocument means that the input received the outermost JSON document as an event, not as a line of text.
	isSubmittedDocument bool
	isWindowsEvent      bool // the line is a Windows event in JSON

	parser     fastjson.Parser
	object     event.Reader
	members    event.Event // the members of the JSON document that is being examined
	rawLine    []byte
	innerLines [wrappersMax][]byte
}

// postedDocument returns the JSON document from which a log input built e, or nil if there is none. Such an event has
// two fields named event.original: the first holds the log line, and the second the whole document. The document is
// kept so that it can be parsed as if it came from a file.
//
// The fields after the document hold metadata that the transport added. envelopeStart is the index of the first of
// them.
func postedDocument(e *event.Event) (doc []byte, envelopeStart int) {
	fields, seenOriginal := e.Fields(), false
	for i := range fields {
		if f := &fields[i]; f.Name() == event.EventOriginal && !f.InList() {
			if text := e.Raw(f); seenOriginal && isJSON(text) {
				doc, envelopeStart = text, i+1
			}
			seenOriginal = true
		}
	}
	return doc, envelopeStart
}

func isJSON(line []byte) bool { return len(line) > 1 && line[0] == '{' }

// unwrap removes a line's wrappers and parses the innermost line into e. It returns Held if the line is only a part of
// a longer one, whose remaining parts have not arrived.
func (r *Reader) unwrap(line []byte, e *event.Event) Result {
	for depth := range wrappersMax {
		inner, more, unwrapped := r.unwrapCRI(line)
		if !unwrapped {
			// A line that is neither CRI nor valid JSON has no further wrapper, and is parsed as text below.
			if !isJSON(line) {
				break
			}
			v, err := r.parser.ParseBytes(line)
			if err != nil {
				break
			}
			// Mark an event that Fengsui itself has forwarded, and that has come back as a log.
			r.markForwardedDocument(v)
			if r.parseBareEVE(line, e) { // a record of Suricata's EVE log, without a syslog header
				return Read
			}
			inner, more, unwrapped = r.unwrapDocument(line, v, e)
			if !unwrapped { // the JSON document is the log record itself
				return r.parseRecord(line, e)
			}
		}
		r.wrapped = true
		r.isSubmittedDocument = false
		r.innerLines[depth] = append(r.innerLines[depth][:0], inner...)
		var complete bool
		// join reassembles a line that the container runtime has split. more means that another part follows.
		line, complete = r.join(r.innerLines[depth], more)
		if !complete {
			return Held
		}
		line = r.decode(line) // converts to UTF-8
	}
	if r.wrapped {
		line = bytes.TrimRight(line, "\r\n")
	}
	return r.parseText(line, e)
}

// unwrapCRI unwraps a line of containerd or CRI-O: "2026-11-12T02:00:01.5Z stdout F text". P instead of F means that
// the text continues on the next line.
func (r *Reader) unwrapCRI(line []byte) (text []byte, more, ok bool) {
	const maxTimeLen = len(time.RFC3339Nano) + 1
	const prefixAfterTime = len(" stdout F")
	const minLineLen = len("2026-11-12T02:00:01Z") + prefixAfterTime
	// Reject most other lines quickly, by the punctuation of the date.
	if len(line) < minLineLen || line[10] != 'T' || line[4] != '-' {
		return nil, false, false
	}
	timeLen := bytes.IndexByte(line[:min(len(line), maxTimeLen)], ' ')
	if timeLen < 0 || len(line) < timeLen+prefixAfterTime {
		return nil, false, false
	}
	// After the time come a six-letter stream name and a one-letter tag.
	streamName := line[timeLen+1 : timeLen+7]
	tag := line[timeLen+8]
	text = line[timeLen+prefixAfterTime:]
	validStream := string(streamName) == "stdout" || string(streamName) == "stderr"
	validTag := tag == 'F' || tag == 'P'
	spacesAroundTag := line[timeLen+7] == ' ' && (len(text) == 0 || text[0] == ' ')
	if !validStream || !validTag || !spacesAroundTag {
		return nil, false, false
	}
	at, _, size := logs.ReadTime(line[:timeLen], r.now, time.UTC)
	if size == 0 {
		return nil, false, false
	}
	r.envelope.Time = at.UnixNano()
	r.envelopeZone = nil
	r.hasWrapperTime = true
	removeField(&r.envelope, "stream")
	r.envelope.Bytes(r.envelope.Name("stream"), streamName)
	return text[min(1, len(text)):], tag == 'P', true
}

// unwrapDocument unwraps a JSON object if it is a wrapper: it adds the members to the envelope and returns the inner
// line. more reports whether that line continues in the next wrapper. Any other object is a record, which is a log
// entry in its own right. For a record, ok is false and the members are left in r.members. e is scratch space.
func (r *Reader) unwrapDocument(doc []byte, v *fastjson.Value, e *event.Event) (line []byte, more, ok bool) {
	members := &r.members
	members.Reset("", time.Time{})
	r.isWindowsEvent = windows.IsObject(v)
	if r.isWindowsEvent {
		// A Windows event is a record, not a wrapper. If Winlogbeat sent it, keep all its members. Otherwise keep only
		// its time.
		if v.Exists("winlog") {
			r.loadMembers(doc)
		} else if at, err := time.Parse(time.RFC3339Nano, string(v.GetStringBytes("@timestamp"))); err == nil {
			members.Time = at.UnixNano()
		}
		return nil, false, false
	}
	// An entry of the systemd journal wraps its MESSAGE.
	if v.Exists("MESSAGE") && hasAny(v, journalMarkers) {
		logs.JournalEntry(members, v)
		line = members.FindRaw(event.EventOriginal)
		if line != nil {
			r.mergeIntoEnvelope(v)
			return line, false, true
		}
		members.Reset("", time.Time{})
	}
	r.loadMembers(doc)
	// LineOf finds the member that holds the log line, such as "message" or "log".
	name, line := logs.LineOf(members)
	if line == nil {
		return nil, false, false
	}
	// Prefer the line from the parsed JSON, because a field holds only 64 KiB of it.
	if whole := v.GetStringBytes(name); len(whole) > len(line) {
		line = whole
	}
	if !r.isWrapper(doc, v, line, e) {
		return nil, false, false
	}
	removeField(members, name)
	if bytes.Equal(members.FindRaw(event.Message), line) { // Logstash sends it twice
		members.Remove(event.Message)
	}
	normalizeEnvelope(members)
	r.mergeIntoEnvelope(v)
	// Docker marks a partial line by a full-sized part without a newline, and Fluent Bit and Fluentd by the tag P.
	isDocker := name == "log" && v.Exists("stream")
	isDockerPart := isDocker && len(line) >= dockerPartBytes && line[len(line)-1] != '\n'
	more = isDockerPart || string(v.GetStringBytes("logtag")) == "P" || string(v.GetStringBytes("_p")) == "P"
	return line, more, true
}

// loadMembers loads a document's members into r.members, dropping the reserved "fengsui." fields.
func (r *Reader) loadMembers(doc []byte) {
	members := &r.members
	if r.object.Object(members, doc) != nil {
		return // not expected: doc has already been parsed
	}
	members.RemoveReservedFields()
	// Object stores the members event.dataset and event.severity outside the fields, so add them back as fields.
	// Kind holds event.dataset, which becomes the provider.
	members.Str(event.EventProvider, members.Kind)
	if members.Severity != event.SeverityNone {
		members.Str(event.EventSeverityName, strconv.Itoa(int(members.Severity)))
	}
}

// mergeIntoEnvelope adds r.members to the envelope. An inner wrapper is closer to the event, so its fields override
// those of outer ones.
func (r *Reader) mergeIntoEnvelope(v *fastjson.Value) {
	members := &r.members
	var zone *time.Location
	if members.Time == 0 {
		members.Time, zone = r.documentTime(v)
	}
	if members.Time != 0 {
		r.envelope.Time = members.Time
		r.envelopeZone = zone
		r.hasWrapperTime = true
	}
	if r.sender.Kind == kindAgent { // an agent may not claim another host's name
		members.Remove(event.HostName)
	}
	// Copy all fields, from index 0, except event.original.
	overlay(&r.envelope, members, 0, event.EventOriginal)
}

// documentTime returns a document's time, and the zone assumed for it, if any.
func (r *Reader) documentTime(v *fastjson.Value) (int64, *time.Location) {
	for _, name := range timeNames {
		member := v.Get(name)
		if member == nil {
			continue
		}
		text := member.GetStringBytes()
		if member.Type() == fastjson.TypeNumber {
			text = member.MarshalTo(nil)
		}
		switch at, zoned, n := logs.ReadTime(text, r.now, r.zone()); {
		case n > 0 && zoned:
			return at.UnixNano(), nil
		case n > 0:
			return at.UnixNano(), r.zone()
		}
	}
	return 0, nil
}

// isWrapper reports whether v is a shipper's wrapper rather than a record of an application or device, which may also
// have a "message" member.
func (r *Reader) isWrapper(doc []byte, v *fastjson.Value, line []byte, e *event.Event) bool {
	// It is a wrapper if it has a shipper's typical members, or if the inner line is itself JSON or a W3C directive.
	if hasAny(v, shipperMarkers) || v.Exists("agent", "type") || v.Exists("log", "file") || isJSON(line) ||
		line[0] == '#' {
		return true
	}
	h := &r.header
	h.Read(line, r.now, r.zone())
	hasFullHeader := !h.Time.IsZero() && h.Host != nil && h.Program != nil
	if h.Priority >= 0 || hasFullHeader { // the inner line is syslog
		return true
	}
	// A mapping pack is a set of parsing rules for a log format. A pack is either specific to a product, or generic and
	// only guesses. If a product-specific pack for structured logs (JSON or Windows events) recognizes the whole
	// document, the document is a record.
	r.applyPacksToDocument(doc, r.sender.Pack, e)
	if r.packs.MatchedSpecificPack() && r.packs.Structured() {
		return false
	}
	if isOnlyEnvelope(v) { // v holds only the line, and where and when it was written
		return true
	}
	// Now try the packs on the inner line. Its header must be read again, because applyPacksToDocument replaced it.
	r.resetEvent(e, nil)
	h.Read(line, r.now, r.zone())
	// If only the document names the program, prefix the line with that name, as syslog would.
	if h.Program == nil && hasAny(v, programNames) {
		line = append(append(programOf(v), ": "...), line...)
		h.Read(line, r.now, r.zone())
	}
	r.applyPacks(line, r.sender.Pack, e)
	// If a product-specific pack recognizes the inner line, the document is a wrapper.
	if r.packs.MatchedSpecificPack() {
		return true
	}
	// If nothing else decides, a document that was submitted as an event is a wrapper, unless it looks like a record.
	return r.isSubmittedDocument && !r.hasRecordFields(v, e)
}

// hasRecordFields reports whether the members other than the message contain a user, an address, a request or a level.
func (r *Reader) hasRecordFields(v *fastjson.Value, e *event.Event) bool {
	var a fastjson.Arena
	rest := a.NewObject()
	name, _ := logs.LineOf(&r.members)
	v.GetObject().Visit(func(key []byte, member *fastjson.Value) {
		if string(key) != name {
			rest.Set(string(key), member)
		}
	})
	r.applyPacksToDocument(rest.MarshalTo(nil), "", e)
	return e.Severity != event.SeverityNone || e.Find(event.UserName) != nil || e.Find(event.SourceIP) != nil ||
		e.Find(event.URLOriginal) != nil
}

// applyPacksToDocument runs the mapping packs on a document, which has no syslog header and so no priority (-1).
func (r *Reader) applyPacksToDocument(doc []byte, preferredPack string, e *event.Event) Result {
	r.resetEvent(e, doc)
	r.header = logs.Header{Priority: -1, Line: doc, Body: doc, Message: doc}
	return r.applyPacks(doc, preferredPack, e)
}

// parseRecord parses a document that is not a wrapper. Its members are in r.members.
func (r *Reader) parseRecord(doc []byte, e *event.Event) Result {
	preferredPack, members := r.sender.Pack, &r.members
	if r.isWindowsEvent && preferredPack == "" {
		preferredPack = "windows"
	}
	result := r.applyPacksToDocument(doc, preferredPack, e)
	// An event holds these values outside its fields, so remove any fields of these names.
	for _, name := range []string{"@timestamp", "event.dataset", "event.sequence", "event.severity", "event.ingested"} {
		removeField(e, name)
	}
	if e.Time == 0 && members.Time == 0 {
		if v, err := r.parser.ParseBytes(doc); err == nil {
			e.Time, r.assumedZone = r.documentTime(v)
		}
	}
	// The document's own @timestamp wins, unless a product-specific mapping pack found a time with an explicit zone.
	packTimeIsReliable := e.Time != 0 && r.assumedZone == nil && r.packs.MatchedSpecificPack()
	if members.Time != 0 && !packTimeIsReliable {
		e.Time = members.Time
		r.assumedZone = nil
	}
	if r.isWindowsEvent { // copy the fields that Winlogbeat adds to the event
		fields := members.Fields()
		// A list takes one field for each element. End returns the index after the whole value.
		for i := 0; i < len(fields); i = members.End(i) {
			if name := members.NameOf(&fields[i]); findField(e, name) == nil &&
				!strings.HasPrefix(name, "winlog.event_data.") {
				copyField(e, e.Name(name), members, i)
			}
		}
	} else if !r.packs.MatchedSpecificPack() {
		// No pack knows the product, so keep all of the document's members as fields, except event.original.
		overlay(e, members, 0, event.EventOriginal)
		normalize.DeriveNames(e)
	}
	r.addEnvelope(e)
	return result
}
