package victorialogs

import (
	"encoding/binary"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"fengsui/capture/event"
	"fengsui/capture/jsontext"
	"fengsui/node/storage/eventstore/logsql"
)

// protocolVersion is the version of the binary insert format of the engine (VictoriaLogs). Rows are sent in that
// format, because it costs a third as much as JSON. Sizes in parentheses are bytes:
//
//	row    = tenant(8) text(stream) time(8) count field…
//	stream = count (text(name) text(value))…     sorted by name, each also a field
//	field  = text(name) text(value)              text = length, bytes; numbers are varints
const protocolVersion = "v1"

// The engine drops rows that exceed these limits, and still responds with status 200.
const (
	nameBytesMax = 128
	rowBytesMax  = 1500 << 10
	fieldsMax    = 900
)

// listBytesMax limits the size of a list, so that the row has space for the fields after it.
const listBytesMax = 1 << 20

// Names of the columns that every row has.
const (
	columnMessage      = "_msg"
	columnDataset      = "event.dataset"
	columnSequence     = "event.sequence"
	columnSeverity     = "event.severity"
	columnIngested     = "event.ingested"
	reservedNamePrefix = "event._"
)

// rowEncoder encodes events as rows. It is reused for many batches.
type rowEncoder struct {
	node      string
	accountID uint32
	projectID uint32
	// needsMessage is set if the engine has no suitable default for a row without a message.
	needsMessage bool
	encryptor    ValueEncryptor  // nil = no encryption
	streams      *streamAssigner // chooses the stream for a row with custom field names
	words        logsql.Words
	bytes        []byte
	// lastRowWithField detects duplicate fields. It is indexed by event.Name, and holds the rowNumber of the last row
	// that had the field.
	lastRowWithField []uint32
	rowNumber        uint32
	customColumns    map[string]*customColumn
	customFields     []customField       // this row's fields whose names are not predefined as an event.Name
	customNameCount  int                 // also counts the fields for which the row had no space
	nameHashSum      uint64              // identifies the set of this row's names
	partByShape      map[rowShape]string // the streams of this request's rows with custom names
	spans            []fieldSpan         // the fields of this row
	known            *rankedNames
	// presentRanks is the bit set of this row's predefined fields, by rank. The rank is the position of a field's name
	// in sort order.
	presentRanks    []uint64
	spanIndexByRank []uint16 // index into spans, by rank
	scratch         []byte
	times           timeFormatter
	truncated       bool // part of this row was omitted
	// A row may be stored under a time between oldestAccepted and newestAccepted. They and now are Unix nanoseconds.
	oldestAccepted int64
	newestAccepted int64
	now            int64
}

// reset begins a request body. A row may be stored under a time up to one hour after now, and no earlier than one day
// after the start of the retention period. Older rows would expire at once, and newer rows would fall outside the times
// that users search. timeOf replaces an event's time if it is outside this range.
func (r *rowEncoder) reset(now time.Time, retention time.Duration) {
	r.bytes = r.bytes[:0]
	r.setClock(now, retention)
	clear(r.partByShape)
	if r.lastRowWithField == nil {
		r.customColumns = map[string]*customColumn{}
		r.partByShape = map[rowShape]string{}
		r.lastRowWithField = make([]uint32, event.Names())
		r.known = knownColumns()
		r.presentRanks = make([]uint64, r.known.rankLimit/64+1)
		r.spanIndexByRank = make([]uint16, r.known.rankLimit)
	}
}

// acceptTimesNear widens the range of accepted times to cover an independent estimate of the current time, so that logs
// keep their true dates while the system clock is wrong.
func (r *rowEncoder) acceptTimesNear(expected time.Time, retention time.Duration) {
	r.oldestAccepted = min(r.oldestAccepted, expected.Add(24*time.Hour-retention).UnixNano())
	r.newestAccepted = max(r.newestAccepted, expected.Add(time.Hour).UnixNano())
}

func (r *rowEncoder) setClock(now time.Time, retention time.Duration) {
	r.now = now.UnixNano()
	r.oldestAccepted = now.Add(24*time.Hour - retention).UnixNano()
	r.newestAccepted = now.Add(time.Hour).UnixNano()
}

