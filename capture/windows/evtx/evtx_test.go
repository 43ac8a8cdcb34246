package evtx_test

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"fengsui/capture/event"
	"fengsui/capture/windows/evtx"
)

// writer makes a chunk with one record, as Windows would: names and the template stand where they are first used.
type writer struct {
	b     []byte // the chunk
	names map[string]int
}

func (w *writer) u16(n int)            { w.b = binary.LittleEndian.AppendUint16(w.b, uint16(n)) }
func (w *writer) u32(n int)            { w.b = binary.LittleEndian.AppendUint32(w.b, uint32(n)) }
func (w *writer) bytes(b ...byte)      { w.b = append(w.b, b...) }
func (w *writer) set(at, n int)        { binary.LittleEndian.PutUint32(w.b[at:], uint32(n)) }
func (w *writer) hole(n int, typ byte) { w.bytes(0x0d); w.u16(n); w.bytes(typ) }

func (w *writer) text(s string) {
	for _, u := range utf16.Encode([]rune(s)) {
		w.u16(int(u))
	}
}

func (w *writer) name(s string) {
	if at, ok := w.names[s]; ok {
		w.u32(at)
		return
	}
	at := len(w.b) + 4
	w.names[s] = at
	w.u32(at)
	w.u32(0)
	w.u16(0)
	w.u16(len(s))
	w.text(s)
	w.u16(0)
}

// element writes <name attribute=value>inside</name>.
func (w *writer) element(name, attribute string, value func(), inside func()) {
	token := byte(0x01)
	if attribute != "" {
		token = 0x41
	}
	w.bytes(token, 0xff, 0xff)
	w.u32(0)
	w.name(name)
	if attribute != "" {
		w.u32(0)
		w.bytes(0x06)
		w.name(attribute)
		value()
	}
	w.bytes(0x02)
	inside()
	w.bytes(0x04)
}

func (w *writer) literal(s string) func() {
	return func() { w.bytes(0x05, 0x01); w.u16(len(s)); w.text(s) }
}

func nothing() {}

// file is an event log with one record.
func file() []byte {
	w := &writer{b: make([]byte, 512), names: map[string]int{}}
	copy(w.b, "ElfChnk\x00")
	record := len(w.b)
	w.bytes(0x2a, 0x2a, 0, 0)
	w.u32(0)
	w.u32(7)
	w.u32(0)
	w.b = binary.LittleEndian.AppendUint64(w.b, 133801632000000000) // 2025
	w.bytes(0x0f, 1, 1, 0, 0x0c, 1)
	w.u32(1)
	w.u32(len(w.b) + 4)
	w.u32(0)
	w.bytes(make([]byte, 16)...)
	size := len(w.b)
	w.u32(0)
	w.bytes(0x0f, 1, 1, 0)
	w.element("Event", "xmlns", w.literal("x"), func() {
		w.element("System", "", nil, func() {
			w.element("Provider", "Name", w.literal("P"), nothing)
			w.element("EventID", "Qualifiers", func() { w.hole(9, 6) }, func() { w.hole(0, 6) })
			w.element("Channel", "", nil, w.literal("Security"))
		})
		w.element("EventData", "", nil, func() {
			w.element("Data", "Name", w.literal("Image"), func() { w.hole(1, 1) })
			w.element("Data", "Name", w.literal("Id"), func() { w.hole(2, 0x15) })
			w.element("Data", "", nil, func() { w.hole(3, 0x81) })
			w.element("Data", "Name", w.literal("User"), func() { w.hole(4, 0x13) })
		})
	})
	w.bytes(0)
	w.set(size, len(w.b)-size-4)
	sid := []byte{1, 1, 0, 0, 0, 0, 0, 5, 18, 0, 0, 0}
	w.u32(5)
	for _, v := range []struct{ size, typ int }{{2, 6}, {10, 1}, {8, 0x15}, {8, 0x81}, {len(sid), 0x13}} {
		w.u16(v.size)
		w.bytes(byte(v.typ), 0)
	}
	w.u16(4624)
	w.text(`C:\中文`)
	w.b = binary.LittleEndian.AppendUint64(w.b, 0x3e7)
	w.text("a\x00b\x00")
	w.bytes(sid...)
	w.u32(0)
	w.set(record+4, len(w.b)-record)
	return slices.Concat(fileHead(), w.b, make([]byte, 65536-len(w.b)))
}

func fileHead() []byte {
	head := make([]byte, 4096)
	copy(head, "ElfFile\x00")
	return head
}

func TestRead(t *testing.T) {
	var e event.Event
	var got []string
	bad, err := evtx.Read(bytes.NewReader(file()), &e, func() { got = append(got, string(e.AppendJSON(nil))) })
	if bad > 0 || err != nil || len(got) != 1 {
		t.Fatalf("%d records, %d bad, %v", len(got), bad, err)
	}
	want := `{"@timestamp":"2025-01-01T00:00:00.000000000Z","event.dataset":"","winlog.provider_name":"P","winlog.event_id":4624,"winlog.channel":"Security",` +
		`"process.executable":"C:\\中文","winlog.event_data.Id":"0x3e7","winlog.event_data.Data":["a","b"],"winlog.event_data.User":"S-1-5-18"}`
	if got[0] != want {
		t.Errorf("\n got %s\nwant %s", got[0], want)
	}
}

// TestDamaged reads files that are cut or changed: no record of it is better than a wrong one, and the next is read.
func TestDamaged(t *testing.T) {
	good := file()
	chunk := good[4096:]
	f := func(what string, text []byte, records int, bad uint64, fails bool) {
		t.Helper()
		var e event.Event
		n := 0
		b, err := evtx.Read(bytes.NewReader(text), &e, func() { n++ })
		if n != records || b != bad || (err != nil) != fails {
			t.Errorf("%s: %d records, %d bad, %v", what, n, b, err)
		}
	}
	f("empty", nil, 0, 0, true)
	f("other", []byte(strings.Repeat("x", 5000)), 0, 0, true)
	f("cut", good[:4096+3000], 1, 0, false)
	f("a broken chunk before",
		append(append(append([]byte(nil), good[:4096]...), bytes.Repeat([]byte{7}, 65536)...), chunk...), 1, 1, false)
	long := bytes.Clone(good)
	binary.LittleEndian.PutUint32(long[4096+512+4:], 1<<30)
	f("a record that is too long", long, 0, 1, false)
	self := bytes.Clone(good) // the template points at the record that uses it
	binary.LittleEndian.PutUint32(self[4096+512+24+10:], 512+24-24)
	f("a template within itself", self, 0, 1, false)
}

func FuzzRead(f *testing.F) {
	f.Add(file()[4096 : 4096+2048])
	f.Fuzz(func(t *testing.T, chunk []byte) {
		var e event.Event
		if _, err := evtx.Read(bytes.NewReader(slices.Concat(fileHead(), chunk)), &e, func() {
			e.AppendJSON(nil)
		}); err != nil {
			t.Error(err)
		}
	})
}
