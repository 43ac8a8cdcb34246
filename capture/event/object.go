package event

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fastjson"
)

// Limits on a JSON object that is converted to an event. Members beyond them are collected into one JSON object, which
// is stored as text in the field named "event.rest".
const (
	depthMax  = 8
	fieldsMax = 512
)

// Reader reads JSON objects into events. It holds scratch space, so each goroutine needs its own. path is the dotted
// name of the current member, and restJSON is the unfinished value of event.rest.
type Reader struct {
	parser     fastjson.Parser
	path       []byte
	restJSON   []byte
	fieldsLeft int
}

// Object adds the members of a JSON object to e. Nested members are named by their path: {"a":{"b":1}} is a.b. A list
// of objects becomes parallel lists. @timestamp, event.dataset, event.sequence, event.severity and event.ingested are
// read in the format that AppendJSON writes. Nulls are omitted.
func (r *Reader) Object(e *Event, b []byte) error {
	v, err := r.parser.ParseBytes(b)
	if err != nil {
		return fmt.Errorf("read JSON event: %w", err)
	}
	o, err := v.Object()
	if err != nil {
		return fmt.Errorf("read JSON event: it begins with %s, not with an object", v.Type())
	}
	r.path = r.path[:0]
	r.restJSON = r.restJSON[:0]
	r.fieldsLeft = fieldsMax
	r.readObject(e, o, 1 /* depth */)
	if len(r.restJSON) > 0 {
		e.Bytes(EventRest, append(r.restJSON, '}'))
	}
	return nil
}

func (r *Reader) readObject(e *Event, o *fastjson.Object, depth int) {
	parentLen := len(r.path)
	o.Visit(func(key []byte, v *fastjson.Value) {
		if parentLen > 0 {
			r.path = append(r.path, '.')
		}
		r.path = append(r.path, key...)
		r.readMember(e, v, depth)
		r.path = r.path[:parentLen]
	})
}

func (r *Reader) readMember(e *Event, v *fastjson.Value, depth int) {
	if v.Type() == fastjson.TypeNull || r.readHeadMember(e, v) {
		return
	}
	if r.fieldsLeft == 0 || depth > depthMax || len(r.path) > customNameMax {
		r.addToRest(v)
		return
	}
	switch v.Type() {
	case fastjson.TypeObject:
		r.readObject(e, v.GetObject(), depth+1)
	case fastjson.TypeArray:
		r.readList(e, v.GetArray(), depth)
	default:
		r.fieldsLeft--
		e.addJSONValue(e.Name(unsafeString(r.path)), scalar, v)
	}
}

// readList adds a list of scalars, or a list of objects as parallel lists. A mixed list is stored as JSON in
// event.rest.
func (r *Reader) readList(e *Event, list []*fastjson.Value, depth int) {
	if len(list) == 0 {
		return
	}
	objectCount := 0
	hasNestedList := false
	for _, v := range list {
		switch v.Type() {
		case fastjson.TypeObject:
			objectCount++
		case fastjson.TypeArray:
			hasNestedList = true
		}
	}
	switch {
	case objectCount == 0 && !hasNestedList && len(list) <= r.fieldsLeft:
		r.fieldsLeft -= len(list)
		name := e.Name(unsafeString(r.path))
		position := listFirst
		for _, v := range list {
			if v.Type() != fastjson.TypeNull {
				e.addJSONValue(name, position, v)
				position = listNext
			}
		}
	case objectCount == len(list):
		r.readColumns(e, list, depth)
	default:
		for _, v := range list {
			r.addToRest(v)
		}
	}
}

// readColumns turns [{"a":1,"b":2},{"a":3}] into a: [1,3], b: [2].
func (r *Reader) readColumns(e *Event, list []*fastjson.Value, depth int) {
	type column struct {
		key    string
		values []*fastjson.Value
	}
	var columns []column
	for _, v := range list {
		v.GetObject().Visit(func(key []byte, v *fastjson.Value) {
			for i := range columns {
				if columns[i].key == string(key) {
					columns[i].values = append(columns[i].values, v)
					return
				}
			}
			if len(columns) < fieldsMax {
				columns = append(columns, column{key: string(key), values: []*fastjson.Value{v}})
			}
		})
	}
	parentLen := len(r.path)
	for _, c := range columns {
		r.path = append(append(r.path, '.'), c.key...)
		if depth < depthMax {
			r.readList(e, c.values, depth+1)
		} else {
			for _, v := range c.values {
				r.addToRest(v)
			}
		}
		r.path = r.path[:parentLen]
	}
}

// addToRest appends a value that cannot become a field to event.rest. No member is started once event.rest would be
// more than half of TextMax with the member's name. A member that makes it reach TextMax is removed again.
func (r *Reader) addToRest(v *fastjson.Value) {
	if len(r.restJSON)+len(r.path) > TextMax/2 {
		return
	}
	before := len(r.restJSON)
	if before == 0 {
		r.restJSON = append(r.restJSON, '{')
	} else {
		r.restJSON = append(r.restJSON, ',')
	}
	r.restJSON = append(strconv.AppendQuote(r.restJSON, unsafeString(r.path)), ':')
	r.restJSON = v.MarshalTo(r.restJSON)
	if len(r.restJSON) >= TextMax {
		r.restJSON = r.restJSON[:before]
	}
}

// readHeadMember reports whether the current member belongs to the event's Head, the fixed values that every event has
// outside its fields. If so, it stores the value there. An invalid timestamp or severity is kept as an ordinary field
// under another name.
func (r *Reader) readHeadMember(e *Event, v *fastjson.Value) bool {
	text := unsafeString(v.GetStringBytes())
	switch string(r.path) {
	case "@timestamp":
		if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
			e.Time = at.UnixNano()
		} else {
			e.addJSONValue(TimeClaimed, scalar, v)
		}
	case "event.ingested":
		if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
			e.Ingest = at.UnixNano()
		}
	case "event.dataset":
		e.Kind = strings.Clone(text)
	case "event.sequence":
		e.Sequence = v.GetUint64()
	case "event.severity":
		if n := v.GetUint(); n <= uint(SeverityCritical) && v.Type() == fastjson.TypeNumber {
			e.Severity = Severity(n)
		} else {
			e.addJSONValue(EventSeverityName, scalar, v)
		}
	default:
		return false
	}
	return true
}

// addJSONValue adds a scalar JSON value. v must not be an object or an array.
func (e *Event) addJSONValue(name Name, position listPosition, v *fastjson.Value) {
	switch v.Type() {
	case fastjson.TypeTrue:
		e.addNumber(name, TypeBool, position, 1)
	case fastjson.TypeFalse:
		e.addNumber(name, TypeBool, position, 0)
	case fastjson.TypeNumber:
		var storage [64]byte
		text := unsafeString(v.MarshalTo(storage[:0]))
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			e.addNumber(name, TypeInt, position, uint64(n))
		} else if n, err := strconv.ParseUint(text, 10, 64); err == nil {
			e.addNumber(name, TypeUint, position, n)
		} else if f, err := strconv.ParseFloat(text, 64); err == nil && strconv.FormatFloat(f, 'g', -1, 64) == text {
			e.addNumber(name, TypeFloat, position, math.Float64bits(f))
		} else { // a float would not reproduce these digits, so keep them as text
			addText(e, name, position, text)
		}
	case fastjson.TypeString:
		// An empty string is omitted, unless it is an item of a list.
		if s := v.GetStringBytes(); len(s) > 0 || position != scalar {
			addText(e, name, position, s)
		}
	}
}
