package event

import (
	"strconv"
	"time"

	"fengsui/capture/jsontext"
)

// AppendJSON appends the event as one flat JSON object without a newline. If a name occurs more than once, only the
// first is written.
func (e *Event) AppendJSON(dst []byte) []byte {
	dst = append(dst, `{"@timestamp":"`...)
	dst = appendTime(dst, time.Unix(0, e.Time))
	dst = append(dst, `","event.dataset":`...)
	dst = jsontext.Text(dst, e.Kind)
	if e.Sequence != 0 {
		dst = strconv.AppendUint(append(dst, `,"event.sequence":`...), e.Sequence, 10)
	}
	if e.Severity != SeverityNone {
		dst = strconv.AppendUint(append(dst, `,"event.severity":`...), uint64(e.Severity), 10)
	}
	if e.Ingest != 0 {
		dst = append(dst, `,"event.ingested":"`...)
		dst = appendTime(dst, time.Unix(0, e.Ingest))
		dst = append(dst, '"')
	}
	for i := 0; i < len(e.fields); {
		end := e.End(i) // the values of a list are consecutive fields, and end is the index after the last one
		if !e.isDuplicate(i) {
			dst = append(dst, ',')
			dst = append(jsontext.Text(dst, e.NameOf(&e.fields[i])), ':')
			dst = e.appendJSON(dst, e.fields[i:end])
		}
		i = end
	}
	return append(dst, '}')
}

// isDuplicate reports whether an earlier field has the same name as field i.
func (e *Event) isDuplicate(i int) bool {
	name := e.fields[i].name
	for j := range i {
		if e.fields[j].name == name {
			return true
		}
		// A name that is not in the dictionary gets a new number each time, so its text must be compared.
		if name&customName != 0 && e.NameOf(&e.fields[j]) == e.NameOf(&e.fields[i]) {
			return true
		}
	}
	return false
}

// appendJSON appends one value, or a list of them.
func (e *Event) appendJSON(dst []byte, list []Field) []byte {
	if !list[0].InList() {
		return e.AppendJSONValue(dst, &list[0])
	}
	dst = append(dst, '[')
	for i := range list {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = e.AppendJSONValue(dst, &list[i])
	}
	return append(dst, ']')
}

// AppendJSONValue appends a value as JSON. Numbers and booleans are literals, and all other types are strings.
func (e *Event) AppendJSONValue(dst []byte, f *Field) []byte {
	switch f.typ {
	case TypeText:
		return jsontext.Text(dst, e.Raw(f))
	case TypeInt, TypeUint, TypeFloat, TypeBool:
		return e.AppendValue(dst, f)
	}
	return append(e.AppendValue(append(dst, '"'), f), '"')
}

// MarshalJSON implements json.Marshaler.
func (e *Event) MarshalJSON() ([]byte, error) { return e.AppendJSON(nil), nil }

// timeLayout is RFC 3339 with fixed nine fractional digits, so that encoded times sort as text.
const timeLayout = "2006-01-02T15:04:05.000000000Z07:00"

// appendTime is equivalent to AppendFormat with timeLayout, but four times as fast for four-digit years. Formatting
// times would otherwise be half the cost of writing an event.
func appendTime(dst []byte, at time.Time) []byte {
	at = at.UTC()
	year, month, day := at.Date()
	if year < 0 || year > 9999 {
		return at.AppendFormat(dst, timeLayout)
	}
	hour, minute, second := at.Clock()
	dst = append(dst, byte('0'+year/1000), byte('0'+year/100%10), byte('0'+year/10%10), byte('0'+year%10), '-')
	dst = append(dst, byte('0'+int(month)/10), byte('0'+int(month)%10), '-', byte('0'+day/10), byte('0'+day%10), 'T')
	dst = append(dst, byte('0'+hour/10), byte('0'+hour%10), ':', byte('0'+minute/10), byte('0'+minute%10), ':')
	dst = append(dst, byte('0'+second/10), byte('0'+second%10), '.')
	n := at.Nanosecond()
	var digits [9]byte
	for i := len(digits) - 1; i >= 0; i-- {
		digits[i] = byte('0' + n%10)
		n /= 10
	}
	return append(append(dst, digits[:]...), 'Z')
}
