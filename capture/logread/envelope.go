package logread

import (
	"bytes"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
)

// kindAgent is the kind of a sender that is an agent on a host. Reader.sender describes the sender of the
// current line. An agent's host is authenticated by token or key. An agent's timestamps say when it read a line, not
// when the line was written.
const kindAgent = "agent"

// prependEnvelopeHeader gives a bare message a syslog-style header, "host program[pid]: ", and returns the line to
// parse. The values come from the envelope, the metadata that a wrapper or transport supplied with the line.
func (r *Reader) prependEnvelopeHeader(line []byte) []byte {
	header, program := &r.header, r.envelope.FindRaw(event.LogSyslogAppname)
	if program == nil {
		program = r.envelope.FindRaw(event.ProcessName)
	}
	// Keep the line if the envelope names no program, or if the line has its own header. A line has its own header if
	// it has a syslog priority (Priority is -1 otherwise). It also has one if it has a program tag that either comes
	// with a host or names the same program as the envelope.
	if program == nil || header.Priority >= 0 {
		return line
	}
	if header.Program != nil && (header.Host != nil || bytes.Equal(header.Program, program)) {
		return line
	}
	b := r.withHeader[:0] // a reused buffer for the result
	for _, hostField := range []event.Name{event.HostName, event.HostHostname, event.HostIP} {
		if f := r.envelope.Find(hostField); f != nil {
			b = r.envelope.AppendValue(b, f)
			break
		}
	}
	hostEnd := len(b)
	b = append(append(b, ' '), program...)
	programNameEnd, pidEnd := len(b), len(b)
	if f := r.envelope.Find(event.ProcessPid); f != nil {
		b = r.envelope.AppendValue(append(b, '['), f)
		pidEnd = len(b)
		b = append(b, ']')
	}
	b = append(b, ": "...)
	messageStart := len(b)
	b = append(b, bytes.TrimPrefix(line, []byte(" "))...)
	// Body is the line without its host, and Message is the body without the program tag.
	*header = logs.Header{
		Priority: -1,
		Line:     b,
		Body:     b[hostEnd+1:],
		Program:  b[hostEnd+1 : programNameEnd],
		Message:  b[messageStart:],
	}
	if hostEnd > 0 {
		header.Host = b[:hostEnd]
	}
	if pidEnd > programNameEnd {
		header.PID = b[programNameEnd+1 : pidEnd]
	}
	r.withHeader = b
	return b
}

// addEnvelope merges the envelope into e, the event that was parsed from the line. The envelope's fields override those
// of e, with two exceptions: a host that the line's header names, and a time whose zone is known.
func (r *Reader) addEnvelope(e *event.Event) {
	envelope, header := &r.envelope, &r.header
	if len(envelope.Fields()) == 0 && envelope.Time == 0 {
		return
	}
	isAgent := r.sender.Kind == kindAgent
	// If the envelope has no host.name, use its host.hostname.
	if name := envelope.FindRaw(event.HostHostname); envelope.Find(event.HostName) == nil {
		envelope.Bytes(event.HostName, name)
	}
	// Winlogbeat's members become the envelope of its XML if the whole document is too long for a field.
	repeatsEvent := envelope.Find(event.WinlogEventID) != nil && e.Find(event.WinlogEventID) != nil
	if repeatsEvent && envelope.Find(event.EventTruncated) == nil {
		removeWindowsValues(envelope, e)
	}
	lineNamesHost := r.isWindowsEvent || repeatsEvent || header.Priority >= 0 || header.Program != nil
	// Drop the envelope's host name if the line names its own host, or if it only repeats the name of the observer (the
	// device that reported the event). An agent's host name always stays, because it is authenticated.
	if !isAgent {
		hasOwnHost := lineNamesHost && e.Find(event.HostName) != nil
		if hasOwnHost || bytes.Equal(e.FindRaw(event.ObserverHostname), envelope.FindRaw(event.HostName)) {
			envelope.Remove(event.HostName)
		}
	}
	overlay(e, envelope, 0 /* start */, 0 /* except */)
	normalize.DeriveNames(e)
	// An agent's time is only the time of reading, unless it came from syslog or from a wrapper (an outer format around
	// the line).
	isReadTime := isAgent && envelope.Find(event.LogSyslogPriority) == nil && !r.hasWrapperTime
	switch {
	case envelope.Time == 0 || envelope.Time == e.Time:
		return // the envelope has no different time
	// The line's own time wins in three cases: the line states its zone (assumedZone is nil), the sender has a
	// configured zone, or the envelope only says when the line was read. The envelope's time then becomes
	// event.created.
	case e.Time != 0 && (r.assumedZone == nil || r.sender.Zone != nil || isReadTime):
		if e.Find(event.EventCreated) == nil {
			e.At(event.EventCreated, time.Unix(0, envelope.Time))
		}
	default:
		e.Time = envelope.Time
		r.assumedZone = r.envelopeZone // the zone assumed for the envelope's time; nil if that time states its own
	}
}