// timeOf returns the time under which an event is stored, and reports whether that replaces the event's own time. It
// chooses the event's time if that is plausible, otherwise the arrival time, otherwise the current time.
func (r *rowEncoder) timeOf(e *event.Event) (at int64, replaced bool) {
	// An event from a replayed capture file has both an arrival time (Ingest) and a TimeClaimed field. Its own time is
	// the capture's original time, which detection used. It is stored under its arrival time.
	replayed := e.Ingest != 0 && e.Ingest != e.Time && e.Find(event.TimeClaimed) != nil
	// An event's time may be ahead by allowedLead. The lead is measured from the event's arrival instead of from now.
	// If the event is stored in two copies, both then get the same time, however late the second is written.
	allowedLead := r.newestAccepted - r.now
	inFuture := e.Ingest != 0 && e.Time > e.Ingest+allowedLead
	switch {
	case !replayed && !inFuture && r.acceptsTime(e.Time):
		return e.Time, false
	case r.acceptsTime(e.Ingest):
		return e.Ingest, true
	}
	return r.now, true
}

// acceptsTime reports whether a row may be stored under a time, given in Unix nanoseconds.
func (r *rowEncoder) acceptsTime(nanos int64) bool {
	return nanos > r.oldestAccepted && nanos <= r.newestAccepted
}

// add appends an event as a row.
func (r *rowEncoder) add(e *event.Event) {
	r.rowNumber++
	if len(r.customColumns) > maxCustomColumns {
		clear(r.customColumns)
	}
	r.customFields = r.customFields[:0]
	r.customNameCount = 0
	r.nameHashSum = 0
	r.spans = r.spans[:0]
	r.truncated = false
	rowStart := len(r.bytes)
	b := binary.BigEndian.AppendUint32(r.bytes, r.accountID)
	b = binary.BigEndian.AppendUint32(b, r.projectID)
	b = append(b, 0, 0) // placeholder for the length of the stream tags: a two-byte varint, so below 2^14
	streamStart := len(b)
	// The engine groups rows with equal tags into a stream. The tag named "part" divides the rows of one event kind
	// among several streams. Rows without custom field names have the constant partKnown as its value. That value is
	// written first, and is overwritten below if the row turns out to have custom names.
	b = streamTags(b, partKnown, e.Kind, r.node)
	tagsSize := len(b) - streamStart
	putTwoByteVarint(b[streamStart-2:], tagsSize)
	at, replaced := r.timeOf(e)
	b = binary.BigEndian.AppendUint64(b, uint64(at))
	countOffset := len(b)
	b = append(b, 0, 0) // placeholder for the number of fields: a two-byte varint, so below 2^14
	r.bytes = b

	r.addText(&r.known.part, partKnown)
	r.addText(&r.known.dataset, e.Kind)
	r.addText(&r.known.byName[event.Node], r.node)
	// Mark the field as written, so that addFields skips a field of the same name in the event.
	r.lastRowWithField[event.Node] = r.rowNumber
	r.addUint(&r.known.sequence, e.Sequence)
	r.addUint(&r.known.severity, uint64(e.Severity))
	if e.Ingest != 0 && e.Ingest != at {
		r.addTime(&r.known.ingested, e.Ingest)
	}
	// If the row is stored under another time, keep the event's own time in the TimeClaimed field.
	if replaced {
		r.addTime(&r.known.byName[event.TimeClaimed], e.Time)
		r.lastRowWithField[event.TimeClaimed] = r.rowNumber
	}
	if r.encryptor != nil {
		r.encryptor.Start(e)
	}
	r.addFields(e, rowStart)
	message := &r.known.byName[event.Message]
	if r.needsMessage && !slices.ContainsFunc(r.spans, func(s fieldSpan) bool { return !s.isCustom && s.rank == message.rank }) {
		r.addText(message, noMessage)
	}
	r.addWords()
	putTwoByteVarint(r.bytes[countOffset:], len(r.spans))
	if len(r.customFields) > 0 {
		// A stream takes only a limited number of distinct field names. Choose a value for the tag "part" whose stream
		// can still take this row's names. Then overwrite partKnown, which has the same length, in both the stream tags
		// and the first field. Both begin with "part", whose value is at partOffset.
		fields := r.bytes[countOffset+2:]
		partTag := r.choosePart(e, fields)
		tags := r.bytes[streamStart+1:] // skips the byte that holds the number of tags
		copy(tags[partOffset:], partTag)
		copy(fields[partOffset:], partTag)
	}
	r.sortFields()
}

