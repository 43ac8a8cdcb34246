package event

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
)

// A serialized batch holds the number of events, two tables of repeated strings (field names and event kinds), and the
// events. Numbers are varints. A field refers to its name by an index into the table. It cannot use its Name, the
// number of the name in the built-in dictionary, because those numbers change between builds of the program.
//
// Both tables consist of a count, followed by the length and the text of each string. Each event holds its time, ingest
// time and sequence number as differences from the previous event. Then come the index of its kind, one byte of
// class|severity<<4, the number of fields, and the fields. Each field holds the index of its name, one byte of
// type|position<<4, and either a length with that many bytes, or a number.

// errTruncated means that a batch ends too early, or declares more items than it can hold.
var errTruncated = errors.New("it is cut off or damaged")

// These are the sizes of IP addresses.
const (
	ipv4Bytes = 4
	ipv6Bytes = 16
)

// AppendBinary appends the batch in its on-disk format.
func (b *Batch) AppendBinary(dst []byte) []byte {
	// The first pass fills the string tables, which precede the events.
	var fieldNames, kinds stringTable
	var e Event
	for i := range b.heads {
		b.Event(i, &e)
		kinds.indexOf(e.Kind)
		for j := range e.fields {
			// The customName bit marks a name that is not in the dictionary.
			if e.fields[j].name&customName == 0 {
				fieldNames.indexOfName(e.fields[j].name)
			} else {
				fieldNames.indexOf(e.NameOf(&e.fields[j]))
			}
		}
	}
	dst = binary.AppendUvarint(dst, uint64(len(b.heads)))
	dst = fieldNames.append(dst)
	dst = kinds.append(dst)
	var prev Head
	for i := range b.heads {
		b.Event(i, &e)
		dst = binary.AppendVarint(dst, e.Time-prev.Time)
		dst = binary.AppendVarint(dst, e.Ingest-prev.Ingest)
		dst = binary.AppendVarint(dst, int64(e.Sequence-prev.Sequence))
		prev = e.Head
		dst = binary.AppendUvarint(dst, uint64(kinds.indexOf(e.Kind)))
		dst = append(dst, byte(e.Class)|byte(e.Severity)<<4)
		dst = binary.AppendUvarint(dst, uint64(len(e.fields)))
		for j := range e.fields {
			f := &e.fields[j]
			if f.name&customName == 0 {
				dst = binary.AppendUvarint(dst, uint64(fieldNames.indexOfName(f.name)))
			} else {
				dst = binary.AppendUvarint(dst, uint64(fieldNames.indexOf(e.NameOf(f))))
			}
			// position indicates whether the field is a single value, or starts or continues a list.
			dst = append(dst, byte(f.typ)|byte(f.position)<<4)
			switch {
			case f.typ == TypeText, f.typ == TypeIP && f.size == ipv6Bytes:
				dst = binary.AppendUvarint(dst, uint64(f.size))
				// For these types, numberOrOffset is an offset into e.text.
				dst = append(dst, e.text[f.numberOrOffset:][:f.size]...)
			case f.typ == TypeIP:
				// An IPv4 address is stored in numberOrOffset itself.
				dst = binary.AppendUvarint(dst, ipv4Bytes)
				dst = binary.BigEndian.AppendUint32(dst, uint32(f.numberOrOffset))
			default:
				dst = binary.AppendUvarint(dst, f.numberOrOffset)
			}
		}
	}
	return dst
}

// stringTable numbers strings in order of first use.
type stringTable struct {
	list   []string
	byText map[string]int
	byName []int32 // by dictionary Name: the index in list plus one, or 0 if not yet listed
}

func (t *stringTable) indexOf(text string) int {
	index, ok := t.byText[text]
	if !ok {
		if t.byText == nil {
			t.byText = map[string]int{}
		}
		text = strings.Clone(text) // text may alias a batch's buffer
		index = len(t.list)
		t.byText[text] = index
		t.list = append(t.list, text)
	}
	return index
}

// indexOfName is like indexOf for a name of the dictionary. It avoids the map lookup after the first use.
func (t *stringTable) indexOfName(n Name) int {
	if t.byName == nil {
		t.byName = make([]int32, len(names))
	}
	if t.byName[n] == 0 {
		t.byName[n] = int32(t.indexOf(names[n])) + 1
	}
	return int(t.byName[n]) - 1
}

func (t *stringTable) append(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(t.list)))
	for _, s := range t.list {
		dst = append(binary.AppendUvarint(dst, uint64(len(s))), s...)
	}
	return dst
}

