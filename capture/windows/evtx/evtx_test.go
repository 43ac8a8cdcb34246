package evtx_test

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/windows/evtx"
	"fengsui/internal/evtxtest"
)

const firstRecord = evtxtest.HeaderSize + evtxtest.ChunkHeaderSize

func newEvent(number uint64, data ...evtxtest.Value) evtxtest.Event {
	return evtxtest.Event{
		Number: number, Time: time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC),
		ID: 4624, Provider: "P", Channel: "Security", Data: data,
	}
}

// allTypes has a value of each common type.
var allTypes = newEvent(7,
	evtxtest.Text("Image", `C:\中文`),
	evtxtest.Text("Script", "a < \"b\" &amp;\r\n\x01😀\x00"),
	evtxtest.Hex("Id", 0x3e7),
	evtxtest.Texts("a", "b"),
	evtxtest.Value{Name: "User", Type: 0x13, Bytes: []byte{1, 1, 0, 0, 0, 0, 0, 5, 18, 0, 0, 0}},
	evtxtest.Value{Name: "Guid", Type: 0x0f, Bytes: []byte{4, 3, 2, 1, 6, 5, 8, 7, 9, 10, 11, 12, 13, 14, 15, 16}},
	evtxtest.Value{Name: "Signed", Type: 0x05, Bytes: []byte{0xfe, 0xff}},
	evtxtest.Value{Name: "Numbers", Type: 0x86, Bytes: []byte{1, 0, 2, 0}},
	evtxtest.Value{Name: "Never", Type: 0x11, Bytes: make([]byte, 8)},
)

func readJSON(t *testing.T, file []byte) (events []string) {
	t.Helper()
	var e event.Event
	bad, err := evtx.Read(bytes.NewReader(file), &e, func() { events = append(events, string(e.AppendJSON(nil))) })
	if bad > 0 || err != nil {
		t.Fatalf("%d bad records, %v", bad, err)
	}
	return events
}

func TestRead(t *testing.T) {
	want := `{"@timestamp":"2025-01-01T00:00:00.000000000Z","event.dataset":"","winlog.provider_name":"P",` +
		`"winlog.event_id":4624,"winlog.record_id":7,"winlog.channel":"Security","process.executable":"C:\\中文",` +
		`"winlog.event_data.Script":"a < \"b\" &amp;\r\n\u0001😀","winlog.event_data.Id":"0x3e7",` +
		`"winlog.event_data.Data":["a","b"],"winlog.event_data.User":"S-1-5-18",` +
		`"winlog.event_data.Guid":"{01020304-0506-0708-090A-0B0C0D0E0F10}","winlog.event_data.Signed":"-2",` +
		`"winlog.event_data.Numbers":[1,"2"],"winlog.event_data.Never":"1601-01-01T00:00:00Z"}`
	// The second record uses the compiled templates, and the last chunk has another template at the same offset.
	other := evtxtest.Chunk(newEvent(8, evtxtest.Text("Other", "x")))
	got := readJSON(t, evtxtest.File(evtxtest.Chunk(allTypes, allTypes), other))
	if len(got) != 3 || got[0] != want || got[1] != want || !strings.HasSuffix(got[2], `Other":"x"}`) {
		t.Errorf("\n got %s\nwant %s", strings.Join(got, "\n"), want)
	}
}