// putTwoByteVarint fills a two-byte placeholder with n as a varint. n must be below 2^14.
func putTwoByteVarint(placeholder []byte, n int) {
	placeholder[0] = byte(n) | 0x80
	placeholder[1] = byte(n >> 7)
}

// addWords adds logsql.WordsField, which holds hashes of the current row's mixed-case words, if there are any.
// Case-insensitive searches need that field.
func (r *rowEncoder) addWords() {
	r.words.Reset()
	for _, s := range r.spans {
		if !s.noWords {
			value, _ := cutText(r.bytes[s.valueStart:])
			r.words.Add(value)
		}
	}
	if !r.words.Empty() {
		r.beginField(&r.known.words)
		at := r.beginValue()
		r.bytes = r.words.Append(r.bytes)
		r.endValue(at)
	}
}

// collectMixedCaseWords reads the encoded fields of a row into words, and reports whether the row needs
// logsql.WordsField. Personal data in the fields is already encrypted.
func collectMixedCaseWords(words *logsql.Words, fields []byte) bool {
	words.Reset()
	for len(fields) > 0 {
		var value []byte
		_, fields = cutText(fields)
		value, fields = cutText(fields)
		words.Add(value)
	}
	return !words.Empty()
}

// addFields appends the event's fields, up to the size limit of the row that starts at offset rowStart. If a name
// repeats, the first field wins. Each field is measured after it is written, because encryption and escaping can make
// it many times longer.
func (r *rowEncoder) addFields(e *event.Event, rowStart int) {
	fields := e.Fields()
	for i := 0; i < len(fields); {
		f := &fields[i]
		end := e.End(i) // the index after this field, or after the last item if it begins a list
		if len(r.spans) >= fieldsMax || r.customNameCount >= fieldsMax {
			r.truncated = true
			break
		}
		bytesBefore, spansBefore := len(r.bytes), len(r.spans)
		customBefore, hashSumBefore := len(r.customFields), r.nameHashSum
		// The event's own truncation flag is merged with the row's, and is written once at the end.
		if f.Name() == event.EventTruncated {
			r.truncated = r.truncated || string(e.AppendValue(nil, f)) == "true"
		} else if r.beginFieldOnce(e, f) {
			if f.InList() {
				at := r.beginValue()
				r.bytes = r.appendList(r.bytes, e, fields[i:end])
				r.endValue(at)
			} else {
				r.addScalar(e, f)
			}
		}
		if len(r.bytes)-rowStart > rowBytesMax {
			r.bytes = r.bytes[:bytesBefore]
			r.spans = r.spans[:spansBefore]
			r.customFields = r.customFields[:customBefore]
			r.nameHashSum = hashSumBefore
			r.truncated = true
		}
		i = end
	}
	if r.truncated {
		r.addText(&r.known.byName[event.EventTruncated], "true")
	}
}

// beginFieldOnce writes the name of a field and returns true, unless the row already has that field.
func (r *rowEncoder) beginFieldOnce(e *event.Event, f *event.Field) bool {
	if n := f.Name(); n.Known() {
		if r.lastRowWithField[n] == r.rowNumber {
			return false
		}
		r.lastRowWithField[n] = r.rowNumber
		r.beginField(&r.known.byName[n])
		return true
	}
	return r.beginCustomFieldOnce(e.NameOf(f))
}

// beginField writes a field's name.
func (r *rowEncoder) beginField(name *rankedName) {
	// The span is filled in place, because copying one that was just written stalls the processor.
	r.spans = append(r.spans, fieldSpan{})
	span := &r.spans[len(r.spans)-1]
	span.rank = name.rank
	span.start = len(r.bytes)
	span.valueStart = len(r.bytes) + len(name.encoded)
	r.nameHashSum += name.hash
	r.bytes = append(r.bytes, name.encoded...)
}

// markWordless lets addWords skip the current field.
func (r *rowEncoder) markWordless() { r.spans[len(r.spans)-1].noWords = true }

func (r *rowEncoder) addTime(name *rankedName, nanos int64) {
	r.beginField(name)
	r.markWordless()
	at := r.beginValue()
	r.bytes = r.times.append(r.bytes, nanos)
	r.endValue(at)
}

