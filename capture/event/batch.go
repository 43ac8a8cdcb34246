package event

import (
	"unsafe"

	"fengsui/capture/internal/prefetch"
)

// Batch holds many events in three contiguous slices.
type Batch struct {
	heads  []entry
	fields []Field
	text   []byte
}

// entry describes one event of a batch: its header and the end offsets of its fields and text.
type entry struct {
	Head
	fieldsEnd, textEnd uint32
}

// Reset empties b, keeping its storage.
func (b *Batch) Reset() {
	clear(b.heads)
	b.heads = b.heads[:0]
	b.fields = b.fields[:0]
	b.text = b.text[:0]
}

// Len returns the number of events in b.
func (b *Batch) Len() int { return len(b.heads) }

// Size returns the approximate memory use of the events in bytes.
func (b *Batch) Size() int {
	const (
		entryBytes = 64
		fieldBytes = 16
	)
	return len(b.heads)*entryBytes + len(b.fields)*fieldBytes + len(b.text)
}

// Add appends a copy of e.
func (b *Batch) Add(e *Event) {
	b.fields = append(b.fields, e.fields...)
	b.text = append(b.text, e.text...)
	b.heads = append(b.heads, entry{Head: e.Head, fieldsEnd: uint32(len(b.fields)), textEnd: uint32(len(b.text))})
}

// CopyTo makes dst a copy of b, and reuses the memory of dst.
func (b *Batch) CopyTo(dst *Batch) {
	dst.heads = append(dst.heads[:0], b.heads...)
	dst.fields = append(dst.fields[:0], b.fields...)
	dst.text = append(dst.text[:0], b.text...)
}

// AddWithout is like Add, but leaves out a field that has one text value, and does not copy that text.
func (b *Batch) AddWithout(e *Event, name Name) {
	position := e.findPosition(name)
	if position < 0 || e.fields[position].typ != TypeText || e.fields[position].InList() {
		b.Add(e)
		return
	}
	gapStart, gapSize := e.fields[position].numberOrOffset, uint64(e.fields[position].size)
	b.text = append(b.text, e.text[:gapStart]...)
	b.text = append(b.text, e.text[gapStart+gapSize:]...)
	first := len(b.fields)
	b.fields = append(b.fields, e.fields[:position]...)
	b.fields = append(b.fields, e.fields[position+1:]...)
	for i := first; i < len(b.fields); i++ {
		f := &b.fields[i]
		if f.name&customName != 0 && uint64(f.name&^customName) > gapStart {
			f.name -= Name(gapSize)
		}
		isInText := f.typ == TypeText || f.typ == TypeIP && f.size == ipv6Bytes
		if isInText && f.numberOrOffset > gapStart {
			f.numberOrOffset -= gapSize
		}
	}
	b.heads = append(b.heads, entry{Head: e.Head, fieldsEnd: uint32(len(b.fields)), textEnd: uint32(len(b.text))})
}

// Number assigns consecutive sequence numbers to the events, starting at first.
func (b *Batch) Number(first uint64) {
	for i := range b.heads {
		b.heads[i].Sequence = first + uint64(i)
	}
}

// Head returns the attributes of event i.
func (b *Batch) Head(i int) Head { return b.heads[i].Head }

// Event sets e to a view of event i. e shares the batch's memory, is valid until the batch changes, and must not be
// appended to.
func (b *Batch) Event(i int, e *Event) {
	b.viewWithoutIndex(i, e)
	b.prefetchAfter(i)
	e.index.rebuild(e.fields)
}

// prefetchAfter starts to load the event after event i. Batches are read in order, and do not fit the nearest caches.
func (b *Batch) prefetchAfter(i int) {
	if i+1 >= len(b.heads) {
		return
	}
	const maxBytes = 1024
	current, next := &b.heads[i], &b.heads[i+1]
	if fields := b.fields[current.fieldsEnd:next.fieldsEnd]; len(fields) > 0 {
		prefetch.Range(unsafe.Pointer(&fields[0]), min(len(fields)*int(unsafe.Sizeof(Field{})), maxBytes))
	}
	if text := b.text[current.textEnd:next.textEnd]; len(text) > 0 {
		prefetch.Range(unsafe.Pointer(&text[0]), min(len(text), maxBytes))
	}
}

// viewWithoutIndex is like Event, for a caller that looks up no field by its name.
func (b *Batch) viewWithoutIndex(i int, e *Event) {
	var fieldsStart, textStart uint32
	if i > 0 {
		fieldsStart = b.heads[i-1].fieldsEnd
		textStart = b.heads[i-1].textEnd
	}
	head := &b.heads[i]
	e.Head = head.Head
	e.fields = b.fields[fieldsStart:head.fieldsEnd:head.fieldsEnd]
	e.text = b.text[textStart:head.textEnd:head.textEnd]
}
