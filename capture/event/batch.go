package event

// Batch holds many events in three pieces of memory.
type Batch struct {
	heads  []entry
	fields []Field
	text   []byte
}

// entry is an event of a batch: its head, and where its fields and text end.
type entry struct {
	Head
	fieldsEnd, textEnd uint32
}

// Reset empties b, keeping its storage.
func (b *Batch) Reset() {
	clear(b.heads)
	b.heads, b.fields, b.text = b.heads[:0], b.fields[:0], b.text[:0]
}

// Len is how many events b holds; Size, about how many bytes they take.
func (b *Batch) Len() int { return len(b.heads) }

// Size is about how many bytes the events take in memory.
func (b *Batch) Size() int { return len(b.heads)*64 + len(b.fields)*16 + len(b.text) }

// Add copies an event.
func (b *Batch) Add(e *Event) {
	b.fields, b.text = append(b.fields, e.fields...), append(b.text, e.text...)
	b.heads = append(b.heads, entry{e.Head, uint32(len(b.fields)), uint32(len(b.text))})
}

// Number gives the events their sequence numbers, one after another from first on.
func (b *Batch) Number(first uint64) {
	for i := range b.heads {
		b.heads[i].Sequence = first + uint64(i)
	}
}

// Event shows event i: e reads the batch's memory until that is changed, and must not be added to.
func (b *Batch) Event(i int, e *Event) {
	var fields, text uint32
	if i > 0 {
		fields, text = b.heads[i-1].fieldsEnd, b.heads[i-1].textEnd
	}
	at := &b.heads[i]
	e.Head = at.Head
	e.fields, e.text = b.fields[fields:at.fieldsEnd:at.fieldsEnd], b.text[text:at.textEnd:at.textEnd]
}
