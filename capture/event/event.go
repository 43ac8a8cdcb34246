package event

import (
	"encoding/binary"
	"math"
	"net"
	"net/netip"
	"time"
	"unicode/utf8"
)

// Kinds of events that capture itself produces; transactions have the name of their protocol.
const (
	KindFlow = "flow"
	KindHTTP = "http"
	KindDNS  = "dns"
	KindTLS  = "tls"
	KindFile = "fileinfo" // a file seen in a transaction
)

// Class decides where an event is kept, and how long.
type Class uint8

// Classes of events.
const (
	ClassTraffic Class = iota // flows, transactions, files, anomalies
	ClassLog                  // lines that others sent
	ClassAlert                // what detectors found, ours and others'
)

// Severity is one of four grades, or none.
type Severity uint8

// Severities.
const (
	SeverityNone     Severity = iota
	SeverityLow               // 低危
	SeverityMedium            // 中危
	SeverityHigh              // 高危
	SeverityCritical          // 危急
)

// Head is what every event has.
type Head struct {
	Time     int64  // when it happened, nanoseconds since 1970
	Ingest   int64  // when it came in; 0 for what was seen live
	Sequence uint64 // its number on the node that took it, 0 before it has one
	Kind     string // event.dataset
	Class    Class
	Severity Severity
}

// Event is one observation. Fields keep the order in which they were added.
type Event struct {
	Head
	fields []Field
	text   []byte
}

// Type is the type of a field's value.
type Type uint8

// Types of values.
const (
	TypeText Type = iota
	TypeInt
	TypeUint
	TypeFloat
	TypeBool
	TypeTime
	TypeIP
	TypeMAC
)

// Field is one value: 16 bytes without a pointer. What it says can only be read with its event.
type Field struct {
	name     Name
	size     uint16 // bytes of text; of an address 4 or 16
	typ      Type
	position listPosition
	word     uint64 // a number, or where the text begins
}

// listPosition says how a value stands in a list.
type listPosition uint8

const (
	scalar listPosition = iota
	listFirst
	listNext
)

// TextMax is the longest value; what is longer is cut, and the event says so.
const TextMax = math.MaxUint16

// Reset empties e for reuse, keeping its storage.
func (e *Event) Reset(kind string, at time.Time) {
	*e = Event{Head: Head{Kind: kind}, fields: e.fields[:0], text: e.text[:0]}
	if !at.IsZero() {
		e.Time = at.UnixNano()
	}
}

// Clone returns a copy that shares no storage with e.
func (e *Event) Clone() *Event {
	return &Event{Head: e.Head, fields: append([]Field(nil), e.fields...), text: append([]byte(nil), e.text...)}
}

// When returns the time of the event.
func (e *Event) When() time.Time { return time.Unix(0, e.Time).UTC() }

// Name gives the number of a name: that of the dictionary, or else one that is good for this event until its Reset.
func (e *Event) Name(text string) Name {
	if n, ok := nameByText[text]; ok {
		return n
	}
	if len(text) > customNameMax {
		text = text[:customNameMax]
	}
	n := customName | Name(len(e.text))
	e.text = append(append(e.text, byte(len(text))), text...)
	return n
}

// Str adds a text; an empty one is left out, as ECS does.
func (e *Event) Str(name Name, v string) {
	if v != "" {
		addText(e, name, scalar, v)
	}
}

// Bytes adds bytes as they were seen. Those that are no text are escaped where the event is written.
func (e *Event) Bytes(name Name, v []byte) {
	if len(v) > 0 {
		addText(e, name, scalar, v)
	}
}

// addText adds a text that may be empty.
func addText[T string | []byte](e *Event, name Name, r listPosition, v T) {
	if len(v) > TextMax {
		end := TextMax
		for end > TextMax-utf8.UTFMax && !utf8.RuneStart(v[end]) {
			end--
		}
		v = v[:end]
		e.setFlagOnce(EventTruncated)
	}
	e.fields = append(e.fields, Field{name: name, size: uint16(len(v)), position: r, word: uint64(len(e.text))})
	e.text = append(e.text, v...)
}

