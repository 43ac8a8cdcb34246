package spool

import (
	"crypto/rand"
	"encoding/binary"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"

	"fengsui/capture/event"
)

func TestWhatIsNotKeptIsCounted(t *testing.T) {
	const most, given = 300 << 10, 20_000
	dir := t.TempDir()
	s, err := Open(dir, most)
	if err != nil {
		t.Fatal(err)
	}
	var e event.Event
	for range given {
		e.Reset("agent", time.Unix(1e9, 0))
		e.Str(event.Message, rand.Text())
		s.Add(&e)
	}
	var logs event.Batch
	if logs.Add(&e); s.Offer(&logs) || s.Close() != nil || s.Dropped() == 0 || s.size > most+2*batchBytes {
		t.Fatalf("%d bytes, %d dropped", s.size, s.Dropped())
	}
	told := int(s.Dropped())
	s, err = Open(dir, most)
	for more := true; more && err == nil; err = s.RemoveOldest() {
		var rest []byte
		for rest, more, _ = s.Oldest(); len(rest) > 0; {
			end := 4 + binary.BigEndian.Uint32(rest)
			text, _ := s2.Decode(nil, rest[4:end])
			told, rest = told+strings.Count(string(text), "\n"), rest[end:]
		}
	}
	if err != nil || told != given || !s.Offer(&logs) || s.Close() != nil {
		t.Errorf("%d of %d are sent or counted: %v", told, given, err)
	}
}
