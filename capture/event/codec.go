package event

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
)

// A batch on disk: the texts it needs more than once (names of fields, kinds), then the events, numbers as varints. Numbers of names hold
// for one build of the program, so none is written: a field has the place of its name in the list in front.
//
//	batch = count names kinds event…          names, kinds = count (length text)…
//	event = time-difference ingest-difference sequence-difference kind class|severity<<4 fields field…
//	field = name type|row<<4 (length text | number)

// errCut says that a batch ends before it should, or counts more than it can hold.
var errCut = errors.New("it is cut off or damaged")

// AppendBinary appends the batch as it is kept on disk.
func (b *Batch) AppendBinary(dst []byte) []byte {
	var fields, kinds places
	var e Event
	for i := range b.heads {
		b.Event(i, &e)
		kinds.of(e.Kind)
		for j := range e.fields {
			if e.fields[j].name&ownName == 0 {
				fields.known(e.fields[j].name)
			} else {
				fields.of(e.NameOf(&e.fields[j]))
			}
		}
	}
	dst = binary.AppendUvarint(dst, uint64(len(b.heads)))
	dst = kinds.append(fields.append(dst))
	var before Head
	for i := range b.heads {
		b.Event(i, &e)
		dst = binary.AppendVarint(dst, e.Time-before.Time)
		dst = binary.AppendVarint(dst, e.Ingest-before.Ingest)
		dst = binary.AppendVarint(dst, int64(e.Sequence-before.Sequence))
		before = e.Head
		dst = binary.AppendUvarint(dst, uint64(kinds.of(e.Kind)))
		dst = append(dst, byte(e.Class)|byte(e.Severity)<<4)
		dst = binary.AppendUvarint(dst, uint64(len(e.fields)))
		for j := range e.fields {
			f := &e.fields[j]
			if f.name&ownName == 0 {
				dst = binary.AppendUvarint(dst, uint64(fields.known(f.name)))
			} else {
				dst = binary.AppendUvarint(dst, uint64(fields.of(e.NameOf(f))))
			}
			dst = append(dst, byte(f.typ)|byte(f.row)<<4)
			switch {
			case f.typ == TypeText || f.typ == TypeIP && f.size == 16:
				dst = binary.AppendUvarint(dst, uint64(f.size))
				dst = append(dst, e.text[f.word:][:f.size]...)
			case f.typ == TypeIP:
				dst = binary.AppendUvarint(dst, 4)
				dst = binary.BigEndian.AppendUint32(dst, uint32(f.word))
			default:
				dst = binary.AppendUvarint(dst, f.word)
			}
		}
	}
	return dst
}

// places numbers texts in the order they are met.
type places struct {
	list   []string
	byText map[string]int
	byName []int32 // place of a dictionary name plus one
}

func (p *places) of(text string) int {
	at, ok := p.byText[text]
	if !ok {
		if p.byText == nil {
			p.byText = map[string]int{}
		}
		text = strings.Clone(text) // it may lie in a batch
		at = len(p.list)
		p.byText[text], p.list = at, append(p.list, text)
	}
	return at
}

func (p *places) known(n Name) int {
	if p.byName == nil {
		p.byName = make([]int32, len(names))
	}
	if p.byName[n] == 0 {
		p.byName[n] = int32(p.of(names[n])) + 1
	}
	return int(p.byName[n]) - 1
}

func (p *places) append(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(p.list)))
	for _, s := range p.list {
		dst = append(binary.AppendUvarint(dst, uint64(len(s))), s...)
	}
	return dst
}

// Decode adds the events of what AppendBinary wrote.
func (b *Batch) Decode(src []byte) error {
	d := decoder{src: src}
	count := d.count(5)
	fields, kinds := d.texts(), d.texts()
	known := make([]Name, len(fields))
	for i, s := range fields {
		known[i] = numbers[s]
	}
	var e Event
	var before Head
	for i := 0; i < count && !d.bad; i++ {
		e.fields, e.text = e.fields[:0], e.text[:0]
		e.Time, e.Ingest = before.Time+d.varint(), before.Ingest+d.varint()
		e.Sequence = before.Sequence + uint64(d.varint())
		e.Kind = d.pick(kinds)
		flags := d.byte()
		e.Class, e.Severity = Class(flags&15), Severity(flags>>4)
		before = e.Head
		for range d.count(3) {
			d.field(&e, fields, known)
		}
		if !d.bad {
			b.Add(&e)
		}
	}
	if d.bad || d.at < len(d.src) {
		return fmt.Errorf("read batch of events at byte %d of %d: %w", d.at, len(src), errCut)
	}
	return nil
}

// decoder reads numbers and texts until something is not there.
type decoder struct {
	src []byte
	at  int // moving a slice instead would write a pointer for every number
	bad bool
}

func (d *decoder) uvarint() uint64 {
	if d.at < len(d.src) && d.src[d.at] < 0x80 {
		d.at++
		return uint64(d.src[d.at-1])
	}
	return d.longUvarint()
}

func (d *decoder) longUvarint() uint64 {
	v, n := binary.Uvarint(d.src[d.at:])
	if n <= 0 {
		d.bad, d.at = true, len(d.src)
		return 0
	}
	d.at += n
	return v
}

func (d *decoder) varint() int64 {
	v := d.uvarint()
	return int64(v>>1) ^ -int64(v&1)
}

func (d *decoder) byte() byte {
	if d.at < len(d.src) {
		d.at++
		return d.src[d.at-1]
	}
	d.bad = true
	return 0
}

func (d *decoder) bytes(n uint64) []byte {
	if n > uint64(len(d.src)-d.at) {
		d.bad, d.at = true, len(d.src)
		return nil
	}
	d.at += int(n)
	return d.src[d.at-int(n) : d.at : d.at]
}

// count reads how many things follow, each of which takes at least least bytes.
func (d *decoder) count(least int) int {
	n := d.uvarint()
	if n > uint64((len(d.src)-d.at)/least) {
		d.bad, d.at = true, len(d.src)
		return 0
	}
	return int(n)
}

func (d *decoder) texts() []string {
	list := make([]string, d.count(1))
	for i := range list {
		list[i] = string(d.bytes(d.uvarint()))
	}
	return list
}

func (d *decoder) pick(list []string) string {
	n := d.uvarint()
	if n >= uint64(len(list)) {
		d.bad, d.at = true, len(d.src)
		return ""
	}
	return list[n]
}

func (d *decoder) field(e *Event, fields []string, known []Name) {
	at := d.uvarint()
	flags := d.byte()
	t, r := Type(flags&15), row(flags>>4)
	if at >= uint64(len(fields)) || t > TypeMAC || r > next || r == next && len(e.fields) == 0 {
		d.bad, d.at = true, len(d.src)
		return
	}
	name := known[at]
	if name == 0 {
		name = e.Name(fields[at])
	}
	v := d.uvarint()
	switch t {
	case TypeText:
		if v > TextMax {
			d.bad, d.at = true, len(d.src)
			return
		}
		put(e, name, r, d.bytes(v))
	case TypeIP:
		b := d.bytes(v)
		if v != 4 && v != 16 {
			d.bad, d.at = true, len(d.src)
			return
		}
		f := Field{name: name, typ: t, row: r, size: uint16(v)}
		if v == 4 && !d.bad {
			f.word = uint64(binary.BigEndian.Uint32(b))
		} else if !d.bad {
			f.word = uint64(len(e.text))
			e.text = append(e.text, b...)
		}
		e.fields = append(e.fields, f)
	default:
		e.number(name, t, r, v)
	}
}