// setFlagOnce adds a truth unless it is there.
func (e *Event) setFlagOnce(name Name) {
	if e.Find(name) == nil {
		e.Bool(name, true)
	}
}

func (e *Event) addNumber(name Name, t Type, r listPosition, v uint64) {
	e.fields = append(e.fields, Field{name: name, typ: t, position: r, word: v})
}

// Int adds a signed number.
func (e *Event) Int(name Name, v int64) { e.addNumber(name, TypeInt, scalar, uint64(v)) }

// Uint adds an unsigned number.
func (e *Event) Uint(name Name, v uint64) { e.addNumber(name, TypeUint, scalar, v) }

// Float adds a number with a fraction. One that is none, or endless, is left out: JSON cannot say it.
func (e *Event) Float(name Name, v float64) {
	if !math.IsNaN(v) && !math.IsInf(v, 0) {
		e.addNumber(name, TypeFloat, scalar, math.Float64bits(v))
	}
}

// Bool adds a truth value.
func (e *Event) Bool(name Name, v bool) {
	var n uint64
	if v {
		n = 1
	}
	e.addNumber(name, TypeBool, scalar, n)
}

// At adds a point in time, to the microsecond; the zero time is left out.
func (e *Event) At(name Name, v time.Time) {
	if !v.IsZero() {
		e.addNumber(name, TypeTime, scalar, uint64(v.UnixMicro()))
	}
}

// Addr adds an address; an invalid one is left out.
func (e *Event) Addr(name Name, v netip.Addr) { e.addAddr(name, scalar, v) }

func (e *Event) addAddr(name Name, r listPosition, v netip.Addr) {
	switch {
	case v.Is4():
		b := v.As4()
		e.fields = append(e.fields, Field{name: name, typ: TypeIP, position: r, size: 4, word: uint64(binary.BigEndian.Uint32(b[:]))})
	case v.IsValid():
		b := v.As16()
		e.fields = append(e.fields, Field{name: name, typ: TypeIP, position: r, size: 16, word: uint64(len(e.text))})
		e.text = append(e.text, b[:]...)
	}
}

// MAC adds a hardware address of six bytes; others are left out.
func (e *Event) MAC(name Name, v net.HardwareAddr) {
	if len(v) == 6 {
		e.addNumber(name, TypeMAC, scalar, uint64(binary.BigEndian.Uint16(v))<<32|uint64(binary.BigEndian.Uint32(v[2:])))
	}
}

// Strs adds a list of texts; an empty one is left out.
func (e *Event) Strs(name Name, v []string) {
	r := listFirst
	for _, s := range v {
		addText(e, name, r, s)
		r = listNext
	}
}

// Further adds another text to the field that was added last, which thereby is a list.
func (e *Event) Further(v string) {
	last := &e.fields[len(e.fields)-1]
	if last.position == scalar {
		last.position = listFirst
	}
	addText(e, last.name, listNext, v)
}

// Ints adds a list of numbers; an empty one is left out.
func (e *Event) Ints(name Name, v []int64) {
	r := listFirst
	for _, n := range v {
		e.addNumber(name, TypeInt, r, uint64(n))
		r = listNext
	}
}

// Addrs adds a list of addresses; an empty one is left out.
func (e *Event) Addrs(name Name, v []netip.Addr) {
	r := listFirst
	for _, a := range v {
		if a.IsValid() {
			e.addAddr(name, r, a)
			r = listNext
		}
	}
}

// Remove takes away every value of a name.
func (e *Event) Remove(name Name) {
	kept := e.fields[:0]
	for _, f := range e.fields {
		if f.name != name {
			kept = append(kept, f)
		}
	}
	e.fields = kept
}

// Disown takes away the names that are ours from what a stranger wrote, but for the time he claims.
func (e *Event) Disown() {
	kept := e.fields[:0]
	for i := range e.fields {
		if f := &e.fields[i]; f.name == TimeClaimed || !Ours(e.NameOf(f)) {
			kept = append(kept, *f)
		}
	}
	e.fields = kept
}
