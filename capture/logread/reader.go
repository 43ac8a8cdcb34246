package logread

import (
	"bytes"
	"cmp"
	"strconv"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/suricata"
	"fengsui/capture/normalize"
	"fengsui/internal/chinatime"
)

// Result is the outcome of parsing a line.
type Result uint8

// These are the results. Only the first two give an event. A pack is a mapping pack, the rules that map one product's
// log format to event fields.
const (
	Unparsed Result = iota // no pack matches the line
	Read                   // the line was parsed
	Dropped                // a pack drops it, or it is a directive of a W3C log
	Held                   // it is one part of a split line, and is held until the rest arrives
)

// IsEvent reports whether there is an event to store.
func (r Result) IsEvent() bool { return r <= Read }

// Reader parses log lines. A line may arrive inside wrappers, such as the JSON of a log shipper or a container runtime.
// The metadata from all of a line's wrappers is called its envelope.
//
// A Reader holds scratch buffers and belongs to one goroutine.
type Reader struct {
	// Explain makes the reader keep a Trace of each line.
	Explain bool

	packs  *normalize.Reader
	memory *Memory
	charset
	wrappers
	eveReader

	sender      *logs.Sender
	now         time.Time
	header      logs.Header
	assumedZone *time.Location
	trace       Trace

	withHeader, withoutRepeat []byte   // buffers for the results of prependEnvelopeHeader and expandRepeated
	previous                  []byte   // the line that "last message repeated" refers to
	values                    [][]byte // column values of a W3C line
}

// Trace describes how the last line was parsed. It is valid until the next line.
type Trace struct {
	Line   []byte // without its wrappers
	Header logs.Header
	Packs  normalize.Explanation
}

// New returns a reader. m holds the state that is learned from each sender's earlier lines, such as its encoding and
// its W3C columns.
func New(packs *normalize.Packs, m *Memory) *Reader {
	return &Reader{packs: normalize.NewReader(packs), memory: m, eveReader: eveReader{readEVE: suricata.NewReader()}}
}

// Trace returns how the last line was read, if Explain is set.
func (r *Reader) Trace() *Trace { return &r.trace }

// AssumedZone returns the time zone assumed for the last event's timestamp, or nil if the timestamp had its own.
func (r *Reader) AssumedZone() *time.Location { return r.assumedZone }

func (r *Reader) begin(from *logs.Sender, now time.Time) {
	r.sender = from
	r.now = now
	r.assumedZone = nil
	r.converted = false
	r.wrapped = false
	r.isWindowsEvent = false
	r.isSubmittedDocument = false
	r.hasWrapperTime = false
	r.envelopeZone = nil
	r.envelope.Reset("", time.Time{})
	if r.Explain {
		r.trace = Trace{}
	}
}

// Line parses a raw line into e. now is the time at which the line arrived.
func (r *Reader) Line(from *logs.Sender, raw []byte, now time.Time, e *event.Event) Result {
	r.begin(from, now)
	// decode converts the line to UTF-8. unwrap removes its wrappers and passes the rest to parseText.
	return r.unwrap(r.decode(raw), e)
}