func TestElementsOutsideATemplate(t *testing.T) {
	e := newEvent(1, evtxtest.Text("Threat Name", "Trojan:Win32/Test"), evtxtest.Text("Path", `C:\a.exe`))
	want := readJSON(t, evtxtest.File(evtxtest.Chunk(e)))
	e.PlainData = true
	got := readJSON(t, evtxtest.File(evtxtest.Chunk(e)))
	if !slices.Equal(got, want) || !strings.Contains(got[0], `ThreatName":"Trojan:Win32/Test"`) {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
}

func TestRecordsInFreeSpaceAreLeftOut(t *testing.T) {
	chunk := evtxtest.Chunk(newEvent(1), newEvent(2))
	copy(chunk, evtxtest.Chunk(newEvent(1))[:evtxtest.ChunkHeaderSize])
	if got := readJSON(t, evtxtest.File(chunk)); len(got) != 1 {
		t.Errorf("got %s, want the first record only", got)
	}
}

func TestSpaceBehindTheAnnouncedChunks(t *testing.T) {
	chunk := evtxtest.Chunk(newEvent(1))
	leftovers := bytes.Repeat([]byte{7}, evtxtest.ChunkSize+1000)
	for name, c := range map[string]struct {
		behind []byte
		chunks int
	}{
		"leftover bytes":               {leftovers, 1},
		"a file that was never closed": {slices.Concat(chunk, chunk, leftovers), 3},
	} {
		file := slices.Concat(evtxtest.File(chunk), c.behind)
		if got := readJSON(t, file); len(got) != c.chunks {
			t.Errorf("%s: got %d records, want %d", name, len(got), c.chunks)
		}
		chunks, unreadable, err := evtx.ListChunks(bytes.NewReader(file), int64(len(file)))
		if len(chunks) != c.chunks || unreadable > 0 || err != nil {
			t.Errorf("%s: ListChunks = %v, %d, %v, want %d chunks and no damage", name, chunks, unreadable, err, c.chunks)
		}
	}
}

// TestDamaged reads files that are cut or changed. What cannot be read is counted, and the records after it are read.
func TestDamaged(t *testing.T) {
	chunk := evtxtest.Chunk(newEvent(1), newEvent(2), newEvent(3))
	good := evtxtest.File(chunk)
	second := firstRecord + int(binary.LittleEndian.Uint32(good[firstRecord+4:]))
	change := func(at int, n uint32) []byte {
		file := bytes.Clone(good)
		binary.LittleEndian.PutUint32(file[at:], n)
		return file
	}
	for _, c := range []struct {
		name    string
		file    []byte
		records int
		bad     uint64
		fails   bool
	}{
		{"empty", nil, 0, 0, true},
		{"other", bytes.Repeat([]byte("x"), 5000), 0, 0, true},
		{"cut in the free space", good[:firstRecord+3000], 3, 0, false},
		{"cut in a record", good[:second+40], 1, 2, false},
		{"cut between chunks", evtxtest.File(chunk, chunk)[:len(good)], 3, 1, false},
		{"a broken chunk before", evtxtest.File(bytes.Repeat([]byte{7}, evtxtest.ChunkSize), chunk), 3, 1, false},
		{"an unused chunk", evtxtest.File(chunk, make([]byte, evtxtest.ChunkSize)), 3, 0, false},
		{"no free-space offset", change(evtxtest.HeaderSize+48, 0), 3, 0, false},
		{"a record that is too long", change(second+4, 1<<30), 2, 1, false},
		{"a record without signature", change(second, 0), 2, 1, false},
		{"a template within itself", change(second+24+10, uint32(second-evtxtest.HeaderSize)), 2, 1, false},
	} {
		var e event.Event
		records := 0
		bad, err := evtx.Read(bytes.NewReader(c.file), &e, func() { records++ })
		if records != c.records || bad != c.bad || (err != nil) != c.fails {
			t.Errorf("%s: %d records, %d bad, %v", c.name, records, bad, err)
		}
	}
}

func TestAllocationsDoNotGrowWithTheFile(t *testing.T) {
	chunk := evtxtest.Chunk(slices.Repeat([]evtxtest.Event{allTypes}, 50)...)
	countAllocations := func(chunks int) float64 {
		file := evtxtest.File(slices.Repeat([][]byte{chunk}, chunks)...)
		var e event.Event
		return testing.AllocsPerRun(2, func() { _, _ = evtx.Read(bytes.NewReader(file), &e, func() {}) })
	}
	if short, long := countAllocations(1), countAllocations(10); long > short+10 {
		t.Errorf("%v allocations for 50 records, and %v for 500", short, long)
	}
}

func FuzzRead(f *testing.F) {
	plain := newEvent(8, evtxtest.Text("A", "b"))
	plain.PlainData = true
	f.Add(evtxtest.Chunk(allTypes, plain)[:4096])
	f.Fuzz(func(t *testing.T, chunk []byte) {
		var e event.Event
		if _, err := evtx.Read(bytes.NewReader(evtxtest.File(chunk)), &e, func() { e.AppendJSON(nil) }); err != nil {
			t.Error(err)
		}
	})
}
