package push

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/valyala/fastjson"
	"google.golang.org/protobuf/encoding/protowire"

	"fengsui/capture/event"
)

// labelSet is a list of at most attributesMax name and value pairs.
type labelSet struct {
	pairs     [][2]string
	bytes     int  // estimated memory used by pairs
	truncated bool // some pairs were dropped
}

func (l *labelSet) add(name, value string) {
	if len(l.pairs) == attributesMax {
		l.truncated = true
		return
	}
	l.pairs = append(l.pairs, [2]string{name, value})
	l.bytes += itemCost + len(name) + len(value)
}

// lokiLogEntry is one line of a Loki stream, with the stream's labels and the line's structured metadata.
type lokiLogEntry struct {
	labels   labelSet
	metadata labelSet
	time     int64
	line     []byte
}

// readLoki reads Loki streams of labelled lines, as JSON or as snappy-compressed protobuf.
func readLoki(req *request) error {
	if strings.HasPrefix(req.Header.Get("Content-Type"), "application/json") {
		body, err := req.body.readAll()
		if err != nil {
			return err
		}
		return req.readLokiJSON(body)
	}
	read := req.body.readSnappy
	// Loki's protobuf body is snappy-compressed. If the Content-Encoding header says so, openBody has already
	// decompressed it, and it must not be decompressed again.
	if strings.EqualFold(req.Header.Get("Content-Encoding"), "snappy") {
		read = req.body.readAllFrom
	}
	text, err := read(req.body.Reader)
	if err != nil {
		return err
	}
	return decodeLokiPush(text, req.stageLokiEntry, func(entry []byte) { req.countMalformed("Loki", entry) })
}

// stageLokiEntry converts one entry to an event, and adds it to the events of the request.
func (re *request) stageLokiEntry(in *lokiLogEntry) error {
	// A stream's labels are sent once but copied to every entry, so the total that a request may copy is limited.
	if err := re.chargeSharedLabels(in.labels.bytes); err != nil {
		return err
	}
	return re.stageEvent(func(e *event.Event) error {
		e.Time = in.time
		e.Bytes(event.EventOriginal, in.line)
		if in.labels.truncated || in.metadata.truncated {
			e.Bool(event.EventTruncated, true)
		}
		for _, list := range [][][2]string{in.labels.pairs, in.metadata.pairs} {
			for _, l := range list {
				e.Str(labelFieldName(e, l[0]), l[1])
			}
		}
		return nil
	})
}

// labelFieldName returns the event field for a label, mapping common labels to standard fields.
func labelFieldName(e *event.Event, label string) event.Name {
	switch label {
	case "host", "hostname", "instance":
		return event.HostName
	case "filename":
		return event.LogFilePath
	case "job", "app", "service_name":
		return event.ServiceName
	case "syslog_identifier", "program", "app_name":
		return event.LogSyslogAppname
	case "level", "detected_level":
		return event.LogLevel
	}
	return senderFieldName(e, label)
}

func (re *request) readLokiJSON(text []byte) error {
	// Before parsing, reserve memory for the text and for each JSON value in it.
	objects, others := countJSON(text)
	if err := re.reservation.reserveMemory(len(text) + (objects+others)*nodeCost); err != nil {
		return err
	}
	var p fastjson.Parser
	v, err := p.ParseBytes(text)
	if err != nil {
		return fmt.Errorf("%w: %w", errMalformed, err)
	}
	if !v.Exists("streams") {
		return fmt.Errorf(`%w: it has no "streams"`, errMalformed)
	}
	for _, stream := range v.GetArray("streams") {
		labels := labelsFromJSON(stream.Get("stream"))
		for _, value := range stream.GetArray("values") {
			// An entry is [timestamp, line] or [timestamp, line, metadata].
			parts := value.GetArray()
			if len(parts) < 2 || parts[1].Type() != fastjson.TypeString {
				re.countMalformed("Loki", value.MarshalTo(nil))
				continue
			}
			in := lokiLogEntry{labels: labels, line: parts[1].GetStringBytes()}
			in.time, _ = strconv.ParseInt(string(parts[0].GetStringBytes()), 10, 64) // 0 means the time of arrival
			if len(parts) > 2 {
				in.metadata = labelsFromJSON(parts[2])
			}
			if err := re.stageLokiEntry(&in); err != nil {
				return err
			}
		}
	}
	return nil
}