// Decode appends to b the events in src, which AppendBinary produced.
func (b *Batch) Decode(src []byte) error {
	d := decoder{src: src}
	const (
		// Lower bounds on the encoded sizes, with which readCount rejects impossible counts.
		eventBytesMin = 5
		fieldBytesMin = 3
	)
	count := d.readCount(eventBytesMin)
	fieldNames := d.readStrings()
	kinds := d.readStrings()
	dictionaryNames := make([]Name, len(fieldNames))
	for i, s := range fieldNames {
		dictionaryNames[i] = nameByText[s]
	}
	var e Event
	var prev Head
	for i := 0; i < count && !d.failed; i++ {
		e.fields = e.fields[:0]
		e.text = e.text[:0]
		e.Time = prev.Time + d.varint()
		e.Ingest = prev.Ingest + d.varint()
		e.Sequence = prev.Sequence + uint64(d.varint())
		e.Kind = d.readTableRef(kinds)
		flags := d.byte()
		e.Class = Class(flags & 0x0f)
		e.Severity = Severity(flags >> 4)
		prev = e.Head
		for range d.readCount(fieldBytesMin) {
			d.readField(&e, fieldNames, dictionaryNames)
		}
		if !d.failed {
			b.Add(&e)
		}
	}
	if d.failed || d.pos < len(d.src) {
		return fmt.Errorf("read batch of events at byte %d of %d: %w", d.pos, len(src), errTruncated)
	}
	return nil
}

// decoder reads numbers and strings. It sets failed when the input is short or invalid.
type decoder struct {
	src    []byte
	pos    int // offset of the next byte; cheaper than reslicing src, which writes a pointer
	failed bool
}

func (d *decoder) uvarint() uint64 {
	// This is the fast path for a number that takes one byte.
	if d.pos < len(d.src) && d.src[d.pos] < 0x80 {
		d.pos++
		return uint64(d.src[d.pos-1])
	}
	return d.longUvarint()
}

func (d *decoder) longUvarint() uint64 {
	v, n := binary.Uvarint(d.src[d.pos:])
	if n <= 0 {
		d.failed = true
		d.pos = len(d.src)
		return 0
	}
	d.pos += n
	return v
}

func (d *decoder) varint() int64 {
	v := d.uvarint()
	// Undo the zigzag encoding.
	return int64(v>>1) ^ -int64(v&1)
}

func (d *decoder) byte() byte {
	if d.pos < len(d.src) {
		d.pos++
		return d.src[d.pos-1]
	}
	d.failed = true
	return 0
}

func (d *decoder) bytes(n uint64) []byte {
	if n > uint64(len(d.src)-d.pos) {
		d.failed = true
		d.pos = len(d.src)
		return nil
	}
	d.pos += int(n)
	return d.src[d.pos-int(n) : d.pos : d.pos]
}

// readCount reads the number of items that follow, each of which takes at least minItemBytes.
func (d *decoder) readCount(minItemBytes int) int {
	n := d.uvarint()
	if n > uint64((len(d.src)-d.pos)/minItemBytes) {
		d.failed = true
		d.pos = len(d.src)
		return 0
	}
	return int(n)
}

func (d *decoder) readStrings() []string {
	list := make([]string, d.readCount(1))
	for i := range list {
		list[i] = string(d.bytes(d.uvarint()))
	}
	return list
}

// readTableRef reads an index, and returns that element of list.
func (d *decoder) readTableRef(list []string) string {
	n := d.uvarint()
	if n >= uint64(len(list)) {
		d.failed = true
		d.pos = len(d.src)
		return ""
	}
	return list[n]
}

// readField reads one field into e. fieldNames is the batch's table of names. dictionaryNames holds the dictionary Name
// of each, or 0 if it has none.
func (d *decoder) readField(e *Event, fieldNames []string, dictionaryNames []Name) {
	nameIndex := d.uvarint()
	flags := d.byte()
	t := Type(flags & 0x0f)
	position := listPosition(flags >> 4)
	outOfRange := nameIndex >= uint64(len(fieldNames)) || t > TypeMAC || position > listNext
	continuesMissingList := position == listNext && len(e.fields) == 0
	if outOfRange || continuesMissingList {
		d.failed = true
		d.pos = len(d.src)
		return
	}
	name := dictionaryNames[nameIndex]
	if name == 0 {
		name = e.Name(fieldNames[nameIndex])
	}
	v := d.uvarint() // the length of a text or an address; otherwise the value itself
	switch t {
	case TypeText:
		if v > TextMax {
			d.failed = true
			d.pos = len(d.src)
			return
		}
		addText(e, name, position, d.bytes(v))
	case TypeIP:
		b := d.bytes(v)
		if v != ipv4Bytes && v != ipv6Bytes {
			d.failed = true
			d.pos = len(d.src)
			return
		}
		f := Field{name: name, typ: t, position: position, size: uint16(v)}
		// After a failure b may be nil, and Decode discards the event.
		if !d.failed {
			if v == ipv4Bytes {
				f.numberOrOffset = uint64(binary.BigEndian.Uint32(b))
			} else {
				f.numberOrOffset = uint64(len(e.text))
				e.text = append(e.text, b...)
			}
		}
		e.fields = append(e.fields, f)
	default:
		e.addNumber(name, t, position, v)
	}
}
