package logs

import (
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
)

// Names maps the member paths of a third-party record, such as "flow.bytes_toserver", to event fields.
type Names map[string]event.Name

// Limits of a third-party record. Members beyond them get no field and remain only in the original line.
const (
	maxMemberDepth = 6
	membersMax     = 256
	pathMax        = 200
)

// Members adds the members of a JSON object to e. A member listed in names goes to its mapped field; any other is named
// prefix plus its path.
func (names Names) Members(e *event.Event, prefix string, o *fastjson.Object) {
	w := memberWalker{e: e, names: names, prefix: prefix}
	w.object(o, 0)
}

type memberWalker struct {
	e      *event.Event
	names  Names
	prefix string
	path   []byte
	count  int
}

func (w *memberWalker) object(o *fastjson.Object, depth int) {
	parentLen := len(w.path)
	o.Visit(func(key []byte, v *fastjson.Value) {
		if parentLen > 0 {
			w.path = append(w.path, '.')
		}
		w.path = append(w.path, key...)
		w.member(v, depth)
		w.path = w.path[:parentLen]
	})
}

func (w *memberWalker) member(v *fastjson.Value, depth int) {
	w.count++
	if w.count > membersMax || len(w.path) > pathMax {
		return
	}
	switch v.Type() {
	case fastjson.TypeNull:
		// A null member gets no field.
	case fastjson.TypeObject:
		if depth < maxMemberDepth {
			w.object(v.GetObject(), depth+1)
		}
	case fastjson.TypeArray:
		list := v.GetArray()
		texts := make([]string, 0, len(list))
		for _, item := range list {
			texts = append(texts, string(jsonText(item)))
		}
		w.e.Strs(w.name(), texts)
	default:
		Put(w.e, w.name(), jsonText(v))
	}
}

func (w *memberWalker) name() event.Name {
	if n, ok := w.names[string(w.path)]; ok {
		return n
	}
	return w.e.Name(w.prefix + string(w.path))
}

func jsonText(v *fastjson.Value) []byte {
	if v.Type() == fastjson.TypeString {
		return v.GetStringBytes()
	}
	return v.MarshalTo(nil)
}

// Put adds a text value to e, converted to the type that the field dictionary specifies. If the conversion fails, it is
// added as text.
func Put(e *event.Event, name event.Name, text []byte) {
	if len(text) == 0 {
		return
	}
	s := string(text)
	typ, _ := name.Type()
	switch typ {
	case event.TypeUint:
		if n, err := strconv.ParseUint(s, 10, 64); err == nil {
			e.Uint(name, n)
			return
		}
	case event.TypeInt:
		if n, err := strconv.ParseInt(s, 10, 64); err == nil {
			e.Int(name, n)
			return
		}
	case event.TypeFloat:
		if n, err := strconv.ParseFloat(s, 64); err == nil {
			e.Float(name, n)
			return
		}
	case event.TypeBool:
		if b, err := strconv.ParseBool(s); err == nil {
			e.Bool(name, b)
			return
		}
	case event.TypeIP:
		if a, err := netip.ParseAddr(s); err == nil {
			e.Addr(name, a)
			return
		}
	case event.TypeMAC:
		if a, err := net.ParseMAC(s); err == nil {
			e.MAC(name, a)
			return
		}
	case event.TypeTime:
		if at, _, n := ReadTime(text, time.Now(), time.UTC); n > 0 {
			e.At(name, at)
			return
		}
	}
	e.Bytes(name, text)
}
