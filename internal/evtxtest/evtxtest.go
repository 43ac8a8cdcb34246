// Package evtxtest writes Windows event log files for tests. Like Windows, it stores names and templates where a chunk
// first uses them, and nests the template of an event's data in that of the event.
package evtxtest

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"
	"unicode/utf16"
)

// These are the sizes of the parts of a file.
const (
	HeaderSize      = 4096
	ChunkSize       = 64 << 10
	ChunkHeaderSize = 512
)

// Event is one record.
type Event struct {
	Number                      uint64
	Time                        time.Time
	ID                          uint16
	Provider, Channel, Computer string
	Data                        []Value
	// PlainData writes EventData without a template, as Defender does. All values in Data must then be strings.
	PlainData bool
}

// Value is a Data element. Name may be empty. Type is the value type of binary XML: 0x01 for a string, 0x81 for a list
// of strings, 0x06 for a uint16, 0x0a for a uint64, 0x11 for a FILETIME and 0x15 for a hexadecimal uint64.
type Value struct {
	Name  string
	Type  byte
	Bytes []byte
}

// Text returns a string value.
func Text(name, text string) Value { return Value{name, 0x01, encodeUTF16(text)} }

// Texts returns a list of strings without a name, as classic events have.
func Texts(items ...string) Value {
	return Value{"", 0x81, encodeUTF16(strings.Join(items, "\x00") + "\x00")}
}

// Hex returns a number that is shown in hexadecimal.
func Hex(name string, n uint64) Value {
	return Value{name, 0x15, binary.LittleEndian.AppendUint64(nil, n)}
}

// Number returns a number that is shown in decimal.
func Number(name string, n uint64) Value {
	return Value{name, 0x0a, binary.LittleEndian.AppendUint64(nil, n)}
}

func encodeUTF16(text string) (b []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		b = binary.LittleEndian.AppendUint16(b, unit)
	}
	return b
}

// File returns an event log that consists of the chunks.
func File(chunks ...[]byte) []byte {
	header := make([]byte, HeaderSize)
	copy(header, "ElfFile\x00")
	binary.LittleEndian.PutUint16(header[42:], uint16(len(chunks))) // the number of chunks
	return slices.Concat(header, slices.Concat(chunks...))
}

// Chunk returns a chunk with the events. It panics if they do not fit.
func Chunk(events ...Event) []byte {
	w := &writer{b: make([]byte, ChunkHeaderSize), names: map[string]int{}, templates: map[string]int{}}
	copy(w.b, "ElfChnk\x00")
	for _, e := range events {
		w.writeRecord(e)
	}
	// The header has the first and last record number at offsets 24 and 32, and the start of the free space at 48.
	if len(events) > 0 {
		binary.LittleEndian.PutUint64(w.b[24:], events[0].Number)
		binary.LittleEndian.PutUint64(w.b[32:], events[len(events)-1].Number)
	}
	w.set32(48, len(w.b))
	return append(w.b, make([]byte, ChunkSize-len(w.b))...)
}

// writer builds one chunk in b. Events are encoded as binary XML ([MS-EVEN6] 2.2.12), and all offsets count from the
// start of the chunk.
type writer struct {
	b                []byte
	names, templates map[string]int // offsets of their definitions
	inTemplate       bool
}

func (w *writer) write(b ...byte) { w.b = append(w.b, b...) }
func (w *writer) write16(n int)   { w.b = binary.LittleEndian.AppendUint16(w.b, uint16(n)) }
func (w *writer) write32(n int)   { w.b = binary.LittleEndian.AppendUint32(w.b, uint32(n)) }
func (w *writer) set32(at, n int) { binary.LittleEndian.PutUint32(w.b[at:], uint32(n)) }

func (w *writer) writeRecord(e Event) {
	start := len(w.b)
	// A FILETIME counts ticks of 100 ns since 1601. The constant is the number of ticks from then until 1970.
	ticks := binary.LittleEndian.AppendUint64(nil, uint64(e.Time.UnixNano()/100+116444736000000000))
	w.write(0x2a, 0x2a, 0, 0, 0, 0, 0, 0) // the signature, and room for the record's size
	w.b = binary.LittleEndian.AppendUint64(w.b, e.Number)
	w.write(ticks...)
	w.writeTemplate("Event", func() {
		w.writeElement("Event", "xmlns", w.literal(encodeUTF16(namespace)), func() {
			w.writeElement("System", "", nil, func() {
				w.writeElement("Provider", "Name", w.substitution(0), nil)
				w.writeElement("EventID", "Qualifiers", w.substitution(1), w.substitution(2))
				w.writeElement("TimeCreated", "SystemTime", w.substitution(3), nil)
				w.writeElement("EventRecordID", "", nil, w.substitution(4))
				w.writeElement("Channel", "", nil, w.substitution(5))
				w.writeElement("Computer", "", nil, w.substitution(6))
			})
			w.substitution(7)()
		})
	})
	// These values fill the substitutions 0 to 7 above. Qualifiers is empty, and the last value is the event's data.
	w.writeValues([]Value{
		Text("", e.Provider),
		{},
		{Type: 0x06, Bytes: binary.LittleEndian.AppendUint16(nil, e.ID)},
		{Type: 0x11, Bytes: ticks},
		Number("", e.Number),
		Text("", e.Channel),
		Text("", e.Computer),
		{Type: typeBinaryXML},
	}, func() { w.writeEventData(e) })
	// The record's size is stored both at its end and after its signature.
	w.write32(len(w.b) + 4 - start)
	w.set32(start+4, len(w.b)-start)
}