// removeWindowsValues removes from an envelope the parts of a Windows event that e has in their original form.
func removeWindowsValues(envelope, e *event.Event) {
	for i := 0; i < len(envelope.Fields()); {
		f := &envelope.Fields()[i]
		name := envelope.NameOf(f)
		isRepeated := strings.HasPrefix(name, "winlog.") && findField(e, name) != nil
		if isRepeated || strings.HasPrefix(name, "winlog.event_data.") {
			envelope.Remove(f.Name())
		} else {
			i++
		}
	}
}

// findField returns the first field with the given name. Unlike Event.Find, it also finds names that are not in the
// dictionary of predefined fields.
func findField(e *event.Event, name string) *event.Field {
	fields := e.Fields()
	for i := range fields {
		if e.NameOf(&fields[i]) == name {
			return &fields[i]
		}
	}
	return nil
}

func removeField(e *event.Event, name string) {
	for f := findField(e, name); f != nil; f = findField(e, name) {
		e.Remove(f.Name())
	}
}

// overlay copies the fields of src to dst, beginning at index start. If except is not 0, it skips the fields with that
// name. The copies replace dst's fields of the same name. If src has a name from the dictionary twice, the first value
// wins.
func overlay(dst, src *event.Event, start int, except event.Name) {
	fields := src.Fields()
	// A list takes several fields, and End returns the index after the whole value.
next:
	for i := start; i < len(fields); i = src.End(i) {
		name := fields[i].Name()
		switch {
		case name == except:
			continue
		case name.Known():
			// The name is in the dictionary. Skip the value if an earlier field of src had the same name.
			for j := start; j < i; j++ {
				if fields[j].Name() == name {
					continue next
				}
			}
			dst.Remove(name)
		default:
			// A name that is not in the dictionary has a different number in each event, so go by its text.
			removeField(dst, src.NameOf(&fields[i]))
			name = dst.Name(src.NameOf(&fields[i]))
		}
		copyField(dst, name, src, i)
	}
}

// copyField copies the value that begins at field i. Text is converted to the type that the field dictionary specifies.
func copyField(dst *event.Event, name event.Name, src *event.Event, i int) {
	f := &src.Fields()[i]
	dictionaryType, _ := name.Type()
	switch {
	case f.InList():
		copyList(dst, name, src, src.Fields()[i:src.End(i)])
	case f.Type() == event.TypeText && dictionaryType == event.TypeText:
		dst.Bytes(name, src.Raw(f))
	case f.Type() == event.TypeUint:
		dst.Uint(name, f.Number())
	case f.Type() == event.TypeInt && dictionaryType == event.TypeUint && int64(f.Number()) >= 0:
		// The dictionary declares the field as unsigned, and the value is not negative.
		dst.Uint(name, f.Number())
	case f.Type() == event.TypeInt:
		dst.Int(name, int64(f.Number()))
	case f.Type() == event.TypeFloat:
		n, _ := strconv.ParseFloat(string(src.AppendValue(nil, f)), 64) // cannot fail: it was just formatted
		dst.Float(name, n)
	case f.Type() == event.TypeBool:
		dst.Bool(name, f.Number() != 0)
	case f.Type() == event.TypeTime:
		dst.At(name, time.UnixMicro(int64(f.Number())))
	case f.Type() == event.TypeIP:
		dst.Addr(name, src.Address(f))
	default:
		// Put parses the text as the type that the dictionary specifies.
		logs.Put(dst, name, src.AppendValue(nil, f))
	}
}

func copyList(dst *event.Event, name event.Name, src *event.Event, items []event.Field) {
	var numbers []int64
	var addresses []netip.Addr
	texts := make([]string, len(items))
	for i := range items {
		f := &items[i]
		texts[i] = string(src.AppendValue(nil, f))
		if f.Type() == event.TypeInt {
			numbers = append(numbers, int64(f.Number()))
		} else if f.Type() == event.TypeIP {
			addresses = append(addresses, src.Address(f))
		}
	}
	// The list keeps its type only if all items have that type.
	switch {
	case len(numbers) == len(items):
		dst.Ints(name, numbers)
	case len(addresses) == len(items):
		dst.Addrs(name, addresses)
	default:
		dst.Strs(name, texts)
	}
}
