package event

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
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

// These are lower bounds on the encoded sizes, with which the decoder rejects impossible counts.
const (
	eventBytesMin = 5
	fieldBytesMin = 3
)

// AppendBinary appends the batch in its on-disk format.
func (b *Batch) AppendBinary(dst []byte) []byte {
	start := len(dst)
	dst = slices.Grow(dst, b.Size())
	var fieldNames, kinds stringTable
	var e Event
	var prev Head
	kindIndex := -1
	for i := range b.heads {
		b.viewWithoutIndex(i, &e)
		dst = binary.AppendVarint(dst, e.Time-prev.Time)
		dst = binary.AppendVarint(dst, e.Ingest-prev.Ingest)
		dst = binary.AppendVarint(dst, int64(e.Sequence-prev.Sequence))
		if kindIndex < 0 || e.Kind != prev.Kind {
			kindIndex = kinds.indexOf(e.Kind)
		}
		prev = e.Head
		dst = binary.AppendUvarint(dst, uint64(kindIndex))
		dst = append(dst, byte(e.Class)|byte(e.Severity)<<4)
		dst = e.appendFields(dst, &fieldNames)
	}
	// The tables precede the events, but are complete only now.
	tables := binary.AppendUvarint(nil, uint64(len(b.heads)))
	tables = fieldNames.append(tables)
	tables = kinds.append(tables)
	return slices.Insert(dst, start, tables...)
}

// appendFields appends the number of the event's fields and the fields, and adds their names to the table.
func (e *Event) appendFields(dst []byte, fieldNames *stringTable) []byte {
	if fieldNames.byName == nil {
		fieldNames.byName = make([]int32, len(names))
	}
	dst = binary.AppendUvarint(dst, uint64(len(e.fields)))
	for i := range e.fields {
		f := &e.fields[i]
		var nameIndex int
		// The customName bit marks a name that is not in the dictionary.
		switch {
		case f.name&customName != 0:
			nameIndex = fieldNames.indexOf(e.NameOf(f))
		case fieldNames.byName[f.name] != 0:
			nameIndex = int(fieldNames.byName[f.name]) - 1
		default:
			nameIndex = fieldNames.indexOf(names[f.name])
			fieldNames.byName[f.name] = int32(nameIndex) + 1
		}
		dst = binary.AppendUvarint(dst, uint64(nameIndex))
		// position indicates whether the field is a single value, or starts or continues a list.
		dst = append(dst, byte(f.typ)|byte(f.position)<<4)
		switch {
		case f.typ == TypeText, f.typ == TypeIP && f.size == ipv6Bytes:
			dst = binary.AppendUvarint(dst, uint64(f.size))
			// For these types, numberOrOffset is an offset into e.text.
			dst = append(dst, e.text[f.numberOrOffset:][:f.size]...)
		case f.typ == TypeIP:
			// An IPv4 address is stored in numberOrOffset itself.
			dst = append(dst, ipv4Bytes)
			dst = binary.BigEndian.AppendUint32(dst, uint32(f.numberOrOffset))
		default:
			dst = binary.AppendUvarint(dst, f.numberOrOffset)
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
	count := d.readCount(eventBytesMin)
	d.fieldNames = d.readStrings()
	kinds := d.readStrings()
	d.dictionaryNames = make([]Name, len(d.fieldNames))
	for i, s := range d.fieldNames {
		d.dictionaryNames[i], _ = Lookup(s)
	}
	var head Head
	for i := 0; i < count && !d.failed; i++ {
		head.Time += d.varint()
		head.Ingest += d.varint()
		head.Sequence += uint64(d.varint())
		head.Kind = d.readTableRef(kinds)
		flags := d.byte()
		head.Class = Class(flags & 0x0f)
		head.Severity = Severity(flags >> 4)
		d.readEvent(b, head)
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

	fieldNames      []string // the batch's table of names
	dictionaryNames []Name   // the dictionary Name of each, or 0 if it has none
}

func (d *decoder) fail() {
	d.failed = true
	d.pos = len(d.src)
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
		d.fail()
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
		d.fail()
		return nil
	}
	d.pos += int(n)
	return d.src[d.pos-int(n) : d.pos : d.pos]
}

// readCount reads the number of items that follow, each of which takes at least minItemBytes.
func (d *decoder) readCount(minItemBytes int) int {
	n := d.uvarint()
	if n > uint64((len(d.src)-d.pos)/minItemBytes) {
		d.fail()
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
		d.fail()
		return ""
	}
	return list[n]
}

// readEvent reads the fields of one event, and adds the event to b unless they are damaged.
//
// The event's text is its encoded fields as they are, because one copy is faster than one for each value. The custom
// names follow them.
func (d *decoder) readEvent(b *Batch, head Head) {
	count := d.readCount(fieldBytesMin)
	fieldsStart, textStart, encodedStart := len(b.fields), len(b.text), d.pos
	b.fields = slices.Grow(b.fields, count)
	fields := b.fields[fieldsStart : fieldsStart+count]
	hasCustomNames := false
	for i := range fields {
		d.readField(&fields[i], encodedStart)
		hasCustomNames = hasCustomNames || fields[i].name&customName != 0
	}
	if count > 0 && fields[0].position == listNext {
		d.fail()
	}
	if d.failed {
		return
	}
	b.fields = b.fields[:fieldsStart+count]
	b.text = append(b.text, d.src[encodedStart:d.pos]...)
	for i := 0; hasCustomNames && i < count; i++ {
		if f := &fields[i]; f.name&customName != 0 {
			name := d.fieldNames[f.name&^customName]
			f.name = customName | Name(len(b.text)-textStart)
			b.text = appendCustomName(b.text, name)
		}
	}
	b.heads = append(b.heads, entry{Head: head, fieldsEnd: uint32(len(b.fields)), textEnd: uint32(len(b.text))})
}

// readField reads one field into f. The offset of its value counts from encodedStart. A custom name is left as its
// index in d.fieldNames, with the customName bit.
func (d *decoder) readField(f *Field, encodedStart int) {
	nameIndex := d.uvarint()
	flags := d.byte()
	v := d.uvarint() // the length of a text or an address; otherwise the value itself
	*f = Field{typ: Type(flags & 0x0f), position: listPosition(flags >> 4), numberOrOffset: v}
	if nameIndex >= uint64(len(d.dictionaryNames)) || f.typ > TypeMAC || f.position > listNext {
		d.fail()
		return
	}
	f.name = d.dictionaryNames[nameIndex]
	if f.name == 0 {
		f.name = customName | Name(nameIndex)
	}
	switch {
	case f.typ == TypeText && v <= TextMax, f.typ == TypeIP && v == ipv6Bytes:
		f.size = uint16(v)
		f.numberOrOffset = uint64(d.pos - encodedStart)
		d.bytes(v)
	case f.typ == TypeIP && v == ipv4Bytes:
		f.size = ipv4Bytes
		if address := d.bytes(v); !d.failed {
			f.numberOrOffset = uint64(binary.BigEndian.Uint32(address))
		}
	case f.typ == TypeText, f.typ == TypeIP:
		d.fail()
	}
}