const (
	namespace     = "http://schemas.microsoft.com/win/2004/08/events/event"
	typeBinaryXML = 0x21
)

func (w *writer) writeEventData(e Event) {
	writeElements := func() {
		w.writeElement("EventData", "", nil, func() {
			for i, v := range e.Data {
				content := w.substitution(i)
				if e.PlainData {
					content = w.literal(v.Bytes)
				}
				if v.Name == "" {
					w.writeElement("Data", "", nil, content)
				} else {
					w.writeElement("Data", "Name", w.literal(encodeUTF16(v.Name)), content)
				}
			}
		})
	}
	if e.PlainData {
		w.write(0x0f, 1, 1, 0) // fragment header
		writeElements()
		w.write(0) // end of the fragment
		return
	}
	var key strings.Builder
	for _, v := range e.Data {
		key.WriteString(v.Name + ",")
	}
	w.writeTemplate(key.String(), writeElements)
	w.writeValues(e.Data, nil)
}

// writeTemplate writes a reference to the template that key identifies. On the template's first use in the chunk, its
// definition follows the reference, and writeBody writes its elements.
func (w *writer) writeTemplate(key string, writeBody func()) {
	// A fragment header (0x0f) is followed by a template instance (0x0c) with the ID 0.
	w.write(0x0f, 1, 1, 0, 0x0c, 1, 0, 0, 0, 0)
	if at, ok := w.templates[key]; ok {
		w.write32(at)
		return
	}
	w.templates[key] = len(w.b) + 4
	w.write32(len(w.b) + 4)
	w.write(make([]byte, 24)...) // the offset of the next template, the GUID, and room for the body's size
	body := len(w.b)
	w.inTemplate = true
	w.write(0x0f, 1, 1, 0) // fragment header
	writeBody()
	w.write(0) // end of the fragment
	w.inTemplate = false
	w.set32(body-4, len(w.b)-body)
}

// writeValues writes the values of a template. writeNested writes the value that holds binary XML. The values are
// preceded by their count and by one descriptor each, which has the size in its low 16 bits and the type above them.
func (w *writer) writeValues(values []Value, writeNested func()) {
	w.write32(len(values))
	descriptors := len(w.b)
	w.write(make([]byte, 4*len(values))...)
	for i, v := range values {
		start := len(w.b)
		w.write(v.Bytes...)
		if v.Type == typeBinaryXML {
			writeNested()
		}
		w.set32(descriptors+4*i, int(v.Type)<<16|(len(w.b)-start))
	}
}

// writeElement writes <name attribute=value>content</name>. attribute and content may be missing.
func (w *writer) writeElement(name, attribute string, value, content func()) {
	if attribute == "" {
		w.write(0x01) // start of an element
	} else {
		w.write(0x41) // start of an element with attributes
	}
	if w.inTemplate {
		w.write16(0xffff) // the dependency ID, which only elements of a template have; 0xffff means none
	}
	w.write32(0) // the element's size, left unset
	w.writeName(name)
	if attribute != "" {
		w.write32(0)  // the size of the attribute list, left unset
		w.write(0x06) // an attribute
		w.writeName(attribute)
		value()
	}
	if content == nil {
		w.write(0x03) // "/>"
		return
	}
	w.write(0x02) // ">"
	content()
	w.write(0x04) // the end tag
}

// writeName writes the offset of a name's definition. On the name's first use in the chunk, the definition follows.
func (w *writer) writeName(name string) {
	if at, ok := w.names[name]; ok {
		w.write32(at)
		return
	}
	w.names[name] = len(w.b) + 4
	w.write32(len(w.b) + 4)
	w.write(make([]byte, 6)...) // the offset of the next name, and the name's hash
	w.write16(len(name))
	w.write(encodeUTF16(name)...)
	w.write16(0)
}

// literal returns a function that writes UTF-16 text as a value (0x05) of the type string (0x01).
func (w *writer) literal(text []byte) func() {
	return func() {
		w.write(0x05, 0x01)
		w.write16(len(text) / 2)
		w.write(text...)
	}
}

// substitution returns a function that writes a placeholder (0x0e) for the template's value with the given index.
func (w *writer) substitution(index int) func() {
	return func() { w.write(0x0e, byte(index), 0, 0) }
}
