package eve

import (
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/jsontext"
	"fengsui/capture/proto"
)

// nester converts the flat fields of an event into nested JSON objects. It holds reusable scratch space.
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

// entry is one value, or one list, and the path it is written under.
type entry struct {
	path string
	list []event.Field
	done bool
}

// path returns the EVE path of a field in a protocol's records, or "" if the field is omitted.
func (n *nester) path(f *event.Field, protocol, eventType string) string {
	if !f.Name().Known() {
		return defaultPath(n.ev.NameOf(f), protocol, eventType)
	}
	list := n.paths[eventType]
	if list == nil {
		if n.paths == nil {
			n.paths = map[string][]cachedPath{}
		}
		// event.Names returns the number of known field names.
		list = make([]cachedPath, event.Names())
		n.paths[eventType] = list
	}
	cached := &list[f.Name()]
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
			n.entries = append(n.entries, entry{path: path, list: fields[i:end]})
		}
		i = end
	}
	// Members that go next to the protocol's object, such as "email" for smtp, have a path that begins with a slash.
	// The first pass skips them by marking them done, and the second pass writes only them.
	b = beginObject(b, eventType)
	for i := range n.entries {
		n.entries[i].done = strings.HasPrefix(n.entries[i].path, "/")
	}
	b = append(n.appendMembers(b, n.entries, 0), '}')
	hasSiblings := false
	for i := range n.entries {
		e := &n.entries[i]
		e.done = !strings.HasPrefix(e.path, "/")
		hasSiblings = hasSiblings || !e.done
	}
	if hasSiblings {
		b = n.appendMembers(b, n.entries, len("/"))
	}
	return b
}

// defaultPath returns the path of a field that is not in pathOverrides, or "" to omit it. A field with the protocol's
// prefix loses that prefix, and other fields keep their ECS name.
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

// appendMembers appends the entries that are not yet done, using their paths from offset on. Entries that share the
// next path component become one object.
func (n *nester) appendMembers(b []byte, list []entry, offset int) []byte {
	for i := range list {
		if e := &list[i]; !e.done {
			b = n.appendMember(b, list[i:], e, offset)
		}
	}
	return b
}

// appendMember appends e and the entries of list that share its path component at offset. A component that ends in "!"
// writes only the first value of a list, and one that ends in "[]" combines parallel lists into a list of objects.
func (n *nester) appendMember(b []byte, list []entry, e *entry, offset int) []byte {
	head, _, nested := strings.Cut(e.path[offset:], ".")
	if !nested {
		e.done = true
		if key, firstOnly := strings.CutSuffix(head, "!"); firstOnly {
			return n.appendValue(appendKey(b, key), &e.list[0])
		}
		return n.appendValues(appendKey(b, head), e.list)
	}
	prefix := e.path[:offset+len(head)+1]
	if key, rows := strings.CutSuffix(head, "[]"); rows {
		return n.appendRows(appendKey(b, key), list, prefix)
	}
	b = beginObject(b, head)
	for i := range list {
		if x := &list[i]; !x.done && strings.HasPrefix(x.path, prefix) {
			b = n.appendMember(b, list[i:], x, len(prefix))
		}
	}
	return append(b, '}')
}

// appendRows appends parallel lists of equal length as a list of objects.
func (n *nester) appendRows(b []byte, list []entry, prefix string) []byte {
	b = append(b, '[')
	for row := 0; ; row++ {
		rowStart := len(b)
		if row > 0 {
			b = append(b, ',')
		}
		b = append(b, '{')
		hasValues := false
		for i := range list {
			x := &list[i]
			if !strings.HasPrefix(x.path, prefix) {
				continue
			}
			x.done = true
			if row < len(x.list) {
				b = n.appendValue(appendKey(b, x.path[len(prefix):]), &x.list[row])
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
func (n *nester) appendValues(b []byte, list []event.Field) []byte {
	if !list[0].InList() {
		return n.appendValue(b, &list[0])
	}
	b = append(b, '[')
	for i := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = n.appendValue(b, &list[i])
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