// Fields parses an event that its input delivered as fields rather than as a raw line. The field event.original is the
// line, and the other fields are its envelope.
//
// If the event's kind differs from its sender's, or its class is not log, its input has already parsed it. Fields then
// only converts its text to UTF-8, and fills the fields that are parts of a path.
func (r *Reader) Fields(from *logs.Sender, now time.Time, e *event.Event) Result {
	r.begin(from, now)
	f := e.Find(event.EventOriginal)
	if f == nil || e.Kind != from.Kind || e.Class != event.ClassLog {
		if f != nil {
			r.convertOriginal(e)
		}
		normalize.DeriveNames(e)
		return Read
	}
	r.wrapped = true
	r.envelope.Time = e.Time
	line, envelopeStart := e.Raw(f), 0
	// If the input built e from a JSON document, parse that whole document instead. The envelope is then only the
	// fields that the transport added, from envelopeIndex on.
	if doc, envelopeIndex := postedDocument(e); doc != nil {
		line = doc
		envelopeStart = envelopeIndex
		r.isSubmittedDocument = true
	}
	// Copy the fields from envelopeStart on into the envelope, except for event.original.
	overlay(&r.envelope, e, envelopeStart, event.EventOriginal)
	if from.Kind == kindHTTP && len(r.envelope.Fields()) > 0 {
		// Copy the program, process ID and host from the shipper's field names to the standard fields.
		normalizeOrigin(&r.envelope)
	}
	r.rawLine = append(r.rawLine[:0], line...) // copy the line, because parsing resets e
	// An agent may have converted the line to UTF-8 from an encoding other than the configured one. If so, restore the
	// original bytes and decode them again.
	return r.unwrap(r.decode(r.undoAgentDecoding(r.rawLine)), e)
}

// Forward fills e for a line that another node will parse. It sets the text, and the time from the header, which older
// nodes rely on.
func (r *Reader) Forward(from *logs.Sender, raw []byte, now time.Time, e *event.Event) {
	e.Reset(from.Kind, time.Time{})
	e.Class = event.ClassLog
	e.Bytes(event.EventOriginal, raw)
	r.begin(from, now)
	r.header.Read(r.convertOriginal(e), now, r.zone())
	if !r.header.Time.IsZero() {
		e.Time = r.header.Time.UnixNano()
	}
}

// Convert converts the line of an event that arrived as fields to UTF-8, without parsing it.
func (r *Reader) Convert(from *logs.Sender, e *event.Event) {
	r.begin(from, time.Time{})
	if e.Find(event.EventOriginal) != nil {
		r.convertOriginal(e)
	}
}

// convertOriginal converts e's event.original to UTF-8 and returns it.
func (r *Reader) convertOriginal(e *event.Event) []byte {
	raw := e.Raw(e.Find(event.EventOriginal))
	text := r.decode(raw)
	// The text differs from raw if decode has changed its encoding, or has removed a byte order mark.
	if r.converted || len(text) != len(raw) {
		e.Remove(event.EventOriginal)
		e.Bytes(event.EventOriginal, text)
		// decode has put the fields that are needed to recover the original bytes into the envelope. Copy them to e.
		// The zeros mean: start at the first field, and skip none.
		overlay(e, &r.envelope, 0, 0)
	}
	return text
}

func (r *Reader) zone() *time.Location { return cmp.Or(r.sender.Zone, chinatime.Zone()) }

// parseText parses a line whose wrappers have been removed.
func (r *Reader) parseText(line []byte, e *event.Event) Result {
	r.resetEvent(e, line)
	h := &r.header
	h.Read(line, r.now, r.zone())
	// Syslog daemons abbreviate repeated lines with two kinds of notice. BSD's "last message repeated" refers to the
	// previous line, and expandLastRepeated resolves it. rsyslog's "message repeated" includes the text, and
	// expandRepeated resolves it.
	//
	// expandLastRepeated replaces the header with that of the previous line, so save the notice's own time first.
	noticeTime, noticeHasZone := h.Time, h.Zoned
	line, bsdRepeatCount := r.expandLastRepeated(line)
	if r.wrapped {
		line = r.prependEnvelopeHeader(line)
	}
	line, count := r.expandRepeated(line)
	// Flag the line if it is an event that Fengsui itself has sent out, and that has come back through a relay.
	r.markForwardedText()
	// A W3C log declares its own columns, and Suricata's EVE has its own parser, so they need no mapping pack.
	result, isParsed := r.parseW3C(e)
	// An EVE record is the JSON object after the syslog tag, which is the program's name.
	if !isParsed && r.parseEVE(documentAfterTag(h), e) {
		result, isParsed = Read, true
	}
	if !isParsed {
		result = r.applyPacks(line, r.sender.Pack, e)
	} else if r.Explain {
		r.trace = Trace{Line: line}
	}
	if bsdRepeatCount > 0 { // the repetitions take the time of the notice
		count = bsdRepeatCount
		e.Time = 0
		r.assumedZone = nil
		if !noticeTime.IsZero() {
			e.Time = noticeTime.UnixNano()
			if !noticeHasZone {
				r.assumedZone = r.zone()
			}
		}
	}
	if count > 0 {
		e.Remove(event.EventCount)
		e.Uint(event.EventCount, count)
	}
	r.addEnvelope(e)
	if e.Kind == "sudo" || e.Kind == "sudo-continued" {
		r.joinSudoCommand(line, e)
	}
	if e.Kind == kindAudit && bsdRepeatCount == 0 {
		r.setInterpretedAuditTime(line, e)
		// auditd describes one system call in several lines. Collect their fields in the event of the last line.
		r.joinAuditRecord(line, e)
	}
	return result
}