func labelsFromJSON(v *fastjson.Value) (out labelSet) {
	v.GetObject().Visit(func(key []byte, v *fastjson.Value) {
		out.add(string(key), string(v.GetStringBytes()))
	})
	return out
}

// forEachProtoField calls f for each field of a protobuf message. f receives the field number and two values, of which
// at most one is set: the bytes of a length-delimited field, and the number of a varint field.
func forEachProtoField(
	b []byte, f func(fieldNumber protowire.Number, bytesValue []byte, varintValue uint64) error,
) error {
	for len(b) > 0 {
		fieldNumber, wireType, size := protowire.ConsumeTag(b)
		if size < 0 {
			return fmt.Errorf("%w: protobuf: %w", errMalformed, protowire.ParseError(size))
		}
		b = b[size:]
		var bytesValue []byte
		var varintValue uint64
		switch wireType {
		case protowire.BytesType:
			bytesValue, size = protowire.ConsumeBytes(b)
		case protowire.VarintType:
			varintValue, size = protowire.ConsumeVarint(b)
		default:
			size = protowire.ConsumeFieldValue(fieldNumber, wireType, b)
		}
		if size < 0 {
			return fmt.Errorf("%w: protobuf: %w", errMalformed, protowire.ParseError(size))
		}
		b = b[size:]
		if err := f(fieldNumber, bytesValue, varintValue); err != nil {
			return err
		}
	}
	return nil
}

// decodeLokiPush decodes Loki's PushRequest. It calls handle for each entry, or skip if the entry is malformed.
//
// The protobuf field numbers are: streams=1 {labels=1, entries=2 {timestamp=1 {seconds=1, nanos=2}, line=2,
// structuredMetadata=3 {name=1, value=2}}}.
func decodeLokiPush(b []byte, handle func(*lokiLogEntry) error, skip func(entry []byte)) error {
	return forEachProtoField(b, func(n protowire.Number, stream []byte, _ uint64) error {
		const streamsField = 1
		if n != streamsField {
			return nil
		}
		var labels labelSet
		return forEachProtoField(stream, func(streamField protowire.Number, value []byte, _ uint64) error {
			const labelsField, entriesField = 1, 2
			switch streamField {
			case labelsField:
				labels = parseLokiLabels(string(value))
			case entriesField:
				in := lokiLogEntry{labels: labels}
				if decodeLokiEntry(value, &in) == nil {
					return handle(&in)
				}
				skip(value)
			}
			return nil
		})
	})
}

// decodeLokiEntry decodes the protobuf message of one entry into in.
func decodeLokiEntry(b []byte, in *lokiLogEntry) error {
	const (
		timestampField, lineField, metadataField = 1, 2, 3 // of an entry
		secondsField, nanosField                 = 1, 2    // of a timestamp
		nameField, valueField                    = 1, 2    // of a metadata pair
	)
	return forEachProtoField(b, func(entryField protowire.Number, content []byte, _ uint64) error {
		switch entryField {
		case timestampField:
			return forEachProtoField(content, func(timeField protowire.Number, _ []byte, number uint64) error {
				switch timeField {
				case secondsField:
					in.time += int64(number) * 1e9
				case nanosField:
					in.time += int64(number)
				}
				return nil
			})
		case lineField:
			in.line = content
		case metadataField:
			var pair [2]string
			err := forEachProtoField(content, func(pairField protowire.Number, text []byte, _ uint64) error {
				switch pairField {
				case nameField:
					pair[0] = string(text)
				case valueField:
					pair[1] = string(text)
				}
				return nil
			})
			in.metadata.add(pair[0], pair[1])
			return err
		}
		return nil
	})
}

// parseLokiLabels parses a label set such as {app="x", host="y"}. It omits the labels that it cannot parse.
func parseLokiLabels(s string) (out labelSet) {
	s = strings.Trim(s, "{} ")
	for s != "" {
		name, rest, ok := strings.Cut(s, "=")
		if !ok {
			return out
		}
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil {
			return out
		}
		if value, err := strconv.Unquote(quoted); err == nil {
			out.add(strings.TrimSpace(name), value)
		}
		s = strings.TrimLeft(rest[len(quoted):], ", ")
	}
	return out
}
