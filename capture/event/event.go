package event

import (
	"encoding/binary"
	"math"
	"net"
	"net/netip"
	"time"

	"fengsui/internal/strutil"
)

// Kinds of events that capture itself produces. The kind of a transaction is the name of its protocol.
const (
	KindFlow = "flow"
	KindHTTP = "http"
	KindDNS  = "dns"
	KindTLS  = "tls"
	KindFile = "fileinfo" // a file seen in a transaction
)

// Class determines where an event is stored, and for how long.
type Class uint8

// Classes of events.
const (
	ClassTraffic Class = iota // flows, transactions, files, anomalies
	ClassLog                  // log lines from other systems
	ClassAlert                // alerts from Fengsui's and other products' detectors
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

// Head holds the attributes that every event has.
type Head struct {
	Time     int64  // when it happened, nanoseconds since 1970
	Ingest   int64  // when it was received; 0 if it was observed live
	Sequence uint64 // number on the receiving node; 0 until assigned
	Kind     string // kind of event, such as KindFlow; written as the ECS field event.dataset
	Class    Class
	Severity Severity
}

// Event is one observation. Fields keep the order in which they were added, and are named as in the Elastic Common
// Schema (ECS). text is one buffer for all strings, IPv6 addresses and custom field names of the event.
type Event struct {
	Head
	fields []Field
	text   []byte
	index  fieldIndex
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

// Field is one value, in 16 bytes without pointers. It can be read only together with its event.
type Field struct {
	name           Name
	size           uint16 // length of the text in bytes; 4 or 16 for an address
	typ            Type
	position       listPosition
	numberOrOffset uint64 // a number, or an offset into the event's text
}

// listPosition marks a value as a scalar, the first item of a list, or a later item.
type listPosition uint8

const (
	scalar listPosition = iota
	listFirst
	listNext
)

// TextMax is the maximum length of a value in bytes. Longer values are truncated, and the event gets the field
// EventTruncated.
const TextMax = math.MaxUint16

// Reset empties e for reuse, keeping its storage.
func (e *Event) Reset(kind string, at time.Time) {
	e.Head = Head{Kind: kind}
	e.fields = e.fields[:0]
	e.text = e.text[:0]
	e.index = fieldIndex{}
	if !at.IsZero() {
		e.Time = at.UnixNano()
	}
}

// Clone returns a copy that shares no storage with e.
func (e *Event) Clone() *Event {
	clone := *e
	clone.fields = append([]Field(nil), e.fields...)
	clone.text = append([]byte(nil), e.text...)
	return &clone
}

// CopyTo makes dst a copy of e. Unlike [Event.Clone], it reuses the memory of dst, which must not be a view of a batch.
func (e *Event) CopyTo(dst *Event) {
	fields := append(dst.fields[:0], e.fields...)
	text := append(dst.text[:0], e.text...)
	*dst = *e
	dst.fields = fields
	dst.text = text
}

// When returns the time of the event.
func (e *Event) When() time.Time { return time.Unix(0, e.Time).UTC() }

// Name returns the Name, a numeric ID, for the field name text. The dictionary lists the predefined field names. If
// text is not in it, the Name is a custom one, which is valid only for this event and until its Reset.
func (e *Event) Name(text string) Name {
	if n, ok := Lookup(text); ok {
		return n
	}
	// A custom Name is a flag bit plus the offset in e.text of the length-prefixed name.
	n := customName | Name(len(e.text))
	e.text = appendCustomName(e.text, text)
	return n
}

func appendCustomName(dst []byte, name string) []byte {
	name = name[:min(len(name), customNameMax)]
	return append(append(dst, byte(len(name))), name...)
}

// Str adds a string. An empty string is omitted, as in ECS.
func (e *Event) Str(name Name, v string) {
	if v != "" {
		addText(e, name, scalar, v)
	}
}

// Bytes adds raw bytes. Bytes that are not valid text are escaped when the event is written.
func (e *Event) Bytes(name Name, v []byte) {
	if len(v) > 0 {
		addText(e, name, scalar, v)
	}
}

// addText adds a text value, even an empty one.
func addText[T string | []byte](e *Event, name Name, position listPosition, v T) {
	if len(v) > TextMax {
		v = strutil.Truncate(v, TextMax)
		e.setFlagOnce(EventTruncated)
	}
	e.addField(name, TypeText, position, uint16(len(v)), uint64(len(e.text)))
	e.text = append(e.text, v...)
}

// setFlagOnce adds the field with the value true, unless it is already present.
func (e *Event) setFlagOnce(name Name) {
	if e.Find(name) == nil {
		e.Bool(name, true)
	}
}

func (e *Event) addNumber(name Name, t Type, position listPosition, v uint64) {
	e.addField(name, t, position, 0, v)
}

// addField fills the new field in place. Copying a Field that was just built makes the processor wait for its parts.
func (e *Event) addField(name Name, t Type, position listPosition, size uint16, numberOrOffset uint64) {
	e.index.add(name, len(e.fields))
	e.fields = append(e.fields, Field{})
	f := &e.fields[len(e.fields)-1]
	f.name = name
	f.typ = t
	f.position = position
	f.size = size
	f.numberOrOffset = numberOrOffset
}

// Int adds a signed number.
func (e *Event) Int(name Name, v int64) { e.addNumber(name, TypeInt, scalar, uint64(v)) }

// Uint adds an unsigned number.
func (e *Event) Uint(name Name, v uint64) { e.addNumber(name, TypeUint, scalar, v) }

// Float adds a floating-point number. NaN and infinities are omitted, because JSON cannot represent them.
func (e *Event) Float(name Name, v float64) {
	if !math.IsNaN(v) && !math.IsInf(v, 0) {
		e.addNumber(name, TypeFloat, scalar, math.Float64bits(v))
	}
}

// Bool adds a boolean.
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

// addAddr stores an IPv4 address in the field itself, and an IPv6 address in the event's text.
func (e *Event) addAddr(name Name, position listPosition, v netip.Addr) {
	switch {
	case v.Is4():
		b := v.As4()
		e.addField(name, TypeIP, position, ipv4Bytes, uint64(binary.BigEndian.Uint32(b[:])))
	case v.IsValid():
		b := v.As16()
		e.addField(name, TypeIP, position, ipv6Bytes, uint64(len(e.text)))
		e.text = append(e.text, b[:]...)
	}
}

// MAC adds a hardware address of six bytes; others are left out.
func (e *Event) MAC(name Name, v net.HardwareAddr) {
	if len(v) == 6 {
		e.addNumber(name, TypeMAC, scalar,
			uint64(binary.BigEndian.Uint16(v))<<32|uint64(binary.BigEndian.Uint32(v[2:])))
	}
}

// Strs adds a list of strings. An empty list is omitted.
func (e *Event) Strs(name Name, v []string) {
	position := listFirst
	for _, s := range v {
		addText(e, name, position, s)
		position = listNext
	}
}

// AppendListItem appends a string to the most recently added field, which becomes a list.
func (e *Event) AppendListItem(v string) {
	last := &e.fields[len(e.fields)-1]
	if last.position == scalar {
		last.position = listFirst
	}
	addText(e, last.name, listNext, v)
}

// Ints adds a list of numbers; an empty one is left out.
func (e *Event) Ints(name Name, v []int64) {
	position := listFirst
	for _, n := range v {
		e.addNumber(name, TypeInt, position, uint64(n))
		position = listNext
	}
}

// Addrs adds a list of addresses; an empty one is left out.
func (e *Event) Addrs(name Name, v []netip.Addr) {
	position := listFirst
	for _, a := range v {
		if a.IsValid() {
			e.addAddr(name, position, a)
			position = listNext
		}
	}
}

// Remove deletes all values of a name.
func (e *Event) Remove(name Name) {
	if e.Find(name) == nil {
		return
	}
	kept := e.fields[:0]
	for _, f := range e.fields {
		if f.name != name {
			kept = append(kept, f)
		}
	}
	e.fields = kept
	e.index.rebuild(kept)
}

// RemoveReservedFields removes the fields whose names begin with "fengsui." (see [IsReserved]) from an event that an
// untrusted sender wrote. It keeps TimeClaimed, the field that preserves an event's own timestamp when the event is
// stored under another time.
func (e *Event) RemoveReservedFields() {
	kept := e.fields[:0]
	for i := range e.fields {
		if f := &e.fields[i]; f.name == TimeClaimed || !IsReserved(e.NameOf(f)) {
			kept = append(kept, *f)
		}
	}
	e.fields = kept
	e.index.rebuild(kept)
}