func (r *Reader) resetEvent(e *event.Event, line []byte) {
	e.Reset(r.sender.Kind, time.Time{})
	e.Class = event.ClassLog
	e.Bytes(event.EventOriginal, line)
}

// applyPacks runs the mapping packs, which map a product's log format to event fields, on a line whose header has been
// parsed.
func (r *Reader) applyPacks(line []byte, preferredPack string, e *event.Event) Result {
	if r.Explain {
		r.trace = Trace{Line: line, Header: r.header}
		// Have the packs record in the trace how they parse the line.
		r.packs.Listen(&r.trace.Packs)
	}
	result := r.packs.Line(line, &r.header, normalize.Hints{Pack: preferredPack, Zone: r.sender.Zone, Received: r.now},
		e)
	r.assumedZone = r.packs.AssumedZone()
	// Fate is the trace's field for the outcome.
	r.trace.Packs.Fate = result
	switch result {
	case normalize.Read:
		return Read
	case normalize.Dropped:
		return Dropped
	}
	return Unparsed
}

// expandRepeated resolves rsyslog's "message repeated 5 times: [ text]". It returns the line with only the text, and
// the count, which is 0 for any other line.
func (r *Reader) expandRepeated(line []byte) ([]byte, uint64) {
	message := r.header.Message
	if len(message) > 0 && message[0] == ' ' {
		message = message[1:]
	}
	rest, ok := bytes.CutPrefix(message, []byte("message repeated "))
	if !ok {
		return line, 0
	}
	number, text, ok := bytes.Cut(rest, []byte(" times: ["))
	count, err := strconv.ParseUint(string(number), 10, 32)
	if !ok || err != nil || count == 0 || !bytes.HasSuffix(line, message) {
		return line, 0
	}
	text = bytes.TrimSuffix(bytes.TrimSpace(text), []byte("]"))
	headerLen := len(line) - len(message)
	r.withoutRepeat = append(append(r.withoutRepeat[:0], line[:headerLen]...), text...)
	h := &r.header
	// Point the header's slices at the new line. Each is a subslice of the old line, so the difference in capacity
	// gives its offset there.
	for _, part := range []*[]byte{&h.Host, &h.Program, &h.PID, &h.MsgID, &h.Data} {
		if offset := cap(line) - cap(*part); *part != nil && offset >= 0 && offset+len(*part) <= headerLen {
			*part = r.withoutRepeat[offset : offset+len(*part)]
		}
	}
	// Line (the text after the priority) and Body (the text after the date and host) are suffixes of the old line. Each
	// keeps its starting offset in the new line. If it began after the header, it begins at the end of the header.
	h.Line = r.withoutRepeat[min(headerLen, len(line)-len(h.Line)):]
	h.Body = r.withoutRepeat[min(headerLen, len(line)-len(h.Body)):]
	h.Message = r.withoutRepeat[headerLen:]
	return r.withoutRepeat, count
}
