package event

import (
	"encoding/binary"
	"math"
	"net"
	"net/netip"
	"strconv"
	"time"
	"unsafe"
)

// Fields returns the fields in the order in which they were added. The items of a list are adjacent. The slice aliases
// the event's storage.
//
// A field's numberOrOffset holds the value itself for a number, boolean, time, MAC address or IPv4 address. For text
// and IPv6 addresses, it is the offset of the value in e.text, and size is the value's length in bytes.
func (e *Event) Fields() []Field { return e.fields }

// Name returns the field's name in numeric form. That is an index into the dictionary of standard field names, unless
// the customName bit is set. NameOf returns the text.
func (f *Field) Name() Name { return f.name }

// Type returns the type of the field's value.
func (f *Field) Type() Type { return f.typ }

// InList reports whether the value is an item of a list.
func (f *Field) InList() bool { return f.position != scalar }

// StartsValue reports whether the value is a scalar or the first item of a list.
func (f *Field) StartsValue() bool { return f.position != listNext }

// Number returns the stored form of a number, boolean or time (microseconds since 1970).
func (f *Field) Number() uint64 { return f.numberOrOffset }

// NameOf returns the text of a field's name.
func (e *Event) NameOf(f *Field) string {
	if f.name&customName == 0 {
		return f.name.String()
	}
	// For a custom name, the other bits are an offset into e.text. A length byte is stored there, followed by the name.
	at := int(f.name &^ customName)
	length := e.text[at]
	return unsafeString(e.text[at+1:][:length])
}

// Raw returns the bytes of a text value, or nil for other types. The slice aliases the event's storage.
func (e *Event) Raw(f *Field) []byte {
	if f.typ != TypeText {
		return nil
	}
	return e.text[f.numberOrOffset:][:f.size]
}

// Address returns the value as an IP address, parsing it if it is text. The result is invalid if the value is not an
// address.
func (e *Event) Address(f *Field) netip.Addr {
	switch {
	case f.typ == TypeText:
		a, _ := netip.ParseAddr(unsafeString(e.Raw(f)))
		return a
	case f.typ != TypeIP:
		return netip.Addr{}
	case f.size == 4:
		var b [4]byte
		binary.BigEndian.PutUint32(b[:], uint32(f.numberOrOffset))
		return netip.AddrFrom4(b)
	}
	return netip.AddrFrom16([16]byte(e.text[f.numberOrOffset:]))
}

// unsafeString returns b as a string without copying. The string is valid until b changes.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Find returns the first field with the given dictionary name, or nil.
func (e *Event) Find(name Name) *Field {
	if i := e.findPosition(name); i >= 0 {
		return &e.fields[i]
	}
	return nil
}

// FindRaw returns the bytes of a field as [Event.Raw] does, or nil if the event has no such field.
func (e *Event) FindRaw(name Name) []byte {
	if f := e.Find(name); f != nil {
		return e.Raw(f)
	}
	return nil
}

// FindAddress returns the address in a field, with IPv4 unmapped, or the zero address if the event has no such field.
func (e *Event) FindAddress(name Name) netip.Addr {
	if f := e.Find(name); f != nil {
		return e.Address(f).Unmap()
	}
	return netip.Addr{}
}

// End returns the index after the value that begins at field i: i+1 for a scalar, or the end of its list.
func (e *Event) End(i int) int {
	i++
	for i < len(e.fields) && e.fields[i].position == listNext {
		i++
	}
	return i
}

// Text returns the value of the named field as text, or "" if it is absent. The items of a list are joined by commas.
func (e *Event) Text(name Name) string {
	if i := e.findPosition(name); i >= 0 {
		return e.joinValues(i)
	}
	return ""
}

// AppendText appends the text that [Event.Text] returns.
func (e *Event) AppendText(dst []byte, name Name) []byte {
	if i := e.findPosition(name); i >= 0 {
		return e.appendValues(dst, i)
	}
	return dst
}

// TextOf is like Text, but also accepts names that are not in the dictionary.
func (e *Event) TextOf(name string) string {
	if n, ok := Lookup(name); ok {
		return e.Text(n)
	}
	for i := range e.fields {
		if f := &e.fields[i]; f.name&customName != 0 && e.NameOf(f) == name {
			return e.joinValues(i)
		}
	}
	return ""
}

// joinValues returns the value that begins at field i, as text. The items of a list are joined by commas.
func (e *Event) joinValues(i int) string {
	if e.End(i) == i+1 && e.fields[i].typ == TypeText {
		return string(e.Raw(&e.fields[i]))
	}
	return string(e.appendValues(make([]byte, 0, 64), i))
}

func (e *Event) appendValues(dst []byte, i int) []byte {
	dst = e.AppendValue(dst, &e.fields[i])
	for j, end := i+1, e.End(i); j < end; j++ {
		dst = e.AppendValue(append(dst, ','), &e.fields[j])
	}
	return dst
}

// AppendValue appends a value as text: numbers in decimal, times in RFC 3339.
func (e *Event) AppendValue(dst []byte, f *Field) []byte {
	switch f.typ {
	case TypeInt:
		return strconv.AppendInt(dst, int64(f.numberOrOffset), 10)
	case TypeUint:
		return strconv.AppendUint(dst, f.numberOrOffset, 10)
	case TypeFloat:
		return strconv.AppendFloat(dst, math.Float64frombits(f.numberOrOffset), 'g', -1, 64)
	case TypeBool:
		return strconv.AppendBool(dst, f.numberOrOffset != 0)
	case TypeTime:
		return appendTime(dst, time.UnixMicro(int64(f.numberOrOffset)))
	case TypeIP:
		return e.Address(f).AppendTo(dst)
	case TypeMAC:
		var b [8]byte
		binary.BigEndian.PutUint64(b[:], f.numberOrOffset)
		return append(dst, net.HardwareAddr(b[2:]).String()...)
	}
	return append(dst, e.text[f.numberOrOffset:][:f.size]...)
}
