package logsql

import (
	"strconv"
	"strings"
	"time"
	"unsafe"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"

	"fengsui/capture/event"
)

// Row is an event in the form in which the storage engine (VictoriaLogs) would store it, for evaluation by a Filter.
// One row can be matched against any number of filters.
type Row struct {
	Ledger LedgerValues // of an alert; Set does not change it

	fields    []logstorage.Field
	formatted []byte
	// formatted holds, back to back, the values that had to be converted to text. indexEndPairs has two consecutive
	// numbers for each of these values: its index in fields, and the offset in formatted at which it ends.
	indexEndPairs []int
}

// Set fills the row from an event that the given node (site/node) received. The row is valid until e or the row
// changes.
func (r *Row) Set(e *event.Event, node string) {
	r.fields = r.fields[:0]
	r.formatted = r.formatted[:0]
	r.indexEndPairs = r.indexEndPairs[:0]
	// _time must be the first field; see ParseFilter.
	r.addFormatted("_time", func(b []byte) []byte { return e.When().AppendFormat(b, time.RFC3339Nano) })
	r.add("event.dataset", e.Kind)
	r.add(event.Node.String(), node)
	// _stream is the engine's label for the log stream, in the form {event.dataset="…",fengsui.node="…"}.
	r.addFormatted("_stream", func(b []byte) []byte {
		b = strconv.AppendQuote(append(b, `{event.dataset=`...), e.Kind)
		return append(strconv.AppendQuote(append(b, `,fengsui.node=`...), node), '}')
	})
	if e.Sequence != 0 {
		r.addFormatted("event.sequence", func(b []byte) []byte { return strconv.AppendUint(b, e.Sequence, 10) })
	}
	if e.Severity != 0 {
		r.addFormatted("event.severity", func(b []byte) []byte { return strconv.AppendUint(b, uint64(e.Severity), 10) })
	}
	fields := e.Fields()
	for i := 0; i < len(fields); {
		// A list occupies several fields of the event, from i up to end. Any other value occupies one field.
		f, end := &fields[i], e.End(i)
		name := e.NameOf(f)
		if f.Name() == event.Message {
			name = "_msg"
		}
		switch raw := e.Raw(f); {
		// The row already has a field of this name. Keep that one, and skip f.
		case r.has(name):
		case f.InList():
			r.addFormatted(name, func(b []byte) []byte {
				b = append(b, '[')
				for j := i; j < end; j++ {
					if j > i {
						b = append(b, ',')
					}
					b = e.AppendJSONValue(b, &fields[j])
				}
				return append(b, ']')
			})
		// The value is text. Refer to the event's own bytes without copying them.
		case raw != nil:
			r.add(name, unsafe.String(unsafe.SliceData(raw), len(raw)))
		default:
			r.addFormatted(name, func(b []byte) []byte { return e.AppendValue(b, f) })
		}
		i = end
	}
	r.resolveFormatted()
}

func (r *Row) has(name string) bool {
	for i := range r.fields {
		if r.fields[i].Name == name {
			return true
		}
	}
	return false
}

func (r *Row) add(name, value string) {
	r.fields = append(r.fields, logstorage.Field{Name: name, Value: value})
}

// addFormatted adds a field. The function write appends the field's value to r.formatted. A later append may reallocate
// that buffer, so the field stays empty until resolveFormatted sets it.
func (r *Row) addFormatted(name string, write func([]byte) []byte) {
	r.formatted = write(r.formatted)
	r.indexEndPairs = append(r.indexEndPairs, len(r.fields), len(r.formatted))
	r.add(name, "")
}

// resolveFormatted points the fields from addFormatted at their values, once r.formatted is complete.
func (r *Row) resolveFormatted() {
	begin := 0
	for i := 0; i < len(r.indexEndPairs); i += 2 {
		fieldIndex, end := r.indexEndPairs[i], r.indexEndPairs[i+1]
		value := r.formatted[begin:end]
		r.fields[fieldIndex].Value = unsafe.String(unsafe.SliceData(value), len(value))
		begin = end
	}
}

// Get returns a field's value, or "" if it has none. The string is valid only as long as the row is.
func (r *Row) Get(name string) string {
	if IsLedgerColumn(name) && r.Ledger != (LedgerValues{}) {
		return r.getValue(ledgerColumns[name])
	}
	name = Column(name)
	for i := range r.fields {
		if r.fields[i].Name == name {
			return r.fields[i].Value
		}
	}
	return ""
}

// Fields returns a copy of the row's fields, under the engine's names.
func (r *Row) Fields() []NamedValue {
	list := make([]NamedValue, len(r.fields))
	for i, f := range r.fields {
		list[i] = NamedValue{strings.Clone(f.Name), strings.Clone(f.Value)}
	}
	return list
}

// Column returns the engine's name for a field.
func Column(name string) string {
	switch name {
	case "message":
		return "_msg"
	case "@timestamp":
		return "_time"
	}
	return name
}

// String formats the row for tests and logs.
func (r *Row) String() string {
	var b strings.Builder
	for _, f := range r.fields {
		b.WriteString(f.Name + "=" + strconv.Quote(f.Value) + " ")
	}
	return b.String()
}
