package eve

import (
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/jsontext"
	"fengsui/capture/proto"
)

// nester converts the flat fields of an event into the nested JSON objects of EVE, Suricata's log format. It holds
// reusable scratch space.
type nester struct {
	ev      event.Event
	entries []entry
	paths   map[string][]cachedPath // by event type, then by event.Name; filled lazily
}

// cachedPath is the cached EVE path of a field.
type cachedPath struct {
	path     string
	resolved bool
}

// entry is one value, or one list of values, and the dotted path under which it is written. skip is set once the entry
// has been written, and also while it does not belong to the current pass of appendNested.
type entry struct {
	path   string
	values []event.Field
	skip   bool
}

// path returns the EVE path of a field in a protocol's records, or "" if the field is omitted.
func (n *nester) path(f *event.Field, protocol, eventType string) string {
	if !f.Name().Known() {
		return defaultPath(n.ev.NameOf(f), protocol, eventType)
	}
	cache := n.paths[eventType]
	if cache == nil {
		if n.paths == nil {
			n.paths = map[string][]cachedPath{}
		}
		// event.Names returns the number of known field names.
		cache = make([]cachedPath, event.Names())
		n.paths[eventType] = cache
	}
	cached := &cache[f.Name()]
	if !cached.resolved {
		name := f.Name().String()
		var ok bool
		cached.path, ok = pathOverrides[eventType][name]
		if !ok {
			cached.path = defaultPath(name, protocol, eventType)
		}
		cached.resolved = true
	}
	return cached.path
}

// appendNested converts a transaction to an event and appends it as an object named after the protocol. The object
// holds the fields below "fengsui.<protocol>." and the event's ECS fields.
func (l *Logger) appendNested(b []byte, tx proto.Transaction) []byte {
	n := &l.nester
	eventType := typeName(tx)
	n.ev.Reset(tx.Protocol(), tx.Base().Begun)
	tx.Event(&n.ev)
	n.entries = n.entries[:0]
	fields := n.ev.Fields()
	for i := 0; i < len(fields); {
		// The values of a list are consecutive fields. End returns the index after the last of them.
		end := n.ev.End(i)
		if path := n.path(&fields[i], tx.Protocol(), eventType); path != "" {
			n.entries = append(n.entries, entry{path: path, values: fields[i:end]})
		}
		i = end
	}
	// The entries are written in two passes. The first pass writes the members of the protocol's object. The second
	// pass writes the members that go next to that object, such as "email" for smtp. The paths of those members begin
	// with a slash. Before each pass, skip is set for the entries of the other pass.
	b = beginObject(b, eventType)
	for i := range n.entries {
		n.entries[i].skip = strings.HasPrefix(n.entries[i].path, "/")
	}
	b = append(n.appendMembers(b, n.entries, 0), '}')
	hasSiblings := false
	for i := range n.entries {
		e := &n.entries[i]
		e.skip = !strings.HasPrefix(e.path, "/")
		hasSiblings = hasSiblings || !e.skip
	}
	if hasSiblings {
		b = n.appendMembers(b, n.entries, len("/"))
	}
	return b
}

// defaultPath returns the path of a field that is not in pathOverrides, or "" to omit the field. The path is the
// field's name without the prefix "fengsui." and without the prefix of the protocol or event type. Fields under
// "fengsui.tx.", "event." and "network." are omitted.
func defaultPath(name, protocol, eventType string) string {
	const productPrefix = "fengsui."
	if rest, ok := strings.CutPrefix(name, productPrefix); ok {
		if hasDottedPrefix(rest, protocol) {
			return rest[len(protocol)+1:]
		}
		if hasDottedPrefix(rest, eventType) {
			return rest[len(eventType)+1:]
		}
		if strings.HasPrefix(rest, "tx.") {
			return ""
		}
		return rest
	}
	if strings.HasPrefix(name, "event.") || strings.HasPrefix(name, "network.") {
		return ""
	}
	if hasDottedPrefix(name, eventType) {
		return name[len(eventType)+1:]
	}
	return name
}

// hasDottedPrefix reports whether name begins with prefix and a dot.
func hasDottedPrefix(name, prefix string) bool {
	return len(name) > len(prefix) && name[len(prefix)] == '.' && name[:len(prefix)] == prefix
}

// appendMembers appends the entries that do not have skip set. It ignores the first offset bytes of each path. Entries
// that share the next path component become one object.
func (n *nester) appendMembers(b []byte, entries []entry, offset int) []byte {
	for i := range entries {
		if e := &entries[i]; !e.skip {
			b = n.appendMember(b, entries[i:], e, offset)
		}
	}
	return b
}

// appendMember appends one JSON member, named after the component of e's path that starts at offset. If more components
// follow, the member is an object that also holds the other entries with the same path prefix. Every entry that is
// written gets skip set.
//
// A component may end in one of two markers. With "!", only the first value of a list is written. With "[]", the lists
// below the component are combined into a list of objects; see appendRows.
func (n *nester) appendMember(b []byte, entries []entry, e *entry, offset int) []byte {
	component, _, nested := strings.Cut(e.path[offset:], ".")
	if !nested {
		e.skip = true
		if key, firstOnly := strings.CutSuffix(component, "!"); firstOnly {
			return n.appendValue(appendKey(b, key), &e.values[0])
		}
		return n.appendValues(appendKey(b, component), e.values)
	}
	prefix := e.path[:offset+len(component)+1]
	if key, isRows := strings.CutSuffix(component, "[]"); isRows {
		return n.appendRows(appendKey(b, key), entries, prefix)
	}
	b = beginObject(b, component)
	for i := range entries {
		if other := &entries[i]; !other.skip && strings.HasPrefix(other.path, prefix) {
			b = n.appendMember(b, entries[i:], other, len(prefix))
		}
	}
	return append(b, '}')
}

// appendRows appends the entries whose path begins with prefix as a JSON array of objects. Each such entry is a column:
// the object at index i holds value i of every column.
func (n *nester) appendRows(b []byte, entries []entry, prefix string) []byte {
	b = append(b, '[')
	for row := 0; ; row++ {
		rowStart := len(b)
		if row > 0 {
			b = append(b, ',')
		}
		b = append(b, '{')
		hasValues := false
		for i := range entries {
			column := &entries[i]
			if !strings.HasPrefix(column.path, prefix) {
				continue
			}
			column.skip = true
			if row < len(column.values) {
				b = n.appendValue(appendKey(b, column.path[len(prefix):]), &column.values[row])
				hasValues = true
			}
		}
		if !hasValues {
			// All lists have ended, so take back the empty row.
			return append(b[:rowStart], ']')
		}
		b = append(b, '}')
	}
}

// appendValues appends a single value, or a list as a JSON array.
func (n *nester) appendValues(b []byte, values []event.Field) []byte {
	if !values[0].InList() {
		return n.appendValue(b, &values[0])
	}
	b = append(b, '[')
	for i := range values {
		if i > 0 {
			b = append(b, ',')
		}
		b = n.appendValue(b, &values[i])
	}
	return append(b, ']')
}

// appendValue appends one value. Times use EVE's format for certificate dates.
func (n *nester) appendValue(b []byte, f *event.Field) []byte {
	if f.Type() == event.TypeTime {
		b = append(b, '"')
		b = appendUTCTime(b, time.UnixMicro(int64(f.Number())))
		return append(b, '"')
	}
	if f.Type() == event.TypeText {
		return jsontext.WireText(b, n.ev.Raw(f))
	}
	return n.ev.AppendJSONValue(b, f)
}