func (r *rowEncoder) addText(name *rankedName, v string) {
	r.beginField(name)
	r.bytes = appendText(r.bytes, v)
}

// addUint writes a numeric field, unless its value is zero.
func (r *rowEncoder) addUint(name *rankedName, v uint64) {
	if v == 0 {
		return
	}
	r.beginField(name)
	r.markWordless()
	at := r.beginValue()
	r.bytes = strconv.AppendUint(r.bytes, v, 10)
	r.endValue(at)
}

// addScalar writes a value that is not a list.
func (r *rowEncoder) addScalar(e *event.Event, f *event.Field) {
	switch {
	case f.Type() == event.TypeText:
		r.addTextValue(f.Name(), e.Raw(f))
	case r.encryptor != nil && !f.Name().Known():
		// A number in a custom field may be a phone number, so it passes through the encryptor too.
		r.scratch = e.AppendValue(r.scratch[:0], f)
		r.addTextValue(f.Name(), r.scratch)
	default:
		r.markWordless()
		at := r.beginValue()
		r.bytes = e.AppendValue(r.bytes, f)
		r.endValue(at)
	}
}

// addTextValue writes a text, with its sensitive parts encrypted.
func (r *rowEncoder) addTextValue(name event.Name, text []byte) {
	isPlainASCII := logsql.IsPlainASCII(text)
	if !isPlainASCII && !utf8.Valid(text) {
		text = escapeInvalidUTF8(nil, text)
	}
	if r.encryptor != nil && r.encryptor.MayChange(name, text) {
		at := r.beginValue()
		r.bytes = r.encryptor.Text(r.bytes, name, text)
		r.endValue(at)
		return
	}
	if isPlainASCII {
		r.markWordless()
	}
	r.bytes = append(binary.AppendUvarint(r.bytes, uint64(len(text))), text...)
}

// beginValue reserves one byte for the length of a value, which the caller then appends. It returns the byte's offset.
func (r *rowEncoder) beginValue() (at int) {
	r.bytes = append(r.bytes, 0)
	return len(r.bytes) - 1
}

// endValue writes the length of the value that began at the offset.
func (r *rowEncoder) endValue(at int) {
	size := len(r.bytes) - at - 1
	r.bytes[at] = byte(size)
	if size >= 0x80 {
		r.writeLongLength(at, size)
	}
}

// writeLongLength moves a value to make space for a length that takes several bytes.
func (r *rowEncoder) writeLongLength(at, size int) {
	var prefix [binary.MaxVarintLen64]byte
	n := binary.PutUvarint(prefix[:], uint64(size))
	r.bytes = append(r.bytes, prefix[:n-1]...) // space for the remaining bytes of the length
	copy(r.bytes[at+n:], r.bytes[at+1:at+1+size])
	copy(r.bytes[at:], prefix[:n])
}

// appendText appends s with a varint length prefix.
func appendText(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// escapeInvalidUTF8 appends raw to b, and writes invalid UTF-8 bytes as \xNN.
func escapeInvalidUTF8(b, raw []byte) []byte {
	const hex = "0123456789abcdef"
	for len(raw) > 0 {
		c, size := utf8.DecodeRune(raw)
		if c == utf8.RuneError && size == 1 {
			b = append(b, '\\', 'x', hex[raw[0]>>4], hex[raw[0]&15])
		} else {
			b = append(b, raw[:size]...)
		}
		raw = raw[size:]
	}
	return b
}

// appendList appends the items of a list as a JSON array, the format that the engine's json_array_contains_any expects.
func (r *rowEncoder) appendList(b []byte, e *event.Event, items []event.Field) []byte {
	listStart := len(b)
	b = append(b, '[')
	for i := range items {
		lenBeforeItem := len(b)
		if i > 0 {
			b = append(b, ',')
		}
		if raw := e.Raw(&items[i]); raw != nil && r.encryptor != nil {
			r.scratch = r.encryptor.Text(r.scratch[:0], items[i].Name(), raw)
			b = jsontext.Text(b, r.scratch)
		} else {
			b = e.AppendJSONValue(b, &items[i])
		}
		if len(b)-listStart > listBytesMax {
			b = b[:lenBeforeItem]
			r.truncated = true
			break
		}
	}
	return append(b, ']')
}
